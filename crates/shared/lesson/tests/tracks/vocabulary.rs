//! Finds the terms and the commands in a page.

use std::collections::{BTreeMap, BTreeSet};

use lesson::{Block, Inline, Target, inline_text};

/// The programs whose first argument is a command of its own.
const WITH_COMMANDS: [&str; 7] = ["kubectl", "etcdctl", "etcdutl", "docker", "helm", "kubeadm", "systemctl"];
/// The words of the shell after which a command begins, and those that begin a line without one.
const BEFORE_COMMAND: [&str; 9] = ["if", "then", "else", "while", "until", "do", "!", "{", "sudo"];
const NO_COMMAND: [&str; 7] = ["case", "esac", "for", "done", "fi", "true", "false"];

/// `content/terms.txt`
pub struct Terms {
    /// Each term with the notes that teach it.
    pub teachers: BTreeMap<String, Vec<String>>,
    /// Terms that are also everyday words, so a search cannot find their uses.
    pub everyday: Vec<String>,
}

impl Terms {
    pub fn read(text: &str) -> Self {
        let mut all = Self { teachers: BTreeMap::new(), everyday: Vec::new() };
        for line in text.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
            let (note, terms) = line.split_once(": ").unwrap_or_else(|| panic!("expected `note: terms`: {line}"));
            for term in terms.split(", ").map(str::to_owned) {
                match note {
                    "-" => all.everyday.push(term),
                    _ => all.teachers.entry(term).or_default().push(note.to_owned()),
                }
            }
        }
        all
    }

    /// The terms in a text, also in the plural or the past tense. A capital letter in a term has to match.
    pub fn within(&self, text: &str) -> BTreeSet<&str> {
        let lower = text.to_ascii_lowercase();
        let occurs = |term: &&str| {
            let text = if term.contains(char::is_uppercase) { text } else { &lower };
            text.match_indices(term).any(|(at, _)| {
                let ending = text[at + term.len()..].split(|letter: char| !letter.is_alphanumeric()).next();
                !text[..at].ends_with(char::is_alphanumeric) && matches!(ending, Some("" | "s" | "es" | "ed"))
            })
        };
        self.teachers.keys().map(String::as_str).filter(occurs).collect()
    }
}

/// What a page says.
#[derive(Default)]
pub struct Wording {
    /// Its text without code.
    pub prose: String,
    /// The texts of its links to the glossary, components and notes.
    pub linked: String,
    /// The commands that its text names or a comment explains, and those that its blocks run.
    pub named: BTreeSet<String>,
    pub run: BTreeSet<String>,
    /// Its pieces of code, and the scripts of its blocks.
    code: Vec<String>,
}

impl Wording {
    pub fn of(blocks: &[Block]) -> Self {
        let mut wording = Self::default();
        wording.add_blocks(blocks);
        wording
    }

    /// The [`options`] that it shows. One that the text names by itself counts for each program of the page.
    pub fn options(&self) -> BTreeSet<String> {
        let programs = self.named.union(&self.run).filter_map(|command| command.split(' ').next());
        let alone = self.code.iter().filter(|code| code.starts_with('-'));
        let completed = programs.flat_map(|program| alone.clone().map(move |code| format!("{program} {code}")));

        self.code.iter().cloned().chain(completed).flat_map(|code| options(&code)).collect()
    }

    fn add_blocks(&mut self, blocks: &[Block]) {
        for block in blocks {
            match block {
                // What follows are links to further pages.
                Block::Paragraph(text)
                    if ["Documentation:", "Practice:", "Next:"]
                        .iter()
                        .any(|word| inline_text(text).starts_with(word)) =>
                {
                    break;
                }
                Block::Heading { text, .. } | Block::Paragraph(text) => self.add(text),
                Block::Scene(scene) => {
                    [&scene.caption, &scene.task].into_iter().for_each(|text| self.add(text));
                    self.add_blocks(&scene.result);
                }
                Block::List { items, .. } => items.iter().for_each(|item| self.add_blocks(item)),
                Block::Table { head, rows, .. } => rows.iter().flatten().chain(head).for_each(|cell| self.add(cell)),
                Block::Callout { body, .. } | Block::Quote(body) => self.add_blocks(body),
                Block::Quiz(quiz) => {
                    let choices = quiz.choices.iter().map(|choice| &choice.text);
                    choices.chain([&quiz.question, &quiz.explanation]).for_each(|text| self.add(text));
                }
                Block::Figure(figure) => figure.captions.iter().for_each(|text| self.add(text)),
                Block::Live(live) => self.add(&live.caption),
                Block::Run(run) => {
                    self.code.push(run.script.clone());
                    self.run.extend(commands(&run.script));
                    self.named.extend(run.script.lines().filter(|line| line.contains(" # ")).flat_map(commands));

                    let case = run.prediction.clone().and_then(|prediction| prediction.again);
                    self.add_blocks(case.map(|case| Block::Quiz(case.quiz)).as_slice());
                }
                // A step presents its commands, unless it leaves them to the reader.
                Block::Step(step) => {
                    self.add(&step.title);
                    self.add_blocks(&[&step.text[..], &step.hint, &step.result].concat());
                    self.add_blocks(step.prediction.clone().map(Block::Quiz).as_slice());
                    self.add_blocks(step.again.clone().map(|case| Block::Quiz(case.quiz)).as_slice());

                    let list = if step.task.is_asked { &mut self.run } else { &mut self.named };
                    list.extend(step.task.scripts().flat_map(commands));
                    self.code.extend(step.task.scripts().map(str::to_owned));
                }
                // Such a block has no other purpose than to present its commands.
                Block::Code { language, text } if language == "sh" => self.present(text),
                Block::Code { .. } | Block::Rule | Block::Proof(_) | Block::Question { .. } => {}
            }
        }
    }

