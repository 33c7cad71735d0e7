//! Follows a command step by step: on the diagram, among etcd's members, or through the insides of the components that act.

use crate::base::{
    dom,
    flow::FlowLink,
    inside,
    layout::{ClusterView, Layout, Pane, mark_page},
    lazy::{LazyView, wasm_split},
    router::{Parameter, Router},
};
use crate::link::world_link::{Narrator, PlayerFacet};
use crate::views::map::SmallMap;
use crate::views::player::{PlayerBar, PlayerLink, Seat, set_presented};
use leptos::{html, portal::Portal, prelude::*};
use page::follow::{self, Hop, Shot};
use page::player::{Event, Script, Step};
use protocol::{Part, Story, decisions::Target};

/// The id of the timeline's track, which gets the focus after a story.
pub const TRACK: &str = "timeline-track";

/// `map_place` gets the small map while an inside is shown.
#[wasm_split(views, fallible)]
pub(crate) fn lazy_follow(story: Story, map_place: NodeRef<html::Div>) -> LazyView {
    Ok(ViewFn::from(move || view! { <Follow story=story.clone() map_place /> }))
}

#[component]
fn Follow(story: Story, map_place: NodeRef<html::Div>) -> impl IntoView {
    let world = PlayerFacet::from_context();
    let layout: Layout = expect_context();
    mark_page("follows");
    take_stage(world, layout);

    let shots = world.kubernetes.with_untracked(|now| follow::shots(&story, now));
    let stops: Vec<Part> = story.steps.iter().zip(&shots).map(|(step, shot)| follow::stop(step, &shot.scene)).collect();
    // In a cluster with only etcd, the story is about the messages between the members.
    let hops = if untrack(|| world.has_kubernetes()) { follow::hops(&story) } else { Vec::new() };
    let has_insides = !hops.is_empty();

    let player = PlayerLink::new(Signal::stored(script(&story.text, &shots, &stops)));
    let target = open_insides(world, layout, player, &hops);
    player.focus();

    let command = StoredValue::new((story.command, story.text));
    Effect::new(move || {
        let at = player.at.get();
        let Some(shot) = shots.get(at) else { return };

        world.playback.at.set(at);
        world.playback.shot.set(Some(shot.clone()));
        world.spotlight.set(Narrator::Player, Some(shot.spotlight.clone()));
    });
    on_cleanup(move || {
        if world.playback.story.with_untracked(Option::is_none) {
            world.spotlight.set(Narrator::Player, None);
        }
    });

    let close = move || {
        set_presented(world.playback, false);
        world.end_story();
        dom::after(0, || dom::focus(TRACK));
    };
    let trace = move |_| {
        let (id, text) = command.get_value();
        world.end_story();
        layout.reveal(Pane::Console);
        world.follow(id, text);
    };
    let is_inside = move || layout.inside.with(Option::is_some);

    view! {
        <Seat>
            <PlayerBar player on_close=close>
                <Show when=move || has_insides>
                    <button
                        type="button"
                        class="button small"
                        disabled=move || target.read().is_none()
                        on:click=move |_| world.playback.shows_insides.set(!untrack(is_inside))
                    >
                        {move || if is_inside() { "Show the diagram" } else { "Look inside" }}
                    </button>
                </Show>
                <button
                    type="button"
                    class="button small"
                    title="Every message of this command, with its times"
                    hidden=world.playback.is_presented
                    on:click=trace
                >
                    "List all messages"
                </button>
            </PlayerBar>
        </Seat>
        <Path player stops place=map_place />
    }
}

fn script(command: &str, shots: &[Shot], stops: &[Part]) -> Script {
    let step = |(shot, stop): (&Shot, &Part)| Step {
        title: shot.caption.clone(),
        actor: Some(stop.clone()),
        ..Step::default()
    };
    Script::complete(format!("Follow {command}"), shots.iter().zip(stops).map(step).collect())
}

/// Shows the picture that the steps are about. Another view ends them, and so does your next command.
fn take_stage(world: PlayerFacet, layout: Layout) {
    let router: Router = expect_context();
    let figure = untrack(|| router.parameter(Parameter::View)).filter(|_| router.embedded);
    let lacks_members = figure.as_deref().and_then(ClusterView::named).is_some_and(|view| view != ClusterView::Raft);

    // Without Kubernetes, the steps are about the members. The keys are in the same view, and come back afterward.
    if lacks_members || untrack(|| world.has_kubernetes()) {
        layout.show_picture();
    } else if layout.view.get_untracked() != ClusterView::Keys {
        layout.view.set(ClusterView::Raft);
    }
    layout.reveal(Pane::Cluster);

    let view = layout.view.get_untracked();
    let command = untrack(|| world.playback.last_command());
    Effect::new(move || {
        if layout.view.get() != view || world.playback.last_command() > command && command.is_some() {
            world.end_story();
        }
    });
}

/// Opens the inside of each step's component, unless you prefer the diagram. Returns that of the visible step.
fn open_insides(world: PlayerFacet, layout: Layout, player: PlayerLink, hops: &[Option<Hop>]) -> Memo<Option<Target>> {
    let target = |hop: &Hop| Some(Target { focus: Some(hop.focus.clone()), ..inside::target_of(&hop.actor)? });
    let targets: Vec<_> = hops.iter().map(|hop| target(hop.as_ref()?)).collect();
    let current = Memo::new(move |_| targets.get(player.at.get()).cloned().flatten());

    Effect::new(move || layout.inside.set(current.get().filter(|_| world.playback.shows_insides.get())));
    on_cleanup(move || {
        if world.playback.story.with_untracked(Option::is_none) {
            layout.inside.set(None);
        }
    });
    current
}

/// The way of the command so far, beside an inside. A box that is on its way leads to its step.
#[component]
fn Path(player: PlayerLink, stops: Vec<Part>, place: NodeRef<html::Div>) -> impl IntoView {
    let layout: Layout = expect_context();
    let stops = StoredValue::new(stops);

    let path = Memo::new(move |_| stops.read_value().iter().take(player.at.get() + 1).cloned().collect::<Vec<_>>());
    let acting = Memo::new(move |_| path.read().last().cloned());
    let go_to = move |pressed: Target| {
        let is_it = |stop: &Part| inside::target_of(stop).is_some_and(|target| target.component == pressed.component);
        let index = stops.read_value().iter().position(is_it);
        index.into_iter().for_each(|index| player.send(Event::Go(index)));
    };

    let is_shown = Memo::new(move |_| layout.inside.with(Option::is_some));
    move || {
        let place = place.get().filter(|_| is_shown.get())?;
        Some(view! { <Portal mount=web_sys::Element::from(place)><SmallMap acting path on_open=go_to /></Portal> })
    }
}
