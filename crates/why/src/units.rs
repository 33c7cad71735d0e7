//! Programs that you run yourself, from a unit of your own or from a shell.

use crate::case::{Case, Fault};
use crate::changes::Topic;
use crate::words::{on_node, quote};
use crate::{Member, clients, logs};
use machine_api::by_hand::{OwnUnit, Phase};
use protocol::{Fault as Press, Nodes, Subject, Why};

/// Whether the world consists of plain machines, on which nothing runs unless you start it.
pub fn is_plain(case: &Case) -> bool {
    case.scene.nodes().is_some_and(Nodes::is_plain)
}

/// The unit that has last run a program on a node.
fn unit_of(case: &Case, program: &str, node: &str) -> Option<OwnUnit> {
    case.scene.units().into_iter().rfind(|(of, unit)| of == node && unit.program == program).map(|(_, unit)| unit)
}

/// The unit whose settings have the name of a member.
pub fn of_member(case: &Case, member: &Member) -> Option<OwnUnit> {
    let names = ["ETCD_NAME=", "--name=", ""].map(|start| format!("{start}{}", member.view.name));
    let mut units = case.scene.units().into_iter().map(|(_, unit)| unit);
    units.rfind(|unit| unit.program == "etcd" && unit.settings.iter().any(|one| names.contains(one)))
}

/// Answers the question about a unit.
pub fn subject(case: &mut Case, subject: &Subject) -> Result<Why, String> {
    let name = format!("{}.service", subject.name.trim_end_matches(".service"));
    let found = case.scene.units().into_iter().rfind(|(_, unit)| unit.name == name);
    let (node, unit) = found.ok_or_else(|| format!("no unit of your own with the name {name} has been started"))?;
    // A program that keeps failing also runs for a moment each time.
    let failure = case.scene.journal().changes.failure_before(case.scene.now(), &node, &name);
    let question = if ended(case, &node, failure.unwrap_or(&unit)) {
        format!("Why does {name} not keep running?")
    } else {
        case.show(
            &format!("Kubarium finds no fault: {name} runs."),
            &on_node(&node, &format!("systemctl status {name}")),
        );
        format!("Is anything wrong with {name}?")
    };
    Ok(case.close(subject.clone(), question))
}

/// Explains why a unit has failed, if it has and no answer says so yet.
pub fn failed(case: &mut Case, node: &str, unit: &OwnUnit) -> Fault {
    (matches!(unit.phase, Phase::Failed { .. }) && ended(case, node, unit))
        .then(|| format!("Why does {} fail?", unit.name))
}

/// Says how the program of a unit has ended. Returns whether that is news.
pub fn ended(case: &mut Case, node: &str, unit: &OwnUnit) -> bool {
    let OwnUnit { name, path, program, phase, log, .. } = unit;
    let state = match *phase {
        Phase::Failed { code, restarts: true } => format!("has ended with code {code}, and systemd starts it again"),
        Phase::Failed { code, .. } => format!("has ended with code {code}, and systemd does not start it again"),
        Phase::Stopped => "is stopped, and systemd does not start it by itself".to_owned(),
        Phase::Started => return false,
    };
    if !case.enter(format!("unit {name} {node}")) {
        return false;
    }
    let place = if case.scene.nodes().is_some() { format!(" on {node}") } else { String::new() };
    case.show(
        &format!("the unit {name}{place} runs {program}. It {state}."),
        &on_node(node, &format!("systemctl status {name}")),
    );
    if *phase != Phase::Stopped {
        if let Some(error) =
            error(log).or_else(|| if clients::is_client(unit) { log.last() } else { log.first() }.cloned())
        {
            case.show(&format!("Its log says: {}", quote(&error)), &on_node(node, &format!("journalctl -u {name}")));
        }
        let is_own = |topic: &Topic| *topic == Topic::Unit(node.to_owned(), name.clone());
        let shown = on_node(node, &format!("systemctl cat {name}"));
        if case.suspect(&mut |case| clients::refusal(case, unit)).is_some() {
            return true;
        }
        let text = format!(
            "Its command line is in {path}. A change there counts after systemctl daemon-reload and a restart."
        );
        case.show(&text, &shown);
        case.blame_change(&is_own, None);
    }
    true
}

fn error(log: &[String]) -> Option<String> {
    // The line before the API server's last one has the cause.
    let lines: Vec<String> = log.iter().filter(|line| !line.ends_with(kube_runtime::flags::NO_ETCD)).cloned().collect();
    logs::complaint(&lines)
}

/// Names the unit of a program on a node, if it has one that is down.
pub fn of_program(case: &mut Case, program: &str, node: &str) -> bool {
    let Some(unit) = unit_of(case, program, node).filter(|unit| unit.phase != Phase::Started) else { return false };
    if !ended(case, node, &unit) {
        case.say(&format!("the unit {} is down, for the reasons above.", unit.name));
    }
    true
}

/// Explains why a process is down, if it is up to you to run it.
pub fn down(case: &mut Case, program: &str, node: &str, (process, title): (&str, &str)) -> bool {
    let has_unit = of_program(case, program, node);
    if !is_plain(case) {
        return false;
    }
    if !has_unit {
        let has_run = program == "etcd" || case.scene.own_log(process).is_some();
        let state = match case.scene.process(process).is_some_and(|process| process.works()) {
            true => "runs, but does not serve",
            false if has_run => "has ended, and no unit starts it again",
            false => "has not been started",
        };
        case.show(&format!("{title} {state}."), &on_node(node, &format!("pgrep -af {program}")));
        complaint(case, program, node, process);
    }
    case.blame_fault(process, title, &[Press::Stop, Press::Kill]);
    true
}

/// Quotes the last error of a component that you have started. Returns whether there is one.
pub fn complaint(case: &mut Case, program: &str, node: &str, process: &str) -> bool {
    let Some(error) = case.scene.own_log(process).and_then(|log| error(&log)) else { return false };
    let shown = unit_of(case, program, node).map(|unit| on_node(node, &format!("journalctl -u {}", unit.name)));
    case.add(&format!("Its log says: {}", quote(&error)), shown.as_deref(), None);
    true
}

/// Says that no machine runs a program.
pub fn absent(case: &mut Case, program: &str) -> Fault {
    let units = case.scene.units();
    if !units.iter().any(|(node, _)| of_program(case, program, node)) {
        case.say(&format!("You have not started {program} on any machine."));
    }
    Some(format!("Why does {program} not run?"))
}

/// Explains why a kubelet that you have started has no Node, if it has none.
pub fn unregistered(case: &mut Case, node: &str) -> Fault {
    let process = format!("kubelet {node}");
    case.scene.own_log(&process).filter(|_| crate::nodes::has_kubelet(case, node) && !case.exists("Node", "", node))?;
    case.show(&format!("the kubelet of {node} runs, but has not registered its node."), "kubectl get nodes");
    if !complaint(case, "kubelet", node, &process) {
        case.say("It logs no error. Without --kubeconfig, a kubelet only runs static pods.");
    }
    Some(format!("Why is {node} not a node?"))
}
