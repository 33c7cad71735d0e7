//! Files on a node that take effect in another way, or at another time, than you may expect.

use super::history::{self, Earlier};
use crate::case::Case;
use crate::finding::{Finding, is_among, say};
use crate::source::quote;
use json::Value;

const MANIFESTS: &str = "/etc/kubernetes/manifests";

pub fn explain(case: &Case<'_>) -> Option<Finding> {
    if !case.has_succeeded() {
        return None;
    }

    static_pods(case).or_else(|| {
        let history = history::runs(case);
        without_reload(case).or_else(|| without_restart(case, &history)).or_else(|| unloaded(case, &history))
    })
}

/// The object in a file, if it has one.
fn manifest(case: &Case<'_>, path: &str) -> Option<Value> {
    yaml::documents(&history::read(&case.run, path)?).ok()?.into_iter().next().filter(|it| !it["kind"].is_null())
}

fn static_pods(case: &Case<'_>) -> Option<Finding> {
    let mut written = history::written_files(&case.text, &case.run);
    // `sed -i.bak` also writes a copy.
    let suffix = case.args.words().into_iter().find_map(|word| word.strip_prefix("-i")).filter(|it| !it.is_empty());
    if let Some(suffix) = suffix.filter(|_| case.program() == "sed") {
        written.iter_mut().for_each(|path| path.push_str(suffix));
    }

    let finding = written.iter().filter(|path| !case.is_part_of_exercise(path)).find_map(|path| {
        let file = shell::path::file_name(path);
        let directory = shell::path::parent(path);
        let object = Some(path).filter(|_| path.starts_with("/etc/kube")).and_then(|it| manifest(case, it))?;

        if directory != MANIFESTS {
            // To move a manifest out of its directory is how you stop a static pod.
            let is_misspelled = crate::finding::closest(directory, &[MANIFESTS]).is_some();
            let is_astray = object["kind"] == "Pod" && !is_among(case.program(), "cp mv") && case.exists(MANIFESTS);
            // The setup of an exercise may have given the kubelet another directory.
            return (is_misspelled || is_astray && case.search.is_open()).then(|| {
                say!("The kubelet only runs the static pods in its `staticPodPath`, which is normally `{MANIFESTS}`. This file is in `{directory}`.")
            });
        }
        if file.starts_with('.') {
            return None;
        }
        if object["kind"] != "Pod" {
            return Some(say!(
                "The kubelet only runs pods from this directory, so it ignores the {} in `{file}`. Use `kubectl apply` \
                 for that.",
                object["kind"].text()
            ));
        }

        let is_twin = |other: &String| {
            let twin = manifest(case, &format!("{MANIFESTS}/{other}"));
            other != file
                && !other.starts_with('.')
                && twin.is_some_and(|it| it["metadata"]["name"] == object["metadata"]["name"])
        };
        match case.list(MANIFESTS).into_iter().find(is_twin) {
            Some(other) => Some(say!(
                "The kubelet reads every file in `{MANIFESTS}`, whatever its extension, so `{file}` and `{other}` now \
                 define the same pod, and the copy can hide your changes. Keep backups in another directory."
            )),
            None if !crate::manifest::has_extension(file) && case.program() == "mv" => Some(say!(
                "The kubelet reads every file in `{MANIFESTS}`, whatever its extension, so it still runs the pod in \
                 `{file}`. To stop the pod, move the file to another directory."
            )),
            None => None,
        }
    });
    finding.map(|finding| finding.see("kubelet"))
}

/// Whether a test succeeds on a machine, in a fork.
fn holds_on(case: &Case<'_>, host: &str, test: &str) -> bool {
    let is_here = case.line.runs().first().and_then(|run| run.hostname()).is_some_and(|own| own == host);
    let line = if is_here { test.to_owned() } else { format!("ssh {} {}", quote(host), quote(test)) };
    case.search.trial(&line).is_some_and(|trial| trial.job.code() == Some(0))
}

