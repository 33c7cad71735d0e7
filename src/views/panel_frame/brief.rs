//! The panel of something that is neither a process nor an object.

use super::PanelFrame;
use crate::base::component::Family;
use leptos::{either::Either, prelude::*};
use page::help::{Span, spans};
use page::shown::Brief;

/// Only its facts can change.
#[component]
pub fn BriefPanel(
    #[prop(into)] brief: Signal<Option<Brief>>,
    family: Family,
    #[prop(optional, into)] buttons: ViewFn,
) -> impl IntoView {
    let Brief { title, lead, .. } = brief.get_untracked()?;
    let facts = Memo::new(move |_| brief.get().map(|brief| brief.facts).unwrap_or_default());
    let piece = |span: Span| match span {
        Span::Prose(words) => Either::Left(words.to_owned()),
        Span::Code(code) => Either::Right(view! { <code translate="no">{code.to_owned()}</code> }),
    };

    Some(view! {
        <PanelFrame title family buttons>
            <p class="panel-lead">{lead}</p>
            <p class="panel-now">{move || spans(&facts.read()).into_iter().map(piece).collect_view()}</p>
        </PanelFrame>
    })
}
