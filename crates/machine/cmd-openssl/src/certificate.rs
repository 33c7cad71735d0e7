//! Creates and parses certificates and certificate requests with `x509-cert` (RFC 5280, RFC 2986).

use std::net::IpAddr;
use std::str::FromStr;
use std::time::Duration;

use fnv1a::Fnv64;
use rsa::pkcs1v15::{Pkcs1v15Sign, SigningKey};
use rsa::sha2::{Digest, Sha256};
use rsa::{PrivateKey, PublicKey};
use x509_cert::builder::profile::BuilderProfile;
use x509_cert::builder::{Builder, CertificateBuilder, Result as Built};
use x509_cert::certificate::TbsCertificate;
use x509_cert::der::asn1::{Ia5String, OctetString};
use x509_cert::der::pem::LineEnding;
use x509_cert::der::{Decode, DecodePem, Encode, EncodePem};
use x509_cert::ext::Extension;
use x509_cert::ext::pkix::name::GeneralName;
use x509_cert::ext::pkix::{
    AuthorityKeyIdentifier, BasicConstraints, ExtendedKeyUsage, KeyUsage, KeyUsages, SubjectAltName,
    SubjectKeyIdentifier,
};
use x509_cert::name::Name;
use x509_cert::request::{CertReq, ExtensionReq, RequestBuilder};
use x509_cert::serial_number::SerialNumber;
use x509_cert::spki::{ObjectIdentifier, SubjectPublicKeyInfoOwned, SubjectPublicKeyInfoRef};
use x509_cert::time::{Time, Validity};

pub use x509_cert::Certificate;

use crate::keys;

const ID: [(&str, &str); 6] = [
    ("2.5.29.17", "subjectAltName"),
    ("2.5.29.19", "basicConstraints"),
    ("2.5.29.15", "keyUsage"),
    ("2.5.29.37", "extendedKeyUsage"),
    ("2.5.29.14", "subjectKeyIdentifier"),
    ("2.5.29.35", "authorityKeyIdentifier"),
];
/// Extended key usages, by the last number of their identifiers 1.3.6.1.5.5.7.3.x.
pub const PURPOSES: [(&str, &str, &str); 4] = [
    ("1.3.6.1.5.5.7.3.1", "serverAuth", "TLS Web Server Authentication"),
    ("1.3.6.1.5.5.7.3.2", "clientAuth", "TLS Web Client Authentication"),
    ("1.3.6.1.5.5.7.3.3", "codeSigning", "Code Signing"),
    ("1.3.6.1.5.5.7.3.4", "emailProtection", "E-mail Protection"),
];
pub const USES: [(&str, KeyUsages, &str); 7] = [
    ("digitalSignature", KeyUsages::DigitalSignature, "Digital Signature"),
    ("nonRepudiation", KeyUsages::NonRepudiation, "Non Repudiation"),
    ("keyEncipherment", KeyUsages::KeyEncipherment, "Key Encipherment"),
    ("dataEncipherment", KeyUsages::DataEncipherment, "Data Encipherment"),
    ("keyAgreement", KeyUsages::KeyAgreement, "Key Agreement"),
    ("keyCertSign", KeyUsages::KeyCertSign, "Certificate Sign"),
    ("cRLSign", KeyUsages::CRLSign, "CRL Sign"),
];

/// The name and key of a signer.
pub struct Signer {
    pub name: Name,
    pub key: PrivateKey,
}

/// The content of a new certificate.
pub struct Wanted {
    pub subject: Name,
    pub key: SubjectPublicKeyInfoOwned,
    pub extensions: Vec<Extension>,
}

/// Parses a name in the format of `-subj`: `/O=system:masters/CN=chief`.
///
/// # Errors
/// The error message of OpenSSL.
pub fn name(text: &str) -> Result<Name, String> {
    let Some(parts) = text.strip_prefix('/') else {
        return Err(format!(
            "subject name is expected to be in the format /type0=value0/type1=value1/type2=... where characters may be escaped by \\. This name is not in that format: '{text}'"
        ));
    };
    // A slash without a following attribute type is part of the value.
    let mut pairs: Vec<String> = Vec::new();
    for part in parts.split('/') {
        match pairs.last_mut() {
            Some(last) if !part.contains('=') && !part.is_empty() => *last = format!("{last}/{part}"),
            _ if part.is_empty() => {}
            _ => pairs.push(part.to_owned()),
        }
    }
    let escaped = |pair: &String| {
        let (kind, value) = pair.split_once('=').unwrap_or((pair, ""));
        let value: String =
            value.chars().flat_map(|c| ",+\"\\<>;=".contains(c).then_some('\\').into_iter().chain([c])).collect();
        (!value.is_empty()).then(|| format!("{}={value}", kind.trim()))
    };
    let pairs: Vec<String> = pairs.iter().rev().filter_map(escaped).collect();
    Name::from_str(&pairs.join(",")).map_err(|_| format!("name cannot be used as a subject: '{text}'"))
}

