//! Keeps the text of an overview and the picture together.

use crate::base::shown::{Closeup, ShownEvent};
use crate::base::{
    dom,
    island::{Mount, Place, Text},
    layout::{Breakage, Layout, Pane},
    router::{Router, TEXT},
};
use crate::link::world_link::{Narrator, NoteFacet};
use crate::views::hooks::{closest, in_next_frame};
use leptos::{ev, prelude::*};
use lesson::data::{Island, SectionData};
use page::reading::overview::{
    component_of, is_main_subject, part_of, section_about, section_around, section_in_view, subject_of,
};
use picture::component::{content_ids, target_of};
use protocol::Part;
use protocol::decisions::{Component, Target};
use web_sys::{Element, Event};

/// The sections of the open overview; a handle that can be copied.
#[derive(Clone, Copy)]
struct Sections {
    headings: StoredValue<Vec<Place>>,
    data: StoredValue<Vec<SectionData>>,
    current: RwSignal<usize>,
    /// The section to scroll to, as soon as the text is visible.
    wanted: RwSignal<Option<usize>>,
    world: NoteFacet,
    layout: Layout,
}

#[component]
pub fn Overview(text: Text) -> impl IntoView {
    let islands = text.islands(|island| if let Island::Section(data) = island { Some(data.clone()) } else { None });
    let (headings, data) = islands.into_iter().unzip();
    let sections = Sections {
        headings: StoredValue::new(headings),
        data: StoredValue::new(data),
        current: RwSignal::new(0),
        wanted: RwSignal::new(None),
        world: NoteFacet::from_context(),
        layout: expect_context(),
    };

    sections.follow_text();
    sections.follow_picture();

    let shown = sections.world.shown;
    Effect::new(move || {
        let subject = subject_of(&sections.data.read_value()[sections.current.get()]);
        shown.narrate(Narrator::Section, Some(subject));
    });
    on_cleanup(move || shown.narrate(Narrator::Section, None));

    let places = text.root().all(".overview-section").into_iter().enumerate();
    let bodies = places.map(|(index, place)| view! { <Section sections index place /> }).collect_view();
    let print = text.root().find(".overview-bar").map(|bar| {
        Effect::new(move || sections.mark_link(bar));
        view! { <Mount at=bar><button type="button" on:click=|_| _ = window().print()>"Print"</button></Mount> }
    });
    (bodies, print)
}

/// Marks a section while the picture is about it, and gives that of a component its buttons.
#[component]
fn Section(sections: Sections, index: usize, place: Place) -> impl IntoView {
    Effect::new(move || {
        let _ = place.element().toggle_attribute_with_force("data-current", sections.current.get() == index);
    });

    let component = component_of(&sections.data.read_value()[index].parts);
    let actions = place.find(".section-actions").zip(component);
    actions.map(|(at, component)| view! { <Mount at><Actions sections index component /></Mount> })
}

#[component]
fn Actions(sections: Sections, index: usize, component: Component) -> impl IntoView {
    let Sections { world, layout, .. } = sections;
    let heading = sections.headings.read_value()[index].element().id();

    let look_inside = move |_| {
        // A click in the diagram has also chosen the node.
        let is_its_process = |part: &Part| target_of(part).is_some_and(|target| target.component == component);
        let part = world.shown.part.get_untracked().filter(is_its_process).unwrap_or(part_of(component));

        sections.turn_to(index);
        world.shown.send(ShownEvent::Resumed);
        world.shown.open(Closeup::Inside(target_of(&part).unwrap_or(Target::new(component))));
    };
    let take_down = move |_| {
        sections.turn_to(index);
        layout.reveal(Pane::Cluster);
        layout.shown.send(ShownEvent::StoryBegun(Breakage::Without(component)));
    };

    view! {
        <button type="button" class="button small look-inside" aria-describedby=heading.clone() on:click=look_inside>
            "Look inside"
        </button>
        <button type="button" class="button small" aria-describedby=heading on:click=take_down>
            "What happens without it?"
        </button>
    }
}

impl Sections {
    /// The part whose inside or panel is open.
    fn open_part(self) -> Option<Part> {
        let inside = self.layout.shown.inside.get().map(|target| part_of(target.component));
        self.world.shown.part.get().or(inside)
    }

