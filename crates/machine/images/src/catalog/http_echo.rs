//! `hashicorp/http-echo`, which returns the text from its arguments.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::Behaviour;
use crate::server::{Context, Outcome, agent, path, stateless, text};
use container_api::flag;
use net::HttpRequest;

pub(super) const BEHAVIOUR: Behaviour = Behaviour { server: || stateless(answer), ..PLAIN };

fn answer(context: &Context, request: &HttpRequest) -> Outcome {
    if path(request) == "/health" {
        return text(200, "{\"status\":\"ok\"}\n").into();
    }
    let arguments = context.arguments();
    let variable = context.spec.env.iter().find(|(name, _)| name == "ECHO_TEXT").map(|(_, value)| value.as_str());
    let body = format!("{}\n", flag(&arguments, "text").or(variable).unwrap_or("hello-world"));
    let status = flag(&arguments, "status-code").and_then(|code| code.parse().ok()).unwrap_or(200);
    let (host, method) = (request.header("host").unwrap_or_default(), &request.method);
    let about = format!("\"{method} {} HTTP/1.1\" {status} {} \"{}\"", path(request), body.len(), agent(request));
    Outcome::Answer(text(status, body), Some(format!("{} {host} {} {about} 21.4µs", context.stamp(), context.client())))
}
