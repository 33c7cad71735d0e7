//! Searches eight bytes at a time, with arithmetic on one number (Bit Twiddling Hacks, "Determine if a word has a byte
//! less than n").

/// A 1 in each byte.
const ONES: u64 = u64::from_le_bytes([1; 8]);

/// The positions of bytes, in ascending order. After a true one, there can be false ones.
pub(crate) struct Candidates(u64);

impl Iterator for Candidates {
    type Item = usize;

    #[inline]
    fn next(&mut self) -> Option<usize> {
        let at = (self.0 != 0).then_some(self.0.trailing_zeros() as usize / 8)?;
        self.0 &= self.0 - 1;
        Some(at)
    }
}

/// Sets the highest bit of the bytes that are below `limit`, which is at most 128.
#[inline]
fn below(word: u64, limit: u8) -> u64 {
    word.wrapping_sub(ONES * u64::from(limit)) & !word & (ONES << 7)
}

/// Finds the bytes with this value.
#[inline]
pub(crate) fn equal(bytes: [u8; 8], wanted: u8) -> Candidates {
    Candidates(below(u64::from_le_bytes(bytes) ^ (ONES * u64::from(wanted)), 1))
}

/// Whether JSON has to escape a character of a text.
pub(crate) fn needs_escapes(text: &str) -> bool {
    let has_one =
        |bytes: &[u8; 8]| below(u64::from_le_bytes(*bytes), b' ') | equal(*bytes, b'"').0 | equal(*bytes, b'\\').0 != 0;
    match text.as_bytes().last_chunk() {
        Some(last) => has_one(last) || text.as_bytes().as_chunks().0.iter().any(has_one),
        None => text.bytes().any(|byte| byte < b' ' || byte == b'"' || byte == b'\\'),
    }
}

#[cfg(test)]
mod tests {
    use crate::Value;

    #[test]
    fn each_character_is_written_as_serde_json_writes_it_at_each_position() {
        for (length, at) in (1..20).flat_map(|length| (0..length).map(move |at| (length, at))) {
            for special in ('\0'..='\u{ff}').chain(['€']) {
                let text: String = (0..length).map(|here| if here == at { special } else { '!' }).collect();
                assert_eq!(Value::from(text.as_str()).to_text(), serde_json::to_string(&text).unwrap());
            }
        }
    }
}
