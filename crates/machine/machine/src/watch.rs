//! Watches the files of a node that affect its kubelet: the manifest directory, which the kubelet watches
//! (`pkg/kubelet/config/file_linux.go`), and the files that it reads when it starts.

use machine_api::by_hand::{ADDED_NETWORK, OPEN_FILES, RUNTIME_HELPERS, places};
use machine_api::{LOADED_UNITS, MANIFESTS, MachineRequest};
use shell::Files;
use sorted::SortedMap;
use std::rc::Rc;

/// Directories with files that the kubelet or its unit reads.
const FOLDERS: [&str; 8] = [
    "/etc/default",
    "/etc/systemd/system/kubelet.service.d",
    "/lib/systemd/system/kubelet.service.d",
    "/etc/systemd/system/containerd.service.d",
    "/var/lib/kubelet",
    "/var/lib/kubelet/pki",
    NETWORKS,
    container_api::PLUGIN_FOLDER,
];
/// The configuration of pod networks.
const NETWORKS: &str = "/etc/cni/net.d";
const UNITS: [&str; 5] = [
    "/etc/systemd/system/containerd.service",
    "/lib/systemd/system/containerd.service",
    "/etc/systemd/system/kubelet.service",
    "/lib/systemd/system/kubelet.service",
    "/usr/bin/kubelet",
];
/// The configuration of a node's Kubernetes components. The manifests in it are watched separately.
const KUBERNETES: &str = "/etc/kubernetes";
/// Volumes of static pods that contain data instead of settings.
const DATA: [&str; 8] = ["/var/", "/usr/", "/proc", "/sys", "/dev", "/run", "/etc/ssl", "/etc/ca-certificates"];
/// The maximum size of a settings file in bytes, and the maximum number of files.
const LARGEST: u64 = 256 << 10;
const MOST: usize = 500;
/// The state of the kernel.
const KERNEL: [&str; 3] = ["/proc/swaps", ADDED_NETWORK, machine_api::firewall::PATH];

/// Single files that affect the kubelet or containerd.
const SETTINGS: [&str; 8] = [
    "/etc/containerd/config.toml",
    "/etc/hostname",
    "/etc/hosts",
    "/etc/resolv.conf",
    "/proc/sys/net/bridge/bridge-nf-call-iptables",
    "/proc/sys/net/ipv4/ip_forward",
    "/proc/sys/vm/nr_hugepages",
    "/run/flannel/subnet.env",
];
/// The flags and settings that are followed by the path of further settings.
const POINTERS: [&str; 4] = ["EnvironmentFile", "--config", "--config-dir", "resolvConf:"];

type Found = Vec<(String, Rc<Vec<u8>>)>;

/// The files at the last check.
#[derive(Clone, Default)]
pub(crate) struct Watched {
    changes: u64,
    /// The manifests in each folder that the kubelet's files have ever named. A kubelet keeps the folder with which it
    /// has started, whatever its files say by now.
    manifests: SortedMap<String, Found>,
    /// The folders that they name now.
    named: Vec<String>,
    others: Found,
}

fn of_folder(files: &Files, folder: &str) -> Found {
    let listed = files.list(folder).unwrap_or_default().into_iter();
    listed.filter_map(|(name, _)| Some((name.clone(), files.read(&format!("{folder}/{name}")).ok()?))).collect()
}

/// Adds a file, or all files in a directory and its subdirectories.
fn add_all(files: &Files, path: &str, found: &mut Found) {
    let Ok(known) = files.metadata(path) else { return };
    if found.len() >= MOST || path == MANIFESTS || found.iter().any(|(other, _)| other == path) {
        return;
    }
    if files.is_dir(path) {
        let inside = files.list(path).unwrap_or_default();
        inside.iter().for_each(|(name, _)| add_all(files, &format!("{path}/{name}"), found));
    } else if known.size <= LARGEST
        && let Ok(content) = files.read(path)
    {
        found.push((path.to_owned(), content));
    }
}

