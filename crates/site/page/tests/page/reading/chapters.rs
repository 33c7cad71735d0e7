//! Each chapter has its own cluster, which begins in its author's state.

use super::*;
use page::cluster::Book;
use page::reading::chapters::{Action, bar};
use page::shelf::{Group, Listing};
use page::store::{kinds::learning::Level, memory::run};
use protocol::TerminalId;
use std::sync::Arc;

/// What `clear` prints last.
const CLEARED: &str = "\x1b[3J";

/// Three chapters with two steps each.
fn sample() -> Note {
    let mut text = "---\ntitle: Sample\nsummary: S.\nsection: A\nlayout: chapters\n---\n".to_owned();
    for chapter in ["a", "b", "c"] {
        text += &format!("## {chapter}\n");
        for key in [1, 2].map(|number| format!("{chapter}{number}")) {
            text += &format!("```step {key}\nStore\n--- do\netcdctl put {key} x\n--- check effects\n```\n");
        }
    }
    lesson::parse_note("sample.md", &text).unwrap()
}

fn reader() -> Reader {
    Reader::at_chapter(Browser::start(), &sample(), 0)
}

fn book_of(text: &Note) -> Arc<Book> {
    let tasks = text.steps().iter().map(|step| step.task.clone()).collect();
    Arc::new(Book {
        note: own_cluster(text).unwrap(),
        chapters: text.chapters.clone(),
        tasks,
        carried_file: text.carried_file.clone(),
    })
}

impl Reader {
    pub(super) fn at_chapter(browser: &'static Browser, text: &Note, chapter: usize) -> Self {
        let mut reader = Self::in_tab(browser, browser.load(note(&text.slug), Some(Need::Undecided)), text);
        let book = book_of(text);
        let steps = Steps::new(Text::Note(book.note.clone()), book.tasks.clone(), &reader.tab.core());
        reader.steps = Some(steps.in_chapters(text.chapters.clone(), &reader.tab.core()));

        reader.turn(Some(chapter));
        reader
    }

    fn begin_turn(&mut self, chapter: Option<usize>) {
        self.tab.act(|core| core.open_chapter(&book_of(&self.note), chapter));
        self.tab.act(Core::wake);
        self.tell_steps(Event::WorldChanged);
    }

    pub(super) fn turn(&mut self, chapter: Option<usize>) {
        self.begin_turn(chapter);
        self.until(|reader| matches!(reader.tab.phase(), Phase::Ready | Phase::Failed { .. }));
    }

    fn keys(&mut self) -> String {
        self.console.clear();
        self.enter("etcdctl get '' --prefix --keys-only | xargs");
        self.console.lines().last().unwrap().to_owned()
    }

    fn listing(&self) -> Listing {
        self.tab.finish_saving();
        run(Listing::read(self.tab.store))
    }

    fn place_number(&self) -> Option<usize> {
        self.tab.core().learning().levels.place(&self.note.slug).map(|place| place.number)
    }
}

#[test]
fn experiments_stay_in_their_chapter_and_the_list_has_one_entry() {
    let mut reader = reader();
    for line in ["etcdctl put a1 x", "etcdctl del a1", "etcdctl put mine x"] {
        reader.enter(line);
    }

    reader.turn(Some(1));
    assert_eq!(reader.keys(), "a1 a2");
    reader.enter("etcdctl put b1 x");
    reader.turn(Some(0));
    assert_eq!((reader.keys(), reader.status().current), ("mine".into(), 1));
    assert_eq!(reader.place_number(), Some(4));

    let [item] = &reader.listing().items[..] else { panic!("{:?}", reader.listing()) };
    assert_eq!((item.group, item.clusters.len(), item.progress.as_str()), (Group::Notes, 2, "2 of 6 steps"));

    reader.tab.close();
    let mut reader = Reader::at_chapter(reader.browser, &sample(), 1);
    assert_eq!((reader.tab.notice(), reader.keys()), (String::new(), "a1 a2 b1".into()));
}

