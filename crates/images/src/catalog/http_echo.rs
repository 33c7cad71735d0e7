//! `hashicorp/http-echo`, which returns the text from its arguments.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::Behaviour;
use crate::server::{Context, Outcome, stateless, text};
use container_api::flag;
use net::HttpRequest;

pub(super) const BEHAVIOUR: Behaviour = Behaviour { server: || stateless(answer), ..PLAIN };

fn answer(context: &Context, _: &HttpRequest) -> Outcome {
    text(200, format!("{}\n", flag(context.arguments(), "text").unwrap_or("hello-world"))).into()
}
