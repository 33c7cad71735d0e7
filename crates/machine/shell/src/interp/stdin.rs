//! Runs a script from standard input. Its writer may wait for the output of one command before it sends the next.

use super::Ran;
use super::shell::Shell;
use crate::grammar::Parser;
use crate::os::future::{Either, race};
use crate::os::meter::{self, Work};

/// After this many microseconds without input, the commands so far run.
const PAUSE: u64 = 20_000;

impl Shell {
    /// Runs the script, and returns its exit code. More than `limit` bytes at once end it.
    pub async fn run_stdin(&self, limit: usize) -> i32 {
        self.run_to_exit(Box::pin(self.run_arriving(limit))).await
    }

    async fn run_arriving(&self, limit: usize) -> Ran {
        let (mut received, mut line, mut is_new) = (Vec::new(), 1_u32, false);
        while received.len() <= limit {
            let chunk = match std::mem::take(&mut is_new) {
                true => race(self.process.stdin.read_chunk(), self.process.sleep(PAUSE)).await,
                false => Either::First(self.process.stdin.read_chunk().await),
            };
            match chunk {
                Either::First(Ok(chunk)) if !chunk.is_empty() => {
                    is_new = chunk.ends_with(b"\n");
                    received.extend(chunk);
                }
                Either::First(_) => return self.run_lines(&String::from_utf8_lossy(&received), line).await,
                Either::Second(()) => {
                    let text = String::from_utf8_lossy(&received);
                    if is_complete(&text) {
                        self.run_lines(&text, line).await?;
                        line = line.saturating_add(text.lines().count() as u32);
                        received.clear();
                    }
                }
            }
        }
        Ok(self.session.borrow().status)
    }
}

/// Whether the last command of a text needs no further lines.
fn is_complete(text: &str) -> bool {
    meter::count(Work::Scan, text.len());
    let mut parser = Parser::new(text, true);
    std::iter::from_fn(|| parser.next_command().transpose()).find_map(Result::err).is_none_or(|error| !error.incomplete)
}
