//! Three etcd members, whose processes and links the reader can break.

use super::figure::{Control, Figure, Node, Orders, action, canvas, group, label, path, switch, tile};
use crate::base::paint::el;
use crate::views::diagram::role_word;
use calendar::micros::SECOND;
use protocol::{
    Fault, FromWorld, Input, Inside, LogEntry, MemberView, Power, RaftMember, Role, Subscription, ToWorld, WireKind,
    WireMessage,
};

const NAMES: [&str; 3] = ["etcd-0", "etcd-1", "etcd-2"];
const PORTS: [u16; 3] = [2379, 22379, 32379];
const PLACES: [(usize, usize); 3] = [(200, 46), (84, 162), (316, 162)];
const LINKS: [(usize, usize); 3] = [(0, 1), (0, 2), (1, 2)];
/// How many entries of the logs are shown.
const ENTRIES: u64 = 12;
/// How long a message stays in the drawing: longer than its animation.
const AFTERGLOW: u64 = SECOND / 5;

struct Write {
    key: char,
    member: usize,
    /// `None` while the client waits.
    has_succeeded: Option<bool>,
}

#[derive(Default)]
pub struct Raft {
    now: u64,
    members: Vec<MemberView>,
    insides: Vec<RaftMember>,
    /// The highest commit index of each member, which does not report one while it is stopped.
    committed: [u64; 3],
    /// For each of the [`LINKS`].
    is_cut: [bool; 3],
    messages: Vec<WireMessage>,
    write: Option<Write>,
}

/// The key that an entry writes; `None` for etcd's own entries.
fn key(entry: &LogEntry) -> Option<&str> {
    entry.text.strip_prefix("put ")
}

fn circle(class: &str, radius: &str) -> Node {
    el("circle", class).with("r", radius)
}

fn halfway((one, other): (usize, usize)) -> (usize, usize) {
    (PLACES[one].0.midpoint(PLACES[other].0), PLACES[one].1.midpoint(PLACES[other].1))
}

fn line(class: &str, from: (usize, usize), to: (usize, usize)) -> Node {
    path(class, &format!("M{} {}L{} {}", from.0, from.1, to.0, to.1))
}

impl Raft {
    fn running(&self, at: usize) -> Option<&MemberView> {
        self.members.get(at).filter(|member| member.power == Power::Running)
    }

    /// Whether a member runs and reaches another one. Of three members, two are a quorum.
    fn has_quorum(&self, at: usize) -> bool {
        let works = |ends: [usize; 2]| ends.contains(&at) && ends.iter().all(|end| self.running(*end).is_some());
        LINKS.into_iter().zip(self.is_cut).any(|(ends, is_cut)| !is_cut && works(ends.into()))
    }

    fn is_writing(&self) -> bool {
        self.write.as_ref().is_some_and(|write| write.has_succeeded.is_none())
    }

    fn member(&self, at: usize) -> Node {
        let class = match self.running(at).map(|member| member.role) {
            None => "x-member x-down",
            Some(Role::Leader) => "x-member x-leader",
            Some(Role::Candidate | Role::PreCandidate) => "x-member x-candidate",
            Some(_) => "x-member",
        };
        let left = |inside: &RaftMember| (inside.acts_at.saturating_sub(self.now) * 100).checked_div(inside.patience);
        let timer = self.insides.get(at).and_then(left).map(|left| {
            circle("x-timer", "42")
                .with("pathLength", "100")
                .with("stroke-dasharray", &format!("{} 100", 100 - left.min(100)))
        });
        let role = match self.running(at) {
            Some(member) if member.role == Role::PreCandidate => "pre-vote",
            _ => self.members.get(at).map_or("starting", role_word),
        };
        let node = group(class, PLACES[at].0, PLACES[at].1)
            .with("tabindex", "0")
            .kid(circle("x-rim", "42"))
            .kid(circle("x-body", "38"))
            .kid(label("x-middle x-value", 0, 0, NAMES[at]).with("dy", "-15"))
            .kid(label("x-middle", 0, 1, role))
            .kids_after(self.running(at).map(|member| label("x-middle", 0, 16, &format!("term {}", member.term))))
            .kids_after(timer);
        switch(node, Control::ToggleMember(at), self.running(at).is_some())
    }

    fn link(&self, at: usize) -> Node {
        let ((one, other), (x, y)) = (LINKS[at], halfway(LINKS[at]));
        let node = group("x-link", x, y)
            .with("tabindex", "0")
            .with("aria-label", &format!("Link between {} and {}", NAMES[one], NAMES[other]))
            .kid(circle("x-reach", "22"))
            .kid(circle("x-body", "11"))
            .kid(path("", if self.is_cut[at] { "M-4-4l8 8m0-8l-8 8" } else { "M-4.5 0l3 3.5 6-7" }));
        switch(node, Control::ToggleLink(at), !self.is_cut[at])
    }

    /// A dot that travels to the receiver, or to the cut. Answers are left out, to keep the drawing calm.
    fn message(&self, message: &WireMessage) -> Option<Node> {
        let class = match message.kind {
            WireKind::Heartbeat => "x-message",
            WireKind::Append => "x-message x-entry",
            WireKind::Vote => "x-message x-vote",
            _ => return None,
        };
        let place = |part: &protocol::Part| NAMES.into_iter().position(|name| part.member() == Some(name));
        let (from, to) = (place(&message.from)?, place(&message.to)?);
        let link = LINKS.iter().position(|ends| *ends == (from.min(to), from.max(to)))?;
        let end = if self.is_cut[link] { halfway((from, to)) } else { PLACES[to] };
        Some(line(class, PLACES[from], end).with("pathLength", "100").key(message.id))
    }

