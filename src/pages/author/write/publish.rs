//! The dialog that shares a lab.

use super::tools::{download, file_name};
use super::{Parsed, draft::Draft, preview};
use crate::base::{dialog::Dialog, router::Router};
use crate::link::session::LINK_BYTES;
use crate::views::share::{CopyField, snippet};
use leptos::{either::Either, prelude::*};

/// The link to a lab, and the snippet that embeds it.
#[component]
pub fn Publish(draft: Draft, lab: Parsed, #[prop(into)] on_close: Callback<()>) -> impl IntoView {
    let router: Router = expect_context();
    let said = RwSignal::new(String::new());

    let link = preview::link(router, &draft.text.read_untracked());
    let link_field = if link.len() > LINK_BYTES {
        let kilobytes = link.len() / 1000;
        Either::Left(
            view! { <p>{format!("This lab is too long for a link ({kilobytes} kB). Share its file instead.")}</p> },
        )
    } else {
        Either::Right(view! { <CopyField text=link what="link" label="Link to this lab" said /> })
    };

    let file = file_name(lab);
    let snippet = snippet::snippet(&snippet::address(router, "elements.js"), "kubarium-lab", &[("src", &file)]);

    view! {
        <Dialog class="search share" attr:aria-labelledby="share" on_close>
            <h2 id="share">"Share this lab"</h2>
            <p class="quiet">"The link contains the whole lab, including its solution. Nothing is uploaded."</p>
            {link_field}
            <h3>"Embed it in your page"</h3>
            <p class="quiet">
                "Download the lab, put " <code>{file}</code> " beside your page, and paste this HTML into the page."
            </p>
            <CopyField text=snippet what="snippet" label="HTML for your page" said />
            <p role="status">{said}</p>
            <div class="actions">
                <button type="button" class="button" on:click=move |_| download(draft, lab)>"Download the lab"</button>
                <button type="button" class="button" on:click=move |_| on_close.run(())>"Close"</button>
            </div>
        </Dialog>
    }
}
