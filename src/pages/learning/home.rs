//! The card on the front page and the indexes that continues where the learner was.

use super::{
    Page, add, count,
    steps::{Way, outlines},
};
use crate::base::dom::today;
use crate::base::{dom, paint::el};
use crate::link::store;
use crate::link::store::kinds::learning::Record;

pub(super) async fn build(page: &Page) -> Option<()> {
    let place = dom::query(&page.body, ".resume-place").filter(|_| super::has_begun(page.progress))?;
    let (tracks, record) = (outlines(page).await.unwrap_or_default(), Record::read(store::get()));
    let is_solved = |path: &str| {
        page.progress
            .labs
            .with_untracked(|labs| labs.iter().any(|(lab, solved)| *solved && path.strip_prefix("labs/") == Some(lab)))
    };
    let offers_tour = dom::query(&place, "a[href$=tour]").is_some();
    place.set_text_content(None);
    let card = el("section", "resume").with("aria-label", "Where you were").add_to(&place)?;
    if let Some(track) = tracks.iter().find(|track| track.slug == record.track) {
        let way = Way::new(track, &record, page);
        let line = add(&card, "p", "", "Your track: ")?;
        page.link(&line, "", &format!("tracks/{}", track.slug), &track.title)?;
        way.draw(&card)?;
        match way.current(&record) {
            Some(step) => way.follow(&page.signpost(&card, &step.path, "Continue", &step.title)?, step),
            None => _ = page.signpost(&card, "tracks", "You have finished this track", "Choose another track")?,
        }
    } else if let Some((path, title)) = record.last.as_ref().filter(|(path, _)| !is_solved(path)) {
        page.signpost(&card, path, "Continue", title)?;
    } else {
        let solved = page.progress.labs.with_untracked(|labs| labs.iter().filter(|(_, solved)| *solved).count());
        page.signpost(&card, "labs", &format!("You have solved {}", count(solved, "lab")), "Continue with the labs")?;
    }
    let due = record.due(today()).count();
    if due > 0 {
        page.link(&el("p", "").add_to(&card)?, "", "review", &format!("Review {}", count(due, "question")))?;
    }
    if offers_tour {
        page.link(&el("p", "").add_to(&card)?, "", "tour", "Take the tour")?;
    }
    Some(())
}
