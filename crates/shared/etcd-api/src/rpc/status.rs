//! Error statuses.

use core::fmt;
use std::borrow::Cow;

use serde::{Deserialize, Serialize};

/// The gRPC status codes that etcd uses.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[repr(u8)]
pub enum Code {
    /// No error: the stream ended normally.
    Ok = 0,
    /// The caller canceled the call, or the server ended a stream.
    Canceled = 1,
    /// No other code fits.
    Unknown = 2,
    /// The request is invalid, regardless of the state.
    InvalidArgument = 3,
    /// The deadline expired; the change may have been made.
    DeadlineExceeded = 4,
    /// The requested entity does not exist.
    NotFound = 5,
    /// The entity to create already exists.
    AlreadyExists = 6,
    /// The caller lacks the permission.
    PermissionDenied = 7,
    /// A quota or queue is full.
    ResourceExhausted = 8,
    /// The system is not in the required state.
    FailedPrecondition = 9,
    /// The operation was aborted because of a concurrent change.
    Aborted = 10,
    /// The revision is outside the available range.
    OutOfRange = 11,
    /// The method is not supported here.
    Unimplemented = 12,
    /// An invariant was violated.
    Internal = 13,
    /// The service is not available now; a retry may help.
    Unavailable = 14,
    /// Data is lost or corrupt.
    DataLoss = 15,
    /// There are no valid credentials.
    Unauthenticated = 16,
}

impl Code {
    /// The name as Go's gRPC library prints it (`rpc error: code = NAME desc = …`).
    pub fn name(self) -> &'static str {
        match self {
            Code::Ok => "OK",
            Code::Canceled => "Canceled",
            Code::Unknown => "Unknown",
            Code::InvalidArgument => "InvalidArgument",
            Code::DeadlineExceeded => "DeadlineExceeded",
            Code::NotFound => "NotFound",
            Code::AlreadyExists => "AlreadyExists",
            Code::PermissionDenied => "PermissionDenied",
            Code::ResourceExhausted => "ResourceExhausted",
            Code::FailedPrecondition => "FailedPrecondition",
            Code::Aborted => "Aborted",
            Code::OutOfRange => "OutOfRange",
            Code::Unimplemented => "Unimplemented",
            Code::Internal => "Internal",
            Code::Unavailable => "Unavailable",
            Code::DataLoss => "DataLoss",
            Code::Unauthenticated => "Unauthenticated",
        }
    }

    /// The numeric code on the wire.
    pub fn number(self) -> u8 {
        self as u8
    }
}

/// The reason why a request failed: gRPC's code and etcd's text. [`super::errors`] contains all of etcd's own.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Status {
    /// The code, which determines whether clients retry.
    pub code: Code,
    /// The text for people: `etcdserver: …`.
    pub message: String,
}

impl Status {
    /// Creates a status.
    pub fn new<'a>(code: Code, message: impl Into<Cow<'a, str>>) -> Self {
        Status { code, message: message.into().into_owned() }
    }
}

impl fmt::Display for Status {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl core::error::Error for Status {}
