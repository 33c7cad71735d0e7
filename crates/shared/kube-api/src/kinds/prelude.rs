//! Common imports for the files of kinds.

pub(crate) use calendar::rfc3339;
pub(crate) use json::{Value, json};

pub(crate) use super::{PLAIN, Strategy};
pub(crate) use crate::defaults::{self, items, protocol, set};
pub(crate) use crate::table::cells::*;
pub(crate) use crate::table::{
    AGE, CONTAINERS, CREATED, IMAGES, NAME, PHASE, SELECTOR, count, human, shown, text, wide,
};
pub(crate) use crate::validate::internal::{difference, shown as internal};
pub(crate) use crate::validate::workloads::{at_least_zero, counts, same_selector, spec_fields, template, workload};
pub(crate) use crate::validate::{self, Faults, IMMUTABLE, immutable, names, without};
pub(crate) use crate::{Object, quantity};
