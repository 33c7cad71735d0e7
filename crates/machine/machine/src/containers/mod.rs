//! The containers of a cluster's nodes, in the role of containerd's shims: each container has its own files, and runs
//! programs with the same shell and tools as other machines. The rest of a node is part of the simulation.
//!
//! A container is only created when it has to run a program, or someone accesses its files. Until then, a container
//! whose first process only waits, as servers do, is just an entry in its node's table.

mod accounts;
mod chroot;
mod described;
mod etcd;
mod events;
mod files;
mod guard;
mod input;
mod neighbours;
pub(crate) mod podman;
mod scripts;
mod stand_in;
mod volumes;

use crate::Code;
use crate::podman::{Podman, SharedPodman};
use crate::ssh::{self, RemoteCall};
use container_api::{Channel, Event, Neighbour, Spec, Task, Volume};
use etcd::ContainerHost;
use images::net::PodNet;
use images::{Context, Server};
use machine_api::Setup;
use protocol::disks::{FileRecord, Owner};
use shell::{
    Child, Files, Limits, LocalBoxFuture, Os, Pool, Progress, Pty, Session, Signal, SpawnError, Stdio, Used, Vfs,
};
use sim::NodeId;
use sorted::SortedMap;
use std::rc::Rc;

/// The memory for the files of all containers and volumes, in bytes.
const FILES_MAX: u64 = 256 << 20;
const FILES_FULL: &str = "Kubarium stores at most 64 MiB in a container or a volume, and 256 MiB in all of them: further \
    writes fail with \"No space left on device\"; for a larger file of zeros, use dd with if=/dev/zero.";
/// The programs that show processes or shared memory, and the notice in a container that would see those of its node.
const LISTERS: &[&str] = &["ipcs", "lsof", "nsenter", "pgrep", "pidof", "pkill", "ps", "top"];
const OWN_PROCESSES: &str = "Kubarium does not simulate the field hostPID of PodSpec. The container sees only its own \
    processes. To see the processes of the node, log in to the node with ssh.";
/// The number of a container's first process.
const FIRST: u64 = 0;

/// Returns the machine of a node by its name.
pub type Machines<'a> = &'a dyn Fn(&str) -> Os;

/// The entry points of the container runtime, of `podman`, and of `ssh` and `scp`, which are used in the same worlds.
pub struct ContainerCode {
    /// Creates a runtime without containers.
    pub(crate) runtime: fn(ContainerEnvironment) -> Box<dyn Runtime>,
    /// Runs `ssh` and `scp`.
    pub(crate) remote: fn(RemoteCall) -> LocalBoxFuture<'static, i32>,
    /// Creates podman without images for the machine with these files.
    pub(crate) podman: fn(ContainerEnvironment, Files) -> Rc<dyn Podman>,
}

/// The code of containers.
pub static CONTAINERS: ContainerCode = ContainerCode {
    runtime: |ContainerEnvironment(setup, code, net, podman)| Box::new(Containers::new(setup, code, net, podman)),
    remote: ssh::run,
    podman: podman::make,
};

/// The environment of containers.
pub struct ContainerEnvironment(pub(crate) Setup, pub(crate) Code, pub(crate) crate::net::Net, pub(crate) SharedPodman);

/// The programs in the containers of a cluster's nodes.
pub trait Runtime {
    /// Performs a task from a node's runtime: see [`container_api::Task`]. `console` has your descriptions of images.
    fn perform(&mut self, now: u64, node: NodeId, request: &[u8], command: u64, machines: Machines, console: &Files);

    /// Runs the programs at this time. Returns the progress, and the time of the next event.
    fn run(&mut self, now: u64, polls: u32) -> (Progress, Option<u64>);

    /// The events since the last call, with their nodes.
    fn take_events(&mut self) -> Vec<(NodeId, Vec<u8>)>;

    /// The images that have been made from a description since the last call.
    fn take_described_images(&mut self) -> Vec<String>;

    /// See [`machine_api::Machine::unreported_cpu`].
    fn unreported_cpu(&self, id: &str, now: u64) -> u64;

    /// The files of a container or a volume, by its name in the paths of the world.
    fn files(&self, name: &str) -> Option<Files>;

    /// The files of the volumes that survive a power cut.
    fn capture_volumes(&self) -> Vec<(Owner, Vec<FileRecord>)>;

    /// Creates a volume with these files.
    fn restore_volume(&mut self, name: &str, files: Vec<FileRecord>);

