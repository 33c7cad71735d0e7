//! The picture of etcd's members, compared with what the servers tell `etcdctl`.

use driver::Driver;
use page::breakage::headless::{Connection, Headless};
use page::breakage::{Breakage, Director, EtcdStory, Theater};
use picture::raft::logs;
use picture::raft::members::{Cluster, Clusters, Health, Process};
use protocol::timeline::TimelineRequest;
use protocol::{
    EtcdRelease, Fault, FromWorld, Input, Inside, MemberView, Power, PromptState, RaftView, Session, Setup,
    Subscription, TerminalId, ToWorld,
};
use sim::Random;

/// The wall time of one pump, in microseconds.
const TICK: u64 = 50_000;

/// A world, and what its page knows.
struct Page {
    driver: Driver,
    unread: Vec<FromWorld>,
    members: Vec<MemberView>,
    raft: RaftView,
}

impl Connection for Page {
    fn send(&mut self, message: ToWorld) {
        self.driver.handle(message, &mut self.unread);
    }

    fn tick(&mut self) -> Option<Vec<FromWorld>> {
        self.driver.pump(TICK, &mut || true, &mut self.unread);
        for message in &self.unread {
            match message {
                FromWorld::Frame(frame) => self.members.clone_from(&frame.members),
                FromWorld::Inside(Inside::Raft(raft)) => self.raft.clone_from(raft),
                _ => {}
            }
        }
        Some(std::mem::take(&mut self.unread))
    }
}

impl Page {
    fn open(seed: u64, members: u8) -> Self {
        let session = Session::fresh(seed, Setup::Etcd { members });
        Self::of(session.with_etcd_variables().with_etcd(Some(EtcdRelease::CURRENT)))
    }

    fn of(session: Session) -> Self {
        let mut unread = Vec::new();
        let driver = Driver::open(session, &machine::maker(), None, &mut unread);
        let mut page = Self { driver, unread, members: Vec::new(), raft: RaftView::default() };
        while !page.driver.is_ready() {
            page.tick();
        }

        page.send(ToWorld::Subscribe(Subscription::Raft));
        page.enter("sleep 1");
        page
    }

    /// Runs a line, and returns what it has printed.
    fn enter(&mut self, line: &str) -> String {
        self.give(Input::Submit { terminal: TerminalId(0), text: line.to_owned() });
        let mut printed = String::new();
        for _ in 0..1_000 {
            for message in self.tick().unwrap_or_default() {
                let FromWorld::Frame(frame) = message else { continue };
                printed.extend(frame.console.iter().map(|chunk| chunk.text.as_str()));
                if frame.prompts.iter().any(|prompt| prompt.state == PromptState::Ready) {
                    return printed;
                }
            }
        }
        panic!("{line} has not ended: {printed}");
    }

    fn etcdctl(&mut self, server: &str, arguments: &str) -> String {
        self.enter(&format!("etcdctl --endpoints 127.0.0.1:{} --command-timeout 1s {arguments}", client_port(server)))
    }

    fn give(&mut self, input: Input) {
        self.send(ToWorld::Input(input));
    }

    /// The latest entry of the first cluster, with its fate.
    fn latest_entry(&self) -> String {
        let cluster = &Clusters::of(&self.members, &self.raft).clusters[0];
        let entry = &logs::entries(cluster, logs::last_index(cluster))[0];
        format!("{}: {}", entry.words, entry.verdict(cluster))
    }

    /// Adds a member whose name is its client port, and maybe starts it.
    fn add_member(&mut self, via: &str, port: u64, flags: &str, starts: bool) {
        let (client, peer) = (format!("http://127.0.0.1:{port}"), format!("http://127.0.0.1:{}", port + 1));
        let printed = self.etcdctl(via, &format!("member add m{port} --peer-urls {peer} {flags}"));

        let variables: Vec<&str> = printed.lines().filter(|line| line.starts_with("ETCD_")).collect();
        if starts && !variables.is_empty() {
            let urls =
                format!("--listen-peer-urls {peer} --listen-client-urls {client} --advertise-client-urls {client}");
            self.enter(&format!("{} etcd {urls} > /dev/null 2>&1 &", variables.join(" ")));
        }
    }
}

fn client_port(server: &str) -> u16 {
    match server.strip_prefix("etcd-") {
        Some(index) => Setup::etcd_ports(index.parse().expect("an index")).0,
        None => server[1..].parse().expect("a port"),
    }
}

