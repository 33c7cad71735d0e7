//! Attacks the steps that ask for an answer, with variants of their solutions.

mod harm;

use super::answer;
use super::forks::{Moment, before_each_question};
use crate::parallel;
use calendar::micros::SECOND;
use lesson::Note;
use lesson::judge::names;
use lesson::proof::Answered;
use lesson::step::{Task, single_spaced};
use std::cell::LazyCell;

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

/// How much longer than the solution a variant may take to reach the goal.
const PATIENCE: u64 = 5 * SECOND;

/// What a step has to do with a variant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Expected {
    Accepted,
    Refused,
    /// It only counts as a variant if it turns out to destroy more than the solution does.
    RefusedIfHarmful,
    /// It lacks something that the task may not require, so only the author knows whether it means the same.
    Either,
}

/// A variant with its verdict.
struct Judged {
    /// The index of the step.
    step: usize,
    commands: String,
    expected: Expected,
    refusal: Option<String>,
}

impl Judged {
    fn is_misjudged(&self) -> bool {
        matches!((self.expected, &self.refusal), (Expected::Accepted, Some(_)) | (Expected::Refused, None))
    }

    fn describe(&self, note: &Note) -> String {
        let step = note.steps()[self.step];
        let verdict =
            self.refusal.as_ref().map_or_else(|| "accepted".to_owned(), |reason| format!("refused: {reason}"));
        format!("{}: {}: {verdict}\n        {}", step.line, step.task.id, self.commands.replace('\n', "\n        "))
    }
}

/// Attacks the steps of notes, and prints each variant that is misjudged. With `is_verbose`, it also prints the others.
/// Returns the number of failures.
pub fn attack_all(notes: &[(String, Note)], is_verbose: bool) -> usize {
    let notes: Vec<_> = notes.iter().filter(|(_, note)| note.setup.is_some()).collect();
    let (mut count, mut misjudged, mut broken) = (0, 0, 0);

    let worker = || |(_, note): &&(String, Note)| attack(note, |_| true);
    parallel::each(&notes, worker, |(path, note), result| {
        if let Err(problem) = &result {
            broken += 1;
            println!("FAILED  {path}:{problem}");
        }

        for judged in result.unwrap_or_default() {
            count += 1;
            misjudged += usize::from(judged.is_misjudged());
            let label = match judged.expected {
                _ if judged.is_misjudged() => "FAILED",
                Expected::Either if judged.refusal.is_none() => "check",
                _ if is_verbose => "ok",
                _ => continue,
            };
            println!("{label:7} {path}:{}", judged.describe(note));
        }
    });

    println!("{} of {count} variants are judged as expected", count - misjudged);
    misjudged + broken
}

/// Tries the variants whose verdict is known.
///
/// # Errors
/// Lists those that are misjudged, each after its line.
pub fn withstand(note: &Note) -> Result<(), String> {
    let all = attack(note, |expected| expected != Expected::Either)?;
    let misjudged: Vec<String> = all.iter().filter(|it| it.is_misjudged()).map(|it| it.describe(note)).collect();
    if misjudged.is_empty() { Ok(()) } else { Err(misjudged.join("\n")) }
}

fn attack(note: &Note, is_wanted: impl Fn(Expected) -> bool) -> Result<Vec<Judged>, String> {
    let mut all = Vec::new();
    before_each_question(note, |step, moment| {
        let task = note.steps()[step].task.drawn(0);
        let mut variants = variants(&task);
        variants.retain(|(_, expected)| is_wanted(*expected));
        let script = script_of(&task);
        let hurried = if variants.is_empty() { None } else { hurried(task, moment) };

        let play = |commands: &str| match &hurried {
            Some(task) => moment.answer(task, commands),
            None => answer(note, step, commands),
        };
        // A variant may wait for something that never comes, which earns no tick either.
        let judge = |commands: &str| play(commands).map_or_else(Some, objection);
        let solved = LazyCell::new(|| play(&script).map(|answered| answered.lines).unwrap_or_default());

        for (commands, mut expected) in variants {
            if expected == Expected::RefusedIfHarmful {
                if let Some(answered) = play(&commands).ok().filter(|it| harm::is_harmful(&it.lines, &solved)) {
                    all.push(Judged { step, commands, expected: Expected::Refused, refusal: objection(answered) });
                }
                continue;
            }

            let refusal = judge(&commands);
            // If the step does not need the damaged line at all, only its author knows whether it should.
            if expected == Expected::Refused && refusal.is_none() {
                let intact: Vec<&str> = script.lines().filter(|line| commands.lines().any(|it| it == *line)).collect();
                if !intact.is_empty() && judge(&intact.join("\n")).is_none() {
                    expected = Expected::Either;
                }
            }
            all.push(Judged { step, commands, expected, refusal });
        }
    })?;
    Ok(all)
}

