//! Attacks the steps that ask for an answer, with variants of their solutions.

use super::answer;
use crate::parallel;
use lesson::Note;
use lesson::judge::names;
use lesson::step::{Task, single_spaced};

/// The programs whose commands are varied.
const TOOLS: [&str; 7] = ["docker", "etcdctl", "etcdutl", "helm", "kubeadm", "kubectl", "systemctl"];
/// The options whose value may be the next word in a solution.
const WITH_VALUE: [&str; 16] = [
    "-c",
    "-f",
    "-k",
    "-l",
    "-n",
    "-o",
    "-p",
    "-w",
    "--bump-revision",
    "--cacert",
    "--cert",
    "--data-dir",
    "--for",
    "--key",
    "--name",
    "--user",
];
/// The options of `kubectl` and `etcdctl` that take their value after an equals sign or a space.
const SEPARABLE: [&str; 7] = ["--as=", "--endpoints=", "--image=", "--name=", "--port=", "--replicas=", "--rev="];
/// Words that mean the same to a program.
const SYNONYMS: [(&str, &str, &str); 16] = [
    ("etcdctl", "-w", "--write-out"),
    ("kubectl", "-A", "--all-namespaces"),
    ("kubectl", "-l", "--selector"),
    ("kubectl", "-n", "--namespace"),
    ("kubectl", "-o", "--output"),
    ("kubectl", "daemonset", "ds"),
    ("kubectl", "deployment", "deploy"),
    ("kubectl", "namespace", "ns"),
    ("kubectl", "nodes", "no"),
    ("kubectl", "pod", "po"),
    ("kubectl", "pods", "po"),
    ("kubectl", "replicaset", "rs"),
    ("kubectl", "replicasets", "rs"),
    ("kubectl", "service", "svc"),
    ("systemctl", "containerd", "containerd.service"),
    ("systemctl", "kubelet", "kubelet.service"),
];

/// What a step has to do with a variant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Expected {
    Accepted,
    Refused,
    /// It lacks an option whose value the task does not name, so only the author knows whether it means the same.
    Either,
}

struct Attack<'a> {
    path: &'a str,
    note: &'a Note,
    /// The index of the step.
    step: usize,
    commands: String,
    expected: Expected,
}

/// Attacks the notes, and prints each variant that is misjudged. With `is_verbose`, it also prints the others.
///
/// # Errors
/// If a variant is misjudged.
pub fn attack_all(notes: &[(String, Note)], is_verbose: bool) -> Result<(), String> {
    let mut attacks = Vec::new();
    for (path, note) in notes {
        for (step, asked) in note.steps().into_iter().enumerate().filter(|(_, step)| step.task.is_asked) {
            for (commands, expected) in variants(&asked.task.drawn(0)) {
                attacks.push(Attack { path, note, step, commands, expected });
            }
        }
    }

    let mut failed = 0;
    let judge = || |attack: &Attack<'_>| answer(attack.note, attack.step, &attack.commands).map(|it| it.refusal);
    parallel::each(&attacks, judge, |attack, result| {
        // A variant may wait for something that never comes, which earns no tick either.
        let refusal = result.unwrap_or_else(Some);
        let label = match (attack.expected, &refusal) {
            (Expected::Accepted, Some(_)) | (Expected::Refused, None) => "FAILED",
            (Expected::Either, None) => "check",
            _ if is_verbose => "ok",
            _ => return,
        };
        failed += usize::from(label == "FAILED");

        let step = attack.note.steps()[attack.step];
        let verdict = refusal.map_or_else(|| "accepted".to_owned(), |reason| format!("refused: {reason}"));
        println!("{label:7} {}:{}: {}: {verdict}", attack.path, step.line, step.task.id);
        println!("        {}", attack.commands.replace('\n', "\n        "));
    });

    println!("{} of {} variants are judged as expected", attacks.len() - failed, attacks.len());
    if failed == 0 { Ok(()) } else { Err(format!("{failed} variants are misjudged")) }
}

/// The variants of a solution, apart from those that its author has declared right or wrong.
fn variants(task: &Task) -> Vec<(String, Expected)> {
    let script = task.scripts().collect::<Vec<_>>().join("\n").replace("\\\n", " ");
    let lines: Vec<&str> = script.lines().collect();
    let mut variants = Vec::new();

    for (index, line) in lines.iter().enumerate() {
        for (changed, expected) in damage(line, &task.wording) {
            let mut lines = lines.clone();
            lines[index] = &changed;
            variants.push((lines.join("\n"), expected));
        }
    }

    let respelled = lines.iter().map(|line| respell(line)).collect::<Vec<_>>().join("\n");
    if respelled != script {
        variants.push((respelled, Expected::Accepted));
    }

    let declared: Vec<String> = task.also_right.iter().chain(&task.wrong).map(|it| single_spaced(it)).collect();
    variants.retain(|(commands, _)| !declared.contains(&single_spaced(commands)));
    variants
}

