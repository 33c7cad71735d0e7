//! The preview of a web page, which covers the screen of `xdg-open` (`crates/machine/cmd-minikube/src/browser`).
//!
//! Any program can send the control sequence, so its content is foreign. The browser never parses it as HTML: this module
//! creates the elements and attributes that it knows, in a frame that can neither run scripts nor load anything.

use crate::base::dom;
use crate::link::world_link::ConsoleFacet;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use js_sys::{Array, Function, Reflect};
use leptos::{ev, html, prelude::*};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Document, HtmlElement};

const START: &str = "\x1b]7787;";
/// The sequence with which the screen of each program begins and ends.
const RESET: &str = "\x1bc";
/// The empty document of the frame. Its policy applies in addition to the site's.
const FRAME: &str = "<!doctype html><meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'\">";
const DEFAULT_STYLE: &str = "body { overflow-wrap: anywhere } pre { white-space: pre-wrap } a { color: LinkText; \
    text-decoration: underline }";
const TAGS: &str = "a abbr address article aside b blockquote br button caption center code dd del div dl dt em fieldset \
    figcaption figure font footer h1 h2 h3 h4 h5 h6 header hr i input ins kbd label legend li main mark nav ol option p pre s \
    samp section select small span strong sub sup table tbody td textarea tfoot th thead tr u ul";
const ATTRIBUTES: &str =
    "align bgcolor border class color colspan dir hidden id lang placeholder rowspan size type value width";
const CONTROLS: &str = "button input select textarea";
/// The most records of a page, and the deepest nesting.
const RECORDS: usize = 10_000;
const DEPTH: usize = 120;
/// The pixels that one key scrolls.
const LINE: i32 = 40;

/// The state of a terminal's preview; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Page {
    /// The address, the status and the pieces of the page, separated by NUL; empty without a page.
    records: RwSignal<String>,
    frame: NodeRef<html::Iframe>,
}

impl Page {
    pub fn new() -> Self {
        Self { records: RwSignal::new(String::new()), frame: NodeRef::new() }
    }

    /// Follows the control sequences in the output of a full-screen program.
    pub fn take(self, codes: &str) {
        let codes = codes.rsplit_once(RESET).map_or(codes, |(_, after)| {
            self.records.set(String::new());
            after
        });
        for (content, _) in codes.split(START).skip(1).filter_map(|rest| rest.split_once('\x07')) {
            if let Some(lines) = content.strip_prefix('@').and_then(|lines| lines.parse::<i16>().ok()) {
                if let Some(root) = self.document().and_then(|document| document.document_element()) {
                    root.set_scroll_top(root.scroll_top() + i32::from(lines) * LINE);
                }
            } else if let Ok(records) = STANDARD.decode(content) {
                self.records.set(String::from_utf8_lossy(&records).into_owned());
            }
        }
    }

    fn record(self, at: usize) -> String {
        self.records.with(|records| records.split('\0').nth(at).unwrap_or_default().to_owned())
    }

    fn document(self) -> Option<Document> {
        self.frame.get_untracked()?.content_document()
    }
}

#[component]
pub fn Preview(page: Page) -> impl IntoView {
    let world = ConsoleFacet::from_context();
    let has_page = Memo::new(move |_| !page.records.read().is_empty());
    let is_loaded = RwSignal::new(false);

    view! {
        <div class="preview" role="group" aria-label="Preview" hidden=move || !is_loaded.get()>
            <div class="preview-bar">
                <span class="preview-address">{move || page.record(0)}</span>
                <span class="preview-status">{move || page.record(1)}</span>
                <button type="button" class="button small" aria-keyshortcuts="r" on:click=move |_| world.press("r")>
                    "Reload "<kbd aria-hidden="true">"r"</kbd>
                </button>
                <button type="button" class="button small" aria-keyshortcuts="q" on:click=move |_| world.press("q")>
                    "Close "<kbd aria-hidden="true">"q"</kbd>
                </button>
            </div>
            <Show when=move || has_page.get()>
                <Frame page is_loaded />
            </Show>
        </div>
    }
}

