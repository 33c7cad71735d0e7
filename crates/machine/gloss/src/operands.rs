//! Matches the operands of a command with the placeholders on its usage line.

use crate::command::Argument;
use crate::{Gloss, Kind};
use std::collections::VecDeque;

/// The placeholders of usage lines in lower case, and what they stand for.
const PLACEHOLDERS: &[(&str, &str)] = &[
    ("name membername", "the name"),
    ("new_name", "the new name"),
    ("key", "the key"),
    ("range_end endkey", "the end of the range, which is not included"),
    ("value property_value", "the value"),
    ("revision", "the revision"),
    ("ttl", "the time to live in seconds"),
    ("leaseid", "the ID of the lease"),
    ("memberid", "the ID of the member"),
    ("transferee-member-id", "the ID of the new leader"),
    ("lockname", "the name of the lock"),
    ("election-name", "the name of the election"),
    ("proposal", "the value that the winner announces"),
    ("user", "the user"),
    ("role", "the role"),
    ("permission", "the permission: read, write or readwrite"),
    ("destination", "the address of the other cluster"),
    ("version target_version", "the version"),
    ("file filename", "the file"),
    ("dir path chart_path", "the directory"),
    ("file-spec-src", "what to copy; `POD:PATH` is in a pod"),
    ("file-spec-dest", "where to put it; `POD:PATH` is in a pod"),
    ("node", "the node"),
    ("verb", "the action to ask about"),
    ("key_1=val_1", "`KEY=VALUE` sets a key, and `KEY-` removes it"),
    ("key_1=val_1:taint_effect_1", "the taint as `KEY=VALUE:EFFECT`; a final `-` removes it"),
    ("container_name_1=container_image_1", "a container and its new image"),
    ("local_port:]remote_port", "the port on your machine, and after a colon the one in the cluster"),
    ("expressions", "the selector"),
    ("service_account service_account_name", "the ServiceAccount"),
    ("context_name", "the context"),
    ("property_name", "the path of the setting"),
    ("release release_name", "the name of the release"),
    ("chart", "the chart"),
    ("repo1", "the repository"),
    ("keyword", "the word to search for"),
    ("url", "the address"),
    ("token token-value", "the token"),
    ("api-server-endpoint", "the address of the API server"),
    ("shell", "the shell"),
    ("pattern", "the pattern to look for"),
    ("script", "the script; `s/OLD/NEW/` replaces text"),
    ("unit", "the unit"),
    ("container", "the container"),
    ("image", "the image"),
    ("package", "the package"),
];

#[derive(Clone, Copy, PartialEq)]
enum Slot {
    Plain(&'static str),
    /// `TYPE NAME` or `TYPE/NAME`.
    Objects,
    /// The names after a type.
    Names,
    /// `POD` or `TYPE/NAME`.
    Pod,
    /// Another command with its arguments.
    Command,
}

/// The placeholders that no operand has taken yet.
pub struct Operands {
    slots: VecDeque<Slot>,
    /// Whether the last one takes any number of operands.
    repeats: bool,
}

impl Operands {
    pub fn new(usage: &'static str) -> Self {
        let mut slots = VecDeque::new();
        for slot in placeholders(usage).into_iter().filter_map(slot) {
            let is_name = Some(slot) == self::slot("name");
            match slots.back_mut() {
                // These are other ways to name the same objects.
                Some(Slot::Objects | Slot::Pod) if is_name || matches!(slot, Slot::Objects | Slot::Pod) => {}
                // In `NODE NAME`, the first is a type.
                Some(last) if is_name && Some(*last) == self::slot("node") => *last = Slot::Objects,
                Some(last) if *last == slot => {}
                _ => slots.push_back(slot),
            }
        }
        Self { slots, repeats: usage.contains("...") }
    }

    /// Takes note of a flag that changes what an operand is, or takes its place.
    pub fn note_flag(&mut self, flag: &str) {
        let meaning = match flag {
            "--prefix" | "--prefix=true" => "what the keys begin with",
            "--from-key" => "the first key",
            "-e" => return self.slots.retain(|own| ![slot("pattern"), slot("script")].contains(&Some(*own))),
            _ => return,
        };
        self.slots.iter_mut().filter(|own| Some(**own) == slot("key")).for_each(|key| *key = Slot::Plain(meaning));
    }

