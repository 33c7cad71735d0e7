//! Which of a page's tasks you are at. That one gets the prompt's lines, and the place above the console.

use super::{card::Card, read_aloud::text_between};
use crate::base::paint::{Create, el};
use crate::base::{
    dom,
    island::Place,
    layout::{Layout, Pane},
    voice::Voice,
};
use crate::link::world_link::PanelFacet;
use leptos::{html, prelude::*};
use std::sync::Arc;
use web_sys::Element;

const NAMES: &str = ":is(.task-title, .task-more) code:not(pre *, a *, button *, .button *)";

/// What a finished task is about in the output.
#[derive(Clone)]
pub struct Evidence {
    /// Whether a line is one that the task has asked for.
    pub is_expected: Arc<dyn Fn(&str) -> bool + Send + Sync>,
    /// The code in its result.
    pub quoted: Vec<String>,
    /// The code in its instruction, which only counts in the expected lines.
    pub named: Vec<String>,
}

/// Of several tasks, you are at the one with the highest rank.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Rank {
    /// A scene or a question that leaves the panes to the page.
    Aside,
    Page,
    /// One that has borrowed them.
    Borrower,
}

#[derive(Clone, Copy)]
struct Claim {
    id: u32,
    rank: Rank,
    card: Card,
}

/// The tasks of the page; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct TaskPlace {
    /// It exists before the workbench is built, so a bar can move in at any time.
    element: Place,
    claims: RwSignal<Vec<Claim>>,
    last_id: StoredValue<u32>,
    voice: Voice,
    /// Whether the task has accepted your latest command.
    pub has_accepted: RwSignal<bool>,
    /// Set while you are at a finished step that has asked for output.
    pub evidence: RwSignal<Option<Evidence>>,
    /// The code in the task that you have tapped, which the prompt inserts. Each `set` is a tap.
    pub picked: RwSignal<String>,
}

impl TaskPlace {
    /// Creates the place, and provides it as a context.
    pub fn provide() -> Self {
        let place = Self {
            element: Place::new(el("div", "task-place prose").build().expect("a page can create a <div>")),
            claims: RwSignal::default(),
            last_id: StoredValue::new(0),
            voice: Voice::from_context(),
            has_accepted: RwSignal::new(false),
            evidence: RwSignal::default(),
            picked: RwSignal::default(),
        };
        provide_context(place);
        place
    }

    /// Whether the page has a task.
    pub fn is_taken(self) -> bool {
        !self.claims.read().is_empty()
    }

    /// Whether you are in an exercise, which no button may solve for you.
    pub fn is_exercise(self) -> bool {
        self.is_taken() || PanelFacet::from_context().lab.read().is_some()
    }

    /// The names and paths that you can see in the task.
    pub fn names(self) -> Vec<String> {
        let Some(root) = untrack(|| self.current()?.root.get()) else { return Vec::new() };
        let visible = dom::all(&root, NAMES).into_iter().filter(|code| code.get_bounding_client_rect().width() > 0.0);
        visible.filter_map(|code| code.text_content()).collect()
    }

    /// Reads on toward the task, or goes on from it; `false` if it is your turn.
    pub fn go_on(self) -> bool {
        untrack(|| self.current().is_some_and(Card::go_on))
    }

    /// Offers the task a line from the prompt; `false` if it is a command for the shell.
    pub fn take_line(self, line: &str) -> bool {
        match line.trim() {
            "" => self.go_on(),
            line => untrack(|| self.current().is_some_and(|card| card.take_line(line))),
        }
    }

    /// You have entered a command, so what the task says next is a reply.
    pub fn note_command(self) {
        self.has_accepted.set(false);
        untrack(|| self.current().into_iter().for_each(Card::note_command));
    }

    /// Shows the task's card, and gives it the focus.
    pub fn focus(self) {
        request_animation_frame(move || untrack(|| self.current().into_iter().for_each(Card::focus)));
    }

    /// Shows the text after a task that you have finished, and the next card too if both fit.
    pub fn read_on_from(self, finished: Element, layout: Layout) {
        request_animation_frame(move || {
            untrack(|| self.current().inspect(|card| card.approach_from(&finished)));

            if untrack(|| !layout.narrow.get() && layout.shows(Pane::Console)) {
                dom::focus_first(".pane-console textarea");
                // With the focus in the console, a screen reader would skip that text.
                self.voice.say(text_between(&finished, self.card_element().as_ref()));
            } else {
                let start = finished.next_element_sibling().unwrap_or(finished);
                dom::set(&start, "tabindex", "-1");
                dom::focus_in_place(&start);
            }
        });
    }

    /// Such as "Create a pod · Step 1 of 4"; empty without a task.
    pub fn title(self) -> String {
        let Some(bar) = self.current().map(|card| card.bar.get()) else { return String::new() };
        if bar.position.is_empty() { bar.task } else { format!("{} · {}", bar.task, bar.position) }
    }

    /// The element above the console.
    pub fn element(self) -> Element {
        self.element.element()
    }

    /// Adds a task while it has a rank, and returns whether you are at it.
    pub(super) fn claim(self, card: Card, rank: Memo<Option<Rank>>) -> Memo<bool> {
        self.last_id.update_value(|id| *id += 1);
        let id = self.last_id.get_value();
        let set_rank = move |rank: Option<Rank>| {
            self.claims.try_update(|claims| {
                claims.retain(|claim| claim.id != id);
                claims.extend(rank.map(|rank| Claim { id, rank, card }));
            });
        };

        // Between two steps, the page must not be without a task, or its layout would change.
        set_rank(rank.get_untracked());
        Effect::new(move || set_rank(rank.get()));
        on_cleanup(move || set_rank(None));

        let is_accepted = Memo::new(move |_| card.bar.read().is_next_due());
        let report = move |is_accepted: &bool, _: Option<&bool>, _| {
            if rank.get_untracked() == Some(Rank::Page) {
                self.has_accepted.set(*is_accepted);
            }
        };
        Effect::watch(move || is_accepted.get(), report, false);

        Memo::new(move |_| self.highest().is_some_and(|claim| claim.id == id))
    }

    /// The card of the task that you are at. Not reactive.
    pub(super) fn card_element(self) -> Option<Element> {
        untrack(|| self.current()?.root.get()).map(Element::from)
    }

    pub(super) fn current(self) -> Option<Card> {
        self.highest().map(|claim| claim.card)
    }

    fn highest(self) -> Option<Claim> {
        self.claims.read().iter().max_by_key(|claim| (claim.rank, claim.id)).copied()
    }
}

/// The place above the console. While the task is in the text, it only has the keyboard's way there.
#[component]
pub fn TaskSlot(
    /// Whether the arrangement has a place for the card outside the text.
    has_place: Signal<bool>,
    /// Whether the text is on the screen, which a presentation or an editor can cover.
    has_text: Signal<bool>,
) -> impl IntoView {
    let place: TaskPlace = expect_context();
    let layout: Layout = expect_context();
    let slot = NodeRef::<html::Div>::new();
    slot.on_load(move |slot| _ = slot.append_child(&place.element()));

    view! {
        <div
            class="task-slot"
            class:awaits-choice=move || place.current().is_some_and(|card| card.bar.read().awaits_choice)
            hidden=move || !place.is_taken() || !has_place.get() || layout.shows(Pane::Notes)
            node_ref=slot
        ></div>
        <Show when=move || place.is_taken() && has_text.get()>
            <div class="to-task">
                <button type="button" class="button primary task-shortcut" on:click=move |_| place.focus()>
                    "Go to the task"
                </button>
            </div>
        </Show>
    }
}
