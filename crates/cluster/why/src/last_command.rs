//! Your last failed command, from the same typed causes as its tip. The state of a cluster does not show what a client
//! has got wrong.

use crate::case::Case;
use crate::exits::message;
use crate::verdict::{Fault, Verdict};
use calendar::micros::SECOND;
use machine_api::tips::{ConnectionCause, FailedConnection, FailedLine, LineState, Refusal, TypedLine};

/// How long a failure is news, in microseconds.
pub const RECENT: u64 = 600 * SECOND;

/// The programs that only fail if their request does. The exit codes of others, such as `grep`, are often an answer.
const CLIENTS: [&str; 10] = ["curl", "dig", "mysql", "nc", "ncat", "nslookup", "ping", "psql", "redis-cli", "wget"];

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
    /// The rules find nothing else.
    NothingElse,
}

pub fn explain(case: &mut Case) -> Fault {
    let FailedLine { line, connection, refusal, mistake } =
        case.scene.last_failure().filter(|it| is_news(case, &it.line))?;
    let at = line.started_at;

    // A client that has got an answer has also got a connection, perhaps to another endpoint.
    if let Some(refusal) = refusal {
        case.add(Cause::Refused { at, refusal });
    } else if let Some(connection) = connection {
        case.add(Cause::NoConnection { at, connection: connection.clone() });
        server_side(case, &line, &connection);
    } else if mistake.is_none() {
        let client = client_of(&line).filter(|_| !matches!(line.state, LineState::Ended(124 | 130)))?;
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

/// Adds that a node cannot resolve the names of Services, if your last failed line has tried that.
pub fn service_on_node(case: &mut Case) {
    let connection = case.scene.last_failure().and_then(|failed| failed.connection);
    let name = host_label(case).filter(|_| connection.is_some_and(|it| it.cause == ConnectionCause::NoSuchHost));

    if let Some(name) = name.filter(|name| !case.select("Service", "", &|it| it.name() == name).is_empty()) {
        case.add(Cause::ServiceOnNode(name));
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
