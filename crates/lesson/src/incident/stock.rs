//! What incidents are made of, and the file that the site fetches. Texts are HTML, and everything has placeholders.

/// The separators of ASCII for records and their fields.
const RECORD: &str = "\u{1e}";
const UNIT: &str = "\u{1f}";

/// The architecture that all applications share.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct System {
    /// The declarations of placeholders that every file can use.
    pub values: String,
    /// How the application is built.
    pub runbook: String,
    /// A list of what holds when nothing is wrong.
    pub goal: String,
    /// The shell functions of every setup and of the check.
    pub functions: String,
    pub setup: String,
    pub check: String,
}

/// The names and the story of an application.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Application {
    pub slug: String,
    pub title: String,
    pub values: String,
    pub story: String,
}

/// Something that looks wrong, but harms nothing.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Distraction {
    pub slug: String,
    pub setup: String,
    pub explanation: String,
}

/// One cause of an incident.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Fault {
    pub slug: String,
    /// The cause, as plain text.
    pub title: String,
    /// Some of [`super::AREAS`].
    pub areas: Vec<String>,
    /// One of [`super::PARTS`].
    pub part: String,
    /// The number of an item of the goal that it breaks.
    pub breaks: u32,
    /// The seconds until it shows.
    pub wait: u32,
    /// The arguments for `why`.
    pub ask: String,
    /// Words that the answer has to contain.
    pub answer: String,
    /// The note about its subject.
    pub note: String,
    pub symptom: String,
    /// Items of a list.
    pub hints: String,
    pub setup: String,
    pub solution: String,
    pub explanation: String,
}

/// All files of `content/incidents`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Stock {
    pub system: System,
    pub applications: Vec<Application>,
    pub distractions: Vec<Distraction>,
    pub faults: Vec<Fault>,
}

impl Stock {
    /// The file for the site.
    pub fn to_text(&self) -> String {
        let record = |kind: &str, fields: &[&String]| {
            fields.iter().fold(kind.to_owned(), |record, field| record + UNIT + field.as_str())
        };
        let System { values, runbook, goal, functions, setup, check } = &self.system;
        let mut records = vec![record("system", &[values, runbook, goal, functions, setup, check])];
        for Application { slug, title, values, story } in &self.applications {
            records.push(record("application", &[slug, title, values, story]));
        }
        for Distraction { slug, setup, explanation } in &self.distractions {
            records.push(record("distraction", &[slug, setup, explanation]));
        }
        for fault in &self.faults {
            let Fault { slug, title, part, ask, answer, note, symptom, hints, setup, solution, .. } = fault;
            let (breaks, wait, why) = (&fault.breaks.to_string(), &fault.wait.to_string(), &fault.explanation);
            let area = &fault.areas.join(",");
            let fields =
                [slug, title, area, part, breaks, wait, ask, answer, note, symptom, hints, setup, solution, why];
            records.push(record("fault", &fields));
        }
        records.join(RECORD)
    }

    /// Reads the file for the site; `None` if it is another file.
    pub fn from_text(text: &str) -> Option<Self> {
        let mut stock = Self::default();
        for record in text.split(RECORD) {
            let mut fields = record.split(UNIT);
            let kind = fields.next()?;
            let mut next = || fields.next().map(str::to_owned);
            match kind {
                "system" => {
                    stock.system = System {
                        values: next()?,
                        runbook: next()?,
                        goal: next()?,
                        functions: next()?,
                        setup: next()?,
                        check: next()?,
                    };
                }
                "application" => {
                    stock.applications.push(Application {
                        slug: next()?,
                        title: next()?,
                        values: next()?,
                        story: next()?,
                    });
                }
                "distraction" => {
                    stock.distractions.push(Distraction { slug: next()?, setup: next()?, explanation: next()? });
                }
                "fault" => stock.faults.push(Fault {
                    slug: next()?,
                    title: next()?,
                    areas: next()?.split(',').map(str::to_owned).collect(),
                    part: next()?,
                    breaks: next()?.parse().ok()?,
                    wait: next()?.parse().ok()?,
                    ask: next()?,
                    answer: next()?,
                    note: next()?,
                    symptom: next()?,
                    hints: next()?,
                    setup: next()?,
                    solution: next()?,
                    explanation: next()?,
                }),
                _ => return None,
            }
        }
        Some(stock)
    }
}
