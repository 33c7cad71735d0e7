//! The picture of etcd's store against the servers, after random commands and in storms of faults.

use driver::Driver;
use picture::store::{Line, LineKind, Scene};
use protocol::objects::Packed;
use protocol::timeline::TimelineRequest;
use protocol::trial::{Outcome, Trial};
use protocol::{
    Fault, FromWorld, Input, Inside, KeysQuery, KeysView, PromptState, Session, Setup, Subscription, TerminalId,
    ToWorld, WatchView,
};

/// The wall time of one pump, in microseconds.
const TICK: u64 = 50_000;
const STEPS: usize = 60;
const KEYS: [&str; 6] = ["/a/1", "/a/2", "/b/1", "color", "job-name", "zone"];
const FAULTS: [[Fault; 2]; 3] =
    [[Fault::Kill, Fault::Restart], [Fault::CutOff, Fault::Reconnect], [Fault::Pause, Fault::Resume]];
const ENDPOINTS: &str = "export ETCDCTL_ENDPOINTS=127.0.0.1:2379,127.0.0.1:22379,127.0.0.1:32379";

/// The first terminal writes, the next two watch, and the last two want the lock `job`.
const WATCHERS: [u32; 2] = [1, 2];
const LOCKERS: [u32; 2] = [3, 4];
const TERMINALS: usize = 5;

/// A key as a server's response has it.
struct Stored {
    key: String,
    value: String,
    changed_at: i64,
    created_at: i64,
}

struct Visitor {
    driver: Driver,
    unread: Vec<FromWorld>,
    random: u64,
    view: KeysView,
    /// The servers' own list.
    watches: Vec<WatchView>,
    outcome: Option<Outcome>,
    /// What each terminal has printed since its last command.
    printed: [String; TERMINALS],
    /// The end of the range of each terminal's latest watch. No two watches have the same.
    watched_until: [String; TERMINALS],
    /// Whether there was a fault during each terminal's latest command.
    has_seen_fault: [bool; TERMINALS],
    /// The faults that end the present ones.
    repairs: Vec<Input>,
}

/// How often there was something to compare.
#[derive(Debug, Default)]
struct Counts {
    keys: usize,
    watchers: usize,
    holders: usize,
}

impl Visitor {
    fn open(seed: u64) -> Self {
        let mut unread = Vec::new();
        let mut visitor = Self {
            driver: Driver::open(Session::fresh(seed, Setup::default()), &machine::maker(), None, &mut unread),
            unread,
            outcome: None,
            random: seed,
            view: KeysView::default(),
            watches: Vec::new(),
            printed: Default::default(),
            watched_until: Default::default(),
            has_seen_fault: [false; TERMINALS],
            repairs: Vec::new(),
        };
        visitor.pass(40);
        visitor.send(ToWorld::Subscribe(Subscription::Keys(KeysQuery::default())));

        for terminal in 0..TERMINALS as u32 {
            visitor.send(ToWorld::Input(Input::OpenTerminal { terminal: TerminalId(terminal) }));
            visitor.submit(terminal, ENDPOINTS);
        }
        visitor.pass(40);
        visitor
    }

    fn below(&mut self, limit: usize) -> usize {
        self.random = fnv1a::Fnv64::of(&self.random.to_le_bytes());
        (self.random >> 32) as usize % limit
    }

    fn submit(&mut self, terminal: u32, text: &str) {
        self.printed[terminal as usize].clear();
        self.has_seen_fault[terminal as usize] = !self.repairs.is_empty();
        self.send(ToWorld::Input(Input::Submit { terminal: TerminalId(terminal), text: text.to_owned() }));
    }

    fn is_running(&self, terminal: u32) -> bool {
        let prompts = self.driver.world().prompts();
        prompts.iter().any(|prompt| prompt.terminal == TerminalId(terminal) && prompt.state == PromptState::Running)
    }

