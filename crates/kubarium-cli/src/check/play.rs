//! Goes through the steps of a page like a patient reader, and judges what happens.

use super::Options;
use calendar::micros::SECOND;
use protocol::Stream;
use protocol::help::Tip;
use provers::reader::{Outcome, Reader, Typed};
use std::ops::Range;
use std::path::Path;
use tutorial::blocks::{Block, Shown};
use tutorial::compare::{Tolerance, difference, plain, renewed};
use tutorial::runner::{End, Order, Stay};
use tutorial::scenario::{Format, Scenario, Script, Step};

/// After a block, the reader waits until only leases were written for the first time, but at most for the second.
const REST: (u64, u64) = (4 * SECOND, 60 * SECOND);
/// How long the reader looks at a watch, and waits before pressing Check again.
const LOOK: u64 = 30 * SECOND;
/// How often a check is tried.
const TRIES: usize = 4;
/// The most lines of output below a message.
const LINES_MAX: usize = 10;
/// The exit code of a shell that lacks a program.
const NOT_FOUND: i32 = 127;

/// A file and a line.
type Place<'a> = (&'a str, usize);

pub struct Play<'a> {
    pub reader: Reader,
    folder: &'a Path,
    format: Format,
    options: &'a Options,
    pub report: String,
    pub failures: usize,
    /// The lines with outdated output, and the new one.
    pub updates: Vec<(Range<usize>, String)>,
    /// The text of all blocks.
    commands: String,
    blocks: usize,
    /// Those of them that only save a file.
    saved_files: usize,
    /// The blocks without a language that may have commands.
    unmarked: usize,
    outputs: usize,
    /// The checks that have passed, and all of them.
    checks: (usize, usize),
}

impl<'a> Play<'a> {
    pub fn new(mut reader: Reader, folder: &'a Path, format: Format, options: &'a Options) -> Self {
        reader.wants_tips = true;

        let (report, updates, commands) = Default::default();
        Self {
            reader,
            folder,
            format,
            options,
            report,
            failures: 0,
            updates,
            commands,
            blocks: 0,
            saved_files: 0,
            unmarked: 0,
            outputs: 0,
            checks: (0, 0),
        }
    }

    /// Takes the number of blocks that have not run because they have no language.
    pub fn count_unmarked(&mut self, unmarked: usize) {
        self.unmarked = unmarked;
        if self.options.is_strict {
            self.failures += unmarked.max(usize::from(self.has_run_nothing()));
        }
    }

    pub fn has_run_nothing(&self) -> bool {
        self.blocks == self.saved_files && self.checks.1 == 0
    }

    pub fn summary(&self) -> String {
        let counts = [
            ("not run", self.unmarked),
            ("outputs compared", self.outputs),
            ("updated", self.updates.len()),
            ("failures", self.failures),
        ];
        let counts = counts.iter().filter(|(_, count)| *count > 0).map(|(name, count)| format!(", {name} {count}"));
        let checks = (self.checks.1 > 0).then(|| format!(", checks passed {} of {}", self.checks.0, self.checks.1));
        format!("blocks {}{}", self.blocks, checks.into_iter().chain(counts).collect::<String>())
    }

    pub fn all(&mut self, scenario: &Scenario) {
        self.commands =
            scenario.steps.iter().flat_map(|step| &step.actions).map(|action| action.block.text()).collect();
        scenario.notices.iter().for_each(|text| self.note((tutorial::scenario::INDEX, 1), text, ""));
        scenario.warnings.iter().for_each(|it| self.object((&it.file, it.line), &it.what, ""));
        self.options.setup.iter().for_each(|script| self.prepare(script));
        scenario.steps.iter().for_each(|step| self.step(step));
    }

    fn say(&mut self, (file, line): Place, what: &str, details: &str) {
        let details: String = details.lines().flat_map(|line| ["    ", line, "\n"]).collect();
        self.report += &plain(&format!("{}:{line}: {what}\n{details}", self.folder.join(file).display()));
    }

    fn note(&mut self, place: Place, what: &str, details: &str) {
        self.say(place, &format!("note: {what}"), details);
    }

    fn fail(&mut self, place: Place, what: &str, details: &str) {
        self.failures += 1;
        self.say(place, what, details);
    }

