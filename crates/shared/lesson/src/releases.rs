//! Placeholders for the releases that the site teaches. They work in every file, and are filled before it is parsed.

use protocol::EtcdRelease;
use protocol::release::{ETCD_VERSION, KUBERNETES_MINOR, KUBERNETES_NEXT, KUBERNETES_VERSION};

/// Replaces each placeholder for a release with its number.
pub fn fill(mut text: String) -> String {
    for (placeholder, number) in [
        ("{{kubernetes-minor}}", KUBERNETES_MINOR),
        ("{{kubernetes-version}}", KUBERNETES_VERSION),
        ("{{kubernetes-next}}", KUBERNETES_NEXT),
        ("{{etcd-minor}}", EtcdRelease::CURRENT.name()),
        ("{{etcd-version}}", ETCD_VERSION),
    ] {
        text = text.replace(placeholder, number);
    }
    text
}
