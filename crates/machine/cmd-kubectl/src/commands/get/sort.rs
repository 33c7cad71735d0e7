//! `--sort-by` (`k8s.io/kubectl/pkg/cmd/get/sorter.go`).

use std::cmp::Ordering;

use json::Value;

use crate::builder::Info;
use crate::failure::Failure;
use crate::quantity;
use go_compat::jsonpath::{JsonPath, relaxed};

/// Sorts the rows of tables, or the items of lists. Returns whether any of them has the field, or needs no sorting.
///
/// # Errors
/// The path is invalid.
pub fn tables(tables: &mut [Value], field: &str) -> Result<bool, Failure> {
    let path = JsonPath::parse(&relaxed(field).map_err(Failure::plain)?).map_err(Failure::plain)?;
    let mut found = false;
    for table in tables {
        let is_table = table["rows"].is_array();
        let rows = table.get_mut(if is_table { "rows" } else { "items" }).and_then(Value::as_array_mut);
        let Some(rows) = rows else {
            // A single object.
            found = true;
            continue;
        };
        let key = |row: &Value| key(&path, if is_table { &row["object"] } else { row });
        let mut keyed: Vec<(Option<Value>, Value)> = rows.drain(..).map(|row| (key(&row), row)).collect();
        // A single row is printed without a look at the field.
        found |= keyed.len() == 1 || keyed.iter().any(|(key, _)| key.is_some());
        keyed.sort_by(|(a, _), (b, _)| compare(a.as_ref(), b.as_ref()));
        rows.extend(keyed.into_iter().map(|(_, row)| row));
    }
    Ok(found)
}

/// Sorts the first table of a watch.
///
/// # Errors
/// The path is invalid, or none of several rows has the field.
pub fn table(table: &mut Value, field: &str) -> Result<(), Failure> {
    if table["rows"].items().len() < 2 || tables(std::slice::from_mut(table), field)? {
        return Ok(());
    }
    let reason = not_found(&relaxed(field).map_err(Failure::plain)?);
    Err(Failure::plain(format!("unable to output the provided object: {reason}")))
}

/// With several tables, kubectl first looks for the field in the tables themselves. So `get pods,services --sort-by` fails.
///
/// # Errors
/// The path is invalid, or none of the tables has the field.
pub fn check_tables<'a>(mut tables: impl Iterator<Item = &'a Value> + Clone, field: &str) -> Result<(), Failure> {
    if field.is_empty() || tables.clone().count() < 2 {
        return Ok(());
    }

    let text = relaxed(field).map_err(Failure::plain)?;
    let path = JsonPath::parse(&text).map_err(Failure::plain)?;
    if tables.any(|table| key(&path, table).is_some()) { Ok(()) } else { Err(Failure::plain(not_found(&text))) }
}

fn not_found(path: &str) -> String {
    format!("couldn't find any field with path {} in the list of objects", go_compat::quote(path))
}

/// Sorts objects.
///
/// # Errors
/// The path is invalid or matches no field.
pub fn objects(infos: &mut Vec<Info>, field: &str) -> Result<(), Failure> {
    let path = JsonPath::parse(&relaxed(field).map_err(Failure::plain)?).map_err(Failure::plain)?;
    let mut keyed: Vec<(Option<Value>, Info)> = infos.drain(..).map(|info| (key(&path, &info.object), info)).collect();
    if keyed.len() > 1 && keyed.iter().all(|(key, _)| key.is_none()) {
        return Err(Failure::plain(not_found(&relaxed(field).map_err(Failure::plain)?)));
    }
    keyed.sort_by(|(a, _), (b, _)| compare(a.as_ref(), b.as_ref()));
    infos.extend(keyed.into_iter().map(|(_, info)| info));
    Ok(())
}

fn key(path: &JsonPath, object: &Value) -> Option<Value> {
    path.find(object).ok()?.into_iter().next().filter(|value| !value.is_null())
}

fn compare(a: Option<&Value>, b: Option<&Value>) -> Ordering {
    let (a, b) = match (a, b) {
        (Some(a), Some(b)) => (a, b),
        (a, b) => return a.is_some().cmp(&b.is_some()),
    };
    match (a, b) {
        (Value::String(a), Value::String(b)) => match (quantity::parse(a), quantity::parse(b)) {
            (Some(a), Some(b)) => a.cmp(&b),
            _ => a.cmp(b),
        },
        (Value::Number(a), Value::Number(b)) => a.as_f64().partial_cmp(&b.as_f64()).unwrap_or(Ordering::Equal),
        (Value::Bool(a), Value::Bool(b)) => a.cmp(b),
        (a, b) => a.to_string().cmp(&b.to_string()),
    }
}
