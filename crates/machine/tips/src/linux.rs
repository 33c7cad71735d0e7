//! The tools of a node that have no tree of commands: `systemctl`, `crictl`, `ssh`, `curl`, `grep` and others.

use crate::case::Case;
use crate::causes::topic;
use crate::finding::{Finding, closest, is_among, listed, say};
use crate::source::{Args, replaced};
use machine_api::tips::{ConnectionCause, FailedConnection};
use shell::options::{RejectedOption, UnknownName};

pub const STATIC_PODS: &str = "etcd kube-apiserver kube-controller-manager kube-scheduler";

pub fn explain(case: &Case<'_>) -> Option<Finding> {
    let program = case.program();
    if case.waits_for_input()
        && case.is_alone()
        && is_among(program, "cat grep sort wc head tail base64 jq yq sed awk")
        && !case.text.contains('>')
    {
        return Some(say!(
            "`{program}` has no file to read, so it waits for what you type. Press Ctrl-C, and name a file or put a \
             pipe before it."
        ));
    }

    let specific = match program {
        "journalctl" => journalctl(case),
        _ if !case.has_failed() => return None,
        "etcd" => crate::etcd::server_for_client(case).or_else(|| crate::etcd::server::failed_start(case)),
        "tar" | "gunzip" => crate::etcd::server::empty_archive(case),
        "kubelet" => case.args.0.get(1).filter(|word| !word.starts_with('-')).and_then(|word| match word.as_str() {
            "status" | "start" | "stop" | "restart" => case.offer(
                say!("The kubelet is a service, which you control with `systemctl`."),
                Args::new(&["systemctl", word, "kubelet"]),
            ),
            _ => case.confirm(
                say!("`kubelet` is the agent on each node. The client is called `kubectl`."),
                case.args.splice(0..1, &["kubectl"]),
            ),
        }),
        "systemctl" | "service" => systemctl(case).or_else(|| failed_unit(case)),
        "crictl" => crictl(case).map(|finding| finding.see("container-runtime")),
        "apt" | "apt-get" => apt(case),
        "cat" | "head" | "less" | "more" | "tail" => log_file(case),
        "ssh" | "scp" => ssh(case),
        "curl" | "wget" => connection(case),
        "grep" => grep(case),
        "jq" => jq(case),
        "[" if !case.args.has("]") => {
            Some(say!("`]` is an argument of the command `[`, so it needs a space before it."))
        }
        _ => None,
    };
    specific.or_else(|| option(case))
}

fn option(case: &Case<'_>) -> Option<Finding> {
    let RejectedOption { error, spec } = &*case.run.fact()?;
    let typed = error.option.as_str();
    if !error.is_unknown {
        return Some(say!("`{typed}` needs a value after it.").at(typed));
    }

    let names: Vec<&str> = spec.options().flat_map(|option| option.names()).collect();
    // Some tools, such as `openssl`, do write long flags with one hyphen.
    let lacks_hyphen = |word: &&String| {
        word.len() > 2
            && names.contains(&format!("-{word}").as_str())
            && spec.parse(&[word.to_string(), "0".to_owned()]).is_err()
    };
    if let Some(word) = case.args.0.iter().find(lacks_hyphen) {
        return case.offer(
            say!("A long flag begins with two hyphens: `-{word}`.").at(word),
            case.args.replace(word, &[&format!("-{word}")]),
        );
    }
    if case.program() == "grep" && typed.len() > 2 && closest(typed, &names).is_none() {
        let finding = say!("`grep` reads a pattern that begins with a hyphen as a flag. Put `--` before it.");
        return case.confirm(finding.at(typed), case.args.replace(typed, &["--", typed]));
    }
    let name = closest(typed, &names).filter(|_| typed.len() > 2)?;
    case.offer(
        say!("`{}` does not accept `{typed}`. You probably mean `{name}`.", case.program()).at(typed),
        case.args.replace_part(typed, name),
    )
}

