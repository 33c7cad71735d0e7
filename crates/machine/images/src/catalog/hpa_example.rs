//! The page in the documentation's example of autoscaling. Its row sets the processor time for a request.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::Behaviour;
use crate::server::{Context, Outcome, agent, path, stateless, text};
use net::HttpRequest;

pub(super) const BEHAVIOUR: Behaviour = Behaviour { server: || stateless(answer), ..PLAIN };

fn answer(context: &Context, request: &HttpRequest) -> Outcome {
    let line = format!("{} 200 3 \"-\" \"{}\"", context.log_line(&request.method, path(request)), agent(request));
    Outcome::Answer(text(200, "OK!"), Some(line))
}
