//! Supervised processes: the kubelet runs the components of a control plane from their manifests, and systemd keeps the
//! kubelets running. To take such a process down, its supervisor has to be stopped or told first.
//!
//! A world without Kubernetes has no supervisors, and a killed process stays down.

use crate::{World, hosted::sockets};
use kube_runtime::process::number;
use kube_runtime::{Msg, UnitVerb};
use machine_api::{Certificate, Disk, Event, MANIFESTS, MachineRequest, Unit};
use sim::NodeId;

/// The directory for manifests that are disabled.
const PARKED: &str = "/etc/kubernetes";
/// The node that is the learner's machine, and runs its services.
const HERE: &str = "controlplane";
const KUBELET: &str = "kubelet controlplane";
/// The kubelet's systemd unit, from which its process gets its command line.
const UNIT: &str = "kubelet.service";
const COMMAND_LINE: &str = "/proc/self/cmdline";
/// The certificate that an API server presents to its clients.
const SERVED: &str = "/etc/kubernetes/pki/apiserver.crt";

/// The kubelet's command line in the kubeadm package.
const KUBELET_LINE: &str = "/usr/bin/kubelet --bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf \
    --kubeconfig=/etc/kubernetes/kubelet.conf --config=/var/lib/kubelet/config.yaml";

/// The ports of the programs on a node.
const PORTS: [(&str, &[(&str, u16)]); 6] = [
    ("kube-apiserver", &[("*", 6_443)]),
    ("kube-controller-manager", &[("127.0.0.1", 10_257)]),
    ("kube-scheduler", &[("127.0.0.1", 10_259)]),
    ("kubelet", &[("127.0.0.1", 10_248), ("*", 10_250)]),
    ("kube-proxy", &[("127.0.0.1", 10_249), ("*", 10_256)]),
    ("container runtime", &[("127.0.0.1", 37_915)]),
];

/// The number of connections with which an API server watches etcd.
const WATCHES: usize = 4;

/// Files of a machine: path and content.
struct OnDisk<'a>(&'a [(String, Vec<u8>)]);

impl Disk for OnDisk<'_> {
    fn read(&self, path: &str) -> Option<String> {
        let (_, content) = self.0.iter().find(|(known, _)| known == path)?;
        Some(String::from_utf8_lossy(content).into_owned())
    }

    fn list(&self, directory: &str) -> Vec<String> {
        let name = |(path, _): &(String, Vec<u8>)| Some(path.strip_prefix(directory)?.strip_prefix('/')?.to_owned());
        self.0.iter().filter_map(name).collect()
    }
}

/// The path of a node's file on the learner's machine.
fn on_node(node: &str, path: &str) -> String {
    if node == HERE { path.to_owned() } else { format!("{node}:{path}") }
}

/// Supervises the nodes of a Kubernetes cluster. Worlds without one do not refer to this module, so the wasm module for
/// etcd alone is linked without it.
#[derive(Clone, Copy)]
pub(crate) struct Supervision {
    /// Carries out a program's request to a node.
    pub execute_order: fn(&mut World, MachineRequest),
    /// Carries out a kubelet's request to its machine.
    pub execute_request: fn(&mut World, NodeId, &Msg),
}

impl Supervision {
    pub const NODES: Self = Self { execute_order: World::execute_on_node, execute_request: World::execute_request };
}

impl World {
    fn execute_on_node(&mut self, request: MachineRequest) {
        match request {
            MachineRequest::Ask { program, node, words } => {
                let answer = self.answer(&node, &words);
                self.machine.notify(program, Event::Answer(answer));
            }
            MachineRequest::Manifests { node, files } => self.manifests_changed(&node, files),
            MachineRequest::Disk { node, files } => self.disk_changed(&node, &files),
            MachineRequest::Kubelet { node, runs } => self.control_kubelet(&node, runs),
            MachineRequest::Launch { .. } | MachineRequest::Terminate { .. } | MachineRequest::Abandon { .. } => {}
        }
    }

    /// Ends a process and prevents its restart.
    pub(crate) fn stop_process(&mut self, name: &str) {
        self.systemctl(name, UnitVerb::Stop);
        self.move_manifest(name, MANIFESTS, PARKED);
        self.kill(name);
    }

