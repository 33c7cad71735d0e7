//! CertificateSigningRequests.

use super::words::{get, quote, title};
use super::{notes, show};
use crate::case::{Link, Purpose};
use crate::signing::Cause;
use kube_api::Object;
use kube_types::Typed;
use protocol::Step;

impl Link for (Object, Cause) {
    fn purpose(&self) -> Purpose {
        if matches!(self.1, Cause::Unsigned) { Purpose::Waiting } else { Purpose::Fact }
    }

    fn note(&self) -> Option<&'static str> {
        Some(notes::CERTIFICATES)
    }

    fn step(&self) -> Step {
        let (request, cause) = self;
        let it = title(request);
        let text = match cause {
            Cause::Issued => format!("{it} has its certificate."),
            Cause::Denied => format!("{it} was denied, so it gets no certificate."),
            Cause::Pending => format!("{it} waits for approval: `kubectl certificate approve {}`.", request.name()),
            Cause::Failed { message } => format!("The signer has refused {it}: {}", quote(message)),
            Cause::Unsigned => format!("{it} is approved, but no signer has issued its certificate."),
            Cause::ForeignSigner => {
                let signer = request.as_certificate_signing_request().spec().signer_name();
                format!("The controller manager only signs for the signers of kubernetes.io, and not for {signer}.")
            }
            Cause::NoAuthority => "The controller manager has no CA to sign with. It needs both \
                 --cluster-signing-cert-file and --cluster-signing-key-file."
                .to_owned(),
        };
        show(text, get(request))
    }
}
