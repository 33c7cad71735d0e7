//! Reads the envelope of a Protobuf value (`runtime.Unknown`), in which an edit that changes the length ends up.
//! Unlike `protowire`, Go's generated code judges each tag before its value and skips groups, which decides the error.

use super::DecodeError;

const DELIMITED: u64 = 2;
const START_GROUP: u64 = 3;
const END_GROUP: u64 = 4;

/// The API version and the kind in an envelope.
pub(super) fn type_meta(envelope: &[u8]) -> Result<[String; 2], DecodeError> {
    if envelope.is_empty() {
        return Err(DecodeError::Malformed("empty body".into()));
    }

    let [names, ..] = fields(envelope, "Unknown", ["TypeMeta", "Raw", "ContentEncoding", "ContentType"])?;
    let names = fields(names, "TypeMeta", ["APIVersion", "Kind"])?;
    Ok(names.map(|name| String::from_utf8_lossy(name).into_owned()))
}

pub(super) fn truncated() -> DecodeError {
    DecodeError::Malformed("unexpected EOF".into())
}

fn malformed(why: &str) -> DecodeError {
    DecodeError::Malformed(format!("proto: {why}"))
}

/// The bytes of the fields of a message, which are numbered from 1.
fn fields<'a, const N: usize>(
    mut rest: &'a [u8],
    message: &str,
    names: [&str; N],
) -> Result<[&'a [u8]; N], DecodeError> {
    let mut found = [&rest[..0]; N];
    while !rest.is_empty() {
        let tag = varint(&mut rest)?;
        let (number, wire_type) = (usize::try_from(tag >> 3).unwrap_or(usize::MAX), tag & 7);
        if wire_type == END_GROUP {
            return Err(malformed(&format!("{message}: wiretype end group for non-group")));
        }
        if number == 0 {
            return Err(malformed(&format!("{message}: illegal tag 0 (wire type {tag})")));
        }

        match names.get(number - 1) {
            Some(_) if wire_type == DELIMITED => found[number - 1] = delimited(&mut rest)?,
            Some(name) => return Err(malformed(&format!("wrong wireType = {wire_type} for field {name}"))),
            None => skip(&mut rest, wire_type)?,
        }
    }
    Ok(found)
}

/// Skips the value of an unknown field.
fn skip(rest: &mut &[u8], mut wire_type: u64) -> Result<(), DecodeError> {
    let mut depth = 0;
    loop {
        match wire_type {
            0 => _ = varint(rest)?,
            1 => _ = take(rest, 8)?,
            DELIMITED => _ = delimited(rest)?,
            START_GROUP => depth += 1,
            END_GROUP => depth -= 1,
            5 => _ = take(rest, 4)?,
            _ => return Err(malformed(&format!("illegal wireType {wire_type}"))),
        }
        if depth == 0 {
            return Ok(());
        }
        wire_type = varint(rest)? & 7;
    }
}

fn delimited<'a>(rest: &mut &'a [u8]) -> Result<&'a [u8], DecodeError> {
    let length = varint(rest)?;
    take(rest, usize::try_from(length).unwrap_or(usize::MAX))
}

fn varint(rest: &mut &[u8]) -> Result<u64, DecodeError> {
    let length = rest.iter().take_while(|byte| **byte >= 0x80).count() + 1;
    if length > 10 {
        return Err(malformed("integer overflow"));
    }
    Ok(take(rest, length)?.iter().rev().fold(0, |value, byte| value << 7 | u64::from(byte & 0x7f)))
}

fn take<'a>(rest: &mut &'a [u8], length: usize) -> Result<&'a [u8], DecodeError> {
    rest.split_off(..length).ok_or_else(truncated)
}
