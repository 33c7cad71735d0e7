//! What commands and options are for. A reply uses these words to say what a try lacks, without giving the answer.

use super::call::Call;
use super::fit::code;
use super::kubectl;

const SENDS_MANIFEST: &str = "sends a manifest";
const LISTS_EVENTS: &str = "lists events";
const LISTS_OBJECTS: &str = "lists objects";

/// By program and subcommands: the looks, and what drills ask for. Commands that can replace each other have the same words.
const COMMANDS: &[(&str, &str, &str)] = &[
    ("cat", "", "prints a file"),
    ("crictl", "logs", "reads a log in the container runtime"),
    ("crictl", "pods", "lists the sandboxes of a node"),
    ("crictl", "ps", "lists the containers of a node"),
    ("curl", "", "fetches a page"),
    ("docker", "exec", "runs a program in a running container"),
    ("docker", "images", "lists images"),
    ("docker", "ps", "lists containers"),
    ("docker", "run", "starts a new container"),
    ("etcdctl", "auth disable", "turns authentication off"),
    ("etcdctl", "auth enable", "turns authentication on"),
    ("etcdctl", "auth status", "shows whether authentication is on"),
    ("etcdctl", "compaction", "deletes old revisions"),
    ("etcdctl", "defrag", "shrinks the database file"),
    ("etcdctl", "del", "deletes keys"),
    ("etcdctl", "elect", "takes part in an election"),
    ("etcdctl", "endpoint hashkv", "shows a hash of each member's data"),
    ("etcdctl", "endpoint health", "tests whether members answer"),
    ("etcdctl", "endpoint status", "shows the current state of members"),
    ("etcdctl", "get", "reads keys"),
    ("etcdctl", "lease grant", "creates a lease"),
    ("etcdctl", "lease keep-alive", "renews a lease"),
    ("etcdctl", "lease list", "lists leases"),
    ("etcdctl", "lease revoke", "ends a lease"),
    ("etcdctl", "lease timetolive", "shows the time that a lease has left"),
    ("etcdctl", "lock", "takes a lock"),
    ("etcdctl", "member list", "lists the names and addresses of members"),
    ("etcdctl", "move-leader", "hands the leadership over"),
    ("etcdctl", "put", "writes one key"),
    ("etcdctl", "role add", "creates a role"),
    ("etcdctl", "role grant-permission", "gives a role access to keys"),
    ("etcdctl", "snapshot save", "saves a snapshot"),
    ("etcdctl", "txn", "runs a transaction"),
    ("etcdctl", "user add", "creates a user"),
    ("etcdctl", "user grant-role", "gives a user a role"),
    ("etcdctl", "watch", "prints the changes of keys"),
    ("etcdutl", "snapshot status", "examines a snapshot"),
    ("helm", "history", "lists the revisions of a release"),
    ("helm", "list", "lists releases"),
    ("hostname", "", "prints the name of its machine"),
    ("iptables-save", "", "prints the kernel's forwarding rules"),
    ("journalctl", "", "prints the journal of systemd"),
    ("kubeadm", "certs check-expiration", "shows when certificates expire"),
    ("kubeadm", "token list", "lists tokens"),
    ("kubeadm", "upgrade plan", "shows the possible upgrades"),
    ("kubeadm", "version", "shows the version of kubeadm"),
    ("kubectl", "annotate", "changes an object's annotations"),
    ("kubectl", "api-resources", "lists the kinds of the API"),
    ("kubectl", "api-versions", "lists the groups and versions of the API"),
    ("kubectl", "apply", SENDS_MANIFEST),
    ("kubectl", "auth can-i", "asks whether a request is allowed"),
    ("kubectl", "config set-context", "changes a context"),
    ("kubectl", "config use-context", "switches to another context"),
    ("kubectl", "cordon", "closes a node to new pods"),
    ("kubectl", "debug", "adds a container for debugging"),
    ("kubectl", "delete", "deletes objects"),
    ("kubectl", "describe", "shows the details of an object"),
    ("kubectl", "drain", "evicts the pods of a node"),
    ("kubectl", "events", LISTS_EVENTS),
    ("kubectl", "exec", "runs a program in a pod"),
    ("kubectl", "get", LISTS_OBJECTS),
    ("kubectl", "label", "changes an object's own labels"),
    ("kubectl", "logs", "prints the log of a container"),
    ("kubectl", "rollout history", "lists revisions"),
    ("kubectl", "rollout pause", "pauses the updates of a Deployment"),
    ("kubectl", "rollout restart", "replaces the pods with the same version"),
    ("kubectl", "rollout undo", "returns to an earlier revision"),
    ("kubectl", "scale", "changes the number of replicas"),
    ("kubectl", "set env", "changes the variables of a container"),
    ("kubectl", "set image", "changes the image of a container"),
    ("kubectl", "set resources", "changes requests and limits"),
    ("kubectl", "set selector", "changes the selector of a Service"),
    ("kubectl", "taint", "changes the taints of a node"),
    ("kubectl", "top", "shows the use of CPU and memory"),
    ("kubectl", "uncordon", "opens a node to new pods"),
    ("kubectl", "version", "shows the versions of kubectl and the API server"),
    ("ls", "", "lists files"),
    ("ping", "", "tests whether a machine answers"),
    ("ps", "", "lists the processes of its machine"),
    ("systemctl", "is-active", "shows the state of a service"),
    ("systemctl", "status", "shows the state of a service"),
    ("wget", "", "fetches a page"),
];

