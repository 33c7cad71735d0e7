//! The part of the development page that the build renders: `design.md`, and the still pictures.

use std::fmt::Write as _;

use anyhow::{Result, anyhow};
use lesson::html::Context;
use lesson::site::Page;
use picture::emblem::{Emblem, Suspects};
use protocol::decisions::COMPONENTS;

/// It is not among [`lesson::site::PAGES`], so the search and the sitemap leave it out.
pub const PAGE: Page = Page {
    path: "design",
    title: "Design",
    summary: "The tokens, components and pictures of this site, drawn by its own code.",
    document_title: "Design",
};

/// # Errors
/// If `design.md` is not a valid note.
pub fn fragment(context: &Context<'_>) -> Result<String> {
    let mut source = include_str!("design.md").to_owned();
    for (_, name) in COMPONENTS {
        let _ = write!(source, "\n```live\ninside {name}\nThe inside `{name}`.\n```\n");
    }
    let note = lesson::parse_note("notes/00-design.md", &source).map_err(|error| anyhow!("design.md: {error}"))?;

    // The name of a session is the address at which you continue it.
    let mut data = note.data();
    if let Some(setup) = &mut data.setup {
        PAGE.path.clone_into(&mut setup.name);
    }

    let context = context.for_page();
    let html = emblems() + &lesson::html::body(&context, &note);
    Ok(context.finish(html, data))
}

/// A heading, and pictures as HTML with their names.
fn section(title: &str, pictures: impl IntoIterator<Item = (String, String)>) -> String {
    let specimen = |(name, picture): (String, String)| {
        format!("<figure class=\"specimen\"><figcaption>{name}</figcaption>{picture}</figure>")
    };
    let specimens: String = pictures.into_iter().map(specimen).collect();
    format!("<h2 class=\"index-title\">{title}</h2><div class=\"specimens\">{specimens}</div>")
}

fn emblems() -> String {
    let emblems = [
        ("Essay", Emblem::Essay),
        ("FirstPod", Emblem::FirstPod),
        ("Architecture", Emblem::Architecture),
        ("Etcd", Emblem::Etcd),
        ("Administration", Emblem::Administration),
        ("Application", Emblem::Application),
        ("FromScratch", Emblem::FromScratch),
        ("Today", Emblem::Today),
        ("EtcdctlDrill", Emblem::EtcdctlDrill),
        ("KubectlDrill", Emblem::KubectlDrill),
        ("Lab", Emblem::Lab),
        ("Playground", Emblem::Playground),
        ("Exam", Emblem::real_exam()),
        ("Incident with Deployments", Emblem::typical_incident()),
        ("Incident with a release", Emblem::Incident(Suspects::Release(["web", "db"].map(str::to_owned)))),
        ("Incident with etcd", Emblem::Incident(Suspects::Etcd(["api", "reporter", "web"].map(str::to_owned)))),
    ];
    section("Emblems", emblems.map(|(name, emblem)| (name.to_owned(), emblem.markup())))
}

#[cfg(test)]
mod tests {
    use super::*;
    use lesson::data::{Island, PageData};

    #[test]
    fn the_page_has_every_inside_and_a_cluster_of_its_own() {
        let glossary = lesson::Glossary::default();
        let data = PageData::of(&fragment(&Context::new("/", &glossary)).unwrap());

        let insides = data.islands.iter().filter(|island| matches!(island, Island::Inside(_)));
        assert_eq!(insides.count(), COMPONENTS.len());
        assert_eq!(data.setup.unwrap().name, PAGE.path);
    }
}
