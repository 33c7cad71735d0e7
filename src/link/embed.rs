//! Embedding in other pages: handles requests in the address, and notifies the outer page of events.
//!
//! `docs/embed.md` describes both sides; `npm/elements.js` is the outer side.

use crate::base::{
    dom,
    dom::random_seed,
    route::Route,
    router::{Parameter, Router},
};
use crate::link::world_link::{Notice, Phase, WorldLink};
use leptos::{ev, prelude::*};
use page::{embed::setup_of, player::Direction, theme::Theme};
use protocol::{ClockControl, EtcdRelease, Session};

/// An event for the outer page.
#[derive(Clone, Copy)]
pub enum Event {
    /// The page's code is running.
    Loaded,
    /// A cluster has started.
    Ready,
    /// The goal of the lab is reached, or all drills of a round are solved.
    Solved,
    /// The page in the address does not exist.
    Missing,
    /// The page accepts commands (`src/pages/author/remote.rs`).
    Listening,
    /// A key of a remote has found no step to go to.
    Left(Direction),
}

/// Notifies the outer page, if there is one. The message contains nothing confidential, because any page can receive
/// it.
pub fn tell(router: Router, event: Event) {
    if !router.embedded {
        return;
    }
    let event = match event {
        Event::Loaded => "loaded",
        Event::Ready => "ready",
        Event::Solved => "solved",
        Event::Missing => "missing",
        Event::Listening => "listening",
        Event::Left(Direction::Back) => "back",
        Event::Left(Direction::Next) => "next",
    };
    // A slug needs no escaping.
    let name = match router.route.get_untracked() {
        Route::Lab(slug) => slug,
        _ => String::new(),
    };
    let message = format!("{{\"type\":\"kubarium-{event}\",\"version\":1,\"name\":\"{name}\"}}");
    if let (Some(parent), Ok(message)) = (window().parent().ok().flatten(), js_sys::JSON::parse(&message)) {
        // This only fails if the target is not a valid origin.
        let _ = parent.post_message(&message, "*");
    }
}

/// What the outer page has asked for, in the address or in messages.
#[derive(Clone, Copy)]
pub struct Requests {
    /// The theme that matches its own.
    pub theme: Signal<Theme>,
    /// Whether it wants to run commands.
    pub wants_remote: Signal<bool>,
}

/// Opens the cluster that the address asks for, and follows the messages of the outer page.
pub fn use_outer_page(router: Router, world: WorldLink) -> Requests {
    let theme = router.parameter(Parameter::Theme).and_then(|name| name.parse().ok());
    let theme = RwSignal::new(theme.unwrap_or(Theme::Auto));
    let wants_remote = RwSignal::new(false);
    let is_away = RwSignal::new(false);
    pause_while(world, is_away);

    dom::listen(window(), ev::message, move |event| match event.data().as_string().as_deref() {
        Some("listen") => wants_remote.set(true),
        Some("away") => is_away.set(true),
        Some("back") => is_away.set(false),
        Some(message) => {
            if let Some(Ok(requested)) = Parameter::Theme.value_in(message).map(str::parse) {
                theme.set(requested);
            }
        }
        None => {}
    });

    if let Err(reason) = open_requested_cluster(router, world) {
        world.notify(Some(Notice::plain(format!("This is not the cluster that the page requested: {reason}."))));
    }
    tell(router, Event::Loaded);
    Requests { theme: theme.into(), wants_remote: wants_remote.into() }
}

fn open_requested_cluster(router: Router, world: WorldLink) -> Result<(), String> {
    let release = router.parameter(Parameter::Etcd);
    let name = router.parameter(Parameter::World);
    let Some(name) = name.as_deref().or(release.is_some().then_some("etcd")) else { return Ok(()) };

    let setup = setup_of(name, router.parameter(Parameter::Workers).as_deref())?;
    let release = release.map(|name| EtcdRelease::requested(&name, setup.has_fixed_etcd())).transpose()?;
    let session = Session::fresh(random_seed(), setup).with_alias_k().with_etcd_variables().with_etcd(release);
    session.check()?;
    world.open_session(session);
    Ok(())
}

/// Holds the clock while the frame is out of view. A clock that the reader has paused stays paused afterward.
fn pause_while(world: WorldLink, is_away: RwSignal<bool>) {
    let mut holds = false;
    Effect::new(move |_| {
        if !is_away.get() {
            if std::mem::take(&mut holds) {
                world.clock(ClockControl::Play);
            }
        } else if world.phase.get() == Phase::Ready && world.clock.get().playing {
            holds = true;
            world.clock(ClockControl::Pause);
        }
    });
}
