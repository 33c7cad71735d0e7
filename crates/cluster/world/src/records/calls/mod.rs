//! The record of what the learner's programs have asked of etcd. In the world, only `why` depends on it.

pub mod accounts;
pub mod actions;
mod operations;
pub mod values;

use crate::World;
use crate::cluster::condition::Condition;
use crate::cluster::{Cluster, Member};
use etcd::rpc::{self, Code, Request, Response, Status};
use machine_api::tips::{LineState, TypedLine};
use machine_api::{Arrival, Machine, Message, Outside, Sending};
use protocol::store::{
    Action, Client, Deed, DirectCall, LastCommand, Operation, Progress, REGISTRY, Refusal, Span, ToolReport, UserAction,
};
use protocol::writes::Encoding;
use protocol::{CommandState, TerminalId};
use sim::NodeId;
use sorted::SortedMap;
use std::collections::VecDeque;

/// The most commands, as many as the shell remembers lines.
const COMMANDS_MAX: usize = 16;
/// The most requests of a command.
const DEEDS_MAX: usize = 32;
/// The most calls that wait for responses.
const OPEN_MAX: usize = 1_024;
/// The most claims of locks, and the most tokens.
const REMEMBERED_MAX: usize = 64;
/// The most binary values of one command, and of all.
const OWN_BINARIES_MAX: usize = 200;
const BINARIES_MAX: usize = 2 * OWN_BINARIES_MAX;
/// The most events of a watch.
const EVENTS_MAX: usize = 60;
/// A part of the paths of kubeadm's pods for etcd.
const ETCD_PODS: &str = "/namespaces/kube-system/pods/etcd-";

#[derive(Default)]
pub struct EtcdCalls {
    /// The one that has sent something last is at the end.
    commands: VecDeque<Command>,
    /// By the id of the call.
    open: SortedMap<u64, OpenCall>,
    /// The keys of locks and elections, each with its client and whether it is an election.
    claims: VecDeque<(Vec<u8>, Client, bool)>,
    /// The open call of a `kubectl exec` into a pod of etcd, and its command.
    exec: Option<(u64, u64)>,
    /// Tokens, each with its user.
    logins: VecDeque<(String, String)>,
    /// The last one is that of the latest response.
    binaries: VecDeque<BinaryRead>,
}

/// A value in a response that is an object of Kubernetes in a binary form.
pub struct BinaryRead {
    /// Counts from 1.
    pub number: u64,
    pub command: u64,
    pub at: u64,
    pub pair: rpc::KeyValue,
}

/// A watch on keys of Kubernetes that runs in a terminal.
pub struct RunningWatch<'a> {
    pub member: NodeId,
    pub span: Span,
    /// The latest events, and the number of all.
    pub events: &'a VecDeque<rpc::Event>,
    pub count: u64,
}

/// The state of a member that decides which way a request takes.
#[derive(PartialEq)]
struct Standing {
    power: Option<sim::Power>,
    condition: Condition,
    term: Option<u64>,
    cut_links: usize,
}

fn standings(cluster: &Cluster) -> Vec<Standing> {
    let standing = |member: &Member| {
        let is_cut = |other: &&Member| cluster.sim.network().is_cut(member.node, other.node);
        Standing {
            power: cluster.sim.power(member.node),
            condition: member.condition,
            term: cluster.server(member.node).and_then(|server| Some(server.inspect()?.term)),
            cut_links: cluster.members().iter().filter(is_cut).count(),
        }
    };
    cluster.members().iter().map(standing).collect()
}

/// Lines that you type after `ssh` belong to one command, so everything has its world time.
#[derive(Default)]
struct Command {
    id: u64,
    terminal: Option<TerminalId>,
    requests: VecDeque<Sent>,
    /// The member that has got its latest request.
    asked: Option<NodeId>,
    /// The members at the time of that request.
    standings: Vec<Standing>,
    /// The latest request that had to make room.
    dropped_at: Option<u64>,
    /// Whether its latest request was one of HTTP.
    ends_with_http: bool,
    /// The latest HTTP request that may concern the store, and the latest one of version 2 of etcd's API.
    http_at: Option<u64>,
    version_2_at: Option<u64>,
}

