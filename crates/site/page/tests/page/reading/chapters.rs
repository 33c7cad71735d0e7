//! The open chapter and the cluster find each other.

use super::*;
use page::reading::chapters::{Action, Reach, bar, is_ticked, reach, starts_by_itself};
use page::store::kinds::learning::Level;

/// Three chapters with two steps each.
fn reader() -> Reader {
    let mut text = "---\ntitle: Sample\nsummary: S.\nsection: A\nlayout: chapters\n---\n".to_owned();
    for chapter in ["a", "b", "c"] {
        text += &format!("## {chapter}\n");
        for key in [1, 2].map(|number| format!("{chapter}{number}")) {
            text += &format!("```step {key}\nStore\n--- do\netcdctl put {key} x\n--- check effects\n```\n");
        }
    }
    Reader::arrive(Browser::start(), &lesson::parse_note("sample.md", &text).unwrap())
}

#[test]
fn a_later_chapter_only_starts_by_itself_before_the_first_step() {
    let mut reader = reader();
    let chapters = reader.note.chapters.clone();
    let starts = |reader: &Reader| starts_by_itself(&chapters[2], &reader.status());
    assert!(starts(&reader));

    reader.enter("etcdctl put a1 x");
    assert!(!starts(&reader));
    reader.enter("etcdctl put a2 x");
    assert!(!starts(&reader));

    reader.click(Request::GoTo(4));
    reader.until(|reader| reader.status().current == 4);
    assert!(!starts(&reader));
    assert_eq!(Vec::from_iter(chapters.iter().map(|it| is_ticked(it, &reader.status()))), [true, false, false]);
}

#[test]
fn a_visit_does_not_run_the_solution_into_your_typo() {
    let note = parse("```step run\nRun\n--- do\nkubectl run web --image=nginx\n--- check\nexit 1\n```");
    let mut reader = Reader::arrive(Browser::start(), &note);
    reader.enter("kubectl run web --image=ngnix");
    reader.pause(1);

    reader.click(Request::Visit(1));
    reader.pause(2);
    assert_eq!(reader.tab.core().latest_deed().unwrap().label, "kubectl run web --image=ngnix");
}

#[test]
fn fetching_a_page_is_only_work_if_you_save_it() {
    let mut reader = reader();
    reader.enter("curl -o health localhost:2379/health");
    reader.enter("curl -m 2 localhost:2379/health");
    assert!(reader.tab.core().latest_change().unwrap().label.contains("-o"));
}

#[test]
fn a_skipped_chapter_has_no_tick_and_says_where_the_picture_is() {
    let mut reader = reader();
    reader.click(Request::Visit(4));
    reader.until(|reader| reader.status().current == 4);

    for open in [0, 1] {
        let bar = bar(&reader.note.chapters, open, &reader.status(), Reach::Past, false);
        assert_eq!((bar.state, bar.help[0].action), (page::task_bar::TaskState::Open, Action::Start));
        assert!(bar.reply.starts_with("The picture is ahead"));
    }
}

#[test]
fn enter_leads_from_the_last_verdict_through_the_ending_to_the_next_chapter() {
    let mut reader = reader();
    reader.enter("etcdctl put a1 x");
    reader.enter("etcdctl put a2 x");
    let (chapters, status) = (&reader.note.chapters, reader.status());

    let reaches = [false, true].map(|has_read_on| reach(&chapters[0], &status, status.step_in_bar(1), has_read_on));
    assert_eq!(reaches, [Reach::Within, Reach::Past]);

    let way_on = |open, reach, sees_end| bar(chapters, open, &status, reach, sees_end).way_on().map(|it| it.action);
    assert_eq!(way_on(0, Reach::Past, false), Some(Action::ReadOn));
    assert_eq!(way_on(0, Reach::Past, true), Some(Action::NextChapter));
    assert_eq!(way_on(2, Reach::Before, true), None, "Enter skips no steps");
}

#[test]
fn the_end_of_a_chapter_only_claims_the_steps_that_you_have_done() {
    let mut reader = reader();
    reader.request(Request::GoTo(3));
    let mut chapters = reader.note.chapters.clone();
    chapters[0].steps = 0..3;

    let (own, seen) = (Some(Level::Helped), Some(Level::Seen));
    for (levels, reply) in [
        ([own, own, own], "You have done the steps"),
        ([own, None, own], "You have done most steps"),
        ([own, seen, own], "You have done most steps"),
        ([None, seen, own], "You are past these steps"),
    ] {
        let mut status = reader.status();
        status.levels[..3].copy_from_slice(&levels);
        assert!(bar(&chapters, 0, &status, Reach::Past, true).reply.starts_with(reply), "{levels:?}");
    }
}
