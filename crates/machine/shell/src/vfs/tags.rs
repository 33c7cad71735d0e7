//! Tags on files, which tell afterward whether a command has used their content. No program can notice them.
//!
//! A read counts as use if the line names the file, or if the reader needs the file to do its work. A program that only
//! searches, lists or packs a folder does not.

use super::{FsError, Node, Vfs, path};
use crate::effects::{current_activity, current_line, running_process};
use crate::os::process::Proc;
use sorted::SortedMap;
use std::rc::Rc;

/// The programs that find their input by themselves, such as the manifests in a folder, a chart or a build context.
const CONSUMERS: [&str; 6] = ["kubectl", "kustomize", "helm", "docker", "podman", "minikube"];

impl Vfs {
    /// Gives a file a tag, if it exists. The tag follows the file when it moves, and ends when it is emptied.
    pub fn tag(&mut self, name: &str, tag: usize) {
        let Ok(name) = self.locate(name, true) else { return };
        if let Some(node) = Rc::make_mut(&mut self.nodes).get_mut(&name) {
            Rc::make_mut(node).tag = Some(tag);
        }
    }

    /// Gives a copy the tag of its original, so that a use of the copy counts for that.
    pub(crate) fn copy_tag(&mut self, original: &str, copy: &str) {
        if let Some(tag) = self.tag_of(original) {
            self.tag(copy, tag);
        }
    }

    /// The tags of the files that were used, each with whether a line has named the file.
    pub fn used_tags(&self) -> SortedMap<usize, bool> {
        self.used_tags.borrow().clone()
    }

    /// Notes that a program has used a file, although it is no process of this machine, such as the kubelet.
    pub fn mark_used(&self, name: &str) {
        if let Some(tag) = self.tag_of(name) {
            self.add_used(tag, false);
        }
    }

    /// The node at a canonical path, for a read of its content.
    pub(super) fn open(&self, name: &str) -> Result<&Node, FsError> {
        let node = self.readable(name)?.stored()?;
        // The machine itself also reads files, as when the page shows one.
        if let Some(tag) = node.tag
            && let Some(reader) = running_process()
        {
            let is_named = is_named_by_line(name);
            if is_named || is_consumer(&reader) {
                self.add_used(tag, is_named);
            }
        }
        Ok(node)
    }

    fn tag_of(&self, name: &str) -> Option<usize> {
        self.nodes.get(&self.locate(name, true).ok()?)?.tag
    }

    fn add_used(&self, tag: usize, is_named: bool) {
        let mut used = self.used_tags.borrow_mut();
        if is_named || !used.contains_key(&tag) {
            used.insert(tag, is_named);
        }
    }
}

fn is_consumer(process: &Proc) -> bool {
    let line = process.line.borrow();
    let program = path::file_name(line.split(' ').next().unwrap_or_default());
    process.is_shell.get() || CONSUMERS.contains(&program)
}

/// Whether the line for which the running process works spells out this canonical path.
fn is_named_by_line(file: &str) -> bool {
    let Some(line) = current_line().upgrade() else { return false };
    // The line may have changed the directory.
    let run = current_activity().run;
    let cwd = run.as_ref().map_or(&line.cwd, |run| &run.cwd);

    let text = line.text.replace(['"', '\'', '\\'], "");
    spellings(file, cwd).iter().any(|spelling| has_word(&text, spelling))
}

/// The usual ways to write a canonical path in a working directory.
fn spellings(file: &str, cwd: &str) -> Vec<String> {
    let below = |folder: &str| file.strip_prefix(folder.trim_end_matches('/'))?.strip_prefix('/');
    let mut spellings = vec![file.to_owned()];
    for (prefix, folder) in [("./", cwd), ("$PWD/", cwd), ("~/", "/root"), ("$HOME/", "/root")] {
        spellings.extend(below(folder).map(|rest| format!("{prefix}{rest}")));
    }

    let (mut prefix, mut folder) = (String::new(), cwd);
    while below(folder).is_none() && folder.len() > 1 {
        prefix.push_str("../");
        folder = path::parent(folder);
    }
    spellings.extend(below(folder).map(|rest| prefix + rest));
    spellings
}

/// Whether a line has a text as a whole word, or as the value in one such as `--from-file=key=TEXT` or `@TEXT`.
fn has_word(line: &str, text: &str) -> bool {
    let is_border = |letter: char| letter.is_whitespace() || "=@,:;&|<>()`".contains(letter);
    line.match_indices(text).any(|(start, _)| {
        line[..start].chars().next_back().is_none_or(is_border)
            && line[start + text.len()..].chars().next().is_none_or(is_border)
    })
}
