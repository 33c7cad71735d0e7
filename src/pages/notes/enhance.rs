//! The body of a page: the prerendered HTML with interactive elements.

use super::{
    run_in_console,
    worlds::{self, Lack},
};
pub use crate::base::dom::all;
use crate::base::{
    component::{Family, named},
    dom,
    layout::{Layout, Pane, Stage, prerendered::Prerendered},
    lazy::{Lazy, use_downloads},
    paint::{Create, el},
    route::Route,
    router::Router,
};
use crate::link::note::{CLEAN_UP, setup_of_block};
use crate::link::world_link::{NoteFacet, Phase};
use crate::views::{insides::lazy_inside_figures, objects::lazy_figures};
use leptos::prelude::*;
use protocol::Setup;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{Element, Event, KeyboardEvent, MouseEvent};

/// The class of a whole page, in contrast to a part of one or a placeholder.
pub const NOTE: &str = "note";

/// A page. `html` comes from the site's build, which escapes all strings of the content.
#[component]
pub fn Body(html: String, class: &'static str) -> impl IntoView {
    let world = NoteFacet::from_context();
    let layout: Layout = expect_context();
    let prerendered: Prerendered = expect_context();
    let body = NodeRef::<leptos::html::Div>::new();
    let stage: Stage = expect_context();
    let downloads = use_downloads();
    let router: Router = expect_context();
    let opened_on = router.route.get_untracked();
    let is_note = matches!(opened_on, Route::Note(_)) && class == NOTE;
    let need = RwSignal::new(None);
    // The note stays behind a pane that fills the screen, so the reader can return to this same body.
    Effect::new(move |_| {
        if let Some(need) = need.get().filter(|_| router.route.get() == opened_on) {
            world.require(need);
        }
    });
    let has_insides = html.contains("<div data-inside=");
    let has_figures = html.contains("<figure class=\"live\">");
    Effect::new(move |_| {
        // The reader sees the prerendered elements where they are until the page is built.
        let Some(body) = body.get().filter(|_| !prerendered.has_elements(&html) || stage.is_built()) else { return };
        if !prerendered.move_into(&body, &html) {
            body.set_inner_html(&html);
        }
        enliven(&body);
        all(&body, "pre, code").iter().for_each(|code| dom::set(code, "translate", "no"));
        need.set(is_note.then(|| worlds::need(&body)));
        crate::pages::learning::add_to(&body);
        crate::pages::drills::add_to(&body);
        crate::pages::experiments::add_to(&body);
    });
    Effect::new(move |_| {
        // Measuring at once would cause an additional layout.
        if let Some(body) = body.get().filter(|_| stage.is_built()) {
            dom::after(SETTLED, move || make_wide_blocks_focusable(&body));
        }
    });
    // A reopened world reports its pods with a delay, and the learner can also create the Deployment.
    let has_web = Memo::new(move |_| world.kubernetes.with(worlds::has_web));
    Effect::new(move |_| {
        has_web.get();
        // A new world begins with a new phase.
        let stands = world.phase.get() == Phase::Ready;
        if let Some(body) = body.get().filter(|_| stands) {
            offer_world(world, layout, &body);
        }
    });
    // A block that waits for the cluster says what it is waiting for.
    Effect::new(move |_| {
        let words = world.waits.get();
        for hint in body.get_untracked().map(|body| all(&body, WAITING)).unwrap_or_default() {
            hint.set_text_content(Some(&words));
            if words.is_empty() {
                let _ = hint.class_list().remove_1("waits");
            }
        }
    });
    let click = move |event: MouseEvent| {
        let Some(target) = element(&event) else { return };
        if let Ok(Some(button)) = target.closest(".run-button") {
            let Some(run) = button.closest(".run").ok().flatten() else { return };
            if suits(world, layout, &run) {
                start(world, layout, &run);
            } else if let Some(hint) = dom::query(&run, ".run-hint") {
                dom::keep_in_sight(&hint);
                dom::query(&hint, "button").iter().for_each(dom::focus_element);
                let _ = hint.class_list().add_1("asks");
            }
        } else if let Ok(Some(button)) = target.closest(".clean-button") {
            let Some(run) = button.closest(".run").ok().flatten() else { return };
            run_in_console(world, layout, text(&run, CLEAN_UP));
        } else if let Ok(Some(button)) = target.closest(".copy-button") {
            copy(button);
        } else if let Ok(Some(button)) = target.closest(".explain-button") {
            // The console's help follows this attribute.
            let is_open = button.get_attribute("aria-expanded").as_deref() == Some("true");
            dom::set(&button, "aria-expanded", if is_open { "false" } else { "true" });
            downloads.start_background();
        } else if let Ok(Some(button)) = target.closest(".put-button") {
            let typed = button.parent_element().and_then(|typed| typed.query_selector("code").ok().flatten());
            layout.reveal(Pane::Console);
            world.draft.set(typed.and_then(|code| code.text_content()));
        } else if let Ok(Some(link)) = target.closest("a[data-component]") {
            if event.ctrl_key() || event.meta_key() || event.shift_key() {
                return;
            }
            event.prevent_default();
            layout.reveal(Pane::Cluster);
            world.selected.set(link.get_attribute("data-component").map(|id| named(&id)));
        } else if let Ok(Some(term)) = target.closest(".term") {
            toggle_term(&term);
        }
    };
    let key = move |event: KeyboardEvent| {
        let Some(term) = element(&event).and_then(|target| target.closest(".term").ok().flatten()) else { return };
        if event.key() == "Enter" || event.key() == " " {
            event.prevent_default();
            toggle_term(&term);
        }
    };
    // Their code waits until the console can answer, which matters more.
    let shows_insides = Memo::new(move |_| has_insides && stage.is_built() && world.can_answer.get());
    let shows_figures = Memo::new(move |_| has_figures && stage.is_built() && world.can_answer.get());
    view! {
        <div class=class node_ref=body on:click=click on:keydown=key></div>
        {move || shows_insides.get().then(|| view! { <Lazy view=move || lazy_inside_figures(body) /> })}
        {move || shows_figures.get().then(|| view! { <Lazy view=move || lazy_figures(body) /> })}
    }
}

