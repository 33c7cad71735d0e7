//! The commands for common tasks.
//!
//! A line of `tasks.txt` is `WORDS | ANSWER | NOTE`, and the first one that fits a question counts. `&` separates groups
//! of words, of which the question needs one each. It may also have the words after a `+`, but no other word that means
//! anything. A word that ends in `*` stands for all that begin with it, and `KIND` for a kind of Kubernetes. The first
//! code in an answer is offered, unless it has a placeholder in capitals.

use crate::finding::{is_among, is_number};

const TASKS: &str = include_str!("tasks.txt");

/// The resources, each with its other names.
const KINDS: &str = "pods pod po, deployments deployment deploy, services service svc, nodes node, namespaces \
                     namespace ns, configmaps configmap, secrets secret, replicasets replicaset, statefulsets \
                     statefulset, daemonsets daemonset, cronjobs cronjob, jobs job, ingresses ingress, pvc pvcs claim \
                     claims, pv pvs volume volumes, roles role, serviceaccounts serviceaccount, events event";

/// Words that any request for a command may have, besides those that the search ignores.
const FILLERS: &str = "all command current im k8s kubectl kubernetes like need now one out please want way whats";
/// Words that the search ignores, but that ask for something else than a command.
const OTHER_QUESTIONS: &str = "because did difference does happen happens if instead mean should when where who why";

pub struct Task {
    pub answer: String,
    /// A line that you can run as it is.
    pub command: Option<String>,
    pub note: String,
}

/// The task that these lowercase words ask for. Without Kubernetes, only those of other tools count.
pub fn find(words: &[&str], has_kubernetes: bool) -> Option<Task> {
    let names = words.iter().find_map(|word| KINDS.split(", ").find(|names| is_among(word, names))).unwrap_or_default();
    let kind = names.split(' ').next()?;
    let is_in = |word: &str, group: &str| {
        group.split(' ').any(|wanted| match wanted.strip_suffix('*') {
            _ if wanted == "KIND" => is_among(word, names),
            Some(start) => word.starts_with(start),
            None => word == wanted,
        })
    };
    let subject = meaningful(words);

    TASKS.lines().find_map(|line| {
        let [known, answer, note] = line.split(" | ").collect::<Vec<_>>()[..] else { return None };
        let mut groups = known.split(" + ").next()?.split(" & ");
        let is_asked = groups.all(|group| words.iter().any(|word| is_in(word, group)));
        let is_all_of_it = subject.iter().all(|word| is_in(word, known));
        if !is_asked || !is_all_of_it || !has_kubernetes && answer.contains("`kube") {
            return None;
        }

        let answer = answer.replace("KIND", kind);
        let has_placeholder =
            |code: &str| code.as_bytes().windows(2).any(|pair| pair.iter().all(u8::is_ascii_uppercase));
        let command = answer.split('`').nth(1).filter(|code| !has_placeholder(code)).map(str::to_owned);
        Some(Task { answer, command, note: note.to_owned() })
    })
}

/// The words that a task has to account for.
fn meaningful<'a>(words: &[&'a str]) -> Vec<&'a str> {
    let is_filler = |word: &str| lesson::search::is_stop_word(word) || is_among(word, FILLERS) || is_number(word);
    let mut found = words.to_vec();
    found.retain(|word| !is_filler(word) || is_among(word, OTHER_QUESTIONS));

    // `what restarts a pod` does not ask how you do it.
    if matches!(words, ["what", next, ..] if !is_filler(next)) {
        found.push("what");
    }
    found
}
