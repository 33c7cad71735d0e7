//! What the site decides, without browser types: events in, typed state and effects out.
//!
//! `src/` draws this state and carries out the effects. Time, randomness and the answers of worker and store are inputs.

#![forbid(unsafe_code)]

pub mod arrangement;
pub mod beginning;
pub mod breakage;
pub mod cluster;
pub mod console;
pub mod drills;
pub mod embed;
pub mod exam;
pub mod exercise;
pub mod fault_line;
pub mod files;
pub mod follow;
pub mod help;
pub mod incident;
pub mod kept;
pub mod lab;
pub mod lab_list;
pub mod lab_source;
pub mod lending;
pub mod linked_note;
pub mod mechanism;
pub mod moved;
pub mod new_cluster;
pub mod note;
pub mod player;
pub mod provenance;
pub mod query;
pub mod question;
pub mod quiz;
pub mod reading;
pub mod report;
pub mod room;
pub mod route;
pub mod scene;
pub mod separator;
pub mod session;
pub mod sharing;
pub mod shelf;
pub mod shown;
pub mod speech;
pub mod store;
pub mod task_bar;
pub mod theme;
pub mod time;
pub mod timeline;
pub mod today;
pub mod track;
pub mod trial;
pub mod viewpoint;
pub mod words;
