//! The connection between the kubelet and its node's host: the running containers, as in the CRI, and programs that
//! clients run in them (`pkg/kubelet/server`, `getExec`; `pkg/kubelet/kuberuntime`).

use super::actor::Kubelet;

use super::environment::{PodContext, expanded};
use super::local_probes::Pending;
use super::runtime::{Notice, Sandbox};
use super::security;
use super::volumes;
use super::worker::PodWorker;
use container_api::{Channel, Command, Neighbour};
use json::{Value, json};
use kube_api::{Object, Status, Verb};
use kube_runtime::Msg;
use kube_runtime::client::{Out, kinds, milli, units};
use kube_runtime::host::{Container, Exec, HostMsg};
use sim::{NodeId, Time};
use sorted::SortedMap;
use std::sync::Arc;

/// A program that a client runs in a container through this kubelet.
#[derive(Clone, Debug)]
pub(super) struct Stream {
    client: NodeId,
    id: u64,
}

/// The tokens of a pod's service account, by audience and lifetime in seconds.
pub(super) type Tokens = SortedMap<(String, i64), String>;

/// A pending operation that needs tokens: those received, the requested one, and those to request next.
#[derive(Clone, Debug)]
pub(super) struct Waiting {
    who: Waiter,
    tokens: Tokens,
    asked: (String, i64),
    next: Vec<(String, i64)>,
}

/// An operation that needs a pod's tokens.
#[derive(Clone, Debug)]
enum Waiter {
    /// A program in this container, with its number.
    Exec { uid: String, target: String, number: u64, exec: Arc<Exec> },
    /// The start of a container, with the uid of its pod and its id.
    Start { uid: String, id: String },
}

/// The programs in containers.
#[derive(Clone, Debug, Default)]
pub(super) struct Streams {
    pub(super) last: u64,
    open: SortedMap<u64, Stream>,
    /// By the ID of the token request.
    waiting: SortedMap<u64, Waiting>,
    /// Running actions of probes.
    probes: SortedMap<u64, Probing>,
    /// Requests of probes to processes on this machine.
    pub(super) local_probes: SortedMap<u64, Pending>,
}

/// The action of a probe on the host: its container, and the output so far.
#[derive(Clone, Debug, Default)]
pub(super) struct Probing {
    pub(super) uid: String,
    pub(super) name: String,
    pub(super) which: &'static str,
    pub(super) printed: String,
}

impl Streams {
    /// The state of a new process, which has no programs.
    pub(super) fn restarted(&self) -> Self {
        Self { last: self.last, ..Self::default() }
    }
}

impl Kubelet {
    /// Sends the changes in the runtime to the host.
    pub(super) fn notify_host(&mut self, now: Time, out: &mut Out) {
        let news = std::mem::take(&mut self.runtime.news);
        let Some(host) = self.config.host else { return };
        for news in news {
            let msg = match news {
                Notice::Started { uid, id } => {
                    // A real kubelet always has the account's token. Here, it is requested only if a program could read
                    // it.
                    let runs = self.made(&uid, &id).is_some_and(|made| !made.is_idle());
                    let wanted = if runs { self.wanted_tokens(&uid, &id) } else { Vec::new() };
                    if !wanted.is_empty() {
                        let who = Waiter::Start { uid: uid.clone(), id };
                        self.ask_for_tokens(now, &uid, who, Tokens::default(), wanted, out);
                        continue;
                    }
                    match self.container_of(&uid, &id, &Tokens::default()) {
                        Some(container) => self.run_of(container),
                        None => continue,
                    }
                }
                Notice::Ends { id, at } => HostMsg::Ends { id, at },
                Notice::Stop { id, grace } => HostMsg::Stop { id, grace },
                Notice::Down { uid } => HostMsg::Down { uid },
            };
            out.send(host, Msg::from(msg));
        }
    }

    /// Creates the message about a container, and stores what the host knows about it.
    pub(super) fn run_of(&mut self, mut container: Container) -> HostMsg {
        if let Some(replica) = self.runtime.sent().find(|other| other.spec.image == container.spec.image) {
            container.spec.share(&replica.spec);
        }
        let container = Arc::new(container);
        if let Some(made) = self.runtime.by_id(&container.id) {
            made.sent = Some(Arc::clone(&container));
        }
        HostMsg::Run(container)
    }

