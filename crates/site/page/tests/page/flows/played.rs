//! A learner gets stuck halfway through our own exercises.

use super::ready;
use crate::worker::{Worker, output};
use lesson::{Move, folder::Content, incident::Ticket};
use page::exercise::{HintOffer, Ladder};
use page::{incident, lab};
use protocol::{ClockControl, Fault, FromWorld, Input, Session, ToWorld, Verdict};
use std::{path::Path, sync::LazyLock};

pub static CONTENT: LazyLock<Content> = LazyLock::new(|| {
    lesson::folder::read(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../content")).expect("the content is valid")
});

/// A world, and the session that leads to it.
pub struct Cluster {
    worker: Worker,
    session: Session,
}

impl Cluster {
    pub fn open(session: Session) -> Self {
        let mut worker = Worker::open(session.clone());
        worker.until(|message| matches!(message, FromWorld::Ready));
        worker.send(ToWorld::Clock(ClockControl::Speed(10_000)));
        worker.tick();
        Self { worker, session }
    }

    fn enter(&mut self, commands: &str) -> String {
        let messages = self.worker.enter(&format!("{{ {commands}\n}}"));
        self.session.log.extend(messages.iter().filter_map(|message| match message {
            FromWorld::Logged(logged) => Some(logged.clone()),
            _ => None,
        }));
        output(&messages)
    }

    pub fn check(&mut self, script: String) -> Verdict {
        self.worker.send(ToWorld::Check { id: 1, script });
        let verdict = |message| if let FromWorld::Verdict { verdict, .. } = message { Some(verdict) } else { None };
        self.worker.tick().into_iter().find_map(verdict).expect("all code is loaded, so a check ends at once")
    }
}

struct LabPage {
    file: lesson::Lab,
    lab: lab::Lab,
    cluster: Cluster,
}

impl LabPage {
    fn start(slug: &str) -> Self {
        let file = CONTENT.labs.iter().find(|(_, lab)| lab.slug == slug).unwrap().1.drawn(None);
        let ladder = |group: &lesson::HintGroup| Ladder {
            items: group.items.clone(),
            length: group.hints.len(),
            ends_with_commands: false,
        };
        let loaded = lab::Event::Loaded { item_count: file.items(), ladders: file.hints.iter().map(ladder).collect() };

        let cluster = Cluster::open(Session::of_lab(1, file.lab_setup.clone()));
        let mut page = Self { lab: lab::Lab::new(slug.into(), &ready(slug)), file, cluster };
        page.send(loaded);
        page
    }

    /// Carries out the effects without a pause, and returns what the console has printed.
    fn send(&mut self, event: lab::Event) -> String {
        let effects = self.lab.handle(event, &ready(&self.file.slug), 0);
        let carry_out = |effect| match effect {
            lab::Effect::SetTimer(_) => self.send(lab::Event::Timer),
            lab::Effect::Check => {
                let verdict = self.cluster.check(self.file.check.clone());
                self.send(lab::Event::Judged { verdict, log: self.cluster.session.log.clone() })
            }
            lab::Effect::AskWhy(group) => self.cluster.enter(self.file.hints[group.unwrap()].why.as_ref().unwrap()),
            lab::Effect::Undo(page::cluster::Deed { input, .. }) => {
                let mut earlier = self.cluster.session.clone();
                earlier.cut(input, earlier.log[input].at);
                self.cluster = Cluster::open(earlier);
                self.send(lab::Event::ClusterChanged)
            }
            _ => String::new(),
        };
        effects.into_iter().map(carry_out).collect()
    }

    fn enter(&mut self, commands: &str) {
        self.cluster.enter(commands);
        self.send(lab::Event::ClusterChanged);
    }

    /// The last hint of a group.
    fn commands(&self, group: usize) -> String {
        let [Move::Commands(text)] = &self.file.hints[group].commands[..] else { panic!("it presses a button") };
        text.clone()
    }
}

#[test]
fn with_a_wrong_unit_the_hint_and_why_are_about_the_unit() {
    let mut page = LabPage::start("scratch-etcd");
    page.enter(&page.commands(0));
    page.enter(&page.commands(1).replace("/usr/local/bin/etcd", "/opt/etcd"));

    page.send(lab::Event::Hint);
    assert_eq!(page.lab.hints().shown(), [0, 1, 0]);
    let answer = page.send(lab::Event::Why);
    assert!(answer.contains("/opt/etcd"), "{answer}");
}

#[test]
fn a_member_that_was_removed_too_early_comes_back() {
    let mut page = LabPage::start("slow-disk");
    page.enter("etcdctl member list");
    page.enter(&page.commands(1));
    page.enter("ls");
    let lab::Feedback::DeadEnd { way_back: Some(way_back), .. } = page.lab.feedback() else { panic!("{:?}", page.lab) };
    assert!(way_back.label.contains("member remove"));

    page.send(lab::Event::Undo);
    assert_eq!(page.lab.hint_offer(), HintOffer::First);
    page.enter(&page.commands(0));
    page.enter(&page.commands(1));
    assert!(page.lab.is_solved());
}

#[test]
fn a_cluster_that_does_not_answer_is_no_dead_end() {
    let mut page = LabPage::start("compaction");
    for component in ["etcd-0", "etcd-1"].map(str::to_owned) {
        page.cluster.worker.send(ToWorld::Input(Input::Fault { component, fault: Fault::Kill }));
    }
    page.enter("sleep 3");
    page.send(lab::Event::Check);
    assert!(matches!(page.lab.feedback(), lab::Feedback::NotYet(_)), "{:?}", page.lab);
    assert!(!page.lab.hints().marks()[1]);
}

#[test]
fn the_hints_of_an_incident_follow_its_repair() {
    let drawn = CONTENT.incidents.draw(Ticket::new(2, 1).of_shape("etcd")).unwrap();
    let snapshot = ready(&drawn.ticket.address());
    let mut cluster = Cluster::open(Session::of_lab(1, drawn.world()));
    let mut case = incident::Case::new(drawn.clone(), &CONTENT.incidents, &snapshot);

    for (fault, shown) in drawn.deepest_first().zip([[1, 0, 0], [0, 1, 0], [0, 0, 1]]) {
        let mut effects = case.handle(incident::Event::Hint, &snapshot, &[]);
        while let Some(incident::Effect::Check(script)) = effects.pop() {
            effects = case.handle(incident::Event::Judged(cluster.check(script)), &snapshot, &[]);
        }
        assert_eq!(case.hints().shown(), shown, "{}", fault.slug);
        cluster.enter(&drawn.fill(&fault.solution));
    }
}
