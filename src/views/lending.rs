//! Lends the picture's and the console's panes to the scene or question that you are at. `page::lending` has the rule.

use crate::base::island::{Mount, Place, Text};
use crate::base::layout::{Layout, LayoutEvent, Pane, mark_page};
use crate::base::shown::ShownEvent;
use crate::base::{dom, router::Router};
use crate::link::world_link::{ConsoleFacet, NoteFacet, PlayerFacet};
use crate::views::console::PROMPT;
use crate::views::hooks::{after, closest};
use crate::views::sequence::Sequence;
use crate::views::task_bar::{BORROWERS, Placement, Rank};
use leptos::{ev, html::Div, prelude::*};
use leptos_use_event_listener::{UseEventListenerOptions, use_event_listener_with_options};
use leptos_use_resize_observer::use_resize_observer;
use page::lending::{Activity, Lending, Spot};
use page::shown::Shown;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlTextAreaElement};

/// The parts of a text that use the note's cluster.
const OF_NOTE: &str = ".note-step, figure.run";
/// A finished step is only text.
const FINISHED: &str = ".note-step[data-state='done']:not([data-card])";
/// How long the text has to rest, in milliseconds. Scrolling past a scene does not start it.
const RESTING: u64 = 300;

/// The elements that cover the two panes while they have content.
#[derive(Clone, Copy, Default)]
pub struct LentPanes {
    cluster: NodeRef<Div>,
    console: NodeRef<Div>,
}

impl LentPanes {
    fn slot(pane: Pane) -> Option<NodeRef<Div>> {
        let Self { cluster, console } = expect_context();
        match pane {
            Pane::Cluster => Some(cluster),
            Pane::Console => Some(console),
            Pane::Notes => None,
        }
    }
}

/// The first child of a pane.
#[component]
pub fn LentSlot(pane: Pane) -> impl IntoView {
    LentPanes::slot(pane).map(|slot| view! { <div class="lent-slot" node_ref=slot></div> })
}

/// Follows where you are in a text; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Lender {
    lending: RwSignal<Lending>,
    spots: StoredValue<Vec<Place>>,
    is_borrower_busy: StoredValue<bool>,
    /// Asks for another look, once the text rests.
    moved: Trigger,
    was_hidden: StoredValue<bool>,
    layout: Layout,
    sequence: Sequence,
}

impl Lender {
    /// `None` if the text has neither a scene nor a question.
    pub fn of(text: Text) -> Option<Self> {
        text.root().find(BORROWERS)?;
        let scroller = text.root().element().closest(".note-scroll").ok()??;
        let router: Router = expect_context();
        let world = ConsoleFacet::from_context();
        let lender = Self {
            lending: RwSignal::default(),
            spots: StoredValue::new(text.root().all(&format!("{BORROWERS}, {OF_NOTE}"))),
            is_borrower_busy: StoredValue::new(false),
            moved: Trigger::new(),
            was_hidden: StoredValue::new(false),
            layout: expect_context(),
            sequence: expect_context(),
        };

        // Work in the note's cluster, such as that in a link, stays in view.
        if router.fragment.read_untracked().is_empty() && !untrack(|| world.has_typed()) {
            lender.lending.set(Lending::at_beginning());
        }

        dom::listen(scroller.clone(), ev::scroll, move |_| lender.moved.notify());
        // On a slow machine, the first look comes before the page appears, and a frame may never scroll.
        use_resize_observer(scroller.clone(), move |_, _| {
            if lender.was_hidden.try_get_value() == Some(true) {
                lender.moved.notify();
            }
        });
        Effect::new(move || {
            lender.moved.track();
            // Another chapter can open without any scrolling.
            router.fragment.track();
            let scroller = scroller.clone();
            after(RESTING, move || lender.look(&scroller, world));
        });

        let follow_press = move |event: &web_sys::Event| {
            if closest(event, "a[data-component]").is_some() {
                lender.change(Lending::leave);
            } else if let Some(spot) = lender.spot_of(&event_target(event)) {
                lender.change(|lending| lending.choose(spot));
            }
        };
        // Before the button's own handler, which may go on to the next task.
        let options = UseEventListenerOptions::default().capture(true);
        _ = use_event_listener_with_options(
            text.root().element(),
            ev::click,
            move |event| follow_press(&event),
            options,
        );
        dom::listen(text.root().element(), ev::input, move |event| follow_press(&event));

        // Typing at the note's prompt is a use of its current step.
        dom::listen(document(), ev::input, move |event| {
            let step = dom::query(&text.root().element(), ".note-step[data-card]");
            if event_target::<Element>(&event).id() == PROMPT
                && let Some(spot) = step.and_then(|step| lender.spot_of(&step))
            {
                lender.lending.write().choose(spot);
            }
        });

        Effect::new(move || {
            let target = document().get_element_by_id(&router.fragment.read());
            if target.as_ref().is_some_and(|target| target.id() == PROMPT) {
                lender.change(Lending::leave);
            } else if let Some(spot) = target.and_then(|target| lender.spot_of(&target)) {
                lender.change(|lending| lending.choose(spot));
            }
        });
        Some(lender)
    }

