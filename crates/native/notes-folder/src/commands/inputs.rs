//! Finds the files for the inputs of a program.
//!
//! A path counts from the working directory. If it is missing there, it counts from the top folder, but never `.` or a
//! pattern.

use super::lack::{Cause, Lack};
use super::tools::{Input, Reading, is_manifest};
use super::words::{Form, Word};
use super::{Reader, projects};
use tutorial::notes::{folder_of, name_of, resolve};

impl Reader<'_> {
    pub(super) fn read(&mut self, Input { path, reading }: &Input) {
        for text in &path.values {
            if text.is_empty() || text == "-" || text.contains("://") {
                continue;
            }

            // kubectl also expands a pattern that quotes have kept from the shell.
            let is_manifests = matches!(reading, Reading::Manifests { .. });
            let is_pattern = path.form == Form::Pattern || is_manifests && text.contains(['*', '?', '[']);
            match self.locate(text) {
                _ if path.form == Form::Computed => self.read_computed(text, reading),
                Some(found) if self.seen_from_here(text).as_ref() == Some(&found) => self.read_found(&found, reading),
                Some(found) => {
                    // The command then runs in the top folder, and so does its script.
                    let here = self.shell.here.replace(self.tree.top().to_owned());
                    self.read_found(&found, reading);
                    self.shell.here = here;
                }
                None if is_pattern => self.read_pattern(text, reading),
                None => self.read_missing(text, reading),
            }
        }
    }

    /// The whole path of the file or the folder that a path names, if there is one.
    pub(super) fn locate(&self, path: &str) -> Option<String> {
        let beside = self.seen_from_here(path).filter(|whole| self.tree.exists(whole));
        beside.or_else(|| {
            self.seen_from_top(path).filter(|whole| self.tree.is_below_top(whole) && self.tree.exists(whole))
        })
    }

    fn seen_from_here(&self, path: &str) -> Option<String> {
        match path.strip_prefix("~/") {
            Some(in_home) => resolve("", in_home).ok().filter(|whole| self.tree.contains(whole)),
            None => resolve(&format!("{}/", self.shell.here.as_ref()?), path).ok(),
        }
    }

    fn seen_from_top(&self, path: &str) -> Option<String> {
        resolve(&format!("{}/", self.tree.top()), path).ok()
    }

    pub(super) fn note_written(&mut self, path: &str) {
        self.written.extend(self.seen_from_here(path));
        self.own_names.insert(name_of(path).to_owned());
    }

    fn read_found(&mut self, path: &str, reading: &Reading) {
        if self.tree.is_folder(path) {
            return self.read_folder(path, reading);
        }
        if self.written.contains(path) {
            return;
        }

        match reading {
            Reading::Unknown => self.lack(Cause::UnknownProgram, vec![path.to_owned()]),
            Reading::Kustomization | Reading::Build { .. } => {}
            _ => _ = self.reads.files.insert(path.to_owned()),
        }
        if matches!(reading, Reading::Script) {
            self.run_script(path);
        }
    }

    fn read_folder(&mut self, folder: &str, reading: &Reading) {
        let whole = vec![folder.to_owned()];
        match reading {
            Reading::File | Reading::Script | Reading::Unknown => {}
            Reading::Manifests { is_recursive } => {
                let manifests = self.tree.manifests_in(folder, *is_recursive, is_manifest);
                if manifests.is_empty() && folder == folder_of(self.note) {
                    self.lack(Cause::OtherPath, self.tree.manifests_in(self.tree.top(), false, is_manifest));
                }
                self.add_unwritten(manifests);
            }
            // The note lies among these files, so the folder is no bundle for this command.
            Reading::Entries if folder == folder_of(self.note) || folder == self.tree.top() => {
                self.lack(Cause::WholeFolder, whole)
            }
            Reading::Entries => self.add_unwritten(self.tree.files_in(folder)),
            Reading::Tree => self.lack(Cause::WholeFolder, whole),
            Reading::Chart => match projects::chart(self.tree, folder) {
                Some(files) => self.reads.files.extend(files),
                None => self.lack(Cause::NotChart, whole),
            },
            Reading::Kustomization => match projects::kustomization(self.tree, folder) {
                Some(files) => self.reads.files.extend(files),
                None => self.lack(Cause::NotKustomization, whole),
            },
            Reading::Build { dockerfile } => self.read_build(folder, dockerfile.as_ref()),
        }
    }

    fn add_unwritten(&mut self, files: Vec<String>) {
        self.reads.files.extend(files.into_iter().filter(|file| !self.written.contains(file)));
    }

    fn read_build(&mut self, context: &str, named: Option<&Word>) {
        let dockerfile = match named {
            Some(path) => self.locate(path.text()),
            None => projects::dockerfile_in(self.tree, context),
        };
        let Some(dockerfile) = dockerfile else {
            return self.read_missing(named.map_or("Dockerfile", Word::text), &Reading::File);
        };

        let sources = projects::build_sources(self.tree, context, &dockerfile);
        self.reads.files.extend(sources.files);
        self.reads.files.insert(dockerfile);
        self.lack(Cause::WholeFolder, sources.folders);
    }

    fn read_pattern(&mut self, pattern: &str, reading: &Reading) {
        let matches = |whole: Option<String>| {
            let mut paths = whole.map(|whole| self.tree.matching(&whole)).unwrap_or_default();
            if matches!(reading, Reading::Manifests { .. }) {
                paths.retain(|path| is_manifest(path) || self.tree.is_folder(path));
            }
            paths
        };

        let beside = matches(self.seen_from_here(pattern));
        if beside.is_empty() && !matches!(reading, Reading::Unknown) {
            let from_top = matches(self.seen_from_top(pattern));
            self.lack(Cause::OtherPath, from_top);
        }
        for path in beside {
            self.read_found(&path, reading);
        }
    }

    /// Names the files that an author may have meant by a path that leads nowhere.
    fn read_missing(&mut self, path: &str, reading: &Reading) {
        let name = name_of(path.trim_end_matches(['/', '.']));
        if self.own_names.contains(name) {
            return;
        }

        let mut namesakes = self.tree.namesakes(name);
        match reading {
            Reading::Unknown => return,
            Reading::Manifests { .. } if name.is_empty() => {
                namesakes = self.tree.manifests_in(folder_of(self.note), false, is_manifest)
            }
            Reading::Manifests { .. } | Reading::Entries | Reading::Kustomization | Reading::Build { .. } => {}
            Reading::Chart => namesakes.retain(|path| projects::is_chart(self.tree, path)),
            // This is a file of a node, such as the manifest of a static pod.
            Reading::File | Reading::Script | Reading::Tree if path.starts_with('/') => return,
            Reading::File | Reading::Script | Reading::Tree => namesakes.retain(|path| !self.tree.is_folder(path)),
        }
        self.lack(Cause::OtherPath, namesakes);
    }

    fn read_computed(&mut self, path: &str, reading: &Reading) {
        if !name_of(path).contains(['$', '{', '*']) {
            self.read_missing(path, reading);
        } else if matches!(reading, Reading::Manifests { .. }) {
            let folder = self.shell.here.as_deref().unwrap_or(self.tree.top());
            self.lack(Cause::Computed, self.tree.manifests_in(folder, true, is_manifest));
        }
    }

    fn lack(&mut self, cause: Cause, paths: Vec<String>) {
        if !paths.is_empty() {
            self.reads.lacks.push(Lack { note: self.note.to_owned(), command: self.command.to_owned(), cause, paths });
        }
    }
}
