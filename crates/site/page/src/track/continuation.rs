//! What comes next, for every page: what you have left half-done, or else what follows the last thing that you have
//! finished, in the track by which you came to it.

use super::{CHOOSE, Following, History, Lead, MOCK_EXAM, Standing, TrackProgress, etcd_way, has_page, page_of};
use crate::store::kinds::learning::Work;
use lesson::site::{ARCHITECTURE, LABS, LEARN};
use lesson::track::{CHOICES, ESSENTIALS, ETCD, EXAMS, Item, ItemKind, Outline};

/// The small line above a link to something half-done.
const RESUME: &str = "Continue where you were";

/// The place from which a page asks what comes next.
#[derive(Clone, Copy, Debug)]
pub enum Vantage<'a> {
    /// A page at which a visit begins, such as Learn.
    Home,
    /// The page of a track, which stays within it.
    Track(&'a Outline),
    /// The end of the page with this address, which is below the site's base and has its part after `#`.
    EndOf(&'a str),
}

/// The place of a page in the track by which the learner has come to it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Position<'a> {
    pub track: &'a Outline,
    /// The index of its item. For a note in chapters, that is the last one that the track has.
    pub index: usize,
}

impl<'a> History<'a> {
    /// The one next thing.
    pub fn next(&self, vantage: Vantage<'_>) -> Lead {
        match vantage {
            Vantage::Home => self.after_latest_work(None),
            Vantage::Track(track) => self.next_in(track),
            Vantage::EndOf(address) => match self.position(address) {
                Some(position) => self.after_page(position),
                None => self.after_latest_work(Some(page_of(address))),
            },
        }
    }

    /// `None` if the page with this address is a side trip. The address is as in [`Vantage::EndOf`].
    pub fn position(&self, address: &str) -> Option<Position<'a>> {
        let page = page_of(address);
        // An incident draws its own address, so only the link that has led to it tells which item it is.
        let was_opened = |item: &Item| self.learning.last.as_ref().is_some_and(|(id, _)| *id == item.id);
        let is_here = |item: &Item| match item.kind() {
            ItemKind::Drills(_) | ItemKind::Question => item.path == address,
            ItemKind::Incident(_) => page_of(&item.path) == page && was_opened(item),
            ItemKind::Chapter => page_of(&item.path) == page,
            _ => item.path == page || item.path == address,
        };
        let within = |track: &'a Outline| Some(Position { track, index: track.items.iter().rposition(is_here)? });

