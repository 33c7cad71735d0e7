//! The machine in this program: handles the world's requests with the shell's [`Os`].

mod advice;
pub(crate) mod disks;
mod power;

use crate::{
    Code, base,
    containers::{ContainerEnvironment, Runtime},
    files::{self, Inbox},
    guests::Guests,
    hosting::Hosting,
    net::Net,
    podman::{self, SharedPodman},
    provision,
    terminal::ConsoleTerminal,
    watch::Watched,
};
use machine_api::disks::{CaptureRequest, CaptureResponse, RestoreStep};
use machine_api::tips::{Advice, FailedLine, Inquiry, TypedLine};
use machine_api::{Arrival, Event, Job, Machine, MachineRequest, Maker, Network, SessionId, Setup, Turn};
use program::{downloads::Downloads, transport::Transport};
use protocol::disks::{FileRecord, PageCache};
use protocol::files::{FileEntry, FileNews, FileOrigin};
use protocol::objects::Packed;
use protocol::record::{Effect, LineRecord, LineVersion};
use protocol::{Candidate, CommandView, ConsoleChunk, Input, PromptView, Stream, TERMINALS_MAX, TerminalId};
use shell::{Files, JobHandle, Os, Progress, Reader, SessionHandle, Signal};
use sim::NodeId;
use sorted::SortedMap;
use std::cell::RefCell;
use std::rc::Rc;

/// Creates machines in this program.
pub fn maker() -> Maker {
    maker_with(Code::LINKED)
}

/// Creates machines with this code.
pub fn maker_with(code: Code) -> Maker {
    Rc::new(move |setup: &Setup| Box::new(Local::new(setup, code)))
}

struct Local {
    setup: Setup,
    code: Code,
    os: Os,
    /// The machine of the terminals, if that is not `os`. A fork has none.
    base: Option<Os>,
    net: Net,
    hosting: Hosting,
    terminals: SortedMap<TerminalId, ConsoleTerminal>,
    sessions: Vec<SessionHandle>,
    /// The files last sent to the kubelets, by node.
    watched: SortedMap<String, Watched>,
    guests: Guests,
    /// The containers, once there are any.
    containers: Option<Box<dyn Runtime>>,
    podman: SharedPodman,
    /// Pending tasks from the nodes' runtimes, each with the command that has caused it.
    pending_tasks: Vec<(NodeId, Vec<u8>, u64)>,
    /// The terminal of the latest command, which gets the notices.
    latest: Option<TerminalId>,
    inbox: Inbox,
    /// The state before the first command. That of a lab may contain its fault.
    prepared: Option<tips::Prepared>,
    trials: Rc<RefCell<advice::Trials>>,
    /// The files with which `os` and `base` were created. A fork has none.
    initial_files: Option<shell::Vfs>,
    initial_base_files: Option<shell::Vfs>,
    file_pages: RefCell<PageCache<FileRecord>>,
}

impl Local {
    fn new(setup: &Setup, code: Code) -> Self {
        let (net, hosting) = (Net::with_web(code.web, Downloads::new(code.online)), Hosting::new(setup.nodes));
        let os = provision::build(setup, code, &net, &hosting);
        let guests = Guests::of(setup, code, &net, &hosting, &os);
        let mut machine = Self::on(setup.clone(), code, os, net, hosting, guests);
        machine.base = setup.has_base.then(|| base::build(setup, code, &machine.net, &machine.guests));
        machine.initial_files = Some(machine.os.files().snapshot());
        provision::remove_unused_data_dir(&machine.os.files(), setup);
        machine.initial_base_files = machine.base.as_ref().map(|base| base.files().snapshot());
        if setup.kubelet {
            let session = machine.log_in();
            // It runs as long as the machine, so nothing waits for its end.
            machine.exec("kubelet", session);
        }
        machine
    }

    fn on(setup: Setup, code: Code, os: Os, net: Net, hosting: Hosting, guests: Guests) -> Self {
        let (terminals, sessions, watched) = (SortedMap::new(), Vec::new(), SortedMap::new());
        let (containers, podman, pending_tasks) = (None, SharedPodman::default(), Vec::new());
        os.set_notices(net.notices());
        crate::data_dirs::follow(&os, &hosting, net.notices());
        net.set_hosting(&hosting);
        net.set_clock(os.clock(), setup.epoch.cast_signed());
        if setup.kubernetes {
            net.belong_to(os.files());
        }
        if setup.kubernetes && !setup.nodes.is_plain() {
            podman::install(&os, &podman, &setup, code, &net);
        }
        let latest = None;
        Self {
            setup,
            code,
            os,
            base: None,
            net,
            hosting,
            terminals,
            sessions,
            watched,
            guests,
            containers,
            podman,
            pending_tasks,
            latest,
            inbox: Inbox::default(),
            prepared: None,
            trials: Rc::default(),
            initial_files: None,
            initial_base_files: None,
            file_pages: RefCell::default(),
        }
    }

