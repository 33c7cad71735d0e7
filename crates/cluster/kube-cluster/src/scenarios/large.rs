//! Larger clusters.

use super::cluster::{deployment, kubelet, kubelet_config};
use kube_apiserver::testing::{API, World};
use kube_controllers::ControllerManager;
use kube_scheduler::Scheduler;
use sim::{Micros, NodeId};

/// The kubelet of the node `n0`; the others follow.
pub const FIRST: u32 = 200;

/// Starts the nodes `n0`, `n1` and so on, and waits until they are ready.
pub fn nodes(nodes: u32) -> World {
    let mut world = World::new().with_machines(machine::maker);
    world.sim.set_trace_capacity(0);
    let epoch = 1_767_225_600;
    let mut manager = kube_controllers::Config::new(API, epoch, "m");
    manager.rate = None;
    let mut scheduler = kube_scheduler::Config::new(API, epoch, "m");
    scheduler.rate = None;
    world.add(NodeId(101), ControllerManager::new(manager));
    world.add(NodeId(102), Scheduler::new(scheduler));
    for number in 0..nodes {
        let network = format!("10.{}.{}.", 244 + number / 256, number % 256);
        let config = kubelet_config(number, &format!("n{number}"), "172.18.0.99", &network);
        world.add(NodeId(FIRST + number), kubelet(config));
    }
    world.run(Micros::secs(20));
    world
}

/// Runs a Deployment until all of its pods are running, and returns how many seconds that takes.
fn run(count: u32, pods: i64) -> u64 {
    let mut world = nodes(count);
    world.create("deployments", "default", deployment("web", pods));
    for seconds in 1..120 {
        world.run(Micros::secs(1));
        let web = world.get("deployments", "default", "web").expect("it exists");
        if web.number("/status/availableReplicas") == Some(pods) {
            return seconds;
        }
    }
    panic!("they do not all run");
}

#[test]
fn a_hundred_pods_run_on_ten_nodes() {
    assert!(run(10, 100) < 15);
}
