//! The layouts of a wide screen, and the switch between them.

use crate::{
    layout::{Layout, Purpose},
    reactive::{Effect, each, live_text, on},
    route::Route,
    router::Router,
};
use leptos::prelude::*;

/// Each purpose with its value in an address, its label and its explanation.
const PURPOSES: [(Purpose, &str, &str, &str); 3] = [
    (Purpose::Read, "read", "Read", "Notes, diagram and console"),
    (Purpose::Practice, "practice", "Practice", "Notes beside a console of full height"),
    (Purpose::Teach, "teach", "Teach", "Large diagram and console. Page Down replays a command; Space pauses"),
];

/// Begins with the layout in the address.
pub fn follow_address(router: Router, Layout { purpose, .. }: Layout) {
    let asked = router.asked("layout=");
    if let Some((asked, ..)) = PURPOSES.iter().find(|(_, name, ..)| Some(*name) == asked.as_deref()) {
        purpose.set(*asked);
    }
    let mut seen = router.visits.get_untracked();
    Effect::new(move |_| {
        // A link leads to a page, which this layout would hide.
        let visits = router.visits.get();
        if std::mem::replace(&mut seen, visits) != visits && purpose.get_untracked() == Purpose::Teach {
            purpose.set(Purpose::Read);
        }
    });
}

#[component]
pub fn LayoutSwitch() -> impl IntoView {
    let Layout { purpose: current, .. } = expect_context();
    let router: Router = expect_context();
    let button = move |(purpose, _, label, about): (Purpose, &str, &'static str, &'static str)| {
        let choose = move |_| {
            // These routes show a single pane.
            if matches!(router.route.get_untracked(), Route::Cluster | Route::Console) && purpose != Purpose::Teach {
                router.go(&Route::Tour);
            }
            current.set(purpose);
        };
        view! {
            <button type="button" title=about aria-pressed=live_text(move || (current.get() == purpose).to_string()) on:click=on(choose)>
                {label}
            </button>
        }
    };
    view! { <div class="layouts" role="group" aria-label="Layout">{each(PURPOSES.map(button))}</div> }
}
