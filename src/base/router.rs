//! The router: tracks the current route, and handles links without reloading the page.
//!
//! `leptos_router` matches only the path of an address, but an embedded page has its route in the query
//! (`embed.htm?page=`). Routes also do not swap views here: they rearrange one workbench, whose cluster keeps running.

pub use page::query::Parameter;

use crate::base::{
    dom,
    route::{self, FOREIGN, FRAME, Route, below_base, directory},
};
use leptos::{ev, prelude::*};
use tutorial::notes::hosted;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Element, MouseEvent, Url};

/// The IDs of the page's main element and of the text in it.
pub const MAIN: &str = "main";
pub const TEXT: &str = "text-pane";

/// Where in the browser's history an address goes.
#[derive(Clone, Copy)]
pub enum HistoryEntry {
    New,
    Current,
}

impl HistoryEntry {
    fn write(self, address: &str) {
        // If the browser refuses, only its address bar is outdated.
        let _ = window().history().and_then(|history| match self {
            Self::New => history.push_state_with_url(&JsValue::NULL, "", Some(address)),
            Self::Current => history.replace_state_with_url(&JsValue::NULL, "", Some(address)),
        });
    }
}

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
        let base = document().base_uri().ok().flatten().and_then(|uri| Url::new(&uri).ok());
        let base = base.map_or_else(|| "/".to_owned(), |url| directory(&url.pathname()));
        let pathname = location().pathname().unwrap_or_default();
        let query = query();
        let path = below_base(&base, &pathname).unwrap_or_default();
        let embedded = route::embedded(path, &query).is_some();
        let start = match path {
            // The other parameters apply to all pages in this frame.
            FRAME => format!("{base}{FRAME}?{}", Parameter::Page.replace_in(&query, Some(""))),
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
        router.follow_alias(path);
        router.read_address();

        dom::listen(window(), ev::popstate, move |_| {
            router.has_returned.set(true);
            router.read_address();
        });
        dom::listen(document(), ev::click, move |event| router.follow_click(&event));
        router
    }

    /// Gives the address of a hosted note to a page that only has a copy of it.
    fn follow_alias(self, path: &str) {
        let alias = dom::meta(hosted::ALIAS).unwrap_or_default();
        let rest = location().search().unwrap_or_default() + &location().hash().unwrap_or_default();
        if let Some(target) = route::aliased(&alias, path, !rest.is_empty()) {
            HistoryEntry::Current.write(&(self.asset(target) + &rest));
        }
    }

    /// The address of a route.
    pub fn href(self, route: &Route) -> String {
        self.start.with_value(|start| format!("{start}{}", route.path()))
    }

    /// The address of a route with the query of a link, if it chooses an area or a layout. Any other query only
    /// applies once.
    pub fn href_like(self, route: &Route, link: &str) -> String {
        let start = link.find("?area=").or_else(|| link.find("?layout="));
        let query = start.filter(|_| !self.embedded).map_or("", |start| &link[start..]);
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
        let origin = location().origin().unwrap_or_default();
        let carried = self.carried.get_untracked();
        // The session of a foreign lab only opens together with it, in a page that stores nothing.
        if !carried.is_empty() {
            let (frame, query) = (self.asset(FRAME), query.strip_prefix('?').unwrap_or(query));
            return format!("{origin}{frame}?page=labs/{FOREIGN}&{query}#{carried}&{fragment}");
        }
        format!("{origin}{}{query}#{fragment}", untrack(|| self.own_page()))
    }

    /// Whether the address has a parameter without a value. Not reactive.
    pub fn has_flag(self, parameter: Parameter) -> bool {
        parameter.is_flag_in(&query())
    }

    /// The value of a parameter of the address, still percent-encoded. Not reactive.
    pub fn parameter(self, parameter: Parameter) -> Option<String> {
        parameter.value_in(&query()).map(str::to_owned)
    }

    /// Changes or removes a parameter of the address, without a visit.
    pub fn set_parameter(self, parameter: Parameter, value: Option<&str>, entry: HistoryEntry) {
        self.set_query(&parameter.replace_in(&query(), value), entry);
    }

    /// The query of the address, without the `?`. Not reactive.
    pub fn query(self) -> String {
        query()
    }

    /// Replaces the query of the address, without a visit.
    pub fn set_query(self, query: &str, entry: HistoryEntry) {
        let separator = if query.is_empty() { "" } else { "?" };
        let path = location().pathname().unwrap_or_default();
        let fragment = location().hash().unwrap_or_default();
        entry.write(&format!("{path}{separator}{query}{fragment}"));
    }

    /// The route of an address on this host.
    fn route_of(self, pathname: &str, query: &str) -> Route {
        self.base
            .with_value(|base| below_base(base, pathname).map_or(Route::NotFound, |path| route::of_page(path, query)))
    }

    /// Removes the part after `#` from the address, without a new history entry.
    pub fn drop_fragment(self) {
        self.replace_fragment("");
    }

    /// Replaces the part after `#`, without a new history entry.
    pub fn replace_fragment(self, fragment: &str) {
        self.fragment.set(fragment.to_owned());

        // A session's link also says how to look at it.
        let viewpoint = Some(query()).filter(|query| !self.embedded && !query.is_empty());
        let query = viewpoint.map_or_else(String::new, |query| format!("?{query}"));
        let address = format!("{}{query}#{fragment}", self.href(&self.route.get_untracked()));
        HistoryEntry::Current.write(address.trim_end_matches('#'));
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
        HistoryEntry::New.write(address);
        self.has_returned.set(false);
        self.read_address();
        self.visits.update(|visits| *visits += 1);
    }

    fn read_address(self) {
        let location = location();
        let pathname = location.pathname().unwrap_or_default();
        let fragment = location.hash().unwrap_or_default().trim_start_matches('#').to_owned();
        let route = match self.route_of(&pathname, &query()) {
            Route::Front if route::asks_for_tour(&query(), &fragment) => Route::Tour,
            route => route,
        };

        let moved = page::moved::new_address(&route, &fragment);
        if let Some((route, fragment)) = &moved
            && !self.embedded
        {
            let address = format!("{}{}#{fragment}", self.href(route), location.search().unwrap_or_default());
            HistoryEntry::Current.write(address.trim_end_matches('#'));
        }

        let (route, fragment) = moved.unwrap_or((route, fragment));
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
            if self.has_returned.get_untracked() {
                self.has_returned.set(false);
            }
            self.fragment.set(fragment.to_owned());
            dom::focus(fragment);
            if fragment == MAIN {
                // If there is text, skips the long list of notes before it.
                dom::focus(TEXT);
            }
            return;
        }
        let Some(link) = link.dyn_ref::<web_sys::HtmlAnchorElement>() else { return };
        let origin = location().origin().unwrap_or_default();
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
fn query() -> String {
    location().search().unwrap_or_default().trim_start_matches('?').to_owned()
}
