//! Errors of the client with their messages.

use etcd::rpc::{Code, Status};

/// The reason why a call failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ClientError {
    /// The deadline has passed. The change may still have happened.
    DeadlineExceeded,
    /// The caller canceled the call.
    Canceled,
    /// An error from the server.
    Status(Status),
    /// An error of the client itself.
    Other(String),
}

impl ClientError {
    /// Whether this is the given error of etcd. Errors are compared by their text, as upstream does.
    pub fn is(&self, status: &Status) -> bool {
        matches!(self, Self::Status(s) if s.message == status.message)
    }
}

/// Whether it is an error of etcd itself, which is printed without gRPC's prefix.
pub fn is_etcd_error(status: &Status) -> bool {
    status.message.starts_with("etcdserver: ")
}

/// `rpc error: code = Unavailable desc = …`
pub fn grpc_text(status: &Status) -> String {
    format!("rpc error: code = {} desc = {}", status.code.name(), status.message)
}

impl std::fmt::Display for ClientError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::DeadlineExceeded => f.write_str("context deadline exceeded"),
            Self::Canceled => f.write_str("context canceled"),
            Self::Status(status) if is_etcd_error(status) => f.write_str(&status.message),
            Self::Status(status) => f.write_str(&grpc_text(status)),
            Self::Other(text) => f.write_str(text),
        }
    }
}

impl std::error::Error for ClientError {}

/// The status that gRPC reports if the connection breaks during a call.
pub fn connection_lost() -> Status {
    Status::new(Code::Unavailable, "error reading from server: EOF")
}
