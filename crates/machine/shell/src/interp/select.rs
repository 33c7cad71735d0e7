//! `select`: lets the user pick one of several words (bash: execute_cmd.c, `select_query`).

use super::Ran;
use super::compound::Turn;
use super::io::Io;
use super::script::Step;
use super::shell::Shell;
use crate::grammar::ast::{List, Word};
use crate::os::future::LocalBoxFuture;

/// The maximum length of an answer.
const LINE_LIMIT: usize = 1 << 16;

impl Shell {
    pub(super) fn select<'a>(
        &'a self,
        name: &'a str,
        words: Option<&'a [Word]>,
        body: &'a List,
        io: &'a Io,
    ) -> LocalBoxFuture<'a, Ran> {
        Box::pin(async move {
            let words = match words {
                Some(words) => self.words(words, io).await?,
                None => self.session.borrow().positional.clone(),
            };
            if words.is_empty() {
                return Ok(0);
            }
            let _step = self.under(Step::Whole);
            let mut shows_menu = true;
            loop {
                let Some(word) = self.ask(&words, shows_menu, io).await else { return Ok(1) };
                if let Err(refused) = self.session.borrow_mut().assign(name, &word, false) {
                    self.complain(io, &refused.0);
                    return Ok(1);
                }
                if let Turn::Leave = self.turn(body, io).await? {
                    return Ok(0);
                }
                shows_menu = self.session.borrow().get("REPLY").is_some_and(str::is_empty);
            }
        })
    }

    /// Shows the menu and the prompt `PS3`, and returns the chosen word; empty if there is none with that number.
    /// Returns `None` at the end of the input.
    async fn ask(&self, words: &[String], mut shows_menu: bool, io: &Io) -> Option<String> {
        loop {
            let prompt = self.session.borrow().get("PS3").unwrap_or("#? ").to_owned();
            let width = self.session.borrow().get("COLUMNS").and_then(|width| width.parse().ok()).unwrap_or(80);
            let text = if shows_menu { menu(words, width) } else { String::new() };
            io.stderr().put(text + &prompt);
            let Ok(Some(line)) = io.stdin().read_line(LINE_LIMIT).await else {
                io.stdout().put("\n");
                return None;
            };
            let answer = String::from_utf8_lossy(&line).trim().to_owned();
            self.session.borrow_mut().set("REPLY", &answer);
            if answer.is_empty() {
                shows_menu = true;
                continue;
            }
            let number = answer.parse::<usize>().unwrap_or(0);
            return Some(words.get(number.wrapping_sub(1)).cloned().unwrap_or_default());
        }
    }
}

/// Arranges the words in columns that are filled from top to bottom, with tabs between them.
fn menu(words: &[String], width: usize) -> String {
    let digits = |number: usize| number.to_string().len();
    let count = words.len();
    let longest = words.iter().map(|word| word.chars().count()).max().unwrap_or(0);
    let cell = longest + digits(count) + 4;
    let mut rows = count.div_ceil((width / cell).max(1));
    if rows == 1 {
        rows = count;
    }
    let mut out = String::new();
    for row in 0..rows {
        let mut column = 0;
        for at in (row..count).step_by(rows) {
            let number = if column == 0 { digits(rows) } else { digits(count) };
            out.push_str(&format!("{:>number$}) {}", at + 1, words[at]));
            let (mut end, next) = (column + number + 2 + words[at].chars().count(), column + cell);
            while at + rows < count && end < next {
                let tab = next / 8 > end / 8;
                out.push(if tab { '\t' } else { ' ' });
                end += if tab { 8 - end % 8 } else { 1 };
            }
            column = next;
        }
        out.push('\n');
    }
    out
}
