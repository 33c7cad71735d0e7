//! Compares each caption of the stories and of Follow with the picture that the page shows beside it.

use crate::drawing::Drawing;
use crate::stillness::Panes;
use driver::{Driver, KubernetesSupport};
use lesson::spotlight::Spotlight;
use page::breakage::headless::{Connection, Headless, TICK};
use page::breakage::{Breakage, Caption, Director, Effect, Ending, FIRST_SEED, Theater};
use page::cluster::{Scene, diagram_query};
use page::store::memory::run;
use picture::diagram::Sight;
use picture::element::{Node, el};
use picture::objects::look::Mark;
use picture::raft::{self, Overlay, members::Clusters};
use picture::store;
use protocol::timeline::TimelineRequest;
use protocol::{
    EtcdRelease, Flow, FromWorld, Inside, KeysQuery, KeysView, MemberView, Nodes, RaftView, Session, Setup, Story,
    Subscription, ToWorld,
};
use std::sync::LazyLock;

/// The pane of the Architecture page during a story, on a phone of 390×664.
const LOW_PHONE: (f32, f32) = (380.0, 340.0);
/// The smallest pane, in which the diagram scrolls.
const SMALLEST: (f32, f32) = (340.0, 254.0);

static FACTS: LazyLock<String> = LazyLock::new(|| {
    std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/diagram/stories.txt")).expect("it is there")
});

/// A world, and what it has last reported about etcd.
pub struct Worker {
    pub driver: Driver,
    unread: Vec<FromWorld>,
    raft: RaftView,
    pub keys: KeysView,
    story: Option<Story>,
}

impl Connection for Worker {
    fn send(&mut self, message: ToWorld) {
        self.driver.handle(message, &mut self.unread);
    }

    fn tick(&mut self) -> Option<Vec<FromWorld>> {
        self.driver.pump(TICK * 1_000, &mut || true, &mut self.unread);
        for message in &self.unread {
            match message {
                FromWorld::Inside(Inside::Raft(raft)) => self.raft = raft.clone(),
                FromWorld::Inside(Inside::Keys(keys)) => self.keys = keys.open()?,
                FromWorld::Story(story) => self.story.clone_from(story),
                _ => {}
            }
        }
        Some(std::mem::take(&mut self.unread))
    }
}

pub type Page = Headless<Worker>;

pub fn open(setup: Setup, view: Subscription) -> Page {
    let mut unread = Vec::new();
    let session = Session::fresh(FIRST_SEED, setup).with_etcd(Some(EtcdRelease::CURRENT));
    let mut driver = Driver::open(session, &machine::maker(), Some(KubernetesSupport::kubeadm()), &mut unread);
    driver.stop_hashing();
    while !driver.is_ready() {
        driver.pump(0, &mut || true, &mut unread);
    }

    let worker = Worker { driver, unread, raft: RaftView::default(), keys: KeysView::default(), story: None };
    let page = Headless::new(worker, EtcdRelease::CURRENT);
    send(&page, ToWorld::Timeline(TimelineRequest::Watch));
    send(&page, ToWorld::Subscribe(view));
    page
}

pub fn send(page: &Page, message: ToWorld) {
    page.world.borrow_mut().send(message);
    run(page.wait());
}

/// Tells a story, and then looks at each caption's moment, as Back does.
fn frames<T>(page: &Page, name: &str, mut look: impl FnMut(&Caption) -> T) -> Vec<(String, T)> {
    run(Director::new(page).run(Breakage::named(name)));
    let card = page.card();
    assert!(matches!(&card.ending, Ending::Told(end) if end.actor.is_some()), "{card:#?}");

    let mut frames = Vec::new();
    for caption in card.captions.iter().rev() {
        send(page, ToWorld::Timeline(TimelineRequest::LookAt(caption.moment)));
        frames.insert(0, (format!("{}. {}", caption.title, caption.text), look(caption)));
    }
    frames
}

/// The words of the members and of the store.
fn etcd_words(page: &Page, members: &[MemberView]) -> String {
    let worker = page.world.borrow();
    let ring = el("g", "").kids(raft::draw(&Clusters::of(members, &worker.raft), &Overlay::default()));
    let scene = store::Scene::new(&worker.keys, &[], 0);
    let tables: Vec<String> = store::draw::tables(&scene, false).iter().map(Node::words).collect();
    format!("{} {} {}", ring.words(), scene.title, tables.join(" "))
}

/// The facts of a story: for each caption, what it says, and what its picture therefore shows, or after `!` does not.
fn facts(story: &str) -> Vec<(&'static str, Vec<&'static str>)> {
    let lines = FACTS.lines().skip_while(|line| *line != format!("[{story}]")).skip(1);
    let facts = lines.map_while(|line| line.split_once(" => "));
    facts.map(|(said, shown)| (said, shown.split("; ").collect())).collect()
}

/// Whether a text has a phrase, in which `#` stands for any digit.
fn has(text: &str, phrase: &str) -> bool {
    let fits = |(found, wanted): (&u8, u8)| *found == wanted || wanted == b'#' && found.is_ascii_digit();
    text.as_bytes().windows(phrase.len()).any(|window| window.iter().zip(phrase.bytes()).all(fits))
}

/// The captions whose pictures contradict them.
fn contradictions(story: &str, frames: &[(String, String)]) -> Vec<String> {
    let facts = facts(story);
    let mut found = Vec::new();
    for (index, (caption, picture)) in frames.iter().enumerate() {
        let holds = |fact: &&str| fact.strip_prefix('!').map_or_else(|| has(picture, fact), |it| !has(picture, it));
        let fact = facts.get(index).filter(|_| facts.len() == frames.len());
        if !fact.is_some_and(|(said, shown)| has(caption, said) && shown.iter().all(holds)) {
            found.push(format!("{story}: {caption}\n  expected: {fact:?}\n  picture: {picture}"));
        }
    }
    found
}

