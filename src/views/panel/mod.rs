//! What the panel has for a component or an object.

mod actions;
mod commands;
mod deeds;
mod details;
mod now;
mod object;
mod part;
mod partners;
mod pods;
mod watches;

pub(crate) use details::lazy_details;
pub(crate) use now::lazy_log;
pub(crate) use object::lazy_yaml;
pub(crate) use part::{lazy_brief_panel, lazy_controller_panel, lazy_part_panel};