    /// Sends the limits of a pod's running containers to the host, if they have changed.
    pub(super) fn update_limits(&mut self, uid: &str, out: &mut Out) {
        let (Some(host), Some(worker)) = (self.config.host, self.workers.get(uid)) else { return };
        let containers = self.runtime.sandboxes.get_mut(uid).into_iter().flat_map(|sandbox| &mut sandbox.containers);
        for container in containers {
            let (Some(sent), Some(spec)) = (&mut container.sent, worker.container(&container.name)) else { continue };
            let (memory, cpu) = limits(&worker.pod, spec);
            let restarts = |resource: &str| {
                let mut policies = spec["resizePolicy"].items().iter();
                policies.any(|one| one["resourceName"] == resource && one["restartPolicy"] == "RestartContainer")
            };
            if sent.spec.memory != memory && restarts("memory") || sent.spec.cpu != cpu && restarts("cpu") {
                container.is_resized = true;
            } else if (sent.spec.memory, sent.spec.cpu) != (memory, cpu) {
                let spec = &mut Arc::make_mut(sent).spec;
                (spec.memory, spec.cpu) = (memory, cpu);
                out.send(host, Msg::from(HostMsg::Limit { id: container.id.clone(), memory, cpu }));
            }
        }
    }

    fn made(&self, uid: &str, id: &str) -> Option<&super::runtime::Container> {
        self.runtime.sandbox(uid)?.containers.iter().find(|container| container.id == id)
    }

    /// The distinct tokens in the files of a container.
    fn wanted_tokens(&self, uid: &str, id: &str) -> Vec<(String, i64)> {
        let mut wanted = Vec::new();
        for (_, kind) in self.token_files(uid, id) {
            if !wanted.contains(&kind) {
                wanted.push(kind);
            }
        }
        wanted
    }

    /// The paths of a container's token files, with the audience and lifetime of each token.
    pub(super) fn token_files(&self, uid: &str, id: &str) -> Vec<(String, (String, i64))> {
        let worker = self.workers.get(uid);
        let spec = self.made(uid, id).and_then(|made| worker?.container(&made.name));
        let (Some(worker), Some(spec)) = (worker, spec) else { return Vec::new() };
        volumes::token_files(&worker.pod, spec)
    }

    /// Requests the first token. The others are requested one after another.
    fn ask_for_tokens(
        &mut self,
        now: Time,
        uid: &str,
        who: Waiter,
        tokens: Tokens,
        mut next: Vec<(String, i64)>,
        out: &mut Out,
    ) {
        let Some(worker) = self.workers.get(uid) else { return };
        let pod = &worker.pod;
        let asked = next.remove(0);
        let account = pod.text("/spec/serviceAccountName");
        let mut request = kinds::SERVICE_ACCOUNTS.request(Verb::Create, pod.namespace(), account);
        request.subresource = "token".into();
        let bound = json!({ "kind": "Pod", "apiVersion": "v1", "name": pod.name(), "uid": pod.uid() });
        let mut spec = json!({ "expirationSeconds": asked.1, "boundObjectRef": bound });
        if !asked.0.is_empty() {
            spec["audiences"] = json!([asked.0]);
        }
        request.body =
            Some(json!({ "kind": "TokenRequest", "apiVersion": "authentication.k8s.io/v1", "spec": spec }).into());
        let call = self.client.call(now, request, out);
        self.streams.waiting.insert(call, Waiting { who, tokens, asked, next });
    }

