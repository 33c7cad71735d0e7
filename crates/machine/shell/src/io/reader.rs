//! The input streams of processes.

use super::pipe::PipeReader;
use super::{IoError, Tty};
use crate::limits::Limit;
use crate::os::kernel::Kernel;
use crate::os::meter::{self, Work};
use std::cell::Cell;
use std::rc::Rc;

/// The default maximum size of one read.
const CHUNK: usize = 65_536;
/// The cost of a read from an endless device in virtual microseconds. It makes copying take time, so you can interrupt
/// it.
const DEVICE_COST: u64 = 20;
/// After this number of reads, each one costs more, so that the simulation keeps up with a program that never stops.
const QUICK_READS: u32 = 1_024;
const SLOW_DEVICE_COST: u64 = 1_000;
/// The lowest limit, in bytes, of a tool that is meant to read whole lines.
const LONG_LINE: usize = 4 << 20;
/// Reading a file takes this many microseconds for each chunk, so you can interrupt a program whose input keeps growing.
const FILE_COST: u64 = 200;

/// An input stream. Clones share one position, like duplicated file descriptors.
#[derive(Clone)]
pub struct Reader {
    source: Rc<Source>,
    /// Whether a terminal shows what is read from it.
    has_echo: bool,
}

pub(crate) enum Source {
    Null,
    /// The endless devices, with the number of reads so far.
    Zero(Rc<Kernel>, Cell<u32>),
    Random(Rc<Kernel>, Cell<u32>),
    Bytes {
        data: Rc<Vec<u8>>,
        at: Cell<usize>,
    },
    File {
        kernel: Rc<Kernel>,
        path: String,
        id: u64,
        at: Cell<u64>,
    },
    Pipe(PipeReader),
    Tty(Tty),
}

impl Reader {
    pub(crate) fn of(source: Source) -> Self {
        Self { source: Rc::new(source), has_echo: true }
    }

    /// A stream that is always at its end, like `/dev/null`.
    pub fn null() -> Self {
        Self::of(Source::Null)
    }

    /// A stream of the given bytes.
    pub fn bytes(data: impl Into<Vec<u8>>) -> Self {
        Self::of(Source::Bytes { data: Rc::new(data.into()), at: Cell::new(0) })
    }

    /// Whether the stream is a terminal.
    pub fn is_terminal(&self) -> bool {
        self.tty().is_some()
    }

    /// Whether it is the file to which `output` writes, and has something left to read.
    pub(crate) fn is_output(&self, output: &super::Writer) -> bool {
        let (Source::File { kernel, path, id, at }, Some(written)) = (&*self.source, output.file()) else {
            return false;
        };
        let length = kernel.files.borrow().content_of(path, *id).map_or(0, |data| data.len() as u64);
        written.id == *id && written.path == *path && at.get() < length
    }

    /// The same stream, which ends at its current size if it is the file to which `output` writes. Real tools buffer
    /// their output, so they reach the end of a small file before it grows.
    pub(crate) fn before_output(self, output: &super::Writer) -> Self {
        let (Source::File { kernel, path, id, at }, true) = (&*self.source, self.is_output(output)) else {
            return self;
        };
        let data = kernel.files.borrow().content_of(path, *id).unwrap_or_default();
        let start = usize::try_from(at.replace(data.len() as u64)).unwrap_or(usize::MAX);
        Self::of(Source::Bytes { data, at: Cell::new(start) })
    }

    pub(super) fn tty(&self) -> Option<&Tty> {
        if let Source::Tty(tty) = &*self.source { Some(tty) } else { None }
    }

    /// The terminal behind the stream, if any.
    pub(crate) fn terminal(&self) -> Option<Tty> {
        match &*self.source {
            Source::Tty(tty) => Some(tty.clone()),
            _ => None,
        }
    }

    /// The same stream, whose terminal does not show what is read: for a password, and for a program that shows its
    /// input itself.
    #[must_use]
    pub fn without_echo(&self) -> Self {
        Self { has_echo: false, ..self.clone() }
    }

    /// Reads at most `max` bytes, and waits until there is at least one. Returns nothing at the end of the stream.
    ///
    /// # Errors
    /// The file can no longer be read.
    pub async fn read(&self, max: usize) -> Result<Vec<u8>, IoError> {
        self.read_some(max, None).await
    }

    /// Reads the next chunk of default size.
    ///
    /// # Errors
    /// As [`Reader::read`].
    pub async fn read_chunk(&self) -> Result<Vec<u8>, IoError> {
        self.read_some(CHUNK, None).await
    }

