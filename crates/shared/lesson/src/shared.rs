//! The parts of the format that labs in steps have too. The crate `tutorial` reads those labs.

use crate::{Glossary, ParseError, front, html, lab, markdown};
use protocol::{LabSetup, Nodes};

const KEYS: [&str; 9] = ["title", "summary", "world", "machines", "members", "tls", "mirror", "flags", "etcd"];

/// The header of a lab in steps.
pub struct Header {
    pub title: String,
    pub summary: String,
    pub world: LabSetup,
    /// The number of the first line after it.
    pub end: u32,
}

/// Parses the header of a file, for a world with this name.
///
/// # Errors
/// The first mistake, with its line.
pub fn header(name: &str, text: &str) -> Result<Header, ParseError> {
    let (front, _, end) = front::split(text, &KEYS)?;
    let (title, summary) = (front.require("title")?, front.require("summary")?);
    Ok(Header { title, summary, world: lab::lab_setup(name, &front)?, end })
}

/// The world of a lab on these nodes, whose preparation waits until they are ready.
pub fn world(name: &str, nodes: Nodes) -> LabSetup {
    let steps = (!nodes.is_plain()).then(|| lab::kubernetes_ready(nodes)).into_iter().collect();
    LabSetup { name: name.to_owned(), members: 1, kubernetes: Some(nodes), steps, ..LabSetup::default() }
}

/// Renders the text of a `figure` block whose fence is at this line.
///
/// # Errors
/// The first mistake, with its line.
pub fn figure(text: &str, line: u32) -> Result<String, ParseError> {
    let body = markdown::parse(&format!("```figure\n{text}\n```"), line)?;
    Ok(html::blocks(&html::Context::new("", &Glossary::default()), &body.blocks))
}