fn unknown_name(case: &Case<'_>, noun: &str) -> Option<std::rc::Rc<UnknownName>> {
    case.run.facts::<UnknownName>().into_iter().find(|unknown| unknown.noun == noun)
}

pub fn misspelled_command(case: &Case<'_>, unknown: &UnknownName) -> Option<Finding> {
    let word = &unknown.word;
    let name = closest(word, &unknown.names)?;
    case.offer(
        say!("`{}` has no command `{word}`. You probably mean `{name}`.", case.program()).at(word),
        case.args.replace(word, &[name]),
    )
}

fn systemctl(case: &Case<'_>) -> Option<Finding> {
    let words = case.args.words();
    if let ["systemctl", "reload-daemon"] | ["systemctl", "daemon", "reload"] | ["systemctl", "reload", "daemon"] =
        words[..]
    {
        return case.offer(
            say!("The command is called `daemon-reload`, in one word."),
            Args::new(&["systemctl", "daemon-reload"]),
        );
    }
    let Some(unknown) = unknown_name(case, "command") else {
        return match words[..] {
            ["systemctl", verb] if is_among(verb, "start stop restart enable disable") => {
                Some(say!("`systemctl {verb}` needs the name of a service, such as `kubelet`."))
            }
            ["service", name, _] => unit(case, name),
            _ => unit(case, &unknown_name(case, "unit")?.word),
        };
    };

    match words[..] {
        ["systemctl", unit, verb] if unknown.names.iter().any(|name| name == verb) => case.offer(
            say!("`systemctl` expects the command first, and then the service.").at(unit),
            case.args.splice(1..3, &[verb, unit]),
        ),
        ["service", verb, unit] if unknown.names.iter().any(|name| name == verb) => case.offer(
            say!("Unlike `systemctl`, `service` expects the service first, and then the command."),
            case.args.splice(1..3, &[unit, verb]),
        ),
        [_, "log" | "logs", unit] => case.offer(
            say!("`systemctl` has no command for logs. `journalctl -u` shows the log of a service."),
            Args::new(&["journalctl", "-u", unit]),
        ),
        _ => misspelled_command(case, &unknown),
    }
}

/// A service that does not start, or whose status shows that it does not run.
fn failed_unit(case: &Case<'_>) -> Option<Finding> {
    let words = case.args.words();
    let operands: Vec<&str> = words[1..].iter().copied().filter(|word| !word.starts_with('-')).collect();
    let [verb @ ("status" | "start" | "restart"), unit] = operands[..] else { return None };
    let unit = unit.trim_end_matches(".service");
    let topic = match unit {
        "kubelet" | "containerd" => topic("Node", "", &case.run.hostname()?),
        _ => topic("unit", "", unit),
    };

    // After `systemctl stop`, you look at the status to see that it has worked.
    let runs = case.search.evidence.lines.iter().flat_map(|line| line.runs());
    let has_stopped = runs.into_iter().any(|run| run.args.ends_with(&["stop".to_owned(), unit.to_owned()]));
    match verb {
        "status" if has_stopped => None,
        "status" => case.new_cause(&topic),
        _ => case.cause(&topic),
    }
}

fn units(case: &Case<'_>) -> Vec<String> {
    let files = ["/etc/systemd/system", "/lib/systemd/system"].into_iter().flat_map(|directory| case.list(directory));
    files.filter_map(|file| file.strip_suffix(".service").map(str::to_owned)).collect()
}

/// You look for a component of the control plane as if it were installed on the node.
pub fn static_pod(case: &Case<'_>, name: &str) -> Option<Finding> {
    if !is_among(name, STATIC_PODS) || !case.exists("/etc/kubernetes/kubelet.conf") {
        return None;
    }

    let finding = say!(
        "With kubeadm, `{name}` is a static pod, not a service of systemd. The kubelet runs it from \
         `/etc/kubernetes/manifests`, and `crictl` shows its container and its log."
    );
    Some(finding.at(name).see("kubelet"))
}

