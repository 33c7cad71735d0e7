//! etcd's quorum and alarms.

use super::words::{count, listed, shell_word};
use super::{notes, say, show};
use crate::case::{Link, Purpose};
use crate::etcdctl::Etcdctl;
use crate::members::Cause;
use protocol::Step;
use std::fmt;

const HEALTH: &str = "endpoint health";
const MEMBERS: &str = "member list -w table";
const OVERVIEW: &str = "endpoint status -w table";
const SIZES: &str = "endpoint status -w json";

impl fmt::Display for Etcdctl {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        const PKI: &str = "/etc/kubernetes/pki/etcd";
        write!(out, "etcdctl")?;
        if self.is_kubeadm {
            write!(out, " --cacert {PKI}/ca.crt --cert {PKI}/server.crt --key {PKI}/server.key")?;
        }
        for word in &self.typed_flags {
            write!(out, " {}", shell_word(word))?;
        }
        if !self.endpoints.is_empty() {
            write!(out, " --endpoints {}", shell_word(&self.endpoints.join(",")))?;
        }
        if self.is_slow {
            write!(out, " --dial-timeout 30s --command-timeout 30s")?;
        }
        if self.needs_login {
            write!(out, " --user root")?;
        }
        Ok(())
    }
}

impl Etcdctl {
    /// A command of the group `endpoint` that asks every member.
    pub(super) fn for_all(&self, arguments: &str) -> String {
        format!("{self} {arguments}{}", if self.endpoints.is_empty() { " --cluster" } else { "" })
    }
}

impl Link for (Etcdctl, Cause) {
    fn may_pass(&self) -> bool {
        matches!(self.1, Cause::NoLeader)
    }

    fn purpose(&self) -> Purpose {
        match self.1 {
            Cause::Outsiders(_) | Cause::DataUnchecked => Purpose::Aside,
            Cause::Database { .. } | Cause::BusyKey(_) => Purpose::Detail,
            Cause::StaleAlarm | Cause::Fragmented { .. } | Cause::History { .. } | Cause::Full { .. } => {
                Purpose::Detail
            }
            _ => Purpose::Fact,
        }
    }

    fn note(&self) -> Option<&'static str> {
        match self.1 {
            Cause::NoSpace | Cause::Corrupt => Some(notes::ETCD_MAINTENANCE),
            Cause::RestoredByOldTool => Some(notes::BACKUP),
            _ => None,
        }
    }

    fn step(&self) -> Step {
        let (etcdctl, cause) = self;
        let (text, arguments) = match cause {
            Cause::NoServer => ("No etcd server has been started yet.".into(), OVERVIEW),
            Cause::Fine => (
                "Kubarium has checked that all members run and reach each other, that they have a leader, and that no \
                 alarm is raised."
                    .into(),
                OVERVIEW,
            ),
            Cause::VotersFine => (
                "Kubarium has checked that the voting members run and reach each other, that they have a leader, and \
                 that no alarm is raised."
                    .into(),
                MEMBERS,
            ),
            Cause::UnstartedLearner(url) => (
                format!(
                    "The learner at {url} is unstarted: you have added it to the member list, but no server has joined \
                     for it. It does not count for the quorum."
                ),
                MEMBERS,
            ),
            Cause::DataUnchecked => (
                "That does not cover your keys, leases and permissions. To go on, list the keys.".into(),
                "get '' --prefix --keys-only",
            ),
            Cause::Outsiders(names) => {
                let (noun, verb) = if names.len() == 1 { ("server", "is") } else { ("servers", "are") };
                (format!("The stopped {noun} {} {verb} not on this cluster's member list.", listed(names)), MEMBERS)
            }
            Cause::NoQuorum { voters: 1, .. } => ("The only member of etcd does not answer.".into(), HEALTH),
            Cause::NoQuorum { voters, working, needed } => (
                format!("A write needs a quorum of {needed} of the {voters} members of etcd, but it has {working}."),
                HEALTH,
            ),
            Cause::Divided { voters, needed } => (
                format!(
                    "A write needs a quorum of {needed} of the {voters} members of etcd, but no member reaches so many."
                ),
                HEALTH,
            ),
            Cause::NoLeader => ("Enough members of etcd reach each other, but they have no leader.".into(), OVERVIEW),
            Cause::LeaderReaches { leader, reached, voters } => (
                format!(
                    "etcd has a quorum: its leader {leader} reaches {reached} of the {voters} members, including itself."
                ),
                HEALTH,
            ),
            Cause::CutLinks(links) => {
                let pairs: Vec<String> =
                    links.iter().map(|link| format!("between {} and {}", link.one, link.other)).collect();
                (format!("The network is cut {}.", pairs.join(", and ")), HEALTH)
            }
            Cause::Degraded { voters, working, spare } => {
                let margin = if *spare == 0 { "no further one".to_owned() } else { format!("{spare} more") };
                (format!("etcd has a quorum with {working} of its {voters} members, and can lose {margin}."), HEALTH)
            }
            Cause::NotStarted { members } => {
                (format!("No server has joined for {} in its list.", count(members, "member")), MEMBERS)
            }
            Cause::Learner(name) => {
                (format!("The member {name} is a learner, and has no vote until you promote it."), MEMBERS)
            }
            Cause::Removed(name) => {
                (format!("The server {name} still has its unit, but is no longer a member."), MEMBERS)
            }
            Cause::RestoredByOldTool => {
                let text = "An etcdctl before 3.5 has restored this directory, and has left the old members in its \
                            database. etcd 3.6 does not find itself among them. Restore again with etcdutl.";
                return show(text, "etcdutl version");
            }
            Cause::Corrupt => ("The alarm CORRUPT is raised: the data of the members differs.".into(), "alarm list"),
            Cause::NoSpace => (
                "The alarm NOSPACE is raised. Until you disarm it, etcd only accepts reads and deletions.".into(),
                "alarm list",
            ),
            Cause::Database { member, size, quota } => {
                (format!("The database of {member} has {size} kB, and its quota is {quota} kB."), OVERVIEW)
            }
            Cause::StaleAlarm => ("There is room again, but an alarm does not end by itself.".into(), SIZES),
            Cause::Fragmented { used } => {
                (format!("Only {used} kB are in use. The file does not shrink until you defragment it."), SIZES)
            }
            Cause::History { live, first, last } => (
                format!(
                    "The current keys need only {live} kB. \
                     The rest is history: the revisions {first} to {last} are not compacted."
                ),
                SIZES,
            ),
            Cause::Full { live } => {
                (format!("The current keys need {live} kB, so only deleting keys or a larger quota makes room."), SIZES)
            }
            Cause::BusyKey(kv) => {
                let (key, size, times) = (kv.key.to_lossy(), kv.value.len() / 1_000, count(kv.version, "time"));
                return say(format!("The key {key} has {size} kB, and has been written {times}."));
            }
        };
        let is_for_all = [HEALTH, OVERVIEW, SIZES].contains(&arguments);
        show(text, if is_for_all { etcdctl.for_all(arguments) } else { format!("{etcdctl} {arguments}") })
    }
}
