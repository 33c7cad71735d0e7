//! `[[ … ]]`.

use super::command::trace_word;
use super::io::Io;
use super::pattern::unescape;
use super::shell::Shell;
use super::{Flow, Ran};
use crate::grammar::ast::{Cond, Part, Word};
use crate::os::future::LocalBoxFuture;
use crate::tools::test;

impl Shell {
    pub(super) async fn cond(&self, cond: &Cond, io: &Io) -> Ran {
        match self.cond_holds(cond, io).await? {
            Ok(holds) => Ok(i32::from(!holds)),
            Err(message) => {
                self.complain(io, &message);
                Ok(2)
            }
        }
    }

    fn cond_holds<'a>(&'a self, cond: &'a Cond, io: &'a Io) -> LocalBoxFuture<'a, Result<Result<bool, String>, Flow>> {
        Box::pin(async move {
            Ok(match cond {
                Cond::Not(inner) => self.cond_holds(inner, io).await?.map(|holds| !holds),
                Cond::And(left, right) => match self.cond_holds(left, io).await? {
                    Ok(true) => self.cond_holds(right, io).await?,
                    other => other,
                },
                Cond::Or(left, right) => match self.cond_holds(left, io).await? {
                    Ok(false) => self.cond_holds(right, io).await?,
                    other => other,
                },
                Cond::Word(word) => {
                    let text = self.word_text(word, io).await?;
                    self.trace_command(io, || format!("[[ -n {} ]]", trace_word(&text))).await;
                    Ok(!text.is_empty())
                }
                Cond::Unary(operator, word) => {
                    let text = self.word_text(word, io).await?;
                    self.trace_command(io, || format!("[[ {operator} {} ]]", trace_word(&text))).await;
                    test::unary(&self.as_process(Vec::new(), io), operator, &text)
                }
                Cond::Binary(left, operator, right) => self.cond_binary(left, operator, right, io).await?,
            })
        })
    }

    async fn cond_binary(
        &self,
        left: &Word,
        operator: &str,
        right: &Word,
        io: &Io,
    ) -> Result<Result<bool, String>, Flow> {
        let text = self.word_text(left, io).await?;
        let is_regex = operator == "=~";
        let pattern = if is_regex { self.regex_text(right, io).await? } else { self.word_pattern(right, io).await? };
        let right = if is_regex { pattern.clone() } else { unescape(&pattern) };
        self.trace_command(io, || format!("[[ {} {operator} {right} ]]", trace_word(&text))).await;
        Ok(match operator {
            "=" | "==" => Ok(self.matches(&pattern, &text, true)),
            "!=" => Ok(!self.matches(&pattern, &text, true)),
            "=~" => {
                let utilities = self.process.load(self.kernel().code.utilities).await;
                self.match_regex(utilities, &text, &pattern)
            }
            "<" => Ok(text < right),
            ">" => Ok(text > right),
            "-eq" | "-ne" | "-lt" | "-le" | "-gt" | "-ge" => {
                let (left, right) = (self.number(&text, io)?, self.number(&right, io)?);
                Ok(test::compare(operator, left.cmp(&right)))
            }
            _ => test::binary(&self.as_process(Vec::new(), io), &text, operator, &right),
        })
    }

    fn number(&self, text: &str, io: &Io) -> Result<i64, Flow> {
        match self.evaluate(text) {
            Ok(value) => Ok(value),
            Err(message) => {
                self.complain(io, &format!("[[: {message}"));
                Err(Flow::Abort(1))
            }
        }
    }

    /// The right side of `=~`. Quoted parts match literally.
    async fn regex_text(&self, word: &Word, io: &Io) -> Result<String, Flow> {
        let mut out = String::new();
        for part in &word.parts {
            let single = Word { parts: vec![part.clone()] };
            let text = self.word_text(&single, io).await?;
            match part {
                Part::Quoted(_) | Part::Double(_) => out.push_str(&crate::tools::regex::escape(&text)),
                _ => out.push_str(&text),
            }
        }
        Ok(out)
    }

    fn match_regex(&self, utilities: &crate::Utilities, text: &str, pattern: &str) -> Result<bool, String> {
        let found = (utilities.search)(pattern, text);
        let groups = found.map_err(|error| format!("[[: {pattern}: {error}"))?;
        let items = groups.iter().flatten().map(|group| group.clone().unwrap_or_default());
        self.session.borrow_mut().set_array("BASH_REMATCH", items);
        Ok(groups.is_some())
    }
}