    /// The machines of the terminals and of all nodes that have been used.
    fn machines(&self) -> impl Iterator<Item = &Os> {
        std::iter::once(&self.os).chain(self.guests.nodes().map(|(_, os)| os)).chain(&self.base)
    }

    /// Handles the tasks from the nodes' runtimes; `false` while the required code is loading.
    fn serve_runtimes(&mut self, now: u64) -> bool {
        if self.pending_tasks.is_empty() {
            return true;
        }
        let Some(loaded) = self.code.containers.get() else { return false };
        let Self { setup, code, net, os, guests, containers, podman, pending_tasks, .. } = self;
        let containers = containers.get_or_insert_with(|| {
            (loaded.runtime)(ContainerEnvironment(setup.clone(), *code, net.clone(), podman.clone()))
        });
        let machines = |name: &str| guests.os(name).unwrap_or_else(|| os.clone());
        for (node, request, command) in std::mem::take(pending_tasks) {
            containers.perform(now, node, &request, command, &machines, &os.files());
        }
        true
    }

    /// Carries out the inputs with files; `false` while the required code is loading.
    fn receive_files(&mut self) -> bool {
        self.inbox.empty(self.code.files, &self.os.files(), &self.net.downloads().unwrap_or_default())
    }

    fn with_terminal(&mut self, id: TerminalId, act: impl FnOnce(&mut ConsoleTerminal)) {
        if id.0 >= TERMINALS_MAX {
            return;
        }

        let aliases: shell::Aliases = match (self.setup.has_alias_k, self.setup.has_alias_etcdctl) {
            (true, true) => &[("k", "kubectl"), ("etcdctl", tips::ETCDCTL_ALIAS)],
            (true, false) => &[("k", "kubectl")],
            (false, true) => &[("etcdctl", tips::ETCDCTL_ALIAS)],
            (false, false) => &[],
        };
        act(self.terminals.entry(id).or_insert_with(|| match &self.base {
            Some(base) => ConsoleTerminal::open(base, id, base::login_session).set_up(aliases, self.setup.revision),
            None => {
                let variables = self.setup.variables.clone();
                ConsoleTerminal::open(&self.os, id, move || provision::session_with(&variables))
                    .set_up(aliases, self.setup.revision)
            }
        }));
    }

    /// The files for a path with a machine's name (`controlplane2:/var/lib/etcd`), and the path on that machine.
    fn on_node<'a>(&self, path: &'a str) -> (Files, &'a str) {
        let named = path.split_once(":/").map(|(name, _)| name);
        match named.and_then(|name| Some((name, self.files_of(name)?))) {
            Some((name, files)) => (files, &path[name.len() + 1..]),
            None => (self.os.files(), path),
        }
    }

    /// The files of another node, a container or a volume. One that was removed has none, and no room for any.
    fn files_of(&self, name: &str) -> Option<Files> {
        if !name.starts_with(machine_api::CONTAINER_PREFIX) {
            return self.guests.files(name);
        }
        let of_pods = self.containers.as_ref().and_then(|containers| containers.files(name));
        let found = of_pods.or_else(|| self.podman.get()?.files(name));
        Some(found.unwrap_or_else(|| Files::of(shell::Vfs::empty(0))))
    }

    /// Locks the databases in these data directories, and releases all others.
    fn lock_databases(&self, held: &[String]) {
        let before = self.hosting.data_dirs();
        for dir in before.iter().chain(held).filter(|dir| before.contains(dir) != held.contains(dir)) {
            let database = machine_api::database(dir);
            let (files, path) = self.on_node(&database);
            files.with(|vfs| if held.contains(dir) { vfs.lock(path) } else { vfs.unlock(path) });
        }
    }

    /// Changes by programs to the files that kubelets use, since the last call.
    fn changed_files(&mut self) -> Vec<MachineRequest> {
        let nodes = std::iter::once((self.hosting.node(), &self.os)).chain(self.guests.nodes());
        let watched = &mut self.watched;
        let changes = |(node, os): (&str, &Os)| watched.entry(node.to_owned()).or_default().changes(node, &os.files());
        nodes.flat_map(changes).collect()
    }

    fn open_session(&mut self, session: SessionHandle) -> SessionId {
        self.sessions.push(session);
        SessionId(self.sessions.len() as u32 - 1)
    }

    /// Returns a session, and opens it if necessary.
    fn session(&self, SessionId(number): SessionId) -> SessionHandle {
        let known = self.sessions.get(number as usize).cloned();
        known.unwrap_or_else(|| provision::login_session().into_handle())
    }
}

