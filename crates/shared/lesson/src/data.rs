//! What the site needs to know about a page, which travels beside its HTML so that no rule has to read markup.
//!
//! The renderer numbers each interactive place of the text, an [`Island`], and ends the page with a block of data that
//! browsers neither show nor run.

use protocol::{EtcdRelease, LabSetup, decisions, objects::Packed};
use serde::{Deserialize, Serialize, de::DeserializeOwned};

use crate::chapter::Chapter;
use crate::hints::HintLadder;
use crate::lab_list::Subject;
use crate::scene::Scene;
use crate::spotlight::Spotlight;
use crate::step::Task;
use crate::tools::Tools;

/// The attribute whose value is the position of an element's island in [`PageData::islands`].
pub const ISLAND: &str = "data-island";

const BLOCK_START: &str = "<script type=\"application/x-page-data\">";
const BLOCK_END: &str = "</script>";

/// Markup from [`crate::html`], in which all strings of the content are escaped.
pub type Html = String;

/// The data of one page.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PageData {
    pub title: String,
    /// What the picture beside it shows. Without a view, the open one stays.
    pub spotlight: Spotlight,
    pub tools: Tools,
    /// The starting state of a note with steps.
    pub setup: Option<LabSetup>,
    /// See [`crate::Note::etcd_release`].
    pub etcd_release: Option<EtcdRelease>,
    /// See [`crate::Note::carried_file`].
    pub carried_file: Option<String>,
    pub lab: Option<LabData>,
    /// In reading order.
    pub islands: Vec<Island>,
}

/// What it takes to run a lab. Its placeholders are not filled in.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LabData {
    pub setup: LabSetup,
    pub check: String,
    /// The right answers, with which the judge compares yours.
    pub solution: Vec<crate::Move>,
    pub also_right: Vec<String>,
    /// See [`crate::Lab::placeholders`].
    pub placeholders: String,
    /// The items of the goal as plain text. A goal without a list has its paragraphs as items.
    pub items: Vec<String>,
    pub hints: Vec<HintLadder>,
    /// What you read once the lab is solved.
    pub explanation: Html,
    /// The situation, the goal and the code of the solution as plain text. The debrief doubts changes to objects that it
    /// does not name.
    pub subject: String,
    /// Whether the solution presses buttons of the diagram. Only then do they repair what the setup has broken.
    pub needs_buttons: bool,
    /// See [`crate::Lab::spotlight`].
    pub spotlight: Spotlight,
}

/// A place in the text that the site brings to life.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Island {
    Run(RunBlock),
    Step(StepData),
    Quiz(QuizData),
    /// A live figure of the objects with these names, such as `Deployment/web`.
    Objects(Vec<String>),
    /// A live figure of the inside of a component.
    Inside(decisions::Target),
    /// It stays encoded, so that the first download needs no code for it.
    Scene(Packed<Scene>),
    /// A round of the drills with these ids; without any, the map of all drills.
    Drills(Vec<String>),
    /// Where a returning visitor sees what to do next.
    Resume,
    /// The cluster whose parts light up with the learner's progress.
    Mastery,
    /// A chapter of a note. It stays encoded, as a scene does.
    Chapter(Packed<Chapter>),
    /// The goal of a lab, which its controls follow. See [`PageData::lab`].
    Goal,
    /// The list of all labs.
    Labs(Vec<Subject>),
    /// The plan on the page Today.
    Today,
    /// The card of the track with this slug, in the list of tracks.
    TrackCard(String),
    /// The page of the track with this slug.
    Track(String),
    /// The end of a note or a lab, which leads to the next page.
    Footer,
    /// The question with the picture that has this name.
    Question(String),
    /// A heading of an [overview](crate::overview).
    Section(SectionData),
    /// What is due, on the page Practice.
    Due,
    /// The learner's way to a restore, on `/etcd`.
    EtcdWay,
}

/// What ties a section of an overview to the picture.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SectionData {
    pub spotlight: Spotlight,
    /// See [`crate::overview::Section::parts`].
    pub parts: Vec<String>,
}

/// Commands with a button that runs them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunBlock {
    pub script: String,
    /// See [`crate::Run::expect`].
    pub expected: Option<String>,
    /// The commands that remove what the script has created.
    pub clean_up: Option<String>,
    pub world: RunWorld,
    pub prediction: Option<Question>,
}

/// The cluster for which a run block is written.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum RunWorld {
    /// Three etcd members.
    #[default]
    Etcd,
    Kubernetes,
    /// Kubernetes with the Deployment `web` of the tour.
    Web,
    HighlyAvailable,
}

/// A step of a note, without its texts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StepData {
    pub task: Task,
    /// One for each of its [draws](Task::draws), and at least one.
    pub spotlights: Vec<Spotlight>,
    pub prediction: Option<Question>,
}

/// A quiz with its answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QuizData {
    /// See [`crate::Quiz::id`].
    pub id: u32,
    pub question: Question,
    pub explanation: Html,
}

