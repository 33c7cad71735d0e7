//! The directories `/var/log/pods` and `/var/log/containers` of a node. The container runtime keeps the logs, and the
//! files are written when a command names the directory.

use machine_api::node::LogFile;
use shell::{Files, Os, path};
use std::rc::Rc;

use crate::hosting::Hosting;

const FOLDER: &str = "/var/log";

/// Mirrors the logs of a node's runtime in the files of its machine.
pub(crate) fn follow(os: &Os, hosting: &Hosting) {
    let (files, services) = (os.files(), hosting.services());
    let refresh = move || {
        let (files, services) = (files.clone(), services.clone());
        Box::pin(async move {
            if let Some(logs) = services.log_files().await {
                lay_out(&files, &logs);
            }
        }) as shell::LocalBoxFuture<'static, ()>
    };
    os.set_mirror(FOLDER, Rc::new(refresh));
}

/// Writes the files and the links to them.
fn lay_out(files: &Files, logs: &[LogFile]) {
    for folder in ["pods", "containers"] {
        let folder = format!("{FOLDER}/{folder}");
        let _ = files.remove_all(&folder);
        let _ = files.mkdir_all(&folder);
    }
    for LogFile { path: file, link, content } in logs {
        let _ = files.mkdir_all(path::parent(file)).and_then(|()| files.write(file, content.as_str()));
        let _ = files.with(|vfs| vfs.chmod(file, 0o640).and_then(|()| vfs.symlink(file, link)));
    }
}
