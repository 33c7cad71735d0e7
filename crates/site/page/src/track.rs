//! The way through the course: the one thing that comes after each page, and what following a link records.

mod advice;
mod history;

pub use advice::Gap;
pub(crate) use advice::missed_tasks;
pub use history::{Course, History, Standing, TrackProgress};

use crate::store::kinds::learning::{Level, Record};
use lesson::site::LEARN;
use lesson::track::{CHOICES, ESSENTIALS, Item, ItemKind, Outline};

/// The ID of the heading on Learn below which you choose a track.
pub const CHOOSE: &str = "choose";

/// What following a link changes in the learner's record.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Following {
    /// The track that the learner follows from then on, with the ID and the title of the item that they open.
    opens: Option<(String, (String, String))>,
    /// The ID of the page that they leave. Going on proves no more than that they have seen it.
    seen: Option<String>,
}

impl Following {
    /// A link to an item chooses its track.
    pub fn item(track: &Outline, item: &Item) -> Self {
        let page = page_of(&item.id).to_owned();
        Self { opens: Some((track.slug.clone(), (page, item.title.clone()))), seen: None }
    }

    /// The slug of the track that it chooses.
    pub fn track(&self) -> Option<&String> {
        self.opens.as_ref().map(|(track, _)| track)
    }

    pub fn apply(&self, record: &mut Record) {
        if let Some((track, item)) = &self.opens {
            record.track.clone_from(track);
            record.last = Some(item.clone());
        }
        if let Some(id) = &self.seen {
            record.levels.reach(id, Level::Seen);
        }
    }
}

/// A link to the next thing to do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lead {
    /// Below the site's base.
    pub address: String,
    /// The small line above the title.
    pub reason: String,
    pub title: String,
    pub following: Following,
}

impl Lead {
    /// A link that records nothing.
    pub fn new(address: &str, reason: &str, title: &str) -> Self {
        Self { address: address.into(), reason: reason.into(), title: title.into(), following: Following::default() }
    }
}

/// Where a page of a track leads.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Onward {
    pub track: Outline,
    /// The page's place in the track, counted from 1.
    pub number: usize,
    pub lead: Lead,
}

impl<'a> History<'a> {
    /// The essentials, the tracks to choose from, and then the side roads.
    fn tracks(&self) -> impl Iterator<Item = &'a Outline> + use<'a> {
        let course = self.course;
        let main = || [ESSENTIALS].into_iter().chain(CHOICES);
        let side_roads = course.tracks.iter().filter(move |track| main().all(|slug| slug != track.slug));
        main().filter_map(|slug| course.track(slug)).chain(side_roads)
    }

