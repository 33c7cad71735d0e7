//! Leases.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    defaults: |lease| set(lease, "spec", || json!({})),
    columns: &[NAME, shown("Holder", text!("/spec/holderIdentity")), AGE],
    ..PLAIN
};
