//! `/labs`: filters, the learner's progress with each lab, and the progress as a file. The list itself is a page
//! created by the build (`xtask/src/pages/lists.rs`).

use crate::base::dom::all;
use crate::base::{dom, lazy::LazyView, paint};
use crate::link::{
    opening::{ACCEPT, Chosen},
    progress::Progress,
    store::{self, Kind},
    world_link::PracticeFacet,
};
use leptos::prelude::*;
use wasm_bindgen::JsCast;
use wasm_split_helpers::wasm_split;
use web_sys::{Element, Event, HtmlSelectElement};

#[wasm_split(views, fallible)]
pub fn lazy_list() -> LazyView {
    Ok(ViewFn::from(List))
}

/// Brings the list to life, and adds what comes below it.
#[component]
fn List() -> impl IntoView {
    let progress: Progress = expect_context();
    let redraw = move || _ = page().and_then(|page| draw(&page, progress));
    // The list is added to the page after this view.
    Effect::new(move |_| {
        progress.labs.track();
        dom::on_next_frame(move |_| redraw());
    });
    dom::on_next_frame(move |_| {
        let Some(group) = page().and_then(|page| dom::query(&page, ".filters")) else { return };
        let (choices, kept) = (choices(&group), store::read(Kind::Filters));
        for (choice, value) in choices.iter().zip(kept.lines()) {
            choice.set_value(value);
        }
        dom::listen(&group, "change", move |_: Event| {
            store::change(Kind::Filters, |_| {
                choices.iter().map(HtmlSelectElement::value).collect::<Vec<_>>().join("\n")
            });
            redraw();
        });
        redraw();
    });
    view! { <super::exam::EarlierExam /><Taken /> }
}

pub fn page() -> Option<Element> {
    dom::document()?.query_selector(".lab-page").ok()?
}

/// Applies the filters and the learner's progress.
fn draw(page: &Element, progress: Progress) -> Option<()> {
    let chosen: Vec<String> = choices(page).iter().map(HtmlSelectElement::value).collect();
    let is_filtered = chosen.iter().any(|choice| !choice.is_empty());
    for section in all(page, ".all-labs section") {
        let labs = all(&section, "li");
        for lab in &labs {
            mark(lab, progress);
            hide(lab, !fits(lab, &chosen));
        }
        let solved = all(&section, "li.solved").len();
        dom::set(&dom::query(&section, "progress")?, "value", &solved.to_string());
        dom::query(&section, "progress + span")?.set_text_content(Some(&format!("{solved} of {}", labs.len())));
        hide(&section, dom::query(&section, "li:not([hidden])").is_none());
        // No lab that matches is folded away.
        if let Some(more) = dom::query(&section, "summary").filter(|more| more.has_attribute("hidden") != is_filtered) {
            hide(&more, is_filtered);
            let _ = more.parent_element()?.toggle_attribute_with_force("open", is_filtered);
        }
    }
    let count = |which: &str| all(page, &format!(".all-labs li{which}")).len();
    let matching =
        if is_filtered { format!("Labs that match: {} · ", count(":not([hidden])")) } else { String::new() };
    let said = format!("{matching}{} of {} solved", count(".solved"), count(""));
    dom::query(page, ".solved-count")?.set_text_content(Some(&said));

    let first = |which: &str| dom::query(page, &format!(".all-labs li{which}:not([hidden]) a"));
    let (next, signpost) = (first(".started").or_else(|| first(":not(.solved)")), dom::query(page, ".next-for-you a")?);
    hide(&signpost, next.is_none());
    dom::set(&signpost, "href", &next.as_ref()?.get_attribute("href")?);
    signpost.last_element_child()?.set_text_content(next?.text_content().as_deref());
    Some(())
}

/// The filters for exam, level, time and state.
fn choices(root: &Element) -> Vec<HtmlSelectElement> {
    all(root, ".filters select").into_iter().filter_map(|found| found.dyn_into().ok()).collect()
}

fn hide(element: &Element, hidden: bool) {
    let _ = element.toggle_attribute_with_force("hidden", hidden);
}

/// Whether a lab matches the filters: it has all keywords, and does not take longer than the selected time.
fn fits(lab: &Element, chosen: &[String]) -> bool {
    let marks = lab.get_attribute("data-marks").unwrap_or_default();
    let minutes = lab.get_attribute("data-minutes").and_then(|minutes| minutes.parse::<u32>().ok()).unwrap_or(0);
    chosen.iter().filter(|choice| !choice.is_empty()).all(|choice| match choice.parse::<u32>() {
        Ok(most) => minutes > 0 && minutes <= most,
        Err(_) if choice == "unsolved" => lab.class_name() != "solved",
        Err(_) => marks.split(' ').any(|mark| mark == choice),
    })
}

/// Shows whether a lab is started or solved.
fn mark(lab: &Element, progress: Progress) -> Option<()> {
    let (class, words) = match progress.of(dom::query(lab, "a")?.get_attribute("href")?.rsplit('/').next()?) {
        Some(true) => ("solved", "Solved"),
        Some(false) => ("started", "Started"),
        None => ("", ""),
    };
    lab.set_class_name(class);
    dom::query(lab, ".lab-state").map(|state| state.set_text_content(Some(words)))
}

/// Exports and imports the progress as a file.
#[component]
fn Taken() -> impl IntoView {
    let progress: Progress = expect_context();
    let said = RwSignal::new(String::new());
    let world = PracticeFacet::from_context();
    let import = move |event: Event| {
        let chosen = Chosen::of(&event);
        wasm_bindgen_futures::spawn_local(async move {
            said.set(match async { chosen.await?.open(*world).await }.await {
                Ok(said) => {
                    said.unwrap_or_else(|| "The file has a session, which is now your open cluster.".to_owned())
                }
                Err(reason) => format!("This file was not imported: {reason}."),
            });
        });
    };
    view! {
        <section class="taken" aria-labelledby="taken">
            <h2 id="taken">"Your progress"</h2>
            <p>
                {move || {
                    if progress.kept.get() {
                        "Your progress is stored only in this browser. To continue in another one, export it as a file."
                    } else {
                        "This browser cannot store your progress. Export it before you close the page."
                    }
                }}
            </p>
            <div class="actions">
                <button
                    type="button"
                    class="button"
                    on:click=move |_| paint::download("kubarium-progress.txt", &progress.to_text())
                >
                    "Export"
                </button>
                <label class="button file-button">
                    "Import" <input type="file" accept=ACCEPT class="visually-hidden" on:change=import />
                </label>
            </div>
            <p role="status">{move || said.get()}</p>
        </section>
    }
}
