//! Reads the fields of a message of Protocol Buffers. A missing field has the zero value, as in proto3.

use etcd::Bytes;
use etcd::rpc::{Code, Status};
use protowire::read::{Message, Raw};

/// The fields of a message with their numbers.
pub struct Fields<'a>(Message<'a>);

/// The error for a request that cannot be decoded.
pub fn damaged(why: &str) -> Status {
    Status::new(Code::Internal, format!("grpc: error unmarshalling request: {why}"))
}

impl<'a> Fields<'a> {
    pub fn of(message: &'a [u8]) -> Result<Self, Status> {
        Message::of(&[Raw::Delimited(message)]).map(Self).map_err(|why| damaged(&why.to_string()))
    }

    /// The values of a repeated field with a length.
    pub fn all(&self, number: u64) -> impl Iterator<Item = &'a [u8]> {
        self.0
            .get(number)
            .into_iter()
            .filter_map(|raw| if let Raw::Delimited(bytes) = raw { Some(bytes) } else { None })
    }

    /// The values of a repeated field of small numbers, packed or not.
    pub fn numbers(&self, number: u64) -> impl Iterator<Item = u64> {
        let single = self
            .0
            .get(number)
            .into_iter()
            .filter_map(|raw| if let Raw::Varint(value) = raw { Some(value) } else { None });
        single.chain(self.all(number).flatten().map(|byte| u64::from(*byte)))
    }

    pub fn has(&self, number: u64) -> bool {
        !self.0.get(number).is_empty()
    }

    pub fn uint(&self, number: u64) -> u64 {
        self.numbers(number).last().unwrap_or(0)
    }

    pub fn int(&self, number: u64) -> i64 {
        self.uint(number).cast_signed()
    }

    pub fn flag(&self, number: u64) -> bool {
        self.uint(number) != 0
    }

    pub fn bytes(&self, number: u64) -> Bytes {
        self.all(number).last().unwrap_or_default().into()
    }

    pub fn text(&self, number: u64) -> String {
        self.bytes(number).to_lossy()
    }

    pub fn texts(&self, number: u64) -> Vec<String> {
        self.all(number).map(|text| String::from_utf8_lossy(text).into_owned()).collect()
    }

    pub fn message(&self, number: u64) -> Result<Self, Status> {
        Self::of(self.all(number).last().unwrap_or_default())
    }

    /// The value of an enum whose variants are numbered from 0.
    pub fn choice<T: Copy>(&self, number: u64, variants: &[T]) -> Result<T, Status> {
        let variant = usize::try_from(self.uint(number)).ok().and_then(|index| variants.get(index));
        variant.copied().ok_or_else(|| damaged(&format!("field {number} has an unknown value")))
    }
}
