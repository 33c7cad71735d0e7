//! VolumeAttributesClasses.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    short_names: &["vac"],
    check_change: |_, new, old, faults| {
        ["driverName", "parameters"].into_iter().for_each(|field| validate::not_updated(field, new, old, faults));
    },
    columns: &[NAME, shown("DriverName", text!("/driverName")), AGE],
    ..PLAIN
};
