//! Commands and flags from other tools, and from [older releases](outdated). No declaration has them, so they are listed.

use super::Call;
use crate::finding::{Finding, is_among, say};
use lesson::outdated;

/// The release of etcd in which `etcdctl` has lost its commands for files, and `etcdutl` those for version 2.
const REMOVALS: cobra::Version = cobra::Version(3, 6);

/// The tool, its first words with `|` between alternatives, their replacement if there is one, and the reason.
const COMMANDS: &[(&str, &str, &str, &str)] = &[
    (
        "etcdctl",
        "member|cluster health",
        "endpoint health --cluster",
        "is not a command. `endpoint health` checks the members.",
    ),
    (
        "etcdctl",
        "member|cluster status",
        "endpoint status --cluster -w table",
        "is not a command. `endpoint status` shows the state of the members.",
    ),
    (
        "etcdctl",
        "status|leader",
        "endpoint status --cluster -w table",
        "is not a command. `endpoint status` shows the state of the members, and which one leads.",
    ),
    ("kubectl", "create pod|pods|po", "run", "is not a command. You create a single pod with `kubectl run`."),
    ("kubectl", "deploy", "", "is not a command. `kubectl create deployment NAME --image=IMAGE` creates a Deployment."),
    (
        "kubectl",
        "set volume|volumes",
        "",
        "only exists in OpenShift. To mount a ConfigMap or a claim, add it to the pod's `volumes` and to the \
         container's `volumeMounts`, with `kubectl edit`.",
    ),
    ("kubectl", "ps", "get pods", "is a command of Docker. `kubectl get pods` lists what runs."),
    ("kubectl", "rollback", "rollout undo", "is not a command. `rollout undo` returns to the previous revision."),
    (
        "kubectl",
        "restart pod|pods|po",
        "",
        "is not a command, because pods cannot be restarted. Delete the pod so that its controller replaces it, or \
         use `rollout restart` on its Deployment.",
    ),
    ("kubectl", "stop", "", "is not a command. Delete a pod, or scale its Deployment to 0 replicas."),
    (
        "kubectl",
        "ssh|shell",
        "",
        "is not a command. `kubectl exec -it POD -- sh` opens a shell in a pod, and `ssh` one on a node.",
    ),
    ("kubectl", "untaint", "", "is not a command. `kubectl taint` removes a taint if you put `-` after it."),
    ("kubectl", "unlabel", "", "is not a command. `kubectl label` removes a label if you put `-` after its key."),
    ("kubectl", "undrain", "uncordon", "is not a command. `uncordon` lets a drained node accept pods again."),
    (
        "kubectl",
        "get context|contexts",
        "config get-contexts",
        "asks the cluster, but contexts are in your kubeconfig. `config get-contexts` lists them.",
    ),
    ("kubectl", "get log|logs", "logs", "looks for a type of object, but `logs` is a command of its own."),
    (
        "kubectl",
        "get container|containers",
        "get pods",
        "fails because containers are parts of pods, not objects of their own.",
    ),
    (
        "kubectl",
        "get|create user|users",
        "",
        "fails because Kubernetes has no objects for users. A user is a name in a certificate or a token.",
    ),
    (
        "kubectl",
        "use|set|switch namespace|ns",
        "config set-context --current --namespace",
        "is not a command. Your default namespace is a setting of the context.",
    ),
    (
        "kubectl",
        "config use-namespace|set-namespace",
        "config set-context --current --namespace",
        "is not a command. Your default namespace is a setting of the context.",
    ),
];

/// The beginning of a command, its flags that do not exist, and what to do instead.
const FLAGS: &[(&str, &str, &str)] = &[
    ("etcdctl get", "--all -a -A", "does not exist. `get \"\" --prefix` reads all keys."),
    (
        "etcdctl put",
        "-f --file --from-file",
        "does not exist. `put` reads a file from standard input: `put KEY < FILE`.",
    ),
    ("etcdctl get", "--watch -f --follow", "does not exist. `etcdctl watch` follows the changes of a key."),
    (
        "etcdctl snapshot save",
        "--data-dir",
        "belongs to `snapshot restore`. `snapshot save` asks a running member, and only needs the file to write.",
    ),
    ("kubectl run", "-d --detach", "is a flag of Docker. A pod always runs in the background, so leave it out."),
    (
        "kubectl create deployment",
        "--env --labels -l",
        "only exists for `run`. Create the Deployment first, and then use `kubectl set env` or `kubectl label`.",
    ),
];

/// Flags that mean the same in different tools or releases.
const SYNONYMS: &[&str] = &[
    "--cacert --ca-file --ca --trusted-ca-file",
    "--cert --cert-file",
    "--key --key-file",
    "--endpoints --peers -C --host --server",
    "--write-out --output -o --format",
    "--prefix --recursive -r",
    "--user --username -u",
    "--rev --after-index --revision --to-revision",
    "--print-value-only --value-only --values-only",
    "--namespace --ns",
    "--selector --label --labels",
    "--all-namespaces --all -a",
    "--filename --file",
    "--follow --watch -w",
    "--env -e",
    "--port -p",
    "--tail --lines",
    "--from-literal --literal",
    "--delete-emptydir-data --delete-local-data",
];

