//! Converts objects between the stored version and the one of a request. For custom resources, a webhook can do this
//! (`apiextensions-apiserver/pkg/apiserver/conversion/webhook_converter.go`).

use std::collections::BTreeMap;

use json::{Value, json};

use crate::cache::Cache;
use crate::change::Change;
use crate::custom;
use crate::webhook::{WebhookClient, uid};
use kube_api::{Object, Reason, Resource, Status, schema};

/// How long a webhook may take, in seconds. A definition has no field for this.
const TIMEOUT: u64 = 30;

/// What a webhook has converted for a request.
#[derive(Clone, Debug, Default)]
pub(super) struct Conversions {
    /// Stored objects in the requested version, by UID and revision.
    done: BTreeMap<(String, i64), Object>,
    /// The call for which the request waits.
    pub(super) call: Option<Box<Call>>,
}

/// A request to a conversion webhook.
#[derive(Clone, Debug)]
pub(super) struct Call {
    pub(super) definition: Object,
    /// The objects, and the API version that they should have.
    pub(super) objects: Vec<Object>,
    pub(super) version: String,
    /// What errors name: the API version and the kind of the first object.
    pub(super) subject: String,
    /// The change that gets the converted object as its value; `None` if the objects are stored ones.
    pub(super) change: Option<Change>,
}

impl Conversions {
    /// A stored object as the webhook has converted it, or the same one if it needs no webhook.
    pub(super) fn of<'a>(&'a self, stored: &'a Object) -> &'a Object {
        self.find(stored).unwrap_or(stored)
    }

    /// Records the converted form of stored objects.
    pub(super) fn add(&mut self, stored: &[Object], converted: Vec<Object>) {
        self.done.extend(stored.iter().map(key).zip(converted));
    }

    pub(super) fn find(&self, stored: &Object) -> Option<&Object> {
        if self.done.is_empty() { None } else { self.done.get(&key(stored)) }
    }
}

fn key(stored: &Object) -> (String, i64) {
    (stored.uid().to_owned(), stored.revision())
}

/// A stored object as clients of this resource see it.
pub(super) fn as_requested(cache: &Cache, resource: &Resource, done: &Conversions, object: &Object) -> Object {
    if let Some(conversion) = resource.strategy.conversion {
        return (conversion.from_stored)(object).into();
    }
    let schema = if resource.custom { custom::schema(cache, resource) } else { None };
    schema.map_or_else(|| object.clone(), |schema| custom::converted(done.of(object), &resource.api_version(), schema))
}

/// The definition of a resource, if a webhook converts its objects.
pub(super) fn definition<'a>(cache: &'a Cache, resource: &Resource) -> Option<&'a Object> {
    let definition = if resource.custom { custom::definition(cache, resource) } else { None };
    definition.filter(|definition| definition.text("/spec/conversion/strategy") == "Webhook")
}

impl Call {
    pub(super) fn new(definition: &Object, objects: Vec<Object>, version: String) -> Self {
        let subject = objects.first().map(|first| format!("{}, Kind={}", first.text("/apiVersion"), first.kind()));
        Self { definition: definition.clone(), objects, version, subject: subject.unwrap_or_default(), change: None }
    }

    pub(super) fn client(&self) -> WebhookClient<'_> {
        WebhookClient { config: &self.definition["spec"]["conversion"]["webhook"]["clientConfig"], timeout: TIMEOUT }
    }

    pub(super) fn review(&self, task: u64) -> Value {
        let known = self.definition.list("/spec/conversion/webhook/conversionReviewVersions").iter();
        let version = known.filter_map(Value::as_str).find(|version| matches!(*version, "v1" | "v1beta1"));
        let objects: Vec<&Value> = self.objects.iter().map(|object| &**object).collect();
        json!({
            "kind": "ConversionReview", "apiVersion": format!("apiextensions.k8s.io/{}", version.unwrap_or("v1")),
            "request": { "uid": uid(task), "desiredAPIVersion": self.version, "objects": objects },
        })
    }

    /// The error for the client. `what` continues the sentence.
    pub(super) fn error(&self, what: &str) -> Status {
        Status::new(Reason::Unknown, format!("conversion webhook for {} {what}", self.subject))
    }

    /// The converted objects in a response, without the fields that their schema does not have.
    ///
    /// # Errors
    /// If the webhook reports a failure, or has changed what it must not change.
    pub(super) fn converted(&self, response: &Value) -> Result<Vec<Object>, String> {
        let result = &response["result"];
        if result["status"] != "Success" {
            return Err(match result["message"].as_str().filter(|message| !message.is_empty()) {
                Some(message) => format!("failed: {message}"),
                None => {
                    let status = result["status"].text();
                    format!("failed: response.result.status was '{status}', not 'Success'")
                }
            });
        }
        let all = response["convertedObjects"].items();
        if all.len() != self.objects.len() {
            return Err(format!("returned {} objects, expected {}", all.len(), self.objects.len()));
        }
        let name = self.version.rsplit('/').next().unwrap_or_default();
        let known = custom::version(&self.definition, name).map(|version| &version["schema"]["openAPIV3Schema"]);
        let one = |(original, converted): (&Object, &Value)| {
            let mut converted = checked(original, converted.clone().into(), &self.version)?;
            known.into_iter().for_each(|known| drop(schema::prune(&mut converted, known, "")));
            Ok(converted.into())
        };
        self.objects.iter().zip(all).map(one).collect()
    }
}

/// A converted object with the metadata of the original, of which a webhook can only change labels and annotations
/// (`validateConvertedObject`, `restoreObjectMeta`).
fn checked(original: &Object, converted: Object, version: &str) -> Result<Value, String> {
    let received = converted.text("/apiVersion");
    if received != version {
        let why = format!("invalid groupVersion (expected {version}, received {received})");
        return Err(format!("returned invalid object at index 0: {why}"));
    }
    let identity = [("kind", Object::kind as fn(&Object) -> &str), ("name", Object::name)];
    for (what, of) in identity.into_iter().chain([("namespace", Object::namespace as _), ("UID", Object::uid as _)]) {
        if of(original) != of(&converted) {
            let why = format!("must have the same {what}: {} != {}", of(original), of(&converted));
            return Err(format!("returned invalid object: {why}"));
        }
    }
    let mut metadata = original["metadata"].clone();
    for field in ["labels", "annotations"] {
        match converted["metadata"].get(field) {
            Some(changed) => metadata[field] = changed.clone(),
            None => drop(metadata.make_object().remove(field)),
        }
    }
    Ok(converted.with("metadata", metadata).into_value())
}
