//! Decides what each block of a page is: commands, their output, a file, or hidden setup.

use crate::scripts;
use crate::statement::{Statement, assigned};
use std::ops::Range;

const SHELLS: [&str; 7] = ["sh", "bash", "zsh", "shell", "console", "shell-session", "shellsession"];
const PLAIN: [&str; 7] = ["", "text", "txt", "plain", "plaintext", "none", "output"];
/// How `kubectl` ends the line about an object.
const RESULTS: &str = "created configured unchanged deleted exposed scaled patched labeled annotated edited replaced \
    restarted updated cordoned uncordoned drained tainted autoscaled met out back namespace";
/// How many items before and after a block are searched for the name of its file.
const NEAR: usize = 12;

/// A part of a page, from its Markdown or from its elements.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Item {
    Heading,
    Prose(String),
    /// The text inside an HTML comment.
    Comment(String),
    /// `info` is what follows the opening fence: the language, and words such as `no-run` or `title="app.yaml"`. `line`
    /// is the number of the text's first line.
    Code {
        info: String,
        text: String,
        line: usize,
    },
}

/// What an item asks for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Role {
    Nothing,
    Run(Block),
    /// The block writes the file with this name.
    Save(String, Block),
    /// A script that runs unseen, before all blocks.
    Setup(String),
    /// A sentence for the author.
    Mistake(String),
}

impl Role {
    /// The words on its button, if it has one.
    pub fn label(&self) -> Option<String> {
        match self {
            Self::Run(_) => Some("Run".to_owned()),
            Self::Save(name, _) => Some(format!("Save as {name}")),
            _ => None,
        }
    }
}

/// What one button types.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Block {
    pub commands: Vec<Command>,
    /// The output of all of them, from a block of its own.
    pub shown: Option<Shown>,
    /// Whether Ctrl-C comes first.
    pub interrupts: bool,
    /// The terminal that the author has chosen.
    pub terminal: Option<protocol::TerminalId>,
}

/// A command with all its lines, and without its prompt.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Command {
    pub text: String,
    pub line: usize,
    pub addressee: Addressee,
    /// The output below it in the same block.
    pub shown: Option<Shown>,
}

/// Who is meant to read a command, according to its prompt on the page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Addressee {
    /// It has no prompt.
    Anyone,
    /// `$ `
    AnyShell,
    /// The shell of the reader's machine.
    OwnShell,
    /// `/ # `, `root@web:/# `
    OpenShell,
    /// `mysql> `
    Program,
}

/// Output on a page.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Shown {
    pub text: String,
    pub lines: Range<usize>,
}

impl Block {
    /// A block in which every line belongs to a command.
    pub(crate) fn of_script(text: &str, line: usize) -> Self {
        Self { commands: split(text, line, Style::Script), ..Self::default() }
    }

    /// A single command for the reader's own shell.
    pub(crate) fn of_own(text: String, line: usize) -> Self {
        Self { commands: vec![Command { text, line, addressee: Addressee::OwnShell, shown: None }], ..Self::default() }
    }

    /// Whether it only writes a file.
    pub fn is_saving(&self) -> bool {
        matches!(&self.commands[..], [command] if command.addressee == Addressee::OwnShell && scripts::is_writing(&command.text))
    }

    /// Its commands, one below the other.
    pub fn text(&self) -> String {
        self.commands.iter().map(|command| command.text.as_str()).collect::<Vec<_>>().join("\n")
    }
}

