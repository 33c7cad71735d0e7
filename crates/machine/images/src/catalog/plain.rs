//! The behavior of an image without a file of its own, which the others start from.

use crate::behaviour::Behaviour;
use crate::server::{Context, Outcome, path, stateless, text};
use container_api::BuiltIn;
use net::HttpRequest;

pub(super) const BEHAVIOUR: Behaviour = Behaviour {
    programs: &[],
    files: |_, _| {},
    login: None,
    directory: "/",
    titles: |args| vec![args.to_vec()],
    server: || stateless(answer),
};

fn answer(context: &Context, request: &HttpRequest) -> Outcome {
    let image = container_api::find(&context.spec.image);
    match image.built_in {
        Some(BuiltIn::Health) => text(200, "ok").into(),
        Some(BuiltIn::Dns) if matches!(path(request), "/health" | "/ready") => text(200, "OK").into(),
        _ if image.is_server() => Outcome::Close,
        _ if context.arguments().iter().any(|word| word == "http.server") => {
            super::file_server::answer(context, request)
        }
        _ => Outcome::Close,
    }
}
