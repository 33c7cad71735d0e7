//! The experiments for one answer, and what they change in it.

use super::experiment::{Experiment, Sight};
use super::symptom::Symptom;
use super::undo::{self, Undo};
use crate::actions::Action;
use crate::blame::{self, Blamed, Proof};
use crate::case::{Answer, Case, Link, Purpose};
use crate::debrief::has_word;
use crate::journal::{Deed, What};
use calendar::micros::SECOND;
use machine_api::why::Question;
use std::collections::VecDeque;
use std::rc::Rc;

/// The most changes that are tried besides those that the rules blame.
const OTHERS_MAX: usize = 8;
/// The most of those that are older than the object with the symptom, if a rule has found the fault in its creation.
const OLDER_MAX: usize = 2;
/// By how many commands an unlikely change counts as older than it is.
const HANDICAP: usize = 3;
/// The control counts as failing if it has the symptom at one of its last looks. A crash loop has pauses.
const LAST_LOOKS: usize = 3;
/// The kinds that change or refuse new pods, and so do no harm until something asks for one.
const ADMISSION: [&str; 7] = [
    "LimitRange",
    "MutatingAdmissionPolicyBinding",
    "MutatingWebhookConfiguration",
    "PriorityClass",
    "ResourceQuota",
    "ValidatingAdmissionPolicyBinding",
    "ValidatingWebhookConfiguration",
];

/// What a fork without any undone change has shown.
pub enum Cause {
    EndsByItself,
    EndsWithNewPods,
    Lasts,
}

/// What an experiment undoes.
enum Aim {
    /// Nothing. The others are compared with it.
    Control,
    /// Changes in the chain, by their positions in the journal.
    Suspects(Vec<usize>),
    Other(Blamed),
}

/// What a change has to do with the object that has the symptom.
#[derive(Clone, Copy, PartialEq)]
enum Scope {
    /// It has changed that object. This may only have set off a fault that was already there, as scaling does.
    Own,
    /// It has edited or removed something else, or has added a rule for new pods.
    Edit,
    Other,
}

struct Trial {
    aim: Aim,
    undo: Undo,
    scope: Scope,
    /// After how many looks the symptom was gone, if the restarts alone still have to be ruled out as the reason.
    cured_after: Option<usize>,
}

pub struct Search {
    symptom: Rc<Symptom>,
    trials: VecDeque<Trial>,
    /// What the control has shown at each look, and whether it has replaced any pod.
    control: Vec<Sight>,
    has_replaced_pods: bool,
    confirmed: Option<usize>,
    /// A confirmed change that no rule has blamed.
    found: Option<Blamed>,
}

impl Search {
    /// `None` if no experiment can tell anything about an answer.
    pub fn plan(case: &Case, answer: &Answer, question: &Question) -> Option<Self> {
        // The answer that it refers to has its own search.
        if answer.has(Purpose::Reference) && answer.blamed().next().is_none() {
            return None;
        }
        let symptom = Symptom::of(case, answer, question)?;

        // Without its creation, an object has no symptom, which proves nothing.
        let is_creation = |position| case.scene.journal().version_before(position).is_none();
        let is_testable =
            |position: &usize| !(scope(case, &symptom, *position) == Scope::Own && is_creation(*position));
        let mut suspects: Vec<usize> = answer.blamed().filter_map(|it| it.position).filter(is_testable).collect();
        suspects.sort_unstable_by(|one, other| other.cmp(one));
        suspects.dedup();
        suspects.retain(|position| undo::of(case, &[*position]).is_some());

        let trial = |aim, positions: &[usize]| {
            let scope = positions.first().map_or(Scope::Other, |position| scope(case, &symptom, *position));
            Some(Trial { aim, undo: undo::of(case, positions)?, scope, cured_after: None })
        };
        let mut groups: Vec<Vec<usize>> = suspects.iter().map(|position| vec![*position]).collect();
        groups.extend((suspects.len() > 1).then(|| suspects.clone()));

        let others = candidates(case, answer).into_iter().filter(|it| !suspects.contains(it) && is_testable(it));
        let others = others.filter_map(|position| trial(Aim::Other(undo::describe(case, position)?), &[position]));

        let creation = answer.blamed().filter_map(|it| it.position).find(|position| !is_testable(position));
        let mut older = 0;
        let others = others.filter(|trial| {
            let is_older = matches!(&trial.aim, Aim::Other(blamed) if blamed.position < creation);
            older += usize::from(is_older);
            !is_older || older <= OLDER_MAX
        });

        let mut trials = VecDeque::from_iter(trial(Aim::Control, &[]));
        trials.extend(groups.iter().filter_map(|group| trial(Aim::Suspects(group.clone()), group)));

        // If a cause is on record and cannot be undone, whatever else ends the symptom is only a way around it.
        let is_settled = answer.chain.iter().any(|link| link.is_settled())
            || answer.blamed().any(|it| is_on_record(it) && it.position.is_some_and(|it| !suspects.contains(&it)));
        trials.extend(others.take(if is_settled { 0 } else { OTHERS_MAX }));

        (trials.len() > 1 || answer.may_pass()).then(|| Self {
            symptom: Rc::new(symptom),
            trials,
            control: Vec::new(),
            has_replaced_pods: false,
            confirmed: None,
            found: None,
        })
    }

