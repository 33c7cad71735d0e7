//! The little that the page Today has to know about drills, exam tasks and faults, so that it need not fetch them.

/// The content of `today.txt`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Syllabus {
    pub drills: Vec<DrillEntry>,
    pub tasks: Vec<Remedy>,
    pub faults: Vec<Remedy>,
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
    /// A line for each entry, with tabs between its fields.
    pub fn to_text(&self) -> String {
        let remedy = |kind, it: &Remedy| format!("{kind}\t{}\t{}\t{}\t{}\n", it.slug, it.subject, it.path, it.title);
        let drills = self.drills.iter().map(|it| format!("drill\t{}\t{}\t{}\n", it.id, it.tool, it.is_core));
        let tasks = self.tasks.iter().map(|task| remedy("task", task));
        let faults = self.faults.iter().map(|fault| remedy("fault", fault));
        drills.chain(tasks).chain(faults).collect()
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
                _ => return None,
            }
        }
        Some(syllabus)
    }
}

#[cfg(not(target_family = "wasm"))]
mod build {
    use super::{Remedy, Syllabus};
    use crate::{Lab, Move, folder::Content};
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

            Syllabus { drills: self.drills.entries(), tasks: tasks.collect(), faults: faults.collect() }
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
