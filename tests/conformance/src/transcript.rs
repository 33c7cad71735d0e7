//! The format of transcripts, which README.md describes.

use std::fmt::Write;
use std::path::{Path, PathBuf};
use std::{fs, io};

use calendar::micros::SECOND;

/// The time limit for a line, in microseconds.
pub const LINE_LIMIT: u64 = 100 * SECOND;

/// What the sections of a file run on. Each kind has a folder.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// A new etcd cluster for each section.
    Etcd,
    /// One Kubernetes cluster for all sections.
    Kubernetes,
    /// The same plain machines for all sections.
    Machines,
}

/// A transcript of the project.
pub struct File {
    /// `FOLDER::STEM`.
    pub name: String,
    pub kind: Kind,
    pub path: PathBuf,
}

/// All transcripts, sorted by name.
pub fn files() -> io::Result<Vec<File>> {
    let mut files = Vec::new();
    for (folder, kind) in [("etcd", Kind::Etcd), ("kubernetes", Kind::Kubernetes), ("machines", Kind::Machines)] {
        for entry in fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("transcripts").join(folder))? {
            let path = entry?.path();
            if path.file_name().is_some_and(|name| name.to_string_lossy().starts_with('.')) {
                continue;
            }
            let name = format!("{folder}::{}", path.file_stem().unwrap_or_default().display());
            files.push(File { name, kind, path });
        }
    }
    files.sort_by(|one, other| one.name.cmp(&other.name));
    Ok(files)
}

/// Lines that run in one shell.
pub struct Section<'a> {
    pub title: &'a str,
    /// Everything below the title.
    pub text: &'a str,
}

/// What a line does.
#[derive(Clone, Copy)]
pub enum Action<'a> {
    /// `$ COMMAND`.
    Command(&'a str),
    /// `! OPERATION`, on a server.
    Operation(&'a str),
}

/// The etcd cluster that the title of a section asks for.
#[derive(Clone, Copy)]
pub struct Etcd<'a> {
    pub release: &'a str,
    pub members: u8,
    /// Whether kubeadm has secured it.
    pub tls: bool,
}

/// Splits a transcript into its first comment and its sections.
pub fn parse(text: &str) -> Result<(&str, Vec<Section<'_>>), &'static str> {
    let starts: Vec<usize> = text.match_indices("\n== ").map(|(at, _)| at + 1).chain([text.len()]).collect();
    let parts = starts.windows(2).filter_map(|ends| text[ends[0] + "== ".len()..ends[1]].split_once('\n'));
    let sections: Vec<Section> = parts.map(|(title, text)| Section { title, text }).collect();
    if !text.starts_with('#') || sections.is_empty() {
        return Err("a transcript needs a comment and at least one section");
    }
    Ok((&text[..starts[0]], sections))
}

impl<'a> Section<'a> {
    /// Its actions, each with the expected output.
    pub fn steps(&self) -> Vec<(Action<'a>, String)> {
        let mut steps = Vec::new();
        for (line, whole) in self.text.lines().zip(self.text.split_inclusive('\n')) {
            let command = line.strip_prefix("$ ").map(Action::Command);
            if let Some(action) = command.or(line.strip_prefix("! ").map(Action::Operation)) {
                steps.push((action, String::new()));
            } else if let Some((_, expected)) = steps.last_mut() {
                expected.push_str(whole);
            }
        }
        steps
    }

    /// Its commands, each with the expected output.
    pub fn commands(&self) -> impl Iterator<Item = (&'a str, String)> {
        self.steps().into_iter().filter_map(|(action, expected)| match action {
            Action::Command(line) => Some((line, expected)),
            Action::Operation(_) => None,
        })
    }

    /// Reads the start of the title of a section of [`Kind::Etcd`].
    pub fn etcd(&self) -> Result<Etcd<'a>, String> {
        let invalid = || format!("{}: the title must start with `RELEASE, MEMBERS:`", self.title);
        let (release, members) = self.title.split(':').next().and_then(|it| it.split_once(", ")).ok_or_else(invalid)?;
        let tls = members == "tls";
        Ok(Etcd { release, members: if tls { 1 } else { members.parse().map_err(|_| invalid())? }, tls })
    }
}

/// The result of a command as a transcript shows it: without the log lines of etcd's client library.
pub fn output(stdout: &[u8], stderr: &[u8], code: Option<i32>) -> String {
    let mut shown = String::from_utf8_lossy(stdout).into_owned();
    for line in String::from_utf8_lossy(stderr).lines().filter(|line| !line.starts_with('{') && !line.is_empty()) {
        let _ = writeln!(shown, "{line}");
    }
    match code {
        Some(0) => shown,
        Some(code) => format!("{shown}[{code}]\n"),
        None => shown + "[no end]\n",
    }
}
