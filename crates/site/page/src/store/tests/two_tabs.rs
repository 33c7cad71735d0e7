//! Two tabs do random work, go back, import, close and die, while writes fail and overlap. They use no locks, which is the
//! worst case. Whatever the store has acknowledged must be there for a new page.

use super::{Page, Profile, entry, export, file, import, line, run};
use crate::session::{Course, Record};
use crate::store::kinds::texts;
use crate::store::{Browser, Draft, Entry, Kind, Records, Store, Written};
use protocol::{Digest, Session, Setup};
use std::task::{Context, Waker};
use std::{cell::RefCell, pin::Pin, rc::Rc};

const SEEDS: u64 = 200;
const STEPS: u64 = 120;
const IDS: [&str; 2] = ["own", "lab/a"];
const KINDS: [Kind; 2] = [Kind::LabDrafts, Kind::Edits];

#[derive(Clone, Debug)]
enum Work {
    /// A session with all its inputs in order.
    Inputs(Digest),
    Text(Kind, String),
}

type Acknowledged = RefCell<Vec<Work>>;

/// Knuth's linear congruential generator.
struct Dice(u64);

impl Dice {
    fn below(&mut self, end: usize) -> usize {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) as usize % end
    }

    fn pick<T: Copy>(&mut self, all: &[T]) -> T {
        all[self.below(all.len())]
    }
}

struct Tab<'a> {
    page: Rc<Page<'a>>,
    open: Rc<RefCell<Draft>>,
    /// Everything that was done in it.
    done: Vec<Work>,
    flushing: Option<Pin<Box<dyn Future<Output = ()> + 'a>>>,
}

fn open(page: &Page, id: &str) -> Draft {
    run(page.collect());
    let new = || Draft::of(entry(id), Course::of(Session::fresh(1, Setup::default())), None);
    run(page.session(id)).ok().flatten().unwrap_or_else(new)
}

impl<'a> Tab<'a> {
    fn new(profile: &'a Profile, id: &str) -> Self {
        let page = Rc::new(Store::new(profile));
        Self { open: Rc::new(open(&page, id).into()), page, done: Vec::new(), flushing: None }
    }

    fn change(&mut self, now: u64, change: impl FnOnce(&mut Record)) {
        let Draft { entry, course, base, .. } = self.open.borrow().clone();
        let mut record = Record::continuing(course.expect("it is a session"));
        change(&mut record);
        let draft = Draft::of(Entry { changed_at: now, ..entry }, record.course(), base);
        self.done.push(Work::Inputs(draft.entry.digest));
        self.page.post(draft.clone());
        self.open.replace(draft);
    }

    fn go_back(&mut self, now: u64, dice: &mut Dice) {
        let mut copy = Draft { base: None, ..self.open.borrow().clone() };
        copy.entry.id = self.page.browser.new_id();
        self.page.post(copy);
        self.change(now, |record| {
            let mut session = record.session().clone();
            session.cut(dice.below(session.log.len() + 1), 0);
            *record = Record::of(session);
        });
    }

    /// Continues the flush up to its next pause, or begins one.
    fn flush(&mut self, acknowledged: &'a Acknowledged) {
        let (page, open, mut done) = (self.page.clone(), self.open.clone(), self.done.clone());
        done.retain(|work| matches!(work, Work::Inputs(_)));
        let flush = async move {
            let note = |of: &Entry, written: &Written| {
                let Draft { entry, base, .. } = &mut *open.borrow_mut();
                written.apply(of, entry, base);
            };
            if page.flush(&note).await.is_ok() {
                acknowledged.borrow_mut().extend(done);
            }
        };
        let mut flushing = self.flushing.take().unwrap_or_else(|| Box::pin(flush));
        if flushing.as_mut().poll(&mut Context::from_waker(Waker::noop())).is_pending() {
            self.flushing = Some(flushing);
        }
    }

    fn add_text(&mut self, kind: Kind, text: String) -> Option<Work> {
        let is_stored = self.page.set_record(kind, texts::replace(&self.page.record(kind), "", &text));
        self.done.push(Work::Text(kind, text));
        self.done.last().filter(|_| is_stored).cloned()
    }

