//! The files that a running server reads again: the CAs of clients at once, and the encryption configuration every
//! minute (`staging/src/k8s.io/apiserver/pkg/server/options/encryptionconfig/controller`).

use kube_runtime::Invocation;
use std::sync::Arc;

use crate::ApiServer;
use crate::encryption::Encryption;
use crate::server::Server;
use machine_api::firewall::Firewall;

pub(super) const FLAG: &str = "encryption-provider-config-automatic-reload";

impl ApiServer {
    /// Takes the firewall of a node, which its connections to the kubelet there have to pass.
    pub(super) fn set_firewall(&mut self, address: &str, rules: &[u8]) {
        let firewall = Firewall::parse(&String::from_utf8_lossy(rules));
        if *self.config.firewalls.get(address).unwrap_or(&Firewall::default()) == firewall {
            return;
        }
        let configs = std::iter::once(&mut self.config).chain(self.server.as_mut().map(|server| &mut server.config));
        for config in configs {
            Arc::make_mut(config).firewalls.insert(address.to_owned(), firewall.clone());
        }
    }
}

impl Server {
    /// Takes the current files in its volumes.
    pub(super) fn reload(&mut self, invocation: &Invocation) {
        // It keeps its CAs while their file is invalid.
        let _ = Arc::make_mut(&mut self.config).serving.read_authorities(invocation);
        if invocation.switch(FLAG) == Some(true) {
            self.next_encryption = Some(Encryption::read(invocation));
        }
    }

    /// Uses the encryption configuration from the changed file. An invalid one only causes an error in the log.
    pub(super) fn reload_encryption(&mut self) {
        match self.next_encryption.take() {
            Some(Ok(encryption)) if encryption != *self.config.encryption => {
                let encryption = Arc::new(encryption);
                self.cache.set_encryption(Arc::clone(&encryption));
                Arc::make_mut(&mut self.config).encryption = encryption;
            }
            Some(Err(why)) => {
                let text = format!("\"Unhandled Error\" err=\"error processing encryption config file: {why}\"");
                self.errors.push(("controller.go:177", text));
            }
            _ => {}
        }
    }
}
