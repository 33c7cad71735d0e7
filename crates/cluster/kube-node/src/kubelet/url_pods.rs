//! Static pods from a web server (`staticPodURL`; `pkg/kubelet/config/http.go`).

use super::actor::Kubelet;
use super::statics::manifest;
use container_api::{Packet, PacketAnswer, PacketRequest};
use json::Value;
use kube_runtime::Msg;
use kube_runtime::client::Out;
use kube_runtime::host::HostMsg;
use net::{HttpRequest, Url};
use sim::{Micros, Time};

/// The interval between requests (`httpCheckFrequency`).
const PERIOD: Micros = Micros::secs(20);

#[derive(Clone, Debug, Default)]
pub(super) struct UrlPods {
    /// The time of the next request.
    pub(super) at: Option<Time>,
    /// The pod in the last valid response.
    pub(super) manifests: Vec<Value>,
    /// Whether there is a URL, but no valid response yet.
    pub(super) is_awaited: bool,
}

impl UrlPods {
    pub(super) fn start(&mut self, now: Time, url: &str) {
        self.is_awaited = !url.is_empty();
        self.at = self.is_awaited.then_some(now);
    }
}

impl Kubelet {
    /// Requests the manifest when it is time.
    pub(super) fn fetch_pods(&mut self, now: Time, out: &mut Out) {
        if self.url_pods.at.is_none_or(|at| at > now) {
            return;
        }
        self.url_pods.at = Some(now + PERIOD);
        let url = Url::parse(&self.setup.settings.pod_url, "http");
        let url = url.filter(|url| kube_runtime::netfilter::number(&url.host).is_some());
        let (Some(host), Some(url)) = (self.config.host, url) else { return self.fetch_failed(now, "no such host") };
        let headers = vec![("Host".to_owned(), url.authority())];
        let request = HttpRequest { method: "GET".into(), target: url.target(), headers, ..HttpRequest::default() };
        let (source, request) = (self.config.ip.clone(), PacketRequest::Http(request.into()));
        let packet = Packet { flow: 0, source, to: url.host, port: url.port, udp: false, request, repeats: 0 };
        out.send(host, Msg::from(HostMsg::Packet(packet)));
    }

    /// Handles the response. After an error, the previous pods continue to run.
    pub(super) fn pods_fetched(&mut self, now: Time, answer: &PacketAnswer, out: &mut Out) {
        let found = match answer {
            PacketAnswer::Http(response) if response.status != 200 => Err(response.status.to_string()),
            PacketAnswer::Http(response) if response.body.is_empty() => Ok(Vec::new()),
            PacketAnswer::Http(response) => manifest(&response.body).map(|pod| vec![pod]),
            _ => Err("connection refused".to_owned()),
        };
        self.url_pods.is_awaited &= found.is_err();
        match found {
            Ok(manifests) if manifests == self.url_pods.manifests => {}
            Ok(manifests) => {
                self.url_pods.manifests = manifests;
                self.read_manifests(now, out);
            }
            Err(why) => self.fetch_failed(now, &why),
        }
    }

    fn fetch_failed(&mut self, now: Time, why: &str) {
        let why = format!("{}: {why}", self.setup.settings.pod_url);
        self.log.info(now, "http.go:69", &format!("\"Failed to read pods from URL\" err={why:?}"));
    }
}
