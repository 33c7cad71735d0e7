//! Gives the manifests of a page the names under which its commands use them.
//!
//! An author's page only looks at the next block. In notes, the command can be anywhere, also in a sentence.

use super::Library;
use super::commands::{self, Evidence};
use super::library::{folder_of, name_of, top_of};
use super::paths::mentions;
use super::spans::{Manifest, Span};
use pulldown_cmark::{Event, Tag};
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// How many manifests before and after a command can be its file.
const NEAR: usize = 20;

/// A manifest of the page.
struct Candidate<'a> {
    manifest: &'a mut Manifest,
    section: usize,
    /// The text since the previous manifest or heading, with only the paths of its commands.
    introduction: String,
    /// Whether a command uses it under its name.
    is_used: bool,
}

/// A file after `-f`.
struct Wanted {
    path: String,
    section: usize,
    /// The number of manifests above its command.
    above: usize,
}

/// Renames the manifests, and returns all their names.
pub(super) fn name(spans: &mut [(usize, Span)], note: &str, library: &Library) -> BTreeSet<String> {
    let (mut candidates, wanted) = collect(spans);

    let mut named = BTreeSet::new();
    for file in &wanted {
        if claim(&mut candidates, file, |candidate, _| candidate.manifest.name == file.path) {
            named.insert(&file.path);
        }
    }

    // The surer matches come first, so that a weaker one does not take their manifests.
    for is_neighbor_enough in [false, true] {
        for file in &wanted {
            let is_missing = !named.contains(&file.path) && !has_file(library, note, &file.path);
            let fits = |candidate: &Candidate, distance: usize| {
                candidate.is_free_for(&file.path)
                    && (candidate.likeness(&file.path) > 0 || is_neighbor_enough && distance == 0)
            };
            if is_missing && claim(&mut candidates, file, fits) {
                named.insert(&file.path);
            }
        }
    }

    // A page often shows a new version of a file before it applies that again.
    for file in wanted.iter().filter(|file| named.contains(&file.path)) {
        if let Some(candidate) = candidates[..file.above].last_mut()
            && candidate.is_free_for(&file.path)
            && candidate.section == file.section
        {
            candidate.rename(&file.path);
        }
    }
    candidates.iter().map(|candidate| candidate.manifest.name.clone()).collect()
}

/// Whether a path leads to a file from the folder of a note, or from the top folder.
fn has_file(library: &Library, note: &str, path: &str) -> bool {
    [folder_of(note), top_of(note)].iter().any(|folder| library.on_machine(folder, path).is_some())
}

/// Gives the name of a file to the best manifest that fits, and says whether there is one. `fits` also gets the number
/// of manifests between that one and the command.
fn claim(candidates: &mut [Candidate], file: &Wanted, fits: impl Fn(&Candidate, usize) -> bool) -> bool {
    let distance = |index: usize| if index < file.above { file.above - 1 - index } else { index - file.above };
    let rank = |index: &usize| {
        let candidate = &candidates[*index];
        (candidate.section != file.section, Reverse(candidate.likeness(&file.path)), distance(*index))
    };

    let near = file.above.saturating_sub(NEAR)..candidates.len().min(file.above + NEAR);
    let Some(best) = near.filter(|index| fits(&candidates[*index], distance(*index))).min_by_key(rank) else {
        return false;
    };
    candidates[best].rename(&file.path);
    true
}

impl Candidate<'_> {
    fn rename(&mut self, path: &str) {
        path.clone_into(&mut self.manifest.name);
        self.is_used = true;
    }

    fn is_called(&self, path: &str) -> bool {
        self.introduction.contains(name_of(path)) || self.manifest.text.contains(name_of(path))
    }

    /// Whether neither a command nor the text has given it another name.
    fn is_free_for(&self, path: &str) -> bool {
        !self.is_used && (self.is_called(path) || !self.is_called(&self.manifest.name))
    }

    /// How many words of a file's name are in its kind or its name. If the page calls it so, that counts more.
    fn likeness(&self, path: &str) -> usize {
        if self.is_called(path) {
            return usize::MAX;
        }

        let value = |key: &str| self.manifest.text.lines().find_map(|line| line.trim().strip_prefix(key));
        let about = ["kind:", "name:"].map(|key| value(key).unwrap_or_default().to_lowercase()).concat();
        let words = name_of(path).split(|c: char| !c.is_alphanumeric());
        words.filter(|word| word.len() > 1 && about.contains(&word.to_lowercase())).count()
    }
}

fn collect(spans: &mut [(usize, Span)]) -> (Vec<Candidate<'_>>, Vec<Wanted>) {
    let (mut candidates, mut wanted) = (Vec::new(), Vec::new());
    let mut section = 0;
    let mut introduction = String::new();

    for (_, span) in spans {
        let (text, found) = match span {
            Span::Text(text) if text.contains(".y") => (text.as_str(), commands::in_prose(text)),
            Span::Code(code) if code.contains('\n') => (code.as_str(), commands::in_block(code, Evidence::Program)),
            Span::Code(code) => (code.as_str(), Vec::from_iter(commands::in_code(code))),
            Span::Block(block) => {
                for manifest in &mut block.manifests {
                    let introduction = std::mem::take(&mut introduction);
                    candidates.push(Candidate { manifest, section, introduction, is_used: false });
                }
                ("", block.commands.clone())
            }
            Span::Other(Event::Start(Tag::Heading { .. })) => {
                section += 1;
                introduction.clear();
                continue;
            }
            _ => continue,
        };

        if found.is_empty() {
            introduction.extend([" ", text]);
        }
        for mention in found.iter().flat_map(|found| mentions(&found.text)) {
            if mention.is_applied_manifest() {
                wanted.push(Wanted { path: mention.path, section, above: candidates.len() });
            } else {
                // As in `vi pod.yaml`.
                introduction.extend([" ", &mention.path]);
            }
        }
    }
    (candidates, wanted)
}