/// The files and directories that static pods mount from the node, except for data.
fn mounted(files: &Files) -> Vec<String> {
    let manifests = of_folder(files, MANIFESTS);
    let texts = manifests.iter().map(|(_, content)| String::from_utf8_lossy(content));
    let paths = texts.flat_map(|text| {
        let after = |part: &str| {
            let path = part.trim_start().trim_start_matches(['"', '\'']);
            path.split(|c: char| c.is_whitespace() || ['"', '\'', ',', '}'].contains(&c))
                .next()
                .unwrap_or_default()
                .to_owned()
        };
        text.split("path:").skip(1).map(after).collect::<Vec<_>>()
    });
    paths
        .filter(|path| path.len() > 1 && path.starts_with('/') && !DATA.iter().any(|data| path.starts_with(data)))
        .collect()
}

/// The paths of further settings that these files name.
fn pointed_to(found: &Found) -> Vec<String> {
    let mut paths = Vec::new();
    for (_, content) in found {
        let text = String::from_utf8_lossy(content);
        if !POINTERS.iter().any(|pointer| text.contains(pointer)) {
            continue;
        }
        let words: Vec<&str> = text
            .split(|c: char| c.is_whitespace() || matches!(c, '"' | '\'' | '='))
            .filter(|word| !word.is_empty())
            .collect();
        let named = words
            .windows(2)
            .filter(|pair| POINTERS.contains(&pair[0]))
            .map(|pair| pair[1].trim_start_matches('-').trim_end_matches('/'));
        paths.extend(named.filter(|path| path.starts_with('/')).map(str::to_owned));
    }
    paths
}

/// The folders of static pods that these files name, in a setting or a flag of the kubelet.
fn manifest_folders(found: &Found) -> Vec<String> {
    const NAMES: [&str; 2] = ["staticPodPath", "--pod-manifest-path"];
    let mut folders = Vec::new();
    for text in found.iter().filter_map(|(_, content)| str::from_utf8(content).ok()) {
        for rest in NAMES.iter().flat_map(|name| text.split(name).skip(1)) {
            let is_separator = |c: char| c.is_whitespace() || "\"'=:,}".contains(c);
            let value = rest.split(is_separator).find(|word| !word.is_empty());
            folders
                .extend(value.filter(|path| path.starts_with('/')).map(|path| path.trim_end_matches('/').to_owned()));
        }
    }
    folders
}

/// The files that affect the start of a kubelet, with their contents. Files that only the other files name are
/// empty, unless they contain credentials.
pub(crate) fn of_kubelet(files: &Files) -> Found {
    let in_folder = |folder: &&str| {
        let with_path = |(name, content)| (format!("{folder}/{name}"), content);
        of_folder(files, folder).into_iter().map(with_path).collect::<Vec<_>>()
    };
    // Disk usage also affects the kubelet.
    let (size, used) = files.with(|files| files.disk());
    let filled = used * 100 / size.max(1);
    let disk = (filled > 10).then(|| (container_api::DISK_USAGE.to_owned(), Rc::new(filled.to_string().into_bytes())));

    let units = UNITS.iter().filter_map(|path| Some(((*path).to_owned(), files.read(path).ok()?)));
    let mut found: Found = FOLDERS.iter().flat_map(in_folder).chain(units).chain(disk).collect();
    for folder in [KUBERNETES, container_api::SECCOMP_PROFILES, container_api::APPARMOR_PROFILES] {
        add_all(files, folder, &mut found);
    }
    KERNEL.iter().for_each(|path| add_all(files, path, &mut found));
    mounted(files).iter().for_each(|path| add_all(files, path.trim_end_matches('/'), &mut found));
    SETTINGS.iter().for_each(|path| add_all(files, path, &mut found));
    add_all(files, &format!("{LOADED_UNITS}/kubelet.service"), &mut found);
    for (_, opened) in of_folder(files, OPEN_FILES) {
        String::from_utf8_lossy(&opened).lines().for_each(|path| add_all(files, path, &mut found));
        RUNTIME_HELPERS.into_iter().flat_map(places).for_each(|path| add_all(files, &path, &mut found));
    }
    pointed_to(&found).iter().for_each(|path| add_all(files, path, &mut found));
    // A manifest can name a kubeconfig, which names certificates.
    let mut named = [paths_in(&found), paths_in(&of_folder(files, MANIFESTS))].concat();
    let is_new = |found: &Found, path: &str| found.len() < MOST && !found.iter().any(|(known, _)| known == path);
    while let Some(path) = named.pop() {
        if is_new(&found, &path)
            && let Some(content) = credentials(files, &path)
        {
            found.push((path, content));
            named.extend(paths_in(&found[found.len() - 1..]));
        }
    }
    for path in paths_in(&found) {
        if is_new(&found, &path) && files.exists(&path) {
            found.push((path, Rc::default()));
        }
    }
    found
}

