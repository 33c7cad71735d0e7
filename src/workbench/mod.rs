//! The workbench: notes, diagram and console side by side, or a single pane if the route or the screen requires it.

mod arrangement;
mod banner;
mod separator;
mod stage;
mod tabs;

use crate::reactive::{Effect, Memo, RwSignal, live_flag, live_option, live_text, live_view, on};
use crate::{
    console::{Console, PROMPT},
    diagram::ClusterPane,
    dom,
    notes::NotesPane,
    panel::Panel,
    route::Route,
    router::Router,
};
pub use arrangement::{Arrangement, LayoutSwitch, Purpose};
use banner::Banner;
use leptos::prelude::*;
use separator::{Axis, Separator};
pub use stage::{Stage, once_built, piece};
use tabs::Tabs;
pub use tabs::{Tab, TabList};

/// Below this width, there is room for only one pane.
const NARROW: &str = "(max-width: 859px)";

/// Above this height, such a screen has room for cluster and console below the notes.
const HIGH: &str = "(min-height: 640px)";

/// A pane of the workbench.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pane {
    Notes,
    Cluster,
    Console,
}

impl Pane {
    pub const ALL: [Self; 3] = [Self::Notes, Self::Cluster, Self::Console];

    pub const fn label(self) -> &'static str {
        match self {
            Self::Notes => "Notes",
            Self::Cluster => "Cluster",
            Self::Console => "Console",
        }
    }

    pub const fn id(self) -> &'static str {
        match self {
            Self::Notes => "pane-notes",
            Self::Cluster => "pane-cluster",
            Self::Console => "pane-console",
        }
    }
}

/// The visible panes; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Layout {
    /// Whether there is room for only one pane.
    pub narrow: Memo<bool>,
    /// The selected pane if there is room for only one.
    pub tab: RwSignal<Pane>,
    /// Whether cluster and console are visible below the notes on a narrow screen.
    below: RwSignal<bool>,
    /// Whether the notes fill a wide screen.
    pub notes_fill: RwSignal<bool>,
    /// Whether an embedded cluster has the console below it.
    with_console: bool,
    purpose: RwSignal<Purpose>,
    router: Router,
}

impl Layout {
    fn new(router: Router) -> Self {
        let narrow = dom::follow_media(NARROW);
        // Embedded pages without notes need no tabs, regardless of their width.
        let alone = move || router.embedded && matches!(router.route.get(), Route::Cluster | Route::Console);
        let layout = Self {
            narrow: Memo::new(move |_| narrow.get() && !alone()),
            tab: RwSignal::new(Pane::Notes),
            // In a narrow frame, the goal and the console stay together.
            below: RwSignal::new(router.is_foreign(&router.route.get_untracked())),
            notes_fill: RwSignal::new(false),
            with_console: router.embedded && router.asks_for("console"),
            purpose: expect_context::<Arrangement>().0,
            router,
        };
        Effect::new(move |_| {
            // A link to the current page switches back to it from another tab.
            router.visits.track();
            layout.tab.set(match router.route.get() {
                Route::Cluster => Pane::Cluster,
                Route::Console => Pane::Console,
                _ => Pane::Notes,
            });
        });
        // The link that skips to the console works in any pane.
        let stage: Stage = expect_context();
        Effect::new(move |_| {
            if stage.is_built() && router.fragment.get() == PROMPT {
                layout.reveal(Pane::Console);
                dom::on_next_frame(|_| dom::focus(PROMPT));
            }
        });
        layout
    }

    /// The pane that fills a wide screen.
    pub fn filled(self) -> Option<Pane> {
        match self.router.route.get() {
            _ if self.is_for(Purpose::Teach) => None,
            Route::Cluster => Some(Pane::Cluster),
            Route::Console => Some(Pane::Console),
            _ => self.notes_fill.get().then_some(Pane::Notes),
        }
    }

    pub fn shows(self, pane: Pane) -> bool {
        if self.narrow.get() {
            return self.tab.get() == pane || self.has_more_below();
        }
        match self.filled() {
            Some(Pane::Cluster) if self.with_console => pane != Pane::Notes,
            Some(filled) => filled == pane,
            None if self.is_for(Purpose::Practice) => pane != Pane::Cluster,
            None if self.is_for(Purpose::Teach) => pane != Pane::Notes,
            None => true,
        }
    }

    /// Whether the console stands beside the notes without the cluster, whose clock it then has to show.
    pub fn is_practice(self) -> bool {
        self.is_for(Purpose::Practice) && self.filled().is_none()
    }

    /// Whether a wide screen has the layout for a purpose.
    fn is_for(self, purpose: Purpose) -> bool {
        !self.narrow.get() && self.purpose.get() == purpose
    }

    /// The pane that makes room for the panel of a component, so that the panel never covers the diagram.
    pub fn place_of_panel(self) -> Pane {
        if self.narrow.get() || !self.shows(Pane::Cluster) {
            return Pane::Cluster;
        }
        [Pane::Notes, Pane::Console]
            .into_iter()
            .find(|pane| self.shows(*pane) && !self.with_console)
            .unwrap_or(Pane::Cluster)
    }

    /// Whether cluster and console are visible below the notes.
    fn has_more_below(self) -> bool {
        self.narrow.get() && self.tab.get() == Pane::Notes && self.below.get()
    }

    /// Makes the result of a command from the notes visible, while the notes stay visible.
    pub fn reveal_result(self) {
        if self.narrow.get_untracked() && self.tab.get_untracked() == Pane::Notes && dom::matches_media(HIGH) {
            self.below.set(true);
        } else {
            self.reveal(Pane::Console);
        }
    }