#[test]
fn a_chapter_that_you_only_open_has_an_empty_console_and_leaves_no_trace() {
    let browser = Browser::start();
    for _ in 0..2 {
        let reader = Reader::at_chapter(browser, &sample(), 2);
        assert!(reader.console.ends_with(CLEARED), "{}", reader.console);
        assert!(reader.tab.core().past_lines(TerminalId(0)).is_empty());
        assert_eq!((reader.status().current, reader.status().levels), (4, vec![None; 6]));
        assert_eq!((reader.place_number(), reader.listing().items), (None, Vec::new()));
        reader.tab.close();
    }

    let console = browser.load(page::route::Route::Console, None);
    console.settle();
    assert_eq!(console.core().note(), None, "only the note can prepare its chapter");
}

#[test]
fn an_early_line_waits_for_the_earlier_steps() {
    let mut reader = reader();
    reader.begin_turn(Some(2));
    reader.until(|reader| matches!(reader.tab.phase(), Phase::Replaying(1..)));
    reader.tab.act(|core| core.queue_or_admit("etcdctl put c1 x".into(), false));

    reader.until(|reader| reader.status().current == 5);
    assert_eq!(reader.tab.lines()[3..], ["etcdctl put b2 x", "clear", "etcdctl put c1 x"]);
}

#[test]
fn the_spare_worker_takes_over_however_far_it_has_come() {
    for (moments, is_finished) in [(0, false), (3, false), (100, true)] {
        let mut reader = Reader::at_chapter(Browser::start(), &sample(), 1);
        assert!((0..moments).all(|_| reader.tab.step_spare()));

        reader.begin_turn(Some(2));
        reader.tick();
        assert_eq!(reader.tab.phase() == Phase::Ready, is_finished);

        reader.wait_for_steps();
        assert_eq!(reader.keys(), "a1 a2 b1 b2");
        assert!(!reader.tab.step_spare(), "no chapter follows");
    }
}

#[test]
fn going_back_and_starting_again_stop_at_the_beginning_of_the_chapter() {
    let mut reader = Reader::at_chapter(Browser::start(), &sample(), 1);
    reader.enter("etcdctl put b1 x");
    reader.request(Request::GoTo(2));
    assert_eq!((reader.keys(), reader.status().current), ("a1 a2".into(), 2));

    let earlier = reader.tab.core().aside().cloned().unwrap();
    reader.turn(Some(0));
    reader.tab.act(|core| core.open_stored(earlier)).unwrap();
    reader.wait_for_steps();
    assert_eq!(reader.keys(), "a1 a2 b1");
    assert_eq!(reader.tab.core().entry().id, "notes/sample#chapter-b");

    reader.tab.act(|core| core.rewind(0));
    reader.wait_for_steps();
    assert_eq!((reader.keys(), reader.status().current), ("a1 a2".into(), 2));
}

#[test]
fn one_page_has_one_cluster_and_a_chapter_only_takes_its_own_steps() {
    let mut reader = reader();
    for (chapter, current) in [(Some(0), 2), (None, 3)] {
        reader.turn(chapter);
        for key in ["a1", "a2", "b1"] {
            reader.enter(&format!("etcdctl put {key} x"));
        }
        assert_eq!(reader.status().current, current);
    }

    reader.turn(Some(1));
    assert_eq!(reader.keys(), "a1 a2");
}

#[test]
fn a_half_done_note_of_release_0_7_keeps_its_place_and_its_cluster() {
    // Without chapters, the page stores what that release did.
    let mut earlier = Reader::arrive(Browser::start(), &sample());
    for key in ["a1", "a2", "mine", "b1"] {
        earlier.enter(&format!("etcdctl put {key} x"));
    }
    earlier.tab.close();
    earlier.browser.profile.build.set(1);

    let mut reader = Reader::at_chapter(earlier.browser, &sample(), 1);
    assert_eq!((reader.status().place, reader.status().current), (Some(3), 3));
    reader.enter("etcdctl put b2 x");

    for (chapter, keys) in [(Some(2), "a1 a2 b1 b2"), (None, "a1 a2 b1 mine"), (Some(1), "a1 a2 b1 b2 mine")] {
        reader.turn(chapter);
        assert_eq!(reader.keys(), keys);
    }
    assert_eq!(reader.listing().of(Group::Notes).count(), 1);
}

