//! Validates objects (`pkg/apis/*/validation`, with the messages of `field.Error`).

mod admission;
mod containers;
pub(crate) mod fields;
mod flows;
pub(crate) mod internal;
pub(crate) mod jobs;
pub(crate) mod names;
pub(crate) mod networking;
pub(crate) mod pod_updates;
pub(crate) mod pods;
mod resources;
pub(crate) mod rules;
pub(crate) mod services;
pub(crate) mod storage;
pub(crate) mod structural;
mod warnings;
pub(crate) mod webhooks;
pub(crate) mod workloads;

use json::{Map, Value, json};

use crate::path::Path;
use crate::schema::type_of;
use crate::{Object, Reason, Resource, Status};
pub use names::{check_requirement, label_value, qualified as qualified_name};
pub use services::addresses as service_addresses;
pub use warnings::warnings;

pub(crate) const IMMUTABLE: &str = "field is immutable";

/// The errors, each with its field.
#[derive(Debug, Default)]
pub struct Faults {
    all: Vec<Fault>,
    /// The messages in `all`, to find out whether an error is new. An object can have a hundred thousand errors.
    known: Map,
    /// The body of the request. Messages show its empty lists and maps, which the decoder has dropped.
    given: Value,
}

#[derive(Debug)]
struct Fault {
    field: String,
    reason: &'static str,
    text: String,
}

/// Formats a value as Go's errors do: strings quoted, structures as JSON.
fn show(value: &Value) -> String {
    let text = value.to_string();
    if value.is_string() { text } else { text.replace('<', "\\u003c").replace('>', "\\u003e").replace('&', "\\u0026") }
}

impl Fault {
    fn message(&self) -> String {
        [&*self.field, ": ", &*self.text].concat()
    }
}

impl Faults {
    /// No errors yet in the object that a request has sent or patched.
    pub fn about(body: Option<&Object>) -> Self {
        Self { given: body.map_or(Value::Null, |body| (**body).clone()), ..Self::default() }
    }

    /// The value of a field with the empty lists and maps that the client has sent.
    pub(crate) fn as_given(&self, field: &str, value: &Value) -> Value {
        let steps = field.split(['.', '[']);
        let given = steps.fold(&self.given, |at, step| match step.strip_suffix(']').map(str::parse::<usize>) {
            Some(Ok(position)) => &at[position],
            _ => &at[step],
        });
        internal::with_empty_parts(value, given)
    }

    /// Forgets the errors of a field.
    pub(crate) fn forget(&mut self, field: &str) {
        self.all.retain(|fault| fault.field != field);
    }

    /// Reports each problem that a check of names finds in a text.
    pub(crate) fn name(&mut self, field: &str, text: &str, check: fn(&str) -> Vec<String>) {
        check(text).iter().for_each(|why| self.invalid(field, text.into(), why));
    }

    /// An invalid value that is too large to show.
    pub(crate) fn invalid_unshown(&mut self, field: &str, why: &str) {
        self.push(field, "FieldValueInvalid", format!("Invalid value: {why}"));
    }

    fn push(&mut self, field: &str, reason: &'static str, text: String) {
        let fault = Fault { field: field.to_owned(), reason, text };
        if self.known.insert(fault.message(), Value::Null).is_none() {
            self.all.push(fault);
        }
    }

    pub fn invalid(&mut self, field: &str, value: Value, why: &str) {
        let value = if value.is_null() { self.as_given(field, &value) } else { value };
        let colon = if why.is_empty() { "" } else { ": " };
        self.push(field, "FieldValueInvalid", format!("Invalid value: {}{colon}{why}", show(&value)));
    }

    pub fn required(&mut self, field: &str, why: &str) {
        let why = if why.is_empty() { String::new() } else { format!(": {why}") };
        self.push(field, "FieldValueRequired", format!("Required value{why}"));
    }

    pub fn forbidden(&mut self, field: &str, why: &str) {
        self.push(field, "FieldValueForbidden", format!("Forbidden: {why}"));
    }

