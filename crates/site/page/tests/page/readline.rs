//! The input line, with a stand-in for the browser's text field.

use page::console::history::History;
use page::console::keyboard::{Chord, KeyEvent};
use page::console::keymap::Command;
use page::console::line::Line;
use page::console::readline::{Completion, Outcome, Readline};
use page::console::unsent::{Seat, Unsent};
use protocol::TerminalId;

/// A key in the notation of Emacs: `C-a`, `M-Backspace`, `S-Enter`, `SPC`.
pub fn key(name: &str) -> KeyEvent {
    match name.split_once('-') {
        Some(("C", rest)) => KeyEvent { ctrl: true, ..key(rest) },
        Some(("M", rest)) => KeyEvent { alt: true, ..key(rest) },
        Some(("S", rest)) => KeyEvent { shift: true, ..key(rest) },
        _ => KeyEvent::plain(if name == "SPC" { " " } else { name }),
    }
}

struct Prompt {
    readline: Readline,
    line: Line,
    entered: Vec<String>,
}

impl Prompt {
    fn new(typed: &str) -> Self {
        let mut readline = Readline::default();
        readline.history = History::of(["echo one two", "cat /etc/hosts", "echo three"].map(str::to_owned));
        Self { readline, line: Line::at_end(typed.to_owned()), entered: Vec::new() }
    }

    /// Returns the outcome of the last key.
    fn press(&mut self, keys: &str) -> Outcome {
        let mut outcome = Outcome::Default;
        for event in keys.split(' ').map(key) {
            outcome = self.readline.press(&event, &mut self.line);
            match (outcome, event.chord()) {
                (Outcome::Default, Chord::Text(_)) => {
                    self.line = self.line.replaced(self.line.cursor, &event.key);
                    self.readline.typed(&self.line);
                }
                (Outcome::Accept, _) => {
                    self.entered.push(self.line.text.clone());
                    self.line = self.readline.next_line(self.line.text.clone());
                }
                _ => {}
            }
        }
        outcome
    }
}

/// The line after some keys, with `|` for the cursor.
fn after(typed: &str, keys: &str) -> String {
    let mut prompt = Prompt::new(typed);
    prompt.press(keys);
    prompt.line.replaced(prompt.line.cursor, "|").text
}

