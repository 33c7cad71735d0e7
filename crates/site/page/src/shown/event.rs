//! What can be shown, and what changes it.

use super::ClusterView;
use crate::breakage::Breakage;
use lesson::spotlight::Spotlight;
use protocol::{Part, Story, decisions::Target, mechanisms::Mechanism, writes::KeyVersion};
use std::sync::Arc;

/// A line of the diagram that explains itself.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Arrow {
    Call { from: Part, to: Part },
    Visitors,
}

/// What etcd's store has besides keys.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StoreEntry {
    Lease(i64),
    User(String),
    Role(String),
    /// By its ID, because a member has neither a name nor a process until it starts.
    NewMember(u64),
    /// A row of a member list for which no server exists.
    AbsentMember {
        id: u64,
        name: String,
    },
    /// An entry in the Raft logs of the cluster with this member.
    Log {
        member: String,
        index: u64,
        term: u64,
    },
}

/// The whole panel of something that is neither a process nor an object.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Brief {
    pub title: String,
    /// What such a thing is.
    pub lead: &'static str,
    /// What is known of this one, with code between backticks.
    pub facts: String,
    /// The command that shows more.
    pub command: Option<String>,
}

/// What you have asked the panel about.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Selection {
    Part(Part),
    /// An object, beginning with the causes of its state.
    Causes(Part),
    /// By its name in `--controllers`.
    Controller(String),
    Arrow(Arrow),
    Key(Vec<u8>),
    Entry(StoreEntry),
    /// A user, a group or a volume, of which only its picture knows.
    Brief(Arc<Brief>),
    /// Every message of a command.
    Messages,
    /// Something in the cluster of a scene, which is named by its spot in [`crate::lending`].
    InScene {
        spot: usize,
        side: usize,
        selection: Box<Selection>,
    },
    /// Something in the store of a drill.
    InDrill(Box<Selection>),
}

/// What the panel has.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Panel {
    Selection(Selection),
    /// What your latest `etcdctl` has done.
    Store,
    Follow,
    Story,
}

/// What takes the place of the picture until you go back.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Closeup {
    Inside(Target),
    Drawing(Part, Mechanism),
    /// The state, the connections and the commands of the selected part.
    Details,
    /// The log and the flags of the selected process.
    Log,
    /// The YAML of the selected object.
    Yaml,
    /// That of an object in etcd, at a revision.
    Decoded(KeyVersion),
    /// All keys of etcd.
    Keys,
    /// Its members, logs and messages as tables.
    Raft,
}

impl Closeup {
    /// Whether it shows the selected part, and so closes with that part's panel.
    pub fn is_of_selection(&self) -> bool {
        matches!(self, Self::Details | Self::Log | Self::Yaml)
    }
}

/// Who chooses the subject of the picture. Each goes before those above it, for as long as it has one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Narrator {
    /// A note or a lab as a whole.
    Text,
    /// A lab, with the values of its session.
    Lab,
    /// The section of an overview that the reader is at.
    Section,
    Step,
    /// A tip in the console, on request.
    Tip,
    /// A story or a followed command.
    Player,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Event {
    /// Another page has opened, with its usual view and the one that its address asks for.
    Navigated {
        usual: ClusterView,
        asked: Option<ClusterView>,
    },
    /// The text needs its picture: for another chapter, the next step or a result, or because you ask for it.
    Resumed,
    /// A narrator has a new subject, or none.
    Narrated(Narrator, Option<Spotlight>),
    /// You want the whole cluster in this view.
    ViewChosen(ClusterView),

    /// A click in a picture, which selects something, or deselects it again.
    Clicked(Selection),
    Selected(Selection),
    Deselected,
    /// Your command has called etcd directly.
    EtcdCalled,
    /// The same where the panel would cover the text. The diagram has a row for your key.
    EtcdCalledBesideText,
    StoreClosed,

    CloseupOpened(Closeup),
    /// A link in a picture leads to this inside, from which going back returns to that picture.
    InsideEntered(Target),
    CloseupClosed,

    /// Also for the story that is playing, which then starts over.
    StoryBegun(Breakage),
    StoryEnded,
    /// You follow a command. Without Kubernetes, its steps are about the members.
    FollowBegun {
        story: Arc<Story>,
        has_kubernetes: bool,
    },
    FollowEnded,
    /// You have asked a story or a followed command for another step.
    Stepped,

    /// The scene or question in this spot takes the picture and the console, or gives them back.
    Borrowed(usize),
    GivenBack(usize),
    /// The cluster starts again, and forgets your commands.
    ClusterReset,
    /// Another cluster opens.
    ClusterReplaced,
}
