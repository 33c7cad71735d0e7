//! The values of a lab's placeholders on its page: see [`lesson::Lab::with_marked_values`].

use crate::base::{dom, reactive::Effect};
use crate::link::world_link::PracticeFacet;
use crate::pages::notes::lab::{self, attribute};
use lesson::exam::Values;
use protocol::LabSetup;

/// The attribute with the declarations.
const DECLARED: &str = "data-values";

/// The world of this page's lab, with new values.
pub fn new_setup() -> Option<LabSetup> {
    Some(Values::of_lab(&attribute(DECLARED), Some(dom::random_seed())).fill_setup(lab::setup()?))
}

/// The values of the open session if it belongs to this page's lab, and otherwise the first ones.
fn current(world: PracticeFacet) -> Values {
    let declared = attribute(DECLARED);
    if declared.is_empty() {
        return Values::default();
    }
    let open = world.session().lab.filter(|open| lab::setup().is_some_and(|own| own.name == open.name));
    Values::of_session(&declared, &open.unwrap_or_default())
}

/// The check of this page's lab.
pub fn check(world: PracticeFacet) -> String {
    current(world).fill(&attribute("data-check"))
}

/// Keeps the values in the text equal to those of the session.
pub fn follow(world: PracticeFacet) {
    Effect::new(move |_| {
        world.phase.track();
        world.lab.track();
        // On a page that has just been opened, the solution is added after the controls.
        dom::after(0, move || {
            let values = current(world);
            for place in crate::pages::practice::list::page().iter().flat_map(|page| dom::all(page, "span[data-value]"))
            {
                let name = place.get_attribute("data-value").unwrap_or_default();
                place.set_text_content(Some(&values.fill(&["{{", &name, "}}"].concat())));
            }
        });
    });
}
