//! ControllerRevisions.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    check_change: |_, new, old, faults| validate::unchanged("data", &new["data"], &old["data"], faults),
    columns: &[NAME, shown("Controller", controller), shown("Revision", count!("/revision")), AGE],
    ..PLAIN
};

fn controller(object: &Object, _: i64) -> Value {
    let Some(owner) = object.controller() else { return "<none>".into() };
    let text = |field: &str| owner[field].text();
    let group = text("apiVersion").split_once('/').map_or(String::new(), |(group, _)| format!(".{group}"));
    format!("{}{group}/{}", text("kind").to_lowercase(), text("name")).into()
}
