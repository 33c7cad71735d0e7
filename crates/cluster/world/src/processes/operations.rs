//! Operations on servers from outside the cluster: start, stop, move, replace the disk.

use crate::World;
use calendar::micros::SECOND;
use etcd_api::flags::{self, urls};
use machine_api::{HOME, wal_dir};
use protocol::Fault as Press;
use sim::{Fault, NodeId};

/// How long a process may take to end before it is killed, in microseconds.
pub(crate) const TERMINATE_LIMIT: u64 = 10 * SECOND;

/// An operation on a server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Operation {
    /// SIGKILL.
    Stop(String),
    /// SIGTERM.
    Terminate(String),
    /// Starts it again with the same flags.
    Start(String),
    /// SIGSTOP.
    Pause(String),
    /// SIGCONT.
    Resume(String),
    /// Removes its data directory.
    Wipe(String),
    /// Starts it as a new member of the running cluster (`--initial-cluster-state existing`).
    Join { name: String, ports: Option<(u16, u16)> },
    /// Starts it again with one flag changed.
    RestartWith { name: String, flag: String, value: String },
    /// Starts a server by hand with its own data directory.
    Serve { name: String, client_port: u16, peer_port: u16, data_dir: String, initial_cluster: Option<String> },
}

impl Operation {
    /// Parses an operation in the syntax of the recorded cases; `None` if it is unknown.
    pub fn parse(op: &str, args: &[String]) -> Option<Self> {
        let port = |text: &String| text.parse::<u16>().ok();
        Some(match (op, args) {
            ("stop", [name]) => Self::Stop(name.clone()),
            ("term", [name]) => Self::Terminate(name.clone()),
            ("start", [name]) => Self::Start(name.clone()),
            ("pause", [name]) => Self::Pause(name.clone()),
            ("resume", [name]) => Self::Resume(name.clone()),
            ("wipe", [name]) => Self::Wipe(name.clone()),
            ("join", [name]) => Self::Join { name: name.clone(), ports: None },
            ("join", [name, client, peer]) => {
                Self::Join { name: name.clone(), ports: Some((port(client)?, port(peer)?)) }
            }
            ("restart-with", [name, setting]) => {
                let (flag, value) = setting.trim_start_matches('-').split_once('=')?;
                Self::RestartWith { name: name.clone(), flag: flag.into(), value: value.into() }
            }
            ("server", [name, client, peer, data_dir, rest @ ..]) => Self::Serve {
                name: name.clone(),
                client_port: port(client)?,
                peer_port: port(peer)?,
                data_dir: data_dir.clone(),
                initial_cluster: rest.first().cloned(),
            },
            _ => return None,
        })
    }
}

impl World {
    /// Performs an operation now. Does nothing if the server does not exist.
    pub fn operate(&mut self, operation: &Operation) {
        self.cluster.run_until(self.now());
        match operation {
            Operation::Stop(name) => self.stop_process(name),
            Operation::Terminate(name) => self.terminate(name),
            Operation::Start(name) => self.allow_start(name),
            Operation::Pause(name) => self.power(name, |node| Fault::Pause { node }),
            Operation::Resume(name) => self.power(name, |node| Fault::Resume { node }),
            Operation::Wipe(name) => {
                if let Some(member) = self.cluster.find(name) {
                    let data_dir = member.data_dir.clone();
                    self.machine.remove(&data_dir);
                }
            }
            Operation::Join { name, ports } => self.join(name, *ports),
            Operation::RestartWith { name, flag, value } => self.restart_with(name, flag, value),
            Operation::Serve { name, client_port, peer_port, data_dir, initial_cluster } => {
                self.serve(name, (*client_port, *peer_port), data_dir, initial_cluster.as_deref());
            }
        }
        self.refresh_network();
    }

    /// Handles the button that cuts or repairs the link between two members.
    pub(crate) fn press_link(&mut self, one: &str, other: &str, is_cut: bool) {
        self.cluster.run_until(self.now());
        self.cluster.set_link(one, other, is_cut);
        if is_cut {
            self.records.journal.cut(self.now(), why::CutLink { one: one.to_owned(), other: other.to_owned() });
        }
    }

    /// Handles a button on the diagram.
    pub(crate) fn press(&mut self, component: &str, fault: Press) {
        if let (Some(supervision), Some(node)) = (self.supervision, self.cluster.switched_node(component, fault)) {
            return (supervision.switch)(self, &node, fault);
        }
        let name = component.to_string();
        self.records.journal.press(self.now(), component, fault);
        if self.supervision.is_some_and(|supervision| (supervision.press_by_hand)(self, component, fault)) {
            return;
        }
        match fault {
            Press::Kill => {
                self.cluster.run_until(self.now());
                self.kill(&name);
                self.refresh_network();
            }
            Press::Stop => self.operate(&Operation::Stop(name)),
            Press::Restart => self.operate(&Operation::Start(name)),
            Press::Pause => self.operate(&Operation::Pause(name)),
            Press::Resume => self.operate(&Operation::Resume(name)),
            _ => {
                self.cluster.run_until(self.now());
                self.cluster.set_condition(component, fault);
            }
        }
        // If the only member is gone, the cluster has no further event that would inform its program.
        self.forward_member_events();
    }

