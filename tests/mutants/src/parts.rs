//! The parts of the project in which mutants are made.

/// Each part with its folder.
pub const PARTS: [(&str, &str); 8] = [
    ("raft", "lib/raft/src/"),
    ("etcd", "crates/etcd/src/"),
    ("apiserver", "crates/kube-apiserver/src/"),
    ("controllers", "crates/kube-controllers/src/"),
    ("scheduler", "crates/kube-scheduler/src/"),
    ("shell", "crates/shell/src/"),
    ("kubectl", "crates/cmd-kubectl/src/"),
    ("client", "crates/kube-client/src/"),
];

/// The part that a source file belongs to, by its path from the project's root.
pub fn of(file: &str) -> Option<&'static str> {
    PARTS.iter().find(|(_, folder)| file.starts_with(folder) && file.ends_with(".rs")).map(|(part, _)| *part)
}

/// The root file of the crate that contains a source file.
pub(crate) fn crate_root(file: &str) -> Option<String> {
    file.split_once("/src/").map(|(folder, _)| format!("{folder}/src/lib.rs"))
}
