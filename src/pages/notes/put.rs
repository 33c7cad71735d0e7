//! Puts a command of a text at the prompt when you press it.

use crate::base::{
    dom,
    island::Place,
    layout::{Layout, Pane, Stage},
    router::Router,
};
use crate::link::world_link::NoteFacet;
use crate::views::hooks::closest;
use leptos::{ev, prelude::*};
use page::cluster::Need;
use protocol::Setup;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};

/// The examples of a console and the lines of a cheat sheet. Its value names the cluster that the command needs, if the
/// page has none.
const PUT: &str = "data-put";
const MARKED: &str = "[data-put]";
/// Other blocks of commands, beside a cluster. The card of a step takes the presses on its own.
const BLOCKS: &str = ".commands > pre:not(.task-bar *)";
/// The attribute of the root element with the index of a marked command that was pressed before this code had loaded
/// (`js/start.js`).
const EARLY: &str = "data-early-put";

fn command_in(pressed: &Element) -> Option<String> {
    let code = dom::query(pressed, "code")?.dyn_into::<HtmlElement>().ok()?;
    // An example hides the part that this release does not need. The rendered text of a block has extra line breaks.
    let text = if pressed.has_attribute(PUT) { code.inner_text() } else { code.text_content()? };
    Some(text.trim_end().to_owned())
}

/// Makes the commands below `root` answer a press.
pub fn follow_presses(root: Place) {
    let world = NoteFacet::from_context();
    let layout: Layout = expect_context();
    let router: Router = expect_context();
    let stage: Stage = expect_context();

    let put = move |pressed: &Element| {
        let Some(command) = command_in(pressed) else { return };

        match pressed.get_attribute(PUT).as_deref() {
            Some("etcd") => world.require(Need::Etcd),
            Some("kubernetes") => world.require(Need::Kubernetes),
            // An older release of etcd gets a cluster of its own, so that yours stays as it is.
            Some(other) => {
                if let Ok(release) = other.parse() {
                    world.require(Need::Dedicated(Setup::default(), Some(release)));
                }
            }
            None => {}
        }
        layout.reveal(Pane::Console);
        // Only a visible prompt can take the focus.
        let pressed = pressed.clone();
        request_animation_frame(move || {
            dom::keep_in_sight(&pressed);
            world.draft.set(Some(command));
        });
    };

    dom::listen(root.element(), ev::click, move |event| {
        let is_selecting = window().get_selection().ok().flatten().is_some_and(|marks| !marks.is_collapsed());
        let block = closest(&event, BLOCKS).filter(|_| router.route.read_untracked().has_cluster());
        if let Some(pressed) = closest(&event, MARKED).or(block).filter(|it| !is_selecting || it.tag_name() == "BUTTON")
        {
            put(&pressed);
        }
    });
    // You cannot select the text of a real button, so the lines of a cheat sheet only have its role.
    dom::listen(root.element(), ev::keydown, move |event| {
        if let Some(pressed) = closest(&event, "[data-put][role=button]")
            && matches!(event.key().as_str(), "Enter" | " ")
        {
            event.prevent_default();
            put(&pressed);
        }
    });
    // If the prompt lost the focus, a phone would close its keyboard and move the example away from the finger.
    dom::listen(root.element(), ev::mousedown, |event| {
        if closest(&event, "button[data-put]").is_some() {
            event.prevent_default();
        }
    });

    Effect::new(move || {
        let Some(page) = document().document_element().filter(|_| stage.is_built()) else { return };
        let early = page.get_attribute(EARLY).and_then(|index| index.parse::<usize>().ok());
        if let Some(pressed) = early.and_then(|index| root.all(MARKED).get(index).copied()) {
            _ = page.remove_attribute(EARLY);
            untrack(|| put(&pressed.element()));
        }
    });
}
