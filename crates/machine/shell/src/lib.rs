//! A bash-like shell with a virtual file system and text tools, run on its own single-threaded executor in virtual
//! time.
//!
//! An [`Os`] contains the files, the clock, the installed programs and the running tasks. A [`Terminal`] is an
//! interactive shell session on it; [`Os::exec_script`] runs a command line without a terminal. This crate never reads
//! a clock or sleeps: the owner calls [`Os::run`] with the current time, and [`Os::next_timer`] returns the time of the
//! next event.

#![forbid(unsafe_code)]

mod code;
pub mod effects;
mod grammar;
mod interp;
mod io;
mod lazy;
mod limits;
mod notices;
pub mod options;
mod order;
mod os;
pub mod record;
pub mod spelling;
mod terminal;
mod tools;
mod vfs;

pub use code::{Code, INTERPRETER, Interpreter, UTILITIES, Utilities};
pub use grammar::{Awaits, ParseError, Statement, Token, TokenKind, is_complete, is_name, syntax_error, tokens};
pub use gzip::{MAGIC as GZIP_MAGIC, gunzip, gzip};
pub use interp::session::{Session, SessionHandle};
pub use io::{Aliases, CTRL_C, Capture, IoError, Link, Pty, Reader, Relay, Screen, Stream, Writer, pipe};
pub use lazy::Lazy;
pub use notices::{Notice, Notices};
pub use os::future::{Either, LocalBoxFuture, race};
pub use os::job::JobHandle;
pub use os::listing::Listed;
pub use os::process::{Child, ExitStatus, Process, Signal, SpawnError, Stdio};
pub use os::usage::{Busy, Limits, Memory, Used};
pub use os::{Candidate, Costs, Os, Outside, Program, Progress};
pub use terminal::{Finished, Host, Running, State, Terminal};
pub use tools::owners::Account;
pub use tools::regex::Regex;
pub use tools::tar::archive;
pub use tools::{EDITORS, Toolbox};
pub use vfs::{Entry, EntryBody, Files, FsError, Guard, Kind, Metadata, Pool, TagUse, User, Vfs, path};
