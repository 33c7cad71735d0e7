//! The light or dark theme: the system's setting, until the reader selects one.

use crate::base::dom;
use crate::link::store::{self, Kind};
use leptos::prelude::*;

/// The reader's selection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Theme {
    Light,
    Dark,
}

impl Theme {
    fn name(self) -> &'static str {
        match self {
            Self::Light => "light",
            Self::Dark => "dark",
        }
    }

    fn other(self) -> Self {
        match self {
            Self::Light => Self::Dark,
            Self::Dark => Self::Light,
        }
    }
}

fn stored() -> Option<Theme> {
    match store::read(Kind::Theme).as_str() {
        "light" => Some(Theme::Light),
        "dark" => Some(Theme::Dark),
        _ => None,
    }
}

fn apply(theme: Theme) {
    if let Some(root) = dom::document().and_then(|document| document.document_element()) {
        dom::set(&root, "data-theme", theme.name());
    }
}

/// Applies the theme that the author of the outer page requests, to match its surroundings. Unknown values are ignored.
pub fn ask(word: &str) {
    match word {
        "theme=light" => apply(Theme::Light),
        "theme=dark" => apply(Theme::Dark),
        "theme=auto" => {
            if let Some(root) = dom::document().and_then(|document| document.document_element()) {
                let _ = root.remove_attribute("data-theme");
            }
        }
        _ => {}
    }
}

/// The button that switches between light and dark.
#[component]
pub fn ThemeButton() -> impl IntoView {
    let chosen = stored();
    if let Some(theme) = chosen {
        apply(theme);
    }
    let system = if dom::matches_media("(prefers-color-scheme: dark)") { Theme::Dark } else { Theme::Light };
    let theme = RwSignal::new(chosen.unwrap_or(system));
    let change = move |_| {
        let next = theme.get_untracked().other();
        theme.set(next);
        apply(next);
        // Without storage, the selection is lost when the page is closed.
        store::change(Kind::Theme, |_| next.name().to_owned());
    };
    view! {
        <button
            type="button"
            class="icon-button"
            aria-label=move || format!("Use the {} theme", theme.get().other().name())
            title=move || format!("Use the {} theme", theme.get().other().name())
            on:click=change
        >
            <svg viewBox="0 0 20 20" width="18" height="18" aria-hidden="true">
                <circle cx="10" cy="10" r="7" fill="none" stroke="currentColor" stroke-width="1.6" />
                <path d="M10 3a7 7 0 0 1 0 14z" fill="currentColor" />
            </svg>
        </button>
    }
}