    /// The position of the latest confirmed change.
    pub fn confirmed(&self) -> Option<usize> {
        self.confirmed
    }

    /// Tries the change at a position right after the control, before any experiment has run.
    pub fn prefer(&mut self, position: usize) {
        self.trials.make_contiguous().sort_by_key(|trial| match &trial.aim {
            Aim::Control => 0,
            Aim::Other(blamed) if blamed.position == Some(position) => 1,
            Aim::Suspects(_) | Aim::Other(_) => 2,
        });
    }

    pub fn remaining(&self) -> u32 {
        self.trials.len() as u32
    }

    pub fn next_experiment(&self) -> Option<Experiment> {
        let Trial { undo, cured_after, .. } = self.trials.front()?;
        let symptom = self.symptom.clone();

        Some(match cured_after {
            Some(looks) => Experiment::new(symptom, undo.only_restarts(), Vec::new()).ending_after(*looks),
            None => Experiment::new(symptom, undo.clone(), self.control.clone()),
        })
    }

    /// Takes the finished experiment of the first trial; `None` if it was abandoned.
    pub fn record(&mut self, experiment: Option<Experiment>, answer: &Answer) {
        let Some(mut trial) = self.trials.pop_front() else { return };

        if matches!(trial.aim, Aim::Control) {
            self.has_replaced_pods = experiment.as_ref().is_some_and(|it| it.has_replaced_pods);
            self.control = experiment.map(|it| it.sights).unwrap_or_default();
            return self.trials.retain(|_| lasts(&self.control));
        }
        let Some(experiment) = experiment else { return };

        if trial.cured_after.is_some() {
            if experiment.sights.last() == Some(&Sight::Present) {
                self.confirm(trial, answer);
            }
        } else if !experiment.is_cured() {
            if let Aim::Suspects(positions) = &trial.aim {
                set_proof(answer, positions, Proof::Failed);
            }
        } else if trial.undo.has_restarts() {
            trial.cured_after = Some(experiment.sights.len());
            self.trials.push_front(trial);
        } else {
            self.confirm(trial, answer);
        }
    }

    fn confirm(&mut self, trial: Trial, answer: &Answer) {
        let may_be_trigger = trial.scope == Scope::Own && matches!(trial.aim, Aim::Other(_));

        match trial.aim {
            Aim::Control => {}
            Aim::Suspects(positions) => {
                set_proof(answer, &positions, if positions.len() == 1 { Proof::Alone } else { Proof::Together });
                self.confirmed = self.confirmed.max(positions.first().copied());
            }
            Aim::Other(blamed) => {
                blamed.proof.set(Proof::Alone);
                self.confirmed = blamed.position;
                self.found = Some(blamed);
            }
        }

        self.trials.retain(|trial| match &trial.aim {
            // Another suspect can be enough as well.
            Aim::Suspects(positions) => positions.len() == 1,
            Aim::Control | Aim::Other(_) => may_be_trigger && trial.scope == Scope::Edit,
        });
    }

    fn has_ended(&self) -> bool {
        !self.control.is_empty() && self.control.iter().rev().take(LAST_LOOKS).all(|sight| *sight == Sight::Gone)
    }

