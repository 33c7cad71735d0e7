//! `etcdutl defrag`: frees the unused pages in the database of a stopped member.

use etcd::apply::Snapshot;
use shell::FsError;

use crate::datadir;
use crate::flags::{Command, Flag};
use program::Feature;

use crate::invocation::{Exit, Invocation, RunFuture, code};
use crate::log::{self, file_error};
use crate::print::json_quote;

pub static DEFRAG: Command = Command::leaf(
    "defrag",
    "",
    "Gives freed space of a database back",
    &[&[Flag::text("data-dir", "a data directory that no etcd is using")]],
    |invocation| -> RunFuture { Box::pin(run(invocation)) },
)
.required(&["data-dir"]);

async fn run(invocation: Invocation) -> Result<(), Exit> {
    let dir = invocation.flags.text("data-dir").to_owned();
    defragment(&invocation, &dir).await.map_err(|exit| match exit.message {
        Some(reason) => Exit::error(format!("Failed to defragment etcd data[{dir}] ({reason})")),
        None => exit,
    })
}

/// The size of a database page in bytes.
const PAGE: i64 = 4096;

/// The output of upstream, which panics here and prints a stack trace.
fn no_database(invocation: &Invocation, path: &str, error: FsError) -> Exit {
    let fields = [("path", json_quote(path)), ("error", json_quote(&file_error("open", path, error)))];
    log::console(&invocation.process, "panic", "backend/backend.go:211", "failed to open database", &fields);
    let stack = [
        "go.etcd.io/etcd/server/mvcc/backend.newBackend",
        "\tgo.etcd.io/etcd/server/mvcc/backend/backend.go:211",
        "go.etcd.io/etcd/server/mvcc/backend.New",
        "\tgo.etcd.io/etcd/server/mvcc/backend/backend.go:175",
        "go.etcd.io/etcd/etcdutl/etcdutl.DefragData.func1",
        "\tgo.etcd.io/etcd/etcdutl/etcdutl/defrag_command.go:62",
        "panic: failed to open database",
        "",
        "There is no database in that directory.",
    ];
    invocation.eprintln(stack.join("\n"));
    Exit::silent(code::BAD_CONNECTION)
}

/// Defragments the database in `dir` and logs the result.
pub async fn defragment(invocation: &Invocation, dir: &str) -> Result<(), Exit> {
    let process = &invocation.process;
    let path = datadir::database(dir.trim_end_matches('/'));
    super::lock::wait_until_free(invocation, &path).await?;
    let lock = go_compat::quote(&path);
    let instead = if invocation.release.has(Feature::OfflineEtcdctl) {
        "omit --data-dir"
    } else {
        "use `etcdctl defrag` instead"
    };
    let words = format!(
        "waiting for etcd to close and release its lock on {lock}. To defrag a running etcd instance, {instead}.\n"
    );
    let file = match datadir::read_unlocked(process, &path, &words).await {
        Ok(file) => file,
        Err(error) => return Err(no_database(invocation, &path, error)),
    };
    let mut snapshot = Snapshot::from_file(&file).map_err(|damage| datadir::unreadable(process, damage))?;
    super::bolt_log::opened(invocation, &path);
    // In a running member, a read transaction keeps the page that the last commit has freed. Here it does not.
    let (before, in_use) = (snapshot.store().db_size(), snapshot.store().db_size_in_use() - PAGE);
    snapshot.defragment();
    let after = snapshot.store().db_size();
    let started = process.now();
    let size = |bytes: i64| json_quote(&go_compat::humanize_bytes(u64::try_from(bytes).unwrap_or(0)));
    let mut fields = vec![
        ("path", json_quote(&path)),
        ("current-db-size-bytes", before.to_string()),
        ("current-db-size", size(before)),
        ("current-db-size-in-use-bytes", in_use.to_string()),
        ("current-db-size-in-use", size(in_use)),
    ];
    log::console(process, "info", "backend/backend.go:527", "defragmenting", &fields);
    // The time to copy a file of this size.
    process.sleep(u64::try_from(before).unwrap_or(0) / 100 + 1000).await;
    let took = i64::try_from(process.now() - started).unwrap_or(0).saturating_mul(1000);
    fields.splice(1..1, [("current-db-size-bytes-diff", (after - before).to_string())]);
    fields[2].1 = after.to_string();
    fields[3].1 = size(after);
    fields.splice(4..4, [("current-db-size-in-use-bytes-diff", "0".to_owned())]);
    fields.push(("took", json_quote(&go_compat::format_duration(took))));
    let place = process.path(&path);
    process.fs().write(&place, snapshot.to_file()).map_err(|error| Exit::error(file_error("write", &path, error)))?;
    super::bolt_log::opened(invocation, &path);
    log::console(process, "info", "backend/backend.go:589", "finished defragmenting directory", &fields);
    Ok(())
}
