//! The etcd members that run in containers: in pods, and in Podman.

use super::node::Node;
use super::{Cluster, Member};
use etcd::server::{Config, Server};
use machine_api::{Launch, Routes};
use sim::NodeId;
use std::ops::Range;

/// Their addresses in the simulation, which also limit their number.
const ADDRESSES: Range<u32> = 500..532;

/// Whether a process is such a member.
pub fn is_contained(node: NodeId) -> bool {
    ADDRESSES.contains(&node.0)
}

impl Cluster {
    /// Adds a member that is about to start, in the place of one that has ended. Returns its address; `None` if too
    /// many are running.
    pub(crate) fn put_contained(&mut self, launch: &Launch) -> Option<NodeId> {
        let ended = || self.contained.iter().filter(|member| !self.is_running(member.node));
        let reused = ended().find(|member| member.data_dir == launch.data_dir).or_else(|| ended().next());
        let node = reused.map(|member| member.node).or(ADDRESSES.map(NodeId).nth(self.contained.len()))?;

        let hostname = &launch.container.as_ref()?.hostname;
        let name = format!("etcd {} in {hostname}", node.0 - ADDRESSES.start + 1);
        let member = Member { node, ..Member::launched(&name, launch) };

        match self.contained.iter_mut().find(|known| known.node == node) {
            Some(known) => *known = member,
            None => {
                self.contained.push(member);
                self.sim.add_node(node, Node::Member(Server::new(Config::default()), None));
            }
        }
        Some(node)
    }

    /// Replaces the routes of a member to its peers.
    pub(crate) fn set_routes(&mut self, node: NodeId, routes: Routes) {
        let member = self.contained.iter_mut().find(|member| member.node == node);
        if let Some(container) = member.and_then(|member| member.container.as_mut()) {
            container.routes = routes;
            self.share_addresses();
        }
    }
}

/// The URLs of the other members in the list of a member.
pub(crate) fn peer_urls(server: &Server) -> Vec<String> {
    let view = server.view();
    view.members.into_iter().filter(|member| member.id != view.id).flat_map(|member| member.peer_urls).collect()
}
