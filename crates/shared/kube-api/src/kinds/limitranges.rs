//! LimitRanges.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy { short_names: &["limits"], defaults, columns: &[NAME, CREATED], ..PLAIN };

fn defaults(value: &mut Value) {
    items(&mut value["spec"], "limits").for_each(limit);
}

/// Fills in the default limits and requests of containers.
fn limit(limit: &mut Value) {
    if limit["type"] != "Container" {
        return;
    }
    let fill = |limit: &mut Value, to: &str, from: &str| {
        for (resource, amount) in limit[from].clone().as_object().into_iter().flatten() {
            if limit[to][resource].is_null() {
                limit[to][resource] = amount.clone();
            }
        }
    };
    fill(limit, "default", "max");
    fill(limit, "defaultRequest", "default");
    fill(limit, "defaultRequest", "min");
    defaults::tidy(limit);
}
