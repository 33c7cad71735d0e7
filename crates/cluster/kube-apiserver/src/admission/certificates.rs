//! Who may request, approve and sign a certificate (`plugin/pkg/admission/certificates`).

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use certificate::Certificate;
use json::Value;

use super::{AdmissionAttributes, forbidden};
use crate::authz::{Attributes, decide};
use crate::context::Context;
use kube_api::Status;

const CLIENT_SIGNER: &str = "kubernetes.io/kube-apiserver-client";

/// Checks a new or changed CertificateSigningRequest.
pub(super) fn check(context: &Context, attributes: &AdmissionAttributes) -> Result<(), Status> {
    let AdmissionAttributes { request, resource, old, new: Some(new) } = *attributes else { return Ok(()) };
    let signer = old.unwrap_or(new)["spec"]["signerName"].as_str();
    let (Some(name), Some(signer)) = (new["metadata"]["name"].as_str(), signer) else { return Ok(()) };
    let has = |plugin: &str| context.config.plugins.is_enabled(plugin);
    let refuse = |why: String| Err(forbidden(&resource.qualified(), name, &why));
    let verb = match old {
        None if has("CertificateSubjectRestriction") && signer == CLIENT_SIGNER && is_for_masters(new) => {
            return refuse(format!("use of {signer} signer with system:masters group is not allowed"));
        }
        Some(_) if has("CertificateApproval") && request.subresource == "approval" => "approve",
        Some(old) if has("CertificateSigning") && request.subresource == "status" && old["status"] != new["status"] => {
            "sign"
        }
        _ => return Ok(()),
    };
    let may = |name: &str| {
        let asked = Attributes { verb, resource: "signers", name, subresource: "", ..Attributes::of(request) };
        decide(context.cache, &asked).is_ok()
    };
    if may(signer) || signer.split_once('/').is_some_and(|(domain, _)| may(&format!("{domain}/*"))) {
        return Ok(());
    }
    refuse(format!("user not permitted to {verb} requests with signerName {signer:?}"))
}

fn is_for_masters(object: &Value) -> bool {
    let pem = object["spec"]["request"].as_str().and_then(|text| STANDARD.decode(text).ok());
    let asked = pem.and_then(|pem| Certificate::read_request(&pem));
    asked.is_some_and(|asked| asked.groups.iter().any(|group| group == "system:masters"))
}
