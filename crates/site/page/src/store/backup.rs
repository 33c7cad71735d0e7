//! The whole store as one file. It is text with a line for each thing: `session ENTRY TEXT` or `value KEY TEXT`, where
//! all but the key is in base64. It is written and read line by line, so its size has no limit. A line
//! `disks HEADER BLOB…` belongs to the session in the next line, and each `picture PATH BYTES` to the next
//! `notes FORMAT BUNDLE`. The site compresses the file with gzip.

use super::attempts::{Ticks, current_id};
use super::{Browser, Draft, Entry, Kind, Origin, Records, Snapshot, Store, Trouble, Written, notes};
use crate::session::{self, FILE_BYTES};
use base64::{Engine, engine::general_purpose::STANDARD};
use std::sync::Arc;

pub const FILE: &str = "kubarium-backup.txt";
pub const COMPRESSED_FILE: &str = "kubarium-backup.txt.gz";
/// The first bytes of a compressed file.
pub const GZIP_MAGIC: [u8; 2] = [0x1f, 0x8b];
/// The most bytes to which an import expands a file. A larger export is not compressed.
pub const COMPRESSIBLE_MAX: u64 = 512 << 20;
/// The first line.
pub const HEAD: &str = "kubarium-backup 1";

/// What an export or an import has done.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Report {
    pub sessions: usize,
    pub kinds: Vec<Kind>,
    /// Whether it includes the learner's own notes.
    pub has_notes: bool,
    /// A sentence for each thing that went wrong.
    pub troubles: Vec<String>,
}

impl Report {
    /// The most troubles that are named.
    const NAMED: usize = 3;

    /// Lists the things after `beginning`, or says `nothing`. The troubles follow.
    pub fn words(&self, beginning: &str, nothing: &str) -> String {
        let clusters = crate::words::count(self.sessions as u32, "cluster");
        let mut things = Vec::from_iter((self.sessions > 0).then_some(clusters.as_str()));
        if self.has_notes {
            things.push("your notes");
        }
        for noun in self.kinds.iter().map(|kind| kind.noun()) {
            if !things.contains(&noun) {
                things.push(noun);
            }
        }
        let mut sentences = match things.as_slice() {
            [] if self.troubles.is_empty() => vec![nothing.to_owned()],
            [] => Vec::new(),
            [one] => vec![format!("{beginning} {one}.")],
            [others @ .., last] => vec![format!("{beginning} {} and {last}.", others.join(", "))],
        };
        sentences.extend(self.troubles.iter().take(Self::NAMED).cloned());
        if self.troubles.len() > Self::NAMED {
            sentences.push(format!("Further problems: {}.", self.troubles.len() - Self::NAMED));
        }
        sentences.join(" ")
    }
}

fn session_line(draft: &Draft) -> String {
    let text = if draft.entry.origin == Origin::Damaged { STANDARD.encode(draft.to_text()) } else { draft.to_text() };
    format!("session {} {text}\n", STANDARD.encode(session::encode(&draft.entry)))
}

/// The session in a line of a backup; `None` if the line is damaged, or about something else.
pub fn session_in(line: &str) -> Option<Draft> {
    let (entry, text) = line.strip_prefix("session ")?.split_once(' ')?;
    let entry: Entry = protocol::decode(&STANDARD.decode(entry).ok()?).ok()?;
    match entry.origin {
        Origin::Damaged => Some(Draft::of_text(entry, &decoded(text)?, None)),
        _ => Some(Draft::of_text(entry, text, None)).filter(|draft| draft.course.is_ok()),
    }
}

fn decoded(text: &str) -> Option<String> {
    String::from_utf8(STANDARD.decode(text).ok()?).ok()
}

fn disks_line(disks: &Snapshot) -> String {
    let blobs: Vec<String> = disks.blobs.values().map(|blob| STANDARD.encode(&blob.0)).collect();
    format!("disks {} {}\n", STANDARD.encode(disks.header.to_bytes()), blobs.join(" "))
}

impl<B: Browser> Store<B> {
    async fn export_session(&self, draft: &Draft, put: &mut dyn FnMut(&str)) {
        // Without disks, the log makes them again.
        if let Ok(Some(disks)) = self.disks(&draft.entry.id).await {
            put(&disks_line(&disks));
        }
        put(&session_line(draft));
    }

    /// Gives `put` the lines of a file with only these sessions, and returns how many of them still exist.
    ///
    /// # Errors
    /// If one cannot be read.
    pub async fn export_sessions(&self, ids: &[&str], put: &mut dyn FnMut(&str)) -> Result<u32, Trouble> {
        let mut exported = 0;
        put(&format!("{HEAD}\n"));

        for id in ids {
            if let Some(draft) = self.session(id).await? {
                self.export_session(&draft, put).await;
                exported += 1;
            }
        }
        Ok(exported)
    }

    /// Gives the lines of the file to `put`. They include what the browser has refused to store.
    pub async fn export(&self, put: &mut dyn FnMut(&str)) -> Report {
        self.collect().await;
        self.flush_records();
        let unwritten = self.unwritten();
        let mut report = Report { sessions: unwritten.len(), ..Report::default() };
        put(&format!("{HEAD}\n"));
        for draft in &unwritten {
            self.export_session(draft, put).await;
        }
        let entries = self.stored_entries().await;
        let has_database = entries.is_ok();
        let entries = entries.unwrap_or_else(|_| {
            report
                .troubles
                .push("The browser's database cannot be read, so any clusters in it are missing.".to_owned());
            Vec::new()
        });
        for entry in entries {
            if unwritten.iter().any(|draft| draft.entry.id == entry.id && draft.continues(entry.digest)) {
                continue;
            }
            match self.stored_session(&entry.id).await {
                Ok(Some(draft)) => {
                    self.export_session(&draft, put).await;
                    report.sessions += 1;
                }
                Ok(None) => {}
                Err(trouble) => {
                    report.troubles.push(format!("“{}” is left out: {}.", entry.name, String::from(trouble)))
                }
            }
        }
        for &kind in Kind::ALL {
            let text = self.record(kind);
            if !text.is_empty() {
                put(&format!("value {} {}\n", kind.key(), STANDARD.encode(text)));
                report.kinds.push(kind);
            }
        }

        // They come last, because an earlier release stops reading after many lines that it does not know.
        match self.export_notes(put).await {
            Ok(has_notes) => report.has_notes = has_notes,
            Err(trouble) if has_database => {
                report.troubles.push(format!("Your notes are left out: {}.", String::from(trouble)));
            }
            Err(_) => {}
        }
        report
    }