    /// A failure, except in a Killercoda scenario, which has no way to say that a command is meant to fail.
    fn object(&mut self, place: Place, what: &str, details: &str) {
        if self.format == Format::Killercoda {
            self.note(place, what, details)
        } else {
            self.fail(place, what, details)
        }
    }

    fn endless(&self, what: &str) -> String {
        format!("{what} has not ended after {} seconds of cluster time", self.options.limit / SECOND)
    }

    /// Waits for the cluster, and reports the notices of an order and of its consequences.
    fn rest(&mut self, place: Place, outcome: &Outcome) {
        let world = &mut self.reader.world;
        let limit = world.now() + REST.1;
        // Nothing is written during the grace period of a pod.
        let is_leaving =
            |pod: &[u8]| kube_api::stored::read(pod).is_some_and(|pod| !pod["metadata"]["deletionTimestamp"].is_null());
        while world.wait_until_quiet(REST.0, limit.saturating_sub(world.now()))
            && world.stored("/registry/pods/").iter().any(|pod| is_leaving(&pod.value))
        {}
        let is_watching = outcome.end.is_none() && outcome.stay() == Some(Stay::Lasting);
        let later = self.reader.pass(if is_watching { LOOK } else { 0 });
        let later = later.iter().filter(|chunk| chunk.stream == Stream::Notice).map(|chunk| &chunk.text);
        outcome.notices.iter().chain(later).for_each(|text| self.note(place, text, ""));
    }

    /// Runs hidden setup.
    pub fn prepare(&mut self, script: &Script) {
        let place = (script.file.as_str(), script.line);
        let outcome = self.reader.run(Order::Hidden(script.text.clone()), self.options.limit);
        let output = outcome.output();
        match &outcome.end {
            Some(End::Code(0)) if self.options.is_verbose => self.note(place, "the setup has run", &output),
            Some(End::Code(0) | End::Open(_) | End::Replaced) => {}
            Some(End::Code(code)) => self.fail(place, &format!("the setup ends with exit code {code}"), &tail(&output)),
            Some(End::Refused(reason)) => self.fail(place, reason, ""),
            None => {
                self.fail(place, &self.endless("the setup"), &tail(&output));
                self.reader.stop(outcome.ticket);
            }
        }
        self.rest(place, &outcome);
    }

    fn step(&mut self, step: &Step) {
        step.setup.iter().for_each(|script| self.prepare(script));
        step.foreground.iter().for_each(|script| self.block(&script.file, &script.block(), false));
        if let Some(check) = step.check.as_ref().filter(|check| driver::check(&self.reader.world, &check.text).reached)
        {
            self.object((&check.file, check.line), "the check passes before the reader has done anything", "");
        }
        let blocks: Vec<&Block> = step.solution().map(|(_, block)| block).collect();
        for (at, block) in blocks.iter().enumerate() {
            self.block(&step.file, block, blocks.get(at + 1).is_some_and(|next| next.interrupts));
        }
        self.blocks += blocks.len();
        self.saved_files += blocks.iter().filter(|block| block.is_saving()).count();
        step.check.iter().for_each(|check| self.verify(check, !blocks.is_empty()));
    }

    fn verify(&mut self, check: &Script, has_blocks: bool) {
        let mut verdict = driver::check(&self.reader.world, &check.text);
        for _ in 1..TRIES {
            if !verdict.reached && has_blocks {
                self.reader.pass(LOOK);
                verdict = driver::check(&self.reader.world, &check.text);
            }
        }
        self.checks = (self.checks.0 + usize::from(verdict.reached), self.checks.1 + 1);
        if verdict.reached {
            return;
        }
        // The author also needs the errors, which a learner does not see.
        let said =
            driver::check(&self.reader.world, &format!("{{\n{}\n}} 2>&1 | tail -n {LINES_MAX}", check.text)).says;
        if said.contains(": command not found") {
            self.fail((&check.file, check.line), "the check needs a program that is missing", &said);
        } else if has_blocks {
            self.fail(
                (&check.file, check.line),
                "the check fails after the commands of its step; work that only its text describes was not done",
                &said,
            );
        } else {
            self.object((&check.file, check.line), "the step has no commands that would make its check pass", &said);
        }
    }

