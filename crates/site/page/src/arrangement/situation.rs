//! All that decides the arrangement, and the decision.

use super::{Arrangement, Choice, Pane, Purpose};
use crate::route::Route;
use lesson::site;

/// The kinds of pages that differ in their panes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Front,
    Etcd,
    /// It has no cluster, unless it asks for one: a list, a document, the drills or the exam.
    Plain,
    /// The same, but once it has one, it is like a lab.
    Incidents,
    Note,
    Architecture,
    /// "How Kubernetes works".
    Essay,
    Playground,
    Lab,
    /// Another author's lab, in a frame.
    Foreign,
    Cluster,
    Console,
}

impl Kind {
    /// `is_foreign` says that the route opens another author's lab.
    pub fn of(route: &Route, is_foreign: bool) -> Self {
        match route {
            _ if is_foreign => Self::Foreign,
            Route::Front => Self::Front,
            Route::Etcd => Self::Etcd,
            Route::Incidents => Self::Incidents,
            Route::Playground => Self::Playground,
            Route::Lab(_) => Self::Lab,
            Route::Cluster => Self::Cluster,
            Route::Console => Self::Console,
            _ if route.path() == site::ARCHITECTURE => Self::Architecture,
            _ if route.path() == site::ESSAY => Self::Essay,
            _ if route.has_cluster() => Self::Note,
            _ => Self::Plain,
        }
    }

    /// The classes of its workbench, for the styles that only this page has.
    pub fn classes(self) -> &'static str {
        match self {
            Self::Front => "workbench front",
            Self::Etcd => "workbench front etcd-page",
            Self::Architecture => "workbench architecture",
            Self::Essay => "workbench essay",
            Self::Playground => "workbench playground",
            _ => "workbench",
        }
    }

    /// Whether the console comes before the picture.
    pub fn is_lab(self) -> bool {
        matches!(self, Self::Lab | Self::Incidents)
    }
}

/// The sizes of windows that differ in their panes. The stylesheets use the same limits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Window {
    /// At least 860 pixels wide. All others have room for only one pane beside another.
    Wide,
    /// At least 640 high, which leaves room for other panes below the text.
    Tall,
    /// More than 500 high.
    Medium,
    /// Lower, and at least 560 wide, as a phone on its side, or a laptop at a high zoom.
    Sideways,
    Small,
}

impl Window {
    /// The media query of a window with room for several panes.
    pub const WIDE: &str = "not (max-width: 859px)";
    /// The media queries of all but the last. A window has the first size that it matches.
    pub const QUERIES: [(Self, &str); 4] = [
        (Self::Wide, Self::WIDE),
        (Self::Tall, "(min-height: 640px)"),
        (Self::Medium, "not (max-height: 500px)"),
        (Self::Sideways, "(min-width: 560px)"),
    ];
}

/// What the page has to show.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Showing {
    pub has_task: bool,
    /// A lesson can do without.
    pub has_picture: bool,
    /// Whether the panel has the store.
    pub has_store: bool,
}

/// The prompt for which a phone's keyboard takes most of the screen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Keyboard {
    Console,
    Drill,
}

/// What has the screen for a while, and leaves your choice as it is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Activity {
    /// An editor or a pager.
    pub has_editor: bool,
    pub keyboard: Option<Keyboard>,
    pub is_presenting: bool,
}

/// All that decides the arrangement.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Situation {
    pub route: Route,
    pub kind: Kind,
    /// Whether the page is in a frame of another site.
    pub is_embedded: bool,
    pub window: Window,
    pub choice: Choice,
    pub showing: Showing,
}

impl Situation {
    /// Whether there is room for only one pane. A frame without a text needs no tabs, however narrow it is.
    pub fn is_narrow(&self) -> bool {
        let is_figure = self.is_embedded && matches!(self.kind, Kind::Cluster | Kind::Console);
        self.window != Window::Wide && !is_figure
    }

