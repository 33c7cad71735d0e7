//! What is visible: the panes, and the view of the cluster. Pages and views change it, and the workbench draws it.

pub mod prerendered;
mod stage;
mod tabs;

pub use stage::{Stage, once_built, piece};
pub use tabs::{Tab, TabList, Tabs};

use crate::reactive::{Effect, Memo, RwSignal};
use crate::{dom, route::Route, router::Router};
use leptos::prelude::*;

/// Below this width, there is room for only one pane.
const NARROW: &str = "(max-width: 859px)";

/// Above this height, such a screen has room for cluster and console below the notes.
pub const HIGH: &str = "(min-height: 640px)";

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

/// A view of the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClusterView {
    Diagram,
    Objects,
    Raft,
    Keys,
    Files,
}

impl ClusterView {
    /// In the order of their tabs.
    pub const ALL: [Self; 5] = [Self::Diagram, Self::Objects, Self::Raft, Self::Keys, Self::Files];

    /// The view with this name in an address or in the header of a note.
    pub fn named(name: &str) -> Option<Self> {
        Some(match name {
            "diagram" => Self::Diagram,
            "objects" => Self::Objects,
            "etcd" | "raft" => Self::Raft,
            "keys" => Self::Keys,
            "files" => Self::Files,
            _ => return None,
        })
    }
}

/// A button of the front page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Breakage {
    KillPod,
    BadImage,
    PullPlug,
    StopEtcd,
}

/// The visible panes; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Layout {
    /// Whether there is room for only one pane.
    pub narrow: Memo<bool>,
    /// The selected pane if there is room for only one.
    pub tab: RwSignal<Pane>,
    /// Whether cluster and console are visible below the notes on a narrow screen.
    pub below: RwSignal<bool>,
    /// Whether the notes fill a wide screen.
    pub notes_fill: RwSignal<bool>,
    /// Whether an embedded cluster has the console below it.
    with_console: bool,
    pub purpose: RwSignal<Purpose>,
    /// The selected view in the cluster's pane.
    pub view: RwSignal<ClusterView>,
    /// The button of the front page whose story is being told. Each `set` is a press.
    pub pressed: RwSignal<Option<Breakage>>,
    router: Router,
}

impl Layout {
    pub fn new(router: Router) -> Self {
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
            purpose: RwSignal::new(Purpose::Read),
            view: RwSignal::new(ClusterView::Diagram),
            pressed: RwSignal::new(None),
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
    pub fn is_for(self, purpose: Purpose) -> bool {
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
    pub fn has_more_below(self) -> bool {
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
