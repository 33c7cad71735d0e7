//! A restore of etcd that has not arrived: the directory, the volume and `--data-dir` do not lead to each other.

use crate::case::Case;
use crate::control_plane::manifest;
use crate::processes::Role;
use crate::verdict::{Fault, Verdict};
use protocol::restore::{RestoreBreak, RestoreChain};

/// About a [`RestoreChain`].
pub enum Cause {
    StartedEmpty,
    NoPermissions,
    Unused,
    Break(RestoreBreak),
}

/// Explains an etcd that has started without the cluster's data. Nothing else in the cluster matters then.
pub fn started_empty(case: &mut Case, chains: &[RestoreChain]) -> Fault {
    let chain = chains.iter().find(|chain| chain.has_started_empty)?;
    case.about(chain, Cause::StartedEmpty);
    explain_breaks(case, chain);

    case.blame_files(&chain.node, &|path| path == manifest(Role::Etcd));
    case.about(chain, Cause::NoPermissions);
    Some(Verdict::ClusterEmpty)
}

/// Explains why restored data is not in use, if there is such.
pub fn unused(case: &mut Case, chains: &[RestoreChain]) -> Fault {
    let chain = chains.iter().find(|chain| !chain.breaks.is_empty())?;
    case.about(chain, Cause::Unused);
    explain_breaks(case, chain);
    Some(Verdict::RestoreUnused)
}

/// The names of the members that serve restored data.
pub fn restored_members(case: &Case) -> Vec<String> {
    let chains = case.scene.restore_chains().into_iter();
    chains.filter(|chain| chain.breaks.is_empty()).map(|chain| chain.member).collect()
}

fn explain_breaks(case: &mut Case, chain: &RestoreChain) {
    for link in &chain.breaks {
        case.about(chain, Cause::Break(link.clone()));
    }
}
