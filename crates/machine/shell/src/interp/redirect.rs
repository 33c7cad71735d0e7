//! Redirections.

use super::Flow;
use super::io::{Fd, Io};
use super::shell::{Dialect, Shell};
use crate::grammar::Parser;
use crate::grammar::ast::{Part, Redirect, Target, Word};
use crate::io::{FileSink, Reader, Sink, Source, Writer, pipe};
use crate::os::future::LocalBoxFuture;
use crate::os::process::{Child, Process, Spec, Stdio, start};
use crate::vfs::{Device, FsError, Kind, path};
use std::cell::Cell;
use std::rc::Rc;

/// How to open a file for writing.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Open {
    Truncate,
    Append,
    Keep,
}

impl Shell {
    /// Applies redirections to a copy of the descriptors. Returns `None` if one failed, after reporting the error.
    pub(super) async fn redirected(&self, redirects: &[Redirect], io: &Io) -> Result<Option<Io>, Flow> {
        let inner = io.clone();
        for redirect in redirects {
            if let Err(message) = self.redirect(redirect, &inner, io).await? {
                self.complain(io, &message);
                return Ok(None);
            }
        }
        Ok(Some(inner))
    }

    async fn redirect(&self, redirect: &Redirect, io: &Io, outer: &Io) -> Result<Result<(), String>, Flow> {
        let fd = match &redirect.variable {
            None => redirect.fd,
            Some(name) if matches!(&redirect.target, Target::Dup(word) if word.plain() == Some("-")) => {
                let word = Parser::template(&format!("${{{name}}}")).unwrap_or_default();
                let value = self.word_text(&word, outer).await?;
                match value.parse() {
                    Ok(fd) => fd,
                    Err(_) => return Ok(Err(format!("{name}: ambiguous redirect"))),
                }
            }
            Some(name) => {
                let free = io.free();
                if let Err(refused) = self.session.borrow_mut().assign(name, &free.to_string(), false) {
                    return Ok(Err(refused.0));
                }
                free
            }
        };
        let both = matches!(redirect.target, Target::Both(_) | Target::BothAppend(_));
        if let Target::Read(word)
        | Target::Write(word)
        | Target::Append(word)
        | Target::Both(word)
        | Target::BothAppend(word) = &redirect.target
            && let [Part::Process(list, reads)] = word.parts.as_slice()
        {
            let stream = self.process_stream(list.clone(), *reads, outer)?;
            if both {
                io.set(2, stream.clone());
            }
            io.set(fd, stream);
            return Ok(Ok(()));
        }
        match &redirect.target {
            Target::HereDoc(body, _) => {
                let text = match body.get() {
                    Some(word) => self.word_text(word, outer).await?,
                    None => String::new(),
                };
                io.set(fd, Fd::Read(Reader::bytes(text)));
            }
            Target::HereString(word) => {
                let text = self.word_text(word, outer).await?;
                io.set(fd, Fd::Read(Reader::bytes(format!("{text}\n"))));
            }
            Target::Dup(word) => return self.duplicate(fd, word, io, outer).await,
            Target::Read(word)
            | Target::ReadWrite(word)
            | Target::Write(word)
            | Target::Clobber(word)
            | Target::Append(word) => {
                let name = match self.file_name(word, outer).await? {
                    Ok(name) => name,
                    Err(message) => return Ok(Err(message)),
                };
                let opened = match name.strip_prefix("/dev/tcp/") {
                    Some(address) => self.connect(address, outer).await,
                    None => self.open(&redirect.target, &name, io),
                };
                return Ok(opened.map(|stream| io.set(fd, stream)));
            }
            Target::Both(word) | Target::BothAppend(word) => {
                let how = if matches!(redirect.target, Target::Both(_)) { Open::Truncate } else { Open::Append };
                let name = self.file_name(word, outer).await?;
                return Ok(name.and_then(|name| self.open_write(&name, how, io)).map(|stream| {
                    io.set(1, stream.clone());
                    io.set(2, stream);
                }));
            }
        }
        Ok(Ok(()))
    }

