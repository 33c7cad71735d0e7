//! The last step of a chain: the command, button or setup that made a change, according to the journal.

use crate::case::Case;
use crate::debrief::has_word;
use crate::journal::{By, Deed, What};
use crate::objects::parse;
use crate::words::{clock, kubectl, listed, noun, on_node, plain, short, title, within, yaml};
use etcd::Bytes;
use json::Value;
use kube_api::Object;
use protocol::Fault;

/// The most characters of a command, and of a value or a line of a file.
const COMMAND_MAX: usize = 120;
const VALUE_MAX: usize = 100;
/// The most changes of files that a chain names.
const FILES_MAX: usize = 3;

impl Case<'_> {
    /// Says who did something: `predicate` is in the past tense, such as "stopped etcd-1".
    pub(crate) fn attribute(&mut self, (index, deed): (usize, &Deed), predicate: &str, shown: Option<&str>) {
        if !self.enter(format!("deed {index} {predicate}")) {
            return self.say("This has the same origin as above.");
        }
        let (time, commands) = (clock(deed.at), self.scene.commands());
        let incident = self.scene.journal().incident.as_ref();
        let is_staging = incident.is_some_and(|staging| staging.ended.is_none());
        let command = match deed.by {
            // The time shows whether a chain has reached the latest fault.
            by if is_staging || by == By::Setup && incident.is_some() => {
                return self.add(&format!("At {time}, someone {predicate}."), shown, is_staging.then_some(deed.at));
            }
            By::Setup => return self.add(&format!("The setup of this lab {predicate}."), shown, None),
            By::Button => return self.add(&format!("At {time}, you {predicate} with a button."), shown, Some(deed.at)),
            By::Command(_) | By::Program => deed.command(&commands),
        };
        let Some(command) = command else {
            return self.add(&format!("At {time}, a script or an earlier command {predicate}."), shown, None);
        };
        let typed = short(&command.text, COMMAND_MAX);
        let text = match deed.by {
            By::Program if deed.at - command.started_at > 1_000_000 => {
                format!("At {time}, a program {predicate}, while your command `{typed}` was running.")
            }
            _ => format!("At {time}, you {predicate}, with `{typed}`."),
        };
        self.add(&text, shown, Some(command.started_at));
    }

    /// Names the write since which an object passes a test, with what it changed at a JSON pointer. Returns whether the
    /// journal has it.
    pub fn blame_since(&mut self, object: &Object, pointer: &str, test: &dyn Fn(&Object) -> bool) -> bool {
        self.blame_write(object, pointer, test, true)
    }

    /// Like [`Case::blame_since`], but says nothing if the object has passed the test from its creation.
    pub fn blame_edit(&mut self, object: &Object, pointer: &str, test: &dyn Fn(&Object) -> bool) -> bool {
        self.blame_write(object, pointer, test, false)
    }

    /// Names the latest edit of a field in the template of a pod's workload. Returns whether there is one.
    pub fn blame_template(&mut self, pod: &Object, pointer: &str) -> bool {
        let (workload, pointer) = (self.workload(pod), format!("/spec/template{pointer}"));
        self.blame_edit(&workload, &pointer, &|version| at(version, &pointer) == at(&workload, &pointer))
    }

    /// Names the edit that has put a word, such as an address, into the ConfigMaps or the template of a pod. Returns
    /// whether there is one.
    pub fn blame_mention(&mut self, pod: &Object, word: &str) -> bool {
        let spec = pod["spec"].to_string();
        let maps = self.select("ConfigMap", pod.namespace(), &|map| spec.contains(&format!("\"{}\"", map.name())));
        let mut sources =
            maps.into_iter().map(|map| (map, "/data")).chain([(self.workload(pod), "/spec/template/spec")]);
        sources.any(|(source, pointer)| {
            let has_it = |version: &Object| has_word(&at(version, pointer).to_string(), word);
            has_it(&source) && self.blame_edit(&source, pointer, &has_it)
        })
    }

    /// Names the edit or the deletion with which the last object of a kind has stopped passing a test. Returns whether
    /// there is one.
    pub fn blame_loss(&mut self, kind: &str, pointers: &[&str], test: &dyn Fn(&Object) -> bool) -> bool {
        let lost = self.scene.journal().latest().find_map(|(_, deed)| {
            let What::Object { before: Some(before), .. } = &deed.what else { return None };
            parse(before).filter(|old| old.kind() == kind && test(old))
        });
        let Some(old) = lost else { return false };
        let Some(new) = self.get(kind, old.namespace(), old.name()).filter(|new| new.uid() == old.uid()) else {
            return self.blame_deletion(kind, old.namespace(), old.name());
        };
        let pointer = pointers.iter().find(|pointer| at(&old, pointer) != at(&new, pointer));
        pointer.is_some_and(|pointer| self.blame_edit(&new, pointer, &|version| !test(version)))
    }

    fn blame_write(
        &mut self,
        object: &Object,
        pointer: &str,
        test: &dyn Fn(&Object) -> bool,
        or_creation: bool,
    ) -> bool {
        let key = self.key(object.kind(), object.namespace(), object.name());
        for (index, deed) in self.scene.journal().latest() {
            let What::Object { key: written, before, after: Some(after) } = &deed.what else { continue };
            let Some(after) = (*written == key).then(|| parse(after)).flatten() else { continue };
            let before = before.as_ref().and_then(|before| parse(before));
            if after.uid() != object.uid() || !test(&after) || before.as_ref().is_some_and(test) {
                continue;
            }
            let predicate = match &before {
                None if !or_creation => return false,
                None => format!("created {}", title(object)),
                Some(before) if !before.is_terminating() && after.is_terminating() => {
                    format!("deleted {}", title(object))
                }
                Some(before) => change(pointer, at(before, pointer), at(&after, pointer), &title(object)),
            };
            let is_rollout = before.is_some() && pointer.starts_with("/spec/template") && object.kind() == "Deployment";
            let shown = if is_rollout { kubectl("rollout history", object) } else { yaml(object) };
            self.attribute((index, deed), &predicate, Some(&shown));
            return true;
        }
        false
    }

    /// Names the write that gave a field of an object its value, or says that it is not known.
    pub fn blame(&mut self, object: &Object, pointer: &str) {
        if !self.blame_since(object, pointer, &|version| at(version, pointer) == at(object, pointer)) {
            self.say(&format!("Kubarium has no record of a command that set this in {}.", title(object)));
        }
    }

    /// Like [`Case::blame`] for a field of a pod, which usually comes from the template of its workload.
    pub fn blame_pod(&mut self, pod: &Object, pointer: &str) {
        let owners = self.owners(pod);
        let (Some(owner), Some(workload)) = (owners.first(), owners.last()) else { return self.blame(pod, pointer) };
        if self.blame_since(pod, pointer, &|version| at(version, pointer) == at(pod, pointer)) {
            return;
        }
        let wanted = at(owner, &format!("/spec/template{pointer}"));
        let job = if workload.kind() == "CronJob" { "/spec/jobTemplate" } else { "" };
        let pointer = format!("{job}/spec/template{pointer}");
        if !self.blame_since(workload, &pointer, &|version| at(version, &pointer) == wanted) {
            self.say(&format!("Kubarium has no record of a command that set this in {}.", title(workload)));
        }
    }

    /// Names the deletion of an object that is gone. Returns whether the journal has it.
    pub fn blame_deletion(&mut self, kind: &str, namespace: &str, name: &str) -> bool {
        let key = self.key(kind, namespace, name);
        let is_deletion = |(_, deed): &(usize, &Deed)| {
            let What::Object { key: written, before: Some(before), after } = &deed.what else { return false };
            let is_going = |version: &Bytes| parse(version).is_some_and(|object| object.is_terminating());
            *written == key && !is_going(before) && after.as_ref().is_none_or(is_going)
        };
        let Some(deed) = self.scene.journal().latest().find(is_deletion) else { return false };
        let shown = self.resource(kind).map(|resource| format!("kubectl get {}{}", resource.plural, within(namespace)));
        self.attribute(deed, &format!("deleted the {} {name}", noun(kind)), shown.as_deref());
        true
    }

    /// Names the deletion after which a ReplicaSet has created a pod. Returns whether the journal has one.
    pub fn blame_replacement(&mut self, pod: &Object, owner: &Object) -> bool {
        let created = self.time(pod.text("/metadata/creationTimestamp")).filter(|_| owner.kind() == "ReplicaSet");
        let found = self.scene.journal().latest().find_map(|(index, deed)| {
            let What::Object { before: Some(before), after, .. } = &deed.what else { return None };
            // A timestamp has whole seconds.
            let gone = (created?.abs_diff(deed.at) <= 1_000_000).then(|| parse(before))??;
            let is_deleted = after.as_ref().is_none_or(|after| parse(after).is_some_and(|it| it.is_terminating()));
            (is_deleted && gone.controller()?["uid"] == owner.uid()).then_some(((index, deed), gone))
        });
        let Some((deed, gone)) = found else { return false };
        let sentence =
            "A ReplicaSet keeps comparing its pods with spec.replicas. It was one short, so it created this pod.";
        self.show(sentence, &crate::words::describe(owner));
        self.attribute(deed, &format!("deleted {}", title(&gone)), None);
        true
    }

    /// Names the latest of these faults of a process, unless the process was restarted after it.
    pub fn blame_fault(&mut self, process: &str, title: &str, faults: &[Fault]) -> bool {
        let ends = |fault: &Fault| *fault == Fault::Restart && faults.contains(&Fault::Stop);
        let latest = self.scene.journal().latest().find_map(|(index, deed)| match &deed.what {
            What::Fault { process: of, fault } if of == process && (faults.contains(fault) || ends(fault)) => {
                Some(((index, deed), *fault))
            }
            _ => None,
        });
        let Some((deed, fault)) = latest else { return false };
        let predicate = match fault {
            Fault::Kill => format!("killed {title}"),
            Fault::Stop => format!("stopped {title}"),
            Fault::Pause => format!("paused {title}"),
            Fault::SlowDisk => format!("slowed down the disk of {title}"),
            Fault::StopClock => format!("stopped the clock of {title}"),
            Fault::CutOff | Fault::CutIncoming | Fault::CutOutgoing => format!("cut {title} off from the network"),
            _ => return false,
        };
        self.attribute(deed, &predicate, None);
        true
    }

    /// Names the loss of a member's data directory.
    pub fn blame_wipe(&mut self, member: &str, data_dir: &str) {
        let is_it = |(_, deed): &(usize, &Deed)| matches!(&deed.what, What::Wipe { member: of } if of == member);
        if let Some(deed) = self.scene.journal().latest().find(is_it) {
            self.attribute(deed, &format!("removed the data directory of {member}"), Some(&format!("ls {data_dir}")));
        }
    }

    /// Names the changes in these files of a node that are still in effect. Returns whether there are any.
    pub fn blame_files(&mut self, node: &str, matters: &dyn Fn(&str) -> bool) -> bool {
        let (journal, mut named) = (self.scene.journal(), 0);
        for (index, deed) in journal.latest() {
            let What::File { node: of, path, before, after } = &deed.what else { continue };
            if of != node || !matters(path) || named == FILES_MAX {
                continue;
            }
            let now = journal.file(node, path);
            // A file that was moved away and back has only changed if it was edited in between.
            let earlier = journal.latest().skip_while(|(other, _)| *other != index).skip(1).find_map(|(_, deed)| {
                match &deed.what {
                    What::File { node: of, path: same, before, .. } if of == node && same == path => before.as_ref(),
                    _ => None,
                }
            });
            let before = before.as_ref().or(earlier);
            if before == after.as_ref() {
                continue;
            }
            let (predicate, shown) = match (before, after, now) {
                (_, None, None) => (format!("removed {path}"), "ls"),
                (None, Some(_), Some(_)) => (format!("created {path}"), "cat"),
                (Some(before), Some(after), Some(now)) => match edit(path, [before, after, now]) {
                    Some(predicate) => (predicate, "cat"),
                    None => continue,
                },
                _ => continue,
            };
            let target = if shown == "ls" { path.rsplit_once('/').map_or("/", |(folder, _)| folder) } else { path };
            let shown = on_node(node, &format!("{shown} {target}"));
            self.attribute((index, deed), &format!("{predicate} on {node}"), Some(&shown));
            named += 1;
        }
        named > 0
    }
}

