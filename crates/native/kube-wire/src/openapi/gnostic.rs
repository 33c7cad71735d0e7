//! OpenAPI v2 in Protobuf, with the field numbers of `github.com/google/gnostic`, `openapiv2/OpenAPIv2.proto`.

use json::Value;
use protowire::write::{delimited, double, integer};

use super::v2::fields;

/// A message that is being written from a JSON object.
struct Writer<'a>(&'a Value, Vec<u8>);

impl<'a> Writer<'a> {
    /// Begins with the fields that are text, integers, booleans, or lists of them.
    fn of(object: &'a Value, scalars: &[(u64, &str)]) -> Self {
        let mut out = Vec::new();
        for (number, name) in scalars {
            for value in object[*name].items().iter().chain([&object[*name]]) {
                if let Some(text) = value.as_str() {
                    delimited(*number, text.as_bytes(), &mut out);
                } else if let Some(whole) = value.as_i64().or(value.as_bool().map(i64::from)) {
                    integer(*number, whole, &mut out);
                }
            }
        }
        Self(object, out)
    }

    /// Adds a field that is a message or a list of messages.
    fn with(mut self, number: u64, name: &str, write: fn(&Value) -> Vec<u8>) -> Self {
        let single = Some(&self.0[name]).filter(|value| !value.is_null() && !value.is_array());
        self.0[name].items().iter().chain(single).for_each(|value| delimited(number, &write(value), &mut self.1));
        self
    }

    /// Ends with the fields whose names begin with `x-`.
    fn extended(mut self, number: u64) -> Vec<u8> {
        self.1.extend(named(number, fields(self.0).filter(|(name, _)| name.starts_with("x-")), any));
        self.1
    }
}

/// Encodes the result of [`openapi_v2`](super::openapi_v2).
pub fn openapi_v2_to_protobuf(document: &Value) -> Vec<u8> {
    Writer::of(document, &[(1, "swagger")])
        .with(2, "info", |info| Writer::of(info, &[(1, "title"), (2, "version")]).extended(7))
        .with(8, "paths", |paths| named(2, fields(paths), path_item))
        .with(9, "definitions", |all| named(1, fields(all), schema))
        .extended(16)
}

/// A message with one field.
fn only(number: u64, content: &[u8]) -> Vec<u8> {
    let mut out = Vec::new();
    delimited(number, content, &mut out);
    out
}

/// A map, as a repeated field of names with values.
fn named<'a>(number: u64, all: impl Iterator<Item = (&'a str, &'a Value)>, write: fn(&Value) -> Vec<u8>) -> Vec<u8> {
    let mut out = Vec::new();
    all.for_each(|(name, value)| {
        delimited(number, &[only(1, name.as_bytes()), only(2, &write(value))].concat(), &mut out)
    });
    out
}

/// Any value is stored as YAML, of which JSON is a subset.
fn any(value: &Value) -> Vec<u8> {
    only(2, value.to_text().as_bytes())
}

fn schema(given: &Value) -> Vec<u8> {
    const SCALARS: [(u64, &str); 15] = [
        (1, "$ref"),
        (2, "format"),
        (3, "title"),
        (4, "description"),
        (8, "exclusiveMaximum"),
        (10, "exclusiveMinimum"),
        (11, "maxLength"),
        (12, "minLength"),
        (13, "pattern"),
        (14, "maxItems"),
        (15, "minItems"),
        (16, "uniqueItems"),
        (17, "maxProperties"),
        (18, "minProperties"),
        (19, "required"),
    ];
    let mut writer = Writer::of(given, &SCALARS);
    for (number, name) in [(6, "multipleOf"), (7, "maximum"), (9, "minimum")] {
        if let Some(limit) = given[name].as_f64() {
            double(number, limit, &mut writer.1);
        }
    }
    writer
        .with(20, "enum", any)
        .with(21, "additionalProperties", |value| {
            let mut out = Vec::new();
            match value.as_bool() {
                Some(is_allowed) => integer(2, is_allowed.into(), &mut out),
                None => delimited(1, &schema(value), &mut out),
            }
            out
        })
        .with(22, "type", |name| only(1, name.text().as_bytes()))
        .with(23, "items", |item| only(1, &schema(item)))
        .with(25, "properties", |all| named(1, fields(all), schema))
        .extended(31)
}

fn path_item(item: &Value) -> Vec<u8> {
    let methods = [(2, "get"), (3, "put"), (4, "post"), (5, "delete"), (8, "patch")].into_iter();
    let writer = methods.fold(Writer::of(item, &[]), |writer, (number, method)| writer.with(number, method, operation));
    writer.with(9, "parameters", parameter).extended(10)
}

fn operation(given: &Value) -> Vec<u8> {
    Writer::of(given, &[(3, "description"), (5, "operationId"), (6, "produces"), (7, "consumes")])
        .with(8, "parameters", parameter)
        .with(9, "responses", |all| named(1, fields(all), response))
        .extended(13)
}

fn response(given: &Value) -> Vec<u8> {
    only(1, &Writer::of(given, &[(1, "description")]).with(2, "schema", |body| only(1, &schema(body))).extended(5))
}

fn parameter(given: &Value) -> Vec<u8> {
    let plain = |type_number| Writer::of(given, &[(1, "required"), (2, "in"), (4, "name"), (type_number, "type")]).1;
    let parameter = match given["in"].as_str() {
        Some("body") => {
            only(1, &Writer::of(given, &[(2, "name"), (3, "in"), (4, "required")]).with(5, "schema", schema).1)
        }
        Some("path") => only(2, &only(4, &plain(5))),
        _ => only(2, &only(3, &plain(6))),
    };
    only(1, &parameter)
}
