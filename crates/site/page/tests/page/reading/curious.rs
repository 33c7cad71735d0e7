//! A seeded reader who is curious between two steps: looks around, accepts tips, repeats earlier commands with other
//! values, and rests. A step never changes without Next, and its solution passes, at worst after the one button.
//!
//! The reader plays the essentials. `KUBARIUM_NOTES=pods,jobs` chooses other notes, and `KUBARIUM_ALL=1` takes all.

use super::*;
use calendar::micros::SECOND;
use lesson::Move;
use lesson::step::Task;
use lesson::track::Page;
use page::reading::{Repair, Trouble};
use protocol::objects::Packed;
use protocol::{ClockControl, PromptState, ToWorld, help};
use sim::Random;
use std::collections::BTreeMap;
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};

const REST: u64 = 600 * SECOND;
/// After how many seconds the reader presses Ctrl-C in an experiment.
const PATIENCE: usize = 6;

const LOOKS_AT_ETCD: &[&str] =
    &["ls", "etcdctl member list", "etcdctl endpoint status", "etcdctl get '' --prefix --keys-only", "ps aux"];
const LOOKS_AT_KUBERNETES: &[&str] = &[
    "ls",
    "crictl ps",
    "kubectl describe pods",
    "kubectl get events",
    "kubectl get nodes",
    "kubectl get pods -o wide",
    "systemctl status kubelet",
];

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

struct CuriousReader<'a> {
    reader: Reader,
    tasks: Vec<Task>,
    random: Random,
    tally: &'a mut Tally,
}

/// A command in which a number is larger, or else a name is longer.
fn with_other_value(line: &str) -> String {
    let mut words: Vec<String> = line.split(' ').map(str::to_owned).collect();
    for word in words.iter_mut().rev() {
        let value_at = word.rfind('=').map_or(0, |at| at + 1);
        if let Ok(number) = word[value_at..].parse::<u32>() {
            word.replace_range(value_at.., &(number + 2).to_string());
            return words.join(" ");
        }
    }

    if let Some(name) = words.iter_mut().rfind(|word| !word.starts_with('-') && word.ends_with(char::is_alphanumeric)) {
        name.push('2');
    }
    words.join(" ")
}

impl Reader {
    /// One at the first step, who does not press Next unasked.
    pub(super) fn at_beginning(browser: &'static Browser, note: &Note) -> Self {
        let reader =
            if note.chapters.is_empty() { Self::arrive(browser, note) } else { Self::at_chapter(browser, note, 0) };
        Self { goes_on: false, ..reader }
    }

    fn is_at_prompt(&self) -> bool {
        let core = self.tab.core();
        let terminals = &core.state().terminals;
        terminals.prompt.iter().any(|prompt| prompt.state == PromptState::Ready)
            && !core.is_submitting(terminals.active)
    }

    pub(super) fn try_out(&mut self, line: &str) {
        self.enter(line);
        for _ in 0..PATIENCE {
            if self.is_at_prompt() {
                return;
            }
            self.pause(1);
        }
        self.tab.act(Core::interrupt);
        self.pause(1);
    }

    fn rest(&mut self) {
        let end = self.tab.core().session().now + REST;
        self.tab.act(|core| core.control_clock(ClockControl::Speed(200_000)));
        self.until(|reader| reader.tab.core().session().now >= end);
        self.tab.act(|core| core.control_clock(ClockControl::Speed(1_000)));
        self.pause(1);
    }

    /// Waits until the current step is done or in trouble, and returns whether it is done.
    fn passes(&mut self) -> bool {
        self.wait_for_steps();
        let status = self.status();
        status.done[status.current]
    }
}

