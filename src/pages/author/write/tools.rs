//! The buttons above the editor.

use super::{Parsed, draft::Draft, proof::Proofs};
use crate::base::button::{Button, refused_if};
use crate::base::paint;
use crate::link::opening::{ACCEPT, Chosen};
use leptos::{prelude::*, task::spawn_local_scoped_with_cancellation};
use web_sys::Event;

const NOT_PROVABLE: &str = "To prove a lab in steps, download it and run “kubarium check” with its file. For step \
    blocks, run “kubarium runs”.";

/// Opens, downloads, shares and proves the lab.
#[component]
pub fn Tools(draft: Draft, lab: Parsed, proofs: Proofs, #[prop(into)] on_share: Callback<()>) -> impl IntoView {
    let open = move |event: Event| spawn_local_scoped_with_cancellation(open_file(draft, Chosen::of(&event)));
    let prove = move |_| match lab.get_untracked().ok().and_then(|lab| lab.task) {
        _ if untrack(|| proofs.is_running()) => proofs.cancel(),
        Some(task) => proofs.start(task),
        None => draft.imported.set(NOT_PROVABLE.to_owned()),
    };
    let reason = "Correct the mistake that is named below the editor first.";
    let cannot_share = refused_if(move || lab.read().is_err(), reason);
    let cannot_prove = refused_if(move || lab.read().is_err() && !proofs.is_running(), reason);

    view! {
        <div class="pane-bar">
            <h1 id="write-title">"Write a lab"</h1>
            <label class="button small file-button">
                "Open" <input type="file" accept=ACCEPT class="visually-hidden" on:change=open />
            </label>
            <button type="button" class="button small" on:click=move |_| download(draft, lab)>"Download"</button>
            <Button classes="button small" refused=cannot_share on_press=move |_| on_share.run(())>"Share"</Button>
            <Button classes="button small primary" refused=cannot_prove on_press=prove>
                {move || if proofs.is_running() { "Cancel the proof" } else { "Prove the lab" }}
            </Button>
        </div>
    }
}

/// Shows a lab in the editor, and imports any other file of Kubarium.
async fn open_file(draft: Draft, chosen: impl Future<Output = Result<Chosen, String>>) {
    let text = match chosen.await {
        Ok(chosen) if !chosen.may_be_lab() => match chosen.import().await {
            Ok(result) => {
                draft.refusal.set(String::new());
                return draft.imported.set(result);
            }
            Err(reason) => Err(reason),
        },
        chosen => chosen.and_then(|chosen| chosen.lab()),
    };
    draft.open("a file", text.map_err(|reason| format!("The file was not opened: {reason}")));
}

/// The name under which a lab is downloaded.
pub fn file_name(lab: Parsed) -> String {
    let slug = lab.with_untracked(|lab| lab.as_ref().map(|lab| lesson::slugify(&lab.title)).unwrap_or_default());
    format!("{}.md", if slug.is_empty() { "my-lab" } else { &slug })
}

pub fn download(draft: Draft, lab: Parsed) {
    paint::download(&file_name(lab), &draft.text.get_untracked());
}
