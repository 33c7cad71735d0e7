//! The responses of `agnhost webhook` to the API server (`test/images/agnhost/webhook`).

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use container::{CERTIFICATE, SECURED};
use etcd::rpc::{HttpRequest, HttpResponse};
use json::{Value, json};

/// The label, key and part of a name that mark objects to reject.
const MARK: &str = "webhook-e2e-test";
const UNWANTED: &str = "webhook-disallow";

/// Responds to an AdmissionReview. For a TLS connection, the response includes the server's certificate.
pub(super) fn answer(request: &HttpRequest, path: &str, certificate: Option<Vec<u8>>) -> HttpResponse {
    let review: Value = json::from_slice(&request.body).unwrap_or_default();
    let response = match decide(path, &review["request"]["object"]) {
        None if path == "/readyz" => HttpResponse::new(200, "text/plain; charset=utf-8", "ok"),
        None => HttpResponse::new(404, "text/plain; charset=utf-8", "404 page not found\n"),
        Some(mut decision) => {
            decision["uid"] = review["request"]["uid"].clone();
            let review = json!({ "kind": "AdmissionReview", "apiVersion": review["apiVersion"], "response": decision });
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
            let mut containers = object["spec"]["containers"].as_array().into_iter().flatten();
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
