//! The mutants of each source file, as `cargo-mutants` lists them. A cache keeps them for unchanged files.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::ops::Range;
use std::process::Command;

use serde::{Deserialize, Serialize};

use crate::copy::Workspace;
use crate::sites::{Site, Sites};
use crate::{Result, lister, parts, process, switch};

const CACHE: &str = "listing.json";

/// The kind of a mutant, with the names of `cargo-mutants`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Genre {
    FnValue,
    BinaryOperator,
    UnaryOperator,
    MatchArm,
    MatchArmGuard,
    StructField,
}

/// One mistake.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Mutant {
    /// Its place and description, as `FILE:LINE:COLUMN: replace + with -`.
    pub name: String,
    /// The lines that it replaces, from 1 on.
    pub lines: Range<usize>,
    /// Its number in the copy, from 1 on.
    pub number: usize,
    /// The number of its switch, which it shares with the other mutants of the same expression.
    pub switch: usize,
    /// The bytes that it replaces.
    pub(crate) span: Range<usize>,
    pub(crate) replacement: String,
    pub(crate) site: Site,
    pub(crate) is_viable: bool,
}

/// A source file with its mutants.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Source {
    pub(crate) text: String,
    pub(crate) mutants: Vec<Mutant>,
}

/// The mutants of all parts, by the path of their file from the project's root.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct Listing {
    pub(crate) sources: BTreeMap<String, Source>,
}

/// An entry in the output of `cargo mutants --list --json`.
#[derive(Deserialize)]
struct Entry {
    name: String,
    file: String,
    genre: Genre,
    span: Span,
    replacement: String,
}

#[derive(Deserialize)]
struct Span {
    start: Position,
    end: Position,
}

/// Both count from 1, and the column counts characters.
#[derive(Deserialize)]
struct Position {
    line: usize,
    column: usize,
}

impl Listing {
    /// Lists the mutants below these paths. `cargo-mutants` only reads the files that have changed since the last run.
    ///
    /// # Errors
    /// If a file cannot be read or parsed, or `cargo-mutants` fails.
    pub fn new(workspace: &Workspace, paths: &[String]) -> Result<Listing> {
        let Workspace { root, out, files } = workspace;
        let cached = fs::read(out.join(CACHE)).ok().and_then(|json| serde_json::from_slice(&json).ok());
        let mut cached: Listing = cached.unwrap_or_default();
        let (mut listing, mut patterns) = (Listing::default(), Vec::new());
        let mut packages = BTreeSet::new();
        let is_chosen = |file: &str| paths.iter().any(|path| file.starts_with(path));
        for file in files.iter().filter(|file| parts::of(file).is_some() && is_chosen(file)) {
            let text = fs::read_to_string(root.join(file))?;
            let source = cached.sources.remove(file).filter(|source| source.text == text);
            if source.is_none() {
                patterns.push(format!("--file={file}"));
                packages.extend(parts::package(file));
            }
            listing.sources.insert(file.clone(), source.unwrap_or(Source { text, mutants: Vec::new() }));
        }
        if !patterns.is_empty() {
            let mut list = Command::new(lister::ensure(&out.join("tools"))?);
            list.current_dir(root).args(["mutants", "--list", "--json"]).args(patterns);
            // It reads every file of a package before it filters, which takes minutes for the whole workspace.
            list.args(packages.iter().map(|package| format!("--package={package}")));
            listing.add(serde_json::from_str(&process::output(&mut list)?)?)?;
        }
        fs::write(out.join(CACHE), serde_json::to_vec(&listing)?)?;
        Ok(listing)
    }

    /// At most `count` of the mutants that `is_wanted` accepts, numbered in the random order in which they are drawn.
    pub fn draw(&self, count: usize, seed: u64, is_wanted: impl Fn(&(&str, &Mutant)) -> bool) -> Listing {
        let mut wanted: Vec<(&str, &Mutant)> = self.viable().filter(is_wanted).collect();
        fastrand::Rng::with_seed(seed).shuffle(&mut wanted);
        let mut drawn = Listing::default();
        for (number, (file, mutant)) in (1..switch::LIMIT).zip(wanted).take(count) {
            let empty = || Source { text: self.sources[file].text.clone(), mutants: Vec::new() };
            let mutants = &mut drawn.sources.entry(file.to_owned()).or_insert_with(empty).mutants;
            let switch = mutants.iter().find(|other| other.site == mutant.site).map_or(number, |other| other.switch);
            mutants.push(Mutant { number, switch, ..mutant.clone() });
        }
        drawn
    }

    /// The mutants that are not known to be compile errors, each with its file.
    pub fn viable(&self) -> impl Iterator<Item = (&str, &Mutant)> {
        let all = self.sources.iter().flat_map(|(file, source)| source.mutants.iter().map(move |one| (&**file, one)));
        all.filter(|(_, mutant)| mutant.is_viable)
    }

    fn add(&mut self, mut entries: Vec<Entry>) -> Result<()> {
        entries.sort_by(|one, other| one.file.cmp(&other.file));
        for entries in entries.chunk_by(|one, other| one.file == other.file) {
            let file = &entries[0].file;
            let Some(Source { text, mutants }) = self.sources.get_mut(file) else { continue };
            let sites = Sites::of(text).map_err(|error| format!("{file}: {error}"))?;
            for Entry { name, genre, span, replacement, .. } in entries {
                let lines = span.start.line..span.end.line + 1;
                let span = offset(text, &span.start)..offset(text, &span.end);
                let Some(site) = sites.find(*genre, &span) else { continue };
                let (name, replacement) = (name.clone(), replacement.clone());
                mutants.push(Mutant { name, lines, number: 0, switch: 0, span, replacement, site, is_viable: true });
            }
        }
        Ok(())
    }
}

fn offset(text: &str, position: &Position) -> usize {
    let line: usize = text.split_inclusive('\n').take(position.line - 1).map(str::len).sum();
    line + text[line..].chars().take(position.column - 1).map(char::len_utf8).sum::<usize>()
}
