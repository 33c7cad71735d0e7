//! `etcdutl snapshot restore`, which `etcdctl snapshot restore` still supports (etcd: etcdutl/snapshot/v3_snapshot.go).

use etcd::apply::{Damage, Snapshot};
use etcd::server::{DataDir, Members, RestoreOptions};

use crate::datadir;
use crate::facts::UnreadableSnapshot;
use crate::flags::{Command, Flag, Flags, Kind, releases_with};

use crate::invocation::{Exit, Invocation, RunFuture, code};
use crate::log::{self, file_error};
use crate::print::{array, json_quote};
use crate::urls;
use program::{Feature, Release};
use protocol::store::ToolReport;
use shell::Process;

use super::snapshot_file::{HASH_SIZE, database, has_checksum, hash, open};

pub static RESTORE: Command = COMMAND.only_in(releases_with(Feature::DefaultDataDir));

/// The same command in the releases that have no default for the directory.
pub static RESTORE_WITH_DIRECTORY: Command =
    COMMAND.required(&["data-dir"]).only_in(releases_with(Feature::RestoreNeedsDataDir));

const COMMAND: Command = Command::leaf(
    "restore",
    "<filename> --data-dir {output dir} [options]",
    "Makes the data directory of a new member from a snapshot file",
    &[&FLAGS],
    |invocation| -> RunFuture { Box::pin(run(invocation)) },
);

const FLAGS: [Flag; 10] = flags("10737418240");

/// The flags, which etcdctl also has. Only the default of `--initial-memory-map-size` differs.
pub const fn flags(memory_map_size: &'static str) -> [Flag; 10] {
    [
        Flag::text("data-dir", "directory to make"),
        Flag::text("wal-dir", "directory for the write-ahead log, if not in --data-dir"),
        Flag::text("initial-cluster", "names and peer URLs of the new cluster")
            .default("default=http://localhost:2380"),
        Flag::text("initial-cluster-token", "token that tells the new cluster from others").default("etcd-cluster"),
        Flag::text("initial-advertise-peer-urls", "where the others will reach this member")
            .default("http://localhost:2380"),
        Flag::text("name", "name of this member").default("default"),
        Flag::switch("skip-hash-check", "take a file without hash (copied from a data directory)"),
        Flag::new("initial-memory-map-size", Kind::Uint, memory_map_size, "bytes of the database mapped at first")
            .only_in(releases_with(Feature::MemoryMapSize)),
        Flag::new("bump-revision", Kind::Uint, "0", "by how much the revision grows")
            .only_in(releases_with(Feature::BumpRevision)),
        Flag::switch("mark-compacted", "count everything before the grown revision as compacted")
            .only_in(releases_with(Feature::BumpRevision)),
    ]
}

async fn run(invocation: Invocation) -> Result<(), Exit> {
    restore(&invocation)
}

/// The settings of a restore.
pub struct Restore {
    file: String,
    data_dir: String,
    wal_dir: String,
    options: RestoreOptions,
    skip_hash_check: bool,
    memory_map_size: u64,
}

impl Restore {
    fn from_flags(file: String, flags: &Flags) -> Result<Self, Exit> {
        let bump = flags.uint("bump-revision");
        if (bump > 0) != flags.bool("mark-compacted") {
            return Err(Exit::bad_args("--mark-compacted required if --revision-bump > 0"));
        }
        let name = flags.text("name").to_owned();
        let data_dir = match flags.text("data-dir") {
            "" => format!("{name}.etcd"),
            dir => dir.to_owned(),
        };
        let wal_dir = match flags.text("wal-dir") {
            "" => datadir::wal_dir(&datadir::clean(&data_dir)),
            dir => dir.to_owned(),
        };
        let advertised = flags.text("initial-advertise-peer-urls").split(',').map(|url| url.trim().to_owned());
        let advertise_peer_urls: Vec<String> = advertised.collect();
        advertise_peer_urls.iter().try_for_each(|url| urls::check(url)).map_err(Exit::error)?;
        let options = RestoreOptions {
            initial_cluster: urls::cluster(flags.text("initial-cluster")).map_err(Exit::error)?,
            initial_cluster_token: flags.text("initial-cluster-token").to_owned(),
            advertise_peer_urls,
            bump_revision: i64::try_from(bump).unwrap_or(i64::MAX),
            name,
        };
        Ok(Self {
            file,
            data_dir,
            wal_dir,
            options,
            skip_hash_check: flags.bool("skip-hash-check"),
            memory_map_size: flags.uint("initial-memory-map-size"),
        })
    }

