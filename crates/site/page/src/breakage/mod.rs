//! Stories that break the cluster and tell what follows: those of the front page and of `/etcd`, and "What happens without it?"

mod card;
mod director;
mod etcd;
pub mod headless;
mod outages;
mod plan;
mod proxies;
mod stories;

pub use card::{Caption, Card, Conclusion, Ending, Exit};
pub use director::Director;
pub use etcd::{EtcdStory, STORY_KEY, leader, needs_api_variable};
pub(crate) use outages::DNS_REPLICAS;
pub(crate) use plan::scale_dns;
pub use plan::{Obstacle, Repair};
pub use proxies::command_for;

use crate::cluster::Known;
use protocol::decisions::{COMPONENTS, Component};
use protocol::timeline::{Timeline, TimelineRequest};
use protocol::{EtcdRelease, Fault, MemberView, Part, Program, TerminalId, Verdict};

/// The seed of the cluster that the front page starts for a new visitor, in which the build records the stories.
pub const FIRST_SEED: u64 = 1;

/// What a button breaks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Breakage {
    KillPod,
    BadImage,
    PullPlug,
    Without(Component),
    Etcd(EtcdStory),
}

/// The buttons of the front page, by their names in its markup.
pub const FRONT_STORIES: [(&str, Breakage); 4] = [
    ("pod", Breakage::KillPod),
    ("image", Breakage::BadImage),
    ("plug", Breakage::PullPlug),
    ("etcd", Breakage::Without(Component::Etcd)),
];

/// The buttons of `/etcd`, likewise.
pub const ETCD_STORIES: [(&str, Breakage); 4] = [
    ("write", Breakage::Etcd(EtcdStory::Write)),
    ("leader", Breakage::Etcd(EtcdStory::KillLeader)),
    ("split", Breakage::Etcd(EtcdStory::Split)),
    ("restore", Breakage::Etcd(EtcdStory::Restore)),
];

impl Breakage {
    /// Each story with its names in markup and in addresses, such as `pod` or `without-scheduler`.
    fn all() -> impl Iterator<Item = (String, Self)> {
        let buttons = FRONT_STORIES.into_iter().chain(ETCD_STORIES).map(|(name, story)| (name.to_owned(), story));
        buttons.chain(COMPONENTS.map(|(component, name)| (format!("without-{name}"), Self::Without(component))))
    }

    pub fn named(name: &str) -> Option<Self> {
        Self::all().find(|(known, _)| known == name).map(|(_, story)| story)
    }

    /// The text that [`Self::named`] reads.
    pub fn name(self) -> String {
        Self::all().find(|(_, story)| *story == self).map(|(name, _)| name).unwrap_or_default()
    }

    pub fn title(self) -> &'static str {
        match self {
            Self::KillPod => "Kill a pod",
            Self::BadImage => "Ship a bad image",
            Self::PullPlug => "Pull a node's plug",
            Self::Without(Component::Etcd) => "Stop etcd",
            Self::Without(Component::Dns) => "Without CoreDNS",
            Self::Without(Component::Program(Program::ApiServer)) => "Without the API server",
            Self::Without(Component::Program(Program::Scheduler)) => "Without the scheduler",
            Self::Without(Component::Program(Program::ControllerManager)) => "Without the controllers",
            Self::Without(Component::Program(Program::Kubelet)) => "Without a kubelet",
            Self::Without(Component::Program(Program::Runtime)) => "Without a runtime",
            Self::Without(Component::Program(Program::KubeProxy)) => "Without kube-proxy",
            Self::Etcd(EtcdStory::Write) => "Write a key",
            Self::Etcd(EtcdStory::KillLeader) => "Kill the leader",
            Self::Etcd(EtcdStory::Split) => "Split the network",
            Self::Etcd(EtcdStory::Restore) => "Lose the majority",
        }
    }

    /// How many captions it has, unless the cluster takes another turn.
    pub fn captions(self) -> usize {
        match self {
            Self::Without(Component::Program(Program::Scheduler)) => 3,
            Self::Etcd(EtcdStory::Write) => 6,
            Self::Etcd(EtcdStory::KillLeader | EtcdStory::Split) => 5,
            Self::Etcd(EtcdStory::Restore) => 8,
            _ => 4,
        }
    }
}

/// What a story has to know about the page.
pub struct Status {
    /// Whether the world runs and takes commands.
    pub is_ready: bool,
    /// Whether the views show the present.
    pub is_present: bool,
    pub is_playing: bool,
    /// The visible terminal, and whether it waits for a command in a shell that you have not changed.
    pub terminal: TerminalId,
    pub is_terminal_free: bool,
    pub open_terminals: usize,
    /// The index of the caption that you have asked for. The story goes on only if that is still to come.
    pub wanted_caption: usize,
}

/// What a story asks the page to do.
pub enum Effect {
    /// Runs the clock in real time.
    Play,
    Timeline(TimelineRequest),
    /// Runs the clock until a member of etcd sends something other than a heartbeat, and pauses it there.
    Catch,
    Fault(Part, Fault),
    /// Cuts the network between two members.
    CutLink(String, String),
    SendVisitors,
    /// Turns to a free terminal, or opens one.
    OpenTerminal,
    Submit(String),
    /// Runs a script in a fork of the world, for [`Theater::verdict`].
    Check(String),
}

/// The page on which a story is told.
pub trait Theater {
    /// Waits for a moment. Returns `false` if the story is canceled; no other method is called after that.
    fn wait(&self) -> impl Future<Output = bool>;
    fn status(&self) -> Status;
    fn with_report<R>(&self, read: impl FnOnce(&Timeline) -> R) -> R;
    fn members(&self) -> Vec<MemberView>;
    /// The release with which the world has begun.
    fn etcd_release(&self) -> EtcdRelease;
    fn kubernetes(&self) -> Known;
    /// Goes on in a copy of the cluster. Returns `false` if that has to wait for an input of yours.
    fn begin_story(&self) -> bool;
    /// Whether your cluster has any line.
    fn has_typed(&self) -> bool;
    /// Whether you have changed the cluster since the story began.
    fn is_disturbed(&self) -> bool;
    /// That of the latest [`Effect::Check`], once it has arrived.
    fn verdict(&self) -> Option<Verdict>;
    fn card(&self) -> Card;
    fn update_card(&self, change: impl FnOnce(&mut Card));
    fn carry_out(&self, effect: Effect);
}
