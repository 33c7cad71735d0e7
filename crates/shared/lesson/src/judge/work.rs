//! All that a learner has done for a step, beside the calls of its solution.

use super::call::{self, Call, is_among};
use super::fit::{Brief, Deed, Fit, code};
use super::ruling::NOT_FOUND;
use super::{Entry, Try, compare, etcdctl, kubectl, programs};
use crate::step::Task;
use protocol::record::{LineRecord, RunRecord};

/// The most calls that are compared, which bounds the work for a line with thousands of arguments.
const CALLS_MAX: usize = 200;
/// The exit codes of a command that `timeout`, Ctrl-C or a kill has ended, or whose reader has seen enough.
const CUT_SHORT: [i32; 4] = [124, 130, 137, 141];

const EDITORS: &str = "nano vi vim";
/// The programs whose effect is there when they end.
const INSTANT_PROGRAMS: &str = "awk cat cut echo etcdctl etcdutl grep head jq mkdir printf sed sort touch uniq";

/// The calls that a line has made.
pub(super) fn deeds(line: &LineRecord) -> Vec<Deed<'_>> {
    let calls = line.runs.iter().flat_map(|run| call::of_run(run).into_iter().map(move |call| (call, run)));
    let calls: Vec<_> = calls.filter(|(_, run)| run.exit_code != Some(NOT_FOUND)).take(CALLS_MAX).collect();

    let is_filtered = calls.iter().skip(1).any(|(call, _)| programs::is_filter(call));
    let is_remote = calls.iter().any(|(call, _)| call.program == "ssh");
    calls.into_iter().map(|(call, run)| Deed { call, run, is_filtered, is_remote }).collect()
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
    deeds: Vec<Compared<'a>>,
    /// For each call of the solution, what the resulting state of its object says.
    states: Vec<Option<Fit>>,
}

