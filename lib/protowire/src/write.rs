//! Appends fields to a message, including those with the zero value, as in proto2.

use crate::{DELIMITED, FIXED64, VARINT};

/// Writes a field with an unsigned integer.
pub fn unsigned(number: u64, value: u64, out: &mut Vec<u8>) {
    varint(number << 3 | VARINT, out);
    varint(value, out);
}

/// Writes a field with a signed integer or a boolean.
pub fn integer(number: u64, value: i64, out: &mut Vec<u8>) {
    unsigned(number, value.cast_unsigned(), out);
}

/// Writes a field with a floating-point number.
pub fn double(number: u64, value: f64, out: &mut Vec<u8>) {
    varint(number << 3 | FIXED64, out);
    out.extend(value.to_le_bytes());
}

/// Writes a field with text, bytes or a message.
pub fn delimited(number: u64, content: &[u8], out: &mut Vec<u8>) {
    varint(number << 3 | DELIMITED, out);
    varint(content.len() as u64, out);
    out.extend_from_slice(content);
}

fn varint(mut value: u64, out: &mut Vec<u8>) {
    while value >= 0x80 {
        out.push(value as u8 | 0x80);
        value >>= 7;
    }
    out.push(value as u8);
}

/// The number of bytes that an integer or a length takes.
#[inline]
pub fn varint_len(value: u64) -> u64 {
    u64::from((value | 1).ilog2() / 7 + 1)
}
