//! The images on this machine.

use super::config::Config;
use crate::podman::Published;
use fnv1a::Fnv64;
use shell::{Files, FsError, Kind, Os, path};

/// The size of every base image in bytes.
const SIZE: u64 = 62_706_233;
/// Files that the runtime creates in a container, and that are not part of an image.
const FOREIGN: [&str; 6] = ["/dev", "/proc", "/sys", "/etc/hostname", "/etc/hosts", "/etc/resolv.conf"];

/// A layer, or a step without one.
#[derive(Clone)]
pub(super) struct Layer {
    pub(super) id: String,
    pub(super) size: u64,
    /// The step as shown by `podman history`.
    pub(super) by: String,
    pub(super) created: i64,
}

#[derive(Clone)]
pub(super) struct Image {
    pub(super) id: String,
    /// Full names with registry and tag. Intermediate images have none.
    pub(super) names: Vec<String>,
    /// The image in a registry on which it is based, which determines the behavior of its programs.
    pub(super) base: String,
    pub(super) config: Config,
    pub(super) layers: Vec<Layer>,
    pub(super) created: i64,
    /// A machine with the image's files, which is copied for new containers.
    pub(super) os: Os,
}

impl Image {
    /// An image from a public registry, by its full name.
    pub(super) fn pulled(name: &str, os: Os, now: i64) -> Self {
        let known = container_api::find(name);
        let owned = |words: &[&str]| words.iter().map(|word| (*word).to_owned()).collect::<Vec<_>>();
        let entry = if known.entry.is_empty() { Vec::new() } else { owned(&[known.entry]) };
        let command = container_api::Command { image: name, command: &[], args: &[], env: &[] };
        let env = vec![("PATH".to_owned(), super::super::files::PATH.to_owned())];
        let cwd = Some(images::behaviour(name).directory).filter(|path| *path != "/").unwrap_or_default().to_owned();
        let config =
            Config { entry, command: owned(known.args), env, cwd, ports: command.ports(), ..Config::default() };
        let id = digest(&[name.as_bytes()]);
        // The image was published some time ago.
        let created = now - 7 * 86_400;
        let by = "/bin/sh -c #(nop) ADD file in /".to_owned();
        let layers = vec![Layer { id: digest(&[id.as_bytes()]), size: SIZE, by, created }];
        Self { id, names: vec![name.to_owned()], base: name.to_owned(), config, layers, created, os }
    }

    /// A described image, by its full name.
    pub(super) fn described(
        name: &str,
        Published { os, base, entry, args, env, cwd, ports }: Published,
        now: i64,
    ) -> Self {
        let plain = Self::pulled(name, os, now);
        let env = [plain.config.env, env].concat();
        Self { base, config: Config { entry, command: args, env, cwd, ports, ..Config::default() }, ..plain }
    }

    pub(super) fn size(&self) -> u64 {
        self.layers.iter().map(|layer| layer.size).sum()
    }

    /// The first name, or the ID.
    pub(super) fn title(&self) -> &str {
        self.names.first().unwrap_or(&self.id)
    }
}

/// A deterministic digest with 64 digits.
pub(super) fn digest(parts: &[&[u8]]) -> String {
    let half = |seed: u64| {
        let mut sum = parts.iter().fold(Fnv64(seed), |sum, part| sum.bytes(part).bytes(&[0xff])).0;
        // Spreads a difference at the end over all digits.
        sum = (sum ^ (sum >> 31)).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        format!("{:016x}", sum ^ (sum >> 29))
    };
    [Fnv64::EMPTY.0, 0x6c62_272e_07bb_0142, 0x62b8_2175_6295_c58d, 0x1f83_d9ab_fb41_bd6b].map(half).concat()
}

/// The full name of a local image. Names without a registry are prefixed with `localhost/`.
pub(super) fn own_name(name: &str) -> String {
    let first = name.split_once('/').map(|(first, _)| first);
    let has_registry = first.is_some_and(|first| first == "localhost" || first.contains(['.', ':']));
    let name = if has_registry { name.to_owned() } else { format!("localhost/{name}") };
    if container_api::short(&name).len() < path::file_name(&name).len() { name } else { format!("{name}:latest") }
}

