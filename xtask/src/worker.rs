//! The Web Worker's files: the script that starts it and the wasm modules that run in it.

use std::path::Path;

/// The script that the page starts. It loads the modules beside it by these names.
pub const START: &str = "start-worker.js";

/// The module with the cluster.
pub const CLUSTER: &str = "kubarium-worker";
/// The same with the Kubernetes components, which replaces that module.
pub const KUBERNETES: &str = "kubarium-worker-kubernetes";
/// The module with the learner's machine. The names of its parts begin with this name.
pub const CONSOLE: &str = "kubarium-console";

/// The script and the wasm file of a module, with wasm-bindgen's names.
pub fn pair(module: &str) -> [String; 2] {
    [format!("{module}.js"), format!("{module}_bg.wasm")]
}

/// The file with the code of a cluster's module that a new world does not call (`rest/`).
pub fn rest(module: &str) -> String {
    format!("{module}_rest.wasm")
}

/// Whether a file in the build output belongs to the worker.
pub fn is_built(file: &Path) -> bool {
    let name = file.file_name().map(|name| name.to_string_lossy()).unwrap_or_default();
    name == START || [CLUSTER, CONSOLE].iter().any(|module| name.starts_with(module))
}

/// Whether a file in the finished folder belongs to the worker.
pub fn owns(file: &Path) -> bool {
    file.iter().next().is_some_and(|first| first.to_string_lossy().starts_with("worker-"))
}

/// Whether a file belongs to the console, including its parts.
pub fn is_console(file: &Path) -> bool {
    file.file_name().is_some_and(|name| name.to_string_lossy().starts_with(CONSOLE))
}

/// Whether it is a part of the console, which loads when one of its programs is called.
pub fn is_part(file: &Path) -> bool {
    let [_, module] = pair(CONSOLE);
    is_console(file) && file.extension().is_some_and(|end| end == "wasm") && !file.ends_with(module)
}
