//! Passes a request to another server, for the proxies among the images.

use crate::net::PodNet;
use calendar::micros::SECOND;
use container_api::{Answer, Event, PacketAnswer, PacketRequest, Query, QueryKind};
use net::{HttpRequest, HttpResponse};
use std::cell::Cell;
use std::net::Ipv4Addr;
use std::rc::Rc;

/// The timeout for a name server, in microseconds.
const LOOKUP: u64 = 5 * SECOND;

/// Why the other server has not responded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Failure {
    NoHost,
    Refused,
    Unreachable,
    Closed,
    ConnectTimeout,
    ReadTimeout,
}

impl Failure {
    pub(crate) fn status(self) -> u16 {
        if matches!(self, Self::ConnectTimeout | Self::ReadTimeout) { 504 } else { 502 }
    }

    /// The text in nginx's error log (`src/http/ngx_http_upstream.c`).
    pub(crate) fn text(self) -> &'static str {
        match self {
            Self::NoHost => "upstream could not be resolved (3: Host not found)",
            Self::Refused => "connect() failed (111: Connection refused) while connecting to upstream",
            Self::Unreachable => "connect() failed (113: No route to host) while connecting to upstream",
            Self::Closed => "upstream prematurely closed connection while reading response header from upstream",
            Self::ConnectTimeout => "upstream timed out (110: Connection timed out) while connecting to upstream",
            Self::ReadTimeout => {
                "upstream timed out (110: Connection timed out) while reading response header from upstream"
            }
        }
    }
}

/// Makes the proxy's own response from the result, and logs it.
pub(crate) type Finish = Box<dyn FnOnce(&PodNet, Result<HttpResponse, Failure>) -> HttpResponse>;

/// A request for another server.
pub struct Pass {
    /// The server's address, or names of which the first existing one applies.
    pub(crate) hosts: Vec<String>,
    pub(crate) port: u16,
    pub(crate) request: HttpRequest,
    /// The timeouts for the connection and for the response, in microseconds.
    pub(crate) timeouts: (u64, u64),
    /// The addresses that get a copy of the request. Their responses are ignored.
    pub(crate) mirrors: Vec<(String, u16)>,
    pub(crate) finish: Finish,
}

/// Sends the request, and later answers the flow. `resolver` is the address of the name server.
pub(crate) fn relay(net: &PodNet, flow: u64, resolver: String, mut pass: Box<Pass>) {
    if pass.hosts.is_empty() {
        return respond(net, flow, pass.finish, Err(Failure::NoHost));
    }
    let host = pass.hosts.remove(0);
    if host.parse::<Ipv4Addr>().is_err() {
        let query = PacketRequest::Query(Query { name: host, kind: QueryKind::A });
        return net.send_then((&resolver.clone(), 53), query, LOOKUP, move |net, answer| {
            match answer {
                Some(PacketAnswer::Names(Answer::Addresses(found) | Answer::Alias(_, found))) => {
                    pass.hosts = found.into_iter().filter(|address| address.parse::<Ipv4Addr>().is_ok()).collect();
                }
                None => pass.hosts.clear(),
                Some(_) => {}
            }
            relay(net, flow, resolver, pass);
        });
    }
    let Pass { port, request, timeouts: (connecting, reading), mirrors, finish, .. } = *pass;
    let request = PacketRequest::Http(request.into());
    for (address, port) in mirrors {
        net.send_then((&address, port), request.clone(), connecting, |_, _| {});
    }
    // A connection and its request are one packet, so a second packet shows which of the timeouts applies.
    let first = Rc::new(Cell::new(Some(finish)));
    let second = Rc::clone(&first);
    let silence = if connecting == reading { Failure::ConnectTimeout } else { Failure::ReadTimeout };
    if connecting < reading {
        net.send_then((&host, port), PacketRequest::Connect, connecting, move |net, answer| {
            if let Some(finish) = answer.is_none().then(|| first.take()).flatten() {
                respond(net, flow, finish, Err(Failure::ConnectTimeout));
            }
        });
    }
    net.send_then((&host, port), request, reading, move |net, answer| {
        let result = match answer {
            Some(PacketAnswer::Http(response)) => Ok((*response).clone()),
            Some(PacketAnswer::Refused) => Err(Failure::Refused),
            Some(PacketAnswer::Unreachable) => Err(Failure::Unreachable),
            Some(_) => Err(Failure::Closed),
            None => Err(silence),
        };
        if let Some(finish) = second.take() {
            respond(net, flow, finish, result);
        }
    });
}

fn respond(net: &PodNet, flow: u64, finish: Finish, result: Result<HttpResponse, Failure>) {
    let answer = PacketAnswer::Http(finish(net, result).into());
    net.report(Event::Served { flow, answer, line: None });
}

/// Parses a duration such as `500ms`, `1m30s` or `5` to microseconds. The default unit is the second.
pub(crate) fn duration(text: &str) -> Option<u64> {
    let (mut rest, mut sum) = (Some(text).filter(|text| !text.is_empty())?, 0_u64);
    while !rest.is_empty() {
        let (number, after) = rest.split_at(rest.find(|c: char| !c.is_ascii_digit()).unwrap_or(rest.len()));
        let (unit, after) = after.split_at(after.find(|c: char| c.is_ascii_digit()).unwrap_or(after.len()));
        let units = [("ms", 1), ("", 1_000), ("s", 1_000), ("m", 60_000), ("h", 3_600_000), ("d", 86_400_000)];
        let (_, millis) = units.into_iter().find(|(name, _)| *name == unit)?;
        sum = sum.saturating_add(number.parse::<u64>().ok()?.saturating_mul(millis * 1_000));
        rest = after;
    }
    // A day is longer than any flow lasts.
    Some(sum.min(86_400_000_000))
}

/// Whether a body is larger than a limit in nginx's notation, such as `8m`. `0` is no limit.
pub(crate) fn exceeds(request: &HttpRequest, limit: &str) -> bool {
    let limit = limit.to_ascii_lowercase();
    let unit = [('k', 1 << 10), ('m', 1 << 20), ('g', 1 << 30)].into_iter().find(|(unit, _)| limit.ends_with(*unit));
    let number = limit.trim_end_matches(['k', 'm', 'g']).parse::<u64>();
    let bytes = number.map_or(1 << 20, |number| number.saturating_mul(unit.map_or(1, |(_, bytes)| bytes)));
    bytes > 0 && request.body.len() as u64 > bytes
}

/// Replaces a header of a request, or removes it.
pub(crate) fn set_header(request: &mut HttpRequest, name: &str, value: Option<&str>) {
    request.headers.retain(|(known, _)| !known.eq_ignore_ascii_case(name));
    request.headers.extend(value.map(|value| (name.to_owned(), value.to_owned())));
}