    pub fn has_ended_by_itself(&self) -> bool {
        self.has_ended() && !self.has_replaced_pods
    }

    /// Corrects an answer by what the experiments have shown.
    pub fn revise(self, answer: &mut Answer) {
        if let Some(confirmed) = self.confirmed {
            answer.chain.retain(|link| survives(link.as_ref(), confirmed, self.found.as_ref()));
            answer.chain.extend(self.found.map(|found| Box::new(found) as Box<dyn Link>));
        } else if lasts(&self.control) && answer.has(Purpose::Unhindered) {
            answer.chain.push(Box::new(Cause::Lasts));
            answer.chain.push(Box::new(blame::Cause::Unknown));
        } else if self.has_ended() && answer.may_pass() {
            let cause = if self.has_replaced_pods { Cause::EndsWithNewPods } else { Cause::EndsByItself };
            answer.chain.push(Box::new(cause));
        }
    }
}

fn scope(case: &Case, symptom: &Symptom, position: usize) -> Scope {
    let journal = case.scene.journal();
    match journal.deed(position).map(|deed| &deed.what) {
        Some(What::Object { key, .. }) if symptom.key(case).as_ref() == Some(key) => Scope::Own,
        Some(What::Object { key, .. }) if case.at_key(key).is_some_and(|it| ADMISSION.contains(&it.kind())) => {
            Scope::Edit
        }
        Some(What::Object { .. }) if journal.version_before(position).is_none() => Scope::Other,
        _ => Scope::Edit,
    }
}

fn lasts(control: &[Sight]) -> bool {
    control.iter().rev().take(LAST_LOOKS).any(|sight| *sight == Sight::Present)
}

fn set_proof(answer: &Answer, positions: &[usize], proof: Proof) {
    let named = answer.blamed().filter(|blamed| blamed.position.is_some_and(|it| positions.contains(&it)));
    named.for_each(|blamed| blamed.proof.set(proof));
}

/// Whether a change has removed or stopped the very thing that its chain has found missing.
fn is_on_record(blamed: &Blamed) -> bool {
    matches!(*blamed.action, Action::Deleted(_) | Action::Imposed(..) | Action::Cut(_))
}

/// Whether a link stays in a chain once the change at a position is confirmed.
fn survives(link: &dyn Link, confirmed: usize, found: Option<&Blamed>) -> bool {
    let Some(blamed) = link.blamed() else { return !matches!(link.purpose(), Purpose::Unknown | Purpose::Unhindered) };

    match blamed.proof.get() {
        Proof::Alone | Proof::Together => true,
        _ if is_on_record(blamed) => true,
        Proof::Failed => false,
        // What you have created after the cause has run into it.
        Proof::NotSought | Proof::Open => {
            let is_creation = matches!(*blamed.action, Action::Created(_));
            blamed.position.is_none_or(|it| it > confirmed && is_creation) || found.is_none() && !is_creation
        }
    }
}

/// The positions of all changes, the likeliest cause first. The latest changes are likelier than earlier ones, and so
/// are edits and deletions, and changes of something that the answer mentions.
fn candidates(case: &Case, answer: &Answer) -> Vec<usize> {
    let text: String = answer.chain.iter().map(|link| link.step().text + " ").collect();
    let mut times: Vec<u64> = case.scene.journal().latest().map(|(_, deed)| deed.at / SECOND).collect();
    times.dedup();

    let rank = |deed: &Deed| {
        let (name, is_creation) = match &deed.what {
            What::Object { key, before, .. } => (key.rsplit('/').next(), before.is_none()),
            What::File { node, .. } => (Some(node.as_str()), false),
            _ => (None, false),
        };
        let is_mentioned = name.is_some_and(|name| !name.is_empty() && has_word(&text, name));

        // One manifest can have dozens of objects, which are all equally old.
        let age = times.iter().position(|time| *time == deed.at / SECOND).unwrap_or(0);
        age + HANDICAP * (2 * usize::from(is_creation) + usize::from(!is_mentioned))
    };

    let mut all: Vec<(usize, &Deed)> = case.scene.journal().latest().collect();
    all.sort_by_cached_key(|(_, deed)| rank(deed));
    all.into_iter().map(|(position, _)| position).collect()
}
