//! What the first visits do, stage by stage. `tests/browser/first-visits.mjs` measures the same visits in a browser.

use anyhow::{Context, Error, Result};
use calendar::micros::SECOND;
use lesson::drill::{Deck, Staging};
use lesson::folder::Content;
use lesson::spotlight::Spotlight;
use page::kept::lab::Goal;
use protocol::comparison::{Request, Solution};
use protocol::decisions::{COMPONENTS, Target};
use protocol::objects::Packed;
use protocol::proof::Action;
use protocol::timeline::{NAMESPACE, SERVICE, SKIP_LIMIT, TimelineRequest};
use protocol::{
    ClockControl, EtcdRelease, Fault, Input, KeysQuery, LabSetup, Nodes, Part, Role, Session, Setup, Subscription,
    ToWorld, capture, help,
};

use super::Stage;
use super::trial::{TERMINAL, Worker};

/// Some code, such as that for a conflict between two writes, only runs with some seeds.
const FIRST_SEEDS: u64 = 45;
const ESSAY_SEEDS: u64 = 12;
const LATER_SEEDS: u64 = 3;
/// Long enough for the periodic work of an idle cluster, in milliseconds.
const IDLE_TIME: u64 = 10_000;

/// The notes whose worlds stand for all lessons. A site with other content may lack them.
const NOTES: [&str; 2] = ["pods", "etcdctl"];
const FIRST_STEPS: usize = 1;
const ESSAY: &str = "how-kubernetes-works";
/// The steps of its first chapter.
const ESSAY_STEPS: usize = 4;
const LAB: &str = "first-pod";

/// What the front page suggests, and the obvious next line. Both need the alias.
const GREETING: [&str; 2] = ["etcdctl put greeting \"Hello, etcd\"", "etcdctl get greeting"];

/// Which of the two modules runs the world.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Cluster {
    Etcd,
    Kubernetes,
}

/// When the machine's module arrives. That depends on the visitor's line, and each order calls other code.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Arrival {
    AfterCommands,
    BeforeCommands,
    DuringPreparation,
}

impl Cluster {
    /// Makes the visits whose code belongs to a stage.
    pub fn visit(self, stage: Stage, worker: &mut Worker, content: &Content) -> Result<()> {
        match (stage, self) {
            (Stage::First, _) => (1..=FIRST_SEEDS).try_for_each(|seed| self.first_answer(worker, seed)),
            (Stage::Essay, Self::Kubernetes) => (1..=ESSAY_SEEDS).try_for_each(|seed| essay(worker, content, seed)),
            (Stage::Common, Self::Etcd) => (1..=LATER_SEEDS).try_for_each(|seed| etcd_playground(worker, seed)),
            (Stage::Common, Self::Kubernetes) => (1..=LATER_SEEDS).try_for_each(|seed| {
                front_page(worker, seed)?;
                store_beside_diagram(worker, seed)
            }),
            (Stage::Lessons, _) => (1..=LATER_SEEDS).try_for_each(|seed| self.lessons(worker, content, seed)),
            (Stage::Essay, Self::Etcd) | (Stage::Rest, _) => Ok(()),
        }
    }

    fn session(self, seed: u64) -> Session {
        let setup = if self == Self::Etcd { Setup::default() } else { Setup::Serving(Nodes::FEW) };
        let session = Session::fresh(seed, setup).with_alias_k().with_etcd_variables();
        session.with_etcd(Some(EtcdRelease::CURRENT)).with_alias_etcdctl()
    }

