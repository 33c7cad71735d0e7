//! The files of volumes and their ownership.

use container_api::Spec;
use shell::{Files, Kind, Os, Pool, Vfs, path};
use sorted::SortedMap;
use std::rc::Rc;

/// The size of a volume, in bytes.
const SIZE: u64 = 64 << 20;
/// Linux only accepts paths that are shorter, in bytes.
const PATH_MAX: usize = 4_096;
/// The permissions of a volume's group for files and directories (`pkg/volume/volume_linux.go`).
const READ: u32 = 0o440;
const READ_WRITE: u32 = 0o660;
const DIRECTORY: u32 = 0o2110;

/// An empty directory that every user can write to.
pub(super) fn empty() -> Files {
    of_size(SIZE)
}

fn of_size(size: u64) -> Files {
    let files = Files::of(Vfs::empty(size));
    let _ = files.with(|vfs| vfs.chmod("/", 0o777));
    files
}

/// The files of a ConfigMap, a Secret or a similar volume in the kubelet's layout (`pkg/volume/util/atomic_writer.go`):
/// each name is a link through `..data` to the current version.
pub(super) fn of_files(all: &[container_api::File], group: Option<u32>) -> Files {
    const VERSION: &str = "..2026_01_01_00_00_00.1000000000";
    let files = empty();
    for container_api::File { path, content, mode } in all {
        let real = format!("/{VERSION}/{path}");
        let _ = files.mkdir_all(path::parent(&real)).and_then(|()| files.write(&real, content.clone()));
        let _ = files.with(|vfs| vfs.chmod(&real, *mode));
        let first = path.split('/').next().unwrap_or(path);
        // If a directory contains several files, its link already exists.
        let _ = files.with(|vfs| vfs.symlink(&format!("..data/{first}"), &format!("/{first}")));
    }
    if !all.is_empty() {
        let _ = files.with(|vfs| vfs.symlink(VERSION, "/..data"));
    }
    give(&files, "/", group, READ);
    files
}

/// A node's disk. If nobody has used the machine yet, this first creates its initial files.
pub(super) fn of_node(files: Files, disk: &[(String, String)]) -> Files {
    if !files.exists("/etc/machine-id") {
        for (path, content) in disk.iter().filter(|(path, _)| !files.exists(path)) {
            let _ = files.mkdir_all(path::parent(path)).and_then(|()| files.write(path, content.as_str()));
        }
    }
    files
}

/// A node's disk, on which the `local` volume at a path now has the pod's group.
pub(super) fn local(files: Files, at: &str, spec: &Spec) -> Files {
    let files = of_node(files, &spec.disk);
    give(&files, at, spec.fs_group, READ_WRITE);
    files
}

/// Keeps the mirrored files of a node, such as its logs, up to date for a container that mounts them.
pub(super) fn follow_node(os: &Os, spec: &Spec, machine: impl FnOnce(&str) -> Option<Os>) {
    let ends = |mount: &container_api::Mount| {
        Some((mount.path.clone(), path::resolve(mount.volume.on_node()?, &mount.sub_path)))
    };
    let mounts: Vec<(String, String)> = spec.mounts.iter().filter_map(ends).collect();
    let Some(node) = mounts.first().and_then(|_| machine(&spec.node)) else { return };
    os.add_mirror(Rc::new(move |cwd, words| {
        let on_node = |word: &&str| {
            let inside = path::resolve(cwd, word);
            mounts
                .iter()
                .find_map(|(at, root)| Some(path::resolve(root, inside.strip_prefix(at)?.trim_start_matches('/'))))
        };
        let paths: Vec<String> = words.iter().filter_map(on_node).collect();
        node.catch_up("/", &paths.iter().map(String::as_str).collect::<Vec<_>>())
    }));
}