/// The values of a field in the output of `-w fields`.
fn field<'a>(printed: &'a str, name: &str) -> Vec<&'a str> {
    printed.lines().filter_map(|line| line.strip_prefix(&format!("\"{name}\" : "))).collect()
}

fn answers(process: &Process<'_>) -> bool {
    process.runs() && !process.view.cut_off
}

/// Asks the servers for everything that the picture claims. Returns the health that it shows.
fn compare(page: &mut Page, cluster: &Cluster<'_>, about: &str) -> Health {
    let health = cluster.health();
    let leader = cluster.leader().filter(|leader| matches!(health, Health::Led { .. }) && answers(leader));

    if let Some(leader) = leader {
        let list = page.etcdctl(leader.name(), "member list -w fields");
        let listed: Vec<(&str, &str)> = field(&list, "ID").into_iter().zip(field(&list, "IsLearner")).collect();
        let mut rows: Vec<_> = cluster.seats.iter().map(|seat| (seat.row.id, seat.row.is_learner)).collect();
        rows.sort_unstable();
        let drawn: Vec<_> = rows.iter().map(|(id, is_learner)| (id.to_string(), is_learner.to_string())).collect();
        assert_eq!(format!("{drawn:?}"), format!("{listed:?}"), "{about}\n{list}");

        // Each server that follows the leader sits in the seat with its own ID.
        for seat in &cluster.seats {
            let follows = |process: &Process<'_>| process.view.leader.as_deref() == Some(leader.name());
            let Some(process) = seat.process.filter(answers).filter(follows) else { continue };
            let status = page.etcdctl(process.name(), "endpoint status -w fields");
            assert_eq!(field(&status, "MemberID"), [seat.row.id.to_string()], "{about}\n{status}");
            assert_eq!(field(&status, "ClusterID"), [cluster.id.to_string()], "{about}\n{status}");
            assert_eq!(field(&status, "Leader") == field(&status, "MemberID"), process.leads(), "{about}\n{status}");
        }

        assert!(page.etcdctl(leader.name(), "put probe yes").contains("\nOK"), "{about}");
        assert_eq!(page.latest_entry(), "put probe yes: committed", "{about}");
    } else if let (Health::NoQuorum { .. }, Some(any)) = (health, cluster.processes().find(answers)) {
        assert!(!page.etcdctl(any.name(), "put probe no").contains("\nOK"), "{about}");
    }
    health
}

#[test]
fn the_picture_has_the_members_of_the_servers_in_storms_and_after_member_commands() {
    const STEPS: u64 = 40;
    let mut comparisons_with_leader = 0;

    for seed in sample::seeds(3) {
        let mut random = Random::new(seed);
        let mut page = Page::open(seed, [3, 5][seed as usize % 2]);
        let mut about = format!("{}\nseed {seed}:", sample::how_to_repeat("--test members_picture"));

        for step in 0..STEPS {
            let (members, raft) = (page.members.clone(), page.raft.clone());
            let all = Clusters::of(&members, &raft);
            let [cluster] = &all.clusters[..] else { panic!("{about}: {} clusters", all.clusters.len()) };
            comparisons_with_leader += u64::from(matches!(compare(&mut page, cluster, &about), Health::Led { .. }));

            let names: Vec<String> = cluster.processes().map(|process| process.name().to_owned()).collect();
            let mut pick = |count: usize| random.below(count as u64) as usize;
            let (one, other) = (names[pick(names.len())].clone(), names[pick(names.len())].clone());
            let via = cluster.leader().map_or(one.as_str(), Process::name).to_owned();
            let id = cluster.seats[pick(cluster.seats.len())].row.id;
            let learner = cluster.seats.iter().find(|seat| seat.row.is_learner).map_or(id, |seat| seat.row.id);

            let deed = pick(12);
            about += &format!(" {deed}/{one}");
            match deed {
                0 => page
                    .give(Input::Fault { component: one, fault: [Fault::Kill, Fault::Pause, Fault::CutOff][pick(3)] }),
                1 | 2 if one != other => page.give(Input::Link { one, other, is_cut: true }),
                3 | 4 => page.add_member(&via, 5_000 + 2 * step, ["", "--learner"][pick(2)], pick(4) > 0),
                5 => _ = page.etcdctl(&via, &format!("member promote {learner:x}")),
                6 | 7 if names.len() > 2 => _ = page.etcdctl(&via, &format!("member remove {id:x}")),
                8 => page.give(Input::Fault { component: via, fault: Fault::Kill }),
                _ => {
                    for process in cluster.processes() {
                        let revival = if process.view.power == Power::Stopped { Fault::Restart } else { Fault::Resume };
                        for fault in [Fault::Reconnect, revival] {
                            page.give(Input::Fault { component: process.name().to_owned(), fault });
                        }
                    }
                }
            }
            // etcd only changes the membership once its members have been connected for five seconds.
            page.enter("sleep 8");
        }
    }
    assert!(comparisons_with_leader > 3, "the storms have left nothing to compare");
}