impl Machine for Local {
    fn run(&mut self, now: u64, polls: u32) -> Turn {
        if !self.receive_files() {
            return Turn { more: true, fetching: true, ..Turn::default() };
        }
        for os in self.machines() {
            let progress = os.run(now, polls);
            let (more, fetching) = (progress != Progress::Idle, progress == Progress::Fetching);
            if more {
                return Turn { more, fetching, next_timer: os.next_timer(), ..Turn::default() };
            }
        }
        // Programs on one machine can wake those on another.
        if polls > 0 && self.machines().nth(1).is_some() && self.machines().any(|os| os.run(now, 0) != Progress::Idle) {
            return Turn { more: true, ..Turn::default() };
        }
        let mut next_timer = self.machines().filter_map(Os::next_timer).min();
        if let Some(podman) = self.podman.get() {
            let (progress, next) = podman.run(now, polls);
            next_timer = [next_timer, next].into_iter().flatten().min();
            // A program that the caller waits for may have ended.
            if progress != Progress::Idle || polls > 0 && self.os.is_stirred() {
                return Turn { more: true, fetching: progress == Progress::Fetching, next_timer, ..Turn::default() };
            }
        }
        if !self.serve_runtimes(now) {
            return Turn { more: true, fetching: true, next_timer, ..Turn::default() };
        }
        let containers = self.containers.as_mut().map(|containers| containers.run(now, polls));
        let (progress, next) = containers.unwrap_or((Progress::Idle, None));
        let next_timer = [next_timer, next].into_iter().flatten().min();
        // A program in a container can start another one on its node.
        if progress != Progress::Idle || polls > 0 && self.machines().any(Os::is_stirred) {
            return Turn { more: true, fetching: progress == Progress::Fetching, next_timer, ..Turn::default() };
        }
        if polls == 0 {
            return Turn { next_timer, ..Turn::default() };
        }
        self.terminals.values_mut().for_each(ConsoleTerminal::list_finished);
        let sendings = self.net.take_outbox();
        // A service that starts must find the files that were written before.
        let mut requests = if self.setup.kubernetes { self.changed_files() } else { Vec::new() };
        requests.extend(self.hosting.take_requests());
        let container_events = self.containers.as_mut().map_or(Vec::new(), |containers| containers.take_events());
        let described_images = self.containers.as_mut().map_or(Vec::new(), |it| it.take_described_images());
        let podman_containers = self.podman.get().map(|podman| podman.containers());
        Turn {
            next_timer,
            sendings,
            requests,
            container_events,
            described_images,
            podman_containers,
            ..Turn::default()
        }
    }

    fn unreported_cpu(&self, container: &str, now: u64) -> u64 {
        self.containers.as_ref().map_or(0, |containers| containers.unreported_cpu(container, now))
    }

    fn deliver(&mut self, arrival: Arrival) {
        self.net.deliver(arrival);
    }

    fn connect(&mut self, mut network: Network) {
        self.lock_databases(&network.held);
        self.hosting.set_taken(std::mem::take(&mut network.taken), std::mem::take(&mut network.held));
        self.net.connect(network);
    }

    fn notify(&mut self, program: u64, event: Event) {
        self.hosting.push(program, event);
    }

    fn perform_task(&mut self, node: NodeId, task: &[u8], command: u64) {
        self.pending_tasks.push((node, task.to_vec(), command));
    }

    fn input(&mut self, input: &Input) {
        match input {
            Input::Submit { terminal, text } => {
                // What happened before the first command is the preparation of a lab, not something that the learner did.
                if self.latest.replace(*terminal).is_none() {
                    self.net.notices().clear();
                    self.prepared = Some(tips::Prepared {
                        files: self.machines().map(|os| os.files().snapshot()).collect(),
                        at: self.setup.epoch + self.os.now() / calendar::micros::SECOND,
                        last_line: self.net.notices().recorder().lines().last().map_or(0, |line| line.id),
                    });
                }
                self.net.notices().recorder().count_submission();
                let unpowered = self.unpowered_console();
                self.with_terminal(*terminal, |terminal| match &unpowered {
                    Some(node) => terminal.refuse(text, node),
                    None => terminal.submit(text),
                });
            }
            Input::Interrupt { terminal } => self.with_terminal(*terminal, ConsoleTerminal::interrupt),
            Input::EndOfInput { terminal } => self.with_terminal(*terminal, ConsoleTerminal::end_of_input),
            Input::OpenTerminal { terminal } => self.with_terminal(*terminal, |_| {}),
            Input::CloseTerminal { terminal } => {
                self.terminals.remove(terminal);
            }
            Input::Keys { terminal, keys } => self.with_terminal(*terminal, |terminal| terminal.press(keys)),
            Input::Resize { terminal, rows, columns } => {
                self.with_terminal(*terminal, |terminal| terminal.resize(*rows, *columns));
            }
            Input::Files(_) | Input::Fetched { .. } => self.inbox.add(input),
            Input::Outside(_) | Input::Disks(_) => {}
            Input::Fault { .. }
            | Input::Link { .. }
            | Input::Drop { .. }
            | Input::Delay { .. }
            | Input::Traffic { .. }
            | Input::TrafficRate { .. } => {}
        }
    }

