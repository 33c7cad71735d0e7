//! The environment variables that the specification of a pod sets.

use super::{Reader, Stored};

/// The kinds that supply variables, each with its field in `envFrom` and in `valueFrom`.
const SOURCES: [(&str, &str, &str); 2] =
    [("ConfigMap", "configMapRef", "configMapKeyRef"), ("Secret", "secretRef", "secretKeyRef")];

/// Each with its value, or with where that comes from.
pub(super) fn of(reader: &Reader, pod: &Stored) -> Vec<(String, String)> {
    let mut all = Vec::new();
    for spec in pod.object.list("/spec/containers") {
        for source in spec["envFrom"].items() {
            let named = SOURCES.into_iter().find_map(|(kind, field, _)| Some((kind, source[field]["name"].as_str()?)));
            let Some((kind, name)) = named else { continue };
            let origin = format!("from {kind} {name}");

            // After a later change of the source, its keys no longer say what the container has got.
            match reader.stock.get(kind, &pod.subject.namespace, name).filter(|it| it.revision < pod.created) {
                Some(stored) => {
                    let entries = stored.object.map("/data").into_iter().flatten();
                    all.extend(entries.map(|(key, _)| (format!("${}{key}", source["prefix"].text()), origin.clone())));
                }
                None => all.push(("variables".into(), format!("{origin}, read at the start"))),
            }
        }

        for variable in spec["env"].items() {
            let source = &variable["valueFrom"];
            let named = SOURCES.into_iter().find_map(|(kind, _, field)| Some((kind, source[field]["name"].as_str()?)));
            let value = match named {
                Some((kind, name)) => format!("from {kind} {name}"),
                None if source.is_null() => variable["value"].text().to_owned(),
                None => "from the pod itself".to_owned(),
            };
            all.push((format!("${}", variable["name"].text()), value));
        }
    }
    all
}
