//! The application in the tutorial "Kubernetes Basics".

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::Behaviour;
use crate::server::{Context, Outcome, stateless, text};
use net::HttpRequest;

pub(super) const BEHAVIOUR: Behaviour = Behaviour { server: || stateless(answer), ..PLAIN };

fn answer(context: &Context, _: &HttpRequest) -> Outcome {
    let version = context.spec.image.rsplit(":v").next().unwrap_or("1");
    text(200, format!("Hello Kubernetes bootcamp! | Running on: {} | v={version}\n", context.spec.hostname)).into()
}
