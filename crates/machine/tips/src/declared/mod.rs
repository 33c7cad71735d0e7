//! Tools that declare their commands and flags with cobra.

mod commands;
mod flags;
mod habits;

use crate::case::Case;
use crate::finding::Finding;
use crate::source::Args;
use cobra::{Flag, Flags, Lookup, Version};
use shell::record::Run;

/// A declared command, without the type of its function.
pub struct Command {
    /// The names after the program's.
    pub path: Vec<&'static str>,
    pub aliases: &'static [&'static str],
    pub flags: Vec<&'static Flag>,
}

/// A run, read with the declarations of its tool.
pub struct Call<'a> {
    case: &'a Case<'a>,
    pub tool: &'static str,
    /// The subcommands that were recognized.
    pub path: Vec<&'static str>,
    pub usage: &'static str,
    /// The line of its first example.
    pub example: Option<&'static str>,
    pub is_group: bool,
    /// The first word after them that is no flag.
    pub word: Option<String>,
    /// The flags and operands, as far as they are valid.
    pub flags: Flags,
    pub is_valid: bool,
    pub version: Version,
    /// All commands of the tool.
    pub commands: Vec<Command>,
}

impl<'a> std::ops::Deref for Call<'a> {
    type Target = Case<'a>;

    fn deref(&self) -> &Case<'a> {
        self.case
    }
}

pub fn explain(case: &Case<'_>) -> Option<Finding> {
    if case.run.fact::<kube_client::facts::Unsimulated>().is_some() {
        return None;
    }

    let call = Call::new(case).filter(|call| !call.flags.wants_help() && call.verb() != "help")?;
    let in_line = habits::command(&call)
        .or_else(|| commands::unknown(&call))
        .or_else(|| crate::kubectl::separator(&call))
        .or_else(|| flags::explain(&call));
    if in_line.is_some() || !call.is_valid {
        return in_line;
    }

    match call.tool {
        "etcdctl" | "etcdutl" => crate::etcd::explain(&call),
        "kubectl" => crate::kubectl::explain(&call),
        "helm" => Some(crate::helm::explain(&call)?.or_see("helm-and-kustomize")),
        _ => Some(commands::kubeadm(&call)?.or_see("kubeadm-and-from-scratch")),
    }
}

/// The commands and flags of one of etcd's tools after `kubectl exec POD --`. A container records no facts, so the tool of
/// the node supplies the declarations.
pub fn in_container(case: &Case<'_>) -> Option<Finding> {
    if command_path(case) != ["exec"] {
        return None;
    }

    let inner = case.after_separator().filter(|inner| matches!(inner.program(), "etcdctl" | "etcdutl"))?;
    let run = case.search.trial(&format!("{} --help", inner.program()))?.tool()?;
    let tool = run.fact::<cmd_etcd::facts::Declaration>()?;

    let call = Call::read(&inner, tool.root, Lookup { version: tool.version, prefixes: true });
    if call.flags.wants_help() || call.word.as_deref() == Some("help") || !case.has_failed() && !call.is_group {
        return None;
    }
    habits::command(&call).or_else(|| commands::unknown(&call)).or_else(|| flags::explain(&call))
}

/// Whether Helm or one of etcd's tools has only printed the help of a group, for which its exit code is 0.
pub fn lacks_subcommand(run: &Run) -> bool {
    if let Some(tool) = run.fact::<kube_client::facts::Declaration>().filter(|tool| tool.0.name == "helm") {
        let found = kube_client::cmdline::find(tool.0, &run.words()[1..]);
        return found.chain.len() > 1 && found.command().run.is_none() && found.word().is_some();
    }

    run.fact::<cmd_etcd::facts::Declaration>().is_some_and(|tool| {
        let found = Lookup { version: tool.version, prefixes: true }.find(tool.root, &run.words()[1..]);
        found.chain.len() > 1 && found.command().run.is_none() && !found.flags().is_ok_and(|flags| flags.wants_help())
    })
}