    fn log_fields(&self, release: &Release) -> Vec<(&'static str, String)> {
        let mut fields = vec![
            ("path", json_quote(&self.file)),
            ("wal-dir", json_quote(&self.wal_dir)),
            ("data-dir", json_quote(&self.data_dir)),
            ("snap-dir", json_quote(&datadir::snap_dir(&datadir::clean(&self.data_dir)))),
        ];
        if release.has(Feature::MemoryMapSize) {
            fields.push(("initial-memory-map-size", self.memory_map_size.to_string()));
        }
        fields
    }
}

/// Restores the snapshot in the arguments.
pub fn restore(invocation: &Invocation) -> Result<(), Exit> {
    let file = super::one_file(invocation, "snapshot restore")?;
    let job = Restore::from_flags(file, &invocation.flags)?;
    let RestoreOptions { name, initial_cluster, advertise_peer_urls, .. } = &job.options;
    let mut resolved = |url: &str, host: &str| {
        let fields = [("url", json_quote(url)), ("host", json_quote(host)), ("resolved-addr", json_quote(host))];
        say(invocation, ["netutil/netutil.go:112", "netutil/netutil.go:121"], "resolved URL Host", &fields);
    };
    urls::check_bootstrap(name, initial_cluster, advertise_peer_urls, &mut resolved).map_err(Exit::error)?;
    let (process, release) = (&invocation.process, &invocation.release);
    let files = process.fs();
    let data_dir = process.path(&job.data_dir);
    let occupied = match files.list(&data_dir) {
        Ok(entries) => !release.has(Feature::RestoreIntoEmptyDir) || !entries.is_empty(),
        Err(_) => files.exists(&data_dir),
    };
    if occupied {
        let name = go_compat::quote(&job.data_dir);
        let what = if release.has(Feature::RestoreIntoEmptyDir) { "not empty or could not be read" } else { "exists" };
        let code = if release.has(Feature::SnapshotLog) { code::ERROR } else { code::INVALID_INPUT };
        return Err(Exit::new(code, format!("data-dir {name} {what}")));
    }
    let wal_dir = process.path(&job.wal_dir);
    if files.exists(&wal_dir) {
        return Err(Exit::error(format!("wal-dir {} exists", go_compat::quote(&job.wal_dir))));
    }
    let fields = job.log_fields(release);
    say(invocation, ["snapshot/v3_snapshot.go:265", "snapshot/v3_snapshot.go:296"], "restoring snapshot", &fields);
    let content = files.read(&process.path(&job.file)).map_err(|e| Exit::error(file_error("open", &job.file, e)))?;
    if content.len() < HASH_SIZE {
        return Err(Exit::error(format!("seek {}: invalid argument", job.file)));
    }
    datadir::check_origin(process, &content).map_err(Exit::error)?;
    let snap_dir = datadir::snap_dir(&data_dir);
    files.mkdir_all(&snap_dir).map_err(|e| Exit::error(file_error("mkdir", &job.data_dir, e)))?;
    // A wrong hash is reported first, but the tip needs to know whether the database is readable.
    let opened = open(process, &content);
    let database = verified(process, &content, job.skip_hash_check)?;
    // After an error from here on, the copied database remains, as upstream leaves it.
    let db_path = datadir::database(&data_dir);
    files.write(&db_path, database).map_err(|e| Exit::error(file_error("write", &db_path, e)))?;
    let snapshot = opened.map_err(|damage| crash(invocation, &job, damage))?;
    let mut made = DataDir::restore(database, &job.options).map_err(Exit::error)?;
    made.has_old_members = !release.has(Feature::RestoreTrimsMembers);
    log_changes(invocation, &snapshot, &job);
    datadir::write(&files, &data_dir, &wal_dir, &made).map_err(|e| Exit::error(file_error("write", &db_path, e)))?;
    say(invocation, ["snapshot/v3_snapshot.go:293", "snapshot/v3_snapshot.go:309"], "restored snapshot", &fields);

    let (revision, keys) = (snapshot.store().last_row_revision(), snapshot.store().key_count());
    process.record_fact(|| ToolReport::Restored { path: job.file, data_dir: job.data_dir, revision, keys });
    Ok(())
}

