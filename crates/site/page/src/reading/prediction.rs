//! The question of a step or a run block about what will happen. It is judged once that has happened.

use crate::quiz::{feedback, judge};
use lesson::data::{Html, Question};

/// The letter of the choice that is shown at this position. A number could be taken for an answer itself.
pub fn choice_letter(position: usize) -> char {
    ('A'..='Z').nth(position).unwrap_or('?')
}

/// The position of the choice whose letter a line is, in either case.
pub fn choice_position(line: &str) -> Option<usize> {
    ('A'..='Z').position(|letter| line.eq_ignore_ascii_case(letter.encode_utf8(&mut [0; 4])))
}

/// What a prediction says below its choices.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Judgment {
    Open,
    /// The reader has tried to go on without choosing.
    Reminder,
    Right,
    /// With the text of the choice, why it is wrong, and the text of the right one.
    Wrong {
        choice: Html,
        feedback: Vec<Html>,
        answer: Html,
    },
    /// The reader has gone on without choosing.
    Unanswered {
        answer: Html,
    },
}

/// A prediction. Its methods take the positions of the selected choices, and whether the step or the block has turned
/// out as the text says.
#[derive(Clone, Debug)]
pub struct Prediction {
    question: Question,
    /// How often the reader has pressed the button without a choice.
    blind_presses: usize,
}

impl Prediction {
    pub fn new(question: Question) -> Self {
        Self { question, blind_presses: 0 }
    }

    /// Takes a press of the button that runs the commands, and returns whether they may run. The first press without
    /// a choice only gives a reminder.
    pub fn press(&mut self, chosen: &[usize], has_happened: bool) -> bool {
        let is_blind = chosen.is_empty() && !has_happened;
        self.blind_presses += usize::from(is_blind);
        !is_blind || self.blind_presses > 1
    }

    pub fn judgment(&self, chosen: &[usize], has_happened: bool) -> Judgment {
        if !has_happened {
            return if chosen.is_empty() && self.blind_presses == 1 { Judgment::Reminder } else { Judgment::Open };
        }

        let right_choice = self.question.choices.iter().find(|choice| choice.is_right);
        let answer = right_choice.map(|choice| choice.text.clone()).unwrap_or_default();
        match judge(&self.question, chosen) {
            Some(true) => Judgment::Right,
            Some(false) => {
                let choices = chosen.iter().filter_map(|index| self.question.choices.get(*index));
                let choice = choices.map(|choice| choice.text.as_str()).collect::<Vec<_>>().join(", ");
                Judgment::Wrong { choice, feedback: feedback(&self.question, chosen), answer }
            }
            None => Judgment::Unanswered { answer },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lesson::data::Answer;

    fn prediction() -> Prediction {
        let choice = |text: &str, is_right| Answer { text: text.into(), is_right, feedback: format!("Not {text}.") };
        Prediction::new(Question { text: "Which?".into(), choices: vec![choice("a", false), choice("b", true)] })
    }

    #[test]
    fn a_choice_is_typed_as_its_letter() {
        assert_eq!([0, 2].map(choice_letter), ['A', 'C']);
        assert_eq!(["a", "C", "3", "cd", ""].map(choice_position), [Some(0), Some(2), None, None, None]);
    }

    #[test]
    fn only_the_first_press_without_a_choice_is_held_back() {
        assert!(prediction().press(&[0], false) && prediction().press(&[], true));

        let mut prediction = prediction();
        assert!(!prediction.press(&[], false));
        assert_eq!(prediction.judgment(&[], false), Judgment::Reminder);
        assert_eq!(prediction.judgment(&[0], false), Judgment::Open);

        assert!(prediction.press(&[], false));
        assert_eq!(prediction.judgment(&[], false), Judgment::Open);
    }

    #[test]
    fn a_choice_is_only_judged_once_the_result_fits_the_text() {
        let prediction = prediction();
        assert_eq!(prediction.judgment(&[1], false), Judgment::Open);

        assert_eq!(prediction.judgment(&[1], true), Judgment::Right);
        assert_eq!(
            prediction.judgment(&[0], true),
            Judgment::Wrong { choice: "a".into(), feedback: vec!["Not a.".into()], answer: "b".into() }
        );
        assert_eq!(prediction.judgment(&[], true), Judgment::Unanswered { answer: "b".into() });
    }
}
