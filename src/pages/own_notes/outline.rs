//! The list that unfolds above a note: the notes of its folder, with the headings of the open one.

use crate::base::{dom, router::Router};
use crate::link::own_notes::Notes;
use crate::views::hooks::{Overridable, closest, in_next_frame};
use leptos::{ev, html, prelude::*};
use lesson::html::escape;
use std::sync::Arc;
use tutorial::notes::Section;
use tutorial::notes::navigation::{self, Current};

/// Deeper headings would make the list too long to scan.
const DEPTH_MAX: usize = 2;

/// A file or a folder among some notes.
#[derive(Clone)]
pub struct Opened {
    pub notes: Arc<Notes>,
    pub path: String,
}

/// What the open page tells the bar above it; a handle that can be copied.
#[derive(Clone, Copy, Default)]
pub struct Outline {
    /// `None` on a page that is not part of any notes.
    opened: RwSignal<Option<Opened>>,
    sections: RwSignal<Vec<Section>>,
    /// The index of the section that you are reading.
    pub current: RwSignal<usize>,
}

impl Outline {
    /// Makes this the open page, until the caller's owner ends.
    pub fn show(self, opened: Opened, sections: Vec<Section>) {
        self.opened.set(Some(opened));
        self.sections.set(sections);
        on_cleanup(move || {
            self.opened.try_set(None);
            self.sections.try_set(Vec::new());
        });
    }

    pub fn is_shown(self) -> bool {
        self.opened.read().is_some()
    }

    /// The heading of the section that you are reading, once the title is out of sight.
    pub fn current_heading(self) -> Option<String> {
        let current = Some(self.current.get()).filter(|current| *current > 0)?;
        self.sections.read().get(current).map(|section| section.heading.clone())
    }
}

#[component]
pub fn OutlineMenu(outline: Outline) -> impl IntoView {
    let router: Router = expect_context();
    let is_open = Overridable::<bool>::until(move || router.visits.get());
    let (button, list) = (NodeRef::<html::Button>::new(), NodeRef::<html::Nav>::new());

    dom::listen(document(), ev::pointerdown, move |event| {
        if untrack(|| is_open.get()) && closest(&event, ".own-outline").is_none() {
            is_open.set(false);
        }
    });
    let close_on_escape = move |event: ev::KeyboardEvent| {
        if event.key() == "Escape" && untrack(|| is_open.get()) {
            event.prevent_default();
            is_open.set(false);
            button.get_untracked().inspect(|button| dom::focus_element(button));
        }
    };
    Effect::new(move || {
        if is_open.get() {
            in_next_frame(move || _ = list.try_get_untracked().flatten().and_then(|list| show_current(&list)));
        }
    });

    let links = move || {
        outline.opened.get().filter(|_| is_open.get()).map(|opened| folder_links(&opened, outline)).unwrap_or_default()
    };
    view! {
        <div class="own-outline" on:keydown=close_on_escape>
            <button
                type="button"
                class="notes-nav-toggle"
                aria-expanded=move || is_open.get().to_string()
                node_ref=button
                on:click=move |_| is_open.set(!is_open.get())
            >
                "Contents"
            </button>
            <nav aria-label="Outline" hidden=move || !is_open.get() node_ref=list inner_html=links></nav>
        </div>
    }
}

/// Scrolls the list, and nothing around it, to your place.
fn show_current(list: &web_sys::Element) -> Option<()> {
    let current = dom::all(list, "[aria-current]").pop()?.get_bounding_client_rect();
    let area = list.get_bounding_client_rect();
    list.set_scroll_top(list.scroll_top() + (current.top() - area.top() - area.height() / 2.0) as i32);
    Some(())
}

/// The HTML of the table of contents, in which the open note has its headings.
fn folder_links(opened: &Opened, outline: Outline) -> String {
    let Opened { notes, path } = opened;
    let top = path.split('/').next().unwrap_or(path);
    let current = Current { path, below: &heading_links(opened, outline) };
    navigation::list(&notes.library, top, &|path| notes.title(path), Some(current))
}

fn heading_links(Opened { notes, path }: &Opened, outline: Outline) -> String {
    let sections = outline.sections.read();
    let is_listed = |section: &Section| (1..=DEPTH_MAX).contains(&section.depth) && !section.heading.is_empty();
    let current = sections.iter().take(outline.current.get_untracked() + 1).rposition(is_listed);

    let link = |(index, section): (usize, &Section)| {
        let (href, heading) = (notes.library.href(path, &section.anchor), escape(&section.heading));
        let mark = if current == Some(index) { " aria-current=\"location\"" } else { "" };
        format!("<li data-depth=\"{}\"><a href=\"{href}\" dir=\"auto\"{mark}>{heading}</a></li>", section.depth)
    };
    let links: String = sections.iter().enumerate().filter(|(_, section)| is_listed(section)).map(link).collect();
    format!("<ul>{links}</ul>")
}
