//! The commands for common tasks.
//!
//! A line of `tasks.txt` is `WORDS | ANSWER | NOTE`, and the first one that fits a question counts. `&` separates groups
//! of words, of which the question needs one each. A word that ends in `*` stands for all that begin with it, and `KIND`
//! for a kind of Kubernetes. The first code in an answer is offered, unless it has a placeholder in capitals.

const TASKS: &str = include_str!("tasks.txt");

/// The resources, each with its other names.
const KINDS: &str = "pods pod po, deployments deployment deploy, services service svc, nodes node, namespaces \
                     namespace ns, configmaps configmap, secrets secret, replicasets replicaset, statefulsets \
                     statefulset, daemonsets daemonset, cronjobs cronjob, jobs job, ingresses ingress, pvc pvcs claim \
                     claims, pv pvs volume volumes, roles role, serviceaccounts serviceaccount, events event";

pub struct Task {
    pub answer: String,
    /// A line that you can run as it is.
    pub command: Option<String>,
    pub note: String,
    /// How many words of the question it accounts for.
    pub words: usize,
}

/// The task that these lowercase words ask for. Without Kubernetes, only those of other tools count.
pub fn find(words: &[&str], has_kubernetes: bool) -> Option<Task> {
    let kind = words.iter().find_map(|word| KINDS.split(", ").find(|names| crate::finding::is_among(word, names)));
    let kind = kind.and_then(|names| names.split(' ').next());
    let is_asked = |wanted: &str| match wanted.strip_suffix('*') {
        _ if wanted == "KIND" => kind.is_some(),
        Some(start) => words.iter().any(|word| word.starts_with(start)),
        None => words.contains(&wanted),
    };

    TASKS.lines().find_map(|line| {
        let [groups, answer, note] = line.split(" | ").collect::<Vec<_>>()[..] else { return None };
        if !groups.split(" & ").all(|group| group.split(' ').any(is_asked))
            || !has_kubernetes && answer.contains("`kube")
        {
            return None;
        }

        let answer = answer.replace("KIND", kind.unwrap_or_default());
        let has_placeholder =
            |code: &str| code.as_bytes().windows(2).any(|pair| pair.iter().all(u8::is_ascii_uppercase));
        let command = answer.split('`').nth(1).filter(|code| !has_placeholder(code)).map(str::to_owned);
        Some(Task { answer, command, note: note.to_owned(), words: groups.split(" & ").count() })
    })
}
