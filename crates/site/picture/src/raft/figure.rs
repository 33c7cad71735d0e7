//! The members as the figure of a lesson, with what happens among them. The rules are left to the text, which may
//! ask you to predict them.

use super::members::{Cluster, Clusters, Health, Process, Seat};
use super::request::Request;
use super::{NOBODY, Node, Overlay, draw_cluster, head, keys, outsiders, ring};
use crate::element::el;
use crate::store::draw::sentence;
use crate::store::words::count;
use lesson::spotlight::{Cast, ETCD, Target};
use protocol::Part;
use protocol::mechanisms::Detail;
use protocol::raft::ListedMember;

/// The most clusters side by side.
const CLUSTERS_MAX: usize = 3;

/// Draws the clusters with members of the cast, and lists the cast's other servers.
pub fn draw(all: &Clusters<'_>, cast: &Cast, overlay: &Overlay<'_>) -> Vec<Node> {
    let (shows_versions, shows_addresses) = (cast.has(Detail::Versions), cast.has(Detail::Addresses));
    let overlay = &Overlay { shows_versions, shows_addresses, ..*overlay };
    let names_members = cast.targets.iter().any(|target| matches!(target, Target::Part(Part::Member(_))));
    let is_cast = |process: &Process<'_>| !names_members || cast.contains(&process.view.part());
    let clusters: Vec<&Cluster<'_>> =
        all.clusters.iter().filter(|cluster| cluster.processes().any(|process| is_cast(&process))).collect();

    // Those that run come first, and leave no room for the others.
    let running = clusters.iter().filter(|cluster| cluster.health() != Health::Down).count();
    let shown = if running == 0 { clusters.len() } else { running };
    let (shown, others) = clusters.split_at(shown.min(CLUSTERS_MAX));
    let drawn = match shown {
        [] => awaited(cast).map_or_else(|| el("p", "raft-nobody").text(NOBODY), |cluster| alone(&cluster, overlay)),
        [only] => alone(only, overlay),
        several => apart(several, overlay),
    };

    let others = others.iter().flat_map(|cluster| cluster.processes()).chain(all.strays.iter().copied());
    let others: Vec<Process<'_>> = others.filter(is_cast).collect();
    [drawn].into_iter().chain(outsiders("Other servers:", &others)).collect()
}

fn alone(cluster: &Cluster<'_>, overlay: &Overlay<'_>) -> Node {
    let (heading, calls) = match overlay.command.and_then(|command| Request::of(command, cluster)) {
        Some(request) => (request.heading, request.calls),
        None => (heading(cluster), Vec::new()),
    };
    let head = head(cluster, sentence("h3", "", &heading)).kid(ring::lineup(cluster, overlay));
    draw_cluster(cluster, head, &calls, overlay)
}

/// Each cluster in a frame of its own.
fn apart(clusters: &[&Cluster<'_>], overlay: &Overlay<'_>) -> Node {
    let mut frames = el("div", "raft-apart");
    let mut news = None;
    for cluster in clusters {
        let request = overlay.command.and_then(|command| Request::of(command, cluster));
        let (told, calls) = request.map(|request| (request.heading, request.calls)).unzip();
        news = news.or(told);

        let size = el("h4", "").text(&count(cluster.seats.len() as u64, "member"));
        let head = el("div", "raft-head").kid(size).kids_after(keys(cluster)).kid(ring::lineup(cluster, overlay));
        frames.kids.push(draw_cluster(cluster, head, &calls.unwrap_or_default(), overlay));
    }

    let heading = el("h3", "").text(&format!("{} separate clusters", clusters.len()));
    let head = el("div", "raft-head").kid(heading).kids_after(news.map(|news| sentence("p", "raft-health", &news)));
    el("div", "raft-clusters").kid(head).kid(frames)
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
    if let Some(seat) = cluster.seats.iter().find(|seat| seat.has_failed()) {
        return format!("{} has exited with an error", seat.name());
    }

    let voters = cluster.voters().count();
    match (cluster.seats.len(), cluster.health(), cluster.leader()) {
        (1, ..) => "A cluster of one member".to_owned(),
        (size, Health::Led { .. }, Some(leader)) if size > voters => {
            let (voters, learners) = (count(voters as u64, "voter"), count((size - voters) as u64, "learner"));
            format!("{} leads a cluster of {voters} and {learners}", leader.name())
        }
        (size, Health::Led { .. }, Some(leader)) => format!("{} leads a cluster of {size}", leader.name()),
        (size, ..) => format!("A cluster of {size}"),
    }
}
