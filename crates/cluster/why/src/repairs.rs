//! Tells repairs from causes. A symptom can outlast its repair, which is then the latest change in the journal.

use crate::actions::{FileEdit, at};
use crate::blame::in_template;
use crate::case::Case;
use crate::journal::{By, Deed, What};
use crate::objects::parse;
use etcd::Bytes;
use json::Value;
use kube_api::Object;
use kube_runtime::client::pods::is;
use kube_types::Typed;

/// About a pod that its controller does not replace, although the template has changed.
pub enum Cause {
    /// A StatefulSet only goes on with a rollout when its pods are ready.
    AwaitsReadiness(Object),
    OnDelete(Object),
}

/// The ControllerRevision from which a StatefulSet or a DaemonSet has created a pod.
fn revision(case: &Case, pod: &Object, owner: &Object) -> Option<Object> {
    let hash = pod.label("controller-revision-hash")?;
    case.owned(owner, "ControllerRevision").into_iter().find(|revision| revision.name().ends_with(hash))
}

/// A field of a pod as it was in the template when the pod was created. `owner` is its controller.
pub fn original_value(case: &Case, pod: &Object, owner: &Object, pointer: &str) -> Value {
    match revision(case, pod, owner) {
        Some(revision) => at(&revision, &format!("/data{}", in_template(pointer))).clone(),
        None => at(owner, &in_template(pointer)).clone(),
    }
}

/// Says that a failing pod has to be deleted to get the current template, if that is so.
pub fn outdated(case: &mut Case, pod: &Object) {
    let Some(owner) = case.owners(pod).into_iter().next() else { return };
    if original_value(case, pod, &owner, "/spec") == *at(&owner, &in_template("/spec")) {
        return;
    }

    let strategy = owner.as_stateful_set().spec().update_strategy();
    let has_partition = strategy.rolling_update().partition().is_some_and(|partition| partition > 0);
    if strategy.r#type() == "OnDelete" {
        case.about(pod, Cause::OnDelete(owner));
    } else if owner.kind() == "StatefulSet" && !has_partition && !is(pod, "Ready") {
        case.about(pod, Cause::AwaitsReadiness(owner));
    }
}

/// Whether a write to the object with a key has only taken back edits of the setup, in the field at `pointer`.
pub fn restores_object(case: &Case, key: &str, pointer: &str, before: &Object, after: &Object) -> bool {
    case.scene.journal().latest().any(|(_, deed)| match &deed.what {
        What::Object { key: written, before: Some(original), .. } if deed.by == By::Setup && written == key => {
            parse(original).is_some_and(|it| restores(at(&it, pointer), at(before, pointer), at(after, pointer)))
        }
        _ => false,
    })
}

fn restores(original: &Value, before: &Value, after: &Value) -> bool {
    if let Some((old, new)) = before.as_object().zip(after.as_object()) {
        let mut names = old.keys().chain(new.keys()).map(|name| name.as_str());
        return names.all(|name| restores(&original[name], &before[name], &after[name]));
    }

    match before.as_array().zip(after.as_array()) {
        Some((old, new)) if old.len() == new.len() => {
            (0..new.len()).all(|index| restores(&original[index], &old[index], &new[index]))
        }
        _ => after == before || after == original,
    }
}

/// A file before its first change in the journal.
fn original_file<'a>(case: &Case<'a>, node: &str, path: &str) -> Option<&'a Bytes> {
    let versions = case.scene.journal().latest().filter_map(|(_, deed)| match &deed.what {
        What::File { node: own_node, path: own_path, before, .. } if own_node == node && own_path == path => {
            Some(before)
        }
        _ => None,
    });
    versions.last()?.as_ref()
}

