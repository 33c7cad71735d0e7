//! Quotes from logs.

use super::say;
use super::words::{on_node, quote, within};
use crate::case::{Link, Purpose};
use crate::logs::{Cause, Source};
use protocol::Step;

/// A sentence with the command that prints a log.
pub fn logged(text: String, source: &Source) -> Step {
    let command = match source {
        Source::Terminal => None,
        Source::Unit { node, name } => Some(on_node(node, &format!("journalctl -u {name}"))),
        Source::Runtime { node, id } => Some(on_node(node, &format!("crictl logs {}", id.get(..13).unwrap_or(id)))),
        Source::Pod { pod, container, is_previous } => {
            let container = container.as_ref().map_or_else(String::new, |name| format!(" -c {name}"));
            let previous = if *is_previous { " --previous" } else { "" };
            Some(format!("kubectl logs {}{}{container}{previous}", pod.name(), within(pod.namespace())))
        }
    };
    Step { command, ..say(text) }
}

impl Link for (Source, Cause) {
    fn purpose(&self) -> Purpose {
        if matches!(self.1, Cause::Empty) { Purpose::Unknown } else { Purpose::Detail }
    }

    fn step(&self) -> Step {
        let text = match &self.1 {
            Cause::Error(line) => format!("Its log says: {}", quote(line)),
            Cause::KubeletError(line) => format!("The kubelet's log says: {}", quote(line)),
            Cause::LastLine(line) => format!("The last line in its log is: {}", quote(line)),
            Cause::BeforeExit(line) => format!("Before that, it logs: {}", quote(line)),
            Cause::Empty => "It logs nothing, so Kubarium does not know why.".into(),
        };
        logged(text, &self.0)
    }
}
