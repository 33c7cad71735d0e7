//! The admission webhook, which refuses a second Ingress for a host and a path (`internal/ingress/controller`,
//! `checkOverlap`).

use super::annotations::Notes;
use crate::server::Context;
use container_api::{CERTIFICATE, flag};
use json::{Value, json};
use kube_api::Object;
use net::{HttpRequest, HttpResponse};

pub(super) const PORT: u16 = 8_443;

/// Answers an AdmissionReview. `known` are the Ingresses of this controller.
pub(super) fn answer(context: &Context, request: &HttpRequest, known: &[Object]) -> HttpResponse {
    let review: Value = json::from_slice(&request.body).unwrap_or_default();
    let refusal = overlap(&review["request"]["object"].clone().into(), known);
    let mut decision = json!({ "uid": review["request"]["uid"], "allowed": refusal.is_none() });
    if let Some(why) = refusal {
        decision["status"] = json!({ "status": "Failure", "code": 400, "reason": "BadRequest", "message": why });
    }
    let body = json!({ "kind": review["kind"], "apiVersion": review["apiVersion"], "response": decision });
    let response = HttpResponse::new(200, "application/json", body.to_string());
    match flag(&context.spec.args, "validating-webhook-certificate").and_then(|path| context.read(path)) {
        Some(pem) => response.with(CERTIFICATE, String::from_utf8_lossy(&pem).replace('\n', " ")),
        None => response,
    }
}

/// The hosts and paths of an Ingress.
fn locations(ingress: &Object) -> impl Iterator<Item = (&str, &str)> {
    ingress.list("/spec/rules").iter().flat_map(|rule| {
        let paths = rule["http"]["paths"].items().iter();
        paths.map(|path| (rule["host"].as_str().unwrap_or("_"), path["path"].as_str().unwrap_or("/")))
    })
}

fn overlap(new: &Object, known: &[Object]) -> Option<String> {
    let is_canary = |ingress: &Object| Notes { ingress: Some(ingress), settings: &Value::Null }.is("canary");
    let competes = |old: &&Object| {
        (old.namespace(), old.name()) != (new.namespace(), new.name())
            && old.text("/spec/ingressClassName") == new.text("/spec/ingressClassName")
            && is_canary(old) == is_canary(new)
    };
    known.iter().filter(competes).find_map(|old| {
        let (host, path) = locations(new).find(|wanted| locations(old).any(|taken| taken == *wanted))?;
        Some(format!(
            "host \"{host}\" and path \"{path}\" is already defined in ingress {}/{}",
            old.namespace(),
            old.name()
        ))
    })
}