    /// Allows a stopped process to run again.
    pub(crate) fn allow_start(&mut self, name: &str) {
        if self.systemctl(name, UnitVerb::Start) {
            return;
        }
        self.move_manifest(name, PARKED, MANIFESTS);
        self.start(name);
    }

    /// Sends a command to systemd on a process's node, if the process is a service there. Returns whether it is.
    pub(crate) fn systemctl(&mut self, name: &str, verb: UnitVerb) -> bool {
        let host = ["kubelet ", "container runtime "].iter().find_map(|unit| name.strip_prefix(unit));
        let systemd = host.and_then(|host| self.cluster.node(&format!("systemd {host}")));
        let (Some(systemd), Some(process)) = (systemd, self.cluster.node(name)) else { return false };
        self.cluster.send_to(systemd, Msg::Unit { process, verb });
        true
    }

    /// The answer of a node's services to a tool there; `None` if no service answers.
    fn answer(&mut self, node: &str, words: &[String]) -> Option<String> {
        let [kubelet, containerd, systemd, machine] =
            ["kubelet", "container runtime", "systemd", "machine"].map(|process| format!("{process} {node}"));
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        if let ["systemctl", verb, unit] = words[..] {
            let name = if unit == UNIT { &kubelet } else { &containerd };
            let verb = match verb {
                "start" => UnitVerb::Start,
                "stop" => UnitVerb::Stop,
                _ => UnitVerb::Restart,
            };
            self.systemctl(name, verb);
            return Some(String::new());
        }
        if words == ["systemctl", "reboot"] {
            self.reboot(node);
            return Some(String::new());
        }
        if words == ["processes"] {
            return Some(self.processes(node));
        }
        if words == ["sockets"] {
            return Some(self.sockets(node));
        }
        // containerd answers while it is running, regardless of the kubelet that manages its state.
        let is_reached = |name: &str| self.cluster.node(name).is_some_and(|node| self.cluster.is_running(node));
        if words.first() == Some(&"cri") && !is_reached(&containerd) {
            return None;
        }
        if let ["cri", verb @ ("pull" | "stop" | "stopp" | "rm" | "rmp" | "rmi"), name] = words[..] {
            let runtime = self.cluster.node(&kubelet)?;
            if self.cluster.is_running(runtime) {
                self.cluster.send_to(runtime, Msg::Runtime { verb: verb.to_owned(), name: name.to_owned() });
            } else {
                for process in self.cluster.control(runtime, verb, name) {
                    let name = self.cluster.name_of(process).to_owned();
                    self.kill(&name);
                }
            }
            return Some(String::new());
        }
        [systemd, kubelet, machine].iter().find_map(|name| self.cluster.answer(name, &words))
    }

    /// The processes of a node outside its shell: process id and command line.
    fn processes(&self, node: &str) -> String {
        let mut lines = "1 /sbin/init\n".to_owned();
        for (name, line) in [("container runtime", "/usr/bin/containerd"), ("kubelet", KUBELET_LINE)] {
            if let Some(process) =
                self.cluster.node(&format!("{name} {node}")).filter(|process| self.cluster.is_running(*process))
            {
                lines.push_str(&format!("{} {line}\n", number(process)));
            }
        }
        lines + &self.cluster.answer(&format!("kubelet {node}"), &["processes"]).unwrap_or_default()
    }

