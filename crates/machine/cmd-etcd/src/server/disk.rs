//! Checks the data directory before `etcd` starts: whether it contains data, and whether that is valid.

use calendar::micros::SECOND;
use etcd::apply::{Damage, Snapshot};
use etcd::server::{DataDir, Fields};
use etcd_api::flags::Settings;
use protocol::Quirk;
use shell::{FsError, Process};

use super::report::Report;
use super::{Ending, Run, code};
use crate::datadir::{self, IN_USE};

/// The time to create or map the database file, in microseconds.
const OPENING: u64 = 4_000;
/// The time after which the program reports that it waits for a lock, and the interval of its checks, in microseconds.
const LOCK_PATIENCE: u64 = 10 * SECOND;
const LOCK_POLL: u64 = 100_000;

fn none() -> Fields {
    Fields::default()
}

/// Whether the directory contains the data of a member (etcd: server/etcdmain/etcd.go, `identifyDataDirOrDie`).
pub async fn identify(process: &Process, dir: &str, report: &Report<'_>) -> Result<bool, i32> {
    let files = process.fs();
    let path = process.path(dir);
    if !files.exists(&path) {
        return Ok(false);
    }
    let names = match files.list(&path) {
        Ok(names) => names,
        Err(error) => {
            let operation = if error == FsError::Denied { "open" } else { "readdirent" };
            let error = crate::log::file_error(operation, dir, error);
            let fields = none().text("dir", dir).text("error", &error);
            report.line("fatal", "etcdmain/etcd.go:435", "failed to list data directory", fields).await;
            return Err(code::FAILED);
        }
    };
    let mut known = false;
    for (name, _) in names {
        if name == "member" {
            known = true;
        } else {
            let fields = none().text("filename", &name).text("data-dir", dir);
            report.warn("etcdmain/etcd.go:446", "found invalid file under data directory", fields).await;
        }
    }
    Ok(known)
}

/// Whether there is a write-ahead log.
pub fn has_log(process: &Process, wal: &str) -> bool {
    process.fs().list(wal).is_ok_and(|files| files.iter().any(|(name, _)| name.ends_with(".wal")))
}

/// Creates the directories as the user of the process (etcd: server/etcdserver/bootstrap.go).
///
/// # Errors
/// If that user cannot write there. A full disk only shows later.
pub fn create(process: &Process, dir: &str) -> Result<(), String> {
    let member = format!("{dir}/member");
    let is_new = !process.fs().exists(&process.path(dir));

    match process.fs().mkdir_all(&process.path(&member)) {
        Ok(()) | Err(FsError::NoSpace) => Ok(()),
        Err(error) => {
            let cause = match is_new {
                true => crate::log::file_error("mkdir", dir, error),
                false => crate::log::file_error("open", &format!("{dir}/.touch"), error),
            };
            Err(format!("cannot access data directory: {cause}"))
        }
    }
}

/// Creates the directories and an empty database, which etcd does before it checks its initial cluster.
///
/// # Errors
/// As for [`create`].
pub fn create_database(process: &Process, dir: &str) -> Result<(), String> {
    create(process, dir)?;
    let (files, data) = (process.fs(), process.path(dir));
    let database = datadir::database(&data);
    if !files.exists(&database) {
        // On a full disk, the start fails with the error of the check all the same.
        let _ = files.mkdir_all(&datadir::snap_dir(&data)).and_then(|()| files.write(&database, ""));
        datadir::protect(&files, &database);
    }
    Ok(())
}

