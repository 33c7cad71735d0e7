//! The offer of a second terminal.

use protocol::PromptView;

const UNREAD_LINE: &str = "Your line waits until this command ends. Ctrl-C discards it.";
const SERVER: &str = "The server keeps this terminal for as long as it runs.";

/// Why you may want a second terminal while a command runs at this prompt.
pub fn reason(prompt: &PromptView, command: &str) -> Option<&'static str> {
    if prompt.has_unread_line { Some(UNREAD_LINE) } else { invitation(command) }
}

/// What to do in a second terminal while a command runs; `None` unless it is one that waits for other clients.
fn invitation(command: &str) -> Option<&'static str> {
    let program = command.split_whitespace().find(|word| !word.contains('=') && *word != "sudo")?;
    if program.rsplit('/').next() == Some("etcd") {
        return Some(SERVER);
    }

    let mut arguments = command.split_whitespace().skip_while(|word| !word.ends_with("etcdctl"));
    arguments.find_map(|word| match word {
        "watch" => Some("To see an event, change a key while this watch runs."),
        "lock" => Some("To see a client wait, ask for the same lock again."),
        "elect" => Some("To see a rival wait, join the same election again."),
        "keep-alive" => Some("The lease lasts for as long as this command runs."),
        _ => None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_commands_that_wait_for_others_invite_a_second_terminal() {
        for command in [
            "etcdctl watch a",
            "ETCDCTL_API=3 ./etcdctl --endpoints $ENDPOINTS lock job",
            "etcdctl elect a b",
            "A=1 ./etcd --name a",
        ] {
            assert!(invitation(command).is_some(), "{command}");
        }
        for command in ["watch etcdctl get a", "etcdctl put a b", "sleep 5", "systemctl stop etcd"] {
            assert_eq!(invitation(command), None, "{command}");
        }
    }
}
