//! The place above the workbench's console, which the bars of a page share.

use crate::base::island::Place;
use crate::base::paint::{Create, el};
use leptos::{html, prelude::*};

/// A bar that wants the place.
#[derive(Clone, Copy)]
struct Claim {
    id: u32,
    is_in_front: bool,
    /// Gets a line from the prompt, and says whether it was meant for the bar.
    take_line: Callback<String, bool>,
}

/// The place, and the bars that want it; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct TaskPlace {
    /// It exists before the workbench is built, so a bar can move in at any time.
    element: Place,
    claims: RwSignal<Vec<Claim>>,
    last_id: StoredValue<u32>,
}

impl TaskPlace {
    /// Creates the place, and provides it as a context.
    pub fn provide() -> Self {
        let element = Place::new(el("div", "task-place").build().expect("a page can create a <div>"));
        let place = Self { element, claims: RwSignal::default(), last_id: StoredValue::new(0) };
        provide_context(place);
        place
    }

    /// Whether the page has a task.
    pub fn is_taken(self) -> bool {
        !self.claims.read().is_empty()
    }

    /// Goes on from a task that is done; `false` if there is none.
    pub fn go_on(self) -> bool {
        self.take_line("")
    }

    /// Offers the bar a line from the prompt; `false` if it is a command for the shell.
    pub fn take_line(self, line: &str) -> bool {
        untrack(|| self.visible().is_some_and(|claim| claim.take_line.run(line.trim().to_owned())))
    }

    pub(super) fn place(self) -> Place {
        self.element
    }

    /// Asks for the place until the current owner ends, and returns whether the bar has it.
    pub(super) fn claim(self, is_in_front: bool, take_line: Callback<String, bool>) -> Signal<bool> {
        self.last_id.update_value(|id| *id += 1);
        let id = self.last_id.get_value();

        self.claims.write().push(Claim { id, is_in_front, take_line });
        on_cleanup(move || _ = self.claims.try_update(|claims| claims.retain(|claim| claim.id != id)));

        Signal::derive(move || self.visible().is_some_and(|claim| claim.id == id))
    }

    fn visible(self) -> Option<Claim> {
        self.claims.read().iter().max_by_key(|claim| (claim.is_in_front, claim.id)).copied()
    }
}

/// Shows the bars of the [`TaskPlace`].
#[component]
pub fn TaskSlot() -> impl IntoView {
    let place: TaskPlace = expect_context();
    let slot = NodeRef::<html::Div>::new();
    slot.on_load(move |slot| _ = slot.append_child(&place.element.element()));

    view! { <div class="task-slot" hidden=move || !place.is_taken() node_ref=slot></div> }
}
