//! Your last command: its tip, or else its own error. The state of a cluster does not show what a client has got wrong.

use crate::case::{Answer, Case};
use crate::etcdctl::Etcdctl;
use crate::exits::message;
use crate::verdict::{Fault, Verdict};
use crate::{Scene, clients, wording};
use calendar::micros::SECOND;
use machine_api::tips::{ConnectionCause, FailedConnection, FailedLine, LineState, Refusal, Setback, TypedLine};
use protocol::Subject;
use protocol::help::Tip;

/// How long a failure is news, in microseconds.
pub const RECENT: u64 = 600 * SECOND;

/// The programs that only fail if their request does. The exit codes of others, such as `grep`, are often an answer.
const CLIENTS: [&str; 10] = ["curl", "dig", "mysql", "nc", "ncat", "nslookup", "ping", "psql", "redis-cli", "wget"];

/// The programs whose failure may come from the state of the cluster.
const TOOLS: [&str; 7] = ["crictl", "etcdctl", "etcdutl", "helm", "kubeadm", "kubectl", "systemctl"];
/// With one of these words, the exit code of such a program is an answer.
const TESTS: [&str; 5] = ["can-i", "diff", "is-active", "is-enabled", "is-failed"];
/// With one of these, it runs until you end it.
const ENDLESS: [&str; 13] = [
    "--follow",
    "--watch",
    "-it",
    "-w",
    "attach",
    "elect",
    "keep-alive",
    "lock",
    "logs",
    "make-mirror",
    "port-forward",
    "proxy",
    "watch",
];
/// The exit codes after `timeout` and after Ctrl-C.
const INTERRUPTED: [i32; 2] = [124, 130];
/// Those of a shell that cannot run a program, or cannot find it.
const NOT_STARTED: [i32; 2] = [126, 127];

/// The latest line that has ended, apart from questions to `why`.
pub struct LastCommand {
    pub line: TypedLine,
    pub tip: Option<Tip>,
}

/// Times are those at which the command began.
pub enum Cause {
    Tip(Box<Tip>),
    /// What a program has written to standard error.
    Error {
        at: u64,
        message: String,
    },
    NoConnection {
        at: u64,
        connection: FailedConnection,
    },
    Unauthorized,
    /// What a member has logged about the handshake.
    Rejection {
        member: String,
        error: String,
    },
    OtherKubeconfigWorks,
    /// The certificate that kubeadm has made for the API server lacks the host of the command.
    UnlistedHost,
    /// A tool has failed, and no rule finds a cause. Without a code, it was interrupted.
    Unexplained {
        at: u64,
        tool: &'static str,
        code: Option<i32>,
    },
    /// A tool has failed while this process was stopped, which runs again.
    PastOutage {
        at: u64,
        tool: &'static str,
        process: String,
    },
    /// The error is all there is. `has_faults` says whether answers about other faults follow.
    UnknownError {
        has_faults: bool,
    },
    GoOn(Lead),
    /// `etcdctl` has found no such key, and nothing shows that it has existed.
    UnknownKey {
        key: String,
        member: String,
        data_dir: String,
    },
}

/// Where you can look for a cause that no rule knows.
pub enum Lead {
    Events,
    Members(Etcdctl),
    Journal,
    Ports,
    /// The help of this program.
    Help(String),
    /// What the shell makes of the line.
    Trace,
}

/// Explains what a line has run into. The module for etcd must not refer to the rules for Kubernetes.
pub type Rule = fn(&mut Case, &TypedLine) -> Fault;

/// An answer about a line.
struct Found {
    line: u64,
    verdict: Verdict,
}

impl LastCommand {
    /// Begins the answers with its tip. `explained` is the id of the line that the first of them is about.
    pub(crate) fn lead_with_tip(&self, answers: &mut Vec<Answer>, explained: Option<u64>) {
        let Some(tip) = &self.tip else { return };
        let link = Box::new(Cause::Tip(Box::new(tip.clone())));

        if let Some(own) = answers.first_mut().filter(|_| explained == Some(self.line.id)) {
            // A tip can be the short form of this very answer.
            if wording::cause(own).as_ref() != Some(&tip.text) {
                own.chain.insert(0, link);
            }
        } else if tip.explanation.is_none() {
            let verdict = Verdict::CommandSurprises(self.line.text.clone());
            answers.insert(0, Answer { subject: Subject::default(), verdict, chain: vec![link] });
        }
    }
}

/// Puts the answer about your last failure before the others, and in the place of one that finds no fault. Returns the
/// id of its line, if there is such an answer.
pub fn put_first(case: &mut Case, answers: &mut Vec<Answer>, last: Option<&LastCommand>, rule: Rule) -> Option<u64> {
    let is_alone = answers.last().is_some_and(|last| last.verdict.is_fine());
    let found = quiet_setback(case, is_alone, last).or_else(|| failure(case, is_alone, last, rule))?;

    if is_alone {
        answers.pop();
    }
    answers.insert(0, case.close(Subject::default(), found.verdict));
    Some(found.line)
}