/// The panic with which a restore ends if it cannot read the copied database (etcd: server/storage/backend/backend.go,
/// `newBackend`).
fn crash(invocation: &Invocation, job: &Restore, damage: Damage) -> Exit {
    if damage == Damage::Pages {
        return datadir::unreadable(&invocation.process, damage);
    }

    let path = datadir::database(&datadir::clean(&job.data_dir));
    if invocation.release.has(Feature::Etcdutl) {
        let fields = [("path", json_quote(&path)), ("error", json_quote(&damage.to_string()))];
        log::console(&invocation.process, "panic", "backend/backend.go:211", "failed to open database", &fields);
        invocation.eprintln("panic: failed to open database");
    } else {
        invocation.eprintln(format!("panic: cannot open database at {path} ({damage})"));
    }
    Exit::silent(code::PANIC)
}

/// The database of a snapshot file after its hash was verified, unless `skip` is set.
fn verified<'a>(process: &Process, file: &'a [u8], skip: bool) -> Result<&'a [u8], Exit> {
    let database = database(file);
    if skip {
        return Ok(database);
    }
    if !has_checksum(file.len()) {
        return Err(Exit::error("snapshot missing hash but --skip-hash-check=false"));
    }
    let (expected, found) = (&file[file.len() - HASH_SIZE..], hash(database));
    if expected != found {
        process.record_fact(|| UnreadableSnapshot::Damaged);
        let list = |bytes: &[u8]| bytes.iter().map(u8::to_string).collect::<Vec<_>>().join(" ");
        return Err(Exit::error(format!("expected sha256 [{}], got [{}]", list(expected), list(&found))));
    }
    Ok(database)
}

/// Prints a log line with the first source location. etcdctl 3.4 prints JSON with the second one.
fn say(invocation: &Invocation, [at, at_3_4]: [&str; 2], message: &str, fields: &[(&str, String)]) {
    if invocation.release.has(Feature::Etcdutl) {
        log::console(&invocation.process, "info", at, message, fields);
    } else if invocation.release.has(Feature::SnapshotLog) {
        log::json_of_fields(&invocation.process, at_3_4, message, fields);
    }
}

/// Logs the changes that adapt the database to the new cluster.
fn log_changes(invocation: &Invocation, old: &Snapshot, job: &Restore) {
    let options = &job.options;
    let path = datadir::database(&datadir::clean(&job.data_dir));
    // Each step opens the database again.
    let log_opening = || super::bolt_log::opened(invocation, &path);

    log_opening();
    let (last, compacted) = (old.store().last_row_revision(), old.store().compact_revision());
    if !invocation.release.has(Feature::Etcdutl) && compacted > 0 {
        let fields = [
            ("meta-bucket-name", json_quote("meta")),
            ("meta-bucket-name-key", json_quote("finishedCompactRev")),
            ("restored-compact-revision", compacted.to_string()),
        ];
        say(invocation, ["", "mvcc/kvstore.go:388"], "restored last compact revision", &fields);
    }
    if invocation.release.has(Feature::Etcdutl) {
        let trimming = "Trimming membership information from the backend...";
        say(invocation, ["membership/store.go:138", ""], trimming, &[]);
    }
    if options.bump_revision > 0 {
        log_opening();
        let new = last.saturating_add(options.bump_revision);
        let fields = [
            ("latest-revision", last.to_string()),
            ("bump-amount", options.bump_revision.to_string()),
            ("new-latest-revision", new.to_string()),
        ];
        say(invocation, ["snapshot/v3_snapshot.go:356", ""], "bumping latest revision", &fields);
        let fields = [("revision", new.to_string())];
        say(invocation, ["snapshot/v3_snapshot.go:373", ""], "marking revision compacted", &fields);
    }
    log_opening();
    let members = Members::initial(&options.initial_cluster, &options.initial_cluster_token);
    for member in members.list() {
        if !invocation.release.has(Feature::SnapshotLog) {
            let urls = member.peer_urls.join(" ");
            let message = format!("added member {:x} [{urls}] to cluster {:x}", member.id, members.cluster);
            log::capnslog(&invocation.process, "etcdserver/membership", &message);
            continue;
        }
        let mut fields = vec![
            ("cluster-id", format!("\"{:x}\"", members.cluster)),
            ("local-member-id", "\"0\"".to_owned()),
            ("added-peer-id", format!("\"{:x}\"", member.id)),
            ("added-peer-peer-urls", array(member.peer_urls.iter().map(|u| json_quote(u)))),
        ];
        if invocation.release.has(Feature::Etcdutl) {
            fields.push(("added-peer-is-learner", "false".to_owned()));
        }
        say(invocation, ["membership/cluster.go:421", "membership/cluster.go:392"], "added member", &fields);
    }
    log_opening();
}
