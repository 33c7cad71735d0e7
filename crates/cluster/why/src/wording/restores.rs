//! A restore of etcd that has not arrived.

use super::words::on_node;
use super::{notes, say, show};
use crate::case::{Link, Purpose};
use crate::restores::Cause;
use machine_api::MANIFESTS;
use protocol::Step;
use protocol::restore::{RestoreBreak, RestoreChain};

impl Link for (RestoreChain, Cause) {
    fn purpose(&self) -> Purpose {
        match self.1 {
            Cause::StartedEmpty | Cause::Unused => Purpose::Fact,
            Cause::Break(_) => Purpose::Detail,
            Cause::NoPermissions => Purpose::Aside,
        }
    }

    fn note(&self) -> Option<&'static str> {
        self.0.is_pod.then_some(notes::RESTORE)
    }

    fn step(&self) -> Step {
        let (chain, cause) = self;
        let RestoreChain { node, data_dir, .. } = chain;

        match cause {
            Cause::StartedEmpty => {
                say(format!("etcd on {node} found no data in {data_dir}, so it started a new, empty cluster."))
            }
            Cause::NoPermissions => {
                say("The permissions of admin.conf are objects too, so kubectl gets Forbidden. Your old data is still \
                 wherever it was, unless you have deleted it.")
            }
            Cause::Unused => show(
                format!(
                    "A snapshot was restored into {}, but no etcd has started from that directory. A restore only \
                     writes files.",
                    restored(chain)
                ),
                on_node(node, &format!("ls {}/member", restored(chain))),
            ),
            Cause::Break(link) if chain.is_pod => show(
                of_pod(chain, link),
                on_node(node, &format!("grep -E 'data-dir|mountPath|path: /var' {MANIFESTS}/etcd.yaml")),
            ),
            Cause::Break(RestoreBreak::NotRestarted) => {
                say(format!("{} still has the old files open. Restart it.", chain.member))
            }
            Cause::Break(_) => say(format!(
                "{} runs with {data_dir}. To serve the restored data, start an etcd with --data-dir {}.",
                chain.member,
                restored(chain)
            )),
        }
    }
}

fn restored(chain: &RestoreChain) -> &str {
    chain.restored.as_ref().map_or("a directory", |restored| &restored.path)
}

fn of_pod(chain: &RestoreChain, link: &RestoreBreak) -> String {
    let data_dir = &chain.data_dir;
    let restored = restored(chain);

    match (link, &chain.volume) {
        (RestoreBreak::NotInVolume, Some(volume)) => format!(
            "The pod only sees its volumes, and the hostPath of its data is {}. In etcd.yaml, change that path to \
             {restored}.",
            volume.host_path
        ),
        (RestoreBreak::NotInVolume, None) => {
            format!("The pod only sees its volumes, and none has {restored}. Add a hostPath volume to etcd.yaml.")
        }
        (RestoreBreak::OutsideVolumes, Some(volume)) => format!(
            "--data-dir is a path inside the container, where the volume appears at its mountPath, {}. Nothing is \
             mounted at {data_dir}. Give both the same value.",
            volume.mount_path
        ),
        (RestoreBreak::OutsideVolumes, None) => {
            format!("--data-dir is a path inside the container, and no volume is mounted at {data_dir}.")
        }
        (RestoreBreak::OtherDirectory(path), _) => {
            format!("Inside the container, {restored} appears as {path}, but --data-dir is {data_dir}.")
        }
        (RestoreBreak::NotRestarted, _) => format!(
            "etcd still has the old files open, and a new directory does not restart its pod. Move etcd.yaml out of \
             {MANIFESTS}, wait until the container is gone, and move it back."
        ),
        (RestoreBreak::EmptyDirectory(path), _) => format!(
            "On the node, that directory is {path}. It was empty or missing. Stop etcd, and put a restored snapshot or \
             the old data there, or point the hostPath at them."
        ),
    }
}
