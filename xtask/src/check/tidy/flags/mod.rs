//! A command reads every flag that it declares, unless the declaration says that it does not.
//!
//! A flag counts as read if its name is in a string in the code that the command can reach, or in the code that runs all
//! commands of its program.

mod items;

use std::collections::BTreeSet;

use crate::sh;
use anyhow::Result;
use items::Item;

/// The crates that declare flags with the types of another one.
const PROGRAMS: [&str; 3] = ["crates/machine/cmd-helm", "crates/machine/cmd-kubeadm", "crates/machine/cmd-kubectl"];

pub fn read() -> Result<Vec<String>> {
    let mut files = Vec::new();
    for file in super::sources(&["rs"])? {
        let path = file.strip_prefix(sh::root()).unwrap_or(&file).to_string_lossy().replace('\\', "/");
        let Some((folder, _)) = path.split_once("/src/").filter(|_| !path.contains("/test")) else { continue };
        let manifest = std::fs::read_to_string(sh::root().join(folder).join("Cargo.toml"));
        if manifest.is_ok_and(|text| text.contains("\ncobra.")) || PROGRAMS.contains(&folder) {
            let text = sh::files().read_file(&file)?;
            files.push((path, text));
        }
    }
    let advice = |offence| format!("{offence}; read it, or mark it as `unsupported` or `inert`");
    Ok(unread(&files).into_iter().map(advice).collect())
}

/// The names of the cobra flags in some code, and whether each one has a mark.
fn declared(code: &str) -> Vec<(&str, bool)> {
    let declaration = |text| -> Option<(&str, bool)> {
        let (_, arguments) = str::split_once(text, '(')?;
        let (name, rest) = arguments.trim_start().strip_prefix('"')?.split_once('"')?;
        let own = rest.split(";\n").next()?;
        Some((name, own.contains(".unsupported()") || own.contains(".inert()")))
    };
    code.split("Flag::").skip(1).filter_map(declaration).collect()
}

/// The strings in an item that can name a flag that it reads: not those that declare something, or keys of JSON.
fn names<'a>(item: &'a Item) -> Vec<&'a str> {
    let text = &item.text;
    if !text.contains("flag") && !text.contains("Flags") && !text.contains(": [") {
        return Vec::new();
    }
    let name = |(at, _)| {
        let (before, (name, after)) = (str::trim_end(&text[..at]), text[at + 1..].split_once('"')?);
        let word = before.rsplit(' ').next()?;
        let is_index =
            word.strip_suffix('[').is_some_and(|rest| rest.ends_with(|c: char| c.is_alphanumeric() || c == ']'));
        (!is_index && !after.starts_with(':') && !word.contains("Flag::") && !word.contains("Command::"))
            .then(|| name.trim_start_matches('-'))
    };
    text.match_indices('"').filter_map(name).collect()
}

/// The code of all programs. An item is known by its index.
struct Code<'a> {
    items: &'a [Item<'a>],
    mentions: Vec<BTreeSet<usize>>,
    names: Vec<Vec<&'a str>>,
    is_command: Vec<bool>,
}

