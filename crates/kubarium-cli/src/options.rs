//! The options that select a world.

use lexopt::Parser;
use protocol::{EtcdRelease, Nodes, Session, Setup};
pub use provers::options::number;

/// The world selected on the command line.
#[derive(Default)]
pub struct World {
    members: Option<u64>,
    kubernetes: bool,
    bare_nodes: bool,
    machines: Option<Nodes>,
    control_plane_only: bool,
    nodes: Nodes,
    /// Whether the number of nodes was given, which selects a Kubernetes cluster if no other option selects a world.
    has_nodes: bool,
    seed: Option<u64>,
    /// The release of etcd, as you typed it.
    etcd: Option<String>,
    /// The budget in MiB.
    pub memory: Option<u64>,
    pub exchange: crate::exchange::Exchange,
}

impl World {
    /// Parses an option, with its value, if it selects a world. Returns whether it does.
    ///
    /// # Errors
    /// If its value is invalid.
    pub fn take(&mut self, name: &str, parser: &mut Parser) -> Result<bool, String> {
        match name {
            "members" => self.members = Some(number(name, parser)?),
            "bare-machine" => self.members = Some(0),
            "seed" => self.seed = Some(number(name, parser)?),
            "memory" => self.memory = Some(number(name, parser)?),
            "kubernetes" => self.kubernetes = true,
            "bare-nodes" => self.bare_nodes = true,
            "machines" => {
                let list = parser.value().map_err(|_| "--machines takes names, as in: --machines server,node-0")?;
                self.machines =
                    Some(Nodes::plain(&list.to_string_lossy()).map_err(|why| format!("--machines: {why}"))?);
            }
            "etcd" => {
                let release = parser.value().map_err(|_| "--etcd takes a release, as in: --etcd 3.6")?;
                self.etcd = Some(release.to_string_lossy().into_owned());
            }
            "control-plane-only" => self.control_plane_only = true,
            "control-planes" => {
                self.nodes.control_planes = number(name, parser)?.try_into().unwrap_or(u8::MAX);
                self.has_nodes = true;
            }
            "workers" => {
                self.nodes.workers = number(name, parser)?.try_into().unwrap_or(u16::MAX);
                self.has_nodes = true;
            }
            _ => return self.exchange.take(name, parser),
        }
        Ok(true)
    }

    /// Selects Kubernetes if no option has selected a world.
    pub fn prefer_kubernetes(&mut self) {
        self.has_nodes = true;
    }

    /// Whether an option names the kind of world.
    pub fn is_chosen(&self) -> bool {
        self.members.is_some()
            || self.machines.is_some()
            || self.kubernetes
            || self.bare_nodes
            || self.control_plane_only
    }

    /// Creates a session with that world.
    ///
    /// # Errors
    /// If the combination of options is invalid.
    pub fn session(&self) -> Result<Session, String> {
        let setup = match self.members {
            _ if self.kubernetes => Setup::Kubernetes(self.nodes),
            _ if self.bare_nodes => Setup::BareNodes(self.nodes),
            _ if self.control_plane_only => Setup::ControlPlane,
            Some(0) => Setup::Bare,
            Some(members) => Setup::Etcd { members: members.try_into().unwrap_or(u8::MAX) },
            None if self.has_nodes => Setup::Kubernetes(self.nodes),
            None => Setup::default(),
        };
        let setup = self.machines.map_or(setup, Setup::BareNodes);

        let release = match &self.etcd {
            Some(name) => {
                EtcdRelease::requested(name, setup.has_fixed_etcd()).map_err(|why| format!("--etcd: {why}"))?
            }
            None => EtcdRelease::CURRENT,
        };

        let session = Session::fresh(self.seed.unwrap_or(1), setup).with_etcd_variables().with_etcd(Some(release));
        session.check()?;
        Ok(session)
    }
}

/// Parses the value of an option as a port.
///
/// # Errors
/// If there is no valid port.
pub fn port(name: &str, parser: &mut Parser) -> Result<u16, String> {
    let number = number(name, parser)?;
    number.try_into().map_err(|_| format!("--{name} takes a number up to 65535, not {number}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use lexopt::Arg;

    fn setup(line: &str) -> Result<Setup, String> {
        let mut world = World::default();
        let mut parser = Parser::from_args(line.split_whitespace());
        while let Some(Arg::Long(name)) = parser.next().expect("options") {
            let name = name.to_owned();
            assert!(world.take(&name, &mut parser)?, "{name}");
        }
        world.session().map(|session| session.setup)
    }

    #[test]
    fn options_select_every_cluster_of_the_site() {
        let nodes = Nodes::new;
        for (line, expected) in [
            ("", Setup::Etcd { members: 3 }),
            ("--members 5", Setup::Etcd { members: 5 }),
            ("--members 0", Setup::Bare),
            ("--bare-machine", Setup::Bare),
            ("--control-plane-only", Setup::ControlPlane),
            ("--kubernetes", Setup::Kubernetes(Nodes::FEW)),
            ("--workers=5", Setup::Kubernetes(nodes(1, 5))),
            ("--kubernetes --control-planes 3", Setup::Kubernetes(Nodes::HIGHLY_AVAILABLE)),
            ("--workers 1 --bare-nodes", Setup::BareNodes(nodes(1, 1))),
        ] {
            assert_eq!(setup(line), Ok(expected), "{line}");
        }
    }

    #[test]
    fn invalid_cluster_options_are_rejected_with_a_reason() {
        for (line, expected) in [
            ("--members 2", "1, 3, 5 or 7"),
            ("--members 70000", "1, 3, 5 or 7"),
            ("--workers 0", "1 to 100 workers"),
            ("--workers 99999999", "1 to 100 workers"),
            ("--workers many", "--workers takes a number, not \"many\""),
            ("--seed", "--seed takes a number"),
            ("--etcd 3.2", "from 3.3 to 3.7"),
            ("--etcd 3.4 --kubernetes", "the etcd of its kubeadm"),
        ] {
            let error = setup(line).expect_err(line);
            assert!(error.contains(expected), "{line}: {error}");
        }
    }
}
