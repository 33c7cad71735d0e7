//! The little that Learn and Today have to know about the content, so that they need not fetch it.

pub mod predictions;

use protocol::decisions::{Component, Target};

/// The content of `today.txt`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Syllabus {
    pub drills: Vec<DrillEntry>,
    pub tasks: Vec<Remedy>,
    pub faults: Vec<Remedy>,
    pub notes: Vec<NoteEntry>,
    pub labs: Vec<LabEntry>,
    /// The name and the title of each question with the picture.
    pub questions: Vec<(String, String)>,
    /// Each component with the ID of the essay's first step about it.
    pub introductions: Vec<(Component, String)>,
}

/// A note without its texts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NoteEntry {
    pub slug: String,
    pub title: String,
    /// The last one is its closing task.
    pub steps: Vec<StepEntry>,
}

/// A step of a note without its texts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StepEntry {
    pub id: String,
    /// The ID of a drill that asks for the same command with the same options.
    pub drill: Option<String>,
}

/// A lab without its texts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LabEntry {
    pub slug: String,
    pub title: String,
    pub minutes: u32,
}

/// A drill without its texts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DrillEntry {
    pub id: String,
    pub tool: String,
    /// Whether it belongs to the everyday core.
    pub is_core: bool,
}

/// What to practice after you have missed an exam task or a fault.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Remedy {
    /// The name of the task or the fault.
    pub slug: String,
    /// The title of the task, or of the fault's note.
    pub subject: String,
    /// The address of the closest lab below the site's base, or of the note if that has no lab.
    pub path: String,
    pub title: String,
}

impl Syllabus {
    pub fn note(&self, slug: &str) -> Option<&NoteEntry> {
        self.notes.iter().find(|note| note.slug == slug)
    }

    pub fn lab(&self, slug: &str) -> Option<&LabEntry> {
        self.labs.iter().find(|lab| lab.slug == slug)
    }

    /// A line for each entry, with tabs between its fields.
    pub fn to_text(&self) -> String {
        let remedy = |kind, it: &Remedy| format!("{kind}\t{}\t{}\t{}\t{}\n", it.slug, it.subject, it.path, it.title);
        let drills = self.drills.iter().map(|it| format!("drill\t{}\t{}\t{}\n", it.id, it.tool, it.is_core));
        let tasks = self.tasks.iter().map(|task| remedy("task", task));
        let faults = self.faults.iter().map(|fault| remedy("fault", fault));

        let step = |StepEntry { id, drill }: &StepEntry| match drill {
            Some(drill) => format!("\t{id}={drill}"),
            None => format!("\t{id}"),
        };
        let steps = |note: &NoteEntry| note.steps.iter().map(step).collect::<String>();
        let notes = self.notes.iter().map(|it| format!("note\t{}\t{}{}\n", it.slug, it.title, steps(it)));
        let labs = self.labs.iter().map(|it| format!("lab\t{}\t{}\t{}\n", it.slug, it.title, it.minutes));
        let questions = self.questions.iter().map(|(slug, title)| format!("question\t{slug}\t{title}\n"));
        let introduction = |(part, step): &(_, String)| format!("part\t{}\t{step}\n", Target::new(*part).address());

        let practice = drills.chain(tasks).chain(faults).chain(labs).chain(questions);
        practice.chain(notes).chain(self.introductions.iter().map(introduction)).collect()
    }

    /// Reads what [`Syllabus::to_text`] has written; `None` if it is another file.
    pub fn from_text(text: &str) -> Option<Self> {
        let mut syllabus = Self::default();
        for line in text.lines() {
            match line.split('\t').collect::<Vec<_>>()[..] {
                ["drill", id, tool, is_core] => {
                    syllabus.drills.push(DrillEntry {
                        id: id.into(),
                        tool: tool.into(),
                        is_core: is_core.parse().ok()?,
                    });
                }
                [kind @ ("task" | "fault"), slug, subject, path, title] => {
                    let list = if kind == "task" { &mut syllabus.tasks } else { &mut syllabus.faults };
                    list.push(Remedy {
                        slug: slug.into(),
                        subject: subject.into(),
                        path: path.into(),
                        title: title.into(),
                    });
                }
                ["note", slug, title, ref steps @ ..] => {
                    let step = |field: &&str| match field.split_once('=') {
                        Some((id, drill)) => StepEntry { id: id.into(), drill: Some(drill.into()) },
                        None => StepEntry { id: (*field).into(), drill: None },
                    };
                    let steps = steps.iter().map(step).collect();
                    syllabus.notes.push(NoteEntry { slug: slug.into(), title: title.into(), steps });
                }
                ["lab", slug, title, minutes] => {
                    let minutes = minutes.parse().ok()?;
                    syllabus.labs.push(LabEntry { slug: slug.into(), title: title.into(), minutes });
                }
                ["question", slug, title] => syllabus.questions.push((slug.into(), title.into())),
                ["part", name, step] => syllabus.introductions.push((Target::parse(name)?.component, step.into())),
                _ => return None,
            }
        }
        Some(syllabus)
    }
}