/// Draws a step in all panes, and returns the words on a laptop. A phone has to show the same subject as a projector.
fn draw_step(panes: &mut Panes, scene: &Scene, flow: Option<&Flow>, spotlight: &Spotlight, is_brief: bool) -> String {
    let objects = scene.known.objects.open().unwrap_or_default();
    let mut sight = Sight::new(scene, &objects, flow, spotlight, &[]);
    sight.is_step = true;
    sight.is_brief = is_brief;

    let [projector, laptop, phone] = panes.draw(&sight);
    for phone in [phone, Drawing::of(&sight, LOW_PHONE)] {
        let (mut missing, seen) = (projector.subject_in_view(&sight), phone.subject_in_view(&sight));
        missing.retain(|part| !seen.contains(part));
        assert!(missing.is_empty(), "a phone lacks {missing:?}: {}", phone.visible_words());
    }
    let hidden = Drawing::of(&sight, SMALLEST).objects_out_of_view(&sight, SMALLEST);
    assert!(hidden.is_empty(), "the smallest pane hides {hidden:?} of {spotlight:?}");

    // A pod without a node has no tile, but a mark in its owner's row.
    let waiting = scene.known.pods.iter().filter(|pod| pod.node.is_empty()).count();
    let marks = laptop.list.rows.iter().flat_map(|laid| &laid.row.marks);
    let hollow = marks.filter(|mark| matches!(mark, Mark::Starting | Mark::Unplaced)).count();
    assert!(hollow >= waiting, "{waiting} pods have no node: {}", laptop.visible_words());
    laptop.visible_words() + if waiting > 0 { " (only a mark)" } else { "" }
}

/// Panes that have been open during all that a page has played.
fn panes_after(page: &Page) -> Panes {
    let mut panes = Panes::new();
    for moment in page.moments() {
        let objects = moment.scene.known.objects.open().unwrap_or_default();
        panes.watch(&Sight::new(&moment.scene, &objects, moment.flow.as_ref(), &Spotlight::default(), &[]));
    }
    panes
}

pub fn pass_seconds(page: &Page) {
    for _ in 0..4_000 / TICK {
        run(page.wait());
    }
}

/// Runs the session's command with this number, and returns its story.
pub fn follow(page: &Page, number: u64, command: &str) -> Story {
    page.carry_out(Effect::Submit(command.into()));
    pass_seconds(page);
    story_of(page, number)
}

pub fn story_of(page: &Page, number: u64) -> Story {
    send(page, ToWorld::Replay(number));
    page.world.borrow_mut().story.take().expect("it has reached the cluster")
}

#[test]
fn the_diagram_shows_what_each_caption_of_a_followed_command_says() {
    let page = &open(Setup::Serving(Nodes::FEW), Subscription::Nothing);
    let commands = FACTS.lines().filter(|line| line.starts_with("[kubectl ")).map(|line| line.trim_matches(['[', ']']));
    let mut faults = Vec::new();

    for (number, command) in (1..).zip(commands) {
        let shots = page::follow::shots(&follow(page, number, command), &page.kubernetes());
        let mut panes = panes_after(page);
        let frames = shots
            .into_iter()
            .map(|shot| (shot.caption, draw_step(&mut panes, &shot.scene, None, &shot.spotlight, false)));
        faults.extend(contradictions(command, &frames.collect::<Vec<_>>()));
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

#[test]
fn the_diagram_shows_what_each_caption_says_and_keeps_its_parts_in_place() {
    let outages = protocol::decisions::COMPONENTS.map(|(component, _)| Breakage::Without(component).name());
    let mut faults = Vec::new();

    for story in ["pod", "image", "plug"].into_iter().chain(outages.iter().map(String::as_str)) {
        let page = &open(Setup::Serving(Nodes::FEW), Subscription::Objects(diagram_query(&Default::default())));
        let mut panes = None;
        let frames = frames(page, story, |caption| {
            let panes = panes.get_or_insert_with(|| panes_after(page));
            let moment = page.moments().pop().expect("the story has run");
            draw_step(panes, &moment.scene, moment.flow.as_ref(), &caption.spotlight(), true)
        });
        faults.extend(contradictions(story, &frames));
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

#[test]
fn the_members_and_the_store_show_what_each_caption_says() {
    let mut faults = Vec::new();
    for (story, _) in page::breakage::ETCD_STORIES {
        let page = &open(Setup::default(), Subscription::Etcd(KeysQuery::default()));
        faults.extend(contradictions(story, &frames(page, story, |_| etcd_words(page, &page.members()))));
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

#[test]
fn a_followed_write_reaches_the_store_in_the_step_that_commits_it() {
    let page = &open(Setup::default(), Subscription::Etcd(KeysQuery::default()));
    pass_seconds(page);
    let leader = page.members().iter().position(|member| member.role == protocol::Role::Leader).expect("one leads");
    let story =
        follow(page, 1, &format!("etcdctl put color blue --endpoints 127.0.0.1:{}", Setup::etcd_ports(leader).0));

    let mut frames = Vec::new();
    for step in story.steps {
        let query = KeysQuery { revision: page::follow::revision(&step), ..KeysQuery::default() };
        send(page, ToWorld::Subscribe(Subscription::Etcd(query)));
        frames.push((step.caption, etcd_words(page, &step.members)));
    }
    let faults = contradictions("follow", &frames);
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}