    /// The handle of the scene or question in a place. Unless it `may_borrow`, it stays in the text with its bar.
    pub fn borrower(self, place: Place, may_borrow: bool) -> Borrower {
        let spot = self.spot_of(&place.element());
        // In an exam, the notes are documentation, and the console has to stay that of the task.
        let exercise = NoteFacet::from_context().lab;
        // A presentation hides the text, and with it the controls of a scene.
        let is_presented = PlayerFacet::from_context().playback.is_presented;
        let may_borrow = Memo::new(move |_| may_borrow && exercise.read().is_none() && !is_presented.get());
        let is_at = Memo::new(move |_| spot.is_some() && self.lending.read().at() == spot);

        Effect::new(move || {
            let _ = place.element().toggle_attribute_with_force("data-at", is_at.get());
            // On a phone, the note's cluster would be below this one.
            if is_at.get() && may_borrow.get() {
                self.layout.send(LayoutEvent::StackClosed);
            }
        });

        let sequence = self.sequence;
        let position =
            Memo::new(move |_| if sequence.has_several() { sequence.position(place) } else { String::new() });
        let shown = self.layout.shown;
        let has_panes = Memo::new(move |_| is_at.get() && shown.with(Shown::borrower) == spot);
        let borrower = Borrower { lender: self, place, spot, is_at, position, may_borrow, has_panes };

        let wants_panes =
            Memo::new(move |_| is_at.get() && (borrower.uses(Pane::Cluster) || borrower.uses(Pane::Console)));
        Effect::new(move || {
            if let Some(spot) = spot.filter(|_| wants_panes.get()) {
                shown.send(ShownEvent::Borrowed(spot));
                on_cleanup(move || shown.send(ShownEvent::GivenBack(spot)));
            }
        });
        borrower
    }

    /// You go on from the task in this place, to the one that follows it in the text.
    pub fn pass(self, task: Place) {
        let Some(spot) = self.spot_of(&task.element()) else { return };
        // The one after it can be in another chapter.
        let has_next = self.spots.read_value().get(spot + 1).is_some_and(|next| next.element().client_height() > 0);
        self.change(|lending| lending.pass(spot, has_next));
    }

    fn spot_of(self, element: &Element) -> Option<usize> {
        self.spots.read_value().iter().position(|spot| spot.element().contains(Some(element)))
    }

    fn look(self, scroller: &Element, world: ConsoleFacet) {
        let window = scroller.get_bounding_client_rect();
        // Another tab hides the text, which is not the same as scrolling away.
        self.was_hidden.set_value(window.height() == 0.0);
        if self.was_hidden.get_value() {
            return;
        }

        let spot = |place: &Place| {
            if place.element().matches(FINISHED) == Ok(true) {
                return Spot { top: 0.0, bottom: 0.0, has_own_cluster: false };
            }

            let area = place.element().get_bounding_client_rect();
            Spot {
                top: (area.top() - window.top()) / window.height(),
                bottom: (area.bottom() - window.top()) / window.height(),
                has_own_cluster: place.element().matches(BORROWERS) == Ok(true),
            }
        };
        let spots: Vec<Spot> = self.spots.read_value().iter().map(spot).collect();

        let prompt = document().active_element().and_then(|focused| focused.dyn_into::<HtmlTextAreaElement>().ok());
        let activity = Activity {
            is_typing: prompt.is_some_and(|prompt| !prompt.value().is_empty()),
            is_note_busy: world.prompt.read_untracked().as_ref().is_some_and(|it| !it.awaits_command()),
            is_borrower_busy: self.is_borrower_busy.get_value(),
        };
        self.change(|lending| lending.look(&spots, activity));
    }

    /// The focus stays in the panes, whichever cluster they show.
    fn change(self, change: impl FnOnce(&mut Lending)) {
        let is_in_panes = document().active_element().is_some_and(|it| it.matches(".column *") == Ok(true));
        let before = self.lending.get_untracked().at();
        self.lending.update(change);

        if is_in_panes && self.lending.get_untracked().at() != before && !self.layout.narrow.get_untracked() {
            request_animation_frame(|| {
                // A slider reports a press before it takes the focus.
                if document().active_element().is_none_or(|it| it.matches(".notes input") != Ok(true)) {
                    focus_panes();
                }
            });
        }
    }
}