#[test]
fn an_entry_has_its_true_outcome() {
    let mut page = Page::open(1, 3);
    let transaction = r#"printf 'value("color") = "green"\n\nput winner yes\n\nput loser yes\n\n' | etcdctl txn"#;

    page.enter(&format!("{transaction}; sleep 1"));
    assert_eq!(page.latest_entry(), "transaction to put loser: the comparison failed");
    page.enter(&format!("etcdctl --endpoints=$ENDPOINTS put color green; {transaction}; sleep 1"));
    assert_eq!(page.latest_entry(), "transaction to put winner: committed");

    page.enter("etcdctl user add root:a; etcdctl user add ann:b; etcdctl auth enable");
    page.enter("etcdctl --user ann:b put color red; sleep 1");
    assert_eq!(page.latest_entry(), "put color red: refused: permission denied");
}

#[test]
fn a_server_that_you_start_is_a_cluster_of_its_own() {
    let mut page = Page::open(1, 3);
    page.enter(
        "etcd --listen-client-urls http://127.0.0.1:6379 --advertise-client-urls http://127.0.0.1:6379 \
         --listen-peer-urls http://127.0.0.1:6380 > /dev/null 2>&1 & sleep 3",
    );

    let all = Clusters::of(&page.members, &page.raft);
    let rules: Vec<String> = all.clusters.iter().map(picture::raft::rule).collect();
    assert_eq!(rules, ["A cluster of one member", "A write needs 2 of 3 members"]);
}

#[test]
fn only_new_sessions_have_the_variables_of_the_tutorials() {
    let line = "echo \"[$ENDPOINTS]\"";
    assert!(Page::open(1, 3).enter(line).contains("[127.0.0.1:2379,127.0.0.1:22379,127.0.0.1:32379]"));

    assert!(Page::of(Session::fresh(1, Setup::default())).enter(line).contains("[]"));
}

/// The writes at each caption of a story, as the picture describes them when you go back to it.
fn writes_at_captions(story: EtcdStory) -> Vec<String> {
    let theater = &Headless::new(Page::open(1, 3), EtcdRelease::CURRENT);
    theater.world.borrow_mut().send(ToWorld::Timeline(TimelineRequest::Watch));
    page::store::memory::run(Director::new(theater).run(Some(Breakage::Etcd(story))));

    let page = &mut *theater.world.borrow_mut();
    let describe = |moment: Option<u64>| {
        page.send(ToWorld::Timeline(TimelineRequest::LookAt(moment)));
        page.tick();

        let cluster = &Clusters::of(&page.members, &page.raft).clusters[0];
        let writes = logs::entries(cluster, 1).into_iter().filter(|entry| entry.words.starts_with("put"));
        writes.map(|entry| format!("{}: {}", entry.words, entry.verdict(cluster))).collect::<Vec<_>>().join(", ")
    };
    theater.card().captions.iter().map(|caption| caption.moment).map(describe).collect()
}

#[test]
fn a_write_stops_at_each_copy() {
    let stops = ["on no disk yet", "on 1 of 3 disks", "on 2 of 3 disks", "committed"];
    assert_eq!(writes_at_captions(EtcdStory::Write)[..4], stops.map(|stop| format!("put color blue: {stop}")));
}

#[test]
fn a_split_discards_the_write_to_the_old_leader() {
    let expected = [
        "",
        "put color red: on 1 of 3 disks",
        "put color red: conflicts with the leader",
        "put color yellow: committed, put color red: conflicts with the leader",
        "put color yellow: committed, put color red: discarded",
    ];
    assert_eq!(writes_at_captions(EtcdStory::Split), expected);
}