    pub(super) fn container_of(&self, uid: &str, id: &str, tokens: &Tokens) -> Option<Container> {
        let (worker, sandbox, made) = (self.workers.get(uid)?, self.runtime.sandbox(uid)?, self.made(uid, id)?);
        let pod = &worker.pod;
        let spec = worker.container(&made.name)?;
        let context = self.pod_context(worker, sandbox, tokens);
        let (on_host_network, hostname) = (context.on_host_network, context.hostname);
        let full_name = format!("{hostname}.{}", volumes::domain(pod));
        let is_full = pod.flag("/spec/setHostnameAsFQDN") && !pod.text("/spec/subdomain").is_empty();
        let env = self.environment(&context, spec);
        let expand = |words: Vec<String>| words.iter().map(|word| expanded(word, &env)).collect::<Vec<String>>();
        let (command, args) = (expand(string_list(spec, "command")), expand(string_list(spec, "args")));
        let command = Command { image: &made.image, command: &command, args: &args, env: &env };
        let usual = command.ports();
        let (memory, cpu) = limits(pod, spec);
        let mut inner = container_api::Spec {
            image: made.image.clone(),
            args: command.words(),
            is_command: !command.command.is_empty() || !container_api::find(&made.image).is_unknown(),
            rests: made.is_idle(),
            cwd: spec["workingDir"].text().to_owned(),
            hostname: if is_full { full_name } else { hostname.to_owned() },
            ip: context.ip.to_owned(),
            on_host_network,
            node: self.config.machine.clone(),
            user: security::user(pod, spec),
            termination: spec["terminationMessagePath"].as_str().unwrap_or("/dev/termination-log").to_owned(),
            fs_group: pod.number("/spec/securityContext/fsGroup").and_then(|group| u32::try_from(group).ok()),
            profiles: self.profiles(pod, spec),
            read_only: spec["securityContext"]["readOnlyRootFilesystem"] == true,
            memory,
            cpu,
            neighbours: visible_processes(pod, spec),
            mounts: volumes::mounts(&context, spec, &env),
            disk: Vec::new(),
            terminal: spec["tty"] == true,
            stdin: spec["stdin"] == true,
            started: made.started.0,
            stand_in: None,
            env: env.into(),
        };
        if super::stand_in::may_need(spec) {
            inner.stand_in = Some(self.stand_in(&context, spec, &inner).into());
        }
        let has_settings = inner.mounts.iter().any(|mount| container_api::is_settings(&made.image, &mount.path));
        let ports = match inner.rests {
            false if container_api::find(&made.image).binds() => Vec::new(),
            true if has_settings && !usual.is_empty() => container_api::nginx::ports(&inner).unwrap_or(usual),
            // The flags of the controller manager and the scheduler decide whether other machines reach them.
            _ if worker.is_static && made.process.is_some() && container_api::find(&made.image).built_in.is_some() => {
                let words: Vec<&str> = inner.args.iter().map(String::as_str).collect();
                usual
                    .into_iter()
                    .filter(|port| crate::listeners::listener(&words, &self.config.ip, *port).is_some())
                    .collect()
            }
            _ => usual,
        };
        Some(Container {
            id: id.to_owned(),
            namespace: pod.namespace().to_owned(),
            pod: pod.name().to_owned(),
            name: made.name.clone(),
            uid: uid.to_owned(),
            account: pod.text("/spec/serviceAccountName").to_owned(),
            ports,
            host_ports: if on_host_network { Vec::new() } else { host_ports(spec) },
            end: made.end().filter(|_| made.is_idle()),
            spec: inner,
        })
    }

