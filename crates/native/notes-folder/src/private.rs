//! The files that are never served or published, even if a note names them.

use crate::keys;
use std::fmt;

/// The keys with which a user in a kubeconfig can begin.
const CREDENTIALS: [&str; 7] = [
    "auth-provider",
    "client-certificate",
    "client-certificate-data",
    "client-key",
    "client-key-data",
    "exec",
    "token",
];

/// Why a file stays out.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Reason {
    Hidden,
    Package,
    Environment,
    Ignored,
    Draft,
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
            Self::Draft => "a draft",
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

/// What the text of a file gives away. This is not for Markdown, because notes quote both as examples.
pub(crate) fn by_content(text: &str) -> Option<Reason> {
    if keys::has_any(text) { Some(Reason::PrivateKey) } else { is_kubeconfig(text).then_some(Reason::Kubeconfig) }
}

/// kubectl needs no `kind` in one, and also reads JSON. The values of a chart often have `users` and a `user` too.
fn is_kubeconfig(text: &str) -> bool {
    let has_key = |key: &str| text.contains(&format!("{key}:")) || text.contains(&format!("\"{key}\""));
    let words = text.split(|c: char| !c.is_alphanumeric() && c != '-').filter(|word| !word.is_empty());
    let has_credentials =
        || words.clone().zip(words.clone().skip(1)).any(|(one, next)| one == "user" && CREDENTIALS.contains(&next));
    has_key("clusters") && has_key("contexts") || has_key("users") && has_credentials()
}
