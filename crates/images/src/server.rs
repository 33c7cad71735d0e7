//! The server of a container: what answers requests to its ports, with or without a running process.

use crate::net::{PodNet, format_request};
use calendar::Moment;
use container_api::{AccessLog, Event, PacketAnswer, PacketRequest, Reply, Spec, wire};
use net::{HttpRequest, HttpResponse};
use shell::Os;

/// A connection to a container.
pub struct Context<'a> {
    pub spec: &'a Spec,
    pub os: &'a Os,
    pub net: &'a PodNet,
    /// The id of the connection on the container's node.
    pub flow: u64,
    /// The client's address.
    pub from: &'a str,
    pub port: u16,
}

impl Context<'_> {
    /// The arguments of the first process.
    pub(crate) fn arguments(&self) -> &[String] {
        self.spec.args.get(1..).unwrap_or_default()
    }

    /// The tag of the image.
    pub(crate) fn tag(&self) -> &str {
        self.spec.image.rsplit_once(':').map_or("latest", |(_, tag)| tag)
    }

    /// The content of a file in the container.
    pub(crate) fn read(&self, path: &str) -> Option<Vec<u8>> {
        self.os.files().read(path).ok().map(|text| text.to_vec())
    }

    /// The current time as servers write it to their logs: `01/Jan/2026:00:00:05 +0000`.
    pub(crate) fn clock(&self) -> String {
        let moment = Moment::of(self.os.wall_clock());
        format!("{:02}/{}/{}:{} +0000", moment.day, moment.month_name(), moment.year, moment.time())
    }

    /// The start of a line in the Common Log Format, up to the status.
    pub(crate) fn log_line(&self, method: &str, target: &str) -> String {
        format!("{} - - [{}] \"{method} {target} HTTP/1.1\"", self.from, self.clock())
    }

    /// A pseudorandom number for the connection. Consecutive ids give unrelated numbers.
    pub(crate) fn chance(&self) -> u64 {
        (self.flow.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 20) & 0xffff_ffff
    }
}

/// What a server does with an HTTP request.
pub enum Outcome {
    /// The response, and the line for the log.
    Answer(HttpResponse, Option<String>),
    /// Forwards the request to the first of these hosts that exists. The headers are added to its response.
    Pass { hosts: Vec<String>, port: u16, request: HttpRequest, headers: Vec<(String, String)>, log: Option<AccessLog> },
    /// Closes the connection, because the server does not speak HTTP.
    Close,
}

impl From<HttpResponse> for Outcome {
    fn from(response: HttpResponse) -> Self {
        Self::Answer(response, None)
    }
}

/// The server of one container, with its state.
pub trait Server {
    /// Handles an HTTP request.
    fn http(&mut self, _context: &Context, _request: &HttpRequest) -> Outcome {
        Outcome::Close
    }

    /// Handles a command of its own protocol; `None` if it has none.
    fn command(&mut self, _context: &Context, _words: &[String]) -> Option<Reply> {
        None
    }

    /// Answers text that was typed into a connection.
    fn text(&mut self, context: &Context, text: &str) -> String {
        match (!text.is_empty()).then(|| self.http(context, &wire::request(text))) {
            Some(Outcome::Answer(response, _)) => wire::response(&response),
            _ => String::new(),
        }
    }

    /// A copy for the container's copy in a fork, which has this network.
    fn fork(&self, net: &PodNet) -> Box<dyn Server>;
}

/// An HTTP server without state.
#[derive(Clone, Copy)]
struct Stateless(fn(&Context, &HttpRequest) -> Outcome);

impl Server for Stateless {
    fn http(&mut self, context: &Context, request: &HttpRequest) -> Outcome {
        self.0(context, request)
    }

    fn fork(&self, _net: &PodNet) -> Box<dyn Server> {
        Box::new(*self)
    }
}

/// A server that answers HTTP requests with a function.
pub(crate) fn stateless(answer: fn(&Context, &HttpRequest) -> Outcome) -> Box<dyn Server> {
    Box::new(Stateless(answer))
}

/// Passes a request to the program that listens on the port, or else to the server. Returns the server's reaction;
/// `None` if a program has taken the request.
pub fn serve(server: &mut dyn Server, context: &Context, request: PacketRequest) -> Option<Event> {
    let Context { net, flow, port, .. } = *context;
    let (answer, line) = match request {
        PacketRequest::Http(request) => {
            if net.deliver_request(flow, port, &request)
                || net.deliver_text(flow, port, &format_request(&request), true)
            {
                return None;
            }
            match server.http(context, &request) {
                Outcome::Answer(response, line) => (PacketAnswer::Http(response.into()), line),
                Outcome::Pass { hosts, port, request, headers, log } => {
                    let request = PacketRequest::Http(request.into());
                    return Some(Event::Passed { flow, hosts, port, request, headers, log });
                }
                Outcome::Close => (PacketAnswer::Connected, None),
            }
        }
        PacketRequest::Text(text) if net.deliver_text(flow, port, &text, false) => return None,
        PacketRequest::Text(text) => (PacketAnswer::Text(server.text(context, &text)), None),
        PacketRequest::Command(words) => {
            (server.command(context, &words).map_or(PacketAnswer::Connected, PacketAnswer::Reply), None)
        }
        PacketRequest::Connect | PacketRequest::Query(_) | PacketRequest::Rules(_) => (PacketAnswer::Connected, None),
    };
    Some(Event::Served { flow, answer, line })
}

/// A response in plain text.
pub(crate) fn text(status: u16, body: impl AsRef<[u8]>) -> HttpResponse {
    HttpResponse::new(status, "text/plain; charset=utf-8", body)
}

/// The target of a request without the query.
pub(crate) fn path(request: &HttpRequest) -> &str {
    request.target.split_once('?').map_or(&request.target, |(path, _)| path)
}

/// The user agent of a request, as servers log it.
pub(crate) fn agent(request: &HttpRequest) -> &str {
    request.header("user-agent").unwrap_or("-")
}