/// The question of a quiz or a prediction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Question {
    pub text: Html,
    pub choices: Vec<Answer>,
}

/// One choice of a question.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answer {
    pub text: Html,
    pub is_right: bool,
    /// Why it is wrong; may be empty.
    pub feedback: Html,
}

impl PageData {
    /// The data of a page; empty if it has none that this build can read.
    pub fn of(html: &str) -> Self {
        Self::read(html).unwrap_or_default()
    }

    /// The data of a page; empty if it has none.
    ///
    /// # Errors
    /// The block is damaged, or another build of the site has written it.
    pub fn read(html: &str) -> Result<Self, String> {
        let Some((_, rest)) = html.rsplit_once(BLOCK_START) else { return Ok(Self::default()) };
        let bytes = rest.split_once(BLOCK_END).and_then(|(block, _)| percent_decoded(block));
        protocol::decode(&bytes.ok_or("the data of the page is damaged")?)
    }

    /// The element that carries the data in a page.
    pub(crate) fn to_block(&self) -> Html {
        [BLOCK_START, &to_text(self), BLOCK_END].concat()
    }

    /// Whether the page is an [overview](crate::overview).
    pub fn is_overview(&self) -> bool {
        self.islands.iter().any(|island| matches!(island, Island::Section(_)))
    }

    /// Its run blocks, in reading order.
    pub fn runs(&self) -> impl Iterator<Item = &RunBlock> {
        self.islands.iter().filter_map(|island| if let Island::Run(block) = island { Some(block) } else { None })
    }

    /// Its quizzes, in reading order.
    pub fn quizzes(&self) -> impl Iterator<Item = &QuizData> {
        self.islands.iter().filter_map(|island| if let Island::Quiz(quiz) = island { Some(quiz) } else { None })
    }
}

/// Writes what the build hands to the site. Nothing may store it, because it changes with its type.
pub(crate) fn to_text(value: &impl Serialize) -> String {
    percent_encoded(&protocol::encode(value).expect("plain data can be encoded"))
}

/// Reads what [`to_text`] has written; `None` if it is damaged, or does not fit the type.
pub(crate) fn from_text<T: DeserializeOwned>(text: &str) -> Option<T> {
    protocol::decode(&percent_decoded(text)?).ok()
}

/// Unlike Base64, this leaves text as it is, so compression finds most of it again in the HTML of the page.
fn percent_encoded(bytes: &[u8]) -> String {
    let mut text = String::with_capacity(bytes.len());
    for &byte in bytes {
        if matches!(byte, b' '..=b'~' | b'\n') && !matches!(byte, b'%' | b'<') {
            text.push(char::from(byte));
        } else {
            text.push_str(&format!("%{byte:02X}"));
        }
    }
    text
}

fn percent_decoded(text: &str) -> Option<Vec<u8>> {
    let mut pieces = text.split('%');
    let mut bytes = pieces.next()?.as_bytes().to_vec();
    for piece in pieces {
        let (digits, rest) = piece.split_at_checked(2)?;
        bytes.push(u8::from_str_radix(digits, 16).ok()?);
        bytes.extend(rest.bytes());
    }
    Some(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Glossary;
    use crate::html::{Context, body};

    fn page(markdown: &str) -> Html {
        let text = format!("---\ntitle: T\nsummary: S.\nsection: A\n---\n{markdown}");
        let note = crate::parse_note("notes/1-short.md", &text).unwrap();
        let glossary = Glossary::default();
        let context = Context::new("/", &glossary).for_page();
        let html = body(&context, &note);
        context.finish(html, note.data())
    }

    #[test]
    fn each_island_has_its_number_in_the_text_and_its_data_beside_it() {
        let html = page("```run\nls\n```\n\n> [!NOTE]\n> ```run\n> echo “100%”\n> ```\n");
        let data = PageData::read(&html).unwrap();

        assert_eq!(data.title, "T");
        assert_eq!(data.runs().map(|block| block.script.as_str()).collect::<Vec<_>>(), ["ls", "echo “100%”"]);
        assert!(html.contains("<p class=\"label\">Note</p><figure class=\"run\" data-island=\"1\""), "{html}");
    }

    #[test]
    fn no_text_can_end_the_block_or_begin_another() {
        let script = format!("echo '{BLOCK_END}<!--{BLOCK_START}'");
        let html = page(&format!("```run\n{script}\n```\n"));

        assert_eq!((html.matches("<script").count(), html.matches("</script").count()), (1, 1), "{html}");
        assert_eq!(PageData::of(&html).runs().next().unwrap().script, script);
    }

    #[test]
    fn a_page_without_data_is_empty_and_a_damaged_block_is_an_error() {
        assert_eq!(PageData::read("<p>Text</p>"), Ok(PageData::default()));
        for block in ["%0", "%zz", "%é", "%05ab"] {
            assert!(PageData::read(&[BLOCK_START, block, BLOCK_END].concat()).is_err(), "{block}");
        }
    }
}