/// The role of each item.
pub fn roles(items: &[Item]) -> Vec<Role> {
    let mut roles: Vec<Role> = Vec::new();
    // The block whose output may follow, and what a comment has said about the next block.
    let (mut latest, mut skips, mut file) = (None, false, None);
    for (at, item) in items.iter().enumerate() {
        let mut role = Role::Nothing;
        match item {
            Item::Heading => latest = None,
            Item::Prose(_) => {}
            Item::Comment(text) => match instruction(text) {
                None => {}
                Some(("setup", script)) => role = Role::Setup(scripts::setup(script)),
                Some(("skip", _)) => skips = true,
                Some(("file", name)) if is_path(name) => file = Some(name),
                Some(("file", name)) => {
                    role = Role::Mistake(format!("`{name}` is not a file below the current folder"))
                }
                Some((word, _)) => {
                    role = Role::Mistake(format!("`kubarium:` takes `setup`, `skip` or `file NAME`, not `{word}`"));
                }
            },
            Item::Code { info, text, line } => {
                let (file, before) = (file.take(), latest.take().and_then(|at: usize| roles.get_mut(at)));
                if !std::mem::take(&mut skips) && !info.contains("no-run") {
                    let code = Code { info, text: text.replace('\u{a0}', " "), line: *line };
                    role = file.map_or_else(|| code.role(before, items.split_at(at)), |name| code.saved(name));
                    latest = Some(at);
                }
            }
        }
        roles.push(role);
    }
    roles
}

/// The first word and the rest of a comment that is meant for Kubarium.
pub(crate) fn instruction(comment: &str) -> Option<(&str, &str)> {
    comment.trim().strip_prefix("kubarium:").map(first_word)
}

fn first_word(text: &str) -> (&str, &str) {
    let (word, rest) = text.trim().split_once(char::is_whitespace).unwrap_or((text.trim(), ""));
    (word, rest.trim_start())
}

/// The language in what follows a fence.
pub(crate) fn language(info: &str) -> String {
    info.split([' ', ',', '{', ':']).next().unwrap_or_default().to_ascii_lowercase()
}

/// Whether a block with this text after its fence is marked as commands.
pub(crate) fn is_shell(info: &str) -> bool {
    SHELLS.contains(&language(info).as_str())
}

struct Code<'a> {
    info: &'a str,
    text: String,
    line: usize,
}

impl Code<'_> {
    /// Output has no role of its own: it is added to the block before it.
    fn role(&self, before: Option<&mut Role>, around: (&[Item], &[Item])) -> Role {
        let (language, text) = (language(self.info), self.text.as_str());
        let script = split(text, self.line, Style::Script);
        if is_shell(self.info) {
            let has_prompts = script.iter().any(|command| prompted(&command.text).is_some());
            let commands = split(text, self.line, if has_prompts { Style::Session } else { Style::Mixed });
            if !commands.is_empty() {
                return Role::Run(Block { commands, ..Block::default() });
            }
        }
        let is_yaml = language == "yaml" || language == "yml";
        let comment = text.lines().next().filter(|line| line.starts_with('#') && line.split(' ').count() <= 3);
        if let Some(name) =
            yaml_files(self.info).chain(comment.into_iter().flat_map(yaml_files)).next().filter(|_| is_yaml)
        {
            return self.saved(name);
        }
        if let Some(Role::Run(block)) = before {
            let is_plain = is_shell(self.info) || PLAIN.contains(&language.as_str());
            let is_script = begins_with_command(text);
            let asked = block.text().replace([' ', '='], "");
            let is_asked = ["-o", "--output"].iter().any(|flag| asked.contains(&format!("{flag}{language}")));
            let is_output = if is_plain { !is_script } else { is_asked && !asked.contains('>') };
            if is_output && block.commands.iter().all(|command| command.shown.is_none()) {
                block.shown = Some(Shown { text: text.to_owned(), lines: self.line..self.line + text.lines().count() });
                return Role::Nothing;
            }
        }
        is_yaml.then(|| file_name(text, around)).flatten().map_or(Role::Nothing, |name| self.saved(&name))
    }

    fn saved(&self, name: &str) -> Role {
        Role::Save(name.to_owned(), Block::of_own(scripts::writing(name, &self.text), self.line))
    }
}

fn is_path(name: &str) -> bool {
    name.chars().all(|c| c.is_ascii_alphanumeric() || "._-/".contains(c))
        && name.split('/').all(|part| !part.is_empty() && part != "..")
}