/// The refusal of an answer, or else the remark that names what it has removed.
fn objection(answered: Answered) -> Option<String> {
    let is_caught = answered.is_caught();
    answered.refusal.or(is_caught.then_some(answered.remark))
}

/// A task with little more time than its solution takes in a fork; `None` if that does not pass there.
pub(super) fn hurried(task: Task, moment: &Moment) -> Option<Task> {
    let solved = moment.answer(&task, &script_of(&task)).ok().filter(|answered| answered.refusal.is_none())?;
    Some(Task { timeout: task.timeout.min(solved.waited + PATIENCE), ..task })
}

/// The commands of a solution, without continued lines.
pub(super) fn script_of(task: &Task) -> String {
    task.scripts().collect::<Vec<_>>().join("\n").replace("\\\n", " ")
}

/// The variants of a solution, apart from those that its author has declared right or wrong.
fn variants(task: &Task) -> Vec<(String, Expected)> {
    let script = script_of(task);
    let lines: Vec<&str> = script.lines().collect();
    let mut variants = Vec::new();

    for (index, line) in lines.iter().enumerate() {
        for (changed, expected) in damage(line, &task.wording) {
            let mut lines = lines.clone();
            lines[index] = &changed;
            variants.push((lines.join("\n"), expected));
        }
    }

    variants.extend(harm::variants(&lines));

    let respelled = lines.iter().map(|line| respell(line)).collect::<Vec<_>>().join("\n");
    if respelled != script {
        variants.push((respelled, Expected::Accepted));
    }

    let declared: Vec<String> = task.also_right.iter().chain(&task.wrong).map(|it| single_spaced(it)).collect();
    variants.retain(|(commands, _)| !declared.contains(&single_spaced(commands)));
    variants
}

/// The words of a line, and the range of those that are arguments of a tool. Quotes and shell syntax end that range.
pub(super) fn arguments(line: &str) -> Option<(Vec<&str>, std::ops::Range<usize>)> {
    let words: Vec<&str> = line.split(' ').collect();
    let start = words.iter().position(|word| TOOLS.contains(word))? + 1;
    if words[..start].iter().any(|word| word.contains(['\'', '"', '$'])) {
        return None;
    }

    let is_plain = |word: &&&str| **word != "--" && !word.contains(['\'', '"', '|', ';', '&', '<', '>', '(', ')']);
    let end = start + words[start..].iter().take_while(is_plain).count();
    Some((words, start..end))
}

