//! HTTP and TCP probes of programs that are separate processes, such as the control plane in static pods
//! (`pkg/probe/http`, `pkg/probe/tcp`). The kubelet connects to them directly.

use super::actor::Kubelet;
use super::probes::port;
use crate::listeners::{self, Listener};
use json::Value;
use kube_runtime::Msg;
use kube_runtime::client::Out;
use net::{HttpRequest, Message, Request, Response};
use sim::{Input, NodeId, Time};

/// The ids of these requests begin here, so that they differ from those of the client for the API server.
const FIRST_ID: u64 = 1 << 62;

/// Whether a message belongs to a probe of a process on the same machine.
pub fn is_local_probe(msg: &Msg) -> bool {
    match msg {
        Msg::Net(
            Message::Dial { id } | Message::Accepted { id } | Message::Call { id, .. } | Message::Reply { id, .. },
        ) => *id >= FIRST_ID,
        _ => false,
    }
}

/// A probe of a container: the pod's uid, the container and the field with the probe.
pub(super) type ProbeKey = (String, String, &'static str);

/// The address that a probe connects to.
#[derive(Clone, Debug)]
pub(super) struct Target {
    host: String,
    port: u16,
    /// Scheme and path of an HTTP request.
    http: Option<(&'static str, String)>,
}

impl Target {
    pub(super) fn of(spec: &Value, probe: &Value, ip: &str) -> Self {
        let action = &probe["httpGet"];
        let host = [&action["host"], &probe["tcpSocket"]["host"]].into_iter().find_map(Value::as_str);
        let scheme = match action["scheme"].as_str() {
            Some(scheme) if scheme.eq_ignore_ascii_case("https") => "https",
            _ => "http",
        };
        let path = || action["path"].as_str().unwrap_or("/").to_owned();
        Self {
            host: host.filter(|host| !host.is_empty()).unwrap_or(ip).to_owned(),
            port: port(spec, probe).unwrap_or_default(),
            http: action.is_object().then(|| (scheme, path())),
        }
    }

    /// An error in the words of Go's network library.
    fn error(&self, why: &str) -> String {
        let Self { host, port, http } = self;
        match http {
            Some((scheme, path)) => format!("Get \"{scheme}://{host}:{port}{path}\": {why}"),
            None => why.to_owned(),
        }
    }

    fn refused(&self) -> String {
        self.error(&format!("dial tcp {}:{}: connect: connection refused", self.host, self.port))
    }

    pub(super) fn timed_out(&self) -> String {
        match self.http {
            Some(_) => self.error("context deadline exceeded (Client.Timeout exceeded while awaiting headers)"),
            None => format!("dial tcp {}:{}: i/o timeout", self.host, self.port),
        }
    }

    /// What a client finds before it can send its request.
    fn connect(&self, found: Option<Listener>) -> Result<Listener, String> {
        let found = found.ok_or_else(|| self.refused())?;
        match &self.http {
            Some(("https", _)) if !found.is_tls => Err(self.error("http: server gave HTTP response to HTTPS client")),
            Some(("http", _)) if found.is_tls => Err("HTTP probe failed with statuscode: 400".to_owned()),
            _ => Ok(found),
        }
    }
}

/// A request of a probe without a response yet.
#[derive(Clone, Debug)]
pub(super) struct Pending {
    probe: ProbeKey,
    process: NodeId,
    target: Target,
}

impl Pending {
    /// Whether it belongs to this container.
    pub(super) fn is_of(&self, uid: &str, name: &str) -> bool {
        self.probe.0 == uid && self.probe.1 == name
    }
}

impl Kubelet {
    /// Sends the request of a probe to the process of a container. The result follows, at the latest with the timeout.
    pub(super) fn probe_process(&mut self, now: Time, probe: ProbeKey, process: NodeId, spec: &Value, out: &mut Out) {
        let settings = &spec[probe.2];
        let target = Target::of(spec, settings, &self.config.ip);
        let words = ["command", "args"].into_iter().flat_map(|field| spec[field].items());
        let words: Vec<&str> = words.filter_map(Value::as_str).collect();
        let found = listeners::listener(&words, &target.host, target.port)
            .or_else(|| listeners::find(&self.runtime.last_with_process(process)?.sockets, &target.host, target.port));
        let listener = match target.connect(found) {
            Ok(listener) => listener,
            Err(why) => return self.record_result(now, &probe.0, &probe.1, probe.2, Err(why), out),
        };
        self.streams.last += 1;
        let id = FIRST_ID + self.streams.last;
        let msg = match &target.http {
            Some((_, path)) => {
                let host = ("Host".to_owned(), format!("{}:{}", target.host, target.port));
                let agent = ("User-Agent".to_owned(), super::probes::user_agent());
                let request = HttpRequest {
                    method: "GET".into(),
                    target: path.clone(),
                    headers: vec![host, agent],
                    at_metrics_port: listener.is_for_metrics,
                    ..HttpRequest::default()
                };
                Message::Call { id, token: None, request: Request::Http(request) }
            }
            None => Message::Dial { id },
        };
        out.send(process, Msg::Net(msg));
        self.streams.local_probes.insert(id, Pending { probe, process, target });
    }

    /// Gives up the request of a probe, if one is pending, and returns its address.
    pub(super) fn cancel_request(&mut self, uid: &str, name: &str, which: &str) -> Option<Target> {
        let id = *self.streams.local_probes.iter().find(|(_, one)| one.is_of(uid, name) && one.probe.2 == which)?.0;
        self.streams.local_probes.remove(&id).map(|pending| pending.target)
    }

    /// Handles a response to a probe, or a broken connection.
    pub(super) fn local_probe_answered(&mut self, now: Time, input: &Input<Msg>, out: &mut Out) {
        match input {
            Input::Message { msg: Msg::Net(Message::Accepted { id }), .. } => {
                self.end_probe(now, *id, |_| Ok(()), out);
            }
            Input::Message { msg: Msg::Net(Message::Reply { id, result }), .. } => {
                let status = match result {
                    Ok(Response::Http(response)) => response.status,
                    _ => 500,
                };
                let is_good = (200..400).contains(&status);
                let why = || format!("HTTP probe failed with statuscode: {status}");
                self.end_probe(now, *id, |_| if is_good { Ok(()) } else { Err(why()) }, out);
            }
            Input::Refused { msg: Msg::Net(Message::Call { id, .. } | Message::Dial { id }), .. } => {
                self.end_probe(now, *id, |target| Err(target.refused()), out);
            }
            Input::Disconnected { peer } => {
                let lost = self.streams.local_probes.iter().filter(|(_, one)| one.process == *peer);
                let lost: Vec<u64> = lost.map(|(id, _)| *id).collect();
                lost.into_iter().for_each(|id| self.end_probe(now, id, |target| Err(target.error("EOF")), out));
            }
            _ => {}
        }
    }

    fn end_probe(&mut self, now: Time, id: u64, result: impl FnOnce(&Target) -> Result<(), String>, out: &mut Out) {
        let Some(Pending { probe: (uid, name, which), target, .. }) = self.streams.local_probes.remove(&id) else {
            return;
        };
        self.record_result(now, &uid, &name, which, result(&target), out);
    }
}
