//! Volumes of pods and pod templates.

use json::Value;

use super::storage::claim_template;
use super::writer::{Writer, go_value, joined, keys, number, string};

/// The types of volumes, each on a line: its field, its description, and its rows, with `|` between them.
///
/// A row is `TITLE=FIELD`, followed by `=DEFAULT` if that is not empty. One that starts with `*` is only for
/// PersistentVolumes.
const SOURCES: &str = include_str!("volumes.txt");
/// Longer attributes of a CSI volume are cut.
const ATTRIBUTE_MAX: usize = 140;

/// What a source of a volume belongs to.
#[derive(Clone, Copy, PartialEq)]
pub enum Owner {
    Pod,
    PersistentVolume,
}

pub fn volumes(w: &mut Writer, all: &Value, space: &str) {
    if all.items().is_empty() {
        w.line(0, format_args!("{space}Volumes:\t<none>"));
        return;
    }
    w.line(0, format_args!("{space}Volumes:"));
    let indent = if space.is_empty() { "" } else { " " };
    for volume in all.items() {
        w.line(1, format_args!("{indent}{}:", string(&volume["name"])));
        source(w, volume, Owner::Pod);
    }
}

/// The source of a volume. PersistentVolumes use the same fields.
pub fn source(w: &mut Writer, volume: &Value, owner: Owner) {
    let found = SOURCES.lines().filter_map(|line| line.split_once('|')).find(|(field, _)| volume[*field].is_object());
    let Some((kind, layout)) = found else { return w.line(1, "<unknown>") };
    let source = &volume[kind];

    let mut rows = layout.split('|');
    w.field(2, "Type", rows.next().unwrap_or_default());
    for row in rows.filter(|row| owner == Owner::PersistentVolume || !row.starts_with('*')) {
        let mut parts = row.trim_start_matches('*').split('=');
        let [title, field, default] = [(); 3].map(|()| parts.next().unwrap_or_default());
        // The colon is missing upstream.
        let colon = if field == "iscsiInterface" { "" } else { ":" };
        w.line(2, format_args!("{title}{colon}\t{}", cell(source, field, owner).as_deref().unwrap_or(default)));
    }

    match kind {
        "csi" => attributes(w, &source["volumeAttributes"]),
        "downwardAPI" => downward_items(w, source),
        "ephemeral" => claim_template(w, &source["volumeClaimTemplate"]),
        "projected" => projected(w, volume),
        _ => {}
    }
}

/// A field as Go prints it; `None` if it is missing.
fn cell(source: &Value, field: &str, owner: Owner) -> Option<String> {
    let value = source.get(field).filter(|value| !value.is_null())?;
    let name = value["name"].text();

    Some(match (field, owner) {
        ("secretRef", Owner::Pod) => format!("&LocalObjectReference{{Name:{name},}}"),
        ("secretRef", _) => format!("&SecretReference{{Name:{name},Namespace:{},}}", value["namespace"].text()),
        ("targetWWNs", _) => joined(value, ", "),
        _ => go_value(value),
    })
}

fn attributes(w: &mut Writer, attributes: &Value) {
    let line = |key: &String| match format!("{key}={}", attributes[key].text()) {
        line if line.len() > ATTRIBUTE_MAX => format!("    {line:.ATTRIBUTE_MAX$}..."),
        line => format!("    {line}"),
    };

    let lines: Vec<String> = keys(attributes).iter().map(line).collect();
    w.field(2, "VolumeAttributes", if lines.is_empty() { "<none>".to_owned() } else { lines.join("\n        \t") });
}

fn downward_items(w: &mut Writer, source: &Value) {
    w.line(2, "Items:");
    for item in source["items"].items() {
        let origin = item["fieldRef"]["fieldPath"].as_str().unwrap_or(item["resourceFieldRef"]["resource"].text());
        w.line(3, format_args!("{origin} -> {}", item["path"].text()));
    }
}

fn projected(w: &mut Writer, volume: &Value) {
    for source in volume["projected"]["sources"].items() {
        if source["secret"].is_object() {
            w.field(2, "SecretName", string(&source["secret"]["name"]));
            w.field(2, "Optional", source["secret"]["optional"] == true);
        } else if source["downwardAPI"].is_object() {
            w.field(2, "DownwardAPI", "true");
        } else if source["configMap"].is_object() {
            w.field(2, "ConfigMapName", string(&source["configMap"]["name"]));
            w.field(2, "Optional", source["configMap"]["optional"] == true);
        } else if source["serviceAccountToken"].is_object() {
            w.field(2, "TokenExpirationSeconds", number(&source["serviceAccountToken"]["expirationSeconds"]));
        }
    }
}