struct Sent {
    call: u64,
    at: u64,
    to: NodeId,
    user: Option<String>,
    deed: Deed,
}

struct OpenCall {
    command: u64,
    terminal: Option<TerminalId>,
    to: NodeId,
    /// `None` for HTTP.
    request: Option<Request>,
    /// Of the latest event of a watch.
    latest_revision: i64,
    /// The latest events of a watch in a terminal, and the number of all.
    events: VecDeque<rpc::Event>,
    event_count: u64,
}

impl World {
    /// Notes a message that has arrived for a program.
    pub(crate) fn note_etcd_arrival(&mut self, arrival: &Arrival) {
        self.records.etcd_calls.receive(&self.cluster, arrival);
    }

    /// Notes a message of a program.
    pub(crate) fn note_etcd_call(&mut self, sending: &Sending) {
        match &sending.message {
            Message::Call { id, token, request } => {
                let now = self.now();
                let command = self.records.etcd_calls.command_behind(&self.cluster, sending, *id, request);
                self.records.open_calls.add(*id, command, now);
                self.records.etcd_calls.move_to_end(command, || terminal_of(&*self.machine, command));
                self.records.etcd_calls.open_call(&self.cluster, now, (sending.to, *id), token.as_deref(), request);
            }
            Message::Cancel { id } => self.records.etcd_calls.close(*id),
            _ => {}
        }
    }
}

/// The shell only remembers the latest lines, and the list of commands reaches further back.
fn terminal_of(machine: &dyn Machine, command: u64) -> Option<TerminalId> {
    if command == 0 {
        return None;
    }

    let line = machine.typed_lines(0).into_iter().rfind(|line| line.command == command);
    let listed = || machine.commands().iter().find(|known| known.id == command).map(|known| known.terminal);
    line.and_then(|line| line.terminal).or_else(listed)
}

impl EtcdCalls {
    /// A program in a container belongs to no command. While you run one in a pod of etcd, its calls are yours.
    fn command_behind(&mut self, cluster: &Cluster, sending: &Sending, call: u64, request: &net::Request) -> u64 {
        if let net::Request::Http(http) = request
            && http.target.contains(ETCD_PODS)
            && http.target.contains("/exec?")
        {
            self.exec = Some((call, sending.command));
        }

        let is_for_cluster = || cluster.members().iter().any(|member| member.node == sending.to);
        match self.exec {
            Some((_, command)) if sending.command == 0 && call < Outside::FIRST_ID && is_for_cluster() => command,
            _ => sending.command,
        }
    }

    fn move_to_end(&mut self, id: u64, terminal: impl FnOnce() -> Option<TerminalId>) {
        let known = self.commands.iter().position(|command| command.id == id).and_then(|at| self.commands.remove(at));
        let command = known.unwrap_or_else(|| Command { id, terminal: terminal(), ..Command::default() });
        push_bounded(&mut self.commands, command, COMMANDS_MAX);
    }

