//! Names of chains (`portProtoHash` in `pkg/proxy/iptables/proxier.go`): a prefix and 16 characters of a hash, because
//! a name can have at most 28 characters.

use sha2::Digest;

const ALPHABET: &[u8; 32] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";

/// The first 16 characters of the SHA-256 of these words, in base 32 (RFC 4648).
fn hash(words: &[&str]) -> String {
    let mut digest = sha2::Sha256::new();
    words.iter().for_each(|word| digest.update(word.as_bytes()));
    // 16 characters of 5 bits are 80 bits.
    let bits = digest.finalize().iter().take(10).fold(0_u128, |bits, byte| bits << 8 | u128::from(*byte));
    (0..16).rev().map(|index| char::from(ALPHABET[(bits >> (5 * index)) as usize & 31])).collect()
}

/// The chain of a Service port, such as `default/web:http` with `tcp`. The prefix is `KUBE-SVC-` or similar.
pub(super) fn of_port(prefix: &str, port: &str, protocol: &str) -> String {
    format!("{prefix}{}", hash(&[port, protocol]))
}

/// The chain of an endpoint of that port, such as `10.244.1.2:80`.
pub(super) fn of_endpoint(port: &str, protocol: &str, endpoint: &str) -> String {
    format!("KUBE-SEP-{}", hash(&[port, protocol, endpoint]))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The names in every cluster that kubeadm sets up.
    #[test]
    fn iptables_chains_have_the_same_names_as_on_a_real_node() {
        let check = |port: &str, protocol: &str, expected: &str| {
            assert_eq!(of_port("KUBE-SVC-", port, protocol), expected);
        };
        check("default/kubernetes:https", "tcp", "KUBE-SVC-NPX46M4PTMTKRN6Y");
        check("kube-system/kube-dns:dns", "udp", "KUBE-SVC-TCOU7JCQXEZGVUNU");
        check("kube-system/kube-dns:dns-tcp", "tcp", "KUBE-SVC-ERIFXISQEP7F7OF4");
        check("kube-system/kube-dns:metrics", "tcp", "KUBE-SVC-JD5MR3NA4I4DYORP");
    }
}
