//! All that a learner has done for a step, beside the calls of its solution.

mod course;

use super::call::{self, Call, is_among};
use super::fit::{Brief, Deed, Fit, code, has_failed};
use super::ruling::NOT_FOUND;
use super::{Entry, Try, compare, etcdctl, explain, kubectl, parts, programs, purpose};
use crate::search::is_slip;
use crate::step::Task;
use protocol::record::{Effect, LineRecord, RunRecord};
use protocol::store::WriteVerb;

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
            // A request of the solution does not take the place of another one.
            let is_other_way = |it: &Compared<'_>| it.counts && it.fits[*index] == Fit::Possible && !it.is_planned();
            let may_be_made = self.is_made(*index) || self.deeds.iter().any(is_other_way);
            has_output && !may_be_made && !self.is_shown_without(&self.solution[*index].program)
        };
        let objection = self.indexes().filter(is_open).find_map(|index| self.objection_about(index));
        let echo = || self.echoed_output().filter(|_| has_output);
        objection.or_else(|| self.known_mistake().or_else(echo).map(Try::Different))
    }

    /// The reply if the expected output is only there because an error has it by chance: it repeats the learner's own
    /// words, or has a short piece such as `no` inside a longer word.
    fn echoed_output(&self) -> Option<String> {
        let fits = |text: &str| !self.task.expected.is_empty() && self.task.mismatch(text).is_none();
        let repeats = |typed: &str| matches!(shown_words(&self.task.expected, typed), (shown, all) if shown == all);
        let is_echo = |entry: &Entry<'_>| {
            let typed: String = runs(entry).map(|run| run.words.join(" ") + "\n").collect();
            let output = Brief::new(entry.output.unwrap_or_default(), false);
            let is_inside_word = |piece: &String| piece.chars().all(char::is_alphanumeric) && !output.names(piece);
            runs(entry).all(has_failed) && (repeats(&typed) || self.task.expected.iter().all(is_inside_word))
        };

        let mut showing = self.entries.iter().filter(|entry| entry.output.is_some_and(fits));
        let program = runs(showing.clone().next_back()?).next()?.words.first()?;
        let is_wrong = showing.all(is_echo) && !self.deeds.iter().any(|it| it.counts && it.is_planned());
        is_wrong.then(|| format!("{} failed, and its error is not the output that the task asks for.", code(program)))
    }

    /// What speaks against a request of the solution that is not made.
    fn objection_about(&self, index: usize) -> Option<Try> {
        let model = &self.solution[index];
        for one in self.deeds.iter().rev().filter(|one| !self.is_for_other_call(one, model)) {
            match &one.fits[index] {
                // This later try may be another way, and then an earlier mistake no longer matters.
                Fit::Differs(_) if one.counts && !one.is_planned() && one.deed.call.kind == model.kind => return None,
                Fit::Same | Fit::Possible if one.is_unsent() && self.brief.is_about_requests => {
                    return Some(Try::Different(self.failure(one)));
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
            // Otherwise, a later command of the line may have taken its output.
            let is_printed = one.deed.line.runs.last() == Some(run);
            has_read_keys &= own.title() == "etcdctl get" && is_printed && run.exit_code == Some(0);
            is_reworded |= match own.program.as_str() {
                "etcdctl" if self.has_optional_table && own.option("write-out") == Some("table") => false,
                "etcdctl" => {
                    let has_other_address =
                        own.verb.starts_with("endpoint ") && own.option("endpoints") != model.option("endpoints");
                    etcdctl::has_other_format(own, model) || has_other_address && !has_failed(run)
                }
                "kubectl" => own.is_look() && kubectl::has_other_format(own, model),
                "systemctl" => own.verb != model.verb,
                "crictl" | "helm" => own.is_look() && own.has("output"),
                _ => false,
            };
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

        let subjects: Vec<&str> = self.solution.iter().map(|model| model.subject.as_str()).collect();
        let (shown, all) = shown_words(&self.task.expected, &format!("{output} {}", subjects.join(" ")));
        // A table can have the same words before the cluster has got to the state that the step is about.
        let is_table = self.solution.iter().any(kubectl::is_read);
        shown == all && (is_reworded || is_filtered && !is_table)
    }

    fn is_task_to_look(&self) -> bool {
        self.task.reads_output() && self.solution.iter().all(Call::is_look)
    }

    /// Whether a deed only deletes what the learner has created for this step, so that they can try again.
    fn clears_away(&self, one: &Compared<'_>) -> bool {
        let is_created = |deleted: &String| {
            let mut effects = self.deeds.iter().flat_map(|it| &it.deed.line.effects);
            effects.any(|effect| matches!(effect, Effect::Object { key, verb: WriteVerb::Create } if key == deleted))
        };
        let is_own = |effect: &Effect| matches!(effect, Effect::Object { key, .. } if is_created(key));

        let effects = &one.deed.line.effects;
        one.deed.call.verb == "delete" && !one.is_planned() && !effects.is_empty() && effects.iter().all(is_own)
    }

    /// Whether a deed makes one of the solution's requests, with values that the task leaves to the learner.
    fn has_own_values(&self, one: &Compared<'_>) -> bool {
        let is_alike = |index: usize| {
            one.fits[index] == Fit::Possible && purpose::is_same_command(&one.deed.call, &self.solution[index])
        };
        self.indexes().any(is_alike) && self.explanation(one).is_none()
    }

    /// Whether a deed is meant as an answer, or as a part of one.
    fn is_try(&self, one: &Compared<'_>) -> bool {
        let own = &one.deed.call;
        let is_related = |index: usize| one.fits[index] != Fit::Unrelated;
        if one.is_on_the_way {
            return false;
        }

        let is_unknown = !own.verb.is_empty() && !own.is_look() && purpose::of_call(own).is_none() && !own.has("help");
        if is_unknown && one.deed.has_failed() && self.solution.iter().any(|model| model.program == own.program) {
            return true;
        }
        if self.task.check.is_some() && self.changes_file_of_solution(&one.deed) {
            return true;
        }
        if !own.is_look() {
            // Such as `kubectl exec web -- ls`.
            let has_only_looked = !one.deed.has_failed() && one.deed.line.effects.is_empty();
            let is_like_solution =
                |index: usize| one.fits[index].difference().is_some() || self.solution[index].title() == own.title();
            if has_only_looked
                && !self.task.reads_output()
                && !one.is_planned()
                && !self.indexes().any(is_like_solution)
            {
                return false;
            }

            let may_reach_goal = self.task.check.is_some() && !own.verb.is_empty();
            return !own.has("help") && (may_reach_goal || self.indexes().any(is_related));
        }

        let are_changes_made = self.indexes().all(|index| self.solution[index].is_look() || self.may_be_made(index));
        self.indexes().any(|index| match &one.fits[index] {
            Fit::Unrelated => {
                let has_purpose = purpose::of_call(own).is_some() && !own.has("help");
                self.is_task_to_look() && has_purpose && own.program == self.solution[index].program
            }
            Fit::Same => true,
            // It has run outside of the container.
            _ if is_among(&self.solution[index].verb, "exec run") => true,
            _ => self.task.reads_output() && self.solution[index].is_look() && are_changes_made,
        })
    }

    /// Whether the program of a deed has changed a file that the solution names.
    fn changes_file_of_solution(&self, deed: &Deed<'_>) -> bool {
        deed.line.effects.iter().any(|effect| match effect {
            Effect::File { path, program } if *program == deed.call.program => {
                self.task.scripts().any(|script| super::names(script, call::file_name(path)))
            }
            _ => false,
        })
    }

    /// The call of the solution that a deed is meant as. Among several other commands, a guess would only mislead.
    fn counterpart(&self, one: &Compared<'_>) -> Option<&Call> {
        let own = &one.deed.call;
        let is_open = |index: &usize| one.fits[*index] == Fit::Same || !self.is_made(*index);
        let open: Vec<&Call> = self.indexes().filter(is_open).map(|index| &self.solution[index]).collect();

        let alike = open.iter().filter(|model| purpose::is_same_command(own, model));
        if let Some(model) = alike.min_by_key(|model| [model.kind != own.kind, model.subject != own.subject]) {
            return Some(model);
        }

        // `get` makes the same request as `describe`, but shows less.
        if let Some(index) = self.indexes().find(|index| own.verb == "get" && one.fits[*index] == Fit::Same) {
            return Some(&self.solution[index]);
        }

        let first = *open.first().filter(|_| !one.is_planned())?;
        let is_unique = open.iter().all(|model| purpose::of_call(model) == purpose::of_call(first));
        (is_unique || self.task.check.is_none()).then_some(first)
    }

    /// Why a deed may have missed the goal.
    fn explanation(&self, one: &Compared<'_>) -> Option<String> {
        explain(&one.deed, self.counterpart(one)?, &self.brief)
    }

    /// The same for the latest try of each command.
    fn latest_explanation(&self, tries: &[&Compared<'_>]) -> Option<String> {
        let is_alike = |one: &Call, other: &Call| one.title() == other.title() && one.kind == other.kind;
        tries.iter().enumerate().rev().find_map(|(index, one)| {
            let is_repeated = tries[index + 1..].iter().any(|later| is_alike(&later.deed.call, &one.deed.call));
            let model = self.counterpart(one).filter(|_| !is_repeated)?;
            let is_relevant = index + 1 == tries.len() || purpose::is_same_command(&one.deed.call, model);
            explain(&one.deed, model, &self.brief).filter(|_| is_relevant)
        })
    }

    /// The reply if the latest entry has misspelled or left out a program of the solution.
    fn unknown_program(&self) -> Option<String> {
        let word = runs(self.entries.last()?).find(|run| run.exit_code == Some(NOT_FOUND))?.words.first()?;
        let is_meant = |model: &Call| {
            let is_argument = model.verb.split(' ').next() == Some(word) || model.operands.contains(word);
            is_argument || *word != model.program && is_slip(word, &model.program)
        };
        self.solution.iter().any(is_meant).then(|| format!("Nothing has run, because {} is not a program.", code(word)))
    }

    /// The reply to the latest command while none has been a try.
    fn aside(&self) -> Try {
        let is_known = |one: &&Compared<'_>| purpose::of_call(&one.deed.call).is_some() && !one.deed.call.has("help");
        let latest = self.deeds.iter().rev().take_while(|one| one.entry + 1 == self.entries.len());
        let Some(first) = latest.filter(is_known).last() else { return Try::None };
        if first.is_on_the_way || !self.task.reads_output() || self.task.check.is_some() {
            return Try::None;
        }

        let own = &first.deed.call;
        let sentence = self.counterpart(first).and_then(|model| match purpose::of_call(model) {
            Some(_) => purpose::contrast(own, model),
            None => {
                Some(format!("{} {}, which does not complete the step.", code(&own.title()), purpose::of_call(own)?))
            }
        });
        sentence.map_or(Try::None, Try::Aside)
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
        if let Some(sentence) = self.unknown_program() {
            return Try::Different(sentence);
        }

        let tries: Vec<&Compared<'_>> = self.deeds.iter().filter(|one| self.is_try(one)).collect();
        let Some(last) = tries.last() else { return self.aside() };
        if self.clears_away(last) {
            return Try::None;
        }
        if self.is_on_course() {
            return if last.deed.run.exit_code.is_some() { self.part(last, has_output) } else { Try::None };
        }
        let mut latest = tries.iter().rev().take_while(|one| one.entry == last.entry);

        if let Some(sentence) = latest.clone().find_map(|one| self.difference(one)) {
            return Try::Different(sentence.to_owned());
        }
        if latest.clone().any(|one| one.deed.run.exit_code.is_none()) {
            return Try::None;
        }
        let is_complete = self.indexes().all(|index| self.is_made(index));
        if let Some(failed) = latest.find(|one| !one.counts && !is_complete) {
            return Try::Different(self.failure(failed));
        }

        if (last.is_planned() || self.has_own_values(last)) && !self.indexes().all(|index| self.may_be_made(index)) {
            self.part(last, has_output)
        } else if !has_output && (self.task.check.is_none() || last.deed.call.is_look()) {
            self.missing_output(last, self.latest_explanation(&tries))
        } else if is_complete && has_output && self.task.solution.len() == self.task.scripts().count() {
            Try::Complete
        } else if has_output {
            let own = &last.deed.call;
            let model = self.counterpart(last).filter(|model| purpose::is_same_command(own, model));
            let lacks = model.and_then(|model| parts::missing_option(own, model, &self.brief));
            Try::Unclear { lacks, difference: self.latest_explanation(&tries) }
        } else {
            let sentence =
                self.explanation(last).or_else(|| self.mismatch(last).filter(|_| !self.is_before_filter(last)));
            Try::Part(sentence.unwrap_or_else(|| "Your command has run.".to_owned()))
        }
    }

    /// The console and its tip say why a command has failed, so this only says how it differs.
    fn failure(&self, one: &Compared<'_>) -> String {
        let title = code(&one.deed.call.title());
        match self.explanation(one) {
            Some(sentence) => format!("{title} failed. {sentence}"),
            None => format!("{title} failed, and the task is not done yet."),
        }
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

    fn missing_output(&self, last: &Compared<'_>, explanation: Option<String>) -> Try {
        let Some(sentence) = self.mismatch(last) else { return Try::None };
        if let Some(explanation) = explanation {
            return Try::Different(explanation);
        }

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