    pub fn duplicate(&mut self, field: &str, value: Value) {
        self.push(field, "FieldValueDuplicate", format!("Duplicate value: {}", show(&value)));
    }

    pub(crate) fn duplicate_because(&mut self, field: &str, value: Value, why: &str) {
        self.push(field, "FieldValueDuplicate", format!("Duplicate value: {}: {why}", show(&value)));
    }

    pub fn not_found(&mut self, field: &str, value: Value) {
        self.push(field, "FieldValueNotFound", format!("Not found: {}", show(&value)));
    }

    pub fn invalid_type(&mut self, field: &str, is: &str, why: &str) {
        self.push(field, "FieldValueTypeInvalid", format!("Invalid value: {is:?}: {why}"));
    }

    pub fn too_long(&mut self, field: &str, most: u64) {
        self.push(field, "FieldValueTooLong", format!("Too long: may not be more than {most} bytes"));
    }

    pub fn too_many(&mut self, field: &str, count: u64, most: u64) {
        self.push(field, "FieldValueTooMany", format!("Too many: {count}: must have at most {most} items"));
    }

    /// Adds the errors of a value that was checked on its own, which is at this place.
    pub(crate) fn add(&mut self, inner: Self, place: &str) {
        for fault in inner.all {
            let fault = Fault { field: format!("{place}{}", fault.field), ..fault };
            self.known.insert(fault.message(), Value::Null);
            self.all.push(fault);
        }
    }

    /// The same errors in the order of their messages.
    pub(crate) fn sorted(mut self) -> Self {
        self.all.sort_by_cached_key(Fault::message);
        self
    }

    pub(crate) fn count(&self) -> usize {
        self.all.len()
    }

    pub fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    /// Whether the rules of a schema cannot be checked, because they could fail on these errors (`hasBlockingErr`).
    pub fn block_rules(&self) -> bool {
        self.all.iter().any(|fault| !matches!(fault.reason, "FieldValueInvalid" | "FieldValueDuplicate"))
    }

    /// The value is not one of those supported, which are shown unchanged.
    pub fn unsupported_shown(&mut self, field: &str, value: Value, supported: &[String]) {
        let value = if value.is_null() { self.as_given(field, &value) } else { value };
        let text = format!("Unsupported value: {}: supported values: {}", show(&value), supported.join(", "));
        self.push(field, "FieldValueNotSupported", text);
    }

    /// The value must be one of these.
    pub fn one_of(&mut self, field: &str, value: &Value, supported: &[&str]) {
        let text = value.text();
        if !value.is_null() && !supported.contains(&text) {
            self.unsupported(field, value.clone(), supported);
        }
    }

    pub(crate) fn unsupported(&mut self, field: &str, value: Value, supported: &[&str]) {
        let supported: Vec<String> = supported.iter().map(|value| format!("{value:?}")).collect();
        self.unsupported_shown(field, value, &supported);
    }

    /// The messages, each with its field.
    pub fn texts(&self) -> Vec<String> {
        self.all.iter().map(Fault::message).collect()
    }

    /// Returns an error if any check failed.
    pub fn into_result(self, resource: &Resource, name: &str) -> Result<(), Status> {
        if self.all.is_empty() {
            return Ok(());
        }
        // The events of both groups have the internal type of the core group.
        let is_core = matches!(&*resource.group, "" | "events.k8s.io");
        let group = if is_core { String::new() } else { format!(".{}", resource.group) };
        Err(self.refusal(&format!("{}{group}", resource.kind), name))
    }

    /// The error for the resource `kind.group`.
    pub fn refusal(self, kind: &str, name: &str) -> Status {
        let text = match self.texts().as_slice() {
            [one] => one.clone(),
            many => format!("[{}]", many.join(", ")),
        };
        let mut status = Status::of(Reason::Invalid, kind, name, format!("{kind} {name:?} is invalid: {text}"));
        let cause = |fault: &Fault| json!({ "reason": fault.reason, "message": fault.text, "field": fault.field });
        status.details["causes"] = self.all.iter().map(cause).collect();
        status
    }
}

