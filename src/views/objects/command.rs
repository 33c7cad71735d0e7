//! Commands that the view and the panel offer for the console.

use crate::base::paint::{Node, el};

/// The flag for a namespace, unless `kubectl` needs none.
pub fn place(namespace: &str) -> String {
    if matches!(namespace, "" | "default") { String::new() } else { format!(" -n {namespace}") }
}

/// A button that puts a command into the console.
pub fn command(line: &str) -> Node {
    let button = el("button", "object-command").with("type", "button").with("title", "Put into the console");
    button.does(&format!("put {line}")).kid(el("code", "").text(line))
}
