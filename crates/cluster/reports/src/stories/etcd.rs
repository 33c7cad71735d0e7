//! The story of a command that reaches etcd: request, log, majority, answer. Each step begins with the first trace
//! record of its kind, so a step never shows the effects of a later one.

use super::{Step, is_learner, program};
use crate::words::{number, sentence};
use etcd::{
    rpc::Request,
    server::{Msg as EtcdMsg, Note as EtcdNote},
};
use kube_runtime::{Msg, Note};
use net::Message;
use protocol::{CommandView, STEPS_MAX, WireKind};
use raft::MessageKind;
use sim::{EventId, Kind, NodeId, Record};
use world::cluster::{Cluster, LEARNER_NAME, Member};
use world::words::list;

/// The subject of a step. Each occurs once per request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    Asked,
    PassedOn,
    Logged,
    Stored,
    Confirming,
    Confirmed,
    Voting,
    Elected,
    Answered,
}

/// The steps of a command, in chronological order.
pub(super) fn steps(cluster: &Cluster, command: &CommandView) -> Vec<Step> {
    let program = program(&command.text);
    let (steps, completed, peers) = (Vec::new(), Vec::new(), Vec::new());
    let mut builder =
        StoryBuilder { cluster, program, steps, completed, peers, began: 0, voters: 0, entry: 0, term: 0 };
    for record in cluster.sim.trace().since(EventId(0)).filter(|record| record.cause.root == command.id) {
        builder.take(record);
    }
    builder.end()
}

struct StoryBuilder<'a> {
    cluster: &'a Cluster,
    program: &'a str,
    steps: Vec<Step>,
    /// The completed phases of the current request.
    completed: Vec<Phase>,
    /// The members of the etcd cluster that has logged the entry. A world can have several clusters.
    peers: Vec<&'a Member>,
    /// The time at which the latest step has begun.
    began: u64,
    /// How many members had a vote when the leader logged the entry.
    voters: usize,
    /// The entry, and the term of an election.
    entry: u64,
    term: u64,
}

