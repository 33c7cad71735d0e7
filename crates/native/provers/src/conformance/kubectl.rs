//! Replays the recorded cases of `kubectl`, each in a fork of the same idle cluster.

use super::case::{Answer, Answers};
use super::known::{self, Known};
use super::{Report, read, recorded, texts};
use crate::parallel;
use calendar::micros::SECOND;
use serde::Deserialize;
use std::{collections::BTreeMap, fs, io, path::Path};
use world::{Job, Operation, SessionId, World};

/// A cluster is idle when only leases were written for this long.
const QUIET: u64 = 3 * SECOND / 2;
/// How long a step may wait for that, as in the recording.
const SETTLE_LIMIT: u64 = 60 * SECOND;
/// How much later than here the recorded cluster can have been in a state.
const LATEST: u64 = 30 * SECOND;
/// The time limit for a step.
const STEP_LIMIT: u64 = 130 * SECOND;

/// A file of recorded cases.
#[derive(Debug, Deserialize)]
pub struct Case {
    name: String,
    /// The group to which its steps count.
    group: String,
    /// Files in its initial directory.
    #[serde(default)]
    files: BTreeMap<String, String>,
    steps: Vec<Step>,
}

/// A command, or an operation on a component.
#[derive(Debug, Deserialize)]
struct Step {
    cmd: Option<String>,
    stdin: Option<String>,
    /// The wait before the step in the recording: `settle`, `immediate` or `wait:2s`.
    #[serde(default)]
    pre: String,
    /// Commands typed at another terminal meanwhile.
    #[serde(default)]
    during: Vec<Meanwhile>,
    fault: Option<String>,
    #[serde(default)]
    wait_s: f64,
    #[serde(default)]
    stdout: String,
    #[serde(default)]
    stderr: String,
    #[serde(default)]
    code: i32,
}

#[derive(Debug, Deserialize)]
struct Meanwhile {
    at_ms: u64,
    cmd: String,
}

/// Replays every case of a folder, in order of their names; writes the simulation's answers to `answers`, if given,
/// with one file per case.
///
/// # Errors
/// If a file cannot be read or is invalid, or an answer cannot be written.
pub fn run(paths: &[std::path::PathBuf], answers: Option<&Path>) -> io::Result<Report> {
    let cases = paths.iter().map(|path| Ok((path, read(path)?))).collect::<io::Result<Vec<(_, Case)>>>()?;
    let (mut report, mut written) = (Report::default(), Ok(()));
    parallel::each(
        &cases,
        || |(_, case): &(_, Case)| replay(case),
        |(path, case), ours| {
            count(&mut report, case, &ours);
            if let (Some(out), Some(name), Ok(())) = (answers, path.file_name(), &written) {
                written = serde_json::to_string(&Answers { name: case.name.clone(), steps: ours })
                    .map_err(io::Error::other)
                    .and_then(|text| fs::write(out.join(name), text));
            }
        },
    );
    written.map(|()| report)
}

/// Replays one case, and compares it with the list of known differences.
pub fn check(case: &Case) -> Result<(), String> {
    let mut report = Report::default();
    count(&mut report, case, &replay(case));
    known::KUBECTL.compare(&case.name, &report)
}

fn replay(case: &Case) -> Vec<Option<Answer>> {
    thread_local! {
        static IDLE: World = recorded::cluster();
    }
    Replay::new(IDLE.with(World::fork), case).play(case)
}

fn count(report: &mut Report, case: &Case, ours: &[Option<Answer>]) {
    let mut whole = true;
    for (index, (step, answer)) in case.steps.iter().zip(ours).enumerate() {
        let Some(cmd) = &step.cmd else { continue };
        let compared = step.compare(answer.as_ref());
        let offers = compared.is_ok() || texts::compare_offers(&step.answer(), answer.as_ref()).is_ok();
        if let Err(why) = &compared
            && !offers
        {
            report.failed.insert(format!("{} {index}", case.name), format!("{cmd}\n{why}"));
            report.failures.push(format!("=== {} step {index}: {cmd}\n{why}\n", case.name));
        }
        if known::KUBECTL.find(&case.name, index) == Some(Known::StandIn) {
            report.stand_ins += 1;
            continue;
        }
        whole &= compared.is_ok();
        report.steps.count(compared.is_ok());
        report.by_offers.count(offers);
        report.by.entry(case.group.clone()).or_default().count(compared.is_ok());
    }
    report.cases.count(whole);
}

