//! Finds where a command ends, and what kind of command it is. The shell is in another wasm module, so this only follows
//! quotes, here-documents and keywords. If it ends a command too early, the shell asks for the next line.

/// Programs that a reader has on their own machine, and not in a container.
const CLIENTS: [&str; 7] = ["kubectl", "k", "helm", "minikube", "kind", "kustomize", "docker"];

/// The other programs that mark a block without a language as commands. A reader may also run them in a container.
const TOOLS: [&str; 4] = ["etcd", "etcdctl", "etcdutl", "kubeadm"];

/// A command with all its lines.
#[derive(Default)]
pub(crate) struct Statement {
    /// The words of its simple commands, with their quotes.
    simple: Vec<Vec<String>>,
    words: Vec<String>,
    word: String,
    /// The open quotes and parentheses.
    open: Vec<char>,
    /// The number of open compound commands.
    depth: usize,
    /// The number of `if`s and loops that still lack their `then` or `do`.
    heads: usize,
    is_compound: bool,
    /// The last lines of the here-documents that follow.
    documents: Vec<String>,
    /// Whether its last line ends with a backslash, and whether with an operator.
    is_escaped: bool,
    is_chained: bool,
    is_background: bool,
    /// Something like `<pod-name>`, which the reader has to replace.
    pub placeholder: Option<String>,
}

impl Statement {
    pub fn of(text: &str) -> Self {
        let mut statement = Self::default();
        text.lines().for_each(|line| statement.push(line));
        statement
    }

    pub fn into_simple(mut self) -> Vec<Vec<String>> {
        self.end_command();
        self.simple
    }

    pub fn is_complete(&self) -> bool {
        self.open.is_empty() && self.depth == 0 && self.documents.is_empty() && !self.is_escaped && !self.is_chained
    }

    /// Whether it has begun a loop, a condition, a group or a subshell.
    pub fn is_compound(&self) -> bool {
        let first_words = self.simple.iter().map(|words| &words[0]).chain(self.words.first());
        let mut first_words = first_words.chain(self.words.is_empty().then_some(&self.word));
        self.is_compound || first_words.any(|word| word.starts_with('('))
    }

    /// Whether an `if` lacks its `then`, or a loop its `do`, as when the word begins a sentence.
    pub fn lacks_body(&self) -> bool {
        self.heads > 0
    }

    /// Whether the words of one of its simple commands pass a test. Those in a subshell count too.
    pub fn has_command(&self, test: &dyn Fn(&[&str]) -> bool) -> bool {
        let passes = |words: &Vec<String>| {
            let words: Vec<&str> = words.iter().map(String::as_str).collect();
            test(if ["if", "elif", "while", "until"].contains(&words[0]) { &words[1..] } else { &words })
        };
        let subshell = |words: &Vec<String>| Some(Self::of(words[0].strip_prefix('(')?.strip_suffix(')')?));

        self.simple.iter().any(passes) || self.simple.iter().filter_map(subshell).any(|it| it.simple.iter().any(passes))
    }

    pub fn push(&mut self, line: &str) {
        if let Some(end) = self.documents.first().filter(|_| !self.is_escaped) {
            if line.trim() == end {
                self.documents.remove(0);
            }
            return;
        }
        let mut before = ' ';
        self.is_escaped = false;
        for (at, c) in line.char_indices() {
            let is_quoted = matches!(self.open.last(), Some('\'' | '"'));
            if std::mem::take(&mut self.is_escaped) {
                self.word.extend(['\\', c]);
            } else if c == '#' && before.is_whitespace() && !is_quoted {
                break;
            } else {
                self.take(before, c, &line[at + c.len_utf8()..]);
            }
            before = c;
        }
        if self.open.is_empty() && !self.is_escaped {
            self.end_command();
        } else if !self.is_escaped {
            self.word.push('\n');
        }
    }

