//! The primes of RSA keys. A search would take seconds in a browser, so they come from a table: the first ones after
//! √2·2¹⁰²³ and after √3·2¹⁰²³, and likewise for keys of twice the size.

use fnv1a::Fnv64;

/// Two sequences for each key size. Each one contains the first prime and the halved differences between consecutive
/// primes, in two bytes each.
const PRIMES: &[u8] = include_bytes!("primes.bin");
/// The size of a prime in bytes, and the number of primes in a sequence.
const SMALL: (usize, usize) = (128, 256);
const LARGE: (usize, usize) = (256, 48);

/// The two primes of the key for a random number, each as the sum of a big-endian number and a small one. The key has
/// 2,048 bits, or 4,096 if more than 2,048 are requested.
pub fn of_key(bits: u64, random: u64) -> [(&'static [u8], u64); 2] {
    let length = |(bytes, count): (usize, usize)| bytes + 2 * count;
    let (size, start) = if bits > 2_048 { (LARGE, 2 * length(SMALL)) } else { (SMALL, 0) };
    let count = size.1 as u64;
    [(0, random % count), (1, random / count % count)].map(|(sequence, place)| {
        let (first, gaps) = PRIMES[start + sequence * length(size)..].split_at(size.0);
        let steps = gaps.chunks(2).take(place as usize + 1).map(|gap| u64::from(gap[0]) * 256 + u64::from(gap[1]));
        (first, steps.sum::<u64>() * 2)
    })
}

/// The random number of a key in the short form, which only has a name: its FNV-1a hash.
pub fn seed(name: &str) -> u64 {
    let hash = Fnv64::of(name.as_bytes());
    hash ^ (hash >> 29)
}

/// The id of a key pair in either form: the last 96 bits of its modulus, which need no arithmetic with large numbers.
pub fn fingerprint(key: &str) -> String {
    if key.is_empty() || key.starts_with("rsa-") {
        return key.to_owned();
    }
    let [p, q] = of_key(2_048, seed(key)).map(|(first, more)| {
        first.iter().fold(0, |low: u128, byte| low << 8 | u128::from(*byte)).wrapping_add(more.into())
    });
    let modulus = p.wrapping_mul(q);
    format!("rsa-{:08x}{:016x}", (modulus >> 64) as u32, modulus as u64)
}

/// The public key for a key in the short form, in DER (RFC 8017, A.1.1).
pub(crate) fn public_key(name: &str) -> Vec<u8> {
    // The digits are bytes, the lowest first, and can be larger until the end.
    let [p, q] = of_key(2_048, seed(name)).map(|(first, more)| {
        let mut digits: Vec<u64> = first.iter().rev().map(|byte| u64::from(*byte)).collect();
        digits[0] += more;
        digits
    });
    let mut product = [0; 2 * SMALL.0];
    for (at, one) in p.iter().enumerate() {
        product[at..].iter_mut().zip(&q).for_each(|(digit, other)| *digit += one * other);
    }
    let mut carry = 0;
    let mut modulus = product.map(|digit| {
        carry = (carry >> 8) + digit;
        carry as u8
    });
    modulus.reverse();
    [&[0x30, 0x82, 1, 10, 2, 0x82, 1, 1, 0][..], &modulus, &[2, 3, 1, 0, 1]].concat()
}
