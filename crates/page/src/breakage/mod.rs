//! Stories that break the cluster and tell what follows: those of the front page and of `/etcd`, and "What happens without it?"

mod director;
mod etcd;
pub mod headless;
mod outages;
mod plan;
mod proxies;
mod stories;

pub use director::Director;
pub use etcd::{EtcdStory, STORY_KEY, leader, needs_api_variable};
pub use plan::{Obstacle, Repair};
pub use proxies::command_for;

use crate::cluster::Known;
use calendar::micros::SECOND;
use protocol::decisions::Component;
use protocol::timeline::{Timeline, TimelineRequest};
use protocol::{EtcdRelease, Fault, MemberView, Part, Subject, TerminalId};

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

/// A step of a story.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Caption {
    /// Its world time, and the time since the story began, in microseconds.
    pub at: u64,
    pub after: u64,
    pub title: String,
    pub text: String,
    /// The parts that it names.
    pub about: Vec<Part>,
}

impl Caption {
    /// The time since the story began, in words.
    pub fn elapsed(&self) -> String {
        match self.after / SECOND {
            0 if self.after <= SECOND / 4 => "at once".to_owned(),
            0 => "within 1 s".to_owned(),
            seconds @ 1..60 => format!("after {seconds} s"),
            seconds => format!("after {}:{:02}", seconds / 60, seconds % 60),
        }
    }
}

/// Where you can go on from the end of a story.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Conclusion {
    /// What "Why?" asks about.
    pub subject: Subject,
    /// The component whose inside shows the story's point; `None` if the cluster has taken another turn.
    pub actor: Option<Part>,
    /// The world time of its decision; `None` if its present state shows the point.
    pub decided_at: Option<u64>,
}

/// What follows the captions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Ending {
    /// With what the story waits for before its first caption.
    Busy(&'static str),
    Told(Conclusion),
    Refused(Obstacle),
    /// The cluster is repaired, and no story follows.
    Closed,
}

/// What the page shows of a story.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Card {
    pub captions: Vec<Caption>,
    pub ending: Ending,
    /// What the last story has left broken.
    pub repair: Option<Repair>,
    /// Whether the card is about the current world, and so ends with it.
    pub has_world: bool,
}

impl Default for Card {
    fn default() -> Self {
        Self { captions: Vec::new(), ending: Ending::Busy(""), repair: None, has_world: false }
    }
}

/// What a story has to know about the page.
pub struct Status {
    /// Whether the world runs and takes commands.
    pub is_ready: bool,
    /// Whether the views show the present.
    pub is_present: bool,
    pub is_playing: bool,
    /// The visible terminal, and whether it waits for a command.
    pub terminal: TerminalId,
    pub is_terminal_free: bool,
    pub open_terminals: usize,
    /// How many captions a recording has shown so far. The story hurries to the last of them, and takes over there.
    pub recorded_captions: usize,
}

/// What a story asks the page to do.
pub enum Effect {
    /// Runs the clock in real time.
    Play,
    Timeline(TimelineRequest),
    Fault(Part, Fault),
    SendVisitors,
    OpenTerminal,
    Submit(String),
    /// Runs a line once the terminal is free, whichever page is shown.
    Enqueue(String),
}

/// The page on which a story is told.
pub trait Theater {
    /// Waits for a moment. Returns `false` if the story is canceled; no other method is called after that.
    fn wait(&self) -> impl Future<Output = bool>;
    /// The page's time, in milliseconds.
    fn wall_time(&self) -> f64;
    fn status(&self) -> Status;
    fn with_report<R>(&self, read: impl FnOnce(&Timeline) -> R) -> R;
    fn members(&self) -> Vec<MemberView>;
    /// The release with which the world has begun.
    fn etcd_release(&self) -> EtcdRelease;
    fn kubernetes(&self) -> Known;
    /// Whether any of so many of the latest lines in the console is not from a story.
    fn has_typed(&self, latest: usize) -> bool;
    fn card(&self) -> Card;
    fn update_card(&self, change: impl FnOnce(&mut Card));
    fn carry_out(&self, effect: Effect);
}
