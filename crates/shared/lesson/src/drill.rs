//! Drills: one line of task, answered with one command. The site and `kubarium drills` pose them with this code.

mod example;
mod file;
mod question;

pub use example::{EXAMPLES_FILE, Example};
pub use file::parse_deck;
pub(crate) use question::IDLE;
pub use question::{Question, Staging};

use crate::data;
use crate::syllabus::{DrillEntry, Ties};
use protocol::{EtcdRelease, LabSetup};
use serde::{Deserialize, Serialize};

/// The programs that have drills.
pub const TOOLS: [&str; 2] = ["etcdctl", "kubectl"];
/// The functions of a drill's view that show only what the picture of etcd's store has too.
const STORE_VIEWS: [&str; 5] = ["keys", "versions", "leases", "access", "alarms"];
/// The most drills at the end of a note.
const PER_NOTE: usize = 3;

/// The drills of one file, which share a subject and a world.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Deck {
    pub slug: String,
    pub title: String,
    /// One of [`TOOLS`].
    pub tool: String,
    /// Decks with the same header keys have equal worlds, so one world serves them all.
    pub world: LabSetup,
    pub drills: Vec<Drill>,
}

impl Deck {
    /// Its release of etcd, if that is older than the one that the site teaches. Ordinary rounds leave out such a deck.
    pub fn old_release(&self) -> Option<EtcdRelease> {
        self.world.etcd_release().filter(|release| *release < EtcdRelease::CURRENT)
    }
}

/// A drill. Its texts and scripts contain placeholders.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Drill {
    /// `DECK/COMMAND`, in addresses and in the learner's record. It stays when the drill moves to another deck.
    pub id: String,
    /// What it practices, such as `get --prefix`.
    pub command: String,
    /// Plain text, with code between backticks.
    pub task: String,
    /// The notes that it fits, the best one first.
    pub notes: Vec<String>,
    /// Right answers. The first is the model, whose result all others have to match.
    pub right: Vec<String>,
    pub wrong: Vec<Mistake>,
    /// Empty unless the deck was read together with the notes.
    pub ties: Ties,
    placeholders: String,
    setup: String,
    /// Prints the [state](crate::judge::State).
    view: String,
    /// Tests what the state does not show, such as the output.
    check: String,
    meanwhile: String,
    seconds: u32,
}

impl Drill {
    /// Whether its state is all in etcd's store.
    pub fn is_about_store(&self) -> bool {
        let mut functions = self.view.split([';', '\n']).filter_map(|command| command.split_whitespace().next());
        !self.view.is_empty() && functions.all(|function| STORE_VIEWS.contains(&function))
    }

    /// Its task and its model answer, with the first of its values. Those that come from its setup stay placeholders.
    #[cfg(not(target_family = "wasm"))]
    pub(crate) fn sample(&self) -> (String, String) {
        let values = crate::exam::Values::choose(&self.placeholders, None).unwrap_or_default();
        (values.fill(&self.task), values.fill(self.right.first().map_or("", String::as_str)))
    }

    /// What the model answer needs and a text never mentions: its options, and its words that are in [`Drill::command`].
    pub fn untaught_words(&self, text: &str) -> Vec<&str> {
        let mentions = |text: &str, word: &str| split_words(text).any(|other| other == word);
        let model = self.right.iter().take(1).flat_map(|line| split_words(line));

        model.filter(|word| (word.starts_with('-') || mentions(&self.command, word)) && !mentions(text, word)).collect()
    }
}

/// The words and options in prose or in a command line.
fn split_words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| !letter.is_alphanumeric() && letter != '-').filter(|word| !word.is_empty())
}

/// A typical wrong answer.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mistake {
    pub line: String,
    /// What it does, for anyone whose answer has the same result and its distinguishing words.
    pub because: String,
}

/// All drills.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Drills {
    /// The shell functions of all scripts.
    pub common: String,
    pub decks: Vec<Deck>,
    /// The ids of the everyday core of all tools, in the order in which it is taught.
    pub core: Vec<String>,
    /// Lines that print a lot without regard to a task. Only the prover has them.
    #[serde(skip)]
    pub blanket_answers: Vec<String>,
}

impl Drills {
    /// Every drill with its deck, in the order of the files.
    pub fn all(&self) -> impl Iterator<Item = (&Deck, &Drill)> {
        self.decks.iter().flat_map(|deck| deck.drills.iter().map(move |drill| (deck, drill)))
    }

