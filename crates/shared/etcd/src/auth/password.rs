//! Password hashing.

use fnv1a::Fnv64;

/// The number of hash rounds. The real server uses bcrypt, which is slow on purpose to protect a stolen database. That
/// cost would block the page, and a simulated cluster has no real secrets. The lesson only needs the password itself
/// not to be stored, which this salted hash ensures.
const ROUNDS: u32 = 16;

/// Hashes a password with a salt. The result contains the salt. An empty password has a hash as well.
pub fn hash_password(password: &str, salt: u64) -> String {
    format!("{salt:016x}${:016x}", mix(password.as_bytes(), salt))
}

/// Whether a password matches a hash.
pub(crate) fn matches(password: &str, hashed: &str) -> bool {
    let salt = hashed.split_once('$').and_then(|(salt, _)| u64::from_str_radix(salt, 16).ok());
    salt.is_some_and(|salt| hash_password(password, salt) == hashed)
}

/// Applies FNV-1a to the password repeatedly, with the SplitMix64 finalizer between the rounds.
fn mix(bytes: &[u8], salt: u64) -> u64 {
    let mut hash = Fnv64::EMPTY.0 ^ salt;
    for _ in 0..ROUNDS {
        hash = Fnv64(hash).bytes(bytes).0;
        hash = (hash ^ (hash >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        hash = (hash ^ (hash >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        hash ^= hash >> 31;
    }
    hash
}
