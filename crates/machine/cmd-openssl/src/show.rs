//! Prints certificates and requests like OpenSSL (`crypto/x509/t_x509.c`).

use std::fmt::Write;

use calendar::Moment;
use rsa::PublicKey;
use rsa::traits::PublicKeyParts;
use x509_cert::der::{Decode, Encode};
use x509_cert::ext::Extension;
use x509_cert::ext::pkix::name::GeneralName;
use x509_cert::ext::pkix::{
    AuthorityKeyIdentifier, BasicConstraints, ExtendedKeyUsage, KeyUsage, SubjectAltName, SubjectKeyIdentifier,
};
use x509_cert::request::CertReq;
use x509_cert::time::Time;

use crate::certificate::{Certificate, PURPOSES, USES, key_of, kind_of, requested, shown};

/// `Jan  1 00:00:00 2026 GMT`
pub fn date(time: Time) -> String {
    let moment = Moment::of(i64::try_from(time.to_unix_duration().as_secs()).unwrap_or(0));
    format!("{} {:>2} {} {} GMT", moment.month_name(), moment.day, moment.time(), moment.year)
}

/// Formats bytes with colons, with `a_line` bytes on each line.
fn bytes(out: &mut String, indent: usize, a_line: usize, bytes: &[u8]) {
    let last = bytes.chunks(a_line).count();
    for (number, line) in bytes.chunks(a_line).enumerate() {
        let text: Vec<String> = line.iter().map(|byte| format!("{byte:02x}")).collect();
        let more = if number + 1 < last { ":" } else { "" };
        let _ = writeln!(out, "{:indent$}{}{more}", "", text.join(":"));
    }
}

fn public_key(out: &mut String, key: Option<PublicKey>) {
    let Some(key) = key else { return };
    let _ = writeln!(
        out,
        "            Public Key Algorithm: rsaEncryption\n                Public-Key: ({} bit)\n                Modulus:",
        key.n().bit_width()
    );
    let modulus = key.n().to_be_bytes();
    // A number with its first bit set is preceded by a zero byte.
    bytes(out, 20, 15, &[&[0], &modulus[..]].concat());
    out.push_str("                Exponent: 65537 (0x10001)\n");
}

/// The subject alternative names: `DNS:a.example, IP Address:10.0.0.1`.
fn alternatives(value: &[u8]) -> String {
    let names = SubjectAltName::from_der(value).map(|names| names.0).unwrap_or_default();
    let one = |name: &GeneralName| match name {
        GeneralName::DnsName(host) => format!("DNS:{host}"),
        GeneralName::IpAddress(address) if address.as_bytes().len() == 16 => {
            let (groups, _) = address.as_bytes().as_chunks::<2>();
            let parts: Vec<String> = groups.iter().map(|group| format!("{:X}", u16::from_be_bytes(*group))).collect();
            format!("IP Address:{}", parts.join(":"))
        }
        GeneralName::IpAddress(address) => {
            let parts: Vec<String> = address.as_bytes().iter().map(u8::to_string).collect();
            format!("IP Address:{}", parts.join("."))
        }
        GeneralName::Rfc822Name(address) => format!("email:{address}"),
        GeneralName::UniformResourceIdentifier(address) => format!("URI:{address}"),
        _ => "othername: <unsupported>".to_owned(),
    };
    names.iter().map(one).collect::<Vec<_>>().join(", ")
}

