//! Keeps the files in the volumes of running containers up to date (`pkg/volume/util/atomic_writer.go`).

use super::actor::Kubelet;
use super::config;
use super::host::Tokens;
use container_api::{File, Volume};
use kube_runtime::Msg;
use kube_runtime::client::Out;
use kube_runtime::host::{Container, HostMsg};
use std::sync::Arc;

impl Kubelet {
    /// Updates the files in a pod's volumes that have changed since its containers were started.
    pub(super) fn refresh_files(&mut self, uid: &str, out: &mut Out) {
        let (Some(host), Some(worker)) = (self.config.host, self.workers.get_mut(uid)) else { return };
        if worker.refreshed.as_ref().is_some_and(|pod| pod.is(&worker.pod)) {
            return;
        }
        worker.refreshed = Some(worker.pod.clone());
        // If a source is missing, the volume keeps its files.
        if !config::volume_errors(&worker.read, &worker.pod).is_empty() {
            return;
        }
        let containers = self.runtime.sandbox(uid).map_or(&[][..], |sandbox| &sandbox.containers);
        let known: Vec<Arc<Container>> = containers.iter().filter_map(|container| container.sent.clone()).collect();
        for old in known {
            let Some(current) = self.container_of(uid, &old.id, &Tokens::default()) else { continue };
            let tokens = self.token_files(uid, &old.id);
            // Everything else stays as it was at the start: variables, and files that are mounted with `subPath`.
            let (mut new, mut changed) = ((*old).clone(), Vec::new());
            let mounts = new.spec.mounts.iter_mut().zip(current.spec.mounts);
            for (mount, current) in mounts.filter(|(mount, _)| mount.sub_path.is_empty()) {
                let (Volume::Files(old), Volume::Files(files)) = (&mut mount.volume, current.volume) else { continue };
                let path = |file: &File| format!("{}/{}", current.path, file.path);
                // Tokens are renewed when a program needs them.
                let keep_token = |file: &File| {
                    let is_token = tokens.iter().any(|(token, _)| *token == path(file));
                    old.iter().find(|old| is_token && old.path == file.path).unwrap_or(file).clone()
                };
                let files: Arc<[File]> = files.iter().map(keep_token).collect();
                let text = |file: &File| Some(String::from_utf8_lossy(&file.content).into_owned());
                let is_gone = |old: &&File| !files.iter().any(|file| file.path == old.path);
                changed.extend(files.iter().filter(|file| !old.contains(file)).map(|file| (path(file), text(file))));
                changed.extend(old.iter().filter(is_gone).map(|file| (path(file), None)));
                *old = files;
            }
            if changed.is_empty() {
                continue;
            }
            out.send(host, Msg::from(self.run_of(new)));
            for (path, text) in changed {
                out.send(host, Msg::from(HostMsg::Put { id: old.id.clone(), path, text, is_token: false }));
            }
        }
    }
}
