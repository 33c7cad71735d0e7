//! Decides whether a drop has notes, which of its files are kept, and which of those the home directory gets.

use super::library::{folder_of, name_of, top_of};
use crate::render::picture_type;
use std::collections::BTreeSet;

/// The most bytes of a note, of all texts in a drop, of a picture, and of a whole drop.
pub const NOTE_MAX: u64 = 2 << 20;
const TEXTS_MAX: u64 = 32 << 20;
const PICTURE_MAX: u64 = 32 << 20;
const DROP_MAX: u64 = 256 << 20;
/// The most bytes of the files that only commands use, such as scripts. Further ones are left out.
const OTHERS_MAX: u64 = 16 << 20;
/// The files that make a folder something to install.
const PROJECT_FILES: [&str; 3] = ["Chart.yaml", "kustomization.yaml", "kustomization.yml"];

/// What a file is to the notes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Note,
    /// It opens from a link.
    Manifest,
    Picture,
}

/// A dropped file that has not been read.
#[derive(Clone, Debug)]
pub struct File {
    pub path: String,
    /// In bytes.
    pub size: u64,
}

/// Where files were dropped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Place {
    /// The page of the learner's notes.
    Notes,
    Elsewhere,
}

/// Why notes are refused.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Refusal {
    /// With its path.
    LongNote(String),
    TooMuchText,
    TooLarge,
}

impl std::fmt::Display for Refusal {
    /// The end of a sentence.
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::LongNote(path) => write!(out, "{path} is larger than {} MiB, so split it", NOTE_MAX >> 20),
            Self::TooMuchText => {
                write!(out, "the notes have more than {} MiB of text, so split the folder", TEXTS_MAX >> 20)
            }
            Self::TooLarge => {
                write!(out, "the notes and pictures are larger than {} MiB, so split the folder", DROP_MAX >> 20)
            }
        }
    }
}

fn has_ending(path: &str, endings: &[&str]) -> bool {
    path.rsplit_once('.').is_some_and(|(_, ending)| endings.iter().any(|known| ending.eq_ignore_ascii_case(known)))
}

/// Whether a file is a note that no command would use.
pub fn is_markdown(path: &str) -> bool {
    Kind::of(path) == Some(Kind::Note) && !is_plain_text(path)
}

pub(super) fn is_plain_text(path: &str) -> bool {
    has_ending(path, &["txt"])
}

pub(super) fn is_manifest(path: &str) -> bool {
    has_ending(path, &["yaml", "yml"])
}

pub(super) fn is_picture(path: &str) -> bool {
    picture_type(path).is_some()
}

/// The address with which the page shows a picture.
pub fn picture_address(path: &str, bytes: &[u8]) -> Option<String> {
    Some(crate::render::data_address(picture_type(path)?, bytes))
}

/// Whether a file belongs to an editor or a package manager.
fn is_hidden(path: &str) -> bool {
    path.split('/').skip(1).any(|name| name.starts_with('.') || name == "node_modules")
}

impl Kind {
    /// `None` for a file that only commands can use.
    pub fn of(path: &str) -> Option<Self> {
        if has_ending(path, &["md", "markdown", "mdown", "mdx", "txt"]) {
            Some(Self::Note)
        } else if is_manifest(path) {
            Some(Self::Manifest)
        } else {
            is_picture(path).then_some(Self::Picture)
        }
    }
}

/// Whether there are notes among files. `sample` is the beginning of the first `.txt` file among them,
/// since such a file may also be data for a command.
pub fn has_notes(files: &[File], sample: &str, place: Place) -> bool {
    let paths = || files.iter().map(|file| file.path.as_str()).filter(|path| !is_hidden(path));
    let notes = || paths().filter(|path| Kind::of(path) == Some(Kind::Note));
    if place == Place::Notes {
        return notes().next().is_some();
    }

    // Every second byte of UTF-16 is zero.
    let sample = sample.replace('\0', "");
    let is_about_cluster = ["kubectl ", "etcd", "Kubernetes", "kubernetes "].iter().any(|word| sample.contains(word));
    let is_prose = is_about_cluster && !sample.starts_with("#!") && !sample.contains("apiVersion:");
    let has_note = notes().any(|path| is_prose || !is_plain_text(path));

    let is_project_file = |path: &str| path.split('/').take(2).any(|name| PROJECT_FILES.contains(&name));
    has_note && !paths().any(is_project_file)
}

