//! The output of an etcd member that a kubelet runs: its log, and the lines that the program prints itself.

use etcd::server::{Fields, Server, log_line};
use etcd_api::flags::Settings;
use kube_runtime::Msg;
use sim::{NodeId, Time};

/// Passes a member's log to its kubelet.
#[derive(Clone, Debug)]
pub struct Pipe {
    reader: NodeId,
    /// The position up to which the log was passed on.
    cursor: u64,
    /// The lines that come first.
    head: Vec<String>,
    /// The addresses at which it serves clients, until it has logged them.
    client_urls: Vec<String>,
}

impl Pipe {
    /// Creates the pipe of a member that starts with this command line or is already running.
    pub fn new(
        reader: NodeId,
        server: &Server,
        now: Time,
        is_new: bool,
        (arguments, settings): (&[String], &Settings),
        client_urls: Vec<String>,
    ) -> Self {
        let cursor = if is_new { server.log_since(u64::MAX).1 } else { 0 };
        let started = if is_new { now } else { Time::ZERO };
        let say = |place, text, name, texts: &[String]| {
            log_line(at(server, started), "info", place, text, &Fields::default().texts(name, texts).finish())
        };
        let head = vec![
            say("etcdmain/etcd.go:64", "Running: ", "args", arguments),
            say("embed/etcd.go:140", "configuring peer listeners", "listen-peer-urls", &settings.listen_peer),
            say("embed/etcd.go:148", "configuring client listeners", "listen-client-urls", &settings.listen_client),
        ];
        Self { reader, cursor, head, client_urls }
    }

    /// The new output, and its reader.
    pub fn print(&mut self, now: Time, server: &Server) -> Option<(NodeId, Msg)> {
        let (new, cursor) = server.log_since(self.cursor);
        if new.is_empty() && self.head.is_empty() {
            return None;
        }
        self.cursor = cursor;
        let mut lines = std::mem::take(&mut self.head);
        lines.extend(new.iter().map(|line| line.json(server.config().epoch)));
        if server.is_published() && !self.client_urls.is_empty() {
            let mut say = |place, text, fields: Fields| {
                lines.push(log_line(at(server, now), "info", place, text, &fields.finish()));
            };
            say("embed/serve.go:138", "ready to serve client requests", Fields::default());
            for address in std::mem::take(&mut self.client_urls) {
                let fields = Fields::default().text("traffic", "grpc+http").text("address", &address);
                say("embed/serve.go:283", "serving client traffic securely", fields);
            }
        }
        Some((self.reader, Msg::Printed { lines: lines.into() }))
    }
}

/// Converts world time to microseconds since 1970.
fn at(server: &Server, now: Time) -> i64 {
    (server.config().epoch * 1_000_000 + now.as_micros()).cast_signed()
}
