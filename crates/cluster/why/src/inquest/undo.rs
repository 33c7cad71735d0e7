//! Takes changes of the journal back, and keeps the later ones.

use super::experiment::Intervention;
use crate::actions::{Action, FileEdit, child};
use crate::blame::{Blamed, Evidence};
use crate::case::Case;
use crate::journal::What;
use crate::objects::{Named, parse};
use crate::processes::Role;
use crate::{control_plane, nodes, workloads};
use etcd::Bytes;
use json::Value;
use kube_api::Object;
use machine_api::MANIFESTS;
use machine_api::node::{ActiveState, Request, Response, Service};
use protocol::{Fault, Power};
use sorted::SortedMap;
use std::rc::Rc;

/// The parts of the metadata that you set yourself.
const OWN_METADATA: [&str; 4] = ["labels", "annotations", "finalizers", "ownerReferences"];

/// How to take changes back.
#[derive(Clone, Default)]
pub struct Undo {
    pub reverts: Vec<Intervention>,
    /// The restarts of processes that only read their files at their start.
    pub restarts: Vec<Intervention>,
    pub renewals: Vec<Renewal>,
}

/// Pods that have to be replaced, because they keep what they have started with.
#[derive(Clone)]
pub enum Renewal {
    /// Those of a workload. Otherwise, old pods would hide a fault that only new ones have.
    Of(Object),
    /// Those that name a ConfigMap, a Secret or a ServiceAccount.
    Using(Object),
}

impl Undo {
    pub fn has_restarts(&self) -> bool {
        !self.restarts.is_empty() || !self.renewals.is_empty()
    }

    pub fn only_restarts(&self) -> Self {
        Self { reverts: Vec::new(), ..self.clone() }
    }
}

impl Renewal {
    pub fn covers(&self, case: &Case, pod: &Object) -> bool {
        let (Self::Of(object) | Self::Using(object)) = self;
        pod.namespace() == object.namespace()
            && match self {
                Self::Of(workload) => case.workload(pod).uid() == workload.uid(),
                Self::Using(source) => pod["spec"].to_string().contains(&format!("\"{}\"", source.name())),
            }
    }
}

/// The objects by key and the files by node and path, as they would be after the undoing so far.
#[derive(Default)]
struct Outcome {
    objects: SortedMap<String, Option<Object>>,
    files: SortedMap<(String, String), Option<Bytes>>,
}

/// Undoes the changes at these positions, the latest first. `None` if one is no longer in effect, or cannot be undone.
pub fn of(case: &Case, positions: &[usize]) -> Option<Undo> {
    let journal = case.scene.journal();
    let mut undo = Undo::default();
    let mut outcome = Outcome::default();

    for position in positions {
        let before = journal.version_before(*position);
        match &journal.deed(*position)?.what {
            What::Object { key, after, .. } => {
                let now = outcome.objects.remove(key).unwrap_or_else(|| case.at_key(key));
                let earlier = object(&mut undo, key, [before, after.as_ref()], now)?;
                outcome.objects.insert(key.clone(), earlier);
            }
            What::File { node, path, after, .. } => {
                let place = (node.clone(), path.clone());
                let now = outcome.files.remove(&place).unwrap_or_else(|| journal.file(node, path).cloned());
                outcome.files.insert(place, file([before, after.as_ref(), now.as_ref()])?);
            }
            What::Fault { process, fault } => undo.reverts.push(lift(case, process, *fault)?),
            What::Cut(link) => {
                let standing = case.scene.cut_links().into_iter().find(|cut| cut.joins(&link.one, &link.other));
                undo.reverts.push(Intervention::Repair(standing?));
            }
            What::Wipe { .. } | What::Change { .. } => return None,
        }
    }

    for (key, object) in outcome.objects {
        let value = object.map(|object| kube_api::stored::write(&key, &object).into());
        undo.reverts.push(Intervention::Store { key, value });
    }
    for ((node, path), content) in outcome.files {
        undo.restarts.extend(readers(case, &node, &path));
        undo.reverts.push(Intervention::File { node, path, content });
    }
    Some(undo)
}

/// An object without a change, which may mean that it does not exist. `None` if the change cannot be undone.
fn object(undo: &mut Undo, key: &str, versions: [Option<&Bytes>; 2], now: Option<Object>) -> Option<Option<Object>> {
    let [before, after] = versions.map(|version| version.map(|stored| parse(stored)));
    let (before, after) = (before.map_or(Some(None), |it| it.map(Some))?, after.map_or(Some(None), |it| it.map(Some))?);
    let [after, now] = [after, now].map(|version| version.filter(|object| !object.is_terminating()));

    let earlier = match (before, after, now) {
        // The content of a namespace does not come and go with its key.
        (None, Some(one), _) | (Some(one), None, _) if one.kind() == "Namespace" => return None,
        (None, Some(created), Some(now)) if created.uid() == now.uid() => return Some(None),
        (Some(deleted), None, None) if deleted.controller().is_none() && !deleted.is_terminating() => deleted,
        (Some(before), Some(after), Some(now)) if after.uid() == now.uid() && before.uid() != now.uid() => {
            undo.reverts.push(Intervention::Store { key: key.into(), value: None });
            before
        }
        (Some(before), Some(after), Some(now)) if after.uid() == now.uid() => {
            let earlier = Some(without_edit(&before, &after, &now)).filter(|earlier| *earlier != now)?;
            if workloads::KINDS.contains(&now.kind()) && earlier["spec"]["template"] != now["spec"]["template"] {
                undo.renewals.push(Renewal::Of(now));
            }
            earlier
        }
        _ => return None,
    };

    if matches!(earlier.kind(), "ConfigMap" | "Secret" | "ServiceAccount") {
        undo.renewals.push(Renewal::Using(earlier.clone()));
    }
    Some(Some(earlier))
}

