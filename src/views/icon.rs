//! The icon of a program among text.

use leptos::prelude::*;
use picture::icon::Icon;

/// It has the color of the component whose class is around it.
pub fn program_icon(icon: Icon) -> impl IntoView {
    view! {
        <svg class="program-icon glyph" viewBox="-4 -4 32 32" aria-hidden="true">
            <rect x="-4" y="-4" width="32" height="32" rx="9" />
            <path d=icon.path() />
        </svg>
    }
}