    /// Returns its work if it could close without asking.
    fn hide(&self) -> Vec<Work> {
        if self.page.leave() && !self.page.has_unwritten_work() { self.done.clone() } else { Vec::new() }
    }
}

/// Opens a page in a copy of the profile, as if all tabs had died now.
fn assert_has(profile: &Profile, all: &[Work], when: &str) {
    let profile = profile.clone();
    profile.repair();
    let page = Store::new(&profile);
    run(page.collect());
    assert_eq!(run(page.flush(&|_, _| {})), Ok(()), "{when}");
    assert!(!page.has_pending(), "{when}");
    let read = |entry: &Entry| run(page.session(&entry.id)).expect(when);
    let sessions: Vec<Draft> = run(page.list()).0.iter().filter_map(read).collect();
    for work in all {
        let is_there = match work {
            Work::Inputs(digest) => sessions.iter().any(|session| session.continues(*digest)),
            Work::Text(kind, text) => texts::all(&page.record(*kind)).any(|found| found == text),
        };
        assert!(is_there, "{when}: {work:?} is lost");
    }
}

/// Takes the export of a tab to another browser and works there. Returns the export of that browser, and its work.
fn travel(tab: &Tab, now: u64, when: &str) -> (String, Vec<Work>) {
    let (other, (text, report)) = (Profile::default(), export(&tab.page));
    other.last_id.set((now + 1) << 32);
    import(&Store::new(&other), &text);
    if report.troubles.is_empty() {
        assert_has(&other, &tab.done, &format!("{when}, in the export"));
    }
    let mut there = Tab::new(&other, IDS[0]);
    there.change(now, |record| _ = record.add(line(when.into())));
    there.add_text(KINDS[0], when.into());
    (export(&there.page).0, there.done.clone())
}

/// Returns the number of acknowledgments.
fn play(seed: u64) -> usize {
    let (profile, acknowledged, mut dice) = (Profile::default(), Acknowledged::default(), Dice(seed));
    let mut tabs = [Tab::new(&profile, IDS[0]), Tab::new(&profile, IDS[0])];
    let acknowledge = |work: Vec<Work>| acknowledged.borrow_mut().extend(work);
    let mut backup = None;
    for now in 0..STEPS {
        let (tab, when) = (&mut tabs[dice.below(2)], format!("seed {seed}, step {now}"));
        match dice.below(50) {
            0..12 => tab.change(now, |record| _ = record.add(line(when))),
            12 => tab.change(now, |record| _ = record.add(file(when, dice.pick(&[5_000, 25_000])))),
            13..16 => tab.go_back(now, &mut dice),
            16..19 => acknowledge(Vec::from_iter(tab.add_text(dice.pick(&KINDS), when))),
            19..22 => acknowledge(tab.hide()),
            roll @ 22..26 => {
                acknowledge(if roll == 22 { Vec::new() } else { tab.hide() });
                *tab = Tab::new(&profile, dice.pick(&IDS));
            }
            26..28 if tab.flushing.is_none() => _ = tab.open.replace(open(&tab.page, dice.pick(&IDS))),
            28..32 => {
                profile.row_limit.set(dice.pick(&[None, None, None, Some(0), Some(130), Some(4_000)]));
                profile.value_limit.set(dice.pick(&[None, None, None, Some(0), Some(200), Some(4_000)]));
                profile.has_no_database.set(dice.below(8) == 0);
            }
            32 => match backup.take() {
                None => backup = Some(travel(tab, now, &when)),
                Some((text, work)) if import(&tab.page, &text).troubles.is_empty() => acknowledge(work),
                Some(_) => {}
            },
            33 => assert_has(&profile, &acknowledged.borrow(), &when),
            _ => (0..=dice.below(4)).for_each(|_| tab.flush(&acknowledged)),
        }
    }
    assert_has(&profile, &acknowledged.borrow(), &format!("seed {seed}"));
    acknowledged.take().len()
}

#[test]
fn everything_that_was_acknowledged_is_found() {
    let seeds = sample::seeds(SEEDS);
    let acknowledged: usize = seeds.clone().map(play).sum();
    assert!(acknowledged > 20 * seeds.count(), "only {acknowledged} acknowledgements");
}
