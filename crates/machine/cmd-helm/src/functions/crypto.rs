//! Digests, random values and certificates (Sprig: crypto.go).

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use machine_api::{Certificate, Validity, key_of};
use sha1::Sha1;
use sha2::{Digest, Sha256, Sha512};

use super::collections::texts;
use super::{Call, Function, Host, Outcome, as_text, function, ok};
use go_template::value::{Shape, Type, Value};

const ALPHANUMERIC: &[u8] = b"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";

static CERTIFICATE: Type = Type::new("sprig.certificate", &[]);

pub static ALL: &[Function] = &[
    function("sha1sum", "s", |c| ok(base16ct::lower::encode_string(&Sha1::digest(c.bytes(0))))),
    function("sha256sum", "s", |c| ok(base16ct::lower::encode_string(&Sha256::digest(c.bytes(0))))),
    function("sha512sum", "s", |c| ok(base16ct::lower::encode_string(&Sha512::digest(c.bytes(0))))),
    function("adler32sum", "s", |c| {
        let add = |(low, high): (u32, u32), byte: &u8| {
            let low = (low + u32::from(*byte)) % 65_521;
            (low, (high + low) % 65_521)
        };
        let (low, high) = c.bytes(0).iter().fold((1, 0), add);
        ok((high << 16 | low).to_string())
    }),
    function("randAlphaNum", "i", |c| ok(random(c, c.size(0), ALPHANUMERIC)?)),
    function("randAlpha", "i", |c| ok(random(c, c.size(0), &ALPHANUMERIC[..52])?)),
    function("randNumeric", "i", |c| ok(random(c, c.size(0), &ALPHANUMERIC[52..])?)),
    function("randAscii", "i", |c| ok(random(c, c.size(0), &(b' '..=b'~').collect::<Vec<_>>())?)),
    function("randBytes", "i", |c| {
        c.allow(c.size(0))?;
        ok(STANDARD.encode((0..c.size(0)).map(|_| Host::of(c.engine).random() as u8).collect::<Vec<_>>()))
    }),
    function("shuffle", "s", |c| {
        let mut letters: Vec<char> = c.text(0).chars().collect();
        (1..letters.len())
            .rev()
            .for_each(|at| letters.swap(at, (Host::of(c.engine).random() % (at as u64 + 1)) as usize));
        ok(letters.into_iter().collect::<String>())
    }),
    function("uuidv4", "", |c| {
        let text = format!("{:016x}{:016x}", Host::of(c.engine).random(), Host::of(c.engine).random());
        ok(format!("{}-{}-4{}-a{}-{}", &text[..8], &text[8..12], &text[13..16], &text[17..20], &text[20..]))
    }),
    function("bcrypt", "s", |c| ok(bcrypt(c)?)),
    function("htpasswd", "ss", |c| match c.text(0) {
        user if user.contains(':') => ok(format!("invalid username: {user}")),
        user => ok(format!("{user}:{}", bcrypt(c)?)),
    }),
    function("encryptAES decryptAES", "ss", super::unsupported),
    function("derivePassword", "assss", super::unsupported),
    function("genPrivateKey", "s", |c| match &*c.text(0) {
        "" | "rsa" | "dsa" | "ecdsa" | "ed25519" => ok(Certificate { key: new_key(c), ..Default::default() }.short().1),
        other => ok(format!("Unknown type {other}")),
    }),
    function("genCA", "si", |c| issue(c, Vec::new(), 1, None, None)),
    function("genCAWithKey", "sis", |c| issue(c, Vec::new(), 1, None, Some(2))),
    function("genSelfSignedCert", "sddi", |c| issue(c, hosts(c), 3, None, None)),
    function("genSelfSignedCertWithKey", "sddis", |c| issue(c, hosts(c), 3, None, Some(4))),
    function("genSignedCert", "sddia", |c| issue(c, hosts(c), 3, Some(4), None)),
    function("genSignedCertWithKey", "sddias", |c| issue(c, hosts(c), 3, Some(4), Some(5))),
    function("buildCustomCert", "ss", |c| {
        let certificate = STANDARD.decode(c.bytes(0)).map_err(|_| "unable to decode base64 certificate")?;
        let key = STANDARD.decode(c.bytes(1)).map_err(|_| "unable to decode base64 private key")?;
        Certificate::read(&certificate).ok_or("unable to decode certificate")?;
        key_of(&key).ok_or("error parsing private key: no PEM data in input")?;
        Ok(pair(Value::string(&certificate), Value::string(&key)))
    }),
];

fn random(call: &Call, count: usize, letters: &[u8]) -> Result<String, String> {
    call.allow(count)?;
    Ok((0..count)
        .map(|_| char::from(letters[(Host::of(call.engine).random() % letters.len() as u64) as usize]))
        .collect())
}

fn bcrypt(call: &Call) -> Result<String, String> {
    let notice = "Kubarium's Helm does not compute bcrypt: the hash has the right form, but fits no password.";
    Host::of(call.engine).notice(notice.to_owned());
    Ok(format!("$2a$10${}", random(call, 53, ALPHANUMERIC)?))
}

fn new_key(call: &Call) -> String {
    let notice = "Certificates and keys that a chart generates work only in Kubarium: they hold names and dates, but no cryptography.";
    Host::of(call.engine).notice(notice.to_owned());
    format!("helm-{:016x}", Host::of(call.engine).random())
}

fn hosts(call: &Call) -> Vec<String> {
    [texts(&call.any(2)), texts(&call.any(1))].concat()
}

fn pair(certificate: Value, key: Value) -> Value {
    Value::map(Shape::Struct(&CERTIFICATE), [("Cert", certificate), ("Key", key)])
}

/// Makes a certificate. `days`, `authority` and `key` are the positions of these arguments.
fn issue(call: &Call, hosts: Vec<String>, days: usize, authority: Option<usize>, key: Option<usize>) -> Outcome {
    let subject = call.text(0).into_owned();
    let issuer = match authority.map(|at| call.map(at).get("Cert").unwrap_or_default()) {
        Some(pem) => {
            let read = pem.is_string().then(|| Certificate::read(as_text(&pem).as_bytes())).flatten();
            read.ok_or("unable to decode certificate")?.subject
        }
        None => subject.clone(),
    };
    let own = new_key(call);
    let id = key.map_or(Some(own), |at| key_of(call.bytes(at))).ok_or("parsing private key: no PEM data in input")?;
    let from = Host::of(call.engine).now / 1_000_000;
    let validity = Some(Validity { from, until: from + call.int(days).clamp(-100_000, 100_000) * calendar::DAY });
    let (certificate, made) = Certificate { subject, issuer, hosts, key: id, validity, ..Default::default() }.short();
    call.engine.budget.spend(certificate.len())?;
    Ok(pair(certificate.into(), key.map_or(made.into(), |at| call.any(at))))
}
