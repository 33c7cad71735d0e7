//! Quizzes: judges the answers, and brings those that were missed back in Today.

use crate::store::kinds::learning::{Level, Miss, Record};
use lesson::data::{Html, Question, QuizData};

/// Whether exactly the right choices are selected; `None` if nothing is. `chosen` has their positions in the question.
pub fn judge(question: &Question, chosen: &[usize]) -> Option<bool> {
    let mut choices = question.choices.iter().enumerate();
    (!chosen.is_empty()).then(|| choices.all(|(index, choice)| choice.is_right == chosen.contains(&index)))
}

/// Why the selected choices are wrong, as far as the author has said.
pub fn feedback(question: &Question, chosen: &[usize]) -> Vec<Html> {
    let mistakes = chosen.iter().filter_map(|index| question.choices.get(*index)).filter(|choice| !choice.is_right);
    mistakes.map(|choice| choice.feedback.clone()).filter(|feedback| !feedback.is_empty()).collect()
}

/// Whether more than one choice has to be selected.
pub fn has_several_answers(question: &Question) -> bool {
    question.choices.iter().filter(|choice| choice.is_right).count() > 1
}

/// The positions of the choices in a random order.
pub fn shuffled(question: &Question, mut random: impl FnMut() -> u64) -> Vec<usize> {
    let mut order: Vec<usize> = (0..question.choices.len()).collect();
    // "None of these" refers to the choices above it.
    order.sort_by_cached_key(|index| (question.choices[*index].text.ends_with("one of these"), random()));
    order
}

/// Where quizzes are asked, which decides what their answers change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Setting {
    /// In the note with this slug. It counts as seen when all of them are answered correctly.
    Note(String),
    /// In Today, for the note with this slug.
    Review(String),
    /// In Today, as the prediction of a step or a run block.
    Prediction { note: String, step: String },
    /// On a page that records nothing.
    Unrecorded,
}

/// What has happened. A quiz is named by its position.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Event {
    /// The reader wants to know whether the choices at these positions are right.
    Check { quiz: usize, chosen: Vec<usize> },
    /// The browser has refused the [`Effect::Store`] after an answer.
    StoreFailed { quiz: usize },
}

/// What the site has to do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect {
    /// Replace the stored record, which the answer to a quiz has changed.
    Store { quiz: usize, record: Record },
}

/// The result of the latest check.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Verdict {
    #[default]
    Unchecked,
    NothingChosen,
    Right,
    /// With the [`feedback`] on the choices.
    Wrong(Vec<Html>),
}

/// When a question comes back in Today.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Repetition {
    InDays(u32),
    /// It would, but the browser stores nothing.
    NotStored,
}

/// The quizzes of one page.
#[derive(Clone, Debug)]
pub struct Quizzes {
    setting: Setting,
    asked: Vec<Asked>,
}

#[derive(Clone, Debug)]
struct Asked {
    quiz: QuizData,
    verdict: Verdict,
    is_answered: bool,
    repetition: Option<Repetition>,
}

impl Quizzes {
    pub fn new(setting: Setting, quizzes: impl IntoIterator<Item = QuizData>) -> Self {
        let ask = |quiz| Asked { quiz, verdict: Verdict::Unchecked, is_answered: false, repetition: None };
        Self { setting, asked: quizzes.into_iter().map(ask).collect() }
    }

    pub fn verdict(&self, quiz: usize) -> &Verdict {
        &self.asked[quiz].verdict
    }

    /// `None` unless the first answer has decided when the question comes back.
    pub fn repetition(&self, quiz: usize) -> Option<Repetition> {
        self.asked[quiz].repetition
    }

    /// `stored` is the learner's record, and `today` is in days since 1970 in their time zone.
    pub fn handle(&mut self, event: Event, stored: &Record, today: u32) -> Vec<Effect> {
        match event {
            Event::Check { quiz, chosen } => {
                let mut record = stored.clone();
                self.check(quiz, &chosen, &mut record, today);
                Vec::from_iter((record != *stored).then_some(Effect::Store { quiz, record }))
            }
            Event::StoreFailed { quiz } => {
                let asked = &mut self.asked[quiz];
                asked.repetition = asked.repetition.and(Some(Repetition::NotStored));
                Vec::new()
            }
        }
    }

