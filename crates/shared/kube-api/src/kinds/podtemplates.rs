//! PodTemplates.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    has_generation: true,
    defaults: |value| defaults::pods::spec(&mut value["template"]["spec"]),
    check: |value, faults| template(&value["template"], "template", faults),
    columns: &[
        NAME,
        shown("Containers", containers),
        shown("Images", images),
        shown("Pod Labels", |object, _| labels(object, "/template/metadata/labels")),
    ],
    ..PLAIN
};