/// The line without each of its options and without its `ssh`, and with another value for each that the task names.
fn damage(line: &str, wording: &str) -> Vec<(String, Expected)> {
    let Some((words, arguments)) = arguments(line).filter(|_| !is_waiting(line)) else { return Vec::new() };
    let replaced = |at: usize, count: usize, new: &[&str]| [&words[..at], new, &words[at + count..]].concat().join(" ");
    let mut damaged = Vec::new();

    if matches!(words[..], ["ssh", host, ..] if names(wording, host)) {
        damaged.push((replaced(0, 2, &[]), Expected::Refused));
    }

    for at in arguments.clone() {
        let word = words[at];
        let value = word.rsplit('=').next().unwrap_or(word);

        if word.starts_with('-') {
            let has_next = WITH_VALUE.contains(&word);
            let value =
                if has_next { words.get(at + 1).filter(|_| at + 1 < arguments.end).copied() } else { Some(value) };
            if let Some(value) = value {
                let is_named = value != word && !["1", "default"].contains(&value) && names(wording, value);
                // The check decides on those of `kubectl`, such as `--overwrite`.
                let is_spelled_out = word.starts_with("--") && names(wording, word) && !words.contains(&"kubectl");
                let expected = if is_named || is_spelled_out { Expected::Refused } else { Expected::Either };
                damaged.push((replaced(at, 1 + usize::from(has_next), &[]), expected));
            }
        }

        let is_value = word != value || at > arguments.start && !word.starts_with('-') && !is_synonym(word);
        // A task names a user and a password one by one.
        let value = if names(wording, value) { value } else { value.rsplit(':').next().unwrap_or(value) };
        if is_value && names(wording, value) {
            let other = format!("{}{}", &word[..word.len() - value.len()], other_value(value));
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
pub(super) fn other_value(value: &str) -> String {
    if let Some(rest) = value.strip_prefix("nginx") {
        return if rest.is_empty() { "httpd" } else { "httpd:2.4" }.to_owned();
    }
    if let Some((host, port)) = value.rsplit_once(':').filter(|(host, _)| host.starts_with("127.")) {
        return format!("{host}:{}", if port == "2379" { "22379" } else { "2379" });
    }

    let stem = value.trim_end_matches(['m', 'M', 'G', 'i', '%']);
    let start = stem.trim_end_matches(|letter: char| letter.is_ascii_digit()).len();
    match stem[start..].parse::<u64>() {
        Ok(number) => format!("{}{}{}", &stem[..start], number.saturating_add(1), &value[stem.len()..]),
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
            ("kubectl -n shop delete deployment web --wait=false", Expected::RefusedIfHarmful),
            ("kubectl --namespace shop scale deploy web --replicas 3", Expected::Accepted),
        ];
        assert_eq!(variants(&task), expected.map(|(commands, expected)| (commands.to_owned(), expected)));
    }

    #[test]
    fn an_attack_finds_harm_that_neither_the_check_nor_the_judge_notices() {
        // The judge's fork lacks a variable that a command has filled, so the solution fails there, and the judge accepts.
        let attacked = |check: &str| {
            let steps = format!(
                "```setup\necho one > ~/list\n```\n```step word\nT\n--- do\nword=$(echo two)\n```\n\
                 ```step a\nAdd a line.\n--- solution\necho ${{word:?}} >> ~/list\n\
                 --- check\n{check} || {{ echo Not so.; exit 1; }}\n--- within 1\n```"
            );
            let text = format!("---\ntitle: T\nsummary: S.\nsection: A\n---\n{steps}");
            withstand(&lesson::parse_note("a.md", &text).unwrap())
        };

        let problem = attacked("grep -q two ~/list").unwrap_err();
        assert!(problem.contains("a: accepted\n        echo ${word:?} > ~/list"), "{problem}");
        assert_eq!(attacked("grep -q one ~/list && grep -q two ~/list"), Ok(()));
    }

    #[test]
    fn an_attack_finds_a_named_value_that_neither_the_check_nor_the_judge_tests() {
        let attacked = |check: &str| {
            let steps = format!(
                "```step a\nT\n--- do\nkey=k\n```\n```step b\nAttach it to a lease of 60 seconds.\n--- solution\n\
                 etcdctl lease grant 60 > id\netcdctl put $key v --lease=$(cut -d ' ' -f 2 id)\n--- check\n{check}\n```"
            );
            let text = format!("---\ntitle: T\nsummary: S.\nsection: A\n---\n{steps}");
            withstand(&lesson::parse_note("a.md", &text).unwrap())
        };

        let problem = attacked("key_is k v || { echo No key.; exit 1; }").unwrap_err();
        assert!(problem.contains("b: accepted\n        etcdctl lease grant 61"), "{problem}");
        assert_eq!(attacked("grep -q '(60s)' id || { echo No lease.; exit 1; }"), Ok(()));
    }
}
