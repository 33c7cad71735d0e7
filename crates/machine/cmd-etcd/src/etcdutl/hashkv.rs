//! `etcdutl hashkv`: the hash of the keys in a file, which `etcdctl endpoint hashkv` prints for running members.

use etcd::store::KvHash;

use crate::flags::{Command, Flag, Kind, releases_with};
use crate::invocation::{Exit, Invocation, RunFuture};
use crate::print::{Object, Printable, Style, Table, render};
use program::Feature;

use super::snapshot_status::{format, read};

pub static HASHKV: Command = Command::leaf(
    "hashkv",
    "<filename>",
    "Shows a hash of the keys in a file and their history",
    &[&[Flag::new("rev", Kind::Int, "0", "hash up to this revision; 0 is the latest")]],
    |invocation| -> RunFuture { Box::pin(run(invocation)) },
)
.only_in(releases_with(Feature::OfflineHash));

async fn run(invocation: Invocation) -> Result<(), Exit> {
    let [name] = invocation.args() else {
        return Err(Exit::error(format!("accepts 1 arg(s), received {}", invocation.args().len())));
    };
    let format = format(&invocation)?;
    super::lock::wait_until_free(&invocation, name).await?;
    let (_, snapshot) = read(&invocation, name).await?;
    let hash = snapshot.store().hash_kv(invocation.flags.int("rev")).map_err(|status| Exit::error(status.message))?;
    invocation.print(render(format, &hash)?);
    Ok(())
}

impl Printable for KvHash {
    fn simple(&self, style: Style, out: &mut Vec<u8>) {
        out.extend_from_slice(self.table(style).map(|table| table.lines()).unwrap_or_default().as_bytes());
    }

    fn fields(&self, _: Style, out: &mut Vec<u8>) -> Option<()> {
        let Self { hash, revision, compact_revision } = self;
        let text =
            format!("\"Hash\" : {hash}\n\"Hash revision\" : {revision}\n\"Compact revision\" : {compact_revision}\n");
        out.extend_from_slice(text.as_bytes());
        Some(())
    }

    fn json(&self, _: Style) -> Option<String> {
        let object = Object::new().raw("hash", self.hash).raw("hashRevision", self.revision);
        Some(object.raw("compactRevision", self.compact_revision).finish())
    }

    fn protobuf(&self) -> Option<Result<Vec<u8>, Exit>> {
        None
    }

    fn table(&self, _: Style) -> Option<Table> {
        let header = vec!["hash", "hash revision", "compact revision"];
        let row = vec![self.hash.to_string(), self.revision.to_string(), self.compact_revision.to_string()];
        Some(Table { header, rows: vec![row] })
    }
}
