//! What has really happened in the cluster of a question, and how an answer differs from it.

use super::answer::{Answer, Call, Diagram, Zone};
use crate::cluster::Scene;
use lesson::spotlight::is_meant;
use protocol::{Nodes, Part, Power, Program, Story, StoryStep, Waterfall, WireKind};
use std::collections::BTreeMap;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Truth {
    Build(Wiring),
    Trace(Way),
    /// The part that has stopped.
    Find(usize),
}

/// Where the parts run, and who has called whom because of the command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Wiring {
    /// One for each part.
    pub zones: Vec<Zone>,
    /// Each with its number of messages in both directions. Calls inside a node have none.
    pub calls: BTreeMap<Call, u32>,
}

/// The recorded way of a command.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Way {
    /// What has happened, in sentences without a full stop.
    pub steps: Vec<String>,
    /// The parts in the order in which they first act.
    pub turns: Vec<Turn>,
}

/// The first time that a part acts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Turn {
    pub part: usize,
    /// The index in [`Way::steps`].
    pub step: usize,
    /// Parts that act at the same time have the same rank.
    pub rank: usize,
    /// The connection over which it has heard of the command; `None` if it has heard from you.
    pub call: Option<Call>,
}

/// One way in which an answer is wrong.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mistake {
    /// With the right zone.
    Misplaced(usize, Zone),
    NoSuchCall(Call),
    /// The other part calls.
    Reversed(Call),
    MissingCall(Call),
    /// It is in your order, but has done nothing.
    Idle(usize),
    LeftOut(usize),
    /// You have put `part` before `earlier`.
    TooEarly {
        part: usize,
        earlier: usize,
    },
    StillRunning(usize),
}

/// The index of the part of the picture that stands for a part of the cluster.
fn index_of(parts: &[Part], part: &Part) -> Option<usize> {
    parts.iter().position(|drawn| is_meant(drawn, part))
}

/// The call that a message belongs to. An answer or an event goes to the part that has called.
fn call_of(parts: &[Part], from: &Part, to: &Part, kind: WireKind) -> Option<Call> {
    use WireKind::{AppendAnswer, Event, HeartbeatAnswer, Reply, VoteAnswer};
    let call = Call { from: index_of(parts, from)?, to: index_of(parts, to)? };
    let is_answer = matches!(kind, Reply | Event | AppendAnswer | HeartbeatAnswer | VoteAnswer);

    (call.from != call.to).then_some(if is_answer { call.reversed() } else { call })
}

fn call_between(parts: &[Part], from: Program, to: Program) -> Option<Call> {
    Some(Call { from: index_of(parts, &from.all())?, to: index_of(parts, &to.all())? })
}

/// Whether a kubelet reports what its runtime has done. The simulation has no messages between these two.
fn has_used_runtime(step: &StoryStep) -> bool {
    step.write.is_some() && step.about.first().and_then(Part::program) == Some(Program::Kubelet)
}

/// The running processes that a part of the picture stands for.
fn running(drawn: &Part, cluster: &Scene) -> impl Iterator<Item = Part> {
    let members = cluster.members.iter().map(|member| (member.part(), member.power));
    let all = members.chain(cluster.known.components.iter().map(|component| (component.part.clone(), component.power)));
    all.filter(|(part, power)| *power == Power::Running && is_meant(drawn, part)).map(|(part, _)| part)
}

/// The part that has stopped; `None` unless there is exactly one.
pub(super) fn stopped(parts: &[Part], cluster: &Scene) -> Option<usize> {
    let mut stopped = (0..parts.len()).filter(|part| running(&parts[*part], cluster).next().is_none());
    stopped.next().filter(|_| stopped.next().is_none())
}

impl Wiring {
    pub(super) fn of(parts: &[Part], cluster: &Scene, messages: &Waterfall, story: &Story) -> Self {
        let zone = |drawn: &Part| {
            let is_on_worker =
                running(drawn, cluster).any(|part| part.node().is_some_and(|node| !Nodes::is_control_plane(node)));
            if is_on_worker { Zone::EveryNode } else { Zone::ControlPlane }
        };

        let mut calls = BTreeMap::new();
        for span in &messages.spans {
            let Some((to, kind)) = span.to.as_ref().zip(span.kind) else { continue };
            if let Some(call) = call_of(parts, &span.component, to, kind) {
                *calls.entry(call).or_default() += 1;
            }
        }
        if story.steps.iter().any(has_used_runtime) {
            calls.extend(call_between(parts, Program::Kubelet, Program::Runtime).map(|call| (call, 0)));
        }

        Self { zones: parts.iter().map(zone).collect(), calls }
    }

