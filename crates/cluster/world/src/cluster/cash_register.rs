//! The cash register of a lesson: a client of etcd whose sales go on for the whole session, and are all counted, like the
//! visitors of a Service. It is a process on the simulated network, so a fork of the world has it too.

use super::node::Node;
use super::{Cluster, Member};
use calendar::micros::SECOND;
use etcd::rpc::{PutRequest, RangeRequest, Request, errors};
use kube_runtime::{Msg, Note};
use machine_api::Listener;
use net::Message;
use protocol::objects::Packed;
use protocol::sales::{Outage, Reason, Sales};
use protocol::timeline::Requests;
use sim::{Cause, EventId, Fault, Input, Kind, NodeId, Record, Time};
use std::collections::VecDeque;

/// The only key that it reads and writes.
pub const KEY: &str = "cash-register/sold";
pub(crate) const ADDRESS: NodeId = NodeId(1_002);
/// The cause of its messages, and of all that follow from them. No command has this number.
const CAUSE: Cause = Cause { event: EventId::NONE, root: u64::MAX };

/// The time between two customers, and between two tries of a sale, in microseconds.
const INTERVAL: u64 = SECOND / 2;
/// How long a customer waits while most members are running. That is longer than an election, even after a split vote.
const PATIENCE: u64 = 5 * SECOND;
const OUTAGES_MAX: usize = 16;
const SECONDS_MAX: usize = 1_800;

type Out = sim::Out<Msg, Note>;

/// Each sale is a linearizable read, which needs a quorum, but adds nothing to the log. Only some also write.
#[derive(Clone)]
pub struct CashRegister {
    /// The client port of each member, and the process that listens there.
    endpoints: Vec<(u16, Option<NodeId>)>,
    /// Whether most voting members of its cluster are running.
    has_majority: bool,
    /// The index of the endpoint that has answered last, which gets the next sale.
    favorite: usize,
    /// The time between two writes; `None` if it only reads.
    write_interval: Option<u64>,
    write_at: u64,
    customer_at: u64,
    last_call: u64,
    open: Vec<Sale>,
    sales: Sales,
    /// The sales by the second in which they began, oldest first.
    seconds: VecDeque<Requests>,
}

/// A sale without an outcome.
#[derive(Clone)]
struct Sale {
    began_at: u64,
    is_writing: bool,
    /// The ID of its current request, which is the same for every member.
    call: u64,
    /// The members that have this request, and the index of the endpoint to try next.
    asked: Vec<NodeId>,
    next: usize,
}

impl CashRegister {
    pub fn sales(&self) -> &Sales {
        &self.sales
    }

    pub fn seconds(&self) -> &VecDeque<Requests> {
        &self.seconds
    }

    pub fn next_wakeup(&self) -> Time {
        Time(self.customer_at)
    }

    pub fn handle(&mut self, now: Time, input: Input<Msg>, out: &mut Out) {
        let now = now.as_micros();
        out.with_cause(CAUSE, |out| match input {
            Input::Wakeup => self.tick(now, out),
            Input::Message { from, msg: Msg::Net(Message::Reply { id, result }) } => match result {
                Ok(_) => self.take_answer(now, from, id, out),
                Err(status) => self.take_refusal(from, id, status.message == errors::no_space().message, out),
            },
            Input::Refused { peer, .. } | Input::Disconnected { peer } => {
                for sale in &mut self.open {
                    sale.asked.retain(|member| *member != peer);
                }
            }
            _ => {}
        });
        self.sales.waiting = self.open.len();
    }

    /// Gives up on the sales that have taken too long, tries the others on one more member, and begins the next.
    fn tick(&mut self, now: u64, out: &mut Out) {
        let (patience, reason) =
            if self.has_majority { (PATIENCE, Reason::TimedOut) } else { (INTERVAL, Reason::MembersDown) };
        while self.open.first().is_some_and(|sale| now >= sale.began_at + patience) {
            let began_at = self.close(0, out);
            self.count_loss(began_at, reason.clone());
        }

        self.last_call += 1;
        let (call, next) = (self.last_call, self.favorite);
        self.open.push(Sale { began_at: now, is_writing: false, call, asked: Vec::new(), next });
        self.customer_at = now + INTERVAL;
        for index in 0..self.open.len() {
            self.ask(index, out);
        }
    }

