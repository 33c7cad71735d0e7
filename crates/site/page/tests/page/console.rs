//! Keyboard layouts, the keys of full-screen programs, and the parts of output lines.

use crate::readline::key;
use page::console::keyboard::{Chord, KeyEvent};
use page::console::keymap::{Command, lookup};
use page::console::text::{cells, is_progress, is_row, name_at};
use page::console::xterm::{Pressed, entered, pressed};

fn pc(name: &str, code: &str) -> KeyEvent {
    KeyEvent { code: code.to_owned(), ..key(name) }
}

fn mac(name: &str, code: &str) -> KeyEvent {
    KeyEvent { is_apple: true, ..pc(name, code) }
}

#[test]
fn text_and_shortcuts_are_told_apart_on_any_layout() {
    for (layout, event, expected) in [
        ("Russian", pc("C-с", "KeyC"), Chord::Control('c')),
        ("Russian", pc("C-M-ц", "KeyW"), Chord::Control('w')),
        ("Russian", pc("C-х", "BracketLeft"), Chord::Control('[')),
        ("Russian", pc("C-ъ", "BracketRight"), Chord::Control(']')),
        ("Russian", pc("M-ю", "Period"), Chord::Meta('.')),
        ("Russian", pc("M-S-Ю", "Period"), Chord::Meta('>')),
        ("Russian", pc("M-S-Б", "Comma"), Chord::Meta('<')),
        ("Russian", pc("с", "KeyC"), Chord::Text('с')),
        ("Greek", pc("C-S-Ψ", "KeyC"), Chord::Copy),
        ("Dvorak", pc("C-c", "KeyI"), Chord::Control('c')),
        ("Dvorak", pc("M-b", "KeyN"), Chord::Meta('b')),
        ("Caps Lock", pc("C-A", "KeyA"), Chord::Control('a')),
        ("German", pc("C-M-@", "KeyQ"), Chord::Text('@')),
        ("Polish", pc("C-M-ć", "KeyC"), Chord::Text('ć')),
        ("AltGr", KeyEvent { alt_graph: true, ..pc("C-M-w", "KeyW") }, Chord::Text('w')),
        ("German", mac("M-{", "Digit8"), Chord::Text('{')),
        ("German, platform hidden", pc("M-{", "Digit8"), Chord::Text('{')),
        ("German", mac("M-@", "KeyL"), Chord::Text('@')),
        ("Polish", mac("M-ł", "KeyL"), Chord::Text('ł')),
        ("US", mac("C-M-∑", "KeyW"), Chord::Control('w')),
        ("US", mac("C-M-Dead", "KeyN"), Chord::Control('n')),
        ("US", mac("M-Dead", "KeyU"), Chord::Foreign),
        ("US", KeyEvent { command: true, ..mac("c", "KeyC") }, Chord::Foreign),
        ("Japanese", KeyEvent { is_composing: true, ..key("Enter") }, Chord::Foreign),
    ] {
        assert_eq!(event.chord(), expected, "{layout}: {event:?}");
    }
}

#[test]
fn option_moves_by_words_at_the_prompt_and_types_in_an_editor() {
    assert_eq!(lookup(&mac("M-∫", "KeyB")), Some(Command::BackwardWord));
    assert_eq!(lookup(&mac("M-≈", "KeyX")), None);
    assert_eq!(pressed(&mac("M-∫", "KeyB")), Pressed::Sent("∫".to_owned()));
}

#[test]
fn every_way_to_paste_is_known() {
    let pastes = [key("C-v"), key("C-S-V"), key("S-Insert"), pc("C-м", "KeyV"), KeyEvent { command: true, ..key("v") }];
    assert!(pastes.iter().all(KeyEvent::is_paste));
    assert!(!["v", "C-c", "Insert", "S-V"].map(key).iter().any(KeyEvent::is_paste));
}

