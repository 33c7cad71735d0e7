//! `etcdctl migrate` of 3.3 and 3.4, which Kubarium does not simulate.

use program::Feature;

use crate::flags::{Command, Flag, releases_with};
use crate::invocation::{Exit, Invocation, RunFuture, code};

pub static MIGRATE: Command = Command::leaf(
    "migrate",
    "",
    "Copies the keys of API version 2 in a data directory to version 3",
    &[&[
        Flag::text("data-dir", "a data directory that no etcd is using").unsupported(),
        Flag::text("wal-dir", "its write-ahead log, if not in --data-dir").unsupported(),
        Flag::text("transformer", "program that changes each key on the way").unsupported(),
        Flag::switch("no-ttl", "leave out keys that expire").unsupported(),
    ]],
    |invocation| -> RunFuture { Box::pin(run(invocation)) },
)
.only_in(releases_with(Feature::MigrateKeys));

async fn run(invocation: Invocation) -> Result<(), Exit> {
    invocation.process.notice(
        "Kubarium does not simulate `etcdctl migrate`, so the data directory stays as it is; read each key with \
         ETCDCTL_API=2 and write it with ETCDCTL_API=3.",
    );
    Err(Exit::silent(code::ERROR))
}