fn unit(case: &Case<'_>, name: &str) -> Option<Finding> {
    let units = units(case);
    if units.iter().any(|unit| unit == name) {
        return None;
    }
    if let Some(finding) = static_pod(case, name) {
        return Some(finding);
    }
    if name == "docker" && units.iter().any(|unit| unit == "containerd") {
        return case.offer_target(
            say!("The container runtime of this node is `containerd`, not Docker.").at(name),
            case.args.replace_part(name, "containerd"),
        );
    }

    let unit = closest(name, &units)?;
    case.offer_target(
        say!("There is no service `{name}`, but there is `{unit}`.").at(name),
        case.args.replace_part(name, unit),
    )
}

fn journalctl(case: &Case<'_>) -> Option<Finding> {
    let words = case.args.words();
    match words.windows(2).find(|pair| pair[0] == "--unit" || pair[0].starts_with('-') && pair[0].ends_with('u')) {
        Some(pair) => unit(case, pair[1].trim_end_matches(".service")),
        None => {
            let name = units(case)
                .into_iter()
                .find(|unit| case.args.has(unit) && !case.args.has("-t") && !case.args.has("-g"))?;
            case.confirm(
                say!("`journalctl` needs `-u` before the name of a service.").at(&name),
                case.args.replace(&name, &["-u", &name]),
            )
        }
    }
}

/// A file in `/var/log` for a service, which logs to the journal.
fn log_file(case: &Case<'_>) -> Option<Finding> {
    let path = case.args.0.last().filter(|path| case.path(path).starts_with("/var/log/") && !case.exists(path))?;
    let name = shell::path::file_name(path).trim_end_matches(".log");
    if !units(case).iter().any(|unit| unit == name) {
        return None;
    }

    case.offer(
        say!("The service `{name}` logs to the journal of systemd, not to a file of its own.").at(path),
        Args::new(&["journalctl", "-u", name]),
    )
}

fn apt(case: &Case<'_>) -> Option<Finding> {
    let unknown = unknown_name(case, "version").filter(|unknown| !unknown.names.is_empty())?;
    let typed = &unknown.word;
    let release = typed.trim_start_matches('v').split('-').next();
    let finding = match unknown.names.iter().find(|version| version.split('-').next() == release) {
        Some(version) => {
            let finding = say!("apt needs the exact version of the package, which is `{version}`.");
            return case.offer(finding.at(typed), case.args.replace_part(typed, version));
        }
        None => say!(
            "Your package sources have no version `{typed}`. `apt-cache madison PACKAGE` lists those that they have."
        ),
    };
    Some(finding.at(typed))
}

fn crictl(case: &Case<'_>) -> Option<Finding> {
    let words = case.args.words();
    if let Some(unknown) = unknown_name(case, "command") {
        if is_among(&unknown.word, "get list ls container containers") {
            let command = words.iter().copied().find(|word| is_among(word, "pods images")).unwrap_or("ps");
            let finding = say!(
                "`crictl` has no command `{}`. It lists containers with `ps`, and pods with `pods`.",
                unknown.word
            );
            return case.offer(finding.at(&unknown.word), Args::new(&["crictl", command]));
        }
        return misspelled_command(case, &unknown);
    }

    match words[..] {
        [_, verb @ ("logs" | "inspect" | "stop" | "rm"), .., name]
        | [_, verb @ "exec", "-it", name, ..]
        | [_, verb @ "exec", name, ..]
            if !name.starts_with('-') && !name.chars().all(|c| c.is_ascii_hexdigit()) =>
        {
            Some(
                say!(
                    "`crictl {verb}` needs the ID of a container, not a name. `crictl ps -a` shows the IDs in its \
                     first column."
                )
                .at(name),
            )
        }
        _ => None,
    }
}