fn focus_panes() {
    let first = |selector| document().query_selector(selector).ok().flatten();
    match first(".lent-slot textarea").or_else(|| first(".lent-slot .question-part:not(.is-covered)")) {
        Some(control) => dom::focus_element(&control),
        None => dom::focus(PROMPT),
    }
}

/// A scene or a question in a text; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Borrower {
    lender: Lender,
    pub place: Place,
    /// Its index in the text.
    pub spot: Option<usize>,
    pub is_at: Memo<bool>,
    /// Such as "Step 2 of 4"; empty for the only task of a text.
    pub position: Memo<String>,
    may_borrow: Memo<bool>,
    has_panes: Memo<bool>,
}

impl Borrower {
    /// Whether what belongs into a pane goes there, instead of into the text.
    pub fn uses(self, pane: Pane) -> bool {
        let layout = self.lender.layout;
        self.may_borrow.get() && !layout.narrow.get() && layout.shows(pane)
    }

    /// Its card is your task while you are at it.
    pub fn placement(self) -> Placement {
        Placement::Figure(Memo::new(move |_| {
            let rank = if self.may_borrow.get() { Rank::Borrower } else { Rank::Aside };
            (self.is_at.get() && self.lender.layout.shows(Pane::Notes)).then_some(rank)
        }))
    }

    /// Keeps the panes while a command runs in its cluster, until the current owner ends.
    pub fn stay_while(self, is_busy: Memo<bool>) {
        let Lender { is_borrower_busy, moved, .. } = self.lender;
        Effect::new(move || {
            if self.is_at.get() && is_busy.get() {
                is_borrower_busy.set_value(true);
                on_cleanup(move || {
                    if is_borrower_busy.try_set_value(false).is_none() {
                        moved.notify();
                    }
                });
            }
        });
    }

    /// Gives the panes to the next task, and scrolls to the text before that.
    pub fn read_on(self) {
        self.lender.pass(self.place);
        if let Some(start) = self.place.element().next_element_sibling() {
            start.scroll_into_view();
            dom::set(&start, "tabindex", "-1");
            dom::focus_in_place(&start);
        }
        if untrack(|| self.uses(Pane::Console)) {
            request_animation_frame(focus_panes);
        }
    }

    /// Using its panes counts like a press in its place, unless that has just given them back.
    fn keep(self) {
        if let Some(spot) = self.lender.lending.get_untracked().at().filter(|_| self.is_at.get_untracked()) {
            self.lender.change(|lending| lending.choose(spot));
        }
    }
}

/// Draws its children in a pane while you are at their scene or question, or else here if there is no such pane.
#[component]
pub fn Lent(
    /// `None` outside of a text.
    borrower: Option<Borrower>,
    pane: Pane,
    /// Whose cluster the pane shows.
    title: &'static str,
    children: ChildrenFn,
) -> impl IntoView {
    let slot = LentPanes::slot(pane);
    let is_in_pane = Memo::new(move |_| borrower.is_some_and(|borrower| borrower.uses(pane)));

    move || {
        let Some(borrower) = borrower.filter(|_| is_in_pane.get()) else { return Some(untrack(|| children())) };
        let at = Place::new(slot?.get().filter(|_| borrower.has_panes.get())?.into());
        let children = children.clone();
        let give_back = move |_| borrower.lender.change(Lending::leave);
        mark_page("lends");

        let lent = move || {
            view! {
                <Mount at>
                    <section
                        class="lent"
                        aria-label=title
                        on:pointerdown=move |_| borrower.keep()
                        on:keydown=move |_| borrower.keep()
                    >
                        // The picture needs all of its pane.
                        <div class=if pane == Pane::Console { "pane-bar" } else { "visually-hidden" }>
                            <h2 class="pane-title">{title}</h2>
                            {(pane == Pane::Console).then(|| view! {
                                <button type="button" class="button small" on:click=give_back>"Back to your cluster"</button>
                            })}
                        </div>
                        {children()}
                    </section>
                </Mount>
            }
        };
        Some(untrack(lent).into_any())
    }
}

/// Leads from the text to the picture, while that is in its pane.
#[component]
pub fn ToPanes(borrower: Borrower, label: &'static str) -> impl IntoView {
    // The click itself lends the panes, like any other in this place.
    let follow = |_| request_animation_frame(focus_panes);
    view! {
        <button type="button" class="button plain to-panes" hidden=move || !borrower.uses(Pane::Cluster) on:click=follow>
            {label}
        </button>
    }
}