    /// The track that the learner has begun from its page.
    pub fn chosen(&self) -> Option<&'a Outline> {
        self.course.track(&self.learning.track)
    }

    /// The first track with a note or a trial. Labs have an order of their own, so they lead into no track.
    fn home_of(&self, id: &str) -> Option<&'a Outline> {
        let leads_in = id.starts_with("notes/") || id.starts_with("trials/");
        self.tracks().find(|track| leads_in && has_page(track, id))
    }

    /// A link to an item, at the step where the learner has left it.
    pub fn lead_to(&self, track: &Outline, item: &Item, reason: &str) -> Lead {
        Lead { following: Following::item(track, item), ..self.resume(&item.id, &item.path, reason, &item.title) }
    }

    fn resume(&self, id: &str, path: &str, reason: &str, title: &str) -> Lead {
        let Some((number, step)) = self.open_step(id) else { return Lead::new(path, reason, title) };
        let page = page_of(path);
        let note = page.strip_prefix("notes/").and_then(|slug| self.course.syllabus.note(slug));
        let chapter = note.and_then(|note| note.chapters.iter().find(|it| it.steps.contains(&(number - 1))));

        // Each chapter counts its own tasks.
        let number = number + note.map_or(0, |note| note.steps[number - 1].figures_before);
        let (title, number) = chapter.map_or((title, number), |it| (it.title.as_str(), number - it.steps.start));
        match chapter.filter(|_| number == 1) {
            Some(chapter) => Lead::new(&format!("{page}#{}", chapter.id), reason, title),
            None => Lead::new(&format!("{page}#step-{step}"), reason, &format!("{title}, step {number}")),
        }
    }

    /// Where the page with this address leads; `None` if it is not in the learner's track.
    ///
    /// The address is below the site's base, and has its part after `#`. A note in chapters leads on from the last
    /// one that the track has.
    pub fn onward(&self, address: &str) -> Option<Onward> {
        let page = page_of(address);
        let track = self.chosen().or_else(|| self.home_of(page))?;

        // An incident draws its own address, so only the link that has led to it tells which item it is.
        let was_opened = |item: &Item| self.learning.last.as_ref().is_some_and(|(id, _)| *id == item.id);
        let is_here = |item: &Item| match item.kind() {
            ItemKind::Drills(_) | ItemKind::Question => item.path == address,
            ItemKind::Incident(_) => page_of(&item.path) == page && was_opened(item),
            ItemKind::Chapter => page_of(&item.path) == page,
            _ => item.path == page,
        };
        let at = track.items.iter().rposition(is_here)?;

        let mut progress = TrackProgress::new(track, self);
        progress.standings[at] = progress.standings[at].max(Standing::Seen);
        let has_just_passed = progress.is_passed() && track.items[at].kind() == ItemKind::Trial;

        let next = progress.open_from(at).filter(|_| !has_just_passed);
        let mut lead = match next {
            Some(item) => self.lead_to(track, item, announce(item)),
            None => self.after_track(track),
        };

        lead.following.seen = Some(track.items[at].id.clone());
        Some(Onward { track: track.clone(), number: at + 1, lead })
    }

    /// What is left of the essentials if they are still ahead, or else the choice between the other tracks.
    pub fn after_track(&self, finished: &Outline) -> Lead {
        let mut later = self.course.tracks.iter().skip_while(|track| track.slug != finished.slug).skip(1);
        if let Some(essentials) = later.find(|track| track.slug == ESSENTIALS)
            && let Some(item) = TrackProgress::new(essentials, self).current(self)
        {
            return self.lead_to(essentials, item, &format!("Next track: {}", essentials.title));
        }

        let reason = format!("You have reached the end of “{}”", finished.title);
        Lead::new(&format!("{}#{CHOOSE}", LEARN.path), &reason, "Choose what to learn next")
    }

    /// Where the learner was. [`Self::advice`] puts what they have missed before it.
    pub fn continuation(&self) -> Lead {
        let followed = self.followed();
        let is_in_track = |id: &str| followed.is_some_and(|track| has_page(track, id));

        if let Some((id, title)) = self.learning.last.as_ref().filter(|(id, _)| !is_in_track(id)) {
            let is_page = id.starts_with("notes/") || id.starts_with("labs/");
            let is_unfinished = is_page && id != lesson::site::ARCHITECTURE && self.of_page(id) == Standing::New;
            // A look at another page does not lead away from a track, but work in it does.
            if is_unfinished && followed.is_none() || self.is_under_way(id) {
                return self.resume(id, id, "Continue where you were", title);
            }
        }

        match followed {
            None if !self.solved_labs.is_empty() => {
                let solved = crate::words::count(self.solved_labs.len() as u32, "lab");
                Lead::new("labs", &format!("You have solved {solved}"), "Continue with the labs")
            }
            _ => self.way_back(),
        }
    }

    /// The current page of the learner's track, or of the essentials if they follow none.
    pub fn way_back(&self) -> Lead {
        let Some(track) = self.followed().or_else(|| self.tracks().next()) else {
            return Lead::new(LEARN.path, "Start here", "Choose what to learn");
        };

        match TrackProgress::new(track, self).current(self) {
            Some(item) if track.slug == ESSENTIALS && *item == track.items[0] && !self.is_under_way(&item.id) => {
                let title = self.chapter(&item.id).map_or(&track.title, |(note, _)| &note.title);
                self.lead_to(track, item, &format!("Start “{title}”"))
            }
            Some(item) => self.lead_to(track, item, &format!("Continue “{}”", track.title)),
            None => self.after_track(track),
        }
    }
}

/// An address without its query and its part after `#`.
pub(crate) fn page_of(address: &str) -> &str {
    address.split_once(['?', '#']).map_or(address, |(page, _)| page)
}

/// Whether a track has the page with this ID, or a chapter of it.
fn has_page(track: &Outline, id: &str) -> bool {
    track.items.iter().any(|item| page_of(&item.id) == id)
}

fn announce(item: &Item) -> &'static str {
    match item.kind() {
        ItemKind::Note(_) => "Next note",
        ItemKind::Chapter => "Next chapter",
        ItemKind::Lab(_) => "Next lab",
        ItemKind::Question => "Next question",
        _ => "Next",
    }
}
