//! `etcdctl auth`: enables and disables authentication.

mod disable;
mod enable;
mod status;

use crate::flags::Command;

pub static AUTH: Command = Command::group(
    "auth",
    "<enable or disable>",
    "Switches authentication on and off",
    &[&enable::ENABLE, &disable::DISABLE, &status::STATUS],
);
