//! Chooses the drills of a round, and their order.

use crate::store::kinds::drills::Record;
use lesson::drill::{Deck, Drill, Drills};
use lesson::exam::mix;
use serde::{Deserialize, Serialize};

/// The most drills in a round. With ten, the reviews leave too little room to learn a core in two weeks.
const DRILLS_MAX: usize = 12;
/// The same in another site's page, as `docs/embed.md` promises.
const EMBEDDED_DRILLS_MAX: usize = 10;
/// The most worked examples in a round.
const EXAMPLES_MAX: usize = 6;
/// The most commands that the learner has seen and not yet been asked for.
const UNASKED_MAX: usize = 3;

/// A drill with its deck.
pub type Entry<'a> = (&'a Deck, &'a Drill);

/// How rounds treat drills that the learner has not met.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Mode {
    /// Each comes as a worked example first, unless they have found its command in a note.
    Teaching,
    /// The learner has chosen to be asked at once.
    Asking,
    /// The page around the frame teaches, and nothing is remembered.
    Embedded,
}

/// Why a drill has a turn in the round.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Purpose {
    /// It is shown with its answer, and not graded.
    Example,
    /// It is asked after its example.
    Recall,
    /// It is asked without an example.
    Question,
}

/// The turns of a round of the named drills. Reviews take their places first, so nothing new comes while one waits.
pub fn plan<'a>(
    drills: &'a Drills,
    names: &str,
    mode: Mode,
    record: &Record,
    today: u32,
    seed: u64,
) -> Vec<(Entry<'a>, Purpose)> {
    let pool = drills.for_round(names);
    let mut due = Vec::new();
    let mut new = Vec::new();
    let mut early = Vec::new();
    for (position, ((_, drill), depth)) in pool.iter().zip(depths(&pool)).enumerate() {
        let core_rank = drills.core.iter().position(|id| *id == drill.id);
        match record.card(&drill.id) {
            Some(card) if card.is_due(today) => due.push((core_rank.is_none(), card.due().into(), position)),
            Some(card) => early.push((card.is_known(), mix(seed, &drill.id), position)),
            None => new.push((core_rank.is_none(), core_rank.unwrap_or(depth) as u64, position)),
        }
    }

    let mut room = if mode == Mode::Embedded { EMBEDDED_DRILLS_MAX } else { DRILLS_MAX };
    let mut questions = take_first(&mut due, room);
    room -= questions.len();

    // A command that the learner has found in a note is asked at once.
    let needs_example = |position: &usize| mode == Mode::Teaching && !record.is_found(&pool[*position].1.id);
    let (mut lessons, known): (Vec<_>, Vec<_>) = take_first(&mut new, room).into_iter().partition(needs_example);
    room -= lessons.len() + known.len();
    questions.extend(known);

    // Early answers earn nothing, so they only fill a round once there is nothing else to learn.
    if lessons.len() <= EXAMPLES_MAX {
        questions.extend(take_first(&mut early, room));
    }
    lessons.truncate(EXAMPLES_MAX);

    // In the order of the files, drills with the same world follow each other.
    questions.sort_unstable();
    let is_due = |position: &usize| record.card(&pool[*position].1.id).is_some_and(|card| card.is_due(today));
    let (reviews, others): (Vec<_>, Vec<_>) = questions.into_iter().partition(is_due);

    interleave(&reviews, &others, &lessons).into_iter().map(|(position, purpose)| (pool[position], purpose)).collect()
}

/// A rank for each drill, by which the basics of later decks come before the finer points of earlier ones.
fn depths(pool: &[Entry<'_>]) -> Vec<usize> {
    let decks = pool.chunk_by(|one, other| one.0.slug == other.0.slug).enumerate();
    decks.flat_map(|(number, drills)| (2 * number..).take(drills.len())).collect()
}

/// Removes the candidates with the lowest keys, and returns their positions in the pool.
fn take_first(candidates: &mut Vec<(bool, u64, usize)>, count: usize) -> Vec<usize> {
    candidates.sort_unstable();
    candidates.drain(..count.min(candidates.len())).map(|(.., position)| position).collect()
}

/// Begins with what is due, and puts other turns between each example and its recall.
fn interleave(reviews: &[usize], questions: &[usize], lessons: &[usize]) -> Vec<(usize, Purpose)> {
    let ask = |position: &usize| (*position, Purpose::Question);
    let mut examples = lessons.iter().map(|position| (*position, Purpose::Example));

    let mut turns: Vec<_> = reviews.iter().map(ask).collect();
    turns.extend(examples.by_ref().take(UNASKED_MAX));
    turns.extend(questions.iter().map(ask));
    for position in lessons {
        turns.push((*position, Purpose::Recall));
        turns.extend(examples.next());
    }
    turns
}