    /// Notes a call of the command at the end.
    fn open_call(
        &mut self,
        cluster: &Cluster,
        now: u64,
        (to, call): (NodeId, u64),
        token: Option<&str>,
        request: &net::Request,
    ) {
        let Some(command) = self.commands.back_mut() else { return };
        let server = cluster.server(to);
        if let net::Request::Http(http) = request {
            command.ends_with_http = true;
            if server.is_some() || http.method != "GET" {
                command.http_at = Some(now);
            }
            if server.is_some() && http.target.starts_with("/v2/") {
                command.version_2_at = Some(now);
            }
        }

        let Some(server) = server else { return };
        command.asked = Some(to);
        let request = if let net::Request::Etcd(request) = request { Some(request.clone()) } else { None };
        if let Some((request, terminal)) = request.as_ref().zip(command.terminal) {
            command.ends_with_http = false;
            command.standings = standings(cluster);
            let action = actions::begin(request, server);
            if let Action::Claim { key, is_election, .. } = &action {
                push_bounded(&mut self.claims, (key.clone(), Client::Terminal(terminal), *is_election), REMEMBERED_MAX);
            }

            let logged_in = |token| self.logins.iter().find(|(known, _)| known == token).map(|(_, user)| user.as_str());
            let has_users = server.inside().is_some_and(|inside| inside.auth.is_enabled());
            let user = token.filter(|_| has_users).and_then(|token| rpc::certificate_name(token).or(logged_in(token)));

            let deed = Deed { member: cluster.name_of(to).to_owned(), action, progress: Progress::Waiting };
            let sent = Sent { call, at: now, to, user: user.map(str::to_owned), deed };
            if let Some(dropped) = push_bounded(&mut command.requests, sent, DEEDS_MAX) {
                command.dropped_at = Some(dropped.at);
            }
        }

        self.open.insert(
            call,
            OpenCall {
                command: command.id,
                terminal: command.terminal,
                to,
                request,
                latest_revision: 0,
                events: VecDeque::new(),
                event_count: 0,
            },
        );
        if self.open.len() > OPEN_MAX {
            self.open.pop_first();
        }
    }

    /// Notes a message for a program.
    pub fn receive(&mut self, cluster: &Cluster, arrival: &Arrival) {
        match arrival {
            Arrival::Answer { id, result } => {
                match result {
                    Ok(net::Response::Etcd(response)) => self.answer(cluster, *id, Ok(response)),
                    Ok(_) => {}
                    Err(status) => self.answer(cluster, *id, Err(status)),
                }
                self.close(*id);
            }
            Arrival::Item { id, response: net::Response::Etcd(response) } => self.answer(cluster, *id, Ok(response)),
            Arrival::End { id, status } => {
                if status.code != Code::Ok {
                    self.answer(cluster, *id, Err(status));
                }
                self.close(*id);
            }
            Arrival::Refused { id } => {
                // The request has reached nobody.
                self.open.remove(id);
                self.commands.iter_mut().for_each(|command| command.requests.retain(|sent| sent.call != *id));
            }
            Arrival::Disconnected { peer } => {
                let lost: Vec<u64> = self.open.iter().filter(|(_, call)| call.to == *peer).map(|(id, _)| *id).collect();
                lost.into_iter().for_each(|id| self.close(id));
            }
            Arrival::Item { .. } | Arrival::Accepted { .. } => {}
        }
    }

    fn answer(&mut self, cluster: &Cluster, id: u64, result: Result<&Response, &Status>) {
        let Some(call) = self.open.get_mut(&id) else { return };
        let mut error = result.err().cloned();
        if let Ok(Response::Watch(news)) = result {
            call.latest_revision = news.events.last().map_or(call.latest_revision, |event| event.kv.mod_revision);
            error = actions::watch_error(news);
            for event in news.events.iter().filter(|_| call.terminal.is_some()) {
                push_bounded(&mut call.events, event.clone(), EVENTS_MAX);
                call.event_count += 1;
            }
        }
        let pairs = result.ok().filter(|_| call.terminal.is_some()).map(binary_pairs).unwrap_or_default();
        for pair in pairs.iter().skip(pairs.len().saturating_sub(OWN_BINARIES_MAX)) {
            let number = self.binaries.back().map_or(1, |last| last.number + 1);
            let (command, at) = (call.command, cluster.sim.now().as_micros());
            // A watch must not push out what other commands have read.
            if self.binaries.iter().filter(|read| read.command == command).count() == OWN_BINARIES_MAX
                && let Some(oldest) = self.binaries.iter().position(|read| read.command == command)
            {
                self.binaries.remove(oldest);
            }
            push_bounded(&mut self.binaries, BinaryRead { number, command, at, pair: (*pair).clone() }, BINARIES_MAX);
        }

        let Some((request, server)) = call.request.as_ref().zip(cluster.server(call.to)) else { return };
        let Some(sent) = find_sent(&mut self.commands, call.command, id) else { return };
        if let Some(status) = error {
            sent.deed.progress = actions::refusal(request, &status, server, sent.user.as_deref());
        } else if let Ok(response) = result {
            actions::complete(&mut sent.deed.action, request, response, server);
            sent.deed.progress = Progress::Done(response.header().revision);

            if let (Request::Authenticate(login), Response::Authenticate(answer)) = (request, response) {
                push_bounded(&mut self.logins, (answer.token.clone(), login.name.clone()), REMEMBERED_MAX);
            }
        }
    }

