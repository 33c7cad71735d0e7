//! The image of kube-proxy, with `iptables` and `iptables-save`, which show the node's rules to privileged containers.

use super::control_plane;
use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::Behaviour;
use crate::net::PodNet;
use shell::Process;

pub(super) const BEHAVIOUR: Behaviour = Behaviour {
    programs: &[
        ("iptables", |process, net| Box::pin(list(process, net))),
        ("iptables-save", |process, net| Box::pin(save(process, net))),
        ("kube-proxy", |process, net| Box::pin(control_plane::run(process, net))),
    ],
    ..PLAIN
};

fn after<'a>(process: &'a Process, flags: &[&str]) -> Option<&'a str> {
    let at = process.args.iter().position(|word| flags.contains(&word.as_str()))?;
    Some(process.args.get(at + 1).map_or("", String::as_str))
}

async fn save(process: Process, net: PodNet) -> i32 {
    let rules = net.rules(after(&process, &["-t", "--table"])).await;
    process.print(rules).await;
    0
}

/// Prints rules, for example for `iptables -t nat -S CHAIN` and `-L CHAIN`.
async fn list(process: Process, net: PodNet) -> i32 {
    let table = after(&process, &["-t", "--table"]).unwrap_or("filter");
    let Some(chain) = after(&process, &["-S", "--list-rules", "-L", "-nL", "--list"]) else {
        process
            .eprint("iptables: no command specified\nTry `iptables -h' or 'iptables --help' for more information.\n");
        return 2;
    };
    let chain = if chain.starts_with('-') { "" } else { chain };
    let rules = net.rules(Some(table)).await;
    let (mut text, mut known) = (String::new(), chain.is_empty());
    for line in rules.lines() {
        if let Some(name) = line.strip_prefix(':').and_then(|line| line.split(' ').next()) {
            if chain.is_empty() || chain == name {
                known = true;
                let is_built_in = line.contains(" ACCEPT ");
                text.push_str(&if is_built_in { format!("-P {name} ACCEPT\n") } else { format!("-N {name}\n") });
            }
        } else if line.starts_with("-A ") && (chain.is_empty() || line.split(' ').nth(1) == Some(chain)) {
            text.push_str(line);
            text.push('\n');
        }
    }
    if !known {
        process.eprint("iptables: No chain/target/match by that name.\n");
        return 1;
    }
    process.print(text).await;
    0
}