    pub(super) fn pod_context<'a>(
        &'a self,
        worker: &'a PodWorker,
        sandbox: &'a Sandbox,
        tokens: &'a Tokens,
    ) -> PodContext<'a> {
        let (pod, on_host_network) = (&worker.pod, sandbox.ip.is_empty());
        let hostname = match (on_host_network, pod.text("/spec/hostname")) {
            (true, _) => self.config.name.as_str(),
            (false, "") => pod.name(),
            (false, name) => name,
        };
        PodContext {
            pod,
            read: &worker.read,
            env_files: worker.env_files.as_deref(),
            ip: if on_host_network { &self.config.ip } else { &sandbox.ip },
            on_host_network,
            hostname,
            node: &self.config.name,
            node_ip: &self.config.ip,
            capacity: (&self.config.cpu, &self.config.memory),
            tokens,
            settings: &self.setup.settings,
        }
    }

    /// Why a container cannot be created with the variables in its `subPathExpr`, if it cannot.
    pub(super) fn sub_path_error(&self, uid: &str, spec: &Value) -> Option<String> {
        let (worker, sandbox) = (self.workers.get(uid)?, self.runtime.sandbox(uid)?);
        let paths = spec["volumeMounts"].as_array()?.iter().filter_map(|mount| mount["subPathExpr"].as_str());
        let mut paths = paths.peekable();
        paths.peek()?;
        let tokens = Tokens::default();
        let env = self.environment(&self.pod_context(worker, sandbox, &tokens), spec);
        paths.map(|path| expanded(path, &env)).find_map(|path| match path.split('/').find(|part| *part == "..") {
            _ if path.starts_with('/') => Some(format!("error SubPath `{path}` must not be an absolute path")),
            Some(_) => Some(format!("unable to provision SubPath `{path}`: must not contain '..'")),
            None => None,
        })
    }

    /// The variables of a container, including those for Services in its pod's namespace.
    fn environment(&self, context: &PodContext, spec: &Value) -> Vec<(String, String)> {
        let pod = context.pod;
        let services = self.client.cache(&kinds::SERVICES);
        let links = pod.pointer("/spec/enableServiceLinks") != Some(&Value::Bool(false));
        let own = services.in_namespace(pod.namespace()).filter(|_| links);
        let master = services.get("default", "kubernetes").filter(|_| !links || pod.namespace() != "default");
        context.variables(spec, own.chain(master))
    }

    /// Handles a request to run a program in a container.
    pub(super) fn start_exec(&mut self, now: Time, client: NodeId, id: u64, exec: &Exec, out: &mut Out) {
        let refuse = |why: String, out: &mut Out| {
            out.send(client, Msg::from(HostMsg::Refused { id, why }));
        };
        if self.has_no_certificate() {
            return refuse("error dialing backend: remote error: tls: internal error".into(), out);
        }
        if self.runtime.down.is_some() {
            let socket = "unix /var/run/containerd/containerd.sock: connect: connection refused";
            let why = format!("transport: Error while dialing: dial {socket}");
            let why = format!("rpc error: code = Unavailable desc = connection error: desc = \"{why}\"");
            return refuse(why, out);
        }
        let is_it = |worker: &&PodWorker| worker.pod.name() == exec.pod && worker.pod.namespace() == exec.namespace;
        // A deleted pod may still exist when there is a new one with the same name.
        let Some(worker) = self.workers.values().filter(is_it).max_by_key(|worker| worker.started) else {
            return refuse("pod does not exist".into(), out);
        };
        let uid = worker.pod.uid().to_owned();
        let running = self.runtime.sandbox(&uid).and_then(|sandbox| sandbox.last(&exec.container));
        let Some(target) = running.filter(|one| one.is_running(now)).map(|one| one.id.clone()) else {
            return refuse(format!("container not found (\"{}\")", exec.container), out);
        };
        self.streams.last += 1;
        let number = self.streams.last;
        self.streams.open.insert(number, Stream { client, id });
        let exec = Arc::new(Exec { target: target.clone(), ..exec.clone() });
        let wanted = self.wanted_tokens(&uid, &target);
        if exec.port.is_some() || exec.command.is_empty() || wanted.is_empty() {
            return self.forward_exec(number, exec, out);
        }
        let who = Waiter::Exec { uid: uid.clone(), target, number, exec };
        self.ask_for_tokens(now, &uid, who, Tokens::default(), wanted, out);
    }

    /// Handles the response to a request for a token. Returns whether the call was one.
    pub(super) fn token_answered(
        &mut self,
        now: Time,
        call: u64,
        result: &Result<Object, Status>,
        out: &mut Out,
    ) -> bool {
        let Some(Waiting { who, mut tokens, asked, next }) = self.streams.waiting.remove(&call) else { return false };
        let token = result.as_ref().map_or("", |object| object.text("/status/token"));
        tokens.insert(asked, token.to_owned());
        if !next.is_empty() {
            let (Waiter::Start { uid, .. } | Waiter::Exec { uid, .. }) = &who;
            let uid = uid.clone();
            self.ask_for_tokens(now, &uid, who, tokens, next, out);
            return true;
        }
        match (who, self.config.host) {
            (Waiter::Start { uid, id }, Some(host)) => {
                let container = self.container_of(&uid, &id, &tokens);
                container.into_iter().for_each(|one| out.send(host, Msg::from(self.run_of(one))));
            }
            (Waiter::Exec { uid, target, number, exec }, host) => {
                for (path, kind) in self.token_files(&uid, &target) {
                    let text = tokens.get(&kind).filter(|token| !token.is_empty()).cloned();
                    if let (Some(host), Some(text)) = (host, text) {
                        out.send(
                            host,
                            Msg::from(HostMsg::Put { id: target.clone(), path, text: Some(text), is_token: true }),
                        );
                    }
                }
                self.forward_exec(number, exec, out);
            }
            (Waiter::Start { .. }, None) => {}
        }
        true
    }

    /// Runs the action of a probe on the host: a command in the container, or a request to a port of the pod. If the
    /// previous action of the probe is still running, it is canceled without a response.
    pub(super) fn run_probe(
        &mut self,
        probing: Probing,
        command: Vec<String>,
        port: Option<u16>,
        out: &mut Out,
    ) -> bool {
        let Some(host) = self.config.host else { return false };
        let Some(target) = self.runtime.sandbox(&probing.uid).and_then(|one| one.last(&probing.name)) else {
            return false;
        };
        let target = target.id.clone();
        if self.cancel_action(&probing.uid, &probing.name, probing.which, out).is_some() {
            return false;
        }
        self.streams.last += 1;
        let exec = Exec { container: probing.name.clone(), target, command, port, ..Exec::default() };
        self.streams.probes.insert(self.streams.last, probing);
        out.send(host, Msg::from(HostMsg::Exec { id: self.streams.last, exec: Arc::new(exec) }));
        true
    }

    /// Ends the action of a probe or hook on the host, if one is running.
    pub(super) fn cancel_action(&mut self, uid: &str, name: &str, which: &str, out: &mut Out) -> Option<Probing> {
        let is_it = |one: &Probing| one.uid == uid && one.name == name && one.which == which;
        let id = *self.streams.probes.iter().find(|(_, one)| is_it(one))?.0;
        out.send(self.config.host?, Msg::from(HostMsg::HangUp { id }));
        self.streams.probes.remove(&id)
    }

    /// Has the host respond to a client with the resource usage of the node.
    pub(super) fn forward_report(&mut self, client: NodeId, id: u64, disk: Option<(u64, u64)>, out: &mut Out) {
        let Some(host) = self.config.host else {
            return out.send(client, Msg::from(HostMsg::Exited { id, result: Ok(0) }));
        };
        self.streams.last += 1;
        self.streams.open.insert(self.streams.last, Stream { client, id });
        out.send(host, Msg::from(HostMsg::Report { id: self.streams.last, disk }));
    }

    fn forward_exec(&mut self, number: u64, exec: Arc<Exec>, out: &mut Out) {
        if let Some(Stream { client, id }) = self.streams.open.get(&number) {
            // The connection is established, regardless of the result.
            let msg = HostMsg::Output { id: *id, channel: Channel::Out, data: net::Bytes::default() };
            out.send(*client, Msg::from(msg));
        }
        if let Some(host) = self.config.host {
            out.send(host, Msg::from(HostMsg::Exec { id: number, exec }));
        }
    }

    /// Handles a message from the host, or from a client of a running program.
    pub(super) fn handle_host(&mut self, now: Time, from: NodeId, msg: &HostMsg, out: &mut Out) {
        match msg {
            HostMsg::Exec { id, exec } if exec.pod.is_empty() => self.serve(now, from, *id, exec, out),
            HostMsg::Exec { id, exec } => self.start_exec(now, from, *id, exec, out),
            HostMsg::Scrape { flow } => out.send(from, Msg::from(HostMsg::Scraped { flow: *flow })),
            HostMsg::Input { id, .. } | HostMsg::HangUp { id } => {
                let is_it = |stream: &Stream| stream.client == from && stream.id == *id;
                let Some(number) = self.streams.open.iter().find(|(_, one)| is_it(one)).map(|(number, _)| *number)
                else {
                    return;
                };
                let msg = match msg {
                    HostMsg::Input { data, .. } => HostMsg::Input { id: number, data: data.clone() },
                    _ => {
                        self.streams.open.remove(&number);
                        HostMsg::HangUp { id: number }
                    }
                };
                if let Some(host) = self.config.host {
                    out.send(host, Msg::from(msg));
                }
            }
            HostMsg::Output { id, data, .. } if self.report_arrived(*id, data, out) => {}
            HostMsg::Output { id, data, .. } if self.streams.probes.contains_key(id) => {
                if let Some(probing) = self.streams.probes.get_mut(id) {
                    probing.printed.push_str(&data.to_lossy());
                }
            }
            HostMsg::Exited { id, result } if self.streams.probes.contains_key(id) => {
                if let Some(probing) = self.streams.probes.remove(id) {
                    self.probe_finished(now, &probing, result, out);
                }
            }
            HostMsg::Output { id, channel, data } => {
                if let Some(stream) = self.streams.open.get(id) {
                    let msg = HostMsg::Output { id: stream.id, channel: *channel, data: data.clone() };
                    out.send(stream.client, Msg::from(msg));
                }
            }
            HostMsg::Exited { id, result } => {
                if let Some(stream) = self.streams.open.remove(id) {
                    let msg = HostMsg::Exited { id: stream.id, result: result.clone() };
                    out.send(stream.client, Msg::from(msg));
                }
            }
            HostMsg::CheckedPaths { uid, errors } => self.paths_checked(now, uid, errors, out),
            HostMsg::Resolved { image, found } => drop(self.runtime.resolved.insert(image.clone(), found.clone())),
            HostMsg::Stats(stats) => self.usage_measured(now, stats, out),
            HostMsg::Files { uid, contents } => self.env_files_read(now, uid, contents, out),
            HostMsg::Visit(packet) => self.visit_through_host(now, from, packet, out),
            HostMsg::Answer { answer, .. } => self.pods_fetched(now, answer, out),
            HostMsg::Printed { id, line, .. } => self.runtime.log_written(id, now, line),
            HostMsg::Ended { id, code, message, is_started, out_of_memory } => {
                let reason = match (is_started, out_of_memory) {
                    (false, _) => Some("StartError"),
                    (true, true) => Some("OOMKilled"),
                    _ => None,
                };
                self.runtime.container_exited(id, now, *code, message, reason);
            }
            _ => {}
        }
    }
}