impl<'a> Code<'a> {
    fn new(items: &'a [Item<'a>]) -> Self {
        let is_command = items.iter().map(|item| item.text.contains(": Command =")).collect();
        Self { items, mentions: items::mentions(items), names: items.iter().map(names).collect(), is_command }
    }

    /// An item and those that it leads to, through items that pass a test.
    fn reach(&self, start: usize, passes: impl Fn(usize) -> bool) -> Vec<usize> {
        let (mut found, mut open, mut is_seen) = (Vec::new(), vec![start], vec![false; self.items.len()]);
        while let Some(at) = open.pop() {
            if !std::mem::replace(&mut is_seen[at], true) {
                found.push(at);
                open.extend(self.mentions[at].iter().filter(|next| !is_seen[**next] && passes(**next)));
            }
        }
        found
    }

    /// The flags in the constants that a command is made of.
    fn flags(&self, command: usize) -> Vec<(&'a str, bool)> {
        let is_constant = |item: &Item| item.name.starts_with(char::is_uppercase) || item.text.contains("const fn ");
        let parts = self.reach(command, |at| !self.is_command[at] && is_constant(&self.items[at]));
        parts.into_iter().flat_map(|at| declared(&self.items[at].text)).collect()
    }

    /// The names that an item leads to, but not through another command, or kubectl's table of them.
    fn read_from(&self, start: usize) -> impl Iterator<Item = &'a str> {
        self.reach(start, |at| !self.is_command[at] && self.items[at].name != "EXTRAS")
            .into_iter()
            .flat_map(|at| &self.names[at])
            .copied()
    }

    /// The flags without a mark that neither a command nor its program reads.
    fn unread(&self, command: usize) -> Vec<&'a str> {
        let own = &self.items[command];
        let program = self.items.iter().position(|item| item.name == "TOOLS" && item.crate_name == own.crate_name);
        let heirs = self.reach(command, |at| self.is_command[at] && own.text.contains(".persistent("));
        let mut left: Vec<&str> =
            self.flags(command).iter().filter(|(_, is_marked)| !is_marked).map(|(flag, _)| *flag).collect();
        for reader in heirs.into_iter().chain(program) {
            if left.is_empty() {
                break;
            }
            // A subcommand's own flag hides the inherited one.
            let hidden = if reader != command && self.is_command[reader] { self.flags(reader) } else { Vec::new() };
            let read: Vec<&str> = self.read_from(reader).collect();
            left.retain(|flag| !read.contains(flag) || hidden.iter().any(|(name, _)| name == flag));
        }
        left
    }
}

/// A message for each flag without a mark that its command does not read. The files are pairs of path and text.
fn unread(files: &[(String, String)]) -> BTreeSet<String> {
    let items: Vec<Item> = files.iter().flat_map(|(path, text)| items::of_file(path, text)).collect();
    let (code, mut offences) = (Code::new(&items), BTreeSet::new());
    for (at, Item { path, name, .. }) in items.iter().enumerate().filter(|(at, _)| code.is_command[*at]) {
        offences.extend(code.unread(at).into_iter().map(|flag| format!("{path}: {name} does not read --{flag}")));
    }
    offences
}

#[cfg(test)]
mod tests {
    const ROOT: &str = r#"
static ROOT: Command = Command::group("tool", &[&get::GET, &debug::DEBUG]).persistent(&GLOBAL);
static GLOBAL: [Flag; 3] = [Flag::text("profile", ""), Flag::text("server", ""), Flag::text("v", "")];
pub static TOOLS: &[Tool] = &[Tool::new(|flags| flags.text("v"))];
pub fn connect(flags: &Flags) { flags.text("server"); }
"#;
    const GET: &str = r#"
pub static GET: Command = Command::leaf("get", &[Flag::text("image", ""), Flag::text("a", "").unsupported()], run);
fn run(flags: &Flags) { crate::connect(flags); pod["image"]; }
"#;
    const DEBUG: &str = r#"
pub static DEBUG: Command = Command::leaf("debug", &[Flag::text("image", ""), Flag::text("profile", "")], run);
fn run(flags: &Flags) { flags.text("image"); flags.text("profile"); }
"#;

    #[test]
    fn a_flag_is_not_read_because_another_command_reads_one_of_its_name() {
        let files = [("lib", ROOT), ("get", GET), ("debug", DEBUG)];
        let found = super::unread(&files.map(|(name, text)| (format!("crates/a/src/{name}.rs"), text.to_owned())));
        let expected =
            ["crates/a/src/get.rs: GET does not read --image", "crates/a/src/lib.rs: ROOT does not read --profile"];
        assert_eq!(Vec::from_iter(found), expected);
    }
}
