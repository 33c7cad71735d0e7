//! kube-controller-manager: all controllers in one process, which is active while it is the leader.
//!
//! A controller is a table entry ([`controller::Controller`]): which keys to process after a change, and a function
//! from the known state to a plan. The manager runs one plan per key with the service account of the controller, and as
//! many at the same time as the real controller has workers.

#![forbid(unsafe_code)]

mod accounts;
mod aggregation;
mod attachments;
mod autoscaler;
mod bootstrap;
mod controller;
mod cronjob;
mod daemonset;
mod decisions;
mod deployment;
mod disruption;
mod endpoints;
mod endpointslice;
mod endpointslicemirroring;
mod eviction;
mod garbage;
mod history;
mod job;
mod job_policy;
mod manager;
mod namespace;
mod nodes;
mod options;
mod pod_gc;
mod pods;
mod quota;
mod replica_calculator;
mod replicaset;
mod resourceclaims;
mod servicecidrs;
mod services;
mod signing;
mod statefulset;
mod tokens;
mod ttl;
mod volumes;
mod watches;
mod zones;

pub use manager::{Config, ControllerManager};
