//! Programs in containers. They run on their own machines (`crates/machine/machine/src/containers`). The node's runtime starts
//! and ends them and forwards their output, like the shims of containerd.

use super::traffic::Origin;
use super::{Host, Running};
use container_api::{Channel, Event, Packet, PacketAnswer, PacketRequest, Task};
use kube_runtime::Msg;
use kube_runtime::addresses::SHIMS;
use kube_runtime::client::Out;
use kube_runtime::host::{Container, Exec, HostMsg};
use machine_api::node::LOG_BYTES;
use net::Bytes;
use sim::{Micros, NodeId};
use std::sync::Arc;

/// The id of a container's first process.
const FIRST: u64 = 0;
/// This many lines at once are a flood.
const FLOOD_LINES: usize = 500;

/// Adds output to the unfinished line, and returns the messages for the log. Each is a line, except that a flood is one
/// message. A line without an end waits until it is longer than a log.
fn complete_lines(partial: &mut String, text: &str) -> Vec<String> {
    partial.push_str(text);
    let Some(end) = partial.rfind('\n') else {
        return (partial.len() >= LOG_BYTES).then(|| std::mem::take(partial)).into_iter().collect();
    };

    let lines = partial[..end].split('\n');
    let messages = match lines.clone().nth(FLOOD_LINES - 1) {
        Some(_) => vec![partial[..end].trim_end_matches('\r').replace("\r\n", "\n")],
        None => lines.map(|line| line.trim_end_matches('\r').to_owned()).collect(),
    };
    partial.drain(..=end);
    messages
}

/// A command that a client runs in a container, or its connection to a port.
#[derive(Clone, Debug)]
pub(super) struct Session {
    container: String,
    /// The client and the id of its request.
    client: (NodeId, u64),
    port: Option<u16>,
}

impl Host {
    /// Sends a task to a container. If the container's machine does not exist yet, this creates it first.
    pub(super) fn task(&mut self, id: &str, task: Task, out: &mut Out) {
        let Some(container) = self.containers.get_mut(id) else { return };
        if !container.is_created {
            container.is_created = true;
            let spec = self.config.with_disk(&container.spec.spec);
            send(id, Task::Create(spec), out);
        }
        send(id, task, out);
    }

    /// Checks paths on the node's disk for a pod.
    pub(super) fn check_paths(&self, uid: &str, paths: Vec<(String, String)>, out: &mut Out) {
        send(uid, Task::CheckPaths { node: self.config.name.clone(), disk: self.config.disk_files(), paths }, out);
    }

    /// Reads files in the volumes of a pod.
    pub(super) fn read_files(uid: &str, files: Vec<(String, String)>, out: &mut Out) {
        let files = files.into_iter().map(|(volume, path)| (format!("{uid}/{volume}"), path));
        send(uid, Task::Read(files.collect()), out);
    }

    /// Asks whether an image exists.
    pub(super) fn resolve_image(image: String, out: &mut Out) {
        send("", Task::Resolve(image), out);
    }

    /// Creates the machine of a container whose first process runs a program.
    pub(super) fn create_container(&mut self, id: &str, out: &mut Out) {
        let Some(container) = self.containers.get_mut(id) else { return };
        container.is_created = true;
        send(id, Task::Create(self.config.with_disk(&container.spec.spec)), out);
    }

    /// Ends all programs of a stopped container.
    pub(super) fn delete_container(&mut self, id: &str, out: &mut Out) {
        if self.containers.get(id).is_some_and(|container| container.is_created) {
            send(id, Task::Delete, out);
        }
        let of_it = |session: &Session| session.container == id;
        let over: Vec<u64> =
            self.sessions.iter().filter(|(_, session)| of_it(session)).map(|(number, _)| *number).collect();
        for number in over {
            if let Some(Session { client: (from, id), .. }) = self.sessions.remove(&number) {
                out.send(from, Msg::from(HostMsg::Exited { id, result: Ok(137) }));
            }
        }
    }

    /// Runs a command in a container, or attaches to its first process.
    pub(super) fn exec(&mut self, from: NodeId, id: u64, exec: &Exec, out: &mut Out) {
        let refuse = |why: String, out: &mut Out| {
            out.send(from, Msg::from(HostMsg::Exited { id, result: Err(why) }));
        };
        let Some(container) = self.containers.get_mut(&exec.target).filter(|container| container.is_running(self.now))
        else {
            let why = format!("container not running ({})", exec.target);
            return refuse(why, out);
        };
        if let Some(port) = exec.port {
            let (spec, request) = (Arc::clone(&container.spec), exec.command.first().map_or("", String::as_str));
            return self.forward(from, id, (&spec, port), request, out);
        }
        if exec.command.is_empty() {
            return container.attached.push((from, id));
        }
        let number = self.next_id();
        self.sessions.insert(number, Session { container: exec.target.clone(), client: (from, id), port: None });
        let args = exec.command.clone();
        let task = Task::Exec { id: number, args, terminal: exec.tty, stdin: exec.stdin };
        self.task(&exec.target, task, out);
    }

