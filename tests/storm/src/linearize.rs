//! Checks whether a history is linearizable: whether every call can be assigned a moment between its start and its end,
//! so that a store that runs the calls one after the other would have given the same responses.
//!
//! The search is Wing and Gong's, with Lowe's cache of visited states (G. Lowe, "Testing for linearizability", 2017),
//! as in porcupine. Three things keep it short. A response contains the revision of the store, which all keys share, so
//! there is rarely more than one candidate for the next call. This is also why the history is not partitioned by key. A
//! matching call that changes nothing is taken at once, because it cannot affect any other. And a call without a
//! response, which may have taken effect at any time or never, is only considered where it changes something, and only
//! at the revision at which its value was seen, if it was ([`Facts`]).
//!
//! The expiry of a lease is a step without a call. It cannot happen before the time to live has passed since the last
//! request to renew the lease.

use std::collections::BTreeSet;
use std::fmt;
use std::hash::{DefaultHasher, Hash, Hasher};

use crate::facts::Facts;
use crate::history::{Call, History, Moment, Outcome};
use crate::model::{Answer, Change, Lease, Op, Revision, State};
use crate::text;

/// A step of the store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    /// The store carries out a call.
    Call(usize),
    /// A lease expires.
    Expired(Lease),
}

/// The default number of states to examine before a search gives up.
pub const MOST_STATES: usize = 20_000;

/// Error: no order was found. Contains the longest attempt.
#[derive(Clone, Debug)]
pub struct Failure {
    /// Whether the search gave up before it had tried everything.
    pub undecided: bool,
    /// The steps of the longest attempt.
    pub steps: Vec<Step>,
    /// The calls of which one had to come next, each with the reason why it could not.
    pub blocked: Vec<(usize, String)>,
}

/// A node of the search tree.
#[derive(Clone)]
struct Node {
    state: State,
    done: Vec<u64>,
    /// All calls before this one have been processed.
    first: usize,
    /// All responses before this one, in the order of their arrival, have been processed.
    answers: usize,
    /// All responses before this one, in the order of their revisions, have been processed.
    revisions: usize,
}

impl Node {
    fn is_done(&self, call: usize) -> bool {
        self.done[call / 64] >> (call % 64) & 1 == 1
    }

    fn finish(&mut self, call: usize) {
        self.done[call / 64] |= 1 << (call % 64);
    }

    fn fingerprint(&self) -> u64 {
        let mut hasher = DefaultHasher::new();
        (&self.done, &self.state).hash(&mut hasher);
        hasher.finish()
    }
}

/// Why a call cannot come now.
enum Misfit {
    /// It was answered with another revision than the present one or the next.
    Revision { answered: Revision, present: Revision },
    /// The store would answer this.
    Answer(Answer),
    /// The store would be at this revision.
    Leads(Revision),
    /// It did not make this revision.
    Made(Revision),
    /// It contradicts what another client or a watcher received.
    Objection(String),
}

impl fmt::Display for Misfit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Misfit::Revision { answered, present } => {
                write!(f, "it was answered with revision {answered}, but the store is at {present}")
            }
            Misfit::Answer(answer) => write!(f, "the store would answer {}", text::answer(answer)),
            Misfit::Leads(revision) => write!(f, "the store would be at revision {revision}"),
            Misfit::Made(revision) => write!(f, "it did not make revision {revision}"),
            Misfit::Objection(words) => f.write_str(words),
        }
    }
}

struct Frame {
    node: Node,
    steps: usize,
    choices: Vec<(Step, State)>,
}

struct Search<'a> {
    calls: &'a [Call],
    facts: &'a Facts<'a>,
    /// The calls with a response that counts, in the order of the responses.
    answered: Vec<usize>,
    /// Those of them whose response contains a revision, sorted by it.
    by_revision: Vec<(Revision, usize)>,
    tried: BTreeSet<u64>,
    most_states: usize,
}

/// Finds an order in which a store could have carried out all steps.
///
/// # Errors
/// If there is none, or the search would have to examine more than `most_states` states.
pub fn linearize(history: &History, most_states: usize) -> Result<Vec<Step>, Failure> {
    let mut facts = Facts::of(history);
    let calls = history.calls.as_slice();
    let counts = |call: &Call| call.answered().filter(|_| !matches!(call.op, Op::Local(_)));
    let mut answered: Vec<usize> = (0..calls.len()).filter(|number| counts(&calls[*number]).is_some()).collect();
    answered.sort_by_key(|number| calls[*number].back);
    let revision = |number: &usize| match calls[*number].outcome {
        Outcome::Answered { revision: Some(revision), .. } => Some((revision, *number)),
        _ => None,
    };
    let mut by_revision: Vec<(Revision, usize)> = answered.iter().filter_map(revision).collect();
    by_revision.sort_unstable();
    let search = |facts: &Facts| {
        let (answered, by_revision) = (answered.clone(), by_revision.clone());
        Search { calls, facts, answered, by_revision, tried: BTreeSet::new(), most_states }.run()
    };
    match search(&facts) {
        // A watcher or a local read may have received something wrong. If the calls fit without it, the check of the
        // watchers finds out.
        Err(failure) if !failure.undecided => {
            facts.doubt_observers();
            search(&facts)
        }
        found => found,
    }
}

