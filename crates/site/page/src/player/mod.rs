//! The player of stories, followed commands and examples: which step is shown, and when the next one comes.
//!
//! The steps of a story only become known while the cluster runs, so you can ask for a step that does not exist yet.

pub mod remote;

use protocol::Part;

/// How long a step stands while the player plays by itself: to find the picture, and for each word, in milliseconds.
const LOOKING_TIME: u64 = 1_500;
const WORD_TIME: u64 = 220;

/// What the player says at one step.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Step {
    /// A step needs only one of the title and the text.
    pub title: String,
    pub text: String,
    /// A quiet remark beside the title, such as "(50 s in)".
    pub remark: String,
    /// A command line beside the title.
    pub command: String,
    /// The part that acts, whose color the step has.
    pub actor: Option<Part>,
}

impl Step {
    /// The title and the text, for a screen reader.
    pub fn spoken(&self) -> String {
        let has_both = !self.title.is_empty() && !self.text.is_empty();
        [&*self.title, &self.text].join(if has_both { ". " } else { "" })
    }

    /// How long the step stands while the player plays by itself, in milliseconds.
    pub fn reading_time(&self) -> u64 {
        LOOKING_TIME + WORD_TIME * self.spoken().split_whitespace().count() as u64
    }
}

/// What a player plays.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Script {
    /// Such as "Kill a pod".
    pub title: String,
    pub steps: Vec<Step>,
    /// How many steps are still expected. The script is complete if there are none.
    pub steps_to_come: usize,
    /// What the step that is to come waits for.
    pub waiting_words: String,
}

impl Script {
    /// A script whose steps are all known.
    pub fn complete(title: impl Into<String>, steps: Vec<Step>) -> Self {
        Self { title: title.into(), steps, ..Self::default() }
    }

    /// The event that tells a player about it.
    pub fn announcement(&self) -> Event {
        Event::Steps { known: self.steps.len(), is_complete: self.steps_to_come == 0 }
    }

    /// The name for a picture of a step, without an extension: `kill-a-pod-2-a-controller-notices`.
    pub fn picture_name(&self, index: usize) -> String {
        let title = self.steps.get(index).map_or("", |step| &step.title);
        file_name(&format!("{} {} {title}", self.title, index + 1))
    }
}

/// Words as the name of a file: lowercase letters and digits, joined by hyphens.
pub fn file_name(words: &str) -> String {
    const LONGEST: usize = 140;

    let plain = words.replace(['\'', '’'], "").to_ascii_lowercase();
    let words = plain.split(|letter: char| !letter.is_ascii_alphanumeric()).filter(|word| !word.is_empty());

    let mut length = 0;
    let fitting = words.take_while(|word| {
        length += word.len() + 1;
        length <= LONGEST
    });
    fitting.collect::<Vec<_>>().join("-")
}

/// A way through the steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    Back,
    Next,
}

/// What happens to a player.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Event {
    /// The script has changed.
    Steps {
        known: usize,
        is_complete: bool,
    },
    Move(Direction),
    /// Goes to the step with this index, or waits for it.
    Go(usize),
    /// Goes to the latest step that is known.
    GoToLatest,
    PlayByItself(bool),
    /// The reading time of the visible step is over.
    Read,
}

/// What a player asks the page to do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effect {
    /// You have moved beyond the first or the last step. In a frame, the slides around it can go on.
    Leave(Direction),
}

/// Where you are in a script.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Player {
    /// The index of the step that you have asked for.
    wanted: usize,
    known: usize,
    is_complete: bool,
    plays_by_itself: bool,
}

impl Player {
    pub fn handle(&mut self, event: Event) -> Vec<Effect> {
        match event {
            Event::Steps { known, is_complete } => {
                self.known = known;
                self.is_complete = is_complete;
            }
            Event::Move(direction) if !self.can_move(direction) => return vec![Effect::Leave(direction)],
            Event::Move(Direction::Next) if self.known > 0 => self.wanted = self.wanted.max(self.at() + 1),
            Event::Move(Direction::Next) => {}
            Event::Move(Direction::Back) => self.go(self.at() - 1),
            Event::Go(index) => self.go(index),
            Event::GoToLatest => self.go(self.known.saturating_sub(1)),
            Event::PlayByItself(true) if self.is_at_end() => {
                self.wanted = 0;
                self.plays_by_itself = true;
            }
            Event::PlayByItself(is_on) => self.plays_by_itself = is_on,
            Event::Read if self.is_counting_down() => self.wanted = self.at() + 1,
            Event::Read => {}
        }

        // A link may name a step that this script does not have.
        if self.is_at_end() {
            self.wanted = self.at();
            self.plays_by_itself = false;
        }
        Vec::new()
    }

