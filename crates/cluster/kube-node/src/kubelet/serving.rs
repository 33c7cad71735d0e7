//! The serving certificate of a kubelet, for requests for logs and terminals, if its configuration requires one that is
//! signed by the cluster's authority (`serverTLSBootstrap`; `pkg/kubelet/certificate/kubelet.go`). Until its request is
//! approved, it has no certificate, and clients cannot connect.

use super::actor::Kubelet;
use super::machine::Config;
use super::setup::signing_request;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use certificate::Certificate;
use json::json;
use kube_api::{Object, Status, Verb};
use kube_runtime::Msg;
use kube_runtime::addresses::HOST;
use kube_runtime::client::{Out, kinds};
use sim::{Micros, Time};

/// The interval at which the state of the request is checked.
const PERIOD: Micros = Micros::secs(5);
/// After this time without a decision, it sends another request.
const PATIENCE: Micros = Micros::secs(15 * 60);

/// The state of the serving certificate.
#[derive(Clone, Debug, Default)]
pub(super) struct Serving {
    /// The certificate in PEM, once it is issued.
    pub(super) issued: Option<String>,
    /// The request's name, and when it was sent.
    asked: Option<(String, Time)>,
    call: Option<u64>,
    pub(super) at: Option<Time>,
}

impl Serving {
    /// The state after a restart. A certificate remains on the node's disk.
    pub(super) fn restarted(&self) -> Self {
        Self { issued: self.issued.clone(), ..Self::default() }
    }
}

impl Kubelet {
    /// Whether it waits for its serving certificate. Until then, clients cannot connect to it.
    pub(super) fn has_no_certificate(&self) -> bool {
        self.setup.settings.signs_serving && self.serving.issued.is_none()
    }

    /// The certificate of its secure port; `None` while it waits for one (`cmd/kubelet/app/server.go`, `InitializeTLS`).
    pub(super) fn serving_certificate(&self) -> Option<Certificate> {
        let settings = &self.setup.settings;
        if settings.signs_serving {
            return Certificate::read(self.serving.issued.as_ref()?.as_bytes());
        }

        let Config { name, epoch, .. } = &self.config;
        let self_signed = || Certificate {
            subject: format!("{name}@{epoch}"),
            issuer: format!("{name}-ca@{epoch}"),
            hosts: vec![name.clone()],
            ..Certificate::default()
        };
        Some(settings.certificate.clone().unwrap_or_else(self_signed))
    }

    /// Requests a certificate if one is required.
    pub(super) fn begin_serving(&mut self, now: Time) {
        self.serving.at = self.has_no_certificate().then_some(now + Micros::secs(1));
    }

    pub(super) fn request_serving_certificate(&mut self, now: Time, out: &mut Out) {
        if self.serving.at.is_none_or(|at| at > now) {
            return;
        }
        self.serving.at = None;
        let asked = self.serving.asked.as_ref().filter(|(_, since)| now.since(*since) < PATIENCE);
        let request = match asked {
            Some((name, _)) => kinds::SIGNING_REQUESTS.request(Verb::Get, "", name),
            None => {
                let (name, ip) = (&self.config.name, &self.config.ip);
                let node = format!("system:node:{name}");
                let wanted = json!({ "subject": node, "groups": ["system:nodes"], "hosts": [name, ip] });
                signing_request(&wanted, "kubelet-serving", "server auth")
            }
        };
        self.serving.call = Some(self.client.call(now, request, out));
    }

    /// Handles a response. Returns whether it belongs to this request.
    pub(super) fn serving_answered(
        &mut self,
        now: Time,
        id: u64,
        result: &Result<Object, Status>,
        out: &mut Out,
    ) -> bool {
        if self.serving.call != Some(id) {
            return false;
        }
        self.serving.call = None;
        match result {
            Ok(request) if !request.text("/status/certificate").is_empty() => {
                let pem = STANDARD.decode(request.text("/status/certificate")).unwrap_or_default();
                self.serving.issued = Some(String::from_utf8_lossy(&pem).into_owned());
                let text = format!("\"Certificate signing request is issued\" csr={:?}", request.name());
                self.log.info(now, "csr.go:261", &text);
                out.send(HOST, Msg::Listening);
                return true;
            }
            Ok(request) => {
                let since = self.serving.asked.take().filter(|(name, _)| name == request.name());
                self.serving.asked = Some((request.name().to_owned(), since.map_or(now, |(_, since)| since)));
            }
            Err(_) => self.serving.asked = None,
        }
        self.serving.at = Some(now + PERIOD);
        true
    }
}