    /// Forwards standard input or its end to a command.
    pub(super) fn forward_input(&mut self, from: NodeId, id: u64, data: Option<Bytes>, out: &mut Out) {
        let session = self.sessions.iter().find(|(_, session)| session.client == (from, id));
        if let Some((_, Session { container, port: Some(port), .. })) = session {
            let Some(request) = data.and_then(|data| container_api::decode(&data)) else { return };
            return self.serve_forwarded(Origin::Tunnel { node: from, id }, (&container.clone(), *port), request, out);
        }
        let attached = || self.containers.iter().find(|(_, container)| container.attached.contains(&(from, id)));
        let found = session
            .map(|(number, session)| (*number, session.container.clone()))
            .or_else(|| attached().map(|(container, _)| (FIRST, container.clone())));
        if let Some((id, container)) = found {
            self.task(&container, Task::Input { id, data }, out);
        }
    }

    /// Kills a command whose client has disconnected. The real runtime lets it continue, but nobody would see the
    /// effect.
    pub(super) fn kill_session(&mut self, from: NodeId, id: u64, out: &mut Out) {
        self.containers.values_mut().for_each(|container| container.attached.retain(|client| *client != (from, id)));
        let found = self.sessions.iter().find(|(_, session)| session.client == (from, id)).map(|(number, _)| *number);
        if let Some((number, session)) = found.and_then(|number| Some((number, self.sessions.remove(&number)?))) {
            self.task(&session.container, Task::Kill { id: number, signal: "KILL".into() }, out);
        }
    }

    /// Sends SIGTERM to the first process, and kills it after the grace period.
    pub(super) fn stop(&mut self, id: &str, grace: Micros, out: &mut Out) {
        let now = self.now;
        let Some(container) = self.containers.get_mut(id).filter(|container| container.is_running(now)) else { return };
        container.end = Some(now + grace);
        if grace > Micros::ZERO {
            self.task(id, Task::Kill { id: FIRST, signal: "TERM".into() }, out);
        }
    }

    /// Handles an event of a program.
    pub(super) fn handle_container_event(&mut self, bytes: &[u8], out: &mut Out) {
        let Some((id, event)) = container_api::decode::<(String, Event)>(bytes) else { return };
        if let Event::Read(contents) = event {
            return self.notify_kubelet(HostMsg::Files { uid: id, contents }, out);
        }
        if let Event::Resolved(image, found) = event {
            return self.notify_kubelet(HostMsg::Resolved { image, found }, out);
        }
        if let Event::Checked(errors) = event {
            return self.notify_kubelet(HostMsg::CheckedPaths { uid: id, errors }, out);
        }
        let Some(container) = self.containers.get_mut(&id) else { return };
        match event {
            Event::Wrote { id: FIRST, channel, data } => {
                let text = if channel == Channel::Completion { String::new() } else { data.to_lossy() };
                let lines = complete_lines(&mut container.partial, &text);
                for (from, id) in container.attached.clone() {
                    out.send(from, Msg::from(HostMsg::Output { id, channel, data: data.clone() }));
                }
                for line in lines {
                    self.notify_kubelet(HostMsg::Printed { id: id.clone(), at: self.now, line }, out);
                }
            }
            Event::Wrote { id: number, channel, data } => {
                if let Some(Session { client: (from, id), .. }) = self.sessions.get(&number) {
                    out.send(*from, Msg::from(HostMsg::Output { id: *id, channel, data }));
                }
            }
            Event::Exited { id: FIRST, result, message, out_of_memory } => {
                let last = std::mem::take(&mut container.partial);
                (container.end, container.is_reported) = (Some(self.now), true);
                if out_of_memory {
                    self.kernel_log.oom_kill(self.now, &container.spec);
                }
                if !last.is_empty() {
                    self.notify_kubelet(HostMsg::Printed { id: id.clone(), at: self.now, line: last }, out);
                }
                let ended = match result {
                    Ok(code) => HostMsg::Ended { id, code, message, is_started: true, out_of_memory },
                    Err(why) => HostMsg::Ended { id, code: 128, message: why, is_started: false, out_of_memory },
                };
                self.notify_kubelet(ended, out);
            }
            Event::Exited { id: number, result, .. } => {
                let Some(Session { client: (from, id), .. }) = self.sessions.remove(&number) else { return };
                let oci = "OCI runtime exec failed: exec failed: unable to start container process";
                let failed = "error executing command in container: failed to exec in container: failed to start exec";
                let mut digits = || (0..4).map(|_| format!("{:016x}", out.random())).collect::<String>();
                let result = result.map_err(|why| format!("{failed} \"{}\": {oci}: {why}", digits()));
                out.send(from, Msg::from(HostMsg::Exited { id, result }));
            }
            Event::Sent { flow, to, port, udp, request, timeout } => {
                let source = container.spec.spec.ip.clone();
                let origin = Origin::Program { container: id, flow };
                let packet = Packet { flow: 0, source, to, port, udp, request, repeats: container.measured.repeats };
                self.send_packet(origin, Micros(timeout), packet, out);
            }
            Event::Served { flow, answer, line } => {
                let container = id.clone();
                if let Some(line) = line {
                    self.notify_kubelet(HostMsg::Printed { id, at: self.now, line }, out);
                }
                let delay = self
                    .containers
                    .get_mut(&container)
                    .map_or(Micros::ZERO, |container| container.count_response(self.now));
                self.send_answer_after(delay, flow, answer);
            }
            Event::Used { cpu, memory, disk, volumes } => {
                let measured = &mut container.measured;
                let grows = memory > measured.memory || disk > measured.disk || volumes != measured.volumes;
                (measured.cpu, measured.memory, measured.disk, measured.volumes) = (cpu, memory, disk, volumes);
                if grows {
                    self.send_stats(out);
                }
            }
            Event::Repeats(repeats) => container.measured.repeats = repeats,
            Event::Signaled { neighbour, signal } => {
                let (uid, now) = (container.spec.uid.clone(), self.now);
                let is_it = |it: &&Running| it.spec.uid == uid && it.spec.name == neighbour && it.is_running(now);
                let target = self.containers.values().find(is_it).map(|it| it.spec.id.clone());
                if let Some(target) = target {
                    self.task(&target, Task::Kill { id: FIRST, signal }, out);
                }
            }
            Event::Listens(ports) => container.listens = ports,
            Event::Binds { flow, port, is_local } => self.bind(&id, flow, (port, is_local), out),
            Event::Delayed { flow, answer, delay } => self.send_answer_after(Micros(delay), flow, answer),
            Event::Calls(peers) => container.peers = peers,
            Event::Checked(_) | Event::Read(_) | Event::Resolved(..) => {}
        }
    }