impl StoryBuilder<'_> {
    fn take(&mut self, record: &Record<Msg, Note>) {
        let (here, at) = (record.node, record.at.as_micros());
        match &record.kind {
            Kind::Sent { to, msg, .. } => {
                match &**msg {
                    // Opening a connection is not worth a step.
                    Msg::Net(Message::Dial { .. } | Message::Accepted { .. } | Message::Rejected { .. }) => return,
                    msg => self.message(here, *to, msg, record.at.as_micros()),
                }
                if let Some(step) = self.steps.last_mut() {
                    step.add_message(self.cluster, record);
                }
            }
            Kind::Note(Note::Etcd(EtcdNote::Appended { last, voters, .. }))
                if !self.completed.contains(&Phase::Logged) =>
            {
                self.peers = self.cluster.peers_of(here);
                let (name, others) = (self.name(here), self.others(here));
                if self.completed.contains(&Phase::Voting) {
                    let words = format!("{name} has the votes of a majority and leads in term {}", self.term);
                    self.begin_step(Phase::Elected, &words, std::slice::from_ref(&name), at);
                }
                let words = if others.is_empty() {
                    format!("{name} adds entry {last} to its log")
                } else {
                    format!("The leader, {name}, adds entry {last} to its log and sends it to {}", list(&others))
                };
                self.entry = *last;
                self.voters = *voters;
                self.begin_step(Phase::Logged, &words, &[name], at);
            }
            Kind::Note(Note::Etcd(EtcdNote::Committed { index })) => self.commit(*index, at),
            _ => {}
        }
        if let Some(step) = self.steps.last_mut() {
            step.until = at;
        }
    }

    /// Adds the step in which a majority has stored the entry, once the commit index has reached it.
    fn commit(&mut self, index: u64, at: u64) {
        let is_pending = self.completed.contains(&Phase::Logged) && !self.completed.contains(&Phase::Stored);
        if self.voters == 1 || index < self.entry || !is_pending {
            return;
        }

        // The step before ends when the leader has sent the entry. The answers belong to this one.
        let mut answers = Vec::new();
        if let Some(before) = self.steps.last_mut() {
            before.until = self.began;
            answers.extend(before.wire.extract_if(.., |message| message.kind == WireKind::AppendAnswer));
        }

        let (majority, all) = (sentence(&number(self.voters / 2 + 1)), number(self.voters));
        let members = if self.voters < self.peers.len() { "voting members" } else { "members" };
        let words = format!("{majority} of {all} {members} have confirmed entry {}: it is committed", self.entry);
        let everybody = self.peers.iter().map(|member| member.name.clone());
        self.begin_step(Phase::Stored, &words, &everybody.collect::<Vec<_>>(), at);
        if let Some(step) = self.steps.last_mut() {
            step.wire = answers;
        }
    }

    fn message(&mut self, from: NodeId, to: NodeId, msg: &Msg, at: u64) {
        let (sender, receiver) = (self.name(from), self.name(to));
        match msg {
            Msg::Net(Message::Call { request, .. }) if is_learner(self.cluster, from) => {
                // A new request starts with the first phase.
                self.completed.clear();
                let words = format!("{} asks {receiver} {}", self.program, describe_request(request));
                self.begin_step(Phase::Asked, &words, &[LEARNER_NAME.to_owned(), receiver], at);
            }
            Msg::Net(Message::Reply { result, .. }) if is_learner(self.cluster, to) => {
                if result.is_ok() {
                    self.commit(self.entry, at);
                }
                let words = match result {
                    Ok(_) => format!("{sender} answers {}", self.program),
                    Err(status) => format!("{sender} refuses: {}", status.message),
                };
                self.begin_step(Phase::Answered, &words, &[sender, LEARNER_NAME.to_owned()], at);
            }
            Msg::Net(Message::StreamItem { .. }) if is_learner(self.cluster, to) => {
                self.begin_step(
                    Phase::Answered,
                    &format!("{sender} tells {} what happens", self.program),
                    &[sender],
                    at,
                );
            }
            Msg::Etcd(EtcdMsg::Peer(peer)) => match peer.message.kind {
                // The leader sends its commit index to the other members.
                MessageKind::App if peer.message.entries.is_empty() => self.commit(peer.message.commit, at),
                MessageKind::Prop => {
                    let words = format!("Only the leader can write, so {sender} passes the request on to {receiver}");
                    self.begin_step(Phase::PassedOn, &words, &[sender, receiver], at);
                }
                MessageKind::ReadIndex => {
                    let words = format!("{sender} asks the leader, {receiver}, how far the log is committed");
                    self.begin_step(Phase::PassedOn, &words, &[sender, receiver], at);
                }
                MessageKind::Heartbeat => {
                    let words = format!("{sender} asks the other members whether it still leads");
                    self.begin_step(Phase::Confirming, &words, &[sender], at);
                }
                MessageKind::HeartbeatResp => {
                    let words = format!("A majority follows {receiver}, so what it reads is up to date");
                    self.begin_step(Phase::Confirmed, &words, &[receiver], at);
                }
                MessageKind::TimeoutNow => {
                    let words = format!("{sender} hands its leadership over to {receiver}");
                    self.begin_step(Phase::PassedOn, &words, &[sender, receiver], at);
                }
                MessageKind::PreVote | MessageKind::Vote => {
                    self.term = peer.message.term;
                    let words =
                        format!("{sender} asks the other members for their votes in term {}", peer.message.term);
                    self.begin_step(Phase::Voting, &words, &[sender], at);
                }
                _ => {}
            },
            _ => {}
        }
    }

    /// Begins a step, unless this request has already reached the phase.
    fn begin_step(&mut self, phase: Phase, words: &str, about: &[String], at: u64) {
        if self.completed.contains(&phase) {
            return;
        }
        self.completed.push(phase);
        if let Some(before) = self.steps.last_mut() {
            // Two steps can begin in the same instant, and the first still has to show what it tells.
            before.until = before.until.min(at - 1).max(self.began);
        }
        self.began = at;
        self.steps.push(Step { caption: words.to_owned(), about: about.to_vec(), ..Step::default() });
    }

    /// Returns all steps, up to the maximum. Those of the last request are kept, since they contain the result of the
    /// command.
    fn end(mut self) -> Vec<Step> {
        let open = self.completed.contains(&Phase::Logged) && !self.completed.contains(&Phase::Answered);
        if open && !self.completed.contains(&Phase::Stored) && self.voters > 1 {
            let until = self.steps.last().map_or(0, |step| step.until);
            let caption = "No majority has stored the entry, so it is not committed, and the request waits".to_owned();
            self.steps.push(Step { caption, until, ..Step::default() });
        }
        let early = self.steps.len().saturating_sub(STEPS_MAX);
        self.steps.split_off(early)
    }

    fn name(&self, node: NodeId) -> String {
        self.cluster.name_of(node).to_owned()
    }

    fn others(&self, node: NodeId) -> Vec<String> {
        let others = self.peers.iter().filter(|member| member.node != node);
        others.map(|member| member.name.clone()).collect()
    }
}

/// Describes a request, as a phrase after "asks etcd-0".
fn describe_request(request: &net::Request) -> String {
    let request = match request {
        net::Request::Etcd(request) => request,
        net::Request::Http(http) => return format!("for {}", http.target.split('?').next().unwrap_or_default()),
        net::Request::Dns { query, .. } => return format!("for the name {}", query.name),
    };
    match request {
        Request::Put(put) => format!("to store the key {}", put.key.to_lossy()),
        Request::Range(range) if range.range_end.is_empty() => format!("for the key {}", range.key.to_lossy()),
        Request::Range(_) => "for a range of keys".into(),
        Request::DeleteRange(range) => format!("to delete {}", range.key.to_lossy()),
        Request::Txn(_) => "to run a transaction".into(),
        Request::MemberList(_) => "which members there are".into(),
        Request::Status(_) => "for its status".into(),
        Request::MoveLeader(_) => "to hand over its leadership".into(),
        Request::Watch(_) => "to report changes".into(),
        other => format!("for {}", other.name()),
    }
}
