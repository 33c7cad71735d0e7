//! `etcdctl alarm`: the alarms of members.

mod disarm;
mod list;

use crate::flags::CommandSpec;

pub static ALARM: CommandSpec =
    CommandSpec::group("alarm <subcommand>", "Works with alarms", &[&disarm::DISARM, &list::LIST]);
