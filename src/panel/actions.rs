//! The buttons for faults of a component.

use crate::reactive::{Memo, each, live_view, on};
use crate::world_link::WorldLink;
use leptos::prelude::*;
use protocol::{ComponentView, Fault, MemberView, Part, Power};

/// The faults that apply to a process in this state.
fn of_power(power: Power) -> Vec<(Fault, &'static str)> {
    match power {
        Power::Running => vec![(Fault::Kill, "Kill"), (Fault::Pause, "Pause")],
        Power::Paused => vec![(Fault::Kill, "Kill"), (Fault::Resume, "Resume")],
        Power::Stopped => vec![(Fault::Restart, "Restart")],
    }
}

/// The faults that apply to a Kubernetes component in its current state.
fn possible_of(component: &ComponentView) -> Vec<(Fault, &'static str)> {
    let mut list = of_power(component.power);
    add_stop(component.power, &mut list);
    list.push(if component.cut_off { (Fault::Reconnect, "Reconnect") } else { (Fault::CutOff, "Cut off") });
    list
}

/// Adds the stop button. A killed Kubernetes process is restarted by its supervisor; a stopped one stays down.
fn add_stop(power: Power, list: &mut Vec<(Fault, &'static str)>) {
    if power != Power::Stopped {
        list.insert(1, (Fault::Stop, "Stop"));
    }
}

/// The faults that apply to a member in its current state.
fn possible(member: &MemberView) -> Vec<(Fault, &'static str)> {
    let mut list = of_power(member.power);
    if member.cut_outgoing || member.cut_incoming {
        list.push((Fault::Reconnect, "Reconnect"));
    } else {
        list.push((Fault::CutOff, "Cut off"));
        list.push((Fault::CutOutgoing, "Cut outgoing"));
        list.push((Fault::CutIncoming, "Cut incoming"));
    }
    if member.slow_disk {
        list.push((Fault::NormalDisk, "Normal disk"));
    } else {
        list.push((Fault::SlowDisk, "Slow disk"));
    }
    if member.clock_stopped {
        list.push((Fault::StartClock, "Start the clock"));
    } else {
        list.push((Fault::StopClock, "Stop the clock"));
    }
    list
}

/// Explains a fault.
fn effect(fault: Fault) -> Option<&'static str> {
    Some(match fault {
        Fault::Kill => "End the process. In Kubernetes, its supervisor starts it again",
        Fault::Stop => "End the process, and keep it down until you restart it",
        Fault::Pause => "Freeze the process. It keeps its memory, but does not answer",
        Fault::CutOff => "Drop all of its network traffic",
        Fault::CutOutgoing => "Drop the messages that it sends",
        Fault::CutIncoming => "Drop the messages that others send to it",
        Fault::SlowDisk => "Make each write to its disk take more than a second",
        Fault::StopClock => "Keep its timers from expiring",
        _ => return None,
    })
}

#[component]
pub fn Actions(name: Part) -> impl IntoView {
    let world: WorldLink = expect_context();
    let list = {
        let name = name.clone();
        Memo::new(move |_| {
            let of_kubernetes = || world.kubernetes.with(|known| known.component(&name).map(possible_of));
            let looked_after = world.kubernetes.with(|known| !known.components.is_empty());
            let of_member = |member: &MemberView| {
                let mut list = possible(member);
                if looked_after {
                    add_stop(member.power, &mut list);
                }
                list
            };
            let of_etcd =
                world.members.with(|members| members.iter().find(|member| member.part() == name).map(of_member));
            of_etcd.or_else(of_kubernetes).unwrap_or_default()
        })
    };
    view! {
        <div class="actions" role="group" aria-label="What to do to it">
            <h4>"Break it"</h4>
            {live_view(move || {
                let name = name.clone();
                each(list.get()
                    .into_iter()
                    .map(move |(fault, label)| {
                        let name = name.clone();
                        let class = if matches!(fault, Fault::Kill | Fault::Stop | Fault::CutOff | Fault::CutOutgoing | Fault::CutIncoming) { "button danger" } else { "button" };
                        view! {
                            <button type="button" class=class title=effect(fault) on:click=on(move |_| world.fault(&name, fault))>
                                {label}
                            </button>
                        }
                    }))
            })}
        </div>
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocol::Role;

    fn check(change: impl FnOnce(&mut MemberView), expected: &[&str]) {
        let mut member = MemberView {
            name: "etcd-0".into(),
            power: Power::Running,
            cut_off: false,
            role: Role::Follower,
            term: 1,
            leader: None,
            vote: None,
            commit: 0,
            applied: 0,
            last_index: 0,
            revision: 1,
            db_size: 0,
            cut_outgoing: false,
            cut_incoming: false,
            slow_disk: false,
            clock_stopped: false,
        };
        change(&mut member);
        let found: Vec<&str> = possible(&member).into_iter().map(|(_, label)| label).collect();
        assert_eq!(found, expected);
    }

    #[test]
    fn only_applicable_actions_are_offered() {
        let network = ["Cut off", "Cut outgoing", "Cut incoming"];
        let rest = ["Slow disk", "Stop the clock"];
        check(|_| {}, &[&["Kill", "Pause"][..], &network, &rest].concat());
        check(|member| member.power = Power::Paused, &[&["Kill", "Resume"][..], &network, &rest].concat());
        let stopped = |member: &mut MemberView| {
            member.power = Power::Stopped;
            (member.cut_off, member.cut_outgoing, member.cut_incoming) = (true, true, true);
        };
        check(stopped, &["Restart", "Reconnect", "Slow disk", "Stop the clock"]);
        let troubled = |member: &mut MemberView| {
            (member.cut_incoming, member.slow_disk, member.clock_stopped) = (true, true, true);
        };
        check(troubled, &["Kill", "Pause", "Reconnect", "Normal disk", "Start the clock"]);
    }

    #[test]
    fn kubernetes_components_can_be_stopped_and_cut_off() {
        let labels = |power, cut_off| {
            let component = ComponentView { part: "kubelet worker1".into(), power, cut_off, election: None };
            possible_of(&component).into_iter().map(|(_, label)| label).collect::<Vec<_>>()
        };
        assert_eq!(labels(Power::Running, false), ["Kill", "Stop", "Pause", "Cut off"]);
        assert_eq!(labels(Power::Paused, true), ["Kill", "Stop", "Resume", "Reconnect"]);
        assert_eq!(labels(Power::Stopped, false), ["Restart", "Cut off"]);
    }
}