    fn block(&mut self, file: &str, block: &Block, is_interrupted: bool) {
        let Some(first) = block.commands.first() else { return };
        let limit = if is_interrupted { LOOK } else { self.options.limit };
        let outcome = self.reader.run(Order::Block(block.clone()), limit);
        for typed in &outcome.commands {
            self.command(file, block, typed);
        }
        let last = (file, outcome.commands.last().map_or(first, |typed| &block.commands[typed.index]).line);
        match (&outcome.end, outcome.stay()) {
            (Some(End::Refused(reason)), _) => self.object(last, reason, ""),
            (None, Some(Stay::NeedsReader)) => {
                let details = explained(&outcome.output(), &self.reader.latest_tips());
                self.object(last, "the command waits for input that only a person can give", &details);
                self.reader.stop(outcome.ticket);
            }
            (None, None | Some(Stay::Slow)) if !is_interrupted => {
                let details = explained(&outcome.output(), &self.reader.latest_tips());
                self.fail(last, &self.endless("the command"), &details);
                self.reader.stop(outcome.ticket);
            }
            _ => block.shown.iter().for_each(|shown| self.compare(file, shown, &outcome.commands)),
        }
        self.rest((file, first.line), &outcome);
    }

    fn command(&mut self, file: &str, block: &Block, typed: &Typed) {
        let command = &block.commands[typed.index];
        let (place, name) = ((file, command.line), command.text.lines().next().unwrap_or_default().trim());
        if self.options.is_verbose {
            self.note(place, &format!("$ {name}"), &typed.output);
        }
        // If the page has the output, it already shows the failure.
        let is_shown = self.format != Format::Killercoda && (command.shown.is_some() || block.shown.is_some());
        if let Some((_, code)) = typed.failure.as_ref().filter(|_| !is_shown) {
            let report = if *code == NOT_FOUND { Self::fail } else { Self::object };
            report(
                self,
                place,
                &format!("`{name}` ends with exit code {code}"),
                &explained(&typed.output, &typed.tips),
            );
        }
        command.shown.iter().for_each(|shown| self.compare(file, shown, std::slice::from_ref(typed)));
    }

    fn compare(&mut self, file: &str, shown: &Shown, commands: &[Typed]) {
        let place = (file, shown.lines.start);
        if self.format == Format::Killercoda {
            return;
        }
        if commands.iter().any(|typed| typed.stay == Some(Stay::Lasting)) {
            return self.note(place, "this output is not compared, because its command keeps running", "");
        }
        self.outputs += 1;
        // Like a prompt, the next command's output begins on a line of its own.
        let lines = |typed: &Typed| plain(&typed.output).lines().flat_map(|line| [line, "\n"]).collect::<String>();
        let printed: String = commands.iter().map(lines).collect();
        let Some(lines) = difference(&shown.text, &printed, Tolerance::OtherCluster) else { return };
        if self.options.updates {
            self.note(place, "the output is updated", &lines);
            self.updates.push((shown.lines.clone(), renewed(&shown.text, &printed, &self.commands)));
        } else {
            let tips: Vec<Tip> = commands.iter().flat_map(|typed| typed.tips.clone()).collect();
            let details = format!("{}\n{}", lines.trim_end_matches('\n'), tip_lines(&tips));
            self.fail(place, "the output differs (- the page, + the cluster)", &details);
        }
    }
}

fn tip_lines(tips: &[Tip]) -> String {
    let lines = |tip: &Tip| {
        let correction = tip.command.as_ref().map(|command| format!("try: {command}\n"));
        format!("tip: {}\n{}", tip.text, correction.unwrap_or_default())
    };
    tips.iter().map(lines).collect()
}

/// The end of an output with its tips, which replace the JSON log of etcd's client.
fn explained(output: &str, tips: &[Tip]) -> String {
    let kept: Vec<&str> = output.lines().filter(|line| tips.is_empty() || !line.starts_with("{\"level\":")).collect();
    format!("{}\n{}", tail(&kept.join("\n")), tip_lines(tips)).trim_start_matches('\n').to_owned()
}

/// The last lines of an output.
fn tail(output: &str) -> String {
    let mut lines: Vec<&str> = output.trim_end().lines().collect();
    lines.dedup();
    lines[lines.len().saturating_sub(LINES_MAX)..].join("\n")
}
