//! Tries what `why` states about a fault: the command below each statement runs in a fork, and has to show the same.
//! `statements.txt` says what that means for each kind of statement.

use crate::stories::open;
use calendar::micros::SECOND;
use page::breakage::{Breakage, Director, ETCD_STORIES, FRONT_STORIES};
use page::store::memory::run;
use protocol::decisions::COMPONENTS;
use protocol::{Fault, Input, Nodes, Setup, Subscription};
use regex_lite::Regex;
use sim::Random;
use world::World;

/// The buttons of a process, and the further ones of an etcd member.
const OF_PROCESS: [Fault; 4] = [Fault::Stop, Fault::Kill, Fault::Pause, Fault::CutOff];
const OF_MEMBER: [Fault; 4] = [Fault::CutOutgoing, Fault::CutIncoming, Fault::SlowDisk, Fault::StopClock];
/// How long a fault stands before the next one or the question, in seconds.
const DELAYS: [u64; 4] = [3, 20, 70, 130];
/// How often a command runs, a second apart, if only some of its runs have to show the symptom.
const ATTEMPTS: usize = 12;

/// The faults that you can type into the cluster of the front page.
const OF_KUBERNETES: [&str; 9] = [
    "kubectl set image deployment/web '*=nginx:gone'",
    "kubectl scale deployment web --replicas=0",
    "kubectl set selector service website app=other",
    "kubectl set resources deployment web --requests=cpu=64",
    "kubectl scale deployment coredns -n kube-system --replicas=0",
    "kubectl delete pods -n kube-system -l k8s-app=kube-dns --wait=false",
    "kubectl create deployment quitter --image=busybox -- false",
    "kubectl taint node worker1 repairs=roof:NoExecute",
    "kubectl cordon worker2",
];

const ROOT_PASSWORD: &str = "anchor";
/// Turns authentication on, with a user who may only read `forecast/`.
const AUTHENTICATION: &str = "etcdctl put forecast/monday rain; etcdctl del forecast/monday; \
    etcdctl user add root:anchor; etcdctl user add gull:fish; etcdctl role add weather; \
    etcdctl role grant-permission weather read forecast/ --prefix; etcdctl user grant-role gull weather; \
    etcdctl auth enable";
/// The mistakes that you can make then.
const OF_USERS: [&str; 6] = [
    "etcdctl --user gull:fish put forecast/monday sun",
    "export ETCDCTL_USER=gull:fish; etcdctl get secret",
    "etcdctl --user gull:crab get forecast/monday",
    "etcdctl --user tern:fish get forecast/monday",
    "etcdctl --user gull:fish get forecast/monday",
    r#"printf '%s\n' 'create("forecast/monday") > "0"' '' '' '' | etcdctl --user gull:fish txn"#,
];

/// A sentence of `why`, and the command below it.
struct Statement {
    text: String,
    command: String,
}

/// A line of `statements.txt`.
struct Rule {
    statement: Regex,
    /// The words after `=>`.
    expectation: String,
}

/// What the statements so far have come to.
#[derive(Default)]
struct Tally {
    faults: usize,
    tried: usize,
    refuted: Vec<String>,
}

fn rules() -> Vec<Rule> {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/diagram/statements.txt");
    let text = std::fs::read_to_string(path).expect("it is there");
    let lines = text.lines().filter(|line| !line.starts_with('#')).filter_map(|line| line.split_once(" => "));
    let rule = |(statement, expectation): (&str, &str)| Rule {
        statement: Regex::new(statement).expect("it is a pattern"),
        expectation: expectation.to_owned(),
    };
    lines.map(rule).collect()
}

/// Runs a line, and returns what it has printed, followed by its exit code.
fn output_of(world: &mut World, line: &str) -> String {
    let job = world.begin(line);
    world.run_while(world.now() + 90 * SECOND, &mut || job.code().is_none());
    let printed = String::from_utf8_lossy(&[job.stdout(), job.stderr()].concat()).into_owned();
    format!("{printed}\nexit {}", job.code().map_or("never".to_owned(), |code| code.to_string()))
}

fn statements(answer: &str) -> Vec<Statement> {
    let lines: Vec<&str> = answer.lines().map(str::trim).collect();
    let statement = |pair: &[&str]| {
        let command = pair[1].strip_prefix("$ ")?.to_owned();
        Some(Statement { text: pair[0].split_once(". ")?.1.to_owned(), command })
    };
    lines.windows(2).filter_map(statement).collect()
}

/// Runs the command of a statement in a fork. The error says why that does not bear it out.
fn try_statement(world: &World, rules: &[Rule], Statement { text, command }: &Statement) -> Result<(), String> {
    let mut expectation = None;
    for rule in rules {
        if let Some(words) = rule.statement.captures(text) {
            words.expand(&rule.expectation, expectation.insert(String::new()));
            break;
        }
    }

    // The command asks for the password, and with `--cluster` twice.
    let logs_in = command.contains("--user root") || command.contains("ETCDCTL_USER=root");
    let line = if logs_in { format!("yes {ROOT_PASSWORD} | {command}") } else { command.clone() };
    let fork = &mut world.fork();
    let mut output = output_of(fork, &line);
    let Some(expectation) = expectation else { return Err(format!("no rule for this statement\n{output}")) };

    let (attempts, patterns) = expectation.strip_prefix("sometimes ").map_or((1, &*expectation), |it| (ATTEMPTS, it));
    let fits = |output: &str| {
        let has = |pattern: &str| Regex::new(&format!("(?m){pattern}")).expect("it is a pattern").is_match(output);
        patterns.split(" && ").all(|pattern| pattern.strip_prefix('!').map_or_else(|| has(pattern), |it| !has(it)))
    };
    for _ in 1..attempts {
        if !fits(&output) {
            fork.run_until(fork.now() + SECOND);
            output = output_of(fork, &line);
        }
    }
    if fits(&output) { Ok(()) } else { Err(format!("expected {expectation}\n{output}")) }
}