    fn output(&mut self, limit: usize) -> Vec<ConsoleChunk> {
        let mut left = limit;
        let mut chunks: Vec<_> =
            self.terminals.values_mut().flat_map(|terminal| terminal.take_output(&mut left)).collect();
        // A script has no terminal.
        if let Some(terminal) = self.latest.or(self.terminals.is_empty().then_some(TerminalId(0))) {
            let chunk = |(command, text)| ConsoleChunk { terminal, stream: Stream::Notice, text, command };
            chunks.extend(self.net.notices().take().into_iter().map(chunk));
        }
        chunks
    }

    fn notice(&mut self, text: String) {
        self.os.notice(text);
    }

    fn set_power(&mut self, node: &str, is_on: bool) {
        self.switch_power(node, is_on);
    }

    fn prompts(&self) -> Vec<PromptView> {
        self.terminals.values().map(ConsoleTerminal::prompt).collect()
    }

    fn commands(&self) -> Vec<CommandView> {
        self.terminals.values().flat_map(ConsoleTerminal::commands).collect()
    }

    fn complete(&self, terminal: TerminalId, line: &str, cursor: u32) -> Option<(u32, Vec<Candidate>)> {
        match self.terminals.get(&terminal) {
            Some(terminal) => terminal.complete(line, cursor),
            None => Some((cursor, Vec::new())),
        }
    }

    fn typed_lines(&self, after: u64) -> Vec<TypedLine> {
        let lines = self.net.notices().recorder().lines();
        lines.iter().filter(|line| line.id > after).map(|line| self.describe(line)).collect()
    }

    fn note_effects(&mut self, command: u64, effects: Vec<Effect>) {
        let Some(line) = self.net.notices().recorder().line_of(command) else { return };
        for effect in effects {
            line.note(effect);
        }
    }

    fn effects_of(&self, line: u64) -> Option<Vec<Effect>> {
        let lines = self.net.notices().recorder().lines();
        lines.iter().find(|known| known.id == line).map(|line| tips::line_effects(line))
    }

    fn line_records(&self, known: &[LineVersion]) -> Vec<LineRecord> {
        let recorder = self.net.notices().recorder();
        let mut lines = [recorder.older_changes(), recorder.lines()].concat();
        lines.retain(|line| !known.contains(&tips::line_version(line)));
        lines.iter().filter_map(|line| Some(tips::line_record(line, self.terminal_of(line)?))).collect()
    }

    fn last_failure(&self) -> Option<FailedLine> {
        self.failed_line()
    }

    fn advise(&self, inquiry: &Inquiry) -> Advice {
        self.advice(inquiry)
    }

    fn start_trial(&mut self) -> Box<dyn Job> {
        Box::new(LocalJob(self.run_wanted_trial()))
    }

    fn words(&self, line: &str) -> Option<Vec<protocol::help::Word>> {
        let release = program::Release::new(&self.setup.version);
        let tools = |name: &str, arguments: &[String]| {
            self.code.packages.iter().find_map(|package| package.declaration(name, arguments, &release))
        };
        self.code.gloss.get()?(line, &tools, self.code.kinds)
    }

    fn read(&self, path: &str) -> Option<Vec<u8>> {
        let (files, path) = self.on_node(path);
        files.read(path).ok().map(|content| content.to_vec())
    }

    fn write(&mut self, path: &str, content: &[u8]) -> bool {
        let (files, path) = self.on_node(path);
        let is_written = files.mkdir_all(shell::path::parent(path)).and_then(|()| files.write(path, content)).is_ok();
        cmd_etcd::protect_data(&files, path);
        // The world does not have to be informed about its own changes.
        self.changed_files();
        is_written
    }