fn element(event: &Event) -> Option<Element> {
    event.target().and_then(|target| target.dyn_into().ok())
}

/// The time after which the layout of a page is finished, in milliseconds.
const SETTLED: i32 = 200;

/// The hints below waiting blocks.
const WAITING: &str = ".run-hint.waits";

fn text(block: &Element, selector: &str) -> String {
    dom::query(block, selector).and_then(|code| code.text_content()).unwrap_or_default()
}

/// Copies the commands beside a button, which then shows the result for a moment.
fn copy(button: Element) {
    let (Some(window), Some(block)) = (dom::window(), button.parent_element()) else { return };
    let clipboard = window.navigator().clipboard();
    // A page that is served without HTTPS has no clipboard.
    let copying = (!clipboard.is_undefined()).then(|| JsFuture::from(clipboard.write_text(&text(&block, "code"))));
    spawn_local(async move {
        let is_copied = if let Some(copying) = copying { copying.await.is_ok() } else { false };
        button.set_text_content(Some(if is_copied { "Copied" } else { "Not allowed" }));
        dom::after(2000, move || button.set_text_content(Some("Copy")));
    });
}

/// Runs a block as soon as the cluster is ready for it.
fn start(world: NoteFacet, layout: Layout, run: &Element) {
    if setup_of_block(run).nodes().is_some()
        && let Some(hint) = dom::query(run, ".run-hint")
    {
        let _ = hint.class_list().add_1("waits");
    }
    layout.reveal_result();
    world.run_block(text(run, "code"), dom::query(run, CLEAN_UP).and_then(|code| code.text_content()));
    // The result may have taken some of the space.
    let run = run.clone();
    dom::on_next_frame(move |_| dom::keep_in_sight(&run));
}

