//! The backend in the documentation's example of a frontend and a backend.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::Behaviour;
use crate::server::{Context, Outcome, stateless, text};
use net::HttpRequest;

pub(super) const BEHAVIOUR: Behaviour = Behaviour { server: || stateless(answer), ..PLAIN };

fn answer(_: &Context, _: &HttpRequest) -> Outcome {
    text(200, "{\"message\":\"Hello\"}\n").into()
}
