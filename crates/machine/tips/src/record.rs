//! Converts the record of a line to what the judge of steps and drills reads. This does not need the code of the rules.

use json::Value;
use kube_client::facts::{Configuration, Write, Writes};
use protocol::TerminalId;
use protocol::record::{Effect, LineRecord, LineVersion, RunRecord, WrittenObject};
use shell::effects::{ChangedProcess, ChangedShell};
use shell::record::{Line, RUNS_MAX, Run, Stage};

/// Where pods, workloads and CronJobs have their containers.
const CONTAINERS: [&str; 3] =
    ["/spec/containers", "/spec/template/spec/containers", "/spec/jobTemplate/spec/template/spec/containers"];

/// How far a line has come. This is much cheaper than [`line_record`].
pub fn line_version(line: &Line) -> LineVersion {
    let mut progress = usize::from(matches!(line.stage(), Stage::Ended(_))) + line.effects().version;
    for run in line.commands() {
        let writes = run.fact::<Writes>().map_or(0, |writes| writes.0.borrow().len());
        progress += 1 + writes + usize::from(run.code().is_some());
    }
    LineVersion { line: line.id, progress }
}

/// What a line of this terminal has run so far.
pub fn line_record(line: &Line, terminal: TerminalId) -> LineRecord {
    let runs: Vec<RunRecord> = line.commands().iter().map(|run| run_record(line, run)).collect();
    LineRecord {
        version: line_version(line),
        terminal,
        submission: line.submission,
        started_at: line.started,
        exit_code: exit_code(line),
        is_cut: runs.len() == RUNS_MAX,
        runs,
        effects: line_effects(line),
    }
}

/// What a line has changed so far.
pub fn line_effects(line: &Line) -> Vec<Effect> {
    let noted = line.effects();
    let mut effects: Vec<Effect> = noted.of_type::<Effect>().cloned().collect();

    for file in &noted.files {
        effects.push(Effect::File { path: file.path.clone(), program: file.program.clone() });
        if file.before != file.after {
            effects.push(Effect::Size { path: file.path.clone(), before: file.before, after: file.after });
        }
    }
    effects.extend(noted.of_type::<ChangedProcess>().map(|_| Effect::Process));
    effects.extend(noted.of_type::<ChangedShell>().map(|_| Effect::Shell));
    if noted.is_cut {
        effects.push(Effect::More);
    }
    effects
}

fn exit_code(line: &Line) -> Option<i32> {
    if let Stage::Ended(code) = line.stage() { Some(code) } else { None }
}

fn run_record(line: &Line, run: &Run) -> RunRecord {
    // A command that was interrupted, or is in the background, has no exit code of its own.
    let mut record = RunRecord {
        words: run.args.clone(),
        host: run.hostname().unwrap_or_default(),
        exit_code: run.code().or(exit_code(line)),
        ..RunRecord::default()
    };

    if let Some(configuration) = run.fact::<Configuration>() {
        record.namespace = configuration.namespace.clone().unwrap_or_default();
    }
    if let Some(connection) = run.fact::<cmd_etcd::facts::Connection>() {
        record.endpoints.clone_from(&connection.endpoints);
        record.user.clone_from(&connection.user);
    }
    if let Some(writes) = run.fact::<Writes>() {
        record.writes = writes.0.borrow().iter().filter_map(written_object).collect();
    }
    record
}

fn written_object(write: &Write) -> Option<WrittenObject> {
    let parts: Vec<&str> = write.path.split('/').filter(|part| !part.is_empty()).collect();
    let (["api", _, after_version @ ..] | ["apis", _, _, after_version @ ..]) = &parts[..] else { return None };
    let in_namespace = match after_version {
        ["namespaces", _, rest @ ..] if !rest.is_empty() => rest,
        rest => rest,
    };

    let object: Value = json::from_slice(&write.response).ok()?;
    let containers = CONTAINERS.iter().flat_map(|pointer| object.at(pointer).items());
    Some(WrittenObject {
        resource: (*in_namespace.first()?).to_owned(),
        name: in_namespace.get(1).copied().unwrap_or(object.at("/metadata/name").text()).to_owned(),
        is_deleted: write.method == "DELETE",
        images: containers.map(|container| container.at("/image").text().to_owned()).collect(),
        replicas: object.at("/spec/replicas").as_u64(),
    })
}
