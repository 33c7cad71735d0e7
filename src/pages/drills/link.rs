//! Gives [`page::drills::Round`] its events, and carries out its effects.

use super::{Setting, world::Worlds};
use crate::base::{dom, flow::FlowLink, router::Router};
use crate::link::{embed, side_world::Report, store};
use crate::views::{help::tips_are_on, prompt::Field};
use leptos::prelude::*;
use lesson::drill::Drills;
use page::drills::{Candidates, Command, Context, Effect, Event, Mode, Round, Turn};
use page::store::kinds::learning::Record;
use page::track::etcd_way;
use protocol::{FromWorld, LabSetup, TerminalId, ToWorld, objects::Packed};
use std::sync::Arc;

const UNREADABLE: &str = "the answer of the cluster could not be read";

/// Rounds of drills; a handle that can be copied. Their workers end with its owner.
#[derive(Clone, Copy)]
pub struct RoundLink {
    round: RwSignal<Round>,
    worlds: StoredValue<Worlds, LocalStorage>,
    pub field: Field,
    /// The number of turns that have begun, in all rounds.
    pub turns_begun: RwSignal<usize>,
    /// Whether these are the everyday commands of [`etcd_way`], in the site's own page.
    pub is_on_etcd_way: bool,
    pub setting: Setting,
    pub router: Router,
    on_stop: Callback<String>,
}

impl RoundLink {
    /// Starts or resumes a round of the named drills. `on_stop` gets the reason if a round cannot go on.
    pub fn start(drills: Arc<Drills>, names: String, setting: Setting, on_stop: Callback<String>) -> Self {
        let router: Router = expect_context();
        let mode = if router.embedded { Mode::Embedded } else { Mode::Teaching };
        let key = format!("kubarium.round.{names}");
        let link = Self {
            is_on_etcd_way: setting == Setting::Page && names == etcd_way::TOOL && !router.embedded,
            round: RwSignal::new(Round::new(drills, names, mode)),
            worlds: StoredValue::new_local(Worlds::default()),
            field: Field::new(),
            turns_begun: RwSignal::new(0),
            setting,
            router,
            on_stop,
        };

        link.send(Event::Command(Command::Resume(store::scratch(&key))));
        // A summary outlasts a reload, but once you have left it, the same address begins a new round.
        let left_key = key.clone();
        on_cleanup(move || {
            if link.round.try_with_untracked(Round::is_complete) == Some(true) {
                store::set_scratch(&left_key, "");
            }
        });
        leptos::prelude::Effect::new(move || store::set_scratch(&key, &link.round.read().bookmark(dom::today())));
        link
    }

    /// A part of the current turn, or its default between two rounds.
    pub fn select_turn<T: Default + PartialEq + Send + Sync + 'static>(self, part: fn(&Turn) -> T) -> Memo<T> {
        self.select(move |round| round.current().map(part).unwrap_or_default())
    }

    fn open(self, setup: LabSetup) -> Result<(), String> {
        self.field.take();
        self.turns_begun.update(|count| *count += 1);
        if self.is_on_etcd_way && self.turns_begun.get_untracked() > 1 {
            Record::change(store::get(), |record| record.work_on(etcd_way::COMMANDS));
        }

        let on_report = move |modules: &str, report| {
            if let Err(reason) = self.receive(modules, report) {
                self.on_stop.run(reason);
            }
        };
        let is_ready = self.worlds.write_value().open(self.router, setup, on_report)?;
        if is_ready {
            self.send(Event::Opened);
        }
        Ok(())
    }

    fn post(self, message: ToWorld) -> Result<(), String> {
        self.worlds.read_value().send(&message)
    }

    fn receive(self, modules: &str, report: Report) -> Result<(), String> {
        let message = self.worlds.read_value().receive(modules, report)?;
        let event = match message {
            Some(FromWorld::Ready) => Event::Opened,
            Some(FromWorld::Trial(outcome)) => Event::Tried(outcome.open().ok_or(UNREADABLE)?),
            Some(FromWorld::Help(answer)) => Event::Help(answer.open().ok_or(UNREADABLE)?),
            Some(FromWorld::Completion { id, start, candidates, .. }) => {
                let words = candidates.into_iter().map(|candidate| candidate.text).collect();
                let candidates = Candidates { id, start: start as usize, words };
                Event::Completed { candidates, typed: self.field.line() }
            }
            _ => return Ok(()),
        };

        self.send(event);
        Ok(())
    }

    fn finish(self, is_solved: bool) {
        // Firefox asks the learner, so this waits for the end of a round.
        if store::is_lasting() {
            store::Browser::persist(&store::Web);
        }
        if is_solved && self.setting == Setting::Page {
            embed::tell(self.router, embed::Event::Solved);
        }
    }

    fn try_to_carry_out(self, effect: Effect) -> Result<(), String> {
        match effect {
            Effect::Open(setup) => self.open(setup)?,
            Effect::Try(trial) => self.post(ToWorld::Trial(Packed::of(&trial)))?,
            Effect::Ask(request) => self.post(ToWorld::Help(Packed::of(&request)))?,
            Effect::Complete { id, line } => {
                let cursor = line.cursor as u32;
                self.post(ToWorld::Complete { id, terminal: TerminalId(0), line: line.text, cursor })?;
            }
            Effect::ShowLine(line) => self.field.show(&line),
            Effect::Finish { is_solved } => self.finish(is_solved),
            Effect::Stop(reason) => return Err(reason),
        }
        Ok(())
    }
}

impl FlowLink for RoundLink {
    type Flow = Round;
    type Event = Event;
    type Effect = Effect;

    fn flow(self) -> RwSignal<Round> {
        self.round
    }

    fn handle(self, round: &mut Round, event: Event) -> Vec<Effect> {
        let context =
            Context { store: store::get(), today: dom::today(), seed: dom::random_seed(), wants_tips: tips_are_on() };
        round.handle(event, context)
    }

    fn carry_out(self, effect: Effect) {
        if let Err(reason) = self.try_to_carry_out(effect) {
            self.on_stop.run(reason);
        }
    }
}