/// The JSON pointers of the parts that differ between two versions, except for those that components maintain.
fn edited_parts(before: &Object, after: &Object) -> Vec<String> {
    let names = [before, after].into_iter().filter_map(|version| version.as_object()).flat_map(|fields| fields.keys());
    let own = names.map(|name| name.as_str()).filter(|name| !matches!(*name, "metadata" | "status"));

    let parts = own.map(|name| child("", name)).chain(OWN_METADATA.map(|name| child("/metadata", name)));
    parts.filter(|part| before.at(part) != after.at(part)).collect()
}

fn without_edit(before: &Object, after: &Object, now: &Object) -> Object {
    now.edit(|object| {
        for part in edited_parts(before, after) {
            let Some((parent, name)) = part.rsplit_once('/') else { continue };
            let Some(fields) = object.pointer_mut(parent).and_then(Value::as_object_mut) else { continue };

            match reverted(before.at(&part), after.at(&part), now.at(&part)) {
                Value::Null => fields.remove(name),
                value => fields.insert(name, value),
            };
        }

        // Controllers only act on a new generation.
        if let Some(generation) = now.number("/metadata/generation").filter(|_| object["spec"] != now["spec"]) {
            object["metadata"]["generation"] = (generation + 1).into();
        }
    })
}

/// A value without the difference between two earlier versions. What was changed again since then stays.
fn reverted(before: &Value, after: &Value, now: &Value) -> Value {
    if before == after {
        return now.clone();
    }
    if now == after {
        return before.clone();
    }

    match now {
        Value::Object(fields) => {
            let mut fields = fields.clone();
            for name in [before, after].into_iter().filter_map(Value::as_object).flat_map(|fields| fields.keys()) {
                match reverted(&before[name.as_str()], &after[name.as_str()], &now[name.as_str()]) {
                    Value::Null => fields.remove(name),
                    value => fields.insert(name, value),
                };
            }
            Value::Object(fields)
        }
        Value::Array(_) => {
            let [before, after, now] = [before, after, now].map(Value::items);
            if before.len() == after.len() && after.len() <= now.len() {
                let shared = (0..after.len()).map(|index| reverted(&before[index], &after[index], &now[index]));
                return shared.chain(now[after.len()..].iter().cloned()).collect();
            }

            let kept = now.iter().filter(|item| before.contains(item) || !after.contains(item));
            let removed = before.iter().filter(|item| !after.contains(item) && !now.contains(item));
            kept.chain(removed).cloned().collect()
        }
        _ => now.clone(),
    }
}

/// A file without a change, given its versions before it, after it, and now. `None` if the change cannot be undone.
fn file([before, after, now]: [Option<&Bytes>; 3]) -> Option<Option<Bytes>> {
    let earlier = match (before, after, now) {
        _ if now == after => before.cloned(),
        (None, Some(_), Some(_)) => None,
        (Some(before), Some(after), Some(now)) => {
            Some(without_lines(&before.to_lossy(), &after.to_lossy(), &now.to_lossy())?.into())
        }
        _ => return None,
    };
    (earlier.as_ref() != now).then_some(earlier)
}

/// Puts the old lines back in the place of the new ones, if a text still has those.
fn without_lines(before: &str, after: &str, now: &str) -> Option<String> {
    let [before, after, mut now] = [before, after, now].map(|text| text.split_inclusive('\n').collect::<Vec<_>>());
    let start = before.iter().zip(&after).take_while(|(old, new)| old == new).count();
    let ends = before[start..].iter().rev().zip(after[start..].iter().rev());
    let end = ends.take_while(|(old, new)| old == new).count();

    // Removed lines are found by the one before them.
    let start = if start + end == after.len() { start.checked_sub(1)? } else { start };
    let (old, new) = (&before[start..before.len() - end], &after[start..after.len() - end]);

    let places = now.windows(new.len()).enumerate().filter(|(_, lines)| *lines == new);
    let place = places.map(|(place, _)| place).min_by_key(|place| place.abs_diff(start))?;
    if !now[place..].starts_with(old) || old.len() < new.len() {
        now.splice(place..place + new.len(), old.iter().copied());
    }
    Some(now.concat())
}