/// The kept files that the home directory gets: all but the pictures, of each dropped file or folder that is more than
/// Markdown.
pub fn copied(paths: &[String]) -> BTreeSet<&str> {
    let files = || paths.iter().map(String::as_str).filter(|path| !is_picture(path));
    let tops: BTreeSet<&str> = files().filter(|path| !is_markdown(path)).map(top_of).collect();
    files().filter(|path| tops.contains(top_of(path))).collect()
}

/// The stored files of which these loose ones are new versions, given the page that was open at the drop. Each has to
/// have the name of that page, or of exactly one file in its folder; otherwise, the result is `None`.
pub fn updated_by(dropped: &[File], open: &str, stored: &[String]) -> Option<Vec<String>> {
    let in_folder = || stored.iter().filter(|path| top_of(path) == top_of(open) && path.contains('/'));
    let target = |file: &File| {
        let namesakes: Vec<&String> = in_folder().filter(|path| name_of(path) == file.path).collect();
        match namesakes[..] {
            [only] => Some(only.clone()),
            _ => namesakes.into_iter().find(|path| *path == open).cloned(),
        }
    };
    dropped.first()?;
    dropped.iter().map(target).collect()
}

/// The indexes of the files to keep, which may all be read.
///
/// # Errors
/// The first limit that they exceed.
pub fn select(files: &[File]) -> Result<Vec<usize>, Refusal> {
    let mut kept = Vec::new();
    let (mut texts, mut others, mut all) = (0, 0, 0);
    for (index, File { path, size }) in files.iter().enumerate() {
        match Kind::of(path) {
            // A command may need a hidden file, such as `.env`.
            None if *size <= NOTE_MAX.min(OTHERS_MAX - others) && !is_hidden(folder_of(path)) => others += size,
            _ if is_hidden(path) => continue,
            Some(Kind::Note) if *size > NOTE_MAX => return Err(Refusal::LongNote(path.clone())),
            Some(Kind::Note | Kind::Manifest) if *size <= NOTE_MAX => texts += size,
            Some(Kind::Picture) if *size <= PICTURE_MAX => {}
            _ => continue,
        }
        all += size;
        kept.push(index);
    }

    if texts > TEXTS_MAX {
        Err(Refusal::TooMuchText)
    } else if all > DROP_MAX {
        Err(Refusal::TooLarge)
    } else {
        Ok(kept)
    }
}

/// Why [`select`] has not kept a file.
pub fn why_left_out(File { path, size }: &File) -> String {
    let limit = if is_picture(path) { PICTURE_MAX } else { NOTE_MAX };
    if *size > limit {
        format!("larger than {} MiB", limit >> 20)
    } else if is_hidden(path) {
        "hidden, or part of a package".to_owned()
    } else {
        format!("the files beside your notes exceed {} MiB", OTHERS_MAX >> 20)
    }
}

/// The text of a file in UTF-8, or in UTF-16 with a byte order mark. Other bytes become U+FFFD.
pub fn decode(bytes: &[u8]) -> String {
    let utf16 = |rest: &[u8], unit: fn([u8; 2]) -> u16| {
        let units: Vec<u16> = rest.as_chunks().0.iter().map(|pair| unit(*pair)).collect();
        String::from_utf16_lossy(&units)
    };

    match bytes {
        [0xff, 0xfe, rest @ ..] => utf16(rest, u16::from_le_bytes),
        [0xfe, 0xff, rest @ ..] => utf16(rest, u16::from_be_bytes),
        _ => String::from_utf8_lossy(bytes).into_owned(),
    }
}

