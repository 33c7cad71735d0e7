//! A work queue, in which each key occurs once and is processed by one worker at a time. Failed keys are retried with a
//! back-off (`client-go/util/workqueue`).

use super::Key;
use sim::{Cause, Micros, Time};
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// The first retry follows after 5 ms. The delay doubles with each failure, up to 1000 s.
const FIRST: u64 = 5_000;
const LONGEST: u64 = 1_000_000_000;

/// The keys of objects to process.
#[derive(Clone, Debug, Default)]
pub struct Queue {
    ready: VecDeque<Key>,
    /// Keys in `ready`, and keys that were added again while they were processed, with their causes.
    dirty: BTreeMap<Key, Cause>,
    busy: BTreeSet<Key>,
    later: BTreeMap<Key, (Time, Cause)>,
    /// The same keys by time.
    dates: BTreeSet<(Time, Key)>,
    failures: BTreeMap<Key, u32>,
}

impl Queue {
    /// Adds a key, unless it is already in the queue.
    pub fn add(&mut self, key: Key, cause: Cause) {
        if self.dirty.contains_key(&key) {
            return;
        }
        if !self.busy.contains(&key) {
            self.ready.push_back(key.clone());
        }
        self.dirty.insert(key, cause);
    }

    /// Adds a key after a delay. If it is already scheduled, the earlier time applies.
    pub fn add_after(&mut self, key: Key, at: Time, cause: Cause) {
        let due = self.later.entry(key.clone()).or_insert((at, cause));
        if at < due.0 {
            self.dates.remove(&(due.0, key.clone()));
            due.0 = at;
        }
        self.dates.insert((due.0, key));
    }

    /// Adds a key again after a failure.
    pub fn retry(&mut self, key: Key, now: Time, cause: Cause) {
        let count = self.failures.entry(key.clone()).or_default();
        let delay = FIRST.saturating_mul(1 << (*count).min(30)).min(LONGEST);
        *count += 1;
        self.add_after(key, now + Micros(delay), cause);
    }

    /// The number of failures since the last success.
    pub fn failures(&self, key: &str) -> u32 {
        self.failures.get(key).copied().unwrap_or(0)
    }

    /// Resets the failures of a key after a success.
    pub fn forget(&mut self, key: &str) {
        self.failures.remove(key);
    }

    /// Takes the next key. It is busy until [`Queue::done`].
    pub fn next(&mut self, now: Time) -> Option<(Key, Cause)> {
        if !self.dates.is_empty() {
            self.enqueue_due(now);
        }
        let key = self.ready.pop_front()?;
        let cause = self.dirty.remove(&key).unwrap_or_default();
        self.busy.insert(key.clone());
        Some((key, cause))
    }

    /// Marks a key as processed.
    pub fn done(&mut self, key: &Key) {
        self.busy.remove(key);
        if self.dirty.contains_key(key) {
            self.ready.push_back(key.clone());
        }
    }

    /// The number of keys that are being processed.
    pub fn busy(&self) -> usize {
        self.busy.len()
    }

    /// The number of keys that are ready to be processed.
    pub fn len(&self) -> usize {
        self.ready.len()
    }

    /// Whether no key is ready to be processed.
    pub fn is_empty(&self) -> bool {
        self.ready.is_empty()
    }

    /// The time of the next scheduled key.
    pub fn next_wakeup(&self) -> Option<Time> {
        self.dates.first().map(|(at, _)| *at)
    }

    fn enqueue_due(&mut self, now: Time) {
        while self.dates.first().is_some_and(|(at, _)| *at <= now)
            && let Some((_, key)) = self.dates.pop_first()
        {
            if let Some((_, cause)) = self.later.remove(&key) {
                self.add(key, cause);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn keys(queue: &mut Queue, now: u64) -> Vec<String> {
        std::iter::from_fn(|| queue.next(Time(now))).map(|(key, _)| key.to_string()).collect()
    }

    #[test]
    fn queued_key_is_unique_and_processed_by_one_worker() {
        let mut queue = Queue::default();
        for key in ["a", "b", "a"] {
            queue.add(key.into(), Cause::default());
        }
        assert_eq!(keys(&mut queue, 0), ["a", "b"]);
        queue.add("a".into(), Cause::default());
        assert!(keys(&mut queue, 0).is_empty());
        queue.done(&"a".into());
        assert_eq!(keys(&mut queue, 0), ["a"]);
    }

    #[test]
    fn retry_delay_doubles_until_the_key_is_forgotten() {
        let mut queue = Queue::default();
        let mut wait = |forget: bool| {
            if forget {
                queue.forget("a");
            }
            queue.retry("a".into(), Time(0), Cause::default());
            let at = queue.next_wakeup().unwrap_or_default();
            assert_eq!(keys(&mut queue, at.0), ["a"]);
            queue.done(&"a".into());
            at.0
        };
        assert_eq!([wait(false), wait(false), wait(false), wait(true)], [5_000, 10_000, 20_000, 5_000]);
    }
}
