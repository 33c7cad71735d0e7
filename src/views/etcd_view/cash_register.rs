//! The cash register of a lesson, if its world has one.

use crate::base::paint::use_painter;
use crate::link::world_link::EtcdFacet;
use leptos::{html::Div, prelude::*};

#[component]
pub(super) fn CashRegister() -> impl IntoView {
    let world = EtcdFacet::from_context();
    let host = NodeRef::<Div>::new();
    use_painter(host, move || {
        // The sales change often enough to stand in for the clock.
        let (now, looked_at) = (world.clock.get_untracked().now, world.history.looked_at.get());
        let sales = world.history.sales.read().open();
        Some(Vec::from_iter(sales.map(|sales| picture::cash_register::draw(&sales, now, looked_at))))
    });

    view! { <div class="cash-place" node_ref=host></div> }
}