    /// Begins an import.
    pub fn import(&self) -> Import<'_, B> {
        self.flush_records();
        Import {
            store: self,
            line: String::new(),
            lines: 0,
            disks: None,
            pictures: Vec::new(),
            ticks: Vec::new(),
            report: Report::default(),
        }
    }
}

/// Merges untrusted things into the store, each by the rule of its kind.
pub struct Import<'a, B> {
    store: &'a Store<B>,
    /// The line of a backup that has begun, and the number of those before it.
    line: String,
    lines: usize,
    /// Those in the previous line.
    disks: Option<Arc<Snapshot>>,
    /// Those since the previous notes, with their paths.
    pictures: Vec<(String, Vec<u8>)>,
    /// They wait for the end, because the record of learning, which follows the sessions, knows their true levels.
    ticks: Vec<Ticks>,
    report: Report,
}

impl<B: Browser> Import<'_, B> {
    /// After this many troubles, the rest of a file is not worth reading.
    const TROUBLES_MAX: usize = 1_000;

    /// Reads the next stretch of a backup.
    pub async fn feed(&mut self, text: &str) {
        for part in text.split_inclusive('\n') {
            if self.report.troubles.len() >= Self::TROUBLES_MAX {
                return;
            }
            // A longer line is damaged in any case.
            if self.line.len() <= FILE_BYTES {
                self.line += part;
            }
            if part.ends_with('\n') {
                let line = std::mem::take(&mut self.line);
                self.lines += 1;
                if !["", HEAD].contains(&line.trim())
                    && self.add_line(line.trim_end_matches(['\r', '\n'])).await.is_none()
                {
                    self.report.troubles.push(format!("Line {} is damaged, and is left out.", self.lines));
                }
            }
        }
    }

    async fn add_line(&mut self, line: &str) -> Option<()> {
        let disks = self.disks.take();
        let (word, rest) = line.split_once(' ')?;
        let (name, text) = rest.split_once(' ')?;
        match (word, Kind::ALL.iter().find(|kind| kind.key() == name)) {
            ("value", Some(&kind)) => self.add_record(kind, &decoded(text)?).ok()?,
            ("disks", _) => {
                let values = rest.split(' ').map(|value| STANDARD.decode(value).ok()).collect::<Option<_>>()?;
                self.disks = Some(Arc::new(Snapshot::from_values(values)?));
            }
            ("picture", _) => self.pictures.push((decoded(name)?, STANDARD.decode(text).ok()?)),
            ("notes", _) => {
                let pictures = std::mem::take(&mut self.pictures);
                self.add_notes(notes::bundle_in(name, text)?, pictures).await;
            }
            ("session", _) => self.add_session(&Draft { disks, ..session_in(line)? }).await,
            _ => self.report.troubles.push(format!("Line {} needs a later version of this site.", self.lines)),
        }
        Some(())
    }

    async fn add_notes(&mut self, bundle: notes::Bundle, pictures: Vec<(String, Vec<u8>)>) {
        let name = bundle.name.clone();
        match self.store.import_notes(bundle, pictures).await.map_err(String::from) {
            Ok(is_new) => self.report.has_notes |= is_new,
            Err(reason) => self.report.troubles.push(format!("“{name}” was not imported: {reason}.")),
        }
    }

    /// # Errors
    /// If the text is not a record of this kind.
    pub fn add_record(&mut self, kind: Kind, text: &str) -> Result<(), String> {
        let ours = self.store.record(kind);
        let merged = kind.merge(&ours, text)?;
        let is_changed = merged != ours;
        if !self.store.set_record(kind, merged) {
            self.report.troubles.push(format!("The browser cannot store the {}, so keep the file.", kind.noun()));
        } else if is_changed {
            self.report.kinds.push(kind);
        }
        Ok(())
    }

    /// Stores a session, unless the store has it.
    pub async fn add_session(&mut self, draft: &Draft) {
        self.ticks.extend(Ticks::of_draft(draft));

        let (new, known) = (&draft.entry, self.store.stored_entries().await.unwrap_or_default());
        // An earlier import may have made it a copy. But labs and exams find their session by its id.
        let has_id = known.iter().any(|entry| entry.id == new.id);
        let is_put_aside = draft.session().and_then(|session| current_id(new, session)).is_some_and(|id| id != new.id);
        if (has_id || is_put_aside || new.origin == Origin::Opened)
            && known.iter().any(|entry| entry.digest == new.digest)
        {
            return;
        }
        match self.store.write_imported(draft).await.map_err(String::from) {
            Ok(Written::Outdated) => {}
            Ok(Written::Stored | Written::Copied(_)) => self.report.sessions += 1,
            Err(reason) => self.report.troubles.push(format!("“{}” was not imported: {reason}.", new.name)),
        }
    }

    /// Ends the last line, and says what has changed.
    pub async fn finish(mut self) -> Report {
        self.feed("\n").await;
        self.store.carry(&self.ticks);
        self.report
    }
}