/// The volume with this name, which is created if it does not exist. Only a volume in memory has a size.
pub(super) fn named(
    all: &mut SortedMap<String, Files>,
    name: &str,
    size: Option<u64>,
    group: Option<u32>,
    pool: &Pool,
) -> Files {
    let create = || {
        let files = of_size(size.map_or(SIZE, |size| size.min(SIZE)));
        files.with(|files| {
            match size {
                Some(size) if size > SIZE => files.set_disk(size, 0),
                Some(_) => {}
                None => crate::system::put_on_node_disk(files),
            }
            files.join(pool);
        });
        files
    };
    // The group is set before a pod starts, so files that its containers write keep their permissions.
    let is_new_to_pod = !all.contains_key(name) || name.starts_with("persistent/");
    let volume = all.entry(name.to_owned()).or_insert_with(create).clone();
    give(&volume, "/", group.filter(|_| is_new_to_pod), READ_WRITE);
    volume
}

/// Creates a directory in a volume with the permissions of the volume's root, unless the path exists
/// (`pkg/volume/util/subpath`, `SafeMakeDir`).
pub(super) fn make_directory(volume: &Files, at: &str) {
    let Ok(root) = volume.metadata("/") else { return };
    if at.len() >= PATH_MAX {
        return;
    }
    let parents = std::iter::successors(Some(at), |&at| Some(path::parent(at)));
    let missing: Vec<&str> = parents.take_while(|at| volume.metadata(at).is_err()).collect();
    for at in missing.into_iter().rev() {
        let _ = volume.with(|vfs| vfs.mkdir(at));
        let _ = volume.with(|vfs| vfs.chmod(at, root.mode));
    }
}

/// The paths on a node's disk that do not have the expected type, each with the error. Paths that may be missing are
/// created.
pub(super) fn check_types(files: &Files, paths: Vec<(String, String)>) -> Vec<(String, String)> {
    let error = |(path, kind): (String, String)| type_error(files, &path, &kind).map(|why| (path, why));
    paths.into_iter().filter_map(error).collect()
}

/// Why a path on a node's disk does not have the type of its `hostPath` volume, if it does not
/// (`pkg/volume/hostpath/host_path.go`, `checkTypeInternal`).
fn type_error(files: &Files, path: &str, kind: &str) -> Option<String> {
    let found = files.metadata(path).ok().map(|meta| meta.kind);
    let (fits, expected) = match kind {
        "DirectoryOrCreate" if found.is_none() => {
            return files.mkdir_all(path).err().map(|why| format!("mkdir {path}: {}", why.to_string().to_lowercase()));
        }
        // The directory of the file has to exist.
        "FileOrCreate" if found.is_none() => {
            return files.write(path, "").err().map(|why| format!("open {path}: {}", why.to_string().to_lowercase()));
        }
        "Directory" | "DirectoryOrCreate" => (found == Some(Kind::Dir), "directory"),
        "File" | "FileOrCreate" => (found == Some(Kind::File), "file"),
        "Socket" => (found == Some(Kind::Socket), "socket file"),
        "CharDevice" => (found == Some(Kind::Device), "character device"),
        "BlockDevice" => (path.starts_with("/dev/") && found == Some(Kind::File), "block device"),
        _ => return None,
    };
    (!fits).then(|| format!("hostPath type check failed: {path} is not a {expected}"))
}

/// Sets the pod's `fsGroup` as the group of a volume, if there is one.
fn give(files: &Files, at: &str, group: Option<u32>, mask: u32) {
    let (Some(gid), Ok(meta)) = (group, files.with(|vfs| vfs.link_metadata(at))) else { return };
    let more = if meta.kind == Kind::Dir { DIRECTORY | mask } else { mask };
    let _ = files.with(|vfs| vfs.chown(at, None, Some(gid)));
    if meta.kind == Kind::Link {
        return;
    }
    let _ = files.with(|vfs| vfs.chmod(at, meta.mode | more));
    if meta.kind == Kind::Dir {
        for (name, _) in files.list(at).unwrap_or_default() {
            give(files, &path::join(at, &name), group, mask);
        }
    }
}
