//! All that a learner has done for a step, beside the calls of its solution.

use super::call::{self, Call, is_among};
use super::fit::{Brief, Deed, Fit, code, has_failed, is_failure};
use super::ruling::NOT_FOUND;
use super::{Entry, Try, compare, explain, kubectl, programs, purpose};
use crate::step::Task;
use protocol::record::{Effect, LineRecord, RunRecord};

/// The most calls that are compared, which bounds the work for a line with thousands of arguments.
const CALLS_MAX: usize = 200;

/// The programs whose effect is there when they end.
const INSTANT_PROGRAMS: &str = "awk cat cut echo etcdctl etcdutl grep head jq mkdir printf sed sort touch uniq";

/// The calls that a line has made.
pub(super) fn deeds(line: &LineRecord) -> Vec<Deed<'_>> {
    let calls = line.runs.iter().flat_map(|run| call::of_run(run).into_iter().map(move |call| (call, run)));
    let calls: Vec<_> = calls.filter(|(_, run)| run.exit_code != Some(NOT_FOUND)).take(CALLS_MAX).collect();

    let is_filtered = calls.iter().skip(1).any(|(call, _)| programs::is_filter(call));
    calls.into_iter().map(|(call, run)| Deed { call, run, is_filtered, line }).collect()
}

/// Whether a line has ended with an error. A filter such as `wc` does not make up for the command that feeds it.
pub(super) fn has_line_failed(line: &LineRecord) -> bool {
    let is_filter = |run: &RunRecord| call::of_run(run).iter().any(programs::is_filter);
    let last_request = line.runs.iter().rposition(|run| !is_filter(run)).unwrap_or(0);
    let ends_with_filter = line.runs.last().is_some_and(is_filter);
    line.runs[last_request..].iter().any(has_failed) || !ends_with_filter && line.exit_code.is_some_and(is_failure)
}

fn runs<'a>(entry: &Entry<'a>) -> impl Iterator<Item = &'a RunRecord> + use<'a> {
    entry.lines.iter().flat_map(|line| &line.runs)
}

/// A deed, with how it relates to the solution.
struct Compared<'a> {
    deed: Deed<'a>,
    /// The index of its entry.
    entry: usize,
    /// One for each call of the solution.
    fits: Vec<Fit>,
    /// Whether it has succeeded, or has failed in the way that the step expects.
    counts: bool,
    /// Whether the solution also takes this look, but only on its way.
    is_on_the_way: bool,
}

impl Compared<'_> {
    fn is_planned(&self) -> bool {
        self.fits.contains(&Fit::Same)
    }

    /// Whether `etcdctl` has rejected its arguments, and so has sent nothing.
    fn is_unsent(&self) -> bool {
        let Deed { call, run, .. } = &self.deed;
        call.program == "etcdctl" && run.endpoints.is_empty() && run.exit_code.is_some_and(|code| code != 0)
    }
}

pub(super) struct Work<'a> {
    task: &'a Task,
    entries: &'a [Entry<'a>],
    brief: Brief,
    /// The calls of the solution that the task is about.
    solution: Vec<Call>,
    /// Whether it prints a table that the task does not ask for. Its calls then lack that option.
    has_optional_table: bool,
    deeds: Vec<Compared<'a>>,
    /// For each call of the solution, what the resulting state of its object says.
    states: Vec<Option<Fit>>,
}

