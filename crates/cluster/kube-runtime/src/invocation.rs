//! All that a component knows when it starts: its command line, and the files that it can read.

use crate::connection::Machine;
use certificate::{Certificate, primes, tls};
use net::Bytes;
use sorted::SortedMap;

use kube_api::User;

/// The error for a file of CAs without one (client-go: `util/cert`).
pub const NO_CERTIFICATES: &str = "data does not contain any valid RSA or ECDSA certificates";

/// The file with the host name of a machine.
pub const HOSTNAME_FILE: &str = "/etc/hostname";

/// How systemd or a container runtime starts a program.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Invocation {
    /// The command line, which begins with the program's name.
    pub arguments: Vec<String>,
    /// The variables of the container. Only etcd gets them, because no other component reads any.
    pub variables: Vec<(String, String)>,
    /// The tag of the container's image, which is the program's version: `v1.36.2`.
    pub release: String,
    /// The service account of the container, for a program without a kubeconfig.
    pub account: Option<User>,
    /// The files by path. A container only sees those in its volumes.
    pub files: SortedMap<String, Bytes>,
    pub machine: Machine,
    /// Volumes from the node: the path in the container and the path on the node.
    pub mounts: Vec<(String, String)>,
}

impl Invocation {
    /// The value of a flag. The last occurrence wins.
    pub fn flag(&self, name: &str) -> Option<&str> {
        value_of(&self.arguments.iter().map(String::as_str).collect::<Vec<_>>(), name)
    }

    /// The value of a flag, unless it is empty.
    pub fn given(&self, name: &str) -> Option<&str> {
        self.flag(name).filter(|value| !value.is_empty())
    }

    /// All values of a flag that can be repeated, or list several with commas.
    pub fn list(&self, name: &str) -> Vec<&str> {
        let words: Vec<&str> = self.arguments.iter().map(String::as_str).collect();
        let value = |at: usize| match after_flag(words[at], name)? {
            "" => words.get(at + 1).copied(),
            rest => rest.strip_prefix('='),
        };
        (0..words.len())
            .filter_map(value)
            .flat_map(|value| value.split(','))
            .filter(|value| !value.is_empty())
            .collect()
    }

    /// The value of a flag that is true if it has none.
    pub fn switch(&self, name: &str) -> Option<bool> {
        self.arguments.iter().rev().find_map(|word| match after_flag(word, name)? {
            "" => Some(true),
            rest => Some(rest.strip_prefix('=')?.starts_with(['t', 'T', '1'])),
        })
    }

    /// The name of its node: `--hostname-override`, or else the host name, if it can read that
    /// (`component-helpers/node/util`, `GetHostname`).
    pub fn node_name(&self) -> Option<String> {
        let host = self.files.get(HOSTNAME_FILE).and_then(|content| str::from_utf8(content).ok());
        let name = self.given("hostname-override").or(host)?.trim();
        (!name.is_empty()).then(|| name.to_ascii_lowercase())
    }

    /// The version, or `usual` for an image without a version tag.
    pub fn release_or(&self, usual: &str) -> String {
        if self.release.starts_with('v') { self.release.clone() } else { usual.to_owned() }
    }

    /// The log message about the serving address. `port` is the component's default port.
    pub fn serving(&self, port: u16) -> String {
        let address = self.flag("bind-address").filter(|address| *address != "0.0.0.0").unwrap_or("[::]");
        let own = port.to_string();
        format!("Serving securely on {address}:{}", self.flag("secure-port").unwrap_or(&own))
    }

    /// The content of a file.
    ///
    /// # Errors
    /// The file does not exist, in the words of the operating system.
    pub fn read(&self, path: &str) -> Result<&[u8], String> {
        self.files.get(path).map(Bytes::as_slice).ok_or_else(|| format!("open {path}: no such file or directory"))
    }

