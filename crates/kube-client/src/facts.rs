//! What kubectl, Helm and kubeadm record about a run, for tips. kubectl also records its final `Failure`.

use crate::client::Resource;
use crate::cmdline::{Command, Found};
use json::Value;
use shell::Process;
use std::rc::Rc;

/// The commands of the tool that has run.
pub struct Declaration(pub &'static Command);

/// What the kubeconfig and the flags say.
pub struct Configuration {
    /// `None` if the context does not exist.
    pub namespace: Option<String>,
    pub has_clusters: bool,
}

/// The resources that the server has.
pub struct Resources(pub Vec<Rc<Resource>>);

/// A word that names no resource.
pub struct UnknownType(pub String);

/// The `Status` object with which the server has refused a request. The tool may have expected it.
pub struct Refusal(pub Value);

/// No object matches the request.
pub struct NothingFound;

/// A file that the tool has read objects from.
pub struct Manifest {
    /// As in the command line; `None` for standard input.
    pub path: Option<String>,
    pub text: String,
}

/// Gives the notice for a flag or a subcommand that the real tool may have, unless it is a misspelling.
pub fn report_unknown(process: &Process, found: &Found, word: &str) {
    let names: Vec<&str> = match word.starts_with('-') {
        true => found.unparsed().known().iter().map(|flag| flag.name).collect(),
        false => found.command().children.iter().map(|child| child.name).collect(),
    };
    shell::options::unknown_among(process, word, &names);
}
