//! Absolute paths without `.`, `..` and double slashes.

/// Resolves `name` relative to the directory `cwd`, and removes `.` and `..`.
pub fn resolve(cwd: &str, name: &str) -> String {
    let whole = if name.starts_with('/') { name.to_owned() } else { join(cwd, name) };
    // Most paths need no change, and this test is much faster than taking a deep one apart.
    if whole.starts_with('/') && !whole.ends_with('/') && !whole.contains("//") && !whole.contains("/.") {
        return whole;
    }
    let mut parts: Vec<&str> = Vec::new();
    for part in whole.split('/') {
        match part {
            "" | "." => {}
            ".." => {
                parts.pop();
            }
            part => parts.push(part),
        }
    }
    let mut out = String::with_capacity(cwd.len() + name.len() + 2);
    for part in parts {
        out.push('/');
        out.push_str(part);
    }
    if out.is_empty() {
        out.push('/');
    }
    out
}

/// The parent directory.
pub fn parent(path: &str) -> &str {
    match path.rfind('/') {
        None | Some(0) => "/",
        Some(at) => &path[..at],
    }
}

/// The last component.
pub fn file_name(path: &str) -> &str {
    path.rsplit('/').find(|part| !part.is_empty()).unwrap_or("/")
}

/// Joins a directory and a name with a single slash.
pub fn join(dir: &str, name: &str) -> String {
    if dir.ends_with('/') { format!("{dir}{name}") } else { format!("{dir}/{name}") }
}
