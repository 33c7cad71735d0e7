//! The element in which the map or a round is drawn, and what the learner does there.

use super::{map, prompt, round};
use crate::base::inbox::Inbox;
use crate::base::paint::{self, Create, Node, Painter, button, el};
use crate::base::{dom, fetch, route::Route, router::Router};
use crate::link::embed::{self, Event};
use crate::link::world_link::Report;
use crate::views::help;
use leptos::prelude::*;
use lesson::drill::Drills;
use page::drills::Command;
use std::rc::Rc;
use web_sys::{Element, KeyboardEvent, MouseEvent};

/// What the task of a round waits for.
pub enum Action {
    Command(Command),
    Complete,
    /// Shows the previous line again.
    Recall,
    /// From the worker with this cluster module.
    Report(&'static str, Report),
}

pub struct Screen {
    pub root: Element,
    pub router: Router,
    pub actions: Rc<Inbox<Action>>,
    painter: Painter,
}

/// Replaces the content of `host` with rounds of the named drills, or with the map. That also ends the task that has
/// drawn the previous content.
pub async fn show(host: &Element, router: Router, names: &str) -> Option<()> {
    let mut text = fetch::text(&router.asset(FILE)).await;
    host.set_text_content(None);
    let screen = Screen::new(el("div", "").with("tabindex", "-1").add_to(host)?, router);
    while let Err(reason) = screen.run(text, names).await {
        let alert = el("p", "").with("role", "alert").text(&format!("The drills have stopped: {reason}."));
        screen.paint(el("div", "late").kid(alert).kid(button("button", "start", "Try again")));
        while !matches!(screen.actions.next().await.ok()?, Action::Command(Command::Start)) {}
        text = fetch::text(&router.asset(FILE)).await;
    }
    Some(())
}

const FILE: &str = "content/drills.txt";

impl Screen {
    fn new(root: Element, router: Router) -> Self {
        let actions = Inbox::new(&root);
        let (keys, clicks) = (actions.clone(), actions.clone());
        dom::listen(&root, "keydown", move |event: KeyboardEvent| {
            prompt::press(&event).into_iter().for_each(|action| keys.push(action))
        });
        dom::listen(&root, "click", move |event: MouseEvent| {
            paint::pressed(event.target())
                .and_then(|word| click(&word))
                .into_iter()
                .for_each(|action| clicks.push(action));
        });
        // A phone closes its keyboard when the prompt loses the focus.
        dom::listen(&root, "mousedown", |event: MouseEvent| {
            if paint::pressed(event.target()).is_some() {
                event.prevent_default();
            }
        });
        Self { root, router, actions, painter: Painter::default() }
    }

    async fn run(&self, text: Result<String, String>, names: &str) -> Result<(), String> {
        let drills = Drills::from_text(&text?).ok_or("their file could not be read")?;
        if !drills.named(names).is_empty() {
            return round::play(self, &drills, names).await;
        }
        if !names.is_empty() {
            embed::tell(self.router, Event::Missing);
        }
        self.painter.paint(&self.root, map::page(self, &drills, names));
        Ok(())
    }

    /// Whether the drills have the page to themselves, instead of ending a note.
    pub fn is_page(&self) -> bool {
        self.router.route.with_untracked(|route| *route == Route::Drills)
    }

    pub fn paint(&self, content: Node) {
        let title = self.is_page().then(|| el("h1", "visually-hidden").text(lesson::site::DRILLS.title));
        self.painter.paint(&self.root, title.into_iter().chain([content]).collect());
    }

    /// A link to a round of the named drills, or to the map.
    pub fn link(&self, class: &str, names: &str) -> Node {
        let address = format!("{}#{names}", self.router.href(&Route::Drills));
        el("a", class).with("href", address.trim_end_matches('#'))
    }
}

fn click(word: &str) -> Option<Action> {
    dom::focus(prompt::ID);
    Some(Action::Command(match word {
        "run" => Command::Submit(prompt::take()?),
        "complete" => return Some(Action::Complete),
        "recall" => return Some(Action::Recall),
        "reveal" => Command::Reveal,
        "explain" => Command::Explain(prompt::line()?.text),
        "next" => Command::Next,
        "skip-examples" => Command::SkipExamples,
        "start" => Command::Start,
        "repeat" => Command::RepeatMissed,
        other => {
            let line = prompt::line()?;
            match other.strip_prefix(help::FILL) {
                Some(correction) => prompt::fill(correction),
                None => prompt::show(&line.replaced(line.cursor, other.strip_prefix(prompt::INSERT)?)),
            }
            return None;
        }
    }))
}
