//! Warns that a browser may delete the progress in drills, which come back after up to 60 days.

use crate::base::dialog::{SiteDialog, use_dialogs};
use leptos::prelude::*;

/// The warning, with a button for the dialog that exports and imports.
#[component]
pub fn BackupReminder() -> impl IntoView {
    let dialogs = use_dialogs();
    view! {
        <p class="drill-backup">
            <span>
                "Your progress is stored only in this browser. Safari deletes it after seven days without a visit."
            </span>
            <button type="button" class="button small" on:click=move |_| dialogs.open(SiteDialog::Clusters)>
                "Export or import…"
            </button>
        </p>
    }
}
