//! The encoding of Protobuf: a message is a sequence of numbered values (<https://protobuf.dev/programming-guides/encoding>).

const CUT_OFF: &str = "unexpected EOF";
const WRONG_TYPE: &str = "proto: wrong wireType";

/// A value, before its type is known.
#[derive(Clone, Copy, Debug)]
pub enum Raw<'a> {
    Varint(u64),
    Fixed64(u64),
    Delimited(&'a [u8]),
    /// No field of the API has this type.
    Fixed32,
}

/// The values of a message, with their numbers.
pub struct Message<'a>(Vec<(u64, Raw<'a>)>);

impl<'a> Message<'a> {
    /// Reads a message. If a field has several values that are messages, they are parts of one.
    pub fn of(parts: &[Raw<'a>]) -> Result<Self, String> {
        let mut values = Vec::new();
        for part in parts {
            let mut rest = bytes(&[*part])?;
            while !rest.is_empty() {
                let tag = varint(&mut rest)?;
                let value = match tag & 7 {
                    _ if tag >> 3 == 0 => return Err("proto: illegal tag 0".into()),
                    0 => Raw::Varint(varint(&mut rest)?),
                    1 => {
                        Raw::Fixed64(take(&mut rest, 8)?.iter().rev().fold(0, |all, byte| all << 8 | u64::from(*byte)))
                    }
                    2 => Raw::Delimited(varint(&mut rest).and_then(|length| take(&mut rest, length))?),
                    5 => take(&mut rest, 4).map(|_| Raw::Fixed32)?,
                    other => return Err(format!("proto: illegal wireType {other}")),
                };
                values.push((tag >> 3, value));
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
pub fn bytes<'a>(values: &[Raw<'a>]) -> Result<&'a [u8], String> {
    values.iter().try_fold(&[][..], |_, value| match value {
        Raw::Delimited(bytes) => Ok(*bytes),
        _ => Err(WRONG_TYPE.into()),
    })
}

/// The value of a field with an integer or a boolean.
pub fn integer(values: &[Raw]) -> Result<i64, String> {
    values.iter().try_fold(0, |_, value| match value {
        Raw::Varint(bits) => Ok(bits.cast_signed()),
        _ => Err(WRONG_TYPE.into()),
    })
}

/// The value of a field with a floating-point number.
pub fn double(values: &[Raw]) -> Result<f64, String> {
    values.iter().try_fold(0.0, |_, value| match value {
        Raw::Fixed64(bits) => Ok(f64::from_bits(*bits)),
        _ => Err(WRONG_TYPE.into()),
    })
}

/// The items of a list of integers, which a client can send one by one or packed.
pub fn unpacked<'a>(values: &[Raw<'a>]) -> Result<Vec<Raw<'a>>, String> {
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

fn varint(rest: &mut &[u8]) -> Result<u64, String> {
    let mut value = 0;
    for shift in (0..64).step_by(7) {
        let byte = *rest.split_off_first().ok_or(CUT_OFF)?;
        value |= u64::from(byte & 0x7f) << shift;
        if byte < 0x80 {
            return Ok(value);
        }
    }
    Err("proto: integer overflow".into())
}

fn take<'a>(rest: &mut &'a [u8], length: u64) -> Result<&'a [u8], String> {
    usize::try_from(length).ok().and_then(|length| rest.split_off(..length)).ok_or_else(|| CUT_OFF.into())
}
