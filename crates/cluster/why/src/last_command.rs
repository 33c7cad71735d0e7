//! Your last failed command, from the same typed causes as its tip. The state of a cluster does not show what a client
//! has got wrong.

use crate::case::{Answer, Case};
use crate::clients;
use crate::exits::message;
use crate::overview::Scope;
use crate::verdict::{Fault, Verdict};
use calendar::micros::SECOND;
use machine_api::tips::{ConnectionCause, FailedConnection, FailedLine, LineState, Refusal, Setback, TypedLine};
use protocol::Subject;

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

/// Times are those at which the command began.
pub enum Cause {
    NoConnection {
        at: u64,
        connection: FailedConnection,
    },
    Refused {
        at: u64,
        refusal: Refusal,
    },
    /// What a member has logged about the handshake.
    Rejection {
        member: String,
        error: String,
    },
    OtherKubeconfigWorks,
    EtcdctlAtApiServer,
    /// The text of a tip.
    Mistake(String),
    /// A client has failed, and nothing has recorded why.
    Unrecorded {
        at: u64,
        client: &'static str,
    },
    /// A program on a node has looked up this name of a Service.
    ServiceOnNode(String),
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
    /// `etcdctl` has found no such key, and nothing shows that it has existed.
    UnknownKey(String),
    /// The rules find nothing else.
    NothingElse(Scope),
}

/// Puts the answer about your last command before the others, and in the place of one that finds no fault. Returns
/// whether there is such an answer.
pub fn put_first(case: &mut Case, answers: &mut Vec<Answer>, scope: Scope) -> bool {
    let is_alone = answers.last().is_some_and(|last| last.verdict.is_fine());
    let mut fault = quiet_setback(case).or_else(|| explain(case));
    // Otherwise, one of the other answers is the likely cause.
    if fault.is_none() && is_alone {
        fault = unexplained(case).or_else(|| unknown_key(case));
    }
    let Some(verdict) = fault else { return false };

    if is_alone {
        answers.pop();
        // An error of the server may be a fault, even if no rule finds it.
        if !may_be_fault_of_cluster(case) {
            case.add(Cause::NothingElse(scope));
        } else if api_status(case) >= Some(500) {
            case.give_up();
        }
    }
    answers.insert(0, case.close(Subject::default(), verdict));
    true
}

/// Your latest `etcdctl` has not failed, but has found nothing or is still waiting.
fn quiet_setback(case: &mut Case) -> Fault {
    let failed = case.scene.last_failure().map_or(0, |failed| failed.line.id);
    let line = case.scene.lines_after(failed).into_iter().rfind(|line| line.etcd_reports.is_some())?;
    if is_news(case, &line) { case.suspect(&mut |case| clients::setback(case, &line)) } else { None }
}

fn unexplained(case: &mut Case) -> Fault {
    let FailedLine { line, words, .. } = case.scene.last_failure().filter(|it| is_news(case, &it.line))?;
    let LineState::Ended(code) = line.state else { return None };
    let has = |wanted: &&str| words.iter().any(|word| word == wanted);
    let is_wrapped = ["env", "ssh", "sudo", "timeout"].contains(&words.first()?.as_str());
    let tool = TOOLS.into_iter().find(|tool| words[0] == *tool || is_wrapped && has(tool))?;

    let code = Some(code).filter(|code| !INTERRUPTED.contains(code));
    let is_test = TESTS.iter().any(has) || tool == "systemctl" && has(&"status");
    if is_test || code.is_none() && ENDLESS.iter().any(has) {
        return None;
    }

    let at = line.started_at;
    match case.scene.journal().repaired_since(at) {
        Some(process) => {
            let is_member = case.scene.members().iter().any(|member| member.name == process && member.node == process);
            let process = if is_member { format!("etcd on {process}") } else { process.to_owned() };
            case.add(Cause::PastOutage { at, tool, process });
        }
        None => case.add(Cause::Unexplained { at, tool, code }),
    }
    Some(Verdict::CommandFailed(line.text))
}

/// Your latest `etcdctl` has asked for a key that does not exist.
fn unknown_key(case: &mut Case) -> Fault {
    let line = case.scene.lines_after(0).into_iter().rfind(|line| line.etcd_reports.is_some())?;
    let Some(Setback::NoKey(key)) = &line.etcd_setback else { return None };
    if !is_news(case, &line) || case.value(key).is_some() {
        return None;
    }

    case.add(Cause::UnknownKey(key.clone()));
    Some(Verdict::NoKey(key.clone()))
}

