//! Descriptions of types and fields for `kubectl explain`. They are our own short ones, because the real ones fill
//! pages.

use json::{Value, json};

const WORDS: &str = include_str!("words.txt");

/// The type whose descriptions apply to all conditions.
const CONDITION: &str = "Condition";

/// The description of a type or of one of its fields.
fn words(kind: &str, field: &str) -> Option<&'static str> {
    let mut lines = WORDS.lines().skip_while(|line| line.split(' ').next() != Some(kind));
    let own = lines.next().and_then(|line| line.split_once(' ')).map(|(_, text)| text);
    let found = match field {
        "" => own,
        field => lines
            .take_while(|line| line.starts_with('.'))
            .find_map(|line| line[1..].strip_prefix(field)?.strip_prefix(' ')),
    };
    found.or_else(|| if kind.ends_with("Condition") && kind != CONDITION { words(CONDITION, field) } else { None })
}

/// The description of a built-in kind, if it has one.
pub fn describe_kind(kind: &str) -> Option<&'static str> {
    words(kind, "")
}

/// Adds descriptions of built-in types and their fields to the schemas of an OpenAPI document.
pub fn describe(schemas: &mut Value) {
    for (definition, schema) in schemas.as_object_mut().into_iter().flatten() {
        let mut names = definition.rsplit('.');
        let short = names.next().unwrap_or_default();
        let own = format!("{}.{short}", names.nth(1).unwrap_or_default());
        let words_of = |field: &str| words(&own, field).or_else(|| words(short, field));
        let add = |schema: &mut Value, text: &str| {
            if schema.get("description").is_some() {
                return;
            }
            // Readers ignore everything beside a reference.
            if schema.get("$ref").is_some() {
                *schema = json!({ "allOf": [schema.take()] });
            }
            schema["description"] = text.into();
        };
        if !definition.starts_with("io.k8s.") {
            continue;
        }
        if let Some(text) = words_of("") {
            add(schema, text);
        }
        let is_kind = schema["properties"]["kind"].is_object() && schema["properties"]["metadata"].is_object();
        for (name, field) in schema["properties"].as_object_mut().into_iter().flatten() {
            if let Some(text) = words_of(name).or_else(|| words("*", name).filter(|_| is_kind)) {
                add(field, text);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::schema::types;

    #[test]
    fn words_are_about_types_and_fields_that_exist() {
        let mut kind = None;
        for words in WORDS.lines().filter(|words| !words.starts_with('#')) {
            let name = words.split(' ').next().unwrap_or_default();
            let Some(field) = name.strip_prefix('.') else {
                kind = types().get(name);
                assert!(matches!(name, "*" | CONDITION) || kind.is_some(), "{name}");
                if name == CONDITION {
                    kind = None;
                }
                continue;
            };
            assert!(kind.is_none_or(|kind| kind.field(field).is_some()), "{words}");
        }
        assert_eq!(words("NodeCondition", "reason"), words(CONDITION, "reason"));
    }

    #[test]
    fn definitions_of_custom_resources_are_described_in_full() {
        let mut names = vec!["CustomResourceDefinitionSpec"];
        let mut seen = 0;
        while let Some(name) = names.get(seen).copied() {
            let kind = types().get(name).expect("it exists");
            for field in &kind.fields {
                assert!(words(name, field.name()).is_some(), "{name}.{}", field.name());
                let inner = field.kind().trim_start_matches(['[', '{']);
                if types().get(inner).is_some() && !names.contains(&inner) {
                    names.push(inner);
                }
            }
            seen += 1;
        }
        assert!(names.contains(&"ValidationRule"), "{names:?}");
    }

    #[test]
    fn a_document_gets_the_descriptions_that_it_lacks() {
        let reference = json!({ "$ref": "#/components/schemas/io.k8s.api.apps.v1.DeploymentSpec" });
        let mut schemas = json!({ "io.k8s.api.apps.v1.Deployment": { "properties": {
            "kind": { "type": "string", "description": "own words" }, "metadata": {}, "spec": reference.clone(),
        } } });
        describe(&mut schemas);
        let fields = &schemas["io.k8s.api.apps.v1.Deployment"]["properties"];
        assert_eq!(fields["kind"]["description"], "own words");
        assert_eq!(fields["spec"]["allOf"], json!([reference]));
        assert!(fields["spec"]["description"].is_string(), "{fields}");
    }
}