/// What a drop of notes has brought.
#[derive(Debug, Default)]
pub struct Receipt {
    notes: Vec<String>,
    pictures: usize,
    left_out: Vec<File>,
    /// The stored files that loose ones have replaced.
    pub updated: Vec<String>,
    /// The number of files for the home directory.
    pub copied: usize,
    /// Those of them that were not written, because the learner has another version there.
    pub edited: Vec<String>,
    /// The first note with bytes that are not text.
    undecoded: Option<String>,
    /// The files that are neither text nor a picture, which only the open cluster gets.
    pub binaries: Vec<String>,
}

impl Receipt {
    /// Begins with the files that are not kept.
    pub fn new(left_out: Vec<File>) -> Self {
        Self { left_out, ..Self::default() }
    }

    /// Counts a file. The text of a picture is empty.
    pub fn add(&mut self, path: &str, text: &str) {
        match Kind::of(path) {
            Some(Kind::Note) => self.notes.push(path.to_owned()),
            Some(Kind::Picture) => self.pictures += 1,
            Some(Kind::Manifest) | None => {}
        }
        if self.undecoded.is_none() && text.contains('\u{fffd}') {
            self.undecoded = Some(path.to_owned());
        }
    }

    /// The path of the only note, or of the folder with all of them; `None` for several loose ones.
    pub fn first_page(&self) -> Option<&str> {
        if let [note] = &self.notes[..] {
            return Some(note);
        }
        let (folder, _) = self.notes.first()?.split_once('/')?;
        self.notes.iter().all(|path| path.split('/').next() == Some(folder)).then_some(folder)
    }

    /// Sentences for the learner. `replaced` has the names of the files and folders that were there before.
    /// `None` if the page that opens says it all.
    pub fn words(&self, replaced: &[String]) -> Option<String> {
        let has_gap = !self.left_out.is_empty() || !self.binaries.is_empty() || self.undecoded.is_some();
        if replaced.is_empty() && self.updated.is_empty() && self.copied == 0 && !has_gap {
            return None;
        }
        let count = |number: usize, noun: &str| format!("{number} {noun}{}", if number == 1 { "" } else { "s" });

        let mut words = format!("Added {}", count(self.notes.len(), "note"));
        if self.pictures > 0 {
            words += &format!(" and {}", count(self.pictures, "picture"));
        }
        words += &match replaced {
            [] => ".".to_owned(),
            [name] => format!(", in place of the earlier {name}."),
            _ => format!(", in place of {} earlier files or folders.", replaced.len()),
        };
        match &self.updated[..] {
            [] => {}
            [path] => words = format!("Updated {path}."),
            [path, rest @ ..] => words = format!("Updated {path} and {}.", count(rest.len(), "other file")),
        }
        if self.copied > 0 {
            words += &format!(" Your home directory has {} for the commands.", count(self.copied, "file"));
        }
        match &self.edited[..] {
            [] => {}
            [path] => words += &format!(" Kept your version of {path}."),
            [path, rest @ ..] => words += &format!(" Kept your versions of {path} and {} more.", rest.len()),
        }
        // You are more likely to miss a large file than a hidden one.
        if let Some(file) = self.left_out.iter().min_by_key(|file| is_hidden(&file.path)) {
            words += &format!(" Left out {} ({})", file.path, why_left_out(file));
            words += &match self.left_out.len() - 1 {
                0 => ".".to_owned(),
                others => format!(" and {}.", count(others, "other file")),
            };
        }
        match &self.binaries[..] {
            [] => {}
            [path] => words += &format!(" {path} is not text, so it is not kept with your notes."),
            [path, rest @ ..] => {
                words +=
                    &format!(" {path} and {} more are not text, so they are not kept with your notes.", rest.len());
            }
        }
        if let Some(path) = &self.undecoded {
            words += &format!(" If letters are missing in {path}, save it as UTF-8 and drop it again.");
        }
        Some(words)
    }
}

/// The name of the file for a pasted text, after its title.
///
/// # Errors
/// If it is too long for a note.
pub fn name_of_pasted(text: &str) -> Result<String, Refusal> {
    if text.len() as u64 > NOTE_MAX {
        return Err(Refusal::LongNote("the text".to_owned()));
    }
    let title: String = super::title("Pasted notes.md", text).chars().take(60).collect();
    Ok(format!("{}.md", title.replace('/', " ")))
}
