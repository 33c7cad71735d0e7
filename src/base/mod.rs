//! The foundations: the DOM, addresses and the layout. Nothing here talks to a world.

pub mod button;
pub mod clipboard;
pub mod dialog;
pub mod dom;
pub mod ellipsis;
pub mod escape;
pub mod fetch;
pub mod flow;
pub mod inside;
pub mod island;
pub mod layout;
pub mod lazy;
pub mod one_stop;
pub mod paint;
pub mod panic;
pub mod router;
pub mod screen_output;
pub mod script;
pub mod shown;
pub mod verbatim;
pub mod voice;

pub use page::route;
pub use picture::component;
