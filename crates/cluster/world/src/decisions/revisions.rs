//! The latest writes in the store of an etcd member. Only the API servers know who has asked for them.

use super::Reader;
use crate::inside::{beginning, latest_object_writes, still_raft};
use crate::{cluster::MIRROR, view};
use etcd::store::{Record, Store};
use kube_runtime::decisions::is_routine_key;
use protocol::decisions::{FieldChange, KeyWrite, PendingWrite, Revisions};
use protocol::{MemberView, Power, RaftMember, Role};

/// Enough for all that scaling a Deployment by two pods writes.
pub(super) const WRITES_MAX: usize = 28;
pub(super) const KEYS_MAX: usize = 6;
/// The most bytes of a plain value that are shown.
const VALUE_MAX: usize = 40;

impl Reader<'_> {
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

        let records = store.records().take_while(|record| record.kv.mod_revision <= revision);
        let records: Vec<&Record> =
            records.filter(|record| self.objects.is_none() || !is_routine_key(&record.kv.key)).collect();
        let own = self.own_write(store, &records);
        let mut writes = self.writes(store, &records, own);
        for write in &mut writes {
            write.after = self.history.and_then(|history| history.last_without(member.node, write.revision));
        }

        let alarms = state.alarms.iter().filter(|_| !self.is_past);
        let advertised = server.config().advertise_client_urls.first().cloned();
        Some(Revisions {
            revision,
            key_count: store.key_count(),
            writes,
            own_revision: own.map(|record| record.kv.mod_revision),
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

    /// Your latest write in Kubernetes, unless a story has chosen another.
    fn own_write<'a>(&self, store: &Store, records: &[&'a Record]) -> Option<&'a Record> {
        if self.objects.is_none() || self.target.focus.is_some() {
            return None;
        }

        let through_api = latest_object_writes(self.cluster, self.history, store, self.now);
        records.iter().copied().rfind(|record| {
            let (key, revision) = (&*record.kv.key, record.kv.mod_revision);
            through_api.iter().any(|write| write.revision == revision && write.key.as_bytes() == key)
                || self.etcd_calls.has_written(key, revision)
        })
    }

    /// The last of the records, and your `own` however many have followed it.
    fn writes(&self, store: &Store, records: &[&Record], own: Option<&Record>) -> Vec<KeyWrite> {
        let mut latest: Vec<&Record> = records.iter().copied().rev().take(WRITES_MAX).collect();
        let mut keys = Vec::new();
        if let Some(own) = own {
            keys.push(&own.kv.key);
            // Other keys of its revision, such as the address of a Service, must not be taken for it.
            latest.retain(|record| record.kv.mod_revision != own.kv.mod_revision);
            latest.truncate(WRITES_MAX - 1);
            latest.insert(latest.partition_point(|record| record.kv.mod_revision > own.kv.mod_revision), own);
        }

        let mut writes = Vec::new();
        for record in latest {
            if keys.len() < KEYS_MAX && !keys.contains(&&record.kv.key) {
                keys.push(&record.kv.key);
            }
            if keys.contains(&&record.kv.key) {
                writes.push(self.describe_write(store, record));
            }
        }
        writes.reverse();
        writes
    }

    pub(super) fn describe_write(&self, store: &Store, record: &Record) -> KeyWrite {
        let key = String::from_utf8_lossy(&record.kv.key).into_owned();
        let revision = record.kv.mod_revision;

        let mut components = self.cluster.components().iter();
        let writer = components.find_map(|it| self.cluster.sim.actor(it.node)?.component()?.writer(revision, &key));

        let before = store.change_of(record).prev.map(|previous| &*previous.kv.value);
        let changes = match self.objects.filter(|_| key.starts_with("/registry/")) {
            _ if record.tombstone => Vec::new(),
            Some(objects) => before.and_then(|before| objects.compare(before, &record.kv.value)).unwrap_or_default(),
            None => {
                let excerpt = |value: &[u8]| beginning(value, VALUE_MAX);
                let after = Some(excerpt(&record.kv.value));
                vec![FieldChange { path: vec!["value".into()], before: before.map(excerpt), after }]
            }
        };

        KeyWrite {
            key,
            revision,
            after: None,
            version: record.kv.version,
            writer,
            changes,
            is_compacted: revision < store.compact_revision(),
        }
    }
}