pub(crate) fn at<'a>(object: &'a Value, pointer: &str) -> &'a Value {
    object.pointer(pointer).unwrap_or(&Value::Null)
}

/// Describes the smallest part of a field that contains all differences between two of its values.
pub(crate) fn change(pointer: &str, before: &Value, after: &Value, title: &str) -> String {
    let parts: Vec<String> = match (before, after) {
        (Value::Object(one), Value::Object(other)) => {
            let names = one.keys().chain(other.keys().filter(|name| !one.contains_key(name)));
            names.map(|name| name.replace('~', "~0").replace('/', "~1")).collect()
        }
        (Value::Array(one), Value::Array(other)) if one.len() == other.len() => {
            (0..one.len()).map(|index| index.to_string()).collect()
        }
        _ => Vec::new(),
    };
    let mut differing = parts.iter().map(|part| format!("/{part}")).filter(|part| at(before, part) != at(after, part));
    if let (Some(part), None) = (differing.next(), differing.next()) {
        return change(&format!("{pointer}{part}"), at(before, &part), at(after, &part), title);
    }
    let step = |part: &str| match part.parse::<usize>() {
        Ok(index) => format!("[{index}]"),
        Err(_) => format!(".{}", part.replace("~1", "/").replace("~0", "~")),
    };
    let field: String = pointer.split('/').skip(1).map(step).collect();
    let field = field.trim_start_matches('.');
    let shown = |value: &Value| {
        Some(if *value == "" { value.to_string() } else { plain(value) })
            .filter(|text| text.len() <= VALUE_MAX && !text.contains('\n'))
    };
    match (shown(before), shown(after)) {
        _ if after.is_null() => format!("removed {field} from {title}"),
        (Some(old), Some(new)) if !before.is_null() => format!("changed {field} of {title} from {old} to {new}"),
        (_, Some(new)) => format!("set {field} of {title} to {new}"),
        _ if before.is_null() => format!("added {field} to {title}"),
        _ => format!("changed {field} of {title}"),
    }
}