/// Adds the elements that only work with the page's script.
fn enliven(body: &Element) {
    for (selector, class, words) in [
        (".run", "run-button", "Run in console"),
        (".run, .commands", "button small copy-button", "Copy"),
        (".clean-up", "button small clean-button", "Clean up"),
        (".typed", "button small put-button", "Put into the console"),
        (".run, .commands, .typed", "button small explain-button", "Explain"),
    ] {
        for block in all(body, selector) {
            el("button", class).with("type", "button").text(words).add_to(&block);
        }
    }
    all(body, ".explain-button").iter().for_each(|button| dom::set(button, "aria-expanded", "false"));
    for link in all(body, "a[data-component]") {
        let id = link.get_attribute("data-component").unwrap_or_default();
        let _ = link.class_list().add_1(Family::of(&named(&id)).class());
    }
    for term in all(body, ".term[title]") {
        dom::set(&term, "tabindex", "0");
        dom::set(&term, "role", "button");
        dom::set(&term, "aria-expanded", "false");
    }
    // An additional landmark inside the main one would be confusing.
    for callout in all(body, "aside") {
        dom::set(&callout, "role", "note");
    }
    for typed in all(body, ".typed") {
        // While it is collapsed, it has no width, so it is unknown whether it will scroll.
        if let Ok(Some(code)) = typed.query_selector("pre") {
            dom::set(&code, "tabindex", "0");
        }
    }
}

/// Blocks that are wider than the page can be scrolled, which must also work with the keyboard.
fn make_wide_blocks_focusable(body: &Element) {
    let mut wide = all(body, "pre, .table");
    wide.retain(|wide| wide.scroll_width() > wide.client_width());
    wide.iter().for_each(|wide| dom::set(wide, "tabindex", "0"));
}

/// Whether a block can run in the current cluster. If not, a hint below the block says so.
fn suits(world: NoteFacet, layout: Layout, run: &Element) -> bool {
    let (needed, lack) = (setup_of_block(run), worlds::lack(world, run));
    let called = worlds::called(needed);
    let is_own = world.lab.with_untracked(Option::is_none);
    let words = match (lack, is_own) {
        (Some(Lack::Web), _) => "These commands use the Deployment web, which your cluster does not have. ".to_owned(),
        (Some(Lack::World), true) => {
            format!("These commands need {called}. If you start one, you can bring your current cluster back later. ")
        }
        (Some(Lack::World), false) => format!("These commands need {called}. Leave the lab to start one."),
        (None, true) if needed == Setup::default() && world.setup() != needed => {
            "These commands expect three etcd members. In your cluster, they may fail.".to_owned()
        }
        (None, _) => String::new(),
    };
    let Some(hint) = dom::query(run, ".run-hint").or_else(|| el("p", "run-hint").add_to(run)) else {
        return lack.is_none();
    };
    dom::set(&hint, "role", "status");
    hint.set_text_content(Some(&words));
    // A lab determines the contents of its own cluster.
    if let Some(lack) = lack.filter(|_| is_own)
        && let Some(begin) = el("button", "button small").add_to(&hint)
    {
        begin.set_text_content(Some(&match lack {
            Lack::Web => "Create web and run them".to_owned(),
            Lack::World => format!("Begin {called}"),
        }));
        let run = run.clone();
        dom::listen(&begin, "click", move |_: Event| {
            match lack {
                Lack::Web => world.run(worlds::CREATE_WEB.to_owned()),
                Lack::World => world.start_fresh(needed),
            }
            hint.set_text_content(None);
            start(world, layout, &run);
            // The pressed button no longer exists.
            if let Some(button) = dom::query(&run, ".run-button") {
                dom::focus_element(&button);
            }
        });
    }
    lack.is_none()
}

/// If a page is about a different world, its first block offers to start that world.
fn offer_world(world: NoteFacet, layout: Layout, body: &Element) {
    let Some(run) = dom::query(body, ".run") else { return };
    let waits = dom::query(&run, WAITING).is_some();
    if !waits && (dom::query(&run, ".run-hint button").is_some() || worlds::lack(world, &run).is_some()) {
        suits(world, layout, &run);
    }
}

/// Shows or hides the explanation of a term right after it.
fn toggle_term(term: &Element) {
    let open = term.get_attribute("aria-expanded").as_deref() == Some("true");
    dom::set(term, "aria-expanded", if open { "false" } else { "true" });
    if open {
        if let Some(note) = term.next_element_sibling().filter(|next| next.class_list().contains("term-note")) {
            note.remove();
        }
        return;
    }
    let Some(note) =
        term.get_attribute("title").and_then(|words| el("span", "term-note").with("role", "note").text(&words).build())
    else {
        return;
    };
    let _ = term.insert_adjacent_element("afterend", &note);
}
