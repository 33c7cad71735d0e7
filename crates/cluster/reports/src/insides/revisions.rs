//! The latest writes in the store of an etcd member, and the state of its cluster.

use super::Reader;
use crate::members::raft::still_raft;
use crate::writes::table::{Sheet, last_change};
use etcd::store::Store;
use protocol::decisions::{Component, PendingWrite, Revisions, Target};
use protocol::writes::{Since, WriteTable};
use protocol::{MemberView, Power, RaftMember, Role};
use sim::NodeId;
use world::World;
use world::cluster::{MIRROR, view};

/// The events of your running watch on keys of Kubernetes.
pub(crate) fn watched(world: &World) -> Option<Revisions> {
    let member = world.cluster().name_of(world.etcd_calls().watch_on_registry()?.member);
    let revisions = Reader::new(world, None, &Target::new(Component::Etcd), None).revisions(member)?;
    matches!(revisions.table.since, Since::Watch(_)).then_some(revisions)
}

impl Reader<'_> {
    #[inline(never)] // It stays out of the first download.
    pub(super) fn revisions(&self, name: &str) -> Option<Revisions> {
        let member = self.cluster.find(name)?;
        let server = self.cluster.server(member.node)?;
        let revision = self.target.focus.as_ref().and_then(|focus| focus.revision);

        let present = server.inside().map(|inside| inside.store);
        let present =
            present.filter(|store| revision.map_or(!self.is_past, |wanted| wanted > store.compact_revision()));
        let store = present.or_else(|| self.history?.store_until(member.node, self.sample_time()))?;
        let revision = revision.unwrap_or(store.revision());

        let state = server.view();
        let mut members = view::members(self.cluster);
        // A stopped member cannot say who belongs to its cluster.
        let knows_members = state.running && !self.is_past && state.members.iter().all(|peer| !peer.name.is_empty());
        members.retain(|other| match knows_members {
            true => state.members.iter().any(|peer| peer.name == other.name),
            false => match other.cluster_id.zip(state.cluster) {
                Some((theirs, own)) => theirs == own,
                None => other.name == name || !other.is_unlisted && (other.name == MIRROR) == (name == MIRROR),
            },
        });
        let voters = match state.running && !self.is_past {
            true => state.members.iter().filter(|peer| !peer.is_learner).count(),
            false => members.iter().filter(|other| other.role != Role::Learner).count(),
        };

        // A stopped member reports no revision, but its disk still has what it has stored.
        for other in members.iter_mut().filter(|other| other.power == Power::Stopped && other.last_index > 0) {
            other.revision = self.last_revision(&other.name).unwrap_or(0);
        }

        let sheet = self.sheet(member.node, store, revision);
        let alarms = state.alarms.iter().filter(|_| !self.is_past);
        let advertised = server.config().advertise_client_urls.first().cloned();
        Some(Revisions {
            revision,
            table: self.table(&sheet),
            naming: self.naming(),
            has_kubernetes: sheet.writes.is_some_and(|writes| writes.has_kubernetes),
            pending: self.pending_write(name, &members).filter(|_| self.target.focus.is_none()),
            members,
            voters,
            alarms: alarms.map(|alarm| format!("{:?}", alarm.alarm).to_ascii_uppercase()).collect(),
            endpoint: advertised.unwrap_or_else(|| self.cluster.url(&member.host, member.client_port)),
            has_kubeadm_certificates: self.cluster.setup().tls && !self.cluster.setup().nodes.is_plain(),
        })
    }

    fn last_revision(&self, name: &str) -> Option<i64> {
        let store = self.history?.store_until(self.cluster.find(name)?.node, self.sample_time())?;
        Some(store.revision())
    }

    fn pending_write(&self, name: &str, members: &[MemberView]) -> Option<PendingWrite> {
        let own = members.iter().find(|member| member.name == name && member.last_index > member.commit)?;
        // A member that is stopped or cut off has not heard what the others have committed.
        let peers = members.iter().filter(|member| member.cluster_id == own.cluster_id);
        let commit = peers.map(|member| member.commit).max()?;

        let logs = still_raft(self.cluster).members;
        let entry = logs.iter().find(|member| member.name == name)?.log.iter().find(|entry| entry.index > commit)?;

        let has_entry = |member: &&RaftMember| {
            member.log.iter().any(|other| other.index == entry.index && other.term == entry.term)
        };
        let holders = logs.iter().filter(has_entry).map(|member| member.name.clone()).collect();
        Some(PendingWrite { description: entry.text.clone(), holders })
    }

    pub(super) fn sheet(&self, member: NodeId, store: &Store, revision: i64) -> Sheet<'_> {
        Sheet {
            cluster: self.cluster,
            writes: self.world.write_log().of_member(member),
            compacted: store.compact_revision(),
            revision,
            now: self.now,
            has_hindsight: self.target.focus.is_some(),
            prepared_at: self.history.map_or(0, |history| history.prepared_at),
        }
    }

    fn table(&self, sheet: &Sheet) -> WriteTable {
        if !sheet.writes.is_some_and(|writes| writes.has_kubernetes) {
            return sheet.latest();
        }
        if let Some(watch) = self.world.etcd_calls().watch_on_registry().filter(|_| !self.is_past) {
            return sheet.watched(watch.span, watch.events.iter(), watch.count);
        }

        // A step of a story is about its own command, even if you have given others since.
        let focused = self.target.focus.as_ref().and_then(|focus| sheet.writes?.at(focus.revision?));
        let command = focused.and_then(|write| self.world.commands().into_iter().find(|it| it.id == write.command()));
        let command = command.map(|command| (command.started_at, Since::Command(command.text.trim().to_owned())));

        // While etcd stores nothing, not even heartbeats, the table stays as it was.
        let beginning = command.or_else(|| last_change(self.world, sheet.last_time()));
        let (began_at, since) = beginning.unwrap_or((sheet.prepared_at + 1, Since::Start));
        sheet.since(began_at, since)
    }
}
