//! The representation of objects that a client requests: unchanged, or as rows of a table.

use json::{Value, json};

use crate::cache::Cache;
use crate::custom;
use kube_api::kinds::Conversion;
use kube_api::{EventKind, Object, Request, Resource, table};

/// What the rows contain of their objects.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Include {
    None,
    #[default]
    Metadata,
    Object,
}

/// The requested representation.
#[derive(Clone, Debug, Default)]
pub(super) struct View {
    table: bool,
    only_metadata: bool,
    /// The API version of tables and metadata.
    version: &'static str,
    include: Include,
    columns: table::Columns,
    /// The API version and the schema of a custom resource.
    custom: Option<(String, Value)>,
    conversion: Option<Conversion>,
}

impl View {
    pub(super) fn of(cache: &Cache, request: &Request, resource: &Resource) -> Self {
        let include = match request.options.include_object.as_ref() {
            "None" => Include::None,
            "Object" => Include::Object,
            _ => Include::Metadata,
        };
        let columns = match custom::definition(cache, resource) {
            _ if request.subresource == "scale" => table::Columns::scale(),
            Some(definition) if resource.custom => table::Columns::custom(definition, &resource.version),
            _ => table::Columns::of(resource),
        };
        let schema = custom::schema(cache, resource).filter(|_| resource.custom);
        let custom = schema.map(|schema| (resource.api_version(), schema.clone()));
        let (table, only_metadata) = (request.options.table, request.options.only_metadata);
        Self {
            table,
            only_metadata,
            version: meta_version(request),
            include,
            columns,
            custom,
            conversion: resource.strategy.conversion,
        }
    }

    /// Formats an event as a line of a watch.
    pub(super) fn line(&self, kind: EventKind, object: Object, unix: i64) -> String {
        let object = match (&self.custom, self.conversion) {
            _ if kind == EventKind::Bookmark => object,
            (Some((version, schema)), _) => custom::converted(&object, version, schema),
            (None, Some(conversion)) => (conversion.from_stored)(&object).into(),
            (None, None) => object,
        };
        if !self.table {
            return match self.only_metadata {
                true => line(kind, &metadata(&object, self.version)),
                false => line(kind, &object),
            };
        }
        line(kind, &self.table_of(&object, unix))
    }

    /// Formats one object as a table.
    pub(super) fn table_of(&self, object: &Object, unix: i64) -> Value {
        self.table(&[object], json!({ "resourceVersion": object.resource_version() }), unix)
    }

    /// Formats objects as a table (`k8s.io/apimachinery/pkg/apis/meta/v1`, `Table`).
    pub(super) fn table(&self, objects: &[&Object], metadata: Value, unix: i64) -> Value {
        let row = |object: &&Object| {
            let stored = self.conversion.map(|conversion| (conversion.to_stored)(object).into());
            let (cells, conditions) = self.columns.cells(stored.as_ref().unwrap_or(object), unix);
            let mut row = json!({ "cells": cells });
            if !conditions.is_null() {
                row["conditions"] = conditions;
            }
            row["object"] = self.included(object);
            row
        };
        let rows: Vec<Value> = objects.iter().map(row).collect();
        json!({
            "kind": "Table", "apiVersion": self.version, "metadata": metadata,
            "columnDefinitions": self.columns.definitions(), "rows": rows,
        })
    }

    fn included(&self, object: &Object) -> Value {
        match self.include {
            // Without its annotation, the client would miss the end of the initial events.
            Include::None if object.annotation("k8s.io/initial-events-end").is_none() => Value::Null,
            Include::Object => (**object).clone(),
            Include::None | Include::Metadata => metadata(object, self.version),
        }
    }
}

/// The API version of the Table or the metadata that a request asks for.
pub(crate) fn meta_version(request: &Request) -> &'static str {
    if request.options.is_beta { "meta.k8s.io/v1beta1" } else { "meta.k8s.io/v1" }
}

/// The metadata of an object, or of the objects in a list.
pub(crate) fn metadata(object: &Value, version: &str) -> Value {
    let metadata = &object["metadata"];
    match object["items"].as_array() {
        Some(items) => {
            let items: Vec<Value> = items.iter().map(|item| self::metadata(item, version)).collect();
            json!({ "kind": "PartialObjectMetadataList", "apiVersion": version, "metadata": metadata, "items": items })
        }
        None => json!({ "kind": "PartialObjectMetadata", "apiVersion": version, "metadata": metadata }),
    }
}

/// An event as a line of a watch.
fn line(kind: EventKind, object: &Value) -> String {
    format!("{{\"type\":\"{}\",\"object\":{object}}}\n", kind.name())
}
