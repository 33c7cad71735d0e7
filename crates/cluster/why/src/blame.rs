//! The last step of a chain: the command, button or setup that made a change, according to the journal.

use crate::actions::{Action, FileEdit, at};
use crate::case::{Case, Visit};
use crate::debrief::has_word;
use crate::fields::{controller, field};
use crate::journal::{By, Deed, What};
use crate::objects::{Named, parse};
use crate::processes::Component;
use crate::repairs::Suspect;
use crate::{CutLink, repairs, workloads};
use etcd::Bytes;
use kube_api::Object;
use kube_types::Typed;
use protocol::{CommandView, Fault};
use std::cell::Cell;
use std::rc::Rc;

/// The most changes of files that a chain names.
const FILES_MAX: usize = 3;

/// A change that a chain names.
pub struct Blamed {
    /// Its position in the journal; `None` for a change of etcd or of a unit.
    pub position: Option<usize>,
    pub at: u64,
    pub author: Author,
    pub action: Rc<Action>,
    pub evidence: Option<Evidence>,
    pub proof: Cell<Proof>,
}

/// What experiments have shown about a change.
#[derive(Clone, Copy, PartialEq)]
pub enum Proof {
    /// The chain only says who did it.
    NotSought,
    /// A rule suspects it, and no experiment has decided.
    Open,
    /// Without it, the symptom is gone.
    Alone,
    /// Without it and the other changes of its chain, the symptom is gone.
    Together,
    /// The symptom remains without it.
    Failed,
}

/// The end of a chain that names no change.
pub enum Cause {
    SameOrigin,
    NoRecord(Named),
    Unknown,
}

/// Who has done a deed.
pub enum Author {
    Incident {
        is_staging: bool,
    },
    Lab,
    Button,
    Command(CommandView),
    /// A program, while a command was running that had started earlier.
    ProgramDuring(CommandView),
    /// A script, or a command that the world no longer has.
    Forgotten,
}

/// Where the change of an object shows.
pub enum Evidence {
    Object(Object),
    Rollouts(Object),
    List { plural: String, namespace: String },
}

impl Author {
    /// Whether it is the preparation of an exercise.
    pub fn is_setup(&self) -> bool {
        matches!(self, Self::Incident { .. } | Self::Lab)
    }

    /// The time of the input behind a deed at this time.
    pub fn input(&self, at: u64) -> Option<u64> {
        match self {
            // The time shows whether a chain has reached the latest fault.
            Self::Incident { is_staging } => is_staging.then_some(at),
            Self::Button => Some(at),
            Self::Command(command) | Self::ProgramDuring(command) => Some(command.started_at),
            Self::Lab | Self::Forgotten => None,
        }
    }
}

impl<'a> Case<'a> {
    /// Ends a chain whose next cause no rule finds.
    pub fn give_up(&mut self) {
        self.add(Cause::Unknown);
    }

    /// Says who did something.
    pub(crate) fn attribute(&mut self, (index, deed): (usize, &Deed), action: Action, evidence: Option<Evidence>) {
        let action = Rc::new(action);
        if !self.enter(Visit::Deed(index, action.clone())) {
            return self.add(Cause::SameOrigin);
        }
        self.add(self.describe((index, deed), action, evidence));
    }

    /// The link that names a deed.
    pub(crate) fn describe(
        &self,
        (index, deed): (usize, &Deed),
        action: Rc<Action>,
        evidence: Option<Evidence>,
    ) -> Blamed {
        let incident = self.scene.journal().incident.as_ref();
        let is_staging = self.scene.journal().is_staging();
        let author = match (deed.by, deed.command(&self.scene.commands()).cloned()) {
            (by, _) if is_staging || by == By::Setup && incident.is_some() => Author::Incident { is_staging },
            (By::Setup, _) => Author::Lab,
            (By::Button, _) => Author::Button,
            (_, None) => Author::Forgotten,
            (By::Program, Some(command)) if deed.at - command.started_at > 1_000_000 => Author::ProgramDuring(command),
            (_, Some(command)) => Author::Command(command),
        };

        let position = deed.change().is_none().then_some(index);
        Blamed { position, at: deed.at, author, action, evidence, proof: Cell::new(Proof::NotSought) }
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
        let Some(owner) = self.owners(pod).into_iter().next() else { return false };
        let wanted = repairs::original_value(self, pod, &owner, pointer);
        let (workload, pointer) = (self.workload(pod), in_template(pointer));
        self.blame_edit(&workload, &pointer, &|version| *at(version, &pointer) == wanted)
    }

