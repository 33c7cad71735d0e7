//! Joins an existing cluster: an added member asks the members in its initial cluster for the membership, and finds its
//! own id there (etcd: server/etcdserver/bootstrap.go, `bootstrapExistingClusterNoWAL`).

use sorted::SortedSet;
use std::sync::Arc;

use sim::{Input, Micros, NodeId, Time};

use super::boot::{bootstrap, join, own_urls};
use super::members::Members;
use super::{Effects, Msg, Server};

/// How long the other members may take to respond.
const PATIENCE: Micros = Micros::secs(5);
/// The same before a new cluster is created, when usually no member responds (etcd: `BootstrapTimeoutEffective`).
const SHORT_PATIENCE: Micros = Micros::secs(1);

/// A process that has not received the membership of its cluster yet.
#[derive(Clone, Debug)]
pub(crate) struct Joining {
    asked: SortedSet<NodeId>,
    pub(crate) until: Time,
    /// Whether it creates a new cluster, unless the others already know it.
    is_new: bool,
}

impl Server {
    /// Asks every other member in the initial cluster for the membership.
    pub(crate) fn begin_join(&mut self, now: Time, out: &mut Effects) {
        self.ask_members(now, false, out);
        self.check_join(now, out);
    }

    /// A member without data that is configured to create a new cluster may have lost its disk, so it first asks the
    /// others whether they know it (etcd: server/etcdserver/cluster_util.go, `isMemberBootstrapped`). Returns whether
    /// there is any other member to ask.
    pub(crate) fn begin_bootstrap(&mut self, now: Time, out: &mut Effects) -> bool {
        self.ask_members(now, true, out);
        if self.joining.as_ref().is_some_and(|joining| joining.asked.is_empty()) {
            self.joining = None;
        }
        self.joining.is_some()
    }

    fn ask_members(&mut self, now: Time, is_new: bool, out: &mut Effects) {
        let own = own_urls(&self.config);
        let others = self.config.initial_cluster.iter().filter(|(_, url)| !own.contains(url));
        let asked: SortedSet<NodeId> = others
            .filter_map(|(_, url)| self.config.node_at(url))
            .filter(|node| self.config.peer_failure(*node).is_none_or(|failure| failure.dial_error.is_none()))
            .collect();
        asked.iter().for_each(|node| out.send(*node, Msg::AskMembers));
        let patience = if is_new { SHORT_PATIENCE } else { PATIENCE };
        self.joining = Some(Joining { asked, until: now + patience, is_new });
    }

    fn check_join(&mut self, now: Time, out: &mut Effects) {
        let is_over = |joining: &mut Joining| joining.asked.is_empty() || now >= joining.until;
        if let Some(joining) = self.joining.take_if(is_over) {
            if joining.is_new {
                return self.finish_bootstrap(now, None, out);
            }
            self.give_up(now, "cannot fetch cluster info from peer urls: could not retrieve cluster information", out);
        }
    }

    /// Handles an input while the membership is unknown.
    pub(crate) fn join_input(&mut self, now: Time, input: Input<Msg>, out: &mut Effects) {
        let Some(joining) = &mut self.joining else { return };
        match input {
            // Members that start at the same time have no membership yet.
            Input::Message { from, msg: Msg::AskMembers } => out.send(from, Msg::TellMembers(Arc::default())),
            Input::Message { from, msg: Msg::TellMembers(members) } if members.ids().next().is_none() => {
                joining.asked.remove(&from);
                self.check_join(now, out);
            }
            Input::Message { msg: Msg::TellMembers(members), .. } if joining.is_new => {
                self.joining = None;
                self.finish_bootstrap(now, Some(&members), out);
            }
            Input::Message { msg: Msg::TellMembers(members), .. } => self.finish_join(now, &members, out),
            Input::Refused { peer, .. } | Input::Disconnected { peer } => {
                joining.asked.remove(&peer);
                self.check_join(now, out);
            }
            Input::Stop => {
                self.joining = None;
                out.exit(0);
            }
            _ => self.check_join(now, out),
        }
    }

    /// Creates a new cluster, unless an existing one has this member.
    fn finish_bootstrap(&mut self, now: Time, known: Option<&Members>, out: &mut Effects) {
        let booted = bootstrap(&self.config, now).and_then(|process| {
            let me = process.me();
            let is_known = known.and_then(|known| known.get(me)).is_some_and(|member| !member.client_urls.is_empty());
            if is_known { Err(format!("member {me:x} has already been bootstrapped")) } else { Ok(process) }
        });
        match booted {
            Ok(process) => self.run(process, false, out),
            Err(reason) => self.give_up(now, &reason, out),
        }
    }

    fn finish_join(&mut self, now: Time, members: &Arc<Members>, out: &mut Effects) {
        self.joining = None;
        match join(&self.config, members, now) {
            Ok(process) => self.run(process, false, out),
            Err(reason) => self.give_up(now, &reason, out),
        }
    }
}
