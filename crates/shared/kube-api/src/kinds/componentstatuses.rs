//! ComponentStatuses: the health of control plane components, a deprecated kind from before components had health
//! endpoints.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    short_names: &["cs"],
    columns: &[
        NAME,
        shown("Status", healthy),
        shown("Message", |object, _| health_text(object, "message")),
        shown("Error", |object, _| health_text(object, "error")),
    ],
    ..PLAIN
};

fn healthy(object: &Object, _: i64) -> Value {
    let found = object.list("/conditions").iter().find(|condition| condition["type"] == "Healthy");
    match found.and_then(|condition| condition["status"].as_str()) {
        Some("True") => "Healthy".into(),
        Some(_) => "Unhealthy".into(),
        None => "Unknown".into(),
    }
}

fn health_text(object: &Object, field: &str) -> Value {
    let found = object.list("/conditions").iter().find(|condition| condition["type"] == "Healthy");
    found.map_or_else(|| "".into(), |condition| condition.get(field).cloned().unwrap_or_else(|| "".into()))
}
