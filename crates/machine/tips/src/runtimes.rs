//! `docker`, `podman` and `ctr`, which each see other containers than the kubelet does.

use crate::case::Case;
use crate::finding::{Finding, is_among, say};
use shell::record::Stage;

pub fn explain(case: &Case<'_>) -> Option<Finding> {
    let words = case.args.words();
    match words[..] {
        ["ctr", _, "ls" | "list", ..]
            if case.has_succeeded() && !is_among(words[1], "ns namespace namespaces plugins") =>
        {
            let finding = say!(
                "containerd keeps the containers and images of Kubernetes in its namespace `k8s.io`, and `ctr` looks \
                 in `default`."
            );
            case.confirm(finding, case.args.splice(1..1, &["-n", "k8s.io"]))
        }
        ["docker", "ps", ..] if case.line.stage() != Stage::Ended(0) || case.is_alone() && !has_used_docker(case) => {
            let finding =
                say!("The cluster runs its containers with containerd, so `docker` does not see them. `crictl` does.");
            case.confirm(finding.at("docker"), case.args.splice(0..1, &["crictl"]))
        }
        _ if !case.has_failed() || !is_among(words[0], "docker podman") => None,
        [_, "build", ..] if !words.iter().any(|word| case.is_directory(word)) => case.offer(
            say!("`build` needs the directory to build from, its context. A dot at the end means the current one."),
            case.args.add(&["."]),
        ),
        [_, "build", .., "."] if !case.args.has("-f") && !case.exists("Containerfile") => {
            crate::files::missing(case, "Dockerfile")
        }
        [_, "logs", name] => case.confirm(
            say!("`{name}` is a pod, which `{}` does not see. Use `kubectl logs`.", words[0]),
            case.args.splice(0..1, &["kubectl"]),
        ),
        _ => None,
    }
}

fn has_used_docker(case: &Case<'_>) -> bool {
    case.search.trial("docker images -q").is_none_or(|trial| !trial.job.stdout().is_empty())
}
