//! What kubectl, Helm and kubeadm record about a run, for tips. kubectl also records its final `Failure`.

use crate::client::Resource;
use crate::cmdline::{Command, Found};
use json::Value;
use shell::Process;
use std::cell::RefCell;
use std::rc::Rc;

/// The commands of the tool that has run.
pub struct Declaration(pub &'static Command);

/// What the kubeconfig and the flags say.
pub struct Configuration {
    /// `None` if the context does not exist.
    pub namespace: Option<String>,
    pub has_clusters: bool,
}

/// The tool asks for a name and a password, because the kubeconfig has no credentials.
pub struct NoCredentials {
    /// Empty if the context names none.
    pub user: String,
}

/// The id of a bootstrap token for which the cluster has no signature.
pub struct UnknownToken(pub String);

/// The resources that the server has.
pub struct Resources(pub Vec<Rc<Resource>>);

/// A word that names no resource.
pub struct UnknownType(pub String);

/// The `Status` object with which the server has refused a request. The tool may have expected it.
pub struct Refusal(pub Value);

/// The first requests with which a run has changed objects. They share one fact, so that they leave room for others.
#[derive(Clone, Default)]
pub struct Writes(pub Rc<RefCell<Vec<Write>>>);

/// A request that has created, changed or deleted an object.
pub struct Write {
    pub method: String,
    /// Without the query.
    pub path: String,
    pub is_new: bool,
    /// The object as JSON, if the tool has read it just before; otherwise empty.
    pub before: Vec<u8>,
    pub response: Vec<u8>,
}

/// `kubectl cp` could not start `tar` in a container.
pub struct NoTar {
    pub pod: Value,
    pub container: String,
    /// The path in the container that was to be read or written.
    pub file: String,
}

/// No object matches the request.
pub struct NothingFound;

/// Objects in the output that may have a fault.
pub struct Shown {
    /// Each has a `kind` and `metadata`. Only one that was shown in full has more.
    pub objects: Vec<Value>,
    /// In seconds since 1970.
    pub at: i64,
}

/// A file that the tool has read objects from.
pub struct Manifest {
    /// As in the command line; `None` for standard input.
    pub path: Option<String>,
    pub text: String,
}

/// The line has a subcommand or a flag that only the real tool may have.
pub struct Unsimulated;

/// What the real tool has beyond its declarations here. Any other unknown word is a mistake.
pub struct Omissions {
    /// Subcommands with their whole path, such as `helm repo index`.
    pub commands: &'static [&'static str],
    /// The flags that at least one subcommand lacks, without hyphens and separated by spaces.
    pub flags: &'static str,
}

impl Omissions {
    /// Whether only the real tool has this word as a subcommand of the one that was found.
    pub fn has_command(&self, found: &Found, word: &str) -> bool {
        self.commands.contains(&format!("{} {word}", found.path()).as_str())
    }

    /// Gives the notice for a rejected line, if the real tool may accept it.
    pub fn report(&self, process: &Process, found: &Found) {
        // The phases of kubeadm change with each release, so they are not listed.
        let is_phase = found.chain.iter().any(|command| command.name == "phase");

        let command =
            found.word().filter(|word| is_phase && found.command().run.is_none() || self.has_command(found, word));
        let flag = found
            .unknown_flag()
            .filter(|flag| is_phase || self.flags.split(' ').any(|name| flag.strip_prefix("--") == Some(name)));

        if let Some(word) = command.or(flag) {
            process.record_fact(|| Unsimulated);
            shell::options::unknown(process, word);
        }
    }
}
