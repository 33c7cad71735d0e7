//! Encodes typed messages.

use crate::write;

/// A message that can be encoded.
pub trait ToWire {
    /// Adds its fields.
    fn fields(&self, encoder: Encoder) -> Encoder;

    /// The encoded message.
    fn encode(&self) -> Vec<u8> {
        self.fields(Encoder::new()).finish()
    }
}

/// A message that is being encoded. Fields with the zero value are omitted, as in proto3.
#[derive(Clone, Debug, Default)]
pub struct Encoder(Vec<u8>);

impl Encoder {
    /// An empty message.
    pub fn new() -> Self {
        Self::default()
    }

    /// A message that is appended to these bytes.
    pub fn after(bytes: Vec<u8>) -> Self {
        Self(bytes)
    }

    /// A field with an unsigned integer.
    pub fn uint(mut self, field: u64, value: u64) -> Self {
        if value != 0 {
            write::unsigned(field, value, &mut self.0);
        }
        self
    }

    /// A field with a signed integer or an enum.
    pub fn int(self, field: u64, value: i64) -> Self {
        self.uint(field, value.cast_unsigned())
    }

    /// A field with a boolean.
    pub fn flag(self, field: u64, value: bool) -> Self {
        self.uint(field, value.into())
    }

    /// A length-delimited field, even if it is empty.
    fn delimited(mut self, field: u64, bytes: &[u8]) -> Self {
        write::delimited(field, bytes, &mut self.0);
        self
    }

    /// A field with bytes or text.
    pub fn bytes(self, field: u64, bytes: &[u8]) -> Self {
        if bytes.is_empty() { self } else { self.delimited(field, bytes) }
    }

    /// A repeated field with text.
    pub fn texts(self, field: u64, items: &[String]) -> Self {
        items.iter().fold(self, |e, item| e.delimited(field, item.as_bytes()))
    }

    /// A message field.
    pub fn message(self, field: u64, message: &impl ToWire) -> Self {
        self.delimited(field, &message.encode())
    }

    /// A message field that may be missing.
    pub fn optional(self, field: u64, message: Option<&impl ToWire>) -> Self {
        match message {
            Some(message) => self.message(field, message),
            None => self,
        }
    }

    /// A repeated message field.
    pub fn repeated(self, field: u64, messages: &[impl ToWire]) -> Self {
        messages.iter().fold(self, |e, m| e.message(field, m))
    }

    /// The encoded message.
    pub fn finish(self) -> Vec<u8> {
        self.0
    }
}
