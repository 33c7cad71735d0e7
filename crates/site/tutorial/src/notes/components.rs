//! Finds the names of the cluster's components in a sentence.

use std::ops::Range;

/// The ID of each component in `content/components.md`, with its spellings. A space stands for a space, a hyphen or
/// nothing. Longer names come before those that they begin with.
pub(super) const NAMES: [(&str, &[&str]); 11] = [
    ("etcd", &["etcd"]),
    ("kube-apiserver", &["kube api server", "api server", "kube api"]),
    ("kube-scheduler", &["kube scheduler", "scheduler"]),
    ("kube-controller-manager", &["kube controller manager", "controller manager"]),
    ("kubelet", &["kubelet"]),
    ("kube-proxy", &["kube proxy"]),
    ("container-runtime", &["container runtime", "containerd"]),
    ("coredns", &["core dns", "kube dns"]),
    ("controlplane", &["control plane node", "control plane", "master node", "master"]),
    ("worker1", &["worker node", "worker"]),
    // The diagram shows the controllers as the process that runs them.
    (
        "kube-controller-manager",
        &[
            "deployment controller",
            "endpoint controller",
            "endpoints controller",
            "job controller",
            "namespace controller",
            "node controller",
            "replica set controller",
            "replication controller",
        ],
    ),
];

/// The bytes of each name in a text, with the ID of its component.
pub(super) fn named_in(text: &str) -> Vec<(Range<usize>, &'static str)> {
    let mut all: Vec<(Range<usize>, &str)> = Vec::new();
    let mut before = ' ';
    for (at, c) in text.char_indices() {
        let begins_word = c.is_ascii_alphabetic() && !is_part_of_word(before) && !"-_/.:=".contains(before);
        before = c;
        if !begins_word || all.last().is_some_and(|(place, _)| at < place.end) {
            continue;
        }

        if let Some((length, id)) = name_at(&text[at..])
            && !is_other_master(&text[..at], &text[at..])
        {
            all.push((at..at + length, id));
        }
    }
    all
}

/// Scripts without spaces between their words may touch a name.
fn is_part_of_word(c: char) -> bool {
    c.is_alphanumeric() && c < '\u{e00}'
}

fn name_at(text: &str) -> Option<(usize, &'static str)> {
    let initial = text.as_bytes().first()?.to_ascii_lowercase();
    for (id, spellings) in NAMES {
        for spelling in spellings {
            if spelling.as_bytes()[0] == initial
                && let Some(length) = spelled(text, spelling)
            {
                return Some((length, id));
            }
        }
    }
    None
}

/// The length of a name, or of its plural, at the start of a text.
fn spelled(text: &str, spelling: &str) -> Option<usize> {
    let mut rest = text;
    for (index, part) in spelling.split(' ').enumerate() {
        if index > 0 {
            rest = rest.strip_prefix([' ', '-']).unwrap_or(rest);
        }
        rest = rest.split_at_checked(part.len()).filter(|(word, _)| word.eq_ignore_ascii_case(part))?.1;
    }
    rest = rest.strip_prefix('s').unwrap_or(rest);

    // As in `etcd.io` or `etcd-0`, it may be the beginning of another name.
    let goes_on = rest.strip_prefix(['-', '_', '.', '/']).unwrap_or(rest).starts_with(is_part_of_word);
    (!goes_on).then_some(text.len() - rest.len())
}

/// Whether a text begins with the verb, or with Git's branch.
fn is_other_master(before: &str, text: &str) -> bool {
    let is_verb = before.ends_with("to ") && !text.starts_with("master node");
    let follows =
        ["branch", "key", "password", "the", "these", "this", "kubernetes"].map(|word| format!("master {word}"));
    let beginning = text[..text.floor_char_boundary(20)].to_ascii_lowercase();
    beginning.starts_with("master") && (is_verb || follows.iter().any(|words| beginning.starts_with(words)))
}
