//! The notices for a component that you start yourself. It has no files of kubeadm to be compared with.

use crate::settings::{of_encryption, of_flags, of_settings};
use machine_api::by_hand::{Program, Start};

/// The notices for the release, the flags and the files of a start.
pub fn of_start(Start { program, arguments, release, files }: &Start) -> Vec<String> {
    let name = program.command();
    let words: Vec<&str> = arguments.iter().skip(1).map(String::as_str).collect();
    let mut found = of_flags(name, &words);
    let minor = kube_api::minor_release();
    if *program != Program::Runtime && !release.starts_with(&format!("v{minor}.")) {
        found.push(format!("Kubarium simulates Kubernetes {minor}: the programs of {release} report their version, but work like {minor}."));
    }
    for text in files.iter().filter_map(|file| str::from_utf8(&file.content).ok()).filter(|text| text.contains("kind"))
    {
        found.extend(of_settings(text).into_iter().chain(of_encryption(text)));
    }
    found
}