#[test]
fn a_finished_note_opens_at_its_last_chapter() {
    let mut reader = Reader::at_chapter(Browser::start(), &sample(), 2);
    reader.enter("etcdctl put c1 x");
    reader.enter("etcdctl put c2 x");
    reader.tab.close();

    let reader = Reader::at_chapter(reader.browser, &sample(), 0);
    assert_eq!(book_of(&sample()).chapter_at(reader.status().passed), Some(2));
}

#[test]
fn an_earlier_step_that_fails_is_named() {
    let text = "---\ntitle: T\nsummary: S.\nsection: A\nlayout: chapters\n---\n\
        ## a\n```step broken\nLook\n--- do\nls\n--- check\nexit 1\n```\n## b\n```step look\nLook\n--- do\nls\n```\n";
    let reader = Reader::at_chapter(Browser::start(), &lesson::parse_note("sample.md", text).unwrap(), 1);
    assert!(matches!(reader.tab.phase(), Phase::Failed { reason, .. } if reason.contains("“broken”")));
}

#[test]
fn every_chapter_of_the_site_can_be_done_from_its_beginning() {
    let mut kept_pods = 0;
    for path in sample::entries("../../../content/notes") {
        let text = std::fs::read_to_string(&path).unwrap();
        if !text.contains("\nlayout: chapters\n") {
            continue;
        }

        let text = lesson::parse_note(path.to_str().unwrap(), &text).unwrap();
        let mut reader = Reader::at_chapter(Browser::start(), &text, 0);
        let pods = |reader: &Reader| {
            let own = reader.kubernetes.pods.iter().filter(|pod| pod.workload == "web");
            Vec::from_iter(own.map(|pod| pod.name.clone()))
        };

        for (index, chapter) in text.chapters.iter().enumerate() {
            // Deleted pods take a moment to go.
            reader.pause(3);
            let pods_before = pods(&reader);
            reader.turn(Some(index));
            assert_eq!((reader.tab.phase(), pods(&reader)), (Phase::Ready, pods_before), "{}", chapter.id);
            kept_pods += pods(&reader).len();

            for step in chapter.steps.clone() {
                assert_eq!(reader.status().current, step, "{}", reader.situation());
                reader.request(Request::Solve);
            }
            assert_eq!(reader.status().current, chapter.steps.end, "{}", reader.situation());
        }
    }
    assert!(kept_pods > 0);
}

#[test]
fn fetching_a_page_is_only_work_if_you_save_it() {
    let mut reader = reader();
    reader.enter("curl -o health localhost:2379/health");
    reader.enter("curl -m 2 localhost:2379/health");
    assert!(reader.tab.core().latest_change().unwrap().label.contains("-o"));
}

#[test]
fn enter_leads_from_the_last_verdict_through_the_ending_to_the_next_chapter() {
    let mut reader = reader();
    reader.enter("etcdctl put a1 x");
    reader.enter("etcdctl put a2 x");
    let (chapters, status) = (&reader.note.chapters, reader.status());

    assert_eq!(status.step_with_card(), None);
    assert_eq!(bar(Some(&chapters[0]), &status).way_on().map(|it| it.action), Some(Action::GoOn));
}

#[test]
fn the_end_of_a_chapter_only_claims_the_steps_that_you_have_done() {
    let reader = reader();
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
        assert!(bar(Some(&chapters[0]), &status).reply.starts_with(reply), "{levels:?}");
    }
}

#[test]
fn the_cluster_of_a_removed_note_opens_beside_the_chapters_that_replace_it() {
    let (_, story) = crate::drills::CONTENT.notes.iter().find(|(_, note)| note.slug == "how-etcd-works").unwrap();
    // The world that both notes had in e58ecbd3, with a step whose ID the story has too.
    let text = "---\ntitle: Old\nsummary: S.\nsection: etcd\netcd: current\n---\n\
        ```step put\nStore\n--- do\netcdctl put mine x\n--- check effects\n```\n";

    for slug in ["etcd-tour", "etcd-quick-start"] {
        let browser = Browser::start();
        let mut old = crate::window::Window::load(browser, &lesson::parse_note(&format!("{slug}.md"), text).unwrap());
        old.rest(30);
        old.tab.enter("etcdctl put mine x");
        old.rest(30);
        let id = old.listing().items[0].entry.id.clone();
        old.tab.close();

        let mut reader = Reader::at_chapter(browser, story, 0);
        assert_ne!(reader.tab.core().entry().id, id);

        let draft = run(reader.tab.store.open(&id)).unwrap().unwrap();
        reader.tab.act(|core| core.open_stored(draft)).unwrap();
        reader.turn(Some(0));
        assert_eq!(reader.keys(), "mine", "{slug}");
    }
}

