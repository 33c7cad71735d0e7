//! RuntimeClasses.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    check_change: |_, new, old, faults| validate::unchanged("handler", &new["handler"], &old["handler"], faults),
    columns: &[NAME, shown("Handler", text!("/handler")), AGE],
    ..PLAIN
};