    /// The sockets of a node, one per line: address, port, program and process id; for a connection also the address
    /// and port of the remote end.
    fn sockets(&self, node: &str) -> String {
        let nodes = self.cluster.setup().nodes;
        let member = self.cluster.find(node).filter(|member| self.cluster.is_running(member.node));
        let mut lines: Vec<String> = member.map(sockets).into_iter().collect();
        let mut listens = |process: NodeId, program: &str, places: &[(&str, u16)]| {
            if self.cluster.is_running(process) {
                let line = |(address, port): &(&str, u16)| format!("{address} {port} {program} {}\n", number(process));
                lines.extend(places.iter().map(line));
            }
        };
        for (program, places) in PORTS {
            let name = if program.starts_with("kube-") && program != "kube-proxy" {
                nodes.process(program, node)
            } else {
                format!("{program} {node}")
            };
            let is_here = node == HERE || name.ends_with(node);
            if let Some(process) = self.cluster.node(&name).filter(|_| is_here) {
                listens(process, if program == "container runtime" { "containerd" } else { program }, places);
            }
        }
        // The control plane's connections come last: watches on etcd, and the components' connections to their API
        // server.
        let runs = |name: &str| self.cluster.node(name).is_some_and(|process| self.cluster.is_running(process));
        let pid = |name: &str| self.cluster.node(name).map_or(0, number);
        let api_server = nodes.process("kube-apiserver", node);
        let mut port = 32_768;
        let mut connect = |from: (&str, &str), to: (&str, &str), address: &str, at: u16| {
            if runs(from.1) && runs(to.1) {
                port += 2;
                lines.push(format!("{address} {at} {} {} {address} {port}\n", to.0, pid(to.1)));
                lines.push(format!("{address} {port} {} {} {address} {at}\n", from.0, pid(from.1)));
            }
        };
        if self.cluster.find(node).is_some() {
            (0..WATCHES).for_each(|_| connect(("kube-apiserver", &api_server), ("etcd", node), "127.0.0.1", 2_379));
            let address = self.cluster.find(node).map_or(String::new(), |member| member.host.clone());
            for program in ["kube-controller-manager", "kube-scheduler", "kubelet", "kube-proxy"] {
                let is_static = program != "kube-proxy" && program != "kubelet";
                let name = if is_static { nodes.process(program, node) } else { format!("{program} {node}") };
                connect((program, &name), ("kube-apiserver", &api_server), &address, 6_443);
            }
        }
        lines.concat()
    }

    /// The node and file name of the manifest from which a process runs, if it has one. An etcd member has the name of
    /// its node. With several control plane nodes, the names of the other processes contain the node, too.
    fn manifest_of(&self, name: &str) -> Option<(String, String)> {
        self.cluster.node(KUBELET)?;
        if self.cluster.find(name).is_some() {
            return Some((name.to_owned(), "etcd.yaml".to_owned()));
        }
        let (program, node) = name.split_once(' ').unwrap_or((name, HERE));
        let is_program = program.starts_with("kube-") && program != "kube-proxy";
        is_program.then(|| (node.to_owned(), format!("{program}.yaml")))
    }

    /// Moves the manifest of a process, unless it was already moved.
    fn move_manifest(&mut self, name: &str, from: &str, to: &str) {
        let Some((node, file)) = self.manifest_of(name) else { return };
        let (from, to) = (on_node(&node, &format!("{from}/{file}")), on_node(&node, &format!("{to}/{file}")));
        if let Some(content) = self.machine.read(&from)
            && self.machine.write(&to, &content)
        {
            self.machine.remove(&from);
            let folder = on_node(&node, &format!("{MANIFESTS}/"));
            let paths = self.machine.paths();
            let names = paths.iter().filter_map(|path| path.strip_prefix(&folder));
            let read = |name: &str| Some((name.to_owned(), self.machine.read(&format!("{folder}{name}"))?));
            let files = names.filter_map(read).collect();
            self.manifests_changed(&node, files);
        }
    }

    /// Handles a change in a node's directory of manifests.
    pub(crate) fn manifests_changed(&mut self, node: &str, files: Vec<(String, Vec<u8>)>) {
        let Some(kubelet) = self.cluster.node(&format!("kubelet {node}")) else { return };
        // The kubelet ignores manifests whose name begins with a dot.
        let files: Vec<_> = files.into_iter().filter(|(name, _)| !name.starts_with('.')).collect();
        if let Some(component) = self.cluster.component_mut(kubelet) {
            component.on_disk(MANIFESTS, &files);
        }
        self.cluster.send_to(kubelet, Msg::Manifests);
    }

