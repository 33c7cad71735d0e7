//! Servers that return the request.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::Behaviour;
use crate::server::{Context, Outcome, headers, stateless, text};
use net::HttpRequest;

pub(super) const BEHAVIOUR: Behaviour = Behaviour { server: || stateless(answer), ..PLAIN };

fn answer(context: &Context, request: &HttpRequest) -> Outcome {
    let HttpRequest { method, target, .. } = request;
    let mut headers = headers(request);
    headers.push(("Host".to_owned(), request.header("host").unwrap_or_default()));
    headers.sort();
    let body = format!(
        "\n\nHostname: {}\n\nRequest Information:\n\tclient_address={}\n\tmethod={method}\n\treal path={target}\n\n\
             Request Headers:\n{}\n",
        context.spec.hostname,
        context.from,
        headers.iter().map(|(name, value)| format!("\t{}={value}\n", name.to_lowercase())).collect::<String>(),
    );
    text(200, body).into()
}
