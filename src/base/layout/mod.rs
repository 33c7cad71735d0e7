//! Gives `page::arrangement` its inputs. Pages and views ask for panes here, and the workbench draws them.

mod address;
mod body;
pub mod prerendered;
mod stage;
mod tabs;

pub use body::{MarkedBody, mark_page};
pub use page::arrangement::{Arrangement, Event as LayoutEvent, Kind as PageKind, Pane, PanelPlace, Purpose};
pub use page::breakage::Breakage;
pub use page::shown::ClusterView;
pub use stage::{Piece, Stage};
pub use tabs::{PaneTabs, Tab, TabList};

use crate::base::{
    router::Router,
    shown::{Panel, ShownEvent, ShownLink},
};
use leptos::prelude::*;
use leptos_use_media_query::use_media_query;
use lesson::{Tools, spotlight::View};
use page::arrangement::{Choice, Showing, Situation, Window};
use page::room::{self, Room};

/// The visible panes; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Layout {
    choice: RwSignal<Choice>,
    pub situation: Memo<Situation>,
    /// The arrangement at rest. An editor, a phone's keyboard or a presentation can have the screen for a while.
    pub arrangement: Memo<Arrangement>,
    pub kind: Memo<PageKind>,
    /// Whether there is room for only one pane.
    pub narrow: Memo<bool>,
    /// The selected pane in that case.
    pub tab: Memo<Pane>,
    pub purpose: Memo<Purpose>,
    /// What the panes show.
    pub shown: &'static ShownLink,
    /// Whether the page has a task bar.
    pub has_task: Signal<bool>,
    /// The tools that the open lessons use. There are two while one replaces the other.
    lessons: RwSignal<Vec<Tools>>,
    /// Whether you have asked for the other tools too.
    pub shows_all_tools: RwSignal<bool>,
    /// Fires whenever something has to be seen in the console.
    pub console_needed: Trigger,
    room: RwSignal<Room>,
    router: Router,
}

fn use_window() -> Memo<Window> {
    let sizes = Window::QUERIES.map(|(size, query)| (size, use_media_query(query)));
    Memo::new(move |_| sizes.iter().find(|(_, fits)| fits.get()).map_or(Window::Small, |(size, _)| *size))
}

fn derive<T: PartialEq + Send + Sync + 'static>(situation: Memo<Situation>, read: fn(&Situation) -> T) -> Memo<T> {
    let memo = Memo::new(move |_| read(&situation.read()));
    // Until it has been read, a memo does not notify those who only track it.
    memo.with_untracked(|_| ());
    memo
}

impl Layout {
    pub fn new(router: Router, shown: &'static ShownLink, has_task: Signal<bool>) -> Self {
        let window = use_window();
        let choice = RwSignal::new(Choice::default());
        let situation = Memo::new(move |_| {
            let route = router.route.get();
            let is_lent = shown.with(|shown| shown.borrower().is_some());
            Situation {
                kind: PageKind::of(&route, router.is_foreign(&route)),
                route,
                is_embedded: router.embedded,
                window: window.get(),
                choice: choice.get(),
                showing: Showing {
                    has_task: has_task.get(),
                    has_picture: is_lent || shown.subject.read().view != Some(View::None),
                    has_store: *shown.panel.read() == Some(Panel::Store),
                },
            }
        });

        let layout = Self {
            choice,
            situation,
            arrangement: derive(situation, Situation::at_rest),
            kind: derive(situation, |situation| situation.kind),
            narrow: derive(situation, Situation::is_narrow),
            tab: derive(situation, |situation| situation.choice.tab),
            purpose: derive(situation, |situation| situation.choice.purpose),
            shown,
            has_task,
            lessons: RwSignal::default(),
            shows_all_tools: RwSignal::new(false),
            console_needed: Trigger::new(),
            room: RwSignal::default(),
            router,
        };
        address::follow(layout);
        layout
    }

    /// Changes the choice of panes. Once the page is gone, it does nothing.
    pub fn send(self, event: LayoutEvent) {
        let Some(mut situation) = self.situation.try_get_untracked() else { return };
        situation.handle(event);
        if self.choice.with_untracked(|choice| *choice != situation.choice) {
            self.choice.set(situation.choice);
        }
    }

    /// Makes a pane visible with as few changes as possible.
    pub fn reveal(self, pane: Pane) {
        if pane == Pane::Cluster {
            self.report(room::Event::ClusterUsed);
        }
        self.send(LayoutEvent::Needed(pane));
        if pane == Pane::Console {
            self.console_needed.notify();
            self.uncover_console();
        }
    }

    /// Makes the result of a command from the notes visible, and keeps the notes in view if there is room.
    pub fn reveal_result(self) {
        self.send(LayoutEvent::BlockRun);
        if self.tab.get_untracked() == Pane::Console {
            self.uncover_console();
        }
    }

    /// On a phone, the panel lies over the console.
    pub fn uncover_console(self) {
        if self.narrow.get_untracked() {
            self.shown.send(ShownEvent::Deselected);
        }
    }

    pub fn is(self, arrangement: Arrangement) -> bool {
        self.arrangement.get() == arrangement
    }

    pub fn shows(self, pane: Pane) -> bool {
        self.arrangement.get().shows(pane)
    }

    /// Whether the page has panes that you can arrange.
    pub fn has_panes(self) -> bool {
        !self.is(Arrangement::Front) && !self.is(Arrangement::Page)
    }

    /// Whether the panes are tabs.
    pub fn has_tabs(self) -> bool {
        self.narrow.get() && self.has_panes()
    }

    /// Whether this is the front page or `/etcd`.
    pub fn is_front(self) -> bool {
        self.is(Arrangement::Front)
    }

    /// Whether this is `/etcd`, whose picture is the view of etcd.
    pub fn is_etcd(self) -> bool {
        self.kind.get() == PageKind::Etcd
    }

    /// Whether the editor has the place of the notes.
    pub fn is_playground(self) -> bool {
        self.kind.get() == PageKind::Playground
    }

    /// Whether the text explains the diagram, so that a component needs no introduction of its own.
    pub fn explains_parts(self) -> bool {
        self.kind.get() == PageKind::Architecture && self.arrangement.get().is_split()
    }

    /// Whether the page begins with the poster of the diagram.
    pub fn has_poster(self) -> bool {
        matches!(self.kind.get(), PageKind::Front | PageKind::Architecture)
    }

    /// The view with which the page opens, unless its text chooses another.
    pub fn usual_view(self) -> ClusterView {
        match self.kind.get() {
            PageKind::Etcd => ClusterView::Raft,
            PageKind::Playground => ClusterView::Objects,
            _ => ClusterView::Diagram,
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
        let is_reading = matches!(self.purpose.get(), Purpose::Read | Purpose::OnlyText);
        !self.lessons.read().is_empty() && is_reading && !is_alone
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
}
