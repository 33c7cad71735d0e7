//! The resource requests of pods, and the resources of nodes (`component-helpers/resource`).

use json::{Text, Value};
use kube_api::Object;
use kube_runtime::client::{milli, units};
use kube_types::{Container, Entries, Typed};
use sorted::SortedMap;

/// The resources that all nodes have. Their amounts need no allocation, and are read for each node and pod.
const USUAL: [&str; 3] = ["cpu", "memory", "pods"];

/// Quantities by resource: `cpu` in thousandths, all others in units.
#[derive(Clone, Debug, Default)]
pub(super) struct Amounts {
    usual: [i64; USUAL.len()],
    others: SortedMap<Text, i64>,
}

/// The assumed request of a container without one, for scoring nodes (`GetNonzeroRequests`).
const SOME_CPU: i64 = 100;
const SOME_MEMORY: i64 = 200 * 1024 * 1024;

impl Amounts {
    /// Sets the amounts that are in a list of resources, and keeps the others.
    fn with(mut self, list: Entries<&Value>) -> Self {
        for (name, value) in list.iter() {
            *self.place(name) = if name == "cpu" { milli(value) } else { units(value) };
        }
        self
    }

    fn read(list: Entries<&Value>) -> Self {
        Self::default().with(list)
    }

    fn place(&mut self, name: &str) -> &mut i64 {
        match USUAL.iter().position(|usual| *usual == name) {
            Some(at) => &mut self.usual[at],
            None => self.others.entry(name.into()).or_default(),
        }
    }

    pub(super) fn of(&self, name: &str) -> i64 {
        match USUAL.iter().position(|usual| *usual == name) {
            Some(at) => self.usual[at],
            None => self.others.get(name).copied().unwrap_or(0),
        }
    }

    /// The amounts that are not zero.
    pub(super) fn iter(&self) -> impl Iterator<Item = (&str, i64)> {
        let others = self.others.iter().map(|(name, amount)| (name.as_str(), *amount));
        USUAL.into_iter().zip(self.usual).chain(others).filter(|(_, amount)| *amount != 0)
    }

    pub(super) fn add(&mut self, other: &Self) {
        other.iter().for_each(|(name, amount)| *self.place(name) += amount);
    }

    pub(super) fn subtract(&mut self, other: &Self) {
        other.iter().for_each(|(name, amount)| *self.place(name) -= amount);
    }

    fn at_least(&mut self, other: &Self) {
        other.iter().for_each(|(name, amount)| *self.place(name) = self.of(name).max(amount));
    }
}

/// The allocatable resources of a node.
pub(super) fn allocatable(node: &Object) -> Amounts {
    Amounts::read(node.as_node().status().allocatable())
}

/// The requests of a pod: the sum of its containers and sidecars, or the largest init container.
pub(super) fn requests(pod: &Object) -> Amounts {
    sum(pod, |container| Amounts::read(container.resources().requests()))
}

/// The requests of a pod, with assumed values for containers without requests.
pub(super) fn assumed_requests(pod: &Object) -> Amounts {
    let assumed = Amounts { usual: [SOME_CPU, SOME_MEMORY, 0], others: SortedMap::new() };
    sum(pod, |container| assumed.clone().with(container.resources().requests()))
}

fn sum(pod: &Object, of: impl Fn(Container) -> Amounts) -> Amounts {
    let spec = pod.as_pod().spec();
    let mut total = Amounts::default();
    spec.containers().iter().for_each(|container| total.add(&of(container)));
    let (mut sidecars, mut largest) = (Amounts::default(), Amounts::default());
    for container in spec.init_containers() {
        let mut amounts = of(container);
        if container.restart_policy() == Some("Always") {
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
    let mut total = total.with(spec.resources().requests());
    total.add(&Amounts::read(spec.overhead()));
    total
}
