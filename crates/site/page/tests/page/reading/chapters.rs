//! The open chapter and the cluster find each other.

use super::*;
use page::reading::chapters::{Action, Reach, bar, is_ticked, reach, starts_by_itself};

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
fn a_later_chapter_only_starts_by_itself_between_two_chapters() {
    let mut reader = reader();
    let chapters = reader.note.chapters.clone();
    let starts = |reader: &Reader| starts_by_itself(&chapters, &chapters[2], &reader.status());
    assert!(starts(&reader));

    reader.enter("etcdctl put a1 x");
    assert!(!starts(&reader));
    reader.enter("etcdctl put a2 x");
    assert!(starts(&reader));

    reader.click(Request::GoTo(4));
    reader.until(|reader| reader.status().current == 4);
    assert!(!starts(&reader));
    assert_eq!(Vec::from_iter(chapters.iter().map(|it| is_ticked(it, &reader.status()))), [true, false, false]);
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
