//! The near end of the border: a proxy for a machine in a wasm module of its own.

use crate::disks::{CaptureRequest, CaptureResponse, RestoreStep};
use crate::question::{Answer, Ask, Question, Refusal, Tell, What};
use crate::tips::{Advice, FailedLine, Inquiry, TypedLine};
use crate::{Arrival, Event, Job, Machine, Maker, Network, SessionId, Setup, Turn};
use protocol::files::{FileEntry, FileNews, FileOrigin};
use protocol::objects::Packed;
use protocol::record::{Effect, LineRecord, LineVersion};
use protocol::{Candidate, CommandView, ConsoleChunk, Input, PromptView, TerminalId};
use sim::NodeId;
use std::cell::{Cell, RefCell};
use std::rc::Rc;

/// Sends questions to the [`MachineServer`](crate::MachineServer) end. The answer is synchronous: for the world it is a function call.
pub trait Channel {
    /// The answer, or `None` until the other end exists. From then on it always answers.
    fn ask(&self, question: &[u8]) -> Option<Vec<u8>>;
}

/// The connection to the other end, with the state shared by all machines there.
struct Connection {
    channel: Box<dyn Channel>,
    /// The last id assigned to a machine or a job.
    last: Cell<u32>,
}

/// A machine at the other end of a channel.
///
/// Until the other end exists, it queues changes with their times and replays them later. The result is the same as
/// long as nothing that communicates runs on the machine: there is no session, and no kubelet watches its manifests.
/// Other worlds wait for the machine to load (see [`Machine::is_here`]).
pub struct MachineClient(Rc<Remote>);

/// The state shared by a machine and its jobs.
struct Remote {
    connection: Rc<Connection>,
    id: u32,
    state: RefCell<State>,
}

/// How a machine comes to exist at the other end.
enum Origin {
    New(Box<Setup>),
    /// The parent has the fork among its queued changes, so it has to live until the other end exists.
    Fork(Rc<Remote>),
}

#[derive(Default)]
struct State {
    /// `None` once the machine exists at the other end.
    origin: Option<Origin>,
    /// Changes that are queued for the other end, with their times.
    queued: Vec<(u64, What)>,
    /// The current world time, and the time last sent to the other end.
    now: u64,
    sent_now: u64,
    /// Whether a change was sent that may have woken programs.
    may_have_work: bool,
    next_timer: Option<u64>,
    /// The results of the catch-up turns, to be returned with the next turn.
    caught_up: Turn,
}

impl MachineClient {
    /// Creates machines at the other end of the channel.
    pub fn maker(channel: Box<dyn Channel>) -> Maker {
        let connection = Rc::new(Connection { channel, last: Cell::new(0) });
        Rc::new(move |setup: &Setup| {
            let state = State { origin: Some(Origin::New(Box::new(setup.clone()))), ..State::default() };
            Box::new(Self::begin(&connection, connection.next_id(), state))
        })
    }

    fn begin(connection: &Rc<Connection>, id: u32, state: State) -> Self {
        let state = RefCell::new(State { may_have_work: true, ..state });
        Self(Rc::new(Remote { id, connection: connection.clone(), state }))
    }
}

impl Connection {
    fn next_id(&self) -> u32 {
        self.last.set(self.last.get() + 1);
        self.last.get()
    }

    /// Frees something at the other end. It ignores the answer, because a destructor must not panic.
    fn release(&self, machine: u32, what: What) {
        if let Ok(question) = protocol::encode(&Question { machine, what }) {
            self.channel.ask(&question);
        }
    }
}

impl Remote {
    /// Sends a question directly; `None` until the other end exists.
    ///
    /// # Panics
    /// If the other end refuses it. A made-up answer would leave the world waiting for a machine that never runs.
    fn send(&self, what: What) -> Option<Answer> {
        let question = protocol::encode(&Question { machine: self.id, what }).ok()?;
        let answer = self.connection.channel.ask(&question)?;
        match protocol::decode(&answer).unwrap_or(Err(Refusal::Unreadable)) {
            Ok(answer) => Some(answer),
            Err(refusal) => panic!("the machine's module refuses a question: {refusal:?}"),
        }
    }

    /// Sends the current time to the other end, before any question that depends on it.
    fn send_time(&self) {
        let (now, sent_now) = {
            let state = self.state.borrow();
            (state.now, state.sent_now)
        };
        if now > sent_now && self.send(What::Ask(Ask::Run { now, polls: 0 })).is_some() {
            self.state.borrow_mut().sent_now = now;
        }
    }

