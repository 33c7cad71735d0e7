//! Recognizes the commands that today's tools refuse or warn about, and writes their present form.

use super::commands::from_program;
use super::programs::{self, is_flag};
use super::words::{is_among, words};
use lesson::outdated::{COMMANDS, CONNECTION_FLAGS, FLAGS, NEEDLESS_FLAGS, moved_to_etcdutl};
use protocol::EtcdRelease;

/// The flags whose value may be the next word, as far as they come before the words that matter here.
const WITH_VALUE: &str = "-c -C -f -n -o -w --ca-file --cacert --cert --cert-file --container --context --data-dir \
    --endpoints --key --key-file --kubeconfig --namespace --password --peers --user --write-out";
/// The tool, a former flag, and its present name.
const RENAMED: [(&str, &str, &str); 5] = [
    ("etcdctl", "--ca-file", "--cacert"),
    ("etcdctl", "--cert-file", "--cert"),
    ("etcdctl", "--key-file", "--key"),
    ("etcdctl", "--peers", "--endpoints"),
    ("kubectl", "--delete-local-data", "--delete-emptydir-data"),
];
/// What separates the commands of a line. After `--` comes the one for a container.
const OPERATORS: &str = "| || && ; --";
/// The most bytes of a command that is examined.
const COMMAND_MAX: usize = 4_000;

/// Why a command is outdated.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outdated {
    /// Sentences, with code between backticks.
    pub reason: String,
    /// The whole command as you write it today, if there is a direct replacement.
    pub today: Option<String>,
    /// A release of etcd that has the command, and the command for its prompt.
    pub works_on: Option<(EtcdRelease, String)>,
}

/// One program with its arguments, while it is being brought up to date.
struct Call {
    tool: String,
    arguments: Vec<String>,
    reasons: Vec<String>,
    has_replacement: bool,
    works_on: Option<EtcdRelease>,
}

impl Outdated {
    /// `None` for a command that is current, or unknown.
    pub fn of(command: &str) -> Option<Self> {
        // What follows `<<` is a file.
        let line = command.split("<<").next().unwrap_or(command);
        if line.len() > COMMAND_MAX {
            return None;
        }

        let all: Vec<&str> = words(line).map(|word| word.text).collect();
        if let ["export", "ETCDCTL_API=3"] = all[..] {
            let reason = "Version 3 of the API has been the default since etcd 3.4, so you don't need this variable.";
            return Some(Self { reason: reason.to_owned(), today: None, works_on: None });
        }

        let mut outdated = Self { reason: String::new(), today: None, works_on: None };
        let mut today: Vec<String> = Vec::new();
        let mut has_replacement = line == command;
        for part in all.split_inclusive(|word| is_among(word, OPERATORS)) {
            let Some(call) = Call::renewed(part) else {
                today.extend(part.iter().map(|word| (*word).to_owned()));
                continue;
            };

            if today.is_empty() {
                outdated.works_on = call.works_on.map(|release| (release, command.replacen("./etcd", "etcd", 1)));
            }
            let prefix = &part[..part.len() - from_program(part).len()];
            today.extend(prefix.iter().filter(|word| !word.starts_with("ETCDCTL_API=")).map(|word| (*word).to_owned()));
            today.push(call.tool);
            today.extend(call.arguments);
            has_replacement &= call.has_replacement;
            outdated.reason = format!("{} {}", outdated.reason, call.reasons.join(" ")).trim_start().to_owned();
        }

        outdated.today = has_replacement.then(|| today.join(" "));
        (!outdated.reason.is_empty()).then_some(outdated)
    }
}

fn flag_name(word: &str) -> &str {
    word.split('=').next().unwrap_or(word)
}

