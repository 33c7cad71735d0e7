//! What a driver needs for worlds with Kubernetes.

use crate::replay::names;
use protocol::timeline::Survey;
use protocol::{Candidate, CommandView, MadeUp, Session, Story};
use reports::diagram::{self, Reporter};
use reports::timeline::{survey, witness};
use world::records::history::NewWitness;
use world::{Kubernetes, World};

/// The functions that create a cluster and report on it. Only these refer to that code, so the wasm module for worlds
/// with only etcd is linked without it.
#[derive(Clone, Copy)]
pub struct KubernetesSupport {
    pub(crate) simulation: Kubernetes,
    pub(crate) observer: fn() -> Box<dyn Reporter>,
    /// The generated names in a typed line.
    pub(crate) generated_names: fn(&World, &str) -> Vec<MadeUp>,
    /// Completes names in the cluster for a program.
    pub(crate) complete: fn(&World, &machine_api::Named) -> Vec<Candidate>,
    /// What finds the events for the timeline.
    pub(crate) witness: NewWitness,
    pub(crate) survey: fn(&World) -> Survey,
    /// The story of a command.
    pub(crate) story: fn(&World, &CommandView) -> Option<Story>,
    /// Makes the cluster generate the names that a stored session contains or that were typed in it.
    pub(crate) give_names: fn(&mut World, &mut Session),
}

impl KubernetesSupport {
    /// Clusters in kubeadm's layout.
    pub fn kubeadm() -> Self {
        Self {
            simulation: Kubernetes::kubeadm(),
            observer: diagram::observer,
            generated_names: names::generated_names,
            complete: reports::stored::completion::names,
            story: reports::stories::kubernetes::of,
            witness: || Box::new(witness::Sample::default()),
            survey: survey::of,
            give_names: names::set_names,
        }
    }
}
