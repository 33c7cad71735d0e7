//! The prerendered text in the page's HTML, which is neither fetched nor painted again.

use crate::base::dom;
use leptos::prelude::*;
use lesson::data::PageData;
use web_sys::Element;

/// A page that the build wrote into the document (`xtask/src/build/prerender.rs`); a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Prerendered(StoredValue<Option<Page>, LocalStorage>);

struct Page {
    /// `tour`, or the slug of a note.
    name: String,
    /// The same HTML as in `content/pages/NAME.html`.
    html: String,
    /// The element in the document, until its content has been moved to the notes pane.
    element: Option<Element>,
    /// How far the reader has scrolled in the prerendered copy, in pixels.
    scrolled: i32,
}

impl Prerendered {
    /// Reads the prerendered page, if there is one. Routes that the script draws have none.
    pub fn read() -> Self {
        let element = document().query_selector("#shell [data-page]").ok().flatten();
        Self(StoredValue::new_local(element.and_then(|element| {
            let name = element.get_attribute("data-page")?;
            Some(Page { name, html: element.inner_html(), element: Some(element), scrolled: 0 })
        })))
    }

    /// Whether a tap or a click on the prerendered copy is under way (`js/start.js`).
    pub fn is_pressed(self) -> bool {
        let shell = document().get_element_by_id("shell");
        shell.is_some_and(|shell| shell.has_attribute("data-pressed"))
    }

    /// Removes the prerendered copy from the document, and remembers how far the reader has scrolled in it.
    pub fn remove(self) {
        let Some(shell) = document().get_element_by_id("shell") else { return };
        let scrolled = dom::query(&shell, ".note-scroll, .front").map_or(0, |pane| pane.scroll_top());
        self.0.update_value(|page| page.iter_mut().for_each(|page| page.scrolled = scrolled));
        shell.remove();
    }

    /// Whether [`Self::move_into`] has the elements of this page.
    pub fn has_elements(self, html: &str) -> bool {
        self.0.with_value(|page| page.as_ref().is_some_and(|page| page.element.is_some() && page.html == html))
    }

    /// The HTML of a page, if it is the prerendered one.
    pub fn html(self, name: &str) -> Option<String> {
        self.0.with_value(|page| page.as_ref().filter(|page| page.name == name).map(|page| page.html.clone()))
    }

    /// The data of the prerendered page, if there is one.
    pub fn data(self) -> Option<PageData> {
        self.0.with_value(|page| page.as_ref().map(|page| PageData::of(&page.html)))
    }

    /// How far the reader had scrolled in a page before the script took over. Returns 0 from the second call on.
    pub fn take_scrolled(self, html: &str) -> i32 {
        let scrolled = self.0.try_update_value(|page| {
            page.as_mut().filter(|page| page.html == html).map(|page| core::mem::take(&mut page.scrolled))
        });
        scrolled.flatten().unwrap_or(0)
    }

    /// Moves the existing elements into `body`, if they are the requested page; `false` if they are not, or were
    /// already moved. New elements would count as another, later paint of the page.
    pub fn move_into(self, body: &Element, html: &str) -> bool {
        let element = self.0.try_update_value(|page| {
            page.as_mut().filter(|page| page.html == html).and_then(|page| page.element.take())
        });
        let Some(element) = element.flatten() else { return false };
        // The pane may contain a loading message.
        body.set_text_content(None);
        while let Some(child) = element.first_child() {
            if body.append_child(&child).is_err() {
                return false;
            }
        }
        true
    }
}
