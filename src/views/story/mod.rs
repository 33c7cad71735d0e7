//! Follows a command step by step, on the diagram or among etcd's members.

use crate::base::shown::{Closeup, Panel, ShownEvent};
use crate::base::{
    component::Family,
    dom,
    layout::{Layout, Pane, mark_page},
    lazy::{LazyView, wasm_split},
    paint::use_painter,
};
use crate::link::world_link::{Narrator, PlayerFacet};
use crate::views::player::{PlayerBar, PlayerLink, Seat, set_presented};
use leptos::{html, prelude::*};
use picture::follow::{self, Lookup};
use protocol::Story;
use protocol::decisions::{ApiRequest, Target};
use std::sync::Arc;

/// The id of the timeline's track, which gets the focus after a story whose button is gone.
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

    let mut now = world.kubernetes.get_untracked();
    now.take_objects(world.inside.objects.get_untracked());
    let shots = page::follow::shots(&story, &now);

    // Without Kubernetes, the picture of the members already shows what happens inside them.
    let has_insides = world.has_api_server();
    let (lookup, request) = (look_up_writes(world, story.clone()), look_up_request(world, story.clone()));
    let told = story.clone();
    let player = PlayerLink::new(Memo::new(move |_| follow::script(&told, &lookup.read(), request.read().as_ref())));
    let target = follow_insides(world, player, follow::insides(&story));
    player.take_focus();
    // On a phone's front page, you have scrolled down to the console.
    if untrack(|| layout.is_front() || layout.is_etcd()) {
        request_animation_frame(|| {
            document().query_selector(".pane-cluster").ok().flatten().iter().for_each(dom::keep_in_sight)
        });
    }

    let command = story.command;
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
        player.return_focus(&[&format!("#{TRACK}")]);
        set_presented(world.playback, false);
        world.end_story();
    };
    let trace = move |_| world.follow(command);
    let look_inside = move |_| {
        if let Some(target) = target.get_untracked() {
            world.shown.open(Closeup::Inside(target));
        }
    };

    view! {
        <Seat panel=Panel::Follow>
            <PlayerBar
                player
                on_close=close
                exits=vec!["Done"]
                on_exit=Callback::new(move |_| close())
                evidence=move || view! { <Evidence player lookup request /> }
            >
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

/// What the visible step has written.
#[component]
fn Evidence(player: PlayerLink, lookup: RwSignal<Lookup>, request: Memo<Option<ApiRequest>>) -> impl IntoView {
    let host = NodeRef::<html::Div>::new();
    use_painter(host, move || {
        Some(follow::draw(lookup.read().written(player.at.get()), request.read().as_ref()).into_iter().collect())
    });
    let color = move || Some(Family::of(player.script.read().steps.get(player.at.get())?.actor.as_ref()?).class());

    view! { <div class=color node_ref=host></div> }
}

/// Reads the revisions of all steps at once, before etcd compacts them.
fn look_up_writes(world: PlayerFacet, story: Arc<Story>) -> RwSignal<Lookup> {
    let inside = world.inside;
    let lookup = RwSignal::new(Lookup::new(&story));

    let asked = story.clone();
    Effect::new(move || inside.lookup.set(lookup.read().query(&asked)));
    on_cleanup(move || _ = inside.lookup.try_set(None));

    let take = move || {
        if let Some(view) = inside.looked_up.read_untracked().open() {
            lookup.write().take(&story, &view);
        }
    };
    Effect::watch(move || inside.looked_up.track(), move |(), _, _| take(), false);
    lookup
}

/// The API server's record of a request that has written nothing.
fn look_up_request(world: PlayerFacet, story: Arc<Story>) -> Memo<Option<ApiRequest>> {
    let target = follow::gatekeeper(&story);
    if let Some(target) = target.clone() {
        world.watch_inside(target);
    }

    Memo::new(move |_| {
        let target = target.as_ref()?;
        let reports = world.inside.decisions.read().as_ref()?.open()?;
        follow::request_in(reports.into_iter().find(|report| report.target == *target)?, &story)
    })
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
fn follow_insides(world: PlayerFacet, player: PlayerLink, targets: Vec<Option<Target>>) -> Memo<Option<Target>> {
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
