//! What the layout of a diagram depends on.

use crate::etcd;
use crate::layout::Point;
use page::cluster::Known;
use protocol::{MemberView, Nodes, Part, Power, Program};

/// What rarely changes in a diagram.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Ground {
    /// The available size in CSS pixels.
    pub size: Point,
    /// `None` in a world with only etcd.
    pub nodes: Option<Nodes>,
    /// The names of the etcd members: see [`etcd::clusters`].
    pub clusters: Vec<Vec<String>>,
    /// On plain machines: the components that have run, each with the index of its machine.
    pub started: Vec<(u32, Part)>,
    /// In the essay: the components that the reader has started. Elsewhere, a missing one is a fault.
    pub assembled: Option<Vec<Part>>,
}

/// What is known about a world before it has reported anything.
#[derive(Clone, Copy, Debug)]
pub struct Beginning {
    pub nodes: Option<Nodes>,
    pub member_count: u8,
    pub is_essay: bool,
}

impl Ground {
    pub fn new(size: Point, beginning: Beginning, members: &[MemberView], known: &Known) -> Self {
        let Beginning { nodes, is_essay, .. } = beginning;
        let started = match nodes {
            Some(nodes) if nodes.is_plain() => started(nodes, members, known),
            _ => Vec::new(),
        };

        let assembled = is_essay.then(|| assembled(members, known));
        Self { size, nodes, clusters: clusters(beginning, members), started, assembled }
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
fn clusters(beginning: Beginning, members: &[MemberView]) -> Vec<Vec<String>> {
    match (beginning.nodes, beginning.member_count) {
        // Only the layout for etcd alone has frames for clusters.
        (Some(_), _) if !members.is_empty() => vec![members.iter().map(|member| member.name.clone()).collect()],
        (None, _) if !members.is_empty() => etcd::clusters(members),
        (Some(nodes), count) => vec![(0..u32::from(count)).map(|node| nodes.name(node)).collect()],
        (None, 1) => vec![vec!["etcd".to_owned()]],
        (None, count) => vec![(0..count).map(|member| format!("etcd-{member}")).collect()],
    }
}
