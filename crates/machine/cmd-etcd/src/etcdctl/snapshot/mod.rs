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
)
.examples(EXAMPLES);

const EXAMPLES: &[(&str, &str)] = &[
    ("Back up the member on this machine", "etcdctl snapshot save backup.db"),
    (
        "Back up a member that requires a client certificate",
        "etcdctl --endpoints=https://127.0.0.1:2379 --cacert=ca.crt --cert=client.crt --key=client.key snapshot save \
         backup.db",
    ),
    ("Log in first, if authentication is enabled", "etcdctl --user=root:PASSWORD snapshot save backup.db"),
    ("Put the date into the name of the file", "etcdctl snapshot save backup-$(date +%F).db"),
];
