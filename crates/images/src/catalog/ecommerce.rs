//! A shop with one tag for each department.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::Behaviour;
use crate::server::{Context, Outcome, stateless, text};
use net::HttpRequest;

pub(super) const BEHAVIOUR: Behaviour = Behaviour { server: || stateless(answer), ..PLAIN };

fn answer(context: &Context, _: &HttpRequest) -> Outcome {
    text(200, format!("<!doctype html>\n<title>Shop</title>\n<h1>{}</h1>\n", context.tag())).into()
}
