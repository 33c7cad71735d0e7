//! The header key `tools`: what a note with steps needs besides its picture and the console.

use serde::{Deserialize, Serialize};

use crate::error::ParseError;
use crate::front::Front;

/// The tools around the picture that a lesson shows without being asked.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tools {
    /// The tabs above the picture.
    pub tabs: bool,
    pub timeline: bool,
}

impl Tools {
    pub(crate) fn read(front: &Front) -> Result<Self, ParseError> {
        let mut tools = Self::default();
        for name in front.list("tools") {
            match name.as_str() {
                "tabs" => tools.tabs = true,
                "timeline" => tools.timeline = true,
                _ => {
                    let what = format!("unknown tool `{name}`; write `tabs`, `timeline` or both");
                    return Err(ParseError::new(front.line("tools"), what));
                }
            }
        }
        Ok(tools)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn tools(header: &str) -> Result<Tools, ParseError> {
        let text = format!("---\ntitle: T\nsummary: S.\nsection: A\n{header}\n---\nPause the timeline in a tab.\n");
        Ok(crate::parse_note("notes/1-short.md", &text)?.data().tools)
    }

    #[test]
    fn only_the_header_names_tools() {
        assert_eq!(tools(""), Ok(Tools::default()));
        assert_eq!(tools("tools: timeline"), Ok(Tools { tabs: false, timeline: true }));
        assert_eq!(tools("tools: timeline, tabs"), Ok(Tools { tabs: true, timeline: true }));
    }

    #[test]
    fn an_unknown_tool_is_an_error_in_its_line() {
        assert_eq!(tools("tools: clock").unwrap_err().line, 5);
    }
}
