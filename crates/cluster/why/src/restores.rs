//! A restore of etcd that has not arrived: the directory, the volume and `--data-dir` do not lead to each other,
//! or a component has not read the restored data.

use crate::case::Case;
use crate::control_plane::manifest;
use crate::processes::Role;
use crate::verdict::{Fault, Verdict};
use protocol::Program;
use protocol::restore::{Reload, RestoreBreak, RestoreChain, StaleComponent};

/// About a [`RestoreChain`].
pub enum Cause {
    StartedEmpty,
    NoPermissions,
    Unused,
    Break(RestoreBreak),
    Stale(StaleComponent),
}

/// Explains an API server that does not answer with the cluster's data. Nothing else in the cluster matters then.
pub fn wrong_data(case: &mut Case, chains: &[RestoreChain]) -> Fault {
    started_empty(case, chains).or_else(|| not_reloaded(case, chains, |program| program == Program::ApiServer))
}

/// Explains why other components than the API server act on outdated objects.
pub fn stale_clients(case: &mut Case, chains: &[RestoreChain]) -> Fault {
    not_reloaded(case, chains, |program| program != Program::ApiServer)
}

fn not_reloaded(case: &mut Case, chains: &[RestoreChain], is_asked_for: fn(Program) -> bool) -> Fault {
    for chain in chains {
        let Reload::Missed(components) = &chain.reload else { continue };
        if !components.iter().any(|component| is_asked_for(component.program)) {
            continue;
        }
        for component in components {
            case.about(chain, Cause::Stale(component.clone()));
        }
        case.blame_files(&chain.node, &|path| path == manifest(Role::Etcd));
        return Some(Verdict::RestoreUnread);
    }
    None
}

fn started_empty(case: &mut Case, chains: &[RestoreChain]) -> Fault {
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
    chains.filter(|chain| chain.restored.is_some() && chain.breaks.is_empty()).map(|chain| chain.member).collect()
}

fn explain_breaks(case: &mut Case, chain: &RestoreChain) {
    for link in &chain.breaks {
        case.about(chain, Cause::Break(link.clone()));
    }
}
