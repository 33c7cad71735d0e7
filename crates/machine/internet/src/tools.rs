//! The downloads of tools that a machine already has. Tutorials begin by installing them, and an error page in their
//! place would hide the built-in program. Every release delivers that program.

use sha2::{Digest, Sha256};
use shell::Os;
use tar::{EXECUTABLE, Entry};

/// What a published file contains.
enum Content {
    Program,
    Checksum,
    /// An archive that has the program under this name.
    Archive(&'static str),
    Package,
}

struct Tool {
    name: &'static str,
    /// The beginnings of its addresses, before the release.
    places: &'static [&'static str],
    /// The names of its files, in which `*` stands for the release.
    files: &'static [(&'static str, Content)],
}

const CFSSL: &[&str] = &["github.com/cloudflare/cfssl/releases/"];

static TOOLS: [Tool; 7] = [
    Tool { name: "cfssl", places: CFSSL, files: &[("cfssl_*_linux_amd64", Content::Program)] },
    Tool { name: "cfssljson", places: CFSSL, files: &[("cfssljson_*_linux_amd64", Content::Program)] },
    Tool {
        name: "jq",
        places: &["github.com/jqlang/jq/releases/", "github.com/stedolan/jq/releases/"],
        files: &[("jq-linux-amd64", Content::Program), ("jq-linux64", Content::Program)],
    },
    Tool {
        name: "kind",
        places: &["kind.sigs.k8s.io/dl/", "github.com/kubernetes-sigs/kind/releases/"],
        files: &[("kind-linux-amd64", Content::Program), ("kind-Linux-amd64", Content::Program)],
    },
    Tool {
        name: "kustomize",
        places: &["github.com/kubernetes-sigs/kustomize/releases/"],
        files: &[("kustomize_*_linux_amd64.tar.gz", Content::Archive("kustomize"))],
    },
    Tool {
        name: "minikube",
        places: &["storage.googleapis.com/minikube/releases/", "github.com/kubernetes/minikube/releases/"],
        files: &[
            ("minikube-linux-amd64", Content::Program),
            ("minikube-linux-amd64.sha256", Content::Checksum),
            ("minikube_*_amd64.deb", Content::Package),
        ],
    },
    Tool {
        name: "yq",
        places: &["github.com/mikefarah/yq/releases/"],
        files: &[("yq_linux_amd64", Content::Program), ("yq_linux_amd64.tar.gz", Content::Archive("./yq_linux_amd64"))],
    },
];

/// The installation script of Kustomize.
pub(super) const INSTALL_KUSTOMIZE: &str = r#"#!/usr/bin/env bash
# Puts Kustomize into a directory: ./install_kustomize.sh [VERSION] [DIRECTORY]
set -e
version=5.8.0
case $1 in [0-9]*.*) version=$1; shift ;; esac
folder=${1:-$PWD}
releases=https://github.com/kubernetes-sigs/kustomize/releases/download
curl -fsSL "$releases/kustomize%2Fv$version/kustomize_v${version}_linux_amd64.tar.gz" | tar -xz -C "$folder"
"$folder/kustomize" version
echo "kustomize installed to $folder/kustomize"
"#;

/// The file at an address, which consists of host and path.
pub(super) fn find(address: &str) -> Option<Vec<u8>> {
    let mut tools = TOOLS.iter().filter(|tool| tool.places.iter().any(|place| address.starts_with(place)));
    tools.find_map(|tool| tool.file(shell::path::file_name(address)))
}

/// A Debian package, with only the parts that `dpkg` reads here.
pub(super) fn package(name: &str, version: &str) -> Vec<u8> {
    format!("!<arch>\ndebian-binary\n2.0\nPackage: {name}\nVersion: {version}\nArchitecture: amd64\n").into_bytes()
}

impl Tool {
    fn file(&self, name: &str) -> Option<Vec<u8>> {
        let (release, content) = self.files.iter().find_map(|(pattern, content)| match pattern.split_once('*') {
            Some((start, end)) => Some((name.strip_prefix(start)?.strip_suffix(end)?, content)),
            None => (name == *pattern).then_some(("", content)),
        })?;

        let program = Os::executable_image(self.name);
        Some(match content {
            Content::Program => program,
            Content::Checksum => format!("{}\n", base16ct::lower::encode_string(&Sha256::digest(program))).into_bytes(),
            Content::Archive(path) => shell::archive(&[Entry::new(*path, EXECUTABLE, program)]),
            Content::Package => package(self.name, release),
        })
    }
}
