//! The one next thing, at the end of a note, a lab or a round.

use super::course::use_course;
use super::links::{Link, Signpost};
use crate::base::{
    dom,
    island::{Mount, Place},
    lazy::{Lazy, LazyView, wasm_split},
    route::Route,
    router::Router,
};
use crate::link::{
    progress::{Progress, Trail},
    store::{self, kinds::learning::Record},
};
use leptos::{either::Either, html, prelude::*};
use lesson::site::TODAY;
use lesson::track::Item;
use page::today::Round;
use page::track::{Gap, History, Lead, Position, Standing, TrackProgress, Vantage, address_of};

/// Where the open page leads.
#[derive(Clone, PartialEq)]
struct Next {
    lead: Lead,
    /// The page's place in its track or in Today, with the address and the title of that.
    position: Option<(String, String, String)>,
    is_in_today: bool,
}

/// What a page knows about where it leads. The properties of [`NextUp`] describe its fields.
#[derive(Clone, Default)]
struct Directions {
    gaps: Vec<Gap>,
    way_back: Option<Lead>,
    leads_back: bool,
    address: Option<String>,
}

/// The next thing in the round of Today or in the learner's track, if the open page is in one of them.
#[component]
pub fn NextUp(
    /// Whether its link gets the focus.
    #[prop(optional)]
    takes_focus: bool,
    /// What a result has shown to be missing, which comes before anything new.
    #[prop(optional)]
    gaps: Vec<Gap>,
    /// The link for a page that is in neither.
    #[prop(optional_no_strip)]
    way_back: Option<Lead>,
    /// Whether the page otherwise leads back to the path.
    #[prop(optional)]
    leads_back: bool,
    /// What the page counts as, if that is not its own address.
    #[prop(optional)]
    address: Option<String>,
    /// Where the page leads otherwise.
    #[prop(optional)]
    children: Option<ChildrenFn>,
) -> impl IntoView {
    let router: Router = expect_context();
    let otherwise = ViewFn::from(move || children.as_ref().map(|children| children()));

    if router.embedded {
        return Either::Left(otherwise.run());
    }
    let directions = Directions { gaps, way_back, leads_back, address };
    let load = move || lazy_next_up(takes_focus, directions.clone(), otherwise.clone());
    Either::Right(view! { <Lazy view=load fallback=|| () /> })
}

#[wasm_split(learning, fallible)]
fn lazy_next_up(takes_focus: bool, directions: Directions, otherwise: ViewFn) -> LazyView {
    Ok(ViewFn::from(move || {
        let next = use_next(directions.clone());
        let otherwise = otherwise.clone();

        move || match next.get()? {
            Some(next) => Some(Either::Left(view! { <NextLink next takes_focus /> })),
            None => Some(Either::Right(otherwise.run())),
        }
    }))
}

/// Remembers the open note or lab, and adds the next thing to its footer.
#[component]
pub fn Footer(place: Place, title: String) -> impl IntoView {
    let router: Router = expect_context();
    let progress: Progress = expect_context();
    let route = router.route.get_untracked();

    // After the round of Today, the learner continues where they were before it.
    if !progress.round.read_untracked().as_ref().is_some_and(|round| round.is_at(&route.path())) {
        Record::change(store::get(), |record| record.last = Some((route.path(), title)));
    }

    // Outside a track, a lab leads to the next lab, and a note back to the path.
    let next = use_next(Directions { leads_back: matches!(route, Route::Note(_)), ..Directions::default() });
    let link = move || {
        let next = next.get()??;
        if let Some(neighbours) = place.find(".neighbours").map(Place::element) {
            match next.position {
                Some(_) => neighbours.remove(),
                None => neighbours.set_class_name("neighbours aside"),
            }
        }
        Some(view! { <NextLink next takes_focus=false /> })
    };
    view! { <Mount at=place>{link}</Mount> }
}

/// `None` while the course is loading, and then `None` within if the page leads nowhere. It also updates the trail in
/// the list of notes.
fn use_next(Directions { gaps, way_back, leads_back, address }: Directions) -> Memo<Option<Option<Next>>> {
    let router: Router = expect_context();
    let progress: Progress = expect_context();
    let course = use_course();

    let path = router.route.get_untracked().path();
    let address = address.unwrap_or_else(|| format!("{path}#{}", router.fragment.get_untracked()));
    let round = progress.round.get_untracked().filter(|round| round.is_at(&address));

    Effect::new(move || {
        let Some(Some(course)) = course.get() else { return };
        let history = History::read(store::get(), &course);
        progress.trail.set(history.chosen().map(|track| trail(&TrackProgress::new(track, &history))));
    });

    Memo::new(move |_| {
        let next = course.get()?.and_then(|course| {
            let history = History::read(store::get(), &course);
            let aside = |lead| Next { lead, position: None, is_in_today: false };

            let next = history.close_gap(&gaps).map(aside);
            next.or_else(|| round.as_ref().map(|round| in_today(round, &history)))
                .or_else(|| in_track(&address, &history))
                .or_else(|| way_back.clone().map(aside))
                .or_else(|| leads_back.then(|| aside(history.next(Vantage::EndOf(&address)))))
        });
        Some(next)
    })
}

fn in_today(round: &Round, history: &History<'_>) -> Next {
    let place = format!("{} of {} in ", round.position + 1, round.turns.len());
    let position = Some((place, TODAY.path.to_owned(), TODAY.title.to_owned()));
    Next { lead: round.onward(history), position, is_in_today: true }
}

fn in_track(address: &str, history: &History<'_>) -> Option<Next> {
    let Position { track, index } = history.position(address)?;
    // The overview has its own door, and a number would suggest that you have missed the pages before it.
    let place = if address.split('#').next() == Some(lesson::site::ARCHITECTURE) {
        "Go deeper with the track ".to_owned()
    } else {
        format!("Page {} of {} in ", index + 1, track.items.len())
    };
    let position = Some((place, address_of(track), track.title.clone()));
    Some(Next { lead: history.next(Vantage::EndOf(address)), position, is_in_today: false })
}

fn trail(progress: &TrackProgress<'_>) -> Trail {
    let page = |(item, standing): (&Item, &Standing)| (item.path.clone(), item.title.clone(), standing.is_done());
    let steps = progress.track.items.iter().zip(&progress.standings).map(page).collect();
    Trail { slug: progress.track.slug.clone(), title: progress.track.title.clone(), steps }
}

#[component]
fn NextLink(next: Next, takes_focus: bool) -> impl IntoView {
    let progress: Progress = expect_context();
    let Next { lead, position, is_in_today } = next;

    let link = NodeRef::<html::A>::new();
    Effect::new(move || link.get().filter(|_| takes_focus).iter().for_each(|link| dom::focus_element(link)));

    let on_follow = move |()| {
        if is_in_today {
            progress.round.write().iter_mut().for_each(Round::advance);
        }
    };

    view! {
        <div class="track-nav">
            {position.map(|(place, path, text)| view! { <p>{place}<Link path text /></p> })}
            <Signpost lead on_follow node_ref=link />
        </div>
    }
}
