//! The Web Worker's files: the script that starts it and the wasm modules that run in it.

use std::path::{Path, PathBuf};

use crate::sh;

/// The script that the page starts. It loads the modules beside it by these names.
pub const START: &str = "start-worker.js";
/// The script that it loads for a long session.
pub const CHECKPOINTS: &str = "checkpoints.js";
/// The worker that it starts to download the later files of a module.
const DOWNLOAD: &str = "download.js";

/// The module with the world, for worlds of etcd alone.
pub const ETCD: &str = "kubarium-cluster-etcd";
/// The same with the Kubernetes components, which replaces that module.
pub const KUBERNETES: &str = "kubarium-cluster-kubernetes";
/// The module with the learner's machine. The names of its parts begin with this name.
pub const MACHINE: &str = "kubarium-machine";

/// The script and the wasm file of a module, with wasm-bindgen's names.
pub fn pair(module: &str) -> [String; 2] {
    [format!("{module}.js"), format!("{module}_bg.wasm")]
}

/// The cache with the worker's files for a release.
pub fn divided_folder() -> PathBuf {
    sh::target_dir().join("modules/stages")
}

/// Whether a file in the build output belongs to the worker.
pub fn is_built(file: &Path) -> bool {
    let name = file.file_name().map(|name| name.to_string_lossy()).unwrap_or_default();
    name == START
        || name == CHECKPOINTS
        || name == DOWNLOAD
        || [ETCD, KUBERNETES, MACHINE].iter().any(|module| name.starts_with(module))
}

/// Whether a file in the finished folder belongs to the worker.
pub fn owns(file: &Path) -> bool {
    file.iter().next().is_some_and(|first| first.to_string_lossy().starts_with("worker-"))
}
