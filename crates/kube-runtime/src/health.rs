//! The health endpoints that every component serves on its own port (`component-base`, `healthz`).

use crate::{Msg, Note};
use net::{HttpResponse, Message, Request, Response};
use sim::{Input, Out};

/// Answers health requests and returns whether the input was one. kube-proxy also returns its mode.
pub fn answer(input: &Input<Msg>, mode: &str, out: &mut Out<Msg, Note>) -> bool {
    let Input::Message { from, msg: Msg::Net(msg) } = input else { return false };
    match msg {
        Message::Dial { id } => out.send(*from, Message::Accepted { id: *id }.into()),
        Message::Call { id, request: Request::Http(request), .. } => {
            let path = request.target.split(['?', '#']).next().unwrap_or_default();
            let (code, words) = match path {
                "/healthz" | "/livez" | "/readyz" => (200, "ok"),
                "/proxyMode" if !mode.is_empty() => (200, mode),
                _ => (404, "404 page not found\n"),
            };
            let answer = HttpResponse::new(code, "text/plain; charset=utf-8", words);
            out.send(*from, Message::Reply { id: *id, result: Ok(Response::Http(answer)) }.into());
        }
        _ => return false,
    }
    true
}
