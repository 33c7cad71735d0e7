//! Follows a command step by step, on the diagram or among etcd's members.

use crate::base::button::Button;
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
use leptos_use_interval_fn::use_interval_fn;
use picture::follow::{self, Written};
use protocol::decisions::{ApiRequest, Target};
use protocol::{Story, ToWorld};
use std::sync::Arc;

/// The id of the timeline's track, which gets the focus after a story whose button is gone.
pub const TRACK: &str = "timeline-track";
/// How often a story that has not ended is requested again, in milliseconds.
const CONTINUE_INTERVAL: u64 = 600;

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

    let mut now = world.kubernetes.get_untracked();
    now.take_objects(world.inside.objects.get_untracked());
    let (command, request) = (story.command, look_up_request(world, story.clone()));
    let story = use_continued(world, story);
    let shots = Memo::new(move |_| page::follow::shots(&story.read(), &now));

    // Without Kubernetes, the picture of the members already shows what happens inside them.
    let has_insides = world.has_api_server();
    let is_playing = Memo::new(move |_| world.clock.read().playing);
    let player = PlayerLink::new(Memo::new(move |_| {
        let mut script = follow::script(&story.read(), request.read().as_ref());
        if !is_playing.get() {
            script.waiting_words = "The clock is paused. Let it run to see what follows.".into();
        }
        script
    }));
    let target = follow_insides(world, player, story);
    player.take_focus();
    // On a phone's front page, you have scrolled down to the console.
    if untrack(|| layout.is_front() || layout.is_etcd()) {
        request_animation_frame(|| {
            document().query_selector(".pane-cluster").ok().flatten().iter().for_each(dom::keep_in_sight)
        });
    }

    Effect::new(move || {
        let at = player.at.get();
        let Some(shot) = shots.read().get(at).cloned() else { return };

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
    let cannot_look = Signal::derive(move || match *target.read() {
        None => Some("This step has no inside."),
        Some(_) => world.shown.inside.read().is_some().then_some("The inside is already open."),
    });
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
                evidence=move || view! { <Evidence player story request /> }
            >
                <Show when=move || has_insides>
                    <Button classes="button small" refused=cannot_look on_press=look_inside>"Look inside"</Button>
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
fn Evidence(player: PlayerLink, story: RwSignal<Arc<Story>>, request: Memo<Option<ApiRequest>>) -> impl IntoView {
    let host = NodeRef::<html::Div>::new();
    let shown = PlayerFacet::from_context().shown;
    let painted = use_painter(host, move || {
        Some(follow::draw(Written::of(&story.read(), player.at.get()), request.read().as_ref()).into_iter().collect())
    });
    let color = move || Some(Family::of(player.script.read().steps.get(player.at.get())?.actor.as_ref()?).class());

    let show_value = move |event: web_sys::MouseEvent| {
        if let Some(version) = painted.pressed(&event) {
            shown.open(Closeup::Decoded(version));
        }
    };

    view! { <div class=color node_ref=host on:click=show_value></div> }
}

/// The story, which grows until it has ended.
fn use_continued(world: PlayerFacet, first: Arc<Story>) -> RwSignal<Arc<Story>> {
    let (command, continued) = (first.command, world.inside.continued);
    let story = RwSignal::new(first);

    let is_asked = StoredValue::new(false);
    let ask = move || {
        if !story.read_untracked().is_final && !is_asked.get_value() {
            is_asked.set_value(true);
            world.send(&ToWorld::Continue(command));
        }
    };
    use_interval_fn(ask, CONTINUE_INTERVAL);

    let take = move || {
        is_asked.set_value(false);
        let known = story.get_untracked();
        // Once its details are gone, a story ends with what it has.
        let next = continued.read_untracked().open().flatten().unwrap_or_else(|| Story {
            awaits: None,
            is_final: true,
            ..(*known).clone()
        });
        if next.command == command && next != *known {
            story.set(Arc::new(next));
        }
    };
    Effect::watch(move || continued.track(), move |(), _, _| take(), false);
    story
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

/// The inside of the visible step's component. Once you look inside, the next step opens its own.
fn follow_insides(world: PlayerFacet, player: PlayerLink, story: RwSignal<Arc<Story>>) -> Memo<Option<Target>> {
    let current = Memo::new(move |_| follow::insides(&story.read()).get(player.at.get()).cloned().flatten());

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
