//! podinfo, which describes itself.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::Behaviour;
use crate::server::{Context, Outcome, path, stateless};
use net::{HttpRequest, HttpResponse};

pub(super) const BEHAVIOUR: Behaviour = Behaviour { server: || stateless(answer), ..PLAIN };

fn answer(context: &Context, request: &HttpRequest) -> Outcome {
    let body = if matches!(path(request), "/healthz" | "/readyz") {
        "{\n  \"status\": \"OK\"\n}".to_owned()
    } else {
        let host = &context.spec.hostname;
        let version = context.tag();
        format!(
            "{{\n  \"hostname\": \"{host}\",\n  \"version\": \"{version}\",\n  \"color\": \"#34577c\",\n  \"message\": \"greetings from podinfo v{version}\",\n  \"goos\": \"linux\",\n  \"goarch\": \"amd64\"\n}}"
        )
    };
    HttpResponse::new(200, "application/json; charset=utf-8", body).into()
}
