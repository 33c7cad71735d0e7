use super::logs::{Holding, entries};
use super::*;
use crate::layout::distance;
use crate::poster::healthy_member;
use protocol::raft::{EntryOutcome, ListedMember, Membership};
use protocol::{LogEntry, MemberView, RaftMember, RaftView, Role};

/// Servers whose state a test changes.
#[derive(Default)]
struct World {
    views: Vec<MemberView>,
    raft: RaftView,
}

fn row(id: u64, name: &str) -> ListedMember {
    let [peer_urls, client_urls] = [2380, 2379].map(|port| vec![format!("http://host{id}:{port}")]);
    ListedMember { id, name: name.into(), peer_urls, client_urls, is_learner: false }
}

impl World {
    /// One cluster, whose first member leads.
    fn of(names: &[&str]) -> Self {
        let mut world = Self::default();
        let list: Vec<ListedMember> = (1..).zip(names).map(|(id, name)| row(id, name)).collect();
        for own in &list {
            world.add(&own.name, own.id, &list);
        }
        world
    }

    fn add(&mut self, name: &str, id: u64, list: &[ListedMember]) {
        let leader = list[0].name.clone();
        let role = if id == list[0].id { Role::Leader } else { Role::Follower };
        self.views.push(MemberView { name: name.into(), role, term: 2, leader: Some(leader), ..healthy_member() });

        let peer_urls = row(id, name).peer_urls;
        let membership =
            Membership { id: Some(id), cluster_id: Some(7), peer_urls, list: list.into(), ..Membership::default() };
        self.raft.members.push(RaftMember { name: name.into(), first_index: 1, membership, ..RaftMember::default() });
        self.set_log(self.views.len() - 1, &[2], 1);
    }

    /// Gives a member entries with these terms from index 1 on.
    fn set_log(&mut self, member: usize, terms: &[u64], commit: u64) {
        let entry = |(index, term): (u64, &u64)| LogEntry {
            index,
            term: *term,
            text: "put key".into(),
            committed: index <= commit,
            value: Some(format!("{index}.{term}")),
            outcome: (index <= commit).then_some(EntryOutcome::Done),
        };
        self.raft.members[member].log = (1..).zip(terms).map(entry).collect();

        let view = &mut self.views[member];
        view.last_index = terms.len() as u64;
        view.commit = commit;
        view.applied = commit;
    }

    fn cut(&mut self, one: usize, other: usize) {
        self.raft.members[one].cut_from.push(self.views[other].name.clone());
        self.raft.members[other].cut_from.push(self.views[one].name.clone());
    }

    fn clusters(&self) -> Clusters<'_> {
        Clusters::of(&self.views, &self.raft)
    }

    fn seats(&self) -> Vec<String> {
        let names = |cluster: &Cluster<'_>| cluster.seats.iter().map(|seat| seat.name()).collect::<Vec<_>>().join(" ");
        self.clusters().clusters.iter().map(names).collect()
    }

    /// The entries of the first cluster, each with its fate.
    fn fates(&self) -> Vec<String> {
        let cluster = &self.clusters().clusters[0];
        entries(cluster, 2).iter().map(|entry| format!("{}: {}", entry.words, entry.verdict(cluster))).collect()
    }

    fn picture(&self) -> Node {
        el("div", "").kids(draw(&self.clusters(), &Overlay::default()))
    }

    #[track_caller]
    fn assert_says(&self, expected: &str) {
        let words = self.picture().words();
        assert!(words.contains(expected), "{expected:?} is not in {words:?}");
    }
}

/// The number of elements that have all of these classes.
fn count(node: &Node, classes: &str) -> usize {
    let own = node.attributes.iter().find(|(name, _)| *name == "class").map_or("", |(_, value)| value);
    let is_one = classes.split(' ').all(|class| own.split(' ').any(|other| other == class));
    usize::from(is_one) + node.kids.iter().map(|kid| count(kid, classes)).sum::<usize>()
}

#[test]
fn a_server_of_another_cluster_is_drawn_apart() {
    let mut world = World::of(&["a", "b", "c"]);
    world.add("default", 9, &[row(9, "default")]);
    world.raft.members[3].membership.cluster_id = Some(8);

    assert_eq!(world.seats(), ["default", "a b c"]);
    assert_eq!(count(&world.picture(), "raft-link is-feeding"), 2);
    world.assert_says("A cluster of one member term 2 0 keys Cluster 8");

    world.views[3].power = Power::Stopped;
    assert_eq!(world.seats(), ["a b c", "default"]);
}