    /// Opens the file of a redirection.
    fn open(&self, target: &Target, name: &str, io: &Io) -> Result<Fd, String> {
        match target {
            Target::Read(_) => self.open_read(name, io),
            Target::ReadWrite(_) => {
                let writer = self.open_write(name, Open::Keep, io)?;
                Ok(match (self.open_read(name, io)?, writer) {
                    (Fd::Read(reader), Fd::Write(writer)) => Fd::Both(reader, writer),
                    (stream, _) => stream,
                })
            }
            Target::Write(_) if self.would_clobber(name) => Err(format!("{name}: cannot overwrite existing file")),
            _ => {
                // A command that continues in a copy of its machine appends to its file.
                let goes_on = !self.ahead.borrow().is_empty();
                let how = if goes_on || matches!(target, Target::Append(_)) { Open::Append } else { Open::Truncate };
                self.open_write(name, how, io)
            }
        }
    }

    /// Opens `/dev/tcp/HOST/PORT`: `nc` connects, and its streams are those of the connection.
    fn connect<'a>(&'a self, address: &'a str, io: &'a Io) -> LocalBoxFuture<'a, Result<Fd, String>> {
        Box::pin(async move {
            let (host, port) = address.split_once('/').unwrap_or((address, ""));
            let run = |words: &[&str], stdin: Reader, stdout: Writer| -> Option<Child> {
                // Many images have `bash`, but no executable of `nc`.
                let program = self.kernel().programs.borrow().get("nc").cloned()?;
                let spec = Spec {
                    args: ["nc"].iter().chain(words).map(|word| (*word).to_owned()).collect(),
                    env: self.session.borrow().env(),
                    cwd: self.session.borrow().cwd().to_owned(),
                    stdio: Stdio { stdin, stdout, stderr: Writer::null() },
                    group: Some(self.process.record.group.get()),
                    command: self.process.command_id(),
                    parent: self.process.pid(),
                };
                start(self.kernel(), program, spec).ok()
            };
            let began = self.kernel().now.get();
            let reached = match run(&["-z", "-w", "5", host, port], Reader::null(), Writer::null()) {
                Some(child) => child.wait().await.code == 0,
                None => false,
            };
            if !reached {
                let has_waited = self.kernel().now.get() - began >= 5_000_000;
                let why = if has_waited { "Connection timed out" } else { "Connection refused" };
                self.complain(io, &format!("connect: {why}"));
                return Err(format!("/dev/tcp/{address}: {why}"));
            }
            let ((reader, stdout), (stdin, writer)) = (pipe(), pipe());
            // A script waits for answers before it closes the connection, so `nc` must not wait for the end.
            run(&["-i", "0", host, port], stdin, stdout);
            Ok(Fd::Both(reader, writer))
        })
    }

    async fn file_name(&self, word: &Word, io: &Io) -> Result<Result<String, String>, Flow> {
        let mut names = self.words(std::slice::from_ref(word), io).await?;
        if names.len() == 1 {
            return Ok(Ok(names.remove(0)));
        }
        Ok(Err(format!("{}: ambiguous redirect", names.join(" "))))
    }

    async fn duplicate(&self, fd: u32, word: &Word, io: &Io, outer: &Io) -> Result<Result<(), String>, Flow> {
        let text = self.word_text(word, outer).await?;
        if text == "-" {
            io.close(fd);
            return Ok(Ok(()));
        }
        let Ok(source) = text.trim_end_matches('-').parse::<u32>() else {
            if fd != 1 || text.is_empty() {
                return Ok(Err(format!("{text}: ambiguous redirect")));
            }
            // `>& "$file"` writes both streams to a file.
            return Ok(self.open_write(&text, Open::Truncate, io).map(|stream| {
                io.set(1, stream.clone());
                io.set(2, stream);
            }));
        };
        match io.get(source) {
            Some(stream) => {
                io.set(fd, stream);
                Ok(Ok(()))
            }
            None => Ok(Err(format!("{source}: Bad file descriptor"))),
        }
    }

    fn would_clobber(&self, name: &str) -> bool {
        let session = self.session.borrow();
        session.options.no_clobber
            && self
                .kernel()
                .files
                .borrow()
                .metadata(&path::resolve(session.cwd(), name))
                .is_ok_and(|meta| meta.kind == Kind::File)
    }

    fn open_read(&self, name: &str, io: &Io) -> Result<Fd, String> {
        let process = self.as_process(Vec::new(), io);
        open_reader(&process, name).map(Fd::Read).map_err(|error| match (self.dialect(), error) {
            (Dialect::Ash, FsError::NotFound) => format!("can't open {name}: no such file"),
            (Dialect::Dash, FsError::NotFound) => format!("cannot open {name}: No such file"),
            _ => format!("{name}: {error}"),
        })
    }

    fn open_write(&self, name: &str, how: Open, io: &Io) -> Result<Fd, String> {
        let process = self.as_process(Vec::new(), io);
        let stream = open_writer(&process, name, how).map_err(|error| match (self.dialect(), error) {
            (Dialect::Ash, FsError::NotFound) => format!("can't create {name}: nonexistent directory"),
            (Dialect::Ash, error) => format!("can't create {name}: {error}"),
            (Dialect::Dash, FsError::NotFound) => format!("cannot create {name}: Directory nonexistent"),
            (Dialect::Dash, error) => format!("cannot create {name}: {error}"),
            _ => format!("{name}: {error}"),
        })?;
        Ok(Fd::Write(stream))
    }
}

