//! Keeps the text of an overview and the picture together.

use crate::base::{
    dom,
    island::{Mount, Place, Text},
    layout::{Breakage, HIGH, Layout, Pane, mark_page},
    router::{Router, TEXT},
};
use crate::link::world_link::{Narrator, NoteFacet};
use crate::views::hooks::{closest, in_next_frame};
use leptos::{ev, prelude::*};
use lesson::data::{Island, SectionData};
use page::reading::overview::{component_of, is_main_subject, part_of, section_about, section_in_view, subject_of};
use picture::component::content_ids;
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
    sections.follow_picks(text.root());

    let spotlight = sections.world.spotlight;
    Effect::new(move || {
        let subject = subject_of(&sections.data.read_value()[sections.current.get()]);
        spotlight.set(Narrator::Section, Some(subject));
    });
    on_cleanup(move || spotlight.set(Narrator::Section, None));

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
        world.end_story();
        layout.pressed.set(None);
        sections.turn_to(index);

        // A click in the diagram has also chosen the node. A story that ends closes its own insides first.
        let picked = layout.picked.get_untracked().filter(|target| target.component == component);
        request_animation_frame(move || layout.inside.set(Some(picked.unwrap_or(Target::new(component)))));
    };
    let take_down = move |_| {
        world.end_story();
        world.selected.set(None);
        sections.turn_to(index);

        layout.reveal(Pane::Cluster);
        layout.pressed.set(Some(Breakage::Without(component)));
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
        let inside = self.layout.inside.get().map(|target| part_of(target.component));
        self.world.selected.get().or(inside)
    }

    /// Whether a followed command has the picture, and opens its insides.
    fn is_replaying(self) -> bool {
        self.world.spotlight.narrator.get_untracked() == Some(Narrator::Player)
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
                self.layout.is_store_open.set(false);
                // The output needs the room that a panel has taken, or on a phone, the diagram.
                self.layout.picked.set(None);
                self.world.selected.set(None);
                self.turn_to(section_in_view(&self.tops_from(&button), 0.0));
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
            self.layout.inside.set(None);
            self.world.selected.set(None);
        }
    }

    /// Leads to the section that explains a part.
    fn explain(self, part: &Part) {
        if let Some(index) = section_about(&self.data.read_value(), &content_ids(part, true)) {
            self.current.set(index);
            self.wanted.set(Some(index));
        }
    }

    /// Answers a press on a component. A key also takes the focus to its section, and Escape brings it back.
    fn follow_picks(self, root: Place) {
        let Self { layout, world, .. } = self;
        let answer = move |target: &Target| {
            world.selected.set(None);
            layout.is_store_open.set(false);
            self.explain(&part_of(target.component));

            if !layout.shows(Pane::Notes) {
                layout.reveal(Pane::Notes);
                layout.below.set(dom::matches_media(HIGH));
            }
            if matches!(document().query_selector(".diagram :focus-visible"), Ok(Some(_))) {
                let heading = self.headings.read_value()[self.current.get()].element();
                dom::set(&heading, "tabindex", "-1");
                request_animation_frame(move || dom::focus_element(&heading));
            }
        };
        Effect::new(move || {
            if let Some(target) = layout.picked.get() {
                mark_page("has-pick");
                untrack(|| answer(&target));
            }
        });
        on_cleanup(move || layout.picked.set(None));

        dom::listen(root.element(), ev::keydown, |event| {
            if event.key() == "Escape" && closest(&event, "[data-parts], .section-actions").is_some() {
                dom::focus_first("#view-diagram [tabindex='0']");
            }
        });
    }

    /// Scrolls to the section of an inside that the reader opens in the picture, or that the address names. A panel
    /// has its own words, and leaves the text in place.
    fn follow_picture(self) {
        // A command or a link in the text also opens parts, and must not cost the reader their place.
        let is_in_picture = StoredValue::new(false);
        let locate = move |event: &Event| is_in_picture.set_value(closest(event, ".pane-cluster").is_some());
        dom::listen(document(), ev::pointerdown, move |event| locate(&event));
        dom::listen(document(), ev::focusin, move |event| locate(&event));

        let open = Memo::new(move |_| self.layout.inside.get().map(|target| part_of(target.component)));
        let has_anchor = !expect_context::<Router>().fragment.get_untracked().is_empty();
        Effect::new(move |earlier: Option<()>| {
            let is_addressed = earlier.is_none() && !has_anchor;
            if let Some(part) = open.get()
                && (is_in_picture.get_value() || is_addressed)
                && !self.is_replaying()
            {
                self.explain(&part);
            }
        });

        // Below the text on a phone, the picture has no room for a panel.
        Effect::new(move || {
            if self.world.selected.read().is_some() {
                self.layout.reveal(Pane::Cluster);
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