/// Your latest `etcdctl` has not failed, but has found nothing or is still waiting.
fn quiet_setback(case: &mut Case, is_alone: bool, last: Option<&LastCommand>) -> Option<Found> {
    let failed = case.scene.last_failure().map_or(0, |failed| failed.line.id);
    let line = case.scene.lines_after(failed).into_iter().rfind(|line| line.etcd_reports.is_some());
    let line = line.filter(|line| is_recent(case.scene, line))?;

    let mut fault = case.suspect(&mut |case| clients::setback(case, &line));
    if fault.is_none() && (is_alone || last.is_some_and(|last| last.line.id == line.id)) {
        fault = unknown_key(case, &line);
    }
    Some(Found { line: line.id, verdict: fault? })
}

/// A line has asked for a key of which its server has no trace.
fn unknown_key(case: &mut Case, line: &TypedLine) -> Fault {
    let Some(Setback::NoKey(key)) = &line.etcd_setback else { return None };
    let server = case.scene.server_asked_by(line)?;
    let (versions, _) = server.inside()?.store.history(key.as_bytes(), 1);
    if versions.iter().any(|version| !version.tombstone) {
        return None;
    }

    let config = server.config();
    case.add(Cause::UnknownKey { key: key.clone(), member: config.name.clone(), data_dir: config.data_dir.clone() });
    Some(Verdict::NoKey(key.clone()))
}

/// Your last failed line. After other commands, it only counts if it has to do with the cluster.
fn failure(case: &mut Case, is_alone: bool, last: Option<&LastCommand>, rule: Rule) -> Option<Found> {
    let failed = case.scene.last_failure().filter(|failed| is_news(case, failed))?;
    let tool = failed_tool(&failed).filter(|_| is_alone);
    let FailedLine { line, words, connection, refusal, error } = failed;
    let LineState::Ended(code) = line.state else { return None };

    let at = line.started_at;
    let code = Some(code).filter(|code| !INTERRUPTED.contains(code));
    let last = last.filter(|last| last.line.id == line.id);
    let has_tip = last.is_some_and(|last| last.tip.is_some());
    let counts = last.is_some() || tool.is_some() || refusal.is_some() || connection.is_some();
    if let Some(message) = error.filter(|_| counts && !has_tip && code.is_some()) {
        case.add(Cause::Error { at, message });
    }
    let quotes = case.length();

    // A client that has got an answer has also got a connection, perhaps to another endpoint.
    match (&refusal, &connection) {
        (Some(Refusal::Api { code: 401, .. }), _) => case.add(Cause::Unauthorized),
        (None, Some(connection)) => {
            case.add(Cause::NoConnection { at, connection: connection.clone() });
            server_side(case, &line, connection);
        }
        _ => {}
    }
    if let Some(verdict) = case.suspect(&mut |case| rule(case, &line)) {
        return Some(Found { line: line.id, verdict });
    }

    let tool = tool.filter(|_| !has_tip && refusal.is_none());
    if let Some(tool) = tool
        && let Some(process) = case.scene.journal().repaired_since(at)
    {
        let is_member = case.scene.members().iter().any(|member| member.name == process && member.node == process);
        let process = if is_member { format!("etcd on {process}") } else { process.to_owned() };
        case.add(Cause::PastOutage { at, tool, process });
    }

    if !has_tip && case.length() == quotes {
        case.add(match quotes {
            0 => Cause::Unexplained { at, tool: tool?, code },
            _ => Cause::UnknownError { has_faults: !is_alone },
        });
        go_on(case, &words, code);
    }
    Some(Found { line: line.id, verdict: Verdict::CommandFailed(line.text) })
}

/// Names the commands with which you can look for the cause of a program's failure yourself.
fn go_on(case: &mut Case, words: &[String], code: Option<i32>) {
    let program = words.first().map_or("", String::as_str);
    let has_kubeadm = case.scene.nodes().is_some_and(|nodes| !nodes.is_plain());
    let lead = match program {
        "helm" | "kubectl" => Some(Lead::Events),
        "etcdctl" => Some(Lead::Members(Etcdctl::of_cluster(case, has_kubeadm))),
        "crictl" | "kubeadm" | "systemctl" => Some(Lead::Journal),
        _ => CLIENTS.contains(&program).then_some(Lead::Ports),
    };
    if let Some(lead) = lead {
        case.add(Cause::GoOn(lead));
    }

    let is_name = !program.is_empty() && program.chars().all(|c| c.is_ascii_alphanumeric() || c == '-');
    let has_started = !code.is_some_and(|code| NOT_STARTED.contains(&code));
    case.add(Cause::GoOn(if is_name && has_started { Lead::Help(program.to_owned()) } else { Lead::Trace }));
}