/// Whether a line only prints the state of the cluster, so it can be repeated.
fn only_reads(line: &str) -> bool {
    let is_reader = |words: &[&str]| {
        matches!(words, ["kubectl", "get" | "describe" | "logs" | "events", ..] | ["kubectl", "rollout", "status", ..])
    };
    let words: Vec<&str> = line.split_whitespace().collect();
    let follows = ["-w", "-f", "--watch", "--watch-only", "--follow"];
    is_reader(&words)
        && !words.iter().any(|word| follows.contains(word))
        && !line.contains([';', '&', '>'])
        && line.matches("kubectl").count() == 1
}

/// Continues to the next moment at which a line can be repeated. `passed` is the time since the first one. After a step
/// for which the recording waited until its cluster was quiet, a state has to last for a while. Otherwise a state that
/// only leads to a wrong one would do. Returns `false` if there is no such moment yet.
fn next_moment(world: &mut World, was_quiet: bool, passed: u64) -> bool {
    if was_quiet {
        return (0..4).all(|_| world.wait_until_quiet(SECOND / 20, SECOND / 20));
    }
    // States are short at first.
    let pause = match passed / 1000 {
        0..30 => 1,
        30..100 => 5,
        100..1_000 => 50,
        _ => 250,
    };
    world.run_until(world.now() + 1000 * pause);
    true
}

fn latest_revision(world: &World) -> i64 {
    world.members().iter().map(|member| member.revision).max().unwrap_or_default()
}

impl Step {
    /// The wait before the step in microseconds; `None` if the recording waited until its cluster was quiet.
    fn wait(&self) -> Option<u64> {
        let seconds = self.pre.strip_prefix("wait:").and_then(|wait| wait.trim_end_matches('s').parse::<f64>().ok());
        (self.pre != "settle").then(|| (seconds.unwrap_or_default() * 1e6) as u64)
    }

    /// The recorded answer.
    fn answer(&self) -> Answer {
        Answer { stdout: self.stdout.clone(), stderr: self.stderr.clone(), code: self.code }
    }

    fn compare(&self, ours: Option<&Answer>) -> Result<(), String> {
        texts::compare(self.cmd.as_deref().unwrap_or_default(), &self.answer(), ours)
    }
}

struct Replay {
    world: World,
    session: SessionId,
    /// Whether the cluster was quiet before the last step, which changed nothing.
    is_quiet: bool,
}

impl Replay {
    fn new(mut world: World, case: &Case) -> Self {
        recorded::prepare(&mut world, &case.name);
        let session = world.log_in();
        let mut replay = Self { world, session, is_quiet: false };
        for (name, content) in &case.files {
            replay.type_in(&format!("cat > {name} <<'END-OF-FILE'\n{}END-OF-FILE", whole_lines(content)));
        }
        replay
    }

    fn play(mut self, case: &Case) -> Vec<Option<Answer>> {
        let step = |(index, step)| self.step(step, known::KUBECTL.find(&case.name, index));
        case.steps.iter().enumerate().map(step).collect()
    }

    /// Performs a step. The recorded cluster was as far along as its machine was fast: if a line that only reads prints
    /// something else, the recorded text may belong to another moment. Steps that are known to fail have other reasons.
    fn step(&mut self, step: &Step, known: Option<Known>) -> Option<Answer> {
        if let Some(fault) = &step.fault {
            self.fault(fault);
            self.pass((step.wait_s * 1e6) as u64);
            return None;
        }
        let cmd = step.cmd.as_deref()?;
        let can_repeat = only_reads(cmd) && matches!(known, None | Some(Known::MayFail));
        let before = can_repeat.then(|| self.world.fork());
        match step.wait() {
            Some(wait) => self.pass(wait),
            None if self.is_quiet => {}
            None => {
                self.world.wait_until_quiet(QUIET, SETTLE_LIMIT);
            }
        }
        let answer = self.run(step, cmd);
        let answer = match before {
            Some(before) if step.compare(Some(&answer)).is_err() => {
                self.run_at_another_moment(before, step, cmd).unwrap_or(answer)
            }
            _ => answer,
        };
        self.is_quiet = only_reads(cmd) && step.wait().is_none();
        Some(answer)
    }