    fn first_commands(self) -> &'static [&'static str] {
        match self {
            Self::Etcd => &["etcdctl put key value", "etcdctl put /folder/key value", "etcdctl get key"],
            Self::Kubernetes => &["kubectl get nodes", "kubectl get pods -o wide", "kubectl get pods"],
        }
    }

    fn first_answer(self, worker: &mut Worker, seed: u64) -> Result<()> {
        let arrivals = [Arrival::AfterCommands, Arrival::BeforeCommands, Arrival::DuringPreparation];
        let arrival = arrivals[seed as usize % arrivals.len()];
        // There, a cluster of etcd has the diagram instead of the view of etcd.
        let is_beside_note = self == Self::Etcd && seed.is_multiple_of(2);

        worker.set_machine(false)?;
        worker.start(self.session(seed))?;
        if is_beside_note {
            worker.send(&show_diagram())?;
        } else if self == Self::Etcd {
            // `/etcd` shows the store before its members have a leader.
            worker.send(&ToWorld::Timeline(TimelineRequest::Watch))?;
            worker.send(&ToWorld::Subscribe(Subscription::Etcd(KeysQuery::default())))?;
        }
        worker.pass(200)?;
        worker.set_machine(arrival == Arrival::DuringPreparation)?;
        self.open_page(worker)?;
        if is_beside_note {
            worker.send(&show_diagram())?;
        }

        if arrival == Arrival::BeforeCommands {
            worker.pass(IDLE_TIME)?;
            worker.set_machine(true)?;
        }
        for command in self.first_commands() {
            worker.submit(command)?;
            worker.pass(1_000)?;
        }
        // The page asks for the disks after the first line, as soon as it has the code that stores them.
        worker.send(&ToWorld::Capture(capture::Request::Plain))?;

        worker.set_machine(true)?;
        let succeeded = vec![0; self.first_commands().len()];
        worker.wait_for("the first answer", |seen| seen.exit_codes == succeeded)?;
        if self == Self::Kubernetes {
            worker.run_all(&GREETING)?;
        }
        worker.pass(IDLE_TIME)
    }

    /// Sends what the page sends after it has started a world, and waits until that is ready.
    fn open_page(self, worker: &mut Worker) -> Result<()> {
        worker.send(&ToWorld::Subscribe(Subscription::Nothing))?;
        worker.send(&show_diagram())?;
        worker.send(&ToWorld::Hidden(false))?;
        worker.send(&ToWorld::Inspect(None))?;
        worker.wait_for("the world", |seen| seen.is_ready)?;

        if self == Self::Etcd {
            worker.send(&ToWorld::Subscribe(Subscription::Etcd(KeysQuery::default())))?;
        } else {
            worker.send(&show_diagram())?;
        }
        worker.send(&ToWorld::Help(Packed::of(&help::Request::Tips(true))))?;
        worker.send(&ToWorld::Timeline(TimelineRequest::Watch))?;
        worker.send(&ToWorld::Input(Input::Resize { terminal: TERMINAL, rows: 24, columns: 80 }))
    }

    fn lessons(self, worker: &mut Worker, content: &Content, seed: u64) -> Result<()> {
        let suits = |setup: &LabSetup| setup.kubernetes.is_some() == (self == Self::Kubernetes);

        for (_, note) in content.notes.iter().filter(|(_, note)| NOTES.contains(&note.slug.as_str())) {
            let Some(setup) = note.setup.clone().filter(suits) else { continue };
            worker.start(Session::of_lab(seed, setup).with_alias_k())?;
            if self == Self::Kubernetes {
                let insides = COMPONENTS.map(|(component, _)| Target::new(component));
                worker.send(&ToWorld::Insides(Packed::of(&insides.to_vec())))?;
            }
            self.open_page(worker)?;
            show_drawing(worker, &note.spotlight)?;

            do_steps(worker, note, FIRST_STEPS)?;
            if self == Self::Etcd {
                worker.run_all(self.first_commands())?;
            }
            review(worker, self.first_commands())?;
        }

        for (_, lab) in content.labs.iter().filter(|(_, lab)| lab.slug == LAB && suits(&lab.lab_setup)) {
            // The page adds the values and the goal to the session.
            let lab = lab.drawn(Some(seed));
            let mut setup = lab.lab_setup.clone();
            Goal { items: vec![lab.title.clone()], check: lab.check.clone() }.keep_in(&mut setup);
            worker.start(Session::of_lab(seed, setup).with_alias_k())?;
            self.open_page(worker)?;
            show_drawing(worker, &lab.spotlight())?;

            worker.run_all(self.first_commands())?;
            worker.send(&ToWorld::Check { id: 1, script: lab.check.clone() })?;
            worker.pass(IDLE_TIME)?;
        }

        match content.drills.decks.iter().find(|deck| suits(&deck.world)) {
            Some(deck) if self == Self::Etcd => first_drills(worker, content, deck, seed),
            _ => Ok(()),
        }
    }
}

fn essay(worker: &mut Worker, content: &Content, seed: u64) -> Result<()> {
    let Some((_, note)) = content.notes.iter().find(|(_, note)| note.slug == ESSAY) else { return Ok(()) };
    let Some(setup) = note.setup.clone() else { return Ok(()) };

    worker.set_machine(false)?;
    worker.start(Session::of_lab(seed, setup).with_alias_k())?;
    worker.send(&ToWorld::Timeline(TimelineRequest::Watch))?;
    worker.send(&show_diagram())?;
    worker.pass(200)?;
    worker.set_machine(true)?;
    Cluster::Kubernetes.open_page(worker)?;

    // "Do it for me" sets the clock.
    worker.send(&ToWorld::Clock(ClockControl::Speed(1_000)))?;
    worker.send(&ToWorld::Clock(ClockControl::Play))?;
    worker.pass(IDLE_TIME)?;
    do_steps(worker, note, ESSAY_STEPS)?;

    // The next chapter waits for this answer.
    let query = protocol::files::FileQuery::Own { submissions: vec![1], paths: Vec::new() };
    worker.send(&ToWorld::Files { id: 0, query: Packed::of(&query) })
}

