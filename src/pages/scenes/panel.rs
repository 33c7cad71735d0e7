//! The panel for what you select in a scene, whose cluster the page's own panels know nothing of.

use super::link::SceneLink;
use crate::base::component::{Family, title};
use crate::base::shown::{Panel, Selection, ShownEvent, ShownLink};
use crate::base::{flow::FlowLink, paint::use_painter};
use crate::link::world_link::PanelFacet;
use crate::views::about::About;
use crate::views::panel_frame::{BriefPanel, InPanel, PanelFrame};
use leptos::{either::EitherOf3, html, prelude::*};
use lesson::scene::Act;
use page::scene::{Event, Phase};
use picture::raft::{self, members::Clusters};
use picture::store::{Press, briefs, history};
use picture::{panel::faults, scene::Status};
use protocol::Part;
use web_sys::MouseEvent;

/// The page's selection, as far as it is in one scene.
#[derive(Clone, Copy)]
pub struct SceneSelection {
    shown: &'static ShownLink,
    spot: Option<usize>,
    /// With its side.
    pub current: Memo<Option<(usize, Selection)>>,
}

impl SceneSelection {
    /// It ends with the scene's turn, after which no cluster could answer the panel.
    pub fn new(spot: Option<usize>, has_turn: Memo<bool>) -> Self {
        let shown = PanelFacet::from_context().shown;
        let current = Memo::new(move |_| match shown.panel.get()? {
            Panel::Selection(Selection::InScene { spot: at, side, selection }) if Some(at) == spot => {
                Some((side, *selection))
            }
            _ => None,
        });
        Effect::new(move || {
            if !has_turn.get() && current.with_untracked(Option::is_some) {
                shown.send(ShownEvent::Deselected);
            }
        });
        Self { shown, spot, current }
    }

    pub fn click(self, side: usize, selection: Selection) {
        if let Some(spot) = self.spot {
            self.shown.send(ShownEvent::Clicked(Selection::InScene { spot, side, selection: Box::new(selection) }));
        }
    }
}

#[component]
pub fn ScenePanel(link: SceneLink, selection: SceneSelection) -> impl IntoView {
    let content = move || match selection.current.get()? {
        (side, Selection::Part(part)) => Some(EitherOf3::A(view! { <PartPanel link side part /> })),
        (side, Selection::Key(key)) => Some(EitherOf3::B(view! { <KeyPanel link side key /> })),
        (side, selection) => Some(EitherOf3::C(view! { <OtherPanel link side selection /> })),
    };

    view! { <Show when=move || selection.current.read().is_some()><InPanel>{content}</InPanel></Show> }
}

#[component]
fn PartPanel(link: SceneLink, side: usize, part: Part) -> impl IntoView {
    let (title, family) = (title(&part), Family::of(&part));
    let has_kubernetes = link.peek(|stage| stage.scene.has_kubernetes());
    let part = StoredValue::new(part);
    let status = link.select(move |stage| Status::of(stage, side, &part.read_value()));

    // One button takes both labels, and so keeps the focus.
    let label = move || match status.get() {
        Status { fault: Some(fault), .. } => Some(faults::label(fault, &part.read_value())),
        Status { command, .. } => command.map(|_| "Describe it in the console".to_owned()),
    };
    let press = move |_| {
        let Status { fault, command, .. } = status.get_untracked();
        let switch = fault.map(|fault| Act::Press { component: part.read_value().to_string(), fault });
        if let Some(act) = switch.or(command.map(Act::Run)) {
            link.send(Event::Act(act));
        }
    };
    let buttons = move || {
        view! {
            <Show when=move || label().is_some()>
                <button type="button" class="button" on:click=press>{label}</button>
            </Show>
        }
    };

    view! {
        <PanelFrame title state=Signal::derive(move || status.get().state) family buttons>
            <About part=part.get_value() has_kubernetes />
            <p class="panel-now" hidden=move || status.read().now.is_empty()>{move || status.get().now}</p>
        </PanelFrame>
    }
}

#[component]
fn OtherPanel(link: SceneLink, side: usize, selection: Selection) -> impl IntoView {
    let family = if matches!(selection, Selection::Entry(_)) { Family::Etcd } else { Family::Node };
    let brief = link.select(move |stage| {
        let run = &stage.runs[side];
        let known = match &selection {
            Selection::Brief(brief) => Some((**brief).clone()),
            Selection::Entry(entry) => raft::briefs::of(entry, &Clusters::of(&run.cluster.members, &run.raft)),
            _ => None,
        };
        known.or_else(|| briefs::of(&selection, run.keys.as_ref()?, run.now))
    });
    let buttons = move || {
        let command = brief.get_untracked()?.command?;
        let run = move |_| link.send(Event::Act(Act::Run(command.clone())));
        Some(view! { <button type="button" class="button" on:click=run>"Show more in the console"</button> })
    };

    view! { <BriefPanel brief family buttons /> }
}

#[component]
fn KeyPanel(link: SceneLink, side: usize, key: Vec<u8>) -> impl IntoView {
    let title = String::from_utf8_lossy(&key).into_owned();
    let key = StoredValue::new(key);

    // Undo brings another cluster, which has to be asked again.
    let is_ready = link.select(move |stage| stage.runs[side].phase == Phase::Ready);
    Effect::new(move || {
        if is_ready.get() {
            link.browse(side, Press::Key(key.get_value()));
        }
    });

    let keys = link.select(move |stage| stage.runs[side].keys.clone());
    let host = NodeRef::<html::Div>::new();
    let painted = use_painter(host, move || {
        let keys = keys.get()?;
        (keys.history.as_ref()?.key == key.get_value()).then(|| history::draw(&keys))
    });
    let click = move |event: MouseEvent| {
        if let Some(press) = painted.pressed(&event) {
            link.browse(side, press);
        }
    };

    view! {
        <PanelFrame title family=Family::Etcd>
            <p class="panel-lead">{history::ABOUT_KEY}</p>
            <div class="store-history" node_ref=host on:click=click></div>
        </PanelFrame>
    }
}
