//! The cluster itself, read without the code that reports it to the page.

use calendar::micros::SECOND;
use chaos::stored::{Object, all};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use world::World;

/// The addresses in the rules of the control plane node, from which the visitors come, for each Service in `default`.
#[derive(PartialEq)]
pub struct Rules(BTreeMap<String, BTreeSet<String>>);

impl Rules {
    pub fn of(world: &World) -> Self {
        let mut fork = world.fork();
        let shell = fork.log_in();
        let job = fork.exec("iptables-save -t nat", shell);
        fork.run_while(fork.now() + SECOND, &mut || job.code().is_none());
        assert_eq!(job.code(), Some(0), "iptables-save fails");

        let mut services: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
        for line in String::from_utf8_lossy(&job.stdout()).lines() {
            let after = |start: &str| line.split_once(start)?.1.split([':', '"', ' ']).next().map(str::to_owned);
            for namespace in ["default", "shop"] {
                if let Some((service, address)) = after(&format!("{namespace}/")).zip(after("--to-destination ")) {
                    services.entry(format!("{namespace}/{service}")).or_default().insert(address);
                }
            }
        }
        Self(services)
    }

    /// Whether a system pod has taken over an address in outdated rules. The checks only know the pods in `default`.
    pub fn lead_to_system_pod(&self, world: &World) -> bool {
        let is_listed = |address: &str| self.0.values().any(|addresses| addresses.contains(address));
        let pods = all(world, "pods/kube-system");

        pods.iter().any(|pod| pod.value["spec"]["hostNetwork"] != true && is_listed(pod.text("/status/podIP")))
    }
}

/// A moment of the cluster, and what the test has done to it.
pub struct Truth<'a> {
    pub world: &'a World,
    pub rules: Rules,
    pub paused: &'a [String],
    pub unpowered: Option<&'a str>,
    pub diary: &'a [String],
    /// The Service whose lines have to be drawn.
    pub wired: Wired,
}

/// A Service that the test has changed last.
#[derive(Clone, Copy)]
pub struct Wired {
    pub namespace: &'static str,
    pub name: &'static str,
}

pub fn name(object: &Object) -> &str {
    object.text("/metadata/name")
}

/// Whether a pod counts for its owner.
pub fn is_active(pod: &Object) -> bool {
    !pod.is_over() && !pod.is_terminating()
}

impl Truth<'_> {
    /// The objects in a folder of the namespace `default`.
    pub fn all(&self, folder: &str) -> Vec<Rc<Object>> {
        all(self.world, &format!("{folder}/default"))
    }

    pub fn get(&self, folder: &str, wanted: &str) -> Result<Rc<Object>, String> {
        let found = all(self.world, folder).into_iter().find(|object| object.place() == wanted);
        found.ok_or_else(|| format!("{wanted} is drawn, but is not among the {folder}"))
    }

    /// The objects in a folder that belong to an owner.
    pub fn owned(&self, folder: &str, owner: &Object) -> Vec<Rc<Object>> {
        all(self.world, folder)
            .into_iter()
            .filter(|it| it.text("/metadata/ownerReferences/0/uid") == owner.uid())
            .collect()
    }

    /// The names of the pods that the rules for a Service lead to, and the addresses in them that no pod has.
    pub fn destinations(&self, service: &str) -> (BTreeSet<String>, BTreeSet<String>) {
        self.destinations_in("default", service)
    }

    /// The same for a Service in any namespace.
    pub fn destinations_in(&self, namespace: &str, service: &str) -> (BTreeSet<String>, BTreeSet<String>) {
        let pods = all(self.world, &format!("pods/{namespace}"));
        let mut found = (BTreeSet::new(), BTreeSet::new());

        for address in self.rules.0.get(&format!("{namespace}/{service}")).into_iter().flatten() {
            match pods.iter().find(|pod| !pod.is_over() && pod.text("/status/podIP") == address) {
                Some(pod) => found.0.insert(name(pod).to_owned()),
                None => found.1.insert(address.clone()),
            };
        }
        found
    }

    /// The numbers of a Service's ready endpoints, and of all.
    pub fn endpoints(&self, service: &Object) -> (usize, usize) {
        let slices = self.owned("endpointslices", service);

        let endpoints = || slices.iter().flat_map(|slice| slice.list("/endpoints"));
        (endpoints().filter(|endpoint| endpoint["conditions"]["ready"] == true).count(), endpoints().count())
    }

    pub fn has_event(&self, pod: &Object, words: &str) -> bool {
        let events = self.all("events");
        events
            .iter()
            .any(|event| event.text("/involvedObject/uid") == pod.uid() && event.text("/message").contains(words))
    }
}
