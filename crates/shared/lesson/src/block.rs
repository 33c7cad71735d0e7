//! The elements of a page. These values contain no markup: every string is displayed as text.

use protocol::{Nodes, Subject};
use serde::{Deserialize, Serialize};

use crate::figure::Figure;
use crate::output;
use crate::scene::SceneBlock;
use crate::step::{OtherCase, Step};

/// One block of a page.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Block {
    /// `id` is unique on the page, and stable as long as the text of the heading does not change.
    Heading {
        level: u8,
        id: String,
        text: Vec<Inline>,
    },
    Paragraph(Vec<Inline>),
    /// `start` is the first number of an ordered list, `None` for bullets.
    List {
        start: Option<u64>,
        items: Vec<Vec<Block>>,
    },
    Table {
        align: Vec<Align>,
        head: Vec<Vec<Inline>>,
        rows: Vec<Vec<Vec<Inline>>>,
    },
    /// Code for reading only. `language` is the first word after the fence, empty if there is none.
    Code {
        language: String,
        text: String,
    },
    /// Code with a "Run in console" button.
    Run(Run),
    Quiz(Quiz),
    Callout {
        kind: Callout,
        body: Vec<Block>,
    },
    Quote(Vec<Block>),
    Rule,
    Figure(Figure),
    Live(Live),
    Scene(Box<SceneBlock>),
    Step(Box<Step>),
    /// A run block that only the prover sees, for a claim in a table or a quiz.
    Proof(Run),
    /// The [question with the picture](crate::question) that has this name. `line` is its line in the file.
    Question {
        name: String,
        line: u32,
    },
}

/// A span inside a paragraph, heading or table cell.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Inline {
    Text(String),
    Code(String),
    Emphasis(Vec<Inline>),
    Strong(Vec<Inline>),
    Link { target: Target, text: Vec<Inline> },
    LineBreak,
}

/// The target of a link, according to the scheme in the Markdown file: `term:`, `component:`, `note:`, `lab:`, `#` or
/// `https:`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Target {
    /// A glossary term, by its id.
    Term(String),
    /// A component on the diagram, by its id. The link has the component's color and focuses the diagram.
    Component(String),
    /// Another note by its slug, optionally with a heading in it.
    Note { slug: String, heading: Option<String> },
    /// A lab by its slug.
    Lab(String),
    /// A heading of this page.
    Heading(String),
    /// Always `https://`.
    External(String),
}

/// A link of a page with its line in the file, so that checks can report the position of a broken link.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reference {
    pub line: u32,
    pub target: Target,
}

/// A column's alignment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Align {
    Unset,
    Left,
    Center,
    Right,
}

/// The five kinds of callouts in GitHub's Markdown: `> [!NOTE]` and so on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Callout {
    Note,
    Tip,
    Important,
    Warning,
    Caution,
}

impl Callout {
    /// The word shown above the callout.
    pub fn label(self) -> &'static str {
        match self {
            Callout::Note => "Note",
            Callout::Tip => "Tip",
            Callout::Important => "Important",
            Callout::Warning => "Warning",
            Callout::Caution => "Caution",
        }
    }
}

/// Commands to try, with their expected output.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Run {
    /// The line in the file at which the script begins.
    pub line: u32,
    /// The input for the console, line by line; a heredoc or loop can span several lines. No newline at the end.
    pub script: String,
    /// The output on a fresh cluster, for the reader to compare. `…` stands for variable parts.
    pub expect: Option<String>,
    /// The Kubernetes cluster it requires; `None` for three etcd members.
    pub kubernetes: Option<Nodes>,
    /// Whether it needs the three pods of the tour's cluster.
    pub with_pods: bool,
    /// The commands that remove what the script has created. They have a button of their own.
    pub clean_up: Option<String>,
    /// A question about the output, which the reader answers before the block runs.
    pub prediction: Option<Prediction>,
}

/// A question with one right choice, as plain text.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Prediction {
    pub question: String,
    /// Each with whether it is the right one.
    pub choices: Vec<(String, bool)>,
    /// What Today asks after a wrong answer.
    pub again: Option<OtherCase>,
}

/// A figure that shows objects or a component of the reader's cluster as they are now.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Live {
    /// Each is shown with what belongs to it. Their namespace is empty, which stands for any.
    pub objects: Vec<Subject>,
    /// The inside that it shows instead of objects.
    pub inside: Option<protocol::decisions::Target>,
    pub caption: Vec<Inline>,
}

/// A question with choices. If several choices are right, all of them have to be selected.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Quiz {
    /// Identifies it within its note, in the progress of readers.
    pub id: u32,
    pub question: Vec<Inline>,
    pub choices: Vec<Choice>,
    /// The explanation, shown after an answer.
    pub explanation: Vec<Inline>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Choice {
    pub text: Vec<Inline>,
    pub right: bool,
    /// Why it is wrong; may be empty.
    pub feedback: Vec<Inline>,
}

impl Run {
    /// Whether an output [fits](output::fits) the expected one; without an expected output, every output does.
    pub fn fits(&self, output: &str) -> bool {
        self.expect.as_ref().is_none_or(|expect| output::fits(expect, output, &output::line_fits))
    }
}