fn check(cases: &[[&str; 3]]) {
    let wrong = cases.iter().filter(|[typed, keys, expected]| after(typed, keys) != *expected);
    let wrong: Vec<String> = wrong.map(|case| format!("{case:?} gives {:?}", after(case[0], case[1]))).collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn random_keys_give_the_same_line_as_in_bash() {
    let rows = include_str!("../../testdata/readline.txt").lines().filter(|row| !row.starts_with('#'));
    let fields = |row: &'static str| row.split('\t').map(|field| field.trim_matches('"')).collect::<Vec<_>>();
    let cases: Vec<[&str; 3]> = rows.map(|row| fields(row).try_into().expect("three fields")).collect();
    assert_eq!(cases.len(), 300);
    check(&cases);
}

#[test]
fn a_command_after_a_search_applies_to_the_match() {
    check(&[
        ["", "C-r e t c ArrowLeft", "cat |/etc/hosts"],
        ["", "C-r e t c ArrowRight", "cat /e|tc/hosts"],
        ["", "C-r e t c End", "cat /etc/hosts|"],
        ["", "C-r e t c Home", "|cat /etc/hosts"],
        ["", "C-r e t c C-k", "cat /|"],
        ["", "C-r e t c Tab", "cat /|etc/hosts"],
        ["", "C-r e t c Escape b", "cat /b|etc/hosts"],
        ["", "C-r e t c ArrowUp", "echo one two|"],
        ["", "C-r e c C-r C-r C-e", "echo one two|"],
        ["", "C-r e c C-r C-s C-e", "echo three|"],
        ["", "M-< C-s s C-[", "cat /etc/ho|sts"],
        ["", "C-r s C-[", "cat /etc/host|s"],
        ["", "C-r o n x C-h C-e", "echo one two|"],
        ["", "C-r c a C-c C-r C-r C-e", "cat /etc/hosts|"],
        ["", "C-p C-p C-r h C-e", "cat /etc/hosts|"],
        ["draft", "C-r e c C-g", "draft|"],
        ["draft", "C-r z C-a", "|draft"],
        ["draft", "C-r e c C-n", "draft|"],
    ]);

    let mut prompt = Prompt::new("");
    prompt.press("C-r C-r");
    assert_eq!(prompt.readline.found(), None);
    prompt.readline.run(Command::SelfInsert('/'), &mut prompt.line);
    assert_eq!(prompt.readline.found(), Some("cat /etc/hosts"));
}

#[test]
fn sequences_of_keys_work_as_documented() {
    check(&[
        ["a b c", "C-w C-w C-y C-y", "a b cb c|"],
        ["a b c", "C-a M-d C-Delete C-e C-y", " ca b|"],
        ["a b c", "C-w C-b C-w C-b C-w C-y M-y M-y", "c|  "],
        ["a b", "C-w C-_", "a b|"],
        ["a b", "C-w x y z C-/", "a |"],
        ["a b", "C-w x y C-x C-u C-x C-u", "a b|"],
        ["", "C-p C-w x C-a y M-r", "echo three|"],
        ["a b", "C-b C-x Backspace", "|b"],
        ["a b", "C-x q x", "a bx|"],
        ["a b", "C-x C-c", "|"],
        ["abc", "C-b C-SPC C-a C-x Control C-x", "ab|c"],
        ["a-a-a", "C-a C-] a", "a-|a-a"],
        ["ab", "C-a C-d", "|b"],
        ["a b", "C-ArrowLeft M-ArrowLeft C-ArrowRight", "a| b"],
        ["ls ", "Escape . Escape .", "ls /etc/hosts|"],
        ["a b", "Escape Backspace b", "a b|"],
        ["sudo !!", "M-^", "sudo echo three|"],
        ["draft", "M-< M->", "draft|"],
        ["größe 😀é", "C-t C-M-w M-b", "|größe "],
    ]);
}

#[test]
fn entered_lines_join_the_history() {
    let mut prompt = Prompt::new("ls");
    prompt.press("M-# M-< C-o C-o C-j Enter C-p C-m C-p C-p");
    assert_eq!(prompt.entered, ["#ls", "echo one two", "cat /etc/hosts", "echo three", "", "echo three"]);
    assert_eq!(prompt.line.text, "cat /etc/hosts");
}

#[test]
fn the_console_and_the_browser_get_their_keys() {
    for (typed, keys, expected) in [
        ("a", "Tab", Outcome::Complete(Completion::CommonPrefix)),
        ("", "C-i", Outcome::Complete(Completion::CommonPrefix)),
        ("a", "M-?", Outcome::Complete(Completion::List)),
        ("a", "M-*", Outcome::Complete(Completion::InsertAll)),
        ("", "C-d", Outcome::EndOfInput),
        ("a", "C-d", Outcome::Edited),
        ("a", "C-l", Outcome::ClearScreen),
        ("a", "C-c", Outcome::Interrupt),
        ("a", "C-z", Outcome::Suspend),
        ("a", "C-\\", Outcome::Quit),
        ("a\nb", "ArrowDown", Outcome::Edited),
        ("", "Tab", Outcome::Default),
        ("", "C-k", Outcome::Default),
        ("a", "C-k", Outcome::Edited),
    ] {
        assert_eq!(Prompt::new(typed).press(keys), expected, "{typed:?} {keys}");
    }

    let of_field = ["ArrowUp", "C-a ArrowDown", "Home", "ArrowLeft", "C-S-ArrowLeft", "S-Enter", "Backspace", "C-v"];
    let of_page = ["Escape Tab", "S-Tab", "C-Tab", "M-Enter", "F1", "C--", "C-0", "M-1", "C-S-R", "PageDown"];
    for keys in of_field.into_iter().chain(of_page) {
        assert_eq!(Prompt::new("a\nb").press(keys), Outcome::Default, "{keys}");
    }
}

#[test]
fn no_sequence_of_keys_puts_the_cursor_inside_a_character() {
    let with_modifiers = ('!'..='~').flat_map(|key| [format!("C-{key}"), format!("M-{key}")]);
    let text = ["é", "😀", "\u{3000}", "e", "SPC", "Escape"].repeat(12).into_iter().map(str::to_owned);
    let keys: Vec<String> = with_modifiers.chain(text).collect();

    let mut prompt = Prompt::new("");
    let mut hash = fnv1a::Fnv64::EMPTY;
    for step in 0..50_000_u32 {
        hash = hash.bytes(&step.to_le_bytes());
        prompt.press(&keys[(hash.0 >> 32) as usize % keys.len()]);
        assert!(prompt.line.text.is_char_boundary(prompt.line.cursor), "step {step}");
    }
}

#[test]
fn continued_lines_are_one_entry() {
    let mut prompt = Prompt::new("");
    for _ in 0..2 {
        prompt.readline.next_line("cat <<EOF".to_owned());
        for line in ["a", "a", "", "EOF"] {
            prompt.readline.continue_command(line);
        }
    }

    prompt.press("C-p");
    assert_eq!(prompt.line.text, "cat <<EOF\na\na\n\nEOF");
    prompt.press("C-p");
    assert_eq!(prompt.line.text, "echo three");
}

#[test]
fn an_unsent_line_stays_with_its_cluster_and_terminal() {
    let seat = |cluster: &str, terminal| Some(Seat { cluster: cluster.to_owned(), terminal: TerminalId(terminal) });
    let mut unsent = Unsent::default();

    for (shown, next, expected) in [
        ("early", seat("a", 0), "early"),
        ("first", seat("a", 0), "first"),
        ("first", seat("a", 1), ""),
        ("second", None, ""),
        ("", seat("b", 0), ""),
        ("other", seat("a", 1), "second"),
        ("second", seat("a", 0), "first"),
    ] {
        assert_eq!(unsent.turn_to(next, Line::at_end(shown.to_owned())).text, expected);
    }

    unsent.forget(TerminalId(1));
    assert_eq!(unsent.turn_to(seat("a", 1), Line::default()).text, "");
}