impl<'a> Work<'a> {
    /// `None` if there is nothing to compare.
    pub fn new(task: &'a Task, entries: &'a [Entry<'a>]) -> Option<Self> {
        let script = task.scripts().collect::<Vec<_>>().join("\n");
        // A step that shows its commands names all that is in them.
        let wording = if task.is_asked { task.wording.clone() } else { format!("{} {script}", task.wording) };
        let brief = Brief::new(&wording, task.is_asked && task.check.is_none());

        let solution = essential_calls(task, &script, &brief);
        if solution.is_empty() || task.check.is_none() && !task.reads_output() {
            return None;
        }

        let mut compared = Vec::new();
        for (index, entry) in entries.iter().enumerate() {
            let shows_piece =
                |piece: &String| shows_half(std::slice::from_ref(piece), entry.output.unwrap_or_default());
            let is_failure_expected =
                entry.lines.iter().flat_map(|line| &line.runs).any(has_failed) && task.expected.iter().any(shows_piece);

            for deed in entry.lines.iter().flat_map(deeds) {
                let fits = solution.iter().map(|model| compare(&deed, model, &brief)).collect();
                let mut one = Compared { deed, entry: index, fits, counts: true };
                one.counts = !has_failed(one.deed.run) || is_failure_expected && !one.is_unsent();
                compared.push(one);
            }
        }

        let mut writes = Vec::new();
        for one in &compared {
            writes.extend(one.deed.run.writes.iter().map(|object| (object, one.is_planned())));
        }
        let states = solution.iter().map(|model| kubectl::compare_states(&writes, model, &solution, &brief)).collect();
        Some(Self { task, entries, brief, solution, deeds: compared, states })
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
        let shows_all = |entry: &Entry<'_>| entry.output.is_some_and(|output| self.task.mismatch(output).is_none());

        !self.task.expected.is_empty()
            && self.entries.iter().enumerate().any(|(index, entry)| shows_all(entry) && !uses_program(index))
    }

    fn indexes(&self) -> std::ops::Range<usize> {
        0..self.solution.len()
    }

    /// Why the answer is not right, even if the check and the output are satisfied.
    pub fn objection(&self, has_output: bool) -> Option<Try> {
        if self.entries.iter().flat_map(|entry| entry.lines).any(|line| line.is_cut) {
            return None;
        }
        if let Some(sentence) = self.states.iter().flatten().find_map(Fit::difference) {
            return Some(Try::Different(sentence.to_owned()));
        }

        // Until the output is there, any other command may be a look around.
        let is_open = |index: &usize| {
            has_output && !self.may_be_made(*index) && !self.is_shown_without(&self.solution[*index].program)
        };
        let objection = self.indexes().filter(is_open).find_map(|index| self.objection_about(index));
        objection.or_else(|| self.known_mistake().map(Try::Different))
    }

    /// What speaks against a request of the solution that is not made.
    fn objection_about(&self, index: usize) -> Option<Try> {
        let model = &self.solution[index];
        for one in self.deeds.iter().rev() {
            match &one.fits[index] {
                // This later try may be another way, and then an earlier mistake no longer matters.
                Fit::Differs(_) if one.counts && !one.is_planned() && one.deed.call.kind == model.kind => return None,
                Fit::Same | Fit::Possible if one.is_unsent() && self.brief.is_about_requests => {
                    return Some(Try::Different(failure(one)));
                }
                Fit::Contradicts(sentence) if !one.is_planned() => return Some(Try::Different(sentence.clone())),
                _ => {}
            }
        }

        let is_left_out = self.deeds.iter().any(|it| matches!(it.fits[index], Fit::Contradicts(_)));
        (kubectl::is_read(model) && is_left_out && self.brief.is_about_requests).then(|| {
            Try::Part(format!("That is a part of it. The {} objects are missing.", kubectl::kind_name(&model.kind)))
        })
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
            has_read_keys &= own.title() == "etcdctl get" && run.exit_code == Some(0);
            is_reworded |= match own.program.as_str() {
                "etcdctl" => etcdctl::has_other_format(own, model),
                "kubectl" => kubectl::is_read(own) && kubectl::has_other_format(own, model),
                "systemctl" => own.verb != model.verb,
                _ => false,
            };
        }

        let forbidden = Task { forbidden: self.task.forbidden.clone(), ..Task::default() };
        if output.trim().is_empty() || self.task.expected.is_empty() || forbidden.mismatch(&output).is_some() {
            return false;
        }

        // A format that the solution chooses is there to show something.
        let chooses_format = self.solution.iter().any(|model| model.has("output") || model.has("write-out"));
        if is_reworded && !is_filtered && !chooses_format {
            // The message of an error can have any short word.
            let (shown, all) = shown_words(&self.task.expected, &output);
            return has_read_keys || 2 * shown > all || 2 * shown == all && !has_error;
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
        let is_related = |index: usize| one.fits[index] != Fit::Unrelated;
        if !own.is_look() {
            let may_reach_goal = self.task.check.is_some() && (own.is_of_tool() || is_among(&own.program, EDITORS));
            return !own.has("help") && (may_reach_goal || self.indexes().any(is_related));
        }

        let are_changes_made = self.indexes().all(|index| self.solution[index].is_look() || self.may_be_made(index));
        self.indexes().any(|index| match &one.fits[index] {
            Fit::Unrelated => false,
            Fit::Same => true,
            // It has run outside of the pod.
            _ if self.solution[index].verb == "exec" => true,
            _ => self.solution[index].is_look() && are_changes_made,
        })
    }

    /// How a deed differs from the request of the solution that it is closest to.
    fn difference<'b>(&self, one: &'b Compared<'_>) -> Option<&'b str> {
        let own = &one.deed.call;
        let is_open = |index: &usize| !self.is_made(*index) && one.fits[*index].difference().is_some();
        let distance = |index: &usize| {
            let model = &self.solution[*index];
            [model.verb != own.verb, model.subject != own.subject, model.kind != own.kind]
        };

        let closest = self.indexes().filter(is_open).min_by_key(distance).filter(|_| !one.is_planned())?;
        let is_closer = |index: usize| one.fits[index] == Fit::Possible && distance(&index) < distance(&closest);
        one.fits[closest].difference().filter(|_| !self.indexes().any(is_closer))
    }

    pub fn latest_try(&self, has_output: bool) -> Try {
        let tries: Vec<&Compared<'_>> = self.deeds.iter().filter(|one| self.is_try(one)).collect();
        let Some(last) = tries.last() else { return Try::None };
        let mut latest = tries.iter().rev().take_while(|one| one.entry == last.entry);

        if let Some(sentence) = latest.clone().find_map(|one| self.difference(one)) {
            return Try::Different(sentence.to_owned());
        }
        if latest.clone().any(|one| one.deed.run.exit_code.is_none()) {
            return Try::None;
        }
        let is_complete = self.indexes().all(|index| self.is_made(index));
        if let Some(failed) = latest.find(|one| !one.counts && !is_complete) {
            return Try::Different(failure(failed));
        }

        if last.is_planned() && !self.indexes().all(|index| self.may_be_made(index)) {
            Try::Part("That is a part of it.".to_owned())
        } else if !has_output && (self.task.check.is_none() || last.deed.call.is_look()) {
            self.missing_output(last)
        } else if is_complete && has_output && self.task.solution.len() == self.task.scripts().count() {
            Try::Complete
        } else if has_output {
            Try::Unclear
        } else {
            Try::Part(
                "Your command has run, but the console does not show the result that the task asks for.".to_owned(),
            )
        }
    }

    fn missing_output(&self, last: &Compared<'_>) -> Try {
        let Some(latest) = self.entries[last.entry].output else { return Try::None };
        let earlier = self.entries[..last.entry].iter().filter_map(|entry| entry.output);
        let all: String = earlier.chain([latest]).collect();

        // What an earlier try has printed must not spoil the latest one.
        let output = if self.solution.len() == 1 { latest } else { &all };
        let Some(sentence) = self.task.mismatch(output) else { return Try::None };
        let sentence = sentence.replace("“…", "“").replace("…”", "”").replace(['“', '”'], "`");

        let own = &last.deed.call;
        let is_same = |model: &Call| model.title() == own.title() && model.options == own.options;
        if kubectl::is_read(own) && last.is_planned() && !last.deed.is_filtered && self.solution.iter().any(is_same) {
            Try::Part(format!("{sentence} If the cluster is still at work, repeat the command in a moment."))
        } else {
            Try::Different(sentence)
        }
    }

    pub fn takes_time(&self) -> bool {
        let is_instant = |call: &Call| is_among(&call.program, INSTANT_PROGRAMS) && !call.verb.starts_with("lease");
        let has_buttons = self.task.solution.len() > self.task.scripts().count();
        has_buttons || !self.solution.iter().all(is_instant) || self.task.scripts().any(|it| it.contains("/manifests"))
    }
}

/// The calls of a solution without the looks on the way. It keeps those whose output the task asks for.
fn essential_calls(task: &Task, script: &str, brief: &Brief) -> Vec<Call> {
    let mut calls = call::of_script(script);
    calls.truncate(CALLS_MAX);
    if !calls.iter().all(programs::is_filter) {
        calls.retain(|call| !programs::is_filter(call));
    }
    if calls.iter().all(Call::is_look) && !task.reads_output() {
        return calls;
    }

    let is_named = |call: &Call| brief.names(&call.subject) || !call.kind.is_empty() && brief.mentions(&call.kind);
    let mut left = calls.len();
    calls.retain(|call| {
        left -= 1;
        !call.is_look() || task.reads_output() && !call.has("dry-run") && (left == 0 || is_named(call))
    });
    calls
}

fn has_failed(run: &RunRecord) -> bool {
    run.exit_code.is_some_and(|code| code != 0 && !CUT_SHORT.contains(&code))
}

/// The console and its tip say why, so this does not.
fn failure(one: &Compared<'_>) -> String {
    match one.is_unsent() {
        true => format!("{} failed before it sent a request.", code(&one.deed.call.title())),
        false => format!("{} failed, so it has not done what the task asks for.", code(&one.deed.call.title())),
    }
}

fn words(text: &str) -> impl Iterator<Item = String> {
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
