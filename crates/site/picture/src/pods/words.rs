//! The name and the state of a pod, for the room that its tile has.

use super::is_own;
use crate::labels::{REGULAR, SMALL, STRONG, first_fitting, fit, width};
use protocol::naming::Naming;
use protocol::objects::Health;
use protocol::{PodState, PodView};

/// The length of the suffix that distinguishes the pods of one owner: a dash and five letters.
const ENDING: usize = 6;
/// Said of a pod that runs although `kubectl` does not list it.
const NO_RECORD: &str = "no record";

/// The state of a pod for screen readers.
pub fn describe(pod: &PodView) -> String {
    let (ready, count) = pod.ready;
    let place = if pod.node.is_empty() { "no node yet" } else { &pod.node };
    let mut about = format!("{}, {ready} of {count} ready, on {place}", pod.status);
    if pod.revision > 0 {
        about += &format!(", revision {}", pod.revision);
    }
    if pod.state == PodState::NotReady {
        about += ", not ready for traffic";
    }
    if pod.is_unstored {
        about += &format!(", {NO_RECORD} in etcd");
    }
    if pod.restarts > 0 {
        about += &format!(", restarts: {}", pod.restarts);
    }
    about + if pod.is_stand_in { ", a stand-in" } else { "" }
}

/// `web…6m8dl`, if a pod's name has the hash of a template.
pub fn without_hash(pod: &PodView) -> Option<String> {
    let PodView { name, workload, .. } = pod;
    let (start, ending) = name.split_at_checked(name.len().saturating_sub(ENDING))?;
    let has_hash = start.len() > workload.len() && start.starts_with(workload.as_str());
    has_hash.then(|| format!("{workload}…{}", ending.trim_start_matches('-')))
}

/// A pod's name for a width: that of its workload, and the ending that tells it from its siblings. Omits the namespace
/// first, then the ending, and then the first words if another workload shares them. Among several namespaces of yours,
/// the ending goes before the namespace.
pub fn shortened(pod: &PodView, shares_prefix: bool, naming: Naming, room: f32) -> (String, &str) {
    let PodView { name, workload, namespace, .. } = pod;
    let is_generated = name.len() >= workload.len() + ENDING && name.starts_with(workload.as_str());
    let ending = name.get(name.len().saturating_sub(ENDING)..).and_then(|ending| ending.strip_prefix('-'));
    let (own, ending) = ending.filter(|_| is_generated).map_or((name, ""), |ending| (workload, ending));

    // A static pod ends with the name of its node, which is around it.
    let own = own.strip_suffix(&format!("-{}", pod.node)).filter(|_| is_own(pod)).unwrap_or(own);

    // A narrow ending counts as a usual one, so that the pods of one workload look alike.
    let usual = 0.56 * SMALL * ending.len() as f32;
    let beside = room - usual.max(width(ending, REGULAR)) - if ending.is_empty() { 0.0 } else { 3.0 };
    let needs_namespace = naming == Naming::WithNamespace && !is_own(pod);
    let is_plain = is_own(pod) || namespace == "default" && !needs_namespace;
    let whole = if is_plain { own.to_owned() } else { format!("{namespace}/{own}") };
    if needs_namespace && (beside..=room).contains(&width(&whole, STRONG)) {
        return (whole, "");
    }
    if let Some(start) = [whole.as_str(), own].into_iter().find(|start| width(start, STRONG) <= beside) {
        return (start.to_owned(), ending);
    }

    let tails = own
        .match_indices('-')
        .map(|(at, _)| &own[at + 1..])
        .filter(|tail| (shares_prefix || is_own(pod)) && tail.len() > 2);
    let mut wordings = [own.to_owned()].into_iter().chain(tails.map(|tail| format!("…{tail}")));
    (wordings.find(|words| width(words, STRONG) <= room).unwrap_or_else(|| fit(own, STRONG, room)), "")
}