    /// The drills of the tools, decks and ids in a list with commas.
    pub fn named(&self, names: &str) -> Vec<(&Deck, &Drill)> {
        let is_named = |own: &String| names.split(',').any(|name| name == own);
        self.all().filter(|(deck, drill)| [&deck.tool, &deck.slug, &drill.id].into_iter().any(is_named)).collect()
    }

    /// Like [`Self::named`], but the name of a tool does not stand for its [old](Deck::old_release) decks.
    pub fn for_round(&self, names: &str) -> Vec<(&Deck, &Drill)> {
        let is_named = |own: &str| names.split(',').any(|name| name == own);
        let mut drills = self.named(names);
        drills.retain(|(deck, drill)| deck.old_release().is_none() || is_named(&deck.slug) || is_named(&drill.id));
        drills
    }

    /// The drills of ordinary rounds.
    pub(crate) fn current(&self) -> impl Iterator<Item = (&Deck, &Drill)> {
        self.all().filter(|(deck, _)| deck.old_release().is_none())
    }

    /// The drills of ordinary rounds, without their texts.
    pub fn entries(&self) -> Vec<DrillEntry> {
        let entry = |(deck, drill): (&Deck, &Drill)| DrillEntry {
            id: drill.id.clone(),
            tool: deck.tool.clone(),
            is_core: self.core.contains(&drill.id),
            ties: drill.ties.clone(),
        };
        self.current().map(entry).collect()
    }

    /// The drills with which a note ends. They need nothing that its `text` has not taught.
    pub fn of_note(&self, slug: &str, text: &str) -> Vec<&Drill> {
        let drills = self.current().map(|(_, drill)| drill).filter(|drill| drill.notes.iter().any(|note| note == slug));
        drills.filter(|drill| drill.untaught_words(text).is_empty()).take(PER_NOTE).collect()
    }

    /// The file for the site.
    pub fn to_text(&self) -> String {
        data::to_text(self)
    }

    /// Reads the file for the site; `None` if it is another file.
    pub fn from_text(text: &str) -> Option<Self> {
        data::from_text(text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_note_ends_with_the_first_three_drills_that_name_it() {
        let drill = |(id, note): (&str, &str)| Drill { id: id.into(), notes: vec![note.into()], ..Drill::default() };
        let drills = [("a", "pods"), ("b", "jobs"), ("c", "pods"), ("d", "pods"), ("e", "pods")].map(drill).into();
        let all = Drills { decks: vec![Deck { drills, ..Deck::default() }], ..Drills::default() };
        let ids = |note| all.of_note(note, "").iter().map(|drill| drill.id.as_str()).collect::<String>();
        assert_eq!(["pods", "jobs", "pod"].map(ids), ["acd", "b", ""]);
    }

    #[test]
    fn an_old_deck_comes_only_to_those_who_name_it() {
        let deck = |slug: &str, release: &str, more: &str| {
            let head = format!("---\ntitle: T\ntool: etcdctl\nnote: n\netcd: {release}\n---\n");
            parse_deck(slug, &format!("{head}## a\nTask.\n view: v\n right: r\n wrong: w # Why.\n{more}")).unwrap()
        };
        let decks = vec![deck("new", "current", ""), deck("old", "3.5", " id: new/moved")];
        let all = Drills { decks, ..Drills::default() };
        let ids = |names| all.for_round(names).iter().map(|(_, drill)| drill.id.as_str()).collect::<Vec<_>>();

        assert_eq!(
            ["etcdctl", "new", "old", "new/moved"].map(ids),
            [["new/a"], ["new/a"], ["new/moved"], ["new/moved"]]
        );
        assert_eq!(all.entries().len(), 1);
        assert_eq!(all.of_note("n", "").len(), 1);
    }

    #[test]
    fn a_note_offers_a_drill_only_if_it_has_taught_the_command_and_its_options() {
        let right = vec!["etcdctl del /shop/ --prefix".into()];
        let drill = Drill { command: "del".into(), right, notes: vec!["keys".into()], ..Drill::default() };
        let all = Drills { decks: vec![Deck { drills: vec![drill], ..Deck::default() }], ..Drills::default() };

        for (text, count) in [("Use del, with --prefix.", 1), ("del takes a prefix", 0), ("delete --prefix", 0)] {
            assert_eq!(all.of_note("keys", text).len(), count, "{text}");
        }
    }
}
