//! The chain from a snapshot to a running etcd, with the links that are broken.

use protocol::restore::{RestoreBreak, RestoreChain};

/// A station on the way of the data.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Station {
    pub name: &'static str,
    pub value: String,
    /// Where the value has its meaning, such as `on the node`.
    pub place: &'static str,
    /// Why the data does not get here from the station before; `None` if it does.
    pub gap: Option<&'static str>,
}

/// The stations from the snapshot to `--data-dir`.
pub fn stations(chain: &RestoreChain) -> Vec<Station> {
    let station = |name, value: &str, place| Station { name, value: value.to_owned(), place, gap: None };
    let mut all = Vec::new();

    if let Some(restored) = &chain.restored {
        all.push(station("Snapshot", &format!("revision {}", restored.revision), "once restored"));
        all.push(station("Restored data", &restored.path, "on the node"));
    }

    if let Some(volume) = &chain.volume {
        let gap = chain.breaks.iter().find_map(|link| match link {
            RestoreBreak::NotInVolume => Some("another directory"),
            RestoreBreak::EmptyDirectory(_) => Some("has no data"),
            _ => None,
        });
        all.push(Station { gap, ..station("hostPath", &volume.host_path, "on the node") });
        all.push(station("mountPath", &volume.mount_path, "in the container"));
    }

    let gap = chain.breaks.iter().find_map(|link| match link {
        RestoreBreak::OutsideVolumes => Some("nothing is mounted here"),
        RestoreBreak::OtherDirectory(_) => Some("another directory"),
        RestoreBreak::NotRestarted => Some("not restarted"),
        RestoreBreak::NotInVolume if chain.volume.is_none() => Some("no volume"),
        RestoreBreak::NotInVolume | RestoreBreak::EmptyDirectory(_) => None,
    });
    let place = if chain.is_pod { "in the container" } else { "on the node" };
    all.push(Station { gap, ..station("--data-dir", &chain.data_dir, place) });
    all
}

/// The chain that is worth drawing: a broken one, unless a server outside of a pod already serves restored data. The
/// others beside such a server are meant to keep theirs.
pub fn most_telling(chains: Vec<RestoreChain>) -> Option<RestoreChain> {
    let newest_server = chains.iter().rfind(|chain| chain.breaks.is_empty() && !chain.is_pod).cloned();
    newest_server.or_else(|| chains.into_iter().min_by_key(|chain| chain.breaks.is_empty()))
}

/// What the member serves.
pub fn verdict(chain: &RestoreChain) -> String {
    let etcd = if chain.is_pod { format!("etcd on {}", chain.node) } else { chain.member.clone() };
    if chain.has_started_empty {
        format!("{etcd} found no data, and has started an empty cluster.")
    } else if chain.breaks.is_empty() {
        format!("{etcd} started with the data of your last restore.")
    } else {
        format!("{etcd} still runs with its old data.")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocol::restore::{DataVolume, RestoredDirectory};

    fn chain(breaks: Vec<RestoreBreak>) -> RestoreChain {
        RestoreChain {
            member: "controlplane".into(),
            node: "controlplane".into(),
            restored: Some(RestoredDirectory { path: "/new".into(), revision: 7 }),
            volume: Some(DataVolume { host_path: "/old".into(), mount_path: "/data".into() }),
            is_pod: true,
            data_dir: "/data".into(),
            has_started_empty: false,
            breaks,
        }
    }

    fn broken(chain: &RestoreChain) -> Vec<&'static str> {
        stations(chain).into_iter().filter(|station| station.gap.is_some()).map(|station| station.name).collect()
    }

    #[test]
    fn each_break_is_marked_at_the_setting_that_has_to_change() {
        assert_eq!(broken(&chain(Vec::new())), [""; 0]);
        assert_eq!(broken(&chain(vec![RestoreBreak::NotInVolume])), ["hostPath"]);

        let both = chain(vec![RestoreBreak::NotInVolume, RestoreBreak::OutsideVolumes]);
        assert_eq!(broken(&both), ["hostPath", "--data-dir"]);
    }

    #[test]
    fn a_broken_pod_is_drawn_before_a_whole_one_and_after_a_restored_server() {
        let (whole, broken) = (chain(Vec::new()), chain(vec![RestoreBreak::NotRestarted]));
        let server = RestoreChain { is_pod: false, ..whole.clone() };

        assert_eq!(most_telling(vec![whole, broken.clone()]), Some(broken.clone()));
        let earlier = RestoreChain { member: "earlier".into(), ..server.clone() };
        assert_eq!(most_telling(vec![broken, earlier, server.clone()]), Some(server));
    }

    #[test]
    fn a_server_outside_of_a_pod_has_no_volume_in_its_chain() {
        let plain =
            RestoreChain { volume: None, is_pod: false, ..chain(vec![RestoreBreak::OtherDirectory("/new".into())]) };
        let names: Vec<_> = stations(&plain).into_iter().map(|station| station.name).collect();

        assert_eq!(names, ["Snapshot", "Restored data", "--data-dir"]);
        assert_eq!(verdict(&plain), "controlplane still runs with its old data.");
    }
}