/// Opens the database and reads the log, and reports errors.
pub async fn open(
    run: &Run,
    settings: &Settings,
    report: &Report<'_>,
    data: &str,
    wal: &str,
    initialized: bool,
) -> Result<(), Ending> {
    let process = &run.process;
    let path = datadir::database(&settings.data_dir);
    wait_for_lock(run, report, data, &path).await;
    let files = process.fs();
    // The member itself reads as root, so it would not notice (etcd: server/etcdserver/bootstrap.go).
    if let Err(error @ FsError::Denied) = files.list(&format!("{data}/member"))
        && !run.revision.keeps(Quirk::EtcdIgnoresOwner)
    {
        let cause = crate::log::file_error("open", &format!("{}/member/.touch", settings.data_dir), error);
        return Err(Ending::Failed(format!("cannot access member directory: {cause}")));
    }
    let database = files.read(&datadir::database(data)).ok();
    let began = process.now();
    process.sleep(OPENING + database.as_ref().map_or(0, |file| file.len() as u64 / 500)).await;
    database
        .iter()
        .try_for_each(|file| datadir::check_origin(process, file))
        .map_err(|why| Ending::Failed(why.into()))?;
    // A killed process leaves a complete file. An empty file is replaced.
    let stored = database.as_ref().filter(|file| !file.is_empty() && file.as_slice() != IN_USE);
    if let Some(Err(damage)) = stored.map(|file| Snapshot::from_file(file)) {
        return Err(invalid_database(run, report, &path, damage).await);
    }
    let took = i64::try_from(process.now() - began).unwrap_or(0).saturating_mul(1000);
    let fields = none().text("path", &path).text("took", &go_compat::format_duration(took));
    report.info("etcdserver/backend.go:81", "opened backend db", fields).await;
    if !initialized {
        return Ok(());
    }
    let log = files
        .read(&format!("{wal}/{}", datadir::WAL_FILE))
        .map_err(|_| Ending::Failed("wal: file not found".into()))?;
    if log.as_slice() == IN_USE {
        return Ok(());
    }
    let log = DataDir::from_bytes(&log).map_err(|error| Ending::Failed(error.to_string()))?;
    if database.is_none() && !log.snapshot_files().is_empty() {
        let error = "failed to find database snapshot file (snap: snapshot file doesn't exist)";
        let message = "failed to recover v3 backend from snapshot";
        report.line("panic", "etcdserver/server.go:520", message, none().text("error", error)).await;
        process.eprint(format!("panic: {message}\n"));
        return Err(Ending::Said(code::USAGE));
    }
    if log.snapshot().is_none_or(|snapshot| snapshot.index < settings.values.uint("snapshot-count")) {
        report.info("etcdserver/server.go:513", "No snapshot found. Recovering WAL from scratch!", none()).await;
    }
    Ok(())
}

/// Waits while another process uses the database (etcd: server/etcdserver/backend.go, `openBackend`).
async fn wait_for_lock(run: &Run, report: &Report<'_>, data: &str, path: &str) {
    let began = run.process.now();
    let mut told = false;
    while run.host.holds(data) {
        run.process.sleep(LOCK_POLL).await;
        if !told && run.process.now() - began >= LOCK_PATIENCE {
            told = true;
            let took = i64::try_from(run.process.now() - began).unwrap_or(0).saturating_mul(1000);
            let fields = none().text("path", path).text("took", &go_compat::format_duration(took));
            let text = "db file is flocked by another process, or taking too long";
            report.info("etcdserver/backend.go:85", text, fields).await;
        }
    }
}

/// etcd panics if bbolt cannot read the file.
async fn invalid_database(run: &Run, report: &Report<'_>, path: &str, damage: Damage) -> Ending {
    if damage == Damage::Pages {
        return Ending::Said(datadir::unreadable(&run.process, damage).code);
    }
    let fields = none().text("path", path).text("error", &damage.to_string()).text("stacktrace", STACK);
    report.line("panic", "backend/backend.go:201", "failed to open database", fields).await;
    let text = format!("panic: failed to open database\n\ngoroutine 1 [running]:\n{STACK}\n");
    run.process.eprint(text);
    Ending::Said(code::USAGE)
}

const STACK: &str = "go.etcd.io/etcd/server/v3/mvcc/backend.newBackend\n\tgo.etcd.io/etcd/server/v3/mvcc/backend/backend.go:201\ngo.etcd.io/etcd/server/v3/mvcc/backend.New\n\tgo.etcd.io/etcd/server/v3/mvcc/backend/backend.go:179\ngo.etcd.io/etcd/server/v3/etcdserver.newBackend\n\tgo.etcd.io/etcd/server/v3/etcdserver/backend.go:55\ngo.etcd.io/etcd/server/v3/etcdserver.openBackend.func1\n\tgo.etcd.io/etcd/server/v3/etcdserver/backend.go:76";
