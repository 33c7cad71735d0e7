//! Clients that connect to a port of the kubelet themselves: who they are, and what they may see
//! (`pkg/kubelet/server/auth.go`, `cmd/kubelet/app/auth.go`).

use super::actor::Kubelet;
use super::server::{Reply, TEXT, not_found, parts};
use container_api::{CERTIFICATE, DESTINATION, Packet, PacketAnswer, PacketRequest, SECURED};
use json::{Value, json};
use kube_api::{Object, Status};
use kube_runtime::Msg;
use kube_runtime::client::{Out, kinds};
use kube_runtime::connection::certified;
use kube_runtime::files::authority;
use kube_runtime::host::HostMsg;
use net::{HttpRequest, HttpResponse, Message, Request, Response};
use sim::{Input, NodeId, Time};
use sorted::SortedMap;

pub(super) const SECURE_PORT: u16 = 10_250;
const HEALTH_PORT: u16 = 10_248;

/// A request in progress.
#[derive(Clone, Debug)]
struct Visit {
    /// The sender, and the id of its flow or call.
    client: (NodeId, u64),
    is_through_host: bool,
    is_secure: bool,
    target: String,
    verb: &'static str,
    /// The `username` and `groups` of the client; null until they are known.
    user: Value,
    /// The subresources of the Node that allow the request, and how many of them were refused.
    subresources: Vec<&'static str>,
    refused: usize,
}

/// The requests that wait.
#[derive(Clone, Debug, Default)]
pub(super) struct Visitors {
    /// For a review, by the id of the call.
    reviews: SortedMap<u64, Visit>,
    /// For a report from the host, by its id, with the content type.
    reports: SortedMap<u64, (Visit, &'static str)>,
}

fn subresources(parts: &[&str]) -> Vec<&'static str> {
    match parts.first().copied().unwrap_or_default() {
        "stats" => vec!["stats"],
        "metrics" => vec!["metrics"],
        "logs" => vec!["log"],
        "pods" | "runningpods" => vec!["pods", "proxy"],
        "healthz" => vec!["healthz", "proxy"],
        "configz" => vec!["configz", "proxy"],
        _ => vec!["proxy"],
    }
}

impl Kubelet {
    /// Tells the host about the `readOnlyPort`.
    pub(super) fn open_ports(&self, out: &mut Out) {
        if let (Some(host), Some(port)) = (self.config.host, self.setup.settings.read_only_port) {
            out.send(host, Msg::from(HostMsg::Listen { port }));
        }
    }

    fn listens_on(&self, port: u16) -> bool {
        matches!(port, SECURE_PORT | HEALTH_PORT) || self.setup.settings.read_only_port == Some(port)
    }

    /// Handles a packet for one of its ports.
    pub(super) fn visit_through_host(&mut self, now: Time, host: NodeId, packet: &Packet, out: &mut Out) {
        let answer = match &packet.request {
            _ if !self.listens_on(packet.port) => PacketAnswer::Refused,
            PacketRequest::Http(request) => {
                return self.visit(now, (host, packet.flow), true, packet.port, request, out);
            }
            _ => PacketAnswer::Connected,
        };
        out.send(host, Msg::from(HostMsg::Answer { flow: packet.flow, answer }));
    }

    /// Handles a request that a machine has sent to the kubelet's process. Returns whether the input was one.
    pub(super) fn visit_directly(&mut self, now: Time, input: &Input<Msg>, out: &mut Out) -> bool {
        let Input::Message { from, msg: Msg::Net(Message::Call { id, request: Request::Http(request), .. }) } = input
        else {
            return false;
        };
        let port = request.header(DESTINATION).or(request.header("host")).and_then(|place| place.rsplit(':').next());
        let is_secure_port = port.and_then(|port| port.parse().ok()) == Some(SECURE_PORT);
        if is_secure_port {
            self.visit(now, (*from, *id), false, SECURE_PORT, request, out);
        }
        is_secure_port
    }

