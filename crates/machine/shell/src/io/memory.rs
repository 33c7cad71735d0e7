//! Captures a stream in memory, for `$( )` and non-interactive runs.

use super::IoError;
use super::writer::{Sink, Writer};
use crate::limits::Limit;
use std::cell::RefCell;
use std::rc::Rc;

/// Reads the data that a [`Writer`] has kept in memory, up to a limit.
#[derive(Clone)]
pub struct Capture(Rc<RefCell<Kept>>);

struct Kept {
    bytes: Vec<u8>,
    limit: usize,
}

impl Capture {
    /// Creates a writer and its capture. Writes beyond `limit` bytes fail.
    pub fn new(limit: usize) -> (Writer, Capture) {
        let capture = Capture(Rc::new(RefCell::new(Kept { bytes: Vec::new(), limit })));
        (Writer::of(Sink::Memory(capture.clone())), capture)
    }

    /// A copy of the data so far.
    pub fn bytes(&self) -> Vec<u8> {
        self.0.borrow().bytes.clone()
    }

    /// Takes the data so far.
    pub fn take(&self) -> Vec<u8> {
        std::mem::take(&mut self.0.borrow_mut().bytes)
    }

    pub(super) fn append(&self, data: &[u8]) -> Result<(), IoError> {
        let mut kept = self.0.borrow_mut();
        let room = kept.limit.saturating_sub(kept.bytes.len());
        kept.bytes.extend_from_slice(&data[..data.len().min(room)]);
        if data.len() > room {
            // A smaller limit is the choice of a program that wants no more.
            if kept.limit >= crate::os::job::CAPTURE_LIMIT {
                Limit::Capture.report();
            }
            return Err(IoError::TooLarge);
        }
        Ok(())
    }
}
