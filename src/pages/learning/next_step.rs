//! Where the learner is in a track, and the link to the next step below a note or a lab.

use super::links::{Link, Signpost};
use super::tracks::fetch_outlines;
use crate::base::{
    island::{Mount, Place},
    router::Router,
};
use crate::link::{
    progress::{Progress, Trail},
    store::{self, kinds::learning::Record},
};
use leptos::either::{Either, EitherOf3};
use leptos::prelude::*;
use lesson::track::{Outline, Step};
use page::today::{History, TrackProgress};
use page::track::{Onward, Position};

/// Remembers the open note or lab, and adds the way on to its footer.
#[component]
pub fn Footer(place: Place, title: String) -> impl IntoView {
    let router: Router = expect_context();
    let path = router.route.get_untracked().path();
    Record::change(store::get(), |record| record.last = Some((path, title)));
    let onward = use_onward();

    let way_on = move || {
        Some(match onward.get()?? {
            Onward::InTrack(position) => {
                // In a track, its next step replaces the reading order.
                place.find(".neighbours").inspect(|neighbours| neighbours.element().remove());
                EitherOf3::A(view! { <TrackNav position /> })
            }
            Onward::BackTo(track) => {
                EitherOf3::B(view! { <TrackLinks label="Back to your track:" tracks=vec![track] /> })
            }
            Onward::Offers(tracks) => EitherOf3::C(view! { <TrackLinks label="Tracks with this page:" tracks /> }),
        })
    };
    view! { <Mount at=place>{way_on}</Mount> }
}

/// The next step of the learner's track, if the open page is in it.
#[component]
pub fn NextStep(
    /// Where the page leads otherwise.
    children: ChildrenFn,
) -> impl IntoView {
    let router: Router = expect_context();
    let onward = (!router.embedded).then(use_onward);

    let next = move || match onward.and_then(|onward| onward.get()?) {
        Some(Onward::InTrack(position)) => Either::Left(view! { <TrackNav position /> }),
        _ => Either::Right(children()),
    };
    view! { <div class="step-place">{next}</div> }
}

/// Where the open page leads; `None` if the tracks cannot be fetched. It also updates the trail in the list of notes.
fn use_onward() -> LocalResource<Option<Onward>> {
    let router: Router = expect_context();
    let progress: Progress = expect_context();
    let path = router.route.get_untracked().path();

    LocalResource::new(move || {
        let path = path.clone();
        async move {
            let tracks = fetch_outlines(router).await?;
            let history = History::read(store::get());
            progress.trail.set(history.followed(&tracks).as_ref().map(trail));
            Some(Onward::from_page(&path, &tracks, &history))
        }
    })
}

fn trail(progress: &TrackProgress) -> Trail {
    let step = |(step, is_done): (&Step, &bool)| (step.path.clone(), step.title.clone(), *is_done);
    let steps = progress.track.steps.iter().zip(&progress.done).map(step).collect();
    Trail { slug: progress.track.slug.clone(), title: progress.track.title.clone(), steps }
}

#[component]
fn TrackNav(position: Position) -> impl IntoView {
    let Position { track, number, next, following } = position;
    let overview = format!("tracks/{}", track.slug);
    let (path, above, title) = match next {
        Some(step) => (step.path, "Next step", step.title),
        None => (overview.clone(), "This is your last step", "See your progress".to_owned()),
    };

    view! {
        <div class="track-nav">
            <p>{format!("Step {number} of {} in ", track.steps.len())}<Link path=overview text=track.title /></p>
            <Signpost path above title following />
        </div>
    }
}

#[component]
fn TrackLinks(label: &'static str, tracks: Vec<Outline>) -> impl IntoView {
    let link = |track: Outline| view! { <Link path=format!("tracks/{}", track.slug) text=track.title /> };
    view! {
        <p class="in-tracks">
            {(!tracks.is_empty()).then(|| view! { <span>{label}</span> })}
            {tracks.into_iter().map(link).collect_view()}
        </p>
    }
}
