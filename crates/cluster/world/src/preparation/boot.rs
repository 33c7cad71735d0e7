//! Starts a world from disks, as after a power cut.

use super::Preparation;
use crate::disks::faults;
use crate::disks::members::{self, StoredMember};
use crate::{Kubernetes, World, WorldSetup};
use calendar::micros::SECOND;
use fnv1a::Fnv64;
use machine_api::{Maker, Setup, disks::RestoreStep};
use protocol::disks::{Archive, Disks, DisksError, FileRecord, Owner};
use protocol::objects::Packed;
use protocol::{ConsoleChunk, Fault, Session};
use sim::NodeId;
use std::rc::Rc;

/// How often to check whether the cluster is up.
const POLL_INTERVAL: u64 = SECOND / 10;
/// How long etcd alone may take to elect a leader.
const ETCD_TIMEOUT: u64 = 10 * SECOND;
/// The scheduler and the controller manager wait 15 seconds for the leases of their predecessors.
const TAKEOVER_TIME: u64 = 25 * SECOND;
/// After that, Kubernetes is up when it has only renewed leases for this long.
const QUIET_TIME: u64 = 3 * SECOND;
const KUBERNETES_TIMEOUT: u64 = 60 * SECOND;
/// No world has more members or file systems.
const MEMBERS_MAX: usize = 64;
const FILE_SYSTEMS_MAX: usize = 20_000;

/// A start in progress. Its result does not depend on where it is interrupted.
pub struct Boot {
    /// The manifest, with the faults that are not restored yet.
    disks: Disks,
    file_systems: Vec<(Owner, Vec<FileRecord>)>,
    members: Vec<StoredMember>,
    kubernetes: Option<Kubernetes>,
    stage: Stage,
    /// The world time of the next step.
    at: u64,
    /// The record up to which the trace was read, and the time of the last write to the cluster.
    trace_cursor: u64,
    last_write: u64,
}

enum Stage {
    Install,
    /// The kubelets have their files, and these processes can start.
    Start(Vec<NodeId>),
    Settle,
}

impl Boot {
    /// Reads all of an archive, so that the start cannot fail halfway. `kubernetes` is `None` in a world without it.
    pub fn new(archive: &[u8], kubernetes: Option<Kubernetes>) -> Result<Self, DisksError> {
        let archive = Archive::read(archive)?;
        if archive.disks.members.len() > MEMBERS_MAX || archive.disks.file_systems.len() > FILE_SYSTEMS_MAX {
            return Err(DisksError::Damaged);
        }

        let mut file_systems = Vec::new();
        for system in &archive.disks.file_systems {
            file_systems.push((system.owner.clone(), archive.files(system)?));
        }

        Ok(Self {
            file_systems,
            members: StoredMember::read_all(&archive)?,
            kubernetes,
            stage: Stage::Install,
            at: archive.disks.now,
            disks: archive.disks,
            trace_cursor: 0,
            last_write: 0,
        })
    }

    /// Creates the world for it, in which nothing runs.
    #[inline(never)] // It stays out of the first download.
    pub fn create_world(&self, seed: u64, setup: &WorldSetup, machines: &Maker) -> World {
        // With the old seed, the world would generate the names and UIDs again that are already in use.
        let seed = Fnv64(seed).bytes(&self.disks.now.to_le_bytes()).0;
        let setup = WorldSetup { version: self.disks.etcd_release.clone(), ..setup.clone() };
        let machines = machines.clone();
        let idle_machines: Maker = Rc::new(move |setup: &Setup| machines(&Setup { kubelet: false, ..setup.clone() }));

        let mut world = World::new(seed, &setup, &idle_machines);
        members::stop_all(&mut world);
        world
    }

    /// The text that the terminals showed.
    pub fn console(&self) -> &[ConsoleChunk] {
        &self.disks.console
    }

