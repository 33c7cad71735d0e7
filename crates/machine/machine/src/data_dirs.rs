//! The data directories of running etcd members. A member keeps its data in memory, and the world writes the files when a
//! command may look at them.

use machine_api::node::Request;
use program::host::Host;
use shell::{Os, path};
use std::rc::Rc;

use crate::hosting::Hosting;

/// The words of commands that also use what is below the directories that they name.
const RECURSIVE: [&str; 10] = ["cp", "du", "find", "mv", "rsync", "scp", "tar", "tree", "-R", "-lR"];

const NOT_PREALLOCATED: &str = "Kubarium's etcd has one log file that grows with its entries, while a real one reserves \
    two files of 64 MB in member/wal from the start; judge the size of the database by member/snap/db.";

/// Converts a path in the world to that on a machine, if it is there.
type LocalPath = Box<dyn Fn(&str) -> Option<String>>;

/// Mirrors the data of a machine's members in its files.
pub(crate) fn follow(os: &Os, hosting: &Hosting, notices: shell::Notices) {
    let machine = hosting.clone();
    follow_with(os, hosting, notices, Box::new(move |dir| machine.local_path(dir).map(str::to_owned)));
}

/// Mirrors the data of the members whose directories a machine or a container sees.
pub(crate) fn follow_with(os: &Os, hosting: &Hosting, notices: shell::Notices, local_path: LocalPath) {
    let hosting = hosting.clone();
    os.add_mirror(Rc::new(move |cwd, words| {
        let mut used = hosting.data_dirs();
        used.retain(|dir| local_path(dir).is_some_and(|dir| may_use(&dir, cwd, words)));
        if used.is_empty() {
            return None;
        }
        if words.contains(&"du") || words.iter().any(|word| word.contains("member/wal")) {
            notices.give(0, NOT_PREALLOCATED.to_owned());
        }
        let hosting = hosting.clone();
        Some(Box::pin(async move {
            for dir in used {
                hosting.ask(Request::DataDir(dir)).await;
            }
        }))
    }));
}

/// Whether commands with these words may use the files in a directory.
fn may_use(dir: &str, cwd: &str, words: &[&str]) -> bool {
    let is_in = |inner: &str, outer: &str| {
        inner.strip_prefix(outer.trim_end_matches('/')).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    };
    let descends = words.iter().any(|word| RECURSIVE.contains(word));
    let operands = words.iter().filter_map(|word| word.rsplit('=').next());
    // Most words are no paths, and need not be resolved.
    let paths = operands.filter(|word| descends || word.contains(path::file_name(dir)));
    is_in(cwd, dir)
        || descends && is_in(dir, cwd)
        || paths.map(|word| path::resolve(cwd, word)).any(|path| is_in(&path, dir) || descends && is_in(dir, &path))
}