    /// Whether a followed command has the picture, and opens its insides.
    fn is_replaying(self) -> bool {
        self.world.shown.narrator.get_untracked() == Some(Narrator::Player)
    }

    /// The distance of each heading from the top of an element.
    fn tops_from(self, element: &Element) -> Vec<f64> {
        let origin = element.get_bounding_client_rect().top();
        self.headings.read_value().iter().map(|it| it.element().get_bounding_client_rect().top() - origin).collect()
    }

    /// Turns to the section that the reader scrolls to, or whose command they run.
    fn follow_text(self) {
        let Some(pane) = document().get_element_by_id(TEXT).map(Place::new) else { return };
        let measure = move || section_in_view(&self.tops_from(&pane.element()), pane.element().client_height().into());
        let in_view = StoredValue::new(measure());
        self.current.set(in_view.get_value());

        dom::listen(pane.element(), ev::scroll, move |_| {
            let index = measure();
            if pane.element().client_height() > 0 && index != in_view.get_value() {
                in_view.set_value(index);
                self.turn_to(index);
            }
        });
        dom::listen(pane.element(), ev::click, move |event| {
            if let Some(button) = closest(&event, ".run-button, .clean-button") {
                // The store is about an earlier command. It opens again if this one calls etcd.
                self.world.shown.send(ShownEvent::StoreClosed);
                self.turn_to(section_around(&self.tops_from(&button)));
            }
        });
    }

    fn turn_to(self, index: usize) {
        if index == self.current.get_untracked() {
            return;
        }
        self.current.set(index);

        let open = untrack(|| self.open_part());
        if !self.is_replaying() && open.is_some_and(|part| !is_main_subject(&self.data.read_value()[index], &part)) {
            self.world.shown.send(ShownEvent::Deselected);
            self.world.shown.send(ShownEvent::CloseupClosed);
        }
    }

    /// Leads to the section of a component that the reader selects in the picture, or whose inside the address names.
    fn follow_picture(self) {
        let router: Router = expect_context();
        // A link in the text also selects parts, and must not cost the reader their place.
        let is_in_picture = StoredValue::new(false);
        let locate = move |event: &Event| is_in_picture.set_value(closest(event, "#view-diagram").is_some());
        dom::listen(document(), ev::pointerdown, move |event| locate(&event));
        dom::listen(document(), ev::keydown, move |event| locate(&event));

        let turn = move |index: usize, is_first: bool| {
            if is_in_picture.get_value() && self.layout.explains_parts() && !self.is_replaying() && !router.embedded {
                // As after a link, Back returns to where the reader was.
                self.current.set(index);
                router.go_to_fragment(&router.route.get(), &self.headings.read_value()[index].element().id());
            } else if is_in_picture.get_value() || is_first && router.fragment.read().is_empty() {
                self.current.set(index);
                self.wanted.set(Some(index));
            }
        };
        Effect::new(move |earlier: Option<()>| {
            if let Some(target) = self.open_part().as_ref().and_then(target_of)
                && let Some(index) =
                    section_about(&self.data.get_value(), &content_ids(&part_of(target.component), true))
            {
                untrack(|| turn(index, earlier.is_none()));
            }
        });

        // On a phone, the text is behind another tab until the reader returns to it.
        Effect::new(move || {
            if let Some(index) = self.wanted.get()
                && self.layout.shows(Pane::Notes)
            {
                in_next_frame(move || {
                    self.headings.read_value()[index].element().scroll_into_view();
                    self.wanted.set(None);
                });
            }
        });
    }

    /// Marks the last link of the bar whose heading the reader has reached.
    fn mark_link(self, bar: Place) {
        let bar = bar.element();
        let link_to = |heading: &Place| dom::query(&bar, &format!("a[href$='#{}']", heading.element().id()));
        let current = self.headings.read_value()[..=self.current.get()].iter().rev().find_map(link_to);

        for link in dom::all(&bar, "a") {
            dom::set(&link, "aria-current", if Some(&link) == current.as_ref() { "location" } else { "false" });
        }
    }
}
