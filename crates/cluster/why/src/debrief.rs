//! The debrief of a lab: the requests that failed and the changes that you made, according to the journal.

use crate::Scene;
use crate::actions::{Action, FileEdit, at, child};
use crate::journal::{By, Deed, What};
use crate::objects::parse;
use crate::wording::debrief as wording;
use calendar::micros::SECOND;
use etcd::Bytes;
use json::Value;
use kube_api::Object;
use protocol::{CommandView, Debrief};

/// The most outages that are told apart. Later failures are only counted.
const OUTAGES_MAX: usize = 8;
/// Failures belong to one outage if at most this many microseconds are between them.
const OUTAGE_GAP: u64 = 5 * SECOND;

/// The requests of a lab's visitors.
#[derive(Clone, Debug, Default)]
pub struct Tally {
    pub sent: u64,
    pub failed: u64,
    outages: Vec<Outage>,
}

/// Requests that have failed close together.
#[derive(Clone, Debug)]
pub struct Outage {
    pub from: u64,
    pub until: u64,
    pub failed: u64,
    /// Why its first request failed.
    pub reason: String,
}

impl Tally {
    /// Counts a request that was sent at this time, after all earlier ones.
    pub fn add(&mut self, at: u64, outcome: Result<(), String>) {
        self.sent += 1;
        let Err(reason) = outcome else { return };
        self.failed += 1;
        if let Some(last) = self.outages.last_mut().filter(|last| at <= last.until + OUTAGE_GAP) {
            (last.until, last.failed) = (at, last.failed + 1);
        } else if self.outages.len() < OUTAGES_MAX {
            self.outages.push(Outage { from: at, until: at, failed: 1, reason });
        }
    }
}

/// The deeds of one command, or one press of a button.
pub struct Act<'a> {
    pub command: Option<&'a CommandView>,
    effects: Vec<Effect<'a>>,
}

/// Why an act was probably not needed.
pub enum Needless {
    Unrelated,
    Undone,
}

/// A deed that made a difference.
struct Effect<'a> {
    deed: &'a Deed,
    actions: Vec<Action>,
    /// The object before and after, if the deed is about one and it existed.
    versions: [Option<Object>; 2],
}

/// Gives the account of a lab. `traffic` has the name of the Service that its visitors use, and `lab` is the text of its
/// task and solution.
pub fn debrief(scene: &dyn Scene, traffic: Option<(&str, &Tally)>, lab: &str) -> Debrief {
    let commands = scene.commands();
    let acts = acts(scene, &commands);
    let mut debrief = Debrief::default();
    if let Some((service, tally)) = traffic {
        debrief.traffic = wording::traffic(service, tally);
        debrief.outages =
            tally.outages.iter().map(|outage| wording::outage(outage, last_before(outage, &acts))).collect();
    }
    let lab = lab.to_lowercase();
    for (index, act) in acts.iter().enumerate() {
        // Other programs, such as kubeadm, choose themselves what they change.
        let is_aimed = act.command.is_some_and(|command| command.text.split_whitespace().any(is_kubectl));
        let needless = if !is_aimed {
            None
        } else if act.effects.iter().all(|effect| !effect.is_named_in(&lab)) {
            Some(Needless::Unrelated)
        } else if act.effects.iter().all(|effect| effect.is_undone_by(&acts[index + 1..])) {
            // Some tasks need a temporary change, such as a cordon.
            let verb = act.command.and_then(|command| verb(&command.text));
            (!verb.is_some_and(|verb| has_word(&lab, verb))).then_some(Needless::Undone)
        } else {
            None
        };
        let list = if needless.is_some() { &mut debrief.needless } else { &mut debrief.changes };
        list.push(wording::act(act, needless));
    }
    debrief
}

fn last_before<'a>(outage: &Outage, acts: &'a [Act<'a>]) -> Option<&'a Act<'a>> {
    // A command's deed is noted with its response, and one command can go on for a long time.
    let last_deed = |act: &&Act| act.effects.iter().map(|it| it.deed.at).filter(|at| *at <= outage.from).max();
    acts.iter().filter(|act| last_deed(act).is_some()).max_by_key(last_deed)
}

/// Groups the learner's deeds by command.
fn acts<'a>(scene: &'a dyn Scene, commands: &'a [CommandView]) -> Vec<Act<'a>> {
    let mut deeds: Vec<&Deed> = scene.journal().latest().map(|(_, deed)| deed).collect();
    deeds.reverse();
    let mut acts: Vec<Act> = Vec::new();
    for deed in deeds {
        let command = deed.command(commands);
        // A node's own programs also write files.
        if deed.by == By::Setup || deed.by == By::Program && command.is_none() {
            continue;
        }
        let effect = Effect::of(deed);
        if effect.actions.is_empty() {
            continue;
        }
        let is_same = |act: &&mut Act| act.command.zip(command).is_some_and(|(one, other)| one.id == other.id);
        match acts.iter_mut().find(is_same) {
            Some(act) => act.effects.push(effect),
            None => acts.push(Act { command, effects: vec![effect] }),
        }
    }
    acts
}

impl Act<'_> {
    pub fn at(&self) -> u64 {
        self.effects.first().map_or(0, |effect| effect.deed.at)
    }

    pub fn actions(&self) -> impl Iterator<Item = &Action> {
        self.effects.iter().flat_map(|effect| &effect.actions)
    }
}