    fn send(&mut self, message: ToWorld) {
        self.driver.handle(message, &mut self.unread);
    }

    fn pass(&mut self, ticks: usize) {
        for _ in 0..ticks {
            self.driver.pump(TICK, &mut || true, &mut self.unread);
            self.hear();
        }
    }

    fn hear(&mut self) {
        for message in std::mem::take(&mut self.unread) {
            match message {
                FromWorld::Inside(Inside::Keys(view)) => self.view = view.open().unwrap(),
                FromWorld::Inside(Inside::Watches(watches)) => self.watches = watches,
                FromWorld::Trial(outcome) => self.outcome = outcome.open(),
                FromWorld::Frame(frame) => {
                    frame.console.iter().for_each(|chunk| self.printed[chunk.terminal.0 as usize] += &chunk.text);
                }
                _ => {}
            }
        }
    }

    fn act(&mut self, step: usize) {
        let terminal = self.below(TERMINALS + 3).saturating_sub(3) as u32;
        let key = KEYS[self.below(KEYS.len())];
        if self.is_running(terminal) {
            return self.send(ToWorld::Input(Input::Interrupt { terminal: TerminalId(terminal) }));
        }

        let line = match (terminal, self.below(8)) {
            _ if LOCKERS.contains(&terminal) => "etcdctl lock job".to_owned(),
            _ if WATCHERS.contains(&terminal) => {
                self.watched_until[terminal as usize] = format!("d{step}");
                format!("etcdctl watch /a/ d{step}")
            }
            (_, 0) => format!("etcdctl del {key}"),
            (_, 1) => "etcdctl del /a/ --prefix".to_owned(),
            (_, 2) => format!("etcdctl put {key} v{step} --lease $(etcdctl lease grant 3 | cut -d' ' -f2)"),
            (_, 3) => {
                format!("printf 'version(\"{key}\") > \"1\"\\n\\ndel {key}\\n\\nput {key} v{step}\\n\\n' | etcdctl txn")
            }
            (_, 4) => format!("etcdctl compaction {}", self.view.revision),
            (_, 5) => format!("etcdctl get {key} --from-key"),
            _ => format!("etcdctl put {key} v{step}"),
        };
        self.submit(terminal, &line);
    }

    fn break_or_repair(&mut self) {
        if self.below(3) < self.repairs.len() {
            let repair = self.repairs.remove(0);
            return self.send(ToWorld::Input(repair));
        }

        let component = format!("etcd-{}", self.below(3));
        let [fault, repair] =
            FAULTS[self.below(FAULTS.len())].map(|fault| Input::Fault { component: component.clone(), fault });
        self.send(ToWorld::Input(fault));
        self.repairs.push(repair);
        self.has_seen_fault = [true; TERMINALS];
    }

    /// Asks a member, in a fork, for its keys at a revision. `None` if it does not answer.
    fn read(&mut self, member: &str, revision: i64) -> Option<Vec<Stored>> {
        let (port, _) = Setup::etcd_ports(member.strip_prefix("etcd-")?.parse().ok()?);
        let script = format!(
            "set -o pipefail; etcdctl --endpoints 127.0.0.1:{port} --command-timeout 100ms get '' --prefix --rev {revision} \
             --consistency s -w json | jq -r '.kvs[]? | [(.key, .value // \"\" | @base64d), \
             (.mod_revision, .create_revision | tostring)] | join(\",\")'"
        );
        self.send(ToWorld::Trial(Packed::of(&Trial { line: None, scripts: vec![script] })));
        self.pass(1);
        let mut outcome = self.outcome.take().expect("a trial ends at once");

        let stored = |line: &str| {
            let [key, value, changed_at, created_at] = line.split(',').collect::<Vec<_>>()[..] else {
                panic!("{line}")
            };
            let [changed_at, created_at] = [changed_at, created_at].map(|number| number.parse().unwrap());
            Stored { key: key.to_owned(), value: value.to_owned(), changed_at, created_at }
        };
        outcome
            .verdicts
            .pop()
            .filter(|verdict| verdict.reached)
            .map(|verdict| verdict.says.lines().map(stored).collect())
    }

