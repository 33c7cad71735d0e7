//! The files that a running server reads again: the CAs of clients at once, and the encryption configuration every
//! minute (`staging/src/k8s.io/apiserver/pkg/server/options/encryptionconfig/controller`).

use std::sync::Arc;

use crate::encryption::{Encryption, RELOAD_FLAG};
use crate::server::state::{Out, Server};
use kube_runtime::Invocation;

impl Server {
    /// Takes the current files in its volumes.
    pub(crate) fn reload(&mut self, invocation: &Invocation) {
        // It keeps its CAs while their file is invalid.
        let _ = Arc::make_mut(&mut self.config).serving.read_authorities(invocation);
        if invocation.switch(RELOAD_FLAG) == Some(true) {
            self.next_encryption = Some(Encryption::read(invocation));
        }
    }

    /// Uses the encryption configuration from the changed file. An invalid one only causes an error in the log.
    pub(super) fn reload_encryption(&mut self, out: &mut Out) {
        match self.next_encryption.take() {
            Some(Ok(encryption)) if encryption != *self.config.encryption => {
                let encryption = Arc::new(encryption);
                let is_outdated = self.cache.set_encryption(Arc::clone(&encryption));
                Arc::make_mut(&mut self.config).encryption = encryption;
                if is_outdated && self.ready {
                    self.backend.stop_watching(out);
                    self.relist(out);
                }
            }
            Some(Err(why)) => {
                let text = format!("\"Unhandled Error\" err=\"error processing encryption config file: {why}\"");
                self.errors.push(("controller.go:177", text));
            }
            _ => {}
        }
    }
}
