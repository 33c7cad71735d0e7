//! The way through the course: the one thing that comes after each page, and what following a link records.

mod commands;
mod gaps;
mod history;

pub use gaps::Gap;
pub use history::{Course, History, Standing, TrackProgress};

use crate::store::kinds::learning::{Level, Record};
use lesson::site::{ESSAY, LEARN};
use lesson::track::{Item, ItemKind, Outline, PATH};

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
        Self { opens: Some((track.slug.clone(), (item.id.clone(), item.title.clone()))), seen: None }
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
    /// The link to the trial, if the lead leaves the short way.
    pub shortcut: Option<Lead>,
}

impl<'a> History<'a> {
    /// The tracks of the path in their order, and then the side roads.
    fn tracks(&self) -> impl Iterator<Item = &'a Outline> + use<'a> {
        let side_roads = self.course.tracks.iter().filter(|track| !PATH.contains(&track.slug.as_str()));
        self.path().chain(side_roads)
    }

    fn path(&self) -> impl Iterator<Item = &'a Outline> + use<'a> {
        let course = self.course;
        PATH.into_iter().filter_map(|slug| course.track(slug))
    }

    /// The track that the learner has begun from its page.
    pub fn chosen(&self) -> Option<&'a Outline> {
        self.course.track(&self.learning.track)
    }

    /// The track that the learner has chosen, or else the first with the note that they have opened last.
    pub fn followed(&self) -> Option<&'a Outline> {
        self.chosen().or_else(|| self.home_of(&self.learning.last.as_ref()?.0))
    }

    /// The first track with a note or a trial. Labs have an order of their own, so they lead into no track.
    fn home_of(&self, id: &str) -> Option<&'a Outline> {
        let leads_in = id.starts_with("notes/") || id.starts_with("trials/");
        self.tracks().find(|track| leads_in && track.items.iter().any(|item| item.id == id))
    }

    /// A link to an item, at the step where the learner has left it.
    pub fn lead_to(&self, track: &Outline, item: &Item, reason: &str) -> Lead {
        Lead { following: Following::item(track, item), ..self.resume(&item.id, &item.path, reason, &item.title) }
    }

    fn resume(&self, id: &str, path: &str, reason: &str, title: &str) -> Lead {
        match self.open_step(id) {
            Some((number, step)) => {
                Lead::new(&format!("{path}#step-{step}"), reason, &format!("{title}, step {number}"))
            }
            None => Lead::new(path, reason, title),
        }
    }

    /// Where the page with this address leads; `None` if it is not in the learner's track.
    ///
    /// The address is below the site's base, and has its part after `#`.
    pub fn onward(&self, address: &str) -> Option<Onward> {
        let page = page_of(address);
        let track = self.chosen().or_else(|| self.home_of(page))?;

        // An incident draws its own address, so only the link that has led to it tells which item it is.
        let was_opened = |item: &Item| self.learning.last.as_ref().is_some_and(|(id, _)| *id == item.id);
        let is_here = |item: &Item| match item.kind() {
            ItemKind::Drills(_) | ItemKind::Question => item.path == address,
            ItemKind::Incident(_) => page_of(&item.path) == page && was_opened(item),
            _ => item.path == page,
        };
        let at = track.items.iter().position(is_here)?;

        let mut progress = TrackProgress::new(track, self);
        progress.standings[at] = progress.standings[at].max(Standing::Seen);
        let has_just_passed = progress.is_passed() && track.items[at].kind() == ItemKind::Trial;

        let next = progress.open_from(at).filter(|_| !has_just_passed);
        let mut lead = match next {
            Some(item) => self.lead_to(track, item, announce(item)),
            None => self.after_track(track),
        };

        let ends_short_way = track.items[at].is_on_short_way
            && next.is_some_and(|next| !next.is_on_short_way && next.kind() != ItemKind::Trial);
        let trial = track.items.last().filter(|_| ends_short_way && !progress.is_passed());
        let mut shortcut = trial.map(|trial| self.lead_to(track, trial, "The short way ends here"));
        if shortcut.is_some() {
            "Or go on with the whole track".clone_into(&mut lead.reason);
        }

        for lead in shortcut.iter_mut().chain([&mut lead]) {
            lead.following.seen = Some(track.items[at].id.clone());
        }
        Some(Onward { track: track.clone(), number: at + 1, lead, shortcut })
    }

    /// The next track of the path that has something left. A side road leads to the beginning of the path.
    pub fn after_track(&self, finished: &Outline) -> Lead {
        let later = self.path().skip_while(|track| track.slug != finished.slug);
        let mut others = later.chain(self.path()).filter(|track| track.slug != finished.slug);

        let next = others.find_map(|track| Some((track, TrackProgress::new(track, self).current(self)?)));
        match next {
            Some((track, item)) => self.lead_to(track, item, &format!("Next track: {}", track.title)),
            None => Lead::new(LEARN.path, "You have reached the end of the path", "Choose what to learn next"),
        }
    }

    /// Where the learner was, for a visit that begins anywhere.
    pub fn continuation(&self) -> Lead {
        let followed = self.followed();
        let is_in_track = |id: &str| followed.is_some_and(|track| track.items.iter().any(|item| item.id == id));

        if let Some((id, title)) = self.learning.last.as_ref().filter(|(id, _)| !is_in_track(id)) {
            let is_page = id.starts_with("notes/") || id.starts_with("labs/");
            let is_unfinished = is_page && self.of_page(id) == Standing::New;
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

    /// The current page of the learner's track, or the beginning of the path if they follow none.
    pub fn way_back(&self) -> Lead {
        let Some(track) = self.followed().or_else(|| self.path().next()) else {
            return Lead::new(LEARN.path, "Start here", "Choose what to learn");
        };

        match TrackProgress::new(track, self).current(self) {
            Some(item) if item.id == ESSAY && self.open_step(ESSAY).is_none() => {
                self.lead_to(track, item, "Start here")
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

fn announce(item: &Item) -> &'static str {
    match item.kind() {
        ItemKind::Note(_) => "Next note",
        ItemKind::Lab(_) => "Next lab",
        ItemKind::Question => "Next question",
        _ => "Next",
    }
}