    fn present(&mut self, code: &str) {
        self.named.extend(commands(code));
        self.code.push(code.to_owned());
    }

    fn add(&mut self, spans: &[Inline]) {
        for span in spans {
            match span {
                Inline::Text(text) => self.prose += text,
                Inline::Code(code) => self.present(code),
                Inline::Link { target: Target::Term(_) | Target::Component(_) | Target::Note { .. }, text } => {
                    self.linked += &(inline_text(text) + "\n");
                    self.add(text);
                }
                Inline::Emphasis(text) | Inline::Strong(text) | Inline::Link { text, .. } => self.add(text),
                Inline::LineBreak => {}
            }
        }
        self.prose.push('\n');
    }
}

/// The commands of a script, such as `grep` and `kubectl get`. Quoted text and here-documents are skipped.
pub fn commands(script: &str) -> BTreeSet<String> {
    calls(script).into_iter().map(|(command, _)| command).collect()
}

/// The options of a script with their programs, such as `grep -i` and `kubectl --image`. An output format is part of
/// its option, and a command after `ssh HOST` counts as a command.
pub fn options(script: &str) -> BTreeSet<String> {
    let mut found = BTreeSet::new();
    for (command, line) in calls(script) {
        let program = command.split(' ').next().unwrap();
        let words: Vec<&str> = line.split_whitespace().take_while(|word| !matches!(*word, "--" | "#")).collect();

        if let ["ssh", _, remote @ ..] = &words[..] {
            found.extend(commands(&remote.join(" ")));
            found.extend(options(&remote.join(" ")));
            continue;
        }
        for (at, word) in words.iter().enumerate() {
            let format =
                words.get(at + 1).filter(|_| matches!((program, *word), ("kubectl", "-o") | ("etcdctl", "-w")));
            let option = [Some(word), format].into_iter().flatten().map(|word| word.split('=').next().unwrap());
            let option = option.collect::<Vec<_>>().join(" ");

            match option.strip_prefix('-') {
                Some(name) if name.starts_with('-') || format.is_some() => {
                    _ = found.insert(format!("{program} {option}"))
                }
                Some(letters) => {
                    let letters = letters.chars().take_while(char::is_ascii_alphabetic);
                    found.extend(letters.map(|letter| format!("{program} -{letter}")));
                }
                None => {}
            }
        }
    }
    found
}

/// Each command of a script, with its whole line.
fn calls(script: &str) -> Vec<(String, String)> {
    let (mut bare, mut quote, mut end) = (String::new(), None, None);
    for line in script.lines() {
        if end.is_some() {
            end.take_if(|end| *end == line);
            continue;
        }
        end = line.split_once("<<").and_then(|(_, rest)| rest.split(['\'', '"', ' ']).find(|word| !word.is_empty()));
        end.take_if(|word| word.starts_with('<'));
        for letter in line.chars().chain(['\n']) {
            match quote {
                Some(open) => quote = (letter != open).then_some(open),
                None if "'\"".contains(letter) => (quote, bare) = (Some(letter), bare + "_"),
                None => bare.push(letter),
            }
        }
    }
    let is_its_own = |name: &String| bare.contains(&format!("{name}()")) || bare.contains(&format!("bin/{name} <<"));
    bare.replace("\\\n", " ")
        .replace("$((", "$")
        .split(['\n', ';', '|', '&', '('])
        .filter_map(|line| Some((command(line)?, line.split(')').next()?.to_owned())))
        .filter(|(name, _)| !is_its_own(name))
        .collect()
}

fn command(text: &str) -> Option<String> {
    let is_name = |word: &&str| {
        word.starts_with(char::is_lowercase) && word.chars().all(|letter| letter.is_alphanumeric() || letter == '-')
    };
    let words = text.trim_start_matches(") {").split(')').next()?.split_whitespace();
    let mut words = words.skip_while(|word| BEFORE_COMMAND.contains(word) || word.contains('='));
    let program = words.next().filter(is_name).filter(|word| !NO_COMMAND.contains(word))?;
    let mut previous = program;
    let mut operands = words.filter(|word| {
        let before = std::mem::replace(&mut previous, word);
        !before.starts_with('-') || before.contains('=')
    });
    let verb = operands.find(is_name).filter(|_| WITH_COMMANDS.contains(&program));
    Some(verb.map_or_else(|| program.to_owned(), |verb| format!("{program} {verb}")))
}

#[test]
fn commands_are_found_wherever_the_shell_would_run_them() {
    let script =
        "f() { ls; }\nA=1 kubectl -n x get pod | grep 'a; b'\ncat <<'EOF'\nkind\nEOF\nuntil f; do x=$(date); done";
    assert_eq!(Vec::from_iter(commands(script)), ["cat", "date", "grep", "kubectl get", "ls"]);
}

#[test]
fn options_are_found_with_their_programs() {
    let found = options("kubectl run a --image=b -o wide -- ls -l | cut -f1; ssh far docker run -it c");
    let expected = ["cut -f", "docker -i", "docker -t", "docker run", "kubectl --image", "kubectl -o wide"];
    assert_eq!(Vec::from_iter(found), expected);
}
