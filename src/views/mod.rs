//! The views of a world. None of them knows the text beside it.

pub mod about;
pub mod breakage;
pub mod causes;
pub mod console;
pub mod diagram;
pub mod etcd_page;
pub mod etcd_view;
pub mod files;
pub mod help;
pub mod hooks;
pub mod insides;
pub mod lending;
pub mod map;
pub mod new_cluster;
pub mod objects;
pub mod panel;
pub mod player;
pub mod prompt;
pub mod prose;
pub mod report;
pub mod rows;
pub mod share;
pub mod small_console;
pub mod story;
pub mod task_bar;
pub mod timeline;
