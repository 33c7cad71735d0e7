//! Which panes are visible. Pages and views change that, and the workbench draws it.

mod body;
pub mod prerendered;
mod stage;
mod tabs;

pub use body::{MarkedBody, mark_page};
pub use page::breakage::Breakage;
pub use page::shown::ClusterView;
pub use stage::{Piece, Stage};
pub use tabs::{PaneTabs, Tab, TabList};

use crate::base::{
    dom, inside,
    route::Route,
    router::{Parameter, Router},
    shown::{ShownEvent, ShownLink},
};
use leptos::prelude::*;
use leptos_use_media_query::use_media_query;
use lesson::Tools;
use page::room::{self, Room};

/// Below this width, there is room for only one pane.
pub const NARROW: &str = "(max-width: 859px)";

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

impl Purpose {
    /// Its name in an address.
    pub fn name(self) -> &'static str {
        match self {
            Self::Read => "read",
            Self::Practice => "practice",
            Self::Teach => "teach",
        }
    }
}

/// Where a page has its panel.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PanelPlace {
    /// In the grid of the front page and of `/etcd`.
    Front,
    BelowText,
    /// In a room of its own, next to a picture that fills the screen.
    Reserved,
    WithConsole,
    /// In a presentation, and in a frame that has only a picture.
    BelowPicture,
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
    /// The page that has asked for cluster and console, although it usually gets the whole width.
    working: RwSignal<Option<Route>>,
    /// Whether the cluster on its own has a console: in a frame by its address, elsewhere once a command needs it.
    with_console: RwSignal<bool>,
    pub purpose: RwSignal<Purpose>,
    /// What the panes show.
    pub shown: &'static ShownLink,
    /// Whether the page has a task bar.
    pub has_task: Signal<bool>,
    /// The tools that the open lessons use. There are two while one replaces the other.
    lessons: RwSignal<Vec<Tools>>,
    /// Whether you have asked for the other tools too.
    pub shows_all_tools: RwSignal<bool>,
    room: RwSignal<Room>,
    router: Router,
}

