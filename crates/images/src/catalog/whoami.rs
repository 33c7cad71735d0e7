//! `traefik/whoami`, which returns its own addresses and the request.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::Behaviour;
use crate::server::{Context, Outcome, agent, stateless, text};
use net::HttpRequest;

pub(super) const BEHAVIOUR: Behaviour = Behaviour { server: || stateless(answer), ..PLAIN };

fn answer(context: &Context, request: &HttpRequest) -> Outcome {
    let HttpRequest { method, target, .. } = request;
    let body = format!(
        "Hostname: {}\nIP: 127.0.0.1\nIP: {}\nRemoteAddr: {}\n{method} {target} HTTP/1.1\nHost: {}\nUser-Agent: {}\n\n",
        context.spec.hostname,
        context.spec.ip,
        context.from,
        request.header("host").unwrap_or_default(),
        agent(request),
    );
    text(200, body).into()
}