    /// Continues as long as `in_time` returns true and no code is missing. Returns whether the world is up.
    #[inline(never)]
    pub fn advance(&mut self, world: &mut World, in_time: &mut dyn FnMut() -> bool) -> bool {
        while world.advance(self.at, in_time) {
            match &self.stage {
                Stage::Install if !self.load_code(world) => return false,
                Stage::Install => self.stage = Stage::Start(self.install(world)),
                Stage::Start(processes) => {
                    self.start(world, processes.clone());
                    self.restore_faults(world, false);
                    self.stage = Stage::Settle;
                }
                Stage::Settle => {
                    let is_up = self.is_up(world);
                    self.restore_faults(world, is_up);
                    if is_up {
                        return true;
                    }
                    self.at += POLL_INTERVAL;
                }
            }
        }
        false
    }

    fn load_code(&self, world: &mut World) -> bool {
        let mut owners = self.file_systems.iter().map(|(owner, _)| owner);
        let has_containers = owners.any(|owner| !matches!(owner, Owner::Machine { .. } | Owner::Base));
        world.handover.fetching = !world.machine.restore_disks(Packed::of(&RestoreStep::Load { has_containers }));
        !world.is_fetching()
    }

    /// Adds the processes without starting them, and fills the disks. Returns the processes that start by themselves.
    fn install(&mut self, world: &mut World) -> Vec<NodeId> {
        let mut processes = Vec::new();
        if let Some(kubernetes) = self.kubernetes {
            for (name, node) in (kubernetes.stopped_components)(world) {
                processes.extend((!self.disks.faults.contains(&(name, Fault::Kill))).then_some(node));
            }
        }

        for (owner, files) in self.file_systems.drain(..) {
            world.machine.restore_disks(Packed::of(&RestoreStep::Files(owner, files)));
        }
        processes
    }

    fn start(&mut self, world: &mut World, mut processes: Vec<NodeId>) {
        processes.extend(self.members.drain(..).filter_map(|member| member.install(world)));
        world.cluster.share_addresses();
        faults::restore_cuts(&mut world.cluster, &self.disks.cuts);
        for node in processes {
            world.cluster.fault(&sim::Fault::Restart { node, wipe: false });
        }
        // If two members have the same address, it belongs to the running one.
        world.cluster.share_addresses();
        world.refresh_network();

        let has_kubelet = world.cluster.setup().kubelet;
        world.machine.restore_disks(Packed::of(&RestoreStep::Start { has_kubelet }));
        world.open_terminal(protocol::TerminalId(0));
        self.console().iter().for_each(|chunk| world.open_terminal(chunk.terminal));
    }

    fn restore_faults(&mut self, world: &mut World, is_up: bool) {
        self.disks.faults.retain(|(name, fault)| {
            let waits = !is_up && faults::must_wait(world, name, *fault);
            if !waits {
                faults::restore(world, name, *fault);
            }
            waits
        });
    }

    /// Whether the cluster works again, or has had the time for it.
    fn is_up(&mut self, world: &World) -> bool {
        let elapsed = self.at - self.disks.now;
        let Some(kubernetes) = self.kubernetes else { return world.cluster.is_settled() || elapsed >= ETCD_TIMEOUT };

        self.last_write = (kubernetes.last_write)(world, &mut self.trace_cursor).unwrap_or(self.last_write);
        elapsed >= TAKEOVER_TIME && self.at >= self.last_write + QUIET_TIME || elapsed >= KUBERNETES_TIMEOUT
    }
}

impl World {
    /// Starts the machines of a session's world from these disks, in a program that has all its code. The session's log
    /// and the preparation of its lab are not used.
    ///
    /// # Errors
    /// If the disks are damaged, or need Kubernetes and it is not supported here.
    pub fn from_disks(
        session: &Session,
        archive: &Archive,
        machines: &Maker,
        kubernetes: Option<Kubernetes>,
    ) -> Result<Self, String> {
        let mut preparation = Preparation::from_disks(session, &archive.to_bytes(), kubernetes)?;
        let mut world =
            Preparation::create_world(Some(&preparation), session.seed, &WorldSetup::of_session(session), machines);
        while !preparation.advance(&mut world, &mut || true) {}
        Ok(world)
    }
}
