//! The light or dark theme: the system's setting, until the reader selects one.

use crate::link::store::{Kind, use_setting};
use leptos::prelude::*;
use leptos_meta::Html;
use leptos_use_media_query::use_media_query;
use page::theme::Theme;

/// Gives the document a theme.
#[component]
pub fn DocumentTheme(#[prop(into)] theme: Signal<Theme>) -> impl IntoView {
    let name = move || Some(theme.get()).filter(|theme| *theme != Theme::Auto).map(|theme| theme.to_string());
    view! { <Html attr:data-theme=name /> }
}

/// The button that switches between light and dark.
#[component]
pub fn ThemeButton() -> impl IntoView {
    let (theme, set_theme) = use_setting(Kind::Theme, Theme::Auto);
    let is_system_dark = use_media_query("(prefers-color-scheme: dark)");
    let opposite = move || theme.get().opposite(is_system_dark.get());
    let label = move || format!("Use the {} theme", opposite());

    view! {
        <DocumentTheme theme />
        <button type="button" class="icon-button" aria-label=label title=label on:click=move |_| set_theme.set(opposite())>
            <svg viewBox="0 0 20 20" width="18" height="18" aria-hidden="true">
                <circle cx="10" cy="10" r="7" fill="none" stroke="currentColor" stroke-width="1.6" />
                <path d="M10 3a7 7 0 0 1 0 14z" fill="currentColor" />
            </svg>
        </button>
    }
}