/// Copies a file or a directory with its contents.
///
/// # Errors
/// If a file cannot be read or written.
pub(super) fn copy(from: (&Files, &str), to: (&Files, &str)) -> Result<(), FsError> {
    let about = from.0.metadata(from.1)?;
    if about.kind == Kind::Dir {
        to.0.mkdir_all(to.1)?;
        for (name, _) in from.0.list(from.1)? {
            copy((from.0, &path::join(from.1, &name)), (to.0, &path::join(to.1, &name)))?;
        }
        return Ok(());
    }
    to.0.mkdir_all(path::parent(to.1))?;
    to.0.write(to.1, from.0.read(from.1)?.to_vec())?;
    to.0.with(|files| files.chmod(to.1, about.mode))
}

/// Lists all files below a directory, and the directories with a trailing slash, except for [`FOREIGN`].
pub(super) fn walk(files: &Files, at: &str, found: &mut Vec<String>) {
    for (name, about) in files.list(at).unwrap_or_default() {
        let path = path::join(at, &name);
        if FOREIGN.contains(&path.as_str()) {
            continue;
        }
        // Links are not followed.
        let is_link = files.with(|files| files.link_metadata(&path)).is_ok_and(|about| about.kind == Kind::Link);
        match about.kind {
            Kind::Dir if !is_link => {
                found.push(format!("{path}/"));
                walk(files, &path, found);
            }
            _ => found.push(path),
        }
    }
}

/// The differences between two file systems: the paths, each with `true` if it is new or changed and `false` if it was
/// deleted.
pub(super) fn changes(old: &Files, new: &Files) -> Vec<(String, bool)> {
    let (mut before, mut after) = (Vec::new(), Vec::new());
    walk(old, "/", &mut before);
    walk(new, "/", &mut after);
    before.sort();
    after.sort();
    let is_same =
        |path: &String| before.binary_search(path).is_ok() && (path.ends_with('/') || old.read(path) == new.read(path));
    let changed = after.iter().filter(|path| !is_same(path)).map(|path| (path.clone(), true));
    let gone = before.iter().filter(|path| after.binary_search(path).is_err()).map(|path| (path.clone(), false));
    changed.chain(gone).collect()
}

/// `148 MB`, `6.14 kB`: three significant digits (`docker/go-units`, `HumanSizeWithPrecision`).
pub(super) fn size(bytes: u64) -> String {
    let (mut size, mut unit) = (bytes as f64, 0);
    while size >= 1000.0 && unit < 3 {
        (size, unit) = (size / 1000.0, unit + 1);
    }
    let digits = if size >= 100.0 || unit == 0 {
        0
    } else if size >= 10.0 {
        1
    } else {
        2
    };
    let number = format!("{size:.digits$}");
    let number = if number.contains('.') { number.trim_end_matches('0').trim_end_matches('.') } else { &number };
    format!("{number} {}", ["B", "kB", "MB", "GB"][unit])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_without_a_registry_belong_to_localhost() {
        for (name, expected) in [
            ("shop", "localhost/shop:latest"),
            ("shop:1.0", "localhost/shop:1.0"),
            ("jane/shop:1.0", "localhost/jane/shop:1.0"),
            ("docker.io/jane/shop", "docker.io/jane/shop:latest"),
            ("10.0.0.1:5000/shop", "10.0.0.1:5000/shop:latest"),
        ] {
            assert_eq!(own_name(name), expected);
        }
    }

    #[test]
    fn sizes_have_podmans_format() {
        assert_eq!([900, 6_144, 62_706_233, 148_000_000].map(size), ["900 B", "6.14 kB", "62.7 MB", "148 MB"]);
    }

    #[test]
    fn changes_list_added_and_removed_files() {
        let (old, new) = (Files::of(shell::Vfs::empty(1 << 20)), Files::of(shell::Vfs::empty(1 << 20)));
        for (files, paths) in [(&old, ["/a", "/same"]), (&new, ["/srv/b", "/same"])] {
            for path in paths {
                files.mkdir_all(path::parent(path)).and_then(|()| files.write(path, path)).expect("room");
            }
        }
        let expected =
            [("/srv/", true), ("/srv/b", true), ("/a", false)].map(|(path, is_new)| (path.to_owned(), is_new));
        assert_eq!(changes(&old, &new), expected);
    }
}
