//! FlowSchemas.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    has_generation: true,
    defaults: |schema| set(&mut schema["spec"], "matchingPrecedence", || 1_000.into()),
    // The API server creates them with their status.
    first_status: Value::clone,
    columns: &[
        NAME,
        shown("PriorityLevel", text!("/spec/priorityLevelConfiguration/name", "<none>")),
        shown("MatchingPrecedence", count!("/spec/matchingPrecedence")),
        shown("DistinguisherMethod", text!("/spec/distinguisherMethod/type", "<none>")),
        AGE,
        shown("MissingPL", missing_level),
    ],
    ..PLAIN
};

fn missing_level(object: &Object, _: i64) -> Value {
    let found = object.list("/status/conditions").iter().find(|condition| condition["type"] == "Dangling");
    found.and_then(|condition| condition["status"].as_str()).unwrap_or("?").into()
}
