//! The signature of `cluster-info`: a detached JSON web signature with HMAC-SHA256 and the token's secret as its key
//! (`k8s.io/cluster-bootstrap/token/jws`).

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use sha2::{Digest, Sha256};

/// The block size of SHA-256 in bytes.
const BLOCK: usize = 64;

/// Whether `signature` is valid for `content` and the token.
pub fn is_valid(signature: &str, content: &str, id: &str, secret: &str) -> bool {
    signature == sign(content, id, secret)
}

/// The signature: a header, an empty payload, and the authentication code, separated by dots.
pub fn sign(content: &str, id: &str, secret: &str) -> String {
    let header = URL_SAFE_NO_PAD.encode(format!("{{\"alg\":\"HS256\",\"kid\":\"{id}\"}}"));
    let signed = format!("{header}.{}", URL_SAFE_NO_PAD.encode(content));
    format!("{header}..{}", URL_SAFE_NO_PAD.encode(hmac(secret.as_bytes(), signed.as_bytes())))
}

/// HMAC-SHA256 (RFC 2104) for keys up to the block size, such as the secrets of tokens.
fn hmac(key: &[u8], message: &[u8]) -> impl AsRef<[u8]> {
    let padded = |with: u8| {
        let mut block = [with; BLOCK];
        block.iter_mut().zip(key).for_each(|(byte, key)| *byte ^= key);
        block
    };
    let inner = Sha256::new().chain_update(padded(0x36)).chain_update(message).finalize();
    Sha256::new().chain_update(padded(0x5c)).chain_update(inner).finalize()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The second test case of RFC 4231.
    #[test]
    fn hmac_sha256_matches_the_test_case_of_the_rfc() {
        let code = hmac(b"Jefe", b"what do ya want for nothing?");
        let hex: String = code.as_ref().iter().map(|byte| format!("{byte:02x}")).collect();
        assert_eq!(hex, "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843");
    }

    #[test]
    fn signature_is_valid_only_for_its_token_and_text() {
        let signature = sign("kind: Config", "abcdef", "0123456789abcdef");
        assert!(is_valid(&signature, "kind: Config", "abcdef", "0123456789abcdef"));
        assert!(!is_valid(&signature, "kind: Config ", "abcdef", "0123456789abcdef"));
        assert!(!is_valid(&signature, "kind: Config", "abcdef", "1123456789abcdef"));
    }
}
