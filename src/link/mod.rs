//! The links to everything outside of the page: the world's worker, what the browser stores, the site's index, and the
//! page around an embedded one.

pub mod catalog;
pub mod embed;
pub mod note;
pub mod opening;
pub mod own_notes;
pub mod progress;
pub mod reading;
pub mod side_world;
pub mod store;
pub mod theme;
pub mod world_link;

pub use page::session;