    /// Copies the containers with their files. First processes continue in the copy, but programs started by `kubectl
    /// exec` do not. `nodes` contains the names of the nodes, and their original machines, each with its copy.
    fn fork(&self, environment: ContainerEnvironment, nodes: &[(String, Os, Os)]) -> Box<dyn Runtime>;
}

/// All containers in which a program was started.
struct Containers {
    setup: Setup,
    code: Code,
    net: crate::net::Net,
    /// Provides the images that were pushed to public registries.
    podman: SharedPodman,
    all: SortedMap<(NodeId, String), Container>,
    /// A machine for each image, which is copied for new containers.
    images: SortedMap<String, Os>,
    volumes: SortedMap<String, Files>,
    pool: Pool,
    events: Vec<(NodeId, Vec<u8>)>,
    described_images: Vec<String>,
}

struct Container {
    spec: Spec,
    os: Os,
    net: PodNet,
    host: ContainerHost,
    programs: SortedMap<u64, Running>,
    mirrors: neighbours::Mirrors,
    /// The programs that only its image contains.
    tools: Vec<&'static str>,
    server: Box<dyn Server>,
    /// The volumes that the kubelet can update, by mount path.
    volumes: Vec<(String, Files)>,
    /// The volumes with the lifetime of the pod, and the disk space used by the image.
    own: Vec<(String, Files)>,
    base: u64,
    /// The usage that was last reported to the node.
    reported: (Used, Written),
    repeats: u64,
}

/// The bytes on a container's own disk, and in its pod's volumes.
type Written = (u64, Vec<(String, u64)>);

/// A running program.
struct Running {
    pty: Pty,
    child: Child,
}

fn streams(terminal: bool, stdin: bool) -> (Pty, Stdio) {
    if terminal { Pty::terminal() } else { Pty::streams(stdin) }
}

impl Containers {
    fn new(setup: Setup, code: Code, net: crate::net::Net, podman: SharedPodman) -> Self {
        let (all, images, volumes) = (SortedMap::new(), SortedMap::new(), SortedMap::new());
        let (events, described_images) = (Vec::new(), Vec::new());
        Self { setup, code, net, podman, all, images, volumes, pool: Pool::new(FILES_MAX), events, described_images }
    }

    fn create(&mut self, key: (NodeId, String), mut spec: Spec, machines: Machines, console: &Files) {
        if self.all.contains_key(&key) {
            return;
        }
        let (os, is_published) = self.machine_of(&spec.image.clone(), &mut spec, console);
        let number = key.1.get(..15).and_then(|digits| u64::from_str_radix(digits, 16).ok()).unwrap_or_default();
        os.reseed(self.setup.seed ^ number);
        let mut volumes = Vec::new();
        for mount in &spec.mounts {
            volumes.push(match &mount.volume {
                Volume::Files(all) => volumes::of_files(all, spec.fs_group),
                Volume::Named(name) => volumes::named(&mut self.volumes, name, None, spec.fs_group, &self.pool),
                Volume::Memory(name, size) => volumes::named(&mut self.volumes, name, *size, spec.fs_group, &self.pool),
                Volume::Host(_) => volumes::of_node(machines(&spec.node).files(), &spec.disk),
                Volume::Local(path) => volumes::local(machines(&spec.node).files(), path, &spec),
                Volume::Image(image) => self.machine_of(image, &mut spec.clone(), console).0.files(),
            });
        }
        let neighbours: Vec<Files> = spec.neighbours.iter().map(|neighbour| self.files_of(&spec, neighbour)).collect();
        let environment = (&self.setup, self.code, &self.net);
        let mut container = Container::new(os, spec, volumes, &neighbours, environment);
        container.os.files().with(crate::system::put_on_node_disk);
        container.join(&self.pool);
        chroot::install(&container.os, &container.spec, |name| Some(machines(name)));
        volumes::follow_node(&container.os, &container.spec, |name| Some(machines(name)));
        let mut events = container.start_first();
        events.extend(container.described_calls());
        if is_published && container.spec.rests {
            // The node does not know the ports of a pushed image.
            let Spec { image, args, env, .. } = &container.spec;
            events.push(Event::Listens(container_api::Command { image, command: args, args: &[], env }.ports()));
        }
        let (node, id) = &key;
        self.events.extend(events.into_iter().map(|event| (*node, container_api::encode(&(id, event)))));
        self.all.insert(key, container);
    }

