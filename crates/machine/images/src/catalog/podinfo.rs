//! podinfo, which describes itself, and `podcli check` for its probes.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::Behaviour;
use crate::net::PodNet;
use crate::server::{Context, Outcome, path, stateless};
use container_api::{PacketAnswer, PacketRequest};
use net::{HttpRequest, HttpResponse, Url};
use shell::Process;

pub(super) const BEHAVIOUR: Behaviour = Behaviour {
    programs: &[("podcli", |process, net| Box::pin(check(process, net)))],
    server: || stateless(answer),
    ..PLAIN
};

/// `podcli check http|tcp ADDRESS`
async fn check(process: Process, net: PodNet) -> i32 {
    let words: Vec<&str> = process.args.iter().map(String::as_str).filter(|word| !word.starts_with('-')).collect();
    let [_, "check", kind @ ("http" | "tcp"), address] = words[..] else {
        process.eprint("podcli: only \"check http\" and \"check tcp\" are simulated\n");
        return 1;
    };
    let mut is_good = false;
    if let Some(url) = Url::parse(address, "http")
        && let Some(host) = net.address_of(&url.host).await
    {
        let get = HttpRequest { method: "GET".into(), target: url.target(), ..HttpRequest::default() };
        let request = if kind == "http" { PacketRequest::Http(get.into()) } else { PacketRequest::Connect };
        is_good = match net.send_request(&host, url.port, request).await {
            Some(PacketAnswer::Http(response)) => response.status < 400,
            answer => kind == "tcp" && answer == Some(PacketAnswer::Connected),
        };
    }
    process.eprint(format!("check {}\t{{\"address\": \"{address}\"}}\n", if is_good { "succeed" } else { "failed" }));
    i32::from(!is_good)
}

fn answer(context: &Context, request: &HttpRequest) -> Outcome {
    let body = if matches!(path(request), "/healthz" | "/readyz") {
        "{\n  \"status\": \"OK\"\n}".to_owned()
    } else {
        let host = &context.spec.hostname;
        let version = container_api::tag(&context.spec.image);
        let setting = |name: &str, usual: String| {
            let given = context.spec.env.iter().find(|(known, value)| known == name && !value.is_empty());
            json::Value::from(given.map_or(usual, |(_, value)| value.clone()))
        };
        let color = setting("PODINFO_UI_COLOR", "#34577c".to_owned());
        let message = setting("PODINFO_UI_MESSAGE", format!("greetings from podinfo v{version}"));
        format!(
            "{{\n  \"hostname\": \"{host}\",\n  \"version\": \"{version}\",\n  \"color\": {color},\n  \"message\": {message},\n  \"goos\": \"linux\",\n  \"goarch\": \"amd64\"\n}}"
        )
    };
    HttpResponse::new(200, "application/json; charset=utf-8", body).into()
}
