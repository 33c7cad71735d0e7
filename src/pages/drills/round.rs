//! Passes what happens on the screen and in the workers to a [`Round`], and carries out its effects.

use super::screen::{Action, Screen};
use super::{prompt, summary, view, world::Worlds};
use crate::base::{dom, paint};
use crate::link::{embed, store};
use crate::views::help::tips_are_on;
use lesson::drill::Drills;
use page::drills::{Command, Context, Effect, Event, Mode, Round};
use protocol::{FromWorld, ToWorld, objects::Packed};

const UNREADABLE: &str = "the answer of the cluster could not be read";

/// Plays rounds of the named drills, until the learner leaves.
pub async fn play(screen: &Screen, drills: &Drills, names: &str) -> Result<(), String> {
    let mode = if screen.router.embedded { Mode::Embedded } else { Mode::Teaching };
    let mut player = Player {
        screen,
        drills,
        round: Round::new(drills, names, mode),
        worlds: Worlds::default(),
        completion: prompt::Completion::default(),
        may_focus: !screen.router.embedded || !screen.is_page(),
    };

    player.step(Event::Command(Command::Start))?;
    player.may_focus = true;
    loop {
        player.act(screen.actions.next().await?)?;
    }
}

struct Player<'a> {
    screen: &'a Screen,
    drills: &'a Drills,
    round: Round<'a>,
    worlds: Worlds,
    completion: prompt::Completion,
    /// A frame that has just loaded must not take the focus from the page around it.
    may_focus: bool,
}

impl Player<'_> {
    fn act(&mut self, action: Action) -> Result<(), String> {
        let turn = self.round.current();
        match action {
            Action::Command(command) => {
                self.completion.candidates.clear();
                self.step(Event::Command(command))?;
            }
            Action::Report(modules, report) => {
                if let Some(message) = self.worlds.receive(modules, report)? {
                    self.receive(message)?;
                }
            }
            Action::Complete => {
                let is_staged = turn.is_some_and(|turn| turn.question.is_some());
                if let Some(request) = self.completion.request().filter(|_| is_staged) {
                    self.worlds.send(&request)?;
                }
            }
            Action::Recall => {
                if let Some(answer) = turn.and_then(|turn| turn.answers.last()) {
                    prompt::fill(&answer.line);
                }
            }
        }
        Ok(())
    }

    fn receive(&mut self, message: FromWorld) -> Result<(), String> {
        match message {
            FromWorld::Ready => self.step(Event::Opened)?,
            FromWorld::Trial(outcome) => self.step(Event::Tried(outcome.open().ok_or(UNREADABLE)?))?,
            FromWorld::Help(answer) => self.step(Event::Help(answer.open().ok_or(UNREADABLE)?))?,
            FromWorld::Completion { id, start, candidates, .. } if id == self.completion.id => {
                if let Some(question) = self.round.current().and_then(|turn| turn.question.as_ref()) {
                    let candidates = candidates.into_iter().map(|candidate| candidate.text).collect();
                    self.completion.finish(start as usize, candidates, &question.task());
                    self.draw();
                }
            }
            _ => {}
        }
        Ok(())
    }

    fn step(&mut self, event: Event) -> Result<(), String> {
        let context =
            Context { store: store::get(), today: dom::today(), seed: dom::random_seed(), wants_tips: tips_are_on() };
        let effects = self.round.handle(event, context)?;

        self.draw();
        dom::query(&self.screen.root, "[role=status]:not(:empty)").iter().for_each(dom::keep_in_sight);
        effects.into_iter().try_for_each(|effect| self.carry_out(effect))
    }

    fn carry_out(&mut self, effect: Effect) -> Result<(), String> {
        match effect {
            Effect::Open(setup) => {
                prompt::take();
                if self.may_focus {
                    dom::focus(prompt::ID);
                    dom::query(&self.screen.root, ".drill-top").iter().for_each(dom::keep_in_sight);
                }
                if self.worlds.open(self.screen, setup)? {
                    self.step(Event::Opened)?;
                }
            }
            Effect::Try(trial) => self.worlds.send(&ToWorld::Trial(Packed::of(&trial)))?,
            Effect::Ask(request) => self.worlds.send(&ToWorld::Help(Packed::of(&request)))?,
            Effect::Finish { is_solved } => {
                _ = paint::focus_on("repeat") || paint::focus_on("start");
                if is_solved && self.screen.is_page() {
                    embed::tell(self.screen.router, embed::Event::Solved);
                }
            }
        }
        Ok(())
    }

    fn draw(&self) {
        // Firefox asks the learner, so this waits for the end of a round.
        if self.round.current().is_none() && store::is_lasting() {
            store::Browser::persist(&store::Web);
        }

        self.screen.paint(match self.round.current() {
            Some(turn) => view::turn(self.screen, &self.round, turn, &self.completion.candidates),
            None => summary::view(self.screen, self.drills, &self.round),
        });
    }
}
