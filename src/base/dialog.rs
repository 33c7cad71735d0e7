//! Modal dialogs: the element that they share, and which of the site's own is open.

use leptos::{html, prelude::*};

/// A dialog that any view can open. `pages::dialogs` shows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SiteDialog {
    /// With the text that its field begins with.
    Search {
        query: String,
    },
    NewCluster,
    Share,
    /// "Your clusters", which also exports and imports everything that is stored.
    Clusters,
    /// "Report a mistake", with the tip or notice that it is about.
    Report {
        quote: Option<String>,
    },
}

/// Opens and closes the [`SiteDialog`]s, of which one is open at a time.
#[derive(Clone, Copy, Default)]
pub struct Dialogs(RwSignal<Option<SiteDialog>>);

impl Dialogs {
    pub fn open(self, dialog: SiteDialog) {
        self.0.set(Some(dialog));
    }

    pub fn close(self) {
        self.0.set(None);
    }

    /// The dialog that is open, or will open once its code has loaded. Reactive.
    pub fn current(self) -> Option<SiteDialog> {
        self.0.get()
    }
}

pub fn use_dialogs() -> Dialogs {
    expect_context()
}

/// A modal dialog, which is open for as long as it exists. Name it with `attr:aria-labelledby` or `attr:aria-label`.
#[component]
pub fn Dialog(
    /// The classes of the `<dialog>`.
    class: &'static str,
    /// Called when the browser has closed it, for Escape or a `<form method="dialog">`. The owner then removes it.
    #[prop(into)]
    on_close: Callback<()>,
    children: Children,
) -> impl IntoView {
    let dialog = NodeRef::<html::Dialog>::new();
    Effect::new(move || {
        if let Some(dialog) = dialog.get() {
            // A dialog that was just created is not open yet, and that would be the only error.
            let _ = dialog.show_modal();
        }
    });
    // The browser only gives the focus back if the dialog closes before it leaves the document.
    on_cleanup(move || dialog.get_untracked().iter().for_each(web_sys::HtmlDialogElement::close));

    view! {
        <dialog class=class node_ref=dialog on:close=move |_| _ = on_close.try_run(())>
            {children()}
        </dialog>
    }
}
