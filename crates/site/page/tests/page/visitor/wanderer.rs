//! The visitor walks through pages, stories, reloads and Back. The open cluster must always be that of a model.

use crate::tab::{Browser, Core, Tab};
use page::cluster::{Need, NoteCluster};
use page::route::Route;
use protocol::{Fault, Input, LabSetup, Nodes, Setup};
use sim::Random;
use std::collections::BTreeMap;
use std::rc::Rc;

const ACTIONS: usize = 40;

/// Each address with the name of its cluster in the model.
const PAGES: [(&str, &str); 11] = [
    ("", "kubernetes"),
    ("tour", "kubernetes"),
    ("playground", "kubernetes"),
    ("your-notes", "notes"),
    ("notes/architecture", "kubernetes"),
    ("notes/plain", "kubernetes"),
    ("etcd", "etcd"),
    ("notes/leases", "etcd"),
    ("notes/old-one", "old-one"),
    ("notes/old-two", "old-two"),
    ("notes/steps", "steps"),
];

/// The inputs of each cluster, and those of the story that is being watched.
#[derive(Default)]
struct Model {
    clusters: BTreeMap<&'static str, Vec<Input>>,
    story: Vec<Input>,
}

impl Model {
    fn give(&mut self, cluster: &'static str, input: Input) {
        let inputs = self.clusters.entry(cluster).or_default();
        inputs.append(&mut self.story);
        inputs.push(input);
    }

    fn shown(&mut self, cluster: &'static str) -> Vec<Input> {
        [&self.clusters.entry(cluster).or_default()[..], &self.story].concat()
    }
}

fn need_of(route: &Route) -> Option<Need> {
    let Route::Note(slug) = route else { return None };
    Some(match slug.as_str() {
        "architecture" => Need::Architecture,
        "plain" => Need::Own,
        "leases" => Need::Etcd,
        "steps" => {
            let setup = LabSetup { name: format!("{}steps", LabSetup::NOTE_PREFIX), members: 1, ..LabSetup::default() };
            Need::Note(NoteCluster { title: "Steps".into(), setup })
        }
        _ => Need::Dedicated(Setup::default(), None),
    })
}

fn line(text: String) -> Input {
    Input::Submit { terminal: protocol::TerminalId(0), text }
}

struct Wanderer {
    random: Random,
    browser: &'static Browser,
    tab: Rc<Tab>,
    /// The entry of [`PAGES`] that is shown, and those that Back leads to.
    page: (&'static str, &'static str),
    history: Vec<(&'static str, &'static str)>,
    model: Model,
    /// The inputs of the clusters that the visitor has replaced, also with the copy of a story.
    replaced: Vec<Vec<Input>>,
    comparisons: usize,
}

impl Wanderer {
    fn act(&mut self, number: usize) {
        match self.random.below(20) {
            0..5 => {
                self.history.push(self.page);
                self.page = PAGES[self.random.below(PAGES.len() as u64) as usize];
                self.show_page();
            }
            5..7 => {
                self.page = self.history.pop().unwrap_or(self.page);
                self.show_page();
            }
            7..10 => self.give(line(format!("echo mine-{number}"))),
            10 => self.give(Input::Fault { component: "etcd-2".into(), fault: Fault::Pause }),
            11..15 => self.watch_story(number),
            15 => self.close_story(),
            16 => self.replace_cluster(),
            _ => self.reload(),
        }

        // Often, the next action comes before this one has ended.
        if self.random.below(2) == 0 {
            self.compare();
        }
        for _ in 0..self.random.below(4) {
            self.tab.step_store();
        }
    }

    fn show_page(&mut self) {
        let route = Route::parse(self.page.0);
        if route != *self.tab.route.borrow() {
            self.model.story.clear();
        }

        self.tab.visit(route.clone());
        if let Some(need) = need_of(&route) {
            self.tab.act(|core| core.require(need));
        }
    }

    fn give(&mut self, input: Input) {
        self.compare();
        if !self.model.story.is_empty() {
            self.replaced.extend(self.model.clusters.get(self.page.1).cloned());
        }
        self.model.give(self.page.1, input.clone());

        let before = self.tab.core().session().log.len();
        self.tab.act(|core| core.admit(input));
        self.tab.until(|core| core.session().log.len() > before);
    }

    fn watch_story(&mut self, number: usize) {
        self.close_story();
        self.compare();
        assert!(self.tab.act(Core::begin_story));

        let fault = Input::Fault { component: "etcd-1".into(), fault: Fault::Kill };
        self.model.story = vec![fault, line(format!("echo story-{number}"))];
        for input in &self.model.story {
            self.tab.act(|core| core.give_for_story(input.clone()));
        }
    }

    fn close_story(&mut self) {
        self.model.story.clear();
        self.tab.act(Core::leave_story);
    }

    fn replace_cluster(&mut self) {
        let setup = match self.page.1 {
            // They count as your Kubernetes, and start much sooner.
            "kubernetes" => Setup::BareNodes(Nodes::FEW),
            "etcd" => Setup::default(),
            _ => return,
        };

        self.model.story.clear();
        self.replaced.extend(self.model.clusters.remove(self.page.1));
        self.tab.act(|core| core.start_fresh(setup));
    }

    fn reload(&mut self) {
        self.model.story.clear();
        self.tab.close();

        let route = Route::parse(self.page.0);
        self.tab = self.browser.load(route.clone(), need_of(&route));
    }

    fn compare(&mut self) {
        self.tab.settle();
        let inputs = Vec::from_iter(self.tab.core().session().log.iter().map(|logged| logged.input.clone()));
        assert_eq!(inputs, self.model.shown(self.page.1), "at {:?}", self.page);
        self.comparisons += 1;
    }

    /// The store must have each cluster of the model, and no other.
    fn depart(self) -> usize {
        self.tab.close();
        let mut expected = Vec::from_iter(self.model.clusters.into_values().chain(self.replaced));
        expected.retain(|inputs| !inputs.is_empty());

        for draft in self.browser.stored().iter().filter(|draft| draft.entry.inputs > 0) {
            let log = &draft.session().expect("it is valid").log;
            let position = expected.iter().position(|inputs| inputs.iter().eq(log.iter().map(|logged| &logged.input)));
            expected.remove(position.unwrap_or_else(|| panic!("the model lacks {log:?}")));
        }
        assert!(expected.is_empty(), "{expected:?} is lost");
        self.comparisons
    }
}

/// Plays one visit, and returns the number of comparisons with the model.
pub fn visit(seed: u64) -> usize {
    let browser = Browser::start();
    browser.profile.last_id.set(seed << 20);

    let mut wanderer = Wanderer {
        random: Random::new(seed),
        browser,
        tab: browser.load(Route::Front, None),
        page: PAGES[0],
        history: Vec::new(),
        model: Model::default(),
        replaced: Vec::new(),
        comparisons: 0,
    };
    if !seed.is_multiple_of(super::PATIENT_EVERY) {
        wanderer.replace_cluster();
    }

    (0..ACTIONS).for_each(|number| wanderer.act(number));
    wanderer.depart()
}
