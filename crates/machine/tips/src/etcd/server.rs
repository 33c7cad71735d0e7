//! Installing and starting `etcd`, and the step after a restore.

use crate::case::Case;
use crate::finding::{Finding, listed, say};
use cmd_etcd::facts::StartFailure;
use machine_api::MANIFESTS;
use protocol::Power;
use protocol::store::ToolReport;

/// For one of etcd's programs that the shell has not found.
pub fn not_installed(case: &Case<'_>, name: &str) -> Option<Finding> {
    let unpacked = case.list(".").into_iter().find(|folder| case.exists(&format!("{folder}/{name}")));
    if let Some(folder) = unpacked {
        let finding = say!("`{name}` is in `{folder}`, but the shell only looks in the directories of `PATH`.");
        return Some(case.search.offer(finding, format!("cp {folder}/etcd* /usr/local/bin && {}", case.text)));
    }

    let version = protocol::release::ETCD_VERSION;
    let finding =
        say!("This machine has no `{name}` yet. An archive of each release has `etcd`, `etcdctl` and `etcdutl`.");
    let archive =
        format!("https://github.com/etcd-io/etcd/releases/download/v{version}/etcd-v{version}-linux-amd64.tar.gz");
    Some(
        case.search.offer(finding, format!("curl -sL {archive} | tar xz && cp etcd-v{version}-*/etcd* /usr/local/bin")),
    )
}

/// For a server that has both a configuration file and other flags.
pub fn ignored_flags(case: &Case<'_>) -> Option<Finding> {
    let names = case.args.words().into_iter().filter_map(|word| word.split('=').next());
    let flags: Vec<&str> = names.filter(|name| name.starts_with("--")).collect();
    if case.program() != "etcd" || case.has_succeeded() || !flags.contains(&"--config-file") {
        return None;
    }

    let other = flags.into_iter().find(|flag| *flag != "--config-file")?;
    let finding = say!(
        "With `--config-file`, etcd ignores all other flags and its variables, so `{other}` has no effect. Put that \
         setting into the file."
    );
    Some(finding.at(other).see("replace-a-member"))
}

/// For a server that has ended before it served.
pub fn failed_start(case: &Case<'_>) -> Option<Finding> {
    match &*case.run.fact()? {
        StartFailure::NoAdvertisedClientUrls { listening } => case.offer(
            say!("With `--listen-client-urls`, etcd also needs the address to tell its clients: `--advertise-client-urls`."),
            case.args.add(&["--advertise-client-urls", listening]),
        ),
        StartFailure::ForeignAddress(host) => Some(foreign_address(case, host)),
        StartFailure::PortTaken(port) => is_taken(case, *port).then(|| {
            say!(
                "Another etcd already has port {port}. Each server on a machine needs ports of its own, in \
                 `--listen-client-urls` and `--listen-peer-urls`, and the same in the two flags that advertise them."
            )
        }),
        StartFailure::NotInCluster { name, members } => {
            let given = if name == "default" { ", which is the default" } else { "" };
            Some(say!(
                "This server's `--name` is `{name}`{given}, but `--initial-cluster` only lists {}. A member has to find \
                 itself there.",
                listed(members, "and")
            ))
        }
        StartFailure::OtherPeerUrl { listed: url } => case.offer(
            say!("`--initial-cluster` lists this member with `{url}`. `--initial-advertise-peer-urls` has to say the same."),
            case.args.add(&["--initial-advertise-peer-urls", url]),
        ),
    }
}

fn foreign_address(case: &Case<'_>, host: &str) -> Finding {
    let hosts = case.run.files().map(|files| program::resolver::hosts(&files)).unwrap_or_default();
    let Some((name, _)) = hosts.iter().find(|(_, address)| address == host) else {
        return say!(
            "etcd can only listen on an address of this machine, and `{host}` is not one. To run several members here, \
             give each `127.0.0.1` and ports of its own."
        );
    };

    say!(
        "`{host}` is the address of another machine, `{name}`, so this member has to start there. In a terminal of its \
         own, log in with `ssh {host}`, set any variables again, and repeat the command."
    )
}

fn is_taken(case: &Case<'_>, port: u16) -> bool {
    let mut running = case.search.evidence.inquiry.members.iter().filter(|member| member.view.power != Power::Stopped);
    (case.search.is_open()
        || case.earlier_lines().iter().any(|line| line.runs().iter().any(|run| run.words()[0] == "etcd")))
        && running.any(|member| member.peer_port == port || member.clients.iter().any(|(_, own)| *own == port))
}

/// For a restore on a control plane whose etcd is still running with its old data.
pub fn restored(case: &Case<'_>) -> Option<Finding> {
    let report = case.run.fact::<ToolReport>().filter(|_| case.search.is_open() && case.is_alone())?;
    let ToolReport::Restored { data_dir, .. } = &*report else { return None };
    let directory = case.path(data_dir);
    let node = case.run.hostname().filter(|_| case.exists(&format!("{MANIFESTS}/etcd.yaml")))?;

    let mut members = case.search.evidence.inquiry.members.iter();
    let member = members.find(|member| member.view.name == node && member.view.power == Power::Running)?;

    Some(if member.data_dir == directory {
        say!(
            "etcd still has its old files open. To restart it, move `etcd.yaml` out of `{MANIFESTS}`, wait for its \
             container to end, and move it back."
        )
    } else {
        say!(
            "A restore only writes files, so etcd still serves its old data. To use `{directory}`, make it the `hostPath` \
             of the volume `etcd-data` in `{MANIFESTS}/etcd.yaml`."
        )
    })
}

/// For an archive that is empty, which is what `curl` saves of a redirect.
pub fn empty_archive(case: &Case<'_>) -> Option<Finding> {
    let is_empty = |name: &&String| {
        let content = case.run.files().and_then(|files| files.read(&case.path(name)).ok());
        content.is_some_and(|content| content.is_empty())
    };
    let archive = case.args.0[1..].iter().find(is_empty)?;

    Some(
        say!("`{archive}` is empty. If `curl` has downloaded it, add `-L`, so that it follows the server's redirect.")
            .at(archive),
    )
}
