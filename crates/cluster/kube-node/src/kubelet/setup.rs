//! The start of a kubelet on a node that is not set up. Without a configuration, it ends. With a bootstrap token, it
//! requests a certificate first (`pkg/kubelet/certificate/bootstrap`).

use super::actor::Kubelet;
use super::runtime::Runtime;
use super::startup::{Disk, Settings};
use super::worker::PodWorker;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use certificate::Certificate;
use json::{Value, json};
use kube_api::{Object, Request, Status, Verb};
use kube_runtime::client::{Out, kinds};
use kube_runtime::kubeconfig::Kubeconfig;
use kube_runtime::network_plugins::{NetworkPlugin, mounts_config_folder};
use sim::{Micros, Time};

/// The interval at which it checks for an issued certificate, and repeats rejected requests.
const PERIOD: Micros = Micros::secs(1);

/// The files for the start of a kubelet, and the state of its certificate.
#[derive(Clone, Debug, Default)]
pub(super) struct Setup {
    pub(super) disk: Disk,
    /// The kubelet's configuration at its start.
    pub(super) settings: Settings,
    /// The certificate that it has received, which a real one stores in `/var/lib/kubelet/pki`.
    pub(super) certificate: Option<Certificate>,
    asking: Option<Asking>,
    /// The command line and the files for the next start, if you start it yourself.
    pub(super) by_hand: Option<Box<kube_runtime::Invocation>>,
    /// Whether the machine has rebooted since its last start.
    pub(super) has_rebooted: bool,
    /// Whether its machine has reported the files. Until then, `disk` only has those that a start needs.
    pub(super) has_whole_disk: bool,
}

/// A certificate request in progress.
#[derive(Clone, Debug)]
struct Asking {
    kubeconfig: Box<Kubeconfig>,
    /// The request's name once it was created.
    name: Option<String>,
    call: Option<u64>,
    at: Option<Time>,
}

impl Setup {
    pub(super) fn new(disk: Disk) -> Self {
        Self { disk, ..Self::default() }
    }

    pub(super) fn is_asking(&self) -> bool {
        self.asking.is_some()
    }

    pub(super) fn next_wakeup(&self) -> Option<Time> {
        self.asking.as_ref()?.at
    }

    /// Handles the end of the process.
    pub(super) fn crash(&mut self) {
        self.asking = None;
    }
}

impl Kubelet {
    /// Starts to request a certificate.
    pub(super) fn bootstrap(&mut self, now: Time, kubeconfig: Kubeconfig) {
        self.client.connect(kubeconfig.clone());
        self.setup.asking = Some(Asking { kubeconfig: Box::new(kubeconfig), name: None, call: None, at: Some(now) });
        self.log.info(
            now,
            "bootstrap.go:101",
            "\"Use the bootstrap credentials to request a cert, and set kubeconfig to point to the certificate dir\"",
        );
    }

    /// Continues to request the certificate.
    pub(super) fn continue_bootstrap(&mut self, now: Time, out: &mut Out) {
        let Some(asking) = self.setup.asking.as_mut().filter(|asking| asking.at.is_some_and(|at| at <= now)) else {
            return;
        };
        asking.at = None;
        let request = match &asking.name {
            Some(name) => kinds::SIGNING_REQUESTS.request(Verb::Get, "", name),
            None => {
                let node = format!("system:node:{}", self.config.name);
                let wanted = json!({ "subject": node, "groups": ["system:nodes"] });
                signing_request(&wanted, "kube-apiserver-client-kubelet", "client auth")
            }
        };
        asking.call = Some(self.client.call(now, request, out));
    }

    /// Handles a response. Returns whether it belongs to this request, and the kubelet now has its certificate.
    pub(super) fn bootstrap_answered(&mut self, now: Time, id: u64, result: &Result<Object, Status>) -> bool {
        let Some(asking) = self.setup.asking.as_mut().filter(|asking| asking.call == Some(id)) else { return false };
        asking.call = None;
        match result {
            Ok(request) if !request.text("/status/certificate").is_empty() => {
                let pem = STANDARD.decode(request.text("/status/certificate")).unwrap_or_default();
                self.setup.certificate = Certificate::read(&pem);
                self.setup.certificate.iter().for_each(|issued| asking.kubeconfig.identify(issued.clone()));
                self.client.connect((*asking.kubeconfig).clone());
                self.setup.asking = None;
                self.log.info(
                    now,
                    "csr.go:261",
                    &format!("\"Certificate signing request is issued\" csr={:?}", request.name()),
                );
                return true;
            }
            Ok(request) => asking.name = Some(request.name().to_owned()),
            Err(status) => {
                asking.name = None;
                let text = format!(
                    "\"Failed while requesting a signed certificate from the control plane\" err={:?}",
                    status.message
                );
                self.log.error(now, "certificate_manager.go:596", &text);
            }
        }
        asking.at = Some(now + PERIOD);
        false
    }

    /// Checks whether the node has got a configuration for the pod network. A pod of an unknown add-on writes none, and
    /// counts instead.
    pub(super) fn check_network(&mut self, now: Time) {
        if self.config.has_network {
            return;
        }
        let brings = |(uid, worker): (&String, &PodWorker)| {
            let spec = &worker.pod["spec"];
            mounts_config_folder(spec)
                && NetworkPlugin::from_pod_spec(spec).is_none()
                && is_running(&self.runtime, uid, now)
        };
        if self.setup.disk.network.is_some() || self.workers.iter().any(brings) {
            self.config.has_network = true;
            self.node.sync_now(now);
        }
    }
}

/// Creates a CertificateSigningRequest for one of the cluster's signers.
pub(super) fn signing_request(wanted: &Value, signer: &str, usage: &str) -> Request {
    let mark = |which: &str| format!("-----{which} CERTIFICATE REQUEST-----\n");
    let pem = format!("{}{}\n{}", mark("BEGIN"), STANDARD.encode(wanted.to_string()), mark("END"));
    kinds::SIGNING_REQUESTS.create(json!({
        "kind": "CertificateSigningRequest", "apiVersion": "certificates.k8s.io/v1",
        "metadata": { "generateName": "csr-" },
        "spec": {
            "request": STANDARD.encode(pem),
            "signerName": format!("kubernetes.io/{signer}"),
            "usages": ["digital signature", usage],
        },
    }))
}

fn is_running(runtime: &Runtime, uid: &str, now: Time) -> bool {
    let containers = runtime.sandbox(uid).map_or(&[][..], |sandbox| &sandbox.containers);
    containers.iter().any(|container| container.started <= now && container.is_running(now))
}