    /// Sends the request of a sale to the next member that does not have it. Both requests are safe to repeat.
    fn ask(&mut self, index: usize, out: &mut Out) {
        let sale = &mut self.open[index];
        for _ in 0..self.endpoints.len() {
            let (_, listener) = self.endpoints[sale.next];
            sale.next = (sale.next + 1) % self.endpoints.len();
            let Some(member) = listener.filter(|member| !sale.asked.contains(member)) else { continue };

            let request: Request = if sale.is_writing {
                let value = (self.sales.sold + 1).to_string();
                PutRequest { key: KEY.into(), value: value.into(), ..PutRequest::default() }.into()
            } else {
                RangeRequest { key: KEY.into(), ..RangeRequest::default() }.into()
            };
            out.send(member, Message::Call { id: sale.call, token: None, request: request.into() }.into());
            sale.asked.push(member);
            return;
        }
    }

    /// The index of the sale with a call, which a member has just answered.
    fn answered_sale(&mut self, member: NodeId, call: u64) -> Option<usize> {
        let index = self.open.iter().position(|sale| sale.call == call)?;
        self.open[index].asked.retain(|asked| *asked != member);
        Some(index)
    }

    fn take_answer(&mut self, now: u64, member: NodeId, call: u64, out: &mut Out) {
        let Some(index) = self.answered_sale(member, call) else { return };
        self.favorite = self.endpoints.iter().position(|(_, listener)| *listener == Some(member)).unwrap_or(0);

        let has_written = self.open[index].is_writing;
        let began_at = self.close(index, out);
        match self.write_interval {
            Some(interval) if has_written => self.write_at = now + interval,
            // Until one write has succeeded, every sale needs one.
            Some(_) if now >= self.write_at => {
                self.last_call += 1;
                let (call, next) = (self.last_call, self.favorite);
                self.open.insert(index, Sale { began_at, is_writing: true, call, asked: Vec::new(), next });
                return self.ask(index, out);
            }
            _ => {}
        }

        self.sales.sold += 1;
        self.second_of(began_at).answered += 1;
        if let Some(outage) = self.sales.outages.last_mut().filter(|outage| outage.began_at <= began_at) {
            outage.ended_at.get_or_insert(now);
        }
    }

    /// A full database is the same everywhere. After any other error, such as that of a learner, the next tick tries again.
    fn take_refusal(&mut self, member: NodeId, call: u64, is_full: bool, out: &mut Out) {
        if let Some(index) = self.answered_sale(member, call).filter(|_| is_full) {
            let began_at = self.close(index, out);
            self.count_loss(began_at, Reason::NoSpace);
        }
    }

    /// Removes a sale, and cancels its request. Returns when it began.
    fn close(&mut self, index: usize, out: &mut Out) -> u64 {
        let sale = self.open.remove(index);
        for member in sale.asked {
            out.send(member, Message::Cancel { id: sale.call }.into());
        }
        sale.began_at
    }

    fn count_loss(&mut self, began_at: u64, reason: Reason) {
        self.sales.lost += 1;
        self.second_of(began_at).failed += 1;

        let outages = &mut self.sales.outages;
        match outages.last_mut().filter(|outage| outage.ended_at.is_none_or(|at| began_at < at)) {
            Some(outage) => {
                outage.lost += 1;
                outage.reason = reason;
            }
            None => outages.push(Outage { began_at, ended_at: None, lost: 1, reason }),
        }
        outages.drain(..outages.len().saturating_sub(OUTAGES_MAX));
    }

    fn second_of(&mut self, time: u64) -> &mut Requests {
        self.seconds.drain(..self.seconds.len().saturating_sub(SECONDS_MAX));

        let second = time / SECOND;
        let index = self.seconds.partition_point(|of| of.second < second);
        if self.seconds.get(index).is_none_or(|of| of.second != second) {
            self.seconds.insert(index, Requests { second, answered: 0, failed: 0 });
        }
        &mut self.seconds[index]
    }

    fn knows_port(&self, port: u16) -> bool {
        self.endpoints.iter().any(|(known, _)| *known == port)
    }

