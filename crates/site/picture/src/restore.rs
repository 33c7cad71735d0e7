//! The chain from a snapshot to a running etcd and on to Kubernetes, with the links that are broken.

use protocol::Program;
use protocol::restore::{Reload, RestoreBreak, RestoreChain, StaleComponent};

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

/// The stations from the snapshot to `--data-dir`, and for a pod also to Kubernetes.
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

    if chain.is_pod {
        let api_server = station("Kubernetes", Program::ApiServer.name(), "reads from etcd");
        all.push(match stale_component(chain) {
            Some(stale) => {
                Station { value: stale.program.name().to_owned(), gap: Some("needs a restart"), ..api_server }
            }
            None if chain.reload == Reload::NoApiServer => Station { gap: Some("not running"), ..api_server },
            None => api_server,
        });
    }
    all
}

/// The component to restart next.
pub fn stale_component(chain: &RestoreChain) -> Option<&StaleComponent> {
    if let Reload::Missed(components) = &chain.reload { components.first() } else { None }
}

/// The chain that is worth drawing: a broken one, unless a server outside of a pod already serves restored data. The
/// others beside such a server are meant to keep theirs.
pub fn most_telling(chains: Vec<RestoreChain>) -> Option<RestoreChain> {
    let newest_server = chains.iter().rfind(|chain| chain.breaks.is_empty() && !chain.is_pod).cloned();
    newest_server.or_else(|| chains.into_iter().min_by_key(|chain| (chain.breaks.is_empty(), chain.is_whole())))
}

/// What the member serves.
pub fn verdict(chain: &RestoreChain) -> String {
    let etcd = if chain.is_pod { format!("etcd on {}", chain.node) } else { chain.member.clone() };
    if chain.has_started_empty {
        format!("{etcd} found no data, and has started an empty cluster.")
    } else if let Some(StaleComponent { program, node }) = stale_component(chain) {
        format!("{} on {node} has not read etcd's data since you replaced it.", program.name())
    } else if !chain.breaks.is_empty() {
        format!("{etcd} still runs with its old data.")
    } else if chain.reload == Reload::NoApiServer {
        format!("{etcd} has the restored data, but the API server is not running.")
    } else {
        format!("{etcd} started with the data of your last restore.")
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
            reload: Reload::Done,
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
    fn the_last_link_is_broken_until_kubernetes_has_read_the_data() {
        let stopped = RestoreChain { reload: Reload::NoApiServer, ..chain(Vec::new()) };
        let kubelet = StaleComponent { program: Program::Kubelet, node: "worker1".into() };
        let stale = RestoreChain { reload: Reload::Missed(vec![kubelet]), ..chain(Vec::new()) };

        assert_eq!([broken(&stopped), broken(&stale)], [["Kubernetes"]; 2]);
        assert!(verdict(&stale).starts_with("kubelet on worker1 has not read"));
        assert_eq!(most_telling(vec![chain(Vec::new()), stale.clone()]), Some(stale));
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
