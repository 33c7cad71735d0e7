//! `etcdutl snapshot status`, which is also available as `etcdctl snapshot status`.

use etcd::apply::Snapshot;

use std::rc::Rc;

use protocol::store::ToolReport;
use shell::FsError;

use crate::datadir;
use crate::flags::Command;
use program::Feature;

use crate::invocation::{Exit, Invocation, RunFuture, code};
use crate::log::file_error;
use crate::print::{Format, Object, Printable, Style, Table, json_quote, render};

use super::snapshot_file::{database, open};

pub static STATUS: Command =
    Command::leaf("status", "<filename>", "Tells what a snapshot file holds", &[], |invocation| -> RunFuture {
        Box::pin(run(invocation))
    })
    .long("In the simple format: hash, revision, total keys, total size.");

async fn run(invocation: Invocation) -> Result<(), Exit> {
    show_status(&invocation).await
}

/// Prints the status of the file in the arguments.
pub async fn show_status(invocation: &Invocation) -> Result<(), Exit> {
    let name = super::one_file(invocation, "snapshot status")?;
    let format = format(invocation)?;
    let (file, snapshot) = read(invocation, &name).await?;
    let store = snapshot.store();

    let release = &invocation.release;
    // The row of a bump has no key, which counts as one more.
    let live_keys = store.key_count() + u64::from(store.is_bumped());
    let status = FileStatus {
        hash: store.hash_all(),
        revision: store.last_row_revision(),
        // Until 3.5, all entries of the file are counted, including old versions.
        total_keys: if release.has(Feature::LiveKeyCount) { live_keys } else { snapshot.row_count() },
        total_size: database(&file).len() as u64,
        version: release.has(Feature::StorageVersion).then(|| snapshot.storage_version().to_owned()),
    };
    invocation.print(render(format, &status)?);

    let FileStatus { revision, total_size: bytes, .. } = status;
    invocation.process.record_fact(|| ToolReport::Inspected { path: name, revision, keys: store.key_count(), bytes });
    Ok(())
}

/// The output format of `etcdutl`.
pub fn format(invocation: &Invocation) -> Result<Format, Exit> {
    Format::new(invocation.flags.text("write-out"), Style { series: invocation.release.series(), ..Style::default() })
        .ok_or_else(|| Exit::new(code::BAD_FEATURE, "unsupported output format"))
}

/// Reads a file with a database. Returns its content and its store.
pub async fn read(invocation: &Invocation, name: &str) -> Result<(Rc<Vec<u8>>, Snapshot), Exit> {
    let file = match datadir::read_unlocked(&invocation.process, name, "").await {
        Ok(file) if file.is_empty() => {
            // The original tries to create a database in an empty file, which it has opened read-only.
            return Err(Exit::error(format!("write {name}: bad file descriptor")));
        }
        Ok(file) => file,
        // A directory can be opened, but is not a database.
        Err(FsError::IsADirectory) => Rc::new(vec![0]),
        Err(error) => return Err(Exit::error(file_error("stat", name, error))),
    };
    datadir::check_origin(&invocation.process, &file).map_err(Exit::error)?;
    let snapshot =
        open(&invocation.process, &file).map_err(|damage| datadir::unreadable(&invocation.process, damage))?;
    Ok((file, snapshot))
}

struct FileStatus {
    hash: u32,
    revision: i64,
    total_keys: u64,
    total_size: u64,
    /// The storage version; 3.5 does not print it.
    version: Option<String>,
}

impl FileStatus {
    fn as_table(&self) -> Table {
        let known = [
            format!("{:x}", self.hash),
            self.revision.to_string(),
            self.total_keys.to_string(),
            go_compat::humanize_bytes(self.total_size),
        ];
        let row: Vec<String> = known.into_iter().chain(self.version.clone()).collect();
        let header = ["hash", "revision", "total keys", "total size", "version"][..row.len()].to_vec();
        Table { header, rows: vec![row] }
    }
}

impl Printable for FileStatus {
    fn simple(&self, _: Style, out: &mut Vec<u8>) {
        out.extend_from_slice(self.as_table().lines().as_bytes());
    }

    fn fields(&self, _: Style, out: &mut Vec<u8>) -> Option<()> {
        let Self { hash, revision, total_keys, total_size, version } = self;
        let text =
            format!("\"Hash\" : {hash}\n\"Revision\" : {revision}\n\"Keys\" : {total_keys}\n\"Size\" : {total_size}\n");
        out.extend_from_slice(text.as_bytes());
        if let Some(version) = version {
            out.extend_from_slice(format!("\"Version\" : {version}\n").as_bytes());
        }
        Some(())
    }

    fn json(&self, _: Style) -> Option<String> {
        let object = Object::new()
            .raw("hash", self.hash)
            .raw("revision", self.revision)
            .raw("totalKey", self.total_keys)
            .raw("totalSize", self.total_size);
        let object = match &self.version {
            Some(version) => object.raw("version", json_quote(version)),
            None => object,
        };
        Some(object.finish())
    }

    fn protobuf(&self) -> Option<Result<Vec<u8>, Exit>> {
        None
    }

    fn table(&self, _: Style) -> Option<Table> {
        Some(self.as_table())
    }
}
