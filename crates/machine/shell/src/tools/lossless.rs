//! Lets text tools pass on bytes that are not UTF-8. Inside a tool, each such byte is a character from the end of
//! Unicode's last private plane.

/// The character for a byte has this number plus the byte.
const BASE: u32 = 0x10_ff00;
/// The first byte of those characters in UTF-8.
const LEAD: u8 = 0xf4;

/// The byte that a character stands for, if any.
fn byte_of(character: char) -> Option<u8> {
    u8::try_from(u32::from(character).checked_sub(BASE)?).ok()
}

/// Converts input to text, from which [`encode`] restores it exactly.
pub(super) fn decode(bytes: &[u8]) -> String {
    let stand_in = |byte: u8| char::from_u32(BASE + u32::from(byte));
    let mut text = String::with_capacity(bytes.len());

    for chunk in bytes.utf8_chunks() {
        if chunk.valid().as_bytes().contains(&LEAD) {
            // The input may have one of those characters itself.
            for character in chunk.valid().chars() {
                match byte_of(character) {
                    Some(_) => text.extend(character.to_string().bytes().filter_map(stand_in)),
                    None => text.push(character),
                }
            }
        } else {
            text.push_str(chunk.valid());
        }
        text.extend(chunk.invalid().iter().copied().filter_map(stand_in));
    }
    text
}

/// Converts text to output.
pub(super) fn encode(text: impl AsRef<[u8]>) -> Vec<u8> {
    let text = text.as_ref();
    if !text.contains(&LEAD) {
        return text.to_vec();
    }

    let mut bytes = Vec::with_capacity(text.len());
    for chunk in text.utf8_chunks() {
        for character in chunk.valid().chars() {
            match byte_of(character) {
                Some(byte) => bytes.push(byte),
                None => bytes.extend_from_slice(character.encode_utf8(&mut [0; 4]).as_bytes()),
            }
        }
        // The formats of awk can produce any byte.
        bytes.extend_from_slice(chunk.invalid());
    }
    bytes
}
