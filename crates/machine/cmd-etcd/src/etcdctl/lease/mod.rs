//! `etcdctl lease`: leases, which limit the lifetime of keys.

mod grant;
mod keep_alive;
mod list;
mod revoke;
mod timetolive;

use crate::flags::Command;

use crate::invocation::Exit;

pub static LEASE: Command = Command::group(
    "lease",
    "<subcommand>",
    "Works with leases",
    &[&grant::GRANT, &revoke::REVOKE, &timetolive::TIMETOLIVE, &list::LIST, &keep_alive::KEEP_ALIVE],
);

/// Parses a lease id in hexadecimal.
fn lease_id(text: &str) -> Result<i64, Exit> {
    go_compat::parse_int(text, 16).map_err(|e| Exit::bad_args(format!("bad lease ID arg ({e}), expecting ID in Hex")))
}
