//! A page without a screen, on which the build records the stories and the tests tell them.

use super::{Card, Effect, Status, Theater};
use crate::cluster::{Known, Scene};
use protocol::timeline::{NAMESPACE, SERVICE, Timeline};
use protocol::{
    ClockControl, EtcdRelease, Flow, FromWorld, Input, MemberView, PromptState, TerminalId, ToWorld, Verdict,
};
use std::cell::RefCell;

/// The wall time of a tick, and after which a story is canceled, in milliseconds.
pub const TICK: u64 = 50;
const TIMEOUT: u64 = 600_000;
const TERMINAL: TerminalId = TerminalId(0);

/// A world that is ready, and reports its timeline.
pub trait Connection {
    fn send(&mut self, message: ToWorld);
    /// Lets a [`TICK`] pass, and returns the world's messages; `None` if the world is gone.
    fn tick(&mut self) -> Option<Vec<FromWorld>>;
}

/// What the diagram shows after a tick.
#[derive(Clone, Debug, Default)]
pub struct Moment {
    /// The world time in microseconds.
    pub at: u64,
    pub scene: Scene,
    pub flow: Option<Flow>,
}

/// A page with one terminal, at which nobody types. Its reader presses Next as soon as a story has stopped.
pub struct Headless<C> {
    pub world: RefCell<C>,
    etcd_release: EtcdRelease,
    card: RefCell<Card>,
    seen: RefCell<Seen>,
}

#[derive(Default)]
struct Seen {
    wall_time: u64,
    now: Moment,
    earlier: Vec<Moment>,
    report: Timeline,
    is_busy: bool,
}

impl<C> Headless<C> {
    pub fn new(world: C, etcd_release: EtcdRelease) -> Self {
        Self { world: world.into(), etcd_release, card: RefCell::default(), seen: RefCell::default() }
    }

    /// Takes messages of the world, also those that it has sent outside of a story.
    pub fn receive(&self, messages: Vec<FromWorld>) {
        let seen = &mut *self.seen.borrow_mut();
        for message in messages {
            match message {
                FromWorld::Timeline(report) => report.open().into_iter().for_each(|report| seen.report = report),
                FromWorld::Kubernetes(news) => seen.now.scene.known.take(news),
                FromWorld::Inside(protocol::Inside::Objects(objects)) => seen.now.scene.known.take_objects(objects),
                FromWorld::Flows(mut flows) => seen.now.flow = flows.pop(),
                FromWorld::Frame(frame) => {
                    seen.is_busy =
                        frame.prompts.last().map_or(seen.is_busy, |prompt| prompt.state == PromptState::Running);
                    seen.now.at = frame.now;
                    seen.now.scene.members = frame.members;
                }
                _ => {}
            }
        }
    }

    /// A moment for each tick so far.
    pub fn moments(&self) -> Vec<Moment> {
        self.seen.borrow().earlier.clone()
    }
}

impl<C: Connection> Theater for &Headless<C> {
    async fn wait(&self) -> bool {
        let Some(messages) = self.world.borrow_mut().tick() else { return false };
        self.receive(messages);

        let seen = &mut *self.seen.borrow_mut();
        seen.wall_time += TICK;
        seen.earlier.push(seen.now.clone());
        seen.wall_time < TIMEOUT
    }

    fn status(&self) -> Status {
        let stops = self.card.borrow().captions.iter().filter(|caption| caption.moment.is_some()).count();

        Status {
            is_ready: true,
            is_present: true,
            is_playing: true,
            terminal: TERMINAL,
            is_terminal_free: !self.seen.borrow().is_busy,
            open_terminals: 1,
            wanted_caption: stops,
        }
    }

    fn with_report<R>(&self, read: impl FnOnce(&Timeline) -> R) -> R {
        read(&self.seen.borrow().report)
    }

    fn members(&self) -> Vec<MemberView> {
        self.seen.borrow().now.scene.members.clone()
    }

    fn etcd_release(&self) -> EtcdRelease {
        self.etcd_release
    }

    fn kubernetes(&self) -> Known {
        self.seen.borrow().now.scene.known.clone()
    }

    fn begin_story(&self) -> bool {
        true
    }

    fn has_typed(&self) -> bool {
        false
    }

    fn is_disturbed(&self) -> bool {
        false
    }

    fn verdict(&self) -> Option<Verdict> {
        None
    }

    fn card(&self) -> Card {
        self.card.borrow().clone()
    }

    fn update_card(&self, change: impl FnOnce(&mut Card)) {
        change(&mut self.card.borrow_mut());
    }

    fn carry_out(&self, effect: Effect) {
        let message = match effect {
            Effect::Play => ToWorld::Clock(ClockControl::Play),
            Effect::Timeline(request) => ToWorld::Timeline(request),
            Effect::Fault(part, fault) => ToWorld::Input(Input::Fault { component: part.to_string(), fault }),
            Effect::Catch => ToWorld::Clock(ClockControl::Catch),
            Effect::CutLink(one, other) => ToWorld::Input(Input::Link { one, other, is_cut: true }),
            Effect::SendVisitors => {
                ToWorld::Input(Input::Traffic { namespace: NAMESPACE.into(), service: SERVICE.into(), is_on: true })
            }
            Effect::Submit(text) => ToWorld::Input(Input::Submit { terminal: TERMINAL, text }),
            Effect::Check(_) => panic!("a story only doubts a cluster in which you have typed"),
            Effect::OpenTerminal => panic!("a story has left its terminal busy"),
        };

        self.world.borrow_mut().send(message);
    }
}
