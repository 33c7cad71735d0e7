//! Connects the flow of a question to its worker, its prompt and the record of learning.

use crate::base::{dom, flow::FlowLink, router::Router};
use crate::link::side_world::SideWorld;
use crate::link::store::{self, kinds::learning::Record};
use crate::views::prompt::Field;
use leptos::prelude::*;
use lesson::question::Question;
use page::question::{Asking, Effect, Event, Outcome, Setting};
use picture::question::words::mistakes;

/// How a question is asked.
#[derive(Clone, Copy)]
pub struct Terms {
    pub on_answer: Option<Callback<Vec<String>>>,
    pub setting: Setting,
    /// Whether you have just read the explanation of a wrong answer to the same question.
    pub is_repeated: bool,
}

/// One draw of a question, whose worker ends with its owner; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct QuestionLink {
    asking: RwSignal<Asking>,
    pub question: StoredValue<Question>,
    pub terms: Terms,
    pub field: Field,
    worker: StoredValue<Option<SideWorld>, LocalStorage>,
    router: Router,
}

impl QuestionLink {
    pub fn new(question: Question, seed: u64, terms: Terms) -> Self {
        Self {
            asking: RwSignal::new(Asking::new(question.draw(seed), seed)),
            question: StoredValue::new(question),
            terms,
            field: Field::of_shell(),
            worker: StoredValue::new_local(None),
            router: expect_context(),
        }
    }

    fn spawn(self) -> Result<(), String> {
        let worker = SideWorld::spawn(self.router, self.peek(Asking::has_kubernetes), move |report| {
            self.send(report.map_or_else(Event::Died, |message| Event::Report(message, self.field.line())));
        })?;

        worker.prefetch();
        self.worker.set_value(Some(worker));
        Ok(())
    }

    fn finish(self, outcome: Outcome) {
        Record::change(store::get(), |record| {
            outcome.record(&mut record.levels, &self.question.read_value(), self.terms.is_repeated, dom::today());
        });

        store::announce();
        self.terms.on_answer.iter().for_each(|on_answer| on_answer.run(self.peek(mistakes)));
    }
}

impl FlowLink for QuestionLink {
    type Flow = Asking;
    type Event = Event;
    type Effect = Effect;

    fn flow(self) -> RwSignal<Asking> {
        self.asking
    }

    fn handle(self, asking: &mut Asking, event: Event) -> Vec<Effect> {
        asking.handle(event)
    }

    fn carry_out(self, effect: Effect) {
        let result = match effect {
            Effect::Spawn => self.spawn(),
            Effect::Send(message) => {
                self.worker.with_value(|worker| worker.iter().try_for_each(|it| it.send(&message)))
            }
            Effect::End => return self.worker.set_value(None),
            Effect::Show(line) => return self.field.show(&line),
            Effect::Finish(outcome) => return self.finish(outcome),
        };

        if let Err(reason) = result {
            self.send(Event::Died(reason));
        }
    }
}
