//! Shows a line word by word: at the end of the log, or in the block of a page whose button is pressed.

use super::{ask, on_page, tips};
use crate::base::{
    dom,
    paint::{Create, Node, button, el},
};
use crate::link::world_link::{ConsoleFacet, Phase};
use crate::views::console::{Output, PROMPT, type_on};
use crate::views::help;
use leptos::prelude::*;
use protocol::help::{Request, Word};
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlTextAreaElement};

/// The action of the button that closes the console's explanation.
pub const CLOSE: &str = "close-explanation";

/// The open explanations; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Explanations {
    world: ConsoleFacet,
    output: Output,
    last_id: StoredValue<u64>,
    pending: StoredValue<Vec<Pending>, LocalStorage>,
}

/// A line whose words have not arrived.
#[derive(Clone)]
struct Pending {
    id: u64,
    line: String,
    host: Element,
}

impl Explanations {
    pub fn new(world: ConsoleFacet, output: Output) -> Self {
        let explanations =
            Self { world, output, last_id: StoredValue::new(0), pending: StoredValue::new_local(Vec::new()) };

        Effect::new(move |_| {
            // A new world knows nothing of earlier requests.
            world.phase.track();
            explanations.pending.get_value().iter().for_each(|pending| explanations.request(pending));
            // A button can be pressed before this code has loaded.
            explanations.follow_buttons();
        });
        explanations
    }

    /// Opens and closes the explanations in blocks, according to their buttons.
    pub fn follow_buttons(self) {
        for button in on_page(".explain-button") {
            let Some(block) = button.parent_element() else { continue };
            let is_wanted = button.get_attribute("aria-expanded").as_deref() == Some("true");

            match dom::query(&block, ".gloss-card") {
                Some(open) if !is_wanted => open.remove(),
                None if is_wanted => drop(self.explain_block(&block)),
                _ => {}
            }
        }
    }

    fn explain_block(self, block: &Element) -> Option<()> {
        let commands = dom::query(block, "pre")?;
        let host = card().with("aria-live", "polite").build()?;
        commands.insert_adjacent_element("afterend", &host).ok()?;

        self.explain(commands.text_content()?, host);
        Some(())
    }

    /// Explains the line at the prompt, or else the last command.
    pub fn explain_prompt(self) {
        self.close();

        let terminal = self.world.terminals.active.get_untracked();
        let prompt = on_page(&format!("#{PROMPT}")).pop().and_then(|it| it.dyn_into::<HtmlTextAreaElement>().ok());
        let Some((log, prompt)) = self.output.of(terminal).zip(prompt) else { return };

        let controls = el("p", "gloss-controls").kid(tips::switch()).kid(button("gloss-close", CLOSE, "Close"));
        let Some(card) = card().kid(el("div", "")).kid(controls).build() else { return };
        let Some(host) = card.first_element_child() else { return };
        log.after_output(Box::new(move |root| drop(root.append_child(&card))));

        match page::help::line_to_explain(prompt.value(), self.world.past_lines(terminal)) {
            Some(line) => self.explain(line, host),
            None => say(&host, "Type a command, and select Explain to see what each word does. Nothing runs."),
        }
        log.to_end();
    }

    /// Closes the console's explanation.
    pub fn close(self) {
        on_page(".console-log .gloss-card").iter().for_each(Element::remove);
        type_on();
    }

    fn explain(self, line: String, host: Element) {
        let id = self.last_id.get_value() + 1;
        self.last_id.set_value(id);

        let pending = Pending { id, line, host };
        self.request(&pending);
        self.pending.update_value(|all| all.push(pending));
    }

    fn request(self, Pending { id, line, host }: &Pending) {
        match self.world.phase.get_untracked() {
            Phase::Ready => {
                say(host, "Looking up the words…");
                ask(self.world, &Request::Words { id: *id, line: line.clone() });
            }
            Phase::Failed { .. } => say(host, "The explanation needs the cluster, which has stopped. Start it again."),
            _ => say(host, "The explanation appears when the cluster has started."),
        }
    }

    pub fn show(self, id: u64, words: &[Word]) {
        let answered = self.pending.try_update_value(|all| all.extract_if(.., |pending| pending.id == id).next());
        let Some(Pending { host, .. }) = answered.flatten() else { return };
        if words.is_empty() {
            return say(&host, "This text has no command.");
        }

        host.set_text_content(None);
        let first_word = help::words(words).add_to(&host).and_then(|list| dom::query(&list, "dl > div"));
        // If not all of it fits, its beginning matters most.
        dom::keep_in_sight(&host);
        first_word.iter().for_each(dom::keep_in_sight);
    }
}

fn card() -> Node {
    el("div", "gloss-card").with("role", "group").with("aria-label", "Word by word")
}

fn say(host: &Element, text: &str) {
    dom::text_if_changed(host, text);
}
