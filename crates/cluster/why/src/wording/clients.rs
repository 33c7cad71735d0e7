//! Clients of etcd.

use super::actions::permitted;
use super::words::{listed, quote};
use super::{say, show};
use crate::case::Link;
use crate::clients::Cause;
use protocol::Step;

impl Link for Cause {
    fn step(&self) -> Step {
        match self {
            Self::Compacted => {
                say("It asks for a revision from before the last compaction, and etcd no longer has that.")
            }
            Self::WrongPassword { user } => show(
                format!("The user {user} exists, so the unit has sent another password than etcd has."),
                "etcdctl user list",
            ),
            Self::NoUser { user } => {
                show(format!("It logs in as {user}, and etcd has no such user."), "etcdctl user list")
            }
            Self::NoRole { user } => show(format!("Its user {user} has no role."), format!("etcdctl user get {user}")),
            Self::Role { user, role, permissions } => {
                let all: Vec<String> = permissions.iter().map(permitted).collect();
                let may =
                    if all.is_empty() { "has no permissions".into() } else { format!("may only {}", listed(&all)) };
                show(format!("Its user {user} has the role {role}, which {may}."), format!("etcdctl role get {role}"))
            }
            Self::Value { key, value: None } => {
                show(format!("The key {key} does not exist."), format!("etcdctl get {key}"))
            }
            Self::Value { key, value: Some(value) } => {
                show(format!("The key {key} has the value {}.", quote(&value.to_lossy())), format!("etcdctl get {key}"))
            }
            Self::PreviousValue { key, value, revision } => show(
                format!("Its previous value was {}.", quote(&value.to_lossy())),
                format!("etcdctl get {key} --rev {revision}"),
            ),
            Self::Lock { name, key } => show(
                format!("The oldest key under the name of a lock holds it. For {name}, that is {key}."),
                format!("etcdctl get --prefix {name}/ --sort-by CREATE"),
            ),
            Self::Lease { id, seconds } => show(
                format!("Its lease only expires {seconds} seconds after its last renewal."),
                format!("etcdctl lease timetolive {id:x}"),
            ),
            Self::NoLease { key } => {
                show("It has no lease, so it stays until you delete it.", format!("etcdctl get {key} -w fields"))
            }
        }
    }
}