/// A command that has moved from `etcdctl` to `etcdutl`, which takes no flags for a connection.
fn moved(call: &Call<'_>) -> Option<Finding> {
    let has_data_dir = call.args.0.iter().any(|word| word.starts_with("--data-dir"));
    let command = match (&call.path[..], call.word.as_deref()) {
        _ if call.tool != "etcdctl" || call.version < REMOVALS => return None,
        (["snapshot"], Some("restore")) => "snapshot restore",
        (["snapshot"], Some("status")) => "snapshot status",
        (["defrag"], _) if has_data_dir => "defrag --data-dir",
        _ => return None,
    };

    let args = call.without(&outdated::CONNECTION_FLAGS);
    call.offer(say!("{}", outdated::moved_to_etcdutl(command)), args.splice(0..1, &["etcdutl"]))
}

pub fn command(call: &Call<'_>) -> Option<Finding> {
    if call.tool == "etcdctl"
        && let ["get" | "del" | "status", "user" | "role" | "auth", ..] = call.positionals()[..]
        && (call.is_group || call.operands().len() == 2)
    {
        return super::commands::rearranged(call, &call.positionals());
    }
    if !call.has_failed() && !call.is_group {
        return None;
    }

    if let Some(finding) = moved(call) {
        return Some(finding);
    }

    let words = call.positionals();
    match (call.tool, &words[..]) {
        ("etcdctl", [word @ ("ls" | "list" | "keys"), rest @ ..]) => {
            let prefix = rest.first().map_or("", |prefix| prefix.trim_end_matches('*'));
            let finding = say!(
                "Version 3 of etcd's API has no `{word}` and no directories. `get` with `--prefix --keys-only` lists \
                 keys."
            );
            let args = call.with_positionals(0..2, &["get", prefix, "--prefix", "--keys-only"]);
            return super::commands::rearranged(call, &words)
                .or_else(|| call.offer(finding.at(word), args.replace("--recursive", &[]).replace("-r", &[])));
        }
        ("etcdctl" | "etcdutl", ["restore", ..]) => {
            let args =
                call.without(&["endpoints", "cacert", "cert", "key"]).replace("restore", &["snapshot", "restore"]);
            let finding = say!("`restore` is not a command. `etcdutl snapshot restore` restores a snapshot.");
            return call.offer(finding.at("restore").see("backup-and-restore"), args.splice(0..1, &["etcdutl"]));
        }
        ("etcdutl", ["backup" | "check", ..]) if call.version < REMOVALS => return None,
        ("etcdutl", ["snapshot", "save", ..]) => {
            return call.offer(
                say!("`etcdutl` only works on files. `etcdctl` saves a snapshot of a running member."),
                call.args.splice(0..1, &["etcdctl"]),
            );
        }
        _ => {}
    }

    COMMANDS.iter().chain(outdated::COMMANDS).filter(|(tool, ..)| *tool == call.tool).find_map(
        |(_, pattern, replacement, reason)| {
            let typed = words.get(..pattern.split(' ').count())?;
            pattern
                .split(' ')
                .zip(typed)
                .all(|(choices, word)| choices.split('|').any(|choice| choice == *word))
                .then_some(())?;

            let finding = say!("`{}` {reason}", typed.join(" ")).at(typed.last()?);
            match *replacement {
                "" => Some(finding),
                _ => call
                    .offer(finding, call.with_positionals(0..typed.len(), &replacement.split(' ').collect::<Vec<_>>())),
            }
        },
    )
}

/// Explains the unknown flag `name` in the argument with this index.
pub fn flag(call: &Call<'_>, name: &str, index: usize) -> Option<Finding> {
    let title = call.title();
    if let Some((.., reason)) = FLAGS
        .iter()
        .chain(outdated::FLAGS)
        .find(|(command, names, _)| title.starts_with(command) && is_among(name, names))
    {
        return Some(say!("`{name}` {reason}"));
    }
    if outdated::NEEDLESS_FLAGS.iter().any(|(tool, names)| *tool == call.tool && is_among(name, names)) {
        return call.offer(
            say!("Only older versions of `{}` have `{name}`. Leave it out.", call.tool),
            call.args.splice(index..index + 1, &[]),
        );
    }

    let synonym = |name: &str| {
        let group = SYNONYMS.iter().find(|group| is_among(name, group) && call.flags.spelled(name).is_none())?;
        group.split(' ').find(|other| call.flags.spelled(other).is_some())
    };
    synonym(name)?;

    let names = call.args.0.iter().take_while(|arg| *arg != "--").filter_map(|arg| arg.split('=').next());
    let (old, new): (Vec<&str>, Vec<&str>) = names.filter_map(|name| Some((name, synonym(name)?))).unzip();
    let args = old.iter().zip(&new).fold(call.args.clone(), |args, (old, new)| args.replace_part(old, new));
    let finding =
        say!("`{title}` has no {}. Use {}.", crate::finding::listed(&old, "or"), crate::finding::listed(&new, "and"));
    call.offer_target(finding, args)
}
