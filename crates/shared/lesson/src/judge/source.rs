//! Decides whose output counts. Any look may show the fact that a step is about, unless the task names the command. A
//! single word is no such fact: the description of a pod may well have a word of its log.

use super::call::{self, Call, is_among};
use super::fit::{Brief, Deed, Fit};
use super::{compare, programs, purpose, work};
use crate::step::Task;
use protocol::record::LineRecord;

/// Programs that print nothing of their own.
const SILENT_PROGRAMS: &str = "cd clear cp export mv rm sleep ssh";

/// Whether what these lines have printed can be the output of a step.
pub fn is_wanted_source(task: &Task, lines: &[LineRecord]) -> bool {
    let is_request = |call: &Call| !programs::is_filter(call) && !is_among(&call.program, SILENT_PROGRAMS);
    let answers = task.scripts().chain(task.also_right.iter().map(String::as_str));
    let wanted: Vec<Call> = answers.flat_map(call::of_script).filter(is_request).collect();
    let deeds: Vec<Deed<'_>> = lines.iter().flat_map(work::deeds).filter(|deed| is_request(&deed.call)).collect();

    // A file can have the answer to any request, and a script can make any.
    let is_script = |model: &Call| model.verb.is_empty() && purpose::of_call(model).is_none();
    if wanted.is_empty() || deeds.is_empty() || wanted.iter().any(is_script) || lines.iter().any(|line| line.is_cut) {
        return true;
    }
    if deeds.iter().any(|deed| wanted.iter().any(|model| may_ask_the_same(deed, model))) {
        return true;
    }

    let brief = Brief::new(&task.wording, false);
    let is_fact = task.expected.iter().any(|piece| work::words(piece).count() > 1);
    let is_free = task.is_asked && is_fact && !wanted.iter().any(|model| names_command(&brief, model));

    let wrong: Vec<Call> = task.wrong.iter().flat_map(|script| call::of_script(script)).collect();
    let is_wrong = |deed: &Deed<'_>| wrong.iter().any(|call| compare(deed, call, &brief) == Fit::Same);
    is_free && deeds.iter().any(|deed| deed.call.is_look() && !deed.call.has("help") && !is_wrong(deed))
}

/// Whether a task names the program of a call, or its subcommand, as "the log" does for `logs`.
fn names_command(brief: &Brief, model: &Call) -> bool {
    let subcommand = model.verb.rsplit(' ').next().unwrap_or_default();
    let words = [&model.program, subcommand, subcommand.trim_end_matches('s')];
    words.into_iter().chain(model.inner.first().map(String::as_str)).any(|word| brief.names(word))
}

fn may_ask_the_same(deed: &Deed<'_>, model: &Call) -> bool {
    let own = &deed.call;
    if own.has("help") {
        return model.has("help");
    }

    let Some(own_purpose) = purpose::of_call(own) else { return true };
    let has_same_purpose = Some(own_purpose) == purpose::of_call(model) && own.kind == model.kind;
    // Such as `crictl logs` for `kubectl logs`.
    let is_other_client = own.program != model.program && own.verb == model.verb && is_among(&own.verb, "exec logs ps");

    has_same_purpose
        || is_other_client
        || matches!(compare(deed, model, &Brief::new("", false)), Fit::Same | Fit::Possible)
}