/// The relative paths of YAML files in a text.
fn yaml_files(text: &str) -> impl Iterator<Item = &str> {
    let words = text.split(|c: char| c.is_whitespace() || "\"'`=,;()<>#".contains(c));
    let words = words.map(|word| word.trim_end_matches(['.', ':']).trim_start_matches("./"));
    words.filter(|word| (word.ends_with(".yaml") || word.ends_with(".yml")) && is_path(word))
}

/// The name for a YAML block that has none, from the items before it and those from it on. An excerpt gets none.
fn file_name(yaml: &str, (before, after): (&[Item], &[Item])) -> Option<String> {
    fn used(item: &Item) -> Option<Vec<&str>> {
        let Item::Code { info, text, .. } = item else { return None };
        is_shell(info).then(|| yaml_files(text).collect())
    }
    fn base(path: &str) -> &str {
        path.rsplit('/').next().unwrap_or(path)
    }
    let earlier: Vec<&str> = before.iter().rev().take(NEAR).filter_map(used).flatten().collect();
    let later: Vec<Vec<&str>> = after.iter().take(NEAR).filter_map(used).collect();
    let told = if let Some(Item::Prose(text)) = before.last() { yaml_files(text).last().map(base) } else { None };
    let told_and_used = later.iter().flatten().copied().find(|path| Some(base(path)) == told);
    let has = |key: &str| yaml.lines().any(|line| line.starts_with(key));
    if yaml.lines().any(|line| matches!(line.trim(), "..." | "…" | "# ...")) {
        return None;
    }
    if !has("apiVersion:") || !has("kind:") {
        let is_whole = !has("spec:") && !yaml.starts_with(' ');
        return told_and_used.filter(|path| is_whole && !earlier.contains(path)).map(str::to_owned);
    }
    let next = later.first().into_iter().flatten().copied().find(|path| !earlier.contains(path));
    let object =
        yaml.lines().find_map(|line| line.trim().strip_prefix("name:")).map(|name| name.trim_matches([' ', '"']));
    let own = || format!("{}.yaml", object.filter(|name| is_path(name)).unwrap_or("manifest"));
    Some(told_and_used.or(told).or(next).map_or_else(own, str::to_owned))
}

/// How a block tells commands from output.
#[derive(Clone, Copy, PartialEq)]
enum Style {
    /// It has no output.
    Script,
    /// Commands have prompts.
    Session,
    /// The output begins with the first line that cannot be a command.
    Mixed,
}

fn split(text: &str, first_line: usize, style: Style) -> Vec<Command> {
    let mut commands: Vec<Command> = Vec::new();
    let mut lines = (first_line..).zip(text.lines()).peekable();
    let mut is_in_output = false;
    while let Some((number, line)) = lines.next() {
        let is_blank = line.trim().is_empty() || line.trim_start().starts_with('#');
        let start = match style {
            _ if is_blank => None,
            Style::Session => prompted(line),
            // A group of commands, unless it is JSON.
            Style::Mixed if line == "{" && !is_in_output && lines.peek().is_some_and(|(_, next)| !is_output(next)) => {
                Some((Addressee::Anyone, line))
            }
            Style::Mixed if is_output(line) || is_in_output && !line.starts_with("kubectl ") => None,
            Style::Script | Style::Mixed => Some((Addressee::Anyone, line)),
        };
        let Some((addressee, start)) = start else {
            // In a session, a comment belongs to the command below it.
            let is_before_command = lines.peek().is_some_and(|(_, next)| prompted(next).is_some());
            if line.trim().is_empty() || is_blank && (!is_in_output || is_before_command) {
                continue;
            }
            is_in_output = true;
            if let Some(command) = commands.last_mut() {
                let shown = command.shown.get_or_insert(Shown { text: String::new(), lines: number..number });
                shown.text.extend([line, "\n"]);
                shown.lines.end = number + 1;
            }
            continue;
        };
        let (mut statement, mut text) = (Statement::of(start), start.to_owned());
        while let Some((_, line)) = lines.next_if(|_| !statement.is_complete() && addressee != Addressee::Program) {
            let line = line.strip_prefix("> ").filter(|_| style == Style::Session).unwrap_or(line);
            statement.push(line);
            text.extend(["\n", line]);
        }
        is_in_output = false;
        commands.extend((!text.trim().is_empty()).then_some(Command { text, line: number, addressee, shown: None }));
    }
    commands
}