#[test]
fn a_figure_has_only_its_own_members_even_before_they_start() {
    use lesson::spotlight::{Cast, Target};

    let targets = ["a", "b", "c"].map(|name| Target::Part(Part::Member(name.into()))).into();
    let cast = Cast { targets, ..Cast::default() };

    for (names, heading) in [(&[][..], "A cluster of 3"), (&["a", "b", "c"][..], "a leads a cluster of 3")] {
        let mut world = World::of(names);
        world.add("default", 9, &[row(9, "default")]);
        let picture = el("div", "").kids(figure::draw(&world.clusters(), &cast, &Overlay::default()));

        let words = picture.words();
        assert!(words.contains(heading) && !words.contains("default") && !words.contains("needs"), "{words}");
        assert_eq!(count(&picture, "raft-member"), 3);
    }
}

#[test]
fn servers_with_the_same_flags_are_not_one_cluster() {
    let mut world = World::of(&["one"]);
    world.add("two", 1, &[row(1, "two")]);
    assert_eq!(world.seats(), ["one", "two"]);
}

#[test]
fn a_member_that_has_not_started_counts_for_the_quorum_unless_it_is_a_learner() {
    let mut world = World::of(&["a", "b", "c"]);
    world.raft.members[1].membership.list.push(row(4, ""));
    world.raft.members[1].membership.listed_at = 5;
    world.assert_says("A write needs 3 of 4 members");
    world.assert_says("new unstarted host4:2380");

    world.raft.members[1].membership.list[3].is_learner = true;
    world.assert_says("A write needs 2 of 3 voting members");
}

#[test]
fn a_removed_member_leaves_the_ring_although_its_own_list_still_has_it() {
    let mut world = World::of(&["a", "b", "c"]);
    world.raft.members[2].membership.list.remove(1);
    world.raft.members[2].membership.removed.push(2);
    world.views[1].power = Power::Stopped;

    assert_eq!(world.seats(), ["a c"]);
    world.assert_says("Removed: b stopped");
}

#[test]
fn a_server_without_data_is_found_by_its_address() {
    let mut world = World::of(&["a", "b", "c"]);
    world.raft.members[2].membership = Membership { peer_urls: row(3, "").peer_urls, ..Membership::default() };
    world.views[2].power = Power::Stopped;
    world.assert_says("c stopped has no data");

    world.raft.members[2].membership.peer_urls.clear();
    world.assert_says("c absent");
    world.assert_says("In no cluster: c stopped");
}

#[test]
fn the_quorum_counts_the_voters_that_reach_each_other() {
    let mut world = World::of(&["a", "b", "c"]);
    let health = |world: &World| world.clusters().clusters[0].health();
    world.cut(0, 1);
    assert_eq!(health(&world), Health::Led { term: 2 });

    world.cut(0, 2);
    assert_eq!(health(&world), Health::Electing);
    assert_eq!(count(&world.picture(), "raft-link is-cut"), 2);
    let repair = Action::Link { one: "a".into(), other: "c".into(), is_cut: false };
    assert!(world.picture().actions().contains(&&repair));

    world.views[2].power = Power::Paused;
    assert_eq!(health(&world), Health::NoQuorum { connected: 1 });
}

#[test]
fn an_entry_spreads_and_is_committed() {
    let mut world = World::of(&["a", "b", "c"]);
    world.set_log(0, &[2, 2], 1);
    world.set_log(1, &[2, 2], 1);
    world.raft.members[1].writing = world.raft.members[1].log.split_off(1);
    assert_eq!(world.fates(), ["put key 2.2: on 1 of 3 disks"]);
    let picture = world.picture();
    assert_eq!(["is-stored", "is-writing", "is-missing"].map(|class| count(&picture, class)), [1, 1, 1]);

    world.raft.members[1].writing.clear();
    world.set_log(1, &[2, 2], 1);
    assert_eq!(world.fates(), ["put key 2.2: on 2 of 3 disks"]);

    world.set_log(0, &[2, 2], 2);
    assert_eq!(world.fates(), ["put key 2.2: committed"]);
}