    /// Whether the other end exists and has received all queued changes.
    fn try_connect(&self) -> bool {
        if self.state.borrow().origin.is_none() {
            return true;
        }
        if self.connection.channel.ask(&[]).is_none() {
            return false;
        }

        let origin = self.state.borrow_mut().origin.take();
        match origin {
            Some(Origin::New(setup)) => _ = self.send(What::Make(*setup)),
            Some(Origin::Fork(parent)) => _ = parent.try_connect(),
            None => {}
        }

        let queued = std::mem::take(&mut self.state.borrow_mut().queued);
        let until = self.state.borrow().now;
        for (at, what) in queued {
            self.catch_up(at);
            self.send(what);
        }
        self.catch_up(until);
        true
    }

    /// Takes back a fork that nobody has used. If this machine has connected in the meantime, the fork exists.
    fn cancel_fork(&self, id: u32) {
        let mut state = self.state.borrow_mut();
        if state.origin.is_some() {
            state.queued.retain(|(_, what)| !matches!(what, What::Fork { id: queued } if *queued == id));
        } else {
            self.connection.release(id, What::Drop);
        }
    }

    /// Runs the machine through the time it has missed, up to `until`.
    fn catch_up(&self, until: u64) {
        let mut at = self.state.borrow().sent_now;
        loop {
            let turn = self.turn(at, u32::MAX);
            let mut state = self.state.borrow_mut();
            state.may_have_work = true;
            // Nothing that communicates runs on a machine that loads late, so it cannot wait for code here. Otherwise,
            // it would have to continue from this point.
            if turn.fetching {
                return;
            }
            state.caught_up.sendings.extend(turn.sendings);
            state.caught_up.requests.extend(turn.requests);
            state.caught_up.container_events.extend(turn.container_events);
            state.caught_up.described_images.extend(turn.described_images);
            match turn.next_timer.filter(|next| *next <= until) {
                Some(next) => at = next.max(at),
                None if at < until => at = until,
                None => return,
            }
        }
    }

    fn turn(&self, now: u64, polls: u32) -> Turn {
        let Some(Answer::Turn(turn)) = self.send(What::Ask(Ask::Run { now, polls })) else { return Turn::default() };
        let mut state = self.state.borrow_mut();
        (state.now, state.sent_now) = (state.now.max(now), now);
        (state.may_have_work, state.next_timer) = (turn.more, turn.next_timer);
        turn
    }

    /// Sends a change that may wake programs; queues it while the other end does not exist.
    fn change(&self, what: What) -> Option<Answer> {
        if !self.try_connect() {
            let mut state = self.state.borrow_mut();
            let now = state.now;
            state.queued.push((now, what));
            return None;
        }
        self.send_time();
        self.state.borrow_mut().may_have_work = true;
        self.send(what)
    }

    fn tell(&self, what: Tell) {
        self.change(What::Tell(what));
    }

    /// Sends a query that changes nothing.
    fn ask(&self, what: Ask) -> Option<Answer> {
        if self.try_connect() { self.send(What::Ask(what)) } else { None }
    }
}

impl Machine for MachineClient {
    fn is_here(&self) -> bool {
        self.0.try_connect()
    }

    fn run(&mut self, now: u64, polls: u32) -> Turn {
        let idle = {
            let mut state = self.0.state.borrow_mut();
            state.now = state.now.max(now);
            let due = state.next_timer.is_some_and(|timer| timer <= now);
            // At most times, the machine has no work, and the call is skipped.
            (!state.may_have_work && !due).then_some(state.next_timer)
        };
        if let Some(next_timer) = idle {
            return Turn { next_timer, ..Turn::default() };
        }
        if !self.0.try_connect() {
            return Turn::default();
        }
        let turn = self.0.turn(now, polls);
        if turn.more {
            return turn;
        }
        let mut whole = std::mem::take(&mut self.0.state.borrow_mut().caught_up);
        whole.sendings.extend(turn.sendings);
        whole.requests.extend(turn.requests);
        whole.container_events.extend(turn.container_events);
        whole.described_images.extend(turn.described_images);
        let Turn { sendings, requests, container_events, described_images, .. } = whole;
        Turn { sendings, requests, container_events, described_images, ..turn }
    }

    fn deliver(&mut self, arrival: Arrival) {
        self.0.tell(Tell::Deliver(arrival));
    }

    fn connect(&mut self, network: Network) {
        self.0.tell(Tell::Connect(network));
    }