    /// Opens a port for a program, unless another process in the pod's network has it.
    fn bind(&mut self, id: &str, flow: u64, (port, is_local): (u16, bool), out: &mut Out) {
        let Some(own) = self.containers.get(id).map(|container| Arc::clone(&container.spec)) else { return };
        let has_it = |other: &Running| {
            other.spec.id != id
                && other.spec.spec.ip == own.spec.ip
                && other.is_running(self.now)
                && other.listens_on(port)
        };
        let is_taken = own.spec.rests && own.ports.contains(&port) || self.containers.values().any(has_it);
        if let Some(container) = self.containers.get_mut(id).filter(|_| !is_taken) {
            container.listens.push(port);
            container.local.retain(|known| *known != port);
            container.local.extend(is_local.then_some(port));
        }
        let answer = if is_taken { PacketAnswer::Refused } else { PacketAnswer::Connected };
        self.deliver_answer(id, flow, Some(answer), out);
    }

    /// Delivers the response to a program's packet, or a timeout.
    pub(super) fn deliver_answer(&mut self, container: &str, flow: u64, answer: Option<PacketAnswer>, out: &mut Out) {
        self.task(container, Task::Answer { flow, answer }, out);
    }

    /// Sends a forwarded request to a port of the pod. An empty one opens a connection.
    fn forward(&mut self, from: NodeId, id: u64, (spec, port): (&Container, u16), request: &str, out: &mut Out) {
        let now = self.now;
        // Port forwarding connects to the loopback address, and the kubelet's probes to the pod's address.
        let is_probe = request.contains("User-Agent: kube-probe/");
        let hears = |container: &&Running| {
            let is_open = container.listens_on(port) && !(is_probe && container.local.contains(&port));
            container.spec.uid == spec.uid && container.is_running(now) && is_open
        };
        let listener = self.containers.values().find(hears).map(|container| Arc::clone(&container.spec));
        let Some(listener) = listener else {
            let why = format!(
                "failed to execute portforward in network namespace: failed to connect to localhost:{port} inside namespace: dial tcp4 127.0.0.1:{port}: connect: connection refused"
            );
            return out.send(from, Msg::from(HostMsg::Exited { id, result: Err(why) }));
        };
        if request.is_empty() {
            let (number, data) = (self.next_id(), listener.spec.image.as_str().into());
            self.sessions
                .insert(number, Session { container: listener.id.clone(), client: (from, id), port: Some(port) });
            return out.send(from, Msg::from(HostMsg::Output { id, channel: Channel::Out, data }));
        }
        let request = PacketRequest::Http(container_api::wire::request(request).into());
        self.serve_forwarded(Origin::Forward { node: from, id }, (&listener.id, port), request, out);
    }

    fn serve_forwarded(
        &mut self,
        origin: Origin,
        (listener, port): (&str, u16),
        request: PacketRequest,
        out: &mut Out,
    ) {
        let packet =
            Packet { flow: 0, source: "127.0.0.1".into(), to: String::new(), port, udp: false, request, repeats: 0 };
        let flow = self.open_flow(origin, Micros::secs(60));
        if let Some(answer) = self.serve(listener, &Packet { flow, ..packet }, out) {
            self.handle_answer(flow, answer, out);
        }
    }
}

fn send(id: &str, task: Task, out: &mut Out) {
    out.send(SHIMS, Msg::Shim(container_api::encode(&(id, task)).into()));
}
