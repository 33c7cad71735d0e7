//! The offer of a second terminal.

/// What to do in a second terminal while a command runs; `None` unless it is one that waits for other clients.
pub fn invitation(command: &str) -> Option<&'static str> {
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
        for command in
            ["etcdctl watch a", "ETCDCTL_API=3 ./etcdctl --endpoints $ENDPOINTS lock job", "etcdctl elect a b"]
        {
            assert!(invitation(command).is_some(), "{command}");
        }
        for command in ["watch etcdctl get a", "etcdctl put a b", "sleep 5"] {
            assert_eq!(invitation(command), None, "{command}");
        }
    }
}
