//! The tips for mistakes that are typed at a terminal.

mod alias;
mod causes;
mod damaged_answers;
mod examples;
mod limits;
mod lost;
mod promises;
mod solutions;

use calendar::micros::SECOND;
use machine_api::tips::{LineState, TypedLine};
use protocol::help::Tip;
use protocol::{EtcdRelease, Input, Nodes, Session, Setup, TerminalId};
use world::{Tact, World, WorldSetup};

/// Longer than the deadline of `etcdctl`.
const TIMEOUT: u64 = 6 * SECOND;

fn etcd() -> World {
    let mut world = World::new(1, &WorldSetup::of_members(3), &machine::maker());
    assert!(world.wait_until_settled(30 * SECOND));
    world
}

fn kubernetes() -> World {
    World::serving(1, Nodes::FEW, &machine::maker(), world::Kubernetes::kubeadm()).expect("a cluster")
}

/// A new cluster of the site, whose shells have aliases.
fn front_page() -> World {
    let session = Session::fresh(1, Setup::Serving(Nodes::FEW)).with_etcd(Some(EtcdRelease::CURRENT));
    let setup = WorldSetup::of_session(&session.with_alias_k().with_alias_etcdctl());
    World::new(1, &setup, &machine::maker()).put_to_work(world::Kubernetes::kubeadm(), true).expect("a cluster")
}

/// Runs a script that has to succeed, without a terminal.
fn prepare(world: &mut World, script: &str) {
    let job = world.begin(script);
    world.run_while(world.now() + 120 * SECOND, &mut || job.code().is_none());
    assert_eq!(job.code(), Some(0), "{script}: {}", String::from_utf8_lossy(&job.stderr()));
}

/// Types a line, and waits until it has ended or seems to hang. `None` for a comment.
fn enter(world: &mut World, text: &str) -> Option<TypedLine> {
    let before = world.typed_lines(0).last().map_or(0, |line| line.id);
    let limit = world.now() + TIMEOUT;
    world.apply(&Input::Submit { terminal: TerminalId(0), text: text.to_owned() });

    loop {
        world.run_until(world.now() + SECOND / 10);
        let line = world.typed_lines(before).pop()?;
        if line.state != LineState::Running || world.now() >= limit {
            return Some(line);
        }
    }
}

fn tip(world: &mut World, text: &str, tact: Tact) -> Option<Tip> {
    let line = enter(world, text)?;
    world.tips(line.id, tact).expect("all code is linked").pop()
}