    /// Whether the next operand begins another command.
    pub fn is_at_command(&self) -> bool {
        self.slots.front() == Some(&Slot::Command)
    }

    /// Takes note of `--`, after which a command follows if the usage has one.
    pub fn skip_to_command(&mut self) {
        if self.slots.contains(&Slot::Command) {
            self.slots = [Slot::Command].into();
        }
    }

    /// The meaning of the next operand.
    pub fn describe(&mut self, gloss: &mut Gloss, word: &Argument) -> String {
        let Some(slot) = self.slots.pop_front() else { return "a further argument".to_owned() };
        let is_last = self.slots.is_empty();
        let is_setting = !word.is_expanded && (word.value.contains(['=', ':']) || word.value.ends_with('-'));
        let type_and_name = word.value.split_once('/').filter(|(kind, _)| !kind.is_empty() && !word.is_expanded);

        match (slot, type_and_name) {
            (Slot::Plain(meaning), _) => {
                self.slots.extend((is_last && self.repeats).then_some(slot));
                meaning.to_owned()
            }
            (Slot::Command, _) => "an argument for the command".to_owned(),
            // A flag has selected the objects, or their names have ended.
            (Slot::Objects | Slot::Names, _) if is_setting && !is_last => self.describe(gloss, word),
            (_, Some((kind, name))) => {
                self.slots.extend((is_last && slot != Slot::Pod).then_some(slot));
                format!("the {} `{name}`", gloss.kind(kind).as_ref().map_or(kind, |kind| &kind.name))
            }
            (Slot::Pod, None) => "the pod".to_owned(),
            (Slot::Objects, None) => {
                self.slots.push_front(Slot::Names);
                if word.is_expanded { "the objects".to_owned() } else { describe_type(gloss, word.value) }
            }
            (Slot::Names, None) => {
                if is_last || self.repeats {
                    self.slots.push_front(Slot::Names);
                }
                "the name of the object".to_owned()
            }
        }
    }
}

/// The words of a usage line without brackets, except for flags and their values. `<user name>` is one word.
fn placeholders(mut usage: &'static str) -> Vec<&'static str> {
    let mut found = Vec::new();
    let mut is_value = false;

    while !usage.is_empty() {
        let (word, rest) = usage.split_once(if usage.starts_with('<') { '>' } else { ' ' }).unwrap_or((usage, ""));
        let bare = word.trim_matches(['[', ']', '(', ')', '<', '>', '.']);
        usage = rest.trim_start();

        if bare.starts_with('-') {
            is_value = bare != "--" && !word.contains(['=', ']', ')']);
        } else if !std::mem::take(&mut is_value) {
            found.push(bare);
        }
    }
    found
}

fn slot(placeholder: &'static str) -> Option<Slot> {
    let first_word = placeholder.split([' ', '[']).next()?.to_ascii_lowercase();
    Some(match first_word.as_str() {
        // The manual describes most operands in place.
        "the" | "a" | "an" | "what" | "where" => Slot::Plain(placeholder),
        "type" | "resource" | "resource/name" | "resource.group" => Slot::Objects,
        "pod" | "type/name" => Slot::Pod,
        _ if matches!(placeholder, "COMMAND" | "exec-command") => Slot::Command,
        word => Slot::Plain(PLACEHOLDERS.iter().find(|(names, _)| names.split(' ').any(|name| name == word))?.1),
    })
}

fn describe_type(gloss: &mut Gloss, word: &str) -> String {
    if let Some(Kind { name: kind, description }) = gloss.kind(word) {
        return match description {
            Some(description) => format!("the kind {kind}. {description}"),
            None => format!("the kind {kind}"),
        };
    }

    match word.split_once('.').and_then(|(kind, field)| Some((gloss.kind(kind)?.name, field))) {
        _ if word == "all" => "the common kinds, such as pods, Services and Deployments".to_owned(),
        _ if word.contains(',') => "several kinds of objects".to_owned(),
        Some((kind, field)) => format!("`{field}` of the kind {kind}"),
        None => "the kind of object, but not a built-in one".to_owned(),
    }
}
