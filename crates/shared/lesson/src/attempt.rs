//! Other solutions of a lab or an exam task, which prove that its check is right.

use serde::{Deserialize, Serialize};

use crate::block::Block;
use crate::text::inline_text;

/// A block in the section `## Also right` or `## Wrong`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Attempt {
    /// Whether the check has to accept it.
    pub is_right: bool,
    /// The sentence before the block, or empty.
    pub about: String,
    pub commands: String,
}

/// The attempts in the section with this title.
pub(crate) fn of_section(title: &str, blocks: &[Block]) -> Result<Vec<Attempt>, String> {
    let (mut attempts, mut about) = (Vec::new(), String::new());
    for block in blocks {
        match block {
            Block::Paragraph(words) => about = inline_text(words),
            Block::Code { language, text } if language == "sh" => attempts.push(Attempt {
                is_right: title != "Wrong",
                about: std::mem::take(&mut about),
                commands: text.clone(),
            }),
            _ => return Err(format!("`## {title}` has only sentences and `sh` fences")),
        }
    }
    if attempts.is_empty() { Err(format!("`## {title}` needs an `sh` fence for each solution")) } else { Ok(attempts) }
}