        let now = Work { page: page.to_owned(), track: self.learning.track.clone() };
        let earlier = self.learning.worked.iter().find(|work| work.page == page);
        let by_work = [Some(&now), earlier].into_iter().flatten().filter_map(|work| self.track_of(work));
        self.chosen().into_iter().chain(by_work).chain([etcd_way::outline()]).find_map(within)
    }

    /// The page of a track with which the learner goes on; `None` if the track is over.
    pub fn current<'t>(&self, track: &'t Outline) -> Option<&'t Item> {
        let is_in_track = |work: &Work| self.track_of(work).is_some_and(|own| own.slug == track.slug);
        let latest = self.recent_work().into_iter().find(is_in_track).and_then(|work| self.index_in(track, &work.page));

        let progress = TrackProgress::new(track, self);
        match latest {
            Some(index) if progress.is_open(index) => Some(&track.items[index]),
            _ if progress.is_passed() => None,
            Some(index) => progress.open_from(index + 1),
            None => progress.open_from(0),
        }
    }

    /// The track that the learner has begun from its page.
    pub fn chosen(&self) -> Option<&'a Outline> {
        self.course.track(&self.learning.track)
    }

    /// `leaving` is the page that asks, which must not lead to itself.
    fn after_latest_work(&self, leaving: Option<&str>) -> Lead {
        // An earlier release has not recorded whether anything came after the exam.
        if let Some(remedy) = self.remedy().filter(|_| self.learning.worked.is_empty()) {
            return remedy;
        }

        let mut work = self.recent_work().into_iter().filter(|work| Some(work.page.as_str()) != leaving);
        work.find_map(|work| self.after_work(&work)).unwrap_or_else(|| self.without_work(leaving))
    }

    /// `None` if it was a side trip that is over, so that earlier work decides.
    fn after_work(&self, work: &Work) -> Option<Lead> {
        let page = work.page.as_str();
        if page == MOCK_EXAM && self.is_under_way(page) {
            return Some(Lead::new("exam", RESUME, "Your mock exam"));
        }
        if let Some(remedy) = self.remedy().filter(|_| self.leads_to_remedy(page)) {
            return Some(remedy);
        }

        match self.track_of(work) {
            Some(track) => Some(self.next_in(track)),
            None if page == MOCK_EXAM => self.followed().map(|track| self.next_in(track)),
            None if self.is_under_way(page) => Some(self.resume(page, page, RESUME, self.title_of(page)?)),
            None if page.starts_with("labs/") && !self.is_side_trip(work) => Some(self.more_labs()),
            None => None,
        }
    }

    /// For a learner who has only looked at pages, or whose records are of an earlier release.
    fn without_work(&self, leaving: Option<&str>) -> Lead {
        if let Some(track) = self.followed() {
            return self.next_in(track);
        }

        // The overview is a door of the site, so reading it begins nothing.
        let is_lesson = |id: &str| (id.starts_with("notes/") || id.starts_with("labs/")) && id != ARCHITECTURE;
        if let Some((id, title)) = &self.learning.last
            && is_lesson(id)
            && Some(id.as_str()) != leaving
            && self.of_page(id) == Standing::New
        {
            return Lead::new(id, RESUME, title);
        }

        match self.tracks().next() {
            _ if !self.solved_labs.is_empty() => self.more_labs(),
            Some(first) => self.next_in(first),
            None => Lead::new(LEARN.path, "Start here", "Choose what to learn"),
        }
    }

    fn more_labs(&self) -> Lead {
        let solved = crate::words::count(self.solved_labs.len() as u32, "lab");
        Lead::new(LABS.path, &format!("You have solved {solved}"), "Continue with the labs")
    }

    fn next_in(&self, track: &Outline) -> Lead {
        match self.current(track) {
            Some(item) if track.slug == ESSENTIALS && *item == track.items[0] && !self.is_under_way(&item.id) => {
                let title = self.chapter(&item.id).map_or(&track.title, |(note, _)| &note.title);
                self.lead_to(track, item, &format!("Start “{title}”"))
            }
            Some(item) => self.lead_to(track, item, &format!("Continue “{}”", track.title)),
            None => self.after_track(track),
        }
    }

    fn after_page(&self, Position { track, index }: Position<'_>) -> Lead {
        let progress = TrackProgress::new(track, self);
        let here = &track.items[index];
        let has_just_passed = progress.is_passed() && here.kind() == ItemKind::Trial;

        let mut lead = match progress.open_after(index).filter(|_| !has_just_passed) {
            Some(item) => self.lead_to(track, item, announce(item)),
            None => self.after_track(track),
        };
        lead.following.seen = Some(here.id.clone());
        lead
    }

    /// What is left of the essentials if they are still ahead, or else the choice between the other tracks.
    fn after_track(&self, finished: &Outline) -> Lead {
        if etcd_way::is(finished) {
            return self.after_etcd_way();
        }

        let mut later = self.course.tracks.iter().skip_while(|track| track.slug != finished.slug).skip(1);
        if let Some(essentials) = later.find(|track| track.slug == ESSENTIALS)
            && let Some(item) = self.current(essentials)
        {
            return self.lead_to(essentials, item, &format!("Next track: {}", essentials.title));
        }
        choice_after(finished)
    }

    /// The track that the learner has left for it, or else the one on etcd.
    fn after_etcd_way(&self) -> Lead {
        let mut tracks = self.recent_work().into_iter().filter_map(|work| self.track_of(&work));
        let left = tracks.find(|track| !etcd_way::is(track));
        if let Some(track) = left.or(self.chosen()).filter(|track| self.is_open(track)) {
            return self.next_in(track);
        }

        let Some(track) = self.course.track(ETCD) else { return choice_after(etcd_way::outline()) };
        match self.current(track) {
            Some(item) => self.lead_to(track, item, &format!("Go on with the track “{}”", track.title)),
            None => choice_after(track),
        }
    }

    /// The pages that the learner has worked on, the latest first. What an earlier release has recorded comes last.
    fn recent_work(&self) -> Vec<Work> {
        let has_work = |page: &&String| self.is_under_way(page) || self.of_page(page).is_done();
        let last =
            self.learning.last.iter().map(|(page, _)| page).filter(|page| *page != ARCHITECTURE).filter(has_work);
        let trials = self.trials.iter().rev().filter(|trial| trial.is_unfinished()).map(|trial| &trial.name);

        let mut recent = self.learning.worked.clone();
        for page in trials.chain(last) {
            recent.push(Work { page: page.clone(), track: self.learning.track.clone() });
        }
        recent
    }

    /// The track by which the learner has come to a page. If they came by none, it is the page's own, unless they have
    /// only stepped aside from another.
    fn track_of(&self, work: &Work) -> Option<&'a Outline> {
        let has_it = |track: &&Outline| has_page(track, &work.page);
        let can_lead_away = work.page.starts_with("trials/") || !self.is_side_trip(work);

        let came_by = self.course.track(&work.track).filter(has_it);
        let way = Some(etcd_way::outline()).filter(has_it);
        came_by.or(way).or_else(|| self.home_of(&work.page).filter(|_| can_lead_away))
    }

    /// Whether the learner was following a track that they have not finished.
    fn is_side_trip(&self, work: &Work) -> bool {
        let way = Some(etcd_way::outline()).filter(|way| way.slug == work.track);
        self.course.track(&work.track).or(way).is_some_and(|track| self.is_open(track))
    }

    /// Whether a track has anything left to do.
    pub(super) fn is_open(&self, track: &Outline) -> bool {
        let progress = TrackProgress::new(track, self);
        !progress.is_passed() && progress.open_from(0).is_some()
    }

    /// The index of a page in a track. Of a note in chapters, that is the one which the learner has reached.
    fn index_in(&self, track: &Outline, page: &str) -> Option<usize> {
        let step = self.open_step(page).map(|(number, _)| number - 1);
        let has_step =
            |item: &Item| self.chapter(&item.id).zip(step).is_some_and(|((_, it), step)| it.steps.contains(&step));
        let is_page = |item: &Item| page_of(&item.id) == page;

        let reached = track.items.iter().position(|item| is_page(item) && has_step(item));
        let finished = || track.items.iter().rposition(|item| is_page(item) && self.standing(item).is_done());
        reached.or_else(finished).or_else(|| track.items.iter().position(is_page))
    }

    /// The essentials, the tracks to choose from, those for the exams, and then the side roads.
    fn tracks(&self) -> impl Iterator<Item = &'a Outline> + use<'a> {
        let course = self.course;
        let main = || [ESSENTIALS].into_iter().chain(CHOICES).chain(EXAMS);
        let side_roads = course.tracks.iter().filter(move |track| main().all(|slug| slug != track.slug));
        main().filter_map(|slug| course.track(slug)).chain(side_roads)
    }

    /// The first track with a note or a trial. Labs have an order of their own, so they lead into no track.
    pub(super) fn home_of(&self, id: &str) -> Option<&'a Outline> {
        let leads_in = id.starts_with("notes/") || id.starts_with("trials/");
        self.tracks().find(|track| leads_in && has_page(track, id))
    }

    /// The title of a note or a lab; `None` if the site no longer has it.
    fn title_of(&self, id: &str) -> Option<&'a str> {
        let syllabus = &self.course.syllabus;
        match id.split_once('/')? {
            ("notes", slug) => syllabus.title(slug),
            ("labs", slug) => Some(&syllabus.lab(slug)?.title),
            _ => None,
        }
    }

    /// A link to an item, at the step where the learner has left it.
    fn lead_to(&self, track: &Outline, item: &Item, reason: &str) -> Lead {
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
}

/// The link to the choice between the tracks.
fn choice_after(finished: &Outline) -> Lead {
    let reason = format!("You have reached the end of “{}”", finished.title);
    Lead::new(&format!("{}#{CHOOSE}", LEARN.path), &reason, "Choose what to learn next")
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