#[component]
fn Frame(page: Page, is_loaded: RwSignal<bool>) -> impl IntoView {
    let world = ConsoleFacet::from_context();
    let document = move || is_loaded.get().then(|| page.document()).flatten();
    on_cleanup(move || _ = is_loaded.try_set(false));

    Effect::new(move || _ = document().and_then(|document| fill(&document, &page.records.read())));

    // After a click into the frame, the keys arrive there.
    Effect::new(move || {
        let Some(document) = document() else { return };
        dom::listen(document, ev::keydown, move |event| {
            let key = event.key();
            if matches!(key.as_str(), "q" | "r") && !event.ctrl_key() && !event.meta_key() {
                event.prevent_default();
                dom::focus(super::PROMPT);
                world.press(&key);
            }
        });
    });

    // The same origin lets this module fill the frame. Without `allow-scripts`, nothing in the frame can use it.
    view! {
        <iframe
            sandbox="allow-same-origin"
            title="The page"
            srcdoc=FRAME
            node_ref=page.frame
            on:load=move |_| is_loaded.set(true)
        ></iframe>
    }
}

fn is_in(names: &str, name: &str) -> bool {
    names.split(' ').any(|known| known == name)
}

/// Replaces the content of the frame.
#[expect(clippy::disallowed_methods, reason = "foreign elements must belong to the sandboxed document from the start")]
fn fill(document: &Document, records: &str) -> Option<()> {
    let (root, body) = (document.document_element()?, document.create_element("body").ok()?);
    root.replace_child(&body, document.body()?.as_ref()).ok()?;
    let mut rules = DEFAULT_STYLE.to_owned();
    // The open elements. The content of an unknown one goes to its parent, and its attributes are dropped.
    let mut open = vec![(body.clone(), false)];
    for record in records.split('\0').skip(2).take(RECORDS) {
        let (parent, is_known) = open.last()?.clone();
        match record.split_at_checked(1).unwrap_or_default() {
            ("<", "body") => open.push((body.clone(), true)),
            ("<", tag) if is_in(TAGS, tag) && open.len() < DEPTH => {
                let element = document.create_element(tag).ok()?;
                if is_in(CONTROLS, tag) {
                    dom::set(&element, "disabled", "");
                }
                parent.append_child(&element).ok()?;
                open.push((element, true));
            }
            ("<", _) => open.push((parent, false)),
            (">", _) if open.len() > 1 => drop(open.pop()),
            ("=", attribute) if is_known => match attribute.split_once(' ').unwrap_or_default() {
                // The policy forbids the attribute, but not the style object.
                ("style", style) => parent.unchecked_ref::<HtmlElement>().style().set_css_text(style),
                (name, value) if is_in(ATTRIBUTES, name) => dom::set(&parent, name, value),
                _ => {}
            },
            ("\"", text) => drop(parent.append_child(&document.create_text_node(text))),
            ("{", more) => rules.push_str(more),
            _ => {}
        }
    }
    adopt(document, &rules).ok()
}

/// Gives the frame a style sheet. The policy forbids a `<style>` element, but not a constructed sheet.
fn adopt(document: &Document, rules: &str) -> Result<(), JsValue> {
    fn function(of: &JsValue, name: &str) -> Result<Function, JsValue> {
        Reflect::get(of, &name.into()).map(JsCast::unchecked_into)
    }
    let window = Reflect::get(document, &"defaultView".into())?;
    let sheet = Reflect::construct(&function(&window, "CSSStyleSheet")?, &Array::new())?;
    function(&sheet, "replaceSync")?.call1(&sheet, &rules.into())?;
    Reflect::set(document, &"adoptedStyleSheets".into(), &Array::of1(&sheet)).map(drop)
}
