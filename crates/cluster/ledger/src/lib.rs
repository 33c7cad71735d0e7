//! What is simulated: a mark for each field of the API, each flag and setting of a component, and each annotation of an
//! add-on. The functions here turn the marks into notices, the sentences that tell a learner about a gap.
//!
//! A name without a mark gives a notice too, so a new field or flag cannot be ignored in silence.

#![forbid(unsafe_code)]

mod annotations;
mod by_hand;
mod cases;
mod components;
mod fields;
mod images;
mod marks;
mod nodes;
mod objects;
mod settings;
mod spelling;

pub use annotations::{ANNOTATIONS, GROUPS};
pub use by_hand::of_start;
pub use components::of_kernel;
pub use fields::fields;
pub use images::NGINX;
pub use marks::{Gap, Mark, Marks, When};
pub use nodes::of_node;
pub use objects::{of_manifest, of_object};
pub use settings::{FLAGS, SETTINGS, flag_names, of_command_line, of_containerd, of_encryption, of_settings};
