//! The paths and sizes of the files on the learner's machine.

pub mod dropped;
pub mod excerpt;
pub mod suggestion;

/// The learner's home directory.
pub const HOME: &str = "/root";

/// The absolute path for a name as the shell would read it in the home directory; `None` if it is not that of a file.
pub fn path_of(name: &str) -> Option<String> {
    let name = name.trim();
    let whole =
        if name.starts_with('/') { name.to_owned() } else { format!("{HOME}/{}", name.trim_start_matches("~/")) };
    let mut parts = Vec::new();
    for part in whole.split('/').filter(|part| !matches!(*part, "" | ".")) {
        if part == ".." {
            parts.pop();
        } else {
            parts.push(part);
        }
    }
    (!matches!(whole.rsplit('/').next(), Some("" | "." | ".."))).then(|| format!("/{}", parts.join("/")))
}

/// The absolute form of a [path in a parcel](protocol::files::ParcelFile::path).
pub fn absolute(path: &str) -> String {
    if path.starts_with('/') { path.to_owned() } else { format!("{HOME}/{path}") }
}

/// Splits an absolute path into its folder and its name.
pub fn split(path: &str) -> (&str, &str) {
    match path.rsplit_once('/') {
        Some(("", name)) => ("/", name),
        Some(parts) => parts,
        None => ("/", path),
    }
}

/// A number of bytes, in the units of the limits.
pub fn size(bytes: u64) -> String {
    match bytes {
        1 => "1 byte".to_owned(),
        ..1_024 => format!("{bytes} bytes"),
        1_024..1_048_576 => format!("{} KiB", (bytes + 512) >> 10),
        _ => {
            let tenths = (bytes * 10 + (1 << 19)) >> 20;
            format!("{}.{} MiB", tenths / 10, tenths % 10)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::path_of;

    #[test]
    fn a_new_file_is_in_the_home_directory_unless_its_path_says_otherwise() {
        for (name, expected) in [
            (" pod.yaml ", Some("/root/pod.yaml")),
            ("~/a//./b", Some("/root/a/b")),
            ("../../tmp/a", Some("/tmp/a")),
            ("/etc/hosts", Some("/etc/hosts")),
            ("", None),
            ("a/", None),
            ("..", None),
        ] {
            assert_eq!(path_of(name).as_deref(), expected, "{name}");
        }
    }
}
