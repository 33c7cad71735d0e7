//! The nodes as the containers that `kind` names, for `ps` and `exec`.

use cmd_minikube::{NodeContainer, node_containers};
use json::{Value, json};
use shell::options::Options;
use shell::{Process, Reader};

fn explain(process: &Process) {
    process.notice(
        "The nodes of Kubarium's kind are machines, not containers: docker only lists them and runs commands on them.",
    );
}

/// The rows for `ps`.
pub(super) fn rows(process: &Process, has_full_ids: bool) -> Vec<Value> {
    let row = |node: NodeContainer| {
        explain(process);
        let age = go_compat::humanize_duration(process.unix_time() - node.created);
        let id = &node.id()[..if has_full_ids { 64 } else { 12 }];
        json!({ "ID": id, "Image": node.image, "Command": "", "Created": format!("{age} ago"),
            "Status": format!("Up {age}"), "State": "up", "Ports": "", "Names": node.name })
    };
    node_containers(&process.fs()).into_iter().map(row).collect()
}

/// Runs the command of `exec` on a node, and returns its exit code; `None` if `name` is not that of a node.
pub(super) async fn exec(process: &Process, name: &str, options: &Options) -> Option<i32> {
    let is_named = |node: &NodeContainer| node.name == name || name.len() > 2 && node.id().starts_with(name);
    let node = node_containers(&process.fs()).into_iter().find(is_named)?;
    explain(process);
    let words = options.values("-e --env").chain(options.operands.iter().skip(1).map(String::as_str));
    let command: String = words.map(|word| format!(" '{}'", word.replace('\'', "'\\''"))).collect();
    let argv = vec!["ssh".to_owned(), node.node, format!("cd /; exec env{command}")];
    let stdin = if options.has("-i --interactive") { process.stdin.clone() } else { Reader::null() };
    // Ctrl-C is for the program on the node.
    drop(process.catch_interrupt());
    let child = process.spawn(argv, process.env.clone(), stdin, process.stdout.clone(), process.stderr.clone()).ok()?;
    Some(child.wait().await.code)
}
