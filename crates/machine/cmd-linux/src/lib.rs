//! The tools of a Linux machine that use its network, its packages or its services. Those that only need files and
//! streams are in the crate `shell`.

#![forbid(unsafe_code)]

mod busybox;
mod curl;
mod lacking;
mod privileges;
mod service;
mod system;
mod why;

use machine_api::by_hand::{Program, RUNTIME_HELPERS};
use program::{Services, Tool};

use service::{component, crictl, ctr, dmesg, executor, journalctl, systemctl};
use system::{
    accounts, apparmor, conntrack, df, edit_yaml, envsubst, git, hosts, ip, kernel, lookup, lsof, nsenter, packages,
    ping, processes, resources, sockets, ssh_copy_id, swap, trust, users, wget, yq,
};

pub use busybox::OLD_NSLOOKUP;
pub use service::unit::take_running_units;

/// The options of the tools that answers to steps often use.
pub mod declared {
    pub use crate::curl::options::flags as curl;
    pub use crate::service::crictl::line::{COMMANDS as CRICTL_COMMANDS, GLOBAL as CRICTL};
    pub use crate::service::{journalctl::OPTIONS as JOURNALCTL, systemctl::OPTIONS as SYSTEMCTL};
}

/// The tools of this crate. To add one, give it a file and a row here.
pub static TOOLS: &[Tool] = &[
    Tool::instant(&["aa-status"], apparmor::status),
    Tool::instant(&["addgroup", "adduser", "delgroup", "deluser", "gpasswd"], users::change),
    Tool::instant(&["apk"], packages::apk).only_in_containers(),
    Tool::new(&["apparmor_parser"], |process, _| Box::pin(async move { apparmor::parser(&process).await })),
    Tool::instant(&["apt", "apt-get", "dpkg"], packages::run).also_in_containers(),
    Tool::instant(&["apt-cache", "apt-mark"], packages::run),
    Tool::new(&["arp", "ifconfig", "route"], |process, env| {
        Box::pin(async move { ip::old::run(&process, &env).await })
    }),
    Tool::new(&["chpasswd"], |process, _| Box::pin(users::chpasswd(process))),
    Tool::new(&["conntrack"], |process, env| Box::pin(conntrack::run(process, Services::of_node(&env)))).on_nodes(),
    Tool::new(&["containerd"], |process, env| Box::pin(ctr::daemon(process, env))).on_nodes(),
    Tool::instant(&RUNTIME_HELPERS, component::helper).on_nodes().not_installed(),
    Tool::new(&["cri-dockerd"], |process, _| Box::pin(system::cri_dockerd(process))).not_installed(),
    Tool::new(&["crictl"], |process, env| Box::pin(crictl::run(process, Services::of_node(&env))))
        .completing(crictl::complete)
        .on_nodes(),
    Tool::new(&["ctr"], |process, env| Box::pin(ctr::run(process, Services::of_node(&env)))).on_nodes(),
    Tool::new(&["curl"], |process, env| Box::pin(curl::run(process, env.transport.clone()))).also_in_containers(),
    Tool::instant(&["df"], df::run).also_in_containers(),
    Tool::new(&["dig", "getent", "host", "nslookup"], |process, env| {
        Box::pin(async move { lookup::run(&process, &env).await })
    }),
    Tool::new(&["dmesg"], |process, env| Box::pin(dmesg::run(process, Services::of_node(&env)))).on_nodes(),
    Tool::instant(&["du"], resources::du).also_in_containers(),
    Tool::new(&["envsubst"], |process, _| Box::pin(envsubst::run(process))).also_in_containers(),
    Tool::instant(&["free"], resources::free).also_in_containers(),
    Tool::new(&["git"], |process, _| Box::pin(async move { git::run(&process).await })),
    Tool::new(&["gpg"], |process, _| Box::pin(async move { packages::gpg(&process).await })),
    Tool::instant(&["groupadd", "groupdel", "useradd", "userdel", "usermod"], users::change),
    Tool::instant(&["groups"], users::groups),
    Tool::instant(&["hostnamectl"], hosts::hostnamectl),
    Tool::instant(&["install"], accounts::install),
    Tool::new(&["ip"], |process, env| Box::pin(async move { ip::run(&process, &env).await })).also_in_containers(),
    Tool::new(&["iptables", "iptables-save"], |process, env| {
        Box::pin(async move { ip::firewall::run(&process, &env).await })
    }),
    Tool::new(&["journalctl"], |process, env| Box::pin(journalctl::run(process, Services::of_node(&env))))
        .completing_from_files(service::completion::journalctl),
    Tool::new(&["kube-apiserver"], |process, env| Box::pin(component::run(process, env, Program::ApiServer)))
        .not_installed(),
    Tool::new(&["kube-controller-manager"], |process, env| {
        Box::pin(component::run(process, env, Program::ControllerManager))
    })
    .not_installed(),
    Tool::new(&["kube-proxy"], |process, env| Box::pin(component::run(process, env, Program::KubeProxy)))
        .not_installed(),
    Tool::new(&["kube-scheduler"], |process, env| Box::pin(component::run(process, env, Program::Scheduler)))
        .not_installed(),
    Tool::new(&["kubelet"], |process, env| Box::pin(component::run(process, env, Program::Kubelet))),
    Tool::new(&["kubarium-edit"], |process, _| Box::pin(async move { edit_yaml::run(&process).await })),
    Tool::instant(&["lsb_release"], hosts::lsb_release),
    Tool::instant(&["lsblk", "lscpu"], resources::disks),
    Tool::instant(&["lsmod"], kernel::modules),
    Tool::instant(&["modprobe", "rmmod"], kernel::modules).in_directory("/usr/sbin"),
    Tool::new(&["lsof"], |process, env| Box::pin(lsof::run(process, env))),
    Tool::instant(&["mkswap"], swap::mkswap),
    Tool::instant(&["mount", "nproc"], resources::disks).also_in_containers(),
    Tool::new(&["nc", "ncat", "telnet"], |process, env| Box::pin(async move { sockets::nc(&process, &env).await }))
        .completing_from_files(program::completion::hosts),
    Tool::new(&["netstat", "ss"], |process, env| Box::pin(async move { sockets::run(&process, &env).await }))
        .also_in_containers(),
    Tool::new(&["nsenter"], |process, env| Box::pin(nsenter::run(process, Services::of_node(&env)))).on_nodes(),
    Tool::new(&["passwd"], |process, found| Box::pin(users::passwd(process, found.revision))),
    Tool::new(&["ping"], |process, env| Box::pin(async move { ping::run(&process, &env).await }))
        .completing_from_files(program::completion::hosts)
        .also_in_containers(),
    Tool::new(&["ps"], |process, env| Box::pin(async move { processes::ps(&process, &env).await }))
        .also_in_containers(),
    Tool::new(&["halt", "poweroff", "reboot", "shutdown"], |process, env| {
        Box::pin(service::power::run(process, Services::of_node(&env)))
    })
    .on_nodes()
    .in_directory("/usr/sbin"),
    Tool::new(&["service"], |process, _| Box::pin(async move { processes::service(&process).await })),
    Tool::new(&["ssh-copy-id"], |process, _| Box::pin(async move { ssh_copy_id::run(&process).await }))
        .completing_from_files(program::completion::hosts)
        .on_nodes(),
    Tool::new(&["su", "sudo"], |process, _| Box::pin(accounts::run_as(process))),
    Tool::instant(&["swapoff"], swap::swapoff).in_directory("/usr/sbin"),
    Tool::instant(&["swapon"], swap::swapon).in_directory("/usr/sbin"),
    Tool::instant(&["sysctl"], kernel::sysctl).in_directory("/usr/sbin"),
    Tool::new(&["systemctl"], |process, env| Box::pin(systemctl::run(process, Services::of_node(&env))))
        .completing_from_files(service::completion::systemctl),
    Tool::new(&["systemd-executor"], |process, env| Box::pin(executor::run(process, Services::of(&env))))
        .in_directory("/lib/systemd"),
    Tool::new(&["top"], |process, _| Box::pin(async move { resources::top(&process).await })).also_in_containers(),
    Tool::instant(&["update-ca-certificates"], trust::run),
    Tool::instant(&["uptime", "w", "who"], resources::uptime).also_in_containers(),
    Tool::new(&["wget"], |process, _| Box::pin(async move { wget::run(&process).await })),
    Tool::new(&["why"], |process, env| Box::pin(why::run(process, Services::of(&env)))).completing(why::complete),
    Tool::new(&["yq"], |process, _| Box::pin(async move { yq::run(&process).await })),
    // Images have other versions of these.
    Tool::new(&["dig"], |process, env| Box::pin(busybox::names::dig(process, env.transport.clone())))
        .only_in_containers(),
    Tool::new(&["getent"], |process, env| Box::pin(busybox::names::getent(process, env.transport.clone())))
        .only_in_containers(),
    Tool::new(&["host"], |process, env| Box::pin(busybox::names::host(process, env.transport.clone())))
        .only_in_containers(),
    Tool::new(&["nc"], |process, env| Box::pin(busybox::nc::run(process, env.transport.clone()))).only_in_containers(),
    Tool::new(&["nslookup"], |process, env| Box::pin(busybox::names::nslookup(process, env.transport.clone())))
        .only_in_containers(),
    Tool::new(&[OLD_NSLOOKUP], |process, env| Box::pin(busybox::names::old_nslookup(process, env.transport.clone())))
        .only_in_containers(),
    Tool::new(&["wget"], |process, env| Box::pin(busybox::wget::run(process, env.transport.clone())))
        .only_in_containers(),
];
