//! Signs certificates with the CAs on the node.

use json::Value;
use machine_api::Certificate;
use shell::Process;

use crate::pki::AUTHORITIES;

/// How far the clock of another machine can be behind, in seconds (`CertificateBackdate`).
const BACKDATE: i64 = 300;

/// Creates a certificate and its key in PEM format. `place` returns the actual path of a file, which differs in a dry
/// run. The ClusterConfiguration `cluster` can set how long it is valid.
pub fn issue(
    process: &Process,
    certificate: &Certificate,
    place: &dyn Fn(&str) -> String,
    cluster: &Value,
) -> (String, String) {
    let is_authority = certificate.subject == certificate.issuer;
    let period = &cluster[if is_authority { "caCertificateValidityPeriod" } else { "certificateValidityPeriod" }];
    let nanos = period.as_str().and_then(|period| go_compat::parse_duration(period).ok());
    issue_for(process, certificate, place, nanos.map_or(certificate.usual_lifetime(), |nanos| nanos / 1_000_000_000))
}

/// Like [`issue`], for a certificate that is valid for this time in seconds.
pub fn issue_for(
    process: &Process,
    certificate: &Certificate,
    place: &dyn Fn(&str) -> String,
    seconds: i64,
) -> (String, String) {
    let is_own = certificate.subject == certificate.issuer;
    let signer = AUTHORITIES.iter().find(|authority| authority.subject == certificate.issuer && !is_own);
    let read = |path: &str| process.fs().read(&place(path)).ok();
    let files = signer.and_then(|signer| Some((read(&signer.path())?, read(&signer.path().replace(".crt", ".key"))?)));
    let files = files.as_ref().map(|(authority, key)| (authority.as_slice(), key.as_slice()));
    let now = process.unix_time();
    let issued = cmd_openssl::of_kubeadm(certificate, files, process.random(), (now - BACKDATE, now + seconds));
    // Without a valid CA key, this creates an unsigned certificate with the right content.
    issued.unwrap_or_else(|| certificate.short())
}
