//! The state of a component, as the diagram shows it.

use page::cluster::Scene;
use protocol::{MemberView, Nodes, Part, Power, Program, Role};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum State {
    Running,
    Stopped,
    Paused,
    CutOff,
    /// Its node is part of the cluster, but it has not run since the learner arrived.
    Missing,
    /// It is only described here.
    Absent,
}

impl State {
    /// The state of a process or of the learner.
    pub fn of(part: &Part, Scene { members, known }: &Scene) -> Self {
        let member = || members.iter().find(|member| part.member() == Some(&member.name));
        let process = known.component(part).map(|component| (component.power, component.cut_off));
        // Unlike other processes, the first member is reported before `kubeadm init`.
        let is_planned = |it: &MemberView| it.name == Nodes::FIRST && it.last_index == 0 && known.nodes.is_empty();

        match process.or_else(|| member().map(|member| (member.power, member.cut_off))) {
            Some((Power::Stopped, _)) if member().is_some_and(|it| it.is_unlisted || is_planned(it)) => Self::Absent,
            Some((Power::Stopped, _)) => Self::Stopped,
            Some((Power::Paused, _)) => Self::Paused,
            Some((Power::Running, true)) => Self::CutOff,
            Some((Power::Running, false)) => Self::Running,
            None if *part == Part::Learner => Self::Running,
            None if matches!(part, Part::Node(_) | Part::Pods(_)) => Self::Absent,
            None if part.node().is_some_and(|node| known.node(node).is_some()) => Self::Missing,
            None => Self::Absent,
        }
    }

    pub fn word(self) -> &'static str {
        match self {
            Self::Running => "running",
            Self::Stopped => "stopped",
            Self::Paused => "paused",
            Self::CutOff => "cut off",
            Self::Missing => "down",
            Self::Absent => "described here, not running",
        }
    }

    pub fn class(self) -> &'static str {
        match self {
            Self::Running => "live",
            Self::Stopped | Self::Missing => "is-stopped",
            Self::Paused => "is-paused",
            Self::CutOff => "is-cut-off",
            Self::Absent => "absent",
        }
    }

    /// Whether it should work, but does not.
    pub fn is_broken(self) -> bool {
        !matches!(self, Self::Running | Self::Absent)
    }
}

/// What a running process of the control plane lacks to do its job, in a long and a short wording.
pub fn hindrance(part: &Part, scene: &Scene) -> Option<[&'static str; 2]> {
    let leads = |member: &MemberView| member.power == Power::Running && !member.cut_off && member.role == Role::Leader;
    // The members arrive with the first frame.
    let has_etcd = scene.members.is_empty() || scene.members.iter().any(leads);
    let has_api = || {
        let mut servers = scene.known.components.iter().filter(|view| view.part.program() == Some(Program::ApiServer));
        has_etcd && servers.any(|view| view.power == Power::Running && !view.cut_off)
    };

    match part.program().filter(|_| State::of(part, scene) == State::Running)? {
        Program::ApiServer if !has_etcd => Some(["cannot read or store objects without etcd", "no etcd"]),
        Program::Scheduler | Program::ControllerManager if !has_api() => Some(["waits for the API", "no API"]),
        _ => None,
    }
}

/// The label for a member's role.
pub fn role_word(member: &MemberView) -> &'static str {
    match (member.power, member.cut_off, member.role) {
        (Power::Stopped, ..) if member.is_unlisted => "not a member",
        (Power::Stopped, ..) => "stopped",
        (Power::Paused, ..) => "paused",
        (Power::Running, true, Role::Leader) => "leader, cut off",
        (Power::Running, true, _) => "cut off",
        (Power::Running, false, Role::Follower) => "follower",
        (Power::Running, false, Role::PreCandidate) => "pre-candidate",
        (Power::Running, false, Role::Candidate) => "candidate",
        (Power::Running, false, Role::Leader) => "leader",
        (Power::Running, false, Role::Learner) => "learner",
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::poster::healthy_member;
    use protocol::{ComponentView, KubernetesNews, NodeState, NodeView};

    fn check(power: Power, cut_off: bool, role: Role, expected: &str) {
        assert_eq!(role_word(&MemberView { power, cut_off, role, ..healthy_member() }), expected);
    }

    #[test]
    fn a_leader_that_is_cut_off_does_not_serve_the_api_server() {
        let (mut scene, _) = crate::poster::first_scene();
        assert!(hindrance(&Program::ApiServer.all(), &scene).is_none());

        scene.members[0].cut_off = true;
        assert!(hindrance(&Program::ApiServer.all(), &scene).is_some());
    }

    #[test]
    fn a_stopped_leader_is_not_labelled_as_leader() {
        check(Power::Running, false, Role::Leader, "leader");
        check(Power::Stopped, false, Role::Leader, "stopped");
        check(Power::Paused, true, Role::Leader, "paused");
        check(Power::Running, true, Role::Follower, "cut off");
        check(Power::Running, true, Role::Leader, "leader, cut off");
    }

    #[test]
    fn a_process_that_never_ran_is_only_broken_on_a_node_of_the_cluster() {
        let mut scene = Scene::default();
        scene.known.take(KubernetesNews {
            nodes: vec![NodeView { name: "worker1".into(), state: NodeState::NotReady, is_cordoned: false }],
            components: vec![ComponentView {
                part: "kube-proxy worker1".into(),
                power: Power::Running,
                cut_off: true,
                election: None,
            }],
            ..KubernetesNews::default()
        });
        let states =
            ["kubelet worker1", "kubelet worker2", "kube-proxy worker1"].map(|name| State::of(&name.into(), &scene));
        assert_eq!(states, [State::Missing, State::Absent, State::CutOff]);
    }
}
