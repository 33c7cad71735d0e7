//! The table of writes, and the values in it.

mod chain;
pub mod decode;
pub(crate) mod table;
#[cfg(test)]
mod tests;
