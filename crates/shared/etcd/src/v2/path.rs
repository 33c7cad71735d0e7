//! Key paths: absolute, without empty segments, `.` and `..` (Go: `path.Clean`).

/// Returns the path in canonical form: `/` or `/a/b`.
pub fn clean(path: &str) -> String {
    let mut parts: Vec<&str> = Vec::new();
    for part in path.split('/') {
        match part {
            "" | "." => {}
            ".." => {
                parts.pop();
            }
            part => parts.push(part),
        }
    }
    format!("/{}", parts.join("/"))
}

/// The segments of a canonical path.
pub(crate) fn parts(path: &str) -> impl Iterator<Item = &str> {
    path.split('/').filter(|part| !part.is_empty())
}

/// Joins a directory's path and a name.
pub(crate) fn join(directory: &str, name: &str) -> String {
    if directory == "/" { format!("/{name}") } else { format!("{directory}/{name}") }
}

/// Splits a path into the directory's path and the name.
pub(crate) fn split(path: &str) -> (&str, &str) {
    match path.rsplit_once('/') {
        Some(("", name)) => ("/", name),
        Some(both) => both,
        None => ("/", path),
    }
}

/// Whether a key is hidden from a request at `from`: the key, or a directory between them, begins with an underscore
/// (etcd: v2store/watcher_hub.go, `isHidden`).
pub(crate) fn is_hidden(from: &str, key: &str) -> bool {
    // The deletion of a directory is also reported to watchers of its content, whose path is the longer one.
    key.get(from.len()..).is_some_and(|rest| clean(rest).contains("/_"))
}
