//! The subcommands that the real tools of a node have, and ours lack. Each gets a notice, because the tool's own error
//! would say that you have mistyped.

use shell::Process;

/// The beginning of a command line, and the words that can follow it only in the real tool.
const LACKING: &[(&str, &str)] = &[
    ("apt", "autopurge build-dep changelog depends download edit-sources help info rdepends satisfy showsrc source"),
    ("apt-cache", "depends dotty dump dumpavail gencaches help pkgnames rdepends showpkg showsrc stats unmet xvcg"),
    ("apt-get", "autopurge build-dep changelog check download dselect-upgrade help indextargets satisfy source"),
    (
        "apt-mark",
        "auto help install manual minimize-manual purge remove showauto showinstall showmanual showpurge showremove",
    ),
    ("containerd", "help oci-hook publish"),
    ("containerd config", "migrate"),
    (
        "crictl",
        "attach checkpoint completion create event events h help imagefsinfo metricdescs metricsp port-forward run runp \
         runtime-config start statsp update update-runtime-config",
    ),
    (
        "ctr",
        "content deprecations event events h help info install leases oci plugin plugins pprof s sandbox sandboxes sb \
         shim snapshot snapshots",
    ),
    ("ctr containers", "checkpoint create del delete info label remove restore rm"),
    ("ctr images", "check convert export i import inspect label mount prune push unmount usage"),
    ("ctr namespaces", "c create label remove rm"),
    ("ctr tasks", "attach checkpoint del delete exec kill metric metrics pause ps remove resume rm start"),
    ("hostnamectl", "chassis deployment icon-name location set-chassis set-deployment set-icon-name set-location"),
    (
        "ip",
        "addrlabel fou help ila ioam l2tp macsec maddr maddress monitor mptcp mroute mrule netconf nexthop ntable ru rule \
         sr stats tcp_metrics tcpmetrics token tunnel tuntap vrf xfrm",
    ),
    ("ip address", "help restore save showdump"),
    ("ip link", "afstats help property xstats"),
    ("ip netns", "attach help list-id monitor set"),
    ("ip route", "append change flush help prepend restore save showdump"),
    (
        "systemctl",
        "add-requires add-wants bind cancel clean condrestart default edit emergency exit force-reload freeze \
         get-default help hibernate hybrid-sleep import-environment is-system-running isolate kexec kill link \
         list-automounts list-dependencies list-jobs list-machines list-paths list-sockets list-timers log-level \
         log-target mask mount-image preset preset-all reenable rescue revert service-log-level service-log-target \
         service-watchdogs set-default set-environment set-property show-environment sleep soft-reboot suspend \
         suspend-then-hibernate switch-root thaw try-reload-or-restart unmask unset-environment whoami",
    ),
];

/// Gives a notice if only the real tool has this subcommand after `command`, and returns the message with which it then
/// fails.
pub(crate) fn refusal(process: &Process, command: &str, subcommand: &str) -> Option<String> {
    let (_, words) = LACKING.iter().find(|(known, _)| *known == command)?;
    words.split(' ').find(|word| *word == subcommand)?;

    let advice = advice(command, subcommand);
    process
        .notice(format!("Kubarium does not simulate {command} {subcommand}, although the real tool has it.{advice}"));
    Some(format!("{command}: {subcommand} is not simulated\n"))
}

/// Like [`refusal`], but also prints the message. Returns whether the tool has to fail.
pub(crate) fn refuse(process: &Process, command: &str, subcommand: &str) -> bool {
    refusal(process, command, subcommand).inspect(|message| process.eprint(message)).is_some()
}

/// A sentence that says what to use instead, with a leading blank; empty if nothing comes close.
fn advice(command: &str, subcommand: &str) -> &'static str {
    match (command, subcommand) {
        ("ctr images", "export" | "import") => " To give the kubelet an image, use ctr -n k8s.io images pull.",
        ("crictl", "create" | "run" | "runp" | "start") => " To start a pod without the API server, use a static pod.",
        _ => "",
    }
}
