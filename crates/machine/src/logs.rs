//! The directories `/var/log/pods` and `/var/log/containers` of a node. The container runtime keeps the logs, and the
//! files are written when a command names the directory.

use program::host::Host;
use shell::{Files, Os, path};
use std::rc::Rc;

use crate::hosting::Hosting;

const FOLDER: &str = "/var/log";

/// Mirrors the logs of a node's runtime in the files of its machine.
pub(crate) fn follow(os: &Os, hosting: &Hosting) {
    let (files, hosting) = (os.files(), hosting.clone());
    let refresh = move || {
        let (files, listing) = (files.clone(), hosting.ask(&["cri", "logfiles", ""]));
        Box::pin(async move {
            if let Some(listed) = listing.await {
                lay_out(&files, &listed);
            }
        }) as shell::LocalBoxFuture<'static, ()>
    };
    os.set_mirror(FOLDER, Rc::new(refresh));
}

/// Writes the files. `listed` contains the path, the link to it and the content of each file, each followed by a zero
/// byte.
fn lay_out(files: &Files, listed: &str) {
    for folder in ["pods", "containers"] {
        let folder = format!("{FOLDER}/{folder}");
        let _ = files.remove_all(&folder);
        let _ = files.mkdir_all(&folder);
    }
    let mut parts = listed.split_terminator('\0');
    while let (Some(file), Some(link), Some(content)) = (parts.next(), parts.next(), parts.next()) {
        let _ = files.mkdir_all(path::parent(file)).and_then(|()| files.write(file, content));
        let _ = files.with(|vfs| vfs.chmod(file, 0o640).and_then(|()| vfs.symlink(file, link)));
    }
}