    /// Somebody is always at the register, so losing the majority costs a sale, however soon it is back.
    fn set_servers(&mut self, now: u64, servers: &[KnownServer], listener_at: impl Fn(u16) -> Option<NodeId>) {
        // Like a client of etcd with `AutoSyncInterval`, it learns the addresses of members that you add.
        let known = servers.iter().filter(|server| self.knows_port(server.port));
        let clusters: Vec<u64> = known.filter_map(|server| server.view.cluster).collect();
        for server in servers {
            if server.view.cluster.is_some_and(|id| clusters.contains(&id)) && !self.knows_port(server.port) {
                self.endpoints.push((server.port, None));
            }
        }
        for (port, listener) in &mut self.endpoints {
            *listener = listener_at(*port);
        }

        let mut reachable = servers.iter().filter(|server| self.endpoints.contains(&(server.port, Some(server.node))));
        let has_majority = reachable.any(|server| server.has_majority_among(servers));
        if std::mem::replace(&mut self.has_majority, has_majority) && !has_majority {
            self.count_loss(now, Reason::MembersDown);
        }
    }
}

/// A server of etcd, running or not, with what it knows of its cluster.
struct KnownServer {
    node: NodeId,
    port: u16,
    view: etcd::server::View,
}

impl KnownServer {
    /// Whether most voters of its cluster are running, by the latest list of members that any of them has.
    fn has_majority_among(&self, servers: &[Self]) -> bool {
        let peers = || servers.iter().map(|server| &server.view).filter(|view| view.cluster == self.view.cluster);
        let latest = peers().max_by_key(|view| view.listed_at).unwrap_or(&self.view);
        let voters = || latest.members.iter().filter(|member| !member.is_learner);
        let running = voters().filter(|voter| peers().any(|peer| peer.id == voter.id && peer.running));

        // A new cluster has no list yet. If it never forms, its sales time out.
        latest.members.is_empty() || 2 * running.count() > voters().count()
    }
}

impl Cluster {
    /// Switches the cash register on, with the microseconds between its writes. Returns `false` if there is one already,
    /// or if the world is not etcd alone without TLS.
    #[inline(never)] // It stays out of the first download.
    pub fn open_cash_register(&mut self, write_interval: Option<u64>) -> bool {
        let setup = self.setup();
        if setup.kubernetes || setup.tls || self.cash_register().is_some() {
            return false;
        }

        let ports = (0..usize::from(setup.members)).map(|member| protocol::Setup::etcd_ports(member).0);
        let register = CashRegister {
            endpoints: ports.map(|port| (port, None)).collect(),
            has_majority: false,
            favorite: 0,
            write_interval,
            write_at: 0,
            customer_at: self.sim.now().as_micros(),
            last_call: 0,
            open: Vec::new(),
            sales: Sales::default(),
            seconds: VecDeque::new(),
        };
        self.sim.add_node(ADDRESS, Node::CashRegister(register));
        self.connect_cash_register();
        self.fault(&Fault::Restart { node: ADDRESS, wipe: false });
        true
    }

    pub fn cash_register(&self) -> Option<&CashRegister> {
        if let Node::CashRegister(register) = self.sim.actor(ADDRESS)? { Some(register) } else { None }
    }

    /// The default without a cash register.
    pub fn sales(&self) -> Packed<Sales> {
        self.cash_register().map(|register| Packed::of(register.sales())).unwrap_or_default()
    }

    /// Tells the cash register who listens at its addresses, after servers were started or stopped.
    pub fn connect_cash_register(&mut self) {
        if self.cash_register().is_none() {
            return;
        }

        let (mut names, now) = (machine_api::Names::default(), self.sim.now().as_micros());
        for member in self.members().iter().filter(|member| self.is_running(member.node) && member.tls.is_none()) {
            member.listen(&mut names);
        }
        let listener_at =
            |port| if let Listener::Client(node) = names.find("127.0.0.1", port)? { Some(node) } else { None };
        let known_server = |member: &Member| {
            let view = self.server(member.node)?.view_with_disk();
            Some(KnownServer { node: member.node, port: member.client_port, view })
        };
        let servers: Vec<KnownServer> = self.members().iter().filter_map(known_server).collect();
        if let Some(Node::CashRegister(register)) = self.sim.actor_mut(ADDRESS) {
            register.set_servers(now, &servers, listener_at);
        }
    }
}

/// Whether a record of the trace belongs to a sale. The views leave those out, because they would bury your own.
pub fn is_of_sale(record: &Record<Msg, Note>) -> bool {
    record.cause.root == CAUSE.root || matches!(record.kind, Kind::Sent { to: ADDRESS, .. })
}