/// Formats a name like OpenSSL: `O=system:masters, CN=chief`.
pub fn shown(name: &Name) -> String {
    let parts: Vec<String> = name.iter().map(|part| part.to_string().replace('\\', "")).collect();
    parts.join(", ")
}

fn extension(id: &str, critical: bool, value: &impl Encode) -> Option<Extension> {
    let extn_value = OctetString::new(value.to_der().ok()?).ok()?;
    Some(Extension { extn_id: ObjectIdentifier::new(id).ok()?, critical, extn_value })
}

/// Parses an extension in a configuration file or `-addext`: `subjectAltName=DNS:a.example,IP:10.0.0.1`.
pub fn configured(line: &str) -> Option<Extension> {
    let (kind, value) = line.split_once('=')?;
    let (id, _) = ID.iter().find(|(_, known)| *known == kind.trim())?;
    let words: Vec<&str> = value.split(',').map(str::trim).collect();
    let critical = words.contains(&"critical");
    let words = words.into_iter().filter(|word| *word != "critical");
    match kind.trim() {
        "subjectAltName" => {
            let one = |word: &str| match word.split_once(':')? {
                ("DNS", host) => Some(GeneralName::DnsName(Ia5String::new(host).ok()?)),
                ("IP", address) => Some(GeneralName::from(address.parse::<IpAddr>().ok()?)),
                ("email", address) => Some(GeneralName::Rfc822Name(Ia5String::new(address).ok()?)),
                ("URI", address) => Some(GeneralName::UniformResourceIdentifier(Ia5String::new(address).ok()?)),
                _ => None,
            };
            extension(id, critical, &SubjectAltName(words.map(one).collect::<Option<Vec<_>>>()?))
        }
        "basicConstraints" => {
            let words: Vec<&str> = words.collect();
            let path_len_constraint = words.iter().find_map(|word| word.strip_prefix("pathlen:")?.parse().ok());
            let ca = words.iter().any(|word| word.eq_ignore_ascii_case("CA:TRUE"));
            extension(id, critical, &BasicConstraints { ca, path_len_constraint })
        }
        "keyUsage" => {
            let one = |word: &str| USES.iter().find(|(known, ..)| *known == word).map(|(_, usage, _)| *usage);
            let uses = words.map(one).collect::<Option<Vec<_>>>()?;
            extension(id, critical, &KeyUsage(uses.into_iter().fold(Default::default(), |all, one| all | one)))
        }
        "extendedKeyUsage" => {
            let one = |word: &str| {
                let (id, ..) = PURPOSES.iter().find(|(_, known, _)| *known == word)?;
                ObjectIdentifier::new(id).ok()
            };
            extension(id, critical, &ExtendedKeyUsage(words.map(one).collect::<Option<Vec<_>>>()?))
        }
        _ => None,
    }
}

/// Adds the key identifiers of subject and issuer, as OpenSSL does by default.
fn identify(extensions: &mut Vec<Extension>, own: &SubjectPublicKeyInfoOwned, signer: &PrivateKey, is_own: bool) {
    let hash = |key: &SubjectPublicKeyInfoOwned| {
        let bytes = key.subject_public_key.raw_bytes();
        OctetString::new(&Sha256::digest(bytes)[..20]).ok()
    };
    if let Some(id) = hash(own) {
        extensions.extend(extension("2.5.29.14", false, &SubjectKeyIdentifier(id)));
    }
    let signer = SubjectPublicKeyInfoOwned::from_key(&signer.to_public_key()).ok();
    if let Some(id) = signer.as_ref().and_then(hash).filter(|_| !is_own) {
        extensions.extend(extension(
            "2.5.29.35",
            false,
            &AuthorityKeyIdentifier { key_identifier: Some(id), ..Default::default() },
        ));
    }
}

/// The names in a certificate for the builder. The extensions are added separately.
struct Profile {
    subject: Name,
    issuer: Name,
}

impl BuilderProfile for Profile {
    fn get_issuer(&self, _: &Name) -> Name {
        self.issuer.clone()
    }

    fn get_subject(&self) -> Name {
        self.subject.clone()
    }

