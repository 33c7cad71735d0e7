//! Conditions imposed on a process from outside: its network, disk and clock.

use super::{Cluster, Member};
use machine_api::LEARNER;
use protocol::Fault as Press;
use sim::{Fault, Micros, NodeId};

/// How long a slow disk takes to make a write durable. etcd logs warnings from one second on.
const SLOW_SYNC: Micros = Micros::millis(1_200);

/// The conditions imposed on a process.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Condition {
    /// Outgoing and incoming traffic is blocked.
    pub cut_outgoing: bool,
    pub cut_incoming: bool,
    pub slow_disk: bool,
    pub stopped_clock: bool,
}

impl Cluster {
    /// Cuts or repairs the network between two processes.
    #[inline(never)] // It stays out of the first download.
    pub fn set_link(&mut self, one: &str, other: &str, is_cut: bool) {
        let Some((one, other)) = self.node(one).zip(self.node(other)) else { return };
        for (from, to) in [(one, other), (other, one)] {
            self.fault(&if is_cut { Fault::Cut { from, to } } else { Fault::Heal { from, to } });
        }
    }

    /// The links between members that are cut, apart from those that the conditions of their processes block anyway.
    pub fn cut_links(&self) -> Vec<why::CutLink> {
        let is_cut = |from: &Member, to: &Member| {
            !from.condition.cut_outgoing
                && !to.condition.cut_incoming
                && self.sim.network().cuts().any(|cut| cut == (from.node, to.node))
        };

        let members = self.members();
        let mut links = Vec::new();
        for (position, one) in members.iter().enumerate() {
            for other in members[position + 1..].iter().filter(|other| is_cut(one, other) || is_cut(other, one)) {
                links.push(why::CutLink { one: one.name.clone(), other: other.name.clone() });
            }
        }
        links
    }

    /// Changes the network, disk or clock of a process.
    pub fn set_condition(&mut self, name: &str, press: Press) {
        let Some(node) = self.node(name) else { return };
        let all: Vec<(NodeId, Condition)> = self.conditions().collect();
        let condition = |id: NodeId| all.iter().find(|(of, _)| *of == id).map(|(_, is)| *is).unwrap_or_default();
        let mut now = condition(node);
        let register = self.cash_register().map(|_| super::cash_register::ADDRESS);
        let everybody = all.iter().map(|(other, _)| *other).chain([LEARNER]).chain(register);
        let others: Vec<NodeId> = everybody.filter(|other| *other != node).collect();
        let outgoing = others.iter().map(|other| (node, *other));
        let incoming = others.iter().map(|other| (*other, node));
        let cut = |(from, to): (NodeId, NodeId)| Fault::Cut { from, to };
        let faults: Vec<Fault> = match press {
            Press::CutOff => {
                (now.cut_outgoing, now.cut_incoming) = (true, true);
                vec![Fault::CutOff { node }]
            }
            Press::CutOutgoing => {
                now.cut_outgoing = true;
                outgoing.map(cut).collect()
            }
            Press::CutIncoming => {
                now.cut_incoming = true;
                incoming.map(cut).collect()
            }
            Press::Reconnect => {
                (now.cut_outgoing, now.cut_incoming) = (false, false);
                let heal = |(from, to): (NodeId, NodeId)| Fault::Heal { from, to };
                // A direction between two machines opens again only if the other end has not cut it, too.
                let still = |(from, to): &(NodeId, NodeId)| {
                    let other = condition(if *from == node { *to } else { *from });
                    if *from == node { other.cut_incoming } else { other.cut_outgoing }
                };
                let healed = outgoing.chain(incoming).filter(|link| !still(link)).map(heal);
                std::iter::once(Fault::Reconnect { node }).chain(healed).collect()
            }
            Press::SlowDisk | Press::NormalDisk => {
                now.slow_disk = press == Press::SlowDisk;
                vec![Fault::SlowDisk { node, sync: now.slow_disk.then_some(SLOW_SYNC) }]
            }
            Press::StopClock => {
                now.stopped_clock = true;
                vec![Fault::StopClock { node }]
            }
            Press::StartClock => {
                now.stopped_clock = false;
                vec![Fault::StartClock { node }]
            }
            Press::Kill | Press::Stop | Press::Restart | Press::Pause | Press::Resume => Vec::new(),
        };
        faults.iter().for_each(|fault| self.fault(fault));
        if let Some(condition) = self.condition_mut(node) {
            *condition = now;
        }
    }
}
