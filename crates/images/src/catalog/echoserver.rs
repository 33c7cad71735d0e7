//! Servers that return the request.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::Behaviour;
use crate::server::{Context, Outcome, agent, stateless, text};
use net::HttpRequest;

pub(super) const BEHAVIOUR: Behaviour = Behaviour { server: || stateless(answer), ..PLAIN };

fn answer(context: &Context, request: &HttpRequest) -> Outcome {
    let HttpRequest { method, target, .. } = request;
    let body = format!(
        "\n\nHostname: {}\n\nRequest Information:\n\tclient_address={}\n\tmethod={method}\n\treal path={target}\n\n\
             Request Headers:\n\thost={}\n\tuser-agent={}\n\n",
        context.spec.hostname,
        context.from,
        request.header("host").unwrap_or_default(),
        agent(request),
    );
    text(200, body).into()
}
