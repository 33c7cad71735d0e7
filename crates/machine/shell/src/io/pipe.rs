//! Pipes: bounded FIFO buffers that close when either end is dropped.

use super::IoError;
use super::reader::{Reader, Source};
use super::writer::{Sink, Writer};
use crate::os::process::register;
use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::rc::Rc;
use std::task::{Poll, Waker};

/// The size at which a writer waits, as in Linux.
const CAPACITY: usize = 65_536;
/// The size limit for writers that do not wait. Beyond it, the pipe counts as broken.
const PUT_LIMIT: usize = 64 << 20;

#[derive(Default)]
struct Shared {
    buffer: RefCell<VecDeque<u8>>,
    read_closed: Cell<bool>,
    write_closed: Cell<bool>,
    readers: RefCell<Vec<Waker>>,
    writers: RefCell<Vec<Waker>>,
}

fn wake(wakers: &RefCell<Vec<Waker>>) {
    for waker in std::mem::take(&mut *wakers.borrow_mut()) {
        waker.wake();
    }
}

/// Creates a pipe. Clones of an end share it, and the end closes when its last clone is dropped.
pub fn pipe() -> (Reader, Writer) {
    let shared = Rc::new(Shared::default());
    (Reader::of(Source::Pipe(PipeReader(shared.clone()))), Writer::of(Sink::Pipe(PipeWriter(shared))))
}

pub(crate) struct PipeReader(Rc<Shared>);
pub(crate) struct PipeWriter(Rc<Shared>);

impl PipeReader {
    /// Reads up to `max` bytes, or up to the first `stop` byte. Returns nothing at the end of the stream.
    pub async fn read(&self, max: usize, stop: Option<u8>) -> Vec<u8> {
        std::future::poll_fn(|cx| {
            let mut buffer = self.0.buffer.borrow_mut();
            if buffer.is_empty() {
                if self.0.write_closed.get() {
                    return Poll::Ready(Vec::new());
                }
                register(&self.0.readers, cx.waker());
                return Poll::Pending;
            }
            let data = take(&mut buffer, max, stop);
            drop(buffer);
            wake(&self.0.writers);
            Poll::Ready(data)
        })
        .await
    }
}

/// Removes up to `max` bytes from the front, ending with the first `stop` byte.
pub(super) fn take(buffer: &mut VecDeque<u8>, max: usize, stop: Option<u8>) -> Vec<u8> {
    let count = buffer.len().min(max);
    let (front, back) = buffer.as_slices();
    let front = &front[..front.len().min(count)];
    let back = &back[..count - front.len()];
    let stopped = |part: &[u8]| stop.and_then(|stop| part.iter().position(|byte| *byte == stop)).map(|at| at + 1);
    let count = stopped(front).or_else(|| Some(front.len() + stopped(back)?)).unwrap_or(count);
    // Copies two slices at once, because a loop over the bytes would dominate the cost of a pipeline.
    let split = count.min(front.len());
    let data = [&front[..split], &back[..count - split]].concat();
    buffer.drain(..count);
    data
}

impl Drop for PipeReader {
    fn drop(&mut self) {
        self.0.read_closed.set(true);
        let rest = std::mem::take(&mut *self.0.buffer.borrow_mut());
        drop(rest);
        wake(&self.0.writers);
    }
}

impl PipeWriter {
    /// Adds `data` even if the pipe is full. Returns false if the reader is closed or the limit is exceeded.
    pub fn put(&self, data: &[u8]) -> bool {
        if data.is_empty() {
            return true;
        }
        let mut buffer = self.0.buffer.borrow_mut();
        if self.0.read_closed.get() || buffer.len() + data.len() > PUT_LIMIT {
            return false;
        }
        buffer.extend(data);
        drop(buffer);
        wake(&self.0.readers);
        true
    }

    /// Waits until the pipe contains no more than its capacity.
    pub async fn drained(&self) -> Result<(), IoError> {
        if self.0.buffer.borrow().len() <= CAPACITY {
            return Ok(());
        }
        std::future::poll_fn(|cx| {
            if self.0.read_closed.get() {
                return Poll::Ready(Err(IoError::BrokenPipe));
            }
            if self.0.buffer.borrow().len() <= CAPACITY {
                return Poll::Ready(Ok(()));
            }
            register(&self.0.writers, cx.waker());
            Poll::Pending
        })
        .await
    }

    pub async fn write_all(&self, data: &[u8]) -> Result<(), IoError> {
        let mut written = 0;
        std::future::poll_fn(|cx| {
            loop {
                if self.0.read_closed.get() {
                    return Poll::Ready(Err(IoError::BrokenPipe));
                }
                if written == data.len() {
                    return Poll::Ready(Ok(()));
                }
                let mut buffer = self.0.buffer.borrow_mut();
                let room = CAPACITY.saturating_sub(buffer.len());
                if room == 0 {
                    register(&self.0.writers, cx.waker());
                    return Poll::Pending;
                }
                let end = data.len().min(written + room);
                buffer.extend(&data[written..end]);
                written = end;
                drop(buffer);
                wake(&self.0.readers);
            }
        })
        .await
    }
}

impl Drop for PipeWriter {
    fn drop(&mut self) {
        self.0.write_closed.set(true);
        wake(&self.0.readers);
    }
}
