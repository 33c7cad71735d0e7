//! The server of a container: what answers requests to its ports, with or without a running process.

use crate::behaviour::Launch;
use crate::net::{PodNet, format_request};
use crate::relay::{Pass, relay};
use crate::stand_in::Visit;
use calendar::Moment;
use container_api::{Event, PacketAnswer, PacketRequest, Reply, Spec, wire};
use net::{HttpRequest, HttpResponse};
use shell::{Files, Os};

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
    /// The arguments of the server: those of the program that listens, or else those of the first process.
    pub(crate) fn arguments(&self) -> Vec<String> {
        let launch = self.net.loaded::<Launch>();
        launch.as_ref().map_or(&self.spec.args, |launch| &launch.args).get(1..).unwrap_or_default().to_vec()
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

    /// The current time as nginx and Go write it to their logs: `2026/01/01 00:00:05`.
    pub(crate) fn stamp(&self) -> String {
        stamp(self.os.wall_clock())
    }

    /// The client's address with its port.
    pub(crate) fn client(&self) -> String {
        format!("{}:{}", self.from, 32_768 + self.chance() % 28_000)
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
    /// The response, which is sent after this many microseconds.
    Delayed(HttpResponse, u64),
    /// Forwards the request to another server.
    Pass(Box<Pass>),
    /// Refuses the connection, because the server has closed a port that its row in the table has.
    Refuse,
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
    /// Reads the settings in a new container whose first process only waits.
    fn begin(&mut self, _spec: &Spec, _files: &Files, _net: &PodNet) {}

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
/// `None` if the response comes later.
pub fn serve(server: &mut dyn Server, context: &Context, request: PacketRequest) -> Option<Event> {
    let Context { net, flow, port, .. } = *context;
    let visit = |request, is_typed| Visit { flow, from: context.from.to_owned(), port, request, is_typed };
    let (answer, line) = match request {
        PacketRequest::Http(request) => {
            if net.deliver_request(flow, port, &request)
                || net.deliver_text(flow, port, &format_request(&request), true)
                || net.deliver_visit(port, || visit(request.clone(), false))
            {
                return None;
            }
            match server.http(context, &request) {
                Outcome::Answer(response, line) => (PacketAnswer::Http(response.into()), line),
                Outcome::Delayed(response, delay) => {
                    return Some(Event::Delayed { flow, answer: PacketAnswer::Http(response.into()), delay });
                }
                Outcome::Pass(pass) => {
                    let resolver =
                        String::from_utf8_lossy(&context.read("/etc/resolv.conf").unwrap_or_default()).into_owned();
                    let resolver = resolver.lines().find_map(|line| line.strip_prefix("nameserver "));
                    relay(net, flow, resolver.unwrap_or("127.0.0.1").trim().to_owned(), pass);
                    return None;
                }
                Outcome::Refuse => (PacketAnswer::Refused, None),
                Outcome::Close => (PacketAnswer::Connected, None),
            }
        }
        PacketRequest::Text(text) if net.deliver_text(flow, port, &text, false) => return None,
        PacketRequest::Text(text)
            if !text.is_empty() && net.deliver_visit(port, || visit(wire::request(&text).into(), true)) =>
        {
            return None;
        }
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

/// A time in seconds as nginx and Go write it to their logs.
pub(crate) fn stamp(seconds: i64) -> String {
    let moment = Moment::of(seconds);
    format!("{}/{:02}/{:02} {}", moment.year, moment.month, moment.day, moment.time())
}

/// The headers of a request as Go lists them: sorted, capitalized, and without the host. Those that stand for the TLS
/// handshake are left out.
pub(crate) fn headers(request: &HttpRequest) -> Vec<(String, &str)> {
    let word = |word: &str| {
        word.chars()
            .enumerate()
            .map(|(at, c)| if at == 0 { c.to_ascii_uppercase() } else { c.to_ascii_lowercase() })
            .collect::<String>()
    };
    let all = request
        .headers
        .iter()
        .map(|(name, value)| (name.split('-').map(word).collect::<Vec<_>>().join("-"), value.as_str()));
    let is_sent = |name: &str| name != "Host" && !container_api::is_internal_header(name);
    let mut all: Vec<_> = all.filter(|(name, _)| is_sent(name)).collect();
    all.sort();
    all
}

/// The value of a parameter in the query of a request.
pub(crate) fn parameter<'a>(request: &'a HttpRequest, name: &str) -> Option<&'a str> {
    let (_, query) = request.target.split_once('?')?;
    query.split('&').find_map(|pair| pair.strip_prefix(name)?.strip_prefix('='))
}

/// The value of a cookie.
pub(crate) fn cookie<'a>(request: &'a HttpRequest, name: &str) -> Option<&'a str> {
    request.header("cookie")?.split(';').find_map(|pair| pair.trim().strip_prefix(name)?.strip_prefix('='))
}