    /// A machine with the files of an image, and whether the image is described or in a public registry. Such an
    /// image also completes the specification of its container.
    fn machine_of(&mut self, image: &str, spec: &mut Spec, console: &Files) -> (Os, bool) {
        let published = self.podman.get().and_then(|podman| podman.published(image)).or_else(|| {
            let notices = self.net.notices();
            let description = described::find(image, console, &notices)?.ok()?;
            self.described_images.push(image.to_owned());
            Some(described::build(description, image, &notices, |base| self.copy_of_image(base)))
        });
        match published {
            Some(published) => (published.unpack(spec), true),
            None => (self.copy_of_image(image), false),
        }
    }

    /// The files of another container in the same pod, or those of its image if it has not run a program yet.
    fn files_of(&mut self, spec: &Spec, other: &Neighbour) -> Files {
        let is_it = |container: &&Container| {
            let (place, own) = ((&spec.node, &spec.ip, &spec.hostname), &container.spec);
            place == (&own.node, &own.ip, &own.hostname) && (&own.image, &own.args) == (&other.image, &other.args)
        };
        let known = self.all.values().find(is_it).map(|container| container.os.files());
        known.unwrap_or_else(|| self.copy_of_image(&other.image).files())
    }

    fn copy_of_image(&mut self, image: &str) -> Os {
        let make = || files::of_image(image, &self.setup, self.code);
        self.images.entry(image.to_owned()).or_insert_with(make).fork_idle()
    }
}

impl Runtime for Containers {
    fn perform(&mut self, now: u64, node: NodeId, request: &[u8], command: u64, machines: Machines, console: &Files) {
        let Some((id, task)) = container_api::decode::<(String, Task)>(request) else { return };
        let key = (node, id);
        match task {
            Task::Create(spec) => self.create(key, *spec, machines, console),
            Task::Resolve(image) => {
                let is_pushed = self.podman.get().is_some_and(|podman| podman.published(&image).is_some());
                let found = described::find(&image, console, &self.net.notices()).filter(|_| !is_pushed);
                let found = found.map_or_else(|| container_api::look_up(&image), |found| found.map(drop));
                self.events.push((node, container_api::encode(&(key.1, Event::Resolved(image, found)))));
            }
            Task::Delete => {
                self.all.remove(&key);
            }
            Task::Forget { volumes } => {
                let prefix = format!("{volumes}/");
                let gone: Vec<String> = self.volumes.keys().filter(|name| name.starts_with(&prefix)).cloned().collect();
                gone.iter().for_each(|name| drop(self.volumes.remove(name)));
            }
            Task::CheckPaths { node: name, disk, paths } => {
                let errors = volumes::check_types(&volumes::of_node(machines(&name).files(), &disk), paths);
                self.events.push((node, container_api::encode(&(key.1, Event::Checked(errors)))));
            }
            Task::Read(files) => {
                let read = |(volume, path): &(String, String)| {
                    let content = self.volumes.get(volume)?.read(&shell::path::resolve("/", path)).ok()?;
                    Some(String::from_utf8_lossy(&content).into_owned())
                };
                let event = Event::Read(files.iter().map(read).collect());
                self.events.push((node, container_api::encode(&(key.1, event))));
            }
            task => {
                let Some(container) = self.all.get_mut(&key) else { return };
                // Updates the clock, which may be outdated in an idle container.
                container.os.run(now, 0);
                let executed = if let Task::Exec { id, .. } = &task { Some(*id) } else { None };
                let recorder = self.net.notices().recorder();
                if let Task::Input { id, data: Some(data) } = &task {
                    container.connect(*id, &recorder, command, data.len());
                }
                let events = container.perform(task);
                if command != 0
                    && let Some(running) = executed.and_then(|id| container.programs.get(&id))
                {
                    running.child.work_for(&recorder, command);
                    running.pty.connect(&recorder, command, 0);
                }
                self.events.extend(events.into_iter().map(|event| (node, container_api::encode(&(&key.1, event)))));
            }
        }
    }