/// By program and long name. A change without one of its options shows in the state, so most of those need no row.
const OPTIONS: &[(&str, &str, &str)] = &[
    ("etcdctl", "cacert", "names the CA that you trust"),
    ("etcdctl", "cert", "presents a certificate"),
    ("etcdctl", "key", "names the key of your certificate"),
    ("etcdctl", "write-out", "chooses the format"),
    ("kubectl", "container", "chooses the container"),
    ("kubectl", "dry-run", "keeps the request from being stored"),
    ("kubectl", "filename", "reads a file"),
    ("kubectl", "image", "sets the image"),
    ("kubectl", "kustomize", "reads a kustomization"),
    ("kubectl", "output", "chooses the format"),
    ("kubectl", "previous", "reads the log from before the restart"),
    ("kubectl", "show-labels", "shows the labels"),
    ("kubectl", "timestamps", "adds the time to each line"),
];

/// What a call does, in words that can follow "a command that".
pub(super) fn of_call(call: &Call) -> Option<String> {
    let creates = |kind: &str| format!("creates an object of the kind {}", code(kubectl::api_name(kind)));
    let verb = match (call.program.as_str(), call.verb.as_str()) {
        ("kubectl", "create") if call.kind.is_empty() => return Some(SENDS_MANIFEST.to_owned()),
        ("kubectl", "create" | "run") => return Some(creates(&call.kind)),
        ("kubectl", "expose") => return Some(creates("service")),
        ("kubectl", "get") if call.kind == "event" => return Some(LISTS_EVENTS.to_owned()),
        ("kubectl", verb) if verb.starts_with("top ") => "top",
        (_, verb) => verb,
    };
    COMMANDS.iter().find(|(program, own, _)| *program == call.program && *own == verb).map(|row| row.2.to_owned())
}

/// The same for a call of the solution, with the kind that it lists.
pub(super) fn of_model(model: &Call) -> Option<String> {
    let purpose = of_call(model)?;
    if purpose == LISTS_OBJECTS && !model.kind.is_empty() {
        return Some(format!("{purpose} of the kind {}", code(kubectl::api_name(&model.kind))));
    }
    Some(purpose)
}

/// What an option of a call does, in words that can follow "the option that".
pub(super) fn of_option(call: &Call, name: &str) -> Option<&'static str> {
    if name == "output" && call.option(name) == Some("wide") {
        return Some("adds columns");
    }
    OPTIONS.iter().find(|(program, own, _)| *program == call.program && *own == name).map(|row| row.2)
}

/// Whether two calls take the same arguments for the same purpose.
pub(super) fn is_same_command(own: &Call, model: &Call) -> bool {
    let purpose = of_call(own);
    purpose == of_call(model) && (own.title() == model.title() || purpose.as_deref() == Some(SENDS_MANIFEST))
}

/// A sentence on what a call does instead of what the solution's does, if both are known.
pub(super) fn contrast(own: &Call, model: &Call) -> Option<String> {
    let done = of_call(own).filter(|done| Some(done) != of_call(model).as_ref())?;
    Some(format!("{} {done}, but the task needs a command that {}.", code(&own.title()), of_model(model)?))
}
