//! IngressClasses.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    has_generation: true,
    defaults: |class| {
        class.pointer_mut("/spec/parameters").into_iter().for_each(|of| set(of, "scope", || "Cluster".into()))
    },
    check_change: |_, new, old, faults| immutable(&["controller"], new, old, faults),
    columns: &[NAME, shown("Controller", text!("/spec/controller")), shown("Parameters", parameters), AGE],
    ..PLAIN
};

fn parameters(object: &Object, _: i64) -> Value {
    if object.map("/spec/parameters").is_none() {
        return "<none>".into();
    }
    let part = |field: &str| object.text(&format!("/spec/parameters/{field}")).to_owned();
    let group = if part("apiGroup").is_empty() { String::new() } else { format!(".{}", part("apiGroup")) };
    format!("{}{group}/{}", part("kind"), part("name")).into()
}
