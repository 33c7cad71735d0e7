//! The buttons for the faults of a component. Those that break it never move, so none appears under the pointer.

use crate::base::paint::{Node, Painter, button, el, pressed};
use crate::link::world_link::PanelFacet;
use leptos::prelude::*;
use protocol::{Fault, MemberView, Part, Power};

/// A fault, whether it can be imposed now, and what ends it if it is in effect.
type Switch = (Fault, bool, Option<Fault>);

fn switch(fault: Fault, is_imposed: bool, end: Fault) -> Switch {
    (fault, !is_imposed, is_imposed.then_some(end))
}

/// The faults of any process. A supervisor restarts one that was killed, but not one that was stopped.
fn of_process(power: Power, is_cut_off: bool, is_supervised: bool) -> Vec<Switch> {
    let is_down = power == Power::Stopped;
    let mut all = vec![switch(Fault::Kill, is_down, Fault::Restart)];
    all.extend(is_supervised.then_some((Fault::Stop, !is_down, None)));
    all.push((Fault::Pause, power == Power::Running, (power == Power::Paused).then_some(Fault::Resume)));
    all.push(switch(Fault::CutOff, is_cut_off, Fault::Reconnect));
    all
}

fn of_member(member: &MemberView, is_supervised: bool) -> Vec<Switch> {
    let is_cut = member.cut_outgoing || member.cut_incoming;
    let mut all = of_process(member.power, is_cut, is_supervised);
    all.extend([
        (Fault::CutOutgoing, !is_cut, None),
        (Fault::CutIncoming, !is_cut, None),
        switch(Fault::SlowDisk, member.slow_disk, Fault::NormalDisk),
        switch(Fault::StopClock, member.clock_stopped, Fault::StartClock),
    ]);
    all
}

/// Whether a part is a node whose power can be switched.
pub fn has_power_switch(world: PanelFacet, part: &Part) -> bool {
    let (Part::Node(name), Some(nodes)) = (part, world.nodes()) else { return false };
    nodes.index(name).is_some()
}

/// The label of a button, and its explanation.
fn words(fault: Fault) -> (&'static str, &'static str) {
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

/// The repairs come first: the rows are at the bottom of the panel, so the last one stays in its place.
fn draw(switches: &[Switch]) -> Vec<Node> {
    let one = |class: &str, fault: Fault| {
        let (label, effect) = words(fault);
        button(class, label, label).key(fault as u64 + 1).with("title", effect)
    };
    let row = |key: u64, heading: &str, buttons: Vec<Node>| {
        let kids = [el("h4", "").text(heading)].into_iter().chain(buttons).collect();
        el("div", "actions").key(key).kids(kids)
    };
    let repairs: Vec<Node> = switches.iter().filter_map(|(.., end)| Some(one("button primary", (*end)?))).collect();
    let fault = |(fault, is_possible, _): &Switch| {
        one("button danger", *fault).with("aria-disabled", &(!is_possible).to_string())
    };
    let repairs = (!repairs.is_empty()).then(|| row(1, "Repair it", repairs));
    repairs.into_iter().chain([row(2, "Break it", switches.iter().map(fault).collect())]).collect()
}

#[component]
pub fn Actions(name: Part) -> impl IntoView {
    let world = PanelFacet::from_context();
    let part = name.clone();
    let switches = Memo::new(move |_| {
        world.kubernetes.with(|known| {
            let member = world.members.with(|members| members.iter().find(|member| member.part() == part).cloned());
            match (member, known.component(&part)) {
                (Some(member), _) => of_member(&member, !known.components.is_empty()),
                (None, Some(component)) => of_process(component.power, component.cut_off, true),
                (None, None) if has_power_switch(world, &part) => {
                    vec![switch(Fault::Stop, known.is_off(&part), Fault::Restart)]
                }
                (None, None) => Vec::new(),
            }
        })
    });
    let (host, painter) = (NodeRef::<leptos::html::Div>::new(), Painter::default());
    Effect::new(move |_| host.get().into_iter().for_each(|host| painter.paint(&host, draw(&switches.get()))));
    let click = move |event: web_sys::MouseEvent| {
        let label = pressed(event.target());
        let possible = switches
            .get_untracked()
            .into_iter()
            .flat_map(|(fault, is_possible, end)| [is_possible.then_some(fault), end]);
        if let Some(fault) = possible.flatten().find(|fault| Some(words(*fault).0) == label.as_deref()) {
            world.press_fault(&name, fault);
        }
    };
    view! { <div class="panel-faults" role="group" aria-label="What to do to it" tabindex="-1" node_ref=host on:click=click></div> }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn repairs_have_their_own_row_and_faults_keep_their_places() {
        let rows =
            |power, is_cut_off| draw(&of_process(power, is_cut_off, true)).iter().map(Node::words).collect::<Vec<_>>();
        let faults = "Break it Kill Stop Pause Cut off";
        assert_eq!(rows(Power::Running, false), [faults]);
        assert_eq!(rows(Power::Paused, true), ["Repair it Resume Reconnect", faults]);
        assert_eq!(rows(Power::Stopped, false), ["Repair it Restart", faults]);
    }

    #[test]
    fn a_stopped_process_can_only_be_cut_off() {
        let possible = of_process(Power::Stopped, false, true).into_iter().filter(|(_, is_possible, _)| *is_possible);
        assert_eq!(possible.map(|(fault, ..)| fault).collect::<Vec<_>>(), [Fault::CutOff]);
    }
}
