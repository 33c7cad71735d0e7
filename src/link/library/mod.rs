//! Your clusters: the sessions that this browser has stored, in IndexedDB.
//!
//! The code for the database is a part of its own, so a visit that stores nothing never loads it.

mod database;
pub mod heads;
mod merge;

use crate::link::session;
use protocol::{Digest, Session};
use serde::{Deserialize, Serialize};
use std::{future::Future, pin::Pin, sync::Arc};
use wasm_split_helpers::{SplitLoaderError, wasm_split};

/// Where a session comes from. Stored: add variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Origin {
    Own,
    Lab,
    Exam,
    /// From a link or a file. It may be someone else's, so it solves no lab.
    Opened,
    /// It cannot be read, and is kept for download.
    Damaged,
}

/// What the list shows of a session. Stored: new fields need a new object store.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    pub id: String,
    pub name: String,
    pub origin: Origin,
    /// When it last changed, in milliseconds since 1970.
    pub changed_at: u64,
    /// The size of its file in bytes.
    pub size: u64,
    pub inputs: u32,
    pub digest: Digest,
}

/// A session that is to be written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Draft {
    pub entry: Entry,
    /// The session as a file.
    pub text: Arc<str>,
    /// The digest of the stored session when this tab last read or wrote it.
    pub base: Option<Digest>,
}

/// The result of a write.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Written {
    Stored,
    /// Another tab has continued the session, and this one has nothing to add.
    Outdated,
    /// Both tabs have continued it. This one's is stored under a new id and name.
    Copied(Entry),
}

impl Entry {
    /// The entry of a session that is not stored yet. Without an id, it gets a random one.
    pub fn new(id: Option<String>, name: String, origin: Origin) -> Self {
        Self { id: id.unwrap_or_else(new_id), name, origin, changed_at: 0, size: 0, inputs: 0, digest: Digest(0) }
    }
}

impl Draft {
    /// # Errors
    /// If the session cannot be encoded.
    pub fn of(entry: &Entry, session: &Session, base: Option<Digest>) -> Result<Self, String> {
        let mut draft = Self::of_text(entry.clone(), &session::to_text(session)?);
        (draft.entry.inputs, draft.entry.digest) = (session.log.len() as u32, session.digest());
        Ok(Self { base, ..draft })
    }

    /// A draft of any text.
    pub fn of_text(entry: Entry, text: &str) -> Self {
        let entry = Entry { changed_at: js_sys::Date::now() as u64, size: text.len() as u64, ..entry };
        Self { entry, text: text.into(), base: None }
    }
}

fn new_id() -> String {
    format!("{:x}", crate::base::dom::random_seed())
}

/// What the page asks of the database.
pub enum Request {
    List,
    Read(String),
    Write(Draft),
    Rename(String, String),
    Delete(String),
}

enum Reply {
    Entries(Vec<Entry>),
    Found(Option<Draft>),
    Written(Written),
}

type Replying = Pin<Box<dyn Future<Output = Result<Reply, String>>>>;

#[wasm_split(library, fallible)]
fn begin(request: Request) -> Result<Replying, SplitLoaderError> {
    Ok(Box::pin(database::answer(request)))
}

async fn ask(request: Request) -> Result<Reply, String> {
    begin(request).await.map_err(|_| "the code for storing it could not be loaded".to_owned())?.await
}

/// Sends a request whose reply says nothing.
///
/// # Errors
/// See [`list`].
pub async fn change(request: Request) -> Result<(), String> {
    ask(request).await.map(drop)
}

/// All entries, the latest first.
///
/// # Errors
/// Like all functions here: the reason why the browser has refused, as the end of a sentence.
pub async fn list() -> Result<Vec<Entry>, String> {
    Ok(if let Reply::Entries(entries) = ask(Request::List).await? { entries } else { Vec::new() })
}

/// The session with this id, if there is one.
///
/// # Errors
/// See [`list`].
pub async fn read(id: &str) -> Result<Option<Draft>, String> {
    Ok(if let Reply::Found(draft) = ask(Request::Read(id.to_owned())).await? { draft } else { None })
}

/// Stores a session, without ever replacing inputs of another tab.
///
/// # Errors
/// See [`list`].
pub async fn write(draft: Draft) -> Result<Written, String> {
    Ok(if let Reply::Written(written) = ask(Request::Write(draft)).await? { written } else { Written::Stored })
}
