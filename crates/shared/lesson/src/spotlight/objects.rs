//! The objects that a `kubectl` command, a manifest or a sentence names.

use protocol::{Part, Program};

use super::script::Command;
use super::{Objects, Target, named};
use crate::block::{Block, Inline};

const DEFAULT_NAMESPACE: &str = "default";

/// The kinds that the pictures show, with their short names in `kubectl`.
const KINDS: [(&str, &str); 19] = [
    ("ConfigMap", "cm"),
    ("CronJob", "cj"),
    ("DaemonSet", "ds"),
    ("Deployment", "deploy"),
    ("Gateway", "gtw"),
    ("HTTPRoute", "httproute"),
    ("HorizontalPodAutoscaler", "hpa"),
    ("Ingress", "ing"),
    ("Job", "job"),
    ("NetworkPolicy", "netpol"),
    ("Node", "no"),
    ("PersistentVolume", "pv"),
    ("PersistentVolumeClaim", "pvc"),
    ("Pod", "po"),
    ("ReplicaSet", "rs"),
    ("ReplicationController", "rc"),
    ("Secret", "secret"),
    ("Service", "svc"),
    ("StatefulSet", "sts"),
];

/// The options of `kubectl` whose value may be the next word.
pub(crate) const WITH_VALUE: [&str; 14] = [
    "-c",
    "-f",
    "-k",
    "-l",
    "-n",
    "-o",
    "-p",
    "--as",
    "--for",
    "--image",
    "--name",
    "--namespace",
    "--raw",
    "--selector",
];

/// The kind that a word such as `deploy` or `networkpolicies` stands for.
pub(crate) fn kind_of(word: &str) -> Option<&'static str> {
    let word = word.split('.').next()?.to_lowercase();
    let is_named = |(kind, short): &&(&str, &str)| {
        let kind = kind.to_lowercase();
        let plural = kind.strip_suffix('y').map_or_else(|| format!("{kind}es"), |stem| format!("{stem}ies"));
        word == *short || word == kind || word == plural || word.strip_suffix('s') == Some(&kind)
    };
    KINDS.iter().find(is_named).map(|(kind, _)| *kind)
}

/// What shows the objects of a resource: themselves, or what they belong to.
fn target(resource: &str, namespace: Option<&str>, name: Option<&str>) -> Option<Target> {
    // What the shell expands is not known. A lab's placeholder stays, for `Spotlight::filled`.
    let name = name.filter(|name| !name.replace("{{", "").contains(['$', '{']));
    let kind = match resource.to_lowercase().trim_end_matches('s') {
        "endpoint" | "endpointslice" | "ep" => "Service",
        "binding" => "Pod",
        "lease" if namespace == Some("kube-node-lease") => return name.map(|node| Program::Kubelet.on(node).into()),
        "lease" => return name.map(named).filter(|part| part.program().is_some()).map(Target::Part),
        _ => kind_of(resource)?,
    };

    match (kind, name) {
        ("Node", Some(node)) => Some(Target::Part(Part::Node(node.to_owned()))),
        _ => Some(Target::Objects(Objects {
            kind: kind.to_owned(),
            namespace: namespace.map(str::to_owned),
            name: name.map(str::to_owned),
        })),
    }
}