    fn run(&mut self, now: u64, polls: u32) -> (Progress, Option<u64>) {
        let mut next = None;
        for ((node, id), container) in &mut self.all {
            let due = container.os.next_timer().is_some_and(|timer| timer <= now);
            if due || container.os.is_stirred() {
                let progress = container.os.run(now, polls);
                if progress != Progress::Idle {
                    return (progress, None);
                }
                let events = container.take_events();
                if events.iter().any(|event| matches!(event, Event::Sent { .. })) {
                    container.programs.values().for_each(|running| running.pty.note_request(id));
                }
                self.events.extend(events.into_iter().map(|event| (*node, container_api::encode(&(&*id, event)))));
            }
            next = [next, container.os.next_timer()].into_iter().flatten().min();
        }
        if self.pool.take_refusal() {
            self.net.notices().give(0, FILES_FULL.to_owned());
        }
        (Progress::Idle, next)
    }

    fn take_events(&mut self) -> Vec<(NodeId, Vec<u8>)> {
        std::mem::take(&mut self.events)
    }

    fn take_described_images(&mut self) -> Vec<String> {
        std::mem::take(&mut self.described_images)
    }

    fn unreported_cpu(&self, id: &str, now: u64) -> u64 {
        let Some((_, container)) = self.all.iter().find(|(key, _)| key.1 == id) else { return 0 };
        container.os.cpu_time_at(now).saturating_sub(container.reported.0.cpu)
    }

    fn files(&self, name: &str) -> Option<Files> {
        match etcd::volume_name(name) {
            Some(volume) => self.volumes.get(volume).cloned(),
            None => self.all.values().find_map(|container| container.files_if_named(name)),
        }
    }

    fn capture_volumes(&self) -> Vec<(Owner, Vec<FileRecord>)> {
        let durable = self.volumes.iter().filter(|(_, files)| crate::system::is_on_node_disk(files));
        durable.map(|(name, files)| (Owner::Volume(name.clone()), crate::records::capture(files, None))).collect()
    }

    fn restore_volume(&mut self, name: &str, files: Vec<FileRecord>) {
        crate::records::restore(&volumes::named(&mut self.volumes, name, None, None, &self.pool), None, files);
    }

    fn fork(
        &self,
        ContainerEnvironment(setup, code, net, podman): ContainerEnvironment,
        nodes: &[(String, Os, Os)],
    ) -> Box<dyn Runtime> {
        let mut fork = Self::new(setup, code, net, podman);
        let mut copies = nodes.iter().map(|(_, original, copy)| (original.files(), copy.files())).collect();
        let machine = |name: &str| nodes.iter().find(|(known, ..)| known == name).map(|(.., copy)| copy.clone());
        for (key, container) in &self.all {
            let copy = container.copy(&mut copies, &fork.setup, code, &fork.net);
            copy.join(&fork.pool);
            chroot::install(&copy.os, &copy.spec, machine);
            volumes::follow_node(&copy.os, &copy.spec, machine);
            fork.all.insert(key.clone(), copy);
        }
        // Volumes that are not mounted now can be mounted again later.
        let copy = |files: &Files| files.copy_among(&copies).unwrap_or_else(|| Files::of(files.snapshot()));
        fork.volumes = self.volumes.iter().map(|(name, files)| (name.clone(), copy(files))).collect();
        fork.volumes.values().for_each(|files| files.with(|files| files.join(&fork.pool)));
        Box::new(fork)
    }
}

impl Container {
    /// Creates a container on a machine with the files of its image. `volumes` belong to its mounts, and `neighbours`
    /// are the files of the other containers that it can see.
    fn new(
        os: Os,
        mut spec: Spec,
        volumes: Vec<Files>,
        neighbours: &[Files],
        (setup, code, net): (&Setup, Code, &crate::net::Net),
    ) -> Self {
        os.set_notices(net.notices());
        let files = os.files();
        files::provision(&files, &spec);
        let (mut filled, mut own) = (Vec::new(), Vec::new());
        for (mount, volume) in spec.mounts.iter().zip(volumes) {
            let inside = shell::path::resolve(mount.volume.on_node().unwrap_or("/"), &mount.sub_path);
            // The path on the node or in the volume is created if it does not exist.
            volumes::make_directory(&volume, &inside);
            let _ = files.mount(&mount.path, &volume, &inside, mount.read_only);
            match &mount.volume {
                Volume::Files(..) => filled.push((mount.path.clone(), volume)),
                Volume::Named(name) | Volume::Memory(name, _) if !name.starts_with("persistent/") => {
                    own.push((name.clone(), volume))
                }
                _ => {}
            }
        }
        if spec.profiles.has_host_processes {
            os.set_caveat(LISTERS, OWN_PROCESSES);
        }
        os.set_user(guard::user(&spec));
        os.set_limits(Limits { cpu: spec.cpu, memory: spec.memory });
        files::control_group(&os, &spec.image);
        let node_net = net.of_node(setup.nodes, &spec.node);
        let net = PodNet::new(&spec, &files, &node_net, setup.revision);
        let host = ContainerHost::new(&spec, setup.nodes, &net, &node_net, None);
        let tools = files::install(&os, &spec, (&net, &host), setup, code);
        files::hide_server(&files, &mut spec);
        if spec.read_only {
            files.with(Vfs::set_read_only);
        }
        let mirrors = neighbours::Mirrors::start(&os, &spec.neighbours);
        mirrors.mount_roots(&files, neighbours);
        // The runtime itself also writes a little.
        let (base, reported) = (files.with(|files| files.used()) + 200, Default::default());
        let (programs, mut server) = (SortedMap::new(), (images::behaviour(&spec.image).server)());
        if spec.rests {
            server.begin(&spec, &files, &net);
        }
        Self { spec, os, net, host, programs, mirrors, tools, server, volumes: filled, own, base, reported, repeats: 0 }
    }

