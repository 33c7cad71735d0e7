//! Connects the runner of `tutorial` to the page's world, for Run buttons, `run()` and labs in steps.

use crate::base::dom;
use crate::link::world_link::{AuthorFacet, Phase};
use leptos::prelude::*;
use protocol::{ClockControl, TERMINALS_MAX, TerminalId, ToWorld};
use std::cell::{Cell, OnceCell, RefCell};
use std::rc::Rc;
use tutorial::runner::{Desk, Effect, End, News, Order, Runner, Ticket};

/// The usual speed of the clock, and that during hidden setup, in thousandths of real time.
const SPEEDS: (u32, u32) = (1_000, 20_000);

type Listener = Rc<dyn Fn(&News)>;

pub struct Typist {
    world: AuthorFacet,
    runner: RefCell<Runner>,
    listeners: RefCell<Vec<(Ticket, Listener)>>,
    /// The time of the latest frame; `None` before the first one of a world.
    now: Cell<Option<u64>>,
    hurries: Cell<bool>,
}

thread_local! {
    // Two of them would choose the same terminals.
    static TYPIST: OnceCell<Rc<Typist>> = const { OnceCell::new() };
}

impl Typist {
    /// The one of this page.
    pub fn of(world: AuthorFacet) -> Rc<Self> {
        TYPIST.with(|cell| cell.get_or_init(|| Self::start(world)).clone())
    }

    fn start(world: AuthorFacet) -> Rc<Self> {
        let (runner, listeners, now, hurries) = Default::default();
        let typist = Rc::new(Self { world, runner, listeners, now, hurries });
        let [framed, reset] = [(); 2].map(|()| typist.clone());
        world.on_frame(move |frame| {
            framed.now.set(Some(frame.now));
            framed.runner.borrow_mut().observe(frame, &framed.desk());
            framed.advance_soon();
        });
        world.on_reset(move || {
            // Orders from before the first world are meant for it.
            if reset.now.take().is_some() {
                reset.fail("The cluster was replaced while the command ran.");
            }
        });
        typist
    }

    /// Runs something after all earlier orders.
    pub fn order(self: &Rc<Self>, order: Order, listener: impl Fn(&News) + 'static) -> Ticket {
        let ticket = self.runner.borrow_mut().order(order);
        self.listen(ticket, listener);
        self.advance_soon();
        ticket
    }

    /// Adds a listener to an order that has not ended.
    pub fn listen(&self, ticket: Ticket, listener: impl Fn(&News) + 'static) {
        self.listeners.borrow_mut().push((ticket, Rc::new(listener)));
    }

    pub fn stop(self: &Rc<Self>, ticket: Ticket) {
        self.runner.borrow_mut().stop(ticket);
        self.advance_soon();
    }

    /// Ends all orders.
    pub fn fail(&self, reason: &str) {
        self.runner.take();
        self.hurries.set(false);
        self.listeners.take().iter().for_each(|(_, listener)| listener(&News::Ended(End::Refused(reason.to_owned()))));
    }

    fn desk(&self) -> Desk {
        let (world, terminals) = (self.world, self.world.terminals);
        Desk {
            now: self.now.get().unwrap_or(world.clock.get_untracked().now),
            prompts: terminals.prompts.get_untracked(),
            open: terminals.open.get_untracked(),
            active: terminals.active.get_untracked(),
            submitting: (0..TERMINALS_MAX).map(TerminalId).filter(|id| world.is_submitting(*id)).collect(),
            fetches_code: true,
        }
    }

    /// The page first has to take the rest of a frame.
    fn advance_soon(self: &Rc<Self>) {
        if !self.listeners.borrow().is_empty() {
            let typist = self.clone();
            dom::after(0, move || typist.advance());
        }
    }

    fn advance(&self) {
        let world = self.world;
        if world.phase.get_untracked() != Phase::Ready || world.terminals.prompts.with_untracked(Vec::is_empty) {
            return;
        }
        // Nobody wants to sit through the waits of a script that they cannot see.
        let is_preparing = self.runner.borrow().is_preparing();
        if self.hurries.replace(is_preparing) != is_preparing {
            world.clock(ClockControl::Speed(if is_preparing { SPEEDS.1 } else { SPEEDS.0 }));
        }
        if world.lacks().is_some() {
            return;
        }
        let effects = self.runner.borrow_mut().advance(&self.desk());
        effects.into_iter().for_each(|effect| self.carry_out(effect));
    }

    fn carry_out(&self, effect: Effect) {
        let world = self.world;
        match effect {
            Effect::Send(input) => world.send(&ToWorld::Input(input)),
            Effect::Show(terminal) if world.terminals.active.get_untracked() != terminal => {
                world.select_terminal(terminal)
            }
            Effect::Show(_) => {}
            Effect::Tell(ticket, news) => {
                let listeners: Vec<_> =
                    self.listeners.borrow().iter().filter(|(of, _)| *of == ticket).cloned().collect();
                if matches!(news, News::Ended(_)) {
                    self.listeners.borrow_mut().retain(|(of, _)| *of != ticket);
                }
                listeners.iter().for_each(|(_, listener)| listener(&news));
            }
        }
    }
}
