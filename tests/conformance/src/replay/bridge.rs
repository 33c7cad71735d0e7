//! Runs a real program as a process of the simulated shell.

use std::io::{self, Write};
use std::os::fd::OwnedFd;
use std::os::unix::net::UnixDatagram;
use std::os::unix::process::ExitStatusExt;
use std::path::Path;
use std::process::{Child, Command};
use std::rc::Rc;
use std::sync::mpsc::{self, Receiver};
use std::{future, thread};

use nix::sys::signal::kill;
use nix::unistd::Pid;
use shell::{Either, LocalBoxFuture, Process, Program, Signal, race};

use super::Result;
use super::mirror::Mirror;
use super::sandbox::PROGRAMS;

/// The time between two looks at the real process, in microseconds.
const POLL: u64 = 10_000;
/// The signals that are passed on. Any other one kills the real process.
const SIGNALS: [Signal; 2] = [Signal::Int, Signal::Term];

/// A real program.
#[derive(Clone)]
pub struct Bridge {
    pub name: &'static str,
    pub mirror: Rc<Mirror>,
}

impl Program for Bridge {
    fn run(&self, process: Process) -> LocalBoxFuture<'static, i32> {
        let bridge = self.clone();
        Box::pin(async move {
            bridge.call(&process).await.unwrap_or_else(|error| {
                process.eprint(format!("replay: {}: {error}\n", bridge.name));
                126
            })
        })
    }
}

/// Ends the real process when the simulated one is killed.
struct Running(Child);

impl Drop for Running {
    fn drop(&mut self) {
        let _ = (self.0.kill(), self.0.wait());
    }
}

impl Bridge {
    async fn call(&self, process: &Process) -> Result<i32> {
        self.mirror.synchronize()?;
        let (folder, (stdin, input)) = (tempfile::tempdir_in("/run")?, io::pipe()?);
        let ([stdout, stderr, end], writes) = capture(folder.path())?;
        let mut command = Command::new(self.name);
        command.args(&process.args[1..]).current_dir(&process.cwd).envs(process.env.iter());
        command.env("PATH", format!("{PROGRAMS}:/usr/bin"));
        // Go's garbage collector and idle threads would take much of the processor time of these short runs.
        command.envs([("GOGC", "off"), ("GOMEMLIMIT", "600MiB"), ("GOMAXPROCS", "1")]);
        command.stdin(stdin).stdout(OwnedFd::from(stdout)).stderr(OwnedFd::from(stderr));
        let mut child = Running(command.spawn()?);
        let wait = async {
            loop {
                if let Some(status) = child.0.try_wait()? {
                    end.send(&[])?;
                    show(process, writes.iter()).await;
                    return io::Result::Ok(status);
                }
                show(process, writes.try_iter()).await;
                if let Either::First(signal) = race(process.catch(&SIGNALS), process.sleep(POLL)).await {
                    kill(Pid::from_raw(child.0.id().cast_signed()), Some(signal.number().try_into()?))?;
                }
            }
        };
        let Either::First(status) = race(wait, self.feed(process, input)).await;
        self.mirror.synchronize()?;
        let status = status?;
        if let Some(signal) = SIGNALS.into_iter().find(|signal| status.signal() == Some(signal.number())) {
            process.die_of(signal).await;
        }
        Ok(status.code().ok_or_else(|| status.to_string())?)
    }

    async fn feed(&self, process: &Process, mut input: io::PipeWriter) -> std::convert::Infallible {
        // A program that does not read must leave the input to the next one, as in `while read`.
        let asks =
            |word: &String| word.ends_with('-') || word.ends_with("stdin") || word == "-i" || word == "--interactive";
        let (sender, chunks) = mpsc::channel::<Vec<u8>>();
        thread::spawn(move || chunks.iter().try_for_each(|chunk| input.write_all(&chunk)));
        if self.name == "etcdctl" || process.args.iter().any(asks) {
            while process.stdin.read_chunk().await.is_ok_and(|chunk| !chunk.is_empty() && sender.send(chunk).is_ok()) {}
        }
        drop(sender);
        future::pending().await
    }
}

enum Written {
    Stdout(Vec<u8>),
    Stderr(Vec<u8>),
}

async fn show(process: &Process, writes: impl Iterator<Item = Written>) {
    for written in writes {
        match written {
            Written::Stdout(bytes) => process.print(bytes).await,
            Written::Stderr(bytes) => process.eprint(bytes),
        }
    }
}

/// Returns sockets for standard output, for standard error and to end the capture, and what is written to them.
///
/// `2>&1` needs the order of the writes, which two pipes would lose. In exchange, one write cannot exceed the buffer of
/// a socket, usually 208 KiB.
fn capture(folder: &Path) -> io::Result<([UnixDatagram; 3], Receiver<Written>)> {
    let queue = UnixDatagram::bind(folder.join("queue"))?;
    let socket = |name| {
        let socket = UnixDatagram::bind(folder.join(name))?;
        socket.connect(folder.join("queue")).map(|()| socket)
    };
    let (sender, writes) = mpsc::channel();
    thread::spawn(move || {
        let mut buffer = vec![0; 4 << 20];
        while let Ok((length, from)) = queue.recv_from(&mut buffer) {
            let _ = sender.send(match from.as_pathname() {
                Some(path) if path.ends_with("stdout") => Written::Stdout(buffer[..length].to_vec()),
                Some(path) if path.ends_with("stderr") => Written::Stderr(buffer[..length].to_vec()),
                _ => break,
            });
        }
    });
    Ok(([socket("stdout")?, socket("stderr")?, socket("end")?], writes))
}
