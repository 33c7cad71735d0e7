//! The top of the home page, which continues where the learner was.

use super::{
    Page, add, count,
    record::{Record, today},
    steps::{Way, outlines},
};
use crate::dom;

pub(super) async fn build(page: &Page) -> Option<()> {
    let (tracks, record) = (outlines(page).await.unwrap_or_default(), Record::read());
    let card = dom::html(&page.body, "section", "resume")?;
    page.body.insert_adjacent_element("afterbegin", &card).ok()?;
    dom::set(&card, "aria-label", "Where you were");
    if let Some(track) = tracks.iter().find(|track| track.slug == record.track) {
        let way = Way::new(track, &record, page);
        let line = add(&card, "p", "", "Your track: ")?;
        page.link(&line, "", &format!("tracks/{}", track.slug), &track.title)?;
        way.draw(&card)?;
        match way.current(&record) {
            Some(step) => way.follow(&page.signpost(&card, &step.path, "Continue", &step.title)?, step),
            None => _ = page.signpost(&card, "tracks", "You have finished this track", "Choose another track")?,
        }
    } else if let Some((path, title)) = &record.last {
        page.signpost(&card, path, "Continue", title)?;
    } else {
        // Earlier releases only recorded labs.
        let solved = page.progress.labs.with_untracked(|labs| labs.iter().filter(|(_, solved)| *solved).count());
        page.signpost(&card, "labs", &format!("You have solved {}", count(solved, "lab")), "Continue with the labs")?;
    }
    let due = record.due(today()).count();
    if due > 0 {
        page.link(&dom::html(&card, "p", "")?, "", "review", &format!("Review {}", count(due, "question")))?;
    }
    Some(())
}
