//! What a command proves: a content folder, or a single file.

use crate::content;
use lesson::drill::{Drills, parse_deck};
use lesson::exam::{Pool, parse_task};
use lesson::folder::read_text;
use lesson::incident::Stock;
use lesson::trial::Trial;
use lesson::{Lab, ParseError, parse_lab, slug_from_path};
use std::path::Path;

/// The functions for a task or a deck that has no `common.sh` beside it.
const TASK_FUNCTIONS: &str = include_str!("../../../../../content/exam/common.sh");
const DRILL_FUNCTIONS: &str = include_str!("../../../../../content/drills/common.sh");

/// Exercises, and the names of those to prove.
#[derive(Default)]
pub struct Source {
    /// As given on the command line.
    path: String,
    pub labs: Vec<(String, Lab)>,
    pub pool: Pool,
    pub incidents: Stock,
    pub drills: Drills,
    pub trials: Vec<Trial>,
    /// Empty for all.
    pub names: Vec<String>,
}

impl Source {
    /// Reads the operands of a command: a path, and names. A file in a content folder gets what it needs from there.
    pub fn read(command: &str, operands: &[String]) -> Result<Self, String> {
        let [path, names @ ..] = operands else {
            return Err(format!("{command}: which content folder? You can also name a single file."));
        };
        let mut source = Self { path: path.clone(), names: names.to_vec(), ..Self::default() };
        let file = std::fs::canonicalize(path).map_err(|error| format!("{path}: {error}"))?;
        if file.is_dir() {
            return source.with_folder(path.as_ref());
        }
        let is_kind = |folder: &&Path| {
            ["labs", "exam", "incidents", "drills"].iter().any(|kind| folder.ends_with(kind))
                && folder.with_file_name("tour.md").exists()
        };
        let name = file.file_name().unwrap_or_default().to_string_lossy();
        let Some(kind) = file.ancestors().find(is_kind) else { return source.with_file(command, &file, &name) };
        if names.is_empty() {
            let task = || format!("exam/{}", name.trim_end_matches(".md"));
            source.names.push(if kind.ends_with("exam") { task() } else { slug_from_path(&name) });
        }
        source.with_folder(&kind.with_file_name(""))
    }

    fn with_folder(self, folder: &Path) -> Result<Self, String> {
        let lesson::folder::Content { labs, pool, incidents, drills, trials, .. } = content::of(folder)?;
        Ok(Self { labs, pool, incidents, drills, trials, ..self })
    }

    fn with_file(mut self, command: &str, file: &Path, name: &str) -> Result<Self, String> {
        let path = &self.path;
        let text = read_text(file).map_err(|error| format!("{path}: {error}"))?;
        let text = text.trim_start_matches('\u{feff}');
        let located = |error: ParseError| format!("{path}:{}: {}", error.line, error.what);
        let common = |ours: &str| read_text(&file.with_file_name("common.sh")).unwrap_or_else(|_| ours.into());
        match command {
            "incidents" => return Err(format!("{path}: a fault needs its system, so put it into a content folder")),
            "drills" => {
                let decks = vec![parse_deck(name, text).map_err(located)?];
                self.drills = Drills { common: common(DRILL_FUNCTIONS), decks, ..Drills::default() };
            }
            _ if text.lines().any(|line| line.trim_end() == "## Task") => {
                let tasks = vec![parse_task(name, text).map_err(located)?];
                self.pool = Pool { common: common(TASK_FUNCTIONS), tasks };
            }
            _ => {
                let lab = parse_lab(name, text).map_err(located)?;
                if lab.after.is_some() || lab.data.is_some() {
                    return Err(format!("{path}: `after` and `data` need a content folder; use `## Setup` instead"));
                }
                self.labs.push((path.clone(), lab));
            }
        }
        Ok(self)
    }

    /// Prints the line for a proof, and after a failure the command that repeats it. Returns the number of failures.
    pub fn report(&self, command: &str, name: &str, seed: Option<u64>, proof: Result<String, String>) -> usize {
        let quoted = |word: &str| {
            let is_plain = word.chars().all(|letter| letter.is_alphanumeric() || "/.-_".contains(letter));
            if is_plain { word.to_owned() } else { format!("'{}'", word.replace('\'', "'\\''")) }
        };
        match &proof {
            Ok(proof) => println!("ok      {name:<24} {proof}"),
            Err(problem) => {
                let from = seed.map(|seed| format!(" --from {seed}")).unwrap_or_default();
                println!("FAILED  {name:<24} {problem}");
                println!("        To repeat it: kubarium {command} {} {}{from}", quoted(&self.path), quoted(name));
            }
        }
        usize::from(proof.is_err())
    }
}
