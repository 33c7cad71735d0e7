//! etcd's image. Its programs are those of the nodes, which the container runtime installs.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::Behaviour;
use shell::Os;

pub(super) const BEHAVIOUR: Behaviour = Behaviour {
    files: |image, files| {
        // A new file system has enough space for a few files.
        let _ = files.mkdir_all("/usr/local/bin").and_then(|()| files.mkdir_all("/var/lib/etcd"));
        for name in container_api::find(image).programs() {
            let _ = files.write_executable(&format!("/usr/local/bin/{name}"), &Os::executable_image(name));
        }
    },
    ..PLAIN
};
