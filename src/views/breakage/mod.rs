//! What the four buttons of the front page do, and the card that tells it.

mod director;
mod plan;
mod stories;
mod why;

use crate::base::{
    dom,
    layout::{Breakage, Layout},
    paint::{self, Node, Painter, button, el},
    reactive::{Effect, Memo, RwSignal, live_text, live_view, on},
};
use crate::link::{
    session::TOUR,
    world_link::{BreakageFacet, Phase},
};
use crate::views::timeline;
use calendar::micros::SECOND;
use director::{Director, Halt};
use leptos::prelude::*;
use plan::{Obstacle, Repair};
use protocol::decisions::{Component, Target};
use protocol::timeline::{Timeline, TimelineRequest};
use protocol::{Program, Subject};
use std::sync::{Arc, Weak};
use web_sys::MouseEvent;

/// A step of a story.
#[derive(Clone, PartialEq)]
struct Caption {
    /// Its world time, and the time since the story began.
    at: u64,
    after: u64,
    title: String,
    text: String,
}

/// What stands below the captions.
#[derive(Clone, PartialEq)]
enum Ending {
    /// What the story waits for before its first caption.
    Busy(&'static str),
    /// With what "Why?" asks about.
    Told(Subject),
    Refused(Obstacle),
}

/// The state of the card; a handle that can be copied.
#[derive(Clone, Copy)]
struct Card {
    report: Memo<Timeline>,
    captions: RwSignal<Vec<Caption>>,
    ending: RwSignal<Ending>,
    /// What the last story has left broken.
    repair: RwSignal<Option<Repair>>,
    /// The commands that stories have given.
    typed: RwSignal<Vec<String>>,
    /// Whether the card is about the current world, and so ends with it.
    has_world: RwSignal<bool>,
    /// Keeps the running story alive.
    running: RwSignal<Arc<()>>,
}

impl Card {
    /// Cancels the running story and repairs what it has broken. Then tells another one, or closes.
    fn start(self, world: BreakageFacet, layout: Layout, breakage: Option<Breakage>) {
        self.running.set(Arc::default());
        self.captions.update(Vec::clear);
        world.highlighted.set(Vec::new());
        let director = Director::new(world, self, self.running.with_untracked(Arc::downgrade));
        wasm_bindgen_futures::spawn_local(async move {
            let ending = match perform(&director, breakage).await {
                Ok(Some(subject)) => Ending::Told(subject),
                Ok(None) => return close(layout),
                Err(Halt::Cancelled) => return,
                Err(Halt::Refused(obstacle)) => Ending::Refused(obstacle),
                Err(Halt::Strayed(text)) => {
                    director.say(director.now(), "This cluster takes another turn", text, Vec::new());
                    Ending::Told(Subject::default())
                }
            };
            release(world);
            self.ending.set(ending);
        });
    }
}

async fn perform(director: &Director, breakage: Option<Breakage>) -> Result<Option<Subject>, Halt> {
    director.wake().await?;
    director.repair().await?;
    let Some(breakage) = breakage else { return Ok(None) };
    let plan = director.plan(breakage).await?;
    // Traffic ends by itself after a while. The timeline gets a little of it from before the fault.
    director.world.send_visitors(true);
    director.skip(SECOND).await?;
    director.tell(plan).await.map(Some)
}

/// The component whose inside shows the decision that a story is about.
fn main_actor(breakage: Breakage) -> Target {
    let program = match breakage {
        Breakage::KillPod | Breakage::BadImage | Breakage::PullPlug => Program::ControllerManager,
        Breakage::StopEtcd => Program::ApiServer,
    };
    Target::new(Component::Program(program))
}

/// Ends what a story has asked of the world.
fn release(world: BreakageFacet) {
    world.timeline(TimelineRequest::Survey(false));
    world.timeline(TimelineRequest::Linger(0));
}

fn close(layout: Layout) {
    let focused = dom::document().and_then(|page| page.active_element());
    if focused.is_some_and(|focused| matches!(focused.closest(".captions"), Ok(Some(_)))) {
        dom::focus_first("[data-break][aria-current='true']");
    }
    layout.pressed.set(None);
}

#[component]
pub fn Captions() -> impl IntoView {
    let world = BreakageFacet::from_context();
    let layout: Layout = expect_context();
    let card = Card {
        report: timeline::report(world.history),
        captions: RwSignal::default(),
        ending: RwSignal::new(Ending::Busy("")),
        repair: RwSignal::default(),
        typed: world.history.told,
        has_world: RwSignal::default(),
        running: RwSignal::default(),
    };
    let (host, asked) = (NodeRef::<leptos::html::Section>::new(), RwSignal::new(None));
    Effect::new(move |_| {
        if let Some(breakage) = layout.pressed.get() {
            card.start(world, layout, Some(breakage));
        }
    });
    Effect::new(move |_| {
        if world.phase.get() != Phase::Ready && card.has_world.get_untracked() {
            layout.pressed.set(None);
        }
    });
    on_cleanup(move || {
        if !untrack(|| layout.is_front()) && world.phase.get_untracked() == Phase::Ready {
            Director::new(world, card, Weak::new()).leave();
        }
        card.running.set(Arc::default());
        world.highlighted.set(Vec::new());
        release(world);
    });
    let painter = Painter::default();
    Effect::new(move |_| {
        if let Some(host) = host.get() {
            painter.paint(&host, draw(card, world.history.looked_at.get()));
        }
    });
    let press = move |event: MouseEvent| match (paint::pressed(event.target()).as_deref(), card.ending.get_untracked())
    {
        (Some("story-why"), Ending::Told(subject)) => asked.set(Some(subject)),
        (Some("story-back"), _) => card.start(world, layout, None),
        (Some("story-close"), _) => close(layout),
        (Some("story-inside"), _) => layout.inside.set(layout.pressed.get_untracked().map(main_actor)),
        (Some("story-repair"), Ending::Refused(obstacle)) => {
            card.repair.set(obstacle.repair);
            layout.pressed.update(|_| {});
        }
        (Some("story-elsewhere"), _) => {
            card.has_world.set(false);
            card.repair.set(None);
            world.start_fresh(TOUR);
            layout.pressed.update(|_| {});
        }
        (Some(does), _) => world.look_at(does.strip_prefix("caption ").and_then(|at| at.parse().ok())),
        (None, _) => {}
    };
    let spoken = Memo::new(move |_| match (card.ending.get(), card.captions.get().pop()) {
        (Ending::Refused(obstacle), _) => obstacle.reason,
        (_, Some(last)) => format!("{}. {}", last.title, last.text),
        (_, None) => String::new(),
    });
    view! {
        <section class="captions" aria-label="What happens" tabindex="-1" node_ref=host on:click=on(press)></section>
        <p class="visually-hidden" aria-live="polite">{live_text(move || spoken.get())}</p>
        {live_view(move || asked.get().map(|subject| view! { <why::Answer subject asked /> }))}
    }
}

fn draw(card: Card, looked_at: Option<u64>) -> Vec<Node> {
    let (captions, actions) = (card.captions.get(), el("div", "captions-actions"));
    match card.ending.get() {
        Ending::Busy(words) if captions.is_empty() => {
            vec![el("p", "captions-busy").kid(el("span", "spinner")).kid(el("span", "").text(words))]
        }
        Ending::Busy(_) => vec![steps(&captions, looked_at), el("div", "captions-progress").key(captions.len() as u64)],
        Ending::Told(_) => {
            let (does, text) =
                card.repair.get().map_or(("story-close", "Done"), |repair| ("story-back", repair.label()));
            let actions = actions.kid(button("button small primary", "story-why", "Why?")).kid(button(
                "button small",
                does,
                text,
            ));
            vec![steps(&captions, looked_at), actions.kid(button("button small", "story-inside", "Look inside"))]
        }
        Ending::Refused(Obstacle { reason, repair, .. }) => {
            let promise = " If you use a new cluster, your work in this one is kept.";
            let class = if repair.is_some() { "button small" } else { "button small primary" };
            let actions = actions
                .kids_after(repair.map(|repair| button("button small primary", "story-repair", repair.label())))
                .kid(button(class, "story-elsewhere", "Use a new cluster"))
                .kid(button("button small", "story-close", "Cancel"));
            vec![el("strong", "").text("Not in this cluster"), el("p", "").text(&(reason + promise)), actions]
        }
    }
}

/// The titles so far, with the text of the one that the diagram shows. Each title leads to its moment.
fn steps(captions: &[Caption], looked_at: Option<u64>) -> Node {
    let open = captions.iter().rposition(|caption| looked_at.is_none_or(|at| caption.at <= at)).unwrap_or(0);
    let step = |(index, caption): (usize, &Caption)| {
        let time = match caption.after / SECOND {
            _ if index == 0 => String::new(),
            0 if caption.after <= SECOND / 4 => "at once".to_owned(),
            0 => "within 1 s".to_owned(),
            seconds @ 1..60 => format!("after {seconds} s"),
            seconds => format!("after {}:{:02}", seconds / 60, seconds % 60),
        };
        let does = if index + 1 == captions.len() { "caption now".into() } else { format!("caption {}", caption.at) };
        let title = button("", &does, "").with("aria-expanded", if index == open { "true" } else { "false" });
        el("li", if index == open { "is-open" } else { "" })
            .kid(title.kid(el("span", "grow").text(&caption.title)).kid(el("span", "time").text(&time)))
            .kids_after((index == open).then(|| el("p", "").text(&caption.text)))
    };
    el("ol", "").kids(captions.iter().enumerate().map(step).collect())
}