/// Splits a line after its prompt.
pub(crate) fn prompted(line: &str) -> Option<(Addressee, &str)> {
    let line = line.trim_start();
    if let Some(command) = after_arrow(line) {
        return Some((Addressee::AnyShell, command));
    }
    let (at, sign) = line.match_indices(['$', '#', '>']).find(|(at, _)| line[at + 1..].starts_with(' '))?;
    let (prompt, rest) = (&line[..at], &line[at + 2..]);
    let is_word =
        |text: &str| !text.is_empty() && text.chars().all(|c| c.is_alphanumeric() || "@:~/._-[]=".contains(c));
    let addressee = match sign {
        "$" if prompt.is_empty() => Addressee::AnyShell,
        ">" if is_word(prompt) && !["cat", "echo", ":"].contains(&prompt) => Addressee::Program,
        "#" if is_word(prompt) && prompt.ends_with('=') => Addressee::Program,
        ">" => return None,
        _ if prompt.starts_with('[') && prompt.ends_with(']') && prompt.contains('@') => Addressee::OpenShell,
        _ if is_word(prompt) && prompt.contains(['@', ':', '-']) || prompt == "/ " || prompt == "~ " => {
            Addressee::OpenShell
        }
        "$" if is_word(prompt.trim_end()) && prompt != "echo " => Addressee::AnyShell,
        _ => return None,
    };
    Some((addressee, rest))
}

/// The command after the prompt of oh-my-zsh (`➜  ~ `, `➜  app git:(main) ✗ `), of Starship (`❯ `) or of KodeKloud
/// (`controlplane ~ ➜  `).
fn after_arrow(line: &str) -> Option<&str> {
    if let Some(after) = line.strip_prefix("➜ ") {
        let (_, mut rest) = first_word(after);
        // Some people remove the folder, and a folder can have the name of a tool.
        if Statement::of(after).is_command() && !Statement::of(rest).is_command() && !rest.starts_with("git:(") {
            return Some(after.trim_start());
        }
        for mark in ["git:(", "✗"] {
            if rest.starts_with(mark) {
                rest = first_word(rest).1;
            }
        }
        return Some(rest);
    }

    let (prompt, rest) = ["❯ ", "➜ ", "✖ "].iter().find_map(|sign| line.split_once(sign))?;
    let place: Vec<&str> = prompt.split_whitespace().collect();
    match place[..] {
        [] if line.starts_with('❯') => Some(rest.trim_start()),
        [_, folder] if folder.starts_with(['~', '/']) => Some(rest.trim_start()),
        _ => None,
    }
}

/// Whether the first line of a block is certainly a command, with or without a prompt.
pub(crate) fn begins_with_command(text: &str) -> bool {
    let Some(first) = split(text, 1, Style::Script).into_iter().next() else { return false };
    Statement::of(prompted(&first.text).map_or(&first.text, |(_, command)| command)).is_command()
}

