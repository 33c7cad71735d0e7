//! The course asks for answers of your own, because only those show what you can do.

use lesson::step::Step;
use lesson::{Note, inline_text, plain_text};

fn notes() -> Vec<Note> {
    lesson::folder::read("../../../content".as_ref()).unwrap().notes.into_iter().map(|(_, note)| note).collect()
}

#[test]
fn outside_the_essay_two_in_five_steps_ask_for_your_own_answer() {
    let notes = notes();
    let others = notes.iter().filter(|note| format!("notes/{}", note.slug) != lesson::site::ESSAY);
    let steps: Vec<&Step> = others.flat_map(Note::steps).collect();
    let asked = steps.iter().filter(|step| step.task.is_asked).count();

    println!("{asked} of {} steps ask", steps.len());
    assert!(asked > 0 && 5 * asked >= 2 * steps.len(), "turn more sections `do` into `solution`");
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
