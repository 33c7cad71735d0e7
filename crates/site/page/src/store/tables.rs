//! How a session is laid out in the database: as pieces, of which each write appends one, and with each file stored once
//! under its hash. The types here are stored in postcard's encoding.

use super::{Draft, Entry};
use crate::session::{Course, encode};
use base64::{Engine, engine::general_purpose::STANDARD};
use protocol::{Input, Session, files::Bytes};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use sha2::{Digest, Sha256};

/// Smaller files stay in their input.
const FILE_MIN: usize = 4 << 10;

/// An object store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Table {
    /// A [`Row`] for each id.
    Entries,
    /// The file of a session without pieces: a damaged one, or one that release 08b8b677 has written last.
    Texts,
    /// A [`Piece`] for each [`piece_key`].
    Pieces,
    /// The content for each hash, the disks of each session (`disk_tables.rs`), and the learner's notes (`notes.rs`).
    Files,
    /// For each hash, the ids of the sessions with that file, and the size of each session's disks.
    Users,
}

/// Why the database has no answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Trouble {
    Refused,
    /// The page has lost its connection to the database.
    Disconnected,
    Damaged,
}

impl From<Trouble> for String {
    /// The end of a sentence.
    fn from(trouble: Trouble) -> Self {
        match trouble {
            Trouble::Refused => "the browser's storage is full or disabled".to_owned(),
            Trouble::Disconnected => "the browser's storage does not answer, which a reload usually fixes".to_owned(),
            Trouble::Damaged => "a part of it is missing in the browser's storage".to_owned(),
        }
    }
}

/// Changes take effect together at the commit, or not at all. Ranges include both of their keys.
#[expect(async_fn_in_trait, reason = "a page has one thread")]
pub trait Transaction {
    /// The values in the order of their keys.
    async fn values(&self, table: Table, range: Option<[&str; 2]>) -> Result<Vec<Vec<u8>>, Trouble>;
    async fn put(&self, table: Table, key: &str, value: &[u8]) -> Result<(), Trouble>;
    async fn delete(&self, table: Table, range: [&str; 2]) -> Result<(), Trouble>;
    async fn commit(self) -> Result<(), Trouble>;
}

/// A stored session.
#[derive(Serialize, Deserialize)]
pub struct Row {
    pub entry: Entry,
    extent: Option<Extent>,
}

/// How far the pieces of a session reach.
#[derive(Default, Serialize, Deserialize)]
struct Extent {
    pieces: u32,
    ended: usize,
    names: usize,
    /// See [`results`].
    results: String,
    now: u64,
    last_command: String,
}

/// What a write has added to the lists of a session. The first piece also has its world.
#[derive(Serialize, Deserialize)]
struct Piece {
    added: Session,
    /// The inputs whose content is in [`Table::Files`], by their place in this piece.
    files: Vec<(usize, String)>,
}

/// With the length, the pieces of one id are never between those of another.
fn piece_key(id: &str, number: u32) -> String {
    format!("{} {id} {number:08x}", id.len())
}

fn hash(bytes: &[u8]) -> String {
    STANDARD.encode(Sha256::digest(bytes))
}

/// Identifies what the digest of the inputs does not cover, and a replay in another release can change.
fn results(session: &Session, ended: usize, names: usize) -> String {
    hash(&encode(&(session.version, &session.more, session.ended.get(..ended), session.names.get(..names))))
}

fn content(input: &mut Input) -> Option<&mut Bytes> {
    match input {
        Input::Files(parcel) => Some(&mut parcel.gzip),
        Input::Fetched { gzip, .. } => Some(gzip),
        _ => None,
    }
}

fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, Trouble> {
    protocol::decode(bytes).map_err(|_| Trouble::Damaged)
}

fn decode_row(mut bytes: Vec<u8>) -> Option<Row> {
    // A row of release 08b8b677 ends after its entry. `None` is encoded as a zero.
    bytes.push(0);
    let mut row: Row = decode(&bytes).ok()?;
    if let Some(extent) = &row.extent {
        row.entry.last_command.clone_from(&extent.last_command);
    }
    Some(row)
}

/// The sessions as a transaction sees them.
pub struct Tables<T>(pub T);

impl<T: Transaction> Tables<T> {
    pub async fn get(&self, table: Table, key: &str) -> Result<Option<Vec<u8>>, Trouble> {
        Ok(self.0.values(table, Some([key; 2])).await?.pop())
    }

    pub async fn pieces(&self, id: &str) -> Result<Vec<Vec<u8>>, Trouble> {
        self.0.values(Table::Pieces, Some([&piece_key(id, 0), &piece_key(id, u32::MAX)])).await
    }

    async fn users(&self, hash: &str) -> Result<Vec<String>, Trouble> {
        self.get(Table::Users, hash).await?.map_or(Ok(Vec::new()), |bytes| decode(&bytes))
    }

    pub async fn rows(&self) -> Result<Vec<Row>, Trouble> {
        Ok(self.0.values(Table::Entries, None).await?.into_iter().filter_map(decode_row).collect())
    }

    pub async fn row(&self, id: &str) -> Result<Option<Row>, Trouble> {
        Ok(self.get(Table::Entries, id).await?.and_then(decode_row))
    }

    pub async fn put_row(&self, row: &Row) -> Result<(), Trouble> {
        self.0.put(Table::Entries, &row.entry.id, &encode(row)).await
    }

    /// The world, the ticks and the clock of a session. `None` for one without pieces, which is too old for ticks.
    pub async fn head(&self, id: &str) -> Result<Option<Session>, Trouble> {
        let Some(extent) = self.row(id).await?.and_then(|row| row.extent) else { return Ok(None) };
        let first: Piece = decode(&self.get(Table::Pieces, &piece_key(id, 0)).await?.ok_or(Trouble::Damaged)?)?;
        Ok(Some(Session { now: extent.now, ..crate::session::head(&first.added) }))
    }

