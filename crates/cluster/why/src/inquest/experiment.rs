//! The course of one experiment: undo, restart what has read the old state, and watch.

use super::symptom::Symptom;
use super::undo::Undo;
use crate::case::Case;
use crate::fields::{controller, node_of, phase, replicas};
use crate::{CutLink, control_plane, nodes, workloads};
use calendar::micros::SECOND;
use etcd::Bytes;
use json::{Value, json};
use kube_api::Object;
use kube_runtime::client::pods::is;
use kube_types::Typed;
use machine_api::node::Service;
use protocol::Fault;
use std::rc::Rc;

/// The seconds from the undoing to the restarts of processes, and from there to the replacement of pods.
const PAUSES: [u64; 2] = [1, 3];
/// The seconds before each look at the symptom. Together, they cover a restart of the control plane and an informer's
/// longest pause.
const LOOKS: [u64; 7] = [10, 10, 10, 14, 16, 20, 26];
/// The most pods that are replaced.
const REPLACED_MAX: usize = 40;

/// What to do in a fork, and how many microseconds to let pass afterward.
pub struct Orders {
    pub interventions: Vec<Intervention>,
    pub wait: u64,
}

/// One act in a fork.
#[derive(Clone)]
pub enum Intervention {
    /// Writes a key in etcd, or deletes it. That works whatever the API server would refuse.
    Store {
        key: String,
        value: Option<Bytes>,
    },
    /// Writes a file, or removes it.
    File {
        node: String,
        path: String,
        content: Option<Bytes>,
    },
    /// Reloads the units of a node, and restarts a service.
    Restart {
        node: String,
        service: Service,
    },
    /// Presses a button of a process.
    Press {
        process: String,
        fault: Fault,
    },
    Repair(CutLink),
    /// Runs a command line in a new session on the console's machine. It may fail.
    Run {
        line: String,
    },
    PowerOn {
        node: String,
    },
}

/// What a look at a fork shows of a symptom.
#[derive(Clone, Copy, PartialEq)]
pub enum Sight {
    Present,
    Gone,
    /// The request that would show it was not sent.
    Unseen,
}

pub struct Experiment {
    symptom: Rc<Symptom>,
    undo: Undo,
    /// The sights of the control; empty if there is nothing to compare with.
    control: Vec<Sight>,
    looks_max: usize,
    /// How often it has given orders.
    rounds: usize,
    is_prepared: bool,
    pub sights: Vec<Sight>,
    pub has_replaced_pods: bool,
}

impl Intervention {
    /// Stores an object, or a new version of it.
    pub(crate) fn put(case: &Case, object: &Object) -> Self {
        let key = case.key(object.kind(), object.namespace(), object.name());
        let value = kube_api::stored::write(&key, object);
        Self::Store { key, value: Some(value.into()) }
    }
}

impl Experiment {
    pub fn new(symptom: Rc<Symptom>, undo: Undo, control: Vec<Sight>) -> Self {
        Self {
            symptom,
            undo,
            control,
            looks_max: LOOKS.len(),
            rounds: 0,
            is_prepared: false,
            sights: Vec::new(),
            has_replaced_pods: false,
        }
    }

    pub fn ending_after(self, looks: usize) -> Self {
        Self { looks_max: looks, ..self }
    }

    /// Whether the symptom was gone at the last two looks, at both of which the control had it.
    pub fn is_cured(&self) -> bool {
        let differs = |look: usize| self.sights[look] == Sight::Gone && self.control.get(look) == Some(&Sight::Present);
        self.sights.len().checked_sub(2).is_some_and(|look| differs(look) && differs(look + 1))
    }

    /// Looks at the fork, and returns what to do there next; `None` once the experiment is over.
    pub fn proceed(&mut self, case: &mut Case) -> Option<Orders> {
        let round = self.rounds;
        self.rounds += 1;

        if let Some(pause) = PAUSES.get(round) {
            let interventions = if round == 0 { &self.undo.reverts } else { &self.undo.restarts };
            return Some(Orders { interventions: interventions.clone(), wait: pause * SECOND });
        }

        if round > PAUSES.len() {
            self.sights.push(self.symptom.look(case));
        }
        if self.is_cured() || self.sights.len() >= self.looks_max {
            return None;
        }

        let is_due = !self.is_prepared && control_plane::has_api(case);
        let mut interventions = if is_due { self.prepare(case) } else { Vec::new() };
        interventions.extend(self.symptom.repetition(case));
        Some(Orders { interventions, wait: LOOKS[self.sights.len()] * SECOND })
    }

    /// Cuts the back-offs short, which last for minutes, and starts the requests of the symptom.
    fn prepare(&mut self, case: &Case) -> Vec<Intervention> {
        let pods = case.select("Pod", "", &|pod| {
            can_replace(case, pod) && (is_failing(pod) || self.undo.renewals.iter().any(|it| it.covers(case, pod)))
        });
        self.is_prepared = true;
        self.has_replaced_pods = !pods.is_empty();

        let replacements = pods.iter().take(REPLACED_MAX).flat_map(|pod| replace(case, pod));
        let makers = workloads::KINDS.iter().flat_map(|kind| case.select(kind, "", &lacks_pods));
        let reminders = makers.take(REPLACED_MAX).map(|maker| Intervention::put(case, &touched(&maker)));
        replacements.chain(reminders).chain(self.symptom.preparation(case)).collect()
    }
}

fn is_failing(pod: &Object) -> bool {
    phase(pod) != "Succeeded" && (!is(pod, "Ready") || kube_api::pods::summary(pod).last_restart.is_some())
}

fn can_replace(case: &Case, pod: &Object) -> bool {
    // A Job counts a lost pod as a failure, and a node has its static pods from files.
    let has_fitting_owner = controller(pod).is_none_or(|owner| !matches!(owner.kind(), "Job" | "Node"));
    // A pending pod keeps what admission has put into it.
    let is_pending = node_of(pod).is_empty() && controller(pod).is_some();
    has_fitting_owner && !pod.is_terminating() && (is_pending || nodes::has_kubelet(case, node_of(pod)))
}

/// Deletes a pod. One without a controller is created again on its node.
fn replace(case: &Case, pod: &Object) -> Vec<Intervention> {
    let deletion = Intervention::Store { key: case.key("Pod", pod.namespace(), pod.name()), value: None };
    if controller(pod).is_some() {
        return vec![deletion];
    }

    let uid: String = pod.uid().chars().rev().collect();
    let successor = pod.edit(|pod| {
        pod["metadata"]["uid"] = uid.into();
        pod["status"] = json!({"phase": "Pending"});
    });
    vec![deletion, Intervention::put(case, &successor)]
}

fn lacks_pods(workload: &Object) -> bool {
    let (wanted, created) = match workload.kind() {
        "Deployment" | "CronJob" | "Job" => return false,
        "DaemonSet" => {
            let status = workload.as_daemon_set().status();
            (status.desired_number_scheduled(), status.current_number_scheduled())
        }
        _ => (replicas(workload).unwrap_or(0), workload.as_deployment().status().replicas()),
    };
    created < wanted
}

/// An object with a change that means nothing, but makes its controller look at it again.
fn touched(object: &Object) -> Object {
    object.edit(|object| object["metadata"]["annotations"]["kubarium/experiment"] = Value::from(""))
}