    fn append(&mut self, path: &str, content: &[u8]) {
        let (files, path) = self.on_node(path);
        // If the disk is full, the log entry is lost.
        let _ = files.mkdir_all(shell::path::parent(path)).and_then(|()| files.append(path, content));
    }

    fn store_kubelet_certificates(&mut self, node: &str, client: Option<&str>) {
        let nodes = std::iter::once((self.hosting.node(), &self.os)).chain(self.guests.nodes());
        for (_, os) in nodes.filter(|(name, _)| *name == node) {
            cmd_kubeadm::identity::store_missing(&os.files(), node, client, os.clock()());
        }
        self.changed_files();
    }

    fn remove(&mut self, path: &str) {
        // A file that does not exist does not have to be removed.
        let (files, path) = self.on_node(path);
        let _ = files.remove_all(path);
        self.changed_files();
    }

    fn paths(&self) -> Vec<String> {
        let nodes = self.guests.nodes().map(|(name, os)| (format!("{name}:"), os));
        let all = std::iter::once((String::new(), &self.os)).chain(nodes);
        let mut found = Vec::new();
        for (machine, os) in all {
            let (files, mut waiting) = (os.files(), vec![String::from("/")]);
            while let Some(folder) = waiting.pop() {
                for (name, about) in files.list(&folder).unwrap_or_default() {
                    let path = shell::path::join(&folder, &name);
                    match about.kind {
                        shell::Kind::Dir => waiting.push(path),
                        _ => found.push(format!("{machine}{path}")),
                    }
                }
            }
        }
        found
    }

    fn list(&self, folder: &str) -> Vec<FileEntry> {
        let (files, folder) = self.on_node(folder);
        files::list(&files, folder)
    }

    fn used_files(&self) -> Vec<FileOrigin> {
        self.inbox.used(&self.os.files())
    }

    fn take_file_news(&mut self) -> Vec<FileNews> {
        self.inbox.take_news(&self.net.downloads().unwrap_or_default())
    }

    fn capture_disks(&self, request: Packed<CaptureRequest>) -> Option<CaptureResponse> {
        Some((self.code.disks.get()?.capture)(self, &request))
    }

    fn restore_disks(&mut self, step: Packed<RestoreStep>) -> bool {
        self.code.disks.get().and_then(|code| (code.restore)(self, &step)).is_some()
    }

    fn log_in(&mut self) -> SessionId {
        self.open_session(provision::session_with(&self.setup.variables).into_handle())
    }

    fn copy(&mut self, session: SessionId) -> SessionId {
        let copy = self.session(session).borrow().clone().into_handle();
        self.open_session(copy)
    }

    fn exec(&mut self, script: &str, session: SessionId) -> Box<dyn Job> {
        Box::new(LocalJob(self.os.exec_script(script, &self.session(session), Reader::null())))
    }

    fn fork(&self) -> Box<dyn Machine> {
        let (net, hosting) = (self.net.fork(), self.hosting.fork());
        let os = self.os.fork_idle();
        provision::install_own_programs(&os, self.code, &net, &hosting, &self.setup);
        let guests = self.guests.fork(&net, &hosting, &os);
        let mut fork = Self::on(self.setup.clone(), self.code, os, net, hosting, guests);
        fork.trials = self.trials.clone();
        fork.watched = self.watched.clone();
        fork.pending_tasks = self.pending_tasks.clone();
        let others =
            self.guests.nodes().filter_map(|(name, os)| Some((name.into(), os.clone(), fork.guests.os(name)?)));
        let nodes: Vec<_> =
            std::iter::once((self.hosting.node().into(), self.os.clone(), fork.os.clone())).chain(others).collect();
        let environment = || ContainerEnvironment(fork.setup.clone(), fork.code, fork.net.clone(), fork.podman.clone());
        if let Some(podman) = self.podman.get() {
            let _ = fork.podman.set(podman.fork(environment(), (self.os.files(), fork.os.files())));
        }
        fork.containers = self.containers.as_ref().map(|containers| containers.fork(environment(), &nodes));
        Box::new(fork)
    }
}

struct LocalJob(JobHandle);

impl Job for LocalJob {
    fn stdout(&self) -> Vec<u8> {
        self.0.stdout()
    }

    fn stderr(&self) -> Vec<u8> {
        self.0.stderr()
    }

    fn code(&self) -> Option<i32> {
        self.0.code()
    }

    fn has_exited(&self) -> bool {
        self.0.has_exited()
    }

    fn is_busy(&self) -> bool {
        self.0.is_busy()
    }

    fn signal(&self, name: &str) {
        self.0.signal(Signal::parse(name).unwrap_or(Signal::Int));
    }
}