/// The ports that a container declares.
pub(super) fn declared_ports(spec: &Value) -> Vec<u16> {
    let ports = spec["ports"].items().iter().filter(|port| port["protocol"] != "UDP");
    ports.filter_map(|port| u16::try_from(port["containerPort"].as_u64()?).ok()).collect()
}

/// The host ports of a container, with the container ports.
fn host_ports(spec: &Value) -> Vec<(u16, u16)> {
    let ports = spec["ports"].items().iter();
    let number = |port: &Value, field: &str| port[field].as_u64().and_then(|port| u16::try_from(port).ok());
    ports
        .filter_map(|port| Some((number(port, "hostPort").filter(|port| *port > 0)?, number(port, "containerPort")?)))
        .collect()
}

/// The memory limit in bytes and the CPU limit in millicores, from the container or the whole pod.
fn limits(pod: &Object, spec: &Value) -> (Option<u64>, Option<u64>) {
    let limit = |name: &str| {
        // 0 means that there is no limit.
        [spec, &pod["spec"]]
            .into_iter()
            .filter_map(|of| of["resources"]["limits"].get(name))
            .find(|limit| milli(limit) > 0)
    };
    let memory = limit("memory").map(|limit| units(limit).unsigned_abs());
    (memory, limit("cpu").map(|limit| milli(limit).unsigned_abs()))
}

