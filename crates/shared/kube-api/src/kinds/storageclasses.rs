//! StorageClasses.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    short_names: &["sc"],
    defaults,
    check_change,
    columns: &[
        shown("Name", default_class),
        shown("Provisioner", text!("/provisioner")),
        shown("ReclaimPolicy", text!("/reclaimPolicy", "Delete")),
        shown("VolumeBindingMode", text!("/volumeBindingMode", "Immediate")),
        shown("AllowVolumeExpansion", |object, _| word(object, "/allowVolumeExpansion")),
        AGE,
    ],
    ..PLAIN
};

fn defaults(value: &mut Value) {
    set(value, "reclaimPolicy", || "Delete".into());
    set(value, "volumeBindingMode", || "Immediate".into());
}

fn check_change(_: &str, new: &Value, old: &Object, faults: &mut Faults) {
    for field in ["parameters", "provisioner", "reclaimPolicy"] {
        validate::not_updated(field, new, old, faults);
    }
    validate::unchanged("volumeBindingMode", &new["volumeBindingMode"], &old["volumeBindingMode"], faults);
}

fn default_class(object: &Object, _: i64) -> Value {
    let default = object.annotation("storageclass.kubernetes.io/is-default-class") == Some("true");
    let name = object.name();
    if default { format!("{name} (default)") } else { name.to_owned() }.into()
}