fn ssh(case: &Case<'_>) -> Option<Finding> {
    let host = &unknown_name(case, "host")?.word;
    let nodes = &case.search.evidence.nodes;
    let finding = say!("No machine is called `{host}`. The nodes are {}.", listed(nodes, "and")).at(host);
    if let Some(node) = closest(host, nodes) {
        return case.offer_target(finding, case.args.replace_part(host, node));
    }

    let shell =
        say!("`{host}` is a pod, and `ssh` only reaches nodes. `kubectl exec` opens a shell in a pod.").at(host);
    case.confirm(shell, Args::new(&["kubectl", "exec", "-it", host, "--", "sh"])).or(Some(finding))
}

fn connection(case: &Case<'_>) -> Option<Finding> {
    let FailedConnection { host, port, cause } = &*case.run.fact()?;
    match cause {
        ConnectionCause::ServerWithoutTls | ConnectionCause::UntrustedServer | ConnectionCause::WrongServerName
            if !case.search.is_open() =>
        {
            None
        }
        ConnectionCause::ClientWithoutTls => {
            Some(say!("Port {port} only speaks TLS, so the address has to begin with `https://`."))
        }
        ConnectionCause::ServerWithoutTls => Some(case.search.offer(
            say!("Port {port} has no TLS, so the address has to begin with `http://`."),
            case.text.replace("https://", "http://"),
        )),
        ConnectionCause::UntrustedServer | ConnectionCause::WrongServerName
            if case.program() == "curl" && !case.args.has("--cacert") =>
        {
            Some(say!(
                "`curl` cannot verify the certificate of `{host}`. Name its authority with `--cacert`, or skip the \
                 check with `-k`."
            ))
        }
        ConnectionCause::NoClientCertificate => {
            Some(say!("This server requires a client certificate. Pass one with `--cert` and `--key`."))
        }
        ConnectionCause::NoSuchHost if case.search.evidence.nodes.contains(&case.run.hostname()?) => {
            let services = case.query(&Args::new(&["kubectl", "get", "services", "-A", "-o", "json"]))?;
            let service = services["items"]
                .items()
                .iter()
                .find(|service| service["metadata"]["name"].as_str() == host.split('.').next())?;
            let finding = say!(
                "Only pods can resolve the name of a Service, because nodes do not use the cluster's DNS. From a \
                 node, use its cluster IP."
            );
            case.offer(
                finding.at(host).see("cluster-dns"),
                case.args.replace_part(host, service["spec"]["clusterIP"].as_str()?),
            )
        }
        _ => None,
    }
}

fn grep(case: &Case<'_>) -> Option<Finding> {
    let pattern = case.args.0.get(1).filter(|word| case.run.code() == Some(1) && !word.starts_with('-'))?;
    let (finding, option) = match pattern.contains('|') {
        true => (say!("`|` only means \"or\" in a pattern if you add `-E`."), "-E"),
        false => (
            say!(
                "`grep` is case-sensitive, and `{pattern}` only occurs with other capitalization. `-i` ignores the \
                 case."
            ),
            "-i",
        ),
    };

    // The text may have appeared since.
    let finding = case.confirm(finding.at(pattern), case.args.splice(1..1, &[option]))?;
    (!case.search.trial(&case.text)?.works()).then_some(finding)
}

fn jq(case: &Case<'_>) -> Option<Finding> {
    let text = &case.text;
    let before = text[..case.source.span.start].trim_end().strip_suffix('|')?.trim_end();
    let flag = if before.contains("etcdctl") { "-w json" } else { "-o json" };
    let finding = say!("`jq` reads JSON, but the command before it prints another format. Add `{flag}`.");
    let corrected = format!("{} {flag}", before.replace(" -o yaml", ""));
    (!before.contains("json")).then(|| case.search.confirm(finding, replaced(text, 0..before.len(), &corrected)))?
}
