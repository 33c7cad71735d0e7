//! Why a value is no object of its resource, in the words of the real server.

use std::fmt;

#[derive(Clone, Debug)]
pub(crate) enum DecodeError {
    /// The error of a parser, or that for a field of the wrong type.
    Malformed(String),
    /// The error of the first pass over JSON, which only looks for the kind.
    NoTypeMeta(String),
    InvalidVersion(String),
    NotRegistered {
        kind: String,
        api_version: String,
    },
    /// The Go types of the value and of its key.
    OtherKind {
        found: String,
        wanted: String,
    },
    /// The text of a custom resource without a kind.
    MissingKind(String),
    OtherGroup {
        found: String,
        wanted: String,
    },
    /// An API version that the definition of a custom resource lacks.
    UndefinedVersion(String),
}

impl fmt::Display for DecodeError {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        const SCHEME: &str = "pkg/api/legacyscheme/scheme.go:30";

        match self {
            Self::Malformed(why) => f.write_str(why),
            Self::NoTypeMeta(why) => write!(f, "couldn't get version/kind; json parse error: {why}"),
            Self::InvalidVersion(version) => write!(f, "unexpected GroupVersion string: {version}"),
            Self::NotRegistered { kind, api_version } => {
                write!(f, "no kind {kind:?} is registered for version {api_version:?} in scheme {SCHEME:?}")
            }
            Self::OtherKind { found, wanted } => write!(f, "converting ({found}) to ({wanted}): unknown conversion"),
            Self::MissingKind(text) => write!(f, "Object 'Kind' is missing in '{text}'"),
            Self::OtherGroup { found, wanted } => {
                write!(f, "{found} is unstructured and is not suitable for converting to {wanted:?}")
            }
            Self::UndefinedVersion(version) => {
                write!(f, "request to convert CR from an invalid group/version: {version}")
            }
        }
    }
}
