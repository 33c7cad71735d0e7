//! The members of etcd on stored disks.

use crate::World;
use crate::cluster::Member;
use etcd::server::{Config, DataDir};
use etcd::store::{self, Store};
use etcd::{Bytes, rpc::KeyValue};
use machine_api::Launch;
use protocol::disks::{self, Archive, DisksError, KeyRecord, MemberProcess, PageCache, Record, TableWriter};
use sim::{Fault, NodeId};

/// The pages of keys that the last capture has written.
pub(crate) type KeyPages = PageCache<KeyRecord<Bytes>>;

/// A member on its way to the disks.
pub(super) struct CapturedMember {
    name: String,
    launch: Launch,
    process: MemberProcess,
    cluster_id: Option<u64>,
    pub state: Vec<u8>,
    pub store: Store,
}

pub(super) fn read_all(world: &World) -> Vec<CapturedMember> {
    let read = |member: &Member| {
        let server = world.cluster.server(member.node)?;
        let disk = server.copy_data_dir();
        let cluster_id = disk.ids().map(|(_, cluster)| cluster);
        let (state, store) = disk.split();

        let Member { name, data_dir, wal_dir, clients, tls, peers, peer_tls, metrics, container, .. } = member.clone();
        let local_ports = member.local_ports.clone();
        // The addresses in the simulation belong to this build, and a start finds them again.
        let config = Config { addresses: Default::default(), ..server.config().clone() };
        let launch =
            Launch { config, data_dir, wal_dir, clients, tls, peers, peer_tls, metrics, container, local_ports };
        Some(CapturedMember { name, launch, process: process(world, member), cluster_id, state, store })
    };

    // A member in a container that has ended has left its data in the files.
    let is_kept = |member: &&Member| member.container.is_none() || world.cluster.is_running(member.node);
    world.cluster.all_members().filter(is_kept).filter_map(read).collect()
}

fn process(world: &World, member: &Member) -> MemberProcess {
    let setup = world.cluster.setup();
    let is_static_pod = setup.kubernetes && member.node.0 < u32::from(setup.members);

    if !world.cluster.is_running(member.node) {
        MemberProcess::Stopped
    } else if is_static_pod || member.container.is_some() || world.programs.runs(member.node) {
        MemberProcess::Child
    } else {
        MemberProcess::Standalone
    }
}

/// For each cluster, the member with the highest revision.
pub(super) fn most_advanced(members: &[CapturedMember]) -> impl Iterator<Item = &CapturedMember> {
    members.iter().filter(move |member| {
        let peers = members.iter().filter(|peer| peer.cluster_id == member.cluster_id);
        peers.max_by_key(|peer| peer.store.revision()).is_some_and(|best| best.name == member.name)
    })
}

/// About the bytes of their blobs. The members of a cluster share those of their keys.
pub(super) fn size(members: &[CapturedMember]) -> usize {
    let keys = most_advanced(members).flat_map(|member| member.store.rows()).map(|row| to_record(row).size());
    keys.chain(members.iter().map(|member| member.state.len())).fold(0, usize::saturating_add)
}

impl CapturedMember {
    pub fn write(&self, writer: &mut TableWriter<'_, KeyRecord<Bytes>>) -> disks::Member {
        let records: Vec<_> = self.store.rows().map(to_record).collect();
        disks::Member {
            name: self.name.clone(),
            settings: to_json(&self.launch),
            process: self.process,
            state: writer.write_bytes(&self.state),
            keys: writer.write(&records).0,
        }
    }
}

fn to_json(launch: &Launch) -> String {
    // This cannot fail: its only map is empty. A `SortedMap` is read from a list.
    serde_json::to_string(launch).unwrap_or_default().replace(r#""addresses":{}"#, r#""addresses":[]"#)
}

fn to_record(row: &store::Record) -> KeyRecord<Bytes> {
    let KeyValue { key, create_revision, mod_revision, version, value, lease } = row.kv.clone();
    KeyRecord { key, create_revision, mod_revision, sub_revision: row.sub, version, lease, value }
}

fn to_row(record: KeyRecord<Bytes>) -> (KeyValue, u32) {
    let KeyRecord { key, create_revision, mod_revision, sub_revision, version, lease, value } = record;
    (KeyValue { key, create_revision, mod_revision, version, value, lease }, sub_revision)
}

/// A member on its way from the disks.
pub(crate) struct StoredMember {
    name: String,
    launch: Launch,
    process: MemberProcess,
    disk: DataDir,
}

impl StoredMember {
    pub fn read_all(archive: &Archive) -> Result<Vec<Self>, DisksError> {
        let mut members = Vec::new();
        let mut previous: Vec<KeyRecord<Bytes>> = Vec::new();

        for member in &archive.disks.members {
            let launch: Launch = serde_json::from_str(&member.settings).map_err(|_| DisksError::Damaged)?;
            if launch.config.heartbeat.as_micros() == 0 {
                return Err(DisksError::Damaged);
            }

            // As in a running cluster, the members share the memory of their values.
            let mut records: Vec<KeyRecord<Bytes>> = archive.records(&member.keys)?;
            records
                .iter_mut()
                .zip(previous)
                .filter(|(own, other)| **own == *other)
                .for_each(|(own, other)| *own = other);
            previous = records.clone();

            let disk = DataDir::join(&archive.bytes(&member.state)?, records.into_iter().map(to_row).collect());
            let disk = disk.map_err(|_| DisksError::Damaged)?;
            members.push(Self { name: member.name.clone(), launch, process: member.process, disk });
        }
        Ok(members)
    }

    /// Puts it into a world in which no member runs. Returns its address if the world has to start it.
    pub fn install(self, world: &mut World) -> Option<NodeId> {
        let node = match self.launch.container {
            Some(_) => world.cluster.put_contained(&self.launch)?,
            None => world.cluster.put(self.on_node(world)),
        };
        let server = world.cluster.server_mut(node)?;
        server.set_config(self.launch.config);
        server.set_data_dir(self.disk);

        // Whatever starts it again finds the data in its files.
        if self.process == MemberProcess::Child {
            if world.cluster.setup().revision.keeps(protocol::Quirk::DataOutsideVolumes) {
                world.members.unmounted_data.push(self.launch.data_dir);
            }
            let name = world.cluster.name_of(node).to_owned();
            world.save_disk(&name);
        }
        (self.process == MemberProcess::Standalone).then_some(node)
    }

    /// A member with which the world begins keeps its address, and its ports while it has none.
    fn on_node(&self, world: &World) -> Member {
        let mut member = Member::launched(&self.name, &self.launch);
        let Some(initial) = world.cluster.find(&self.name) else { return member };

        member.host.clone_from(&initial.host);
        if member.clients.is_empty() {
            member.client_port = initial.client_port;
        }
        if member.peers.is_empty() {
            member.peer_port = initial.peer_port;
        }
        member
    }
}

/// Ends the members with which a new world begins.
pub(crate) fn stop_all(world: &mut World) {
    for node in world.etcd() {
        world.cluster.fault(&Fault::Crash { node, lose_unsynced: true });
    }
    world.refresh_network();
}
