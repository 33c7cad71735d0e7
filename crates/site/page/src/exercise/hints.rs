//! Chooses the next hint, and skips those for work that is done.

use crate::task_bar::Button;
use lesson::HintLadder;

/// The hints for one piece of work, from a question to the commands.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Ladder {
    /// The numbers of the items that it helps with, from 1. Without any, it helps until all are reached.
    pub items: Vec<usize>,
    /// The number of hints, including the one with the commands.
    pub length: usize,
    pub ends_with_commands: bool,
}

impl From<&HintLadder> for Ladder {
    fn from(ladder: &HintLadder) -> Self {
        Self { items: ladder.items.clone(), length: ladder.hints.len(), ends_with_commands: ladder.ends_with_commands }
    }
}

/// What the button for hints offers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HintOffer {
    First,
    Another,
    /// The next hint gives the answer away.
    Commands,
    /// A check has to find out first what is done.
    Checking,
    /// All hints for the remaining work are shown.
    Exhausted,
    /// No work remains that has hints.
    Done,
    /// No hint can help, because the goal is out of reach.
    DeadEnd,
}

impl HintOffer {
    /// Why typing `hint` opens none. The one with the commands counts as the solution, so it needs its button.
    pub fn refusal(self) -> Option<&'static str> {
        match self {
            Self::First | Self::Another | Self::Checking => None,
            Self::Commands => Some("The next hint gives the answer away. To see it, select Show the commands."),
            Self::Exhausted => Some("You have seen all written hints. For a diagnosis of your cluster, type why."),
            Self::Done => Some("No hint is needed now."),
            Self::DeadEnd => Some("Undo your mistake to get more hints."),
        }
    }
}

/// The one button that asks for help. Why can give the fault away, so it comes after all hints.
pub(crate) fn help_button<Action>(offer: HintOffer, hint: Action, why: Action) -> Button<Action> {
    match offer {
        HintOffer::First | HintOffer::Another | HintOffer::Checking => Button::new("Hint", hint),
        HintOffer::Commands => Button::new("Show the commands", hint),
        HintOffer::Exhausted | HintOffer::Done | HintOffer::DeadEnd => Button::new("Ask Why?", why),
    }
}

/// How far the learner has climbed each ladder.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Hints {
    ladders: Vec<Ladder>,
    revealed: Vec<usize>,
    /// The position of the ladder that has given the latest hint.
    latest: Option<usize>,
    marks: Vec<bool>,
}

impl Hints {
    /// `ladders` are in the order of the work.
    pub fn new(ladders: Vec<Ladder>) -> Self {
        Self { revealed: vec![0; ladders.len()], ladders, latest: None, marks: Vec::new() }
    }

    /// For each item whether it is reached; empty if that is unknown.
    pub fn marks(&self) -> &[bool] {
        &self.marks
    }

    pub fn set_marks(&mut self, marks: Vec<bool>) {
        self.marks = marks;
    }

    /// Hides all hints again, for a new attempt.
    pub fn hide_all(&mut self) {
        self.revealed.fill(0);
        self.latest = None;
    }

    /// The stored form: the ladder of the latest hint, and then the number of opened hints of each. Empty without any.
    pub fn opened(&self) -> String {
        let Some(latest) = self.latest else { return String::new() };
        let counts: Vec<String> = self.revealed.iter().map(usize::to_string).collect();
        format!("{latest} {}", counts.join(" "))
    }

    /// Opens the hints of [`Self::opened`] again. The ladders may have changed since.
    pub fn reopen(&mut self, stored: &str) {
        let mut numbers = stored.split(' ').map_while(|word| word.parse::<usize>().ok());
        let latest = numbers.next();
        for (revealed, ladder) in self.revealed.iter_mut().zip(&self.ladders) {
            *revealed = numbers.next().unwrap_or(0).min(ladder.length);
        }
        self.latest = latest.filter(|at| self.revealed.get(*at).is_some_and(|count| *count > 0));
    }

    fn is_done(&self, ladder: &Ladder) -> bool {
        let is_relevant = |item: &usize| ladder.items.is_empty() || ladder.items.contains(item);
        !self.marks.is_empty() && (1..).zip(&self.marks).all(|(item, is_reached)| *is_reached || !is_relevant(&item))
    }

    /// The positions of the ladders whose work is not done.
    pub fn unfinished(&self) -> impl Iterator<Item = usize> {
        (0..self.ladders.len()).filter(|at| !self.is_done(&self.ladders[*at]))
    }

    fn next_ladder(&self) -> Option<usize> {
        self.unfinished().find(|at| self.revealed[*at] < self.ladders[*at].length)
    }

    /// For each ladder, the number of hints to show. Those for finished work make room for the others.
    pub fn shown(&self) -> Vec<usize> {
        let shown = |(ladder, revealed): (&Ladder, &usize)| if self.is_done(ladder) { 0 } else { *revealed };
        self.ladders.iter().zip(&self.revealed).map(shown).collect()
    }

    /// The hint in the task bar, by the position of its ladder and its own. It goes when its work is done.
    pub fn latest(&self) -> Option<(usize, usize)> {
        let at = self.latest.filter(|at| !self.is_done(&self.ladders[*at]))?;
        Some((at, self.revealed[at] - 1))
    }

    /// Like [`Self::shown`], without the [latest](Self::latest) hint.
    pub fn earlier(&self) -> Vec<usize> {
        let mut counts = self.shown();
        if let Some((ladder, hint)) = self.latest() {
            counts[ladder] = hint;
        }
        counts
    }

    /// What [`Self::reveal`] would do.
    pub fn offer(&self) -> HintOffer {
        let Some(at) = self.next_ladder() else {
            return if self.unfinished().next().is_some() { HintOffer::Exhausted } else { HintOffer::Done };
        };

        let ladder = &self.ladders[at];
        if ladder.ends_with_commands && self.revealed[at] + 1 == ladder.length {
            HintOffer::Commands
        } else if self.shown().iter().all(|count| *count == 0) {
            HintOffer::First
        } else {
            HintOffer::Another
        }
    }

    /// Shows the next hint, if there is one.
    pub fn reveal(&mut self) {
        if let Some(at) = self.next_ladder() {
            self.revealed[at] += 1;
            self.latest = Some(at);
        }
    }
}