    fn build_extensions(
        &self,
        _: SubjectPublicKeyInfoRef<'_>,
        _: SubjectPublicKeyInfoRef<'_>,
        _: &TbsCertificate,
    ) -> Built<Vec<Extension>> {
        Ok(Vec::new())
    }
}

fn time(seconds: i64) -> Option<Time> {
    // Dates from 2050 on need another format, which the builder chooses.
    let since = Duration::from_secs(seconds.max(0).unsigned_abs());
    Some(Time::GeneralTime(x509_cert::der::asn1::GeneralizedTime::from_unix_duration(since).ok()?))
}

/// Issues a certificate with a validity period in seconds since 1970.
pub fn issue(wanted: Wanted, signer: &Signer, serial: u64, (from, to): (i64, i64)) -> Option<Certificate> {
    let Wanted { subject, key, mut extensions } = wanted;
    identify(&mut extensions, &key, &signer.key, subject == signer.name);
    // Twenty bytes as in OpenSSL, with a positive first byte.
    let bytes: Vec<u8> = [serial, serial.rotate_left(21), serial.rotate_left(42)]
        .iter()
        .flat_map(|part| part.to_be_bytes())
        .take(20)
        .collect();
    let mut bytes = bytes;
    bytes[0] = bytes[0] & 0x7f | 0x10;
    let validity = Validity::new(time(from)?, time(to)?);
    let profile = Profile { subject, issuer: signer.name.clone() };
    let mut builder = CertificateBuilder::new(profile, SerialNumber::new(&bytes).ok()?, validity, key).ok()?;
    for extension in extensions {
        builder.add_extension(extension).ok()?;
    }
    builder.build(&SigningKey::<Sha256>::new(signer.key.clone())).ok()
}

/// Creates a certificate request, signed with its own key.
pub fn request(subject: Name, key: &PrivateKey, extensions: Vec<Extension>) -> Option<CertReq> {
    let mut builder = RequestBuilder::new(subject).ok()?;
    for extension in extensions {
        builder.add_extension(extension).ok()?;
    }
    builder.build(&SigningKey::<Sha256>::new(key.clone())).ok()
}

/// The extensions in a request.
pub fn requested(request: &CertReq) -> Vec<Extension> {
    let id = ObjectIdentifier::new("1.2.840.113549.1.9.14").ok();
    let attribute = request.info.attributes.iter().find(|attribute| Some(attribute.oid) == id);
    let value = attribute.and_then(|attribute| attribute.values.iter().next());
    let found = value.and_then(|value| ExtensionReq::from_der(&value.to_der().ok()?).ok());
    found.map_or_else(Vec::new, |ExtensionReq(extensions)| extensions)
}

/// Whether a certificate was signed with this key.
pub fn is_signed_by(certificate: &Certificate, key: &PublicKey) -> bool {
    let signed = certificate.tbs_certificate().to_der().unwrap_or_default();
    key.verify(Pkcs1v15Sign::new::<Sha256>(), &Sha256::digest(signed), certificate.signature().raw_bytes()).is_ok()
}

/// The public key of a certificate, if it is an RSA key.
pub fn key_of(info: &SubjectPublicKeyInfoOwned) -> Option<PublicKey> {
    use rsa::pkcs8::DecodePublicKey;
    PublicKey::from_public_key_der(&info.to_der().ok()?).ok()
}

/// The first PEM block of this type in a text.
pub fn block<'a>(text: &'a str, kind: &str) -> Option<&'a str> {
    let from = text.find(&format!("-----BEGIN {kind}-----"))?;
    let end = format!("-----END {kind}-----");
    let length = text[from..].find(&end)? + end.len();
    Some(&text[from..from + length])
}

pub fn read_request(pem: &[u8]) -> Option<CertReq> {
    CertReq::from_pem(block(str::from_utf8(pem).ok()?, "CERTIFICATE REQUEST")?).ok()
}

/// Parses a certificate. One without dates is valid for a year from `began`, and a CA for ten years.
pub fn read(pem: &[u8], began: i64) -> Option<Certificate> {
    let Some(short) = machine_api::Certificate::read_short(pem) else {
        return Certificate::from_pem(block(str::from_utf8(pem).ok()?, "CERTIFICATE")?).ok();
    };
    let key = SubjectPublicKeyInfoOwned::from_key(&keys::of_name(&short.key)?.to_public_key()).ok()?;
    let issuer = machine_api::Certificate { subject: short.issuer.clone(), groups: Vec::new(), ..short.clone() };
    let signing = short.extensions.signer.clone().unwrap_or_else(|| format!("authority {}", short.issuer));
    let signer = Signer { name: named(&issuer)?, key: keys::of_name(&signing)? };
    let serial = Fnv64(7).bytes(pem).0;
    let machine_api::Validity { from, until } = short.clone().dated(began).validity?;
    issue(wanted(&short, key)?, &signer, serial, (from, until))
}

