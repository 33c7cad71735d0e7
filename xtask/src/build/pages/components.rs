//! The introductions of the diagram's parts: for panels and insides, and for the poster.

use std::fmt::Write as _;

use anyhow::{Context as _, Result};
use lesson::html::{Context, blocks, escape, href};
use lesson::{Component, Components, Glossary, Target};
use picture::component::{content_ids, named, target_of};
use picture::insides::profile::profile;
use picture::introduction::Introduction;

/// All introductions. The site selects one by its id (`src/views/about.rs`).
pub fn for_panels(base: &str, all: &Components) -> String {
    let section = |it: &Component| format!("<section data-about=\"{}\">{}</section>", escape(&it.id), words(base, it));
    all.components.values().map(section).collect()
}

/// The card that answers a click on the poster, with a hidden section for each answer (`js/files/poster.js`).
///
/// # Errors
/// If the poster has a part without an introduction.
pub fn for_poster(base: &str, all: &Components) -> Result<String> {
    let mut sections = String::new();
    for introduction in picture::poster::introductions() {
        let (family, title, words) = match &introduction {
            Introduction::Section { id, family } => {
                let component =
                    all.components.get(id).with_context(|| format!("components.md has no section `{id}`"))?;
                (family, &component.name, words(base, component))
            }
            Introduction::Arrow(arrow) => (
                &arrow.family,
                &arrow.title,
                format!("<p>{}</p>{}", escape(arrow.meaning), note_link(base, arrow.note)),
            ),
        };
        let _ = write!(
            sections,
            "<section class=\"{}\" data-intro=\"{}\" hidden><h2>{}</h2>{words}</section>",
            family.class(),
            escape(introduction.id()),
            escape(title)
        );
    }

    Ok(format!(
        "<div class=\"poster-card card-surface\" popover role=\"dialog\" aria-label=\"Introduction\" tabindex=\"-1\"><div \
         aria-live=\"polite\">{sections}</div><p class=\"poster-later\">Once the cluster runs, click this part again to see it at \
         work.</p><div class=\"poster-buttons\"><button type=\"button\" class=\"icon-button\" name=\"next\" \
         aria-label=\"Next part\" title=\"Next part\">›</button><button type=\"button\" class=\"icon-button\" name=\"close\" \
         aria-label=\"Close\">×</button></div></div>"
    ))
}

fn words(base: &str, component: &Component) -> String {
    // The panel is small, so glossary terms are plain text in it.
    let glossary = Glossary::default();
    let mut words = blocks(&Context::new(base, &glossary), &component.body);

    if let Some(outage) = outage(&component.id) {
        let _ = write!(words, "<p><strong>Without it,</strong> {}</p>", escape(outage));
    }
    if !component.ports.is_empty() {
        let _ = write!(words, "<p class=\"ports\">Ports: {}</p>", escape(&component.ports.join(", ")));
    }
    words + &note_link(base, &component.note)
}

/// What happens without a component that has an inside.
fn outage(id: &str) -> Option<&'static str> {
    // Any unknown name counts as that of an etcd member, so the part has to lead back to this id.
    let part = named(id);
    let [_, kind] = content_ids(&part, true);
    if kind != id {
        return None;
    }
    Some(profile(target_of(&part)?.component).outage)
}

fn note_link(base: &str, slug: &str) -> String {
    let address = href(base, &Target::Note { slug: slug.to_owned(), heading: None });
    format!("<a class=\"button small\" href=\"{}\">Read the note</a>", escape(&address))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn component_descriptions_are_found_by_id() {
        let source = "## etcd\n\n- name: etcd\n- ports: 2379 clients\n- note: quorum\n\nA store.\n";
        let part = for_panels("/x/", &lesson::parse_components(source).unwrap());
        assert!(part.starts_with("<section data-about=\"etcd\"><p>A store.</p>"), "{part}");
        assert!(part.contains("Without it,</strong> nothing can be stored"), "{part}");
        assert!(part.contains("Ports: 2379 clients</p><a class=\"button small\" href=\"/x/notes/quorum\">"), "{part}");
    }

    #[test]
    fn no_part_borrows_the_outage_of_etcd() {
        for id in ["services", "Deployment", "job-controller", "etcd-1"] {
            assert_eq!(outage(id), None, "{id}");
        }
    }
}
