//! Reads how you look at the cluster for a link, and restores it from one.

use super::{PlayerLink, Players};
use crate::base::shown::ShownEvent;
use crate::base::{
    dom,
    flow::FlowLink,
    layout::{Arrangement, Layout, Pane, Purpose},
    route::Route,
    router::{HistoryEntry, Router},
};
use crate::link::world_link::{Phase, PlayerFacet};
use crate::views::hooks::in_next_frame;
use leptos::{ev, prelude::*};
use page::player::Event;
use page::viewpoint::{Followed, Playing, Viewpoint};
use protocol::ClockControl;

/// The player whose step is in a link. An inside can be open over a story.
fn linked_player(players: Players, playing: Option<Playing>) -> Option<PlayerLink> {
    if matches!(playing, Some(Playing::Story(_))) { players.bottom() } else { players.top() }
}

/// A reactive function for the present viewpoint.
pub fn reader() -> impl Fn() -> Viewpoint + Copy + Send + Sync + use<> {
    let world = PlayerFacet::from_context();
    let layout: Layout = expect_context();
    let players = Players::from_context();
    let is_paused = Memo::new(move |_| !world.clock.get().playing);

    move || {
        let followed =
            world.shown.followed.with(|story| story.as_ref().map(|story| Playing::Command(Followed::of(story))));
        let playing = followed.or(layout.shown.story.get().map(Playing::Story));
        let inside = crate::base::inside::open(layout.shown);

        let view = match playing {
            Some(Playing::Command(_)) => None,
            _ if layout.shown.view.get() == layout.usual_view() => None,
            _ => Some(layout.shown.view.get().name()),
        };
        let purpose = Some(layout.purpose.get())
            .filter(|purpose| matches!(purpose, Purpose::Practice | Purpose::Teach) && layout.has_panes());

        let viewpoint = Viewpoint {
            layout: purpose.map(|purpose| purpose.name().to_owned()),
            view: view.map(str::to_owned),
            inside,
            playing,
            step: linked_player(players, playing).and_then(|player| player.at.try_get()).unwrap_or(0),
            // A story runs the clock itself.
            is_paused: is_paused.get() && !matches!(playing, Some(Playing::Story(_))),
            is_presented: world.playback.is_presented.get(),
        };
        if world.playback.is_kept.get() { viewpoint.without_story() } else { viewpoint }
    }
}

/// Restores the viewpoint of the page's address, and then keeps the address up to date.
pub(super) fn follow_address() {
    let world = PlayerFacet::from_context();
    let router: Router = expect_context();
    let layout: Layout = expect_context();

    let first = Viewpoint::is_in(&router.query()).then(|| Viewpoint::parse(&router.query()));
    let is_restored = RwSignal::new(first.is_none());
    let linked = RwSignal::new(first);
    Effect::new(move || {
        if let Some(linked) = linked.get() {
            restore(linked, is_restored);
        }
    });
    // A frame's address belongs to the page around it.
    if router.embedded {
        return;
    }

    let read = reader();
    dom::listen(window(), ev::popstate, move |_| {
        let returned_to = Viewpoint::parse(&router.query());
        if !matches!(returned_to.playing, Some(Playing::Story(_))) {
            return;
        }

        // The page that you have left first closes its own story.
        linked.set(None);
        is_restored.set(false);
        request_animation_frame(move || {
            // Back also closes an inside over a story that goes on.
            let goes_on = returned_to.playing == layout.shown.story.get_untracked().map(Playing::Story);
            is_restored.set(goes_on);
            linked.set(Some(returned_to).filter(|_| !goes_on));
        });
    });

    let addressed = Memo::new(move |_| {
        let viewpoint = read();
        let has_only_cluster = layout.is(Arrangement::Teach) || router.route.get() == Route::Cluster;

        // The address of a text stays plain while you only read it.
        match has_only_cluster || viewpoint.is_presented || viewpoint.playing.is_some() {
            true => viewpoint,
            false => Viewpoint { inside: viewpoint.inside, ..Viewpoint::default() },
        }
    });
    Effect::new(move || {
        if !is_restored.get() || world.phase.get() != Phase::Ready {
            return;
        }
        addressed.with(|_| ());

        // An inside that opens first adds an entry to the browser's history.
        in_next_frame(move || {
            let query = addressed.read_untracked().replace_in(&router.query());
            if query != router.query() {
                router.set_query(&query, HistoryEntry::Current);
            }
        });
    });
}

/// Takes up a viewpoint once the cluster is ready, and goes to its step once the player has any.
fn restore(linked: Viewpoint, is_restored: RwSignal<bool>) {
    let world = PlayerFacet::from_context();
    let layout: Layout = expect_context();
    let players = Players::from_context();
    let (playing, step) = (linked.playing, linked.step);

    let router: Router = expect_context();
    let page = router.route.get_untracked();

    let has_begun = RwSignal::new(false);
    Effect::new(move || {
        if is_restored.get_untracked() {
            return;
        }

        // A story does not come along to a page to which you have gone meanwhile.
        if router.route.get() != page {
            is_restored.set(true);
        } else if !has_begun.get_untracked() && world.phase.get() == Phase::Ready {
            untrack(|| take_up(&linked, world, layout));
            has_begun.set(true);
            is_restored.set(step == 0);
        }
    });

    Effect::new(move || {
        if !has_begun.get() || is_restored.get() {
            return;
        }
        let has_steps = |player: &PlayerLink| player.script.try_with(|script| !script.steps.is_empty()) == Some(true);
        if let Some(player) = linked_player(players, playing).filter(has_steps) {
            // A player first goes to the beginning of a new script.
            in_next_frame(move || {
                player.send(Event::Go(step));
                is_restored.set(true);
            });
        }
    });
}

fn take_up(linked: &Viewpoint, world: PlayerFacet, layout: Layout) {
    // That a link has opened its session needs no banner above a prepared picture.
    if world.notice.read().as_ref().is_some_and(page::cluster::Notice::only_greets) {
        world.notify(None);
    }

    match linked.playing {
        Some(Playing::Story(story)) => layout.shown.send(ShownEvent::StoryBegun(story)),
        Some(Playing::Command(command)) => world.replay_linked(command),
        None => {}
    }

    if linked.playing.is_some() {
        layout.reveal(Pane::Cluster);
    }
    if linked.is_paused {
        world.clock(ClockControl::Pause);
    }
    world.playback.is_presented.set(linked.is_presented);
}