    fn notify(&mut self, program: u64, event: Event) {
        self.0.tell(Tell::Notify { program, event });
    }

    fn perform_task(&mut self, node: NodeId, task: &[u8], command: u64) {
        self.0.tell(Tell::PerformTask { node, task: task.to_vec(), command });
    }

    fn input(&mut self, input: &Input) {
        self.0.tell(Tell::Input(input.clone()));
    }

    fn output(&mut self, limit: usize) -> Vec<ConsoleChunk> {
        let limit = u32::try_from(limit).unwrap_or(u32::MAX);
        match self.0.ask(Ask::Output { limit }) {
            Some(Answer::Output(chunks)) => chunks,
            _ => Vec::new(),
        }
    }

    fn unreported_cpu(&self, container: &str, now: u64) -> u64 {
        match self.0.ask(Ask::UnreportedCpu { container: container.to_owned(), now }) {
            Some(Answer::Cpu(time)) => time,
            _ => 0,
        }
    }

    fn prompts(&self) -> Vec<PromptView> {
        match self.0.ask(Ask::Prompts) {
            Some(Answer::Prompts(prompts)) => prompts,
            _ => Vec::new(),
        }
    }

    fn commands(&self) -> Vec<CommandView> {
        match self.0.ask(Ask::Commands) {
            Some(Answer::Commands(commands)) => commands,
            _ => Vec::new(),
        }
    }

    fn complete(&self, terminal: TerminalId, line: &str, cursor: u32) -> Option<(u32, Vec<Candidate>)> {
        match self.0.ask(Ask::Complete { terminal, line: line.to_owned(), cursor }) {
            Some(Answer::Completion(completion)) => completion,
            _ => None,
        }
    }

    fn typed_lines(&self, after: u64) -> Vec<TypedLine> {
        match self.0.ask(Ask::TypedLines { after }) {
            Some(Answer::TypedLines(lines)) => lines,
            _ => Vec::new(),
        }
    }

    fn note_effects(&mut self, command: u64, effects: Vec<Effect>) {
        self.0.tell(Tell::NoteEffects { command, effects });
    }

    fn effects_of(&self, line: u64) -> Option<Vec<Effect>> {
        match self.0.ask(Ask::EffectsOf { line }) {
            Some(Answer::Effects(effects)) => effects,
            _ => None,
        }
    }

    fn line_records(&self, known: &[LineVersion]) -> Vec<LineRecord> {
        match self.0.ask(Ask::LineRecords(known.to_vec())) {
            Some(Answer::LineRecords(records)) => records,
            _ => Vec::new(),
        }
    }

    fn last_failure(&self) -> Option<FailedLine> {
        match self.0.ask(Ask::LastFailure) {
            Some(Answer::LastFailure(failure)) => failure,
            _ => None,
        }
    }

    fn advise(&self, inquiry: &Inquiry) -> Advice {
        match self.0.ask(Ask::Advise(inquiry.clone())) {
            Some(Answer::Advice(advice)) => advice,
            _ => Advice::Loading,
        }
    }

    fn start_trial(&mut self) -> Box<dyn Job> {
        let id = self.0.connection.next_id();
        self.0.tell(Tell::StartTrial { job: id });
        Box::new(RemoteJob { machine: self.0.clone(), id })
    }

    fn words(&self, line: &str) -> Option<Vec<protocol::help::Word>> {
        match self.0.ask(Ask::Words(line.to_owned())) {
            Some(Answer::Words(words)) => words,
            _ => None,
        }
    }

    fn read(&self, path: &str) -> Option<Vec<u8>> {
        match self.0.ask(Ask::Read(path.to_owned())) {
            Some(Answer::Content(content)) => content,
            _ => None,
        }
    }

    fn write(&mut self, path: &str, content: &[u8]) -> bool {
        let answer = self.0.change(What::Ask(Ask::Write { path: path.to_owned(), content: content.to_vec() }));
        !matches!(answer, Some(Answer::Written(false)))
    }

    fn append(&mut self, path: &str, content: &[u8]) {
        self.0.tell(Tell::Append { path: path.to_owned(), content: content.to_vec() });
    }

    fn set_power(&mut self, node: &str, is_on: bool) {
        self.0.tell(Tell::SetPower { node: node.to_owned(), is_on });
    }

    fn notice(&mut self, text: String) {
        self.0.tell(Tell::Notice(text));
    }

    fn store_kubelet_certificates(&mut self, node: &str, client: Option<&str>) {
        self.0.tell(Tell::StoreKubeletCertificates { node: node.to_owned(), client: client.map(str::to_owned) });
    }

