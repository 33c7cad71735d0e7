//! Approves the certificate requests of kubelets with a bootstrap token, and signs approved requests
//! (`pkg/controller/certificates/approver`, `signer`).

use crate::controller::{Controller, Plan, View};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use json::{Value, json};
use kube_api::Object;
use kube_runtime::client::{key, kinds};
use kube_types::{RbacSubject, Typed};
use sim::Micros;

pub(super) static CONTROLLER: Controller = Controller {
    account: "certificate-controller",
    kind: "CertificateSigningRequest",
    workers: 1,
    seeds: &[],
    enqueue: |view, change, enqueued| {
        let is_request = *view.client.kind(change.kind) == kinds::SIGNING_REQUESTS;
        enqueued.extend(change.new.as_ref().filter(|_| is_request).map(|request| (key(request), Micros::ZERO)));
    },
    sync,
};

const KUBELETS: &str = "kubernetes.io/kube-apiserver-client-kubelet";
/// The signer for client certificates of users and programs. You approve these requests with `kubectl certificate
/// approve`.
const CLIENTS: &str = "kubernetes.io/kube-apiserver-client";
/// The signer for serving certificates of kubelets, which also need manual approval.
const SERVERS: &str = "kubernetes.io/kubelet-serving";
/// Roles that allow automatic approval: for nodes without a certificate, and for nodes that renew their own.
const NODE_CLIENT: &str = "system:certificates.k8s.io:certificatesigningrequests:nodeclient";
const SELF_NODE_CLIENT: &str = "system:certificates.k8s.io:certificatesigningrequests:selfnodeclient";