    /// Reads up to and including the next newline and no further, so another reader can continue there. Returns `None`
    /// at the end; the last line can lack its newline. Longer lines are cut at `limit` bytes.
    ///
    /// # Errors
    /// As [`Reader::read`].
    pub async fn read_line(&self, limit: usize) -> Result<Option<Vec<u8>>, IoError> {
        let mut line = Vec::new();
        while line.len() < limit {
            let part = self.read_some(limit - line.len(), Some(b'\n')).await?;
            if part.is_empty() {
                break;
            }
            line.extend_from_slice(&part);
            if line.last() == Some(&b'\n') {
                break;
            }
        }
        // A smaller limit is the choice of a program that wants no more.
        if line.len() >= limit.max(LONG_LINE) && line.last() != Some(&b'\n') {
            Limit::Line.report();
        }
        Ok(if line.is_empty() { None } else { Some(line) })
    }

    /// Reads everything until the end.
    ///
    /// # Errors
    /// [`IoError::TooLarge`] beyond `limit` bytes, otherwise as [`Reader::read`].
    pub async fn read_to_end(&self, limit: usize) -> Result<Vec<u8>, IoError> {
        let mut all = Vec::new();
        loop {
            let part = self.read_some(CHUNK, None).await?;
            if part.is_empty() {
                return Ok(all);
            }
            if all.len() + part.len() > limit {
                Limit::Input.report();
                return Err(IoError::TooLarge);
            }
            all.extend_from_slice(&part);
        }
    }

    async fn read_some(&self, max: usize, stop: Option<u8>) -> Result<Vec<u8>, IoError> {
        // The pause comes first, so that dropping the future loses no data.
        meter::pause().await;
        meter::count(Work::Call, 1);
        self.take(max, stop).await.inspect(|part| meter::count(Work::Transfer, part.len()))
    }

    async fn take(&self, max: usize, stop: Option<u8>) -> Result<Vec<u8>, IoError> {
        match &*self.source {
            Source::Null => Ok(Vec::new()),
            Source::Zero(kernel, reads) => {
                kernel.work(device_cost(reads)).await;
                Ok(vec![0; max.min(CHUNK)])
            }
            Source::Random(kernel, reads) => {
                kernel.work(device_cost(reads)).await;
                // Slow reads are large, so that megabytes take seconds.
                if reads.get() > QUICK_READS && max >= CHUNK {
                    meter::count(Work::Scan, CHUNK / 8);
                    return Ok((0..CHUNK / 8)
                        .map(|_| kernel.random().to_le_bytes())
                        .collect::<Vec<_>>()
                        .into_flattened());
                }
                meter::count(Work::Scan, max.min(4096));
                Ok((0..max.min(4096)).map(|_| (kernel.random() >> 32) as u8).collect())
            }
            Source::Bytes { data, at } => {
                let rest = &data[at.get().min(data.len())..];
                let part = cut(rest, max, stop);
                at.set(at.get() + part.len());
                Ok(part.to_vec())
            }
            Source::File { kernel, path, id, at } => {
                let Some(data) = kernel.files.borrow().content_of(path, *id) else { return Ok(Vec::new()) };
                let start = usize::try_from(at.get()).unwrap_or(usize::MAX).min(data.len());
                let part = cut(&data[start..], max, stop).to_vec();
                // A writer would have to copy the file while this reference exists.
                drop(data);
                at.set(at.get() + part.len() as u64);
                if (start + part.len()) / CHUNK > start / CHUNK {
                    kernel.work(FILE_COST).await;
                }
                Ok(part)
            }
            Source::Pipe(pipe) => {
                crate::vfs::PipelineStage::note_pipe_read();
                Ok(pipe.read(max, stop).await)
            }
            Source::Tty(tty) if self.has_echo => Ok(tty.read_with_echo(max, stop).await),
            Source::Tty(tty) => Ok(tty.read(max, stop).await),
        }
    }
}

/// Counts a read from an endless device, and returns its cost.
fn device_cost(reads: &Cell<u32>) -> u64 {
    if reads.replace(reads.get().saturating_add(1)) > QUICK_READS { SLOW_DEVICE_COST } else { DEVICE_COST }
}

fn cut(rest: &[u8], max: usize, stop: Option<u8>) -> &[u8] {
    let rest = &rest[..rest.len().min(max)];
    match stop.and_then(|stop| rest.iter().position(|b| *b == stop)) {
        Some(at) => &rest[..=at],
        None => rest,
    }
}