#[test]
fn the_entries_of_an_old_leader_are_overruled_and_then_discarded() {
    let mut world = World::of(&["a", "b", "c"]);
    world.set_log(0, &[2, 2, 2], 1);
    world.set_log(1, &[2, 3], 2);
    let overruled =
        ["put key 3.2: conflicts with the leader", "put key 2.3: committed", "put key 2.2: conflicts with the leader"];
    assert_eq!(world.fates(), overruled);

    let strips = strips::draw(&world.clusters().clusters[0]);
    let line = |row: usize| strips.kids[row].kids[1].kids.iter().position(|place| count(place, "is-commit") == 1);
    assert_eq!([1, 3].map(line), [Some(0), Some(1)], "the line of the commit index leaves them out");
    assert_eq!(strips.kids[2].words(), "old term 2 2");
    assert_eq!(count(&strips.kids[0], "raft-term"), 2, "the new term ends with its last entry");

    world.raft.members[0].discarded = world.raft.members[0].log.split_off(1);
    world.set_log(0, &[2, 3], 2);
    assert_eq!(world.fates(), ["put key 3.2: discarded", "put key 2.3: committed", "put key 2.2: discarded"]);
    assert_eq!(count(&world.picture(), "raft-cell is-discarded"), 2);
}

#[test]
fn the_outcome_comes_from_a_member_that_has_applied_the_entry() {
    let mut world = World::of(&["a", "b"]);
    world.set_log(0, &[2, 2], 1);
    world.set_log(1, &[2, 2], 2);
    let applied = &mut world.raft.members[1].log[1];
    applied.text = "transaction to put loser".into();
    applied.value = None;
    applied.outcome = Some(EntryOutcome::SecondBranch);
    assert_eq!(world.fates(), ["transaction to put loser: the comparison failed"]);

    world.raft.members[1].log[1].outcome = Some(EntryOutcome::Refused("permission denied".into()));
    world.assert_says("refused: permission denied");
}

#[test]
fn a_replay_hides_what_the_members_did_not_have_yet() {
    let mut world = World::of(&["a"]);
    world.set_log(0, &[2, 2, 2], 3);
    world.views[0].last_index = 2;
    world.views[0].commit = 1;
    assert_eq!(world.fates(), ["put key 2.2: on 1 of 1 disks"]);
}

#[test]
fn an_entry_in_a_snapshot_is_not_missing() {
    let mut world = World::of(&["a"]);
    world.set_log(0, &[2, 2], 2);
    world.raft.members[0].log.remove(0);

    let process = world.clusters().clusters[0].processes().next().expect("a member");
    assert_eq!(
        [1, 2, 3].map(|index| process.holding(index, 2)),
        [Holding::Compacted, Holding::Applied, Holding::Missing]
    );
}

#[test]
fn members_keep_apart_and_inside_the_ring() {
    for seats in 1..=9 {
        let (places, (width, height)) = (ring::places(seats), ring::size(seats));
        for (index, &(x, y)) in places.iter().enumerate() {
            assert!(x > ring::RADIUS && x + ring::RADIUS < width, "{seats} members");
            assert!(y > ring::RADIUS && y + ring::RADIUS < height, "{seats} members");
            for other in &places[index + 1..] {
                assert!(distance((x, y), *other) > 3.0 * ring::RADIUS, "{seats} members");
            }
        }
    }
}

#[test]
fn each_drawn_member_has_an_action() {
    let names = ["etcd-0", "etcd-1", "etcd-2"];
    crate::answers::check(&[World::of(&names).picture()], &names.map(|name| (name, Action::Member(name.into()))));
}

#[test]
fn the_members_look_like_their_reference() {
    let mut world = World::of(&["a", "b", "c"]);
    world.set_log(0, &[2, 2], 1);
    world.cut(0, 2);
    crate::reference::check("members", &[world.picture()]);
}

#[test]
fn a_stopped_member_is_only_retired_once_it_is_removed() {
    let mut world = World::of(&["a", "b", "c"]);
    world.views[2].power = Power::Stopped;
    assert_eq!(repair::retired(&world.views, &world.raft), []);

    world.raft.members[0].membership.list.pop();
    world.raft.members[0].membership.removed.push(3);
    assert_eq!(repair::retired(&world.views, &world.raft), [Part::Member("c".into())]);
}

#[test]
fn a_figure_draws_the_way_of_your_write() {
    use protocol::store::{self, Operation, Progress};

    let world = World::of(&["a", "b", "c"]);
    for (member, progress, heading, arrows) in [
        ("a", Progress::Done(2), "Your write went straight to the leader", 1),
        ("b", Progress::Done(2), "b forwarded your write to the leader", 2),
        ("b", Progress::Unanswered, "b timed out", 1),
        ("stranger", Progress::Done(2), "a leads a cluster of 3", 0),
    ] {
        let put = Operation::Put { key: "stock".into(), value: "10".into(), lease: 0, before: None };
        let mut command = crate::store::tests::after(store::Action::Keys(put), progress).command.expect("a command");
        command.deeds[0].member = member.into();

        let overlay = Overlay { command: Some(&command), ..Overlay::default() };
        let picture =
            el("div", "").kids(figure::draw(&world.clusters(), &lesson::spotlight::Cast::default(), &overlay));
        assert!(picture.words().contains(heading), "{}", picture.words());
        assert_eq!(count(&picture, "is-call"), arrows, "{heading}");
    }
}

