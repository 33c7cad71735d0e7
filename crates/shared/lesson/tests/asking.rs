//! The course asks for answers of your own, because only those show what you can do.

use lesson::step::Step;
use lesson::{Note, inline_text, plain_text};

fn notes() -> Vec<Note> {
    lesson::folder::read("../../../content".as_ref()).unwrap().notes.into_iter().map(|(_, note)| note).collect()
}

#[test]
fn every_note_with_steps_asks_for_an_answer_of_your_own() {
    let only_shows = |note: &Note| !note.steps().is_empty() && note.steps().iter().all(|step| !step.task.is_asked);
    let slugs: Vec<String> = notes().into_iter().filter(only_shows).map(|note| note.slug).collect();

    assert!(slugs.is_empty(), "turn a section `do` into `solution` in {slugs:?}");
}

#[test]
fn a_step_that_asks_does_not_show_its_answer() {
    let shows_answer = |step: &&Step| {
        let visible = inline_text(&step.title) + &plain_text(&step.text);
        step.task.is_asked && step.task.scripts().flat_map(str::lines).all(|line| visible.contains(line.trim()))
    };

    for note in notes() {
        let ids: Vec<&str> = note.steps().into_iter().filter(shows_answer).map(|step| step.task.id.as_str()).collect();
        assert!(ids.is_empty(), "{}: {ids:?}", note.slug);
    }
}
