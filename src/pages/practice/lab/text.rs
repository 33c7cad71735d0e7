//! Keeps the text of a lab, which the build has written, in step with the open session: its values, goal and hints.

use super::link::LabLink;
use crate::base::dom;
use crate::base::flow::FlowLink;
use crate::base::island::{Mount, Place};
use crate::pages::practice::hints::EarlierHints;
use crate::pages::practice::ticks::{Tick, Ticks};
use leptos::{ev, prelude::*};
use page::kept::lab::Outdated;
use page::lab::Event;

/// Draws nothing in its own place.
#[component]
pub fn LiveText(link: LabLink, text: Place) -> impl IntoView {
    show_values(link, text);

    if let Some(solution) = text.find("details.solution") {
        let report = move |_| {
            if solution.element().has_attribute("open") {
                link.send(Event::SolutionOpened);
            }
        };
        dom::listen(solution.element(), ev::toggle, report);
    }

    let goal = text.find(".goal").zip(text.find(".goal > .prose"));
    let hints = link.select(|lab| lab.hints().clone());
    let earlier_hints = text.find(".hints").map(|section| {
        view! { <Mount at=section replace=true><EarlierHints ladders=link.ladders() hints /></Mount> }
    });
    view! {
        {goal.map(|(section, published)| view! { <Mount at=section><Goal link published /></Mount> })}
        {earlier_hints}
    }
}

/// Writes the session's values into the elements of [`lesson::Lab::with_marked_values`].
fn show_values(link: LabLink, text: Place) {
    if !link.draws_values() {
        text.find("[data-drawn]").iter().for_each(|announcement| announcement.element().remove());
    }

    let places = text.all("span[data-value]");
    Effect::new(move || {
        let values = link.version.get().values;
        for element in places.iter().map(|place| place.element()) {
            let name = element.get_attribute("data-value").unwrap_or_default();
            element.set_text_content(values.get(&name));
        }
    });
}

/// Ticks the items of the `published` goal, or shows the goal that the session has kept in its place.
#[component]
fn Goal(link: LabLink, published: Place) -> impl IntoView {
    let marks = link.select(|lab| lab.hints().marks().to_vec());
    let is_reached = move |number: usize| marks.read().get(number - 1) == Some(&true);
    let outdated = Memo::new(move |_| link.version.read().outdated);
    let is_replaced = move || outdated.get() == Some(Outdated::Goal);
    Effect::new(move || _ = published.element().toggle_attribute_with_force("hidden", is_replaced()));

    let kept_items = move || {
        let item = |(number, text)| view! { <li>{text}<Tick when=move || is_reached(number) /></li> };
        (1..).zip(link.version.get().goal.items).map(item).collect_view()
    };
    let explanation = |outdated| match outdated {
        Outdated::Goal => {
            "This lab has changed since you started it. Your attempt keeps its cluster, its goal and its check, but \
             the other texts describe the new version. To get that version, start over."
        }
        Outdated::Encoding => {
            "You started this lab in an earlier version, so etcdctl prints objects as JSON here. A real cluster stores \
             them as Protobuf. To practice with that, start over."
        }
    };

    view! {
        <Ticks goal=published is_reached=move |number| !is_replaced() && is_reached(number) />
        <Show when=is_replaced><div class="prose kept-goal"><ul>{kept_items}</ul></div></Show>
        {move || outdated.get().map(|it| view! { <p class="callout kept-goal" role="note">{explanation(it)}</p> })}
    }
}
