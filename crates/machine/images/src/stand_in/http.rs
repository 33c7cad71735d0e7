//! The responses of a stand-in: those that are described, or else its own page.

use super::Application;
use crate::description::{HELPERS, Route, fits};
use crate::dockerfile::expand;
use crate::server::{agent, headers, path, text};
use calendar::micros::SECOND;
use container_api::{Event, PacketAnswer, wire};
use net::{HttpRequest, HttpResponse};
use shell::{Capture, Either, Reader, Signal, race};
use sorted::SortedMap;
use std::convert::Infallible;
use std::future::poll_fn;
use std::sync::Arc;
use std::task::Poll;

/// The most requests that it works on at once. Further ones get the status 503.
const OPEN_MAX: usize = 48;
/// The time and the bytes of output that a handler has.
const HANDLER_TIME: u64 = 30 * SECOND;
const BODY_MAX: usize = 1 << 20;
/// The most parameters of a request that become variables.
const PARAMETERS_MAX: usize = 64;

/// A request to a stand-in.
pub(crate) struct Visit {
    pub flow: u64,
    /// The client's address.
    pub from: String,
    pub port: u16,
    pub request: Arc<HttpRequest>,
    /// Whether it was typed into a connection, so that the response has to be text.
    pub is_typed: bool,
}

impl Application {
    /// Answers requests. A slow one does not hold up the others.
    pub(super) async fn serve(&self) -> Infallible {
        let mut open = Vec::new();
        poll_fn(|context| {
            while let Some(visit) = self.net.next_visit(context.waker()) {
                if open.len() == OPEN_MAX {
                    self.respond(&visit, text(503, "too many requests at once\n"));
                } else {
                    open.push(Box::pin(async move { self.respond(&visit, self.answer(&visit).await) }));
                }
            }
            open.retain_mut(|one| one.as_mut().poll(context).is_pending());
            Poll::Pending
        })
        .await
    }

    fn respond(&self, visit: &Visit, response: HttpResponse) {
        let answer = if visit.is_typed {
            PacketAnswer::Text(wire::response(&response))
        } else {
            PacketAnswer::Http(response.into())
        };
        self.net.report(Event::Served { flow: visit.flow, answer, line: None });
    }

    async fn answer(&self, visit: &Visit) -> HttpResponse {
        let (responses, routes, path) = (&self.pod.responses, &self.description.routes, path(&visit.request));
        if let Some((_, status, body)) = responses.iter().find(|(own, ..)| own == path) {
            return text(*status, format!("{body}\n"));
        }
        match routes.iter().find(|(paths, _)| fits(paths, path)) {
            Some((_, Route::Response(status, body))) => typed(*status, expand(body, &self.variables(visit)).as_bytes()),
            Some((_, Route::Handler(script))) => self.handle(script, visit).await,
            None if routes.is_empty() && responses.is_empty() => text(200, self.page(visit).await),
            None => {
                if !routes.is_empty() {
                    let all: Vec<&str> = routes.iter().flat_map(|(paths, _)| paths).map(String::as_str).collect();
                    self.process.notice(format!(
                        "The description of {} only has the paths {}: others get the status 404, even if the real program has them.",
                        self.pod.image,
                        all.join(" ")
                    ));
                }
                text(404, "404 page not found\n")
            }
        }
    }

    /// The page of a stand-in without described responses.
    async fn page(&self, visit: &Visit) -> String {
        let Self { process, pod, .. } = self;
        let HttpRequest { method, target, .. } = &*visit.request;
        let mut page = format!("{} runs here without its program. This is the page of its stand-in.\n\n", pod.image);
        if !pod.pod.is_empty() {
            page += &format!("Pod:      {}\n", pod.pod);
        }
        page += &format!(
            "Tag:      {}\nRequest:  {method} {target} on port {}\n",
            container_api::tag(&pod.image),
            visit.port
        );
        let setting = |name: &String| Some(format!("  {name}={:.200}\n", process.var(name)?.replace('\n', " ")));
        let connection = |(peer, outcome): &(net::Peer, super::peers::Outcome)| {
            let good = if peer.port.is_some() { "answers" } else { "has an address" };
            format!("  {peer} (from {}): {}\n", peer.source, outcome.err().unwrap_or(good))
        };
        // A probe must not wait for other servers.
        let peers =
            if agent(&visit.request).starts_with("kube-probe/") { Vec::new() } else { self.check_peers().await };
        let sections: [(&str, String); 3] = [
            (
                "Arguments",
                process.args[1..].iter().map(|word| format!("  {:.200}\n", word.replace('\n', " "))).collect(),
            ),
            ("Settings", pod.settings.iter().filter_map(setting).collect()),
            ("Connections", peers.iter().map(connection).collect()),
        ];
        for (title, lines) in sections.iter().filter(|(_, lines)| !lines.is_empty()) {
            page += &format!("\n{title}:\n{lines}");
        }
        page
    }

