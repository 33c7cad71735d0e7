//! Reads the names, hosts and key pairs in the files of certificates and keys. The files are X.509 and PKCS in PEM. The
//! initial files of a world have a short form, because the code for signing loads later: JSON between the same PEM
//! markers, which every release has used.

use crate::issuer::{hex, identifier};
use crate::{Certificate, Extensions, Usage, Validity, validity};
use base64::{Engine, engine::general_purpose::STANDARD};
use serde::{Deserialize, Serialize};

/// The body of a private key in the short form: identifies its key pair.
#[derive(Serialize, Deserialize)]
struct PrivateKey {
    of: String,
}

/// DER types (X.690).
const INTEGER: u8 = 0x02;
const OCTETS: u8 = 0x04;
const IDENTIFIER: u8 = 0x06;
const SEQUENCE: u8 = 0x30;
const EXTENSIONS: u8 = 0xa3;
/// Types of names in the subject's alternative names.
const HOST: u8 = 0x82;
const ADDRESS: u8 = 0x87;
/// The object identifiers 2.5.4.3, 2.5.4.10 and 2.5.29.17.
const COMMON_NAME: &[u8] = &[0x55, 4, 3];
const ORGANIZATION: &[u8] = &[0x55, 4, 10];
const ALTERNATIVES: &[u8] = &[0x55, 29, 17];
/// The extensions with the identifiers of its own key and its CA's, and with its extended key usage.
const SUBJECT_KEY: &[u8] = &[0x55, 29, 14];
const AUTHORITY_KEY: &[u8] = &[0x55, 29, 35];
const USAGES: &[u8] = &[0x55, 29, 37];
/// The type of the identifier in [`AUTHORITY_KEY`].
const KEY_ID: u8 = 0x80;

/// Iterates over consecutive DER values, with their type and content.
struct Values<'a>(&'a [u8]);

impl<'a> Iterator for Values<'a> {
    type Item = (u8, &'a [u8]);

    fn next(&mut self) -> Option<Self::Item> {
        let [kind, length, rest @ ..] = self.0 else { return None };
        let (length, rest) = match *length {
            short @ ..0x80 => (usize::from(short), rest),
            long => {
                let (digits, rest) = rest.split_at_checked(usize::from(long & 0x7f))?;
                let more = |length: usize, digit: &u8| length.checked_mul(256)?.checked_add(usize::from(*digit));
                (digits.iter().try_fold(0, more)?, rest)
            }
        };
        let (content, rest) = rest.split_at_checked(length)?;
        self.0 = rest;
        Some((*kind, content))
    }
}

/// The content of the first value, if it has this type.
fn inside(der: &[u8], kind: u8) -> Option<&[u8]> {
    Values(der).next().filter(|(found, _)| *found == kind).map(|(_, content)| content)
}

/// The values of an attribute in a name.
fn attributes(name: &[u8], wanted: &[u8]) -> Vec<String> {
    let pairs = Values(name).filter_map(|(_, set)| inside(set, SEQUENCE));
    let value = |pair: &[u8]| {
        let mut parts = Values(pair);
        let is_it = parts.next()? == (IDENTIFIER, wanted);
        let text = String::from_utf8_lossy(parts.next()?.1).into_owned();
        is_it.then_some(text)
    };
    pairs.filter_map(value).collect()
}

/// The id of a key pair: the end of its modulus. Only supports RSA keys.
fn named(modulus: Option<&[u8]>) -> String {
    let end = modulus.map(|modulus| &modulus[modulus.len().saturating_sub(12)..]);
    end.map_or(String::new(), |end| format!("rsa-{}", hex(end)))
}

fn certificate(der: &[u8]) -> Option<Certificate> {
    let signed = inside(inside(der, SEQUENCE)?, SEQUENCE)?;
    // The version is optional; the serial number and the algorithm follow.
    let mut fields = Values(signed).skip_while(|(kind, _)| *kind != INTEGER).skip(2);
    let mut next = || fields.next().map(|(_, content)| content);
    let (issuer, dates, subject, key) = (next()?, next()?, next()?, next()?);
    let extensions = fields.find(|(kind, _)| *kind == EXTENSIONS).and_then(|(_, list)| inside(list, SEQUENCE));
    let issuer = attributes(issuer, COMMON_NAME).pop().unwrap_or_default();
    let mut dates = Values(dates).filter_map(|(_, text)| validity::time(text));
    let validity = dates.next().zip(dates.next()).map(|(from, until)| Validity { from, until });
    Some(Certificate { issuer, validity, ..of_subject(subject, key, extensions) })
}

/// The content of a certificate request (PKCS #10), which has no issuer.
fn request(der: &[u8]) -> Option<Certificate> {
    let mut fields = Values(inside(inside(der, SEQUENCE)?, SEQUENCE)?).skip(1).map(|(_, content)| content);
    let (subject, key) = (fields.next()?, fields.next()?);
    // The extensions are in an attribute.
    let extensions = |attribute: (u8, _)| inside(Values(attribute.1).nth(1)?.1, SEQUENCE);
    let extensions = Values(fields.next().unwrap_or_default()).find_map(extensions);
    Some(of_subject(subject, key, extensions))
}

/// What `serverAuth`, `clientAuth` and `anyExtendedKeyUsage` allow.
fn usages(id: &[u8]) -> &'static [Usage] {
    match id {
        [0x2b, 6, 1, 5, 5, 7, 3, 1] => &[Usage::Server],
        [0x2b, 6, 1, 5, 5, 7, 3, 2] => &[Usage::Client],
        [0x55, 29, 37, 0] => &[Usage::Server, Usage::Client],
        _ => &[],
    }
}

