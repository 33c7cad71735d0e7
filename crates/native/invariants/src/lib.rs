//! What holds in any Kubernetes cluster, whatever you have done to it. A violation is a fault of the simulation.
//! `docs/internals/tests.md` says where the invariants are checked.

#![forbid(unsafe_code)]

mod machines;
mod rules;
#[cfg(test)]
mod tests;

use calendar::micros::SECOND;
use json::Value;
use kube_api::Object;
use world::World;

/// How long the controllers get to catch up, and the interval between two checks meanwhile, in seconds.
const PATIENCE: u64 = 120;
const INTERVAL: u64 = 5;
/// A controller manager that works renews this key every two seconds.
const LEASE: &str = "/registry/leases/kube-system/kube-controller-manager";

/// Objects of a cluster at one moment.
pub struct Objects(Vec<Object>);

impl FromIterator<Value> for Objects {
    fn from_iter<I: IntoIterator<Item = Value>>(values: I) -> Self {
        Self(values.into_iter().map(Object::from).collect())
    }
}

impl Objects {
    /// The objects in a world's etcd, except for events and encrypted objects.
    pub fn of(world: &World) -> Self {
        let stored = world.stored("/registry/").into_iter().filter(|kv| !kv.key.starts_with(b"/registry/events/"));
        stored.filter_map(|kv| kube_api::stored::read(&kv.value)).collect()
    }

    /// Checks what holds at every moment.
    ///
    /// # Errors
    /// Describes the first violation.
    pub fn check_always(&self) -> Result<(), String> {
        rules::access_modes(self).and_then(|()| rules::capacity(self))
    }

    /// Checks what holds once the controllers have caught up.
    ///
    /// # Errors
    /// Describes the first violation.
    pub fn check_at_rest(&self) -> Result<(), String> {
        self.check_always()?;
        [rules::bindings, rules::owners, rules::endpoints, rules::quotas].iter().try_for_each(|rule| rule(self))
    }

    /// Checks that the nodes of a world do what these objects say, once their components have caught up.
    ///
    /// # Errors
    /// Describes the first violation.
    pub fn check_machines(&self, world: &World) -> Result<(), String> {
        machines::check(self, world)
    }

    fn of_kind(&self, kind: &'static str) -> impl Iterator<Item = &Object> {
        self.0.iter().filter(move |object| object.kind() == kind)
    }
}

/// Checks all invariants of a world. If one does not hold yet, time passes for the controllers to catch up. Without a
/// working controller manager, only those of every moment apply.
///
/// # Errors
/// Describes the first violation.
pub fn check(world: &mut World) -> Result<(), String> {
    let renewed = |world: &World| world.stored(LEASE).first().map(|kv| kv.mod_revision);
    let limit = world.now() + PATIENCE * SECOND;
    let violation = |what| format!("an invariant of Kubernetes is violated: {what}");
    loop {
        let objects = Objects::of(world);
        objects.check_always().map_err(violation)?;
        let Err(what) = objects.check_at_rest().and_then(|()| objects.check_machines(world)) else { return Ok(()) };
        let before = renewed(world);
        world.run_until(world.now() + INTERVAL * SECOND);
        if world.now() > limit {
            return if renewed(world) == before { Ok(()) } else { Err(violation(what)) };
        }
    }
}