    /// Names the edit that has put a word, such as an address, into the ConfigMaps or the template of a pod. Returns
    /// whether there is one.
    pub fn blame_mention(&mut self, pod: &Object, word: &str) -> bool {
        let spec = pod.as_pod().spec().json().to_string();
        let maps = self.select("ConfigMap", pod.namespace(), &|map| spec.contains(&format!("\"{}\"", map.name())));
        let (data, template) = (field!(ConfigMap.data), field!(Deployment.spec.template.spec));
        let mut sources = maps.into_iter().map(|map| (map, data)).chain([(self.workload(pod), template)]);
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
            // Where the pointer leads to a single value, the rule has found that very value to be wrong.
            let is_broad = at(&after, pointer).is_object() || at(&after, pointer).is_array();
            let is_repair = |before| repairs::restores_object(self, &key, pointer, before, &after);
            if deed.by != By::Setup && is_broad && before.as_ref().is_some_and(is_repair) {
                continue;
            }
            let action = match &before {
                None if !or_creation => return false,
                None => Action::Created(object.into()),
                Some(before) if !before.is_terminating() && after.is_terminating() => Action::Deleted(object.into()),
                Some(before) => Action::edit(pointer, before, &after),
            };
            let is_rollout = before.is_some() && pointer.starts_with(&in_template("")) && object.kind() == "Deployment";
            let evidence = if is_rollout { Evidence::Rollouts } else { Evidence::Object };
            self.attribute((index, deed), action, Some(evidence(object.clone())));
            return true;
        }
        false
    }

    /// Names the write that gave a field of an object its value. Returns whether the journal has it.
    pub fn blame_value(&mut self, object: &Object, pointer: &str) -> bool {
        self.blame_since(object, pointer, &|version| at(version, pointer) == at(object, pointer))
    }

    /// Like [`Case::blame_value`], but says so if the write is not known.
    pub fn blame(&mut self, object: &Object, pointer: &str) {
        if !self.blame_value(object, pointer) {
            self.add(Cause::NoRecord(object.into()));
        }
    }

    /// Like [`Case::blame`] for a field of a pod, which usually comes from the template of its workload.
    pub fn blame_pod(&mut self, pod: &Object, pointer: &str) {
        let owners = self.owners(pod);
        let (Some(owner), Some(workload)) = (owners.first(), owners.last()) else { return self.blame(pod, pointer) };
        if self.blame_value(pod, pointer) {
            return;
        }
        let wanted = &repairs::original_value(self, pod, owner, pointer);
        let job = if workload.kind() == "CronJob" { field!(CronJob.spec.job_template) } else { "" };
        let pointer = format!("{job}{}", in_template(pointer));
        if !self.blame_since(workload, &pointer, &|version| at(version, &pointer) == wanted) {
            self.add(Cause::NoRecord(workload.into()));
        }
    }

    /// The deletion of an object in the journal.
    pub(crate) fn deletion(&self, kind: &str, namespace: &str, name: &str) -> Option<(usize, &'a Deed)> {
        let key = self.key(kind, namespace, name);
        let is_deletion = |(_, deed): &(usize, &Deed)| {
            let What::Object { key: written, before: Some(before), after } = &deed.what else { return false };
            let is_going = |version: &Bytes| parse(version).is_some_and(|object| object.is_terminating());
            *written == key && !is_going(before) && after.as_ref().is_none_or(is_going)
        };
        self.scene.journal().latest().find(is_deletion)
    }

    /// Names the deletion of an object that is gone. Returns whether the journal has it.
    pub fn blame_deletion(&mut self, kind: &str, namespace: &str, name: &str) -> bool {
        let Some(deed) = self.deletion(kind, namespace, name) else { return false };
        let list =
            self.resource(kind).map(|it| Evidence::List { plural: it.plural.to_string(), namespace: namespace.into() });
        self.attribute(deed, Action::Deleted(Named::new(kind, name)), list);
        true
    }

    /// Names the deletion after which a ReplicaSet has created a pod. Returns whether the journal has one.
    pub fn blame_replacement(&mut self, pod: &Object, owner: &Object) -> bool {
        let created = self.time(pod.object_meta().creation_timestamp()).filter(|_| owner.kind() == "ReplicaSet");
        let found = self.scene.journal().latest().find_map(|(index, deed)| {
            let What::Object { before: Some(before), after, .. } = &deed.what else { return None };
            // A timestamp has whole seconds.
            let gone = (created?.abs_diff(deed.at) <= 1_000_000).then(|| parse(before))??;
            let is_deleted = after.as_ref().is_none_or(|after| parse(after).is_some_and(|it| it.is_terminating()));
            (is_deleted && controller(&gone)?.uid() == owner.uid()).then_some(((index, deed), gone))
        });
        let Some((deed, gone)) = found else { return false };
        self.about(owner, workloads::Cause::ReplacedPod);
        self.attribute(deed, Action::Deleted(Named::from(&gone)), None);
        true
    }

    /// Names the latest of these faults of a process, unless the process was restarted after it.
    pub fn blame_fault(&mut self, component: &Component, faults: &[Fault]) -> bool {
        let ends = |fault: &Fault| *fault == Fault::Restart && faults.contains(&Fault::Stop);
        let latest = self.scene.journal().latest().find_map(|(index, deed)| match &deed.what {
            What::Fault { process, fault }
                if *process == component.process && (faults.contains(fault) || ends(fault)) =>
            {
                Some(((index, deed), *fault))
            }
            _ => None,
        });
        let Some((deed, fault)) = latest.filter(|(_, fault)| !ends(fault)) else { return false };
        self.attribute(deed, Action::Imposed(fault, component.clone()), None);
        true
    }

    /// Names the press that has cut a link.
    pub fn blame_cut(&mut self, link: &CutLink) {
        let is_it =
            |(_, deed): &(usize, &Deed)| matches!(&deed.what, What::Cut(cut) if cut.joins(&link.one, &link.other));
        if let Some(deed) = self.scene.journal().latest().find(is_it) {
            self.attribute(deed, Action::Cut(link.clone()), None);
        }
    }

    /// Names the loss of a member's data directory.
    pub fn blame_wipe(&mut self, member: &str, data_dir: &str) {
        let is_it = |(_, deed): &(usize, &Deed)| matches!(&deed.what, What::Wipe { member: of } if of == member);
        if let Some(deed) = self.scene.journal().latest().find(is_it) {
            self.attribute(deed, Action::Wiped { member: member.into(), data_dir: data_dir.into() }, None);
        }
    }

    /// Names the changes in these files of a node that are still in effect. Returns whether there are any.
    pub fn blame_files(&mut self, node: &str, matters: &dyn Fn(&str) -> bool) -> bool {
        self.blame_files_for(node, "", matters)
    }

    /// Like [`Case::blame_files`], for a program that has logged an error.
    pub fn blame_files_for(&mut self, node: &str, error: &str, matters: &dyn Fn(&str) -> bool) -> bool {
        let node = &self.machine(node);
        let journal = self.scene.journal();
        let mut suspects = Vec::new();
        for (index, deed) in journal.latest() {
            let What::File { node: of, path, after, .. } = &deed.what else { continue };
            if of != node || !matters(path) {
                continue;
            }
            let now = journal.file(node, path);
            let before = journal.version_before(index);
            if before == after.as_ref() {
                continue;
            }
            let edit = match (before, after, now) {
                (_, None, now) if now.is_none() || journal.is_lost(index) => Some(FileEdit::Removed),
                (None, Some(_), Some(_)) => Some(FileEdit::Created),
                (Some(before), Some(after), _) if repairs::restores_file(self, node, path, before, after) => None,
                (Some(before), Some(after), Some(now)) => FileEdit::of(path, [before, after, now]),
                _ => None,
            };
            let Some(edit) = edit else { continue };
            let is_correction = deed.by != By::Setup
                && before.is_some_and(|before| repairs::corrects_file(self, node, path, before, &edit));
            suspects.push(Suspect { index, deed, path, edit, is_correction });
        }

        repairs::clear_corrections(&mut suspects, error);
        let has_suspects = !suspects.is_empty();
        for Suspect { index, deed, path, edit, .. } in suspects.into_iter().take(FILES_MAX) {
            self.attribute((index, deed), Action::File { node: node.into(), path: path.into(), edit }, None);
        }
        has_suspects
    }
}

/// Where a workload has a field of its pods.
pub fn in_template(pointer: &str) -> String {
    [field!(Deployment.spec.template), pointer].concat()
}