    pub async fn read(&self, Row { entry, extent }: &Row) -> Result<Draft, Trouble> {
        let Some(extent) = extent else {
            let text = self.get(Table::Texts, &entry.id).await?.ok_or(Trouble::Damaged)?;
            return Ok(Draft::of_text(entry.clone(), &String::from_utf8_lossy(&text), Some(entry.digest)));
        };
        let mut whole: Option<Session> = None;
        for bytes in self.pieces(&entry.id).await? {
            let Piece { mut added, files } = decode(&bytes)?;
            for (at, hash) in files {
                let place = added.log.get_mut(at).and_then(|logged| content(&mut logged.input));
                let (place, file) = place.zip(self.get(Table::Files, &hash).await?).ok_or(Trouble::Damaged)?;
                *place = Bytes(file.into());
            }
            if let Some(whole) = &mut whole {
                whole.log.append(&mut added.log);
                whole.ended.append(&mut added.ended);
                whole.names.append(&mut added.names);
            } else {
                whole = Some(added);
            }
        }
        let course = Course::of(Session { now: extent.now, ..whole.ok_or(Trouble::Damaged)? });
        let is_whole = course.digest() == entry.digest;
        is_whole.then(|| Draft::of(entry.clone(), course, Some(entry.digest))).ok_or(Trouble::Damaged)
    }

    /// Stores a draft in place of a row. If it continues that row, only the new part is written.
    pub async fn write(&self, draft: &Draft, stored: Option<Row>) -> Result<(), Trouble> {
        let (entry, id) = (draft.entry.clone(), draft.entry.id.as_str());
        let Ok(session) = draft.course.as_ref().map(|course| course.session()) else {
            self.0.put(Table::Texts, id, draft.to_text().as_bytes()).await?;
            return self.put_row(&Row { entry, extent: None }).await;
        };
        let kept = stored.filter(|row| draft.continues(row.entry.digest));
        let kept = kept.and_then(|row| Some((row.entry.inputs as usize, row.extent?)));
        let kept = kept.filter(|(_, extent)| extent.results == results(session, extent.ended, extent.names));
        let mut unused = if kept.is_none() { self.remove_pieces(id).await? } else { Vec::new() };
        let (inputs, Extent { mut pieces, ended, names, .. }) = kept.unwrap_or_default();
        let mut added = Session {
            log: session.log.iter().skip(inputs).cloned().collect(),
            ended: session.ended.iter().skip(ended).copied().collect(),
            names: session.names.iter().skip(names).cloned().collect(),
            ..Session::fresh(session.seed, session.setup)
        };
        if pieces == 0 {
            (added.version, added.lab, added.more) = (session.version, session.lab.clone(), session.more.clone());
        }
        if pieces == 0 || added.log.len() + added.ended.len() + added.names.len() > 0 {
            let files = self.take_files(id, &mut added).await?;
            unused.retain(|hash| files.iter().all(|(_, used)| used != hash));
            self.0.put(Table::Pieces, &piece_key(id, pieces), &encode(&Piece { added, files })).await?;
            pieces += 1;
        }
        self.release_files(id, unused).await?;
        let (ended, names, last_command) = (session.ended.len(), session.names.len(), entry.last_command.clone());
        let results = results(session, ended, names);
        let extent = Some(Extent { pieces, ended, names, results, now: session.now, last_command });
        self.put_row(&Row { entry, extent }).await
    }

    pub async fn delete(&self, id: &str) -> Result<(), Trouble> {
        self.release_files(id, self.remove_pieces(id).await?).await?;
        self.delete_disks(id).await?;
        self.0.delete(Table::Entries, [id; 2]).await
    }

    /// Moves the large contents of inputs to the files. Returns [`Piece::files`].
    async fn take_files(&self, id: &str, session: &mut Session) -> Result<Vec<(usize, String)>, Trouble> {
        let mut files = Vec::new();
        for (at, logged) in session.log.iter_mut().enumerate() {
            let Some(Bytes(file)) = content(&mut logged.input).filter(|file| file.0.len() >= FILE_MIN) else {
                continue;
            };
            let (hash, file) = (hash(file), std::mem::take(file));
            let mut users = self.users(&hash).await?;
            if users.is_empty() {
                self.0.put(Table::Files, &hash, &file).await?;
            }
            if !users.iter().any(|user| user == id) {
                users.push(id.to_owned());
                self.0.put(Table::Users, &hash, &encode(&users)).await?;
            }
            files.push((at, hash));
        }
        Ok(files)
    }

    /// Removes the content of a session, and returns the hashes of its files.
    async fn remove_pieces(&self, id: &str) -> Result<Vec<String>, Trouble> {
        let pieces = self.pieces(id).await?;
        self.0.delete(Table::Pieces, [&piece_key(id, 0), &piece_key(id, u32::MAX)]).await?;
        self.0.delete(Table::Texts, [id; 2]).await?;
        let files = pieces.iter().flat_map(|bytes| decode::<Piece>(bytes)).flat_map(|piece| piece.files);
        Ok(files.map(|(_, hash)| hash).collect())
    }

    /// Deletes those of the files that no other session has.
    async fn release_files(&self, id: &str, hashes: Vec<String>) -> Result<(), Trouble> {
        for hash in &hashes {
            let mut users = self.users(hash).await?;
            users.retain(|user| user != id);
            if users.is_empty() {
                self.0.delete(Table::Files, [hash, hash]).await?;
                self.0.delete(Table::Users, [hash, hash]).await?;
            } else {
                self.0.put(Table::Users, hash, &encode(&users)).await?;
            }
        }
        Ok(())
    }
}