    fn remove(&mut self, path: &str) {
        self.0.tell(Tell::Remove(path.to_owned()));
    }

    fn paths(&self) -> Vec<String> {
        match self.0.ask(Ask::Paths) {
            Some(Answer::Paths(paths)) => paths,
            _ => Vec::new(),
        }
    }

    fn list(&self, folder: &str) -> Vec<FileEntry> {
        match self.0.ask(Ask::List(folder.to_owned())) {
            Some(Answer::Entries(entries)) => entries,
            _ => Vec::new(),
        }
    }

    fn used_files(&self) -> Vec<FileOrigin> {
        match self.0.ask(Ask::UsedFiles) {
            Some(Answer::UsedFiles(origins)) => origins,
            _ => Vec::new(),
        }
    }

    fn take_file_news(&mut self) -> Vec<FileNews> {
        match self.0.ask(Ask::FileNews) {
            Some(Answer::FileNews(news)) => news,
            _ => Vec::new(),
        }
    }

    fn capture_disks(&self, request: Packed<CaptureRequest>) -> Option<CaptureResponse> {
        match self.0.ask(Ask::CaptureDisks(request))? {
            Answer::Disks(response) => response,
            _ => None,
        }
    }

    fn restore_disks(&mut self, step: Packed<RestoreStep>) -> bool {
        self.is_here() && matches!(self.0.change(What::Ask(Ask::RestoreDisks(step))), Some(Answer::Is(true)))
    }

    fn log_in(&mut self) -> SessionId {
        match self.0.ask(Ask::LogIn) {
            Some(Answer::Session(session)) => session,
            _ => SessionId(0),
        }
    }

    fn copy(&mut self, session: SessionId) -> SessionId {
        match self.0.ask(Ask::Copy(session)) {
            Some(Answer::Session(session)) => session,
            _ => session,
        }
    }

    fn exec(&mut self, script: &str, session: SessionId) -> Box<dyn Job> {
        let id = self.0.connection.next_id();
        self.0.tell(Tell::Exec { job: id, script: script.to_owned(), session });
        Box::new(RemoteJob { machine: self.0.clone(), id })
    }

    fn fork(&self) -> Box<dyn Machine> {
        // The fork is a change of its parent, so it is of this moment, whatever becomes of the parent later.
        let id = self.0.connection.next_id();
        let exists = self.0.change(What::Fork { id }).is_some();

        let now = self.0.state.borrow().now;
        let origin = if exists { None } else { Some(Origin::Fork(self.0.clone())) };
        Box::new(Self::begin(&self.0.connection, id, State { origin, now, sent_now: now, ..State::default() }))
    }
}

impl Drop for Remote {
    fn drop(&mut self) {
        match self.state.get_mut().origin.take() {
            None => self.connection.release(self.id, What::Drop),
            Some(Origin::New(_)) => {}
            Some(Origin::Fork(parent)) => parent.cancel_fork(self.id),
        }
    }
}

struct RemoteJob {
    machine: Rc<Remote>,
    id: u32,
}

impl RemoteJob {
    fn content(&self, what: Ask) -> Vec<u8> {
        match self.machine.ask(what) {
            Some(Answer::Content(Some(content))) => content,
            _ => Vec::new(),
        }
    }
}

impl Job for RemoteJob {
    fn stdout(&self) -> Vec<u8> {
        self.content(Ask::Stdout { job: self.id })
    }

    fn stderr(&self) -> Vec<u8> {
        self.content(Ask::Stderr { job: self.id })
    }

    fn code(&self) -> Option<i32> {
        match self.machine.ask(Ask::Code { job: self.id }) {
            Some(Answer::Code(code)) => code,
            _ => None,
        }
    }

    fn has_exited(&self) -> bool {
        matches!(self.machine.ask(Ask::HasExited { job: self.id }), Some(Answer::Is(true)))
    }

    fn is_busy(&self) -> bool {
        matches!(self.machine.ask(Ask::IsBusy { job: self.id }), Some(Answer::Is(true)))
    }

    fn signal(&self, name: &str) {
        self.machine.tell(Tell::Signal { job: self.id, name: name.to_owned() });
    }
}

impl Drop for RemoteJob {
    fn drop(&mut self) {
        if self.machine.try_connect() {
            self.machine.connection.release(self.machine.id, What::Tell(Tell::DropJob { job: self.id }));
        } else {
            self.machine.tell(Tell::DropJob { job: self.id });
        }
    }
}