    fn log(&self, at: usize) -> Node {
        let last = self.insides.iter().filter_map(|inside| inside.log.last()).map(|entry| entry.index).max();
        // The entries before the first write are about setting up the cluster.
        let writes = self.insides.iter().flat_map(|inside| &inside.log).filter(|entry| key(entry).is_some());
        let first = writes.map(|entry| entry.index).min().max(last.map(|last| last.saturating_sub(ENTRIES) + 1));
        let cell = |entry: &LogEntry| {
            let class = match (entry.index <= self.committed[at], key(entry)) {
                (false, _) => "x-open c-kcm",
                (true, Some(_)) => "x-solid c-etcd",
                (true, None) => "x-own",
            };
            let x = 64 + 29 * entry.index.checked_sub(first?)? as usize;
            let text = key(entry).map_or_else(|| format!("t{}", entry.term), str::to_owned);
            Some(group(class, x, 0).key(entry.index).kid(tile(26, 18)).kid(label("x-middle", 0, 0, &text)))
        };
        let cells = self.insides.get(at).into_iter().flat_map(|inside| &inside.log).filter_map(cell).collect();
        group("", 0, 252 + 22 * at)
            .kid(label("", 0, 0, NAMES[at]))
            .kid(path("x-ground", "M50-10H397v20H50z"))
            .kid(el("g", "").kids(cells))
    }
}

impl Figure for Raft {
    fn setup(&self) -> String {
        "etcdctl put A 1".to_owned()
    }

    fn speed(&self) -> (u32, &'static str) {
        (200, "five times slower")
    }

    fn observe(&mut self, report: &FromWorld, orders: &mut Orders) {
        match report {
            FromWorld::Ready => orders.messages.push(ToWorld::Subscribe(Subscription::Raft)),
            FromWorld::Inside(Inside::Raft(view)) => self.insides.clone_from(&view.members),
            FromWorld::Frame(frame) => {
                self.now = frame.now;
                self.members.clone_from(&frame.members);
                self.committed.iter_mut().zip(&frame.members).for_each(|(most, of)| *most = of.commit.max(*most));
                self.messages.extend(frame.wire.iter().cloned());
                self.messages.retain(|message| message.sent_at + AFTERGLOW > frame.now);
            }
            _ => {}
        }
    }

    fn control(&mut self, control: Control, orders: &mut Orders) {
        match control {
            Control::ToggleMember(at) => {
                let fault = if self.running(at).is_some() { Fault::Kill } else { Fault::Restart };
                orders.give(Input::Fault { component: NAMES[at].into(), fault });
            }
            Control::ToggleLink(at) => {
                self.is_cut[at] = !self.is_cut[at];
                let (one, other) = LINKS[at];
                orders.give(Input::Link {
                    one: NAMES[one].into(),
                    other: NAMES[other].into(),
                    is_cut: self.is_cut[at],
                });
            }
            Control::WriteTo(at) if !self.is_writing() => {
                let key = (self.write.as_ref().map_or('A', |write| write.key)..='Z').nth(1).unwrap_or('A');
                self.write = Some(Write { key, member: at, has_succeeded: None });
                orders.run(format!("etcdctl --endpoints=127.0.0.1:{} --command-timeout=1s put {key} 1", PORTS[at]));
            }
            _ => {}
        }
    }

    fn command_ended(&mut self, has_succeeded: bool) -> Result<(), String> {
        self.write.iter_mut().for_each(|write| write.has_succeeded = Some(has_succeeded));
        Ok(())
    }

    fn is_at_rest(&self) -> bool {
        false
    }

    fn drawing(&self) -> Node {
        let three = |draw: &dyn Fn(usize) -> Node| el("g", "").kids((0..NAMES.len()).map(draw).collect());
        let cable = |at: usize| {
            line(
                if self.is_cut[at] { "x-cable x-failing" } else { "x-cable" },
                PLACES[LINKS[at].0],
                PLACES[LINKS[at].1],
            )
        };
        canvas(308, "group", "Three members, their links and their logs").kids(vec![
            three(&cable),
            el("g", "").kids(self.messages.iter().filter_map(|message| self.message(message)).collect()),
            three(&|at| self.member(at)),
            three(&|at| self.link(at)),
            label("", 0, 229, "Logs: a letter is a write, dashed until it is committed"),
            three(&|at| self.log(at)),
        ])
    }

    fn status(&self) -> String {
        let running = (0..NAMES.len()).filter_map(|at| Some((at, self.running(at)?)));
        let leader = running.filter(|(_, member)| member.role == Role::Leader).max_by_key(|(_, member)| member.term);
        let state = match leader {
            Some((at, member)) if self.has_quorum(at) => {
                format!("{} leads term {} and has a quorum.", member.name, member.term)
            }
            Some((_, member)) => format!("{} still acts as the leader, but reaches nobody.", member.name),
            None if (0..NAMES.len()).any(|at| self.has_quorum(at)) => {
                "There is no leader until a timeout expires.".to_owned()
            }
            None => "No quorum: no two members reach each other.".to_owned(),
        };
        let Some(Write { key, member, has_succeeded }) = self.write else { return state };
        let outcome = match has_succeeded {
            None => "is waiting",
            Some(true) => "was committed",
            Some(false) => "got no OK",
        };
        format!("{state} Your write {key} to {} {outcome}.", NAMES[member])
    }

    fn controls(&self) -> Vec<Node> {
        let write = |(at, name)| {
            action("button", Control::WriteTo(at), name, !self.is_writing())
                .with("aria-label", &format!("Write to {name}"))
        };
        [el("span", "").text("Write to")].into_iter().chain(NAMES.into_iter().enumerate().map(write)).collect()
    }
}
