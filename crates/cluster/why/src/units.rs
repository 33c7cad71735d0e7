//! Programs that you run yourself, from a unit of your own or from a shell.

use crate::case::{Answer, Case, Visit};
use crate::changes::Topic;
use crate::logs::{self, Source};
use crate::processes::{self, Component, KUBELET, Role};
use crate::verdict::{BadQuestion, Fault, Verdict};
use crate::{Member, clients};
use machine_api::by_hand::{OwnUnit, Phase};
use protocol::{Fault as Press, Nodes, Subject};

/// About an [`OwnUnit`].
pub enum Cause {
    Runs { node: String },
    Checked { node: String },
    Ended { node: String, is_only_machine: bool },
    CommandLine { node: String },
    ExplainedAbove,
}

/// The cause if a program has neither a unit nor a process.
pub struct NeverStarted(pub Role);

/// Whether the world consists of plain machines, on which nothing runs unless you start it.
pub fn is_plain(case: &Case) -> bool {
    case.scene.nodes().is_some_and(Nodes::is_plain)
}

/// The unit that has last run a program on a node.
fn unit_of(case: &Case, role: Role, node: &str) -> Option<OwnUnit> {
    case.scene.units().into_iter().rfind(|(of, unit)| of == node && unit.program == role.name()).map(|(_, unit)| unit)
}

/// The unit whose settings have the name of a member.
pub fn of_member(case: &Case, member: &Member) -> Option<OwnUnit> {
    let names = ["ETCD_NAME=", "--name=", ""].map(|start| format!("{start}{}", member.view.name));
    let mut units = case.scene.units().into_iter().map(|(_, unit)| unit);
    units.rfind(|unit| unit.program == "etcd" && unit.settings.iter().any(|one| names.contains(one)))
}

/// Answers the question about a unit.
pub fn subject(case: &mut Case, subject: &Subject) -> Result<Answer, BadQuestion<'static>> {
    let name = format!("{}.service", subject.name.trim_end_matches(".service"));
    let found = case.scene.units().into_iter().rfind(|(_, unit)| unit.name == name);
    let Some((node, unit)) = found else { return Err(BadQuestion::UnknownUnit(name)) };
    // A program that keeps failing also runs for a moment each time.
    let failure = case.scene.journal().changes.failure_before(case.scene.now(), &node, &name);
    let verdict = if ended(case, &node, failure.unwrap_or(&unit)) {
        Verdict::UnitEnds(name)
    } else {
        case.about(&unit, Cause::Runs { node: node.clone() });
        case.about(&unit, Cause::Checked { node });
        Verdict::UnitFine(name)
    };
    Ok(case.close(subject.clone(), verdict))
}

/// Explains why a unit has failed, if it has and no answer says so yet.
pub fn failed(case: &mut Case, node: &str, unit: &OwnUnit) -> Fault {
    (matches!(unit.phase, Phase::Failed { .. }) && ended(case, node, unit))
        .then(|| Verdict::UnitFails(unit.name.clone()))
}

/// Says how the program of a unit has ended. Returns whether that is news.
pub fn ended(case: &mut Case, node: &str, unit: &OwnUnit) -> bool {
    let OwnUnit { name, phase, log, .. } = unit;
    if *phase == Phase::Started || !case.enter(Visit::Unit { node: node.into(), name: name.clone() }) {
        return false;
    }
    case.about(unit, Cause::Ended { node: node.into(), is_only_machine: case.scene.nodes().is_none() });
    if *phase == Phase::Stopped {
        return true;
    }
    if let Some(error) = error(log).or_else(|| if clients::is_client(unit) { log.last() } else { log.first() }.cloned())
    {
        case.about(&Source::unit(node, name), logs::Cause::Error(error));
    }
    if !case.confirm(&mut |case| clients::refusal(case, unit)) {
        case.about(unit, Cause::CommandLine { node: node.into() });
        case.blame_change(&|topic| *topic == Topic::Unit(node.to_owned(), name.clone()));
    }
    true
}

/// The error in the log of a component.
pub fn error(log: &[String]) -> Option<String> {
    // The line before the API server's last one has the cause.
    let lines: Vec<String> = log.iter().filter(|line| !line.ends_with(kube_runtime::flags::NO_ETCD)).cloned().collect();
    logs::complaint(&lines)
}

/// Names the unit of a program on a node, if it has one that is down.
pub fn of_program(case: &mut Case, role: Role, node: &str) -> bool {
    let Some(unit) = unit_of(case, role, node).filter(|unit| unit.phase != Phase::Started) else { return false };
    if !ended(case, node, &unit) {
        case.about(&unit, Cause::ExplainedAbove);
    }
    true
}

/// Explains why a process is down, if it is up to you to run it.
pub fn down(case: &mut Case, component: &Component) -> bool {
    let has_unit = of_program(case, component.role, &component.node);
    if !is_plain(case) {
        return false;
    }
    if !has_unit {
        let has_run = component.role == Role::Etcd || case.scene.own_log(&component.process).is_some();
        let cause = match case.works(component) {
            true => processes::Cause::NotServing,
            false if has_run => processes::Cause::EndedWithoutUnit,
            false => processes::Cause::NotStarted,
        };
        case.about(component, cause);
        complaint(case, component);
    }
    case.blame_fault(component, &[Press::Stop, Press::Kill]);
    true
}

/// Quotes the last error of a component that you have started. Returns whether there is one.
pub fn complaint(case: &mut Case, Component { role, node, process, .. }: &Component) -> bool {
    let Some(error) = case.scene.own_log(process).and_then(|log| error(&log)) else { return false };
    let source = unit_of(case, *role, node).map_or(Source::Terminal, |unit| Source::unit(node, &unit.name));
    case.about(&source, logs::Cause::Error(error));
    true
}

/// Says that no machine runs a program.
pub fn absent(case: &mut Case, role: Role) -> Fault {
    if !case.scene.units().iter().any(|(node, _)| of_program(case, role, node))
        && (role != Role::Etcd || crate::exits::latest(case).is_none())
    {
        case.add(NeverStarted(role));
    }
    Some(Verdict::NotStarted(role))
}

/// Explains why a kubelet that you have started has no Node, if it has none.
pub fn unregistered(case: &mut Case, node: &str) -> Fault {
    let kubelet = &case.component(KUBELET, node);
    case.scene.own_log(&kubelet.process).filter(|_| case.works(kubelet) && !case.exists("Node", "", node))?;
    case.about(kubelet, processes::Cause::Unregistered);
    if !complaint(case, kubelet) {
        case.about(kubelet, processes::Cause::NoKubeconfig);
    }
    Some(Verdict::Unregistered { node: node.into() })
}