/// The words of a line, and the range of those that are arguments of a tool. Quotes and shell syntax end that range.
fn arguments(line: &str) -> Option<(Vec<&str>, std::ops::Range<usize>)> {
    let words: Vec<&str> = line.split(' ').collect();
    let start = words.iter().position(|word| TOOLS.contains(word))? + 1;
    if words[..start].iter().any(|word| word.contains(['\'', '"', '$'])) {
        return None;
    }

    let is_plain = |word: &&&str| **word != "--" && !word.contains(['\'', '"', '|', ';', '&', '<', '>', '(', ')']);
    let end = start + words[start..].iter().take_while(is_plain).count();
    Some((words, start..end))
}

/// The line without each of its options, and with another value for each that the task names.
fn damage(line: &str, wording: &str) -> Vec<(String, Expected)> {
    let Some((words, arguments)) = arguments(line).filter(|_| !is_waiting(line)) else { return Vec::new() };
    let replaced = |at: usize, count: usize, new: &[&str]| [&words[..at], new, &words[at + count..]].concat().join(" ");
    let mut damaged = Vec::new();

    for at in arguments.clone() {
        let word = words[at];
        let (name, value) = word.split_once('=').unwrap_or(("", word));

        if word.starts_with('-') {
            let has_next = WITH_VALUE.contains(&word);
            let value =
                if has_next { words.get(at + 1).filter(|_| at + 1 < arguments.end).copied() } else { Some(value) };
            if let Some(value) = value {
                let is_named = value != word && !["1", "default"].contains(&value) && names(wording, value);
                let expected = if is_named { Expected::Refused } else { Expected::Either };
                damaged.push((replaced(at, 1 + usize::from(has_next), &[]), expected));
            }
        }

        let is_value = word != value || at > arguments.start && !word.starts_with('-') && !is_synonym(word);
        if is_value && names(wording, value) {
            let other = if name.is_empty() { other_value(value) } else { format!("{name}={}", other_value(value)) };
            damaged.push((replaced(at, 1, &[&other]), Expected::Refused));
        }
    }
    damaged
}

/// Whether a line only lets the solution wait, which a learner does without a command.
fn is_waiting(line: &str) -> bool {
    line.contains(" wait ") || line.contains(" rollout status ")
}

fn is_synonym(word: &str) -> bool {
    SYNONYMS.iter().any(|(tool, own, _)| *tool == "kubectl" && *own == word)
}

/// A value of the same sort, so that the command still works.
fn other_value(value: &str) -> String {
    if let Some(rest) = value.strip_prefix("nginx") {
        return if rest.is_empty() { "httpd" } else { "httpd:2.4" }.to_owned();
    }
    if let Some((host, port)) = value.rsplit_once(':').filter(|(host, _)| host.starts_with("127.")) {
        return format!("{host}:{}", if port == "2379" { "22379" } else { "2379" });
    }
    match value.parse::<u64>() {
        Ok(number) => number.saturating_add(1).to_string(),
        Err(_) if ["busybox", "httpd", "redis"].contains(&value) => "nginx".to_owned(),
        Err(_) => format!("x{value}"),
    }
}

/// The line with short kinds, long options, and other spellings of values.
fn respell(line: &str) -> String {
    let Some((words, arguments)) = arguments(line) else { return line.to_owned() };
    let tool = words[arguments.start - 1];

    let mut respelled: Vec<String> = words.iter().map(|word| (*word).to_owned()).collect();
    for word in &mut respelled[arguments] {
        if let Some((.., synonym)) = SYNONYMS.iter().find(|(of, own, _)| *of == tool && *own == word.as_str()) {
            *word = (*synonym).to_owned();
        } else if SEPARABLE.iter().any(|option| word.starts_with(option)) {
            *word = word.replacen('=', " ", 1).replace(" 127.0.0.1:", " localhost:");
        }
    }
    respelled.join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_solution_loses_each_option_and_named_value_and_is_respelled() {
        let solution = vec![lesson::Move::Commands("kubectl -n shop scale deployment web --replicas=3".to_owned())];
        let task = Task { solution, wording: "Give web three replicas.".to_owned(), ..Task::default() };

        let expected = [
            ("kubectl scale deployment web --replicas=3", Expected::Either),
            ("kubectl -n shop scale deployment xweb --replicas=3", Expected::Refused),
            ("kubectl -n shop scale deployment web", Expected::Refused),
            ("kubectl -n shop scale deployment web --replicas=4", Expected::Refused),
            ("kubectl --namespace shop scale deploy web --replicas 3", Expected::Accepted),
        ];
        assert_eq!(variants(&task), expected.map(|(commands, expected)| (commands.to_owned(), expected)));
    }
}
