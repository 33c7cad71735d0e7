//! `help`.

use crate::interp::Ran;
use crate::interp::io::Io;
use crate::interp::shell::Shell;
use crate::os::future::LocalBoxFuture;

/// How many commands the help begins with.
const SUGGESTED: usize = 5;

/// Commands that change nothing, each with a file that it needs and with what it does. The first ones that a machine
/// can run are suggested.
const SUGGESTIONS: &[(&str, &str, &str)] = &[
    ("kubectl get nodes", KUBECONFIG, "lists the machines of the cluster"),
    ("kubectl get pods -A", KUBECONFIG, "lists what runs on them"),
    ("kubectl get services", KUBECONFIG, "lists the addresses of applications"),
    ("kubectl explain pods", KUBECONFIG, "says what a pod is, and lists its fields"),
    ("why", KUBECONFIG, "explains what is wrong, if anything"),
    ("systemctl status kubelet", KUBELET, "shows the agent that runs this node's pods"),
    ("crictl ps", KUBELET, "lists the containers of this node"),
    ("journalctl -u kubelet -n 10", KUBELET, "shows the end of the kubelet's log"),
    ("ls /etc/kubernetes", KUBELET, "lists this node's files for Kubernetes"),
    ("crictl images", KUBELET, "lists the images that it has pulled"),
    ("etcdctl member list", "", "lists the members of the cluster"),
    ("etcdctl endpoint health", "", "asks a member whether it works"),
    ("etcdctl get '' --prefix", "", "shows all keys with their values"),
    ("etcdctl --help", "", "lists the commands, such as put"),
    ("hostname", "", "shows where you are"),
    ("ls -l", "", "lists the files in this directory"),
    ("env", "", "shows the environment variables"),
    ("cat /etc/hosts", "/etc/hosts", "prints a file"),
    ("ps", "", "lists the processes"),
    ("pwd", "", "shows your directory"),
];
const KUBECONFIG: &str = "~/.kube/config";
const KUBELET: &str = "/etc/kubernetes/kubelet.conf";

pub fn help<'a>(shell: &'a Shell, args: Vec<String>, io: &'a Io) -> LocalBoxFuture<'a, Ran> {
    Box::pin(async move {
        let Some(topic) = args.iter().skip(1).find(|word| !word.starts_with('-')) else {
            io.stdout().put(overview(shell));
            return Ok(0);
        };

        if super::find(topic).is_none() {
            shell.complain(io, &format!("help: no help topics match `{topic}'.  Try `help help' or `man {topic}'."));
            return Ok(1);
        }
        io.stdout().put(format!("{}\n", format!("{topic}: {topic} {}", super::usage::of(topic)).trim_end()));
        Ok(0)
    })
}

fn overview(shell: &Shell) -> String {
    let is_installed = |name: &str| shell.program_path(name).is_some();
    let home = shell.session.borrow().get("HOME").map(|home| home.to_string()).unwrap_or_default();
    let can_run = |(command, file, _): &&(&str, &str, &str)| {
        // The etcd of Kubernetes needs certificates.
        let lacks_certificates = command.starts_with("etcdctl") && shell.process.fs().exists("/etc/kubernetes");
        !lacks_certificates
            && command.split(' ').next().is_some_and(|name| is_installed(name) || super::find(name).is_some())
            && (file.is_empty() || shell.process.fs().exists(&file.replace('~', &home)))
    };

    let mut text = String::from("Five things to try here:\n");
    for (command, _, effect) in SUGGESTIONS.iter().filter(can_run).take(SUGGESTED) {
        text.push_str(&format!("  {command:29}{effect}\n"));
    }
    if is_installed("man") {
        text.push_str("\nType a question in words, or man NAME for the help of a program.\n");
    }

    text.push_str("\nShell commands:\n");
    columns(&mut text, super::names());

    // The kernel also knows the programs that you have to download first.
    let programs: Vec<String> = shell.kernel().programs.borrow().keys().cloned().collect();
    text.push_str("Programs on this machine:\n");
    columns(&mut text, programs.iter().map(String::as_str).filter(|name| is_installed(name)));
    text
}

fn columns<'a>(text: &mut String, names: impl Iterator<Item = &'a str>) {
    let mut width = 0;
    for name in names {
        if width + name.len() + 1 > 76 {
            text.push('\n');
            width = 0;
        }
        text.push_str(if width == 0 { "  " } else { " " });
        text.push_str(name);
        width += name.len() + 1;
    }
    text.push('\n');
}
