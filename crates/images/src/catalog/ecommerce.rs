//! A shop with one tag for each department.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::Behaviour;
use crate::server::{Context, Outcome, stateless};
use net::{HttpRequest, HttpResponse};

pub(super) const BEHAVIOUR: Behaviour = Behaviour { server: || stateless(answer), ..PLAIN };

fn answer(context: &Context, _: &HttpRequest) -> Outcome {
    HttpResponse::new(200, "text/html", format!("<!doctype html>\n<title>Shop</title>\n<h1>{}</h1>\n", context.tag()))
        .into()
}