    fn check(&mut self, quiz: usize, chosen: &[usize], record: &mut Record, today: u32) {
        let asked = &mut self.asked[quiz];
        let Some(is_right) = judge(&asked.quiz.question, chosen) else {
            asked.verdict = Verdict::NothingChosen;
            return;
        };
        asked.verdict = if is_right { Verdict::Right } else { Verdict::Wrong(feedback(&asked.quiz.question, chosen)) };

        // A second try may be a guess among the remaining choices.
        if !asked.is_answered {
            asked.is_answered = true;
            let days = match self.setting.clone() {
                Setting::Note(note) | Setting::Review(note) => record.answer(&note, asked.quiz.id, is_right, today),
                Setting::Prediction { note, step } => {
                    record.levels.review(Miss::Prediction { note, step }, is_right, today)
                }
                Setting::Unrecorded => None,
            };
            asked.repetition = days.map(Repetition::InDays);
        }

        let are_all_right = self.asked.iter().all(|asked| asked.verdict == Verdict::Right);
        if let (Setting::Note(note), true) = (&self.setting, are_all_right) {
            record.levels.reach(&format!("notes/{note}"), Level::Seen);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lesson::data::Answer;

    const TODAY: u32 = 100;

    fn question(choices: &[(&str, bool)]) -> Question {
        let answer = |&(text, is_right): &(&str, bool)| Answer {
            text: text.to_owned(),
            is_right,
            feedback: format!("not {text}"),
        };
        Question { text: "Which?".to_owned(), choices: choices.iter().map(answer).collect() }
    }

    /// Quizzes whose first choice is right.
    fn quizzes(setting: Setting, count: u32) -> Quizzes {
        let quiz = |id| QuizData { id, question: question(&[("a", true), ("b", false)]), explanation: Html::new() };
        Quizzes::new(setting, (0..count).map(quiz))
    }

    fn check(quizzes: &mut Quizzes, record: &mut Record, quiz: usize, chosen: &[usize]) {
        for Effect::Store { record: changed, .. } in
            quizzes.handle(Event::Check { quiz, chosen: chosen.to_vec() }, record, TODAY)
        {
            *record = changed;
        }
    }

    #[test]
    fn exactly_the_right_choices_are_right_even_if_another_reads_the_same() {
        let question = question(&[("a", true), ("a", false), ("c", true)]);

        assert_eq!(judge(&question, &[]), None);
        assert_eq!(judge(&question, &[2, 0]), Some(true));
        for chosen in [&[0][..], &[1, 2], &[0, 1, 2]] {
            assert_eq!(judge(&question, chosen), Some(false), "{chosen:?}");
        }
        assert_eq!(feedback(&question, &[1, 2]), ["not a"]);
    }

    #[test]
    fn a_choice_that_refers_to_the_others_stays_last() {
        let question = question(&[("None of these", true), ("b", false), ("c", false)]);
        let mut numbers = [1, 9, 5].into_iter();
        assert_eq!(shuffled(&question, || numbers.next().unwrap()), [2, 1, 0]);
    }

    #[test]
    fn a_note_is_seen_when_all_its_quizzes_are_right() {
        let mut quizzes = quizzes(Setting::Note("pods".to_owned()), 2);
        let mut record = Record::default();

        check(&mut quizzes, &mut record, 0, &[0]);
        check(&mut quizzes, &mut record, 1, &[1]);
        assert_eq!(*quizzes.verdict(1), Verdict::Wrong(vec!["not b".to_owned()]));
        assert_eq!(record.level("notes/pods"), None);

        check(&mut quizzes, &mut record, 1, &[0]);
        assert_eq!((record.level("notes/pods"), record.done.len()), (Some(Level::Seen), 0));
    }

    #[test]
    fn only_the_first_answer_schedules_and_a_review_finishes_no_note() {
        let mut quizzes = quizzes(Setting::Review("pods".to_owned()), 1);
        let mut record = Record::default();
        record.answer("pods", 0, false, TODAY - 1);

        check(&mut quizzes, &mut record, 0, &[]);
        assert_eq!((quizzes.verdict(0), quizzes.repetition(0)), (&Verdict::NothingChosen, None));

        check(&mut quizzes, &mut record, 0, &[0]);
        assert_eq!(record.level("notes/pods"), None);

        check(&mut quizzes, &mut record, 0, &[1]);
        assert_eq!(quizzes.repetition(0), Some(Repetition::InDays(3)));
        assert_eq!(record.cards[0].due, TODAY + 3);

        quizzes.handle(Event::StoreFailed { quiz: 0 }, &record, TODAY);
        assert_eq!(quizzes.repetition(0), Some(Repetition::NotStored));
    }

    #[test]
    fn an_embedded_page_judges_and_records_nothing() {
        let mut quizzes = quizzes(Setting::Unrecorded, 1);
        assert_eq!(quizzes.handle(Event::Check { quiz: 0, chosen: vec![1] }, &Record::default(), TODAY), []);
        assert!(matches!(quizzes.verdict(0), Verdict::Wrong(_)));
    }

    #[test]
    fn a_prediction_that_is_right_in_today_comes_back_later() {
        let (note, step) = ("pods".to_owned(), "crash".to_owned());
        let mut record = Record::default();
        record.levels.review(Miss::Prediction { note: note.clone(), step: step.clone() }, false, TODAY - 1);

        let mut quizzes = quizzes(Setting::Prediction { note, step }, 1);
        check(&mut quizzes, &mut record, 0, &[0]);
        assert_eq!((quizzes.repetition(0), record.levels.due(TODAY).count()), (Some(Repetition::InDays(3)), 0));
    }
}