/// Prints the title and value of an extension on separate lines.
pub fn extension(out: &mut String, indent: usize, extension: &Extension) {
    let value = extension.extn_value.as_bytes();
    let hex = |bytes: &[u8]| bytes.iter().map(|byte| format!("{byte:02X}")).collect::<Vec<_>>().join(":");
    let (title, text) = match kind_of(extension) {
        "subjectAltName" => ("Subject Alternative Name", alternatives(value)),
        "basicConstraints" => {
            let found = BasicConstraints::from_der(value).ok();
            let is_authority = found.as_ref().is_some_and(|found| found.ca);
            let length = found
                .and_then(|found| found.path_len_constraint)
                .map_or(String::new(), |length| format!(", pathlen:{length}"));
            ("Basic Constraints", format!("CA:{}{length}", if is_authority { "TRUE" } else { "FALSE" }))
        }
        "keyUsage" => {
            let found = KeyUsage::from_der(value).map(|found| found.0).unwrap_or_default();
            let names: Vec<&str> =
                USES.iter().filter(|(_, one, _)| found.contains(*one)).map(|(.., title)| *title).collect();
            ("Key Usage", names.join(", "))
        }
        "extendedKeyUsage" => {
            let found = ExtendedKeyUsage::from_der(value).map(|found| found.0).unwrap_or_default();
            let name = |id: String| {
                PURPOSES.iter().find(|(known, ..)| *known == id).map_or(id, |(.., title)| (*title).to_owned())
            };
            ("Extended Key Usage", found.iter().map(|id| name(id.to_string())).collect::<Vec<_>>().join(", "))
        }
        "subjectKeyIdentifier" => {
            let found = SubjectKeyIdentifier::from_der(value).ok();
            ("Subject Key Identifier", found.map_or(String::new(), |found| hex(found.0.as_bytes())))
        }
        "authorityKeyIdentifier" => {
            let found = AuthorityKeyIdentifier::from_der(value).ok().and_then(|found| found.key_identifier);
            ("Authority Key Identifier", found.map_or(String::new(), |found| hex(found.as_bytes())))
        }
        _ => ("Unknown Extension", hex(value)),
    };
    let critical = if extension.critical { "critical" } else { "" };
    let _ = writeln!(out, "{:indent$}X509v3 {title}: {critical}\n{:indent$}    {text}", "", "");
}

pub fn certificate(certificate: &Certificate) -> String {
    let tbs = certificate.tbs_certificate();
    let mut out = String::from("Certificate:\n    Data:\n        Version: 3 (0x2)\n        Serial Number:\n");
    bytes(&mut out, 12, 20, tbs.serial_number().as_bytes());
    let validity = tbs.validity();
    let _ = writeln!(
        out,
        "        Signature Algorithm: sha256WithRSAEncryption\n        Issuer: {}\n        Validity\n            Not Before: {}\n            Not After : {}\n        Subject: {}\n        Subject Public Key Info:",
        shown(tbs.issuer()),
        date(validity.not_before),
        date(validity.not_after),
        shown(tbs.subject())
    );
    public_key(&mut out, key_of(tbs.subject_public_key_info()));
    if let Some(extensions) = tbs.extensions() {
        out.push_str("        X509v3 extensions:\n");
        extensions.iter().for_each(|one| extension(&mut out, 12, one));
    }
    signature(&mut out, certificate.signature().raw_bytes());
    out
}

pub fn request(request: &CertReq) -> String {
    let mut out = String::from("Certificate Request:\n    Data:\n        Version: 1 (0x0)\n");
    let _ = writeln!(out, "        Subject: {}\n        Subject Public Key Info:", shown(&request.info.subject));
    public_key(&mut out, key_of(&request.info.public_key));
    out.push_str("        Attributes:\n");
    match requested(request) {
        none if none.is_empty() => out.push_str("            (none)\n"),
        extensions => {
            out.push_str("            Requested Extensions:\n");
            extensions.iter().for_each(|one| extension(&mut out, 16, one));
        }
    }
    signature(&mut out, request.signature.raw_bytes());
    out
}

fn signature(out: &mut String, signature: &[u8]) {
    out.push_str("    Signature Algorithm: sha256WithRSAEncryption\n    Signature Value:\n");
    bytes(out, 8, 18, signature);
}

/// The SHA-256 fingerprint of a certificate: `sha256 Fingerprint=AA:BB:…`.
pub fn fingerprint(certificate: &Certificate) -> String {
    use rsa::sha2::{Digest, Sha256};
    let digest = Sha256::digest(certificate.to_der().unwrap_or_default());
    digest.iter().map(|byte| format!("{byte:02X}")).collect::<Vec<_>>().join(":")
}