#[test]
fn the_cluster_of_a_rebuilt_note_opens_although_its_chapter_is_gone() {
    // As in 2d9fe41e, where the last of these had no chapters.
    for (slug, layout, heading) in [
        ("backup-and-restore", "layout: chapters\n", "What changes in the cluster"),
        ("etcdctl", "layout: chapters\n", "Output formats"),
        ("etcd-maintenance", "", "Compact and defragment"),
    ] {
        let text = format!(
            "---\ntitle: Old\nsummary: S.\nsection: etcd\netcd: current\n{layout}---\n## {heading}\n\
             ```step put\nStore\n--- do\netcdctl put mine x\n--- check effects\n```\n\
             ## End\n```step end\nEnd\n--- do\netcdctl put end x\n--- check effects\n```\n"
        );
        let released = lesson::parse_note(&format!("{slug}.md"), &text).unwrap();

        let browser = Browser::start();
        let mut old = if layout.is_empty() {
            Reader::in_tab(browser, browser.load(note(slug), own_cluster(&released).map(Need::Note)), &released)
        } else {
            Reader::at_chapter(browser, &released, 0)
        };
        old.tab.act(Core::wake);
        old.until(|reader| matches!(reader.tab.phase(), Phase::Ready));
        old.enter("etcdctl put mine x");
        let id = old.listing().items[0].entry.id.clone();
        old.tab.close();

        let (_, rebuilt) = crate::drills::CONTENT.notes.iter().find(|(_, note)| note.slug == slug).unwrap();
        let mut reader = Reader::at_chapter(browser, rebuilt, 0);
        let draft = run(reader.tab.store.open(&id)).unwrap().unwrap();
        reader.tab.act(|core| core.open_stored(draft)).unwrap();
        reader.turn(None);
        assert_eq!(reader.keys(), "mine", "{slug}");
    }
}

#[test]
fn your_files_follow_you_to_new_chapters_and_to_the_single_page() {
    let mut reader = reader();
    reader.enter("etcdctl put a1 x");
    reader.enter("echo mine > one.txt");

    for chapter in [Some(1), Some(2), None] {
        reader.turn(chapter);
        reader.tab.idle();
        assert!(!reader.tab.core().is_touched());
    }
    reader.enter("cat earlier/one.txt");
    assert!(reader.console.ends_with("mine\n"), "{}", reader.console);

    reader.turn(Some(0));
    reader.tab.idle();
    reader.enter("ls earlier");
    assert!(reader.console.ends_with("No such file or directory\n"), "{}", reader.console);
}

#[test]
fn your_files_arrive_although_you_close_the_browser_before_your_first_command() {
    for waits_for_chapter in [false, true] {
        let mut reader = reader();
        reader.enter("etcdctl put a1 x");
        reader.enter("echo mine > one.txt");

        reader.begin_turn(Some(1));
        // The old world reads the question, and then hands the files over.
        (0..2).for_each(|_| reader.tab.step_worker());
        if waits_for_chapter {
            reader.until(|reader| reader.tab.phase() == Phase::Ready);
            reader.tab.idle();
            let notice = "Each chapter starts from our solutions. Your files are in ~/earlier: one.txt.";
            assert_eq!(reader.tab.notice(), notice);
        }
        reader.tab.close();

        let mut reader = Reader::at_chapter(reader.browser, &sample(), 1);
        reader.tab.idle();
        reader.enter("cat earlier/one.txt");
        assert!(reader.console.ends_with("mine\n"), "{}", reader.console);
    }
}