#[cfg(not(target_family = "wasm"))]
mod build {
    use super::{LabEntry, NoteEntry, Remedy, StepEntry, Syllabus};
    use crate::drill::Drill;
    use crate::site::ESSAY;
    use crate::spotlight::{ETCD, Target, named};
    use crate::step::Step;
    use crate::{Lab, Move, Note, folder::Content};
    use protocol::decisions::{COMPONENTS, Component};
    use std::collections::BTreeSet;

    impl Content {
        /// Leaves out tasks and faults whose note does not exist, which [`Content::check`] reports.
        pub fn syllabus(&self) -> Syllabus {
            let tasks = self.pool.tasks.iter().filter_map(|task| {
                let remedy = self.remedy(&task.slug, &task.note, &format!("{} {}", task.title, task.solution))?;
                Some(Remedy { subject: task.title.clone(), ..remedy })
            });
            let faults = self.incidents.faults.iter().filter_map(|fault| {
                self.remedy(&fault.slug, &fault.note, &format!("{} {}", fault.title, fault.solution))
            });

            let lab = |lab: &Lab| LabEntry { slug: lab.slug.clone(), title: lab.title.clone(), minutes: lab.minutes };

            Syllabus {
                drills: self.drills.entries(),
                tasks: tasks.collect(),
                faults: faults.collect(),
                notes: self.notes.iter().map(|(_, note)| self.note_entry(note)).collect(),
                labs: self.labs.iter().map(|(_, it)| lab(it)).collect(),
                questions: self.questions.all.iter().map(|it| (it.slug.clone(), it.title.clone())).collect(),
                introductions: COMPONENTS.iter().filter_map(|(part, _)| self.introduction(*part)).collect(),
            }
        }

        fn note_entry(&self, note: &Note) -> NoteEntry {
            let entry = |step: &Step| StepEntry {
                id: step.task.id.clone(),
                drill: self.drill_for(step).map(|drill| drill.id.clone()),
            };
            let steps = note.steps().into_iter().map(entry).collect();
            NoteEntry { slug: note.slug.clone(), title: note.title.clone(), steps }
        }

        /// The drill whose name describes most of a step's only command.
        fn drill_for(&self, step: &Step) -> Option<&Drill> {
            let [Move::Commands(script)] = &step.task.solution[..] else { return None };
            let line = Some(script.trim()).filter(|line| !line.contains(['\n', '|', ';', '&', '$']))?;

            let is_alike = |drill: &&Drill| {
                let is_named = drill.command.split(' ').all(|word| line.split([' ', '=']).any(|other| other == word));
                is_named && drill.right.first().is_some_and(|model| shape(model) == shape(line))
            };
            let alike = self.drills.current().map(|(_, drill)| drill).filter(is_alike);
            alike.min_by_key(|drill| std::cmp::Reverse(drill.command.len()))
        }

        fn introduction(&self, component: Component) -> Option<(Component, String)> {
            let is_component = |target: &Target| match (component, target) {
                (Component::Program(program), Target::Part(part)) => part.program() == Some(program),
                (Component::Etcd, _) => target.contains(&named(ETCD)),
                (Component::Dns, _) => target.contains(&named("coredns")),
                _ => false,
            };

            let (_, essay) = self.notes.iter().find(|(_, note)| ESSAY.strip_prefix("notes/") == Some(&note.slug))?;
            let step = essay.steps().into_iter().find(|step| step.spotlight.targets.iter().any(is_component))?;
            Some((component, step.task.id.clone()))
        }

        /// Of the labs about a note, the one that is most like a description.
        fn remedy(&self, slug: &str, note: &str, description: &str) -> Option<Remedy> {
            let (_, note) = self.notes.iter().find(|(_, other)| other.slug == note)?;
            let labs = self.labs.iter().map(|(_, lab)| lab).filter(|lab| lab.note.as_ref() == Some(&note.slug));

            let (path, title) = match labs.max_by_key(|lab| similarity(&describe(lab), description)) {
                Some(lab) => (format!("labs/{}", lab.slug), &lab.title),
                None => (format!("notes/{}", note.slug), &note.title),
            };
            Some(Remedy { slug: slug.to_owned(), subject: note.title.clone(), path, title: title.clone() })
        }
    }

    /// The program and the command of a line, and the names of its options.
    fn shape(line: &str) -> (Vec<&str>, BTreeSet<&str>) {
        let options = line.split([' ', '=']).filter(|word| word.starts_with('-'));
        (line.split(' ').take(2).collect(), options.collect())
    }

    fn describe(lab: &Lab) -> String {
        let commands = lab.solution.iter().filter_map(|step| match step {
            Move::Commands(commands) => Some(commands.as_str()),
            Move::Press { .. } => None,
        });
        commands.chain([lab.title.as_str(), &lab.summary]).collect::<Vec<_>>().join(" ")
    }

    /// The Jaccard index of the words of two texts, in thousandths.
    fn similarity(one: &str, other: &str) -> usize {
        let [one, other] = [one, other].map(|text| -> BTreeSet<String> {
            text.split(|letter: char| !letter.is_alphabetic()).map(str::to_lowercase).collect()
        });
        1000 * one.intersection(&other).count() / one.union(&other).count()
    }
}
