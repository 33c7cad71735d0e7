//! The resource requests of pods, and the resources of nodes (`component-helpers/resource`).

use crate::api::Object;
use crate::client::{milli, units};
use json::{Text, Value};
use sorted::SortedMap;

/// Quantities by resource: `cpu` in thousandths, all others in units.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Amounts(pub(super) SortedMap<Text, i64>);

/// The assumed request of a container without one, for scoring nodes (`GetNonzeroRequests`).
const SOME_CPU: i64 = 100;
const SOME_MEMORY: i64 = 200 * 1024 * 1024;

impl Amounts {
    fn read(list: &Value) -> Self {
        let amount =
            |(name, value): (&Text, &Value)| (name.clone(), if name == "cpu" { milli(value) } else { units(value) });
        Self(list.as_object().into_iter().flatten().map(amount).collect())
    }

    pub(super) fn of(&self, name: &str) -> i64 {
        // The few names differ in length, so this compares fewer texts than a search in the map.
        self.0.iter().find(|(known, _)| *known == name).map_or(0, |(_, amount)| *amount)
    }

    pub(super) fn add(&mut self, other: &Self) {
        for (name, amount) in &other.0 {
            *self.0.entry(name.clone()).or_default() += amount;
        }
    }

    pub(super) fn subtract(&mut self, other: &Self) {
        for (name, amount) in &other.0 {
            *self.0.entry(name.clone()).or_default() -= amount;
        }
    }

    fn at_least(&mut self, other: &Self) {
        for (name, amount) in &other.0 {
            let own = self.0.entry(name.clone()).or_default();
            *own = (*own).max(*amount);
        }
    }
}

/// The allocatable resources of a node.
pub(super) fn allocatable(node: &Object) -> Amounts {
    Amounts::read(node.pointer("/status/allocatable").unwrap_or(&Value::Null))
}

/// The requests of a pod: the sum of its containers and sidecars, or the largest init container.
pub(super) fn requests(pod: &Object) -> Amounts {
    sum(pod, |container| Amounts::read(&container["resources"]["requests"]))
}

/// The requests of a pod, with assumed values for containers without requests.
pub(super) fn assumed_requests(pod: &Object) -> Amounts {
    sum(pod, |container| {
        let mut amounts = Amounts::read(&container["resources"]["requests"]);
        amounts.0.entry("cpu".into()).or_insert(SOME_CPU);
        amounts.0.entry("memory".into()).or_insert(SOME_MEMORY);
        amounts
    })
}

fn sum(pod: &Object, of: impl Fn(&Value) -> Amounts) -> Amounts {
    let mut total = Amounts::default();
    pod.list("/spec/containers").iter().for_each(|container| total.add(&of(container)));
    let (mut sidecars, mut largest) = (Amounts::default(), Amounts::default());
    for container in pod.list("/spec/initContainers") {
        let mut amounts = of(container);
        if container["restartPolicy"] == "Always" {
            sidecars.add(&amounts);
            largest.at_least(&sidecars);
        } else {
            amounts.add(&sidecars);
            largest.at_least(&amounts);
        }
    }
    total.add(&sidecars);
    total.at_least(&largest);
    // Pod-level requests take precedence.
    let whole = pod.pointer("/spec/resources/requests").map(Amounts::read);
    total.0.extend(whole.into_iter().flat_map(|whole| whole.0));
    total.add(&Amounts::read(pod.pointer("/spec/overhead").unwrap_or(&Value::Null)));
    total
}
