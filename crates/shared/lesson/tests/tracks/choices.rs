//! The form of a choice does not say whether it is right.

use lesson::{Block, Quiz, inline_text};

use super::CONTENT;

/// The quizzes and the predictions of steps, each with the slug of its note.
fn questions() -> Vec<(&'static str, &'static Quiz)> {
    let mut all = Vec::new();
    for (_, note) in &CONTENT.notes {
        for block in &note.body {
            match block {
                Block::Quiz(quiz) => all.push((note.slug.as_str(), quiz)),
                Block::Step(step) => all.extend(step.prediction.iter().map(|quiz| (note.slug.as_str(), quiz))),
                _ => {}
            }
        }
    }
    all
}

/// The expected number of right answers if you guess among the choices whose length has the highest rank.
fn score(rank: fn(i64) -> i64) -> f64 {
    let mut score = 0.0;
    for (_, quiz) in questions() {
        let ranks = Vec::from_iter(quiz.choices.iter().map(|choice| rank(inline_text(&choice.text).len() as i64)));
        let best = quiz.choices.iter().zip(&ranks).filter(|(_, rank)| Some(*rank) == ranks.iter().max());
        score += best.clone().filter(|(choice, _)| choice.right).count() as f64 / best.count() as f64;
    }
    score
}

#[test]
fn choosing_by_length_is_no_better_than_guessing() {
    let (guess, longest, shortest) = (score(|_| 0), score(|length| length), score(|length| -length));

    println!("of {}: a guess {guess:.0}, the longest {longest:.0}, the shortest {shortest:.0}", questions().len());
    assert!(longest <= guess && shortest <= guess);
}

#[test]
fn no_choice_is_the_only_one_with_a_reason() {
    let mut telling = questions();
    telling.retain(|(_, quiz)| quiz.choices.iter().filter(|it| inline_text(&it.text).contains("because")).count() == 1);

    let telling = Vec::from_iter(telling.iter().map(|(note, quiz)| format!("{note}: {}", inline_text(&quiz.question))));
    assert!(telling.is_empty(), "{telling:#?}");
}