    /// The certificate in the file of one flag, with its key in that of another; `None` without both flags.
    ///
    /// # Errors
    /// One flag or file is missing, or the files are no pair.
    pub fn key_pair(&self, certificate: &str, key: &str) -> Result<Option<Certificate>, String> {
        match (self.given(certificate), self.given(key)) {
            (None, None) => Ok(None),
            (Some(certificate), Some(key)) => tls::key_pair(self.read(certificate)?, self.read(key)?).map(Some),
            _ => Err("missing filename for serving cert".into()),
        }
    }

    /// The CAs in the file of a flag (`dynamiccertificates`). `purpose` is for the error.
    ///
    /// # Errors
    /// The file is missing or has no certificate.
    pub fn authorities(&self, flag: &str, purpose: &str) -> Result<Vec<Certificate>, String> {
        let Some(path) = self.given(flag) else { return Ok(Vec::new()) };
        let found = Some(Certificate::read_all(self.read(path)?)).filter(|all| !all.is_empty());
        found.ok_or_else(|| format!("error loading CA bundle for \"{purpose}::{path}\": {NO_CERTIFICATES}"))
    }

    /// The fingerprint of the private key in a file (client-go: `keyutil`).
    ///
    /// # Errors
    /// The file is missing or has no such key.
    pub fn private_key(&self, path: &str) -> Result<String, String> {
        let why = "data does not contain a valid RSA or ECDSA private key";
        let key = certificate::key_of(self.read(path)?).map(|key| primes::fingerprint(&key));
        key.ok_or_else(|| format!("error reading private key file {path}: {why}"))
    }

    /// Replaces the content of its volumes from the node with these files of the node.
    pub fn mount(&mut self, files: &mut dyn Iterator<Item = (&String, Bytes)>) {
        let mounts = &self.mounts;
        self.files.retain(|path, _| mounts.iter().all(|(inside, _)| beneath(path, inside).is_none()));
        for (path, content) in files {
            for (inside, outside) in mounts {
                if let Some(rest) = beneath(path, outside) {
                    self.files.insert(format!("{inside}{rest}"), content.clone());
                }
            }
        }
    }

    /// The volume that has a path in the container. A mount hides what another one has at its place.
    pub fn mount_of(&self, path: &str) -> Option<&(String, String)> {
        let around = self.mounts.iter().filter(|(inside, _)| beneath(path, inside).is_some());
        around.max_by_key(|(inside, _)| inside.len())
    }

    /// The path on the node for a path in the container, if it is in a volume.
    pub fn on_node(&self, path: &str) -> Option<String> {
        let (inside, outside) = self.mount_of(path)?;
        Some(format!("{outside}{}", beneath(path, inside)?))
    }

    /// The path in the container for a path on the node, if a volume has it.
    pub fn in_container(&self, path: &str) -> Option<String> {
        self.mounts.iter().find_map(|(inside, outside)| Some(format!("{inside}{}", beneath(path, outside)?)))
    }
}

/// The rest of a path that is a directory or in it.
pub fn beneath<'a>(path: &'a str, folder: &str) -> Option<&'a str> {
    path.strip_prefix(folder).filter(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// The value of a flag on a command line. It can be the next word.
pub fn value_of<'a>(words: &[&'a str], name: &str) -> Option<&'a str> {
    let at = words.iter().rposition(|word| after_flag(word, name).is_some())?;
    words[at].split_once('=').map(|(_, value)| value).or_else(|| words.get(at + 1).copied())
}

/// The rest of a word that is the flag with this name: nothing, or `=` and a value. The components read an underscore in
/// a name as a hyphen (`component-base/cli/flag`, `WordSepNormalizeFunc`).
pub fn after_flag<'a>(word: &'a str, name: &str) -> Option<&'a str> {
    let (typed, rest) = word.strip_prefix("--")?.split_at_checked(name.len())?;
    let is_same = typed.bytes().zip(name.bytes()).all(|pair| pair.0 == pair.1 || pair == (b'_', b'-'));
    (is_same && (rest.is_empty() || rest.starts_with('='))).then_some(rest)
}
