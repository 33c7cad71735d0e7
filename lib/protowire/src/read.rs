//! Reads the fields of a message.

use std::fmt;

use crate::{DELIMITED, FIXED32, FIXED64, VARINT};

/// Why bytes are not a message. It is displayed in the words of the decoders that Kubernetes and etcd generate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Error {
    /// The bytes end inside of a field.
    Truncated,
    /// An integer takes more than ten bytes.
    Overflow,
    /// A field has the number 0.
    IllegalTag,
    /// A wire type is unknown, or that of a group.
    IllegalType(u64),
    /// A field has another wire type than its schema says.
    WrongType,
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        match self {
            Self::Truncated => f.write_str("unexpected EOF"),
            Self::Overflow => f.write_str("proto: integer overflow"),
            Self::IllegalTag => f.write_str("proto: illegal tag 0"),
            Self::IllegalType(kind) => write!(f, "proto: illegal wireType {kind}"),
            Self::WrongType => f.write_str("proto: wrong wireType"),
        }
    }
}

impl From<Error> for String {
    fn from(error: Error) -> Self {
        error.to_string()
    }
}

/// A value, before its type is known.
#[derive(Clone, Copy, Debug)]
pub enum Raw<'a> {
    Varint(u64),
    Fixed64(u64),
    Delimited(&'a [u8]),
    /// Its value is skipped.
    Fixed32,
}

/// The fields of a message in their order, each with its number. An error is the last item.
pub fn fields(mut rest: &[u8]) -> impl Iterator<Item = Result<(u64, Raw<'_>), Error>> {
    std::iter::from_fn(move || (!rest.is_empty()).then(|| field(&mut rest).inspect_err(|_| rest = &[])))
}

fn field<'a>(rest: &mut &'a [u8]) -> Result<(u64, Raw<'a>), Error> {
    let tag = varint(rest)?;
    let value = match tag & 7 {
        _ if tag >> 3 == 0 => return Err(Error::IllegalTag),
        VARINT => Raw::Varint(varint(rest)?),
        FIXED64 => Raw::Fixed64(take(rest, 8)?.iter().rev().fold(0, |all, byte| all << 8 | u64::from(*byte))),
        DELIMITED => Raw::Delimited(varint(rest).and_then(|length| take(rest, length))?),
        FIXED32 => take(rest, 4).map(|_| Raw::Fixed32)?,
        other => return Err(Error::IllegalType(other)),
    };
    Ok((tag >> 3, value))
}

/// The values of a message, to look up by their numbers.
pub struct Message<'a>(Vec<(u64, Raw<'a>)>);

impl<'a> Message<'a> {
    /// Reads a message. If a field has several values that are messages, they are parts of one.
    pub fn of(parts: &[Raw<'a>]) -> Result<Self, Error> {
        let mut values = Vec::new();
        for part in parts {
            for field in fields(bytes(&[*part])?) {
                values.push(field?);
            }
        }
        Ok(Self(values))
    }

    /// All values of a field.
    pub fn get(&self, number: u64) -> Vec<Raw<'a>> {
        self.0.iter().filter(|(known, _)| *known == number).map(|(_, value)| *value).collect()
    }
}

/// The value of a field with text or bytes. As for all scalars, the last one counts, and none means zero.
pub fn bytes<'a>(values: &[Raw<'a>]) -> Result<&'a [u8], Error> {
    values.iter().try_fold(&[][..], |_, value| match value {
        Raw::Delimited(bytes) => Ok(*bytes),
        _ => Err(Error::WrongType),
    })
}

/// The value of a field with an integer or a boolean.
pub fn integer(values: &[Raw]) -> Result<i64, Error> {
    values.iter().try_fold(0, |_, value| match value {
        Raw::Varint(bits) => Ok(bits.cast_signed()),
        _ => Err(Error::WrongType),
    })
}

/// The value of a field with a floating-point number.
pub fn double(values: &[Raw]) -> Result<f64, Error> {
    values.iter().try_fold(0.0, |_, value| match value {
        Raw::Fixed64(bits) => Ok(f64::from_bits(*bits)),
        _ => Err(Error::WrongType),
    })
}

/// The items of a list of integers, which a client can send one by one or packed.
pub fn unpacked<'a>(values: &[Raw<'a>]) -> Result<Vec<Raw<'a>>, Error> {
    let mut items = Vec::new();
    for value in values {
        let Raw::Delimited(mut rest) = *value else {
            items.push(*value);
            continue;
        };
        while !rest.is_empty() {
            items.push(Raw::Varint(varint(&mut rest)?));
        }
    }
    Ok(items)
}

fn varint(rest: &mut &[u8]) -> Result<u64, Error> {
    let mut value = 0;
    for shift in (0..64).step_by(7) {
        let byte = *rest.split_off_first().ok_or(Error::Truncated)?;
        value |= u64::from(byte & 0x7f) << shift;
        if byte < 0x80 {
            return Ok(value);
        }
    }
    Err(Error::Overflow)
}

fn take<'a>(rest: &mut &'a [u8], length: u64) -> Result<&'a [u8], Error> {
    usize::try_from(length).ok().and_then(|length| rest.split_off(..length)).ok_or(Error::Truncated)
}
