//! The HTML that puts a session or a lab into another page.

use crate::base::{route::FOREIGN, router::Router};
use crate::link::world_link::ShareFacet;
use crate::views::share::CopyField;
use leptos::prelude::*;
use lesson::html::escape;

/// The full address of a file of the site.
pub fn address(router: Router, file: &str) -> String {
    location().origin().unwrap_or_default() + &router.asset(file)
}

/// The script of the elements, and one of them with its attributes. An empty value stands for an attribute without one.
pub fn snippet(script: &str, element: &str, attributes: &[(&str, &str)]) -> String {
    let attribute = |(name, value): &(&str, &str)| match *value {
        "" => format!(" {name}"),
        value => format!(" {name}=\"{}\"", escape(value)),
    };
    let attributes: String = attributes.iter().map(attribute).collect();
    format!("<script type=\"module\" src=\"{}\"></script>\n<{element}{attributes}></{element}>", escape(script))
}

/// The part of the dialog Share that offers the session in this link as an element.
#[component]
pub fn SessionSnippet(link: String, said: RwSignal<String>) -> impl IntoView {
    let router: Router = expect_context();
    let world = ShareFacet::from_context();
    let script = address(router, "elements.js");
    let session = link.find(['?', '#']).map_or("", |at| &link[at..]);
    let text = match world.lab.get_untracked() {
        Some(_) if !router.carried.with_untracked(String::is_empty) => {
            snippet(&script, "kubarium-lab", &[("src", &link)])
        }
        Some(name) if name != FOREIGN => snippet(&script, "kubarium-lab", &[("name", &name), ("session", session)]),
        _ => snippet(&script, "kubarium-cluster", &[("console", ""), ("session", session)]),
    };
    view! {
        <details class="embed-snippet">
            <summary>"Embed it in your page"</summary>
            <p class="quiet">
                "Paste this HTML into a page. Its readers continue from where you are now, each in their own copy."
            </p>
            <CopyField text what="snippet" label="HTML for your page" said />
        </details>
    }
}
