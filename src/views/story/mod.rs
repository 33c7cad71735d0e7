//! Follows a command step by step, on the diagram or among etcd's members.

use crate::base::shown::{Closeup, Panel, ShownEvent};
use crate::base::{
    dom, inside,
    layout::{Layout, Pane, mark_page},
    lazy::{LazyView, wasm_split},
};
use crate::link::world_link::{Narrator, PlayerFacet};
use crate::views::player::{PlayerBar, PlayerLink, Seat, set_presented};
use leptos::prelude::*;
use page::follow::{self, Hop, Shot};
use page::player::{Script, Step};
use protocol::{Part, Story, decisions::Target};
use std::sync::Arc;

/// The id of the timeline's track, which gets the focus after a story.
pub const TRACK: &str = "timeline-track";

#[wasm_split(views, fallible)]
pub(crate) fn lazy_follow(story: Arc<Story>) -> LazyView {
    Ok(ViewFn::from(move || view! { <Follow story=story.clone() /> }))
}

#[component]
fn Follow(story: Arc<Story>) -> impl IntoView {
    let world = PlayerFacet::from_context();
    let layout: Layout = expect_context();
    mark_page("follows");
    layout.reveal(Pane::Cluster);
    end_at_next_command(world);

    let shots = world.kubernetes.with_untracked(|now| follow::shots(&story, now));
    let stops: Vec<Part> = story.steps.iter().zip(&shots).map(|(step, shot)| follow::stop(step, &shot.scene)).collect();
    // In a cluster with only etcd, the story is about the messages between the members.
    let hops = if untrack(|| world.has_kubernetes()) { follow::hops(&story) } else { Vec::new() };
    let has_insides = !hops.is_empty();

    let player = PlayerLink::new(Signal::stored(script(&story.text, &shots, &stops)));
    let target = follow_insides(world, player, &hops);
    player.focus();

    let command = StoredValue::new((story.command, story.text.clone()));
    Effect::new(move || {
        let at = player.at.get();
        let Some(shot) = shots.get(at) else { return };

        world.playback.at.set(at);
        world.playback.shot.set(Some(shot.clone()));
        world.shown.narrate(Narrator::Player, Some(shot.spotlight.clone()));
    });
    on_cleanup(move || {
        if world.shown.followed.with_untracked(Option::is_none) {
            world.playback.shot.set(None);
        }
    });

    let close = move || {
        set_presented(world.playback, false);
        world.end_story();
        dom::after(0, || dom::focus(TRACK));
    };
    let trace = move |_| {
        let (id, text) = command.get_value();
        world.follow(id, text);
    };
    let look_inside = move |_| {
        if let Some(target) = target.get_untracked() {
            world.shown.open(Closeup::Inside(target));
        }
    };

    view! {
        <Seat panel=Panel::Follow>
            <PlayerBar player on_close=close>
                <Show when=move || has_insides>
                    <button
                        type="button"
                        class="button small"
                        disabled=move || target.read().is_none() || world.shown.inside.read().is_some()
                        on:click=look_inside
                    >
                        "Look inside"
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

fn end_at_next_command(world: PlayerFacet) {
    let command = untrack(|| world.playback.last_command());
    Effect::new(move || {
        if world.playback.last_command() > command && command.is_some() {
            world.end_story();
        }
    });
}

/// The inside of the visible step's component. Once you look inside, the next step opens its own.
fn follow_insides(world: PlayerFacet, player: PlayerLink, hops: &[Option<Hop>]) -> Memo<Option<Target>> {
    let target = |hop: &Hop| Some(Target { focus: Some(hop.focus.clone()), ..inside::target_of(&hop.actor)? });
    let targets: Vec<_> = hops.iter().map(|hop| target(hop.as_ref()?)).collect();
    let current = Memo::new(move |_| targets.get(player.at.get()).cloned().flatten());

    let step = move || {
        let next = world.shown.inside.get_untracked().and(current.get_untracked());
        world.shown.send(ShownEvent::Stepped);
        if let Some(next) = next {
            world.shown.open(Closeup::Inside(next));
        }
    };
    Effect::watch(move || player.at.get(), move |_, _, _| step(), false);
    current
}
