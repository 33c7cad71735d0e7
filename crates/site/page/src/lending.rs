//! Which cluster is on the screen: a note lends its picture and its console to the scene or question that you are at.
//!
//! A *spot* is a part of the text that needs a cluster: a scene, a question, a step or a run block. It is named by its
//! index. Heights are shares of the visible text, from 0 at its top to 1 at its bottom.

use std::ops::Range;

/// The height at which people read.
const READING_LINE: f64 = 0.3;
/// You come to a spot when it reaches into the first range, and stay with it while it reaches into the second.
const ARRIVING: Range<f64> = 0.15..0.7;
const STAYING: Range<f64> = 0.1..0.95;

/// Where a spot is on the screen.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Spot {
    pub top: f64,
    pub bottom: f64,
    /// Whether it is a scene or a question.
    pub has_own_cluster: bool,
}

impl Spot {
    fn is_shown(self) -> bool {
        self.bottom > self.top
    }

    fn reaches(self, range: &Range<f64>) -> bool {
        self.bottom > range.start && self.top < range.end
    }

    fn distance(self) -> f64 {
        (self.top - READING_LINE).max(READING_LINE - self.bottom).max(0.0)
    }
}

/// What a switch would interrupt.
#[derive(Clone, Copy, Debug, Default)]
pub struct Activity {
    /// The prompt on the screen has the focus and the beginning of a line.
    pub is_typing: bool,
    /// Whether a command runs in the note's cluster, and in that of the scene or question that you are at.
    pub is_note_busy: bool,
    pub is_borrower_busy: bool,
}

/// The spot that you are at.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Lending {
    at: Option<usize>,
    /// Whether you have used it, and not only scrolled to it.
    is_used: bool,
    /// Whether you are still reading the text that leads to it.
    is_ahead: bool,
    /// The spot that you have left by a button, while it is still in view.
    left: Option<usize>,
}

impl Lending {
    /// A text opens with the cluster of its first task.
    pub fn at_beginning() -> Self {
        Self { at: Some(0), is_ahead: true, ..Self::default() }
    }

    pub fn at(self) -> Option<usize> {
        self.at
    }

    /// You have pressed something in a spot, or followed a link to it. That is never ignored.
    pub fn choose(&mut self, spot: usize) {
        // You can use its console before you have read as far as its card.
        let is_ahead = self.is_ahead && self.at == Some(spot);
        *self = Self { at: Some(spot), is_used: true, is_ahead, left: None };
    }

    /// You go on from a spot, to the next one if there is any.
    pub fn pass(&mut self, spot: usize, has_next: bool) {
        *self = Self { at: has_next.then_some(spot + 1), is_used: false, is_ahead: true, left: Some(spot) };
    }

    /// You have asked for the note's cluster.
    pub fn leave(&mut self) {
        *self = Self { left: self.at.or(self.left), ..Self::default() };
    }

    /// The text has come to rest with its spots in these places.
    pub fn look(&mut self, spots: &[Spot], activity: Activity) {
        let current = self.at.and_then(|index| spots.get(index));
        let is_lent = current.is_some_and(|spot| spot.has_own_cluster);
        let is_busy = if is_lent { activity.is_borrower_busy } else { activity.is_note_busy };
        let is_in_view = current.is_some_and(|spot| spot.reaches(&STAYING));

        self.left.take_if(|left| !spots.get(*left).is_some_and(|spot| spot.reaches(&STAYING)));
        if activity.is_typing || is_busy || self.is_used && is_in_view {
            return;
        }

        let candidates = (0..spots.len()).filter(|index| spots[*index].reaches(&ARRIVING) && Some(*index) != self.left);
        let nearest = candidates.min_by(|one, other| spots[*one].distance().total_cmp(&spots[*other].distance()));

        // The text between two spots is about one of them, so its picture stays until you reach another.
        let stays = current.is_some_and(|spot| spot.is_shown() && (self.is_ahead || spot.top < STAYING.end));
        self.at = nearest.or(self.at.filter(|_| stays));
        self.is_ahead &= nearest.is_none();
        self.is_used = false;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const STEP: usize = 0;
    const SCENE: usize = 1;
    const NEXT_STEP: usize = 2;
    const IDLE: Activity = Activity { is_typing: false, is_note_busy: false, is_borrower_busy: false };

    /// Scrolls the top of the scene to a height, and returns where you are then.
    fn scroll(lending: &mut Lending, top: f64, activity: Activity) -> Option<usize> {
        let spot = |top, has_own_cluster| Spot { top, bottom: top + 0.3, has_own_cluster };
        lending.look(&[spot(top - 0.4, false), spot(top, true), spot(top + 0.6, false)], activity);
        lending.at()
    }

    #[test]
    fn a_scene_has_the_panes_between_two_steps_in_both_directions() {
        let mut lending = Lending::default();
        let places = [2.0, 0.6, 0.3, 0.0, -0.3, 0.0, 0.6, 2.0].map(|top| scroll(&mut lending, top, IDLE));

        let (step, scene, next_step) = (Some(STEP), Some(SCENE), Some(NEXT_STEP));
        assert_eq!(places, [None, step, scene, scene, next_step, scene, step, None]);
    }

    #[test]
    fn nothing_switches_while_you_type_or_a_command_runs_on_the_screen() {
        let typing = Activity { is_typing: true, ..IDLE };
        let in_note = Activity { is_note_busy: true, ..IDLE };
        let in_scene = Activity { is_borrower_busy: true, ..IDLE };

        let mut lending = Lending::default();
        assert_eq!([typing, in_note].map(|activity| scroll(&mut lending, 0.2, activity)), [None; 2]);

        lending.choose(SCENE);
        assert_eq!([typing, in_scene].map(|activity| scroll(&mut lending, -0.4, activity)), [Some(SCENE); 2]);
        assert_eq!(scroll(&mut lending, -0.4, in_note), Some(NEXT_STEP), "a hidden command holds nothing");
    }

    #[test]
    fn a_scene_that_you_have_not_reached_yet_keeps_the_console_that_you_have_used() {
        let mut lending = Lending::at_beginning();
        lending.choose(0);
        lending.look(&[Spot { top: 1.2, bottom: 1.5, has_own_cluster: true }], IDLE);
        assert_eq!(lending.at(), Some(0));
    }

    #[test]
    fn what_you_have_used_keeps_the_panes_while_it_is_in_view() {
        let mut lending = Lending::default();
        lending.choose(STEP);
        assert_eq!([0.3, 0.1].map(|top| scroll(&mut lending, top, IDLE)), [Some(STEP), Some(SCENE)]);
    }

    #[test]
    fn a_scene_has_the_panes_from_the_task_before_it_until_the_next_card() {
        let mut lending = Lending::default();
        lending.pass(STEP, true);

        let places = [1.2, 0.3, -0.5, -1.2].map(|top| {
            let spot = |top, has_own_cluster| Spot { top, bottom: top + 0.3, has_own_cluster };
            lending.look(&[spot(top - 1.2, false), spot(top, true), spot(top + 1.5, false)], IDLE);
            lending.at()
        });
        assert_eq!(places, [SCENE, SCENE, SCENE, NEXT_STEP].map(Some));
    }

    #[test]
    fn a_scene_that_you_have_left_waits_until_you_come_back_to_it() {
        let mut lending = Lending::default();
        lending.choose(SCENE);
        lending.leave();

        let places = [0.15, -2.0, 0.15].map(|top| scroll(&mut lending, top, IDLE));
        assert_eq!(places, [None, None, Some(SCENE)]);
    }
}
