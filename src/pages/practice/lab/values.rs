//! The values of a lab's placeholders on its page: see [`lesson::Lab::with_marked_values`].

use super::kept_goal;
use crate::base::{dom, route::FOREIGN, router::Router};
use crate::link::world_link::PracticeFacet;
use crate::pages::notes::lab::{self, attribute};
use crate::pages::practice::list;
use leptos::prelude::*;
use lesson::exam::Values;
use page::kept::lab::Goal;
use protocol::{LabSetup, Session};
use web_sys::Element;

/// The attribute with the declarations.
const DECLARED: &str = "data-values";
const CHECK: &str = "data-check";

/// Whether a start draws new values. The page around one of our labs may quote the first ones.
pub fn are_drawn(router: Router) -> bool {
    !router.embedded || router.is_foreign(&router.route.get_untracked()) || router.asks_for("values=drawn")
}

/// Removes the words that announce new values.
pub fn hide_drawing_note() {
    list::page().and_then(|page| dom::query(&page, "[data-drawn]")).iter().for_each(Element::remove);
}

/// The world of this page's lab for a new session.
pub fn new_setup(router: Router) -> Option<LabSetup> {
    let values = Values::of_lab(&attribute(DECLARED), are_drawn(router).then(dom::random_seed));
    let mut setup = values.fill_setup(lab::setup()?);

    // An author wants an edited check to apply at once.
    if setup.name != FOREIGN {
        Goal { items: kept_goal::published_items(&values), check: values.fill(&attribute(CHECK)) }.keep_in(&mut setup);
    }
    Some(setup)
}

/// The open session, if it belongs to this page's lab.
fn own_session(world: PracticeFacet) -> Option<Session> {
    let session = world.session();
    (session.lab.as_ref()?.name == lab::setup()?.name).then_some(session)
}

/// The values of a session, or the first ones.
fn values_in(setup: Option<&LabSetup>) -> Values {
    Values::of_session(&attribute(DECLARED), setup.unwrap_or(&LabSetup::default()))
}

/// The check that the session has kept, or else the one on the page.
pub fn check(world: PracticeFacet) -> String {
    let setup = own_session(world).and_then(|session| session.lab);
    match setup.as_ref().and_then(Goal::kept_in) {
        Some(goal) => goal.check,
        None => values_in(setup.as_ref()).fill(&attribute(CHECK)),
    }
}

/// Puts values into the text of an element.
pub fn fill(root: &Element, values: &Values) {
    for place in dom::all(root, "span[data-value]") {
        let name = place.get_attribute("data-value").unwrap_or_default();
        place.set_text_content(Some(&values.fill(&["{{", &name, "}}"].concat())));
    }
}

/// Keeps the values and the goal in the text equal to those of the session, and calls `updated` each time.
pub fn follow(world: PracticeFacet, updated: impl Fn() + Copy + 'static) {
    Effect::new(move |_| {
        world.phase.track();
        world.lab.track();
        // On a page that has just been opened, the solution is added after the controls.
        dom::after(0, move || {
            let session = own_session(world);
            let values = values_in(session.as_ref().and_then(|session| session.lab.as_ref()));
            list::page().iter().for_each(|page| fill(page, &values));
            kept_goal::show(session.as_ref(), &values);
            updated();
        });
    });
}
