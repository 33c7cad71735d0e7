//! Which section of an overview the reader is at, and which one explains a part.

use lesson::data::SectionData;
use lesson::spotlight::{ETCD, Spotlight, named};
use protocol::decisions::Component;
use protocol::{Part, Program};

/// Where the eye is, as a share of the pane's height.
const READING_LINE: f64 = 0.4;
/// In pixels. However short the pane is, the line lies below a heading to which a link has scrolled.
const READING_LINE_MIN: f64 = 80.0;

/// The section at the reading line, given the distance of each heading from the top of the pane. A heading that has
/// been scrolled to the top counts even if its section is too short to reach that line.
pub fn section_in_view(tops: &[f64], pane_height: f64) -> usize {
    let line = (pane_height * READING_LINE).max(READING_LINE_MIN);
    let first_visible = tops.iter().position(|top| (0.0..line).contains(top));
    first_visible.unwrap_or_else(|| section_around(tops))
}

/// The section that contains a place, given the distance of each heading from there.
pub fn section_around(tops: &[f64]) -> usize {
    tops.iter().rposition(|top| *top < 0.0).unwrap_or(0)
}

/// The section that explains a part, given its IDs in `components.md` with the most specific one first.
pub fn section_about(sections: &[SectionData], ids: &[&str]) -> Option<usize> {
    ids.iter().find_map(|id| sections.iter().position(|section| section.parts.iter().any(|part| part == id)))
}

/// The part that stands for all processes of a component.
pub fn part_of(component: Component) -> Part {
    match component {
        Component::Etcd => Part::Member(ETCD.to_owned()),
        Component::Program(program) => program.all(),
        Component::Dns => Part::Other("coredns".to_owned()),
    }
}

/// The component that a section is about, which is the first of its `parts`.
pub fn component_of(parts: &[String]) -> Option<Component> {
    let first = named(parts.first()?);
    let programs = Program::CONTROL_PLANE.into_iter().chain(Program::ON_EVERY_NODE).map(Component::Program);
    programs.chain([Component::Etcd, Component::Dns]).find(|component| part_of(*component) == first)
}

/// What the picture shows beside a section: its focus, with its component selected.
pub fn subject_of(section: &SectionData) -> Spotlight {
    Spotlight { acting: component_of(&section.parts).map(part_of), ..section.spotlight.clone() }
}

/// Whether an open inside or panel of this part can stay when the reader turns to a section.
pub fn is_main_subject(section: &SectionData, part: &Part) -> bool {
    section.spotlight.targets.first().is_some_and(|target| target.contains(part))
}
