//! `kubectl config` (`k8s.io/kubectl/pkg/cmd/config`).

pub mod context;
pub mod set;
pub mod view;

use json::{Value, json};

use crate::cli::Cli;
use crate::cmdline::{Command, find};
use crate::commands::{ROOT, help_text};
use crate::failure::Failure;
use crate::kubeconfig::{KubeConfig, PARTS};

pub static CONFIG: Command = Command::group(
    "config",
    "SUBCOMMAND",
    "Show and change kubeconfig files",
    &[
        &view::VIEW,
        &set::SET_CLUSTER,
        &set::SET_CREDENTIALS,
        &context::SET_CONTEXT,
        &set::SET,
        &set::UNSET,
        &context::CURRENT_CONTEXT,
        &context::USE_CONTEXT,
        &context::GET_CONTEXTS,
        &view::GET_CLUSTERS,
        &view::GET_USERS,
        &context::DELETE_CLUSTER,
        &context::DELETE_CONTEXT,
        &context::DELETE_USER,
        &context::RENAME_CONTEXT,
    ],
)
.long(
    "Show and change kubeconfig files.\n\n The command uses:\n\n  1.  the file of --kubeconfig, if the flag is set\n  2.  \
     else the files in $KUBECONFIG, separated by colons and merged\n  3.  else ${HOME}/.kube/config",
);

/// Changes kubeconfig files.
pub struct Editor<'a> {
    cli: &'a Cli,
    config: KubeConfig,
}

impl<'a> Editor<'a> {
    pub fn open(cli: &'a Cli) -> Result<Self, Failure> {
        Ok(Self { cli, config: KubeConfig::load(&cli.process, &cli.flags)? })
    }

    pub fn config(&self) -> &KubeConfig {
        &self.config
    }

    /// The file for new entries.
    pub fn file(&self) -> &str {
        let exists = |name: &&str| self.cli.process.fs().exists(name);
        let mut names = self.config.files.iter().map(|(name, _)| name.as_str());
        names.clone().find(exists).or_else(|| names.next_back()).unwrap_or_default()
    }

    /// The index of the file that contains an entry, or else of the file for new entries.
    fn index(&self, part: &str, name: &str) -> usize {
        let has = |value: &Value| value[part].items().iter().any(|item| item["name"] == name);
        let known = self.config.files.iter().position(|(_, value)| has(value));
        known.unwrap_or_else(|| self.config.files.iter().position(|(file, _)| file == self.file()).unwrap_or(0))
    }

    /// Changes an entry of a section, and creates it if it does not exist.
    pub fn change(&mut self, part: &str, name: &str, change: impl FnOnce(&mut Value)) -> Result<(), Failure> {
        let field = PARTS.iter().find(|(known, _)| *known == part).map_or("", |(_, field)| field);
        let at = self.index(part, name);
        let Some((_, value)) = self.config.files.get_mut(at) else { return Ok(()) };
        if !value[part].is_array() {
            value[part] = json!([]);
        }
        let items = value[part].as_array_mut();
        let Some(items) = items else { return Ok(()) };
        let at_item = match items.iter().position(|item| item["name"] == name) {
            Some(at) => at,
            None => {
                items.push(json!({field: {}, "name": name}));
                items.sort_by(|a, b| a["name"].as_str().cmp(&b["name"].as_str()));
                items.iter().position(|item| item["name"] == name).unwrap_or(0)
            }
        };
        if !items[at_item][field].is_object() {
            items[at_item][field] = json!({});
        }
        change(&mut items[at_item][field]);
        self.write(at)
    }

    /// Removes an entry and returns it.
    pub fn remove(&mut self, part: &str, name: &str) -> Result<Option<Value>, Failure> {
        let at = self.index(part, name);
        let Some((_, value)) = self.config.files.get_mut(at) else { return Ok(None) };
        let Some(items) = value[part].as_array_mut() else { return Ok(None) };
        let Some(found) = items.iter().position(|item| item["name"] == name) else { return Ok(None) };
        let gone = items.remove(found);
        self.write(at)?;
        Ok(Some(gone))
    }

    /// Sets a top-level field.
    pub fn set(&mut self, field: &str, value: Value) -> Result<(), Failure> {
        let has = |(_, file): &(String, Value)| file[field].as_str().is_some_and(|text| !text.is_empty());
        let at = self.config.files.iter().position(has);
        let at = at.unwrap_or_else(|| self.index("contexts", ""));
        if let Some((_, file)) = self.config.files.get_mut(at) {
            file[field] = value;
        }
        self.write(at)
    }

    fn write(&mut self, at: usize) -> Result<(), Failure> {
        let Some((name, value)) = self.config.files.get_mut(at) else { return Ok(()) };
        value["apiVersion"] = "v1".into();
        value["kind"] = "Config".into();
        for (part, _) in PARTS {
            if !value[part].is_array() {
                value[part] = Value::Null;
            }
        }
        if value["current-context"].is_null() {
            value["current-context"] = "".into();
        }
        let fs = self.cli.process.fs();
        if let Some((directory, _)) = name.rsplit_once('/') {
            let _ = fs.mkdir_all(directory);
        }
        let written = fs.write(name, yaml::write(value).into_bytes());
        written.map_err(|error| Failure::plain(format!("open {name}: {}", error.to_string().to_lowercase())))
    }
}

/// The only argument.
fn one_name(cli: &Cli) -> Result<String, Failure> {
    match cli.args() {
        [name] => Ok(name.clone()),
        _ => Err(unexpected(cli)),
    }
}

/// Shows the help, and returns the error for a wrong number of arguments.
fn unexpected(cli: &Cli) -> Failure {
    let words: Vec<String> = cli.path.split(' ').skip(1).map(str::to_owned).collect();
    cli.print(help_text(&cli.process, &find(&ROOT, &words)));
    match cli.command.name.starts_with("delete-") {
        true => Failure::Silent(0),
        false => Failure::plain(format!("Unexpected args: [{}]", cli.args().join(" "))),
    }
}
