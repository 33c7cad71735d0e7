//! The state of pods, and the numbers of an owner's pods by state (`pkg/api/v1/pod`,
//! `pkg/controller/controller_utils.go`).

use json::Value;
use kube_api::Object;
use kube_types::{Taint, Toleration};

/// Whether all containers have ended and will not restart.
pub fn is_done(pod: &Object) -> bool {
    matches!(pod["status"]["phase"].as_str(), Some("Succeeded" | "Failed"))
}

/// Whether it is neither done nor being deleted.
pub fn is_active(pod: &Object) -> bool {
    !is_done(pod) && !pod.is_terminating()
}

/// Whether a toleration matches a taint of a node or a device (`ToleratesTaint`).
pub fn tolerates(toleration: Toleration, taint: Taint) -> bool {
    let is_value_tolerated = match toleration.operator() {
        "Exists" => true,
        "" | "Equal" => toleration.value() == taint.value(),
        _ => false,
    };

    is_value_tolerated
        && ["", taint.effect()].contains(&toleration.effect())
        && ["", taint.key()].contains(&toleration.key())
}

/// A condition of any object with conditions.
pub fn condition<'a>(object: &'a Object, kind: &str) -> Option<&'a Value> {
    object["status"]["conditions"].as_array()?.iter().find(|condition| condition["type"] == kind)
}

/// Whether a condition is true.
pub fn is(object: &Object, kind: &str) -> bool {
    condition(object, kind).is_some_and(|condition| condition["status"] == "True")
}

/// The numbers of an owner's pods with the same labels. They are updated with each pod, so that controllers need not
/// count thousands of pods after every change.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Tally {
    pub labels: Value,
    pub all: usize,
    pub active: usize,
    /// Active pods that can receive requests.
    pub ready: usize,
    /// Pods that are being deleted but still running.
    pub leaving: usize,
}

impl Tally {
    /// Whether a pod is active, ready and leaving.
    fn of(pod: &Object) -> [bool; 3] {
        let active = is_active(pod);
        [active, active && is(pod, "Ready"), pod.is_terminating() && !is_done(pod)]
    }

    /// Whether two states of a pod with the same labels and owner have the same counts.
    pub(super) fn counts_alike(one: &Object, other: &Object) -> bool {
        Self::of(one) == Self::of(other)
    }

    /// Adds a pod to the counts of its owner, or removes it.
    pub(super) fn count(tallies: &mut Vec<Self>, pod: &Object, is_in: bool) {
        let labels = pod.pointer("/metadata/labels").unwrap_or(&Value::Null);
        let place = tallies.iter().position(|tally| tally.labels == *labels).unwrap_or_else(|| {
            tallies.push(Self { labels: labels.clone(), ..Self::default() });
            tallies.len() - 1
        });
        let tally = &mut tallies[place];
        let [active, ready, leaving] = Self::of(pod);
        for (count, counts) in [
            (&mut tally.all, true),
            (&mut tally.active, active),
            (&mut tally.ready, ready),
            (&mut tally.leaving, leaving),
        ] {
            match is_in {
                true => *count += usize::from(counts),
                false => *count -= usize::from(counts),
            }
        }
        if tally.all == 0 {
            tallies.remove(place);
        }
    }
}
