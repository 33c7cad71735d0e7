//! `etcdctl alarm`: the alarms of members.

mod disarm;
mod list;

use crate::flags::Command;

pub static ALARM: Command =
    Command::group("alarm", "<subcommand>", "Works with alarms", &[&disarm::DISARM, &list::LIST]);
