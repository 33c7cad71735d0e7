//! The columns of a custom resource: `additionalPrinterColumns` of its definition
//! (`staging/src/k8s.io/apiextensions-apiserver/pkg/registry/customresource/tableconvertor`).

use json::{Value, json};

use super::since;
use crate::Object;

#[derive(Clone, Debug)]
pub(super) struct CustomColumn {
    name: String,
    kind: String,
    priority: i64,
    path: String,
}

/// The columns that a definition declares for a version; by default, the age.
pub(super) fn columns(definition: &Object, version: &str) -> Vec<CustomColumn> {
    let found = definition.list("/spec/versions").iter().find(|known| known["name"] == version);
    let named = found.and_then(|version| version["additionalPrinterColumns"].as_array());
    let column = |column: &Value| {
        let text = |field: &str| column[field].text().to_owned();
        CustomColumn {
            name: text("name"),
            kind: text("type"),
            priority: column["priority"].as_i64().unwrap_or(0),
            path: text("jsonPath"),
        }
    };
    match named {
        Some(named) if !named.is_empty() => named.iter().map(column).collect(),
        _ => vec![CustomColumn {
            name: "Age".into(),
            kind: "date".into(),
            priority: 0,
            path: ".metadata.creationTimestamp".into(),
        }],
    }
}

/// The first value at a JSON path: `.status.conditions[?(@.type=="Ready")].status`, `.spec.hosts[*]`.
fn first<'a>(path: &str, object: &'a Value) -> Option<&'a Value> {
    let mut found = vec![object];
    let mut rest = path.trim_start_matches('$');
    while !rest.is_empty() {
        let (step, after) = match rest.strip_prefix('[') {
            Some(inner) => inner.split_once(']')?,
            None => {
                let name = rest.trim_start_matches('.');
                name.split_at(name.find(['.', '[']).unwrap_or(name.len()))
            }
        };
        let condition = step.strip_prefix("?(@.").and_then(|inner| inner.trim_end_matches(')').split_once("=="));
        let condition = condition.map(|(field, value)| (field.trim(), value.trim().trim_matches(['"', '\''])));
        let fits = |one: &&Value| condition.is_none_or(|(field, value)| one[field] == value);
        let parts = found.into_iter().flat_map(|value| match (value.as_array(), step.parse::<usize>()) {
            (Some(all), Ok(index)) => all.get(index).into_iter().collect(),
            (Some(all), _) => all.iter().filter(fits).collect(),
            _ => value.get(step).into_iter().collect::<Vec<_>>(),
        });
        (found, rest) = (parts.collect(), after);
    }
    found.into_iter().next()
}

impl CustomColumn {
    pub(super) fn definition(&self) -> Value {
        json!({ "name": self.name, "type": self.kind, "format": "", "description": "", "priority": self.priority })
    }

    pub(super) fn cell(&self, object: &Object, unix: i64) -> Value {
        match (first(&self.path, object), self.kind.as_str()) {
            (Some(Value::String(time)), "date") => since(time, unix).into(),
            (None, "date") => "<unknown>".into(),
            (None, _) => Value::Null,
            (Some(value @ (Value::Object(_) | Value::Array(_))), _) => value.to_string().into(),
            (Some(value), _) => value.clone(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_path_leads_to_the_first_value() {
        let object = json!({ "status": { "addresses": [{ "value": "10.0.0.1" }, { "value": "10.0.0.2" }],
            "conditions": [{ "type": "Ready", "status": "True" }, { "type": "Idle", "status": "False" }] } });
        for (path, expected) in [
            (".status.conditions[?(@.type==\"Idle\")].status", json!("False")),
            (".status.conditions[?(@.type == 'Lost')].status", Value::Null),
            (".status.conditions[0].type", json!("Ready")),
            (".status.addresses[*].value", json!("10.0.0.1")),
            (".status.none.at.all", Value::Null),
        ] {
            assert_eq!(first(path, &object).cloned().unwrap_or_default(), expected, "{path}");
        }
    }
}
