//! What waits for a component that is stopped, paused or cut off, or that does not lead yet.

use super::Reader;
use super::exchanges::object_of;
use protocol::decisions::{Backlog, Decisions, Process, Report};
use protocol::writes::Headline;
use protocol::{Part, Power, Program, Subject};
use world::records::writes::Write;

/// The most writes that are searched.
const EXAMINED_MAX: usize = 200;
/// The workloads whose replicas the world can count.
const COUNTED: [&str; 3] = ["Deployment", "ReplicaSet", "StatefulSet"];

impl Reader<'_> {
    pub(super) fn backlog(&self, report: &Report) -> Option<Backlog> {
        let process = report.process.as_ref().filter(|_| report.target.focus.is_none())?;
        let program = process.part.program()?;
        let is_standby = match &report.decisions {
            Some(Decisions::Scheduler(state)) => !state.is_leader,
            Some(Decisions::Controllers(manager)) => !manager.is_leader,
            _ => false,
        };
        if process.power == Power::Running && !process.is_cut_off && !is_standby {
            return None;
        }

        // In the control plane, another process of the same program may be doing the work.
        let client = self.client(report)?;
        let is_peer = |sender| {
            Program::CONTROL_PLANE.contains(&program)
                && Part::from(self.cluster.name_of(sender)).program() == Some(program)
        };
        let shows_work = |write: &Write| {
            write.origin.as_ref().is_some_and(|origin| origin.sender == client || is_peer(origin.sender))
                || write.rule_updates.iter().any(|update| update.proxy == client && update.at <= self.now)
        };

        let record = self.record()?;
        let since = record.writes.iter().copied().rev().take(EXAMINED_MAX).take_while(|write| !shows_work(write));
        let mut changes = since.filter(|write| write.description().is_telling);
        let (last, subject) = changes.find_map(|write| Some((write, work_in(write, process)?)))?;
        let earlier = changes.filter(|write| write.key == last.key).count();

        let objects = self.objects.filter(|_| program == Program::ControllerManager);
        let gap = objects.and_then(|objects| objects.count_replicas(self.cluster, &subject));
        Some(Backlog { write: record.row(last, earlier), subject, gap })
    }
}

/// The object on which a process would work because of a write.
fn work_in(write: &Write, process: &Process) -> Option<Subject> {
    let object = object_of(write)?;
    let headline = &write.description().difference.headline;

    match process.part.program()? {
        Program::ApiServer | Program::Runtime => None,
        Program::Scheduler => (*headline == Headline::CreatedWithoutNode).then(|| object.subject.clone()),
        Program::Kubelet => {
            let is_order = matches!(headline, Headline::Created | Headline::Bound(_) | Headline::MarkedForDeletion);
            (is_order && object.node.as_ref() == Some(&process.instance)).then(|| object.subject.clone())
        }
        Program::KubeProxy => {
            let name = write.description().service.clone()?;
            Some(Subject { kind: "Service".into(), namespace: object.subject.namespace.clone(), name })
        }
        Program::ControllerManager => {
            let is_lost_pod = object.subject.kind == "Pod" && (object.is_ending || *headline == Headline::Deleted);
            let workload = if is_lost_pod { object.owner.as_ref()? } else { &object.subject };
            COUNTED.contains(&workload.kind.as_str()).then(|| workload.clone())
        }
    }
}