/// The absolute paths that these files name.
fn paths_in(found: &[(String, Rc<Vec<u8>>)]) -> Vec<String> {
    let texts =
        found.iter().filter_map(|(_, content)| str::from_utf8(content).ok()).filter(|text| !text.starts_with("-----"));
    let words = texts.flat_map(|text| text.split(|c: char| c.is_ascii_whitespace() || matches!(c, '"' | '\'' | '=')));
    words.filter(|word| word.starts_with('/')).map(str::to_owned).collect()
}

/// The content of a certificate, a key or a kubeconfig.
fn credentials(files: &Files, path: &str) -> Option<Rc<Vec<u8>>> {
    files.metadata(path).ok().filter(|about| (1..=LARGEST).contains(&about.size))?;
    let is_credential = |text: &str| text.starts_with("-----BEGIN ") || text.contains("\nclusters:");
    files.read(path).ok().filter(|content| str::from_utf8(content).is_ok_and(is_credential))
}

fn sent(found: &Found) -> Vec<(String, Vec<u8>)> {
    found.iter().map(|(name, content)| (name.clone(), content.to_vec())).collect()
}

impl Watched {
    /// The changes for this node's kubelet since the last call.
    pub fn changes(&mut self, node: &str, files: &Files) -> Vec<MachineRequest> {
        let changes = files.with(|files| files.changes());
        if std::mem::replace(&mut self.changes, changes) == changes {
            return Vec::new();
        }
        let mut requests = Vec::new();
        // A machine exists before the files of its packages are on it.
        let is_installed = !self.others.is_empty() || files.exists("/etc/machine-id");
        let others = if is_installed { of_kubelet(files) } else { Vec::new() };
        let mut has_other_folders = false;
        if others != self.others {
            for (path, _) in others.iter().filter(|(_, content)| !content.is_empty()) {
                files.with(|vfs| vfs.mark_used(path));
            }
            requests.push(MachineRequest::Disk { node: node.to_owned(), files: sent(&others) });

            let named = manifest_folders(&others);
            has_other_folders = !self.named.is_empty() && named != self.named;
            (self.others, self.named) = (others, named);
        }

        for folder in self.named.iter().map(String::as_str).chain([MANIFESTS]) {
            if !self.manifests.contains_key(folder) {
                self.manifests.insert(folder.to_owned(), Found::new());
            }
        }
        for (folder, known) in self.manifests.iter_mut() {
            let manifests = of_folder(files, folder);
            if manifests != *known || has_other_folders {
                for (name, _) in &manifests {
                    files.with(|vfs| vfs.mark_used(&format!("{folder}/{name}")));
                }
                let (node, folder) = (node.to_owned(), folder.clone());
                requests.push(MachineRequest::Manifests { node, folder, files: sent(&manifests) });
                *known = manifests;
            }
        }
        requests
    }
}
