//! Tags on files, which tell afterward whether a command has used their content. No program can notice them.
//!
//! A read counts as use if the line names the file, if the reader needs the file to do its work, or if it is a manifest
//! that a program gets as an argument and [pipes](super::piped) to kubectl or Helm. A program that only searches, lists or
//! packs a folder does not use its files.

use super::piped::PipelineStage;
use super::{FsError, Node, Vfs, path};
use crate::effects::{current_activity, current_line, running_process};
use crate::os::process::Proc;
use sorted::SortedMap;
use std::rc::Rc;

/// The programs that find their input by themselves, such as the manifests in a folder, a chart or a build context.
const CONSUMERS: [&str; 6] = ["kubectl", "kustomize", "helm", "docker", "podman", "minikube"];
/// The consumers that only read what they need. The others also read whatever lies in a chart or a build context.
const SELECTIVE: [&str; 2] = ["kubectl", "kustomize"];
const MANIFEST_ENDINGS: [&str; 3] = [".yaml", ".yml", ".json"];

/// What commands have done with a tagged file.
#[derive(Clone, Debug, Default)]
pub struct TagUse {
    /// Whether one has used it.
    pub is_used: bool,
    /// Whether a line that has read it has also named it.
    pub is_named: bool,
    /// The first line whose result depends on it, although that line does not name it.
    pub needed_by: Option<String>,
}

/// Why a file was read. A later reason is a stronger one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum ReadFor {
    /// A pipeline has fed it to a client, but not as a manifest among the arguments.
    Pipe,
    /// It lies in a chart or a build context, or a component has loaded it.
    Bundle,
    /// It is the input of a client or a shell.
    Input,
    /// The line names it.
    Name,
}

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

    /// The tags of the files that were used or needed.
    pub fn used_tags(&self) -> SortedMap<usize, TagUse> {
        self.used_tags.borrow().clone()
    }

    /// Notes that a program has used a file, although it is no process of this machine, such as the kubelet.
    pub fn mark_used(&self, name: &str) {
        if let Some(tag) = self.tag_of(name) {
            self.add_use(tag, ReadFor::Bundle);
        }
    }

    /// The node at a canonical path, for a read of its content.
    pub(super) fn open(&self, name: &str) -> Result<&Node, FsError> {
        let node = self.readable(name)?.stored()?;
        // The machine itself also reads files, as when the page shows one.
        if let Some(tag) = node.tag
            && let Some(reader) = running_process()
        {
            self.note_read(name, tag, &reader);
        }
        Ok(node)
    }

    fn tag_of(&self, name: &str) -> Option<usize> {
        self.nodes.get(&self.locate(name, true).ok()?)?.tag
    }

    fn note_read(&self, name: &str, tag: usize, reader: &Proc) {
        let program = program_of(reader);
        if current_line().upgrade().is_some_and(|line| spells_out(&line.text, name)) {
            self.add_use(tag, ReadFor::Name);
        } else if reader.is_shell.get() || SELECTIVE.contains(&program.as_str()) {
            self.add_use(tag, ReadFor::Input);
        } else if CONSUMERS.contains(&program.as_str()) {
            self.add_use(tag, ReadFor::Bundle);
        } else if let Some(stage) = PipelineStage::of(reader) {
            let is_manifest = MANIFEST_ENDINGS.iter().any(|ending| name.ends_with(ending));
            let is_applied = is_manifest && spells_out(&reader.line.borrow(), name);
            stage.add_read(tag, if is_applied { ReadFor::Input } else { ReadFor::Pipe });
        }
    }

    pub(super) fn add_use(&self, tag: usize, purpose: ReadFor) {
        let mut used = self.used_tags.borrow_mut();
        let known = used.entry(tag).or_default();
        known.is_used |= purpose != ReadFor::Pipe;
        known.is_named |= purpose == ReadFor::Name;
        if matches!(purpose, ReadFor::Pipe | ReadFor::Input) && known.needed_by.is_none() {
            known.needed_by = current_line().upgrade().map(|line| line.text.clone());
        }
    }
}

/// The name of the program that a process runs, without its folder.
pub(super) fn program_of(process: &Proc) -> String {
    path::file_name(process.line.borrow().split(' ').next().unwrap_or_default()).to_owned()
}

/// Whether a command line has this canonical path as a word, seen from the running process.
fn spells_out(command: &str, file: &str) -> bool {
    let Some(line) = current_line().upgrade() else { return false };
    // The line may have changed the directory.
    let run = current_activity().run;
    let cwd = run.as_ref().map_or(&line.cwd, |run| &run.cwd);

    let text = command.replace(['"', '\'', '\\'], "");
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