    fn power(&mut self, name: &str, fault: impl FnOnce(NodeId) -> Fault) {
        if let Some(node) = self.cluster.node(name) {
            self.cluster.fault(&fault(node));
        }
    }

    pub(crate) fn kill(&mut self, name: &str) {
        self.power(name, |node| Fault::Crash { node, lose_unsynced: false });
        self.save_disk(name);
    }

    /// Sends SIGTERM to a process.
    pub(crate) fn send_sigterm(&mut self, name: &str) {
        self.cluster.run_until(self.now());
        self.power(name, |node| Fault::Terminate { node });
    }

    /// Sends SIGTERM to a process and waits until it has ended.
    fn terminate(&mut self, name: &str) {
        let Some(node) = self.cluster.node(name) else { return };
        self.send_sigterm(name);
        let limit = self.now() + TERMINATE_LIMIT;
        while self.cluster.is_running(node) && self.now() < limit {
            let next = self.now() + 1_000;
            self.run_until(next);
        }
        self.kill(name);
    }

    pub(crate) fn start(&mut self, name: &str) {
        let Some(node) = self.cluster.node(name).filter(|node| !self.cluster.is_running(*node)) else { return };
        if let Some(address) = self.taken_address(name) {
            let reason = format!("listen tcp {address}: bind: address already in use");
            self.machine
                .notice(format!("{name} cannot start while another etcd listens on {address}. Stop that one first."));
            return self.cluster.refuse_start(node, &reason);
        }
        if let Err(reason) = self.load_disk(name) {
            self.cluster.refuse_start(node, &reason);
            return;
        }
        self.cluster.fault(&Fault::Restart { node, wipe: false });
    }

    /// The first address of a stopped member on which another one listens. etcd opens its peer port first. On a node, the
    /// kubelet starts a member, and finds such a conflict itself.
    fn taken_address(&self, name: &str) -> Option<String> {
        let member = self.cluster.find(name).filter(|_| !self.cluster.setup().kubernetes)?;
        let taken = self.network().taken;
        let (host, port) =
            member.peers.iter().chain(&member.clients).find(|(host, port)| taken.find(host, *port).is_some())?;
        Some(format!("{host}:{port}"))
    }

    fn join(&mut self, name: &str, ports: Option<(u16, u16)>) {
        self.kill(name);
        if let Some((client, peer)) = ports {
            self.cluster.add(name, client, peer);
        }
        // The list that `etcdctl member add` prints: every member of the cluster, running or not.
        let running = self.cluster.members().iter().filter(|member| self.cluster.is_running(member.node));
        let known = running.filter_map(|member| self.cluster.server(member.node)).map(|server| server.view().members);
        let known = known.max_by_key(Vec::len).unwrap_or_default();
        let own = self.cluster.initial_cluster([name]);
        let others = known.into_iter().flat_map(|member| {
            let name = member.name;
            member.peer_urls.into_iter().map(move |url| (name.clone(), url))
        });
        let others = others.filter(|(_, url)| own.iter().all(|(_, own)| own != url));
        let initial = others.chain(own.clone()).collect();
        let mut config = self.cluster.config(name, initial, "etcd-cluster-1");
        config.join_existing = true;
        self.cluster.set_config(name, config);
        self.cluster.share_addresses();
        self.start(name);
    }

    fn restart_with(&mut self, name: &str, flag: &str, value: &str) {
        self.kill(name);
        if flag == "data-dir" {
            let path = resolve_from_home(value);
            if let Some(member) = self.cluster.find_mut(name) {
                member.wal_dir = wal_dir(&path);
                member.data_dir = path;
            }
        } else if let Some(node) = self.cluster.node(name)
            && let Some(mut config) = self.cluster.server(node).map(|server| server.config().clone())
        {
            flags::change(&mut config, &[(flag.to_owned(), value.to_owned())]);
            self.cluster.set_config(name, config);
            if let Some(member) = self.cluster.find_mut(name).filter(|_| flag == "listen-client-urls") {
                member.clients = value.split(',').map(urls::socket).collect();
            }
        }
        self.start(name);
    }

    fn serve(&mut self, name: &str, (client, peer): (u16, u16), data_dir: &str, initial_cluster: Option<&str>) {
        self.kill(name);
        self.cluster.add(name, client, peer);
        if let Some(member) = self.cluster.find_mut(name) {
            member.data_dir = resolve_from_home(data_dir);
            member.wal_dir = wal_dir(&member.data_dir);
        }
        let initial = match initial_cluster {
            Some(text) => urls::cluster(text).unwrap_or_default(),
            None => self.cluster.initial_cluster([name]),
        };
        let config = self.cluster.config(name, initial, "etcd-cluster");
        self.cluster.set_config(name, config);
        self.cluster.share_addresses();
        self.start(name);
    }
}

/// Resolves a path given to a server that is started from the home directory.
fn resolve_from_home(path: &str) -> String {
    if path.starts_with('/') { path.to_owned() } else { format!("{HOME}/{}", path.trim_start_matches("./")) }
}
