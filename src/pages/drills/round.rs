//! A round: which drills it asks, and what happens after each answer.

use super::screen::{Action, Screen};
use super::{prompt, view, world::World};
use crate::base::dom::today;
use crate::base::{dom, paint};
use crate::link::embed::{self, Event};
use crate::link::store;
use crate::link::store::kinds::drills::Record;
use crate::views::console::editing::Line;
use lesson::drill::{Deck, Drill, Drills, Judgment, Question};
use protocol::trial::Outcome;

const LENGTH: usize = 10;
/// The most drills that are due in a round, as long as there are new ones.
const DUE_MAX: usize = 7;

pub type Entry<'a> = (&'a Deck, &'a Drill);

/// A drill of the round, and what has become of it.
pub struct Turn<'a> {
    pub deck: &'a Deck,
    pub drill: &'a Drill,
    /// `None` until its stage is prepared.
    pub question: Option<Question>,
    pub answers: Vec<Answer>,
    /// The line that waits for its verdict.
    pub pending: Option<String>,
    pub is_revealed: bool,
    pub grade: Option<Grade>,
    /// The completions after Tab.
    pub candidates: Vec<String>,
}

pub struct Answer {
    pub line: String,
    pub outcome: Outcome,
    pub judgment: Judgment,
}

/// What the first try has decided.
#[derive(Clone, Copy)]
pub struct Grade {
    pub is_known: bool,
    /// The days until the drill is due again.
    pub days: u32,
}

impl<'a> Turn<'a> {
    fn new((deck, drill): Entry<'a>) -> Self {
        let (answers, candidates) = (Vec::new(), Vec::new());
        Self { deck, drill, question: None, answers, pending: None, is_revealed: false, grade: None, candidates }
    }

    /// The first right answer.
    pub fn solution(&self) -> Option<&Answer> {
        self.answers.iter().find(|answer| answer.judgment.miss.is_none())
    }

    pub fn is_known(&self) -> bool {
        self.grade.is_some_and(|grade| grade.is_known)
    }

    /// The task and the model answer, with their values.
    pub fn texts(&self) -> Option<(String, String)> {
        let question = self.question.as_ref()?;
        Some((question.fill(&self.drill.task), question.fill(self.drill.right.first()?)))
    }

    fn record(&mut self, is_known: bool) {
        let id = &self.drill.id;
        self.grade.get_or_insert_with(|| Grade {
            is_known,
            days: Record::change(store::get(), |record| record.answer(id, is_known, today())),
        });
    }
}