/// The width that a tile of one line has after the name of its pod's workload.
pub fn room_beside(pod: &PodView, naming: Naming, tile_width: f32) -> f32 {
    tile_width - super::arrange::INDENT - width(&shortened(pod, false, naming, tile_width).0, STRONG) - 10.0
}

/// The columns READY, STATUS and RESTARTS of `kubectl get pods`, as far as they fit.
pub fn state(pod: &PodView, room: f32) -> String {
    let (ready, count) = pod.ready;
    // The control plane's pods start before their records exist.
    if pod.is_unstored && !is_own(pod) {
        return first_fitting(&[&format!("{}, {NO_RECORD}", pod.status), NO_RECORD], SMALL, room).to_owned();
    }
    if pod.state == PodState::NotReady && ready == count {
        // Its containers were fine when its kubelet last reported, and `kubectl` still prints that.
        return first_fitting(&["not ready, no traffic", "not ready"], SMALL, room).to_owned();
    }

    let status = if pod.state == PodState::Ready && pod.is_stand_in { "Stand-in" } else { &pod.status };
    let (long, short) = match pod.restarts {
        0 => Default::default(),
        restarts => {
            (format!(", {}", crate::objects::look::count(restarts as usize, "restart")), format!(" ↻{restarts}"))
        }
    };
    let word = if pod.state == PodState::NotReady { format!("{ready}/{count} ready") } else { status.to_owned() };
    let whole = format!("{ready}/{count} {status}{long}");
    let (with_long, with_short) = (format!("{word}{long}"), format!("{word}{short}"));
    let best = first_fitting(&[&whole, &with_long, &with_short, &word], SMALL, room);
    fit(best, REGULAR, room)
}

/// The number of a pod's restarts, unless one of the lines of its tile has it.
pub fn untold_restarts(pod: &PodView, lines: &[(String, Health)]) -> Option<String> {
    let short = format!("↻{}", pod.restarts);
    let is_told =
        lines.iter().any(|(words, _)| words.ends_with(&short) || words.contains(&format!("{} restart", pod.restarts)));
    (pod.restarts > 0 && !is_told).then_some(short)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::poster::running_pod as pod;

    #[test]
    fn a_shortened_pod_name_keeps_its_workload() {
        let name = |namespace, room| {
            let pod = pod(namespace, "web-85d558b9c4-2cxyz", "");
            let (own, ending) = shortened(&pod, false, Naming::Plain, room);
            format!("{own} {ending}")
        };
        assert_eq!(name("default", 200.0), "web 2cxyz");
        assert_eq!(name("shop", 130.0), "shop/web 2cxyz");
        assert_eq!(name("shop", 84.0), "web 2cxyz");
        assert_eq!(name("shop", 50.0), "web ");
        let of_chart = |name: &str, workload: &str| {
            shortened(&PodView { workload: workload.into(), ..pod("default", name, "") }, true, Naming::Plain, 104.0).0
        };
        assert_eq!(of_chart("argo-argocd-repo-server-85d558b9c4-989dx", "argo-argocd-repo-server"), "…repo-server");
        assert_eq!(of_chart("argo-argocd-redis-85d558b9c4-989dx", "argo-argocd-redis"), "…argocd-redis");
        assert_eq!(
            of_chart("argo-argocd-application-controller-0", "argo-argocd-application-controller"),
            "…controller-0"
        );
    }

    #[test]
    fn a_state_gets_shorter_but_keeps_the_restarts() {
        let restarted = PodView { restarts: 3, ready: (0, 1), ..pod("default", "web-0", "worker1") };
        let states = [200.0, 125.0, 90.0].map(|room| state(&restarted, room));
        assert_eq!(states, ["0/1 Running, 3 restarts", "Running, 3 restarts", "Running ↻3"]);
    }

    #[test]
    fn a_pod_of_a_lost_node_says_that_it_is_not_ready() {
        let lost = PodView { state: PodState::NotReady, ..pod("default", "web-0", "worker1") };
        assert_eq!(state(&lost, 140.0), "not ready, no traffic");
    }
}
