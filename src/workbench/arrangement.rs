//! The layouts of a wide screen, and the switch between them.

use crate::{
    reactive::{Effect, Memo, RwSignal, each, live_text, on},
    route::Route,
    router::Router,
    world_link::WorldLink,
};
use leptos::prelude::*;

/// What the screen is arranged for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// The notes, beside the diagram above the console.
    Read,
    /// The task, beside a console of full height.
    Practice,
    /// The diagram beside the console, both large.
    Teach,
}

/// Each purpose with its value in an address, its label and its explanation.
const PURPOSES: [(Purpose, &str, &str, &str); 3] = [
    (Purpose::Read, "read", "Read", "Notes, diagram and console"),
    (Purpose::Practice, "practice", "Practice", "Notes beside a console of full height"),
    (Purpose::Teach, "teach", "Teach", "Large diagram and console. Page Down replays a command; Space pauses"),
];

/// The current purpose; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Arrangement(pub RwSignal<Purpose>);

impl Arrangement {
    /// Begins with the layout in the address, and then follows the work.
    pub fn new(router: Router, world: WorldLink) -> Self {
        let asked = router.asked("layout=");
        let asked = PURPOSES.iter().find(|(_, name, ..)| Some(*name) == asked.as_deref());
        let purpose = RwSignal::new(asked.map_or(Purpose::Read, |(purpose, ..)| *purpose));
        let is_in_lab = Memo::new(move |_| {
            let is_at = |slug: &String| router.route.get() == Route::Lab(slug.clone());
            !router.embedded && world.lab.with(|lab| lab.as_ref().is_some_and(is_at))
        });
        let mut was_in_lab = false;
        Effect::new(move |_| {
            let now = is_in_lab.get();
            if std::mem::replace(&mut was_in_lab, now) != now && purpose.get_untracked() != Purpose::Teach {
                purpose.set(if now { Purpose::Practice } else { Purpose::Read });
            }
        });
        let mut seen = router.visits.get_untracked();
        Effect::new(move |_| {
            // A link leads to a page, which this layout would hide.
            let visits = router.visits.get();
            if std::mem::replace(&mut seen, visits) != visits && purpose.get_untracked() == Purpose::Teach {
                purpose.set(Purpose::Read);
            }
        });
        Self(purpose)
    }
}

#[component]
pub fn LayoutSwitch() -> impl IntoView {
    let Arrangement(current) = expect_context();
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
