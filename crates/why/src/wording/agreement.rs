//! etcd servers that disagree.

use super::words::{listed, quote};
use super::{say, show};
use crate::agreement::Cause;
use crate::case::Link;
use crate::members::Etcdctl;
use protocol::Step;

impl Link for (Etcdctl, Cause) {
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
            Cause::Separate { clusters, endpoint } => show(
                format!("No. They form {} separate clusters: {}.", clusters.len(), each(clusters, "one with")),
                format!("{etcdctl} --endpoints {endpoint} member list -w table"),
            ),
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
                format!("{etcdctl} endpoint hashkv --cluster"),
            ),
            Cause::RaftDoesNotRepair => say(
                "Raft copies new entries, but never compares old data. A member that differs from the majority has to \
                 join again with an empty data directory.",
            ),
        }
    }
}
