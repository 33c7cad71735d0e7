//! A restore of etcd that has not arrived.

use super::words::on_node;
use super::{notes, say, show};
use crate::case::{Link, Purpose};
use crate::restores::Cause;
use machine_api::MANIFESTS;
use protocol::restore::{Reload, RestoreBreak, RestoreChain};
use protocol::{Program, Step};

impl Link for (RestoreChain, Cause) {
    fn purpose(&self) -> Purpose {
        match self.1 {
            Cause::StartedEmpty | Cause::Unused | Cause::Stale(_) => Purpose::Fact,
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
            Cause::Stale(component) => say(format!(
                "{} on {} kept running while etcd's data was replaced, so it still works with the objects that it read \
                 before. Run {} to restart it.",
                component.program.name(),
                component.node,
                component.restart_command()
            )),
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

/// Why the restored data does not reach a client, with the machine and the paths, for the verdict of a check. It is
/// `None` if only other components than the API server have missed the data, because they are not on that way.
pub fn broken_link(chain: &RestoreChain) -> Option<String> {
    let node = &chain.node;
    let etcd = if chain.is_pod { format!("etcd on {node}") } else { chain.member.clone() };

    if let Some((first, others)) = chain.breaks.split_first() {
        let mut sentences = vec![describe_break(&etcd, chain, first)];
        sentences.extend(others.iter().map(|link| describe_break("It", chain, link)));
        return Some(sentences.join(" "));
    }
    match &chain.reload {
        Reload::NoApiServer => {
            Some(format!("{etcd} has started with {}, but no API server runs there.", restored(chain)))
        }
        Reload::Missed(components) if components.iter().any(|stale| stale.program == Program::ApiServer) => Some(
            format!("The API server on {node} has not read etcd's data since you replaced it, and needs a restart."),
        ),
        Reload::Missed(_) | Reload::Done => None,
    }
}

/// A sentence about the running process, whose manifest you may have corrected a moment ago. `etcd` is its subject.
fn describe_break(etcd: &str, chain: &RestoreChain, link: &RestoreBreak) -> String {
    let (data_dir, restored) = (&chain.data_dir, restored(chain));

    match (link, &chain.volume) {
        (RestoreBreak::NotInVolume, Some(volume)) => {
            format!("{etcd} runs with the hostPath {}, but you restored into {restored}.", volume.host_path)
        }
        (RestoreBreak::NotInVolume, None) => format!("{etcd} has no volume for the restored data in {restored}."),
        (RestoreBreak::OutsideVolumes, Some(volume)) => {
            format!("{etcd} looks for its data in {data_dir}, but its mountPath is {}.", volume.mount_path)
        }
        (RestoreBreak::OutsideVolumes, None) => {
            format!("{etcd} looks for its data in {data_dir}, where no volume is mounted.")
        }
        (RestoreBreak::OtherDirectory(path), _) => {
            format!("{etcd} looks for its data in {data_dir}, but the restored data is in {path}.")
        }
        (RestoreBreak::NotRestarted, _) => {
            format!("{etcd} has not restarted since you replaced {restored}, so it still serves its old data.")
        }
        (RestoreBreak::EmptyDirectory(path), _) => {
            format!("{etcd} found no data in {path}, and has started an empty cluster.")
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
