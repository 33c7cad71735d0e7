//! ServiceCIDRs.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy { check_change, columns: &[NAME, shown("CIDRs", cidrs), AGE], ..PLAIN };

/// A range of the other IP family can be added.
fn check_change(_: &str, new: &Value, old: &Object, faults: &mut Faults) {
    for (at, before) in old.list("/spec/cidrs").iter().enumerate() {
        validate::unchanged(&format!("spec.cidrs[{at}]"), &new["spec"]["cidrs"][at], before, faults);
    }
}

fn cidrs(object: &Object, _: i64) -> Value {
    let all: Vec<&str> = object.list("/spec/cidrs").iter().filter_map(Value::as_str).collect();
    all.join(",").into()
}
