//! Tests of whole clusters: etcd, the API server and all other components.

mod addons;
mod cluster;
mod cluster_life;
mod controllers;
mod edges;
mod failures;
mod kubelets;
mod large;
mod pressure;
mod recovery;
mod rules;
mod scheduling;
mod traffic;
mod workloads;
