//! Which kubeconfig a kubelet uses (`cmd/kubelet/app/server.go`, `buildKubeletClientConfig`;
//! `pkg/kubelet/certificate/bootstrap`, `LoadClientConfig`).

use super::actor::Kubelet;
use super::startup::{Failure, Settings, failed};
use kube_api::kubeadm::kubeconfig::{CURRENT, SERVER_FILES, decode, embedded};
use kube_runtime::Msg;
use kube_runtime::addresses::HOST;
use kube_runtime::client::Out;
use kube_runtime::kubeconfig::{Kubeconfig, document};
use protocol::Quirk;
use sim::Time;

/// How a kubelet reaches the API server.
pub(super) enum Identity {
    /// It does not, and only runs static pods.
    Standalone,
    Own(Kubeconfig),
    /// It has to request a certificate first.
    Bootstrap(Kubeconfig),
}

impl Kubelet {
    /// Reads the kubeconfigs on its command line.
    pub(super) fn identity(&mut self, now: Time, settings: &Settings) -> Result<Identity, Failure> {
        let process = &self.setup.disk.process;
        let wrong = |why: &str| failed(&format!("failed to run Kubelet: {why}"));
        let invalid = |why: String| wrong(&format!("invalid kubeconfig: {why}"));
        let Some(path) = process.given("kubeconfig") else {
            return match (settings.access.ignores_tokens, settings.access.allows_everything) {
                (false, _) => Err(wrong("no client provided, cannot use webhook authentication")),
                (_, false) => Err(wrong("no client provided, cannot use webhook authorization")),
                _ => Ok(Identity::Standalone),
            };
        };
        let own = Kubeconfig::load(process, path);
        let Some(bootstrap) = process.given("bootstrap-kubeconfig") else {
            return own.map(Identity::Own).map_err(invalid);
        };
        let why = match own {
            Ok(own) if matches!(own.target.tls.identity, Some(Ok(_))) => return Ok(Identity::Own(own)),
            Ok(own) => own.target.tls.identity.and_then(Result::err).unwrap_or_else(|| "it has no certificate".into()),
            Err(why) => why,
        };
        if self.setup.disk.has(path) {
            document(process, path).map_err(invalid)?;
            let why = format!("unable to read existing bootstrap client config from {path}: {why}");
            self.log.error(now, "bootstrap.go:241", &format!("\"Unhandled Error\" err={why:?}"));
        }
        let mut config = Kubeconfig::load(process, bootstrap)
            .map_err(|why| wrong(&format!("unable to load bootstrap kubeconfig: {why}")))?;
        let Some(certificate) = self.setup.certificate.clone() else { return Ok(Identity::Bootstrap(config)) };
        config.identify(certificate);
        Ok(Identity::Own(config))
    }

    /// Stores the certificates that its directory lacks: the one in its kubeconfig if it rotates that (client-go:
    /// `util/certificate`, `getCurrentCertificateOrBootstrap`), and a self-signed one for its server (`InitializeTLS`).
    pub(super) fn store_certificates(&mut self, out: &mut Out) {
        let (disk, settings) = (&self.setup.disk, &self.setup.settings);
        let has_other_folder = disk.process.given("cert-dir").is_some();
        if !self.setup.has_whole_disk || has_other_folder || self.config.revision.keeps(Quirk::KubeletStoresNothing) {
            return;
        }

        let mut client = String::new();
        if settings.all["rotateCertificates"] == true
            && !disk.has(CURRENT)
            && let Some(kubeconfig) = disk.process.given("kubeconfig").and_then(|path| disk.file(path))
        {
            client =
                String::from_utf8_lossy(kubeconfig).lines().filter_map(embedded).map(|(_, it)| decode(it)).collect();
        }
        let signs_itself = !settings.signs_serving && settings.certificate.is_none();
        let lacks_server = signs_itself && !SERVER_FILES.iter().any(|path| disk.has(path));

        if !client.is_empty() {
            self.setup.disk.replace(CURRENT, Some(client.as_bytes()));
            out.send(HOST, Msg::StoreCertificates { client: Some(client) });
        } else if lacks_server {
            out.send(HOST, Msg::StoreCertificates { client: None });
        }
    }
}