impl Call {
    /// The present form of a command; `None` if that is the one it has.
    fn renewed(words: &[&str]) -> Option<Self> {
        let [program, arguments @ ..] = from_program(words) else { return None };
        let written = programs::name(program);
        let mut call = Self {
            tool: programs::meant_by(written).to_owned(),
            arguments: arguments.iter().map(|word| (*word).to_owned()).collect(),
            reasons: Vec::new(),
            has_replacement: true,
            works_on: None,
        };

        let subcommands = programs::subcommands(&call.tool)?;
        // A plugin has flags of its own.
        if call.positionals().first().is_some_and(|(_, word)| !is_among(word, subcommands) || word == "krew") {
            return None;
        }

        call.renew_command();
        call.renew_etcdctl();
        call.renew_exec();
        call.renew_flags();
        if call.reasons.is_empty() {
            return None;
        }
        if programs::meant_by(written) != written {
            call.reasons.push(format!("The name `{written}` also lacks a letter."));
            call.works_on = None;
        }
        Some(call)
    }

    /// The name under which the tables list its tool.
    fn listed_tool(&self) -> &str {
        if self.tool == "k" { "kubectl" } else { &self.tool }
    }

    /// The arguments that are neither flags nor their values, with their indexes.
    fn positionals(&self) -> Vec<(usize, String)> {
        let is_value = |index: usize| index > 0 && is_among(&self.arguments[index - 1], WITH_VALUE);
        let all = self.arguments.iter().cloned().enumerate();
        all.filter(|(index, word)| !word.starts_with('-') && !is_value(*index)).collect()
    }

    /// The tool with the first of its positionals.
    fn title(&self, depth: usize) -> String {
        let words: Vec<String> = self.positionals().into_iter().take(depth).map(|(_, word)| word).collect();
        format!("{} {}", self.listed_tool(), words.join(" "))
    }

    /// Removes these flags with their values.
    fn remove(&mut self, is_unwanted: impl Fn(&str) -> bool) {
        let mut words = std::mem::take(&mut self.arguments).into_iter();
        while let Some(word) = words.next() {
            if !is_flag(&word) || !is_unwanted(flag_name(&word)) {
                self.arguments.push(word);
            } else if is_among(&word, WITH_VALUE) || word == "--generator" {
                words.next();
            }
        }
    }

    fn renew_command(&mut self) {
        let positionals = self.positionals();
        let row = COMMANDS.iter().filter(|(tool, ..)| *tool == self.listed_tool()).find_map(|row| {
            let typed = positionals.get(..row.1.split(' ').count())?;
            let fits = |(choices, (_, word)): (&str, &(usize, String))| choices.split('|').any(|choice| choice == word);
            row.1.split(' ').zip(typed).all(fits).then_some((row, typed))
        });
        let Some(((tool, _, replacement, reason), typed)) = row else { return };

        let names: Vec<&str> = typed.iter().map(|(_, word)| word.as_str()).collect();
        self.reasons.push(format!("`{}` {reason}", names.join(" ")));
        self.works_on = match *tool {
            "etcdctl" => Some(EtcdRelease::V3_3),
            "etcdutl" => Some(EtcdRelease::V3_5),
            _ => None,
        };

        // The commands of version 2 have other flags, and these two also other operands.
        let (first, last) = (typed[0].0, typed[typed.len() - 1].0);
        let has_own_flags = *tool == "etcdctl" && self.arguments[last..].iter().any(|word| is_flag(word));
        self.has_replacement = !replacement.is_empty() && !has_own_flags && !is_among(names[0], "backup exec-watch");
        if self.has_replacement {
            self.arguments.splice(first..=last, replacement.split(' ').map(str::to_owned));
        }
    }