impl World {
    fn figure(&self, details: &[lesson::spotlight::Detail], command: Option<&LastCommand>) -> Node {
        let cast = lesson::spotlight::Cast { details: details.into(), ..Default::default() };
        el("div", "").kids(figure::draw(&self.clusters(), &cast, &Overlay { command, ..Overlay::default() }))
    }
}

fn health_check(answers: &[(&str, &str)]) -> LastCommand {
    use protocol::store::{Action, Progress, ToolReport};

    let report =
        |(endpoint, error): &(&str, &str)| ToolReport::Health { endpoint: (*endpoint).into(), error: (*error).into() };
    let view = crate::store::tests::after(Action::ListAlarms(Vec::new()), Progress::Done(1));
    LastCommand { reports: answers.iter().map(report).collect(), ..view.command.expect("a command") }
}

#[test]
fn a_figure_has_running_clusters_side_by_side() {
    let mut world = World::of(&["a"]);
    world.add("b", 1, &[row(1, "b")]);
    world.add("c", 1, &[row(1, "c")]);
    world.raft.members[0].key_count = 3;

    let picture = world.figure(&[], None);
    assert!(picture.words().starts_with("3 separate clusters 1 member 3 keys"), "{}", picture.words());
    assert_eq!((count(&picture, "raft-cluster"), count(&picture, "raft-link")), (3, 0));

    world.views[0].power = Power::Stopped;
    let words = world.figure(&[], None).words();
    assert!(words.starts_with("2 separate clusters") && words.ends_with("Other servers: a stopped"), "{words}");
}

#[test]
fn a_wrong_address_only_shows_where_the_author_asks_for_addresses() {
    let mut world = World::of(&["a", "b"]);
    let url = "http://host2:2397".into();
    let wrong = protocol::raft::WrongAddress { is_for_peers: false, url, port: 2397, open_port: 2379 };
    world.raft.members[1].wrong_addresses.push(wrong);

    let picture = world.figure(&[lesson::spotlight::Detail::Addresses], None);
    assert!(picture.words().ends_with("a host1 :2379 :2379 b host2 :2397 :2379"), "{}", picture.words());
    assert_eq!((count(&picture, "is-wrong"), count(&picture, "has-wrong-address")), (1, 1));
    assert!(!world.figure(&[], None).words().contains("wrong"));
}

#[test]
fn a_figure_tells_a_health_check_until_a_member_says_more() {
    let mut world = World::of(&["a", "b"]);
    let check = health_check(&[("host1:2379", ""), ("http://host2:2379", "timeout")]);
    let picture = world.figure(&[], Some(&check));
    assert!(picture.words().starts_with("b failed the health check"), "{}", picture.words());
    assert_eq!((count(&picture, "is-call"), count(&picture, "is-call has-failed")), (2, 1));

    world.views[1].power = Power::Stopped;
    world.raft.members[1].has_failed = true;
    assert!(world.figure(&[], Some(&check)).words().starts_with("b has exited with an error"));
}

#[test]
fn log_entries_and_absent_members_have_panels() {
    let mut world = World::of(&["a", "b"]);
    world.set_log(0, &[2, 2], 1);
    world.raft.members[0].membership.list.push(row(0xc, "c"));
    world.raft.members[0].membership.listed_at = 5;

    let picture = world.picture();
    let panel = |action: &Action| match action {
        Action::Entry(entry) => briefs::of(entry, &world.clusters()),
        _ => None,
    };
    let panels: Vec<_> = picture.actions().into_iter().filter_map(panel).collect();
    for (title, facts) in [
        ("Log entry 1", "a and b have it on disk. It is committed"),
        ("Log entry 2", "`put key 2.2`. a has it on disk. It is not committed"),
        ("c", "`http://host12:2380`, but no server has its data. It counts toward the quorum"),
    ] {
        assert!(panels.iter().any(|it| it.title == title && it.facts.contains(facts)), "{title}: {panels:?}");
    }
}
