//! Validates volumes, claims, their classes and drivers (`pkg/apis/core/validation`, `pkg/apis/storage/validation`).

use json::{Value, json};

use super::fields::value_at;
use super::rules::is_positive;
use super::{Faults, names, repeats};
use crate::path::Path;

/// The size and the data source of a claim.
pub(super) fn claim(spec: &Value, place: &Path, faults: &mut Faults) {
    let (field, size) = (format!("{place}.resources[storage]"), &spec["resources"]["requests"]["storage"]);
    if size.is_null() {
        faults.required(&field, "");
    } else if !is_positive(size) {
        faults.invalid(&field, size.clone(), "must be greater than zero");
    }
    for name in ["dataSource", "dataSourceRef"].into_iter().filter(|name| spec[*name].is_object()) {
        let (source, field) = (&spec[name], format!("{place}.{name}"));
        for part in ["name", "kind"].into_iter().filter(|part| source[part].text().is_empty()) {
            faults.required(&format!("{field}.{part}"), "");
        }
        match (source["apiGroup"].text(), source["kind"].text()) {
            ("", "PersistentVolumeClaim") => {}
            ("", kind) => {
                let why = "must be 'PersistentVolumeClaim' when referencing the default apiGroup";
                faults.invalid(&field, kind.into(), why);
            }
            (group, _) => faults.name(&format!("{field}.apiGroup"), group, names::subdomain_1123),
        }
    }
    let (one, other) = (&spec["dataSource"], &spec["dataSourceRef"]);
    let differs = |part: &str| one[part].text() != other[part].text();
    if one.is_object() && other.is_object() && ["apiGroup", "kind", "name"].into_iter().any(differs) {
        // Upstream shows the path instead of the value.
        faults.invalid(&place.to_string(), json!({}), "must match dataSourceRef");
    }
}

/// The capacity of a PersistentVolume, and what its type requires.
pub(super) fn volume(spec: &Value, place: &Path, faults: &mut Faults) {
    let (field, capacity) = (format!("{place}.capacity"), &spec["capacity"]);
    if capacity.is_null() {
        faults.required(&field, "");
    }
    if capacity["storage"].is_null() || capacity.as_object().is_some_and(|all| all.len() > 1) {
        faults.unsupported(&field, super::internal::shown("", capacity), &["storage"]);
    }
    for (name, size) in capacity.as_object().into_iter().flatten().filter(|(_, size)| !is_positive(size)) {
        let field = format!("{field}[{name}]");
        if *size != "0" {
            let bytes = crate::quantity::milli_of(size) / 1_000;
            faults.invalid(&field, bytes.into(), "must be a valid resource quantity");
        }
        faults.invalid(&field, size.clone(), "must be greater than zero");
    }
    if spec["local"].is_object() && spec["nodeAffinity"].is_null() {
        faults.required(&format!("{place}.nodeAffinity"), "Local volume requires node affinity");
    }
    if spec["hostPath"]["path"] == "/" && spec["persistentVolumeReclaimPolicy"] == "Recycle" {
        let why = "may not be 'recycle' for a hostPath mount of '/'";
        faults.forbidden(&format!("{place}.persistentVolumeReclaimPolicy"), why);
    }
}

/// The driver of a CSI volume (`ValidateCSIDriverName`).
pub(super) fn driver_name(source: &Value, place: &Path, faults: &mut Faults) {
    let (name, field) = (source["driver"].text(), format!("{place}.driver"));
    if name.is_empty() {
        return faults.required(&field, "");
    }
    if name.len() > 63 {
        faults.too_long(&field, 63);
    }
    names::subdomain_1123(&name.to_lowercase()).iter().for_each(|why| faults.invalid(&field, name.into(), why));
}

/// The tokens and modes of a CSIDriver.
pub(super) fn driver(spec: &Value, place: &Path, faults: &mut Faults) {
    let (all, mut is_repeated) = (Path::Field(place, "tokenRequests"), repeats());
    for (at, request) in spec["tokenRequests"].items().iter().enumerate() {
        let (place, audience) = (Path::Item(&all, at), Value::from(request["audience"].text()));
        if is_repeated(&audience) {
            faults.duplicate(&format!("{place}.audience"), audience);
        } else {
            super::fields::check("ServiceAccountTokenProjection", request, &place, faults);
        }
    }
    for mode in spec["volumeLifecycleModes"].items() {
        faults.one_of(&format!("{place}.volumeLifecycleModes"), mode, &["Persistent", "Ephemeral"]);
    }
}

/// No topology of a StorageClass appears twice (`validateAllowedTopologies`).
pub(super) fn topologies(class: &Value, faults: &mut Faults) {
    let mut is_repeated_term = repeats();
    for (at, term) in class["allowedTopologies"].items().iter().enumerate() {
        let (field, expressions) = (format!("allowedTopologies[{at}].matchLabelExpressions"), "matchLabelExpressions");
        let mut is_repeated_key = repeats();
        for (at, one) in term[expressions].items().iter().enumerate() {
            let mut is_repeated = repeats();
            for (number, value) in one["values"].items().iter().enumerate().filter(|(_, value)| is_repeated(value)) {
                faults.duplicate(&format!("{field}[{at}].values[{number}]"), value.clone());
            }
            if is_repeated_key(&one["key"]) {
                faults.duplicate(&format!("{field}[{at}].key"), one["key"].text().into());
            }
        }
        // Upstream starts with a list of empty terms, so an empty one is a duplicate.
        if is_repeated_term(term) || term[expressions].items().is_empty() {
            faults.duplicate(&field, "".into());
        }
    }
}

/// Each source of a projected volume has one type, and files of its own (`validateProjectionSources`).
pub(super) fn projections(volume: &Value, place: &Path, faults: &mut Faults) {
    let mut paths: Vec<&str> = Vec::new();
    for (at, source) in volume["sources"].items().iter().enumerate() {
        for name in ["secret", "configMap", "downwardAPI"] {
            for path in source[name]["items"].items().iter().map(|item| item["path"].text()) {
                if !path.is_empty() && paths.contains(&path) {
                    let shown = if name == "downwardAPI" { path } else { source[name]["name"].text() };
                    faults.invalid(&place.to_string(), shown.into(), "conflicting duplicate paths");
                }
                paths.push(path);
            }
        }
        let (token, field) = (&source["serviceAccountToken"], Path::Field(place, "path"));
        if token.is_object() && token["path"].text().is_empty() {
            faults.required(&field.to_string(), "");
        } else if token.is_object() {
            ["relative", "below", "visible"]
                .into_iter()
                .for_each(|check| value_at(check, &token["path"], &field, faults));
        }
        if source.as_object().is_some_and(|all| all.values().filter(|one| one.is_object()).count() > 1) {
            faults.forbidden(&format!("{place}.sources[{at}]"), "may not specify more than 1 volume type per source");
        }
    }
}