fn is_unit_file(path: &str, unit: &str) -> bool {
    path.contains("/systemd/system/") && path.contains(&format!("/{unit}.service"))
}

fn without_reload(case: &Case<'_>) -> Option<Finding> {
    let ["systemctl", "restart", unit] = case.args.words()[..] else { return None };
    let has_edited = history::runs(case).iter().flat_map(Earlier::written_files).any(|path| is_unit_file(&path, unit));
    let is_outdated = format!("systemctl show {} -p NeedDaemonReload | grep -q =yes", quote(unit));
    if !has_edited || !holds_on(case, &case.run.hostname()?, &is_outdated) {
        return None;
    }

    let finding = say!(
        "systemd has restarted `{unit}` with its old unit, because it only reads changed files after `daemon-reload`."
    );
    Some(case.search.offer(finding.see("kubelet"), format!("systemctl daemon-reload && {}", case.text)))
}

/// You look at a service or its node, which still runs with the files from before your change.
fn without_restart(case: &Case<'_>, history: &[Earlier]) -> Option<Finding> {
    let words = case.args.words();
    let is_look = match words[..] {
        ["systemctl", verb, ..] => is_among(verb, "status start"),
        ["kubectl", ..] => words.iter().any(|word| is_among(word, "get describe")),
        _ => is_among(case.program(), "ps crictl"),
    };
    let latest = history.iter().find(|earlier| !earlier.has(&["daemon-reload"]) && !earlier.has(&["apt-mark"]));
    let latest = latest.filter(|latest| is_look && latest.distance <= 2)?;

    let written = latest.written_files();
    let changed = |is_it: fn(&str) -> bool| written.iter().find(|path| is_it(path));
    let is_of_kubelet = |path: &str| {
        is_among(path, "/var/lib/kubelet/config.yaml /var/lib/kubelet/kubeadm-flags.env /etc/default/kubelet")
            || is_unit_file(path, "kubelet")
    };

    let (unit, path) = match changed(is_of_kubelet) {
        Some(path) => ("kubelet", path),
        None if latest.has(&["upgrade", "apply"]) && words.iter().any(|word| is_among(word, "nodes node no")) => {
            let finding = say!(
                "The column VERSION shows each node's kubelet, which `kubeadm upgrade` does not replace. Upgrade that \
                 package on each node, and restart the kubelet."
            );
            return Some(finding.see("upgrading-a-cluster"));
        }
        None => ("containerd", changed(|path| path == "/etc/containerd/config.toml")?),
    };

    // A service that keeps failing reads the file by itself, at its next attempt.
    let started = format!("systemctl status {unit} | awk '/active .running./ {{print $5, $6}}'");
    let is_older = format!("since=$({started}); [[ -n $since && $since < $(stat -c %y {}) ]]", quote(path));
    if words[0] == "systemctl" && !words.contains(&unit) || !holds_on(case, &latest.run.hostname()?, &is_older) {
        return None;
    }

    let finding = say!(
        "`{unit}` only reads `{path}` when it starts, so your change has no effect yet. Run `systemctl restart {unit}`."
    );
    Some(finding.see(if unit == "kubelet" { "kubelet" } else { "container-runtime" }))
}

/// You read a setting of the kernel right after writing it to a file.
fn unloaded(case: &Case<'_>, history: &[Earlier]) -> Option<Finding> {
    let ["sysctl", key] = case.args.words()[..] else { return None };
    let written = history.first().filter(|latest| latest.run.hostname() == case.run.hostname())?.written_files();
    let path = written.iter().find(|path| path.starts_with("/etc/sysctl"))?;

    let text = history::read(&case.run, path)?;
    let (_, wanted) = text.lines().filter_map(|line| line.split_once('=')).rfind(|(name, _)| name.trim() == key)?;
    let current = history::read(&case.run, &format!("/proc/sys/{}", key.replace('.', "/")))?;

    let finding = say!("`{path}` only takes effect at the next boot, or when you load it with `sysctl --system`.");
    (wanted.trim() != current.trim()).then(|| finding.see("kubeadm-and-from-scratch"))
}
