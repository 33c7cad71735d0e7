//! Derives the syllabus from the content.

use super::usage::{ADDRESSING, Usage, terms};
use super::{LabEntry, NoteEntry, PartEntry, Remedy, StepEntry, Syllabus};
use crate::drill::{Drill, Drills};
use crate::site::ESSAY;
use crate::spotlight::{CONTAINERS, Spotlight, Target, named};
use crate::step::Step;
use crate::track::Page;
use crate::{Block, Lab, Move, Note, folder::Content};
use protocol::decisions::{COMPONENTS, Component};
use protocol::{Part, Program};
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// The section of the notes about etcd.
const ETCD_SECTION: &str = "etcd";
/// The sections in which each note is about the first component of its focus.
const COMPONENT_SECTIONS: [&str; 2] = ["Control plane", "On every node"];

impl Content {
    /// Leaves out tasks and faults whose note does not exist, which [`Content::check`] reports.
    pub fn syllabus(&self) -> Syllabus {
        let tasks = self.pool.tasks.iter().filter_map(|task| {
            let remedy = self.remedy(&task.slug, &task.note, &format!("{} {}", task.title, task.solution))?;
            Some(Remedy { subject: task.title.clone(), ..remedy })
        });
        let faults =
            self.incidents.faults.iter().filter_map(|fault| {
                self.remedy(&fault.slug, &fault.note, &format!("{} {}", fault.title, fault.solution))
            });

        let lab = |lab: &Lab| LabEntry { slug: lab.slug.clone(), title: lab.title.clone(), minutes: lab.minutes };

        Syllabus {
            drills: self.drills.entries(),
            tasks: tasks.collect(),
            faults: faults.collect(),
            notes: self.notes.iter().map(|(_, note)| note_entry(note)).collect(),
            labs: self.labs.iter().map(|(_, it)| lab(it)).collect(),
            questions: self.questions.all.iter().map(|it| (it.slug.clone(), it.title.clone())).collect(),
            parts: COMPONENTS.iter().map(|(component, _)| self.part_entry(*component)).collect(),
        }
    }

    fn part_entry(&self, component: Component) -> PartEntry {
        let essay = self.notes.iter().filter(|(_, note)| ESSAY.strip_prefix("notes/") == Some(&note.slug));
        let steps = essay.flat_map(|(_, essay)| essay.steps()).filter(|step| is_about(step, component));

        let has_it = |parts: &[Part]| parts.iter().any(|part| component_of(part) == Some(component));
        let questions = self.questions.all.iter().filter(|question| has_it(&question.parts));

        PartEntry {
            component,
            steps: steps.map(|step| step.task.id.clone()).collect(),
            questions: questions.map(|question| question.slug.clone()).collect(),
            pages: self.pages_about(component),
        }
    }

