//! What the site runs for a step of a lab, and what it makes of the [`News`] about that.

use crate::compare::plain;
use crate::runner::{ENDLESS, End, News, Stay};
use crate::scenario::{Script, Step};

/// How much of the output of a failed setup is shown, in bytes.
const OUTPUT_MAX: usize = 400;
/// The exit code after Ctrl-C.
pub const INTERRUPTED: i32 = 130;

/// What has to happen to an order before the step goes on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Wait {
    /// It ends, unless it is meant to run until Ctrl-C.
    ForEnd,
    /// It ends, or the runner stops waiting for it.
    ForRunner,
}

impl Wait {
    /// Whether this news ends the wait.
    pub fn is_over(self, news: &News) -> bool {
        match news {
            News::Ended(_) | News::Stays(Stay::Lasting, _) => true,
            News::Stays(..) => self == Self::ForRunner,
            _ => false,
        }
    }
}

impl Step {
    /// How long to wait for the last script of its setup. The reader's own terminal has to be free again.
    pub fn wait_for_setup(&self) -> Wait {
        if self.foreground.is_some() { Wait::ForEnd } else { Wait::ForRunner }
    }

    /// The index of the action for a block of the [solution](Self::solution), and how long to wait for it.
    pub fn solution_block(&self, position: usize) -> Option<(usize, Wait)> {
        let mut remaining = self.solution().skip(position);
        let (action, _) = remaining.next()?;

        let is_built_upon = remaining.next().is_some_and(|(_, next)| !next.interrupts && next.terminal.is_none());
        Some((action, if is_built_upon { Wait::ForEnd } else { Wait::ForRunner }))
    }
}

/// Follows a hidden script, and says what its reader would otherwise miss.
pub struct SetupReport {
    /// The file and the line of the script.
    place: String,
    /// The end of what it has printed.
    output: String,
    is_over: bool,
}

impl SetupReport {
    pub fn new(script: &Script) -> Self {
        Self { place: format!("{}:{}", script.file, script.line), output: String::new(), is_over: false }
    }

    /// Whether nothing waits for the script any longer.
    pub fn is_over(&self) -> bool {
        self.is_over
    }

    /// Takes news about the script. Returns a remark for the reader if it has met a notice or has failed.
    pub fn take(&mut self, news: &News) -> Option<String> {
        let failure = match news {
            News::Notice(text) => return Some(text.clone()),
            _ if self.is_over => return None,
            News::Output(text) => {
                self.output += text;
                self.output.drain(..self.output.ceil_char_boundary(self.output.len().saturating_sub(OUTPUT_MAX)));
                return None;
            }
            News::Stays(..) => Some(ENDLESS.to_owned()),
            News::Ended(End::Code(0)) => None,
            News::Ended(End::Code(code)) => Some(format!("The setup has ended with exit code {code}.")),
            News::Ended(_) => news.status(),
            _ => return None,
        };

        self.is_over = true;
        failure.map(|failure| format!("{}: {failure}\n{}", self.place, plain(&self.output)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::blocks::Block;
    use crate::scenario::Action;
    use protocol::TerminalId;

    const SLOW: News = News::Stays(Stay::Slow, TerminalId(0));

    fn report() -> SetupReport {
        SetupReport::new(&Script { file: "a.sh".into(), line: 3, text: String::new() })
    }

    #[test]
    fn a_slow_block_only_holds_up_one_that_builds_on_it() {
        let action = |is_link, interrupts| Action {
            block: Block { interrupts, ..Block::of_script("ls", 1) },
            is_link,
            is_inline: false,
        };
        let actions = vec![action(false, false), action(true, false), action(false, false), action(false, true)];
        let step = Step { actions, ..Step::default() };

        let blocks: Vec<_> = (0..4).filter_map(|position| step.solution_block(position)).collect();
        assert_eq!(blocks, [(0, Wait::ForEnd), (2, Wait::ForRunner), (3, Wait::ForRunner)]);
        assert!(!Wait::ForEnd.is_over(&SLOW) && Wait::ForRunner.is_over(&SLOW));
        assert!(Wait::ForEnd.is_over(&News::Stays(Stay::Lasting, TerminalId(0))));
    }

    #[test]
    fn a_failed_setup_is_reported_with_the_end_of_its_output() {
        let mut report = report();
        assert_eq!(report.take(&News::Output("é".repeat(300) + "!")), None);
        assert!(!report.is_over());

        let remark = report.take(&News::Ended(End::Code(2))).unwrap();
        assert_eq!(remark, format!("a.sh:3: The setup has ended with exit code 2.\n{}!", "é".repeat(199)));
        assert!(report.is_over());
    }

    #[test]
    fn an_endless_setup_is_reported_once_but_its_notices_still_show() {
        let mut report = report();
        assert!(report.take(&SLOW).unwrap().contains(ENDLESS));
        assert_eq!(report.take(&News::Ended(End::Code(1))), None);
        assert_eq!(report.take(&News::Notice("Not simulated.".into())).as_deref(), Some("Not simulated."));
    }
}
