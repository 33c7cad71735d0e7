//! `etcdutl migrate`: converts a data directory for another release of etcd.

use etcd::apply::Snapshot;

use crate::datadir;
use crate::flags::{Command, Flag, releases_with};
use program::Feature;

use crate::invocation::{Exit, Invocation, RunFuture};
use crate::log::{self, file_error};
use crate::print::json_quote;

/// The oldest release to which data can be migrated.
const OLDEST: (u32, u32) = (3, 5);

pub static MIGRATE: Command = Command::leaf(
    "migrate",
    "",
    "Changes the files of a data directory so that another release can read them",
    &[&[
        Flag::text("data-dir", "a data directory that no etcd is using"),
        Flag::text("target-version", "release that is to read it, as X.Y; 3.5 at least"),
        Flag::switch("force", "write the version even where the files do not fit it"),
    ]],
    |invocation| -> RunFuture { Box::pin(run(invocation)) },
)
.required(&["data-dir", "target-version"])
.only_in(releases_with(Feature::MigrateStorage));

async fn run(invocation: Invocation) -> Result<(), Exit> {
    let (flags, process) = (&invocation.flags, &invocation.process);
    let target = flags.text("target-version");
    let quoted = go_compat::quote(target);
    let numbers = |version: &str| {
        let (major, minor) = version.split_once('.')?;
        Some((major.parse::<u32>().ok()?, minor.parse::<u32>().ok()?))
    };
    let Some(wanted) = numbers(target) else {
        return Err(Exit::bad_args(format!("wrong target version format, expected \"X.Y\", got {quoted}")));
    };
    if wanted < OLDEST {
        return Err(Exit::bad_args(format!("target version {quoted} not supported. Minimal \"3.5\"")));
    }
    let dir = flags.text("data-dir").trim_end_matches('/');
    let path = datadir::database(dir);
    super::lock::wait_until_free(&invocation, &path).await?;
    let waits = format!("waiting for etcd to close and release its lock on {}\n", go_compat::quote(&path));
    let file = datadir::read_unlocked(process, &path, &waits).await;
    let file = file.map_err(|error| Exit::error(file_error("open", &path, error)))?;
    let mut snapshot = Snapshot::from_file(&file).map_err(|damage| datadir::unreadable(process, damage))?;
    super::bolt_log::opened(&invocation, &path);
    let say = |level: &str, caller: &str, text: &str, fields: &[(&str, String)]| {
        log::console(process, level, caller, text, fields);
    };
    // Releases before 3.6 do not store the version.
    let minor = |version: &str| version.rsplit_once('.').and_then(|(minor, _)| numbers(minor));
    let current = minor(snapshot.storage_version()).unwrap_or(OLDEST);
    if current == wanted {
        let fields = [("storage-version", json_quote(target))];
        say("info", "etcdutl/migrate_command.go:136", "storage version up-to-date", &fields);
        return Ok(());
    }
    let log = datadir::read(&process.fs(), &process.path(dir)).ok().and_then(|data| data.log_version());
    let is_newer = |version: &String| minor(version).is_some_and(|version| version > wanted);
    let latest = (3, u32::from(invocation.release.minor()));
    let failure = if wanted.0 != current.0 {
        Some("cannot create migration plan: changing major storage version is not supported".to_owned())
    } else if wanted > latest {
        Some(format!("cannot create migration plan: version \"{}.{}.0\" is not supported", latest.0, latest.1 + 1))
    } else {
        log.filter(|version| wanted < current && is_newer(version)).map(|version| {
            format!(
                "cannot downgrade storage, WAL contains newer entries, as the target version ({target}.0) is lower than the \
                 version ({version}) detected from WAL logs"
            )
        })
    };
    match failure {
        None => {
            let fields = [("new-storage-version", json_quote(&format!("{target}.0")))];
            say("info", "schema/migration.go:65", "updated storage version", &fields);
        }
        Some(why) if !flags.bool("force") => return Err(Exit::error(why)),
        Some(why) => {
            let text = "normal migrate failed, trying with force";
            say("info", "etcdutl/migrate_command.go:150", text, &[("error", json_quote(&why))]);
            match wanted == OLDEST {
                true => say("warn", "etcdutl/migrate_command.go:163", "forcefully cleared storage version", &[]),
                false => {
                    let fields = [("storage-version", json_quote(target))];
                    say("warn", "etcdutl/migrate_command.go:166", "forcefully set storage version", &fields);
                }
            }
        }
    }
    snapshot.set_cluster_version(&format!("{target}.0"));
    let written = process.fs().write(&process.path(&path), snapshot.to_file());
    written.map_err(|error| Exit::error(file_error("write", &path, error)))
}
