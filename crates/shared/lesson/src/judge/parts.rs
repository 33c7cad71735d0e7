//! Finds the part in which a call differs from the solution's: its object, an argument or an option.
//!
//! Such a difference only explains a try that has run, and has not printed the result. It never refuses one.

use super::call::{Call, file_name, is_among, is_same_word, is_variable};
use super::fit::{Brief, code};
use super::{kubectl, purpose};

/// The options that the comparison of requests covers, with their variables and defaults.
const COMPARED: &str = "all-namespaces as endpoints namespace selector user";

/// A sentence on the first difference between two calls of the [same command](purpose::is_same_command).
pub(super) fn difference(own: &Call, model: &Call, brief: &Brief) -> Option<String> {
    if !own.is_of_tool() || own.is_unclear || model.is_unclear {
        return None;
    }

    other_kind(own, model)
        .or_else(|| other_argument(own, model, brief))
        .or_else(|| other_value(own, model, brief))
        .or_else(|| missing_option(own, model, brief))
        .or_else(|| other_inner_command(own, model, brief))
}

/// A sentence on an option that only the solution has.
fn missing_option(own: &Call, model: &Call, brief: &Brief) -> Option<String> {
    let is_missing = |(name, _): &&(String, String)| own.option(name).is_none() && !is_among(name, COMPARED);
    // A manifest may have anything that an option sets.
    let may_have_it = own.has("filename") && !model.has("filename") && !model.has("kustomize");

    model.options.iter().filter(is_missing).filter(|_| !may_have_it).find_map(|(name, value)| {
        if brief.names(&format!("--{name}")) {
            return Some(format!("Your command lacks the option `--{name}`."));
        }
        match purpose::of_option(model, name) {
            Some(purpose) => Some(format!("Your command lacks the option that {purpose}.")),
            None if value.len() > 1 && brief.names(value) => {
                Some(format!("Your command lacks an option for {}.", code(value)))
            }
            None => None,
        }
    })
}

fn arguments(call: &Call) -> impl Iterator<Item = &str> {
    [&call.subject].into_iter().chain(&call.operands).map(String::as_str).filter(|word| !word.is_empty())
}

fn has_argument(call: &Call, word: &str) -> bool {
    arguments(call).any(|own| is_same_word(own, word))
}

/// A sentence on a certificate and a key whose names do not belong together.
pub(super) fn unpaired_key(call: &Call) -> Option<String> {
    let (certificate, key) = (file_name(call.option("cert")?), file_name(call.option("key")?));
    let is_unpaired = certificate.strip_suffix(".crt")? != key.strip_suffix(".key")?;
    is_unpaired.then(|| format!("You combined the certificate {} with the key {}.", code(certificate), code(key)))
}

fn other_kind(own: &Call, model: &Call) -> Option<String> {
    // These reach the same pods through several kinds.
    let may_differ = is_among(&own.verb, "exec expose logs");
    if own.kind == model.kind || may_differ || own.has("filename") { None } else { kubectl::compare_kinds(own, model) }
}

fn other_argument(own: &Call, model: &Call, brief: &Brief) -> Option<String> {
    if kubectl::is_read(own) && own.subject.is_empty() || own.has("filename") {
        return None;
    }

    let missing = arguments(model).find(|word| !is_variable(word) && !has_argument(own, word));
    let extra = arguments(own).find(|word| !has_argument(model, word));

    match (extra, missing) {
        (Some(extra), Some(missing)) => {
            let (extra, missing) = differing_halves(extra, missing);
            // In a change, the task may leave a name to the learner.
            let matters = brief.names(missing) || brief.is_about_requests || model.is_look();
            matters.then(|| brief.contrast(&format!("You ran {} with", code(&own.title())), extra, missing))
        }
        (None, Some(missing)) if brief.names(missing) => Some(format!("Your command lacks {}.", code(missing))),
        _ => None,
    }
}

fn other_value(own: &Call, model: &Call, brief: &Brief) -> Option<String> {
    model.options.iter().filter(|(name, _)| !is_among(name, COMPARED)).find_map(|(name, wanted)| {
        let value = own.option(name).filter(|value| !value.is_empty() && !own.has_value(name, wanted))?;
        let (value, wanted) = differing_halves(value, wanted);
        let lead = match name.as_str() {
            _ if wanted.is_empty() || is_variable(wanted) || wanted == "-" || value == "-" => return None,
            "filename" if !brief.names(file_name(wanted)) => return None,
            "filename" => "You named the file".to_owned(),
            "output" | "write-out" => "You asked for the format".to_owned(),
            // The task may leave the value to the learner.
            _ if brief.names(wanted) => format!("In `--{name}`, you wrote"),
            _ => return None,
        };
        Some(brief.contrast(&lead, value, wanted))
    })
}

/// Two settings without the side of the equals sign on which they agree.
fn differing_halves<'a>(own: &'a str, wanted: &'a str) -> (&'a str, &'a str) {
    match own.rsplit_once('=').zip(wanted.rsplit_once('=')) {
        Some(((key, value), (wanted_key, wanted_value))) if key == wanted_key => (value, wanted_value),
        Some(((key, value), (wanted_key, wanted_value))) if value == wanted_value => (key, wanted_key),
        _ => (own, wanted),
    }
}

fn other_inner_command(own: &Call, model: &Call, brief: &Brief) -> Option<String> {
    let inner = own.inner.join(" ");
    let is_missing =
        |word: &&String| word.len() > 1 && !is_variable(word) && !inner.contains(word.as_str()) && brief.names(word);
    if let Some(missing) = model.inner.iter().find(is_missing) {
        return Some(format!("The container got the command {}, which lacks {}.", code(&inner), code(missing)));
    }

    let (program, target, wanted) = (own.inner.first()?, own.inner.last()?, model.inner.last()?);
    let is_other = model.inner.first() == Some(program) && !is_variable(wanted) && !inner.contains(wanted.as_str());
    is_other.then(|| brief.contrast(&format!("You ran {} with", code(program)), target, wanted))
}