    fn close(&mut self, id: u64) {
        self.exec.take_if(|(call, _)| *call == id);
        let sent = self.open.remove(&id).and_then(|call| find_sent(&mut self.commands, call.command, id));
        if let Some(sent) = sent.filter(|sent| sent.deed.progress == Progress::Waiting) {
            sent.deed.progress = Progress::Unanswered;
        }
    }

    /// Whether the members are as they were at the latest request of a terminal.
    pub fn is_current(&self, cluster: &Cluster, terminal: TerminalId) -> bool {
        let own = self.commands.iter().filter(|command| command.terminal == Some(terminal) && command.asked.is_some());
        own.max_by_key(|command| command.id).is_some_and(|latest| latest.standings == standings(cluster))
    }

    /// The member that a command has asked last.
    pub fn asked_by(&self, command: u64) -> Option<NodeId> {
        self.commands.iter().find(|known| known.id == command)?.asked
    }

    /// The learner's latest command that has called anything, if that was etcd.
    pub fn direct_call(&self) -> Option<DirectCall> {
        let typed = self.commands.iter().filter(|command| command.terminal.is_some());
        let latest = typed.max_by_key(|command| command.id).filter(|command| !command.ends_with_http)?;
        Some(DirectCall { command: latest.id, member: latest.requests.back()?.deed.member.clone() })
    }

    /// The latest watch in a terminal whose keys begin with `/registry`.
    pub fn watch_on_registry(&self) -> Option<RunningWatch<'_>> {
        self.open.values().rev().filter(|call| call.terminal.is_some()).find_map(|call| {
            let Some(Request::Watch(rpc::WatchRequest::Create(watch))) = &call.request else { return None };
            let is_on_registry = watch.key.starts_with(&REGISTRY[..REGISTRY.len() - 1]);
            is_on_registry.then(|| RunningWatch {
                member: call.to,
                span: values::span(&watch.key, &watch.range_end),
                events: &call.events,
                count: call.event_count,
            })
        })
    }

    /// The binary values that terminals have got, oldest first.
    pub fn binaries(&self) -> impl DoubleEndedIterator<Item = &BinaryRead> {
        self.binaries.iter()
    }

    /// A binary value that a terminal has got, as it was then.
    pub fn binary_value(&self, key: &[u8], revision: i64) -> Option<etcd::Bytes> {
        let read = self.binaries.iter().rfind(|read| *read.pair.key == *key && read.pair.mod_revision == revision)?;
        Some(read.pair.value.clone())
    }

    /// Who reads a stream, and the revision of its latest event; `None` if the program has closed it.
    pub fn reader_of(&self, call: u64) -> Option<(Client, i64)> {
        self.open.get(&call).map(|call| (call.terminal.map_or(Client::Other, Client::Terminal), call.latest_revision))
    }

    /// Who has created the key of a lock or an election, and whether it is an election.
    pub fn claimant_of(&self, key: &[u8]) -> Option<(Client, bool)> {
        let (_, client, is_election) = self.claims.iter().rfind(|(claimed, ..)| claimed == key)?;
        Some((client.clone(), *is_election))
    }

    /// The learner's latest line for etcd with the member that it has asked last. `None` if a later line may have
    /// changed the store in another way, such as `kubectl create`.
    ///
    /// At a `past` world time, the line has to have ended by then, and to concern only what a moment keeps.
    pub fn last_command(&self, world: &World, past: Option<u64>) -> Option<(LastCommand, Option<NodeId>)> {
        let command_of = |line: &TypedLine| self.commands.iter().find(|command| command.id == line.command);
        let is_during = |line: &TypedLine, at: Option<u64>| at.is_some_and(|at| at >= line.started_at);
        let has_asked = |line: &TypedLine| {
            command_of(line).is_some_and(|it| is_during(line, it.http_at.max(it.requests.back().map(|sent| sent.at))))
        };

        let mut lines = world.typed_lines(0).into_iter().filter(|line| past.is_none_or(|at| line.started_at < at));
        let line = lines.rfind(|line| line.terminal.is_some() && (line.etcd_reports.is_some() || has_asked(line)))?;
        let command = command_of(&line);
        let mut requests: Vec<&Sent> = command.iter().flat_map(|command| &command.requests).collect();
        requests.retain(|sent| sent.at >= line.started_at);
        if requests.is_empty() && line.etcd_reports.is_none() {
            return None;
        }

        let asked = requests.last().map(|sent| sent.to);
        let has_followers = requests.iter().any(|sent| !is_login(&sent.deed));
        let deeds = requests.iter().map(|sent| &sent.deed).filter(|deed| !(has_followers && is_login(deed)));
        let last = LastCommand {
            id: line.id,
            terminal: line.terminal?,
            exit_code: if let LineState::Ended(code) = line.state { Some(code) } else { None },
            user: requests.last().and_then(|sent| sent.user.clone()),
            uses_tls: world.cluster.all_members().any(|member| Some(member.node) == asked && member.tls.is_some()),
            uses_version_2: command.is_some_and(|command| is_during(&line, command.version_2_at)),
            is_elsewhere: false,
            deeds: deeds.cloned().collect(),
            has_earlier_deeds: command.is_some_and(|command| is_during(&line, command.dropped_at)),
            reports: line.etcd_reports.unwrap_or_default(),
        };
        let is_shown = past.is_none_or(|at| has_ended_by(world, line.command, at) && needs_only_keys(&last));
        is_shown.then_some((last, asked))
    }
}

