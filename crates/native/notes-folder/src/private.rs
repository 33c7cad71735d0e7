//! The files that are never served or published, even if a note names them.

use base64::{Engine, engine::general_purpose::STANDARD};
use std::fmt;

/// `-----BEGIN` in base64, as a Secret has it.
const ENCODED_PEM: &str = "LS0tLS1CRUdJTi";

/// Why a file stays out.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Reason {
    Hidden,
    Package,
    Environment,
    Ignored,
    PrivateKey,
    Kubeconfig,
    /// It is a symbolic link, or is below one.
    Link,
    Outside,
    Binary,
    /// With the limit that it exceeds.
    Size(String),
}

impl fmt::Display for Reason {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(match self {
            Self::Hidden => "hidden",
            Self::Package => "part of a package",
            Self::Environment => "an environment file",
            Self::Ignored => "ignored by git",
            Self::PrivateKey => "it has a private key",
            Self::Kubeconfig => "a kubeconfig",
            Self::Link => "a link to something that is not published",
            Self::Outside => "outside the folder",
            Self::Binary => "neither text nor a picture",
            Self::Size(limit) => limit,
        })
    }
}

/// What the name of a file or a folder gives away.
pub(crate) fn by_name(name: &str) -> Option<Reason> {
    if name.starts_with('.') {
        Some(Reason::Hidden)
    } else if name == "node_modules" {
        Some(Reason::Package)
    } else {
        name.to_lowercase().ends_with(".env").then_some(Reason::Environment)
    }
}

/// What the text of a file gives away. Markdown is not examined, because notes quote both as examples.
pub(crate) fn by_content(text: &str) -> Option<Reason> {
    if has_private_key(text) { Some(Reason::PrivateKey) } else { is_kubeconfig(text).then_some(Reason::Kubeconfig) }
}

fn has_private_key(text: &str) -> bool {
    let is_encoded_key = |(at, _): (usize, &str)| {
        let beginning = text.get(at..at + 40).and_then(|encoded| STANDARD.decode(encoded).ok());
        beginning.is_some_and(|bytes| String::from_utf8_lossy(&bytes).contains("PRIVATE"))
    };
    let marks = ["PRIVATE KEY-----", "PRIVATE KEY BLOCK-----", "PuTTY-User-Key-File", "AGE-SECRET-KEY-"];
    marks.iter().any(|mark| text.contains(mark)) || text.match_indices(ENCODED_PEM).any(is_encoded_key)
}

/// kubectl needs no `kind` in one, and also reads JSON.
fn is_kubeconfig(text: &str) -> bool {
    let has_key = |key: &&str| text.contains(&format!("{key}:")) || text.contains(&format!("\"{key}\""));
    [["clusters", "contexts"], ["users", "user"]].iter().any(|keys| keys.iter().all(has_key))
}
