//! Gets the solution of a step a shell as the earlier solutions leave it, with their folder and their variables.

use super::typed::{is_line_of, is_same_command};
use crate::cluster::Cluster;
use crate::reading::flow::Effect;
use crate::store::Browser;
use lesson::step::Task;
use protocol::{TERMINALS_MAX, TerminalId};

/// The commands that only change the shell.
const BUILTINS: [&str; 6] = [".", "alias", "cd", "export", "source", "unset"];

/// What is left to do until the visible terminal, whose prompt is free, has that shell. `None` if it has.
pub(super) fn preparation(earlier: &[Task], cluster: &Cluster<impl Browser>) -> Option<Effect> {
    let terminals = &cluster.state().terminals;
    let is_of_solution = |text: &&str| text.lines().all(|line| earlier.iter().any(|task| is_line_of(task, line)));
    let is_unspoiled = |terminal: TerminalId| cluster.shell_changes(terminal).iter().all(is_of_solution);

    // You keep your own shell. Without room for another one, the solution takes its chances in yours.
    if !is_unspoiled(terminals.active) {
        if let Some(other) = cluster.idle_terminal(is_unspoiled) {
            return Some(Effect::ShowTerminal(other));
        }
        if terminals.open.len() < TERMINALS_MAX as usize {
            return Some(Effect::OpenTerminal);
        }
    }

    // A full log would never show that the lines have run.
    let missing = missing_settings(earlier, cluster);
    (!missing.is_empty() && !cluster.record().is_full()).then(|| Effect::Submit(missing.join("\n")))
}

/// The settings of the earlier solutions, from the first one on that the visible terminal has not got.
fn missing_settings<'a>(earlier: &'a [Task], cluster: &Cluster<impl Browser>) -> Vec<&'a str> {
    let submissions = cluster.submissions(cluster.state().terminals.active);
    let is_entered = |setting: &&str| {
        submissions.iter().flat_map(|(_, text)| text.lines()).any(|line| is_same_command(line, setting))
    };
    earlier.iter().flat_map(Task::scripts).flat_map(settings).skip_while(is_entered).collect()
}

/// The lines of a script that set the folder, a variable or an alias, and run nothing. A step that needs the output of a
/// command in a variable runs that command itself.
fn settings(script: &str) -> Vec<&str> {
    let mut found = Vec::new();
    let mut lines = script.lines();

    while let Some(line) = lines.next() {
        let words: Vec<&str> = line.split_whitespace().collect();
        if let Some((_, rest)) = line.split_once("<<").filter(|(_, rest)| !rest.starts_with('<')) {
            let end = rest.split_whitespace().next().unwrap_or_default().trim_matches(['-', '\'', '"']);
            lines.find(|line| line.trim() == end);
        } else if !line.starts_with(' ') && !line.contains(['(', '`', ';', '&', '|', '\\']) {
            let is_assignment = matches!(words[..], [only] if only.contains('='));
            if is_assignment || words.first().is_some_and(|first| BUILTINS.contains(first)) {
                found.push(line);
            }
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::settings;

    #[test]
    fn only_a_line_that_runs_nothing_is_a_setting() {
        let script = "cd app\ncat > env <<'EOF'\nNAME=etcd-0\nexport A=1\nEOF\npki=/etc/pki\nexport CA=$pki/ca.crt\n\
                      lease=$(etcdctl lease grant 10)\nETCDCTL_API=2 etcdctl ls\ncd /tmp && rm a\nsource env";
        assert_eq!(settings(script), ["cd app", "pki=/etc/pki", "export CA=$pki/ca.crt", "source env"]);
    }
}
