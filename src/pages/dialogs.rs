//! Shows the dialog that a view has opened.

use crate::base::{
    dialog::{SiteDialog, use_dialogs},
    dom,
    lazy::{Lazy, LazyView},
};
use crate::pages::{notes::search::lazy_search, shelf::lazy_clusters};
use crate::views::{new_cluster::lazy_new_cluster, report::lazy_report, share::lazy_share};
use leptos::{ev, prelude::*};
use web_sys::Element;

#[component]
pub fn OpenDialog() -> impl IntoView {
    let dialogs = use_dialogs();

    // Markup from the build has no listeners of its own.
    dom::listen(document(), ev::click, move |event| {
        let target = event_target::<Element>(&event);
        if target.has_attribute("data-report") {
            dialogs.open(SiteDialog::Report { quote: None });
        }
    });

    move || {
        let dialog = dialogs.current()?;
        Some(view! { <div class="late-dialog"><Lazy view=move || load(dialog.clone()) /></div> })
    }
}

async fn load(dialog: SiteDialog) -> LazyView {
    match dialog {
        SiteDialog::Search { query } => lazy_search(query).await,
        SiteDialog::NewCluster => lazy_new_cluster().await,
        SiteDialog::Share => lazy_share().await,
        SiteDialog::Clusters => lazy_clusters().await,
        SiteDialog::Report { quote } => lazy_report(quote).await,
    }
}
