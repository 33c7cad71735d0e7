//! Typed views of the objects of the Kubernetes API, generated from the tables of `kube-api`.
//!
//! A view is a reference to JSON, with a method for each field. [`Typed`] gives you the view of a whole object:
//!
//! ```
//! use kube_types::Typed;
//! let pod = json::json!({ "spec": { "nodeName": "worker1" } });
//! assert_eq!(pod.as_pod().spec().node_name(), "worker1");
//! ```
//!
//! A misspelled field does not compile:
//!
//! ```compile_fail,E0599
//! use kube_types::Typed;
//! let pod = json::json!({ "spec": { "nodeName": "worker1" } });
//! assert_eq!(pod.as_pod().spec().nodename(), "worker1");
//! ```
//!
//! | the field in Go | its method returns | if the field is missing |
//! | --- | --- | --- |
//! | string, time, bytes; number; boolean | `&str`; `i64` or `f64`; `bool` | Go's zero value |
//! | a pointer to one of these | an `Option` | `None` |
//! | a struct, or a pointer to one | its view | a view without fields: ask `is_set()` or `if_set()` |
//! | slice; map | [`List`]; [`Entries`] | an empty one |
//! | quantity, integer or string, any JSON | `&Value` | null |

#![forbid(unsafe_code)]

mod collections;
mod read;
mod views;

pub use collections::{Entries, Iter, List};
pub use read::{Read, non_empty};
pub use views::*;
