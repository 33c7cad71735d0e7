//! `kodekloud/webapp-color`: a page in a color that you configure.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::Behaviour;
use crate::server::{Context, Outcome, path, stateless};
use container_api::Spec;
use container_api::flag;
use net::{HttpRequest, HttpResponse};

pub(super) const BEHAVIOUR: Behaviour = Behaviour { server: || stateless(answer), ..PLAIN };

fn answer(context: &Context, request: &HttpRequest) -> Outcome {
    HttpResponse::new(200, "text/html; charset=utf-8", page(context.spec, path(request))).into()
}

/// The color comes from the path, `--color` or `APP_COLOR`, or else depends on the host name.
fn page(container: &Spec, path: &str) -> String {
    const COLORS: [(&str, &str); 7] = [
        ("red", "#e74c3c"),
        ("green", "#16a085"),
        ("blue", "#2980b9"),
        ("blue2", "#30336b"),
        ("pink", "#be2edd"),
        ("darkblue", "#130f40"),
        ("black", "#000000"),
    ];
    let of_env = container.env.iter().find(|(name, _)| name == "APP_COLOR").map(|(_, color)| color.as_str());
    let chosen = path.strip_prefix("/color/").or(flag(&container.args, "color")).or(of_env);
    let any = container.hostname.bytes().map(usize::from).sum::<usize>() % COLORS.len();
    let (_, code) = COLORS.iter().find(|(name, _)| Some(*name) == chosen).unwrap_or(&COLORS[any]);
    format!(
        "<!doctype html>\n<title>Color</title>\n<body style=\"background: {code};\"></body>\n<h1>This page comes from {}</h1>\n",
        container.hostname
    )
}
