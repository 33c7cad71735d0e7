//! `traefik/whoami`, which returns its own addresses and the request.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::Behaviour;
use crate::relay::duration;
use crate::server::{Context, Outcome, headers, parameter, path, stateless, text};
use container_api::flag;
use net::HttpRequest;

pub(super) const BEHAVIOUR: Behaviour = Behaviour { server: || stateless(answer), ..PLAIN };

fn answer(context: &Context, request: &HttpRequest) -> Outcome {
    let HttpRequest { method, target, .. } = request;
    if path(request) == "/health" {
        return text(200, "").into();
    }
    let arguments = context.arguments();
    let variable = context.spec.env.iter().find(|(name, _)| name == "WHOAMI_NAME").map(|(_, value)| value.as_str());
    let name = flag(&arguments, "name").or(variable).map_or(String::new(), |name| format!("Name: {name}\n"));
    let mut headers = headers(request);
    headers.sort_by_key(|(name, _)| name != "User-Agent");
    let body = format!(
        "{name}Hostname: {}\nIP: 127.0.0.1\nIP: {}\nRemoteAddr: {}\n{method} {target} HTTP/1.1\nHost: {}\n{}\n{}",
        context.spec.hostname,
        context.spec.ip,
        context.client(),
        request.header("host").unwrap_or_default(),
        headers.iter().map(|(name, value)| format!("{name}: {value}\n")).collect::<String>(),
        String::from_utf8_lossy(&request.body),
    );
    match parameter(request, "wait").and_then(duration) {
        Some(delay) => Outcome::Delayed(text(200, body), delay),
        None => text(200, body).into(),
    }
}
