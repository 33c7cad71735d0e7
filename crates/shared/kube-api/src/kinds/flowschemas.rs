//! FlowSchemas.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    has_generation: true,
    defaults: |schema| {
        if schema["spec"]["matchingPrecedence"].as_i64().unwrap_or(0) == 0 {
            schema["spec"]["matchingPrecedence"] = 1_000.into();
        }
    },
    // The API server creates them with their status.
    first_status: Value::clone,
    check: |schema, faults| {
        if schema["spec"]["matchingPrecedence"] == 1 && schema["metadata"]["name"] != "exempt" {
            let why = "only the schema named 'exempt' may have matchingPrecedence 1";
            faults.invalid("spec.matchingPrecedence", 1.into(), why);
        }
    },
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
