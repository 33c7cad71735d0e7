//! The behaviour of an image without a file of its own, which the others start from.

use crate::behaviour::Behaviour;
use crate::pages::{NOT_FOUND, kind_of};
use crate::server::{Context, Outcome, path, stateless, text};
use container_api::{BuiltIn, flag};
use net::{HttpRequest, HttpResponse};
use shell::Kind;

pub(super) const BEHAVIOUR: Behaviour = Behaviour {
    programs: &[],
    files: |_, _| {},
    login: None,
    titles: |args| vec![args.to_vec()],
    server: || stateless(answer),
};

fn answer(context: &Context, request: &HttpRequest) -> Outcome {
    let image = container_api::find(&context.spec.image);
    match image.built_in {
        Some(BuiltIn::Health) => text(200, "ok").into(),
        Some(BuiltIn::Dns) if matches!(path(request), "/health" | "/ready") => text(200, "OK").into(),
        _ if image.is_server() => Outcome::Close,
        _ if context.arguments().iter().any(|word| word == "http.server") => {
            let response = python(context, path(request));
            let line = format!("{} {} -", context.log_line(&request.method, path(request)), response.status);
            Outcome::Answer(response, Some(line))
        }
        _ => crate::stand_in::answer(context, request).into(),
    }
}

/// `python -m http.server`: a file, the index page of a directory, or its listing.
fn python(context: &Context, path: &str) -> HttpResponse {
    let container = context.spec;
    let named = flag(&container.args, "directory").or(flag(&container.args, "d"));
    let root = named.unwrap_or(if container.cwd.is_empty() { "/" } else { &container.cwd });
    let place = shell::path::resolve(root, path.trim_start_matches('/'));
    let response = if let Some(body) = context.read(&place) {
        HttpResponse::new(200, kind_of(&place), body)
    } else if let Some(body) = context.read(&shell::path::resolve(&place, "index.html")) {
        HttpResponse::new(200, "text/html", body)
    } else if let Ok(entries) = context.os.files().list(&place) {
        HttpResponse::new(200, "text/html; charset=utf-8", listing(path, entries))
    } else {
        HttpResponse::new(404, "text/html;charset=utf-8", NOT_FOUND)
    };
    response.with("Server", "SimpleHTTP/0.6 Python/3.14.0")
}

/// The page of `python -m http.server` for a directory.
fn listing(path: &str, entries: Vec<(String, shell::Metadata)>) -> String {
    let title = format!("Directory listing for {path}");
    let item = |(name, about): (String, shell::Metadata)| {
        let slash = if about.kind == Kind::Dir { "/" } else { "" };
        format!("<li><a href=\"{name}{slash}\">{name}{slash}</a></li>\n")
    };
    let items: String = entries.into_iter().map(item).collect();
    format!(
        "<!DOCTYPE HTML>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n<title>{title}</title>\n</head>\n<body>\n\
         <h1>{title}</h1>\n<hr>\n<ul>\n{items}</ul>\n<hr>\n</body>\n</html>\n"
    )
}
