//! The visitor as a learner with two tabs: does steps, starts again, brings attempts back, imports and deletes clusters.
//! No done step may be lost, and no command unless its cluster was deleted.

use crate::tab::{Browser, lines};
use crate::window::{STEPS, Window, command, sample, without_levels};
use lesson::Note;
use page::cluster::Phase;
use page::reading::Request;
use page::store::attempts::{Ticks, current_id};
use page::store::kinds::learning::Level;
use page::store::memory::run;
use protocol::{Input, Session};
use sim::Random;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

const ACTIONS: usize = 30;
const NOTES: [&str; 2] = ["one", "two"];
/// The number of steps of each note that are done in [`RELEASED_EXPORT`].
const EXPORTED_STEPS: usize = 3;

/// An export of another browser, with ticks but no levels.
static RELEASED_EXPORT: LazyLock<String> = LazyLock::new(|| {
    let mut window = Window::load(Browser::start(), &note(0));
    for index in 0..NOTES.len() {
        window.visit(&note(index));
        window.rest(1);
        window.click(Request::GoTo(EXPORTED_STEPS));
        window.rest(30);
    }
    without_levels(&window.export())
});

fn note(index: usize) -> Note {
    sample(NOTES[index], "")
}

struct Learner {
    random: Random,
    browser: &'static Browser,
    windows: [Window; 2],
    /// The index of the window in front.
    front: usize,
    exports: Vec<String>,
    /// The note and the ID of each step that has ever had a tick, with the best level that it has had.
    done: BTreeMap<(String, String), Level>,
    /// The learner's own lines that a world has confirmed, except those in deleted clusters.
    lines: BTreeSet<String>,
}

impl Learner {
    fn arrive(seed: u64) -> Self {
        let browser = Browser::start();
        browser.profile.last_id.set((seed + 1) << 20);

        Self {
            random: Random::new(seed),
            browser,
            windows: [0, 0].map(|index| Window::load(browser, &note(index))),
            front: 0,
            exports: Vec::new(),
            done: BTreeMap::new(),
            lines: BTreeSet::new(),
        }
    }

    fn below(&mut self, end: usize) -> usize {
        self.random.below(end as u64) as usize
    }

    fn window(&mut self) -> &mut Window {
        &mut self.windows[self.front]
    }

    fn act(&mut self, number: usize) {
        if self.below(4) == 0 {
            self.front = 1 - self.front;
        }

        match self.below(20) {
            0..5 => self.click(Request::Solve),
            5..7 => {
                let step = self.below(STEPS);
                self.click(Request::GoTo(step));
            }
            7 => self.click(Request::GoTo(0)),
            8..11 => self.type_line(format!("echo line-{number} > file-{number}")),
            11..13 => self.bring_back(),
            13..15 => self.open_note(),
            15 => self.export(),
            16 => self.import(),
            17 => self.delete(),
            18 => self.open_stored(),
            _ => self.reload(),
        }

        // Often, the next action comes before this one has ended.
        for _ in 0..self.below(24) {
            let index = if self.below(4) == 0 { 1 - self.front } else { self.front };
            match self.below(2) {
                0 => _ = self.windows[index].step_worker(),
                _ => self.windows[index].tab.step_store(),
            }
            self.observe();
        }
        self.check();
    }

    fn rest(&mut self) {
        self.window().rest(2);
        self.observe();
    }

    fn click(&mut self, request: Request) {
        self.rest();
        self.window().click(request);
    }

    fn type_line(&mut self, line: String) {
        self.rest();
        self.window().tab.act(|core| core.admit(core.line(line)));
    }

    fn open_note(&mut self) {
        let note = note(self.below(NOTES.len()));
        self.window().visit(&note);
    }

    fn reload(&mut self) {
        let note = self.window().note.clone();
        self.window().tab.close();
        *self.window() = Window::load(self.browser, &note);
    }