fn named(certificate: &machine_api::Certificate) -> Option<Name> {
    let groups = certificate.groups.iter().map(|group| format!("/O={group}"));
    name(&format!("{}/CN={}", groups.collect::<String>(), certificate.subject)).ok()
}

/// The content of such a certificate, with the extensions that kubeadm adds.
pub fn wanted(certificate: &machine_api::Certificate, key: SubjectPublicKeyInfoOwned) -> Option<Wanted> {
    let hosts: Vec<String> = certificate
        .hosts
        .iter()
        .map(|host| match host.parse::<IpAddr>() {
            Ok(_) => format!("IP:{host}"),
            Err(_) => format!("DNS:{host}"),
        })
        .collect();
    let is_authority = certificate.subject == certificate.issuer;
    let lines = match (is_authority, hosts.is_empty()) {
        (true, _) => vec![
            "keyUsage=critical,digitalSignature,keyEncipherment,keyCertSign".to_owned(),
            "basicConstraints=critical,CA:TRUE".into(),
            format!("subjectAltName=DNS:{}", certificate.subject),
        ],
        (_, is_client) => {
            let purpose = if is_client { "clientAuth" } else { "serverAuth,clientAuth" };
            let mut lines = vec![
                "keyUsage=critical,digitalSignature,keyEncipherment".to_owned(),
                format!("extendedKeyUsage={purpose}"),
                "basicConstraints=critical,CA:FALSE".into(),
            ];
            lines.extend((!is_client).then(|| format!("subjectAltName={}", hosts.join(","))));
            lines
        }
    };
    let extensions = lines.iter().filter_map(|line| configured(line)).collect();
    Some(Wanted { subject: named(certificate)?, key, extensions })
}

pub fn to_pem(value: &(impl EncodePem + ?Sized)) -> String {
    value.to_pem(LineEnding::LF).unwrap_or_default()
}

/// The name of an extension in configuration files.
pub fn kind_of(extension: &Extension) -> &'static str {
    let id = extension.extn_id.to_string();
    ID.iter().find(|(known, _)| *known == id).map_or("", |(_, name)| name)
}

/// The hash of a certificate's public key, with which joining nodes recognize a CA (`cmd/kubeadm/app/util/pubkeypin`).
pub fn pin(pem: &str) -> Option<String> {
    let key = read(pem.as_bytes(), 0)?.tbs_certificate().subject_public_key_info().to_der().ok()?;
    let hex: String = Sha256::digest(key).iter().map(|byte| format!("{byte:02x}")).collect();
    Some(format!("sha256:{hex}"))
}

/// Creates a signing request and its key for kubeadm in PEM format. The request only names the subject and its hosts.
pub fn request_of_kubeadm(certificate: &machine_api::Certificate, random: u64) -> Option<(String, String)> {
    let key = keys::generate(2_048, random)?;
    let info = SubjectPublicKeyInfoOwned::from_key(&key.to_public_key()).ok()?;
    let Wanted { subject, mut extensions, .. } = wanted(certificate, info)?;
    extensions.retain(|extension| kind_of(extension) == "subjectAltName");
    Some((to_pem(&request(subject, &key, extensions)?), keys::to_pem(&key, true)))
}

/// Creates a certificate and key for kubeadm in PEM format, signed by the given CA or self-signed. The validity
/// period is in seconds since 1970.
pub fn of_kubeadm(
    certificate: &machine_api::Certificate,
    authority: Option<(&[u8], &[u8])>,
    random: u64,
    period: (i64, i64),
) -> Option<(String, String)> {
    let key = keys::generate(2_048, random)?;
    if certificate.issuer.is_empty() {
        // ServiceAccounts have a key pair without a certificate.
        return Some((keys::public_pem(&key.to_public_key()), keys::to_pem(&key, true)));
    }
    let info = SubjectPublicKeyInfoOwned::from_key(&key.to_public_key()).ok()?;
    let wanted = wanted(certificate, info)?;
    let signer = match authority {
        Some((pem, of)) => {
            Signer { name: read(pem, period.0)?.tbs_certificate().subject().clone(), key: keys::read(of)? }
        }
        None => Signer { name: wanted.subject.clone(), key: key.clone() },
    };
    let issued = issue(wanted, &signer, random.rotate_left(17), period)?;
    Some((to_pem(&issued), keys::to_pem(&key, true)))
}
