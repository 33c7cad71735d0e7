//! Notices about the cluster as a whole: that it died, or what happened to the stored session.

use crate::reactive::{live_view, on};
use crate::{
    dom,
    practice::AwayFromLab,
    session,
    share::FILE,
    storage,
    world_link::{Notice, Phase, Stage, WorldLink, aside},
};
use leptos::prelude::*;

#[component]
pub fn Banner() -> impl IntoView {
    let world: WorldLink = expect_context();
    view! {
        <AwayFromLab />
        {live_view(move || match world.phase.get() {
            Phase::Failed { reason, during } => {
                let (title, promise) = words(during);
                Some(
                    view! {
                        <section class="banner failed" role="alert" aria-label="The cluster stopped">
                            <h2>{title}</h2>
                            <p>{format!("The reason given: {reason}.")}</p>
                            <p>{promise}</p>
                            <div class="actions">
                                <button type="button" class="button primary" on:click=on(move |_| world.load())>
                                    "Start again"
                                </button>
                                <button type="button" class="button" on:click=on(move |_| world.start_fresh(world.setup()))>
                                    "Start fresh"
                                </button>
                            </div>
                        </section>
                    },
                )
            }
            _ => None,
        })}
        {live_view(move || {
            world.notice
                .get()
                .map(|notice| {
                    view! {
                        <section class="banner" role="status" aria-label="About your session">
                            <p>{notice.text}</p>
                            <div class="actions">
                                {notice
                                    .kept
                                    .map(|key| {
                                        let is_aside = key == session::KEY_ASIDE;
                                        let words = if is_aside { "Download the old session" } else { "Download it" };
                                        view! {
                                            <button type="button" class="button" on:click=on(move |_| download(key))>
                                                {words}
                                            </button>
                                            {(is_aside && aside().is_some()).then(|| bring_back(world))}
                                        }
                                    })}
                                <button type="button" class="button" on:click=on(move |_| world.notice.set(None))>
                                    "Dismiss"
                                </button>
                            </div>
                        </section>
                    }
                })
        })}
    }
}

/// The button that restores the saved session, if that is valid.
fn bring_back(world: WorldLink) -> impl IntoView {
    let act = move |_| {
        if let Err(reason) = world.bring_back() {
            let text = format!("The old session was not opened: {reason}.");
            world.notice.set(Some(Notice { text, kept: Some(session::KEY_ASIDE) }));
        }
    };
    view! { <button type="button" class="button" on:click=on(act)>"Bring it back"</button> }
}

fn words(during: Stage) -> (&'static str, &'static str) {
    match during {
        Stage::Running => (
            "The cluster stopped unexpectedly",
            "What you typed is kept. Start again to replay it and bring the cluster back to where it was.",
        ),
        Stage::Replaying => (
            "The cluster stopped while your session was replayed",
            "What you typed is kept. If it stops at the same place again, start fresh: the old session stays stored.",
        ),
        Stage::Loading => (
            "The cluster could not be started",
            "You can read the notes without it, and what you typed earlier is kept.",
        ),
    }
}

/// Downloads a stored value unchanged.
fn download(key: &str) {
    if let Some(text) = storage::read(key) {
        dom::download(FILE, &text);
    }
}
