//! Two terminals side by side: the active one has the prompt, and the other one stays in sight.

use protocol::TerminalId;

/// Which terminals the console shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Split {
    active: TerminalId,
    beside: Option<TerminalId>,
}

impl Split {
    pub fn new(active: TerminalId) -> Self {
        Self { active, beside: None }
    }

    /// The terminal that is shown beside the active one.
    pub fn beside(self) -> Option<TerminalId> {
        self.beside
    }

    /// Follows the tabs. If you choose the terminal beside, the two stay where they are; any other replaces the active one.
    #[must_use]
    pub fn following(self, active: TerminalId, open: &[TerminalId]) -> Self {
        let beside = if self.beside == Some(active) { Some(self.active) } else { self.beside };
        Self { active, beside: beside.filter(|beside| *beside != active && open.contains(beside)) }
    }

    /// Shows a terminal beside the active one, or none.
    #[must_use]
    pub fn with(self, beside: Option<TerminalId>) -> Self {
        Self { beside: beside.filter(|beside| *beside != self.active), ..self }
    }
}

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

    const OPEN: [TerminalId; 3] = [TerminalId(0), TerminalId(1), TerminalId(2)];

    #[test]
    fn both_terminals_stay_until_one_is_closed() {
        let [first, second, third] = OPEN;
        let split = Split::new(first).with(Some(second));

        assert_eq!(split.following(second, &OPEN).beside(), Some(first));
        assert_eq!(split.following(third, &OPEN).beside(), Some(second));
        assert_eq!(split.following(first, &[first, third]).beside(), None);
        assert_eq!(split.following(second, &[second, third]).beside(), None);
    }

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
