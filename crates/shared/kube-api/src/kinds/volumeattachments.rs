//! VolumeAttachments.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    first_status: |_| json!({ "attached": false }),
    columns: &[
        NAME,
        shown("Attacher", text!("/spec/attacher")),
        shown("PV", text!("/spec/source/persistentVolumeName")),
        shown("Node", text!("/spec/nodeName")),
        shown("Attached", |object, _| object.flag("/status/attached").into()),
        AGE,
    ],
    ..PLAIN
};
