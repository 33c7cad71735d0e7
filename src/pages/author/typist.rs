//! Connects the runner of `tutorial` to the page's world, for Run buttons, `run()` and labs in steps.

use crate::link::world_link::{AuthorFacet, Phase};
use leptos::prelude::*;
use protocol::{ClockControl, TERMINALS_MAX, TerminalId, ToWorld};
use std::{cell::RefCell, rc::Rc, time::Duration};
use tutorial::runner::{Desk, Effect as RunnerEffect, End, News, Order, Runner, Ticket};

/// The usual speed of the clock, and that during hidden setup, in thousandths of real time.
const USUAL_SPEED: u32 = 1_000;
const SETUP_SPEED: u32 = 20_000;

type Listener = Rc<RefCell<dyn FnMut(&News)>>;
/// The listeners of one component, which end with it.
type Listeners = StoredValue<Vec<(Ticket, Listener)>, LocalStorage>;

/// Where the page keeps its runner. There is only one, because two would choose the same terminals.
#[derive(Clone)]
struct RunnerSlot {
    owner: Owner,
    runner: StoredValue<Option<PageRunner>>,
}

/// Makes room for the runner, which starts when it is first used and then lasts as long as the calling component.
pub fn provide_typist() {
    provide_context(RunnerSlot { owner: Owner::new(), runner: StoredValue::new(None) });
}

/// Gives orders to the page's runner; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Typist {
    runner: PageRunner,
    listeners: Listeners,
}

/// A typist whose listeners end with the calling component. Its orders go on.
pub fn use_typist() -> Typist {
    let slot: RunnerSlot = expect_context();
    let runner = slot.runner.get_value().unwrap_or_else(|| slot.owner.with(PageRunner::start));
    slot.runner.set_value(Some(runner));

    let listeners = StoredValue::new_local(Vec::new());
    runner.state.update_value(|state| {
        state.listeners.retain(|listeners| !listeners.is_disposed());
        state.listeners.push(listeners);
    });
    Typist { runner, listeners }
}

impl Typist {
    /// Runs something after all earlier orders.
    pub fn order(self, order: Order) -> Ticket {
        let ticket = self.runner.state.write_value().runner.order(order);
        self.runner.advance_soon();
        ticket
    }

    /// Calls a function with all news about an order that has just been given.
    pub fn listen(self, ticket: Ticket, listener: impl FnMut(&News) + 'static) {
        self.listeners.write_value().push((ticket, Rc::new(RefCell::new(listener))));
    }

    /// Presses Ctrl-C for an order.
    pub fn stop(self, ticket: Ticket) {
        self.runner.state.write_value().runner.stop(ticket);
        self.runner.advance_soon();
    }

    /// Ends all orders of the page, with a sentence that says why.
    pub fn fail(self, reason: &str) {
        self.runner.fail(reason);
    }
}

#[derive(Clone, Copy)]
struct PageRunner {
    world: AuthorFacet,
    state: StoredValue<State, LocalStorage>,
}

#[derive(Default)]
struct State {
    runner: Runner,
    listeners: Vec<Listeners>,
    /// The time of the latest frame; `None` before the first one of a world.
    now: Option<u64>,
    is_hurrying: bool,
}

impl PageRunner {
    fn start() -> Self {
        let world = AuthorFacet::from_context();
        let runner = Self { world, state: StoredValue::new_local(State::default()) };

        world.on_frame(move |frame| {
            runner.state.write_value().now = Some(frame.now);
            let desk = runner.desk();
            runner.state.write_value().runner.observe(frame, &desk);
            runner.advance_soon();
        });
        world.on_reset(move || {
            // Orders from before the first world are meant for it.
            let has_had_frames = runner.state.write_value().now.take().is_some();
            if has_had_frames {
                runner.fail("The cluster was replaced while the command ran.");
            }
        });
        runner
    }

    fn fail(self, reason: &str) {
        self.state.update_value(|state| {
            state.runner = Runner::default();
            state.is_hurrying = false;
        });
        self.tell(|_| true, &News::Ended(End::Refused(reason.to_owned())));
    }

    fn desk(self) -> Desk {
        let Self { world, state } = self;
        Desk {
            now: state.read_value().now.unwrap_or(world.clock.get_untracked().now),
            prompts: world.terminals.prompts.get_untracked(),
            open: world.terminals.open.get_untracked(),
            active: world.terminals.active.get_untracked(),
            submitting: (0..TERMINALS_MAX).map(TerminalId).filter(|id| world.is_submitting(*id)).collect(),
            fetches_code: true,
        }
    }

    /// The page first has to take the rest of a frame.
    fn advance_soon(self) {
        if self.state.with_value(|state| state.is_hurrying || !state.runner.is_idle()) {
            set_timeout(move || self.advance(), Duration::ZERO);
        }
    }

    fn advance(self) {
        let world = self.world;
        let is_ready = world.phase.get_untracked() == Phase::Ready;
        if !is_ready || world.terminals.prompts.with_untracked(Vec::is_empty) {
            return;
        }

        // Nobody wants to sit through the waits of a script that they cannot see.
        let is_preparing = self.state.read_value().runner.is_preparing();
        let was_hurrying = std::mem::replace(&mut self.state.write_value().is_hurrying, is_preparing);
        if was_hurrying != is_preparing {
            world.clock(ClockControl::Speed(if is_preparing { SETUP_SPEED } else { USUAL_SPEED }));
        }
        if world.lacks().is_some() {
            return;
        }

        let desk = self.desk();
        let effects = self.state.write_value().runner.advance(&desk);
        for effect in effects {
            match effect {
                RunnerEffect::Send(input) => world.send(&ToWorld::Input(input)),
                RunnerEffect::Show(terminal) if world.terminals.active.get_untracked() == terminal => {}
                RunnerEffect::Show(terminal) => world.turn_to_terminal(terminal),
                RunnerEffect::Tell(ticket, news) => self.tell(|other| other == ticket, &news),
            }
        }
    }

    /// Gives news to the listeners of some orders.
    fn tell(self, is_concerned: impl Fn(Ticket) -> bool, news: &News) {
        // A listener may give another order, so nothing is borrowed while it runs.
        let mut concerned = Vec::new();
        for listeners in &self.state.read_value().listeners {
            let Some(mut listeners) = listeners.try_write_value() else { continue };
            concerned.extend(listeners.iter().filter(|(ticket, _)| is_concerned(*ticket)).cloned());
            if matches!(news, News::Ended(_)) {
                listeners.retain(|(ticket, _)| !is_concerned(*ticket));
            }
        }

        for (_, listener) in concerned {
            listener.borrow_mut()(news);
        }
    }
}
