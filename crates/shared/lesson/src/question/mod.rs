//! Questions that you answer with the picture. `content/README.md` describes their Markdown.
//!
//! A file only says what happens in a cluster. It has no answer, because the simulation gives that.

mod parse;

use protocol::{LabSetup, Part, Preparation, Session};
use serde::{Deserialize, Serialize};

use crate::data::{self, Html};
use crate::exam::{Values, mix};

pub use parse::parse_question;

/// About how long a question takes.
pub const MINUTES: u32 = 2;

/// All draws begin with the same cluster, so there are few enough to prove each one.
const CLUSTER_SEED: u64 = 1;
/// How many seeds are tried in the search for another case.
const TRIES: u64 = 64;

/// What you do with the picture.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Kind {
    /// Put each part where it runs, and connect it to the parts that it calls.
    Build,
    /// Choose the parts in the order in which they act on a command.
    Trace,
    /// Find the part that has stopped.
    Find,
}

/// A question whose texts and scripts still have their placeholders.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Question {
    pub slug: String,
    pub title: String,
    pub summary: String,
    pub kind: Kind,
    /// The note about its subject.
    pub note: String,
    /// What the picture has. A part without a node stands for all of its processes.
    pub parts: Vec<Part>,
    /// The questions whose cases it also has.
    pub borrows: Vec<String>,
    placeholders: String,
    task: Html,
    explanation: Html,
    /// The cluster before the setup of a case, and what follows that setup.
    world: LabSetup,
    afterward: Vec<Preparation>,
    cases: Vec<Case>,
}

/// One of the situations that a question can have.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Case {
    pub name: String,
    /// In a question of the kind [`Kind::Find`], the part of which the command shows whether it has stopped.
    pub suspect: Option<Part>,
    setup: Vec<Preparation>,
    pub command: String,
    /// What the command prints if the suspect has stopped: see [`crate::Run::expect`].
    pub symptom: Option<String>,
    pub explanation: Html,
}

/// A question with the case and the values of a seed. Equal draws have the same answer.
#[derive(Clone, Debug, PartialEq)]
pub struct Draw {
    pub kind: Kind,
    pub parts: Vec<Part>,
    pub task: Html,
    /// About the case, and then about the whole question.
    pub explanation: Html,
    pub session: Session,
    /// The command whose effects the question is about. Empty in a question of the kind [`Kind::Find`].
    pub command: String,
    /// The cases that have a suspect.
    pub clues: Vec<Case>,
}

/// All questions, in the order of their files.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Questions {
    pub all: Vec<Question>,
}

impl Question {
    /// The name under which your progress has it.
    pub fn path(&self) -> String {
        format!("questions/{}", self.slug)
    }

    pub fn draw(&self, seed: u64) -> Draw {
        let values = Values::of_lab(&self.placeholders, Some(seed));
        let fill = |case: &Case| Case {
            command: values.fill(&case.command),
            symptom: case.symptom.as_ref().map(|symptom| values.fill(symptom)),
            explanation: values.fill(&case.explanation),
            ..case.clone()
        };
        let case = fill(&self.cases[self.case_of(seed)]);

        let mut world = self.world.clone();
        world.steps.extend(case.setup.iter().chain(&self.afterward).cloned());
        let mut world = values.fill_setup(world);
        // No session is stored, and unused values would make equal draws differ.
        world.steps.retain(|step| !matches!(step, Preparation::Values(_)));

        Draw {
            kind: self.kind,
            parts: self.parts.clone(),
            task: values.fill(&self.task),
            explanation: case.explanation + &values.fill(&self.explanation),
            session: Session::of_lab(CLUSTER_SEED, world),
            command: if self.kind == Kind::Find { String::new() } else { case.command },
            clues: self.cases.iter().filter(|case| case.suspect.is_some()).map(fill).collect(),
        }
    }

    /// A later seed with another case, if the question has several.
    pub fn seed_after(&self, seed: u64) -> u64 {
        let mut later = (1..TRIES).map(|step| seed.wrapping_add(step));
        later.find(|other| self.case_of(*other) != self.case_of(seed)).unwrap_or(seed.wrapping_add(1))
    }

    fn case_of(&self, seed: u64) -> usize {
        (mix(seed, "case") % self.cases.len() as u64) as usize
    }
}

impl Questions {
    /// Gives each question the cases that it borrows.
    ///
    /// # Errors
    /// The position of a question whose cases do not fit, and the reason.
    pub fn new(own: Vec<Question>) -> Result<Self, (usize, String)> {
        let own = Self { all: own };
        let complete = |(position, question): (usize, &Question)| {
            own.with_borrowed_cases(question).map_err(|reason| (position, reason))
        };
        Ok(Self { all: own.all.iter().enumerate().map(complete).collect::<Result<_, _>>()? })
    }

    fn with_borrowed_cases(&self, question: &Question) -> Result<Question, String> {
        let mut question = question.clone();
        for name in &question.borrows {
            let lender = self.get(name).filter(|lender| lender.kind == question.kind);
            let lender = lender.ok_or_else(|| format!("there is no question `{name}` of the same kind"))?;
            question.cases.extend(lender.cases.iter().cloned());
        }

        let suspects: Vec<&Part> = question.cases.iter().filter_map(|case| case.suspect.as_ref()).collect();
        let has_one_case = |part: &Part| suspects.iter().filter(|suspect| **suspect == part).count() == 1;
        let is_covered = suspects.len() == question.parts.len() && question.parts.iter().all(has_one_case);

        match question.kind {
            _ if question.cases.is_empty() => Err("a question needs a section `## Case: …`".into()),
            Kind::Find if !is_covered => Err("each of its `parts` needs exactly one case".into()),
            _ => Ok(question),
        }
    }

    pub fn get(&self, slug: &str) -> Option<&Question> {
        self.all.iter().find(|question| question.slug == slug)
    }

    /// The file for the site.
    pub fn to_text(&self) -> String {
        data::to_text(self)
    }

    /// Reads [`Self::to_text`]; `None` if the file is damaged.
    pub fn from_text(text: &str) -> Option<Self> {
        let questions: Self = data::from_text(text)?;
        questions.all.iter().all(|question| !question.cases.is_empty()).then_some(questions)
    }
}
