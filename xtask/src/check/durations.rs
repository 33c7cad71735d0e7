//! How long each native test takes. The stable test harness does not say, so this follows the moments of its lines.

use std::time::Duration;

/// A test, and the wall-clock time that it took.
#[derive(Clone, Debug, PartialEq)]
pub struct Timed {
    pub name: String,
    pub time: Duration,
}

/// Follows the output of `cargo test`.
pub struct Stopwatch {
    /// How many tests a program runs at the same time.
    threads: usize,
    /// When the present test program has begun.
    began: Duration,
    /// Its finished tests in the order of their ends, each with the time since that beginning.
    ends: Vec<Timed>,
    pub tests: Vec<Timed>,
}

impl Stopwatch {
    pub fn new(threads: usize) -> Self {
        Self { threads, began: Duration::ZERO, ends: Vec::new(), tests: Vec::new() }
    }

    /// Takes a line that was printed at this moment.
    pub fn add_line(&mut self, line: &str, now: Duration) {
        if line.starts_with("running ") {
            self.began = now;
            self.ends.clear();
        } else if line.starts_with("test result: ") {
            self.finish_program();
        } else if let Some((name, _)) = line.strip_prefix("test ").and_then(|test| test.rsplit_once(" ... ")) {
            self.ends.push(Timed { name: name.trim_end().to_owned(), time: now - self.began });
        }
    }

    /// The harness starts its tests in the order of their names, each as soon as another has ended. If the ends show that
    /// a program has another order, its tests count as one.
    fn finish_program(&mut self) {
        let mut by_name: Vec<usize> = (0..self.ends.len()).collect();
        by_name.sort_by_key(|end| &self.ends[*end].name);

        let mut tests = Vec::new();
        for (position, end) in by_name.into_iter().enumerate() {
            let Timed { name, time } = self.ends[end].clone();
            match position.checked_sub(self.threads) {
                None => tests.push(Timed { name, time }),
                Some(freed) if freed < end => tests.push(Timed { name, time: time - self.ends[freed].time }),
                Some(_) => {
                    let name = format!("the {} tests from {} on", self.ends.len(), self.ends[0].name);
                    return self.tests.push(Timed { name, time: self.ends[self.ends.len() - 1].time });
                }
            }
        }
        self.tests.extend(tests);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The seconds of the tests of a program on two threads, in which these tests end at these seconds.
    fn seconds(ends: &[(&str, u64)]) -> Vec<(String, u64)> {
        let mut stopwatch = Stopwatch::new(2);
        stopwatch.add_line("running 4 tests", Duration::from_secs(100));
        for (name, end) in ends {
            stopwatch.add_line(&format!("test {name} ... ok"), Duration::from_secs(100 + end));
        }
        stopwatch.add_line("test result: ok. 4 passed", Duration::from_secs(200));
        stopwatch.tests.into_iter().map(|test| (test.name, test.time.as_secs())).collect()
    }

    #[test]
    fn a_test_begins_when_a_thread_is_free() {
        let expected = [("a", 9), ("b", 1), ("c", 2), ("d", 7)].map(|(name, time)| (name.to_owned(), time));
        assert_eq!(seconds(&[("b", 1), ("c", 3), ("a", 9), ("d", 10)]), expected);
    }

    #[test]
    fn tests_in_another_order_count_as_one() {
        assert_eq!(seconds(&[("d", 1), ("c", 3), ("a", 9), ("b", 10)]), [("the 4 tests from d on".to_owned(), 10)]);
    }
}