    fn renew_etcdctl(&mut self) {
        let has_data_dir = self.arguments.iter().any(|word| flag_name(word) == "--data-dir");
        let title = self.title(2);
        match title.split(' ').collect::<Vec<_>>()[..] {
            ["etcdctl", "snapshot", verb @ ("restore" | "status")] => self.move_to_etcdutl(&format!("snapshot {verb}")),
            ["etcdctl", "defrag", ..] if has_data_dir => self.move_to_etcdutl("defrag --data-dir"),
            ["etcdctl", "ls", ref folder @ ..] => {
                self.reasons
                    .push("`ls` belongs to version 2 of etcd's API. Version 3 lists keys with `get`.".to_owned());
                self.works_on = Some(EtcdRelease::V3_3);
                let prefix = folder.first().filter(|word| !is_among(word, OPERATORS));
                self.has_replacement = !self.arguments.iter().any(|word| is_among(word, OPERATORS));
                self.arguments = ["get", prefix.unwrap_or(&"/"), "--prefix", "--keys-only"].map(str::to_owned).into();
            }
            ["etcdctl", ""] if self.arguments == ["--version"] => {
                self.reasons.push("`--version` belongs to version 2 of etcd's API.".to_owned());
                self.works_on = Some(EtcdRelease::V3_3);
                self.arguments = vec!["version".to_owned()];
            }
            _ => {}
        }
    }

    fn move_to_etcdutl(&mut self, command: &str) {
        self.reasons.push(moved_to_etcdutl(command));
        self.works_on = Some(EtcdRelease::V3_5);
        "etcdutl".clone_into(&mut self.tool);
        self.remove(|flag| CONNECTION_FLAGS.contains(&flag.trim_start_matches('-')));
    }

    fn renew_exec(&mut self) {
        let has_dashes = self.arguments.iter().any(|word| word.ends_with("--") || word.contains(['–', '—']));
        if self.title(1) != "kubectl exec" || has_dashes {
            return;
        }

        let Some((index, word)) = self.positionals().into_iter().nth(2) else { return };
        let is_program = programs::is_program(&word) || programs::is_ambiguous(&word) || word.contains("bin/");
        if is_program || programs::subcommands(&word).is_some() {
            self.reasons.push("`exec` needs `--` before the command for the container.".to_owned());
            // Flags of kubectl could follow the command.
            self.has_replacement &= !self.arguments[index..].iter().any(|word| is_among(word, "-n -c -it --namespace"));
            self.arguments.insert(index, "--".to_owned());
        }
    }

    fn renew_flags(&mut self) {
        let (tool, title) = (self.listed_tool().to_owned(), self.title(1));
        let own = self.arguments.iter().position(|word| word == "--").unwrap_or(self.arguments.len());
        let mut needless = Vec::new();

        for index in 0..own {
            let word = self.arguments[index].clone();
            let name = flag_name(&word);
            let next = self.arguments.get(index + 1).map_or("", String::as_str);

            let reason = if let Some((.., why)) = FLAGS.iter().find(|row| row.0 == title && is_among(name, row.1)) {
                self.has_replacement = false;
                format!("`{name}` {why}")
            } else if NEEDLESS_FLAGS.iter().any(|(of, names)| *of == tool && is_among(name, names)) {
                needless.push(name.to_owned());
                format!("Only older versions of `{tool}` have `{name}`.")
            } else if let Some((.., new)) = RENAMED.iter().find(|(of, old, _)| *of == tool && *old == name) {
                self.arguments[index] = word.replacen(name, new, 1);
                format!("`{name}` is now called `{new}`.")
            } else if tool != "kubectl" {
                continue;
            } else if name == "--record" {
                needless.push(name.to_owned());
                "`--record` is deprecated. The annotation `kubernetes.io/change-cause` fills the history.".to_owned()
            } else if word == "--dry-run" && !is_among(next, "client server none") && !next.starts_with('=') {
                "--dry-run=client".clone_into(&mut self.arguments[index]);
                "`--dry-run` without a value is deprecated.".to_owned()
            } else if name == "--cpu-percent" {
                self.has_replacement &= word != name;
                self.arguments[index] = word.replacen(name, "--cpu", 1) + "%";
                "`--cpu-percent` is deprecated. `--cpu` takes a percentage.".to_owned()
            } else {
                continue;
            };

            if !self.reasons.contains(&reason) {
                self.reasons.push(reason);
            }
        }
        self.remove(|flag| needless.iter().any(|name| name == flag));
    }
}
