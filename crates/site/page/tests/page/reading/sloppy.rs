//! A seeded reader who skips, repeats, interrupts, reloads, comes back and breaks components. After each step or block,
//! either the result fits, or the page names a cause and its repair works.
//!
//! A seed reads one note, and consecutive seeds go through the notes of all tracks. `KUBARIUM_SEEDS=0..500` chooses them.

use super::*;
use lesson::track::Page;
use page::reading::{Repair, Trouble};
use sim::Random;
use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};

/// The number of notes in an ordinary run.
const SAMPLE_SIZE: u64 = 4;
/// The number of different worlds in which a note is read.
const WORLDS: u64 = 1_000;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Mishap {
    Skip,
    Repeat,
    Interrupt,
    Reload,
    ComeBack,
    Break,
}

const MISHAPS: [Mishap; 6] =
    [Mishap::Skip, Mishap::Repeat, Mishap::Interrupt, Mishap::Reload, Mishap::ComeBack, Mishap::Break];

/// How often each mishap and each result has occurred.
type Tally = BTreeMap<String, usize>;

struct SloppyReader<'a> {
    reader: Reader,
    random: Random,
    tally: &'a mut Tally,
}

impl SloppyReader<'_> {
    fn below(&mut self, bound: usize) -> usize {
        self.random.below(bound as u64) as usize
    }

    fn count(&mut self, event: String) {
        *self.tally.entry(event).or_default() += 1;
    }

    /// Draws a mishap for every other action, and carries out those that are the same for steps and blocks.
    fn stumble(&mut self) -> Option<Mishap> {
        let mishap = *MISHAPS.get(self.below(2 * MISHAPS.len()))?;
        self.count(format!("{mishap:?}"));

        match mishap {
            Mishap::Reload => self.reader.reload(),
            Mishap::ComeBack => {
                let note = self.reader.note.clone();
                self.reader.visit(&parse("```step other\nOther\n--- do\nls\n```"));
                self.reader.visit(&note);
            }
            Mishap::Break => {
                let members = self.reader.members.iter().map(MemberView::part);
                let components = self.reader.kubernetes.components.iter().map(|component| component.part.clone());
                let parts: Vec<_> = members.chain(components).collect();

                let part = parts.get(self.below(parts.len().max(1)))?;
                let fault = [Fault::Kill, Fault::Stop, Fault::Pause, Fault::CutOff][self.below(4)];
                self.reader.press(&part.to_string(), fault);
            }
            Mishap::Skip | Mishap::Repeat | Mishap::Interrupt => {}
        }
        Some(mishap)
    }

    fn interrupt(&mut self) {
        (0..=self.below(10)).for_each(|_| self.reader.tick());
        self.reader.tab.act(Core::interrupt);
    }

    /// Accepts repairs until there is no trouble. The one in a new cluster has to work.
    fn repair(&mut self, mut trouble: Option<Trouble>, press_button: impl Fn(&mut Reader) -> Option<Trouble>) {
        let mut repairs = Vec::new();
        while let Some(Trouble { repair, .. }) = trouble {
            let may_go_on = repairs.is_empty() || repairs == [Repair::InPlace] && repair == Repair::NewCluster;
            assert!(may_go_on, "{repairs:?} has not helped: {}", self.reader.situation());

            repairs.push(repair);
            trouble = press_button(&mut self.reader);
        }
        self.count(format!("fits after repairs {repairs:?}"));
    }

    fn read_steps(&mut self) {
        let tasks: Vec<_> = self.reader.note.steps().iter().map(|step| step.task.drawn(0)).collect();
        let done = |reader: &Reader| {
            reader.states().iter().rposition(|state| *state == StepState::Done).map_or(0, |index| index + 1)
        };

        while done(&self.reader) < tasks.len() {
            let index = done(&self.reader);
            let mishap = self.stumble();
            assert!(done(&self.reader) >= index, "progress is lost: {}", self.reader.situation());

            if mishap == Some(Mishap::Repeat) {
                tasks[self.below(index.max(1))].scripts().for_each(|script| self.reader.enter(script));
            }
            if mishap == Some(Mishap::Skip) {
                let target = tasks.len().min(index + 1 + self.below(3));
                self.reader.request(Request::GoTo(target));
                assert!(done(&self.reader) >= target, "skipping fails: {}", self.reader.situation());
                continue;
            }

            let is_free = self.reader.tab.core().state().terminals.prompt.iter().any(|prompt| !prompt.text.is_empty());
            match &tasks[index].solution[..] {
                _ if done(&self.reader) > index => continue,
                [lesson::Move::Commands(script)] if is_free && self.below(2) == 0 => self.reader.enter(script),
                _ => self.reader.click(Request::Solve),
            }
            if mishap == Some(Mishap::Interrupt) {
                self.interrupt();
            }

            let verdict = |reader: &mut Reader| {
                reader.wait_for_steps();
                match reader.states().swap_remove(index) {
                    StepState::Done => None,
                    StepState::Troubled(trouble) => Some(trouble),
                    _ => panic!("step {index} has no verdict: {}", reader.situation()),
                }
            };
            let trouble = verdict(&mut self.reader);
            self.repair(trouble, |reader| {
                reader.request(Request::Repair);
                // A new cluster leaves the step to a reader who has typed it.
                if matches!(reader.states()[index], StepState::Current(Progress::Open(_))) {
                    reader.click(Request::Solve);
                }
                verdict(reader)
            });
        }
    }

    fn read_blocks(&mut self) {
        let trouble_of = |state| if let BlockState::Differs(trouble) = state { Some(trouble) } else { None };

        // The second pass meets what the first has left.
        let count = self.reader.note.runs().len();
        for index in (0..count).chain(0..count) {
            match self.stumble() {
                Some(Mishap::Skip) => continue,
                Some(Mishap::Repeat) => self.reader.start_block(index),
                Some(Mishap::Interrupt) => {
                    self.reader.start_block(index);
                    self.interrupt();
                    self.reader.pause(2);
                    continue;
                }
                _ => {}
            }

            let trouble = trouble_of(self.reader.run_block(index));
            self.repair(trouble, |reader| trouble_of(reader.repair_block(index)));
        }
    }
}

