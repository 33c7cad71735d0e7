//! The programs of the console. Each subcommand has its own file.
//!
//! A program has access to the same things as a real one: its arguments, environment, streams and files through
//! [`shell::Process`], and the cluster through a [`Transport`], which represents a client's connection. It does not
//! depend on the simulation.

#![forbid(unsafe_code)]

mod apart;
mod client;
mod completion;
mod ctl;
mod curl;
mod datadir;
mod etcd_server;
mod flags;
mod go;
mod helm;
pub mod host;
mod http;
mod installed;
pub mod kubeadm;
mod kubectl;
mod log;
pub mod network;
pub mod openssl;
pub mod options;
mod password;
mod print;
mod program;
pub mod service;
pub mod system;
#[cfg(test)]
mod testing;
mod together;
pub mod transport;
mod urls;
mod utl;
mod v2;
mod version;
pub mod web;

use std::rc::Rc;

use shell::Program;

use apart::{Curl, Etcd, Etcdutl, Network};
use transport::Transport;

pub use apart::{Apart, Call, Completing, Environment, Own};
pub use datadir::protect as protect_data;
pub use kubectl::{RareCall, RareCommands};
pub use version::Release;

/// The programs by name, connected to the cluster through `transport`.
pub fn programs(transport: Rc<dyn Transport>) -> Vec<(&'static str, Rc<dyn Program>)> {
    let environment = Environment {
        transport,
        release: Release::DEFAULT,
        apart: Apart::HERE,
        rare: RareCommands::HERE,
        node: None,
        host: None,
    };
    programs_among(&Rc::new(environment), Own::ETCDCTL)
}

/// The programs for an environment. `etcdctl` can be in a separate part.
pub fn programs_among(environment: &Rc<Environment>, etcdctl: Own) -> Vec<(&'static str, Rc<dyn Program>)> {
    let Environment { transport, release, apart, .. } = &**environment;
    let etcdutl = Etcdutl { apart: *apart, transport: transport.clone(), release: release.clone() };
    let curl = Curl { apart: *apart, transport: transport.clone() };
    vec![("etcdctl", etcdctl.program(environment)), ("etcdutl", Rc::new(etcdutl)), ("curl", Rc::new(curl))]
}

/// Small network tools, connected through `transport`.
pub fn network_tools(transport: &Rc<dyn Transport>, apart: Apart) -> Vec<(&'static str, Rc<dyn Program>)> {
    let program = |tool| Rc::new(Network { apart, tool, transport: transport.clone() }) as Rc<dyn Program>;
    network::Tool::ALL.into_iter().map(|(name, tool)| (name, program(tool))).collect()
}

/// The program `etcd`, which starts members on `host`, and proxies that connect to members through `transport`.
pub fn etcd_program(
    release: &Release,
    host: Rc<dyn host::Host>,
    transport: Rc<dyn Transport>,
    apart: Apart,
) -> Rc<dyn Program> {
    Rc::new(Etcd { release: release.clone(), host, transport, apart })
}