/// The full names of the subcommands of a run; none if its tool declares none.
pub fn command_path(case: &Case<'_>) -> Vec<&'static str> {
    Call::new(case).map_or_else(Vec::new, |call| call.path)
}

/// Whether the tool of a run has this subcommand.
pub fn has_subcommand(run: &Run, name: &str) -> bool {
    run.fact::<cmd_etcd::facts::Declaration>()
        .is_some_and(|tool| tool.root.children.iter().any(|child| child.is_called(name)))
        || run
            .fact::<kube_client::facts::Declaration>()
            .is_some_and(|tool| tool.0.children.iter().any(|child| child.is_called(name)))
}

impl<'a> Call<'a> {
    pub fn new(case: &'a Case<'a>) -> Option<Self> {
        let call = match case.run.fact::<cmd_etcd::facts::Declaration>() {
            Some(tool) => Self::read(case, tool.root, Lookup { version: tool.version, prefixes: true }),
            None => {
                let root = case.run.fact::<kube_client::facts::Declaration>()?.0;
                Self::read(case, root, Lookup { version: Version::LATEST, prefixes: false })
            }
        };
        (call.tool == case.program()).then_some(call)
    }

    fn read<R: Copy>(case: &'a Case<'a>, root: &'static cobra::Command<R>, lookup: Lookup) -> Self {
        let found = lookup.find(root, &case.args.0[1..]);
        let mut flags = found.unparsed();
        let is_valid = flags.parse(&found.rest).is_ok() && flags.check_version(lookup.version).is_ok();
        let mut commands = Vec::new();
        collect(root, &[], lookup.version, &mut commands);

        Self {
            case,
            tool: root.name,
            path: found.chain[1..].iter().map(|command| command.name).collect(),
            usage: found.command().usage,
            example: found.command().examples.first().map(|(_, line)| *line),
            is_group: found.command().run.is_none(),
            word: found.word().map(str::to_owned),
            flags,
            is_valid,
            version: lookup.version,
            commands,
        }
    }

    /// Such as `etcdctl lease grant`.
    pub fn title(&self) -> String {
        [&[self.tool], &self.path[..]].concat().join(" ")
    }

    /// The first subcommand; empty if there is none.
    pub fn verb(&self) -> &'static str {
        self.path.first().copied().unwrap_or_default()
    }

    /// The words before `--` that are neither subcommands nor flags. For etcd's tools, also those after it.
    pub fn operands(&self) -> Vec<&str> {
        let operands = if self.tool.starts_with("etcd") { &self.flags.args } else { self.flags.before_dash() };
        operands.iter().map(String::as_str).collect()
    }

    /// The declaration of a flag of this command, by its long name.
    pub fn flag(&self, name: &str) -> Option<&'static Flag> {
        self.flags.known().iter().copied().find(|flag| flag.name == name && flag.versions.contain(self.version))
    }

    /// The indexes of the arguments that are subcommands or operands.
    pub fn positions(&self) -> Vec<usize> {
        let mut positions = Vec::new();
        let mut words = self.args.0.iter().enumerate().skip(1).take_while(|(_, word)| *word != "--");
        while let Some((index, word)) = words.next() {
            if !word.starts_with('-') || word == "-" {
                positions.push(index);
            } else if self.flags.spelled(word).is_some_and(|flag| flag.bare.is_none()) {
                words.next();
            }
        }
        positions
    }

    /// The subcommands and operands as you typed them.
    pub fn positionals(&self) -> Vec<&str> {
        self.positions().into_iter().map(|index| self.args.0[index].as_str()).collect()
    }

    /// The arguments with other words in place of some of the [`Call::positionals`].
    pub fn with_positionals(&self, range: std::ops::Range<usize>, words: &[&str]) -> Args {
        let positions = self.positions();
        let start = positions.get(range.start).copied().unwrap_or(positions.last().map_or(1, |last| last + 1));
        let removed = positions.iter().take(range.end).skip(range.start);
        removed
            .rev()
            .fold(self.args.clone(), |args, index| args.splice(*index..index + 1, &[]))
            .splice(start..start, words)
    }

    pub fn with_operands(&self, words: &[&str]) -> Args {
        self.with_positionals(self.path.len()..usize::MAX, words)
    }

    /// The arguments without these flags and their values.
    pub fn without(&self, names: &[&str]) -> Args {
        let mut kept = Vec::new();
        let mut words = self.args.0.iter();
        while let Some(word) = words.next() {
            let spelling = if word.starts_with("--") { word.split('=').next() } else { word.get(..2) };
            match spelling.and_then(|spelling| self.flags.spelled(spelling)).filter(|flag| names.contains(&flag.name)) {
                Some(flag) if flag.bare.is_none() && spelling == Some(word) => drop(words.next()),
                Some(_) => {}
                None if word == "--" => kept.extend([word].into_iter().chain(words.by_ref()).cloned()),
                None => kept.push(word.clone()),
            }
        }
        Args(kept)
    }

    /// The arguments with this value for a flag.
    pub fn with_flag(&self, name: &str, value: &str) -> Args {
        match self.flag(name).filter(|flag| flag.bare.is_none()).and_then(|flag| flag.short) {
            Some(short) => self.without(&[name]).add(&[&format!("-{short}"), value]),
            None => self.without(&[name]).add(&[&format!("--{name}={value}")]),
        }
    }

    /// Another command of this tool, with those of the flags `kept` that this call has.
    pub fn sibling(&self, words: &[&str], kept: &[&str]) -> Args {
        let given = kept.iter().filter(|name| self.flags.changed(name));
        let args = Args::new(words).splice(0..0, &[&self.args.0[0]]);
        given.fold(args, |args, name| args.add(&[&format!("--{name}={}", self.flags.text(name))]))
    }

    /// Explains the first of these flags that names a file which does not exist.
    pub fn missing_file(&self, names: &[&str]) -> Option<Finding> {
        for name in names.iter().filter(|name| self.flags.changed(name)) {
            for value in self.flags.list(name) {
                // Only this flag can have a key before its path.
                let path = if *name == "from-file" { value.rsplit('=').next()? } else { value.as_str() };
                if let Some(finding) = crate::files::missing(self, path) {
                    return Some(finding);
                }
            }
        }
        None
    }
}

fn collect<R: Copy>(parent: &cobra::Command<R>, path: &[&'static str], version: Version, all: &mut Vec<Command>) {
    for child in parent.children_in(version).filter(|child| !child.is_hidden()) {
        let path = [path, &[child.name]].concat();
        collect(child, &path, version, all);
        all.push(Command { path, aliases: child.aliases, flags: child.local_flags().collect() });
    }
}
