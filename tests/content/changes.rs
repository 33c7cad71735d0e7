//! Finds the content that has changed since it was last proved. `proved.txt` has a checksum of each file, so the answer
//! does not depend on git or on a branch.

use std::fs;
use std::path::Path;

const RECORD: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/proved.txt");
const FOLDERS: [&str; 6] = ["drills", "exam", "incidents", "labs", "notes", "trials"];

pub struct Changes {
    /// The paths of new and changed files, from the content folder.
    paths: Vec<String>,
    /// The record of the files as they are now.
    record: String,
}

impl Changes {
    pub fn find(content: &Path) -> Self {
        let proved = fs::read_to_string(RECORD).expect(RECORD);
        let mut changes = Self { paths: Vec::new(), record: String::new() };

        for path in FOLDERS.into_iter().flat_map(|folder| files(content, folder)) {
            let mut text = fs::read_to_string(content.join(&path)).expect(&path);
            if path.starts_with("labs/") {
                text = without_picture(&text);
            }

            let checksum = fnv1a::Fnv64::of(text.as_bytes());
            let line = format!("{checksum:016x} {path}\n");
            if !proved.contains(&line) {
                changes.paths.push(path);
            }
            changes.record += &line;
        }
        changes
    }

    /// Whether a file with this name has changed below a folder. A name has no extension and no leading number.
    pub fn has(&self, folder: &str, name: &str) -> bool {
        let stems = self.paths.iter().filter(|path| path.starts_with(folder));
        stems.filter_map(|path| Path::new(path).file_stem()?.to_str()).any(|stem| {
            stem == name
                || stem.split_once('-').is_some_and(|(number, rest)| number.parse::<u32>().is_ok() && rest == name)
        })
    }

    pub fn has_path(&self, path: &str) -> bool {
        self.paths.iter().any(|changed| changed == path)
    }

    /// Records the files as proved if `KUBARIUM_REWRITE` is set, and otherwise says how to.
    pub fn note_proved(&self) {
        if std::env::var_os("KUBARIUM_REWRITE").is_some() {
            fs::write(RECORD, &self.record).expect(RECORD);
        } else if !self.paths.is_empty() {
            println!("Changed files are proved in every run, until you run `cargo xtask rewrite`.");
        }
    }
}

/// A lab without the lines of its header that choose its picture, which no proof looks at.
fn without_picture(lab: &str) -> String {
    let Some((header, body)) = lab.split_once("\n---\n") else { return lab.to_owned() };

    let is_picture = |line: &str| ["view:", "show:", "details:", "focus:"].iter().any(|key| line.starts_with(key));
    let kept: Vec<&str> = header.lines().filter(|line| !is_picture(line)).collect();
    format!("{}\n---\n{body}", kept.join("\n"))
}

fn files(content: &Path, path: &str) -> Vec<String> {
    if !content.join(path).is_dir() {
        return vec![path.to_owned()];
    }

    let entries = sample::entries(content.join(path));
    let names = entries.iter().filter_map(|entry| entry.file_name());
    names.flat_map(|name| files(content, &format!("{path}/{}", name.display()))).collect()
}
