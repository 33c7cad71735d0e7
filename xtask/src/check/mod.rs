//! Checks the code, the content and the built site, and searches them for faults.

pub mod bench;
pub mod chaos;
pub mod clients;
pub mod conformance;
mod durations;
pub mod explore;
pub mod fuzz;
pub mod labs;
pub mod mutants;
pub mod packages;
pub mod processor;
pub mod raft_scenarios;
pub mod real_etcd;
pub mod replay;
pub mod scope;
pub mod scripts;
pub mod sheet;
pub mod size;
pub mod smoke;
pub mod steps;
pub mod storm;
pub mod test;
pub mod tidy;
