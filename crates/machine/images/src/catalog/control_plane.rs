//! The programs of the control plane, as far as you call them in their containers: they print their version and their
//! flags. The running components are part of the simulation.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::{Behaviour, listen};
use crate::net::PodNet;
use container_api::ADMISSION_PLUGINS;
use shell::Process;

pub(super) const BEHAVIOUR: Behaviour = Behaviour {
    programs: &[
        ("kube-apiserver", |process, net| Box::pin(run(process, net))),
        ("kube-controller-manager", |process, net| Box::pin(run(process, net))),
        ("kube-scheduler", |process, net| Box::pin(run(process, net))),
    ],
    ..PLAIN
};

pub(super) async fn run(process: Process, net: PodNet) -> i32 {
    let asks = |names: [&str; 2]| process.args.iter().any(|word| names.contains(&word.as_str()));
    let name = container_api::base_name(&process.args[0]).to_owned();
    if asks(["--version", "--version=true"]) {
        let version = net.image().rsplit_once(':').map_or(kube_api::RELEASE, |(_, tag)| tag).to_owned();
        process.print(format!("Kubernetes {version}\n")).await;
        return 0;
    }
    if asks(["-h", "--help"]) {
        process.print(help(&name)).await;
        return 0;
    }
    listen(process, net).await
}

fn help(name: &str) -> String {
    let mut text =
        format!("Usage:\n  {name} [flags]\n\nGlobal flags:\n\n  -h, --help                 help for {name}\n");
    text.push_str("      --version version[=true]   prints the version and quits\n");
    if name == "kube-apiserver" {
        let [usual, others] = ADMISSION_PLUGINS.map(|list| list.split_whitespace().collect::<Vec<_>>());
        let mut all = [usual.as_slice(), others.as_slice()].concat();
        all.sort_unstable();
        let (usual, all) = (usual.join(", "), all.join(", "));
        text.push_str(&format!(
            "\nAdmission flags:\n\n      --admission-control-config-file string   file with the configuration of admission plugins\n      \
             --disable-admission-plugins strings      admission plugins to disable although they are enabled by default ({usual}). Plugins: {all}\n      \
             --enable-admission-plugins strings       admission plugins to enable in addition to the default ones ({usual}). Plugins: {all}\n"
        ));
    }
    text.push_str("\nAll flags: https://kubernetes.io/docs/reference/command-line-tools-reference/\n");
    text
}
