//! Exports and imports the progress as a file.

use crate::base::paint;
use crate::link::{
    opening::{ACCEPT, Chosen},
    progress::Progress,
    world_link::PracticeFacet,
};
use leptos::{prelude::*, task::spawn_local};
use web_sys::Event;

#[component]
pub fn Transfer() -> impl IntoView {
    let progress: Progress = expect_context();
    let world = PracticeFacet::from_context();
    let status = RwSignal::new(String::new());

    let export = move |_| paint::download("kubarium-progress.txt", &progress.to_text());
    // An import goes on if you leave the page.
    let import = move |event: Event| {
        let chosen = Chosen::of(&event);
        status.set("Importing…".to_owned());
        spawn_local(async move {
            status.try_set(match async { chosen.await?.open(*world).await }.await {
                Ok(Some(report)) => report,
                Ok(None) => "The file has a cluster, which is now open.".to_owned(),
                Err(reason) => format!("This file was not imported: {reason}."),
            });
        });
    };
    let advice = move || {
        if progress.kept.get() {
            "Your progress is stored only in this browser. To continue in another one, export it as a file."
        } else {
            "This browser cannot store your progress. Export it before you close the page."
        }
    };

    view! {
        <section class="taken" aria-labelledby="taken">
            <h2 id="taken">"Your progress"</h2>
            <p>{advice}</p>
            <div class="actions">
                <button type="button" class="button" on:click=export>"Export"</button>
                <label class="button file-button">
                    "Import" <input type="file" accept=ACCEPT class="visually-hidden" on:change=import />
                </label>
            </div>
            <p role="status">{status}</p>
        </section>
    }
}
