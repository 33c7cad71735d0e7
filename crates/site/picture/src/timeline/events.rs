//! The past as a list. Unlike the track, it has every kind of input, however old.

use super::{track, words};
use protocol::{Logged, timeline::Timeline};

/// The most inputs in the list.
const INPUTS_MAX: usize = 200;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Entry {
    /// World time in microseconds.
    pub at: u64,
    pub text: String,
    pub class: &'static str,
    pub kind: Kind,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Kind {
    Consequence,
    /// With its index in the log, and the id of its command if that can be followed.
    Input {
        index: usize,
        command: Option<u64>,
    },
}

/// Inputs and consequences, the latest first.
pub fn list(timeline: &Timeline, inputs: &[Logged]) -> Vec<Entry> {
    let mut entries = Vec::new();
    for mark in timeline.marks.iter().rev().filter(|mark| !mark.event.is_input()) {
        let text = words::sentence(&mark.event);
        entries.push(Entry { at: mark.at, text, class: track::class(&mark.event), kind: Kind::Consequence });
    }

    let named =
        inputs.iter().enumerate().rev().filter_map(|(index, of)| Some((index, of.at, words::input(&of.input)?)));
    for (index, at, text) in named.take(INPUTS_MAX) {
        let mut commands = timeline.marks.iter().filter_map(|mark| words::followed(&mark.event));
        let command = commands.find(|command| command.started_at == at).map(|command| command.id);

        let place = entries.partition_point(|entry| entry.at >= at);
        entries.insert(place, Entry { at, text, class: "is-input", kind: Kind::Input { index, command } });
    }
    entries
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocol::timeline::{Event, Mark};
    use protocol::{Input, TerminalId};

    #[test]
    fn inputs_and_consequences_are_listed_together_with_the_latest_first() {
        let mark = Mark { at: 5, event: Event::Node { name: "worker1".into(), is_ready: false } };
        let typed = |at, text: &str| Logged { at, input: Input::Submit { terminal: TerminalId(0), text: text.into() } };

        let entries = list(&Timeline { marks: vec![mark], ..Timeline::default() }, &[typed(2, "ls"), typed(9, "pwd")]);
        let texts: Vec<&str> = entries.iter().map(|entry| entry.text.as_str()).collect();
        assert_eq!(texts, ["pwd", "worker1 is NotReady", "ls"]);
        assert_eq!(entries[0].kind, Kind::Input { index: 1, command: None });
    }
}
