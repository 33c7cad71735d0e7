//! The site's Kubernetes at any size: nodes, pods, and an idle hour.

mod load;

use std::collections::LinkedList;
use std::rc::Rc;

use calendar::micros::HOUR;
use load::{Load, Seen};
use machine_api::{Channel, MachineClient};
use wasm_alloc::Headroom;
use world::{World, WorldSetup};

/// The extent of the measurements.
#[derive(Clone, Debug)]
pub struct KubernetesPlan {
    /// The number of workers in the large cluster.
    pub nodes: u32,
    /// The number of pods.
    pub pods: u32,
    /// Only run measurements whose names contain this text.
    pub only: String,
}

/// How long the cluster may take for a step, in world time.
const PATIENCE: u64 = 6 * HOUR;
/// The name of the measurement whose memory is only that of the pods.
const IDLE_PODS: &str = "memory that 1000 idle pods add";
/// The most pods in a Deployment of the large cluster.
const REPLICAS: u32 = 3_000;

/// A machine that never finishes loading, so it costs nothing.
struct Nobody;

impl Channel for Nobody {
    fn ask(&self, _question: &[u8]) -> Option<Vec<u8>> {
        None
    }
}

/// A cluster whose processes have just started, with an observer.
struct Cluster {
    world: World,
    seen: Rc<Seen>,
    setup: WorldSetup,
    loads: u32,
    headroom: Headroom,
}

impl Cluster {
    fn new(workers: u32, rates: kube_cluster::Rates) -> Cluster {
        let setup = WorldSetup::of_nodes(Default::default());
        let layout = kube_cluster::Layout { workers, rates, ..kube_cluster::Layout::of(setup.nodes) };
        let mut world = World::new(1, &setup, &MachineClient::maker(Box::new(Nobody)));
        // As in the worker.
        world.stop_hashing();
        world.wait_until_settled(30_000_000);
        world.place(kube_cluster::placed(&world.etcd(), setup.epoch, layout));
        let seen = Rc::new(Seen::default());
        let mut cluster = Cluster { world, seen, setup, loads: 0, headroom: Headroom::default() };
        cluster.place(Vec::new());
        cluster
    }

    /// Adds a client that creates Deployments with these numbers of pods and observes them.
    fn place(&mut self, deployments: Vec<u32>) {
        self.loads += 1;
        self.world.place(vec![Load::placed(self.loads, self.setup.epoch, deployments, Rc::clone(&self.seen))]);
    }

    /// Lets `length` microseconds pass, and returns them.
    fn idle(&mut self, length: u64) -> u64 {
        for _ in 0..length / 1_000_000 {
            self.headroom.keep();
            self.world.run_until(self.world.now() + 1_000_000);
        }
        length
    }

    /// Lets time pass until events have expired, and until etcd has just truncated its log, whose size would otherwise
    /// vary by more than that of a thousand pods.
    fn settle(&mut self) {
        /// `--snapshot-count`, and the entry that exceeds it.
        const CYCLE: u64 = 10_001;
        self.idle(HOUR * 3 / 2);
        let cycle = |world: &World| world.members().first().map(|member| member.applied / CYCLE);
        let before = cycle(&self.world);
        while cycle(&self.world) == before {
            self.idle(10_000_000);
        }
        self.idle(60_000_000);
    }

    /// Lets time pass until a condition is observed.
    fn wait(&mut self, what: &str, done: impl Fn(&Seen) -> bool) -> Result<(), String> {
        let limit = self.world.now() + PATIENCE;
        let seen = Rc::clone(&self.seen);
        while !done(&seen) {
            if self.world.now() >= limit {
                return Err(format!("{what}: it did not come about within six hours of the world's time"));
            }
            // As in the worker.
            self.headroom.keep();
            let until = self.world.now() + 1_000_000;
            self.world.advance(until, &mut || !done(&seen));
        }
        Ok(())
    }
}

