//! The name of an incident in a link. A ticket must keep giving the same incident.

use std::fmt;

use super::AREAS;
use crate::exam::mix;

/// The names of the levels, for one, two and three faults.
pub const LEVELS: [&str; 3] = ["easy", "medium", "hard"];

/// `[SHAPE-]LEVEL-SEED[-AREA]`, as in `easy-4711` or `helm-medium-12-network`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ticket {
    /// See [`super::System::shape`].
    pub shape: String,
    /// The position in [`LEVELS`].
    level: usize,
    pub seed: u32,
    /// One of [`AREAS`], which all its faults have.
    pub area: Option<&'static str>,
}

impl Ticket {
    /// A ticket for the first shape. The levels repeat after the last one.
    pub fn new(level: usize, seed: u32) -> Self {
        Self { shape: String::new(), level: level % LEVELS.len(), seed, area: None }
    }

    /// The same ticket for another shape.
    pub fn of_shape(self, shape: &str) -> Self {
        Self { shape: shape.to_owned(), ..self }
    }

    /// The same ticket for the faults of one area, or of all.
    pub fn in_area(self, area: Option<&'static str>) -> Self {
        Self { area, ..self }
    }

    /// Whether it is the incident of a date such as 20260309. New shapes change which one a date has, so any counts.
    pub fn is_of_day(&self, date: u32) -> bool {
        (self.level, self.seed, self.area) == (1, date, None)
    }

    /// Reads the text of a link.
    pub fn parse(text: &str) -> Option<Self> {
        let words: Vec<&str> = text.split('-').collect();
        let level = |(at, word)| Some((at, LEVELS.iter().position(|name| name == word)?));
        let (at, level) = words.iter().enumerate().find_map(level)?;
        let (seed, rest) = words[at + 1..].split_first()?;
        let area = if rest.is_empty() { None } else { Some(AREAS.into_iter().find(|area| *area == rest.join("-"))?) };
        Some(Self { shape: words[..at].join("-"), level, seed: seed.parse().ok()?, area })
    }

    /// The position in [`LEVELS`].
    pub fn level(&self) -> usize {
        self.level
    }

    /// The name of its sessions, which is also its address.
    pub fn address(&self) -> String {
        format!("incidents#{self}")
    }

    pub(super) fn random(&self, name: &str) -> u64 {
        mix(u64::from(self.seed) << 2 | self.level as u64, name)
    }

    /// Takes the item with the lowest random number. A new file therefore only changes the incidents that draw it.
    pub(super) fn take<'a, T>(&self, items: &mut Vec<&'a T>, name: fn(&T) -> &str) -> Option<&'a T> {
        let first = (0..items.len()).min_by_key(|at| self.random(name(items[*at])))?;
        Some(items.remove(first))
    }
}

impl fmt::Display for Ticket {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if !self.shape.is_empty() {
            write!(f, "{}-", self.shape)?;
        }
        write!(f, "{}-{}", LEVELS[self.level], self.seed)?;
        self.area.map_or(Ok(()), |area| write!(f, "-{area}"))
    }
}
