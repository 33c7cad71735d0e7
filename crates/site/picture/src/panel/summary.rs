//! The state of a part in a few words.

use crate::{component::title, state::role_word};
use page::cluster::{Known, Scene};
use protocol::{MemberView, Nodes, Part, Power, Program, Role, Setup};

/// What stands beside the title of a panel; empty if the part has no simple state.
pub fn state(part: &Part, Scene { members, known }: &Scene) -> String {
    if let Some(member) = members.iter().find(|member| member.part() == *part) {
        return role_word(member).to_owned();
    }
    if let Part::Pod { namespace, name } = part
        && let Some(pod) = known.pod(namespace, name)
    {
        return if pod.node.is_empty() { pod.status.clone() } else { format!("{} on {}", pod.status, pod.node) };
    }

    if let Some(subject) = part.subject().filter(|it| !it.namespace.is_empty()) {
        return format!("in {}", subject.namespace);
    }

    let word = match known.component(part).map(|component| (component.power, component.cut_off)) {
        _ if known.is_off(part) => "without power",
        Some((Power::Stopped, _)) => "stopped",
        Some((Power::Paused, _)) => "paused",
        Some((Power::Running, true)) => "cut off",
        Some((Power::Running, false)) => "running",
        None => "",
    };
    word.to_owned()
}

/// Whether a part is a member of an etcd that no API server uses.
pub fn is_plain_member(part: &Part, known: &Known) -> bool {
    let has_api_server = known.components.iter().any(|it| it.part.program() == Some(Program::ApiServer));
    part.member().is_some_and(|name| !has_api_server && !Nodes::is_name(name))
}

/// Whether a part is a machine that you have yet to make a node.
pub fn is_bare_machine(part: &Part, setup: Setup, is_essay: bool, known: &Known) -> bool {
    let is_built_by_hand = is_essay || matches!(setup, Setup::BareNodes(_));
    is_built_by_hand && matches!(part, Part::Node(_)) && !known.knows(part)
}

/// What a member is doing now; `None` for any other part.
pub fn role(part: &Part, members: &[MemberView]) -> Option<String> {
    let member = members.iter().find(|member| member.part() == *part)?;
    let MemberView { term, last_index, commit, .. } = member;
    let name = title(part);

    let doing = match (member.power, member.role, &member.leader) {
        (Power::Stopped, ..) => {
            return Some(format!("{name} is stopped. A cluster works while a majority of its members does."));
        }
        (Power::Paused, ..) => return Some(format!("{name} is paused: it keeps its memory, but does not answer.")),
        (_, Role::Leader, _) => format!("{name} is the leader of term {term}, and puts all writes in order."),
        (_, Role::Learner, _) => format!("{name} is a learner: it copies the leader's log, but has no vote."),
        (_, _, Some(leader)) => format!("{name} follows {leader} in term {term}, and passes writes on to it."),
        (_, _, None) => format!("{name} knows no leader, so it cannot accept a write."),
    };
    let committed = if commit >= last_index { "all committed".to_owned() } else { format!("committed up to {commit}") };
    Some(format!("{doing} Its log reaches entry {last_index}, {committed}."))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::poster::{first_scene, healthy_member};

    #[test]
    fn a_machine_is_bare_until_it_is_a_node() {
        let (part, setup) = (Part::Node(Nodes::FIRST.into()), Setup::BareNodes(Nodes::FEW));

        assert!(is_bare_machine(&part, setup, false, &Known::default()));
        assert!(!is_bare_machine(&part, setup, false, &first_scene().0.known));
        assert!(!is_bare_machine(&part, page::session::TOUR, false, &Known::default()));
    }

    #[test]
    fn a_member_without_an_api_server_has_its_own_words() {
        let leader = Some("etcd-1".to_owned());
        let member = MemberView { role: Role::Follower, leader, last_index: 9, commit: 8, ..healthy_member() };
        let part = member.part();

        assert!(is_plain_member(&part, &Known::default()));
        assert!(!is_plain_member(&part, &first_scene().0.known));
        assert_eq!(
            role(&part, &[member]).as_deref(),
            Some(
                "etcd-0 follows etcd-1 in term 1, and passes writes on to it. Its log reaches entry 9, committed up to 8."
            )
        );
    }
}
