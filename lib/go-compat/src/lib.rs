//! Functions of Go's standard library whose results are visible in the output of programs: quoting, parsing,
//! formatting, tables and JSONPath.
//!
//! Learners compare the output with that of the real tools, so an error of `strconv.ParseInt` and the digits of a
//! `time.Duration` must match exactly.

#![forbid(unsafe_code)]

mod csv;
mod distance;
pub mod go_json;
mod humanize;
pub mod jsonpath;
mod number;
mod quote;
mod scan;
pub mod tabwriter;

pub use calendar::duration::{format as format_duration, parse as parse_duration};
pub use csv::read_record;
pub use distance::distance;
pub use humanize::{bytes as humanize_bytes, duration as humanize_duration};
pub use number::{parse_bool, parse_int, parse_uint};
pub use quote::{quote, quote_bytes, quote_list, raw_quote, unquote};
pub use scan::{Scanned, scan_compare};