impl KubernetesPlan {
    /// Runs all measurements. `clock` returns elapsed milliseconds and, where available, processor time. `memory`
    /// returns the bytes in use. `tell` gets a line for each figure, separated by tabs: its name, the number of
    /// operations, both times, and the bytes in use at the end.
    ///
    /// # Errors
    /// If the cluster does not reach an expected state in time.
    pub fn run(
        &self,
        clock: &dyn Fn() -> [f64; 2],
        memory: &dyn Fn() -> u64,
        tell: &mut dyn FnMut(&str),
    ) -> Result<(), String> {
        tell("ready");
        let mut measure = |what: &str, times: u32, run: &mut dyn FnMut() -> Result<u64, String>| {
            let before = clock();
            let world = run()?;
            let after = clock();
            let millis = [after[0] - before[0], after[1] - before[1]];
            let seconds = world / 1_000_000;
            tell(&format!("{what}\t{times}\t{:.1}\t{:.1}\t{}\t{seconds}", millis[0], millis[1], memory()));
            Ok::<(), String>(())
        };
        if "three nodes".contains(&self.only) {
            let mut cluster = None;
            measure("three nodes ready", 3, &mut || {
                let mut new = Cluster::new(2, kube_cluster::Rates::Usual);
                new.wait("three nodes ready", |seen| seen.ready_nodes() == 3)?;
                Ok(cluster.insert(new).world.now())
            })?;
            if let Some(mut cluster) = cluster {
                // The browser optimizes the code that runs often during the first hour, which takes time only once.
                for what in ["an hour of three idle nodes", "the next hour"] {
                    measure(what, 1, &mut || Ok(cluster.idle(HOUR)))?;
                }
            }
        }
        for (nodes, pods, rates) in
            [(100, 1_000, kube_cluster::Rates::Usual), (self.nodes, self.pods, kube_cluster::Rates::Lifted)]
        {
            let (start, load) = (format!("{nodes} nodes ready"), format!("{pods} pods on {nodes} nodes"));
            if pods == 0 || !load.contains(&self.only) {
                continue;
            }
            let mut cluster = None;
            measure(&start, nodes, &mut || {
                let mut new = Cluster::new(nodes, rates);
                new.wait(&start, |seen| seen.ready_nodes() == nodes + 1)?;
                Ok(cluster.insert(new).world.now())
            })?;
            let Some(mut cluster) = cluster else { continue };
            measure(&load, pods, &mut || {
                let began = cluster.world.now();
                let sizes = (0..pods.div_ceil(REPLICAS)).map(|number| (pods - number * REPLICAS).min(REPLICAS));
                cluster.place(sizes.collect());
                cluster.wait(&load, |seen| seen.available_pods() == pods)?;
                Ok(cluster.world.now() - began)
            })?;
        }
        // The resident memory of a native process does not show what its allocator has free.
        if cfg!(target_arch = "wasm32") && IDLE_PODS.contains(&self.only) {
            let before = clock();
            let (bytes, seconds) = idle_pods(memory)?;
            let millis = [clock()[0] - before[0], clock()[1] - before[1]];
            tell(&format!("{IDLE_PODS}\t1000\t{:.1}\t{:.1}\t{bytes}\t{seconds}", millis[0], millis[1]));
        }
        Ok(())
    }
}

/// The bytes that 1,000 pods add to a cluster, and the seconds of world time that this took to measure.
fn idle_pods(memory: &dyn Fn() -> u64) -> Result<(u64, u64), String> {
    let mut cluster = Cluster::new(10, kube_cluster::Rates::Usual);
    cluster.settle();
    let before = in_use(memory);
    cluster.place(vec![1_000]);
    cluster.wait(IDLE_PODS, |seen| seen.available_pods() == 1_000)?;
    cluster.settle();
    Ok((in_use(memory).saturating_sub(before), cluster.world.now() / 1_000_000))
}

/// The part of the memory that is not free, in bytes. Allocators do not tell, so this fills the free part with small
/// blocks until the memory grows. Smaller gaps count as used.
fn in_use(memory: &dyn Fn() -> u64) -> u64 {
    /// The size of a block with its two links and the allocator's header.
    const BLOCK: usize = 64;
    let (size, mut blocks) = (memory(), LinkedList::new());
    while memory() <= size {
        blocks.extend([[1_u8; BLOCK - 3 * size_of::<usize>()]; 256]);
    }
    size.saturating_sub((std::hint::black_box(blocks).len() * BLOCK) as u64)
}
