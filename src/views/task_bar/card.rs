//! Keeps a task's card in view. `page::task_bar::sight` has the distances.

use super::TaskPlace;
use crate::base::{dom, island::relocate, voice::Voice};
use crate::views::hooks::{closest, in_next_frame};
use leptos::{ev, html, prelude::*};
use leptos_use_resize_observer::use_resize_observer;
use page::task_bar::sight::{Bounds, Sight};
use page::task_bar::{Bar, TaskState};
use web_sys::Element;

/// The parts of a text that have a cluster of their own.
pub const BORROWERS: &str = ".scene-box, .question-place";
/// The reply and the buttons.
const ANSWER: &str = ":scope > .task-answer";
/// The reply and the remarks, which scroll above the console.
const SAID: &str = ".task-said";

/// Brings a new hint into view above the console, where a long reply would hide it. Use it as `use:show_hint`.
pub fn show_hint(hint: Element) {
    in_next_frame(move || {
        if let Ok(Some(said)) = hint.closest(SAID) {
            said.scroll_by_with_x_and_y(0.0, edges(&hint, &said).0);
        }
    });
}

/// A bar in the document; a handle that can be copied.
#[derive(Clone, Copy)]
pub(super) struct Card {
    pub bar: Memo<Bar<()>>,
    pub root: NodeRef<html::Section>,
    pub sight: RwSignal<Sight>,
    /// Gets the label of a button.
    pub on_press: Callback<String>,
    on_line: Option<Callback<String, bool>>,
    /// Whether you have done anything for the task. Until then, what it says is no reply.
    is_used: StoredValue<bool>,
    /// The finished task from which you have come.
    finished: StoredValue<Option<Element>, LocalStorage>,
    /// Asks to show the reply, once it is drawn.
    wanted: Trigger,
    voice: Voice,
}

impl Card {
    pub fn new(bar: Memo<Bar<()>>, on_press: Callback<String>, on_line: Option<Callback<String, bool>>) -> Self {
        Self {
            bar,
            root: NodeRef::new(),
            sight: RwSignal::default(),
            on_press,
            on_line,
            is_used: StoredValue::new(false),
            finished: StoredValue::new_local(None),
            wanted: Trigger::new(),
            voice: Voice::from_context(),
        }
    }

    pub fn note_use(self) {
        self.is_used.try_set_value(true);
    }

    /// Scrolls back from a hint to the reply.
    pub fn rewind_words(self) {
        if let Some(said) = self.root.try_get_untracked().flatten().and_then(|root| dom::query(&root, SAID)) {
            said.set_scroll_top(0);
        }
    }

    /// You have entered a command, so you need the whole card. The same mistake again would leave the reply as it is.
    pub fn note_command(self) {
        self.note_use();
        if self.bar.read_untracked().state == TaskState::Wrong || self.sight.get_untracked() == Sight::CutOff {
            self.wanted.notify();
        }
    }

    /// Offers the exercise a line from the prompt; `false` if it is a command for the shell.
    pub fn take_line(self, line: &str) -> bool {
        let is_taken = self.on_line.is_some_and(|on_line| on_line.run(line.to_owned()));
        if is_taken {
            self.note_use();
            self.wanted.notify();
        }
        is_taken
    }

    /// What Enter does: it reads on as far as the buttons, and then takes the way on. `false` if it has nothing to do.
    pub fn go_on(self) -> bool {
        if self.sight.get_untracked() != Sight::InView {
            self.scroll(|bounds, text| {
                let stops: Vec<f64> = dom::all(text, BORROWERS).iter().map(|stop| edges(stop, text).0).collect();
                bounds.way_on(&stops)
            });
            self.voice.say("Scrolled toward the task.");
            return true;
        }

        let label = self.bar.read_untracked().way_on().map(|button| button.label.clone());
        label.map(|label| self.on_press.run(label)).is_some()
    }

    /// Scrolls toward the card, without skipping any of the text that follows `finished`.
    pub fn approach_from(self, finished: &Element) {
        self.finished.try_set_value(Some(finished.clone()));
        self.scroll(|bounds, text| bounds.way_from(edges(finished, text).1));
    }

    pub fn focus(self) {
        self.show_reply();
        self.root.get_untracked().inspect(|root| dom::focus_in_place(root));
    }

