//! Components among the painted lines of a log.

use leptos::prelude::*;
use leptos::tachys::view::any_view::AnyViewState;
use web_sys::Element;

/// Keeps each card alive while its element is in the document; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Cards {
    owner: StoredValue<WeakOwner>,
    alive: StoredValue<Vec<(Element, AnyViewState, Owner)>, LocalStorage>,
}

impl Cards {
    pub fn new() -> Self {
        let owner = Owner::current().unwrap_or_default().downgrade();
        Self { owner: StoredValue::new(owner), alive: StoredValue::new_local(Vec::new()) }
    }

    /// Puts a view of one element into `parent`, before `next` or else at the end.
    pub fn insert<Card: IntoView + 'static>(
        self,
        parent: &Element,
        next: Option<&Element>,
        card: impl FnOnce() -> Card,
    ) -> Option<Element> {
        let owner = self.owner.try_get_value()?.upgrade()?.child();
        let mut state = owner.with(|| card().into_any().build());
        state.mount(parent, next.map(|next| &**next));
        let element = state.elements().into_iter().next()?;

        let mut alive = self.alive.write_value();
        alive.retain(|(element, ..)| element.is_connected());
        alive.push((element.clone(), state, owner));
        Some(element)
    }
}
