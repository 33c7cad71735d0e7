//! The published files of projects: archives of programs, packages, and Helm's installation script. This also includes
//! repositories that can be cloned.

use net::HttpResponse;
use tar::{EXECUTABLE, Entry, PLAIN};

use crate::{manifests, page, tools};
use program::web::REPOSITORIES;
use program::{Feature, Release, installed};

/// An archive of programs.
struct Archive {
    /// The host and path. `VERSION` is a placeholder for the release, without its `v`.
    address: &'static str,
    /// The folder of the programs in the archive; empty for the top level.
    folder: &'static str,
    programs: &'static str,
}

static ARCHIVES: [Archive; 5] = [
    Archive {
        address: "github.com/containerd/containerd/releases/download/vVERSION/containerd-VERSION-linux-amd64.tar.gz",
        folder: "bin/",
        programs: "containerd containerd-shim-runc-v2 containerd-stress ctr",
    },
    Archive {
        address: "github.com/etcd-io/etcd/releases/download/vVERSION/etcd-vVERSION-linux-amd64.tar.gz",
        folder: "etcd-vVERSION-linux-amd64/",
        programs: "etcd etcdctl etcdutl",
    },
    Archive {
        address: "github.com/containernetworking/plugins/releases/download/vVERSION/cni-plugins-linux-amd64-vVERSION.tgz",
        folder: "",
        programs: "bandwidth bridge dhcp firewall host-device host-local ipvlan loopback macvlan portmap ptp tuning vlan vrf",
    },
    Archive {
        address: "github.com/kubernetes-sigs/cri-tools/releases/download/vVERSION/crictl-vVERSION-linux-amd64.tar.gz",
        folder: "",
        programs: "crictl",
    },
    Archive { address: "get.helm.sh/helm-vVERSION-linux-amd64.tar.gz", folder: "linux-amd64/", programs: "helm" },
];

/// Extracts the release from an address, at the position of `VERSION` in the pattern.
fn version<'a>(pattern: &str, address: &'a str) -> Option<&'a str> {
    let (before, after) = pattern.split_once("VERSION")?;
    let next = after.split("VERSION").next()?;
    let (version, _) = address.strip_prefix(before)?.split_once(next)?;
    let is_version = version.starts_with(|c: char| c.is_ascii_digit())
        && version.bytes().all(|byte| byte.is_ascii_alphanumeric() || b".-+".contains(&byte));
    (is_version && pattern.replace("VERSION", version) == address).then_some(version)
}

/// The file of a release for an address, which consists of host and path.
pub(super) fn find(address: &str) -> Option<HttpResponse> {
    let earlier_places = ["storage.googleapis.com/etcd/", "github.com/coreos/etcd/releases/download/"];
    let moved = earlier_places.iter().find_map(|place| address.strip_prefix(place));
    let moved = moved.map(|rest| format!("github.com/etcd-io/etcd/releases/download/{rest}"));
    let address = moved.as_deref().unwrap_or(address);
    let found = ARCHIVES.iter().find_map(|known| Some((known, version(known.address, address)?)));
    let content = match found {
        Some((archive, version)) => archive.pack(version),
        None => runc(address)
            .or_else(|| package(address))
            .or_else(|| repository(address))
            .or_else(|| tools::find(address))?,
    };
    Some(page(200, "application/octet-stream", content))
}

impl Archive {
    fn pack(&self, version: &str) -> Vec<u8> {
        let folder = self.folder.replace("VERSION", version);
        let top = Entry::new(&folder, EXECUTABLE, Vec::new());
        let program = |name| Entry::new(format!("{folder}{name}"), EXECUTABLE, installed::program(name, version));
        let is_included = |name: &&str| *name != "etcdutl" || Release::new(version).has(Feature::Etcdutl);
        let programs = self.programs.split(' ').filter(is_included).map(program);
        let entries: Vec<_> = Some(top).filter(|_| !folder.is_empty()).into_iter().chain(programs).collect();
        shell::archive(&entries)
    }
}

fn runc(address: &str) -> Option<Vec<u8>> {
    let version = version("github.com/opencontainers/runc/releases/download/vVERSION/runc.amd64", address)?;
    Some(installed::program("runc", version))
}

/// The package of `cri-dockerd`.
fn package(address: &str) -> Option<Vec<u8>> {
    let (_, file) = address.strip_prefix("github.com/Mirantis/cri-dockerd/releases/download/v")?.split_once('/')?;
    let version = file.strip_prefix("cri-dockerd_")?.strip_suffix("_amd64.deb")?;
    Some(tools::package("cri-dockerd", version))
}

/// The latest state of a repository: `github.com/OWNER/NAME/archive/HEAD.tar.gz`.
fn repository(address: &str) -> Option<Vec<u8>> {
    let name = address.strip_suffix("/archive/HEAD.tar.gz")?;
    let at = REPOSITORIES.iter().position(|known| *known == name)?;
    let folder = format!("{}-HEAD", shell::path::file_name(name));
    let file = |(path, content): (String, String)| Entry::new(format!("{folder}/{path}"), PLAIN, content.into_bytes());
    let text = manifests::find("components.yaml")?;
    let files = match at {
        0 => base(&text),
        // For clusters whose kubelets have self-signed certificates.
        _ => vec![(
            "metrics-server-deployment.yaml".to_owned(),
            text.replace(
                "        - --cert-dir=/tmp\n",
                "        - --cert-dir=/tmp\n        - --kubelet-insecure-tls\n",
            ),
        )],
    };
    Some(shell::archive(&files.into_iter().map(file).collect::<Vec<_>>()))
}

/// Converts the objects of a manifest to a base for `kubectl apply -k`.
fn base(text: &str) -> Vec<(String, String)> {
    const FILES: [(&str, &str); 4] =
        [("apiservice", "APIService"), ("deployment", "Deployment"), ("service", "Service"), ("rbac", "")];
    let of_kind = |one: &str, kind: &str| one.contains(&format!("\nkind: {kind}\n"));
    let place = |one: &str| FILES.iter().position(|(_, kind)| kind.is_empty() || of_kind(one, kind));
    let mut files: Vec<(String, String)> = Vec::new();
    for (at, (name, _)) in FILES.iter().enumerate() {
        let objects: Vec<&str> = text.split("---\n").filter(|one| place(one) == Some(at)).collect();
        files.push((format!("manifests/base/{name}.yaml"), objects.join("---\n")));
    }
    let names: String = FILES.iter().map(|(name, _)| format!("- {name}.yaml\n")).collect();
    files.push(("manifests/base/kustomization.yaml".to_owned(), format!("resources:\n{names}")));
    files
}

/// The installation script of Helm.
pub(super) fn get_helm() -> String {
    format!(
        "#!/usr/bin/env bash\n# Installs a release of Helm: ./get_helm.sh [--version v3.19.4]\nset -e\n\
         version=${{DESIRED_VERSION:-{}}}\n[ \"$1\" != --version ] || version=$2\nfolder=$(mktemp -d)\n\
         echo \"Downloading https://get.helm.sh/helm-$version-linux-amd64.tar.gz\"\n\
         curl -fsSL \"https://get.helm.sh/helm-$version-linux-amd64.tar.gz\" | tar -xz -C \"$folder\"\n\
         echo 'Preparing to install helm into /usr/local/bin'\n\
         install \"$folder/linux-amd64/helm\" /usr/local/bin/helm\necho 'helm installed into /usr/local/bin/helm'\n",
        program::versions::HELM
    )
}