/// Does and checks the first steps of a note.
fn do_steps(worker: &mut Worker, note: &lesson::Note, count: usize) -> Result<()> {
    for step in note.steps().into_iter().take(count) {
        // A check that fails calls other code.
        if let Some(script) = step.task.check.clone() {
            worker.send(&ToWorld::Check { id: 1, script })?;
            worker.pass(1_000)?;
        }
        for line in step.task.scripts().flat_map(str::lines) {
            worker.submit(line)?;
            worker.pass(IDLE_TIME / 2)?;
        }
        if let Some(script) = step.task.check.clone() {
            worker.send(&ToWorld::Check { id: 1, script })?;
            worker.pass(IDLE_TIME / 2)?;
        }
    }
    Ok(())
}

/// Asks all that the judge asks about an answer, with these commands as the solution.
fn review(worker: &mut Worker, commands: &[&str]) -> Result<()> {
    let check = "true".to_owned();
    let actions = commands.iter().map(|command| Action::Type((*command).to_owned())).collect();
    let solution = Solution { actions, check: Some(check.clone()), timeout: SECOND };

    worker.compare(&Request::Changes)?;
    worker.compare(&Request::CheckLater(check))?;
    worker.compare(&Request::Solve(solution))
}

/// What the page asks for while it shows the diagram, even before the world is ready.
fn show_diagram() -> ToWorld {
    let objects = page::cluster::diagram_query(&Spotlight::default());
    ToWorld::Subscribe(Subscription::Objects(objects))
}

/// What the page asks of a ready world, if a lesson has chosen a drawing as its picture.
fn show_drawing(worker: &mut Worker, spotlight: &Spotlight) -> Result<()> {
    let Some(query) = page::mechanism::query(spotlight) else { return Ok(()) };
    worker.send(&ToWorld::Mechanism(Packed::of(&query)))?;
    worker.pass(1_000)
}

fn first_drills(worker: &mut Worker, content: &Content, deck: &Deck, seed: u64) -> Result<()> {
    worker.start(Session::of_lab(seed, deck.world.clone()))?;
    worker.send(&ToWorld::Clock(ClockControl::Pause))?;
    worker.wait_for("the world of a drill", |seen| seen.is_ready)?;

    for drill in deck.drills.iter().take(3) {
        let staging = Staging::new(&content.drills, drill, seed).map_err(Error::msg)?;
        let outcome = worker.try_in_fork(&staging.trial())?;
        let question = staging.finish(&outcome).map_err(Error::msg)?;

        for line in drill.right.iter().take(1).chain(drill.wrong.iter().map(|mistake| &mistake.line)) {
            worker.try_in_fork(&question.trial(&question.fill(line)))?;
        }
    }
    Ok(())
}

/// Starts the cluster of the front page, with visitors on its website.
pub(super) fn open_front_page(worker: &mut Worker, seed: u64) -> Result<()> {
    worker.start(Cluster::Kubernetes.session(seed))?;
    Cluster::Kubernetes.open_page(worker)?;

    let traffic = Input::Traffic { namespace: NAMESPACE.into(), service: SERVICE.into(), is_on: true };
    worker.send(&ToWorld::Input(traffic))?;
    worker.pass(2_000)
}

/// The four buttons, and the commands that the README and the tour begin with.
fn front_page(worker: &mut Worker, seed: u64) -> Result<()> {
    open_front_page(worker, seed)?;
    begin_story(worker)?;

    worker.run_all(&["kubectl get pods --no-headers"])?;
    let pods = worker.seen.output.split_whitespace().filter(|word| word.starts_with("web-"));
    let pods: Vec<String> = pods.map(str::to_owned).collect();
    let pod = pods.first().context("the first cluster has no pod")?;
    kill_pod(worker, pods.get(1).context("the first cluster has only one pod")?)?;
    worker.run_all(&[&format!("kubectl describe pod {pod}"), &format!("kubectl delete pod {pod}")])?;
    skip(worker, 20)?;

    worker.run_all(&["kubectl scale deployment web --replicas=5", "kubectl describe deployment web"])?;
    worker.run_all(&["kubectl set image deployment/web *=nginx:no-such-tag"])?;
    skip(worker, 30)?;
    stop_at_caption(worker)?;

    let node = Part::Node("worker1".into());
    press(worker, &node, Fault::Stop)?;
    skip(worker, 60)?;
    stop_at_caption(worker)?;

    let member = worker.seen.members.first().context("the first cluster has no etcd")?.part();
    press(worker, &member, Fault::Stop)?;
    worker.run("kubectl get pods --request-timeout=2s")?;
    stop_at_caption(worker)?;
    skip(worker, 30)
}

