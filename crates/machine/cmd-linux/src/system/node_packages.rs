//! The files that the packages for a node bring to a plain machine, besides the programs in `/usr/bin`.

use shell::{Os, Process};

const CONTAINERD_UNIT: &str = "[Unit]
Description=containerd container runtime

[Service]
ExecStart=/usr/bin/containerd
Type=notify
Restart=always
RestartSec=5

[Install]
WantedBy=multi-user.target
";

/// Adds the files of a package that has just been installed.
pub(super) fn add_files(process: &Process, package: &str) {
    match package {
        "kubernetes-cni" => {
            // If the disk is full, `apt` reports it when it saves its state.
            let _ = process.fs().mkdir_all(container_api::PLUGIN_FOLDER);
            for plugin in container_api::NETWORK_PLUGINS {
                let path = format!("{}/{plugin}", container_api::PLUGIN_FOLDER);
                let _ = process.fs().write_executable(&path, &Os::executable_image(plugin));
            }
        }
        "containerd" | "containerd.io" => {
            super::write(process, "/lib/systemd/system/containerd.service", CONTAINERD_UNIT);
            process.notice(format!(
                "Kubarium's package {package} does not start its service on a plain machine; run `systemctl enable --now containerd`."
            ));
        }
        "kubelet" => {
            process.notice("Kubarium's package kubelet brings no unit to a plain machine; write one yourself.")
        }
        _ => {}
    }
}