/// The client or tool of a line, unless its exit code is an answer, or it was meant to be interrupted.
fn failed_tool(FailedLine { line, words, .. }: &FailedLine) -> Option<&'static str> {
    let is_interrupted = INTERRUPTED.map(LineState::Ended).contains(&line.state);
    if let Some(client) = client_of(words).filter(|_| !is_interrupted) {
        return Some(client);
    }

    let has = |wanted: &&str| words.iter().any(|word| word == wanted);
    let tool = TOOLS.into_iter().find(|tool| words.first().is_some_and(|program| program == tool))?;

    let is_test = TESTS.iter().any(has) || tool == "systemctl" && has(&"status");
    let is_meant = is_test || is_interrupted && ENDLESS.iter().any(has);
    (!is_meant).then_some(tool)
}

/// Whether your last failed line has waited for the object with this name.
pub fn has_waited_for(case: &Case, name: &str) -> bool {
    let Some(FailedLine { words, .. }) = case.scene.last_failure() else { return false };
    let has = |wanted: &str| words.iter().any(|word| word.rsplit('/').next() == Some(wanted));
    has("wait") && has(name)
}

/// The last client that the words of a program name. `kubectl exec` can pass a whole script.
fn client_of(words: &[String]) -> Option<&'static str> {
    let mut words = words.iter().flat_map(|word| word.split(|c: char| c.is_whitespace() || "'\"();&|".contains(c)));
    words.rfind(|word| CLIENTS.contains(word)).and_then(|word| CLIENTS.into_iter().find(|client| *client == word))
}

/// The first label of the host to which your last failed line got no connection.
pub fn host_label(case: &Case) -> Option<String> {
    let host = case.scene.last_failure()?.connection?.host;
    host.split('.').next().map(str::to_owned)
}

/// The HTTP status with which the API server has refused your last failed line.
fn api_status(case: &Case) -> Option<u16> {
    if let Some(Refusal::Api { code, .. }) = case.scene.last_failure()?.refusal { Some(code) } else { None }
}

/// Whether your last failed line is a `kubectl` that might work in another state of the cluster.
pub fn may_be_fault_of_cluster(case: &Case) -> bool {
    let Some(failed) = case.scene.last_failure() else { return false };
    let is_refused = failed.connection.is_some() || matches!(api_status(case), Some(401 | 403 | 500..));
    is_refused && failed.words.first().is_some_and(|program| program == "kubectl")
}

/// That `kubectl` as a line for an experiment, whose shell has none of your functions and aliases.
pub fn to_repeat(case: &Case) -> Option<String> {
    let FailedLine { line, words, .. } = case.scene.last_failure()?;
    if line.text.starts_with("kubectl ") {
        return Some(line.text);
    }

    Some(words.iter().map(|word| wording::shell_word(word)).collect::<Vec<_>>().join(" "))
}

/// Whether a line is yours, and either your last command or recent.
pub fn is_recent(scene: &dyn Scene, line: &TypedLine) -> bool {
    let is_last = || scene.lines_after(line.id).iter().all(TypedLine::is_question);
    scene.journal().is_after_setup(line.started_at) && (scene.now() < line.started_at + RECENT || is_last())
}

/// Whether you have typed a line lately, and the same program has not succeeded since.
fn is_news(case: &Case, failed: &FailedLine) -> bool {
    fn program(words: &[String]) -> Option<&str> {
        client_of(words).or(words.first().map(String::as_str))
    }
    let is_retry = |line: &TypedLine| {
        line.state == LineState::Ended(0) && line.programs.iter().any(|words| program(words) == program(&failed.words))
    };

    is_recent(case.scene, &failed.line) && !case.scene.lines_after(failed.line.id).iter().any(is_retry)
}

fn server_side(case: &mut Case, line: &TypedLine, connection: &FailedConnection) {
    const API_PORT: u16 = 6443;
    let since = line.started_at;

    match connection.cause {
        ConnectionCause::RejectedClientCertificate => {
            let port = format!(":{}", connection.port);
            for member in case.scene.members().into_iter().filter(|member| member.client_url.ends_with(&port)) {
                let mut lines = member.view.log.iter();
                if let Some(line) = lines.rfind(|line| line.at >= since && line.text.starts_with("rejected connection"))
                {
                    case.add(Cause::Rejection { member: member.name, error: message(&line.text, &line.fields) });
                }
            }
        }
        // etcd's tools have no kubeconfig.
        ConnectionCause::UntrustedServer if connection.port == API_PORT && line.etcd_reports.is_none() => {
            let is_checked = case.scene.nodes().is_some_and(|nodes| !nodes.is_plain() && nodes.control_planes == 1);
            if is_checked && case.scene.connection_error().is_none() {
                case.add(Cause::OtherKubeconfigWorks);
            }
        }
        ConnectionCause::WrongServerName
            if connection.port == API_PORT && case.scene.nodes().is_some_and(|nodes| !nodes.is_plain()) =>
        {
            case.add(Cause::UnlistedHost);
        }
        _ => {}
    }
}
