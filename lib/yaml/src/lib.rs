//! Reads and writes YAML like `sigs.k8s.io/yaml`: by converting from and to JSON, with sorted keys, and with quotes
//! where YAML 1.1 would detect another type.

#![forbid(unsafe_code)]

mod edit;
mod encoding;
mod lenient;
mod outline;
mod read;
mod scalar;
mod write;
pub mod yq;

pub use edit::{Edit, EditError};
pub use encoding::text;
pub use read::{documents, stream};
pub use write::write;
