//! The members as the figure of a lesson: one cluster, with what happens in it. The rules are left to the text, which may
//! ask you to predict them.

use super::members::{Cluster, Clusters, Health, Process, Seat};
use super::request::Request;
use super::{NOBODY, Node, Overlay, draw_cluster, head, outsiders, ring};
use crate::element::el;
use crate::store::draw::sentence;
use lesson::spotlight::{Cast, ETCD, Target};
use protocol::Part;
use protocol::mechanisms::Detail;
use protocol::raft::ListedMember;

/// Draws the first cluster with a member of the cast, and lists the cast's other servers.
pub fn draw(all: &Clusters<'_>, cast: &Cast, overlay: &Overlay<'_>) -> Vec<Node> {
    let overlay = &Overlay { shows_versions: cast.has(Detail::Versions), ..*overlay };
    let names_members = cast.targets.iter().any(|target| matches!(target, Target::Part(Part::Member(_))));
    let is_cast = |process: &Process<'_>| !names_members || cast.contains(&process.view.part());
    let mut clusters = all.clusters.iter().filter(|cluster| cluster.processes().any(|process| is_cast(&process)));

    let drawn = match clusters.next().cloned().or_else(|| awaited(cast)) {
        Some(cluster) => {
            let request = overlay.command.and_then(|command| Request::of(command, &cluster));
            let (heading, calls) = match request {
                Some(request) => (request.heading, request.calls),
                None => (heading(&cluster), Vec::new()),
            };
            let head = head(&cluster, sentence("h3", "", &heading)).kid(ring::lineup(&cluster, overlay));
            draw_cluster(&cluster, head, &calls, overlay)
        }
        None => el("p", "raft-nobody").text(NOBODY),
    };

    let others = clusters.flat_map(|cluster| cluster.processes()).chain(all.strays.iter().copied());
    let others: Vec<Process<'_>> = others.filter(is_cast).collect();
    [drawn].into_iter().chain(outsiders("Other servers:", &others)).collect()
}

/// Empty seats for the members that the cast names.
fn awaited<'a>(cast: &Cast) -> Option<Cluster<'a>> {
    let mut seats = Vec::new();
    for (id, target) in (1..).zip(&cast.targets) {
        if let Target::Part(Part::Member(name)) = target
            && name != ETCD
        {
            seats.push(Seat { row: ListedMember { id, name: name.clone(), ..ListedMember::default() }, process: None });
        }
    }
    (!seats.is_empty()).then_some(Cluster { id: 0, seats, removed: Vec::new(), is_listed: false })
}

pub(super) fn heading(cluster: &Cluster<'_>) -> String {
    match (cluster.seats.len(), cluster.health(), cluster.leader()) {
        (1, ..) => "A cluster of one member".to_owned(),
        (size, Health::Led { .. }, Some(leader)) => format!("{} leads a cluster of {size}", leader.name()),
        (size, ..) => format!("A cluster of {size}"),
    }
}