impl Layout {
    pub fn new(router: Router, shown: &'static ShownLink, has_task: Signal<bool>) -> Self {
        let narrow = use_media_query(NARROW);
        // Embedded pages without notes need no tabs, regardless of their width.
        let alone = move || router.embedded && matches!(router.route.get(), Route::Cluster | Route::Console);
        let layout = Self {
            narrow: Memo::new(move |_| narrow.get() && !alone()),
            tab: RwSignal::new(Pane::Notes),
            // In a narrow frame, the goal and the console stay together.
            below: RwSignal::new(router.is_foreign(&router.route.get_untracked())),
            notes_fill: RwSignal::new(false),
            working: RwSignal::new(None),
            with_console: RwSignal::new(router.embedded && router.has_flag(Parameter::Console)),
            purpose: RwSignal::new(Purpose::Read),
            shown,
            has_task,
            lessons: RwSignal::default(),
            shows_all_tools: RwSignal::new(false),
            room: RwSignal::default(),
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
        Effect::new(move |_| {
            let route = router.route.get();
            layout.working.update(|working| _ = working.take_if(|page| *page != route));
            if !router.embedded && route != Route::Cluster {
                layout.with_console.set(false);
            }
        });
        layout.report_addresses();
        // The next page may have a task bar, which leaves no room for the picture below its text.
        Effect::watch(move || router.route.get(), move |route, _, _| layout.below.set(router.is_foreign(route)), false);
        layout.follow_address();
        layout
    }

    /// Opens each page with the view and the inside of its address.
    fn report_addresses(self) {
        let Self { router, shown, .. } = self;
        // These addresses only enlarge a pane of the page before.
        let page = Memo::new(move |before: Option<&Route>| match (router.route.get(), before) {
            (Route::Cluster | Route::Console, Some(before)) => before.clone(),
            (route, _) => route,
        });
        let report = move |is_new_page: bool| {
            if is_new_page {
                let asked = router.parameter(Parameter::View).as_deref().and_then(ClusterView::named);
                // The page /etcd has no tabs that would lead back from another view.
                let asked = asked.filter(|_| !self.is_etcd());
                shown.send(ShownEvent::Navigated { usual: self.usual_view(), asked });
            }
            if is_new_page || !router.embedded {
                inside::read_address(router, shown);
            }
        };
        let address = move || {
            router.visits.track();
            router.has_returned.track();
            page.get()
        };

        untrack(|| report(true));
        Effect::watch(address, move |page, before, _| report(Some(page) != before), false);
        inside::write_address(router, shown);
    }

    /// Takes the layout that the address asks for, now and after each link.
    fn follow_address(self) {
        let apply = move || match self.router.parameter(Parameter::Layout) {
            Some(name) => {
                let named = [Purpose::Practice, Purpose::Teach].into_iter().find(|purpose| purpose.name() == name);
                self.set_working(true);
                self.purpose.set(named.unwrap_or(Purpose::Read));
            }
            None => self.stop_teaching(),
        };
        apply();

        // In a frame, every address has the parameters of the first.
        let follow = move || if self.router.embedded { self.stop_teaching() } else { apply() };
        Effect::watch(move || self.router.visits.track(), move |_, _, _| follow(), false);
    }

    /// A link leads to a page, which the layout for teaching would hide.
    fn stop_teaching(self) {
        if self.purpose.get_untracked() == Purpose::Teach {
            self.purpose.set(Purpose::Read);
        }
    }

    /// Hides all other tools until the current owner ends.
    pub fn limit_tools(self, used: Tools) {
        self.lessons.write().push(used);
        on_cleanup(move || _ = self.lessons.try_update(|lessons| lessons.remove(0)));
    }

    /// Whether the page has limited the tools. A pane that fills the screen keeps all of its own.
    pub fn is_lesson(self) -> bool {
        let is_alone = self.narrow.get() && self.tab.get() == Pane::Cluster;
        !self.lessons.read().is_empty() && self.purpose.get() == Purpose::Read && !is_alone
    }

    /// Whether a tool is hidden, given its field.
    pub fn hides(self, is_used: fn(&Tools) -> bool) -> bool {
        self.is_lesson() && !self.shows_all_tools.get() && !self.lessons.read().last().is_some_and(is_used)
    }

    /// Which pane has the room.
    pub fn room(self) -> Room {
        self.room.get()
    }

    /// Reports something that may give the room to another pane.
    pub fn report(self, event: room::Event) {
        let before = self.room.get_untracked();
        let after = before.after(event);
        if after != before {
            self.room.set(after);
        }
    }

    /// Whether this is the front page or `/etcd`, which have the cluster and the console in a grid of their own on any screen.
    pub fn is_front(self) -> bool {
        self.router.route.with(|route| matches!(route, Route::Front | Route::Etcd))
    }

    /// Whether this is `/etcd`, whose picture is the view of etcd.
    pub fn is_etcd(self) -> bool {
        self.router.route.with(|route| *route == Route::Etcd)
    }

    /// The view with which the page opens, unless its text chooses another.
    pub fn usual_view(self) -> ClusterView {
        match self.router.route.get() {
            Route::Etcd => ClusterView::Raft,
            Route::Playground => ClusterView::Objects,
            _ => ClusterView::Diagram,
        }
    }

    /// Whether the page is a lab or an incident, where the console comes before the picture.
    pub fn is_lab(self) -> bool {
        self.router
            .route
            .with(|route| matches!(route, Route::Lab(_) | Route::Incidents) && !self.router.is_foreign(route))
    }

    /// Whether the editor has the place of the notes.
    pub fn is_playground(self) -> bool {
        self.router.route.with(|route| *route == Route::Playground)
    }

    /// Whether the page has the whole width, and no cluster.
    pub fn is_wide(self) -> bool {
        self.router.route.with(|route| !route.has_cluster() && self.working.with(|page| page.as_ref() != Some(route)))
    }

    /// Whether the page has panes that you can arrange.
    pub fn has_panes(self) -> bool {
        !self.is_front() && !self.is_wide()
    }

    /// Whether the page is "How Kubernetes works".
    pub fn is_essay(self) -> bool {
        self.router.route.with(|route| route.path() == lesson::site::ESSAY)
    }

    /// Whether the page is "Cluster architecture".
    pub fn is_architecture(self) -> bool {
        self.router.route.with(|route| route.path() == lesson::site::ARCHITECTURE)
    }

    /// Whether the text explains the diagram, so that a component needs no introduction of its own.
    pub fn explains_parts(self) -> bool {
        self.is_architecture() && self.is_split()
    }

    /// Whether the page begins with the poster of the diagram.
    pub fn has_poster(self) -> bool {
        self.router.route.with(|route| *route == Route::Front) || self.is_architecture()
    }

    /// Whether the text stands beside the other panes.
    pub fn is_split(self) -> bool {
        !self.narrow.get() && self.has_panes() && self.filled().is_none() && !self.is_for(Purpose::Teach)
    }

    /// Whether the panes are tabs.
    pub fn has_tabs(self) -> bool {
        self.narrow.get() && self.has_panes()
    }

    /// Adds cluster and console to a page that usually gets the whole width, or removes them.
    pub fn set_working(self, is_working: bool) {
        self.working.set(is_working.then(|| self.router.route.get_untracked()));
    }

    /// The pane that fills a wide screen.
    pub fn filled(self) -> Option<Pane> {
        match self.router.route.get() {
            _ if self.is_wide() => Some(Pane::Notes),
            _ if self.is_for(Purpose::Teach) => None,
            Route::Front | Route::Etcd => None,
            Route::Cluster => Some(Pane::Cluster),
            Route::Console => Some(Pane::Console),
            _ => self.notes_fill.get().then_some(Pane::Notes),
        }
    }

    pub fn shows(self, pane: Pane) -> bool {
        if !self.has_panes() {
            return (pane == Pane::Notes) == self.is_wide();
        }
        if self.narrow.get() {
            return self.tab.get() == pane || self.has_more_below() || pane == Pane::Cluster && self.is_answering();
        }
        match self.filled() {
            Some(Pane::Cluster) if self.with_console.get() => pane != Pane::Notes,
            Some(filled) => filled == pane,
            None if self.is_for(Purpose::Practice) => pane != Pane::Cluster,
            None if self.is_for(Purpose::Teach) => pane != Pane::Notes,
            None => true,
        }
    }

    /// Whether a narrow screen shows the picture, the task and the console together. A lab needs that room for its
    /// console.
    pub fn is_answering(self) -> bool {
        let is_at_console = self.has_tabs() && self.tab.get() == Pane::Console;
        is_at_console && self.has_task.get() && self.purpose.get() != Purpose::Practice && !self.is_lab()
    }

    /// Whether the console stands beside the notes without the cluster, whose clock it then has to show.
    pub fn is_practice(self) -> bool {
        self.is_for(Purpose::Practice) && self.filled().is_none()
    }

    /// Whether a wide screen has the layout for a purpose.
    pub fn is_for(self, purpose: Purpose) -> bool {
        !self.narrow.get() && self.has_panes() && self.purpose.get() == purpose
    }

    /// Whether the cluster fills a wide window, beside a column for the panel and the console.
    fn is_cluster_alone(self) -> bool {
        !self.router.embedded && !self.narrow.get() && self.filled() == Some(Pane::Cluster)
    }

    /// The place of the panel outside of a presentation; `None` in a phone's tab for the console.
    pub fn place_of_panel(self) -> Option<PanelPlace> {
        if self.is_front() {
            return Some(PanelPlace::Front);
        }
        match Pane::ALL.map(|pane| self.shows(pane)) {
            [true, _, _] => Some(PanelPlace::BelowText),
            [_, true, true] if !self.is_cluster_alone() => Some(PanelPlace::WithConsole),
            [_, true, _] if self.router.embedded => Some(PanelPlace::BelowPicture),
            [_, true, _] => Some(PanelPlace::Reserved),
            _ if self.has_tabs() => None,
            _ => Some(PanelPlace::WithConsole),
        }
    }

    /// Whether cluster and console are visible below the notes.
    pub fn has_more_below(self) -> bool {
        self.has_tabs() && self.tab.get() == Pane::Notes && self.below.get()
    }

    /// Makes the result of a command from the notes visible, while the notes stay visible.
    pub fn reveal_result(self) {
        let is_reading = self.narrow.get_untracked() && self.tab.get_untracked() == Pane::Notes;
        // The task bar goes along to the console, so the notes need not stay.
        let is_led = self.has_task.get_untracked() && !self.below.get_untracked();

        if is_reading && !is_led && dom::matches_media(HIGH) {
            self.below.set(true);
        } else {
            self.reveal(Pane::Console);
        }
    }

    /// Makes a pane visible with as few changes as possible.
    pub fn reveal(self, pane: Pane) {
        if pane == Pane::Cluster {
            self.report(room::Event::ClusterUsed);
        }

        if pane != Pane::Notes && untrack(|| self.is_wide()) {
            self.set_working(true);
        }
        if self.narrow.get_untracked() {
            self.tab.set(pane);
            // On a phone, the panel lies over the console.
            if pane == Pane::Console {
                self.shown.send(ShownEvent::Deselected);
            }
        } else if !untrack(move || self.shows(pane)) {
            self.notes_fill.set(false);
            if pane == Pane::Console && untrack(|| self.is_cluster_alone()) {
                self.with_console.set(true);
            } else if !untrack(move || self.shows(pane)) {
                self.purpose.set(Purpose::Read);
            }
        }
    }
}
