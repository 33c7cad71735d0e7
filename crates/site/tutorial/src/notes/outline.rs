//! Divides a note at its headings, for its outline, the search, and the components that its sections are about.

use super::address::anchor;
use super::spans::{self, Span};
use super::{Library, components, title};
use lesson::search::Passage;
use pulldown_cmark::{Event, Tag, TagEnd};
use std::collections::BTreeMap;

/// A heading, and the text up to the next one.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Section {
    /// Empty for the title.
    pub anchor: String,
    pub heading: String,
    /// The number of headings that it is below, including the title.
    pub depth: usize,
    /// The ID of the first component in the heading.
    pub named: Option<&'static str>,
    /// That component, or else the one of the section around it.
    pub subject: Option<&'static str>,
    /// Prose and code, one block on each line.
    pub text: String,
    /// Whether it has neither text nor a picture.
    pub is_empty: bool,
}

impl Section {
    /// The number in its HTML tag. The title is the first level, and no level is left out.
    pub(super) fn heading_level(&self) -> usize {
        self.depth.min(5) + 1
    }
}

/// A heading above the present place.
struct Parent {
    /// As it is written.
    level: usize,
    subject: Option<&'static str>,
}

/// The sections of a file, without the work of rendering it. The first is that of the title.
pub fn outline(path: &str, text: &str) -> Vec<Section> {
    let text = super::clean(text);
    let title = title::split(path, &text);
    sections(&title.words, &spans::of_file(path, &title.body, title.first_line, false))
}

/// The sections of a note as the site's search reads them. Each `anchor` is what follows the page's address, with its
/// separator.
pub fn passages(path: &str, sections: &[Section], library: &Library) -> Vec<Passage> {
    let page = library.href(path, "");
    let passage = |section: &Section| Passage {
        page: Some(page.clone()),
        anchor: library.href(path, &section.anchor).split_off(page.len()),
        title: sections[0].heading.clone(),
        heading: if section.depth == 0 { String::new() } else { section.heading.clone() },
        text: section.text.clone(),
        ..Passage::default()
    };
    sections.iter().map(passage).collect()
}

pub(super) fn sections(title: &str, spans: &[(usize, Span)]) -> Vec<Section> {
    let mut all = vec![empty_section(title, 0, None)];
    let mut parents: Vec<Parent> = Vec::new();
    let mut anchors = BTreeMap::from([(String::new(), 0)]);

    let mut spans = spans.iter().map(|(_, span)| span);
    while let Some(span) = spans.next() {
        let Span::Other(Event::Start(Tag::Heading { level, .. })) = span else {
            all.last_mut().into_iter().for_each(|section| add_text(section, span));
            continue;
        };

        let level = *level as usize;
        parents.retain(|parent| parent.level < level);
        let around = parents.last().map_or(all[0].subject, |parent| parent.subject);
        let mut section = empty_section(&heading_words(&mut spans), parents.len() + 1, around);
        section.anchor = unique(anchor(&section.heading), &mut anchors);

        parents.push(Parent { level, subject: section.subject });
        all.push(section);
    }

    // A title is often followed by a heading at once.
    all[0].is_empty &= all.len() == 1;
    all
}

fn empty_section(heading: &str, depth: usize, around: Option<&'static str>) -> Section {
    let named = components::named_in(heading).first().map(|(_, id)| *id);
    let heading = heading.replace('\n', " ");
    Section { heading, depth, named, subject: named.or(around), is_empty: true, ..Section::default() }
}

/// Reads up to the end of a heading.
fn heading_words<'a>(spans: &mut impl Iterator<Item = &'a Span>) -> String {
    let mut words = String::new();
    for span in spans {
        match span {
            Span::Text(text) | Span::Code(text) => words += text,
            Span::Other(Event::End(TagEnd::Heading(_))) => break,
            _ => {}
        }
    }
    words
}

/// Numbers a repeated anchor, as GitHub does. `repeats` says how often each one has been repeated.
fn unique(anchor: String, repeats: &mut BTreeMap<String, usize>) -> String {
    match repeats.entry(anchor.clone()).and_modify(|count| *count += 1).or_insert(0) {
        0 => anchor,
        count => format!("{anchor}{count}"),
    }
}

fn add_text(section: &mut Section, span: &Span) {
    match span {
        Span::Text(text) | Span::Code(text) => {
            section.is_empty &= text.trim().is_empty();
            section.text += text;
        }
        Span::Block(block) => {
            section.is_empty = false;
            section.text.extend(["\n", &block.text, "\n"]);
        }
        Span::Picture { .. } => section.is_empty = false,
        Span::Other(Event::SoftBreak | Event::End(TagEnd::TableCell)) => section.text.push(' '),
        Span::Other(
            Event::HardBreak
            | Event::Start(Tag::List(_))
            | Event::End(TagEnd::Paragraph | TagEnd::Item | TagEnd::TableRow),
        ) => section.text.push('\n'),
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::notes::Page;

    const NOTE: &str = "# Week 2\n## ETCD\nA store.\n#### Backups\n`etcdctl`\n## Backups\nMore.\n## KUBE-API SERVER\n";

    #[test]
    fn a_section_is_about_the_component_in_its_heading_or_in_the_one_above() {
        let sections = outline("a.md", NOTE);
        let rows: Vec<_> =
            sections.iter().map(|it| (it.anchor.as_str(), it.depth, it.subject, it.text.trim())).collect();
        assert_eq!(
            rows,
            [
                ("", 0, None, ""),
                ("etcd", 1, Some("etcd"), "A store."),
                ("backups", 2, Some("etcd"), "etcdctl"),
                ("backups1", 1, None, "More."),
                ("kubeapiserver", 1, Some("kube-apiserver"), ""),
            ]
        );
    }

    #[test]
    fn only_a_heading_without_text_offers_its_panel() {
        let html = Page::read("a.md", NOTE, &Library::default()).html;
        assert_eq!(html.matches("own-offer").count(), 1, "{html}");
        assert!(html.contains("Open the panel of kube-apiserver"), "{html}");
    }
}