fn of_subject(subject: &[u8], key: &[u8], extensions: Option<&[u8]>) -> Certificate {
    let public = Values(key).nth(1).and_then(|(_, bits)| bits.get(1..));
    let bits = public.and_then(|public| inside(public, SEQUENCE));
    let extension = |id: &[u8], kind: u8| {
        let (_, found) = Values(extensions?).find(|(_, extension)| inside(extension, IDENTIFIER) == Some(id))?;
        inside(Values(found).find(|(kind, _)| *kind == OCTETS)?.1, kind)
    };
    let alternatives = extension(ALTERNATIVES, SEQUENCE);
    let host = |(kind, content): (u8, &[u8])| match (kind, content) {
        (HOST, name) => Some(String::from_utf8_lossy(name).into_owned()),
        (ADDRESS, &[a, b, c, d]) => Some(format!("{a}.{b}.{c}.{d}")),
        _ => None,
    };
    Certificate {
        subject: attributes(subject, COMMON_NAME).pop().unwrap_or_default(),
        issuer: String::new(),
        hosts: Values(alternatives.unwrap_or_default()).filter_map(host).collect(),
        key: named(bits.and_then(|bits| inside(bits, INTEGER))),
        groups: attributes(subject, ORGANIZATION),
        validity: None,
        extensions: Extensions {
            signer: extension(AUTHORITY_KEY, SEQUENCE).and_then(|fields| inside(fields, KEY_ID)).map(hex),
            identifiers: public.map(identifier).into_iter().chain(extension(SUBJECT_KEY, OCTETS).map(hex)).collect(),
            usages: extension(USAGES, SEQUENCE)
                .map(|all| Values(all).flat_map(|(_, id)| usages(id)).copied().collect()),
        },
    }
}

/// The id of a private key's pair: PKCS #1, or the same inside PKCS #8.
fn pair_of(der: &[u8]) -> Option<String> {
    let key = inside(der, SEQUENCE)?;
    let (kind, second) = Values(key).nth(1)?;
    if kind == INTEGER {
        return Some(named(Some(second)));
    }
    match Values(key).find(|(kind, _)| *kind == OCTETS) {
        Some((_, inner)) => Some(pair_of(inner).unwrap_or_default()),
        None => Some(String::new()),
    }
}

/// The decoded first PEM block whose label ends with `kind`.
fn body(kind: &str, pem: &[u8]) -> Option<Vec<u8>> {
    let blocks = str::from_utf8(pem).ok()?.split("-----BEGIN ").skip(1);
    let (_, rest) = blocks.filter_map(|block| block.split_once("-----")).find(|(mark, _)| mark.ends_with(kind))?;
    let body: String = rest.split_once("-----END ")?.0.split_whitespace().collect();
    STANDARD.decode(body).ok()
}

