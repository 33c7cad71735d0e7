//! When the page's voice speaks. Screen readers lose or reorder words that come too close to other changes of the page.
//!
//! All times are in milliseconds.

/// How long the first words wait for others, and for the changes of the page that come with them.
const GATHERING: f64 = 150.0;
/// The least time between two utterances. Chromium reports changes in batches, and those of one batch in any order.
const GAP: f64 = 500.0;
/// Orca ignores live regions while it has more than 50 events to handle, and a new line makes two.
const HARMLESS_LINES: usize = 20;
/// The time that it gets for each line beyond that, and for all of them.
const LINE_TIME: f64 = 8.0;
const LINES_TIME_MAX: f64 = 4_000.0;

/// The words that wait to be spoken.
#[derive(Default)]
pub struct Queue {
    waiting: Vec<String>,
    /// When the oldest of them came.
    waiting_since: f64,
    /// When the screen reader will have taken in the latest utterance and the latest lines.
    free_at: f64,
    spoken_count: u32,
}

/// What the voice does next.
#[derive(Debug, PartialEq, Eq)]
pub enum Turn {
    Wait(i32),
    Speak(Utterance),
}

/// The text of one announcement.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Utterance {
    pub number: u32,
    pub text: String,
}

impl Queue {
    /// Adds words, and returns whether they are the first that wait.
    pub fn add(&mut self, words: String, now: f64) -> bool {
        if words.trim().is_empty() {
            return false;
        }

        let is_first = self.waiting.is_empty();
        if is_first {
            self.waiting_since = now;
        }
        self.waiting.push(words);
        is_first
    }

    /// Notes that the page gets so many new lines.
    pub fn wait_for_lines(&mut self, count: usize, now: f64) {
        if count > HARMLESS_LINES {
            let free_at = self.free_at.max(now + GAP) + count as f64 * LINE_TIME;
            self.free_at = free_at.min(now + LINES_TIME_MAX);
        }
    }

    /// Takes all words that wait, if their time has come. Endless output only delays them for a while.
    pub fn take(&mut self, now: f64) -> Turn {
        let due_at = self.free_at.clamp(self.waiting_since + GATHERING, self.waiting_since + 2.0 * LINES_TIME_MAX);
        if now < due_at {
            return Turn::Wait((due_at - now).ceil() as i32);
        }

        self.free_at = self.free_at.max(now + GAP);
        self.spoken_count += 1;
        let mut text = std::mem::take(&mut self.waiting).join("\n");
        // Orca drops a text that equals the one before it, such as the second `OK`.
        if self.spoken_count.is_multiple_of(2) {
            text.push('\u{a0}');
        }
        Turn::Speak(Utterance { number: self.spoken_count, text })
    }
}

#[cfg(test)]
mod tests {
    use super::{Queue, Turn};

    fn spoken(turn: Turn) -> String {
        match turn {
            Turn::Speak(utterance) => utterance.text,
            Turn::Wait(milliseconds) => panic!("the words wait for {milliseconds} ms"),
        }
    }

    #[test]
    fn words_that_come_together_are_one_utterance() {
        let mut queue = Queue::default();
        assert!(!queue.add(" ".into(), 0.0));
        assert!(queue.add("OK".into(), 0.0));
        assert!(!queue.add("Done.".into(), 100.0));

        assert_eq!(queue.take(100.0), Turn::Wait(50));
        assert_eq!(spoken(queue.take(150.0)), "OK\nDone.");
    }

    #[test]
    fn the_same_words_again_keep_their_distance_and_differ() {
        let mut queue = Queue::default();
        queue.add("OK".into(), 0.0);
        let first = spoken(queue.take(150.0));

        queue.add("OK".into(), 200.0);
        assert_eq!(queue.take(350.0), Turn::Wait(300));
        let second = spoken(queue.take(650.0));
        assert!(second != first && second.trim() == first);
    }

    #[test]
    fn words_wait_for_long_output_but_not_for_short_output() {
        for (lines, wait) in [(3, 150), (100, 1_300), (100_000, 4_000)] {
            let mut queue = Queue::default();
            queue.wait_for_lines(lines, 0.0);
            queue.add("Done.".into(), 0.0);
            assert_eq!(queue.take(0.0), Turn::Wait(wait));
        }
    }

    #[test]
    fn endless_output_does_not_silence_the_page() {
        let mut queue = Queue::default();
        queue.add("The output goes on.".into(), 0.0);
        queue.wait_for_lines(1_000, 8_000.0);
        assert_eq!(spoken(queue.take(8_000.0)), "The output goes on.");
    }
}
