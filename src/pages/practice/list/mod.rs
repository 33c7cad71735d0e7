//! `/labs`: the labs by subject, with filters and the learner's progress. Until this code has loaded, the page shows
//! the same list without them (`xtask/src/build/pages/lists.rs`).

mod filters;
mod transfer;

use super::exam::earlier::EarlierExam;
use crate::base::island::{Mount, Place};
use crate::base::{
    lazy::{LazyView, wasm_split},
    route::Route,
    router::Router,
};
use crate::link::progress::Progress;
use crate::link::store::{self, Kind};
use crate::pages::learning::use_course;
use filters::FilterChoices;
use leptos::prelude::*;
use lesson::lab_list::{ListedLab, Subject, UNFOLDED};
use page::lab_list::{Filters, Overview, Standing, exam_choices, next_lab};
use page::{today::is_returning, track::History};
use std::cell::RefCell;
use transfer::Transfer;
use web_sys::Element;

thread_local! {
    /// The titles of the subjects that you have unfolded. They outlast the page, so that Back finds your place.
    static OPENED: RefCell<Vec<String>> = RefCell::default();
}

/// Replaces the suggestion and the list in `place`, and shows what comes below it.
#[wasm_split(views, fallible)]
pub(crate) fn lazy_list(place: Place, subjects: Vec<Subject>) -> LazyView {
    Ok(ViewFn::from(move || {
        let subjects = subjects.clone();
        view! {
            <List place subjects />
            <EarlierExam />
            <Transfer />
        }
    }))
}

#[component]
fn List(place: Place, subjects: Vec<Subject>) -> impl IntoView {
    let router: Router = expect_context();
    let progress: Progress = expect_context();
    let (stored, set_stored) = store::use_setting(Kind::Filters, String::new());
    // Each tab keeps its own filters while it is open.
    let filters = RwSignal::new(Filters::from_text(&stored.get_untracked(), &subjects));
    let on_change = Callback::new(move |chosen: Filters| {
        set_stored.set(chosen.to_text());
        filters.set(chosen);
    });

    let exams = exam_choices(&subjects);
    let sections = subjects.iter().cloned().map(|subject| view! { <Section subject filters /> }).collect_view();
    let subjects = StoredValue::new(subjects);
    let overview = Memo::new(move |_| Overview::new(&subjects.read_value(), &filters.read(), &progress.labs.read()));

    // A first visit begins with the first lab, and need not fetch the course for that.
    let course = is_returning(store::get()).then(use_course);
    let advised_lab = Memo::new(move |_| {
        let course = course.and_then(|course| course.get()).flatten();
        let history = course.as_deref().map(|course| History::read(store::get(), course));
        let advised = history.as_ref().map(History::advised_labs).unwrap_or_default();
        next_lab(&subjects.read_value(), &filters.read(), &progress.labs.read(), &advised)
    });

    let next = move || {
        let ListedLab { slug, title, .. } = advised_lab.get()?;
        Some(view! {
            <a class="signpost" href=router.href(&Route::Lab(slug))>
                <span class="direction">"Next for you"</span>
                <span>{title}</span>
            </a>
        })
    };
    let counts = move || {
        let Overview { total, solved, matching } = overview.get();
        if filters.read().is_set() {
            format!("Showing {matching} of {total} labs")
        } else {
            format!("{solved} of {total} solved")
        }
    };

    let list = view! {
        <div class="filters" role="group" aria-label="Choose labs">
            <FilterChoices filters exams on_change />
            <p class="solved-count" aria-live="polite">{counts}</p>
        </div>
        <div class="all-labs">{sections}</div>
    };
    view! {
        {place.find(".next-for-you").map(|at| view! { <Mount at replace=true>{next}</Mount> })}
        {place.find(".lab-list").map(|at| view! { <Mount at replace=true>{list}</Mount> })}
    }
}

/// The labs of a subject. All but the first few are folded, unless a filter is set.
#[component]
fn Section(subject: Subject, #[prop(into)] filters: Signal<Filters>) -> impl IntoView {
    let progress: Progress = expect_context();
    let Subject { title, labs } = subject;
    let count = labs.len();
    let rows = |labs: &[ListedLab]| labs.iter().cloned().map(|lab| view! { <Row lab filters /> }).collect_view();
    let (first, others) = labs.split_at(UNFOLDED.min(count));
    let first = rows(first);
    let others = rows(others);

    let subject = [Subject { title: title.clone(), labs }];
    let overview = Memo::new(move |_| Overview::new(&subject, &filters.read(), &progress.labs.read()));
    let solved = move || overview.read().solved;
    let is_filtered = Memo::new(move |_| filters.read().is_set());

    let name = StoredValue::new(title.clone());
    let is_open = move || is_filtered.get() || OPENED.with_borrow(|opened| opened.contains(&name.read_value()));
    let remember = move |event: web_sys::Event| {
        if is_filtered.try_get_untracked() == Some(false) {
            OPENED.with_borrow_mut(|opened| {
                opened.retain(|title| *title != *name.read_value());
                opened.extend(event_target::<Element>(&event).has_attribute("open").then(|| name.get_value()));
            });
        }
    };

    view! {
        <section hidden=move || overview.read().matching == 0>
            <h2>{title}</h2>
            <p class="track-progress">
                <progress max=count value=solved aria-hidden="true"></progress>
                <span>{move || format!("{} of {count}", solved())}</span>
            </p>
            <ul>{first}</ul>
            {(!others.is_empty()).then(|| view! {
                <details prop:open=is_open on:toggle=remember>
                    <summary hidden=is_filtered>{format!("{} more", others.len())}</summary>
                    <ul>{others}</ul>
                </details>
            })}
        </section>
    }
}

#[component]
fn Row(lab: ListedLab, filters: Signal<Filters>) -> impl IntoView {
    let router: Router = expect_context();
    let progress: Progress = expect_context();
    let href = router.href(&Route::Lab(lab.slug.clone()));
    let link = view! { <a href=href title=lab.summary.clone()>{lab.title.clone()}</a> };
    let duration = lab.duration();

    let lab = StoredValue::new(lab);
    let standing = Memo::new(move |_| Standing::of(&lab.read_value(), &progress.labs.read()));
    let state = move || match standing.get() {
        Standing::New => None,
        Standing::Started => Some("Started"),
        Standing::Solved => Some("Solved"),
    };

    view! {
        <li
            class:solved=move || standing.get() == Standing::Solved
            hidden=move || !filters.read().matches(&lab.read_value(), standing.get())
        >
            {link}
            <span class="lab-state">{state}</span>
            <span>{duration}</span>
        </li>
    }
}
