//! CSINodes.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    columns: &[NAME, shown("Drivers", |object, _| object.list("/spec/drivers").len().into()), AGE],
    ..PLAIN
};