    /// Its machine as that of a new image. The programs of its own image are connected to its network, so they are left
    /// out, and each container of the new image installs them again.
    fn as_image(&self) -> Os {
        let os = self.os.fork_idle();
        for name in &self.tools {
            // The container may have removed it already.
            let _ = os.files().remove_file(&format!("/usr/bin/{name}"));
        }
        os
    }

    /// Its files, if the world knows it by this name.
    fn files_if_named(&self, name: &str) -> Option<Files> {
        (self.host.name() == name).then(|| self.os.files())
    }

    /// Counts its own files in a pool.
    fn join(&self, pool: &Pool) {
        self.os.files().with(|files| files.join(pool));
    }

    /// A copy of the container for a fork, in which its first process continues.
    fn copy(&self, copies: &mut Vec<(Files, Files)>, setup: &Setup, code: Code, net: &crate::net::Net) -> Self {
        let os = self.os.fork_idle();
        os.files().remount(copies);
        let node_net = net.of_node(setup.nodes, &self.spec.node);
        let net = self.net.copy(&self.spec, &os.files(), &node_net);
        let host = ContainerHost::new(&self.spec, setup.nodes, &net, &node_net, Some(&self.host));
        files::install(&os, &self.spec, (&net, &host), setup, code);
        images::behaviour(&self.spec.image).connect(&self.tools, &os, &net);
        let files = |(path, files): &(String, Files)| Some((path.clone(), files.copy_among(copies)?));
        let [volumes, own] = [&self.volumes, &self.own].map(|all| all.iter().filter_map(files).collect());
        let (spec, server) = (self.spec.clone(), self.server.fork(&net));
        let (programs, base, reported) = (SortedMap::new(), self.base, self.reported.clone());
        let tools = self.tools.clone();
        let repeats = self.repeats;
        let mirrors = neighbours::Mirrors::default();
        let mut copy =
            Self { spec, os, net, host, programs, mirrors, tools, server, volumes, own, base, reported, repeats };
        copy.resume(self);
        copy
    }

    /// Starts the first process.
    fn start_first(&mut self) -> Vec<Event> {
        self.choose_program();
        let args = self.spec.args.clone();
        if self.spec.rests {
            let (is_server, is_init) = (container_api::handles_signals(&args), self.spec.has_process_1());
            let (pty, _) = Pty::streams(false);
            let mut titles = (images::behaviour(&self.spec.image).titles)(&args).into_iter();
            if let Ok(child) = self.os.start_resting(titles.next().unwrap_or(args), is_server, is_init) {
                self.programs.insert(FIRST, Running { pty, child });
            }
            titles.for_each(|worker| drop(self.os.start_resting(worker, is_server, false)));
            return Vec::new();
        }
        self.start(FIRST, args, self.spec.terminal, self.spec.stdin)
    }

    /// Continues the first process in a copy.
    fn resume(&mut self, original: &Self) {
        let Some(Running { child, .. }) = original.programs.get(&FIRST) else { return };
        if self.spec.rests {
            self.mirrors = neighbours::Mirrors::start(&self.os, &self.spec.neighbours);
            self.start_first();
            return;
        }
        let (pty, stdio) = streams(self.spec.terminal, self.spec.stdin);
        if let Ok(child) = self.os.go_on((&original.os, child), self.spec.args.clone(), &self.session(), stdio) {
            self.programs.insert(FIRST, Running { pty, child });
        }
    }