/// What the arguments of a `kubectl` command name, apart from files. `known` are the targets of the earlier commands.
pub(super) fn of_kubectl(command: &Command, known: &[Target]) -> Vec<Target> {
    let is_everywhere = command.words.iter().any(|word| word == "-A" || word == "--all-namespaces");
    let namespace = command.option(&["-n", "--namespace"]).or((!is_everywhere).then_some(DEFAULT_NAMESPACE));
    let one = |resource, name| Vec::from_iter(target(resource, namespace, Some(name)));
    let listed = |words: &[&str]| of_resources(words, namespace);

    let targets = match command.operands(&WITH_VALUE)[..] {
        ["run" | "exec" | "logs" | "attach" | "debug" | "port-forward", name, ..] if !name.contains('/') => {
            one("pod", name)
        }
        ["logs"] => listed(&["pods"]),
        ["cordon" | "uncordon" | "drain", node, ..] => one("node", node),
        ["create", resource @ ("secret" | "service"), _, name, ..] => one(resource, name),
        ["events"] => listed(&Vec::from_iter(command.option(&["--for"]))),
        ["expose", ref words @ ..] => {
            let own_name = words.last().and_then(|word| word.rsplit('/').next());
            let service = target("service", namespace, command.option(&["--name"]).or(own_name));
            service.into_iter().chain(listed(words)).collect()
        }
        ["set" | "rollout", _, ref words @ ..] | [_, ref words @ ..] => listed(words),
        [] => Vec::new(),
    };

    // Generators label pods with the name of their workload.
    let value = command.option(&["-l", "--selector"]).and_then(|selector| selector.split_once('='));
    let is_selected = |target: &&Target| match (target, value) {
        (Target::Objects(objects), Some((key, name))) => {
            objects.name.as_deref() == Some(name) && (objects.kind == "Service") == key.ends_with("service-name")
        }
        _ => false,
    };
    known.iter().rfind(is_selected).map_or(targets, |workload| vec![workload.clone()])
}

/// Reads `pod/a service/b`, or `pods,services a b`. Labels and the like may follow.
fn of_resources(words: &[&str], namespace: Option<&str>) -> Vec<Target> {
    let words: Vec<&str> = words.iter().copied().take_while(|word| !word.contains('=')).collect();
    let Some((resources, names)) = words.split_first() else { return Vec::new() };
    if resources.contains('/') {
        let pairs = words.iter().filter_map(|word| word.split_once('/'));
        return pairs.filter_map(|(resource, name)| target(resource, namespace, Some(name))).collect();
    }

    let names: Vec<Option<&str>> =
        if names.is_empty() { vec![None] } else { names.iter().copied().map(Some).collect() };
    let of_resource = |resource| names.iter().filter_map(move |name| target(resource, namespace, *name));
    resources.split(',').flat_map(of_resource).collect()
}

/// The objects of a manifest, which may have several documents.
pub(super) fn of_manifest(text: &str) -> Vec<Target> {
    let of_document = |document: &str| {
        let kind = document.lines().find_map(|line| line.strip_prefix("kind:"))?;
        let (_, metadata) = document.split_once("\nmetadata:")?;

        let mut lines = metadata.lines();
        let first_line = lines.next().into_iter();
        let own_lines = first_line.chain(lines.take_while(|line| line.starts_with(' ')));
        let words: Vec<&str> = own_lines.flat_map(|line| line.split([' ', ',', '{', '}'])).collect();
        let field = |key: &str| words.iter().copied().skip_while(|word| *word != key).nth(1);

        target(kind.trim(), field("namespace:").or(Some(DEFAULT_NAMESPACE)), Some(field("name:")?))
    };
    text.split("\n---").filter_map(of_document).collect()
}

/// The objects that a text names by their kind, as in "the Service `shop`".
pub(crate) fn of_text(blocks: &[Block]) -> Vec<Target> {
    let of_pair = |pair: &[Inline]| {
        let (Inline::Code(name), before) = pair.split_last()? else { return None };
        let before = crate::inline_text(before);
        let is_name = |letter: char| letter.is_ascii_lowercase() || letter.is_ascii_digit() || "-{}".contains(letter);

        let kind = before.split_whitespace().next_back().filter(|_| name.chars().all(is_name))?;
        // Short names such as `no` are ordinary words.
        let is_spelled_out = kind_of(kind)?.eq_ignore_ascii_case(kind);
        target(kind, None, Some(name)).filter(|_| is_spelled_out)
    };

    let of_block = |block: &Block| match block {
        Block::Paragraph(spans) => (1..=spans.len()).filter_map(|end| of_pair(&spans[..end])).collect(),
        Block::List { items, .. } => items.iter().flat_map(|item| of_text(item)).collect(),
        _ => Vec::new(),
    };
    blocks.iter().flat_map(of_block).collect()
}
