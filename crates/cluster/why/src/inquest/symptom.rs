//! What an experiment watches.

use super::experiment::{Intervention, Sight};
use super::probe::Probe;
use crate::case::{Answer, Case};
use crate::fields::replicas;
use crate::processes::{API_SERVER, CONTROLLER_MANAGER, Component, SCHEDULER};
use crate::verdict::{State, Verdict};
use crate::{calls, control_plane, last_command, names, objects, others, requests};
use machine_api::tips::LineState;
use machine_api::why::Question;
use protocol::Subject;

/// The fault that an answer explains, in a form that another world can have or lack.
pub enum Symptom {
    /// Any fault of this object. For a pod, it is the workload, because pods come and go.
    Object(Subject),
    /// Like [`Symptom::Object`], for a Service that works, but not for every client.
    Walled(Subject),
    /// A request that the rules follow.
    Url {
        url: String,
        namespace: String,
        from: Option<Subject>,
    },
    /// A request that is really sent.
    Request(Box<Probe>),
    /// A line with `kubectl` that fails.
    Line(String),
    Api,
    Etcd,
    /// etcd has started without the data of the cluster.
    NoData,
    Names,
    Component(Component),
    Calls(Component),
}

impl Symptom {
    /// `None` if the answer is about no fault, or about one that no fork can be rid of.
    pub fn of(case: &Case, answer: &Answer, question: &Question) -> Option<Self> {
        Some(match (&answer.verdict, question) {
            (Verdict::RequestFailed(failure), _) => Self::Request(Box::new(Probe::of(case, failure)?)),
            (Verdict::RequestFails { .. }, Question::Request { url, namespace, from }) => {
                let from = from.as_ref().map(|from| holder(case, from).unwrap_or_else(|| from.clone()));
                Self::Url { url: url.clone(), namespace: namespace.clone(), from }
            }
            (Verdict::NoApi | Verdict::NoConnection | Verdict::Object(_, State::Unreadable), _) => Self::Api,
            (Verdict::NoWrites | Verdict::Degraded, _) => Self::Etcd,
            (Verdict::ClusterEmpty, _) => Self::NoData,
            (Verdict::CommandFailed(_), _) if last_command::may_be_fault_of_cluster(case) => {
                Self::Line(last_command::to_repeat(case)?)
            }
            (Verdict::NoDns(_), _) => Self::Names,
            (Verdict::Down(it) | Verdict::Idle(it) | Verdict::Unready(it), _) => Self::Component(it.clone()),
            (Verdict::CallsFail(component), _) => Self::Calls(component.clone()),
            (Verdict::Object(_, State::Fine | State::Absent | State::Replacement | State::Terminating), _) => {
                return None;
            }
            (Verdict::Object(..) | Verdict::PeerUnreachable { .. } | Verdict::Denied { .. }, _) => {
                let subject = holder(case, &answer.subject)?;
                // A working Service often has walls on purpose, which stay when a worse fault has ended.
                let service =
                    case.get("Service", &subject.namespace, &subject.name).filter(|_| subject.kind == "Service");
                let is_walled = service.is_some_and(|it| others::object(&mut Case::new(case.scene), &it).is_none());
                if is_walled { Self::Walled(subject) } else { Self::Object(subject) }
            }
            _ => return None,
        })
    }

    /// The key of the object that has it, if it is an object's.
    pub fn key(&self, case: &Case) -> Option<String> {
        let (Self::Object(subject) | Self::Walled(subject) | Self::Url { from: Some(subject), .. }) = self else {
            return None;
        };
        Some(case.key(&subject.kind, &subject.namespace, &subject.name))
    }

    /// What has to run in a fork for the symptom to show.
    pub fn preparation(&self, case: &Case) -> Option<Intervention> {
        if let Self::Request(probe) = self { Some(Intervention::put(case, &probe.pod(case)?)) } else { None }
    }

    /// What has to happen before each look.
    pub fn repetition(&self, case: &Case) -> Option<Intervention> {
        let Self::Line(line) = self else { return None };
        (!has_succeeded(case, line)).then(|| Intervention::Run { line: line.clone() })
    }

    pub fn look(&self, case: &mut Case) -> Sight {
        let is_present = match self {
            Self::Request(probe) => return probe.look(case),
            Self::Line(line) => !has_succeeded(case, line),
            Self::Etcd => control_plane::etcd(case).is_some(),
            Self::NoData => !case.exists("Service", "kube-system", "kube-dns"),
            // Without the API, everything stays as it was stored.
            _ if !control_plane::has_api(case) => true,
            Self::Api => control_plane::connection(case).is_some(),
            Self::Object(Subject { kind, namespace, name }) => case
                .get(kind, namespace, name)
                .is_none_or(|object| replicas(&object) == Some(0) || others::object(case, &object).is_some()),
            Self::Walled(Subject { kind, namespace, name }) => {
                case.get(kind, namespace, name).is_none_or(|service| others::fault(case, &service).is_some())
            }
            Self::Url { url, namespace, from } => {
                !requests::url(case, url, namespace, from.as_ref()).is_ok_and(|answer| answer.verdict.is_fine())
            }
            Self::Names => {
                case.get("Service", "default", "kubernetes").is_none_or(|it| names::unresolved(case, &it, None))
            }
            Self::Component(Component { role, node, .. }) => {
                control_plane::component(case, *role, node).is_some()
                    || control_plane::probes(case, *role, node).is_some()
                    || [SCHEDULER, CONTROLLER_MANAGER].contains(role) && control_plane::idle(case, *role).is_some()
                    || *role == API_SERVER && control_plane::connection(case).is_some()
            }
            Self::Calls(component) => !case.works(component) || calls::locked_out(case, component).is_some(),
        };

        if is_present { Sight::Present } else { Sight::Gone }
    }
}

/// A line that creates something only succeeds once.
fn has_succeeded(case: &Case, text: &str) -> bool {
    case.scene.lines_after(0).iter().any(|line| line.text == text && line.state == LineState::Ended(0))
}

/// An object, or the workload of a pod or a ReplicaSet.
fn holder(case: &Case, subject: &Subject) -> Option<Subject> {
    let object = case.get(&subject.kind, &subject.namespace, &subject.name)?;
    let is_part = matches!(object.kind(), "Pod" | "ReplicaSet");
    Some(objects::subject(&if is_part { case.workload(&object) } else { object }))
}