/// The store that `etcdctl` opens on the front page.
fn store_beside_diagram(worker: &mut Worker, seed: u64) -> Result<()> {
    open_front_page(worker, seed)?;
    worker.run_all(&GREETING[..1])?;

    let objects = page::cluster::diagram_query(&Spotlight::default());
    worker.send(&ToWorld::Subscribe(Subscription::ObjectsAndKeys(objects, KeysQuery::default())))?;
    let later = ["type etcdctl", "etcdctl get / --prefix --keys-only", "kubectl create deployment shop --image=nginx"];
    for command in GREETING.into_iter().chain(later) {
        worker.pass(1_000)?;
        worker.run_all(&[command])?;
    }
    worker.pass(IDLE_TIME)
}

/// The stories of `/etcd`, up to the restore.
fn etcd_playground(worker: &mut Worker, seed: u64) -> Result<()> {
    worker.start(Cluster::Etcd.session(seed))?;
    Cluster::Etcd.open_page(worker)?;
    begin_story(worker)?;
    worker.run_all(&[
        "etcdctl put key one",
        "etcdctl put key two",
        "etcdctl get key --rev 2",
        "etcdctl member list",
    ])?;

    for (fault, repair) in [(Fault::Kill, Fault::Restart), (Fault::CutOff, Fault::Reconnect)] {
        let leader = worker.seen.members.iter().find(|member| member.role == Role::Leader);
        let leader = leader.context("etcd has no leader")?.part();

        press(worker, &leader, fault)?;
        skip(worker, 5)?;
        stop_at_caption(worker)?;
        worker.run("etcdctl put key three --command-timeout 2s")?;
        press(worker, &leader, repair)?;
        skip(worker, 10)?;
    }
    Ok(())
}

fn begin_story(worker: &mut Worker) -> Result<()> {
    worker.send(&ToWorld::Clock(ClockControl::Speed(1_000)))?;
    worker.send(&ToWorld::Clock(ClockControl::Play))?;
    worker.send(&ToWorld::Timeline(TimelineRequest::Survey(true)))?;
    worker.send(&ToWorld::Timeline(TimelineRequest::Linger(SECOND)))?;
    worker.pass(2_000)
}

/// Deletes a pod in slow motion, and stops every few milliseconds.
fn kill_pod(worker: &mut Worker, pod: &str) -> Result<()> {
    worker.send(&ToWorld::Clock(ClockControl::Speed(10)))?;
    worker.submit(&format!("kubectl delete pod {pod} --wait=false"))?;
    for _ in 0..6 {
        worker.pass(300)?;
        stop_at_caption(worker)?;
    }

    worker.send(&ToWorld::Clock(ClockControl::Speed(1_000)))?;
    worker.pass(2_000)
}

/// Holds the world and looks at that moment, as a story does until you press Next.
fn stop_at_caption(worker: &mut Worker) -> Result<()> {
    worker.send(&ToWorld::Timeline(TimelineRequest::Hold))?;
    worker.pass(200)?;

    let look = TimelineRequest::LookAt(Some(worker.seen.now));
    worker.send(&ToWorld::Timeline(look))?;
    worker.pass(400)?;
    worker.send(&ToWorld::Clock(ClockControl::Play))
}

fn press(worker: &mut Worker, part: &Part, fault: Fault) -> Result<()> {
    worker.send(&ToWorld::Input(Input::Fault { component: part.to_string(), fault }))
}

/// Hurries through this many seconds of the world, as a story does.
fn skip(worker: &mut Worker, seconds: u64) -> Result<()> {
    let end = worker.seen.now + seconds * SECOND;

    while worker.seen.now < end {
        let before = worker.seen.now;
        worker.send(&ToWorld::Timeline(TimelineRequest::Skip((end - before).min(SKIP_LIMIT))))?;
        worker.wait_for("a later time", |seen| seen.now > before)?;
    }
    Ok(())
}
