//! The output streams of processes.

use super::memory::Capture;
use super::pipe::PipeWriter;
use super::{IoError, Stream, Tty};
use crate::os::kernel::Kernel;
use crate::os::meter::{self, Work};
use crate::os::process::{Proc, Signal};
use crate::vfs::{FsError, Vfs};
use std::cell::{Cell, RefCell};
use std::rc::{Rc, Weak};

/// An output stream. Clones share one position, like duplicated file descriptors.
#[derive(Clone)]
pub struct Writer {
    sink: Rc<Sink>,
    /// The process that gets SIGPIPE when the reader is closed.
    owner: Option<(Weak<Kernel>, Weak<Proc>)>,
}

pub(crate) enum Sink {
    Null,
    /// `/dev/full`.
    Full,
    Memory(Capture),
    File(FileSink),
    Pipe(PipeWriter),
    Tty(Tty, Stream),
}

pub(crate) struct FileSink {
    pub files: Rc<RefCell<Vfs>>,
    pub path: String,
    pub id: u64,
    pub at: Cell<u64>,
    pub append: bool,
}

impl Writer {
    pub(crate) fn of(sink: Sink) -> Self {
        Self { sink: Rc::new(sink), owner: None }
    }

    /// A stream that discards everything, like `/dev/null`.
    pub fn null() -> Self {
        Self::of(Sink::Null)
    }

    /// Whether the stream is a terminal.
    pub fn is_terminal(&self) -> bool {
        self.tty().is_some()
    }

    pub(crate) fn is_null(&self) -> bool {
        matches!(*self.sink, Sink::Null)
    }

    pub(super) fn file(&self) -> Option<&FileSink> {
        if let Sink::File(file) = &*self.sink { Some(file) } else { None }
    }

    /// Whether the output leaves the machine's programs: for a terminal, a container's log or another collector.
    pub(crate) fn is_collected(&self) -> bool {
        matches!(&*self.sink, Sink::Tty(..) | Sink::Memory(_))
    }

    pub(super) fn tty(&self) -> Option<&Tty> {
        if let Sink::Tty(tty, _) = &*self.sink { Some(tty) } else { None }
    }

    /// The same stream with this process as its writer.
    pub(crate) fn owned_by(&self, kernel: &Rc<Kernel>, process: &Rc<Proc>) -> Self {
        Self { sink: self.sink.clone(), owner: Some((Rc::downgrade(kernel), Rc::downgrade(process))) }
    }

    /// Writes without waiting: a pipe accepts more than its capacity, up to another limit. Every place that awaits adds
    /// code to the wasm module, and hundreds of places print something. To write an unbounded amount, use
    /// [`Writer::write_all`]; after more than a few lines, call [`Writer::flush`].
    pub fn put(&self, data: impl AsRef<[u8]>) {
        self.put_bytes(data.as_ref());
    }

    fn put_bytes(&self, data: &[u8]) {
        if !admits(data) {
            return;
        }
        match &*self.sink {
            Sink::Null | Sink::Full => {}
            // There is no way to report the error.
            Sink::Memory(capture) => drop(capture.append(data)),
            Sink::File(file) => drop(file.write(data)),
            Sink::Tty(tty, stream) => self.print(tty, *stream, data),
            Sink::Pipe(pipe) => {
                if !pipe.put(data) {
                    self.signal_owner();
                }
            }
        }
    }

    fn print(&self, tty: &Tty, stream: Stream, data: &[u8]) {
        match self.owner.as_ref().and_then(|(_, process)| process.upgrade()) {
            Some(process) => tty.write_for(process.command.get(), stream, data),
            None => tty.write(stream, data),
        }
    }

    /// Waits until the pipe has room for the data from [`put`](Writer::put). If the reader is closed, this behaves like
    /// [`Writer::write_all`].
    pub async fn flush(&self) {
        meter::pause().await;
        if let Sink::Pipe(pipe) = &*self.sink
            && pipe.drained().await.is_err()
        {
            let _ = self.broken().await;
        }
    }

    /// Writes all of `data` and waits while the pipe is full. If the reader is closed, the writing process gets
    /// SIGPIPE, and this only returns if the process catches or ignores that signal.
    ///
    /// # Errors
    /// [`IoError::BrokenPipe`] in that case, or an error of the file system.
    pub async fn write_all(&self, data: &[u8]) -> Result<(), IoError> {
        meter::pause().await;
        if data.is_empty() || !admits(data) {
            return Ok(());
        }
        match &*self.sink {
            Sink::Null => Ok(()),
            Sink::Full => Err(FsError::NoSpace.into()),
            Sink::Memory(capture) => capture.append(data),
            Sink::File(file) => file.write(data),
            Sink::Tty(tty, stream) => {
                self.print(tty, *stream, data);
                Ok(())
            }
            Sink::Pipe(pipe) => match pipe.write_all(data).await {
                Err(IoError::BrokenPipe) => self.broken().await,
                other => other,
            },
        }
    }

    async fn broken(&self) -> Result<(), IoError> {
        if self.signal_owner() {
            std::future::pending::<()>().await;
        }
        Err(IoError::BrokenPipe)
    }

    /// Sends SIGPIPE to the writing process, and returns whether that ends it.
    fn signal_owner(&self) -> bool {
        if let Some((kernel, process)) = &self.owner
            && let (Some(kernel), Some(process)) = (kernel.upgrade(), process.upgrade())
            && !process.catches(Signal::Pipe)
            && !process.ignores(Signal::Pipe)
        {
            kernel.signal(&process, Signal::Pipe);
            return true;
        }
        false
    }
}

/// Counts a write. Returns whether the running process may still write.
fn admits(data: &[u8]) -> bool {
    meter::count(Work::Call, usize::from(!data.is_empty()));
    meter::count(Work::Transfer, data.len());
    !meter::is_exceeded()
}

impl FileSink {
    fn write(&self, data: &[u8]) -> Result<(), IoError> {
        let mut files = self.files.borrow_mut();
        let outer_access = crate::effects::set_own_access(true);
        let written = match self.append {
            true => files.append_to(&self.path, self.id, data),
            false => files.write_at(&self.path, self.id, self.at.get(), data),
        };
        crate::effects::set_own_access(outer_access);

        written?;
        if !self.append {
            self.at.set(self.at.get() + data.len() as u64);
        }
        Ok(())
    }
}
