//! ServiceAccounts.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy { short_names: &["sa"], ..PLAIN };
