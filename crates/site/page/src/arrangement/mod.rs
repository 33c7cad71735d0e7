//! Where the panes are. [`Situation::arrangement`] chooses one [`Arrangement`], and `style/arrangements.css` has its grid.
//!
//! `tests/page/arrangements.txt` lists the result for every kind of page, window and choice.

mod choice;
mod situation;

pub use choice::{Choice, Event, Purpose};
pub use situation::{Activity, Keyboard, Kind, Showing, Situation, Window};

/// A pane of the workbench.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Pane {
    #[default]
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

    /// The id of its element.
    pub const fn id(self) -> &'static str {
        match self {
            Self::Notes => "pane-notes",
            Self::Cluster => "pane-cluster",
            Self::Console => "pane-console",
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
    BelowPicture,
}

/// One way to arrange the panes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Arrangement {
    /// The front page or `/etcd`, which scrolls as a whole.
    Front,
    /// A page without a cluster, in the whole width.
    Page,
    /// Only the text of a page that has a cluster.
    Text,
    /// The text, beside the picture above the console.
    Split,
    /// The same, but a lesson leaves only the tools of the picture.
    SplitTools,
    /// The text beside a tall console.
    SplitConsole,
    /// The picture beside the console, both large.
    Teach,
    /// The picture beside a column for the panel.
    Cluster,
    /// The same, with the console in that column.
    ClusterConsole,
    /// The same, with an editor in the place of the picture.
    ClusterEditor,
    /// Only the console, in a wide window or a frame.
    Console,
    /// Only the picture, in a frame.
    Figure,
    /// The same above a console.
    FigureConsole,
    /// The text of a narrow window, above the picture and the console.
    StackBoth,
    /// The same without the picture.
    StackConsole,
    /// A narrow window's picture, above the task or the panel.
    TabCluster,
    /// A narrow window's console, below the task.
    TabConsole,
    /// The picture, the task and the console of a narrow window.
    TabAnswer,
    /// A short window's picture, beside the task or the panel.
    SidewaysCluster,
    /// A short window's console, beside the task.
    SidewaysConsole,
    /// An editor or a pager, alone.
    Editor,
    /// The task and the console, above a phone's keyboard.
    Typing,
    /// The same with an editor, and without the task.
    TypingEditor,
    /// The same with etcd's picture in the place of the task.
    TypingPicture,
    /// The same with the panel of the store.
    TypingStore,
    /// A drill, which has its own prompt, above a phone's keyboard.
    TypingDrill,
    /// The picture and its caption, on the whole screen.
    Presentation,
}

/// What an arrangement has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Areas {
    /// The value of `data-arrangement`.
    pub name: &'static str,
    pub panes: &'static [Pane],
    /// Whether the task's card has a place outside the text.
    pub has_task: bool,
    pub panel: Option<PanelPlace>,
}

impl Arrangement {
    pub fn areas(self) -> Areas {
        use Pane::{Cluster, Console, Notes};
        use PanelPlace::{BelowPicture, BelowText, Front, Reserved, WithConsole};

        let (name, panes, has_task, panel): (_, &[Pane], _, _) = match self {
            Self::Front => ("front", &[Cluster, Console], false, Some(Front)),
            Self::Page => ("page", &[Notes], false, Some(BelowText)),
            Self::Text => ("text", &[Notes], false, Some(BelowText)),
            Self::Split => ("split", &Pane::ALL, false, Some(BelowText)),
            Self::SplitTools => ("split-tools", &Pane::ALL, false, Some(BelowText)),
            Self::SplitConsole => ("split-console", &[Notes, Console], false, Some(BelowText)),
            Self::Teach => ("teach", &[Cluster, Console], true, Some(WithConsole)),
            Self::Cluster => ("cluster", &[Cluster], true, Some(Reserved)),
            Self::ClusterConsole => ("cluster-console", &[Cluster, Console], true, Some(Reserved)),
            Self::ClusterEditor => ("cluster-editor", &[Console], false, Some(Reserved)),
            Self::Console => ("console", &[Console], true, Some(WithConsole)),
            Self::Figure => ("figure", &[Cluster], true, Some(BelowPicture)),
            Self::FigureConsole => ("figure-console", &[Cluster, Console], true, Some(WithConsole)),
            Self::StackBoth => ("stack-both", &Pane::ALL, false, Some(BelowText)),
            Self::StackConsole => ("stack-console", &[Notes, Console], false, Some(BelowText)),
            Self::TabCluster => ("tab-cluster", &[Cluster], true, Some(Reserved)),
            Self::TabConsole => ("tab-console", &[Console], true, None),
            Self::TabAnswer => ("tab-answer", &[Cluster, Console], true, Some(WithConsole)),
            Self::SidewaysCluster => ("sideways-cluster", &[Cluster], true, Some(Reserved)),
            Self::SidewaysConsole => ("sideways-console", &[Console], true, None),
            Self::Editor => ("editor", &[Console], false, None),
            Self::Typing => ("typing", &[Console], true, None),
            Self::TypingEditor => ("typing-editor", &[Console], false, None),
            Self::TypingPicture => ("typing-picture", &[Cluster, Console], false, None),
            Self::TypingStore => ("typing-store", &[Console], false, Some(WithConsole)),
            Self::TypingDrill => ("typing-drill", &[Notes], false, None),
            Self::Presentation => ("presentation", &[Cluster], false, Some(BelowPicture)),
        };
        Areas { name, panes, has_task, panel }
    }

    pub fn shows(self, pane: Pane) -> bool {
        self.areas().panes.contains(&pane)
    }

    /// Whether the text stands beside the other panes.
    pub fn is_split(self) -> bool {
        matches!(self, Self::Split | Self::SplitTools | Self::SplitConsole)
    }

    /// Whether the text stands above the other panes.
    pub fn is_stack(self) -> bool {
        matches!(self, Self::StackBoth | Self::StackConsole)
    }
}