impl<'a> Effect<'a> {
    fn of(deed: &'a Deed) -> Self {
        let read = |version: &Option<Bytes>| parse(version.as_ref()?).filter(|object| !object.is_terminating());
        let mut versions = [None, None];
        let actions = match &deed.what {
            What::Object { key, before, after } => {
                versions = [read(before), read(after)];
                match &versions {
                    [None, None] => Vec::new(),
                    [None, Some(new)] => vec![Action::Created(new.into())],
                    [Some(_), None] if after.as_ref().is_some_and(|value| !crate::registry::is_encrypted(value)) => {
                        vec![Action::Changed(crate::changes::Change::Put(key.as_str().into()))]
                    }
                    [Some(old), None] => vec![Action::Deleted(old.into())],
                    [Some(old), Some(new)] => {
                        differences(old, new).iter().map(|field| Action::edit(field, old, new)).collect()
                    }
                }
            }
            What::File { node, path, before, after } => {
                let edit = match (before, after) {
                    (None, _) => FileEdit::Created,
                    (_, None) => FileEdit::Removed,
                    _ => FileEdit::Changed,
                };
                vec![Action::File { node: node.clone(), path: path.clone(), edit }]
            }
            What::Fault { process, fault } => vec![Action::Pressed { process: process.clone(), fault: *fault }],
            What::Cut(link) => vec![Action::Cut(link.clone())],
            What::Wipe { .. } | What::Change { .. } => Vec::new(),
        };
        Self { deed, actions, versions }
    }

    fn key(&self) -> Option<&str> {
        if let What::Object { key, .. } = &self.deed.what { Some(key) } else { None }
    }

    /// Whether a lab's text, in lower case, refers to the object. Only objects can be told to be unrelated.
    fn is_named_in(&self, lab: &str) -> bool {
        let Some(object) = self.versions.iter().flatten().next() else { return true };
        let name = object.name();
        // Pods and the objects of charts are named after their owner.
        let mut stems = name.match_indices('-').map(|(end, _)| &name[..end]).chain([name]);
        // The learner may choose the name of a new object.
        let is_asked_for = self.versions[0].is_none() && has_word(lab, &object.kind().to_lowercase());
        is_asked_for || stems.any(|stem| has_word(lab, stem))
    }

    /// Whether the last of the later changes of the object has left it as it was before this one.
    fn is_undone_by(&self, later: &[Act]) -> bool {
        let mut effects = later.iter().flat_map(|act| &act.effects);
        let Some(last) = effects.rfind(|other| self.key().is_some() && other.key() == self.key()) else { return false };
        match (&self.versions, &last.versions[1]) {
            ([None, _], now) => now.is_none(),
            ([Some(old), Some(new)], Some(now)) => {
                differences(old, new).iter().all(|field| at(old, field) == at(now, field))
            }
            // An object that is deleted and created again usually had to be replaced.
            _ => false,
        }
    }
}

/// The JSON pointers of the fields that differ, without those that the cluster maintains.
fn differences(old: &Value, new: &Value) -> Vec<String> {
    let fields = |parent: &str| {
        let maps = [at(old, parent), at(new, parent)].into_iter().filter_map(Value::as_object);
        let mut all: Vec<String> = Vec::new();
        for name in maps.flat_map(|map| map.keys()) {
            let field = child(parent, name);
            if !all.contains(&field) && !field.ends_with("last-applied-configuration") {
                all.push(field);
            }
        }
        all
    };
    let mut all = fields("");
    all.retain(|field| !["/metadata", "/spec", "/status"].contains(&field.as_str()));
    all.extend(["/spec", "/metadata/labels", "/metadata/annotations"].into_iter().flat_map(fields));
    all.push("/metadata/finalizers".into());
    all.retain(|field| at(old, field) != at(new, field) && !field.ends_with("kubernetes.io~1revision"));
    all
}

fn is_kubectl(word: &str) -> bool {
    matches!(word, "kubectl" | "k")
}

/// The subcommand of the first `kubectl` in a command line.
fn verb(line: &str) -> Option<&str> {
    let mut words = line.split_whitespace().skip_while(|word| !is_kubectl(word)).skip(1);
    loop {
        match words.next()? {
            "-n" | "--namespace" => _ = words.next(),
            word if word.starts_with('-') => {}
            word => return Some(word),
        }
    }
}

pub(crate) fn has_word(text: &str, word: &str) -> bool {
    let is_inside = |c: char| c.is_alphanumeric() || c == '-';
    let is_whole = |(start, _): (usize, &str)| {
        !text[..start].ends_with(is_inside) && !text[start + word.len()..].starts_with(is_inside)
    };
    text.match_indices(word).any(is_whole)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn failures_that_are_close_together_are_one_outage() {
        let mut tally = Tally::default();
        for second in 0..200 {
            tally.add(second * 1_000_000, if second % 10 < 2 { Err("No pod".into()) } else { Ok(()) });
        }
        assert_eq!((tally.sent, tally.failed, tally.outages.len()), (200, 40, OUTAGES_MAX));
        assert_eq!((tally.outages[1].from, tally.outages[1].failed), (10_000_000, 2));
    }

    #[test]
    fn the_verb_follows_the_options() {
        assert_eq!(verb("sudo kubectl -n shop --v=2 scale deploy web"), Some("scale"));
        assert_eq!(verb("kubectl -n"), None);
    }
}