impl Search<'_> {
    fn run(mut self) -> Result<Vec<Step>, Failure> {
        let done = vec![0; self.calls.len() / 64 + 1];
        let mut steps = Vec::new();
        let mut furthest: Option<(Node, Vec<Step>)> = None;
        let mut root = Node { state: State::default(), done, first: 0, answers: 0, revisions: 0 };
        if self.facts.objection(&root.state, &[]).is_some() {
            return Err(Failure { undecided: false, steps, blocked: Vec::new() });
        }
        self.take_what_fits(&mut root, &mut steps);
        let mut stack = vec![self.frame(root, &steps)];
        while let Some(frame) = stack.last_mut() {
            if self.is_complete(&frame.node) {
                return Ok(steps);
            }
            steps.truncate(frame.steps);
            let Some((step, state)) = frame.choices.pop() else {
                if furthest.as_ref().is_none_or(|(_, before)| steps.len() > before.len()) {
                    furthest = Some((frame.node.clone(), steps.clone()));
                }
                stack.pop();
                continue;
            };
            let mut node = Node { state, ..frame.node.clone() };
            steps.push(step);
            if let Step::Call(call) = step {
                node.finish(call);
            }
            self.take_what_fits(&mut node, &mut steps);
            if self.tried.insert(node.fingerprint()) {
                if self.tried.len() > self.most_states {
                    break;
                }
                stack.push(self.frame(node, &steps));
            }
        }
        let undecided = !stack.is_empty();
        let Some((node, steps)) = furthest else { return Err(Failure { undecided, steps, blocked: Vec::new() }) };
        let blocked = self.blocked(&node);
        Err(Failure { undecided, steps, blocked })
    }

    fn frame(&self, node: Node, steps: &[Step]) -> Frame {
        // Taken from the end: calls with a response first.
        let mut choices = self.choices(&node);
        choices.reverse();
        Frame { node, steps: steps.len(), choices }
    }

    fn is_complete(&self, node: &Node) -> bool {
        node.answers == self.answered.len() && node.state.revision >= self.facts.last()
    }

    /// The first response that has not been processed: later calls have to wait for it.
    fn next_answer(&self, node: &Node) -> Option<Moment> {
        self.answered.get(node.answers).and_then(|call| self.calls[*call].back)
    }

    /// The calls that can come next.
    fn open(&self, node: &Node) -> impl Iterator<Item = usize> {
        let limit = self.next_answer(node).map_or(u32::MAX, |answer| answer.order);
        let began = move |call: &usize| self.calls[*call].called.order < limit;
        let open = (node.first..self.calls.len()).take_while(began);
        open.filter(|call| {
            let counts = self.calls[*call].outcome != Outcome::Void && !matches!(self.calls[*call].op, Op::Local(_));
            counts && !node.is_done(*call)
        })
    }

    /// Takes the matching calls that change nothing.
    fn take_what_fits(&self, node: &mut Node, steps: &mut Vec<Step>) {
        loop {
            while self.answered.get(node.answers).is_some_and(|call| node.is_done(*call)) {
                node.answers += 1;
            }
            while self.by_revision.get(node.revisions).is_some_and(|(_, call)| node.is_done(*call)) {
                node.revisions += 1;
            }
            while node.first < self.calls.len()
                && (node.is_done(node.first)
                    || self.calls[node.first].answered().is_none() && self.calls[node.first].outcome == Outcome::Void)
            {
                node.first += 1;
            }
            let before = steps.len();
            let open: Vec<usize> = self.open(node).collect();
            for call in open {
                if self.calls[call].outcome == Outcome::Unknown {
                    continue;
                }
                let renews = matches!(self.calls[call].op, Op::Renew { .. });
                if let Ok(state) = self.after(node, call)
                    && (renews || state == node.state)
                {
                    node.state = state;
                    node.finish(call);
                    steps.push(Step::Call(call));
                }
            }
            if steps.len() == before {
                return;
            }
        }
    }

    fn choices(&self, node: &Node) -> Vec<(Step, State)> {
        let (mut choices, mut unknown) = (Vec::new(), Vec::new());
        // A call that was answered with a revision must come before the next revision.
        let last = self.by_revision.get(node.revisions).map_or(Revision::MAX, |(revision, _)| *revision);
        for call in self.open(node) {
            let Ok(state) = self.after(node, call) else { continue };
            if state.revision > last {
                continue;
            }
            match self.calls[call].outcome {
                Outcome::Unknown if !self.helps(node, &state) => {}
                Outcome::Unknown => unknown.push((Step::Call(call), state)),
                _ => choices.push((Step::Call(call), state)),
            }
        }
        choices.append(&mut unknown);
        let limit = self.next_answer(node);
        for (lease, deadline) in &node.state.leases {
            if limit.is_none_or(|limit| limit.at >= *deadline) {
                let mut changes = Vec::new();
                let mut state = node.state.clone();
                state.end_lease(*lease, &mut changes);
                let free = state.revision <= last
                    && (changes.is_empty() || self.facts.may_have_run_out(*deadline, state.revision));
                if free && self.objection(&state, &changes).is_none() && self.helps(node, &state) {
                    choices.push((Step::Expired(*lease), state));
                }
            }
        }
        choices
    }

    /// Whether it is worth trying a step without a response now: it creates a revision, or its other changes make a
    /// call possible that is not possible without it. Such steps can always wait until then.
    fn helps(&self, node: &Node, state: &State) -> bool {
        let makes = |after: Result<State, Misfit>, before: &State| after.is_ok_and(|after| after != *before);
        let lets = |call: usize| {
            let with = Node { state: state.clone(), ..node.clone() };
            match self.calls[call].outcome {
                Outcome::Unknown => {
                    makes(self.after(&with, call), state) && !makes(self.after(node, call), &node.state)
                }
                _ => self.after(&with, call).is_ok() && self.after(node, call).is_err(),
            }
        };
        state.revision != node.state.revision || *state != node.state && self.open(node).any(lets)
    }

    fn objection(&self, state: &State, changes: &[Change]) -> Option<String> {
        if changes.is_empty() { None } else { self.facts.objection(state, changes) }
    }

    /// The state after a call, or the reason why the call cannot come now.
    fn after(&self, node: &Node, number: usize) -> Result<State, Misfit> {
        let call = &self.calls[number];
        let present = node.state.revision;
        if let Outcome::Answered { revision: Some(revision), .. } = call.outcome
            && revision != present
            && revision != present + 1
        {
            return Err(Misfit::Revision { answered: revision, present });
        }
        let mut state = node.state.clone();
        let mut changes = Vec::new();
        let model = state.apply(&call.op, call.called.at, &mut changes);
        if let Outcome::Answered { revision, answer } = &call.outcome {
            if !agree(&call.op, answer, &model) {
                return Err(Misfit::Answer(model));
            }
            if revision.is_some_and(|revision| revision != state.revision) {
                return Err(Misfit::Leads(state.revision));
            }
        }
        // The response to a revocation does not say whether it deleted keys.
        let proven = changes.is_empty() || call.certainly_changed();
        if !proven && !self.facts.may_have_made(number, state.revision) {
            return Err(Misfit::Made(state.revision));
        }
        self.objection(&state, &changes).map_or(Ok(state), |words| Err(Misfit::Objection(words)))
    }

    fn blocked(&self, node: &Node) -> Vec<(usize, String)> {
        let open = self.open(node).filter(|call| self.calls[*call].outcome != Outcome::Unknown);
        let mut blocked: Vec<_> =
            open.filter_map(|call| Some((call, self.after(node, call).err()?.to_string()))).collect();
        // These calls could come next, except for one that started later although it was answered with an earlier
        // revision.
        let late = self.by_revision.get(node.revisions).map(|(_, call)| *call);
        let late = late.filter(|late| blocked.iter().all(|(call, _)| call != late));
        blocked.extend(late.map(|late| (late, format!("the store is past {} before it calls", node.state.revision))));
        blocked
    }
}

/// Compares responses. Reads of past revisions are compared with past states elsewhere.
fn agree(op: &Op, answer: &Answer, model: &Answer) -> bool {
    answer == model || matches!((op, answer, model), (Op::Past { .. }, Answer::Done { .. }, Answer::Ok))
}

/// The origin of a revision according to the order of steps.
#[derive(Clone, Debug)]
pub struct Made {
    /// The step that created it.
    pub by: Step,
    /// The changes in it.
    pub changes: Vec<Change>,
}

/// The changes in each revision from 2 on, if the steps were carried out in this order.
pub fn revisions(history: &History, steps: &[Step]) -> Vec<Made> {
    let mut state = State::default();
    let mut made = Vec::new();
    for step in steps {
        let mut changes = Vec::new();
        match step {
            Step::Call(number) => {
                let call = &history.calls[*number];
                state.apply(&call.op, call.called.at, &mut changes);
            }
            Step::Expired(lease) => state.end_lease(*lease, &mut changes),
        }
        if !changes.is_empty() {
            made.push(Made { by: *step, changes });
        }
    }
    made
}