/// Whether a line looks like something that programs print, and that nobody would type.
pub(crate) fn is_output(line: &str) -> bool {
    let line = line.trim();
    let (first, rest) = first_word(line);
    if assigned(first).is_some() || first.contains("()") || line.ends_with(';') || Statement::of(line).uses_client() {
        return false;
    }
    let is_object = first.contains('/') && !first.starts_with(['.', '/', '~', '$']) || rest.starts_with('"');
    let is_result = is_object && RESULTS.split(' ').any(|word| rest.rsplit(' ').next() == Some(word));
    let columns = line.split(" #").next().unwrap_or(line).split("   ").filter(|cell| !cell.trim().is_empty()).count();
    let may_be_program = first.starts_with(|c: char| c.is_ascii_lowercase() || "./~$(_\\!:>`".contains(c))
        || first.starts_with("\"$")
        || ["[", "[[", "{"].contains(&first) && !rest.is_empty();
    !may_be_program
        || first.starts_with("...")
        || first.len() > 1 && first.ends_with(':')
        || first != "echo" && (is_result || columns > 2)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn code(info: &str, text: &str) -> Item {
        Item::Code { info: info.into(), text: text.into(), line: 1 }
    }

    fn words(items: &[Item]) -> Vec<String> {
        let shown =
            |shown: &Option<Shown>| shown.as_ref().map_or(String::new(), |it| format!(" -> {}", it.text.trim()));
        let word = |role| match role {
            Role::Nothing => None,
            Role::Run(block) => {
                let commands: Vec<_> = block.commands.iter().map(|it| it.text.clone() + &shown(&it.shown)).collect();
                Some(format!("[{}]{}", commands.join(", "), shown(&block.shown)))
            }
            Role::Save(name, _) => Some(name),
            Role::Setup(_) => Some("setup".into()),
            Role::Mistake(_) => Some("mistake".into()),
        };
        roles(items).into_iter().filter_map(word).collect()
    }

    #[test]
    fn commands_are_told_from_their_output() {
        for (text, expected) in [
            ("# list\nls\n\nA=1 b", "[ls, A=1 b]"),
            ("$ a \\\n> b\nout\n# next\n$ c", "[a \\\nb -> out, c]"),
            ("cat <<E\n$ a\nName: b\nE", "[cat <<E\n$ a\nName: b\nE]"),
            ("127.0.0.1:6379> GET a\n(nil)", "[GET a -> (nil)]"),
            ("➜  ~ ls -l\nbin\n➜  app git:(main) ✗ pwd", "[ls -l -> bin, pwd]"),
            ("➜  etcd etcdctl get a\n➜ kubectl get ns", "[etcdctl get a, kubectl get ns]"),
            ("controlplane ~ ➜  ls\n✖ failed\n❯ pwd", "[ls -> ✖ failed, pwd]"),
            ("/ # ls\nbin", "[ls -> bin]"),
            ("kubectl get ns\nNAME\ndefault", "[kubectl get ns -> NAME\ndefault]"),
            ("{\nls\n}", "[{\nls\n}]"),
        ] {
            assert_eq!(words(&[code("shell", text)]), [expected]);
        }
        for output in
            ["Name: a", "1) \"a\"", "pod/a created", "pod \"a\" deleted", "a   1/1   Running", "{\n\"a\": 1\n}"]
        {
            assert_eq!(words(&[code("sh", "a"), code("shell", output)]), [format!("[a] -> {output}")]);
        }
        assert_eq!(words(&[code("sh", "a"), Item::Heading, code("", "b"), code("sh no-run", "c")]), ["[a]"]);
    }

    #[test]
    fn a_manifest_gets_the_name_under_which_the_page_uses_it() {
        let pod = |info| code(info, "apiVersion: v1\nkind: Pod\nmetadata:\n  name: web");
        let apply = || code("sh", "kubectl apply -f ./a.yaml -f k8s/b.yaml");
        assert_eq!(words(&[pod("yaml")]), ["web.yaml"]);
        assert_eq!(words(&[pod("yaml"), apply()])[0], "a.yaml");
        assert_eq!(words(&[pod("yaml title=\"c.yml\""), apply()])[0], "c.yml");
        assert_eq!(words(&[Item::Prose("Save it as b.yaml:".into()), pod("yaml"), apply()])[0], "k8s/b.yaml");
        assert_eq!(words(&[code("yaml", "spec: {}"), apply()]).len(), 1);
        assert_eq!(words(&[code("sh", "kubectl get pod web -o yaml"), pod("yaml")]).len(), 1);
    }

    #[test]
    fn comments_prepare_skip_and_name() {
        let with = |text: &str| words(&[Item::Comment(text.into()), code("sh", "a")]).join(" ");
        let comments = ["kubarium: setup\nb", "kubarium: skip", "kubarium: file a.sh", "kubarium: file ../a", "other"];
        assert_eq!(comments.map(with), ["setup [a]", "", "a.sh", "mistake [a]", "[a]"]);
    }
}
