//! Where each page of the pane is scrolled to. The browser only restores this for the window.

use crate::base::{layout::Stage, route::Route, router::Router};
use crate::views::hooks::in_next_frame;
use leptos::{html::Div, prelude::*};

/// The scroll positions of the pane; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Scroll {
    pub pane: NodeRef<Div>,
    router: Router,
    /// In pixels, for a page and what follows its `#`.
    positions: StoredValue<Vec<((Route, String), i32)>>,
    /// While a page is loading, the pane scrolls because it has become short.
    has_page: StoredValue<bool>,
}

impl Scroll {
    pub fn new(router: Router) -> Self {
        Self { pane: NodeRef::new(), router, positions: StoredValue::default(), has_page: StoredValue::new(false) }
    }

    /// Notes the position of the open page.
    pub fn remember(self) {
        let Some(pane) = self.pane.get_untracked().filter(|_| self.has_page.get_value()) else { return };
        let address = (self.router.route.get_untracked(), self.router.fragment.get_untracked());
        self.positions.update_value(|positions| {
            positions.retain(|(of, _)| *of != address);
            positions.push((address, pane.scroll_top()));
        });
    }

    /// Scrolls the page that the caller shows: to where the reader has left it if they have returned, to the heading in
    /// the address, or else to `start`, in pixels.
    pub fn follow(self, start: impl Fn() -> i32 + 'static) {
        let Self { pane, router, positions, has_page } = self;
        let stage: Stage = expect_context();
        has_page.set_value(true);
        on_cleanup(move || has_page.set_value(false));

        Effect::new(move || {
            if !stage.is_built() {
                return;
            }
            let (fragment, route) = (router.fragment.get(), router.route.get_untracked());
            let address = (route, fragment.clone());
            let left_at = positions.read_value().iter().find(|(of, _)| *of == address).map(|(_, top)| *top);
            let left_at = left_at.filter(|_| router.has_returned.get_untracked());
            let top = left_at.unwrap_or(start());

            in_next_frame(move || {
                if fragment.is_empty() || left_at.is_some() {
                    pane.get_untracked().inspect(|pane| pane.set_scroll_top(top));
                } else if let Some(heading) = document().get_element_by_id(&fragment) {
                    heading.scroll_into_view();
                }
            });
        });
    }
}
