//! The introduction of a part, for its inside and its panel.

use crate::base::{
    component::{Family, content_ids, named, section},
    dom,
};
use crate::link::catalog::{Catalog, Loaded};
use crate::views::own_sections::OwnSections;
use leptos::{either::EitherOf3, html, prelude::*};
use protocol::Part;

/// What a part is, why it exists, and what happens without it, with a link to its note.
#[component]
pub fn About(
    #[prop(into)] part: Signal<Part>,
    #[prop(into)] has_kubernetes: Signal<bool>,
    /// The name of a controller, which is introduced instead of its manager.
    #[prop(optional, into)]
    controller: Signal<Option<String>>,
) -> impl IntoView {
    view! { <OwnSections part /><Introduction part has_kubernetes controller /> }
}

/// The section of `content/components.md` about a part. The styles give its ports to the details, and the rest to the panel.
#[component]
pub fn Introduction(
    #[prop(into)] part: Signal<Part>,
    #[prop(into)] has_kubernetes: Signal<bool>,
    #[prop(optional, into)] controller: Signal<Option<String>>,
) -> impl IntoView {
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
            let controller = controller.get();
            let mut ids = controller.as_deref().into_iter().chain(content_ids(&part, has_kubernetes.get()));
            let html = ids.find_map(|id| section(&words, id))?.to_owned();
            Some(EitherOf3::C(view! { <div class="about" node_ref=prose inner_html=html></div> }))
        }
    }
}
