//! A visitor opens pages, starts and leaves exercises, types, goes back in time and reloads, often without waiting for
//! the worker or the store. Every command must reach the cluster that its page names, and none that a world has
//! confirmed may be lost. As a [`learner`], the visitor also does the steps of notes.
//!
//! `KUBARIUM_SEEDS=0..2000` plays other seeds than those of the commit.

mod learner;
mod wanderer;

use crate::tab::{Browser, Core, Tab, lines, note};
use page::cluster::{Need, Phase};
use page::route::Route;
use protocol::Session;
use sim::Random;
use std::collections::BTreeMap;
use std::rc::Rc;

const VISITORS: u64 = 20;
const ACTIONS: usize = 50;
/// Starting Kubernetes takes longer than a whole visit, so only one visitor in so many waits for it. The others move on.
const PATIENT_EVERY: u64 = 20;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Page {
    Front,
    Playground,
    EtcdNote(&'static str),
    KubernetesNote,
    PlainNote,
    List,
    Console,
    Lab(&'static str),
    Incident,
    Exam,
}

const PAGES: [Page; 12] = [
    Page::Front,
    Page::Playground,
    Page::EtcdNote("leases"),
    Page::EtcdNote("watches"),
    Page::KubernetesNote,
    Page::PlainNote,
    Page::List,
    Page::Console,
    Page::Lab("one"),
    Page::Lab("two"),
    Page::Incident,
    Page::Exam,
];

impl Page {
    /// The route, and what the page's text adds.
    fn address(self) -> (Route, Option<Need>) {
        match self {
            Self::Front => (Route::Front, None),
            Self::Playground => (Route::Playground, None),
            Self::EtcdNote(slug) => (note(slug), Some(Need::Etcd)),
            Self::KubernetesNote => (note("pods"), Some(Need::Kubernetes)),
            Self::PlainNote => (note("history"), Some(Need::Own)),
            Self::List => (Route::Labs, None),
            Self::Console => (Route::Console, None),
            Self::Lab(name) => (Route::Lab(name.to_owned()), None),
            Self::Incident => (Route::Incidents, self.exercise().map(|name| Need::Exercise(name.to_owned()))),
            Self::Exam => (Route::Exam, None),
        }
    }

    fn exercise(self) -> Option<&'static str> {
        match self {
            Self::Lab(name) => Some(name),
            Self::Incident => Some("incidents#easy-1"),
            Self::Exam => Some("exam/retry/task/1"),
            _ => None,
        }
    }

    /// The manual's rule, stated without the code under test.
    fn is_about(self, session: &Session) -> bool {
        let has_kind = match self {
            Self::List | Self::Console => return true,
            Self::Front | Self::Playground | Self::KubernetesNote | Self::PlainNote => session.has_kubernetes(),
            Self::EtcdNote(_) => !session.has_kubernetes(),
            Self::Lab(_) | Self::Incident | Self::Exam => true,
        };
        has_kind && session.lab.as_ref().map(|lab| lab.name.as_str()) == self.exercise()
    }
}

struct Visitor {
    random: Random,
    is_patient: bool,
    browser: &'static Browser,
    tab: Rc<Tab>,
    page: Page,
    /// The exercises that are started and not left: at most one of each kind.
    started: Vec<Page>,
    /// For each line that the prompt has taken, the id of the cluster that the console named.
    typed: BTreeMap<String, String>,
    /// The id of the cluster for each seed of a world.
    clusters: BTreeMap<u64, String>,
    confirmed: Vec<String>,
    /// The confirmed lines that each cluster must have whenever it is open.
    expected: BTreeMap<String, Vec<String>>,
}

impl Visitor {
    fn arrive(seed: u64) -> Self {
        let mut random = Random::new(seed);
        let browser = Browser::start();
        browser.profile.last_id.set(seed << 20);

        let page = PAGES[random.below(PAGES.len() as u64) as usize];
        let (route, need) = page.address();
        Self {
            random,
            is_patient: seed.is_multiple_of(PATIENT_EVERY),
            browser,
            tab: browser.load(route, need),
            page,
            started: Vec::new(),
            typed: BTreeMap::new(),
            clusters: BTreeMap::new(),
            confirmed: Vec::new(),
            expected: BTreeMap::new(),
        }
    }

    fn id(&self) -> String {
        self.tab.core().entry().id.clone()
    }

    fn waits_for_world(&self) -> bool {
        self.page != Page::List && (self.is_patient || !self.tab.core().session().has_kubernetes())
    }

    /// Waits for the prompt, if the page has one.
    fn reach_prompt(&mut self) -> bool {
        let will_come = self.waits_for_world() && self.tab.core().has_prompt();
        if will_come && self.tab.phase() != Phase::Ready {
            self.tab.until(|core| core.state().phase == Phase::Ready);
            self.check();
        }
        will_come
    }

    fn act(&mut self, number: usize) {
        match self.random.below(20) {
            0..5 => self.open_page(),
            5..13 => self.type_line(format!("echo line-{number}")),
            13..16 => self.start(),
            16 => self.leave(),
            17 => self.go_back(),
            _ => self.reload(),
        }
        if self.page != Page::List {
            self.tab.act(Core::wake);
        }

        for _ in 0..self.random.below(8) {
            if self.random.below(3) > 0 && self.waits_for_world() {
                self.tab.step_worker();
            } else {
                self.tab.step_store();
            }
        }
        self.check();
    }

    fn open_page(&mut self) {
        self.page = PAGES[self.random.below(PAGES.len() as u64) as usize];
        let (route, need) = self.page.address();
        let is_other_note = matches!(route, Route::Note(_)) && route != *self.tab.route.borrow();
        self.tab.visit(route);
        if is_other_note {
            self.tab.act(|core| core.admit(core.line("echo before-the-note-has-loaded".into())));
        }
        if let Some(need) = need {
            self.tab.act(|core| core.require(need));
        }
    }

    fn type_line(&mut self, line: String) {
        if self.reach_prompt() {
            self.typed.insert(line.clone(), self.id());
        } else if self.tab.core().has_prompt() {
            return;
        }

        let is_button = self.random.below(3) == 0;
        self.tab.act(|core| if is_button { core.run(line) } else { core.admit(core.line(line)) });
    }

    /// Starts the page's exercise, starts it over, or starts a new cluster of the same kind.
    fn start(&mut self) {
        let is_open = self.reach_prompt();
        if let Some(name) = self.page.exercise() {
            if is_open {
                self.expected.remove(&self.id());
            }
            self.started.retain(|other| std::mem::discriminant(other) != std::mem::discriminant(&self.page));
            self.started.push(self.page);
            self.tab.start_lab(name);
        } else if is_open && matches!(self.page, Page::EtcdNote(_)) {
            self.tab.act(|core| core.start_fresh(core.setup()));
        }
    }

    fn leave(&mut self) {
        if self.started.contains(&self.page) {
            self.started.retain(|other| *other != self.page);
            self.tab.act(Core::leave_lab);
        }
    }

    fn go_back(&mut self) {
        if self.reach_prompt() && !self.tab.lines().is_empty() {
            let input = self.random.below(self.tab.lines().len() as u64) as usize;
            self.expected.entry(self.id()).or_default().truncate(input);
            self.tab.act(|core| core.rewind(input));
        }
    }

    fn reload(&mut self) {
        let used = Some(self.id()).filter(|_| self.tab.core().is_touched());
        self.tab.close();

        let (route, need) = self.page.address();
        self.tab = self.browser.load(route, need);
        assert!(used.is_none_or(|id| id == self.id()), "a reload of {:?} changes the cluster", self.page);
    }

    fn check(&mut self) {
        let core = self.tab.core();
        let page = self.page;
        assert_eq!(core.has_prompt(), page.exercise().is_none() || self.started.contains(&page), "{page:?}");
        assert_eq!(core.has_prompt(), page.is_about(core.session()), "{page:?} has {}", core.name());

        self.clusters.entry(core.session().seed).or_insert(core.entry().id.clone());
        for (line, seed) in self.tab.seen.borrow_mut().confirmed.drain(..) {
            let reached = &self.clusters[&seed];
            assert_eq!(self.typed.get(&line), Some(reached), "{line} has reached another cluster");
            assert!(!self.confirmed.contains(&line), "{line} has run twice");
            self.expected.entry(reached.clone()).or_default().push(line.clone());
            self.confirmed.push(line);
        }

        if core.state().phase == Phase::Ready {
            let expected = self.expected.entry(core.entry().id.clone()).or_default();
            assert_eq!(lines(core.session()), *expected, "{} on {page:?}: {}", core.name(), self.tab.notice());
        }
    }

    /// Returns the number of confirmed lines.
    fn depart(self) -> usize {
        self.tab.close();
        let stored = self.browser.stored_lines().concat();
        for line in &self.confirmed {
            assert!(stored.contains(line), "{line} is lost");
        }
        self.confirmed.len()
    }
}

/// Plays a visit for each seed, and returns the sum of their results.
fn play(visit: fn(u64) -> usize) -> usize {
    let mut sum = 0;
    let mut failed = Vec::new();
    for seed in sample::seeds(VISITORS) {
        match std::panic::catch_unwind(|| visit(seed)) {
            Ok(count) => sum += count,
            Err(_) => failed.push(seed),
        }
    }

    assert!(failed.is_empty(), "these seeds fail: {failed:?}");
    sum
}

#[test]
fn every_command_reaches_the_cluster_of_its_page_and_is_kept() {
    let confirmed = play(|seed| {
        let mut visitor = Visitor::arrive(seed);
        (0..ACTIONS).for_each(|number| visitor.act(number));
        visitor.depart()
    });

    println!("{confirmed} commands were confirmed");
    assert!(confirmed > 0);
}

#[test]
fn an_attempt_is_brought_back_after_an_import_in_the_other_tab() {
    // This visitor once got a copy instead.
    assert!(learner::visit(1811) > 0);
}

#[test]
fn no_done_step_is_ever_lost() {
    let done = play(learner::visit);

    println!("{done} steps were done");
    assert!(done > 0);
}

#[test]
fn the_address_decides_the_cluster_and_a_watched_story_leaves_no_trace() {
    let comparisons = play(wanderer::visit);

    println!("{comparisons} open clusters were compared with the model");
    assert!(comparisons > 0);
}
