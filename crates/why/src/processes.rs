//! Faults that are imposed on a process from outside.

use crate::case::Case;
use protocol::{Fault, Power};

/// Explains why a process that is alive does not work, and returns whether that is so. `shown` shows its silence.
pub fn imposed(case: &mut Case, name: &str, title: &str, shown: &str) -> bool {
    let Some(process) = case.scene.process(name).filter(|process| process.power != Power::Stopped) else {
        return false;
    };
    let (state, faults): (&str, &[Fault]) = match (process.cut_outgoing, process.cut_incoming) {
        _ if process.power == Power::Paused => ("is paused: its process exists, but does nothing", &[Fault::Pause]),
        (true, true) => {
            ("runs, but is cut off from the network", &[Fault::CutOff, Fault::CutIncoming, Fault::CutOutgoing])
        }
        (true, false) => ("runs, but nothing that it sends arrives", &[Fault::CutOutgoing]),
        (false, true) => ("runs, but nothing arrives at it", &[Fault::CutIncoming]),
        _ if process.stopped_clock => {
            ("runs, but its clock has stopped, so none of its timers fires", &[Fault::StopClock])
        }
        _ if process.slow_disk => ("needs more than a second for each write to its disk", &[Fault::SlowDisk]),
        _ => return false,
    };
    case.show(&format!("{title} {state}."), shown);
    case.blame_fault(name, title, faults);
    true
}