    /// Handles a change in the files that determine how a node's kubelet starts. The kubelet reads them at its next
    /// start. The API server watches its certificate at all times (`dynamiccertificates`).
    fn disk_changed(&mut self, node: &str, files: &[(String, Vec<u8>)]) {
        let served = files.iter().find(|(path, _)| path == SERVED).and_then(|(_, pem)| Certificate::read(pem));
        if let Some(certificate) = served {
            let name = self.cluster.setup().nodes.process("kube-apiserver", node);
            self.cluster.set_certificate(&name, certificate);
            self.refresh_network();
        }
        let Some(kubelet) = self.cluster.node(&format!("kubelet {node}")) else { return };
        let mut files = files.to_vec();
        if let Some(unit) = Unit::load(&OnDisk(&files), UNIT) {
            let words = unit.command.iter().flat_map(|word| [word.as_bytes(), b"\0"]).flatten().copied();
            files.push((COMMAND_LINE.to_owned(), words.collect()));
        }
        if let Some(component) = self.cluster.component_mut(kubelet) {
            component.on_disk("/", &files);
        }
    }

    /// Restarts a node's kubelet, whose configuration a program has written, or stops it with everything it runs.
    fn control_kubelet(&mut self, node: &str, runs: bool) {
        let name = format!("kubelet {node}");
        let Some(kubelet) = self.cluster.node(&name) else { return };
        self.cluster.run_until(self.now());
        match runs {
            true => self.allow_start(&name),
            false => {
                self.stop_process(&name);
                self.end_control_plane(node);
                if let Some(component) = self.cluster.component_mut(kubelet) {
                    component.wipe();
                    component.on_disk("/", &[]);
                }
            }
        }
        self.refresh_network();
    }

    /// Reboots a node's machine. After the boot, its systemd starts its services.
    fn reboot(&mut self, node: &str) {
        self.cluster.run_until(self.now());
        for service in ["systemd", "kubelet", "container runtime", "kube-proxy", "another kube-scheduler"] {
            self.kill(&format!("{service} {node}"));
        }
        self.end_control_plane(node);
        if let Some(kubelet) = self.cluster.node(&format!("kubelet {node}"))
            && let Some(component) = self.cluster.component_mut(kubelet)
        {
            component.on_disk(kube_node::kubelet::BOOT_ID, &[]);
        }
        for part in ["machine", "systemd"] {
            self.kill(&format!("{part} {node}"));
            self.start(&format!("{part} {node}"));
        }
        self.refresh_network();
    }

    /// Removes the containers of a control plane node, like `kubeadm reset`.
    fn end_control_plane(&mut self, node: &str) {
        let nodes = self.cluster.setup().nodes;
        let programs = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"];
        if self.cluster.find(node).is_some() {
            programs.iter().for_each(|program| self.kill(&nodes.process(program, node)));
            self.kill(node);
            self.cluster.close_ports(node);
        }
    }

    /// Carries out a kubelet's request to its machine: etcd's data is in the machine's file system.
    fn execute_request(&mut self, kubelet: NodeId, ordered: &Msg) {
        if let Msg::Append { path, text } = ordered {
            let name = self.cluster.name_of(kubelet);
            let node = name.split_once(' ').map_or(HERE, |(_, node)| node).to_owned();
            return self.machine.append(&on_node(&node, path), text.as_bytes());
        }
        let node = self.cluster.name_of(kubelet).strip_prefix("kubelet ").unwrap_or_default().to_owned();
        self.cluster.run_until(self.now());
        match ordered {
            Msg::Exec { invocation } => {
                // The data directory is a volume from the node.
                let on_node = |argument: &String| {
                    let path = argument.strip_prefix("--data-dir=").and_then(|path| invocation.on_node(path));
                    path.map_or_else(|| argument.clone(), |path| format!("--data-dir={path}"))
                };
                let arguments: Vec<String> = invocation.arguments.iter().map(on_node).collect();
                self.cluster.set_flags(&node, &arguments);
                if let Some(process) = self.cluster.node(&node) {
                    self.cluster.pipe(process, kubelet, &invocation.arguments);
                }
                self.start(&node);
                self.cluster.send_to(kubelet, Msg::Launched);
            }
            _ => self.kill(&node),
        }
        self.refresh_network();
    }
}
