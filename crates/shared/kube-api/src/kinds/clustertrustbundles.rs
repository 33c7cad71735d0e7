//! ClusterTrustBundles, which Kubernetes serves since 1.37: CA certificates that pods can mount.

use base64::Engine;

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    // The allowed names depend on the signer.
    name: names::any,
    check,
    check_change: |_, new, old, faults| immutable(&["signerName"], new, old, faults),
    columns: &[NAME, shown("SignerName", text!("/spec/signerName", "<none>"))],
    ..PLAIN
};

fn check(value: &Value, faults: &mut Faults) {
    let name = value["metadata"]["name"].text();
    let signer = value["spec"]["signerName"].text();
    let prefix = format!("{}:", signer.replace('/', ":"));
    let wrong = match name.strip_prefix(&prefix) {
        _ if signer.is_empty() && name.contains(':') => {
            vec!["ClusterTrustBundle without signer name must not have \":\" in its name".to_owned()]
        }
        _ if signer.is_empty() => names::subdomain_1123(name),
        Some(rest) => names::subdomain_1123(rest),
        None => vec![format!("ClusterTrustBundle for signerName {signer} must be named with prefix {prefix}")],
    };
    for why in wrong {
        faults.invalid("metadata.name", name.into(), &why);
    }
    let mut certificates = Vec::new();
    for (at, block) in value["spec"]["trustBundle"].text().split("-----BEGIN ").skip(1).enumerate() {
        match certificate(block) {
            Ok(der) if certificates.contains(&der) => invalid("duplicate trust anchor", faults),
            Ok(der) => certificates.push(der),
            Err(why) => invalid(&format!("entry {at} {why}"), faults),
        }
    }
    if certificates.is_empty() && faults.is_empty() {
        invalid("at least one trust anchor must be provided", faults);
    }
}

fn invalid(why: &str, faults: &mut Faults) {
    faults.invalid("spec.trustBundle", "<value omitted>".into(), why);
}

/// Decodes the certificate in a PEM block that begins with its type.
fn certificate(block: &str) -> Result<Vec<u8>, String> {
    let (kind, rest) = block.split_once("-----").unwrap_or((block, ""));
    if kind != "CERTIFICATE" {
        return Err(format!("has bad block type: {kind}"));
    }
    let text: String = rest.split("-----END").next().unwrap_or_default().split_whitespace().collect();
    let der = base64::engine::general_purpose::STANDARD.decode(text).unwrap_or_default();
    if der.first() != Some(&0x30) {
        return Err("does not parse as X.509".into());
    }
    if is_authority(&der) { Ok(der) } else { Err("does not have the CA bit set".into()) }
}

/// Whether the basic constraints of a certificate allow it to sign others.
fn is_authority(der: &[u8]) -> bool {
    const BASIC_CONSTRAINTS: [u8; 5] = [0x06, 0x03, 0x55, 0x1d, 0x13];
    const TRUE: [u8; 3] = [0x01, 0x01, 0xff];
    let Some(at) = der.windows(5).position(|bytes| bytes == BASIC_CONSTRAINTS) else { return false };
    let rest = &der[at + 5..];
    // The extension may be marked as critical.
    let rest = rest.strip_prefix(&TRUE).unwrap_or(rest);
    rest.get(4..).is_some_and(|constraints| constraints.starts_with(&TRUE))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check_one(name: &str, signer: &str, bundle: &str, expected: &[&str]) {
        let mut faults = Faults::default();
        let spec = json!({ "signerName": signer, "trustBundle": bundle });
        check(&json!({ "metadata": { "name": name }, "spec": spec }), &mut faults);
        assert_eq!(faults.texts(), expected);
    }

    #[test]
    fn a_bundle_has_certificates_of_authorities_and_the_name_of_its_signer() {
        let pem = |kind: &str, ca: u8| {
            let der = [0x30, 0x0c, 0x06, 0x03, 0x55, 0x1d, 0x13, 0x04, 0x05, 0x30, 0x03, 0x01, 0x01, ca];
            let text = base64::engine::general_purpose::STANDARD.encode(der);
            format!("-----BEGIN {kind}-----\n{text}\n-----END {kind}-----\n")
        };
        let authority = pem("CERTIFICATE", 0xff);
        let bundle = |why: &str| format!("spec.trustBundle: Invalid value: \"<value omitted>\": {why}");
        check_one("roots", "", &authority, &[]);
        check_one("example.com:ca:v1", "example.com/ca", &authority, &[]);
        let prefix = "metadata.name: Invalid value: \"v1\": ClusterTrustBundle for signerName example.com/ca must be named \
            with prefix example.com:ca:";
        check_one("v1", "example.com/ca", &authority, &[prefix]);
        check_one("roots", "", "", &[&bundle("at least one trust anchor must be provided")]);
        check_one("roots", "", &pem("CERTIFICATE", 0), &[&bundle("entry 0 does not have the CA bit set")]);
        let key = authority.clone() + &pem("PRIVATE KEY", 0);
        check_one("roots", "", &key, &[&bundle("entry 1 has bad block type: PRIVATE KEY")]);
        check_one("roots", "", &authority.repeat(2), &[&bundle("duplicate trust anchor")]);
    }
}
