//! The default keys of bash, as `bind -p` lists them (readline: `emacs_keymap.c`).
//! `docs/internals/console.md` names the missing ones.

use super::keyboard::{Chord, KeyEvent};

/// A command of readline by its own name, or a special character of the terminal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Command {
    SelfInsert(char),
    AcceptLine,
    OperateAndGetNext,
    InsertComment,
    Abort,
    Escape,
    /// Ctrl-X, which begins a sequence of two keys.
    Prefix,

    BeginningOfLine,
    EndOfLine,
    BackwardChar,
    ForwardChar,
    BackwardWord,
    ForwardWord,
    CharacterSearch,
    SetMark,
    ExchangePointAndMark,

    PreviousHistory,
    NextHistory,
    BeginningOfHistory,
    EndOfHistory,
    ReverseSearchHistory,
    ForwardSearchHistory,
    YankLastArg,
    HistoryExpandLine,

    DeleteChar,
    BackwardDeleteChar,
    DeleteHorizontalSpace,
    TransposeChars,
    TransposeWords,
    UpcaseWord,
    DowncaseWord,
    CapitalizeWord,
    Undo,
    RevertLine,

    KillLine,
    UnixLineDiscard,
    KillWord,
    BackwardKillWord,
    UnixWordRubout,
    Yank,
    YankPop,

    Complete,
    PossibleCompletions,
    InsertCompletions,
    ClearScreen,

    Interrupt,
    Suspend,
    Quit,
}

/// The command for a key; `None` if it has none.
pub fn lookup(event: &KeyEvent) -> Option<Command> {
    match event.chord() {
        Chord::Text(character) => Some(Command::SelfInsert(character)),
        Chord::Control(key) => with_control(key),
        Chord::Meta(key) | Chord::Symbol { key, .. } => with_meta(key.to_ascii_lowercase()),
        // Shift selects text, adds a line, or moves the focus back.
        Chord::Named(name) if !event.shift => named(name, event.ctrl || event.alt),
        Chord::Named(_) | Chord::Copy | Chord::Foreign => None,
    }
}

/// The command for the key after Ctrl-X.
pub fn after_prefix(chord: Chord<'_>) -> Command {
    match chord {
        Chord::Control('c') => Command::Interrupt,
        Chord::Control('u') => Command::Undo,
        Chord::Control('x') => Command::ExchangePointAndMark,
        Chord::Named("Backspace") => Command::UnixLineDiscard,
        _ => Command::Abort,
    }
}

fn with_control(key: char) -> Option<Command> {
    Some(match key {
        'a' => Command::BeginningOfLine,
        'b' => Command::BackwardChar,
        'c' => Command::Interrupt,
        'd' => Command::DeleteChar,
        'e' => Command::EndOfLine,
        'f' => Command::ForwardChar,
        'g' => Command::Abort,
        'h' => Command::BackwardDeleteChar,
        'i' => Command::Complete,
        'j' | 'm' => Command::AcceptLine,
        'k' => Command::KillLine,
        'l' => Command::ClearScreen,
        'n' => Command::NextHistory,
        'o' => Command::OperateAndGetNext,
        'p' => Command::PreviousHistory,
        'r' => Command::ReverseSearchHistory,
        's' => Command::ForwardSearchHistory,
        't' => Command::TransposeChars,
        'u' => Command::UnixLineDiscard,
        'w' => Command::UnixWordRubout,
        'x' => Command::Prefix,
        'y' => Command::Yank,
        'z' => Command::Suspend,
        '@' | ' ' => Command::SetMark,
        '[' => Command::Escape,
        '\\' => Command::Quit,
        ']' => Command::CharacterSearch,
        '_' | '/' => Command::Undo,
        _ => return None,
    })
}

/// The command for a key with Alt, or after Escape.
pub fn with_meta(key: char) -> Option<Command> {
    Some(match key {
        'b' => Command::BackwardWord,
        'c' => Command::CapitalizeWord,
        'd' => Command::KillWord,
        'f' => Command::ForwardWord,
        'l' => Command::DowncaseWord,
        'r' => Command::RevertLine,
        't' => Command::TransposeWords,
        'u' => Command::UpcaseWord,
        'y' => Command::YankPop,
        '.' | '_' => Command::YankLastArg,
        '<' => Command::BeginningOfHistory,
        '>' => Command::EndOfHistory,
        '#' => Command::InsertComment,
        '*' => Command::InsertCompletions,
        '=' | '?' => Command::PossibleCompletions,
        '\\' => Command::DeleteHorizontalSpace,
        '^' => Command::HistoryExpandLine,
        _ => return None,
    })
}

fn named(name: &str, has_modifier: bool) -> Option<Command> {
    Some(match (name, has_modifier) {
        ("Enter", false) => Command::AcceptLine,
        ("Tab", false) => Command::Complete,
        ("Escape", false) => Command::Escape,
        ("Home", false) => Command::BeginningOfLine,
        ("End", false) => Command::EndOfLine,
        ("ArrowUp", false) => Command::PreviousHistory,
        ("ArrowDown", false) => Command::NextHistory,
        ("ArrowLeft", false) => Command::BackwardChar,
        ("ArrowRight", false) => Command::ForwardChar,
        ("ArrowLeft", true) => Command::BackwardWord,
        ("ArrowRight", true) => Command::ForwardWord,
        ("Backspace", true) => Command::BackwardKillWord,
        ("Delete", true) => Command::KillWord,
        _ => return None,
    })
}
