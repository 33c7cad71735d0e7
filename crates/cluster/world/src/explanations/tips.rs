//! The world's part in tips: it describes the members to the machine's rules, runs their trials in forks, and gives
//! them the answers of "Why?".

use crate::World;
use calendar::micros::SECOND;
use machine_api::tips::{Advice, Cause, Inquiry, LineState, Member, Tact, Topic};
use protocol::Subject;
use protocol::help::Tip;
use protocol::timeline::{DEPLOYMENT, NAMESPACE, SERVICE};
use std::collections::VecDeque;
use why::Origin;

/// The world time after which a trial counts as still running, in microseconds.
const TRIAL_TIMEOUT: u64 = 3 * SECOND;
/// The budget checks of all trials for one line. This bounds their work in a large or busy cluster.
const TURNS_MAX: u32 = 2_000;
/// The most causes, and the most texts, in [`Told`].
const TOLD_MAX: usize = 64;
/// The letters of the names that controllers generate (`k8s.io/apimachinery/pkg/util/rand`).
const GENERATED_LETTERS: &str = "bcdfghjklmnpqrstvwxz2456789";

/// What tips have said lately. A line that succeeds does not repeat it.
#[derive(Clone, Default)]
pub struct Told {
    causes: VecDeque<Identity>,
    texts: VecDeque<String>,
}

/// What stays the same while a fault lasts.
#[derive(Clone, PartialEq)]
struct Identity {
    /// The first sentence, without counts and generated names.
    words: Vec<String>,
    /// The time of the input behind it. A new mistake is news, even if it has the same effect.
    input: Option<u64>,
}

impl Identity {
    fn of(cause: &Cause) -> Self {
        let sentence = cause.text.split(". ").next().unwrap_or_default();
        let is_generated = |part: &&str| part.len() >= 5 && part.chars().all(|c| GENERATED_LETTERS.contains(c));
        let is_count = |part: &&str| part.bytes().all(|byte| byte.is_ascii_digit()) || part.starts_with("time");
        let parts = sentence.split([' ', '-', ',', '`']).map(|part| part.trim_end_matches([':', '.']));

        Self {
            words: parts.filter(|part| !is_generated(part) && !is_count(part)).map(str::to_owned).collect(),
            input: cause.explanation.steps.iter().rev().find_map(|step| step.input),
        }
    }
}

impl Told {
    fn add(&mut self, cause: &Cause) {
        self.causes.push_front(Identity::of(cause));
        self.causes.truncate(TOLD_MAX);
    }

    /// Adds the text of a tip, and returns whether it is new.
    fn add_text(&mut self, tip: &Tip) -> bool {
        let is_new = !self.texts.contains(&tip.text);
        if is_new {
            self.texts.push_front(tip.text.clone());
            self.texts.truncate(TOLD_MAX);
        }
        is_new
    }
}

impl World {
    /// The tips for one of these lines. The world stays as it is. `None` while code is loading: ask again.
    pub fn tips(&self, line: u64, tact: Tact) -> Option<Vec<Tip>> {
        self.new_tips(line, tact, &mut Told::default())
    }

    /// The objects that are left of the example application with which the cluster has begun.
    fn example_objects(&self) -> Vec<protocol::Subject> {
        let Some(revision) = self.records.example_revision else { return Vec::new() };
        let mut objects = Vec::new();
        for (kind, folder, name) in [("Deployment", "deployments", DEPLOYMENT), ("Service", "services/specs", SERVICE)]
        {
            let key = format!("/registry/{folder}/{NAMESPACE}/{name}");
            let stored = self.stored(&key).into_iter().find(|stored| *stored.key == *key.as_bytes());
            if stored.is_some_and(|stored| stored.create_revision <= revision) {
                objects.push(protocol::Subject { kind: kind.into(), namespace: NAMESPACE.into(), name: name.into() });
            }
        }
        objects
    }

    /// Like [`World::tips`], for one of a series of lines. It adds the causes that it gives to `told`.
    pub fn new_tips(&self, line: u64, tact: Tact, told: &mut Told) -> Option<Vec<Tip>> {
        let (members, example) = (self.members_for_clients(), self.example_objects());
        let mut inquiry = Inquiry { line, tact, members, example, trials: 0, causes: Vec::new() };
        let mut turns = TURNS_MAX;

        while turns > 0 {
            match self.machine.advise(&inquiry) {
                Advice::Loading => return None,
                Advice::Tips(mut tips) => {
                    let is_given =
                        |cause: &&Cause| tips.iter().any(|tip| tip.explanation.as_ref() == Some(&cause.explanation));
                    let causes = inquiry.causes.iter().filter_map(|(_, cause)| cause.as_ref());
                    causes.filter(is_given).filter(|cause| !cause.is_told).for_each(|cause| told.add(cause));

                    // A tip with a place is about a new mistake in this very line, and a cause is compared above.
                    let typed = self.typed_lines(0).into_iter().find(|typed| typed.id == line);
                    let is_look = typed.is_some_and(|it| {
                        it.state == LineState::Ended(0) && it.programs.iter().any(|words| words[0] == "kubectl")
                    });
                    tips.retain(|tip| {
                        told.add_text(tip) || !is_look || tip.place.is_some() || tip.explanation.is_some()
                    });
                    return Some(tips);
                }
                Advice::NeedsTrial => {
                    self.fork().run_trial(&mut turns)?;
                    inquiry.trials += 1;
                }
                Advice::NeedsCause(topic) => {
                    let cause = self.cause(&topic, &inquiry, told);
                    inquiry.causes.push((topic, cause));
                }
            }
        }
        Some(Vec::new())
    }

    /// What "Why?" says about a topic, unless finding that out is the exercise.
    #[inline(never)] // It stays out of the first download.
    fn cause(&self, topic: &Topic, inquiry: &Inquiry, told: &Told) -> Option<Cause> {
        let finding = match topic {
            Topic::Object(subject) => self.explain_object(subject),
            Topic::Cluster => self.explain_object(&Subject::default()),
            Topic::Request => self.explain_request(self.typed_lines(0).iter().find(|line| line.id == inquiry.line)?),
        };
        let finding = finding.filter(|finding| inquiry.tact == Tact::Open || finding.origin == Origin::Learner)?;

        let cause = Cause { text: finding.cause, explanation: finding.why, is_told: false };
        Some(Cause { is_told: told.causes.contains(&Identity::of(&cause)), ..cause })
    }

    /// Runs a trial until it ends, times out, or has used up `turns`. `None` if it needs code that is loading.
    fn run_trial(mut self, turns: &mut u32) -> Option<()> {
        self.stop_hashing();
        let job = self.machine.start_trial();
        let limit = self.now() + TRIAL_TIMEOUT;
        let mut in_time = || {
            *turns = turns.saturating_sub(1);
            *turns > 0
        };

        let mut next = self.now();
        while self.advance(next, &mut in_time) && job.code().is_none() && next < limit && in_time() {
            next = self.next_event().unwrap_or(limit).max(next + SECOND / 100).min(limit);
        }
        (!self.is_fetching()).then_some(())
    }

    fn members_for_clients(&self) -> Vec<Member> {
        let describe = |view: protocol::MemberView| {
            let member = self.cluster.members().iter().find(|member| member.name == view.name)?;
            let data_dir = crate::members::restores::local(&member.data_dir).to_owned();
            let local_ports = member.local_ports.clone();
            Some(Member { view, clients: member.clients.clone(), local_ports, peer_port: member.peer_port, data_dir })
        };
        self.members().into_iter().filter_map(describe).collect()
    }
}