    fn compare(&mut self, counts: &mut Counts) {
        let KeysView { member, revision, running: true, .. } = self.view.clone() else { return };
        let scene = Scene::new(&self.view, &[], 0);
        self.compare_watchers(&scene, counts);

        let printed = self.printed.clone();
        let Some(stored) = self.read(&member, revision) else { return };
        let drawn = scene.lines.iter().filter_map(|line| match &line.kind {
            LineKind::Key(key) => Some((text(&line.key), key.value.as_str(), key.revision)),
            _ => None,
        });
        let expected = stored.iter().map(|pair| (pair.key.as_str(), pair.value.as_str(), pair.changed_at));
        assert_eq!(Vec::from_iter(drawn), Vec::from_iter(expected), "{scene:#?}");
        counts.keys += stored.len();

        let mut absent = scene.lines.iter().filter(|line| matches!(line.kind, LineKind::Absent { .. }));
        assert!(absent.all(|line| stored.iter().all(|pair| pair.key != text(&line.key))), "{scene:#?}");
        compare_lock(&scene, &stored, &printed, counts);
    }

    fn compare_watchers(&self, scene: &Scene, counts: &mut Counts) {
        let is_of_watcher =
            |mark: &&str| WATCHERS.iter().any(|terminal| mark.starts_with(&format!("Terminal {} ", terminal + 1)));
        let mut drawn: Vec<&str> = scene.lines.iter().flat_map(marks).filter(is_of_watcher).collect();
        drawn.sort_unstable();

        let mut expected = Vec::new();
        for terminal in WATCHERS.into_iter().filter(|terminal| self.is_running(*terminal)) {
            let end = &self.watched_until[terminal as usize];
            let mark = format!("Terminal {} watches from `/a/` to before `{end}`", terminal + 1);
            let is_served = self.watches.iter().any(|watch| watch.keys == format!("from /a/ to before {end}"));

            // After a fault, a server can keep a watch that its client has given up. The picture leaves that out.
            let may_be_stale = self.has_seen_fault[terminal as usize] && !drawn.contains(&mark.as_str());
            if is_served && !may_be_stale {
                expected.push(mark);
            }
        }
        assert_eq!(drawn, expected, "{scene:#?}");
        counts.watchers += drawn.len();
    }
}

/// The oldest key holds the lock, and its client has printed it.
fn compare_lock(scene: &Scene, stored: &[Stored], printed: &[String], counts: &mut Counts) {
    let mut queue: Vec<&Stored> = stored.iter().filter(|pair| pair.key.starts_with("job/")).collect();
    queue.sort_by_key(|pair| pair.created_at);
    let with_mark = |end: &str| {
        let lines = scene.lines.iter().filter(|line| marks(line).any(|mark| mark.ends_with(end)));
        lines.map(|line| text(&line.key)).collect::<Vec<_>>()
    };

    assert_eq!(with_mark(" holds the lock"), Vec::from_iter(queue.first().map(|pair| &pair.key)), "{scene:#?}");
    assert_eq!(with_mark(" waits").len(), queue.len().saturating_sub(1), "{scene:#?}");
    for (terminal, printed) in printed.iter().enumerate().filter(|(terminal, _)| LOCKERS.contains(&(*terminal as u32)))
    {
        if let Some(oldest) = queue.first().filter(|oldest| printed.lines().any(|line| line == oldest.key)) {
            assert_eq!(with_mark(&format!("Terminal {} holds the lock", terminal + 1)), [&oldest.key], "{scene:#?}");
            counts.holders += 1;
        }
    }
}

fn text(key: &[u8]) -> &str {
    std::str::from_utf8(key).unwrap()
}

fn marks(line: &Line) -> impl Iterator<Item = &str> {
    line.marks.iter().map(|mark| mark.text.as_str())
}

