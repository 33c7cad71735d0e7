//! The responses of `agnhost webhook` and `agnhost crd-conversion-webhook` to the API server (`test/images/agnhost`).

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use container_api::{CERTIFICATE, SECURED};
use json::{Value, json};
use net::{HttpRequest, HttpResponse};

/// The label, key and part of a name that mark objects to reject.
const MARK: &str = "webhook-e2e-test";
const UNWANTED: &str = "webhook-disallow";

/// Responds to a review, as this command of agnhost. For a TLS connection, the response includes the server's certificate.
pub(super) fn answer(request: &HttpRequest, command: &str, path: &str, certificate: Option<Vec<u8>>) -> HttpResponse {
    let review: Value = json::from_slice(&request.body).unwrap_or_default();
    let decision = match command {
        "webhook" => decide(path, &review["request"]["object"]),
        _ => (path == "/crdconvert").then(|| convert_all(&review["request"])),
    };
    let response = match decision {
        None if path == "/readyz" => HttpResponse::new(200, "text/plain; charset=utf-8", "ok"),
        None => HttpResponse::new(404, "text/plain; charset=utf-8", "404 page not found\n"),
        Some(mut decision) => {
            decision["uid"] = review["request"]["uid"].clone();
            let review = json!({ "kind": review["kind"], "apiVersion": review["apiVersion"], "response": decision });
            HttpResponse::new(200, "application/json", review.to_string())
        }
    };
    match certificate.filter(|_| request.header(SECURED).is_some()) {
        Some(pem) => response.with(CERTIFICATE, String::from_utf8_lossy(&pem).replace('\n', " ")),
        None => response,
    }
}

/// The decision of the endpoint at `path` about an object; `None` if there is no such endpoint.
fn decide(path: &str, object: &Value) -> Option<Value> {
    let (labels, data) = (&object["metadata"]["labels"], &object["data"]);
    let refuse = |why: &str| json!({ "allowed": false, "status": { "metadata": {}, "message": why } });
    let unless = |why: &str| if why.is_empty() { json!({ "allowed": true }) } else { refuse(why) };
    let patch = |operations: Vec<Value>| match operations.is_empty() {
        true => json!({ "allowed": true }),
        false => {
            let patch = STANDARD.encode(Value::from(operations).to_string());
            json!({ "allowed": true, "patchType": "JSONPatch", "patch": patch })
        }
    };
    let add = |path: &str, value: Value| json!({ "op": "add", "path": path, "value": value });
    Some(match path {
        "/always-deny" => refuse("this webhook denies all requests"),
        "/add-label" => match labels["added-label"].as_str() {
            Some("yes") => patch(Vec::new()),
            _ if labels.is_object() => patch(vec![add("/metadata/labels/added-label", "yes".into())]),
            _ => patch(vec![add("/metadata/labels", json!({ "added-label": "yes" }))]),
        },
        "/pods" => {
            let mut containers = object["spec"]["containers"].items().iter();
            let is_unwanted =
                |container: &Value| container["name"].as_str().is_some_and(|name| name.contains(UNWANTED));
            let label = if labels[MARK] == UNWANTED { "the pod contains unwanted label; " } else { "" };
            let name = if containers.any(is_unwanted) { "the pod contains unwanted container name; " } else { "" };
            unless(format!("{label}{name}").trim())
        }
        "/mutating-pods" if object["metadata"]["name"] == "webhook-to-be-mutated" => {
            let container =
                json!({ "image": "webhook-added-image", "name": "webhook-added-init-container", "resources": {} });
            patch(vec![add("/spec/initContainers", json!([container]))])
        }
        "/mutating-pods" => patch(Vec::new()),
        "/configmaps" if data[MARK] == UNWANTED => refuse("the configmap contains unwanted key and value"),
        "/custom-resource" if data[MARK] == UNWANTED => refuse("the custom resource contains unwanted data"),
        "/crd" if labels[MARK] == UNWANTED => refuse("the custom resource definition contains unwanted label"),
        "/configmaps" | "/custom-resource" | "/crd" => unless(""),
        "/mutating-configmaps" | "/mutating-custom-resource" => {
            let stages = [("mutation-start", "mutation-stage-1"), ("mutation-stage-1", "mutation-stage-2")];
            let due = stages.iter().filter(|(before, _)| data[*before] == "yes");
            patch(due.map(|(_, stage)| add(&format!("/data/{stage}"), "yes".into())).collect())
        }
        _ => return None,
    })
}

/// The response to the request of a ConversionReview.
fn convert_all(request: &Value) -> Value {
    let version = request["desiredAPIVersion"].text();
    let objects = request["objects"].items().iter();
    match objects.map(|object| convert(object.clone(), version)).collect::<Result<Vec<_>, _>>() {
        Ok(objects) => json!({ "convertedObjects": objects, "result": { "metadata": {}, "status": "Success" } }),
        Err(why) => {
            json!({ "convertedObjects": null, "result": { "metadata": {}, "status": "Failure", "message": why } })
        }
    }
}

/// Version 1 of the example has the field `hostPort`, and version 2 has `host` and `port`.
fn convert(mut object: Value, to: &str) -> Result<Value, String> {
    const OLD: &str = "stable.example.com/v1";
    const NEW: &str = "stable.example.com/v2";
    let from = std::mem::replace(&mut object["apiVersion"], to.into());
    let mut take = |field: &str| Some(object.make_object().remove(field)?.as_str()?.to_owned());
    match (from.text(), to) {
        (OLD, NEW) => {
            if let Some(both) = take("hostPort") {
                let parts = both.split_once(':').filter(|(_, port)| !port.contains(':'));
                let (host, port) = parts.ok_or_else(|| format!("invalid hostPort value `{both}`"))?;
                object.make_object().extend([("host", host.into()), ("port", port.into())]);
            }
        }
        (NEW, OLD) => match (take("host"), take("port")) {
            (None, None) => {}
            (host, port) => object["hostPort"] = [host, port].map(Option::unwrap_or_default).join(":").into(),
        },
        (OLD | NEW, unknown) | (unknown, _) => return Err(format!("unexpected conversion version {unknown:?}")),
    }
    Ok(object)
}
