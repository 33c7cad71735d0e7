//! Tells repairs from causes. A symptom can outlast its repair, which is then the latest change in the journal.

use crate::actions::at;
use crate::blame::in_template;
use crate::case::Case;
use crate::journal::{By, What};
use crate::objects::parse;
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

/// Whether an edit of a file has only brought back lines of its first version, and removed lines that it did not have.
pub fn restores_file(case: &Case, node: &str, path: &str, before: &[u8], after: &[u8]) -> bool {
    let versions = case.scene.journal().latest().filter_map(|(_, deed)| match &deed.what {
        What::File { node: own_node, path: own_path, before, .. } if own_node == node && own_path == path => {
            Some(before)
        }
        _ => None,
    });
    let Some(Some(original)) = versions.last() else { return false };

    let [original, before, after] = [&original[..], before, after].map(|text| {
        let mut lines: Vec<&[u8]> = text.split(|byte| *byte == b'\n').collect();
        lines.sort_unstable();
        lines
    });
    let has = |lines: &[&[u8]], line: &[u8]| lines.binary_search(&line).is_ok();

    let mut changed = before.iter().chain(&after).filter(|line| has(&before, line) != has(&after, line)).peekable();
    changed.peek().is_some() && changed.all(|line| has(&after, line) == has(&original, line))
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
