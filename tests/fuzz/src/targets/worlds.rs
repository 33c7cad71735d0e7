//! Whole worlds: command lines in the console, and manifests for a cluster that must continue to work with them.

use calendar::micros::SECOND;
use protocol::Nodes;
use world::{World, WorldSetup};

use super::{Target, Withstands};
use crate::samples;

/// How long a line may run before Ctrl-C, and how quickly it must end after that.
const PATIENCE: u64 = 5 * SECOND;

/// Lines typed in the console: they must end, by themselves or with Ctrl-C.
pub const CONSOLE: Target = Target {
    name: "console",
    samples: || [samples::commands("etcdctl"), samples::blocks()].concat(),
    prepare: || lines(member(), |text| text.to_owned()),
    quick: 40,
};
/// The same with a cluster for `kubectl`.
pub const KUBECTL: Target = Target {
    name: "kubectl",
    samples: || samples::commands("kubectl"),
    prepare: || lines(kubernetes(), |text| text.to_owned()),
    quick: 20,
};
/// Manifests for `kubectl apply`, and the cluster some seconds later.
pub const MANIFEST: Target = Target {
    name: "manifest",
    samples: samples::manifests,
    prepare: || lines(kubernetes(), |text| format!("kubectl apply -f - <<'END-OF-FILE'\n{text}\nEND-OF-FILE\nsleep 4")),
    quick: 10,
};

fn member() -> World {
    let mut world = World::new(1, &WorldSetup::of_members(1), &machine::maker());
    world.wait_until_settled(30 * SECOND);
    world
}

/// A cluster with one worker.
pub fn kubernetes() -> World {
    let nodes = Nodes { workers: 1, ..Nodes::FEW };
    let setup = WorldSetup::of_nodes(nodes);
    let mut world = World::new(1, &setup, &machine::maker());
    world.wait_until_settled(30 * SECOND);
    world.place(kube_cluster::placed(&world.etcd(), setup.epoch, kube_cluster::Layout::of(nodes)));
    world.wait_until_quiet(3 * SECOND, 120 * SECOND);
    world
}

/// Runs each line in a fork of the world.
fn lines(world: World, script: fn(&str) -> String) -> Withstands {
    Box::new(move |input| {
        let mut world = world.fork();
        let session = world.log_in();
        let job = world.exec(&script(&String::from_utf8_lossy(input)), session);
        let limit = world.now() + PATIENCE;
        world.run_while(limit, &mut || job.code().is_none());
        if job.code().is_none() {
            job.signal("INT");
            let limit = world.now() + PATIENCE;
            world.run_while(limit, &mut || job.code().is_none());
        }
        if job.code().is_none() { Err("it does not end at Ctrl-C".into()) } else { Ok(()) }
    })
}

/// The content of a file in the learner's home directory after a line.
///
/// # Panics
/// If the line does not write the file: there would be nothing to damage.
pub fn file_after(line: &str, file: &str) -> Vec<u8> {
    let mut world = member();
    let session = world.log_in();
    let job = world.exec(line, session);
    let limit = world.now() + 60 * SECOND;
    world.run_while(limit, &mut || job.code().is_none());
    world.machine().read(&format!("{}/{file}", world::HOME)).expect("the file that the line writes")
}