/// Whether your last failed line has waited for the object with this name.
pub fn has_waited_for(case: &Case, name: &str) -> bool {
    let Some(FailedLine { words, .. }) = case.scene.last_failure() else { return false };
    let has = |wanted: &str| words.iter().any(|word| word.rsplit('/').next() == Some(wanted));
    has("wait") && has(name)
}

fn explain(case: &mut Case) -> Fault {
    let FailedLine { line, connection, refusal, mistake, .. } =
        case.scene.last_failure().filter(|it| is_news(case, &it.line))?;
    let at = line.started_at;

    // A client that has got an answer has also got a connection, perhaps to another endpoint.
    if let Some(refusal) = refusal {
        case.add(Cause::Refused { at, refusal });
    } else if let Some(connection) = connection {
        case.add(Cause::NoConnection { at, connection: connection.clone() });
        server_side(case, &line, &connection);
    }

    if let Some(verdict) = case.suspect(&mut |case| clients::setback(case, &line)) {
        return Some(verdict);
    }
    if case.length() == 0 && mistake.is_none() {
        let client = client_of(&line).filter(|_| !INTERRUPTED.map(LineState::Ended).contains(&line.state))?;
        case.add(Cause::Unrecorded { at, client });
    }
    if let Some(text) = mistake {
        case.add(Cause::Mistake(text));
    }
    Some(Verdict::CommandFailed(line.text))
}

/// The last client that a line names.
fn client_of(line: &TypedLine) -> Option<&'static str> {
    let mut words = line.text.split(|c: char| c.is_whitespace() || "'\"();&|".contains(c));
    words.rfind(|word| CLIENTS.contains(word)).and_then(|word| CLIENTS.into_iter().find(|client| *client == word))
}

/// The first label of the host to which your last failed line got no connection.
pub fn host_label(case: &Case) -> Option<String> {
    let host = case.scene.last_failure()?.connection?.host;
    host.split('.').next().map(str::to_owned)
}

/// Adds that a node cannot resolve the names of Services, if this host is one. It only reads keys, so that the module
/// for etcd needs no code for objects.
fn service_on_node(case: &mut Case, host: &str) {
    let name = host.split('.').next().unwrap_or(host);
    let end = format!("/{name}");
    if case.stored("/registry/services/specs/").iter().any(|kv| kv.key.ends_with(end.as_bytes())) {
        case.add(Cause::ServiceOnNode(name.to_owned()));
    }
}

/// The HTTP status with which the API server has refused your last failed line.
pub fn api_status(case: &Case) -> Option<u16> {
    if let Some(Refusal::Api { code, .. }) = case.scene.last_failure()?.refusal { Some(code) } else { None }
}

/// Whether your last failed line is a `kubectl` that might work in another state of the cluster.
pub fn may_be_fault_of_cluster(case: &Case) -> bool {
    let Some(failed) = case.scene.last_failure() else { return false };
    let is_refused = failed.connection.is_some() || matches!(api_status(case), Some(401 | 403 | 500..));
    is_refused && failed.line.text.starts_with("kubectl ")
}

/// Whether you have typed a line lately, and the same program has not succeeded since.
fn is_news(case: &Case, failed: &TypedLine) -> bool {
    fn program(line: &TypedLine) -> Option<&str> {
        client_of(line).or(line.text.split_whitespace().next())
    }
    let is_retry = |line: &TypedLine| line.state == LineState::Ended(0) && program(line) == program(failed);

    case.scene.journal().is_after_setup(failed.started_at)
        && case.scene.now() < failed.started_at + RECENT
        && !case.scene.lines_after(failed.id).iter().any(is_retry)
}

fn server_side(case: &mut Case, line: &TypedLine, connection: &FailedConnection) {
    const API_PORT: u16 = 6443;
    let since = line.started_at;
    let is_etcdctl = line.text.split_whitespace().any(|word| word.ends_with("etcdctl"));

    match connection.cause {
        _ if is_etcdctl && connection.port == API_PORT => case.add(Cause::EtcdctlAtApiServer),
        ConnectionCause::NoSuchHost => service_on_node(case, &connection.host),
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
        ConnectionCause::UntrustedServer if connection.port == API_PORT => {
            let is_checked = case.scene.nodes().is_some_and(|nodes| !nodes.is_plain() && nodes.control_planes == 1);
            if is_checked && case.scene.connection_error().is_none() {
                case.add(Cause::OtherKubeconfigWorks);
            }
        }
        _ => {}
    }
}
