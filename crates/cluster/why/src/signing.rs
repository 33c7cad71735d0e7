//! CertificateSigningRequests that get no certificate.

use crate::case::Case;
use crate::fields::{condition, field};
use crate::processes::CONTROLLER_MANAGER;
use crate::verdict::{Fault, State};
use crate::{calls, control_plane};
use kube_api::Object;
use kube_types::Typed;

/// About a CertificateSigningRequest.
pub enum Cause {
    Issued,
    Denied,
    Pending,
    Failed { message: String },
    Unsigned,
    ForeignSigner,
    NoAuthority,
}

pub fn request(case: &mut Case, request: &Object) -> Fault {
    if let Some(failed) = condition(request, "Failed") {
        case.about(request, Cause::Failed { message: failed.message().into() });
        return State::NotIssued.of(request);
    }

    // Whether to approve a request is your decision, and no fault.
    let state = if condition(request, "Denied").is_some() {
        Cause::Denied
    } else if condition(request, "Approved").is_none() {
        Cause::Pending
    } else if request.as_certificate_signing_request().status().certificate().is_empty() {
        unsigned(case, request);
        return State::NotIssued.of(request);
    } else {
        Cause::Issued
    };
    case.about(request, state);
    None
}

fn unsigned(case: &mut Case, request: &Object) {
    case.about(request, Cause::Unsigned);
    if !request.as_certificate_signing_request().spec().signer_name().starts_with("kubernetes.io/") {
        case.about(request, Cause::ForeignSigner);
        return case.blame(request, field!(CertificateSigningRequest.spec.signer_name));
    }
    if control_plane::leader(case, CONTROLLER_MANAGER).is_some() {
        return;
    }

    let lacks_authority = |node: &String| {
        let settings = control_plane::settings(case, CONTROLLER_MANAGER, node);
        !settings.contains("--cluster-signing-cert-file") || !settings.contains("--cluster-signing-key-file")
    };
    if let Some(node) = control_plane::hosts(case).into_iter().find(lacks_authority) {
        case.about(request, Cause::NoAuthority);
        case.blame_files(&node, &|path| path == control_plane::manifest(CONTROLLER_MANAGER));
    } else if !calls::hinders_leader(case, CONTROLLER_MANAGER, "", &["certificatesigningrequests"]) {
        case.give_up();
    }
}