/// Whether an edit of a file has only brought back lines of its first version, and removed lines that it did not have.
pub fn restores_file(case: &Case, node: &str, path: &str, before: &[u8], after: &[u8]) -> bool {
    let Some(original) = original_file(case, node, path) else { return false };

    let [original, before, after] = [&original[..], before, after].map(|text| {
        let mut lines: Vec<&[u8]> = text.split(|byte| *byte == b'\n').collect();
        lines.sort_unstable();
        lines
    });
    let has = |lines: &[&[u8]], line: &[u8]| lines.binary_search(&line).is_ok();

    let mut changed = before.iter().chain(&after).filter(|line| has(&before, line) != has(&after, line)).peekable();
    changed.peek().is_some() && changed.all(|line| has(&after, line) == has(&original, line))
}

/// A change of a file that is still in effect, with its deed in the journal.
#[derive(Clone)]
pub struct Suspect<'a> {
    pub index: usize,
    pub deed: &'a Deed,
    pub path: &'a str,
    pub edit: FileEdit,
    /// See [`corrects_file`].
    pub is_correction: bool,
}

/// The name and the value of the flag or setting in a line.
fn setting(line: &str) -> (&str, &str) {
    let line = line.trim_start_matches([' ', '-']);
    let (name, value) = line.split_once(['=', ':']).unwrap_or((line, ""));
    (name.trim(), value.trim())
}

/// Whether an edit has only touched settings that earlier edits had changed. Its values can be right or wrong.
pub fn corrects_file(case: &Case, node: &str, path: &str, before: &[u8], edit: &FileEdit) -> bool {
    let FileEdit::Lines { added, removed } = edit else { return false };
    let Some(original) = original_file(case, node, path) else { return false };
    let original = String::from_utf8_lossy(original);
    let before = String::from_utf8_lossy(before);

    let original_settings: Vec<_> = original.lines().map(setting).collect();
    let earlier_settings: Vec<_> = before.lines().map(setting).collect();
    let was_changed = |name: &str| {
        let is_named = |setting: &&(&str, &str)| setting.0 == name;
        original_settings.iter().filter(is_named).ne(earlier_settings.iter().filter(is_named))
    };
    added.iter().chain(removed).all(|line| was_changed(setting(line).0))
}

/// Whether an error contains the name or the value of a setting in these lines.
fn mentions(error: &str, lines: &[String]) -> bool {
    let mut parts = lines.iter().map(|line| setting(line)).flat_map(|(name, value)| {
        // Errors name an address without its scheme.
        [name, value.split_once("://").map_or(value, |(_, address)| address)]
    });
    parts.any(|part| part.len() > 2 && error.contains(part))
}

/// Drops the corrections that an error does not mention, and the faults that they have replaced. Another fault has to
/// remain: one that the error mentions, or one of the setup.
pub fn clear_corrections(suspects: &mut Vec<Suspect<'_>>, error: &str) {
    let mut corrected = Vec::new();
    let mut remaining = Vec::new();
    let mut has_other_fault = false;

    // The latest edit comes first.
    for mut suspect in suspects.iter().cloned() {
        let path = suspect.path;
        if let FileEdit::Lines { added, removed } = &mut suspect.edit {
            if suspect.is_correction && !mentions(error, added) {
                corrected.extend(added.iter().map(|line| (path, setting(line).0.to_owned())));
                continue;
            }

            removed.retain(|line| !corrected.contains(&(path, setting(line).0.to_owned())));
            if added.is_empty() && removed.is_empty() {
                continue;
            }
            has_other_fault |= mentions(error, added) || mentions(error, removed);
        }

        has_other_fault |= suspect.deed.by == By::Setup || error.contains(path);
        remaining.push(suspect);
    }

    if has_other_fault {
        *suspects = remaining;
    }
}

#[cfg(test)]
mod tests {
    use super::restores;
    use json::json;

    #[test]
    fn taking_back_one_of_two_faults_is_a_repair_but_a_new_value_is_not() {
        let original = json!({"ports": [{"port": 80}], "app": "web"});
        let broken = json!({"ports": [{"port": 81}], "app": "wbe"});

        assert!(restores(&original, &broken, &json!({"ports": [{"port": 80}], "app": "wbe"})));
        assert!(!restores(&original, &broken, &json!({"ports": [{"port": 82}], "app": "web"})));
        assert!(!restores(&original, &broken, &json!({"ports": [{"port": 80}]})));
    }
}