fn binary_pairs(response: &Response) -> Vec<&rpc::KeyValue> {
    let mut pairs: Vec<&rpc::KeyValue> = match response {
        Response::Range(range) => range.kvs.iter().collect(),
        Response::DeleteRange(deletion) => deletion.prev_kvs.iter().collect(),
        Response::Watch(news) => news.events.iter().flat_map(|event| event.prev_kv.iter().chain([&event.kv])).collect(),
        _ => Vec::new(),
    };
    pairs.retain(|pair| super::writes::encoding(&pair.value) != Encoding::Plain);
    pairs
}

fn has_ended_by(world: &World, command: u64, time: u64) -> bool {
    let state = world.commands().into_iter().find(|known| known.id == command).map(|known| known.state);
    matches!(state, Some(CommandState::Ended { at, .. }) if at <= time)
}

/// Whether the picture can tell a command without the leases, users, alarms and members of its time.
fn needs_only_keys(command: &LastCommand) -> bool {
    let is_about_keys = |deed: &Deed| match (&deed.action, &deed.progress) {
        (_, Progress::Refused(Refusal::Permission(_) | Refusal::NoUser, _)) => false,
        (Action::Keys(Operation::Put { lease, .. }), _) => *lease == 0,
        (Action::Keys(_) | Action::Transaction { .. } | Action::Compact { .. } | Action::Snapshot { .. }, _) => true,
        _ => false,
    };
    let checks_health = command.reports.iter().any(|report| matches!(report, ToolReport::Health { .. }));

    command.user.is_none() && !checks_health && command.deeds.iter().all(is_about_keys)
}

fn is_login(deed: &Deed) -> bool {
    matches!(deed.action, Action::Users(UserAction::LogIn(_)))
}

fn find_sent(commands: &mut VecDeque<Command>, command: u64, call: u64) -> Option<&mut Sent> {
    commands.iter_mut().find(|known| known.id == command)?.requests.iter_mut().rfind(|sent| sent.call == call)
}

/// Returns the oldest item if it has to make room.
fn push_bounded<T>(items: &mut VecDeque<T>, item: T, limit: usize) -> Option<T> {
    items.push_back(item);
    if items.len() > limit { items.pop_front() } else { None }
}