/// Validates an object before it is created.
pub fn create(resource: &Resource, value: &Value, faults: &mut Faults) {
    names::metadata(resource, value, faults);
    content(resource, value, faults);
    (resource.strategy.check_new)(value, faults);
}

/// Validates everything in an object except its metadata.
fn content(resource: &Resource, value: &Value, faults: &mut Faults) {
    (resource.strategy.check)(value, faults);
    if let Some(kind) = type_of(resource) {
        fields::check(kind, value, &Path::Top, faults);
    }
}

/// Validates an update.
pub fn update(resource: &Resource, subresource: &str, value: &Value, old: &Object, faults: &mut Faults) {
    names::metadata(resource, value, faults);
    if old.is_terminating() {
        let list = |object: &Value| object["metadata"]["finalizers"].as_array().cloned().unwrap_or_default();
        let before = list(old);
        let added: Vec<String> = list(value).iter().filter(|one| !before.contains(one)).map(Value::to_string).collect();
        if !added.is_empty() {
            let why = format!(
                "no new finalizers can be added if the object is being deleted, found new finalizers []string{{{}}}",
                added.join(", ")
            );
            faults.forbidden("metadata.finalizers", &why);
        }
    }
    if subresource == "status" {
        return (resource.strategy.check_status)(&value["status"], faults);
    }
    // Some kinds are first validated as on creation.
    let is_late = matches!(&*resource.group, "apps" | "batch" | "resource.k8s.io")
        || matches!(&*resource.plural, "pods" | "persistentvolumeclaims" | "persistentvolumes");
    if is_late {
        content(resource, value, faults);
    }
    (resource.strategy.check_change)(subresource, value, old, faults);
    if !is_late {
        content(resource, value, faults);
    }
}

/// Checks that fields of the `spec` did not change.
pub(crate) fn immutable(fields: &[&str], new: &Value, old: &Value, faults: &mut Faults) {
    for field in fields {
        unchanged(&format!("spec.{field}"), &new["spec"][*field], &old["spec"][*field], faults);
    }
}

/// Checks that a field did not change.
pub(crate) fn unchanged(field: &str, new: &Value, old: &Value, faults: &mut Faults) {
    if new != old {
        let is_empty_text = new.is_null() && old.is_string() && !field.contains("Time");
        faults.invalid(field, if is_empty_text { "".into() } else { new.clone() }, IMMUTABLE);
    }
}

/// Like [`unchanged`], for a field whose message shows the internal structure of this type.
pub(crate) fn unchanged_as(kind: &str, field: &str, new: &Value, old: &Value, faults: &mut Faults) {
    if new != old {
        let new = faults.as_given(field, new);
        faults.invalid(field, if new.is_null() { new } else { internal::shown(kind, &new) }, IMMUTABLE);
    }
}

/// Like [`unchanged`], with the message of storage classes.
pub(crate) fn not_updated(field: &str, new: &Value, old: &Value, faults: &mut Faults) {
    if new[field] != old[field] {
        faults.forbidden(field, &format!("updates to {field} are forbidden."));
    }
}

/// Returns a function that tells whether it has been called with the same value before. A list can have a hundred
/// thousand items, so they are not compared with each other.
pub(crate) fn repeats() -> impl FnMut(&Value) -> bool {
    let mut seen = Map::new();
    move |value| seen.insert(value.to_text(), Value::Null).is_some()
}

/// A value without some of its fields.
pub(crate) fn without(spec: &Value, fields: &[&str]) -> Value {
    let mut rest = spec.clone();
    if let Some(map) = rest.as_object_mut() {
        map.retain(|field, _| !fields.contains(&field.as_str()));
    }
    rest
}

#[cfg(test)]
mod tests {
    use super::Faults;

    #[test]
    fn each_of_many_errors_is_reported_once() {
        let mut faults = Faults::default();
        for number in (0..100_000).chain(0..100_000) {
            faults.required(&format!("data[{number}]"), "");
        }
        assert_eq!(faults.count(), 100_000);
    }
}