    fn visit(
        &mut self,
        now: Time,
        client: (NodeId, u64),
        is_through_host: bool,
        port: u16,
        request: &HttpRequest,
        out: &mut Out,
    ) {
        let parts = parts(&request.target);
        let access = &self.setup.settings.access;
        let certificate = certified(request, &access.authorities);
        let user =
            certificate.iter().flatten().next().map(|user| json!({ "username": user.name, "groups": user.groups }));
        let visit = Visit {
            client,
            is_through_host,
            is_secure: port == SECURE_PORT && request.header(SECURED).is_some(),
            target: request.target.clone(),
            verb: if request.method == "POST" { "create" } else { "get" },
            user: user.unwrap_or_default(),
            subresources: subresources(&parts),
            refused: 0,
        };

        let token = request.header("authorization").and_then(|header| header.strip_prefix("Bearer "));
        match (port, parts.first().copied().unwrap_or_default()) {
            (SECURE_PORT, _) if !visit.is_secure => {
                self.reply(&visit, (400, TEXT, "Client sent an HTTP request to an HTTPS server.\n".into()), out);
            }
            (SECURE_PORT, _) => match token.filter(|_| visit.user.is_null() && !access.ignores_tokens) {
                Some(token) => {
                    let review = json!({ "kind": "TokenReview", "apiVersion": "authentication.k8s.io/v1", "spec": { "token": token } });
                    let call = self.client.call(now, kinds::TOKEN_REVIEWS.create(review), out);
                    self.visitors.reviews.insert(call, visit);
                }
                None if certificate.is_none() && access.allows_anonymous => {
                    let user = json!({ "username": "system:anonymous", "groups": ["system:unauthenticated"] });
                    self.authorize(now, Visit { user, ..visit }, out);
                }
                None => self.authorize(now, visit, out),
            },
            (_, "healthz") => self.show(now, visit, out),
            (_, "pods" | "metrics" | "stats") if port != HEALTH_PORT => self.show(now, visit, out),
            _ => self.reply(&visit, not_found(), out),
        }
    }

    /// Asks the API server whether the client has the next of the subresources.
    fn authorize(&mut self, now: Time, visit: Visit, out: &mut Out) {
        let Some(name) = visit.user["username"].as_str() else {
            return self.reply(&visit, (401, TEXT, "Unauthorized".into()), out);
        };
        if self.setup.settings.access.allows_everything {
            return self.show(now, visit, out);
        }
        let Some(subresource) = visit.subresources.get(visit.refused) else {
            let what =
                format!("verb={}, resource=nodes, subresource(s)=[{}]", visit.verb, visit.subresources.join(" "));
            return self.reply(&visit, (403, TEXT, format!("Forbidden (user={name}, {what})\n")), out);
        };
        let attributes = json!({ "verb": visit.verb, "version": "v1", "resource": "nodes", "subresource": *subresource,
            "name": self.config.name });
        let review = json!({ "kind": "SubjectAccessReview", "apiVersion": "authorization.k8s.io/v1",
            "spec": { "user": name, "groups": visit.user["groups"], "resourceAttributes": attributes } });
        let call = self.client.call(now, kinds::ACCESS_REVIEWS.create(review), out);
        self.visitors.reviews.insert(call, visit);
    }

    /// Handles the response to a review. Returns whether the call was one.
    pub(super) fn review_answered(
        &mut self,
        now: Time,
        call: u64,
        result: &Result<Object, Status>,
        out: &mut Out,
    ) -> bool {
        let Some(mut visit) = self.visitors.reviews.remove(&call) else { return false };
        let status = result.as_ref().map_or(&Value::Null, |review| &review["status"]);
        if status["allowed"] == true {
            self.show(now, visit, out);
            return true;
        }
        match visit.user.is_null() {
            true => visit.user = status["user"].clone(),
            false => visit.refused += 1,
        }
        self.authorize(now, visit, out);
        true
    }

    fn show(&mut self, now: Time, visit: Visit, out: &mut Out) {
        let parts = parts(&visit.target);
        let (Some(host), Some((kind, disk))) = (self.config.host, self.report(&parts)) else {
            return self.reply(&visit, self.page(now, &parts), out);
        };
        self.streams.last += 1;
        out.send(host, Msg::from(HostMsg::Report { id: self.streams.last, disk }));
        self.visitors.reports.insert(self.streams.last, (visit, kind));
    }

    /// Handles output from the host. Returns whether it is a report for such a client.
    pub(super) fn report_arrived(&mut self, id: u64, text: &net::Bytes, out: &mut Out) -> bool {
        let Some((visit, kind)) = self.visitors.reports.remove(&id) else { return false };
        self.reply(&visit, (200, kind, text.to_lossy()), out);
        true
    }

    fn reply(&self, visit: &Visit, (code, kind, body): Reply, out: &mut Out) {
        let mut response = HttpResponse::new(code, kind, body);
        if visit.is_secure {
            // Unless the cluster has issued its certificate, the kubelet signs one itself.
            let pem = match (self.setup.settings.signs_serving, &self.setup.settings.certificate) {
                (true, _) => self.serving.issued.clone().unwrap_or_default(),
                (false, Some(certificate)) => certificate.short().0,
                (false, None) => authority(&format!("{}@{}", self.config.name, self.config.epoch)),
            };
            response = response.with(CERTIFICATE, pem.replace('\n', " "));
        }
        let (to, id) = visit.client;
        let msg = match visit.is_through_host {
            true => Msg::from(HostMsg::Answer { flow: id, answer: PacketAnswer::Http(response.into()) }),
            false => Msg::Net(Message::Reply { id, result: Ok(Response::Http(response)) }),
        };
        out.send(to, msg);
    }
}
