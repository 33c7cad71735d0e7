//! Shows a line word by word: beside the prompt, or in a block of a page.

use super::ask;
use crate::base::voice::say_text_and_changes;
use crate::base::{
    dom,
    lazy::{LazyView, wasm_split},
};
use crate::link::world_link::{ConsoleFacet, Phase};
use crate::views::help::WordByWord;
use crate::views::hooks::in_next_frame;
use leptos::{either::Either, html, prelude::*};
use protocol::help::{Request, Word};

/// The explanations that wait for the world's answer; a context that the console and the page's text share.
#[derive(Clone, Copy, Default)]
pub struct Explanations {
    last_id: StoredValue<u64>,
    waiting: StoredValue<Vec<(u64, Words)>>,
}

type Words = RwSignal<Option<Vec<Word>>>;

impl Explanations {
    /// The id for a request, whose answer goes to `words`.
    fn wait(self, words: Words) -> u64 {
        let id = self.last_id.get_value() + 1;
        self.last_id.set_value(id);
        self.waiting.write_value().push((id, words));
        id
    }

    pub(super) fn answer(self, id: u64, answer: Vec<Word>) {
        if let Some((_, words)) = self.waiting.write_value().extract_if(.., |(other, _)| *other == id).next() {
            words.try_set(Some(answer));
        }
    }
}

/// The card that explains the commands in a block of a page.
#[wasm_split(views, fallible)]
pub(crate) fn lazy_explanation(script: String) -> LazyView {
    Ok(ViewFn::from(move || {
        view! {
            <div class="gloss-card" role="group" aria-label="Word by word" use:say_text_and_changes>
                <Explanation line=script.clone() />
            </div>
        }
    }))
}

/// Asks the world about a line, and shows the answer.
#[component]
pub fn Explanation(line: String) -> impl IntoView {
    let world = ConsoleFacet::from_context();
    let words = Words::new(None);
    let id = expect_context::<Explanations>().wait(words);

    // A new world knows nothing of earlier requests.
    Effect::new(move || {
        if world.phase.get() == Phase::Ready && words.read_untracked().is_none() {
            ask(world, &Request::Words { id, line: line.clone() });
        }
    });

    let host = NodeRef::<html::Div>::new();
    Effect::new(move || {
        let Some(host) = host.get().filter(|_| words.read().is_some()) else { return };
        in_next_frame(move || {
            // If not all of it fits, its beginning matters most.
            dom::keep_in_sight(&host);
            dom::query(&host, "dl > div").inspect(dom::keep_in_sight);
        });
    });

    let content = move || match words.get() {
        Some(words) if words.is_empty() => Either::Left("This text has no command."),
        Some(words) => Either::Right(view! { <WordByWord words /> }),
        None => Either::Left(match world.phase.get() {
            Phase::Ready => "Looking up the words…",
            Phase::Failed { .. } => "The explanation needs the cluster, which has stopped. Start it again.",
            _ => "The explanation appears when the cluster has started.",
        }),
    };

    view! { <div node_ref=host>{content}</div> }
}
