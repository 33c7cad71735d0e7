//! A server that returns its host name.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::Behaviour;
use crate::server::{Context, Outcome, stateless, text};
use net::HttpRequest;

pub(super) const BEHAVIOUR: Behaviour = Behaviour { server: || stateless(answer), ..PLAIN };

fn answer(context: &Context, _: &HttpRequest) -> Outcome {
    text(200, format!("{}\n", context.spec.hostname)).into()
}