    fn take(&mut self, before: char, c: char, rest: &str) {
        match (self.open.last().copied(), c) {
            (Some('\''), '\'') | (Some('"'), '"') | (Some('`'), '`') | (Some('('), ')') => _ = self.open.pop(),
            (Some('\''), _) => {}
            (_, '\\') => return self.is_escaped = true,
            (Some('"'), '(') if before == '$' => self.open.push(c),
            (Some('"'), _) => {}
            (_, '\'' | '"' | '`' | '(') => self.open.push(c),
            (_, '<') if before != '<' => self.redirect(rest),
            (None, ' ' | '\t') => return self.end_word(),
            (None, '&') if before == '>' || rest.starts_with('>') => {}
            (None, ';' | '|' | '&' | ')') => {
                self.is_chained = c == '|' || c == '&' && before == '&';
                self.is_background = c == '&' && !self.is_chained;
                return self.end_command();
            }
            _ => {}
        }
        (self.is_chained, self.is_background) = (false, false);
        self.word.push(c);
    }

    /// Reads what follows a `<`.
    fn redirect(&mut self, rest: &str) {
        let is_part = |c: char| c.is_alphanumeric() || "_-".contains(c);
        if let Some(rest) = rest.strip_prefix('<') {
            let rest = rest.trim_start_matches(['-', ' ', '\'', '"', '\\']);
            let end: String = rest.chars().take_while(|c| is_part(*c)).collect();
            self.documents.extend(end.starts_with(|c: char| !c.is_ascii_digit()).then_some(end));
        } else if let Some(end) = rest.find(|c| !is_part(c) && c != ' ').filter(|end| rest[*end..].starts_with('>'))
            && rest.starts_with(char::is_alphabetic)
            && rest[..end].ends_with(char::is_alphabetic)
        {
            self.placeholder.get_or_insert_with(|| format!("<{}>", &rest[..end]));
        }
    }

    fn end_word(&mut self) {
        let word = std::mem::take(&mut self.word);
        match (word.as_str(), self.words.is_empty()) {
            ("", _) | ("else" | "!" | "sudo", true) => return,
            ("then" | "do", true) => return self.heads = self.heads.saturating_sub(1),
            ("fi" | "done" | "esac" | "}", true) => return self.depth = self.depth.saturating_sub(1),
            ("if" | "for" | "while" | "until" | "case" | "select", true) | ("{", _) => {
                (self.depth, self.is_compound) = (self.depth + 1, true);
                self.heads += usize::from(word != "case" && word != "{");
            }
            _ => {}
        }
        if word == "{" { self.end_command() } else { self.words.push(word) }
    }

    fn end_command(&mut self) {
        self.end_word();
        if !self.words.is_empty() {
            self.simple.push(std::mem::take(&mut self.words));
        }
    }

    /// Whether it has one of these words.
    fn has(&self, any: &[&str]) -> bool {
        self.simple.iter().flatten().any(|word| any.contains(&word.as_str()))
    }

    /// Whether its first program is one of these.
    pub fn starts(&self, any: &[&str]) -> bool {
        self.simple.first().is_some_and(|words| any.contains(&words[0].as_str()))
    }

    /// Whether it runs a client of the cluster.
    pub fn uses_client(&self) -> bool {
        self.simple.iter().any(|words| CLIENTS.contains(&words[0].as_str()))
            || self.simple.iter().flatten().any(|word| word.contains("$(kubectl "))
    }

    /// Whether it is certainly a command, and not output such as `etcdctl version: 3.6.0`.
    pub fn is_command(&self) -> bool {
        let runs_tool = |words: &Vec<String>| {
            let mut words = words.iter().skip_while(|word| assigned(word).is_some());
            words.next().is_some_and(|program| TOOLS.contains(&program.trim_start_matches("./")))
                && words.next().is_some_and(|next| {
                    !next.ends_with(':') && (next.starts_with('-') || next.starts_with(char::is_lowercase))
                })
        };
        let selects_api = self.starts(&["export"]) && self.has(&["ETCDCTL_API=3", "ETCDCTL_API=2"]);

        self.uses_client() || selects_api || self.simple.iter().any(runs_tool)
    }

