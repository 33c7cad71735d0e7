//! Connections between members, and the timers of elections.

use etcd::server::{Config, Msg};
use sim::{Actor, Cause, Fault, Micros, NodeId};

use super::{IDS, configured, pause};
use crate::common::{CLIENT, Cluster, cluster, kill, start};

fn link_heartbeats(cluster: &mut Cluster, time: Micros, links: [(u32, u32); 2]) -> [usize; 2] {
    let mark = cluster.mark();
    cluster.run(time);
    links.map(|(from, to)| cluster.sent(mark, from, to).iter().filter(|msg| msg.kind() == "link heartbeat").count())
}

#[test]
fn idle_connections_carry_heartbeats_and_broken_ones_are_dialed_at_every_tick() {
    let mut cluster = cluster(3, 1);
    assert_eq!(link_heartbeats(&mut cluster, Micros::millis(5_100), [(1, 2), (0, 1)]), [3, 0]);
    cluster.fault(kill(2));
    cluster.run(Micros::secs(2));
    assert_eq!(link_heartbeats(&mut cluster, Micros::secs(1), [(1, 2), (1, 1)]), [10, 0]);
}

#[test]
fn a_peer_that_is_silent_for_five_seconds_counts_as_disconnected() {
    let mut cluster = cluster(3, 1);
    cluster.fault(pause(2));
    cluster.run(Micros::secs(6));
    assert_eq!(link_heartbeats(&mut cluster, Micros::secs(1), [(1, 2), (1, 0)]), [10, 0]);
}

#[test]
fn the_loss_and_the_return_of_a_peer_are_logged_once() {
    let mut cluster = cluster(3, 1);
    cluster.fault(kill(2));
    cluster.run(Micros::secs(1));
    let progress = cluster.server(0).view().progress;
    assert_eq!(progress.iter().find(|of| of.member == IDS[2]).map(|of| of.state.as_str()), Some("StateProbe"));
    cluster.fault(start(2));
    cluster.run(Micros::millis(5));
    let lines = cluster.said(0, "peer became");
    let about_it = lines.iter().filter(|line| line.contains("fd422379fda50e48"));
    let states: Vec<_> = about_it.filter_map(|line| line.split([' ', ',']).nth(2)).collect();
    assert_eq!((states, lines.len()), (vec!["active", "inactive", "active"], 4));
}

#[test]
fn members_of_different_clusters_ignore_each_other() {
    let mut cluster = cluster(3, 1);
    cluster.fault(kill(2));
    cluster.reconfigure(2, |config| Config { initial_cluster_token: "other".into(), ..config });
    cluster.fault(Fault::Restart { node: NodeId(2), wipe: true });
    cluster.put(0, "a", "1").expect("two of three are a majority");
    cluster.run(Micros::secs(3));
    let stranger = cluster.server(2).view();
    assert_eq!((stranger.running, stranger.leader, stranger.revision), (true, 0, 1));
    assert!(!cluster.said(0, "cluster ID mismatch").is_empty());
    assert_eq!(stranger.term, 1);
}

#[test]
fn a_member_stops_only_for_a_notice_of_its_own_removal() {
    let mut cluster = cluster(3, 1);
    for (member, running) in [(IDS[1], true), (IDS[2], false)] {
        cluster.sim.inject(CLIENT, NodeId(2), Msg::Removed { member }, Cause::default());
        cluster.run(Micros::millis(10));
        assert_eq!(cluster.server(2).view().running, running);
    }
}

#[test]
fn a_restarted_member_shortens_its_first_timeout_once_it_reaches_two_peers() {
    for (started, is_shortened) in [(2, false), (3, true)] {
        let mut cluster = cluster(3, 1);
        (0..3).for_each(|node| cluster.fault(kill(node)));
        (0..started).for_each(|node| cluster.fault(start(node)));
        cluster.run(Micros::millis(300));
        let view = cluster.server(0).view();
        assert_eq!(view.election.0 > 8 || view.term > 2, is_shortened, "{started} members: {:?}", view.election);
    }
}

/// Recorded sessions depend on these times.
#[test]
fn the_first_tick_follows_from_member_seed_and_start_time() {
    let mut cluster = cluster(3, 7);
    let first_ticks = [0, 1, 2].map(|node| {
        cluster.fault(kill(node));
        cluster.fault(start(node));
        cluster.server(node).next_wakeup().map(|at| (at - cluster.now()).0)
    });
    assert_eq!(first_ticks, [14_423, 38_477, 40_173].map(Some));
}

#[test]
fn election_timeouts_follow_from_the_timing_and_the_seed() {
    let timeout = |seed| {
        let cluster = configured(3, |config| Config { seed, ..config.with_timing(50, 2_000) });
        cluster.server(1).view().election.1
    };
    let timeouts = [1, 2, 3].map(timeout);
    assert!(timeouts.iter().all(|ticks| (40..80).contains(ticks)), "{timeouts:?}");
    assert_ne!(timeouts, [timeouts[0]; 3]);
}

#[test]
fn a_follower_campaigns_at_the_time_that_it_announces() {
    for (pre_vote, role, term) in [(true, "pre-candidate", 2), (false, "candidate", 3)] {
        let mut cluster = configured(3, |config| Config { pre_vote, ..config });
        assert_eq!(cluster.server(0).inside().map(|leader| leader.patience), Some(Micros::millis(100)));
        cluster.fault(Fault::CutOff { node: NodeId(1) });
        cluster.run(Micros::millis(250));
        let acts_at = cluster.server(1).inside().expect("it runs").acts_at;
        cluster.run(acts_at.before(Micros::millis(1)) - cluster.now());
        assert_eq!(cluster.server(1).view().role, "follower");
        cluster.run(Micros::millis(2));
        let view = cluster.server(1).view();
        assert_eq!((view.role.as_str(), view.term), (role, term));
        let changes = [
            "raft.node: 91bc3c398fb3c146 elected leader bf9071f4639c75cc at term 2".to_owned(),
            format!("raft.node: 91bc3c398fb3c146 lost leader bf9071f4639c75cc at term {term}"),
        ];
        assert_eq!(cluster.said(1, "raft.node"), changes);
    }
}
