//! Where the learner is in a track, and the link to the next step below a note or a lab.

use super::{Page, add};
use crate::base::{dom, fetch, paint::el};
use crate::link::store;
use crate::link::{progress::Trail, store::kinds::learning::Record};
use lesson::track::{Outline, Step, read_outlines};
use web_sys::{Element, Event};

/// The outlines of all tracks; `None` if they cannot be fetched.
pub(super) async fn outlines(page: &Page) -> Option<Vec<Outline>> {
    fetch::text(&page.router.asset("content/pages/tracks.txt")).await.ok().map(|text| read_outlines(&text))
}

/// A track with the learner's progress.
pub(super) struct Way<'a> {
    pub track: &'a Outline,
    /// For each step, whether it is finished.
    pub done: Vec<bool>,
}

impl<'a> Way<'a> {
    pub fn new(track: &'a Outline, record: &Record, page: &Page) -> Self {
        let is_solved = |lab: &str| page.progress.labs.with_untracked(|labs| labs.contains(&(lab.to_owned(), true)));
        let is_done = |step: &Step| match step.path.strip_prefix("labs/") {
            Some(lab) => is_solved(lab),
            None => record.done.contains(&step.id),
        };
        Self { track, done: track.steps.iter().map(is_done).collect() }
    }

    /// The number of finished steps.
    pub fn finished(&self) -> usize {
        self.done.iter().filter(|is_done| **is_done).count()
    }

    fn trail(&self) -> Trail {
        let step = |(step, is_done): (&Step, &bool)| (step.path.clone(), step.title.clone(), *is_done);
        let steps = self.track.steps.iter().zip(&self.done).map(step).collect();
        Trail { slug: self.track.slug.clone(), title: self.track.title.clone(), steps }
    }

    fn position(&self, path: &str) -> Option<usize> {
        self.track.steps.iter().position(|step| step.path == path)
    }

    /// The first open step from a position on, or else the first one that was skipped.
    fn open_from(&self, start: usize) -> Option<&'a Step> {
        (start..self.done.len()).chain(0..start).find(|at| !self.done[*at]).map(|at| &self.track.steps[at])
    }

    /// The step with which to continue: the learner may have begun in the middle.
    pub fn current(&self, record: &Record) -> Option<&'a Step> {
        let last = record.last.as_ref().filter(|_| record.track == self.track.slug);
        self.open_from(last.and_then(|(path, _)| self.position(path)).unwrap_or(0))
    }

    /// Draws a bar with the number of finished steps.
    pub fn draw(&self, parent: &Element) -> Option<()> {
        let line = el("p", "track-progress").add_to(parent)?;
        // The text beside it says the same.
        el("progress", "")
            .with("max", &self.done.len().to_string())
            .with("value", &self.finished().to_string())
            .with("aria-hidden", "true")
            .add_to(&line)?;
        add(&line, "span", "", &format!("{} of {} steps done", self.finished(), self.done.len())).map(drop)
    }

    /// Makes a link to a step choose this track. A page that is no note or lab counts as done when it is opened.
    pub fn follow(&self, link: &Element, step: &Step) {
        let (track, visited) = (self.track.slug.clone(), (step.id != step.path).then(|| step.id.clone()));
        on_follow(link, move |record| {
            record.track.clone_from(&track);
            visited.iter().for_each(|step| record.finish(step));
        });
    }
}

/// Changes the record when a link is followed, also into another tab.
fn on_follow(link: &Element, change: impl Fn(&mut Record) + Clone + 'static) {
    for name in ["click", "auxclick"] {
        let change = change.clone();
        dom::listen(link, name, move |_: Event| Record::change(store::get(), &change));
    }
}

/// Remembers the open note or lab, and adds the next step to it.
pub(super) async fn build(page: &Page) -> Option<()> {
    let (place, path) = (dom::query(&page.body, ".note-footer, .step-place")?, page.route.path());
    let title = dom::query(&page.body.closest(".note").ok()??, "h1")?.text_content()?;
    Record::change(store::get(), |record| record.last = Some((path.clone(), title)));
    let (tracks, record) = (outlines(page).await?, Record::read(store::get()));
    let followed = tracks.iter().find(|track| track.slug == record.track);
    let mut way = followed.map(|track| Way::new(track, &record, page));
    page.progress.trail.set(way.as_ref().map(Way::trail));
    if let Some((way, at)) = way.as_mut().and_then(|way| way.position(&path).map(|at| (way, at))) {
        // In a track, its next step replaces the reading order.
        dom::query(&place, ".neighbours, .next-lab").iter().for_each(Element::remove);
        return next_step(page, &place, way, at);
    }
    // The card of a solved lab already names the next lab.
    if !place.class_list().contains("note-footer") {
        return None;
    }
    let line = el("p", "in-tracks").add_to(&place)?;
    if let Some(track) = followed {
        add(&line, "span", "", "Back to your track:")?;
        return page.link(&line, "", &format!("tracks/{}", track.slug), &track.title).map(drop);
    }
    for track in tracks.iter().filter(|track| track.steps.iter().any(|step| step.path == path)) {
        if !line.has_child_nodes() {
            add(&line, "span", "", "Tracks with this page:")?;
        }
        page.link(&line, "", &format!("tracks/{}", track.slug), &track.title)?;
    }
    Some(())
}

fn next_step(page: &Page, place: &Element, way: &mut Way, at: usize) -> Option<()> {
    let (nav, overview) = (el("div", "track-nav").add_to(place)?, format!("tracks/{}", way.track.slug));
    let line = add(&nav, "p", "", &format!("Step {} of {} in ", at + 1, way.done.len()))?;
    page.link(&line, "", &overview, &way.track.title)?;
    way.done[at] = true;
    let link = match way.open_from(at) {
        Some(step) => {
            let link = page.signpost(&nav, &step.path, "Next step", &step.title)?;
            way.follow(&link, step);
            link
        }
        None => page.signpost(&nav, &overview, "This is your last step", "See your progress")?,
    };
    // A lab is only finished by solving it.
    let here = way.track.steps[at].id.clone();
    if here.starts_with("notes/") {
        on_follow(&link, move |record| record.finish(&here));
    }
    Some(())
}
