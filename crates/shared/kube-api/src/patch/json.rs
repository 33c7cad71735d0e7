//! JSON patches (RFC 6902).

use json::Value;

/// The most bytes that the operations of a patch can copy (`JSONPatchMaxCopyBytes` of the API server).
const COPY_MAX: usize = 3 << 20;

/// Applies the operations of `patch` in order.
///
/// # Errors
/// The message for the first operation that fails. The value is then partially changed.
pub fn apply(value: &mut Value, patch: &Value) -> Result<(), String> {
    let operations = patch.as_array().ok_or("the patch is not a list of operations")?;
    let mut copied = 0;
    operations.iter().try_for_each(|operation| one(value, operation, &mut copied))
}

fn one(document: &mut Value, operation: &Value, total: &mut usize) -> Result<(), String> {
    let text = |name: &str| operation[name].text();
    let (path, from) = (text("path"), text("from"));
    let value = || operation.get("value").cloned().unwrap_or(Value::Null);
    match text("op") {
        "add" => add(document, path, value()),
        "remove" => remove(document, path, "remove").map(drop),
        "replace" => {
            let missing = || format!("replace operation does not apply: doc is missing key: {path}: missing value");
            match document.pointer_mut(path) {
                Some(old) => *old = value(),
                // The library of upstream adds a missing field of an object.
                None => match split(path).map(|(parent, last)| (document.pointer_mut(parent), last)) {
                    Some((Some(Value::Object(fields)), last)) => drop(fields.insert(last, value())),
                    _ => return Err(missing()),
                },
            }
            Ok(())
        }
        "move" => {
            let moved = remove(document, from, "move")?;
            add(document, path, moved)
        }
        "copy" => {
            let missing = || format!("copy operation does not apply: doc is missing from path: {from}: missing value");
            let copied = document.pointer(from).cloned().ok_or_else(missing)?;
            *total += copied.to_string().len();
            if *total > COPY_MAX {
                let why = format!("the accumulated size increase of copy is {total}, exceeding the limit {COPY_MAX}");
                return Err(format!("Unable to complete the copy, {why}"));
            }
            add(document, path, copied)
        }
        "test" => {
            let wanted = value();
            let fits = document.pointer(path).map_or(wanted.is_null(), |found| *found == wanted);
            if fits { Ok(()) } else { Err(format!("testing value {path} failed: test failed")) }
        }
        other => Err(format!("Unexpected kind: {other}")),
    }
}

/// Splits a path into its parent's path and its unescaped last part.
fn split(path: &str) -> Option<(&str, String)> {
    let (parent, last) = path.rsplit_once('/')?;
    Some((parent, last.replace("~1", "/").replace("~0", "~")))
}

fn add(document: &mut Value, path: &str, value: Value) -> Result<(), String> {
    let missing = || format!("add operation does not apply: doc is missing path: \"{path}\": missing value");
    let Some((parent, last)) = split(path) else {
        *document = value;
        return Ok(());
    };
    match document.pointer_mut(parent) {
        Some(Value::Object(fields)) => {
            fields.insert(last, value);
            Ok(())
        }
        Some(Value::Array(items)) => {
            let at = if last == "-" { Some(items.len()) } else { last.parse().ok() };
            let at = at.filter(|at| *at <= items.len());
            items.insert(
                at.ok_or_else(|| {
                    format!("add operation does not apply: doc is missing path: {path}: invalid index referenced")
                })?,
                value,
            );
            Ok(())
        }
        _ => Err(missing()),
    }
}

fn remove(document: &mut Value, path: &str, operation: &str) -> Result<Value, String> {
    let missing = || match operation {
        "move" => format!("move operation does not apply: doc is missing from path: {path}: missing value"),
        _ => format!("remove operation does not apply: doc is missing path: \"{path}\": missing value"),
    };
    let (parent, last) = split(path).ok_or_else(missing)?;
    let removed = match document.pointer_mut(parent) {
        Some(Value::Object(fields)) => fields.remove(&last),
        Some(Value::Array(items)) => {
            let at = last.parse::<usize>().ok().filter(|at| *at < items.len());
            at.map(|at| items.remove(at))
        }
        _ => None,
    };
    removed.ok_or_else(missing)
}
