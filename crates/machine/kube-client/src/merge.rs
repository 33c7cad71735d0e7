//! Computes and applies patches. The API server uses the same functions.

use json::Value;
use kube_api::patch;
use kube_api::schema::{Place, Rules, merged};

/// The type of an object, which determines how its lists are merged.
fn place(object: &Value) -> Place<'static> {
    Place::of_object(merged(), Rules::Patch, object)
}

/// Applies a JSON merge patch (RFC 7386).
pub fn merge(mut target: Value, patch: &Value) -> Value {
    patch::merge(&mut target, patch);
    target
}

/// Applies a strategic merge patch.
///
/// # Errors
/// The message if an item of a list lacks its merge key.
pub fn strategic(target: Value, patch: &Value) -> Result<Value, String> {
    let place = place(if target["kind"].is_string() { &target } else { patch });
    strategic_at(place, target, patch)
}

/// Applies a strategic merge patch to a container.
///
/// # Errors
/// See [`strategic`].
pub fn strategic_container(target: Value, patch: &Value) -> Result<Value, String> {
    strategic_at(Place::new(merged(), Rules::Patch, "Container"), target, patch)
}

fn strategic_at(place: Place, mut target: Value, patch: &Value) -> Result<Value, String> {
    patch::strategic(&mut target, patch, place)?;
    Ok(target)
}

/// The patch that turns `current` into what `modified` asks for, and removes what `original` had but `modified` lacks.
/// With `keyed`, it is a strategic merge patch, otherwise a JSON merge patch (RFC 7386).
pub fn three_way(original: &Value, modified: &Value, current: &Value, keyed: bool) -> Value {
    patch::three_way(original, modified, current, keyed.then(|| place(modified)))
}

/// Applies a JSON patch (RFC 6902).
///
/// # Errors
/// The error of an operation, in the words of `evanphx/json-patch`.
pub fn json_patch(mut target: Value, patch: &Value) -> Result<Value, String> {
    patch::json(&mut target, patch)?;
    Ok(target)
}