#[test]
fn a_full_screen_program_gets_the_sequences_of_xterm() {
    let sent = |keys: &str| -> String {
        let sequence = |name| match pressed(&key(name)) {
            Pressed::Sent(sequence) => sequence.replace('\x1b', "^"),
            other => format!("{other:?}"),
        };
        keys.split(' ').map(sequence).collect()
    };

    assert_eq!(sent("C-w C-M-w C-c C-6 C-_ C-SPC ü M-u"), "\x17\x17\x03\x1e\x1f\0ü^u");
    assert_eq!(sent("Enter Backspace Tab Escape"), "\r\x7f\t^");
    assert_eq!(sent("S-Tab"), "Nothing");
    assert_eq!(sent("ArrowUp ArrowDown ArrowRight ArrowLeft Home End"), "^[A^[B^[C^[D^[H^[F");
    assert_eq!(sent("Insert Delete PageUp PageDown"), "^[2~^[3~^[5~^[6~");
    assert_eq!(sent("F1 F2 F3 F4 F6 F7 F8 F9 F10"), "^[11~^[12~^[13~^[14~^[17~^[18~^[19~^[20~^[21~");
    assert_eq!(sent("C-M-c"), "Leave");
    assert_eq!(sent("C-S-V S-Insert C-Insert Shift Dead F5 C-0"), "Nothing".repeat(7));
    assert_eq!(["a\nb", "\n", "ab"].map(entered), ["\x1b[200~a\nb\x1b[201~", "\r", "ab"]);
}

#[test]
fn a_row_is_split_between_its_values() {
    assert_eq!(cells("web-1   1 (5s ago)  é"), Some(vec!["web-1   ", "1 (5s ago)  ", "é"]));
    assert_eq!(cells("    Image:  nginx  "), Some(vec!["    Image:  ", "nginx  "]));
    assert_eq!(cells("+ a  b"), Some(vec!["+ a  ", "b"]));
    for other in ["", "|", "   ", "    name: web", "a  b\tc", &"a  ".repeat(25)] {
        assert_eq!(cells(other), None, "{other:?}");
    }
}

#[test]
fn a_table_with_borders_is_told_from_other_lines() {
    for line in ["|  ID | a b |", "+-----+-----+", "┌───┬───┐", "│ a │ b │"] {
        assert!(is_row(line, false), "{line}");
    }
    for line in ["", "|", "+ a  b", "| grep a", "├── folder", "│   └── file"] {
        assert!(!is_row(line, false), "{line}");
    }
}

#[test]
fn progress_is_told_from_errors() {
    let progress = [
        r#"{"level":"info","ts":"2026-01-01T00:00:00Z","msg":"saved"}"#,
        "2026-01-01T00:00:00Z\tinfo\tsnapshot/v3_snapshot.go:305\trestoring snapshot",
        "2026-01-01 00:00:00.000000 I | mvcc: restore compact to 1",
        "Copying blob sha256:9f",
    ];
    for line in progress {
        assert!(is_progress(line), "{line}");
        assert!(!is_progress(&format!("Error: {line}").replace("info", "warn")), "{line}");
    }
    assert!(!is_progress("2026-01-01 00:00:00.000000 C | etcdmain: listen tcp: address already in use"));
}

#[test]
fn a_list_of_kubectl_is_a_table_and_a_description_is_not() {
    assert!(is_row("NAME   READY   STATUS", false));
    assert!(is_row("data   Pending", true));
    assert!(!is_row("5s   Warning   Unhealthy   Pod/web   Liveness probe failed with statuscode: 404", true));
    assert!(!is_row("Name:   web", false));
    assert!(!is_row("  Warning  Failed  5s  kubelet  Failed to pull image", true));
}

#[test]
fn a_double_click_takes_the_whole_name() {
    for (marked, expected) in [
        ("web-|6d4cf-x7k2p   1/1", Some("web-6d4cf-x7k2p")),
        ("pods \"web|-1\" not found", Some("web-1")),
        ("--image=|nginx:1.27,a", Some("nginx:1.27")),
        ("see /etc/|größe.yaml.", Some("/etc/größe.yaml")),
        ("|10.244.1.5: refused", Some("10.244.1.5")),
        ("a|  b", None),
    ] {
        let text = marked.replace('|', "");
        let name = name_at(&text, marked.find('|').expect("the click is marked"));
        assert_eq!(name.map(|name| &text[name]), expected, "{marked}");
    }
}
