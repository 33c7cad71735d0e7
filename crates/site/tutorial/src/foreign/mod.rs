//! The text of a lab from elsewhere, which is untrusted: its form in an address, and its mistakes.

mod page;

pub use page::{lab_page, note_page};

use crate::folder::{Folder, Mistake};
use crate::scenario::{self, Format, Scenario, WORLD};
use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use lesson::{Glossary, Index, Lab, MAX_FILE_BYTES, Note, ParseError, Target, exam::Values};
use protocol::LabSetup;
use std::sync::Arc;

/// The lab that the editor shows first.
pub const EXAMPLE: &str = include_str!("example.md");
/// The name of a lab's own text in messages.
const TEXT: &str = "lab";
/// The prefix of the part after `#` in an address with a lab.
const LINK: &str = "lab=";

/// A lab in one of its formats.
#[derive(Clone, Debug)]
pub enum Foreign {
    Task(Arc<Lab>),
    Steps(Arc<Scenario>),
    Note(Arc<Note>),
}

impl Foreign {
    /// Reads a text, and the files that it names.
    ///
    /// # Errors
    /// The first mistake that keeps it from running, with its place.
    pub fn open(text: &str, folder: &mut dyn Folder) -> Result<Self, String> {
        match Format::of(text) {
            Format::Killercoda => scenario::open(TEXT, text, folder)
                .map(|scenario| Self::Steps(Arc::new(scenario)))
                .map_err(|mistake| mistake.to_string()),
            _ => Self::open_markdown(text, folder).map_err(|error| format!("Line {}: {}", error.line, error.what)),
        }
    }

    fn open_markdown(text: &str, folder: &mut dyn Folder) -> Result<Self, ParseError> {
        if is_only_scenes(text) {
            Ok(Self::Note(Arc::new(read_scenes(text)?)))
        } else if Format::of(text) == Format::Steps {
            let in_text = |mistake: Mistake| ParseError { line: mistake.line as u32, what: mistake.what };
            Ok(Self::Steps(Arc::new(scenario::open(TEXT, text, folder).map_err(in_text)?)))
        } else if is_note(text) {
            Ok(Self::Note(Arc::new(read_note(text)?)))
        } else {
            Ok(Self::Task(Arc::new(read(text)?)))
        }
    }

    pub fn title(&self) -> &str {
        match self {
            Self::Task(lab) => &lab.title,
            Self::Steps(scenario) => &scenario.title,
            Self::Note(note) => &note.title,
        }
    }

    /// Whether it needs no cluster beside it, because it is a note with scenes and without steps.
    pub fn is_on_its_own(&self) -> bool {
        matches!(self, Self::Note(note) if note.setup.is_none())
    }

    /// The world to start; `None` if the open one is already that of the lab. `seed` draws the values of a task.
    pub fn new_world(&self, open: Option<&LabSetup>, seed: u64) -> Option<LabSetup> {
        match self {
            Self::Task(lab) => {
                let filled = |values: Values| values.fill_setup(lab.lab_setup.clone());
                let is_open = open.is_some_and(|open| *open == filled(Values::of_session(&lab.placeholders, open)));
                (!is_open).then(|| filled(Values::of_lab(&lab.placeholders, Some(seed))))
            }
            Self::Steps(scenario) => scenario.world.clone().filter(|world| Some(world) != open),
            Self::Note(note) => note.setup.clone().filter(|world| Some(world) != open),
        }
    }
}

/// Encodes a lab as the part of an address after `#`.
pub fn to_fragment(text: &str) -> String {
    format!("{LINK}{}", URL_SAFE_NO_PAD.encode(text))
}

/// Splits the part of an address after `#` into its lab and what follows; `None` if it has no lab.
pub fn split(fragment: &str) -> Option<(&str, &str)> {
    fragment.starts_with(LINK).then(|| fragment.split_once('&').unwrap_or((fragment, "")))
}

