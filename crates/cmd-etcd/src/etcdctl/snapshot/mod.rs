//! `etcdctl snapshot`: backups.

mod restore;
mod save;
mod status;

use crate::flags::Command;

pub static SNAPSHOT: Command = Command::group(
    "snapshot",
    "<subcommand>",
    "Saves a member's data, and works with what was saved",
    &[&save::SAVE, &restore::RESTORE, &status::STATUS],
);