    /// The variables of the process, and those of a request as in CGI (RFC 3875).
    fn variables(&self, Visit { request, from, port, .. }: &Visit) -> SortedMap<String, String> {
        let mut all = self.process.env.clone();
        let query = request.target.split_once('?').map_or("", |(_, query)| query);
        let mut set = |name: &str, value: &str| {
            all.insert(name.replace(|c: char| !c.is_ascii_alphanumeric(), "_"), value.to_owned());
        };
        set("PATH", &format!("{}:{HELPERS}", self.process.var("PATH").unwrap_or("/usr/bin")));
        set("REQUEST_METHOD", &request.method);
        set("REQUEST_URI", &request.target);
        set("PATH_INFO", path(request));
        set("QUERY_STRING", query);
        set("REMOTE_ADDR", from);
        set("SERVER_PORT", &port.to_string());
        for (name, value) in
            headers(request).into_iter().chain(request.header("host").map(|host| ("Host".into(), host)))
        {
            set(&format!("HTTP_{}", name.to_uppercase()), value);
        }
        let is_form = request.header("content-type").is_some_and(|kind| kind.contains("x-www-form-urlencoded"));
        let form = std::str::from_utf8(&request.body).ok().filter(|_| is_form).unwrap_or("");
        let pairs = query.split('&').chain(form.split('&')).filter_map(|pair| pair.split_once('='));
        pairs
            .take(PARAMETERS_MAX)
            .for_each(|(name, value)| set(&format!("PARAM_{name}"), &net::unescape(&value.replace('+', " "))));
        all
    }

    /// Runs a handler. Its errors go to the log.
    async fn handle(&self, script: &str, visit: &Visit) -> HttpResponse {
        let Self { process, .. } = self;
        let (args, (stdout, output)) = (["bash", "-c", script].map(str::to_owned).into(), Capture::new(BODY_MAX));
        let stdin = Reader::bytes(visit.request.body.to_vec());
        let child = match process.spawn(args, self.variables(visit), stdin, stdout, process.stderr.clone()) {
            Ok(child) => child,
            Err(why) => return text(500, format!("the handler cannot start: {why}\n")),
        };
        let Either::First(status) = race(child.wait(), process.sleep(HANDLER_TIME)).await else {
            child.kill_tree(Signal::Kill);
            return text(504, format!("no response within {} seconds\n", HANDLER_TIME / SECOND));
        };
        let output = output.take();
        match with_head(&output) {
            Some(response) => response,
            None if status.code != 0 && output.is_empty() => text(500, "Internal Server Error\n"),
            None => typed(if status.code == 0 { 200 } else { 500 }, &output),
        }
    }
}

/// The response in output that begins with `Status: NUMBER`, headers and an empty line.
fn with_head(output: &[u8]) -> Option<HttpResponse> {
    let rest = std::str::from_utf8(output).ok()?.strip_prefix("Status: ")?;
    let (head, body) = rest.split_once("\n\n").unwrap_or((rest, ""));
    let mut response =
        typed(head.get(..3)?.parse().ok().filter(|status| (200..600).contains(status))?, body.as_bytes());
    for (name, value) in head.lines().skip(1).filter_map(|line| line.split_once(": ")) {
        response.headers.retain(|(known, _)| !known.eq_ignore_ascii_case(name));
        response.headers.push((name.to_owned(), value.to_owned()));
    }
    Some(response)
}

/// A response with the content type that its body suggests.
fn typed(status: u16, body: &[u8]) -> HttpResponse {
    match body.first() {
        Some(b'<') => HttpResponse::new(status, "text/html; charset=utf-8", body),
        Some(b'{' | b'[') => HttpResponse::new(status, "application/json", body),
        _ => text(status, body),
    }
}
