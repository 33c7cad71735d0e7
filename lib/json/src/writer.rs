//! Writes JSON without spaces. The API server does this for each change.

use std::cell::Cell;

use crate::{Value, word};

/// The largest buffer that is kept for the next value, in bytes.
const KEPT: usize = 64 << 10;

thread_local! {
    static BUFFER: Cell<Vec<u8>> = const { Cell::new(Vec::new()) };
}

/// Passes the text of a value to `read`.
pub(crate) fn write<T>(value: &Value, read: impl FnOnce(&[u8]) -> T) -> T {
    let mut writer = Writer { buffer: BUFFER.take(), used: 0 };
    writer.value(value);
    let result = read(&writer.buffer[..writer.used]);
    if writer.buffer.len() <= KEPT {
        BUFFER.set(writer.buffer);
    }
    result
}

/// Unlike a `String`, it needs no call to append a short text, which is slow in wasm.
struct Writer {
    buffer: Vec<u8>,
    used: usize,
}

impl Writer {
    /// Appends this number of bytes, for the caller to fill.
    #[inline(always)]
    fn room(&mut self, length: usize) -> &mut [u8] {
        let start = self.used;
        self.used += length;
        if self.buffer.len() < self.used {
            self.grow();
        }
        &mut self.buffer[start..self.used]
    }

    #[cold]
    fn grow(&mut self) {
        self.buffer.resize(self.used.max(self.buffer.len() * 2), 0);
    }

    #[inline(always)]
    fn byte(&mut self, byte: u8) {
        self.room(1)[0] = byte;
    }

    fn text(&mut self, text: &str) {
        word::copy(text.as_bytes(), self.room(text.len()));
    }

    fn string(&mut self, text: &str, may_have_escapes: bool) {
        if may_have_escapes {
            return self.text(&serde_json::to_string(text).unwrap_or_default());
        }
        if let [first, inside @ .., last] = self.room(text.len() + 2) {
            (*first, *last) = (b'"', b'"');
            word::copy(text.as_bytes(), inside);
        }
    }

    fn value(&mut self, value: &Value) {
        match value {
            Value::Null => self.text("null"),
            Value::Bool(is_true) => self.text(if *is_true { "true" } else { "false" }),
            Value::Number(number) => match number.as_u64() {
                Some(digit @ 0..10) => self.byte(b'0' + digit as u8),
                _ => self.text(&number.to_string()),
            },
            Value::String(text) => self.string(text, word::needs_escapes(text)),
            Value::Array(items) => {
                self.byte(b'[');
                for (at, item) in items.iter().enumerate() {
                    if at > 0 {
                        self.byte(b',');
                    }
                    self.value(item);
                }
                self.byte(b']');
            }
            Value::Object(fields) => {
                self.byte(b'{');
                let may_have_escapes = fields.shape().may_have_escapes();
                for (at, (name, value)) in fields.iter().enumerate() {
                    if at > 0 {
                        self.byte(b',');
                    }
                    self.string(name, may_have_escapes);
                    self.byte(b':');
                    self.value(value);
                }
                self.byte(b'}');
            }
        }
    }
}
