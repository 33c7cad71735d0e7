//! `hello-app` of Google's samples.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::Behaviour;
use crate::server::{Context, Outcome, stateless, text};
use net::HttpRequest;

pub(super) const BEHAVIOUR: Behaviour = Behaviour { server: || stateless(answer), ..PLAIN };

fn answer(context: &Context, _: &HttpRequest) -> Outcome {
    let version = context.spec.image.rsplit(':').next().unwrap_or("1.0");
    text(200, format!("Hello, world!\nVersion: {version}.0\nHostname: {}\n", context.spec.hostname)).into()
}