    /// The arrangement during an activity.
    pub fn arrangement(&self, activity: Activity) -> Arrangement {
        let usual = self.at_rest();
        let keyboard = activity.keyboard.filter(|_| !self.is_embedded);

        if activity.is_presenting {
            return Arrangement::Presentation;
        }
        if keyboard == Some(Keyboard::Drill) && usual.shows(Pane::Notes) {
            return Arrangement::TypingDrill;
        }
        if !usual.shows(Pane::Console) {
            return usual;
        }

        let is_typing = keyboard == Some(Keyboard::Console);
        let is_upright = !matches!(self.window, Window::Wide | Window::Sideways);
        match usual {
            _ if activity.has_editor && is_typing => Arrangement::TypingEditor,
            _ if activity.has_editor && usual.is_split() => Arrangement::SplitConsole,
            Arrangement::ClusterConsole if activity.has_editor => Arrangement::ClusterEditor,
            _ if activity.has_editor => Arrangement::Editor,
            _ if !is_typing => usual,
            Arrangement::Front if is_upright && self.kind == Kind::Etcd => Arrangement::TypingPicture,
            Arrangement::Front if is_upright && self.showing.has_store => Arrangement::TypingStore,
            _ => Arrangement::Typing,
        }
    }

    /// The arrangement without an activity.
    pub fn at_rest(&self) -> Arrangement {
        if matches!(self.kind, Kind::Front | Kind::Etcd) {
            Arrangement::Front
        } else if !self.route.has_cluster() && self.choice.working.as_ref() != Some(&self.route) {
            Arrangement::Page
        } else if self.is_narrow() {
            self.in_tabs()
        } else {
            self.side_by_side()
        }
    }

    fn side_by_side(&self) -> Arrangement {
        match (self.choice.purpose, self.kind) {
            (Purpose::Teach, _) => Arrangement::Teach,
            (_, Kind::Cluster) => match (self.is_embedded, self.choice.has_console) {
                (false, false) => Arrangement::Cluster,
                (false, true) => Arrangement::ClusterConsole,
                (true, false) => Arrangement::Figure,
                (true, true) => Arrangement::FigureConsole,
            },
            (_, Kind::Console) => Arrangement::Console,
            (Purpose::OnlyText, _) => Arrangement::Text,
            (Purpose::Practice, _) => Arrangement::SplitConsole,
            (Purpose::Read, _) if self.showing.has_picture => Arrangement::Split,
            (Purpose::Read, _) => Arrangement::SplitTools,
        }
    }

    fn in_tabs(&self) -> Arrangement {
        let Showing { has_task, has_picture, .. } = self.showing;
        let is_sideways = self.window == Window::Sideways;
        let is_high = matches!(self.window, Window::Tall | Window::Medium);
        // A lab needs that room for its console.
        let needs_picture = has_picture && !self.kind.is_lab() && self.choice.purpose != Purpose::Practice;

        match self.choice.tab {
            Pane::Notes if !self.choice.has_console => Arrangement::Text,
            Pane::Notes if has_picture && !is_sideways && self.kind != Kind::Foreign => Arrangement::StackBoth,
            Pane::Notes => Arrangement::StackConsole,

            Pane::Cluster if is_sideways && (has_task || !self.is_embedded) => Arrangement::SidewaysCluster,
            Pane::Cluster if self.is_embedded => Arrangement::Figure,
            Pane::Cluster => Arrangement::TabCluster,

            Pane::Console if has_task && is_sideways => Arrangement::SidewaysConsole,
            Pane::Console if has_task && is_high && needs_picture => Arrangement::TabAnswer,
            Pane::Console => Arrangement::TabConsole,
        }
    }

    /// Whether the output of a block appears below it, so that the text keeps the screen.
    pub fn has_output_in_text(&self) -> bool {
        self.kind == Kind::Architecture && self.is_narrow()
    }
}