    fn session(&self) -> Session {
        let cwd = if self.spec.cwd.is_empty() { images::behaviour(&self.spec.image).directory } else { &self.spec.cwd };
        let mut session = Session::of_program(cwd);
        let home = ("HOME".to_owned(), files::home(&self.os.files(), self.spec.user.uid));
        let host = ("HOSTNAME".to_owned(), self.spec.hostname.clone());
        let path = ("PATH".to_owned(), files::PATH.to_owned());
        for (name, value) in [path, host, home].iter().chain(self.spec.env.iter()) {
            session.set_env(name, value);
        }
        session
    }

    fn start(&mut self, id: u64, args: Vec<String>, terminal: bool, stdin: bool) -> Vec<Event> {
        let (pty, stdio) = streams(terminal, stdin);
        let program = args.first().cloned().unwrap_or_default();
        let session = self.session();
        files::control_group(&self.os, &self.spec.image);
        let started = match id {
            FIRST if self.spec.has_process_1() => self.os.start_init(args, &session, stdio),
            _ => self.os.start(args, &session, stdio, 0),
        };
        match started {
            Ok(child) => {
                self.programs.insert(id, Running { pty, child });
                Vec::new()
            }
            // The runtime has already started the container when the kernel refuses the file.
            Err(error @ (SpawnError::NoInterpreter | SpawnError::ExecFormat | SpawnError::TooLong)) => {
                let why = match error {
                    SpawnError::ExecFormat => "exec format error",
                    SpawnError::TooLong => "argument list too long",
                    _ => "no such file or directory",
                };
                let wrote = Event::Wrote { id, channel: Channel::Err, data: format!("exec {program}: {why}\n").into() };
                vec![wrote, Event::Exited { id, result: Ok(255), message: String::new(), out_of_memory: false }]
            }
            Err(error) => {
                let why = match error {
                    SpawnError::Denied => "permission denied".to_owned(),
                    SpawnError::NotFound => "executable file not found in $PATH".to_owned(),
                    error if program.contains('/') => format!("stat {program}: {}", error.to_string().to_lowercase()),
                    error => error.to_string().to_lowercase(),
                };
                let result = Err(format!("exec: \"{program}\": {why}"));
                vec![Event::Exited { id, result, message: String::new(), out_of_memory: false }]
            }
        }
    }

    fn perform(&mut self, task: Task) -> Vec<Event> {
        match task {
            Task::Exec { id, args, terminal, stdin } => return self.start(id, args, terminal, stdin),
            Task::Input { id, data } => {
                return self.programs.get_mut(&id).and_then(|running| running.receive(id, data)).into_iter().collect();
            }
            Task::Kill { id, signal } => {
                if let Some(running) = self.programs.get(&id) {
                    running.child.kill(Signal::parse(&signal).unwrap_or(Signal::Term));
                }
                return self.take_events();
            }
            Task::Serve { flow, source, port, request } => {
                let context = Context { spec: &self.spec, os: &self.os, net: &self.net, flow, from: &source, port };
                let served = images::serve(&mut *self.server, &context, request);
                // The server may have opened ports.
                return self.net.take_sent().into_iter().chain(served).collect();
            }
            Task::Answer { flow, answer } => {
                self.net.deliver_answer(flow, answer);
                // A proxy passes the response on.
                return self.net.take_sent();
            }
            Task::Put { path, content } => {
                // This is allowed even if the container's mount is read-only.
                let inside = |(at, files): &(String, Files)| {
                    let path = path.strip_prefix(at).filter(|path| path.starts_with('/'))?;
                    Some((files.clone(), path.to_owned()))
                };
                let (files, path) =
                    self.volumes.iter().find_map(inside).unwrap_or_else(|| (self.os.files(), path.clone()));
                let _ = match content {
                    Some(text) => files.mkdir_all(shell::path::parent(&path)).and_then(|()| files.write(&path, text)),
                    None => files.remove_file(&path),
                };
            }
            Task::Limit { memory, cpu } => self.os.set_limits(Limits { cpu, memory }),
            Task::Rewire(wiring) => {
                self.net.rewire(wiring);
                return self.net.take_sent();
            }
            Task::Measure => return vec![self.measure()],
            Task::Create(_)
            | Task::Delete
            | Task::Forget { .. }
            | Task::CheckPaths { .. }
            | Task::Read(_)
            | Task::Resolve(_) => {}
        }
        Vec::new()
    }
}