/// Decodes what [`to_fragment`] has encoded.
///
/// # Errors
/// Describes why it is not the text of a lab.
pub fn from_fragment(fragment: &str) -> Result<String, String> {
    let encoded = fragment.strip_prefix(LINK).ok_or("The address contains no lab")?;
    if encoded.len() / 4 * 3 > MAX_FILE_BYTES {
        return Err(format!("The lab is larger than {} KiB", MAX_FILE_BYTES >> 10));
    }
    let text = URL_SAFE_NO_PAD.decode(encoded).ok().and_then(|bytes| String::from_utf8(bytes).ok());
    text.ok_or_else(|| "The link is damaged. Check that you have copied all of it".to_owned())
}

/// Parses a lab with one task.
fn read(text: &str) -> Result<Lab, ParseError> {
    // Some editors begin a file with a byte order mark.
    let lab = lesson::parse_lab(WORLD, text.strip_prefix('\u{feff}').unwrap_or(text))?;
    if lab.after.is_some() {
        let what = "`after` names a lab of the Kubarium project: put its commands in `## Setup` instead".to_owned();
        return Err(ParseError { line: line_of(text, "after:"), what });
    }
    if lab.data.is_some() {
        let what = "`data` names a file of the Kubarium project: store the keys in `## Setup` instead".to_owned();
        return Err(ParseError { line: line_of(text, "data:"), what });
    }
    let what = "the Setup has more than 60 steps, or the header too many flags: join some of them".to_owned();
    lab.lab_setup.check().map_err(|_| ParseError { line: line_of(text, "## Setup"), what })?;
    Ok(lab)
}

/// Whether a text is a note with steps or scenes, in contrast to the formats with fixed sections.
fn is_note(text: &str) -> bool {
    let has_line = |beginning: &str| text.lines().any(|line| line.starts_with(beginning));
    Format::of(text) == Format::Page && (has_line("```step ") || has_line("```scene ")) && !has_line("## Situation")
}

/// Parses such a note. Its cluster has the same name as that of any foreign lab.
fn read_note(text: &str) -> Result<Note, ParseError> {
    let mut note = lesson::parse_note(WORLD, text)?;
    note.setup.iter_mut().for_each(|setup| WORLD.clone_into(&mut setup.name));
    Ok(note)
}

/// Whether a text begins with a scene, and so has no header.
pub fn is_only_scenes(text: &str) -> bool {
    text.trim_start_matches(['\u{feff}', '\r', '\n']).starts_with("```scene")
}

/// Parses such a text as a note without a summary, whose page has no heading.
///
/// # Errors
/// The first mistake, with its line.
pub fn read_scenes(text: &str) -> Result<Note, ParseError> {
    const HEADER: &str = "---\ntitle: A scene\nsummary: -\nsection: -\n---\n";
    let in_text =
        |error: ParseError| ParseError { line: error.line.saturating_sub(HEADER.lines().count() as u32), ..error };

    let note = read_note(&[HEADER, text.trim_start_matches('\u{feff}')].concat()).map_err(in_text)?;
    Ok(Note { summary: String::new(), ..note })
}

/// A lab in the editor.
#[derive(Clone, PartialEq)]
pub struct Written {
    pub title: String,
    /// `None` for a lab in steps.
    pub task: Option<Arc<Lab>>,
}

/// A folder in which every file is empty.
struct Unread;

impl Folder for Unread {
    fn read(&mut self, _: &str) -> Result<Vec<u8>, String> {
        Ok(Vec::new())
    }

    fn assets(&mut self) -> Option<Vec<String>> {
        None
    }
}

/// Parses a lab in Markdown, without looking at its files.
///
/// # Errors
/// The first mistake that keeps it from running.
pub fn written(text: &str) -> Result<Written, ParseError> {
    let lab = Foreign::open_markdown(text, &mut Unread)?;
    let title = lab.title().to_owned();
    let task = if let Foreign::Task(task) = lab { Some(task) } else { None };
    Ok(Written { title, task })
}

/// The number of the first line with this beginning; 1 if there is none.
pub fn line_of(text: &str, beginning: &str) -> u32 {
    (1..).zip(text.lines()).find(|(_, line)| line.starts_with(beginning)).map_or(1, |(number, _)| number)
}