    /// Sometimes checks that the attempt is still the note's after a visit to the other one.
    fn bring_back(&mut self) {
        let is_patient = self.below(2) == 0;
        if is_patient {
            self.rest();
        }
        let Some(aside) = self.window().tab.core().aside().cloned() else { return };
        let attempt = aside.session().expect("it is valid");
        self.window().bring_back();

        if is_patient && current_id(&aside.entry, attempt).is_some_and(|id| id != aside.entry.id) {
            self.rest();
            let slug = attempt.lab.as_ref().and_then(|lab| lab.note());
            let index = NOTES.iter().position(|known| Some(*known) == slug).expect("it is of a note");
            for index in [1 - index, index] {
                self.window().visit(&note(index));
            }

            self.rest();
            let core = self.windows[self.front].tab.core();
            assert!(core.session().log.starts_with(&attempt.log), "the note has another attempt: {}", core.name());
        }
    }

    fn export(&mut self) {
        let export = self.window().export();
        self.exports.push(export);
    }

    fn import(&mut self) {
        let index = self.below(self.exports.len() + 1);
        if index == self.exports.len() {
            for (note, step) in NOTES.iter().flat_map(|note| (0..EXPORTED_STEPS).map(move |step| (note, step))) {
                self.done.entry(((*note).to_owned(), format!("step-{step}"))).or_insert(Level::Seen);
            }
        }

        let report = self.windows[self.front].import(self.exports.get(index).unwrap_or(&RELEASED_EXPORT));
        assert_eq!(report.troubles, [""; 0]);
    }

    /// The IDs of the listed clusters that have the buttons Open and Delete.
    fn other_clusters(&mut self) -> Vec<String> {
        let ids = self.window().listing().items.into_iter().map(|item| item.entry.id);
        let open = self.window().tab.core().entry().id.clone();
        ids.filter(|id| *id != open).collect()
    }

    fn open_stored(&mut self) {
        let ids = self.other_clusters();
        if !ids.is_empty() {
            let index = self.below(ids.len());
            self.window().open(&ids[index]);
        }
    }

    fn delete(&mut self) {
        for id in self.other_clusters() {
            if self.below(3) > 0 {
                let draft = run(self.window().tab.store.session(&id)).expect("it is whole").expect("it is listed");
                let deleted = lines(draft.session().expect("it is valid"));
                self.lines.retain(|line| !deleted.contains(line));
                self.window().delete(&id);
            }
        }
    }

    fn observe(&mut self) {
        for Window { tab, .. } in &self.windows {
            let confirmed = std::mem::take(&mut tab.seen.borrow_mut().confirmed);
            self.lines.extend(confirmed.into_iter().map(|(line, _)| line).filter(|line| line.contains("line-")));

            let core = tab.core();
            if let Some(Ticks { note, steps }) = Ticks::of(core.entry(), core.session()) {
                for step in steps {
                    self.done.entry((note.clone(), step)).or_insert(Level::Seen);
                }
            }
        }
    }

    fn check(&mut self) {
        self.observe();
        let record = self.windows[self.front].tab.core().learning();
        for ((note, step), best) in &mut self.done {
            let level = record.levels.of_step(note, step).filter(|level| level >= best);
            *best = level.unwrap_or_else(|| panic!("{step} of {note} is lost, or is no longer {best:?}"));
        }

        for Window { tab, .. } in self.windows.iter().filter(|window| window.tab.phase() == Phase::Ready) {
            assert_no_step_is_redone(tab.core().session());
        }
    }

    /// Returns the number of done steps.
    fn depart(mut self) -> usize {
        self.windows.iter().for_each(|window| window.tab.close());
        self.check();

        let stored = self.browser.stored_lines().concat();
        for line in &self.lines {
            assert!(stored.contains(line), "{line} is lost");
        }
        self.done.len()
    }
}

fn assert_no_step_is_redone(session: &Session) {
    for (index, id) in (0..STEPS).map(|index| (index, format!("step-{index}"))) {
        let Some((done_at, _)) = session.finished_steps().find(|(_, done)| *done == id) else { continue };
        let is_its_command =
            |input: &Input| matches!(input, Input::Submit { text, .. } if text.trim() == command(index));
        assert!(
            !session.log.iter().any(|logged| logged.at > done_at && is_its_command(&logged.input)),
            "{id} is redone"
        );
    }
}

/// Plays one visit, and returns the number of done steps.
pub fn visit(seed: u64) -> usize {
    let mut learner = Learner::arrive(seed);
    (0..ACTIONS).for_each(|number| learner.act(number));
    learner.depart()
}