    /// Whether later commands may connect to it.
    pub fn serves(&self) -> bool {
        self.uses_client() && self.has(&["port-forward", "proxy", "tunnel"])
    }

    /// Whether it is meant to run until Ctrl-C.
    pub fn lasts(&self) -> bool {
        let leaves = self.has(&["break", "exit", "return", "timeout", "head"]);
        !self.is_background && !leaves && self.simple.iter().any(|words| lasts(words))
    }

    /// Its parts that only change the state of the shell, such as `cd` and assignments.
    pub fn settings(&self) -> impl Iterator<Item = String> {
        let is_setting = |words: &&Vec<String>| {
            ["cd", "export", "alias", "unset"].contains(&words[0].as_str())
                || words.iter().all(|word| assigned(word).is_some())
        };
        self.simple.iter().filter(|_| !self.is_compound).filter(is_setting).map(|words| words.join(" "))
    }
}

/// The variable to which a word assigns a value.
pub(crate) fn assigned(word: &str) -> Option<&str> {
    let (name, _) = word.split_once('=')?;
    (!name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_')).then_some(name)
}

fn lasts(words: &[String]) -> bool {
    let has = |any: &[&str]| words.iter().any(|word| any.contains(&word.trim_end_matches("=true")));
    let loops = |word: &String| {
        ["while true", "while sleep", "while :"].iter().any(|start| word.contains(start)) && !word.contains("break")
    };
    let follows = has(&["-f", "-F", "-fu", "--follow"]);
    match words[0].as_str() {
        _ if has(&["--help", "-h"]) => false,
        "watch" | "top" => true,
        "while" => has(&["true", ":", "sleep"]),
        "sleep" => has(&["infinity"]),
        "tail" | "journalctl" => follows,
        "ping" => !words.iter().any(|word| word.starts_with("-c")),
        "etcdctl" => has(&["watch", "keep-alive", "elect"]) && !has(&["--once"]),
        "minikube" => words.get(1).is_some_and(|word| word == "tunnel" || word == "dashboard"),
        "kubectl" | "k" | "docker" | "podman" | "crictl" => {
            has(&["get", "events"]) && has(&["-w", "--watch", "--watch-only"])
                || has(&["logs", "tail"]) && follows
                || has(&["port-forward"])
                || words.get(1).is_some_and(|word| word == "proxy")
                || has(&["exec", "-i", "-it", "-ti"]) && words.iter().any(loops)
        }
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::Statement;

    #[test]
    fn a_command_is_complete_with_its_last_line() {
        for text in [
            "a 2>&1 # it's",
            "a \\\n b |\n c &&\n d",
            "cat <<-'E' | a\nit's\nE",
            "a \"$(b \"c\n)\")\" <<< d",
            "f() {\ncase $1 in\nA) if a; then b; fi ;;\nesac\n}",
            "for i in done\ndo echo $((1<<2))\ndone",
        ] {
            assert!(Statement::of(text).is_complete(), "{text}");
            assert!(text.match_indices('\n').all(|(at, _)| !Statement::of(&text[..at]).is_complete()), "{text}");
        }
    }

    #[test]
    fn watches_last_unless_something_ends_them() {
        for text in ["kubectl get po -w | grep a", "sudo journalctl -fu kubelet", "while true; do a; done"] {
            assert!(Statement::of(text).lasts(), "{text}");
        }
        for text in ["kubectl proxy &", "kubectl apply -f a", "timeout 5 tail -f a", "kubectl rollout status a -w"] {
            assert!(!Statement::of(text).lasts(), "{text}");
        }
    }

    #[test]
    fn settings_and_placeholders_are_found() {
        let statement = Statement::of("mkdir a && cd a; A=$(b | c); B=1 d '<p>' <in >out <pod name>");
        assert_eq!(statement.settings().collect::<Vec<_>>(), ["cd a", "A=$(b | c)"]);
        assert_eq!(statement.placeholder.as_deref(), Some("<pod name>"));
    }
}
