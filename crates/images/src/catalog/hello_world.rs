//! Applications that answer every request with a greeting.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::Behaviour;
use crate::server::{Context, Outcome, stateless, text};
use net::HttpRequest;

pub(super) const BEHAVIOUR: Behaviour = Behaviour { server: || stateless(answer), ..PLAIN };

fn answer(_: &Context, _: &HttpRequest) -> Outcome {
    text(200, "Hello World\n").into()
}
