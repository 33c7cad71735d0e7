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
            reply((*from, *id), answer, out);
        }
        _ => return false,
    }
    true
}

/// The HTTP request in an input, with its sender and id.
pub fn request(input: &Input<Msg>) -> Option<((sim::NodeId, u64), &net::HttpRequest)> {
    let Input::Message { from, msg: Msg::Net(Message::Call { id, request: Request::Http(request), .. }) } = input
    else {
        return None;
    };
    Some(((*from, *id), request))
}

/// Responds to such a request.
pub fn reply((to, id): (sim::NodeId, u64), response: HttpResponse, out: &mut Out<Msg, Note>) {
    out.send(to, Message::Reply { id, result: Ok(Response::Http(response)) }.into());
}
