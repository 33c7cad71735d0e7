//! Builds the site, for your own machine or for shipping.

pub mod cache;
pub(crate) mod content;
pub(crate) mod dist;
pub(crate) mod file_scripts;
pub(crate) mod fonts;
pub(crate) mod local;
pub(crate) mod minify;
pub mod modules;
pub(crate) mod offline;
pub mod optimize;
pub(crate) mod output;
pub(crate) mod own_notes;
pub(crate) mod page;
pub(crate) mod pages;
pub mod postbuild;
pub(crate) mod prerender;
pub(crate) mod progress;
pub(crate) mod serve;
pub mod site;
pub(crate) mod sitemap;
pub mod stills;
pub(crate) mod styles;
pub mod worker;
