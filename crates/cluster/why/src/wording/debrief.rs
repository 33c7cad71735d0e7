//! The debrief of a lab.

use super::words::{clock, count, listed, typed};
use crate::Tally;
use crate::debrief::{Act, Needless, Outage};
use protocol::Finding;

pub fn traffic(service: &str, tally: &Tally) -> String {
    let failed = if tally.failed == 0 { "None".to_owned() } else { tally.failed.to_string() };
    format!("Visitors sent {} to the Service {service}. {failed} of them failed.", count(tally.sent, "request"))
}

/// An outage, and the last change before it.
pub fn outage(outage: &Outage, last: Option<&Act>) -> Finding {
    let (from, until) = (clock(outage.from), clock(outage.until));
    let time = if from == until { format!("At {from}") } else { format!("From {from} to {until}") };
    let before = match last {
        Some(act) => format!("Your last change before that: you {}.", actions(act)),
        None => "You had changed nothing before that.".into(),
    };
    let text = format!("{time}, {} failed. {}. {before}", count(outage.failed, "request"), outage.reason);
    Finding { text, command: last.and_then(|act| act.command).map(typed) }
}

pub fn act(act: &Act, needless: Option<Needless>) -> Finding {
    let remark = match needless {
        Some(Needless::Unrelated) => " Neither the task nor its solution mentions this.",
        Some(Needless::Undone) => " A later command undid this.",
        None => "",
    };
    Finding { text: format!("At {}, you {}.{remark}", clock(act.at()), actions(act)), command: act.command.map(typed) }
}

fn actions(act: &Act) -> String {
    let mut all: Vec<String> = act.actions().map(ToString::to_string).collect();
    all.dedup();
    listed(&all)
}
