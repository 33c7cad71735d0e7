//! The cluster version in a rolling upgrade or downgrade: it follows the oldest member (etcd:
//! server/etcdserver/version/monitor.go).

use sim::Micros;

use super::process::Process;
use super::{Config, Effects, Members};
use crate::apply::{Op, StateMachine};

/// How often the leader compares the versions (etcd: `monitorVersionInterval`).
const INTERVAL: Micros = Micros::secs(4);

/// The minor release of a version: 6 for `3.6.1`, and 0 for an empty one.
pub(super) fn release_of(version: &str) -> u8 {
    version.split('.').nth(1).and_then(|minor| minor.parse().ok()).unwrap_or(0)
}

/// Refuses to run an older program on the data of an upgraded cluster (etcd: `MustDetectDowngrade`).
pub(super) fn check_start(config: &Config, members: &Members, machine: &StateMachine) -> Result<(), String> {
    // `etcdutl migrate` lowers only the version in the database, and a restore removes only the other one.
    let versions = [members.version.as_deref().unwrap_or_default(), machine.cluster_version()];
    if versions.iter().all(|version| release_of(version) > release_of(&config.version)) {
        return Err("invalid downgrade; server version is lower than determined cluster version".into());
    }
    Ok(())
}

impl Process {
    /// Applies a new cluster version, and returns the previous one. Only a downgrade lowers it.
    pub(crate) fn set_cluster_version(&mut self, version: &str) -> Option<String> {
        let before = self.members.version.replace(version.to_owned());
        self.members.is_downgrading = before.as_deref().is_some_and(|before| release_of(before) > release_of(version));
        self.say_cluster_version(before.as_deref(), version);
        before
    }

    /// Lets the leader finish an upgrade or downgrade once all members run the new release.
    pub(crate) fn check_versions(&mut self, out: &mut Effects) {
        if !self.is_leader() || !self.ticks.is_multiple_of((INTERVAL.0 / self.config.heartbeat.0.max(1)).max(1)) {
            return;
        }
        let Some(cluster) = self.members.version.as_deref().map(release_of) else { return };
        let release = |id| if id == self.me() { Some(self.release) } else { self.peers.release(id) };
        if self.members.is_downgrading {
            if self.members.ids().all(|id| release(id) == Some(cluster)) {
                self.propose_own(Op::DowngradeInfoSet { enabled: false, version: String::new() }, out);
            }
            return;
        }
        let oldest = self.members.ids().map(release).min().flatten();
        if let Some(oldest) = oldest.filter(|oldest| *oldest > cluster) {
            self.propose_own(Op::ClusterVersionSet { version: format!("3.{oldest}.0") }, out);
        }
    }
}
