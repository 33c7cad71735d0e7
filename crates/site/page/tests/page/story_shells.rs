//! A story does not depend on your shell, and says beforehand what in your cluster prevents it.

use crate::tab::{Browser, Core, Tab};
use page::breakage::{Breakage, Card, Director, ETCD_STORIES, Effect, Ending, FRONT_STORIES, Status, Theater};
use page::cluster::Known;
use page::route::Route;
use page::store::memory::run;
use protocol::decisions::COMPONENTS;
use protocol::timeline::{Timeline, TimelineRequest};
use protocol::{ClockControl, EtcdRelease, FromWorld, Input, MemberView, Setup, Verdict};
use std::cell::{Cell, RefCell};
use std::rc::Rc;

/// The number of ticks after which a story is canceled.
const TICKS_MAX: usize = 20_000;

/// A tab that tells stories as `src/views/breakage/theater.rs` does. Its reader presses Next as soon as one has stopped.
struct Page {
    tab: Rc<Tab>,
    card: RefCell<Card>,
    report: RefCell<Timeline>,
    members: RefCell<Vec<MemberView>>,
    known: RefCell<Known>,
    verdict: RefCell<Option<Verdict>>,
    ticks: Cell<usize>,
}

impl Theater for &Page {
    async fn wait(&self) -> bool {
        self.tab.finish_saving();
        self.tab.step_worker();

        for message in std::mem::take(&mut self.tab.seen.borrow_mut().messages) {
            match message {
                FromWorld::Timeline(report) => *self.report.borrow_mut() = report.open().unwrap(),
                FromWorld::Kubernetes(news) => self.known.borrow_mut().take(news),
                FromWorld::Frame(frame) => *self.members.borrow_mut() = frame.members,
                FromWorld::Verdict { verdict, .. } => *self.verdict.borrow_mut() = Some(verdict),
                _ => {}
            }
        }
        self.ticks.replace(self.ticks.get() + 1) < TICKS_MAX
    }

    fn status(&self) -> Status {
        let core = self.tab.core();
        Status {
            is_ready: true,
            is_present: true,
            // A tab reads only one message in each tick, so it could not keep up with a request in each.
            is_playing: false,
            terminal: core.state().terminals.active,
            is_terminal_free: core.is_terminal_free_for_story(),
            open_terminals: core.state().terminals.open.len(),
            wanted_caption: self.card.borrow().captions.iter().filter(|caption| caption.moment.is_some()).count(),
        }
    }

    fn with_report<R>(&self, read: impl FnOnce(&Timeline) -> R) -> R {
        read(&self.report.borrow())
    }

    fn members(&self) -> Vec<MemberView> {
        self.members.borrow().clone()
    }

    fn etcd_release(&self) -> EtcdRelease {
        self.tab.core().session().etcd_release().unwrap_or(EtcdRelease::UNNAMED)
    }

    fn kubernetes(&self) -> Known {
        self.known.borrow().clone()
    }

    fn begin_story(&self) -> bool {
        self.tab.act(Core::begin_story)
    }

    fn has_typed(&self) -> bool {
        self.tab.core().has_typed()
    }

    fn is_disturbed(&self) -> bool {
        self.tab.core().is_story_disturbed()
    }

    fn verdict(&self) -> Option<Verdict> {
        self.verdict.borrow().clone()
    }

    fn card(&self) -> Card {
        self.card.borrow().clone()
    }

    fn update_card(&self, change: impl FnOnce(&mut Card)) {
        change(&mut self.card.borrow_mut());
    }

    fn carry_out(&self, effect: Effect) {
        self.tab.act(|core| match effect {
            Effect::Play => core.control_clock(ClockControl::Play),
            Effect::Catch => core.control_clock(ClockControl::Catch),
            Effect::Timeline(request) => core.request_for_story(request),
            Effect::Fault(part, fault) => core.give_for_story(Input::Fault { component: part.to_string(), fault }),
            Effect::CutLink(one, other) => core.give_for_story(Input::Link { one, other, is_cut: true }),
            Effect::SendVisitors => core.set_visitors(true),
            Effect::OpenTerminal => core.open_terminal_for_story(),
            Effect::Submit(line) => core.submit_for_story(line),
            Effect::Check(script) => core.check(script),
        });
    }
}

/// The card at the end of a story that begins after a line of yours.
fn tell_after(line: &str, story: Breakage) -> Card {
    let tab = Browser::start().load(Route::Playground, None);
    let setup = if matches!(story, Breakage::Etcd(_)) { Setup::default() } else { page::session::TOUR };
    tab.act(|core| core.start_fresh(setup));
    tab.settle();
    tab.act(|core| core.request_for_story(TimelineRequest::Watch));
    tab.act(|core| core.admit(core.line(line.to_owned())));
    (0..3).for_each(|_| tab.idle());

    let page = Page {
        tab,
        card: RefCell::default(),
        report: RefCell::default(),
        members: RefCell::default(),
        known: RefCell::default(),
        verdict: RefCell::default(),
        ticks: Cell::default(),
    };
    run(Director::new(&page).run(Some(story)));
    page.card.take()
}

#[test]
fn each_story_plays_to_its_end_whatever_you_have_done_to_your_shell() {
    let with_etcd = ["cd /tmp", "ssh $HOST_2", "export ETCDCTL_ENDPOINTS=$ENDPOINTS", "alias etcdctl=false"];
    let with_kubernetes = [
        "cd /tmp",
        "ssh worker1",
        "export ETCDCTL_ENDPOINTS=127.0.0.1:1 KUBECONFIG=/dev/null",
        "kubectl config set-context --current --namespace=kube-system",
    ];

    let mut stories = Vec::from_iter(FRONT_STORIES.map(|(_, story)| story));
    for (component, _) in COMPONENTS {
        if !stories.contains(&Breakage::Without(component)) {
            stories.push(Breakage::Without(component));
        }
    }
    let is_sampled = sample::one_in(15);
    let cases = stories.into_iter().flat_map(|story| with_kubernetes.map(|line| (story, line)));
    let sampled = cases.enumerate().filter(|(position, _)| is_sampled(*position)).map(|(_, case)| case);

    let mut told = 0;
    for (story, line) in ETCD_STORIES.iter().flat_map(|(_, story)| with_etcd.map(|line| (*story, line))).chain(sampled)
    {
        let card = tell_after(line, story);
        let is_told = matches!(&card.ending, Ending::Told(conclusion) if conclusion.actor.is_some());
        assert!(is_told, "{story:?} after {line}: {card:#?}");
        told += 1;
    }
    println!("{told} stories have played to their end");
}

#[test]
fn a_story_says_before_it_begins_that_the_cluster_refuses_its_commands() {
    let authentication = "etcdctl user add root:secret; etcdctl user grant-role root root; etcdctl auth enable";
    for (line, story, error) in [
        (authentication, ETCD_STORIES[1].1, "user name is empty"),
        ("kubectl config set-context --current --cluster=gone", Breakage::KillPod, "your kubeconfig"),
    ] {
        let card = tell_after(line, story);
        let Ending::Refused(obstacle) = &card.ending else { panic!("{card:#?}") };
        assert!(obstacle.reason.contains(error) && card.captions.is_empty(), "{card:#?}");
        println!("{}", obstacle.reason);
    }
}
