//! What the layout of a diagram depends on.

use crate::layout::Point;
use lesson::spotlight::{Cast, is_meant};
use page::cluster::Known;
use protocol::{MemberView, Nodes, Part, Power, Program};

/// What rarely changes in a diagram.
#[derive(Clone, Debug, PartialEq)]
pub struct Ground {
    /// The available size in CSS pixels.
    pub size: Point,
    pub nodes: Nodes,
    /// The names of the etcd members.
    pub members: Vec<String>,
    /// On plain machines: the components that have run, each with the index of its machine.
    pub started: Vec<(u32, Part)>,
    /// In the essay: the components that the reader has started. Elsewhere, a missing one is a fault.
    pub assembled: Option<Vec<Part>>,
    /// What the lesson beside it wants to have drawn.
    pub cast: Option<Cast>,
}

/// What is known about a world before it has reported anything.
#[derive(Clone, Copy, Debug)]
pub struct Beginning {
    pub nodes: Nodes,
    pub member_count: u8,
    pub is_essay: bool,
}

impl Ground {
    pub fn new(size: Point, beginning: Beginning, members: &[MemberView], known: &Known) -> Self {
        let Beginning { nodes, is_essay, .. } = beginning;
        let started = if nodes.is_plain() { started(nodes, members, known) } else { Vec::new() };

        let assembled = is_essay.then(|| assembled(members, known));
        Self { size, nodes, members: member_names(beginning, members), started, assembled, cast: None }
    }

    /// Whether a part exists yet, which is only in question in the essay and on plain machines.
    pub(super) fn has(&self, part: &Part) -> bool {
        if self.nodes.is_plain() && matches!(part, Part::Process(..) | Part::Member(_)) {
            return self.started.iter().any(|(_, started)| is_meant(part, started));
        }

        let Some(assembled) = &self.assembled else { return true };
        match part {
            Part::Node(node) => node == Nodes::FIRST || assembled.contains(&Program::Kubelet.on(node)),
            Part::Process(..) | Part::Member(_) => assembled.iter().any(|started| is_meant(part, started)),
            _ => true,
        }
    }
}

fn started(nodes: Nodes, members: &[MemberView], known: &Known) -> Vec<(u32, Part)> {
    let mut all: Vec<_> = members.iter().map(|member| (member.machine, member.part())).collect();
    for component in known.components.iter() {
        if let Some(machine) = component.part.node().and_then(|node| nodes.index(node)) {
            all.push((machine, component.part.clone()));
        }
    }
    all
}

fn assembled(members: &[MemberView], known: &Known) -> Vec<Part> {
    let mut parts: Vec<Part> = known.components.iter().map(|view| view.part.clone()).collect();

    // Unlike other processes, a member is reported before it has run.
    let has_client = parts.contains(&Program::ApiServer.all());
    parts.extend(members.iter().filter(|member| has_client || member.power != Power::Stopped).map(MemberView::part));
    parts
}

/// Before the world has reported any members, their names follow from their expected number.
fn member_names(beginning: Beginning, members: &[MemberView]) -> Vec<String> {
    if members.is_empty() {
        return (0..u32::from(beginning.member_count)).map(|node| beginning.nodes.name(node)).collect();
    }
    members.iter().map(|member| member.name.clone()).collect()
}
