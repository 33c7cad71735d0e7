//! etcd servers that disagree.

use super::words::{listed, on_node, quote};
use super::{say, show};
use crate::agreement::{Audience, Cause};
use crate::case::{Link, Purpose};
use crate::etcdctl::Etcdctl;
use protocol::Step;

impl Link for (Etcdctl, Cause) {
    fn purpose(&self) -> Purpose {
        match self.1 {
            Cause::PeerCertificates | Cause::PeerPort | Cause::InitialCluster | Cause::Advertise(_) => Purpose::Detail,
            Cause::RaftDoesNotRepair => Purpose::Aside,
            _ => Purpose::Fact,
        }
    }

    fn step(&self) -> Step {
        let (etcdctl, cause) = self;
        let each = |groups: &[Vec<String>], lead: &str| {
            groups.iter().map(|names| format!("{lead} {}", listed(names))).collect::<Vec<_>>().join(", ")
        };

        match cause {
            Cause::HandshakeFails { from, to, error } => {
                say(format!("The TLS handshake of the member {from} with its peer {to} fails: {}", quote(error)))
            }
            Cause::PeerCertificates => say(
                "The certificate in --peer-cert-file has to be signed by the CA in the peer's --peer-trusted-ca-file, \
                 name the member's host, and allow both server and client authentication.",
            ),
            Cause::DialFails { from, to, error } => {
                say(format!("The members {from} and {to} cannot connect to each other: {}", quote(error)))
            }
            Cause::PeerPort => show(
                "A member has to listen at its peer URL, and the firewall of its machine has to accept that port.",
                "iptables -S INPUT",
            ),
            Cause::Moved { member, id, port, listed } => show(
                format!(
                    "The member {member} listens for its peers on port {port}, but the member list has {listed} for it. \
                     Flags do not change that list: use etcdctl member update {id:x} with --peer-urls."
                ),
                format!("{etcdctl} member list -w table"),
            ),
            Cause::DefaultPeerUrl => show(
                "That URL is the default. A snapshot restore, like a first start, writes it into the list unless it \
                 gets --initial-advertise-peer-urls and --initial-cluster.",
                "etcdutl snapshot restore --help",
            ),
            Cause::Separate { clusters, endpoint, node } => {
                let which = match clusters.iter().all(|names| names.len() == 1) {
                    true => format!(" of one member each: {}", listed(&clusters.concat())),
                    false => format!(": {}", each(clusters, "one with")),
                };
                let list = format!("{} member list -w table", etcdctl.at(endpoint));

                show(
                    format!("No. They form {} separate clusters{which}.", clusters.len()),
                    node.as_ref().map_or_else(|| list.clone(), |node| on_node(node, &list)),
                )
            }
            Cause::Loopback { audience, members, url } => {
                let verb = if members.len() == 1 { "advertises" } else { "advertise" };
                let (whom, result) = match audience {
                    Audience::Clients => ("clients", "A client that uses the member list, as etcdctl --cluster does,"),
                    Audience::Peers => ("peers", "A peer that dials this address"),
                };
                let text = format!(
                    "The members run on different machines, but {} {verb} a loopback address to {whom}, such as {url}. \
                     {result} reaches its own machine instead.",
                    listed(members)
                );

                match audience {
                    Audience::Clients => show(text, format!("{etcdctl} member list -w table")),
                    Audience::Peers => say(text),
                }
            }
            Cause::Advertise(Audience::Clients) => say(
                "Restart each member with its machine's address in --advertise-client-urls and --listen-client-urls.",
            ),
            Cause::Advertise(Audience::Peers) => {
                say("Give each member its machine's address in --initial-advertise-peer-urls, --listen-peer-urls and \
                 --initial-cluster. The two initial flags only count with an empty data directory.")
            }
            Cause::InitialCluster => say(
                "If you want one cluster, give all servers the same --initial-cluster and --initial-cluster-token. \
                 These flags only count with an empty data directory.",
            ),
            Cause::Restored { members, of } if members.len() < *of => say(format!(
                "A restore creates a new cluster, and only {} got one. The API servers now read different data. Restore \
                 the same snapshot on all {of} nodes, each with its --name and --initial-advertise-peer-urls, and with \
                 all members in --initial-cluster.",
                listed(members)
            )),
            Cause::Restored { .. } => say(
                "A restore only knows the members in its --initial-cluster. Restore again on each node, with its --name \
                 and --initial-advertise-peer-urls, and with all members in --initial-cluster.",
            ),
            Cause::DataDiffers(versions) => show(
                format!(
                    "The members have applied the same entries, but their keys have different hashes: {}.",
                    each(versions, "one on")
                ),
                etcdctl.for_all("endpoint hashkv"),
            ),
            Cause::RaftDoesNotRepair => say(
                "Raft copies new entries, but never compares old data. A member that differs from the majority has to \
                 join again with an empty data directory.",
            ),
        }
    }
}