impl Tally {
    /// Asks `why` about a fault, and tries each of its statements.
    fn add(&mut self, fault: &str, mut world: World, rules: &[Rule]) {
        self.faults += 1;
        for statement in statements(&output_of(&mut world, "why")) {
            self.tried += 1;
            if let Err(reason) = try_statement(&world, rules, &statement) {
                self.refuted.push(format!("== {fault}\n{}\n$ {}\n{reason}", statement.text, statement.command));
            }
        }
    }

    fn check(self) {
        let Self { faults, tried, refuted } = self;
        println!("{faults} faults, {tried} statements, {} refuted", refuted.len());
        assert!(tried > faults, "why offers hardly any command");
        assert!(refuted.is_empty(), "{}", refuted.join("\n"));
    }
}

fn world_of(setup: Setup) -> World {
    let mut world = open(setup, Subscription::Nothing).world.borrow().driver.world().fork();
    world.run_until(world.now() + 10 * SECOND);
    world
}

/// Something that breaks a world.
#[derive(Debug)]
enum Damage {
    Press(Input),
    Line(&'static str),
}

fn presses(component: &str, faults: &[Fault]) -> Vec<Damage> {
    faults.iter().map(|fault| Damage::Press(Input::Fault { component: component.to_owned(), fault: *fault })).collect()
}

fn damages_of_members(world: &World) -> Vec<Damage> {
    let names: Vec<String> = world.members().into_iter().map(|member| member.name).collect();
    let mut all = Vec::new();
    for (position, name) in names.iter().enumerate() {
        all.extend(presses(name, &[OF_PROCESS, OF_MEMBER].concat()));
        for other in &names[position + 1..] {
            all.push(Damage::Press(Input::Link { one: name.clone(), other: other.clone(), is_cut: true }));
        }
    }
    all
}

fn damages_of_kubernetes(world: &World) -> Vec<Damage> {
    let mut all = damages_of_members(world);
    for node in (0..Nodes::FEW.count()).map(|index| Nodes::FEW.name(index)) {
        // The console is on the control plane node, so that has to keep its power.
        if !Nodes::is_control_plane(&node) {
            all.extend(presses(&format!("node {node}"), &[Fault::Stop]));
        }
        for program in ["kubelet", "container runtime", "kube-proxy"] {
            all.extend(presses(&format!("{program} {node}"), &OF_PROCESS));
        }
    }
    for program in ["kube-apiserver", "kube-scheduler", "kube-controller-manager"] {
        all.extend(presses(program, &OF_PROCESS));
    }
    all.extend(OF_KUBERNETES.map(Damage::Line));
    all
}

/// Tries `count` faults, or one in seven of them in the usual tests. Each begins with the next of the `damages`, so
/// that all get their turn, and every other one adds a random second.
fn try_damages(origin: &World, damages: &[Damage], count: usize) {
    let (rules, mut tally) = (rules(), Tally::default());
    for number in (0..count).filter(|number| sample::is_all() || number % 7 == 3) {
        let mut random = Random::new(number as u64);
        let mut pick = |count: usize| random.below(count as u64) as usize;
        let mut chosen = vec![&damages[number % damages.len()]];
        if pick(2) == 0 {
            chosen.push(&damages[pick(damages.len())]);
        }

        let (mut world, mut title) = (origin.fork(), format!("fault {number}:"));
        for damage in chosen {
            match damage {
                Damage::Press(input) => world.apply(input),
                Damage::Line(line) => drop(output_of(&mut world, line)),
            }
            let delay = DELAYS[pick(DELAYS.len())];
            world.run_until(world.now() + delay * SECOND);
            title += &format!(" {damage:?}, {delay} s;");
        }
        tally.add(&title, world, &rules);
    }
    tally.check();
}

#[test]
fn about_random_faults_of_kubernetes() {
    let world = world_of(Setup::Serving(Nodes::FEW));
    try_damages(&world, &damages_of_kubernetes(&world), 134);
}

#[test]
fn about_random_faults_of_etcd() {
    let world = world_of(Setup::default());
    try_damages(&world, &damages_of_members(&world), 42);
}

#[test]
fn with_authentication() {
    let mut world = world_of(Setup::default());
    output_of(&mut world, AUTHENTICATION);
    let mut damages = Vec::from(OF_USERS.map(Damage::Line));
    damages.extend(presses("etcd-0", &[Fault::Kill, Fault::SlowDisk]));
    try_damages(&world, &damages, 24);
}

#[test]
fn about_the_stories() {
    let outages = COMPONENTS.map(|(component, _)| Breakage::Without(component));
    let buttons = FRONT_STORIES.into_iter().chain(ETCD_STORIES).map(|(_, story)| story);
    let (rules, mut tally) = (rules(), Tally::default());

    for story in buttons.chain(outages) {
        let setup = if matches!(story, Breakage::Etcd(_)) { Setup::default() } else { Setup::Serving(Nodes::FEW) };
        let page = &open(setup, Subscription::Nothing);
        run(Director::new(page).run(Some(story)));
        tally.add(story.title(), page.world.borrow().driver.world().fork(), &rules);
    }
    tally.check();
}