fn sync(view: &mut View, name: &str) -> Plan {
    let mut plan = Plan::default();
    let Some(request) = view.client.cache(&kinds::SIGNING_REQUESTS).get("", name) else { return plan };
    let (spec, status) =
        (request.as_certificate_signing_request().spec(), request.as_certificate_signing_request().status());
    let has = |kind: &str| status.conditions().iter().any(|condition| condition.r#type() == kind);
    let signer = spec.signer_name();
    if ![KUBELETS, CLIENTS, SERVERS].contains(&signer) || has("Denied") || has("Failed") {
        return plan;
    }
    let Some(wanted) = requested_subject(request) else { return plan };
    if !has("Approved") {
        if signer != KUBELETS {
            return plan;
        }
        let own = spec.username() == wanted["subject"];
        let role = if own { SELF_NODE_CLIENT } else { NODE_CLIENT };
        if is_of_node(&wanted) && has_role(view, request, role) {
            let what = if own { "self kubelet client" } else { "kubelet client" };
            let message = format!("Auto approving {what} certificate after SubjectAccessReview.");
            let condition = json!({
                "type": "Approved", "status": "True", "reason": "AutoApproved", "message": message,
                "lastUpdateTime": view.stamp(), "lastTransitionTime": view.stamp(),
            });
            let mut approval = kinds::SIGNING_REQUESTS
                .update(request.edit(|request| request["status"]["conditions"] = json!([condition])));
            approval.subresource = "approval".into();
            plan.then(approval);
        }
        return plan;
    }
    if let Some(why) = wrong_usage(request).filter(|_| signer == CLIENTS) {
        let condition = json!({
            "type": "Failed", "status": "True", "reason": "SignerValidationFailure", "message": why,
            "lastUpdateTime": view.stamp(), "lastTransitionTime": view.stamp(),
        });
        let fail = |request: &mut Value| {
            if let Some(conditions) = request["status"]["conditions"].as_array_mut() {
                conditions.push(condition);
            }
        };
        plan.then(kinds::SIGNING_REQUESTS.update_status(request.edit(fail)));
        return plan;
    }
    if let Some(issuer) = view.trust.signer.as_ref().filter(|_| status.certificate().is_empty()) {
        let key = wanted["key"].as_str().unwrap_or(request.uid());
        // The signer allows for clocks that are five minutes behind, and signs for at most a year.
        let (now, year) = (view.clock().seconds(view.now), 365 * 86_400);
        let lifetime = spec.expiration_seconds().map_or(year, |seconds| seconds.min(year));
        let validity = json!({ "from": now - 300, "until": now + lifetime });
        let usage = if signer == SERVERS { "Server" } else { "Client" };
        let extensions = json!({ "signer": issuer.key, "usages": [usage] });
        let text = json!({ "validity": validity, "extensions": extensions, "subject": wanted["subject"], "issuer": issuer.subject, "hosts": wanted["hosts"].as_array().cloned().unwrap_or_default(), "key": key, "groups": wanted["groups"] });
        let pem =
            format!("-----BEGIN CERTIFICATE-----\n{}\n-----END CERTIFICATE-----\n", STANDARD.encode(text.to_string()));
        plan.then(
            kinds::SIGNING_REQUESTS
                .update_status(request.edit(|request| request["status"]["certificate"] = STANDARD.encode(pem).into())),
        );
    }
    plan
}

/// Why the signer for clients cannot issue a certificate for the requested usages (`validAPIServerClientUsages`).
fn wrong_usage(request: &Object) -> Option<String> {
    let usages: Vec<&str> = request.as_certificate_signing_request().spec().usages().iter().collect();
    let known = ["digital signature", "key encipherment", "client auth"];
    match usages.iter().find(|usage| !known.contains(usage)) {
        Some(usage) => Some(format!("invalid usage for client certificate: {usage}")),
        None if usages.contains(&"client auth") => None,
        None => Some("missing required usage for client certificate: client auth".into()),
    }
}

/// The subject and groups in a request. Requests of kubelets are JSON in this simulation, while those of users have the
/// format of `openssl req`.
fn requested_subject(request: &Object) -> Option<Value> {
    let pem = STANDARD.decode(request.as_certificate_signing_request().spec().request()).ok()?;
    let body: String = std::str::from_utf8(&pem).ok()?.lines().filter(|line| !line.starts_with("-----")).collect();
    let body = STANDARD.decode(body).ok()?;
    json::from_slice(&body).ok().or_else(|| {
        let name = named(&body, COMMON_NAME).next()?;
        let groups: Vec<String> = named(&body, ORGANIZATION).collect();
        // Only the requester has the private key.
        Some(json!({ "subject": name, "groups": groups, "key": "" }))
    })
}

/// The last bytes of the object identifiers 2.5.4.3 and 2.5.4.10 (X.520).
const COMMON_NAME: u8 = 3;
const ORGANIZATION: u8 = 10;

/// The values of a subject attribute in a request (PKCS #10 in DER). The identifier is followed by the string's type,
/// length and text.
fn named(der: &[u8], attribute: u8) -> impl Iterator<Item = String> {
    let identifier = [6, 3, 0x55, 4, attribute];
    let at = (0..der.len()).filter(move |at| der[*at..].starts_with(&identifier));
    at.filter_map(move |at| {
        let value = der.get(at + identifier.len()..)?;
        let [_, length, text @ ..] = value else { return None };
        let text = text.get(..usize::from(*length)).filter(|_| *length < 128)?;
        std::str::from_utf8(text).ok().map(str::to_owned)
    })
}

fn is_of_node(wanted: &Value) -> bool {
    wanted["subject"].as_str().is_some_and(|subject| subject.starts_with("system:node:"))
        && wanted["groups"] == json!(["system:nodes"])
}

/// Whether one of the requester's groups is bound to a role.
fn has_role(view: &View, request: &Object, role: &str) -> bool {
    let groups = request.as_certificate_signing_request().spec().groups();
    let is_in = |subject: RbacSubject| subject.kind() == "Group" && groups.contains(subject.name());
    let mut bindings = view.client.cache(&kinds::CLUSTER_ROLE_BINDINGS).all();
    bindings.any(|binding| {
        binding.as_cluster_role_binding().role_ref().name() == role
            && binding.as_cluster_role_binding().subjects().iter().any(is_in)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(pem: &str, expected: Option<Value>) {
        let request: Object = json!({ "spec": { "request": STANDARD.encode(pem) } }).into();
        assert_eq!(requested_subject(&request), expected);
    }

    #[test]
    fn certificate_request_created_by_openssl_is_parsed() {
        // openssl req -new -key anna.key -subj "/CN=anna/O=devs"
        let pem = "-----BEGIN CERTIFICATE REQUEST-----\nMIHZMIGAAgEAMB4xDTALBgNVBAMMBGFubmExDTALBgNVBAoMBGRldnMwWTATBgcq\nhkjOPQIBBggqhkjOPQMBBwNCAAR4fey8xQL06yoHcK8DTfynBw5+we/PqbWxSx5b\naiBCcyJAbqnsMqKnSVTdPQk0gLw6IlR8/DRp8zjeHvy9pti8oAAwCgYIKoZIzj0E\nAwIDSAAwRQIgSMJ0XiYFhc9wMtGpf9+rFRqZLt8utoxI8UXiiuv/SoMCIQDChjFK\najePeOdRkypKXdMmogx7EARsVAEVx6p3i1tAlw==\n-----END CERTIFICATE REQUEST-----";
        check(pem, Some(json!({ "subject": "anna", "groups": ["devs"], "key": "" })));
    }

    #[test]
    fn certificate_request_without_a_common_name_is_rejected() {
        check("-----BEGIN CERTIFICATE REQUEST-----\nMAA=\n-----END CERTIFICATE REQUEST-----\n", None);
        check("BgNVBAMMgA==", None);
        check("BgNVBAMM", None);
        // DER encodes lengths from 128 on differently.
        let long = [&[6, 3, 0x55, 4, COMMON_NAME, 12, 128], &[b'a'; 128][..]].concat();
        check(&STANDARD.encode(long), None);
    }
}