/// Describes the lines that an edit has changed; `None` if later edits have undone all of them.
fn edit(path: &str, versions: [&Bytes; 3]) -> Option<String> {
    let texts = versions.map(|version| String::from_utf8_lossy(version));
    let [before, after, now] =
        [0, 1, 2].map(|index| texts[index].lines().map(str::trim).collect::<sorted::SortedSet<_>>());
    let shown = |line: &&str| format!("`{}`", short(line.trim_start_matches("- "), VALUE_MAX));
    let added: Vec<String> = after.difference(&before).filter(|line| now.contains(*line)).map(shown).collect();
    let removed: Vec<String> = before.difference(&after).filter(|line| !now.contains(*line)).map(shown).collect();
    Some(match (removed.is_empty(), added.is_empty()) {
        // Only the indentation or the order differs.
        (true, true) if before == after && versions[1] == versions[2] => format!("rearranged {path}"),
        (true, true) => return None,
        _ if path.contains("/pki/") => format!("replaced {path}"),
        (true, false) => format!("added {} to {path}", listed(&added)),
        (false, true) => format!("removed {} from {path}", listed(&removed)),
        (false, false) => format!("replaced {} with {} in {path}", listed(&removed), listed(&added)),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    #[test]
    fn a_change_is_described_by_its_smallest_part() {
        let pod = |image: &str| json!({"containers": [{"name": "web", "image": image}]});
        let described = change("/spec", &pod("nginx:1"), &pod("nginx:2"), "it");
        assert_eq!(described, "changed spec.containers[0].image of it from nginx:1 to nginx:2");
        assert_eq!(change("/labels", &json!({"a/b": "c"}), &json!({}), "it"), "removed labels.a/b from it");
    }

    #[test]
    fn an_edit_that_was_undone_is_not_named() {
        let [good, bad] = ["a\n- b=1\n", "a\n- b=2\n"].map(Bytes::from);
        assert_eq!(edit("/f", [&good, &bad, &bad]).as_deref(), Some("replaced `b=1` with `b=2` in /f"));
        assert_eq!(edit("/f", [&good, &bad, &good]), None);
    }
}