    fn mistakes(&self, diagram: &Diagram) -> Vec<Mistake> {
        let misplaced = self.zones.iter().enumerate().filter(|(part, zone)| diagram.zones.get(part) != Some(zone));
        let mut mistakes: Vec<Mistake> = misplaced.map(|(part, zone)| Mistake::Misplaced(part, *zone)).collect();

        for call in diagram.calls.iter().filter(|call| !self.calls.contains_key(call)) {
            let is_reversed = self.calls.contains_key(&call.reversed());
            mistakes.push(if is_reversed { Mistake::Reversed(*call) } else { Mistake::NoSuchCall(*call) });
        }
        for call in self.calls.keys().filter(|call| !diagram.calls.contains(call)) {
            if !mistakes.contains(&Mistake::Reversed(call.reversed())) {
                mistakes.push(Mistake::MissingCall(*call));
            }
        }
        mistakes
    }
}

impl Way {
    /// `chosen` only decides between parts that act at the same time.
    pub(super) fn of(parts: &[Part], story: &Story, chosen: &[usize]) -> Self {
        let mut way = Self::default();

        for step in &story.steps {
            way.add_recorded(parts, step);
            if has_used_runtime(step) {
                let call = call_between(parts, Program::Kubelet, Program::Runtime);
                way.add_on_node(parts, Program::Runtime, call, "The runtime does this work for the kubelet");
            }
        }

        way.turns.sort_by_key(|turn| (turn.rank, chosen.iter().position(|part| *part == turn.part)));
        way
    }

    /// The parts that a step is about act before those that only get its messages.
    fn add_recorded(&mut self, parts: &[Part], step: &StoryStep) {
        self.steps.push(step.caption.clone());
        let calls = || step.wire.iter().filter_map(|message| call_of(parts, &message.from, &message.to, message.kind));
        let named: Vec<usize> = step.about.iter().filter_map(|part| index_of(parts, part)).collect();
        let reached: Vec<usize> = calls().flat_map(|call| [call.from, call.to]).collect();

        for group in [named, reached] {
            let rank = self.turns.len();
            for part in group {
                let is_earlier = |other| self.turn_of(other).is_some_and(|turn| turn.rank < rank);
                let leads_here =
                    |call: &Call| call.from == part && is_earlier(call.to) || call.to == part && is_earlier(call.from);
                let call = calls().find(leads_here);
                self.add_turn(part, rank, call);
            }
        }
    }

    /// Adds a program whose work on its node causes no write, so that the story has no step for it.
    fn add_on_node(&mut self, parts: &[Part], program: Program, call: Option<Call>, words: &str) {
        if let Some(part) = index_of(parts, &program.all()).filter(|part| self.turn_of(*part).is_none()) {
            self.steps.push(words.to_owned());
            self.add_turn(part, self.turns.len(), call);
        }
    }

    fn add_turn(&mut self, part: usize, rank: usize, call: Option<Call>) {
        if self.turn_of(part).is_none() {
            self.turns.push(Turn { part, step: self.steps.len() - 1, rank, call });
        }
    }

    pub fn turn_of(&self, part: usize) -> Option<&Turn> {
        self.turns.iter().find(|turn| turn.part == part)
    }

    fn mistakes(&self, order: &[usize]) -> Vec<Mistake> {
        let mut mistakes = Vec::new();
        for (position, part) in order.iter().copied().enumerate() {
            let Some(turn) = self.turn_of(part) else {
                mistakes.push(Mistake::Idle(part));
                continue;
            };

            let is_overtaken = |other: &&Turn| other.rank < turn.rank && order[position..].contains(&other.part);
            let overtaken = self.turns.iter().rfind(is_overtaken);
            mistakes.extend(overtaken.map(|earlier| Mistake::TooEarly { part, earlier: earlier.part }));
        }

        let left_out = self.turns.iter().filter(|turn| !order.contains(&turn.part));
        mistakes.extend(left_out.map(|turn| Mistake::LeftOut(turn.part)));
        mistakes
    }
}

impl Truth {
    /// Empty if the answer is right.
    ///
    /// # Panics
    /// If the answer is to a question of another kind, or names no part that has stopped.
    pub fn mistakes(&self, answer: &Answer) -> Vec<Mistake> {
        match (self, answer) {
            (Self::Build(wiring), Answer::Build(diagram)) => wiring.mistakes(diagram),
            (Self::Trace(way), Answer::Trace(order)) => way.mistakes(order),
            (Self::Find(stopped), Answer::Find(Some(chosen))) => {
                Vec::from_iter((chosen != stopped).then_some(Mistake::StillRunning(*chosen)))
            }
            _ => panic!("only a complete answer to the same question is judged"),
        }
    }
}
