//! The router: tracks the current route, and handles links without reloading the page.

use crate::base::{
    dom,
    route::{self, FOREIGN, FRAME, Route, below_base, directory},
};
use leptos::prelude::*;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Element, Event, MouseEvent, Url};

/// The IDs of the page's main element and of the text in it.
pub const MAIN: &str = "main";
pub const TEXT: &str = "text-pane";

/// The router of the page; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Router {
    /// The base path of the site, with a slash at both ends.
    base: StoredValue<String>,
    /// The beginning of all addresses: the base, and for embedded pages the part that keeps them embedded.
    start: StoredValue<String>,
    /// Whether the page is embedded in another site, in which case it has no header and stores nothing.
    pub embedded: bool,
    /// The current route.
    pub route: RwSignal<Route>,
    /// The part of the address after `#`, to which the note scrolls.
    pub fragment: RwSignal<String>,
    /// Incremented whenever a link is followed, even to the current page.
    pub visits: RwSignal<u32>,
    /// Whether the browser's Back or Forward has led to the current page.
    pub has_returned: RwSignal<bool>,
    /// The foreign lab of this page, as in the part of an address after `#`; empty if there is none.
    pub carried: RwSignal<String>,
}

impl Router {
    /// Reads the address, and follows its changes from now on.
    pub fn start() -> Self {
        // `<base href>` contains the site's base path. It is read once, before any address is pushed.
        let base = dom::document()
            .and_then(|document| document.base_uri().ok().flatten())
            .and_then(|uri| Url::new(&uri).ok())
            .map_or_else(|| "/".to_owned(), |url| directory(&url.pathname()));
        let location = dom::window().map(|window| window.location());
        let pathname = location.and_then(|location| location.pathname().ok()).unwrap_or_default();
        let query = query();
        let path = below_base(&base, &pathname).unwrap_or_default();
        let embedded = route::embedded(path, &query).is_some();
        let start = match path {
            // The other parameters apply to all pages in this frame.
            FRAME => {
                let others = query.split('&').filter(|part| !part.is_empty() && !part.starts_with("page="));
                let others: String = others.flat_map(|part| [part, "&"]).collect();
                format!("{base}{FRAME}?{others}page=")
            }
            _ if embedded => format!("{base}embed/"),
            _ => base.clone(),
        };
        let router = Self {
            base: StoredValue::new(base),
            start: StoredValue::new(start),
            embedded,
            route: RwSignal::new(Route::Front),
            fragment: RwSignal::new(String::new()),
            visits: RwSignal::new(0),
            has_returned: RwSignal::new(false),
            carried: RwSignal::new(String::new()),
        };
        router.read_address();
        if let Some(window) = dom::window() {
            dom::listen(&window, "popstate", move |_: Event| {
                router.has_returned.set(true);
                router.read_address();
            });
        }
        if let Some(document) = dom::document() {
            dom::listen(&document, "click", move |event: MouseEvent| router.follow_click(&event));
        }
        router
    }

    /// The address of a route.
    pub fn href(self, route: &Route) -> String {
        self.start.with_value(|start| format!("{start}{}", route.path()))
    }

    /// The address of a route with the query of a link, if it chooses an area. Any other query only applies once.
    pub fn href_like(self, route: &Route, link: &str) -> String {
        let query = link.find("?area=").filter(|_| !self.embedded).map_or("", |start| &link[start..]);
        self.href(route) + query
    }

    /// Whether a route is that of a lab from elsewhere.
    pub fn is_foreign(self, route: &Route) -> bool {
        self.embedded && matches!(route, Route::Lab(slug) if slug == FOREIGN)
    }

    /// The address of the current page outside a frame.
    pub fn own_page(self) -> String {
        if !self.carried.with(String::is_empty) {
            return self.with_fragment("", "");
        }
        let path = self.route.get().path();
        // The host of a frame may not support addresses without an extension.
        let framed = self.start.with_value(|start| start.contains(FRAME));
        self.asset(&if framed && !path.is_empty() { format!("{path}.html") } else { path })
    }

    /// The full address of the current page outside a frame, with a different query and a different part after `#`.
    pub fn with_fragment(self, query: &str, fragment: &str) -> String {
        let origin = dom::window().and_then(|window| window.location().origin().ok()).unwrap_or_default();
        let carried = self.carried.get_untracked();
        // The session of a foreign lab only opens together with it, in a page that stores nothing.
        if !carried.is_empty() {
            let (frame, query) = (self.asset(FRAME), query.strip_prefix('?').unwrap_or(query));
            return format!("{origin}{frame}?page=labs/{FOREIGN}&{query}#{carried}&{fragment}");
        }
        format!("{origin}{}{query}#{fragment}", untrack(|| self.own_page()))
    }

