//! The encoding of Protobuf: a message is a sequence of numbered integers and byte strings.

/// Writes a field with an integer or a boolean.
pub fn integer(number: u64, value: i64, out: &mut Vec<u8>) {
    varint(number << 3, out);
    varint(value.cast_unsigned(), out);
}

/// Writes a field with text, bytes or a message.
pub fn delimited(number: u64, content: &[u8], out: &mut Vec<u8>) {
    varint(number << 3 | 2, out);
    varint(content.len() as u64, out);
    out.extend(content);
}

fn varint(mut number: u64, out: &mut Vec<u8>) {
    while number >= 0x80 {
        out.push(number as u8 | 0x80);
        number >>= 7;
    }
    out.push(number as u8);
}

fn read_varint(bytes: &mut &[u8]) -> Option<u64> {
    let length = bytes.iter().take(10).position(|byte| *byte < 0x80)? + 1;
    let (own, rest) = bytes.split_at(length);
    *bytes = rest;
    Some(own.iter().rev().fold(0, |number, byte| number << 7 | u64::from(byte & 0x7f)))
}

/// A field on the wire: its number, and its integer or its bytes.
pub(super) type Part<'a> = (u64, u64, &'a [u8]);

pub(super) fn parts(mut bytes: &[u8]) -> Option<Vec<Part<'_>>> {
    let mut parts = Vec::new();
    while !bytes.is_empty() {
        let (tag, whole) = (read_varint(&mut bytes)?, read_varint(&mut bytes)?);
        let length = match tag & 7 {
            0 => 0,
            2 => usize::try_from(whole).ok()?,
            _ => return None,
        };
        let (content, rest) = bytes.split_at_checked(length)?;
        parts.push((tag >> 3, whole, content));
        bytes = rest;
    }
    Some(parts)
}