fn block(kind: &str, body: &[u8]) -> String {
    let body = STANDARD.encode(body);
    let lines: Vec<&str> = body.as_bytes().chunks(64).filter_map(|line| str::from_utf8(line).ok()).collect();
    format!("-----BEGIN {kind}-----\n{}\n-----END {kind}-----\n", lines.join("\n"))
}

impl Certificate {
    /// Parses a certificate file; `None` if it is invalid.
    pub fn read(pem: &[u8]) -> Option<Self> {
        let body = body("CERTIFICATE", pem)?;
        serde_json::from_slice(&body).ok().map(Self::with_initial_signer).or_else(|| certificate(&body))
    }

    /// Parses all certificates in a file, such as a bundle of CAs.
    pub fn read_all(pem: &[u8]) -> Vec<Self> {
        let text = String::from_utf8_lossy(pem);
        text.split_inclusive("-----END CERTIFICATE-----").filter_map(|block| Self::read(block.as_bytes())).collect()
    }

    /// Parses a certificate request; `None` if it is invalid.
    pub fn read_request(pem: &[u8]) -> Option<Self> {
        let body = body("CERTIFICATE REQUEST", pem)?;
        serde_json::from_slice(&body).ok().or_else(|| request(&body))
    }

    /// Parses a certificate in the short form.
    pub fn read_short(pem: &[u8]) -> Option<Self> {
        serde_json::from_slice(&body("CERTIFICATE", pem)?).ok().map(Self::with_initial_signer)
    }

    /// Formats the certificate and its key in the short form.
    pub fn short(&self) -> (String, String) {
        // A certificate without dates and extensions has the text that it has in stored sessions.
        let certificate = serde_json::to_string(self).unwrap_or_default().replace(",\"validity\":null", "");
        let certificate = certificate.replace(r#","extensions":{"signer":null,"identifiers":[],"usages":null}"#, "");
        let key = serde_json::to_vec(&PrivateKey { of: self.key.clone() }).unwrap_or_default();
        (block("CERTIFICATE", certificate.as_bytes()), block("RSA PRIVATE KEY", &key))
    }
}

/// The id of the key pair in a private key file; `None` if the file is invalid, empty if the id is unknown.
pub fn key_of(pem: &[u8]) -> Option<String> {
    let body = body("PRIVATE KEY", pem)?;
    short_key(pem).or_else(|| pair_of(&body))
}

/// The id of the key pair, if the file is in the short form.
pub fn short_key(pem: &[u8]) -> Option<String> {
    serde_json::from_slice::<PrivateKey>(&body("PRIVATE KEY", pem)?).ok().map(|key| key.of)
}

/// The fingerprints of all public keys, private keys and certificates in a file (client-go: `ParsePublicKeysPEM`).
pub fn public_keys(pem: &[u8]) -> Vec<String> {
    let key = |block: &str| {
        let block = format!("-----BEGIN {block}").into_bytes();
        let Some(body) = body("PUBLIC KEY", &block) else {
            return key_of(&block).or_else(|| Some(Certificate::read(&block)?.key));
        };
        // The `sa.pub` of a world has the content of a certificate.
        let whole = serde_json::from_slice(&body).ok().or_else(|| certificate(&body));
        Some(whole.or_else(|| Some(of_subject(&[], inside(&body, SEQUENCE)?, None)))?.key)
    };
    let text = String::from_utf8_lossy(pem);
    text.split("-----BEGIN ").skip(1).filter_map(key).map(|key| crate::primes::fingerprint(&key)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_short_form_is_read() {
        let certificate = crate::of_kubeadm("server", "controlplane", "controlplane", "172.18.0.10");
        let (pem, key) = certificate.short();
        assert_eq!(Certificate::read(pem.as_bytes()), Some(certificate.with_initial_signer()));
        assert_eq!((key_of(key.as_bytes()).as_deref(), key_of(pem.as_bytes())), (Some("server"), None));
    }

    #[test]
    fn what_is_no_certificate_is_none() {
        for text in
            ["", "-----BEGIN CERTIFICATE-----\nMIA=\n-----END CERTIFICATE-----", "MIIB", "-----BEGIN CERTIFICATE-----"]
        {
            assert_eq!(Certificate::read(text.as_bytes()), None, "{text}");
        }
        let der = [SEQUENCE, 0x88, 255, 255, 255, 255, 255, 255, 255, 255, 1];
        assert_eq!(certificate(&der), None);
    }
}
