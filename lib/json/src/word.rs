//! Compares, searches and copies texts eight bytes at a time, with arithmetic on one number.

/// A 1 in each byte.
const ONES: u64 = u64::from_le_bytes([1; 8]);

/// Sets the highest bit of the first byte that is below `limit`, which is at most 128, and maybe of later bytes (Bit
/// Twiddling Hacks, "Determine if a word has a byte less than n").
#[inline]
fn below(word: u64, limit: u8) -> u64 {
    word.wrapping_sub(ONES * u64::from(limit)) & !word & (ONES << 7)
}

/// Like [`below`], for the bytes with this value.
#[inline]
fn equal(word: u64, wanted: u8) -> u64 {
    below(word ^ (ONES * u64::from(wanted)), 1)
}

/// Whether JSON has to escape a character of a text.
pub(crate) fn needs_escapes(text: &str) -> bool {
    let has_one = |bytes: &[u8; 8]| {
        let word = u64::from_le_bytes(*bytes);
        below(word, b' ') | equal(word, b'"') | equal(word, b'\\') != 0
    };
    match text.as_bytes().last_chunk() {
        Some(last) => has_one(last) || text.as_bytes().as_chunks().0.iter().any(has_one),
        None => text.bytes().any(|byte| byte < b' ' || byte == b'"' || byte == b'\\'),
    }
}

/// Like `copy_from_slice`, which is a slow call in wasm unless the length is constant.
#[inline(always)]
pub(crate) fn copy(from: &[u8], to: &mut [u8]) {
    #[inline(always)]
    fn by_ends<const N: usize>(from: &[u8], to: &mut [u8]) -> Option<()> {
        *to.first_chunk_mut::<N>()? = *from.first_chunk()?;
        *to.last_chunk_mut::<N>()? = *from.last_chunk()?;
        Some(())
    }
    let copied = match from.len() {
        ..8 => by_ends::<4>(from, to),
        8..16 => by_ends::<8>(from, to),
        16..=32 => by_ends::<16>(from, to),
        _ => None,
    };
    if copied.is_none() {
        to.copy_from_slice(from);
    }
}

/// The length of a text, and up to eight bytes from each end.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct Ends {
    first: u64,
    last: u64,
    length: usize,
}

impl Ends {
    #[inline(always)]
    pub(crate) fn of(text: &str) -> Self {
        let bytes = text.as_bytes();
        let (first, last) = if let (Some(first), Some(last)) = (bytes.first_chunk(), bytes.last_chunk()) {
            (u64::from_le_bytes(*first), u64::from_le_bytes(*last))
        } else if let (Some(first), Some(last)) = (bytes.first_chunk(), bytes.last_chunk()) {
            (u32::from_le_bytes(*first).into(), u32::from_le_bytes(*last).into())
        } else {
            (bytes.iter().fold(0, |word, byte| word << 8 | u64::from(*byte)), 0)
        };
        Self { first, last, length: bytes.len() }
    }

    /// Whether they cover the whole text, so that texts with equal ends are equal.
    pub(crate) fn is_whole(self) -> bool {
        self.length <= 16
    }

    /// Extends a hash by them. The result has 13 bits.
    #[inline(always)]
    pub(crate) fn hash(self, start: usize) -> usize {
        let word = (self.first ^ self.last.rotate_left(29)).wrapping_add(start as u64);
        // The highest bits of a product depend on all bits of the factor.
        (word.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 51) as usize
    }
}

#[cfg(test)]
mod tests {
    use crate::Value;

    #[test]
    fn each_character_is_written_as_serde_json_writes_it_at_each_position() {
        for (length, at) in (1..36).flat_map(|length| (0..length).map(move |at| (length, at))) {
            for special in ('\0'..='\u{ff}').chain(['€']) {
                let text: String = (0..length).map(|here| if here == at { special } else { '!' }).collect();
                assert_eq!(Value::from(text.as_str()).to_text(), serde_json::to_string(&text).unwrap());
            }
        }
    }
}
