//! The building blocks of API clients, like client-go for the real components: requests, informers with caches, work
//! queues, events and leader election.

mod cache;
mod calls;
pub mod devices;
mod event;
mod informer;
mod kind;
mod leader;
mod limit;
mod link;
pub mod pods;
mod queue;
pub mod volumes;

pub use cache::{Cache, Key, join, key, split};
pub use calls::{Client, Notification, Settings};
pub use event::EventSpec;
pub use informer::Change;
pub use kind::{Kind, kinds};
pub use leader::{Election, Elector};
pub use limit::Rate;
pub use queue::Queue;

pub use kube_api::quantity::{milli_of as milli, units_of as units};
pub use kube_api::selector::{expression, matches, selects, set_based};

/// The outputs of a component.
pub type Out = sim::Out<crate::Msg, crate::Note>;

/// Caches for tests.
pub mod testing {
    use super::Cache;
    use json::Value;

    /// Creates a cache with these objects.
    pub fn cache(objects: impl IntoIterator<Item = Value>) -> Cache {
        let mut cache = Cache::new(true);
        for object in objects {
            cache.put(0, object.into());
        }
        cache
    }
}
