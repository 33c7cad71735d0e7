//! The faults that a component offers, and their repairs.

use crate::component::short_title;
use protocol::{Fault, MemberView, Nodes, Part, Power, Program};

/// The button for a fault. It keeps its place whatever the state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Switch {
    pub fault: Fault,
    /// Whether it can be imposed now.
    pub is_possible: bool,
    /// What ends it, while it is in effect.
    pub repair: Option<Fault>,
    /// Whether the panel offers it at once, and not under More.
    pub is_common: bool,
}

impl Switch {
    fn new(fault: Fault, is_imposed: bool, repair: Fault) -> Self {
        Self { fault, is_possible: !is_imposed, repair: is_imposed.then_some(repair), is_common: false }
    }

    fn common(self) -> Self {
        Self { is_common: true, ..self }
    }

    /// A fault that shares its repair with another one.
    fn without_repair(fault: Fault, is_possible: bool) -> Self {
        Self { fault, is_possible, repair: None, is_common: false }
    }
}

/// The faults of any process. A supervisor restarts one that was killed, but not one that was stopped.
pub fn of_process(power: Power, is_cut_off: bool, is_supervised: bool) -> Vec<Switch> {
    let is_down = power == Power::Stopped;
    let pause = Switch::new(Fault::Pause, power == Power::Paused, Fault::Resume);
    let pause = Switch { is_possible: power == Power::Running, ..pause };
    let cut = Switch::new(Fault::CutOff, is_cut_off, Fault::Reconnect);

    if is_supervised {
        let stop = Switch::new(Fault::Stop, is_down, Fault::Restart);
        vec![stop.common(), Switch::without_repair(Fault::Kill, !is_down), pause, cut]
    } else {
        vec![Switch::new(Fault::Kill, is_down, Fault::Restart).common(), pause, cut]
    }
}

pub fn of_member(member: &MemberView, is_supervised: bool) -> Vec<Switch> {
    let is_cut = member.cut_outgoing || member.cut_incoming;

    let mut all = of_process(member.power, is_cut, is_supervised);
    // Outside of a control plane, a member is there to show what a divided network does.
    for switch in &mut all {
        switch.is_common |= switch.fault == Fault::CutOff && !Nodes::is_name(&member.name);
    }
    all.extend([
        Switch::without_repair(Fault::CutOutgoing, !is_cut),
        Switch::without_repair(Fault::CutIncoming, !is_cut),
        Switch::new(Fault::SlowDisk, member.slow_disk, Fault::NormalDisk),
        Switch::new(Fault::StopClock, member.clock_stopped, Fault::StartClock),
    ]);
    all
}

pub fn of_node(is_off: bool) -> Vec<Switch> {
    vec![Switch::new(Fault::Stop, is_off, Fault::Restart).common()]
}

/// The label of a button, which names what it stops or starts.
pub fn label(fault: Fault, part: &Part) -> String {
    let (verb, _) = words(fault);
    if !matches!(fault, Fault::Kill | Fault::Stop | Fault::Restart) {
        return verb.to_owned();
    }

    let has_article = *part == Part::Balancer || part.program().is_some_and(|program| program != Program::KubeProxy);
    format!("{verb} {}{}", if has_article { "the " } else { "" }, short_title(part))
}

/// The name of a fault, and its explanation.
pub fn words(fault: Fault) -> (&'static str, &'static str) {
    match fault {
        Fault::Kill => ("Kill", "End the process. In Kubernetes, its supervisor starts it again"),
        Fault::Stop => ("Stop", "End it at once, and keep it down until you restart it"),
        Fault::Restart => ("Restart", "Start it again"),
        Fault::Pause => ("Pause", "Freeze the process. It keeps its memory, but does not answer"),
        Fault::Resume => ("Resume", "Let the process continue"),
        Fault::CutOff => ("Cut off", "Drop all of its network traffic"),
        Fault::CutOutgoing => ("Cut outgoing", "Drop the messages that it sends"),
        Fault::CutIncoming => ("Cut incoming", "Drop the messages that others send to it"),
        Fault::Reconnect => ("Reconnect", "Allow its network traffic again"),
        Fault::SlowDisk => ("Slow disk", "Make each write to its disk take more than a second"),
        Fault::NormalDisk => ("Normal disk", "Give its disk the usual speed"),
        Fault::StopClock => ("Stop the clock", "Keep its timers from expiring"),
        Fault::StartClock => ("Start the clock", "Let its timers expire again"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn faults_keep_their_places_while_repairs_come_and_go() {
        for (power, is_cut_off, repairs) in [
            (Power::Running, false, vec![]),
            (Power::Paused, true, vec![Fault::Resume, Fault::Reconnect]),
            (Power::Stopped, false, vec![Fault::Restart]),
        ] {
            let switches = of_process(power, is_cut_off, true);
            let labels: Vec<_> = switches.iter().map(|switch| words(switch.fault).0).collect();

            assert_eq!(labels, ["Stop", "Kill", "Pause", "Cut off"]);
            assert_eq!(switches.iter().filter_map(|switch| switch.repair).collect::<Vec<_>>(), repairs);
        }
    }

    #[test]
    fn a_stopped_process_can_only_be_cut_off() {
        let possible = of_process(Power::Stopped, false, true).into_iter().filter(|switch| switch.is_possible);
        assert_eq!(possible.map(|switch| switch.fault).collect::<Vec<_>>(), [Fault::CutOff]);
    }
}
