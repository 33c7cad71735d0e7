//! The name and the state of a pod, for the room that its tile has.

use super::is_own;
use crate::labels::{SMALL, STRONG, first_fitting, fit, width};
use protocol::{PodState, PodView};

/// The length of the suffix that distinguishes the pods of one owner: a dash and five letters.
const ENDING: usize = 6;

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

/// A pod's name for a width. Omits the hash of the template first, then the namespace, then the first words if
/// another workload shares them, or else the text before the suffix.
pub fn shortened(pod: &PodView, shares_prefix: bool, room: f32) -> String {
    let PodView { name, workload, namespace, .. } = pod;
    let size = STRONG;
    let at = if namespace == "default" || is_own(pod) { String::new() } else { format!("{namespace}/") };
    let (start, ending) = name.split_at_checked(name.len().saturating_sub(ENDING)).unwrap_or((name, ""));
    let short = without_hash(pod).unwrap_or_else(|| name.clone());
    let has_hash = short != *name;
    let telling = if has_hash { workload } else { name };
    let tails = telling
        .match_indices('-')
        .map(|(at, _)| &telling[at + 1..])
        .filter(|tail| shares_prefix && (has_hash || tail.len() >= ENDING));
    let cut = if let Some(tail) = tails.map(|tail| format!("…{tail}")).find(|tail| width(tail, size) <= room) {
        let with_suffix = format!("{tail}{}", if has_hash { ending } else { "" });
        first_fitting(&[telling, &with_suffix, &tail], size, room).to_owned()
    } else if let Some(suffix) = ending.strip_prefix('-') {
        fit(&format!("{start}-"), size, room - width(suffix, size)) + suffix
    } else {
        fit(name, size, room)
    };
    // By the number of letters, so that the pods of one workload look alike.
    let full = if (at.len() + name.len()) as f32 * size * 0.62 <= room { name } else { &short };
    first_fitting(&[&format!("{at}{full}"), &format!("{at}{short}"), &short, &cut], size, room).to_owned()
}

/// The columns READY, STATUS and RESTARTS of `kubectl get pods`, as far as they fit.
pub fn state(pod: &PodView, room: f32) -> String {
    let (ready, count) = pod.ready;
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
    let least = fit(&word, SMALL, room - width(&short, SMALL)) + &short;
    let whole = format!("{ready}/{count} {status}{long}");
    first_fitting(&[&whole, &format!("{word}{long}"), &least], SMALL, room).to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::poster::running_pod as pod;

    #[test]
    fn a_shortened_pod_name_keeps_its_unique_suffix() {
        let name = |namespace, room| shortened(&pod(namespace, "web-85d558b9c4-2cxyz", ""), false, room);
        assert_eq!(name("default", 200.0), "web-85d558b9c4-2cxyz");
        assert_eq!(name("shop", 130.0), "shop/web…2cxyz");
        assert_eq!(name("shop", 84.0), "web…2cxyz");
        assert_eq!(name("shop", 66.0), "w…2cxyz");
        let of_chart = |name: &str, workload: &str| {
            shortened(&PodView { workload: workload.into(), ..pod("default", name, "") }, true, 104.0)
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