    /// Whether the query contains a parameter.
    pub fn asks_for(self, word: &str) -> bool {
        query().split('&').any(|asked| asked == word)
    }

    /// The value of a query parameter.
    pub fn asked(self, word: &str) -> Option<String> {
        query().split('&').find_map(|asked| asked.strip_prefix(word).map(str::to_owned))
    }

    /// The route of an address on this host.
    fn route_of(self, pathname: &str, query: &str) -> Route {
        self.base
            .with_value(|base| below_base(base, pathname).map_or(Route::NotFound, |path| route::of_page(path, query)))
    }

    /// Removes the part after `#` from the address, without a new history entry.
    pub fn drop_fragment(self) {
        self.fragment.set(String::new());
        if let Some(history) = dom::window().and_then(|window| window.history().ok()) {
            let here = self.href(&self.route.get_untracked());
            let _ = history.replace_state_with_url(&JsValue::NULL, "", Some(&here));
        }
    }

    /// The address of a file of the site.
    pub fn asset(self, path: &str) -> String {
        self.base.with_value(|base| format!("{base}{path}"))
    }

    /// Goes to a route like a link.
    pub fn go(self, route: &Route) {
        self.push(&self.href(route));
    }

    /// The same, with a text after `#` unless that is empty.
    pub fn go_to_fragment(self, route: &Route, fragment: &str) {
        self.push(format!("{}#{fragment}", self.href(route)).trim_end_matches('#'));
    }

    fn push(self, address: &str) {
        if let Some(history) = dom::window().and_then(|window| window.history().ok()) {
            let _ = history.push_state_with_url(&JsValue::NULL, "", Some(address));
        }
        self.has_returned.set(false);
        self.read_address();
        self.visits.update(|visits| *visits += 1);
    }

    fn read_address(self) {
        let Some(location) = dom::window().map(|window| window.location()) else { return };
        let pathname = location.pathname().unwrap_or_default();
        let fragment = location.hash().unwrap_or_default().trim_start_matches('#').to_owned();
        let route = match self.route_of(&pathname, &query()) {
            Route::Front if route::asks_for_tour(&query(), &fragment) => Route::Tour,
            route => route,
        };
        if self.route.with_untracked(|shown| *shown != route) {
            self.route.set(route);
        }
        self.fragment.set(fragment);
    }

    /// Handles a plain click on a link to a route of the site; everything else is left to the browser.
    fn follow_click(self, event: &MouseEvent) {
        if event.default_prevented()
            || event.button() != 0
            || event.ctrl_key()
            || event.meta_key()
            || event.shift_key()
            || event.alt_key()
        {
            return;
        }
        let Some(target) = event.target().and_then(|target| target.dyn_into::<Element>().ok()) else { return };
        let Ok(Some(link)) = target.closest("a[href]") else { return };
        if link.has_attribute("target") || link.has_attribute("download") {
            return;
        }
        let href = link.get_attribute("href").unwrap_or_default();
        if let Some(fragment) = href.strip_prefix('#') {
            // With a `<base>`, a link with only a fragment would lead to the front page.
            event.prevent_default();
            self.fragment.set(fragment.to_owned());
            dom::focus(fragment);
            if fragment == MAIN {
                // If there is text, skips the long list of notes before it.
                dom::focus(TEXT);
            }
            return;
        }
        let Some(link) = link.dyn_ref::<web_sys::HtmlAnchorElement>() else { return };
        let origin = dom::window().and_then(|window| window.location().origin().ok()).unwrap_or_default();
        let route = self.route_of(&link.pathname(), link.search().trim_start_matches('?'));
        // The editor has no world, so the browser loads a new page on the way there and back.
        let stays = !matches!(route, Route::NotFound | Route::Write) && self.route.get_untracked() != Route::Write;
        if link.origin() == origin && stays {
            event.prevent_default();
            self.push(&format!("{}{}", self.href_like(&route, &link.search()), link.hash()));
        }
    }
}

/// The query of the page's address.
pub fn query() -> String {
    let search = dom::window().and_then(|window| window.location().search().ok()).unwrap_or_default();
    search.trim_start_matches('?').to_owned()
}
