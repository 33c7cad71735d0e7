//! The runtime's errors for volumes that it cannot mount in a container (`libcontainer/rootfs_linux.go` in runc).

use super::actor::Kubelet;
use super::host::Tokens;
use container_api::{Mount, Volume};
use json::Value;
use kube_api::Object;

/// The path of a volume on the node.
fn source(pod: &Object, container: &str, (at, mount): (usize, &Value)) -> Option<String> {
    let name = mount["name"].as_str()?;
    let volume = pod.list("/spec/volumes").iter().find(|volume| volume["name"] == name)?;
    let folder = format!("/var/lib/kubelet/pods/{}", pod.uid());
    if mount["subPath"].is_string() || mount["subPathExpr"].is_string() {
        return Some(format!("{folder}/volume-subpaths/{name}/{container}/{at}"));
    }
    let plugins = [("configMap", "configmap"), ("downwardAPI", "downward-api"), ("emptyDir", "empty-dir")];
    let plugins = plugins.into_iter().chain([("projected", "projected"), ("secret", "secret")]);
    let plugin = plugins.into_iter().find(|(field, _)| volume[*field].is_object());
    match (volume["hostPath"]["path"].as_str(), plugin) {
        (Some(path), _) => Some(path.to_owned()),
        (None, Some((_, plugin))) => Some(format!("{folder}/volumes/kubernetes.io~{plugin}/{name}")),
        (None, None) => None,
    }
}

/// Whether a mount is a directory; `None` if that is unknown.
fn is_directory(mount: &Mount) -> Option<bool> {
    match &mount.volume {
        // If a key does not exist, the kubelet creates a directory.
        Volume::Files(files) => Some(!files.iter().any(|file| file.path == mount.sub_path)),
        Volume::Named(_) | Volume::Memory(..) if mount.sub_path.is_empty() => Some(true),
        _ => None,
    }
}

impl Kubelet {
    /// The error for a directory that is mounted on a file of the image, or a file on a directory.
    pub(super) fn mount_error(&self, uid: &str, name: &str, spec: &Value) -> Option<String> {
        let image = container_api::find(spec["image"].as_str()?);
        let (worker, made) = (self.workers.get(uid)?, self.runtime.sandbox(uid)?.last(name)?);
        let listed = spec["volumeMounts"].as_array()?.iter().enumerate();
        let mut known = listed
            .filter_map(|(at, mount)| Some((at, mount, image.is_directory(mount["mountPath"].as_str()?)?)))
            .peekable();
        known.peek()?;
        let all = self.container_of(uid, &made.id, &Tokens::default())?.spec.mounts;
        known.find_map(|(at, listed, expected)| {
            let path = listed["mountPath"].as_str()?;
            let mount = all.iter().rfind(|mount| mount.path == path)?;
            if is_directory(mount)? == expected {
                return None;
            }
            let source = source(&worker.pod, name, (at, listed))?;
            let access = if mount.read_only { "MS_RDONLY|" } else { "" };
            let flags = format!("dstFd=/proc/thread-self/fd/11, flags={access}MS_BIND|MS_REC");
            let why = format!("mount src={source}, dst={path}, {flags}: not a directory");
            Some(format!("{}: error mounting \"{source}\" to rootfs at \"{path}\": {why}", super::sync::START_ERROR))
        })
    }
}