#[test]
fn a_sloppy_reader_gets_the_result_or_a_repair_that_works() {
    let content = lesson::folder::read("../../../content".as_ref()).unwrap();
    let pages: Vec<&Page> = content.tracks.iter().flat_map(|(_, track)| track.pages()).collect();
    let notes = content.notes.iter().map(|(_, note)| note);
    let notes: Vec<&Note> =
        notes.filter(|note| !note.chapters.is_empty() || pages.contains(&&Page::Note(note.slug.clone()))).collect();

    let mut seeds = sample::seeds(SAMPLE_SIZE);
    if sample::is_all() {
        seeds.end = seeds.end.max(seeds.start + notes.len() as u64);
    }

    let mut tally = Tally::new();
    let mut failed = Vec::new();
    for seed in seeds.clone() {
        let note = notes[seed as usize % notes.len()];
        let read = || {
            // This gives the worlds other seeds, too.
            let browser = Browser::start();
            (0..seed % WORLDS).for_each(|_| _ = page::store::Browser::random(&&browser.profile));

            let reader = Reader::arrive(browser, note);
            let mut sloppy = SloppyReader { reader, random: Random::new(seed), tally: &mut tally };
            sloppy.read_steps();
            sloppy.read_blocks();
        };
        failed.extend(catch_unwind(AssertUnwindSafe(read)).err().map(|_| (seed, &note.slug)));
    }

    println!("the seeds {seeds:?} on {} notes: {tally:?}", notes.len());
    assert!(failed.is_empty(), "these seeds fail: {failed:?}");
}