impl CuriousReader<'_> {
    fn below(&mut self, bound: usize) -> usize {
        self.random.below(bound as u64) as usize
    }

    fn count(&mut self, event: String) {
        *self.tally.entry(event).or_default() += 1;
    }

    /// Draws a mishap for every third action, and carries out those that are the same for steps and blocks.
    fn stumble(&mut self) -> Option<Mishap> {
        let mishap = *MISHAPS.get(self.below(3 * MISHAPS.len()))?;
        self.count(format!("{mishap:?}"));

        match mishap {
            // The tests of chapters have these two.
            Mishap::Reload | Mishap::ComeBack if !self.reader.note.chapters.is_empty() => {}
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

    /// Enters a line, unless that would begin the next step.
    fn try_out(&mut self, line: &str) {
        let status = self.reader.status();
        let next = self.tasks.get(status.current + 1).filter(|_| status.done[status.current]);
        if !next.is_some_and(|task| page::reading::is_beginning_of(task, line)) {
            self.reader.try_out(line);
        }
    }

    fn look_around(&mut self) {
        let looks = if self.reader.tab.core().session().has_kubernetes() { LOOKS_AT_KUBERNETES } else { LOOKS_AT_ETCD };
        let look = looks[self.below(looks.len())];
        self.try_out(look);
    }

    /// What the reader does between the last of these steps and Next.
    fn experiment(&mut self, finished: Range<usize>) {
        self.look_around();

        let scripts = self.tasks[finished.clone()].iter().flat_map(Task::scripts);
        let lines = scripts.filter(|script| !script.contains("<<") && !script.contains("\\\n")).flat_map(str::lines);
        let variants: Vec<String> = lines.map(with_other_value).collect();
        if let Some(variant) = variants.get(self.below(variants.len().max(1))) {
            self.try_out(variant);
        }

        for command in std::mem::take(&mut self.reader.offered) {
            // The reader cannot work an editor.
            if !command.split(' ').any(|word| matches!(word, "edit" | "nano" | "vi" | "vim")) {
                self.count("accepted tips".to_owned());
                self.try_out(&command);
            }
        }

        // Resting takes most of the time, so an ordinary run only does it once in each chapter.
        if finished.len() == 1 || sample::is_all() {
            self.reader.rest();
        }
    }

    fn enter_solution(&mut self, index: usize) {
        self.reader.tab.send(ToWorld::Help(Packed::of(&help::Request::Tips(true))));
        match &self.tasks[index].solution[..] {
            [Move::Commands(script)] if self.reader.is_at_prompt() => self.reader.enter(script),
            _ => self.reader.click(Request::Solve),
        }
    }

    #[track_caller]
    fn expect(&self, holds: bool, index: usize, fault: &str) {
        assert!(holds, "the step {} {fault}: {}", self.tasks[index].id, self.reader.situation());
    }

    fn do_step(&mut self, index: usize, mishap: Option<Mishap>) {
        if !self.tasks[index].reads_output() && !self.tasks[index].solution.is_empty() {
            self.look_around();
            let is_wrong = matches!(self.reader.states()[index], StepState::Current(Progress::Wrong(_)));
            self.expect(!is_wrong, index, "calls a look wrong");
        }
        if self.reader.status().done[index] {
            return self.count("steps that were done already".to_owned());
        }

        self.enter_solution(index);
        if mishap == Some(Mishap::Interrupt) {
            self.interrupt();
        }
        if self.reader.passes() {
            return self.count("steps that pass at once".to_owned());
        }

        println!(
            "{}#{} after {mishap:?}: {:?}",
            self.reader.note.slug,
            self.tasks[index].id,
            self.reader.states()[index]
        );
        self.expect(self.reader.status().can_restart, index, "lacks the button");
        self.reader.request(Request::Repair);
        self.expect(self.reader.status().current == index, index, "is not reached again");

        self.enter_solution(index);
        let passes = self.reader.passes();
        self.expect(passes, index, "fails after the button");
        self.count("steps that pass after the button".to_owned());
    }

    fn read_steps(&mut self, steps: Range<usize>) {
        for index in steps.clone() {
            let mishap = self.stumble();
            self.expect(self.reader.status().current == index, index, "is not current");

            if mishap == Some(Mishap::Skip) {
                self.reader.request(Request::GoTo(index + 1));
                self.expect(self.reader.status().done[index], index, "cannot be skipped");
                continue;
            }

            self.do_step(index, mishap);
            if mishap == Some(Mishap::Repeat) {
                self.tasks[index].clone().scripts().for_each(|script| self.try_out(script));
            }
            if index + 1 < steps.end {
                self.experiment(steps.start..index + 1);
            }

            let status = self.reader.status();
            self.expect(status.current == index && status.states[index] == StepState::Done, index, "does not wait");
            self.reader.click(Request::Next);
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

fn read(note: &Note, seed: u64, tally: &mut Tally) {
    let mut random = Random::new(note.slug.bytes().fold(seed, |seed, byte| seed.rotate_left(5) ^ u64::from(byte)));
    // This gives the worlds other seeds, too.
    let browser = Browser::start();
    (0..random.below(1_000)).for_each(|_| _ = page::store::Browser::random(&&browser.profile));

    let reader = Reader::at_beginning(browser, note);
    let tasks = note.steps().iter().map(|step| step.task.drawn(0)).collect();
    let mut curious = CuriousReader { reader, tasks, random, tally };

    if note.chapters.is_empty() {
        curious.read_steps(0..note.steps().len());
    }
    for (index, chapter) in note.chapters.iter().enumerate() {
        curious.reader.turn(Some(index));
        curious.read_steps(chapter.steps.clone());
    }
    curious.read_blocks();
}

pub(super) fn is_chosen(slug: &str, is_in_sample: bool) -> bool {
    match std::env::var("KUBARIUM_NOTES") {
        Ok(names) => names.split(',').any(|name| name == slug),
        Err(_) => sample::is_all() || is_in_sample,
    }
}

#[test]
fn a_curious_reader_gets_through_every_step() {
    let content = lesson::folder::read("../../../content".as_ref()).unwrap();
    let (_, essentials) = content.tracks.iter().find(|(_, track)| track.slug == "essentials").unwrap();
    let is_essential =
        |slug: &str| essentials.pages().any(|page| matches!(page, Page::Chapter { note, .. } if note == slug));

    let seed = sample::seed();
    let mut tally = Tally::new();
    let mut failed = Vec::new();
    for (_, note) in content.notes.iter().filter(|(_, note)| is_chosen(&note.slug, is_essential(&note.slug))) {
        let has_commands = !note.steps().is_empty() || !note.runs().is_empty();
        if has_commands && catch_unwind(AssertUnwindSafe(|| read(note, seed, &mut tally))).is_err() {
            failed.push(&note.slug);
        }
    }

    println!("{tally:?}");
    assert!(failed.is_empty(), "these notes fail: {failed:?}");
    assert!(!tally.is_empty(), "no such note has commands");
}
