//! Connects the flow of a question to its worker, its prompt and the record of learning.

use crate::base::{dom, flow::FlowLink, router::Router};
use crate::link::store::{
    self,
    kinds::learning::{Miss, Record},
};
use crate::link::world_link::{Report, WorldWorker};
use crate::views::console::field;
use leptos::{html::Textarea, prelude::*};
use lesson::question::{Kind, Question};
use page::console::line::Line;
use page::question::{Asking, Effect, Event, Outcome};
use picture::question::words::mistakes;

/// How a question is asked.
#[derive(Clone, Copy)]
pub struct Terms {
    pub on_answer: Option<Callback<Vec<String>>>,
    pub is_trial: bool,
    /// Otherwise its cluster waits for the first press.
    pub starts_at_once: bool,
    /// Whether you have just read the explanation of a wrong answer to the same question.
    pub is_repeated: bool,
    /// Whether it stands in a note, whose diagram shows how a cluster is built.
    pub is_in_text: bool,
}

/// One draw of a question, whose worker ends with its owner; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct QuestionLink {
    asking: RwSignal<Asking>,
    pub question: StoredValue<Question>,
    pub terms: Terms,
    pub prompt: NodeRef<Textarea>,
    worker: StoredValue<Option<WorldWorker>, LocalStorage>,
    router: Router,
}

impl QuestionLink {
    pub fn new(question: Question, seed: u64, terms: Terms) -> Self {
        Self {
            asking: RwSignal::new(Asking::new(question.draw(seed), seed)),
            question: StoredValue::new(question),
            terms,
            prompt: NodeRef::new(),
            worker: StoredValue::new_local(None),
            router: expect_context(),
        }
    }

    /// What is in the prompt; empty if there is none.
    pub fn line(self) -> Line {
        self.prompt.try_get_untracked().flatten().map(|area| field::read(&area)).unwrap_or_default()
    }

    pub fn show(self, line: &Line) {
        self.prompt.get_untracked().iter().for_each(|area| field::write(area, line));
    }

    fn spawn(self) -> Result<(), String> {
        let script = self.router.asset(&dom::meta("kubarium-worker").ok_or("the page does not name its worker")?);
        let modules = if self.peek(Asking::has_kubernetes) { "kubernetes" } else { "etcd" };

        let worker = WorldWorker::spawn(&script, modules, move |report| match report {
            Report::Message(bytes) => self.send(match protocol::decode(&bytes) {
                Ok(message) => Event::Report(message, self.line()),
                Err(reason) => Event::Died(reason),
            }),
            Report::Died(reason) => self.send(Event::Died(reason)),
            Report::CanAnswer | Report::HasCommonCode | Report::CanServe => {}
        })?;

        worker.prefetch();
        self.worker.set_value(Some(worker));
        Ok(())
    }

    fn finish(self, outcome: Outcome) {
        let (path, slug) = self.question.with_value(|question| (question.path(), question.slug.clone()));
        let is_on_show = self.terms.is_in_text && self.peek(|asking| asking.draw.kind == Kind::Build);

        Record::change(store::get(), |record| {
            record.levels.reach(&path, outcome.level(self.terms.is_repeated || is_on_show));
            // An answer that you have just read says nothing about tomorrow.
            if !self.terms.is_repeated {
                record.levels.review(Miss::Question(slug), outcome.is_right, dom::today());
            }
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
            Effect::Show(line) => return self.show(&line),
            Effect::Finish(outcome) => return self.finish(outcome),
        };

        if let Err(reason) = result {
            self.send(Event::Died(reason));
        }
    }
}
