//! Draws [`Today`]: as the page `/today`, and as a card on the front page and the indexes.

use super::{Page, add, count, review, steps};
use crate::base::{
    dom, fetch,
    paint::{Create, el},
    route::Route,
};
use crate::link::store;
use lesson::{drill::TOOLS, syllabus::Syllabus, track::Outline};
use page::drills::ToolProgress;
use page::today::{Suggestion, Today, is_returning};
use web_sys::Element;

/// What the plan needs to know about the content; `None` if it cannot be fetched.
async fn load(page: &Page) -> Option<(Syllabus, Vec<Outline>)> {
    let text = fetch::text(&page.router.asset("content/today.txt")).await.ok()?;
    Some((Syllabus::from_text(&text)?, steps::outlines(page).await?))
}

/// The card for a returning visitor. Without its files, the page stays as it is for a newcomer.
pub(super) async fn build_card(page: &Page) -> Option<()> {
    let place = dom::query(&page.body, ".resume-place").filter(|_| is_returning(store::get()))?;
    let (syllabus, tracks) = load(page).await?;
    let today = Today::new(store::get(), &syllabus, &tracks, dom::today());

    let offers_tour = dom::query(&place, "a[href$=tour]").is_some();
    place.set_text_content(None);
    // The first screen of the front page ends with its heading, so Today goes before that.
    if page.route == Route::Front {
        place.parent_element()?.insert_adjacent_element("afterbegin", &place).ok()?;
    }

    let card = el("section", "resume").with("aria-label", "Where you were").add_to(&place)?;
    let heading = el("h2", "").add_to(&card)?;
    page.link(&heading, "", "today", "Today")?;
    add(&heading, "span", "", &format!(" {}", describe_due(&today)))?;

    let list = el("ul", "today-list").add_to(&card)?;
    today.rounds.iter().try_for_each(|tool| add_round(page, &list, tool))?;
    if today.questions > 0 {
        let title = format!("Review {}", count(today.questions, "question"));
        add_item(page, &list, "today", "From the quizzes that you got wrong", &title)?;
    }
    today.next.iter().try_for_each(|suggestion| add_suggestion(page, &list, suggestion))?;

    if offers_tour {
        page.link(&el("p", "").add_to(&card)?, "", "tour", "Take the tour")?;
    }
    Some(())
}

pub(super) async fn build_page(page: &Page) -> Option<()> {
    let place = dom::query(&page.body, ".learning")?;
    let content = load(page).await;
    place.set_text_content(None);
    let Some((syllabus, tracks)) = content else {
        let alert = el("p", "late").with("role", "alert");
        return alert.text("Your plan could not be loaded. Reload the page to try again.").add_to(&place).map(drop);
    };
    let today = Today::new(store::get(), &syllabus, &tracks, dom::today());

    add(&place, "h2", "index-title", "Practice")?;
    add(&place, "p", "today-due", &describe_due(&today))?;
    let rounds = el("ul", "today-list").add_to(&place)?;
    today.rounds.iter().try_for_each(|tool| add_round(page, &rounds, tool))?;
    if today.rounds.is_empty() {
        add_item(page, &rounds, "drills", "One task, one command", &format!("Practice {}", TOOLS.join(" or ")))?;
    }
    review::ask(page, &el("div", "prose").add_to(&place)?).await;

    add(&place, "h2", "index-title", "Your next step")?;
    let list = el("ul", "today-list").add_to(&place)?;
    today.next.iter().try_for_each(|suggestion| add_suggestion(page, &list, suggestion))
}

fn describe_due(today: &Today<'_>) -> String {
    let drills = today.rounds.iter().map(|tool| tool.due).sum();
    match (drills, today.questions, today.next_review) {
        (0, 0, None) => "Nothing is due. Drills that you practice and quizzes that you miss come back here.".to_owned(),
        (0, 0, Some(1)) => "Nothing is due. Your next review is tomorrow.".to_owned(),
        (0, 0, Some(days)) => format!("Nothing is due. Your next review is in {days} days."),
        (drills, 0, _) => format!("You have {} to review.", count(drills, "drill")),
        (0, questions, _) => format!("You have {} to review.", count(questions, "question")),
        (drills, questions, _) => {
            format!("You have {} and {} to review.", count(drills, "drill"), count(questions, "question"))
        }
    }
}

/// Adds a link with its reason to a list.
fn add_item(page: &Page, list: &Element, path: &str, reason: &str, title: &str) -> Option<Element> {
    page.signpost(&el("li", "").add_to(list)?, path, reason, title)
}

fn add_round(page: &Page, list: &Element, progress: &ToolProgress) -> Option<()> {
    let tool = progress.tool;
    let title = match progress.due {
        0 => format!("Learn the next {tool} commands"),
        due => format!("Review {}", count(due, &format!("{tool} drill"))),
    };
    add_item(page, list, &format!("drills#{tool}"), &progress.summary(), &title).map(drop)
}

fn add_suggestion(page: &Page, list: &Element, suggestion: &Suggestion<'_>) -> Option<()> {
    let (path, reason, title): (&str, String, &str) = match suggestion {
        Suggestion::MissedTask(lab) => {
            (&lab.path, format!("You lost points on “{}” in your last exam", lab.subject), &lab.title)
        }
        Suggestion::MissedFault(lab) => {
            (&lab.path, format!("An incident that you did not resolve involved “{}”", lab.subject), &lab.title)
        }
        Suggestion::Track(progress, Some(step)) => {
            let done = format!("{} of {} steps done", progress.finished(), progress.done.len());
            (&step.path, format!("Continue your track “{}”: {done}", progress.track.title), &step.title)
        }
        Suggestion::Track(progress, None) => {
            ("tracks", format!("You have finished “{}”", progress.track.title), "Choose another track")
        }
        Suggestion::Resume { path, title } => (path, "Continue where you were".to_owned(), title),
        Suggestion::MoreLabs { solved } => {
            ("labs", format!("You have solved {}", count(*solved, "lab")), "Continue with the labs")
        }
        Suggestion::ChooseTrack => ("tracks", "Notes and labs in small steps".to_owned(), "Choose a track"),
    };

    let link = add_item(page, list, path, &reason, title)?;
    if let Suggestion::Track(progress, Some(step)) = suggestion {
        steps::follow(progress, &link, step);
    }
    Some(())
}
