//! The introduction of a part, with which its inside and its panel begin.

use crate::base::{
    component::{Family, content_ids, named},
    dom,
};
use crate::link::catalog::{Catalog, Loaded};
use leptos::{either::EitherOf3, html, prelude::*};
use protocol::Part;

/// What a part is, why it exists, and what happens without it, with a link to its note.
#[component]
pub fn About(#[prop(into)] part: Signal<Part>, #[prop(into)] has_kubernetes: Signal<bool>) -> impl IntoView {
    let catalog: Catalog = expect_context();
    catalog.fetch_components();

    // A link has the color of the component that it leads to.
    let prose = NodeRef::<html::Div>::new();
    Effect::new(move || {
        part.track();
        for link in prose.get().iter().flat_map(|prose| dom::all(prose, "a[data-component]")) {
            let id = link.get_attribute("data-component").unwrap_or_default();
            let _ = link.class_list().add_1(Family::of(&named(&id)).class());
        }
    });

    move || match catalog.components.get() {
        Loaded::Loading => Some(EitherOf3::A(view! { <div class="about"><div class="bone"></div></div> })),
        Loaded::Failed(_) => Some(EitherOf3::B(view! {
            <div class="about">
                <p class="quiet">"The description could not be loaded."</p>
                <button type="button" class="button small" on:click=move |_| catalog.fetch_components()>
                    "Try again"
                </button>
            </div>
        })),
        Loaded::Here(words) => {
            let part = part.get();
            let html = content_ids(&part, has_kubernetes.get()).iter().find_map(|id| section(&words, id))?.to_owned();
            Some(EitherOf3::C(view! { <div class="about" node_ref=prose inner_html=html></div> }))
        }
    }
}

/// The description of a component in the build's output. Sections are not nested.
fn section<'a>(words: &'a str, id: &str) -> Option<&'a str> {
    let (_, rest) = words.split_once(&format!("<section data-about=\"{id}\">"))?;
    rest.split_once("</section>").map(|(part, _)| part)
}

#[cfg(test)]
mod tests {
    use super::section;

    #[test]
    fn the_description_of_a_component_is_found_by_its_id() {
        let words = "<section data-about=\"etcd\"><p>A store.</p></section><section data-about=\"pods\">P</section>";
        assert_eq!(section(words, "etcd"), Some("<p>A store.</p>"));
        assert_eq!(section(words, "pods"), Some("P"));
        assert_eq!(section(words, "etc"), None);
    }
}
