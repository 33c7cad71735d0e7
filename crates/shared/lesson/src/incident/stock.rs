//! What incidents are made of, and the file that the site fetches. Texts are HTML, and everything has placeholders.

use crate::Attempt;

/// The separators of ASCII for records and their fields.
const RECORD: &str = "\u{1e}";
const UNIT: &str = "\u{1f}";
/// Separates the hints of a fault.
const GROUP: &str = "\u{1d}";

/// An architecture, which any of the applications can have.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct System {
    /// The name of its folder in `shapes`; empty for the first one, which is beside that folder.
    pub shape: String,
    /// The number of members in a world with only etcd; 0 for Kubernetes.
    pub members: u8,
    /// What a fault can damage. An incident has at most one fault for each part, and applies them in this order.
    pub parts: Vec<String>,
    /// The declarations of placeholders that every file can use.
    pub values: String,
    /// How the application is built.
    pub runbook: String,
    /// A list of what holds when nothing is wrong.
    pub goal: String,
    /// Each item of that list on its own. The site does not get them.
    pub items: Vec<String>,
    /// The shell functions of every setup and of the check.
    pub functions: String,
    pub setup: String,
    pub check: String,
    /// Commands that need no diagnosis. The site does not get them.
    pub blind: Vec<Attempt>,
    pub part_checks: Vec<PartCheck>,
}

/// How to find out whether a part works, whatever has damaged it and however it was repaired.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PartCheck {
    /// One of [`System::parts`].
    pub part: String,
    /// The first hint for each fault of the part.
    pub question: String,
    /// Succeeds if the part works. It may rely on the later parts, but not on the earlier ones.
    pub script: String,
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
    pub shape: String,
    pub slug: String,
    pub setup: String,
    pub explanation: String,
}

/// One cause of an incident.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Fault {
    pub shape: String,
    pub slug: String,
    /// The cause, as plain text.
    pub title: String,
    /// Some of [`super::AREAS`].
    pub areas: Vec<String>,
    /// One of [`System::parts`].
    pub part: String,
    /// The workload whose latest release brings it, together with a change that has to stay; or empty.
    pub release: String,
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
    pub hints: Vec<String>,
    pub setup: String,
    pub solution: String,
    pub explanation: String,
    /// Other repairs. The site does not get them.
    pub attempts: Vec<Attempt>,
}

impl System {
    /// Its functions, for a setup that these faults follow.
    pub(crate) fn functions_for(&self, faults: &[Fault]) -> String {
        let later: Vec<&str> = faults.iter().map(|one| one.release.as_str()).filter(|it| !it.is_empty()).collect();
        format!("RELEASED_LATER='{}'\n{}", later.join(" "), self.functions)
    }
}

impl Fault {
    /// The script that brings it about.
    pub(crate) fn script(&self) -> String {
        let Self { setup, release, .. } = self;
        if release.is_empty() { setup.clone() } else { format!("fault() {{\n{setup}\n}}\nrelease {release} fault") }
    }

    /// Whether it belongs to an area; `None` stands for all of them.
    pub fn is_in(&self, area: Option<&str>) -> bool {
        area.is_none_or(|area| self.areas.iter().any(|own| own == area))
    }
}

/// All files of `content/incidents`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Stock {
    pub systems: Vec<System>,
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
        let mut records = Vec::new();
        for System { shape, members, parts, values, runbook, goal, functions, setup, check, .. } in &self.systems {
            let (members, parts) = (&members.to_string(), &parts.join(","));
            records.push(record("system", &[shape, members, parts, values, runbook, goal, functions, setup, check]));
        }
        for system in &self.systems {
            for PartCheck { part, question, script } in &system.part_checks {
                records.push(record("part", &[&system.shape, part, question, script]));
            }
        }
        for Application { slug, title, values, story } in &self.applications {
            records.push(record("application", &[slug, title, values, story]));
        }
        for Distraction { shape, slug, setup, explanation } in &self.distractions {
            records.push(record("distraction", &[shape, slug, setup, explanation]));
        }
        for fault in &self.faults {
            let Fault { slug, title, part, ask, answer, note, symptom, setup, solution, .. } = fault;
            let hints = &fault.hints.join(GROUP);
            let (breaks, wait, why) = (&fault.breaks.to_string(), &fault.wait.to_string(), &fault.explanation);
            let (shape, area, release) = (&fault.shape, &fault.areas.join(","), &fault.release);
            let fields = [
                shape, slug, title, area, part, release, breaks, wait, ask, answer, note, symptom, hints, setup,
                solution, why,
            ];
            records.push(record("fault", &fields));
        }
        records.join(RECORD)
    }

    /// Reads the file for the site; `None` if it is another file.
    pub fn from_text(text: &str) -> Option<Self> {
        let mut stock = Self::default();
        let list = |text: String| text.split(',').map(str::to_owned).collect();
        for record in text.split(RECORD) {
            let mut fields = record.split(UNIT);
            let kind = fields.next()?;
            let mut next = || fields.next().map(str::to_owned);
            match kind {
                "system" => {
                    stock.systems.push(System {
                        shape: next()?,
                        members: next()?.parse().ok()?,
                        parts: list(next()?),
                        values: next()?,
                        runbook: next()?,
                        goal: next()?,
                        items: Vec::new(),
                        functions: next()?,
                        setup: next()?,
                        check: next()?,
                        blind: Vec::new(),
                        part_checks: Vec::new(),
                    });
                }
                "part" => {
                    let shape = next()?;
                    let system = stock.systems.iter_mut().find(|system| system.shape == shape)?;
                    system.part_checks.push(PartCheck { part: next()?, question: next()?, script: next()? });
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
                    stock.distractions.push(Distraction {
                        shape: next()?,
                        slug: next()?,
                        setup: next()?,
                        explanation: next()?,
                    });
                }
                "fault" => stock.faults.push(Fault {
                    shape: next()?,
                    slug: next()?,
                    title: next()?,
                    areas: list(next()?),
                    part: next()?,
                    release: next()?,
                    breaks: next()?.parse().ok()?,
                    wait: next()?.parse().ok()?,
                    ask: next()?,
                    answer: next()?,
                    note: next()?,
                    symptom: next()?,
                    hints: next()?.split(GROUP).map(str::to_owned).collect(),
                    setup: next()?,
                    solution: next()?,
                    explanation: next()?,
                    attempts: Vec::new(),
                }),
                _ => return None,
            }
        }
        Some(stock)
    }
}
