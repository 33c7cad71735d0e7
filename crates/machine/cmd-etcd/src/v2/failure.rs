//! Errors of requests and their messages (etcd: client/client.go, etcdctl/ctlv2/command/error.go).

use std::fmt;

use super::Context;

/// The reason why a request failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Failure {
    /// An error from the server: code, message, cause and index.
    Refused { code: u64, message: String, cause: String, index: u64 },
    /// The error of one endpoint, and whether the connection failed.
    Endpoint { words: String, connection: bool },
    /// The errors of all endpoints.
    Cluster { errors: Vec<String>, connection: bool },
    /// The command's deadline has passed.
    Deadline,
    /// The members have published no client URLs.
    NoEndpoints,
    /// The response is not valid JSON.
    InvalidJson,
    /// The response has no body.
    EmptyBody,
    /// The response has an unexpected status.
    Status(u16),
}

impl Failure {
    /// Whether no endpoint could be reached.
    pub fn is_connection(&self) -> bool {
        match self {
            Failure::Endpoint { connection, .. } | Failure::Cluster { connection, .. } => *connection,
            Failure::Deadline => true,
            _ => false,
        }
    }

    /// Prints the error and returns the exit code.
    pub(super) fn report(&self, context: &Context, code: i32) -> i32 {
        context.process.record_fact(|| self.clone());
        context.eprintln(format_args!("Error:  {self}"));
        if let Failure::Cluster { errors, .. } = self {
            let detail: String = errors.iter().enumerate().map(|(n, error)| format!("error #{n}: {error}\n")).collect();
            context.eprintln(detail);
        }
        code
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Failure::Refused { code, message, cause, index } => write!(f, "{code}: {message} ({cause}) [{index}]"),
            Failure::Endpoint { words, .. } => f.write_str(words),
            Failure::Cluster { errors, .. } => {
                f.write_str("client: etcd cluster is unavailable or misconfigured")?;
                errors.iter().enumerate().try_for_each(|(n, error)| writeln!(f, "; error #{n}: {error}"))
            }
            Failure::Deadline => f.write_str("context deadline exceeded"),
            Failure::NoEndpoints => f.write_str("client: no endpoints available"),
            Failure::InvalidJson => f.write_str(
                "client: response is invalid json. The endpoint is probably not valid etcd cluster endpoint",
            ),
            Failure::EmptyBody => f.write_str("client: response body is empty"),
            Failure::Status(status) => write!(f, "unexpected status code {status}"),
        }
    }
}