/// Restarts what has read a file at its start. A service that you have stopped stays so.
fn readers(case: &Case, node: &str, path: &str) -> Vec<Intervention> {
    if path.starts_with(MANIFESTS) {
        return Vec::new();
    }

    let service = if path.contains("containerd") { Service::Containerd } else { Service::Kubelet };
    let is_wanted = matches!(
        case.ask(node, &Request::Status(service)),
        Some(Response::Status(status)) if status.state != ActiveState::Inactive
    );
    let restart = is_wanted.then(|| Intervention::Restart { node: node.into(), service });

    let is_host = control_plane::hosts(case).iter().any(|host| host == node);
    let roles = control_plane::STATIC_PODS.into_iter();
    let roles = roles.filter(|role| is_host && control_plane::settings(case, *role, node).contains(path));
    let kill = |role| Intervention::Press { process: case.component(role, node).process, fault: Fault::Kill };
    roles.map(kill).chain(restart).collect()
}

/// Ends a fault of a process, if the process still has it.
fn lift(case: &Case, name: &str, fault: Fault) -> Option<Intervention> {
    // A button would start a static pod even without its kubelet.
    let lacks_kubelet = |node: &String| {
        let is_there = control_plane::STATIC_PODS.iter().any(|role| case.component(*role, node).process == name);
        is_there && !nodes::has_kubelet(case, node)
    };
    if fault == Fault::Stop && control_plane::hosts(case).iter().any(lacks_kubelet) {
        return None;
    }

    let process = case.scene.process(name)?;
    let (has_it, remedy) = match fault {
        Fault::Stop => (process.power == Power::Stopped, Fault::Restart),
        Fault::Pause => (process.power == Power::Paused, Fault::Resume),
        Fault::CutOff | Fault::CutIncoming | Fault::CutOutgoing => {
            (process.cut_incoming || process.cut_outgoing, Fault::Reconnect)
        }
        Fault::SlowDisk => (process.slow_disk, Fault::NormalDisk),
        Fault::StopClock => (process.stopped_clock, Fault::StartClock),
        _ => return None,
    };

    let machine = name.strip_prefix(Role::Machine.name()).filter(|_| fault == Fault::Stop);
    has_it.then(|| match machine {
        Some(node) => Intervention::PowerOn { node: node.trim().into() },
        None => Intervention::Press { process: name.into(), fault: remedy },
    })
}

/// The link that names the change at a position, without a rule that knows what matters in it.
pub fn describe(case: &Case, position: usize) -> Option<Blamed> {
    let journal = case.scene.journal();
    let deed = journal.deed(position)?;
    let before = journal.version_before(position);

    let (action, evidence) = match &deed.what {
        What::Object { after, .. } => {
            let [before, after] = [before, after.as_ref()].map(|version| parse(version?));
            match (before, after.filter(|object| !object.is_terminating())) {
                (None, after) => (Action::Created(after.as_ref()?.into()), after.map(Evidence::Object)),
                (Some(before), None) => {
                    let plural = case.resource(before.kind())?.plural.to_string();
                    let list = Evidence::List { plural, namespace: before.namespace().into() };
                    (Action::Deleted(Named::from(&before)), Some(list))
                }
                (Some(before), Some(after)) => (
                    Action::edit(edited_parts(&before, &after).first()?, &before, &after),
                    Some(Evidence::Object(after)),
                ),
            }
        }
        What::File { node, path, after, .. } => {
            let edit = match (before, after) {
                (_, None) => FileEdit::Removed,
                (None, _) => FileEdit::Created,
                (Some(before), Some(after)) => FileEdit::of(path, [before, after, after]).unwrap_or(FileEdit::Changed),
            };
            (Action::File { node: node.clone(), path: path.clone(), edit }, None)
        }
        What::Fault { process, fault } => (Action::Imposed(*fault, case.component_of(process)?), None),
        What::Cut(link) => (Action::Cut(link.clone()), None),
        What::Wipe { .. } | What::Change { .. } => return None,
    };
    Some(case.describe((position, deed), Rc::new(action), evidence))
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    #[test]
    fn undoing_an_edit_keeps_the_later_ones() {
        let before = json!({"image": "a", "replicas": 1, "taints": ["x"]});
        let after = json!({"image": "b", "replicas": 2, "taints": ["x", "y"], "paused": true});
        let now = json!({"image": "b", "replicas": 3, "taints": ["x", "y", "z"], "paused": true, "env": "c"});

        assert_eq!(
            reverted(&before, &after, &now),
            json!({"image": "a", "replicas": 3, "taints": ["x", "z"], "env": "c"})
        );
    }

    #[test]
    fn undoing_the_edit_of_a_line_keeps_the_other_lines() {
        let undone = |after, now| without_lines("a\nb\nc\n", after, now);

        assert_eq!(undone("a\nB\nc\n", "new\na\nB\nC\n").as_deref(), Some("new\na\nb\nC\n"));
        assert_eq!(undone("a\nc\n", "a\nC\n").as_deref(), Some("a\nb\nC\n"));
        assert_eq!(undone("a\nb\nx\nc\n", "A\nb\nx\nc\n").as_deref(), Some("A\nb\nc\n"));
        assert_eq!(undone("a\nc\n", "a\nb\nC\n").as_deref(), Some("a\nb\nC\n"));
        assert_eq!(undone("a\nB\nc\n", "a\nother\nc\n"), None);
    }
}
