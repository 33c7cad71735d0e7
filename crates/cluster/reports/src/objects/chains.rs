//! Arranges the applications that call each other as chains, in which callers come first.

use protocol::objects::{App, CardRole, Link, Tier};
use std::collections::BTreeMap;

/// Two applications, by their indexes.
type Edge = (usize, usize);

/// Gives the applications of a namespace their tiers. A chain takes the place of its oldest application.
pub(super) fn arrange(apps: &mut Vec<App>, links: &[Link]) {
    // An Ingress joins all its backends in one application, even if one of them calls another.
    let (origins, mut parts): (Vec<usize>, Vec<App>) =
        apps.iter().enumerate().flat_map(|(at, app)| split(app, links).into_iter().map(move |part| (at, part))).unzip();
    let calls = edges(&parts, links);
    if calls.is_empty() {
        return;
    }
    let joined: Vec<Edge> = calls.iter().map(|(from, to)| (origins[*from], origins[*to])).collect();
    let (leaders, depths) = (leaders(apps.len(), &joined), depths(parts.len(), &calls));
    let (ids, mut arranged): (Vec<u64>, _) = (apps.iter().map(|app| app.id).collect(), Vec::new());
    for (at, app) in std::mem::take(apps).into_iter().enumerate() {
        let leader = leaders[at];
        if joined.iter().all(|(from, _)| leaders[*from] != leader) {
            arranged.push((leader, app));
            continue;
        }
        let placed = |part: usize| App {
            tier: Some(Tier { chain: ids[leader], depth: depths[part] }),
            ..std::mem::take(&mut parts[part])
        };
        let mut own: Vec<App> = (0..origins.len()).filter(|part| origins[*part] == at).map(placed).collect();
        own.sort_by_key(|part| part.tier.map(|tier| tier.depth));
        share_entries(app, &mut own, links);
        arranged.extend(own.into_iter().map(|part| (leader, part)));
    }
    arranged.sort_by_key(|(leader, app)| (*leader, app.tier.map(|tier| tier.depth)));
    *apps = arranged.into_iter().map(|(_, app)| app).collect();
}

/// The workloads of an application, each with the Services that select it, but without entries.
fn split(app: &App, links: &[Link]) -> Vec<App> {
    let services = app.services.iter().map(|one| App { id: one.id, services: vec![one.clone()], ..App::default() });
    let workloads = app.workloads.iter().map(|one| App { id: one.id, workloads: vec![one.clone()], ..App::default() });
    let mut parts: Vec<App> = services.chain(workloads).collect();
    let mut selections = edges(&parts, links);
    selections.retain(|(from, _)| *from < app.services.len());
    for (at, leader) in leaders(parts.len(), &selections).into_iter().enumerate().filter(|(at, leader)| at != leader) {
        let part = std::mem::take(&mut parts[at]);
        parts[leader].services.extend(part.services);
        parts[leader].workloads.extend(part.workloads);
    }
    parts.retain(|part| *part != App::default());
    parts
}

/// Puts each entry above the first part that it leads to. A Gateway or a certificate stays with its route.
fn share_entries(app: App, parts: &mut [App], links: &[Link]) {
    let mut at = 0;
    for entry in app.entries {
        let targets: Vec<u64> = links.iter().filter(|link| link.from == entry.id).map(|link| link.to).collect();
        at = parts.iter().position(|part| part.cards().iter().any(|card| targets.contains(&card.id))).unwrap_or(at);
        if let Some(part) = parts.get_mut(at) {
            part.entries.push(entry);
            // Requests run downwards.
            part.entries.sort_by_key(|card| card.role != CardRole::Caller);
        }
    }
}

/// The links between different applications.
fn edges(apps: &[App], links: &[Link]) -> Vec<Edge> {
    let homes: BTreeMap<u64, usize> =
        apps.iter().enumerate().flat_map(|(at, app)| app.cards().into_iter().map(move |card| (card.id, at))).collect();
    let edge = |link: &Link| Some((*homes.get(&link.from)?, *homes.get(&link.to)?));
    links.iter().filter_map(edge).filter(|(from, to)| from != to).collect()
}

/// For each vertex of a graph, the first one that it is connected with.
fn leaders(count: usize, edges: &[Edge]) -> Vec<usize> {
    let mut leaders: Vec<usize> = (0..count).collect();
    for (from, to) in edges {
        let (kept, gone) = (leaders[*from].min(leaders[*to]), leaders[*from].max(leaders[*to]));
        leaders.iter_mut().filter(|leader| **leader == gone).for_each(|leader| *leader = kept);
    }
    leaders
}

/// For each vertex, the length of the longest path to it. A cycle is cut where a path first enters it.
fn depths(count: usize, edges: &[Edge]) -> Vec<u32> {
    let (mut depths, mut is_done, mut callers) = (vec![0_u32; count], vec![false; count], vec![0_usize; count]);
    edges.iter().for_each(|(_, to)| callers[*to] += 1);
    while let Some(next) = (0..count).filter(|at| !is_done[*at]).min_by_key(|at| (callers[*at] > 0, depths[*at] == 0)) {
        is_done[next] = true;
        for (_, to) in edges.iter().filter(|(from, to)| *from == next && !is_done[*to]) {
            callers[*to] -= 1;
            depths[*to] = depths[*to].max(depths[next] + 1);
        }
    }
    depths
}

#[cfg(test)]
mod tests {
    use super::depths;

    #[test]
    fn a_callee_comes_after_all_its_callers_except_in_a_cycle() {
        assert_eq!(depths(3, &[(2, 0), (2, 1), (1, 0)]), [2, 1, 0]);
        assert_eq!(depths(3, &[(0, 1), (1, 0), (2, 1)]), [2, 1, 0]);
    }
}