/// The first processes of the other containers that a container can see.
fn visible_processes(pod: &Object, spec: &Value) -> Vec<Neighbour> {
    let first = |other: &Value| {
        let image = other["image"].text();
        let (command, args) = (string_list(other, "command"), string_list(other, "args"));
        let args = Command { image, command: &command, args: &args, env: &[] }.words();
        Neighbour { name: Some(other["name"].text().to_owned()), image: image.to_owned(), args }
    };
    let others = || pod.list("/spec/containers").iter().filter(|other| other["name"] != spec["name"]);
    if pod.flag("/spec/shareProcessNamespace") {
        let pause =
            Neighbour { name: None, image: "registry.k8s.io/pause".to_owned(), args: vec!["/pause".to_owned()] };
        return std::iter::once(pause).chain(others().map(first)).collect();
    }
    others().filter(|other| other["name"] == spec["targetContainerName"]).map(first).collect()
}

/// See [`container_api::Spec::has_process_1`].
pub(super) fn has_process_1(pod: &Object, spec: &Value) -> bool {
    visible_processes(pod, spec).is_empty() && !pod.flag("/spec/hostPID")
}

/// The words in a container's `command` or `args`.
pub(super) fn string_list(spec: &Value, field: &str) -> Vec<String> {
    let words = spec[field].items().iter();
    words.filter_map(|word| word.as_str().map(str::to_owned)).collect()
}
