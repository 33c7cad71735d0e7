//! Chooses the next hint, and skips those for work that is done.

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

/// How far the learner has climbed each ladder.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Hints {
    ladders: Vec<Ladder>,
    revealed: Vec<usize>,
    marks: Vec<bool>,
}

impl Hints {
    /// `ladders` are in the order of the work.
    pub fn new(ladders: Vec<Ladder>) -> Self {
        Self { revealed: vec![0; ladders.len()], ladders, marks: Vec::new() }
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
        }
    }
}