fn play(has_faults: bool) {
    let mut counts = Counts::default();
    for seed in sample::seeds(4) {
        let mut visitor = Visitor::open(seed);
        for step in 0..STEPS {
            if has_faults && visitor.below(4) == 0 {
                visitor.break_or_repair();
            }
            visitor.act(step);

            let ticks = 1 + visitor.below(20);
            visitor.pass(ticks);
            visitor.compare(&mut counts);
        }
    }
    println!("{counts:?}");
    assert!(counts.keys > 0 && counts.watchers > 0 && counts.holders > 0, "{counts:?}");
}

#[test]
fn the_picture_agrees_with_the_servers_after_random_commands() {
    play(false);
}

#[test]
fn the_picture_agrees_with_the_servers_in_storms() {
    play(true);
}

#[test]
fn the_sentence_follows_the_requests_and_not_the_command_line() {
    let login = "etcdctl role add reader; etcdctl role grant-permission reader read color; etcdctl user add ann:a; \
                 etcdctl user grant-role ann reader; etcdctl user add root:r; etcdctl user grant-role root root; etcdctl auth enable";
    let mut visitor = Visitor::open(1);

    for (line, expected) in [
        ("p() { etcdctl put $1 $2; }; p color green", "You stored `green` under `color`"),
        ("echo blue | etcdctl put color", "`blue\\n` under `color` It replaces `green`, and makes revision 3."),
        ("etcdctl get color --rev 2", "You read `color` at revision 2, and got `green`"),
        ("ls; echo etcdctl del color", "You read `color` at revision 2"),
        ("printf 'value(\"color\") = \"red\"\\n\\nput a 1\\n\\nput b 2\\n\\n' | etcdctl txn", "took its second branch"),
        ("etcdctl compaction 3", "That dropped 1 old version"),
        ("etcdctl get color --rev 2", "A compaction has dropped the history before revision 3."),
        ("etcdctl endpoint health", "You checked the health of all 3 members"),
        ("etcdctl lock job true", "Terminal 1 has left the lock `job`"),
        ("unset ETCDCTL_ENDPOINTS; etcdctl snapshot save s.db", "You saved a snapshot of the store as `s.db`"),
        ("etcdutl snapshot restore s.db --data-dir new", "You restored the snapshot `s.db` into `new`"),
        ("etcdctl frobnicate", "no request reached etcd"),
        ("curl -s localhost:2379/v3/kv/put -d '{\"key\":\"YQ==\"}'", "wrote `a`"),
        (login, "You turned on authentication"),
        ("etcdctl --user ann:a put color red", "The user `ann` has no role that may write `color`."),
    ] {
        visitor.submit(0, line);
        visitor.pass(40);

        let scene = Scene::new(&visitor.view, &[], 0);
        let said = format!("{} {}", scene.title, scene.details.join(" "));
        assert!(said.contains(expected), "{}\n{said}", visitor.printed[0]);
    }
}

#[test]
fn looking_back_tells_the_command_of_that_time() {
    let mut visitor = Visitor::open(1);
    visitor.send(ToWorld::Timeline(TimelineRequest::Watch));

    let mut times = Vec::new();
    for line in ["etcdctl put color green", "etcdctl get color", "etcdctl lease grant 60", "etcdctl del color"] {
        visitor.submit(0, line);
        visitor.pass(40);
        times.push(visitor.driver.world().now() - TICK);
    }

    // A moment has no leases, so it cannot tell of the third command.
    let titles = ["You stored `green` under `color`", "You read `color`, and got `green`", "Revision 2 wrote `color`"];
    for (at, expected) in times.into_iter().zip(titles) {
        visitor.send(ToWorld::Timeline(TimelineRequest::LookAt(Some(at))));
        visitor.pass(4);
        assert_eq!(Scene::new(&visitor.view, &[], 0).title, expected);
    }
}
