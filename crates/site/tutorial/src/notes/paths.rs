//! The files and folders that a command names.

use super::intake;
use super::words::{is_among, words};
use std::ops::Range;

/// The most words of a command that are examined.
const WORDS_MAX: usize = 100;

/// What a command does with a path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Use {
    /// It follows the `-f` of kubectl or Helm, or a flag like it, and so is certainly a path.
    Applied,
    Entered,
    Created,
    /// It is edited, appended to, moved or removed.
    Changed,
    /// It may be a path.
    Other,
}

/// A path in a command.
#[derive(Debug)]
pub(super) struct Mention {
    /// With slashes, and without quotes, a leading `./` or a final `/.`.
    pub path: String,
    /// Its bytes in the command.
    pub place: Range<usize>,
    pub usage: Use,
}

impl Mention {
    pub fn is_relative(&self) -> bool {
        !self.path.starts_with(['/', '~', '$'])
    }

    pub fn is_applied_manifest(&self) -> bool {
        self.usage == Use::Applied && intake::is_manifest(&self.path) && !self.path.contains(['$', '*', '<', '{'])
    }
}

/// The paths in a command, without those in its here-document.
pub(super) fn mentions(command: &str) -> Vec<Mention> {
    let mut line_ends = command.match_indices('\n').map(|(at, _)| at);
    let end = line_ends.find(|at| command[..*at].contains("<<") && !command[..*at].ends_with('\\'));

    let mut all = Vec::new();
    // The words since the latest operator.
    let mut call: Vec<&str> = Vec::new();
    for word in words(&command[..end.unwrap_or(command.len())]).take(WORDS_MAX) {
        let text = word.text.trim_end_matches(';');
        let (flag, value) =
            match text.strip_prefix(">>").map(|file| (">>", file)).or(text.strip_prefix('>').map(|file| (">", file))) {
                Some(redirection) => redirection,
                None => text.rsplit_once('=').unwrap_or((call.last().copied().unwrap_or_default(), text)),
            };

        let mut start = word.end - word.text.len() + text.len() - value.len();
        for item in value.split(',') {
            let path = item.trim_matches(['"', '\'']).replace("\\ ", " ").replace('\\', "/");
            if let Some(usage) = usage(&call, flag, &path) {
                let path = path.trim_start_matches("./").trim_end_matches("/.").to_owned();
                all.push(Mention { path, place: start..start + item.len(), usage });
            }
            start += item.len() + 1;
        }

        call.push(text);
        if text != word.text || is_among(text, "| || &&") {
            call.clear();
        }
    }
    all
}

/// Whether the path after these words is written, and not only read.
fn changes(call: &[&str], flag: &str) -> bool {
    let has = |names: &str| call.iter().any(|word| is_among(word, names));
    let is_target_of_copy = has("cp") && !flag.starts_with('-') && flag != "cp";
    is_among(flag, ">> -o -O") || has("code mv nano rm vi vim") || has("sed yq") && has("-i") || is_target_of_copy
}

/// `None` for a word that is not a path. `call` has the words before it.
fn usage(call: &[&str], flag: &str, word: &str) -> Option<Use> {
    let has = |names: &str| call.iter().any(|word| is_among(word, names));
    let is_file_flag = is_among(flag, "-f -Rf --filename -k --kustomize --values");

    if word.is_empty() || word.starts_with(['-', '|', '&', '>']) || word.contains("://") {
        None
    } else if is_file_flag && has("kubectl k oc helm") && !has("logs --") {
        Some(Use::Applied)
    } else if flag == "cd" {
        Some(Use::Entered)
    } else if flag == ">" || has("mkdir tee touch") {
        Some(Use::Created)
    } else if word.contains(['.', '/']) && changes(call, flag) {
        Some(Use::Changed)
    } else if word.contains(['.', '/']) || flag.starts_with("--from-file") || has("helm kustomize") {
        Some(Use::Other)
    } else {
        None
    }
}