/// The files in which a real kernel reports measurements.
const NOT_MEASURED: [(&str, &str); 2] =
    [("/proc/meminfo", "how much of a machine's memory is in use"), ("/proc/loadavg", "the load of a machine")];

/// Opens a file or device for reading, relative to the process' directory.
pub(crate) fn open_reader(process: &Process, name: &str) -> Result<Reader, FsError> {
    let full = process.path(name);
    if full.strip_prefix("/dev/fd/") == Some("0") || full == "/proc/self/fd/0" {
        return Ok(process.stdin.clone());
    }
    let files = process.fs();
    match files.with(|vfs| vfs.device(&full)) {
        Some(Device::Zero | Device::Full) => return Ok(Reader::of(Source::Zero(process.kernel.clone(), 0.into()))),
        Some(Device::Random) => return Ok(Reader::of(Source::Random(process.kernel.clone(), 0.into()))),
        Some(Device::Stdin | Device::Tty) => return Ok(process.stdin.clone()),
        Some(_) => return Ok(Reader::null()),
        None => {}
    }
    let (path, id) = files.with(|vfs| vfs.open_for_read(&full))?;
    if files.is_dir(&path) {
        return Err(FsError::IsADirectory);
    }
    if let Some((_, what)) = NOT_MEASURED.iter().find(|(known, _)| *known == path) {
        process.notice(format!(
            "Kubarium does not measure {what}, so {path} has fixed numbers for that: `crictl stats` and `kubectl top` show \
             what containers use."
        ));
    }
    Ok(Reader::of(Source::File { kernel: process.kernel.clone(), path, id, at: Cell::new(0) }))
}

/// Opens a file or device for writing, relative to the process' directory.
pub(crate) fn open_writer(process: &Process, name: &str, how: Open) -> Result<Writer, FsError> {
    let full = process.path(name);
    match full.strip_prefix("/dev/fd/") {
        Some("1") => return Ok(process.stdout.clone()),
        Some("2") => return Ok(process.stderr.clone()),
        _ => {}
    }
    let files = process.fs();
    match files.with(|vfs| vfs.device(&full)) {
        Some(Device::Full) => return Ok(Writer::of(Sink::Full)),
        Some(Device::Stdout | Device::Tty) => return Ok(process.stdout.clone()),
        Some(Device::Stderr) => return Ok(process.stderr.clone()),
        Some(_) => return Ok(Writer::null()),
        None => {}
    }
    let (path, id) = files.with(|vfs| vfs.open_for_write(&full, how == Open::Truncate))?;
    let file =
        FileSink { files: Rc::clone(&process.kernel.files), path, id, at: Cell::new(0), append: how == Open::Append };
    Ok(Writer::of(Sink::File(file)))
}