/// The mistakes with which a lab still runs, by line. Links are only checked against what has loaded.
pub fn warnings(lab: &Lab, glossary: &Glossary, index: Option<&Index>) -> Vec<ParseError> {
    let lost = |target: &Target| match target {
        Target::Term(id) if !glossary.terms.is_empty() && !glossary.terms.contains_key(id) => {
            Some(format!("the glossary has no `{id}`"))
        }
        Target::Note { slug, .. } if index?.note(slug).is_none() => Some(format!("there is no note `{slug}`")),
        Target::Lab(slug) if index?.lab(slug).is_none() => Some(format!("there is no lab `{slug}`")),
        _ => None,
    };
    let links =
        lab.references.iter().filter_map(|link| Some(ParseError { line: link.line, what: lost(&link.target)? }));
    let mut all: Vec<ParseError> = lab.warnings.iter().cloned().chain(links).collect();
    all.sort_by_key(|mistake| mistake.line);
    // An opening and a closing tag are one mistake.
    all.dedup();
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_link_carries_any_text_and_a_session() {
        let fragment = to_fragment("¿?~ÿ> & #") + "&s=abc";
        let (lab, rest) = split(&fragment).unwrap();
        assert_eq!((from_fragment(lab).as_deref(), rest), (Ok("¿?~ÿ> & #"), "s=abc"));
        assert_eq!(split("goal"), None);
    }

    #[test]
    fn an_edited_lab_keeps_its_world_unless_its_setup_has_changed() {
        let open = |text: &str| Foreign::open(text, &mut Unread).unwrap();
        let world = open(EXAMPLE).new_world(None, 1).unwrap();

        assert_eq!(open(&EXAMPLE.replace("A colleague", "A friend")).new_world(Some(&world), 2), None);
        assert!(open(&EXAMPLE.replace("shop", "store")).new_world(Some(&world), 2).is_some());
    }

    #[test]
    fn a_scene_needs_no_header_and_no_cluster_beside_it() {
        let text = "```scene a\nOne key.\n--- world etcd\n--- button Write\netcdctl put a 1\n```\n";
        assert!(Foreign::open(text, &mut Unread).is_ok_and(|lab| lab.is_on_its_own()));

        let mistake = Foreign::open(&text.replace("world", "wrold"), &mut Unread).unwrap_err();
        assert!(mistake.starts_with("Line 3: a scene has no section `wrold`"), "{mistake}");
    }

    #[test]
    fn damaged_and_oversized_links_are_refused() {
        let large = to_fragment(&"x".repeat(MAX_FILE_BYTES + 3));
        for (fragment, part) in [("lab=%%", "damaged"), ("lab=_w", "damaged"), (&large, "larger than 256 KiB")] {
            assert!(from_fragment(fragment).unwrap_err().contains(part), "{part}");
        }
    }

    #[test]
    fn a_mistake_has_the_line_of_its_key_or_section() {
        assert_eq!(read(&format!("\u{feff}{}", EXAMPLE.replace('\n', "\r\n"))), read(EXAMPLE));
        for (from, to, at) in [
            ("level: easy", "level: trivial", "level:"),
            ("level: easy", "data: keys", "data:"),
            ("## Hints", "## Tips", "## Tips"),
            ("# goal 2", "# goal 3", "## Check"),
            ("```sh\nkubectl set", "```yaml\nkubectl set", "## Solution"),
        ] {
            let text = EXAMPLE.replace(from, to);
            assert_eq!(read(&text).unwrap_err().line, line_of(&text, at), "{to}");
        }
    }

    #[test]
    fn html_and_links_without_a_target_are_warnings() {
        let glossary = lesson::parse_glossary(include_str!("../../../../../content/glossary.md")).unwrap();
        let found = |text: &str| warnings(&read(text).unwrap(), &glossary, Some(&Index::default()));
        assert_eq!(found(EXAMPLE), []);
        let text = EXAMPLE.replace("term:pod", "term:pud").replace("The tag", "The <b>tag</b> [x](note:x)");
        let lines: Vec<u32> = found(&text).iter().map(|mistake| mistake.line).collect();
        let last = line_of(&text, "The <b>");
        assert_eq!(lines, [line_of(&text, "A colleague"), last, last]);
    }
}
