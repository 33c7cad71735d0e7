//! The table of moved content, `content/moved.txt`: where a released note, heading, step, scene or question is now.

#[cfg(not(target_family = "wasm"))]
pub(crate) mod check;

/// What the ID of a step begins with, in the table and in addresses.
pub const STEP: &str = "step-";
/// The same for the prediction of a step or a run block, which has no address.
pub const PREDICTION: &str = "prediction-";
/// The same for a quiz, which has no address either.
pub const QUIZ: &str = "quiz-";
/// The same for a scene, whose key in the record of learning has it too.
pub const SCENE: &str = "scene-";
/// The same for a chapter.
pub const CHAPTER: &str = "chapter-";
/// The ID that stands for a note as a whole.
const WHOLE_NOTE: &str = "-";
/// The ID that stands for the level of a note, if that goes elsewhere than its address.
const LEVEL: &str = "@level";

/// A note, or something in it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Spot<'a> {
    pub note: &'a str,
    /// Empty for the whole note.
    pub id: &'a str,
}

impl<'a> Spot<'a> {
    fn new(note: &'a str, id: &'a str) -> Self {
        Self { note, id: if id == WHOLE_NOTE { "" } else { id } }
    }

    fn parse(address: &'a str) -> Self {
        let (note, id) = address.split_once('#').unwrap_or((address, ""));
        Self::new(note, id)
    }
}

/// A line of the table.
#[derive(Clone, Copy, Debug)]
struct Row<'a> {
    old: Spot<'a>,
    new: Spot<'a>,
}

impl<'a> Row<'a> {
    fn parse(line: &'a str) -> Option<Self> {
        let (old, new) = line.split_once(' ')?;
        let (old, new) = (Spot::parse(old), new.trim());
        if old.note.is_empty() || new.contains(' ') {
            return None;
        }

        let is_in_same_note = !old.id.is_empty() && !new.contains('#');
        Some(Self { old, new: if is_in_same_note { Spot::new(old.note, new) } else { Spot::parse(new) } })
    }
}

/// The table, in the order of the old notes. Its rows lead from what is gone to what exists, so following it twice
/// changes nothing.
#[derive(Clone, Debug)]
pub struct Moved<'a>(Vec<Row<'a>>);

impl<'a> Moved<'a> {
    /// Skips the lines that are not rows; reading the content folder reports those.
    pub fn parse(text: &'a str) -> Self {
        let mut rows: Vec<Row<'a>> = text.lines().filter_map(Row::parse).collect();
        rows.sort_by_key(|row| row.old.note);
        Self(rows)
    }

    /// The target of the row for an ID with this prefix.
    fn find(&self, note: &str, prefix: &str, id: &str) -> Option<Spot<'a>> {
        let first = self.0.partition_point(|row| row.old.note < note);
        let mut of_note = self.0[first..].iter().take_while(|row| row.old.note == note);
        let row = of_note.find(|row| row.old.id.strip_prefix(prefix) == Some(id))?;
        Some(row.new)
    }

    /// The same without its prefix, if it is of the same kind.
    fn find_alike(&self, note: &str, prefix: &str, id: &str) -> Option<Spot<'a>> {
        let new = self.find(note, prefix, id)?;
        Some(Spot { id: new.id.strip_prefix(prefix)?, ..new })
    }

    /// The current slug of a note.
    pub fn note(&self, slug: &'a str) -> &'a str {
        self.find(slug, "", "").map_or(slug, |new| new.note)
    }

    /// Where an address leads. A fragment without a row stays, because it may hold a session.
    pub fn address(&self, note: &'a str, fragment: &'a str) -> Spot<'a> {
        self.find(note, "", fragment).unwrap_or(Spot { note: self.note(note), id: fragment })
    }

    /// The current note and ID of a step. It does not follow its note, where another step may have the same ID.
    pub fn step(&self, note: &'a str, id: &'a str) -> Spot<'a> {
        self.find_alike(note, STEP, id).unwrap_or(Spot { note, id })
    }

    /// The current note and step of a prediction, which follows its step unless it has a row of its own.
    pub fn prediction(&self, note: &'a str, id: &'a str) -> Spot<'a> {
        self.find_alike(note, PREDICTION, id).unwrap_or_else(|| self.step(note, id))
    }

    /// The current note and ID of a quiz, which follows its note unless it has a row of its own.
    pub fn quiz(&self, note: &'a str, id: &'a str) -> Spot<'a> {
        self.find_alike(note, QUIZ, id).unwrap_or(Spot { note: self.note(note), id })
    }

    /// Where the tick of a scene belongs: where its address leads, unless that is a heading. Both IDs have their prefix.
    fn scene(&self, note: &'a str, id: &'a str) -> Spot<'a> {
        Some(self.address(note, id)).filter(|new| new.id.starts_with(SCENE)).unwrap_or(Spot { note, id })
    }

    /// The current form of a key in the record of learning: `notes/NOTE`, that with `#STEP`, `#scene-ID` or `#chapter-ID`,
    /// or any other, which stays. Whatever has become a chapter gives its level to that chapter.
    pub fn key(&self, key: &'a str) -> String {
        let Some(address) = key.strip_prefix("notes/") else { return key.to_owned() };
        let (note, step) = address.split_once('#').unwrap_or((address, ""));
        let is_whole = step.is_empty() || step.starts_with(CHAPTER);

        let mut target = self.find(note, if is_whole { "" } else { STEP }, step);
        if step.is_empty() {
            target = self.find(note, "", LEVEL).or(target);
        }

        let Spot { note, id } = match target {
            Some(new) if new.id.starts_with(CHAPTER) => new,
            _ if step.is_empty() => return format!("notes/{}", self.note(note)),
            Some(Spot { note, id: "" }) => return format!("notes/{note}"),
            None if step.starts_with(SCENE) => self.scene(note, step),
            _ => self.step(note, step),
        };
        format!("notes/{note}#{id}")
    }
}