    /// Repeats a line in copies of the world, from half of the recorded wait after the previous step. Continues from the
    /// first moment at which the whole output is as recorded, so all steps of a case belong to one history.
    fn run_at_another_moment(&mut self, mut world: World, step: &Step, cmd: &str) -> Option<Answer> {
        world.run_until(world.now() + step.wait().unwrap_or_default() / 2);
        let (first, mut revision) = (world.now(), 0);
        while world.now() < first + LATEST {
            let passed = world.now() - first;
            if !next_moment(&mut world, step.wait().is_none(), passed) {
                continue;
            }
            // If nothing was written to etcd, only logs can be new.
            let before = std::mem::replace(&mut revision, latest_revision(&world));
            if passed >= SECOND && revision == before && !cmd.contains(" logs ") {
                continue;
            }
            let mut copy = world.fork();
            let session = copy.log_in();
            let mut copy = Self { world: copy, session, is_quiet: false };
            let answer = copy.run(step, cmd);
            if step.compare(Some(&answer)).is_ok() {
                *self = copy;
                return Some(answer);
            }
        }
        None
    }

    fn run(&mut self, step: &Step, cmd: &str) -> Answer {
        // The fake runtime of the recordings ran PostgreSQL without a password, with which the real one ends.
        let startable = "image: 'postgres:17', env: [{name: POSTGRES_PASSWORD, value: any}]";
        let stdin = step.stdin.as_ref().map(|text| text.replace("image: 'postgres:17'", startable));
        // The input of a step is passed to the whole command line, including the end of a pipe.
        let script = match &stdin {
            Some(text) => format!("{{ {cmd}\n}} <<'END-OF-INPUT'\n{}END-OF-INPUT", whole_lines(text)),
            None => format!("{{ {cmd}\n}} </dev/null"),
        };
        let job = self.world.exec(&script, self.session);
        let began = self.world.now();
        let mut beside = Vec::new();
        for meanwhile in &step.during {
            self.wait_for(&*job, began + meanwhile.at_ms * 1000);
            let session = self.world.copy_session(self.session);
            beside.push(self.world.exec(&meanwhile.cmd, session));
        }
        self.wait_for(&*job, began + STEP_LIMIT);
        answer(&*job)
    }

    fn type_in(&mut self, script: &str) {
        let job = self.world.exec(script, self.session);
        let limit = self.world.now() + SECOND;
        self.wait_for(&*job, limit);
    }

    fn wait_for(&mut self, job: &dyn Job, until: u64) {
        self.world.run_while(until, &mut || job.code().is_none());
    }

    fn pass(&mut self, micros: u64) {
        let until = self.world.now() + micros;
        self.world.run_until(until);
    }

    /// Runs an operation: `stop kube-scheduler`, `freeze etcd (SIGSTOP)`, `start kubelet worker2`.
    fn fault(&mut self, fault: &str) {
        let (what, component) = fault.split_once(' ').unwrap_or((fault, ""));
        let component = component.split(" (").next().unwrap_or_default();
        // The etcd member has the name of its node.
        let name = if component == "etcd" { "controlplane" } else { component }.to_owned();
        self.world.operate(&match what {
            "stop" => Operation::Stop(name),
            "start" => Operation::Start(name),
            "freeze" => Operation::Pause(name),
            _ => Operation::Resume(name),
        });
    }
}

/// Completes the last line: a here-document ends with a line break.
fn whole_lines(text: &str) -> String {
    if text.is_empty() || text.ends_with('\n') { text.to_owned() } else { format!("{text}\n") }
}

/// The runtime of the recordings was a fake, which named an image by its digest alone, without the repository.
fn as_of_fake_runtime(line: &str) -> String {
    let is_image = ["Image ID:", "imageID:"].iter().any(|field| line.trim_start().starts_with(field));
    let parts =
        line.split_once('@').filter(|_| is_image).and_then(|(name, digest)| Some((name.rsplit_once(' ')?.0, digest)));
    parts.map_or_else(|| line.to_owned(), |(field, digest)| format!("{field} {digest}"))
}

fn answer(job: &dyn Job) -> Answer {
    Answer {
        stdout: String::from_utf8_lossy(&job.stdout()).split_inclusive('\n').map(as_of_fake_runtime).collect(),
        stderr: String::from_utf8_lossy(&job.stderr()).into_owned(),
        code: job.code().unwrap_or(124),
    }
}

#[cfg(test)]
mod tests {
    use super::only_reads;

    #[test]
    fn only_read_only_commands_are_repeated() {
        for line in ["kubectl get pods | wc -l", "kubectl rollout status deploy/web", "kubectl logs web --previous"] {
            assert!(only_reads(line), "{line}");
        }
        for line in [
            "kubectl delete pod web",
            "kubectl rollout undo deploy/web",
            "kubectl get pods -w",
            "kubectl get pod web -o yaml > web.yaml",
            "kubectl get pods -o name | xargs kubectl delete",
            "kubectl get pods; kubectl scale deploy web --replicas=5",
        ] {
            assert!(!only_reads(line), "{line}");
        }
    }
}