    fn go(&mut self, index: usize) {
        self.wanted = index;
        self.plays_by_itself = false;
    }

    /// The index of the visible step.
    pub fn at(&self) -> usize {
        self.wanted.min(self.known.saturating_sub(1))
    }

    /// The index of the step that you have asked for, which may not be known yet.
    pub fn wanted(&self) -> usize {
        self.wanted
    }

    /// Whether you have asked for a step that is still to come.
    pub fn is_waiting(&self) -> bool {
        self.wanted >= self.known && !self.is_complete
    }

    /// Whether the last step of a complete script is visible.
    pub fn is_at_end(&self) -> bool {
        self.is_complete && self.known > 0 && self.at() + 1 == self.known
    }

    pub fn can_move(&self, direction: Direction) -> bool {
        match direction {
            Direction::Back => self.at() > 0,
            Direction::Next => !self.is_complete || self.at() + 1 < self.known,
        }
    }

    pub fn plays_by_itself(&self) -> bool {
        self.plays_by_itself
    }

    /// Whether the page has to send [`Event::Read`] after the reading time of the visible step.
    pub fn is_counting_down(&self) -> bool {
        self.plays_by_itself && self.wanted < self.known
    }
}

#[cfg(test)]
mod tests {
    use super::Direction::{Back, Next};
    use super::*;

    fn after(events: impl IntoIterator<Item = Event>) -> Player {
        let mut player = Player::default();
        for event in events {
            player.handle(event);
        }
        player
    }

    fn complete(known: usize) -> Event {
        Event::Steps { known, is_complete: true }
    }

    fn growing(known: usize) -> Event {
        Event::Steps { known, is_complete: false }
    }

    #[test]
    fn it_stays_at_a_step_until_you_move() {
        let player = after([growing(1), Event::Read, growing(2), Event::Read]);
        assert_eq!(player.at(), 0);
        assert!(!player.is_counting_down());
    }

    #[test]
    fn next_waits_for_one_step_however_often_you_press_it() {
        let mut player = after([growing(1), Event::Move(Next), Event::Move(Next)]);
        assert!(player.is_waiting());
        assert_eq!(player.at(), 0);

        player.handle(growing(3));
        assert!(!player.is_waiting());
        assert_eq!(player.at(), 1);
    }

    #[test]
    fn next_before_the_first_step_does_not_skip_it() {
        assert_eq!(after([growing(0), Event::Move(Next), growing(2)]).at(), 0);
    }

    #[test]
    fn moving_beyond_either_end_leaves_the_player() {
        let mut player = after([complete(2)]);
        assert_eq!(player.handle(Event::Move(Back)), [Effect::Leave(Back)]);
        assert_eq!(player.handle(Event::Move(Next)), []);
        assert_eq!(player.handle(Event::Move(Next)), [Effect::Leave(Next)]);
        assert_eq!(player.at(), 1);
    }

    #[test]
    fn it_plays_by_itself_to_the_end_and_then_from_the_start() {
        let mut player = after([complete(3), Event::PlayByItself(true), Event::Read, Event::Read]);
        assert!(player.is_at_end());
        assert!(!player.plays_by_itself());

        player.handle(Event::PlayByItself(true));
        assert_eq!(player.at(), 0);
        assert!(player.is_counting_down());
    }

    #[test]
    fn going_back_stops_it_from_playing_by_itself() {
        let player = after([complete(3), Event::PlayByItself(true), Event::Read, Event::Move(Back), Event::Read]);
        assert_eq!(player.at(), 0);
    }

    #[test]
    fn a_linked_step_waits_for_its_script_and_ends_at_the_last() {
        assert_eq!(after([Event::Go(2), complete(0), complete(4)]).at(), 2);
        assert_eq!(after([Event::Go(9), complete(4), Event::Move(Back)]).at(), 2);
    }

    #[test]
    fn a_picture_is_named_after_its_step() {
        let step = |title: &str| Step { title: title.into(), ..Step::default() };
        let script = Script::complete("Pull a node's plug", vec![step(""), step("worker1 is NotReady")]);
        assert_eq!(script.picture_name(1), "pull-a-nodes-plug-2-worker1-is-notready");
        assert_eq!(file_name("kubectl get ../pods --as=é"), "kubectl-get-pods-as");
    }
}