impl<'a> Work<'a> {
    /// `None` if there is nothing to compare.
    pub fn new(task: &'a Task, entries: &'a [Entry<'a>]) -> Option<Self> {
        let script = super::model_for(task, entries);
        // A step that shows its commands names all that is in them.
        let wording = if task.is_asked { task.wording.clone() } else { format!("{} {script}", task.wording) };
        let brief = Brief::new(&wording, task.is_asked && task.check.is_none());

        let mut solution = essential_calls(task, &script, &brief);
        if solution.is_empty() || task.check.is_none() && !task.reads_output() {
            return None;
        }

        let has_optional_table = !super::names(&task.wording, "table") && remove_tables(&mut solution);
        let mut looks = call::all_of_script(&script);
        looks.retain(|call| call.is_look() && !programs::is_filter(call));
        looks.truncate(CALLS_MAX);

        let mut compared = Vec::new();
        for (index, entry) in entries.iter().enumerate() {
            // After a reload, nobody knows which error it was.
            let shows_piece =
                |piece: &String| entry.output.is_none_or(|it| shows_half(std::slice::from_ref(piece), it));
            let is_failure_expected = runs(entry).any(has_failed) && task.expected.iter().any(shows_piece);

            for deed in entry.lines.iter().flat_map(deeds) {
                let fits = solution.iter().map(|model| compare(&deed, model, &brief)).collect();
                let mut one = Compared { deed, entry: index, fits, counts: true, is_on_the_way: false };
                one.is_on_the_way =
                    !one.is_planned() && looks.iter().any(|look| compare(&one.deed, look, &brief) == Fit::Same);
                one.counts = !has_failed(one.deed.run) || is_failure_expected && !one.is_unsent();
                compared.push(one);
            }
        }

        let mut writes = Vec::new();
        for one in &compared {
            let (namespace, is_planned) = (one.deed.run.namespace.as_str(), one.is_planned());
            writes.extend(one.deed.run.writes.iter().map(|object| kubectl::Write { object, namespace, is_planned }));
        }
        let states = solution.iter().map(|model| kubectl::compare_states(&writes, model, &solution, &brief)).collect();
        Some(Self { task, entries, brief, solution, has_optional_table, deeds: compared, states })
    }

    /// Whether the request of the solution with this index is made.
    fn is_made(&self, index: usize) -> bool {
        self.states[index] == Some(Fit::Same) || self.deeds.iter().any(|it| it.counts && it.fits[index] == Fit::Same)
    }

    /// Whether the same may have been done in another way.
    fn may_be_made(&self, index: usize) -> bool {
        self.is_made(index) || self.deeds.iter().any(|it| it.counts && it.fits[index] == Fit::Possible)
    }

    /// Whether an entry has printed all that the step expects without this program.
    fn is_shown_without(&self, program: &str) -> bool {
        let uses_program = |entry| self.deeds.iter().any(|it| it.entry == entry && it.deed.call.program == program);
        self.entries.iter().enumerate().any(|(index, entry)| self.shows_all(entry) && !uses_program(index))
    }

    fn indexes(&self) -> std::ops::Range<usize> {
        0..self.solution.len()
    }

    /// Why the answer is not right, even if the check and the output are satisfied.
    pub fn objection(&self, has_output: bool) -> Option<Try> {
        if self.entries.iter().flat_map(|entry| entry.lines).any(|line| line.is_cut) {
            return None;
        }
        for state in self.states.iter().flatten() {
            match state {
                Fit::Contradicts(sentence) => return Some(Try::Wrong(sentence.clone())),
                Fit::Differs(sentence) => return Some(Try::Short(sentence.clone())),
                _ => {}
            }
        }

        // Until the output is there, any other command may be a look around.
        let is_open = |index: &usize| {
            // A request of the solution does not take the place of another one.
            let is_other_way = |it: &Compared<'_>| it.counts && it.fits[*index] == Fit::Possible && !it.is_planned();
            let may_be_made = self.is_made(*index) || self.deeds.iter().any(is_other_way);
            has_output && !may_be_made && !self.is_shown_without(&self.solution[*index].program)
        };
        let objection = self.indexes().filter(is_open).find_map(|index| self.objection_about(index));
        let echo = || (has_output && self.is_output_echoed()).then(|| Try::Short(String::new()));
        objection.or_else(|| self.known_mistake().map(Try::Wrong)).or_else(echo)
    }

    /// Whether an entry has printed all that the step expects.
    fn shows_all(&self, entry: &Entry<'_>) -> bool {
        !self.task.expected.is_empty() && entry.output.is_some_and(|output| self.task.mismatch(output).is_none())
    }

    /// Whether the expected output is only there because an error has it by chance: nothing was sent, or the error
    /// repeats the learner's own words, or it has a short piece such as `no` inside a longer word.
    fn is_output_echoed(&self) -> bool {
        let repeats = |typed: &str| matches!(shown_words(&self.task.expected, typed), (shown, all) if shown == all);
        let is_echo = |(index, entry): (usize, &Entry<'_>)| {
            let typed: String = runs(entry).map(|run| run.words.join(" ") + "\n").collect();
            let output = Brief::new(entry.output.unwrap_or_default(), false);
            let is_inside_word = |piece: &String| piece.chars().all(char::is_alphanumeric) && !output.names(piece);
            let is_unsent = self.deeds.iter().any(|it| it.entry == index && it.is_unsent());
            runs(entry).all(has_failed)
                && (is_unsent || repeats(&typed) || self.task.expected.iter().all(is_inside_word))
        };

        let mut showing = self.entries.iter().enumerate().filter(|(_, entry)| self.shows_all(entry)).peekable();
        showing.peek().is_some() && showing.all(is_echo) && !self.deeds.iter().any(|it| it.counts && it.is_planned())
    }

    /// Whether the latest entry has the error that the step asks for.
    pub fn is_failure_wanted(&self) -> bool {
        let Some((latest, earlier)) = self.entries.split_last() else { return false };
        let is_request = |one: &Compared<'_>| one.counts && one.fits.iter().any(|fit| *fit != Fit::Unrelated);
        let last = self.deeds.iter().rfind(|one| one.entry == earlier.len() && !programs::is_filter(&one.deed.call));
        self.shows_all(latest) && last.is_some_and(is_request) && !self.is_output_echoed()
    }

    /// What speaks against a request of the solution that is not made.
    fn objection_about(&self, index: usize) -> Option<Try> {
        let model = &self.solution[index];
        for one in self.deeds.iter().rev().filter(|one| one.counts && !one.is_planned()) {
            match &one.fits[index] {
                _ if self.is_for_other_call(one, model) => {}
                // This later try may be another way, and then an earlier mistake no longer matters.
                Fit::Differs(_) if one.deed.call.kind == model.kind => return None,
                fit @ Fit::Contradicts(_) => return Try::differing(&one.deed, fit),
                _ => {}
            }
        }

        let is_left_out = self.deeds.iter().any(|it| matches!(it.fits[index], Fit::Contradicts(_)));
        (kubectl::is_read(model) && is_left_out && self.brief.is_about_requests)
            .then(|| Try::Short(still_needed(model)))
    }

    /// Whether a deed is about the subject of another call of the solution, so that it says nothing about this one.
    fn is_for_other_call(&self, one: &Compared<'_>, model: &Call) -> bool {
        let own = &one.deed.call;
        let is_meant =
            |call: &Call| call.title() == own.title() && call.kind == own.kind && call.subject == own.subject;
        !own.subject.is_empty() && !is_meant(model) && self.solution.iter().any(is_meant) && !own.is_look()
    }

    /// The reply of an author's wrong answer, if the learner has taken its way instead of the solution's.
    fn known_mistake(&self) -> Option<String> {
        let is_untried = |index: usize| self.deeds.iter().all(|it| it.fits[index] == Fit::Unrelated);
        if !self.indexes().any(is_untried) {
            return None;
        }

        let is_new = |call: &Call| self.solution.iter().all(|model| model.title() != call.title());
        let is_made = |call: &Call| self.deeds.iter().any(|it| compare(&it.deed, call, &self.brief) == Fit::Same);
        self.task.wrong.iter().find_map(|script| {
            let reply = script.lines().next()?.strip_prefix("# ")?;
            let own_calls: Vec<Call> = call::of_script(script).into_iter().filter(is_new).collect();
            (!own_calls.is_empty() && own_calls.iter().all(is_made)).then(|| reply.to_owned())
        })
    }

    /// Whether all requests of the solution are made, and have printed their result in another format.
    pub fn has_other_format(&self) -> bool {
        let mut output = String::new();
        let (mut is_reworded, mut is_filtered, mut has_error, mut has_read_keys) = (false, false, false, true);

        for (index, model) in self.solution.iter().enumerate() {
            let Some(one) = self.deeds.iter().rfind(|it| it.fits[index] == Fit::Same) else { return false };
            let (own, run) = (&one.deed.call, one.deed.run);
            if run.exit_code.is_none() || one.is_unsent() {
                return false;
            }

            output += self.entries[one.entry].output.unwrap_or_default();
            has_error |= has_failed(run);
            is_filtered |= one.deed.is_filtered;
            // Otherwise, a later command of the line may have taken its output.
            let is_printed = one.deed.line.runs.last() == Some(run);
            has_read_keys &= own.title() == "etcdctl get" && is_printed && run.exit_code == Some(0);

            let has_other_address =
                own.verb.starts_with("endpoint ") && own.option("endpoints") != model.option("endpoints");
            let is_optional_table = self.has_optional_table && own.option("write-out") == Some("table");
            is_reworded |= !is_optional_table && (rewords(own, model) || has_other_address && !has_failed(run));
        }

        // A tool that lacks a subcommand prints its help, and succeeds.
        if output.lines().any(|line| line.trim().eq_ignore_ascii_case("usage:")) {
            return false;
        }

        let forbidden = Task { forbidden: self.task.forbidden.clone(), ..Task::default() };
        if output.trim().is_empty() || self.task.expected.is_empty() || forbidden.mismatch(&output).is_some() {
            return false;
        }

        if self.task.mismatch(&output.replace("localhost", "127.0.0.1")).is_none() && output.contains("localhost") {
            return true;
        }
        if self.has_optional_table && !has_error && !is_filtered && shows_cells(&self.task.expected, &output) {
            return true;
        }

        // A format that the solution chooses is there to show something.
        let chooses_format = self.solution.iter().any(|model| model.has("output") || model.has("write-out"));
        if is_reworded && !is_filtered && !chooses_format {
            // The message of an error can have any short word.
            let (shown, all) = shown_words(&self.task.expected, &output);
            return has_read_keys || 2 * shown > all || 2 * shown == all && !has_error;
        }

        // Another format has its own words, so a filter can only keep the values.
        let mut values: Vec<String> = self.task.expected.iter().flat_map(|piece| words(piece)).collect();
        values.retain(|word| word.len() > 1 && word.contains(char::is_numeric));
        if is_reworded && matches!(shown_words(&values, &output), (shown, all @ 1..) if shown == all) {
            return true;
        }

        let subjects: Vec<&str> = self.solution.iter().map(|model| model.subject.as_str()).collect();
        let (shown, all) = shown_words(&self.task.expected, &format!("{output} {}", subjects.join(" ")));
        // A table can have the same words before the cluster has got to the state that the step is about.
        let is_table = self.solution.iter().any(kubectl::is_read);
        shown == all && (is_reworded || is_filtered && !is_table)
    }

    /// Whether a deed is meant as an answer, or as a part of one.
    fn is_try(&self, one: &Compared<'_>) -> bool {
        let own = &one.deed.call;
        if one.is_on_the_way || own.has("help") {
            return false;
        }
        if self.task.check.is_some() && one.deed.line.effects.iter().any(|effect| *effect != Effect::Shell) {
            return true;
        }

        let is_task_to_look = self.task.reads_output() && self.solution.iter().all(Call::is_look);
        let are_changes_made = self.indexes().all(|index| self.solution[index].is_look() || self.may_be_made(index));
        self.solution.iter().zip(&one.fits).any(|(model, fit)| match fit {
            Fit::Same => true,
            _ if !own.is_look() => fit.difference().is_some() || model.title() == own.title(),
            Fit::Unrelated => is_task_to_look && own.program == model.program,
            // It has run outside of the container.
            _ if is_among(&model.verb, "exec run") => true,
            _ => self.task.reads_output() && model.is_look() && are_changes_made,
        })
    }

    pub fn has_try(&self) -> bool {
        self.deeds.iter().any(|one| self.is_try(one))
    }

    /// Why a deed may have missed the output. Among several other commands, a guess would only mislead.
    fn explanation(&self, one: &Compared<'_>) -> Option<String> {
        let own = &one.deed.call;
        let alike = self.solution.iter().filter(|model| purpose::is_same_command(own, model));
        let closest = alike.min_by_key(|model| [model.kind != own.kind, model.subject != own.subject]);
        let only = self.solution.first().filter(|_| self.solution.len() == 1 && self.task.check.is_none());
        explain(own, closest.or(only)?, &self.brief)
    }

    /// How a deed differs from the request of the solution that it is closest to.
    fn difference(&self, one: &Compared<'_>) -> Option<Try> {
        let own = &one.deed.call;
        let is_open = |index: &usize| !self.is_made(*index) && one.fits[*index].difference().is_some();
        let distance = |index: &usize| {
            let model = &self.solution[*index];
            [model.verb != own.verb, model.subject != own.subject, model.kind != own.kind]
        };

        let closest = self.indexes().filter(is_open).min_by_key(distance).filter(|_| !one.is_planned())?;
        let is_closer = |index: usize| one.fits[index] == Fit::Possible && distance(&index) < distance(&closest);
        Try::differing(&one.deed, &one.fits[closest]).filter(|_| !self.indexes().any(is_closer))
    }

    pub fn latest_try(&self, has_output: bool) -> Try {
        let tries: Vec<&Compared<'_>> = self.deeds.iter().filter(|one| one.counts && self.is_try(one)).collect();
        let Some(last) = tries.last() else { return Try::None };
        let mut latest = tries.iter().rev().take_while(|one| one.entry == last.entry);

        if let Some(difference) = latest.clone().find_map(|one| self.difference(one)) {
            return difference;
        }
        if latest.any(|one| one.deed.run.exit_code.is_none()) {
            return Try::None;
        }
        if !has_output {
            // A filter only passes on what the command before it has printed.
            let request = tries.iter().rfind(|one| one.entry == last.entry && !programs::is_filter(&one.deed.call));
            return self.missing_output(request.unwrap_or(last));
        }

        let has_buttons = self.task.solution.len() > self.task.scripts().count();
        // A learner deletes an object to try again.
        let starts_over = last.deed.call.verb == "delete" && !last.is_planned();
        let is_complete = self.indexes().all(|index| self.is_made(index)) && !has_buttons && !starts_over;
        if is_complete { Try::Complete } else { Try::Other }
    }

    /// A sentence on how the output up to a deed differs from the expected one.
    fn mismatch(&self, last: &Compared<'_>) -> Option<String> {
        let latest = self.entries[last.entry].output?;
        let earlier = self.entries[..last.entry].iter().filter_map(|entry| entry.output);
        let all: String = earlier.chain([latest]).collect();

        // What an earlier try has printed must not spoil the latest one.
        let output = if self.solution.len() == 1 { latest } else { &all };
        Some(self.task.mismatch(output)?.replace("“…", "“").replace("…”", "”").replace(['“', '”'], "`"))
    }

    /// The sentence for a deed whose output a filter has swallowed whole.
    fn empty_filter(&self, last: &Compared<'_>) -> Option<String> {
        let entry = &self.entries[last.entry];
        let mut later = self.deeds.iter().filter(|one| one.entry == last.entry).map(|one| &one.deed.call);
        let filter = later.rfind(|call| programs::is_filter(call)).filter(|_| last.deed.is_filtered)?;

        let is_redirected = last.deed.line.effects.iter().any(|effect| matches!(effect, Effect::File { .. }));
        let is_empty = entry.output?.trim().is_empty() && super::is_wanted_source(self.task, entry.lines);
        (is_empty && !is_redirected)
            .then(|| format!("Your filter {} keeps no line of the output.", code(&filter.program)))
    }

    /// The latest try while the expected output is not there.
    fn missing_output(&self, last: &Compared<'_>) -> Try {
        let own = &last.deed.call;
        let is_due = |index: &usize| last.fits[..*index].contains(&Fit::Same) && !self.may_be_made(*index);
        if let Some(next) = self.indexes().find(is_due).map(|index| &self.solution[index]) {
            // The way to the goal of a check is for the learner to find.
            let is_named = next.is_look() || self.task.check.is_none();
            return if is_named { Try::Short(still_needed(next)) } else { Try::Unshown(still_needed(next)) };
        }

        // In a step with a check, a change may come long before the output.
        if self.task.check.is_some() && !own.is_look() {
            let is_complete = self.indexes().all(|index| self.may_be_made(index));
            return Try::Unshown(self.mismatch(last).filter(|_| is_complete).unwrap_or_default());
        }
        if let Some(sentence) = self.explanation(last).or_else(|| self.empty_filter(last)) {
            return Try::Short(sentence);
        }

        let Some(sentence) = self.mismatch(last) else { return Try::Short(String::new()) };
        let is_same = |model: &Call| model.title() == own.title() && model.options == own.options;
        if kubectl::is_read(own) && last.is_planned() && !last.deed.is_filtered && self.solution.iter().any(is_same) {
            Try::Short(format!("{sentence} If the cluster is still at work, repeat the command in a moment."))
        } else {
            Try::Short(sentence)
        }
    }

    pub fn takes_time(&self) -> bool {
        let is_instant = |call: &Call| is_among(&call.program, INSTANT_PROGRAMS) && !call.verb.starts_with("lease");
        let has_buttons = self.task.solution.len() > self.task.scripts().count();
        has_buttons || !self.solution.iter().all(is_instant) || self.task.scripts().any(|it| it.contains("/manifests"))
    }
}

/// Whether a call that makes the request of the solution prints its result in other words. `get` only shows less.
fn rewords(own: &Call, model: &Call) -> bool {
    let differs = |name| own.option(name) != model.option(name);
    let has_other_output = differs("output") && own.option("output").is_some_and(|format| format != "wide");
    let has_other_verb = own.verb != model.verb && own.verb != "get";
    differs("write-out") || differs("print-value-only") || own.is_look() && (has_other_output || has_other_verb)
}

/// The sentence on a call of the solution that is still to be made; empty if its purpose is unknown.
fn still_needed(model: &Call) -> String {
    let sentence = purpose::of_model(model).map(|purpose| format!("You still need a command that {purpose}."));
    sentence.unwrap_or_default()
}

/// The calls of a solution without the looks on the way. It keeps those whose output the task asks for.
fn essential_calls(task: &Task, script: &str, brief: &Brief) -> Vec<Call> {
    let mut calls = call::of_script(script);
    calls.truncate(CALLS_MAX);
    if calls.iter().all(programs::is_filter) {
        return calls;
    }

    calls.retain(|call| !programs::is_filter(call));
    if calls.iter().all(Call::is_look) && !task.reads_output() {
        return calls;
    }

    let is_named = |call: &Call| match call.kind.as_str() {
        "" => brief.names(&call.subject) || !call.verb.is_empty() && brief.names(&call.title()),
        kind => brief.names(&call.subject) || brief.mentions(kind),
    };
    let mut left = calls.len();
    calls.retain(|call| {
        left -= 1;
        !call.is_look() || task.reads_output() && !call.has("dry-run") && (left == 0 || is_named(call))
    });
    calls
}

/// Removes the option for a table from calls of etcd's tools. Returns whether any had it.
fn remove_tables(calls: &mut [Call]) -> bool {
    let has_table = calls.iter().any(|call| call.option("write-out") == Some("table"));
    for call in calls {
        call.options.retain(|(name, value)| name != "write-out" || value != "table");
    }
    has_table
}

/// Whether an output has the pieces of a table, apart from its headings, which are in capitals.
fn shows_cells(pieces: &[String], output: &str) -> bool {
    let is_cell = |piece: &&String| piece.contains(|letter: char| letter.is_lowercase() || letter.is_numeric());
    let (shown, all) = shown_words(&Vec::from_iter(pieces.iter().filter(is_cell).cloned()), output);
    shown == all
}

pub(super) fn words(text: &str) -> impl Iterator<Item = String> {
    text.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty()).map(str::to_lowercase)
}

/// How many different words of the pieces begin a word of an output, and how many there are.
fn shown_words(pieces: &[String], output: &str) -> (usize, usize) {
    let mut wanted: Vec<String> = Vec::new();
    for word in pieces.iter().flat_map(|piece| words(piece)) {
        if !wanted.contains(&word) {
            wanted.push(word);
        }
    }

    let printed: Vec<String> = words(output).collect();
    let shown = wanted.iter().filter(|word| printed.iter().any(|other| other.starts_with(*word))).count();
    (shown, wanted.len())
}

fn shows_half(pieces: &[String], output: &str) -> bool {
    let (shown, all) = shown_words(pieces, output);
    shown > 0 && 2 * shown >= all
}
