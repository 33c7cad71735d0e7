//! Gets the solution of a step a shell as the earlier solutions leave it, with their folder and their variables.

use super::typed::{is_line_of, is_same_command};
use crate::cluster::Cluster;
use crate::reading::flow::Effect;
use crate::store::Browser;
use lesson::step::Task;
use protocol::{TERMINALS_MAX, TerminalId};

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
    earlier.iter().flat_map(Task::settings).skip_while(is_entered).collect()
}
