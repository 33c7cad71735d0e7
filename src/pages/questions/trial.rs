//! A question in a trial, whose answer is stored and only judged at the end.

use super::link::QuestionLink;
use crate::base::flow::FlowLink;
use leptos::prelude::*;
use page::question::{Asking, Event};

/// The context in which a trial gives a question its [draft](Asking::draft).
#[derive(Clone)]
pub enum TrialAnswer {
    /// You can still change it.
    Open { draft: String, on_change: Callback<String> },
    /// It is judged as soon as the cluster is ready.
    HandedIn(String),
    /// The same for another look at the verdict, which is not recorded again.
    Reviewed(String),
}

impl TrialAnswer {
    /// Whether the question around the caller has had its verdict before.
    pub(super) fn is_reviewed() -> bool {
        matches!(use_context::<Self>(), Some(Self::Reviewed(_)))
    }
}

/// Gives a new question its answer, if it belongs to a trial.
pub(super) fn continue_answer(link: QuestionLink) {
    let Some(answer) = use_context::<TrialAnswer>() else { return };
    let (TrialAnswer::Open { draft, .. } | TrialAnswer::HandedIn(draft) | TrialAnswer::Reviewed(draft)) = &answer;
    link.flow().update(|asking| asking.restore(draft));

    if let TrialAnswer::Open { on_change, .. } = answer {
        let draft = link.select(Asking::draft);
        Effect::watch(move || draft.get(), move |draft, _, _| on_change.run(draft.clone()), false);
        return;
    }

    let is_complete = link.peek(|asking| asking.answer.is_complete());
    let takes_answer = link.select(Asking::takes_answer);
    Effect::new(move || {
        if !is_complete {
            if let Some(on_answer) = link.terms.on_answer {
                on_answer.run(vec!["Your answer was not complete.".to_owned()]);
            }
        } else if takes_answer.get() {
            link.send(Event::Check);
        }
    });
}
