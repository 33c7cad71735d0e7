//! RSA keys. They are derived from the world's public seed, so they protect nothing, but they must be available
//! immediately, even in a browser. Therefore the primes come from a table.

use ::certificate::primes;
use rsa::pkcs1::{DecodeRsaPrivateKey, EncodeRsaPrivateKey};
use rsa::pkcs8::{DecodePrivateKey, DecodePublicKey, EncodePrivateKey, EncodePublicKey, LineEnding};
use rsa::{BoxedUint, PrivateKey, PublicKey};

use crate::certificate::block;

const EXPONENT: u32 = 65_537;

/// Derives a key from a random number. It has 2,048 bits, or 4,096 if more than 2,048 are requested.
pub fn generate(bits: u64, random: u64) -> Option<PrivateKey> {
    let [p, q] = primes::of_key(bits, random).map(|(first, more)| {
        let first = BoxedUint::from_be_slice(first, u32::try_from(first.len() * 8).ok()?).ok()?;
        Some(first.wrapping_add(BoxedUint::from(more)))
    });
    PrivateKey::from_p_q(p?, q?, BoxedUint::from(EXPONENT)).ok()
}

/// The key for a file in the short form, which only depends on the name.
pub fn of_name(name: &str) -> Option<PrivateKey> {
    generate(2_048, primes::seed(name))
}

/// Parses a private key in PEM format.
pub fn read(pem: &[u8]) -> Option<PrivateKey> {
    if let Some(name) = machine_api::short_key(pem) {
        return of_name(&name);
    }
    let text = str::from_utf8(pem).ok()?;
    let block = block(text, "RSA PRIVATE KEY").or_else(|| block(text, "PRIVATE KEY"))?;
    PrivateKey::from_pkcs1_pem(block).ok().or_else(|| PrivateKey::from_pkcs8_pem(block).ok())
}

/// Parses a public key in PEM format.
pub fn read_public(pem: &[u8]) -> Option<PublicKey> {
    PublicKey::from_public_key_pem(block(str::from_utf8(pem).ok()?, "PUBLIC KEY")?).ok()
}

/// Encodes a public key in DER or PEM format.
pub fn public(key: &PublicKey, is_der: bool) -> Vec<u8> {
    match key.to_public_key_der() {
        Ok(der) if is_der => der.into_vec(),
        _ => public_pem(key).into_bytes(),
    }
}

/// Encodes a private key in DER format.
pub fn to_der(key: &PrivateKey) -> Vec<u8> {
    key.to_pkcs8_der().map(|der| der.as_bytes().to_vec()).unwrap_or_default()
}

/// Encodes a key in PKCS #8 or, if `is_traditional` is set, in PKCS #1.
pub fn to_pem(key: &PrivateKey, is_traditional: bool) -> String {
    let pem = match is_traditional {
        true => key.to_pkcs1_pem(LineEnding::LF).ok(),
        false => key.to_pkcs8_pem(LineEnding::LF).ok(),
    };
    pem.map_or_else(String::new, |pem| pem.to_string())
}

pub fn public_pem(key: &PublicKey) -> String {
    key.to_public_key_pem(LineEnding::LF).unwrap_or_default()
}