    /// Moves the card above the console while it `is_docked`, and otherwise shows each reply.
    pub fn follow(self, place: TaskPlace, is_current: Memo<bool>, is_docked: Memo<bool>) {
        Effect::new(move || {
            let Some(root) = self.root.get().map(Element::from) else { return };
            if !is_docked.get() {
                return untrack(|| self.observe(root));
            }

            let has_focus = root.matches(":focus-within") == Ok(true);
            relocate(&root, &place.element());
            self.sight.set(Sight::InView);
            if has_focus {
                in_next_frame(move || {
                    if dom::nobody_has_focus() {
                        self.focus();
                    }
                });
            }
        });

        let news = Memo::new(move |before: Option<&Option<(TaskState, String)>>| {
            self.bar.read().news().or_else(|| before.cloned().flatten())
        });
        Effect::new(move || {
            self.wanted.track();
            if news.read().is_some() && self.is_used.get_value() {
                self.rewind_words();
                in_next_frame(move || self.show_reply());
            }
        });

        // Some tasks are done in the picture.
        dom::listen(document(), ev::focusin, move |event| {
            let is_your_turn = is_current.get_untracked() && self.bar.read_untracked().state != TaskState::Waiting;
            if is_your_turn && closest(&event, ".pane-cluster, .panel, .lent").is_some() {
                self.note_use();
            }
        });
    }

    fn observe(self, root: Element) {
        let Some((text, answer)) = text_around(&root).zip(dom::query(&root, ANSWER)) else { return };
        dom::listen(text.clone(), ev::scroll, move |_| self.look());
        // The panel takes its room from the text, and a card that was in view stays above it.
        let room = StoredValue::new(0.0);
        use_resize_observer(text, move |_, _| {
            self.scroll(|bounds, _| {
                let before = Bounds { height: room.try_get_value().unwrap_or(0.0), ..bounds };
                room.try_set_value(bounds.height);
                let is_cut = before.height > bounds.height && before.sight() == Sight::InView;
                if is_cut { (bounds.bottom - bounds.height).max(0.0).ceil() } else { 0.0 }
            });
            self.look();
        });

        // A hint or an explanation must not push the buttons out of view.
        let height = StoredValue::new(0.0);
        use_resize_observer(answer, move |_, _| {
            self.scroll(|bounds, text| {
                let before = Bounds { bottom: bounds.reply + height.try_get_value().unwrap_or(0.0), ..bounds };
                height.try_set_value(bounds.bottom - bounds.reply);

                let way = match self.finished.get_value() {
                    _ if self.is_used.get_value() => bounds.way_to_reply(),
                    Some(finished) => bounds.way_from(edges(&finished, text).1),
                    None => 0.0,
                };
                if before.sight() == Sight::InView { way.max(0.0) } else { 0.0 }
            });
        });

        // The text above the card can change its height.
        if let Ok(Some(page)) = root.closest(".note") {
            use_resize_observer(page, move |_, _| self.look());
        }
    }

    fn show_reply(self) {
        self.scroll(|bounds, _| bounds.way_to_reply());
    }

    /// Only the text scrolls, and never a page that embeds it.
    fn scroll(self, way: impl FnOnce(Bounds, &Element) -> f64) {
        if let Some((bounds, text)) = self.measure() {
            text.scroll_by_with_x_and_y(0.0, way(bounds, &text));
            self.look();
        }
    }

    fn look(self) {
        let sight = self.measure().map(|(bounds, _)| bounds.sight()).unwrap_or_default();
        if self.sight.try_get_untracked().is_some_and(|before| before != sight) {
            self.sight.set(sight);
        }
    }

    /// `None` unless the card is in a visible text.
    fn measure(self) -> Option<(Bounds, Element)> {
        let root = self.root.try_get_untracked()?.filter(|root| root.client_height() > 0)?;
        let text = text_around(&root)?;
        let (top, end) = edges(&root, &text);
        let (reply, end_of_buttons) = edges(&dom::query(&root, ANSWER)?, &text);

        // Buttons that stick to the edge cover a part of the card, which you have to see before you begin.
        let bottom = if self.is_used.get_value() { end_of_buttons } else { end };
        Some((Bounds { top, reply, bottom, height: text.client_height().into() }, text))
    }
}

fn text_around(card: &Element) -> Option<Element> {
    card.closest(".note-scroll").ok()?
}

/// The top and the bottom of an element, from the top of the visible text.
fn edges(element: &Element, text: &Element) -> (f64, f64) {
    let area = element.get_bounding_client_rect();
    let origin = text.get_bounding_client_rect().top();
    (area.top() - origin, area.bottom() - origin)
}