    /// Makes a pane visible with as few changes as possible.
    pub fn reveal(self, pane: Pane) {
        if self.narrow.get_untracked() {
            self.tab.set(pane);
        } else if !untrack(move || self.shows(pane)) {
            self.notes_fill.set(false);
            if !untrack(move || self.shows(pane)) {
                self.purpose.set(Purpose::Read);
            }
        }
    }
}

#[component]
pub fn Workbench() -> impl IntoView {
    let router: Router = expect_context();
    let layout = Layout::new(router);
    provide_context(layout);
    piece(move || panes(layout))
}

fn panes(layout: Layout) -> AnyView {
    // The shares of the window in percent.
    let across = RwSignal::new(46);
    let down = RwSignal::new(if dom::matches_media(HIGH) { 67 } else { 70 });
    let hidden = move |pane: Pane| live_flag(move || !layout.shows(pane));
    let role = move || layout.narrow.get().then_some("tabpanel");
    let labelled = move |pane: Pane| live_option(move || layout.narrow.get().then(|| format!("tab-{}", pane.id())));
    let teaches = move || layout.is_for(Purpose::Teach);
    let split = move || !layout.narrow.get() && layout.filled().is_none() && !teaches();
    // Without the notes, there is no heading above those of the panes.
    let alone = move || {
        (!layout.shows(Pane::Notes)).then(|| if layout.shows(Pane::Cluster) { Pane::Cluster } else { Pane::Console })
    };
    let both = move || layout.shows(Pane::Cluster) && layout.shows(Pane::Console);
    view! {
        {piece(|| view! { <Banner /> }.into_any())}
        <main
            id="main"
            class="workbench"
            tabindex="-1"
            class:split=live_flag(split)
            class:teach=live_flag(teaches)
            class:practice=live_flag(move || layout.is_for(Purpose::Practice))
            class:more-below=live_flag(move || layout.has_more_below())
            style:--across=live_text(move || format!("{}%", across.get()))
            style:--down=live_text(move || format!("{}%", down.get()))
        >
            {piece(move || view! { <Tabs layout=layout /> }.into_any())}
            {live_view(move || alone().map(|pane| view! { <h1 class="visually-hidden">{pane.label()}</h1> }))}
            <div class="pane pane-notes" id=Pane::Notes.id() role=live_option(role) aria-labelledby=labelled(Pane::Notes) hidden=hidden(Pane::Notes)>
                {piece(|| view! { <NotesPane /> }.into_any())}
                <Panel beside=Pane::Notes />
            </div>
            <div class="separator-slot" hidden=live_flag(move || !split())>
                {piece(move || view! { <Separator axis=Axis::Across label="Width of the notes" share=across controls=Pane::Notes.id() /> }.into_any())}
            </div>
            <div class="column" hidden=live_flag(move || !layout.shows(Pane::Cluster) && !layout.shows(Pane::Console))>
                {live_view(move || layout.has_more_below().then(|| {
                    view! {
                        <button type="button" class="icon-button close-below" aria-label="Close cluster and console" on:click=on(move |_| layout.below.set(false))>
                            "✕"
                        </button>
                    }
                }))}
                <div class="pane pane-cluster" class:alone=live_flag(move || !both()) id=Pane::Cluster.id() role=live_option(role) aria-labelledby=labelled(Pane::Cluster) hidden=hidden(Pane::Cluster)>
                    {piece(|| view! { <ClusterPane /> }.into_any())}
                </div>
                <div class="separator-slot" hidden=live_flag(move || !both() || teaches())>
                    {piece(move || view! { <Separator axis=Axis::Down label="Height of the diagram" share=down controls=Pane::Cluster.id() /> }.into_any())}
                </div>
                <div class="pane pane-console" id=Pane::Console.id() role=live_option(role) aria-labelledby=labelled(Pane::Console) hidden=hidden(Pane::Console)>
                    {piece(|| view! { <Console /> }.into_any())}
                    <Panel beside=Pane::Console />
                </div>
            </div>
        </main>
    }
    .into_any()
}

/// The button that expands a pane to the whole screen, or restores it.
#[component]
pub fn FillButton(pane: Pane) -> impl IntoView {
    let layout: Layout = expect_context();
    let router: Router = expect_context();
    // The route before the pane was expanded.
    let before = RwSignal::new(Route::Tour);
    let filled = move || layout.filled() == Some(pane);
    let name = move || {
        let what = match pane {
            Pane::Notes => "notes",
            Pane::Cluster => "diagram",
            Pane::Console => "console",
        };
        if filled() { format!("Shrink the {what}") } else { format!("Fill the screen with the {what}") }
    };
    let change = move |_| {
        let leaves = untrack(filled);
        match pane {
            Pane::Notes => layout.notes_fill.set(!leaves),
            Pane::Cluster | Pane::Console if leaves => router.go(&before.get_untracked()),
            Pane::Cluster | Pane::Console => {
                let here = router.route.get_untracked();
                if !matches!(here, Route::Cluster | Route::Console) {
                    before.set(here);
                }
                router.go(if pane == Pane::Cluster { &Route::Cluster } else { &Route::Console });
            }
        }
    };
    view! {
        <button type="button" class="icon-button fill-button" aria-label=live_text(name) title=live_text(name) aria-pressed=live_text(move || filled().to_string()) on:click=on(change)>
            <svg viewBox="0 0 20 20" width="16" height="16" aria-hidden="true">
                <path
                    d=live_text(move || if filled() { "M8 3v5H3M12 17v-5h5" } else { "M12 3h5v5M8 17H3v-5M17 3l-6 6M3 17l6-6" })
                    fill="none"
                    stroke="currentColor"
                    stroke-width="1.6"
                />
            </svg>
        </button>
    }
}