    /// The paths of the notes about a component, and of their labs.
    fn pages_about(&self, component: Component) -> Vec<String> {
        let stages = self.tracks.iter().flat_map(|(_, track)| &track.stages);
        let mut notes = BTreeSet::new();
        for (_, page) in stages.filter(|stage| stage.part == Some(component)).flat_map(|stage| &stage.pages) {
            if let Page::Note(slug) = page {
                notes.insert(slug);
            }
        }
        for (_, note) in self.notes.iter().filter(|(_, note)| subject_of(note) == Some(component)) {
            notes.insert(&note.slug);
        }

        let labs = self.labs.iter().filter(|(_, lab)| lab.note.as_ref().is_some_and(|note| notes.contains(note)));
        let labs = labs.map(|(_, lab)| format!("labs/{}", lab.slug));
        notes.iter().map(|slug| format!("notes/{slug}")).chain(labs).collect()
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

/// The commands of a step, with its first values.
fn script(step: &Step) -> String {
    step.task.drawn(0).scripts().map(str::trim).collect::<Vec<_>>().join("\n")
}

fn note_entry(note: &Note) -> NoteEntry {
    let mut steps = Vec::new();
    let mut figures_before = 0;

    for (index, block) in note.body.iter().enumerate() {
        if note.chapters.iter().any(|chapter| chapter.blocks.start == index) {
            figures_before = 0;
        }
        match block {
            Block::Step(step) => {
                steps.push(StepEntry { id: step.task.id.clone(), is_asked: step.task.is_asked, figures_before });
            }
            Block::Scene(_) | Block::Question { .. } => figures_before += 1,
            _ => {}
        }
    }
    NoteEntry { slug: note.slug.clone(), title: note.title.clone(), steps, chapters: note.chapters.clone() }
}

/// The component that a note is about, by its section.
fn subject_of(note: &Note) -> Option<Component> {
    match note.section.as_str() {
        ETCD_SECTION => Some(Component::Etcd),
        section if COMPONENT_SECTIONS.contains(&section) => components_in(&note.spotlight).next(),
        _ => None,
    }
}

fn components_in(spotlight: &Spotlight) -> impl Iterator<Item = Component> {
    spotlight.targets.iter().filter_map(|target| match target {
        Target::Part(part) => component_of(part),
        _ => None,
    })
}

/// Nearly every step passes the API server, so that only counts where it comes first.
fn is_about(step: &Step, component: Component) -> bool {
    let mut components = components_in(&step.spotlight);

    match component {
        Component::Program(Program::ApiServer) => components.next() == Some(component),
        _ => components.any(|other| other == component),
    }
}

fn component_of(part: &Part) -> Option<Component> {
    match part {
        Part::Member(_) => Some(Component::Etcd),
        Part::Process(program, _) => Some(Component::Program(*program)),
        _ if *part == named(CONTAINERS) => Some(Component::Program(Program::Runtime)),
        _ => (*part == named("coredns")).then_some(Component::Dns),
    }
}

/// Gives each drill its [`super::Ties`].
pub(crate) fn tie(drills: &mut Drills, notes: &[(String, Note)]) {
    let decks = drills.decks.iter_mut().filter(|deck| deck.old_release().is_none());
    let mut models: Vec<(&mut Drill, Usage)> = Vec::new();
    for drill in decks.flat_map(|deck| &mut deck.drills) {
        let (_, model) = drill.sample();
        drill.ties.terms = terms(&model);
        if let Ok([usage]) = <[Usage; 1]>::try_from(Usage::all_in(&model)) {
            models.push((drill, usage));
        }
    }

    for (_, note) in notes {
        let steps = note.steps();
        for (index, step) in steps.iter().enumerate() {
            let name = (note.slug.clone(), step.task.id.clone());
            let usages = Usage::all_in(&script(step));

            for (drill, model) in &mut models {
                if step.task.is_asked && usages.iter().any(|usage| includes(usage, drill, model)) {
                    drill.ties.asked_in.push(name.clone());
                }
            }

            // A closing task comes back as itself.
            let Some((usage, rest)) = usages.split_first().filter(|_| index + 1 < steps.len()) else { continue };
            if rest.iter().any(|other| other.is_tool() && other.name != usage.name) {
                continue;
            }
            let alike =
                models.iter_mut().filter(|(drill, model)| includes(usage, drill, model) && covers(model, usage));
            let closest = alike.min_by_key(|(drill, model)| Reverse((model.options.len(), drill.command.len())));
            if let Some((drill, _)) = closest {
                drill.ties.repeats.push(name);
            }
        }
    }
}

/// Whether a command has all that a drill asks for: the command and the options of its model, and the words of its name.
fn includes(usage: &Usage, drill: &Drill, model: &Usage) -> bool {
    let has_options = model.options.is_subset(&usage.options);
    usage.name == model.name && has_options && drill.command.split(' ').all(|word| usage.has(word))
}

/// Whether a model has all options that say what a command does.
fn covers(model: &Usage, usage: &Usage) -> bool {
    usage.options.difference(&model.options).all(|option| ADDRESSING.contains(&option.as_str()))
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