/// Plays rounds of drills from the pool, until the learner leaves.
pub async fn play(screen: &Screen, drills: &Drills, pool: &[Entry<'_>]) -> Result<(), String> {
    let (mut entries, mut previous) = (choose(pool, &Record::read(store::get()), today(), dom::random_seed()), None);
    loop {
        let mut turns: Vec<Turn<'_>> = entries.into_iter().map(Turn::new).collect();
        for at in 0..turns.len() {
            screen.paint(view::round(screen, &turns, at));
            // A frame that has just loaded must not take the focus from the page around it.
            if !screen.router.embedded || previous.is_some() || !screen.is_page() {
                dom::focus(prompt::ID);
            }
            let world = World::open(screen, &turns[at].deck.world, previous).await?;
            ask(screen, &world, drills, &mut turns, at).await?;
            previous = Some(world);
        }
        screen.paint(view::summary(screen, &turns));
        _ = paint::focus_on("repeat") || paint::focus_on("start");
        if screen.is_page() && turns.iter().all(|turn| turn.solution().is_some()) {
            embed::tell(screen.router, Event::Solved);
        }
        entries = loop {
            match screen.actions.next().await? {
                Action::Start => break choose(pool, &Record::read(store::get()), today(), dom::random_seed()),
                Action::RepeatMissed => {
                    break turns.iter().filter(|turn| !turn.is_known()).map(|turn| (turn.deck, turn.drill)).collect();
                }
                _ => {}
            }
        };
    }
}

/// Asks one drill, until the learner goes on.
async fn ask(screen: &Screen, world: &World, drills: &Drills, turns: &mut [Turn<'_>], at: usize) -> Result<(), String> {
    let draw = |turns: &[Turn<'_>]| screen.paint(view::round(screen, turns, at));
    let mut run = async |trial| world.run(trial).await;
    let mut question = Question::pose(drills, turns[at].drill, dom::random_seed(), &mut run).await?;
    turns[at].question = Some(question.clone());
    draw(turns);
    // The learner reads and types in the meantime.
    question.rehearse(&mut run).await?;
    loop {
        let (action, turn) = (screen.actions.next().await?, &mut turns[at]);
        turn.candidates.clear();
        match action {
            Action::Submit(line) if line.is_empty() && turn.solution().is_some() => return Ok(()),
            Action::Submit(line) if !line.is_empty() => {
                turn.pending = Some(line.clone());
                draw(turns);
                let (outcome, turn) = (run(question.trial(&line)).await?, &mut turns[at]);
                let judgment = question.judge(&line, &outcome)?;
                turn.record(judgment.miss.is_none());
                turn.pending = None;
                turn.answers.push(Answer { line, outcome, judgment });
            }
            Action::Next if turn.grade.is_some() => {
                prompt::take();
                return Ok(());
            }
            Action::Reveal => {
                turn.record(false);
                turn.is_revealed = true;
            }
            Action::Complete => turn.candidates = prompt::complete(world, &question.fill(&turn.drill.task)).await?,
            Action::Recall => {
                if let Some(Answer { line, .. }) = turn.answers.last() {
                    prompt::show(&Line { text: line.clone(), cursor: line.len() });
                }
            }
            _ => {}
        }
        draw(turns);
        dom::query(&screen.root, ".drill-verdict").iter().for_each(dom::keep_in_sight);
    }
}

/// The drills of a round: those that are due, then new ones, then any others.
fn choose<'a>(pool: &[Entry<'a>], record: &Record, today: u32, seed: u64) -> Vec<Entry<'a>> {
    let (mut due, mut new, mut others) = (Vec::new(), Vec::new(), Vec::new());
    let places = (0..).zip(pool.chunk_by(|one, other| one.0.slug == other.0.slug));
    // The basics of later decks come before the finer points of earlier ones.
    let depths = places.flat_map(|(deck, drills)| (2 * deck..).take(drills.len()));
    for (at, ((_, drill), depth)) in pool.iter().zip(depths).enumerate() {
        match record.card(&drill.id) {
            Some(card) if card.due() <= today => due.push((u64::from(card.due()), at)),
            Some(_) => others.push((lesson::exam::mix(seed, &drill.id), at)),
            None => new.push((depth, at)),
        }
    }
    [&mut due, &mut new, &mut others].into_iter().for_each(|list| list.sort_unstable());
    let (first, overflow) = due.split_at(due.len().min(DUE_MAX));
    let chosen: Vec<usize> =
        [first, &new, overflow, &others].concat().into_iter().take(LENGTH).map(|(_, at)| at).collect();
    // In the order of the files, drills with the same world follow each other.
    pool.iter().enumerate().filter(|(at, _)| chosen.contains(at)).map(|(_, entry)| *entry).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_round_has_what_is_due_and_leaves_room_for_new_drills() {
        let head = "---\ntitle: T\ntool: etcdctl\nnote: n\n---\nDo.\n view: v\n right: a\n wrong: b # No.\n".to_owned();
        let deck = lesson::drill::parse_deck("t.md", &(0..30).fold(head, |text, n| format!("{text}## {n}\n"))).unwrap();
        let pool: Vec<_> = deck.drills.iter().map(|drill| (&deck, drill)).collect();
        let mut record = Record::default();
        (0..10).for_each(|n| _ = record.answer(&format!("t/{n}"), n != 8, 100));
        let round =
            |day| choose(&pool, &record, day, 1).iter().map(|(_, drill)| &*drill.command).collect::<Vec<_>>().join(" ");
        assert_eq!(round(100), "10 11 12 13 14 15 16 17 18 19");
        assert_eq!(round(101), "8 10 11 12 13 14 15 16 17 18");
        assert_eq!(round(200), "0 1 2 3 4 5 8 10 11 12");
    }
}
