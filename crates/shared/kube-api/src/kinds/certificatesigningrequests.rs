//! CertificateSigningRequests.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    short_names: &["csr"],
    // What was requested and by whom never changes.
    prepare_update: |_, new, old| new["spec"] = old["spec"].clone(),
    check: |value, faults| certificate_request(&value["spec"], faults),
    columns: &[
        NAME,
        AGE,
        shown("SignerName", text!("/spec/signerName")),
        shown("Requestor", text!("/spec/username")),
        shown("RequestedDuration", requested_duration),
        shown("Condition", request_condition),
    ],
    ..PLAIN
};

/// Checks that the request is in PEM format.
fn certificate_request(spec: &Value, faults: &mut Faults) {
    use base64::Engine;
    let request = spec["request"].text();
    let decoded = base64::engine::general_purpose::STANDARD.decode(request).unwrap_or_default();
    if !String::from_utf8_lossy(&decoded).contains("-----BEGIN CERTIFICATE REQUEST-----") {
        faults.invalid("spec.request", json!(request), "PEM block type must be CERTIFICATE REQUEST");
    }
    if spec["usages"].as_array().is_none_or(Vec::is_empty) {
        faults.required("spec.usages", "");
    }
    let signer = spec["signerName"].text();
    let is_path = signer.split_once('/').is_some_and(|(domain, path)| domain.contains('.') && !path.is_empty());
    if signer.is_empty() {
        faults.required("spec.signerName", "");
    } else if !is_path {
        let why = "must be a fully qualified domain and path of the form 'example.com/signer-name'";
        faults.invalid("spec.signerName", json!(signer), why);
    }
    if spec["expirationSeconds"].as_i64().is_some_and(|seconds| seconds < 600) {
        let why = "may not specify a duration less than 600 seconds (10 minutes)";
        faults.invalid("spec.expirationSeconds", spec["expirationSeconds"].clone(), why);
    }
}

fn request_condition(object: &Object, _: i64) -> Value {
    signing_status(object).into()
}

/// The state of a request as `kubectl` shows it: `Approved,Issued`.
pub fn signing_status(object: &Value) -> String {
    let conditions = object["status"]["conditions"].as_array();
    let has = |kind: &str| conditions.into_iter().flatten().any(|condition| condition["type"] == kind);
    let decision = ["Denied", "Approved"].into_iter().find(|kind| has(kind));
    let failed = if has("Failed") { ",Failed" } else { "" };
    let issued =
        if object["status"]["certificate"].as_str().is_some_and(|text| !text.is_empty()) { ",Issued" } else { "" };
    format!("{}{failed}{issued}", decision.unwrap_or("Pending"))
}

fn requested_duration(object: &Object, _: i64) -> Value {
    object.number("/spec/expirationSeconds").map_or_else(|| "<none>".into(), |seconds| human(seconds).into())
}
