//! What keys, clicks and output mean in a console.

pub mod alias;
pub mod chips;
pub(crate) mod continued;
pub mod history;
pub mod keyboard;
pub mod keymap;
pub mod line;
pub mod operations;
pub mod prose;
pub mod quotes;
pub mod readline;
pub mod screen;
pub mod split;
pub mod text;
pub mod unsent;
pub mod wheel;
pub mod xterm;
