//! Replays a case in a fresh world.

use super::case::{Answer, Case, Setup, Step};
use super::score::{self, Bound};
use calendar::micros::SECOND;
use protocol::Nodes;
use std::collections::BTreeMap;
use world::{Job, Operation, SessionId, World, WorldSetup};

/// The time limit for a step, as in the recording.
const STEP_LIMIT: u64 = 100 * SECOND;
/// The pause of a person who switches to another terminal after starting a command there, and before ending it.
const TERMINAL_PAUSE: u64 = SECOND / 2;
/// How long a command may take to end after its signal.
const END_LIMIT: u64 = 10 * SECOND;
/// How long members may take to agree on a leader.
const WAIT_LIMIT: u64 = 30 * SECOND;

/// The result of a case.
pub struct Outcome {
    pub answers: Vec<Option<Answer>>,
    /// The result of each step that counts.
    pub scored: Vec<Scored>,
}

/// The result of a step that counts.
pub struct Scored {
    pub step: usize,
    pub label: String,
    /// Why it failed, including differences in wording.
    pub failure: Option<String>,
    /// Why it failed if help texts are compared only by their commands and flags.
    pub offers_failure: Option<String>,
}

/// Runs all steps of a case in a world that begins at `epoch`, in seconds since 1970. `all_help` means that the case
/// only prints help texts.
pub fn replay(case: &Case, epoch: u64, all_help: bool) -> Outcome {
    let mut run = Run::new(&case.setup, epoch);
    let mut outcome = Outcome { answers: Vec::new(), scored: Vec::new() };
    for (index, step) in case.steps.iter().enumerate() {
        let answer = run.step(step);
        if let Some(expected) = step.expected() {
            let mut ids = run.bound.clone();
            let offers_failure = score::compare_offers(&expected, answer.as_ref(), &mut ids, all_help).err();
            let failure = score::compare(&expected, answer.as_ref(), &mut run.bound).err();
            outcome.scored.push(Scored { step: index, label: step.label(), failure, offers_failure });
        }
        outcome.answers.push(answer);
    }
    outcome
}

struct Run {
    world: World,
    session: SessionId,
    background: BTreeMap<String, Box<dyn Job>>,
    bound: Bound,
}

impl Run {
    fn new(setup: &Setup, epoch: u64) -> Self {
        let flags = setup.args.split_terminator("--").filter_map(|flag| {
            let (name, value) = flag.trim_matches(',').split_once([',', '='])?;
            Some((name.to_string(), value.to_string()))
        });
        let world_setup = WorldSetup {
            kubelet: false,
            kubernetes: false,
            nodes: Nodes::FEW,
            bare: false,
            has_base: false,
            has_alias_k: false,
            has_alias_etcdctl: false,
            has_etcd_variables: false,
            named_release: None,
            revision: protocol::Revision::CURRENT,
            reads_objects_as_json: false,
            members: setup.members,
            version: setup.version.clone(),
            tls: setup.tls,
            extra: setup.extra,
            flags: flags.collect(),
            epoch,
            serves_outside: false,
            drift: Default::default(),
        };
        let mut world = World::new(1, &world_setup, &machine::maker());
        if setup.members > 0 {
            world.wait_until_settled(WAIT_LIMIT);
        }
        let session = world.log_in();
        Self { world, session, background: BTreeMap::new(), bound: Bound::new() }
    }

    fn step(&mut self, step: &Step) -> Option<Answer> {
        if let Some(op) = &step.op {
            self.operate(op, &step.args);
            return None;
        }
        if let Some(name) = &step.end {
            return Some(self.end(name, step.signal.as_deref().unwrap_or("INT")));
        }
        let script = self.with_ids(step.cmd.as_deref()?);
        if let Some(name) = &step.bg {
            // A second terminal starts with the exported variables of the first one.
            let session = self.world.copy_session(self.session);
            let job = self.world.exec(&script, session);
            self.background.insert(name.clone(), job);
            self.pass(TERMINAL_PAUSE);
            return None;
        }
        let job = self.world.exec(&script, self.session);
        self.run_to_end(&*job, STEP_LIMIT);
        Some(answer(&*job))
    }

    /// Replaces the names of ids in a command with the ids seen in this replay.
    fn with_ids(&self, script: &str) -> String {
        self.bound.iter().fold(script.to_string(), |text, (name, value)| {
            let decimal = u64::from_str_radix(value, 16).map(|id| id.to_string()).unwrap_or_default();
            text.replace(&format!("<{name}>"), value).replace(&format!("<{name}d>"), &decimal)
        })
    }

    fn pass(&mut self, micros: u64) {
        let until = self.world.now() + micros;
        self.world.run_until(until);
    }

    fn run_to_end(&mut self, job: &dyn Job, limit: u64) {
        let until = self.world.now() + limit;
        self.world.run_while(until, &mut || job.code().is_none());
    }

    fn end(&mut self, name: &str, signal: &str) -> Answer {
        let Some(job) = self.background.remove(name) else {
            return Answer { stdout: String::new(), stderr: format!("nothing runs under the name {name}"), code: 1 };
        };
        self.pass(TERMINAL_PAUSE);
        if job.code().is_none() {
            job.signal(signal);
            self.run_to_end(&*job, END_LIMIT);
        }
        answer(&*job)
    }

    fn operate(&mut self, op: &str, args: &[String]) {
        match (op, args) {
            ("sleep", [seconds]) => self.pass((seconds.parse::<f64>().unwrap_or(0.0) * 1e6) as u64),
            ("wait", _) => {
                self.world.wait_until_settled(WAIT_LIMIT);
            }
            _ => {
                if let Some(operation) = Operation::parse(op, args) {
                    self.world.operate(&operation);
                }
            }
        }
    }
}

fn answer(job: &dyn Job) -> Answer {
    Answer {
        stdout: String::from_utf8_lossy(&job.stdout()).into_owned(),
        stderr: String::from_utf8_lossy(&job.stderr()).into_owned(),
        code: job.code().unwrap_or(124),
    }
}
