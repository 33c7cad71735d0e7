//! An overview: a note that asks nothing, and whose picture follows the section that you read.

use serde::{Deserialize, Serialize};

use crate::block::Block;
use crate::error::ParseError;
use crate::front::{self, Front};
use crate::spotlight::{Spotlight, focus};

/// What a `section` block says about the heading above it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Section {
    /// The ID of the heading.
    pub heading: String,
    /// Its name in the bar above the text, if it has a link there.
    pub label: Option<String>,
    /// The words of its `focus`; none for the whole cluster.
    pub focus: Vec<String>,
    /// The IDs in `components.md` of the parts that it explains.
    pub parts: Vec<String>,
}

impl Section {
    /// What the picture shows while you read it.
    pub fn spotlight(&self) -> Spotlight {
        Spotlight::about(focus::targets(&self.focus))
    }
}

/// Takes the `section` blocks out of the body of an overview. Any other note has no sections.
pub(crate) fn take_sections(front: &Front, blocks: &mut Vec<Block>) -> Result<Vec<Section>, ParseError> {
    let error = |what: &str| ParseError::new(front.line("layout"), what);
    match front.get("layout") {
        None | Some("chapters") => return Ok(Vec::new()),
        Some("overview") => {}
        Some(_) => return Err(error("`layout` is `overview` or `chapters`")),
    }

    let mut sections = Vec::new();
    for block in std::mem::take(blocks) {
        match block {
            Block::Code { language, text } if language == "section" => {
                let Some(Block::Heading { id, .. }) = blocks.last() else {
                    return Err(error("a `section` block has to follow a heading"));
                };
                sections.push(section(id, &text).map_err(|it| error(&format!("in the section `{id}`: {}", it.what)))?);
            }
            Block::Step(_) => return Err(error("an overview has run blocks instead of steps")),
            block => blocks.push(block),
        }
    }

    if sections.is_empty() {
        return Err(error("an overview needs a `section` block"));
    }
    Ok(sections)
}

fn section(heading: &str, text: &str) -> Result<Section, ParseError> {
    let (keys, ..) = front::split(&format!("---\n{text}\n---\n"), &["label", "focus", "parts"])?;
    Ok(Section {
        heading: heading.to_owned(),
        label: keys.get("label").map(str::to_owned),
        focus: keys.list("focus"),
        parts: keys.list("parts"),
    })
}
