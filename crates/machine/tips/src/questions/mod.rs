//! A way on for somebody who is lost: answers to a question in words, and the tips after `man`, `hint` and `?`.

mod tasks;
mod terms;

use crate::finding::{Finding, is_among, say};
use crate::search::Search;
use shell::record::{Line, Stage};

/// False if a line that has succeeded is certainly none of these. This does not need the code of the rules.
pub fn may_apply(line: &Line) -> bool {
    line.text.split_whitespace().next().is_some_and(|first| is_among(first, "man hint which who help"))
}

pub fn explain(search: &Search<'_>, line: &Line) -> Option<Finding> {
    let words: Vec<&str> = line.text.split_whitespace().collect();
    let runs = line.runs();
    let has_failed = !matches!(line.stage(), Stage::Ended(0) | Stage::Running);
    let is_unknown = runs.first().is_some_and(|run| run.fact::<shell::SpawnError>().is_some());
    let is_installed = |name: &str| {
        let directories = ["/usr/local/bin", "/usr/bin", "/usr/sbin", "/bin"];
        let files = runs.first().and_then(|run| run.files());
        files.is_some_and(|files| directories.iter().any(|it| files.exists(&format!("{it}/{name}"))))
    };

    match words[..] {
        _ if line.text.contains(['\n', '|', ';', '&', '$', '>', '=']) => None,
        ["hint" | "hints", ..] if is_unknown => {
            let finding = say!("The command is called `hint`. It works on the machines, not inside a container.");
            Some(search.offer(finding, "hint".to_owned()))
        }
        ["hint", ..] => search.is_open().then(|| {
            let finding = say!(
                "No lab or incident is open, so there is no hint. `why` explains what is wrong, a question in words \
                 searches the notes, and `help` lists things to try."
            );
            search.offer(finding, "help".to_owned())
        }),
        ["man" | "help" | "info", name, ..] if has_failed && is_installed(name) => {
            let command = if is_installed("man") { format!("man {name}") } else { format!("{name} --help") };
            Some(search.offer(say!("`{name}` is a program, and `{command}` shows its help."), command))
        }
        ["man", ..] if !has_failed => {
            let program = runs.first()?.fact::<shell::options::ShownHelp>()?;
            Some(say!("`{0}` has no manual page here, so this is the output of `{0} --help`.", program.0))
        }
        ["help", "me" | "please"] => Some(to_help(search)),
        ["man" | "help", _, ..] if has_failed => Some(answer(search, &words[1..])),
        [sign]
            if has_failed && is_among(&sign.to_lowercase(), "? ?? h -h --help /? /help :help help help! hello hi") =>
        {
            Some(to_help(search))
        }
        // These programs have names that also begin a question.
        ["why" | "which" | "who", ..] if !is_unknown => {
            let is_sentence = words[1..].iter().any(|word| shell::spelling::is_function_word(word));
            (is_sentence && (has_failed || words[0] == "who") && words != ["who", "am", "i"])
                .then(|| answer(search, &words))
        }
        // A phone capitalizes the first word, which has a tip of its own.
        ["Etcdctl" | "Etcdutl" | "Kubectl" | "Kubeadm" | "Helm", ..] => None,
        _ => (has_failed && (is_unknown || runs.is_empty()) && shell::spelling::is_sentence(&words)).then(|| {
            let finding = answer(search, &words);
            match line.stage() {
                Stage::Incomplete => {
                    let text = format!("{} The shell waits for the rest of a command: press Ctrl-C.", finding.text);
                    Finding { text, ..finding }
                }
                _ => finding,
            }
        }),
    }
}

fn to_help(search: &Search<'_>) -> Finding {
    let finding = say!("`help` lists things to try here. You can also type a question in words.");
    search.offer(finding, "help".to_owned())
}

/// Definitions or a command if they account for the whole question, and otherwise the way to the search of the site.
fn answer(search: &Search<'_>, typed: &[&str]) -> Finding {
    let question = typed.join(" ");
    let plain = question.to_lowercase().replace(['\'', '’'], "");
    let words: Vec<&str> = plain.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty()).collect();

    if let Some(definitions) = terms::definitions(&words) {
        return Finding { search: Some(question), ..say!("{definitions}") };
    }
    if let Some(task) = tasks::find(&words, !search.evidence.nodes.is_empty()) {
        let finding = say!("{}", task.answer).see(&task.note);
        return match task.command {
            Some(command) => search.offer(finding, command),
            None => finding,
        };
    }

    let finding = say!("Kubarium has no ready answer to this, but you can search the notes for it.");
    let mut finding = Finding { search: Some(question), ..finding };
    // In an exercise, finding the fault is up to you.
    if search.is_open() && shell::spelling::reports_trouble(&words) {
        finding.text.push_str(" If something in your cluster does not work, `why` looks for the cause.");
        return search.offer(finding, "why".to_owned());
    }
    finding
}
