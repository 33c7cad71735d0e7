//! Routes the request of a tool to the component of its node that responds. Processes and sockets belong to several
//! components, so the world lists them itself.

use crate::World;
use crate::processes::hosted;
use kube_runtime::Msg;
use kube_runtime::process::number;
use machine_api::node::{Cri, Process, Request, Response, RuntimeVerb, Service, Signal, Socket, UnitVerb};
use sim::{NodeId, Power};

/// The kubelet's command line in the kubeadm package.
pub const KUBELET_LINE: &str = "/usr/bin/kubelet --bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf \
    --kubeconfig=/etc/kubernetes/kubelet.conf --config=/var/lib/kubelet/config.yaml";

/// The ports of the programs on a node that do not depend on their flags.
const PORTS: [(&str, &[(&str, u16)]); 3] = [
    ("kubelet", &[("127.0.0.1", 10_248), ("*", 10_250)]),
    ("kube-proxy", &[("127.0.0.1", 10_249), ("*", 10_256)]),
    ("containerd", &[("127.0.0.1", 37_915)]),
];

/// The number of connections with which an API server watches etcd.
const WATCHES: usize = 4;

/// The name of a service's process on the diagram.
fn process_name(service: Service, node: &str) -> String {
    match service {
        Service::Containerd => format!("container runtime {node}"),
        Service::Kubelet => format!("kubelet {node}"),
    }
}

impl World {
    /// The response of a node's services to a tool there; `None` if no service responds.
    pub fn answer(&mut self, node: &str, request: Request) -> Option<Response> {
        match request {
            _ if !self.cluster.has_power(node) => return None,
            Request::Control(service, verb) => {
                let fault = if verb == UnitVerb::Stop { protocol::Fault::Stop } else { protocol::Fault::Restart };
                self.records.journal.control(self.now(), &process_name(service, node), fault);
                self.systemctl(&process_name(service, node), verb);
            }
            Request::Reboot => self.reboot(node),
            Request::PowerOff => self.shut_down(node),
            Request::Signal { pid, signal } => self.signal_process(node, pid, signal)?,
            Request::Processes => return Some(Response::Processes(self.processes(node))),
            Request::Sockets => return Some(Response::Sockets(self.sockets(node))),
            // containerd responds while it is running, regardless of the kubelet that manages its state.
            Request::Cri(_) if self.running(&process_name(Service::Containerd, node)).is_none() => return None,
            Request::Cri(Cri::Change(verb, name)) => self.change_runtime(node, verb, name)?,
            _ => {
                let components = ["systemd", "kubelet", "machine", "container runtime"];
                return components.iter().find_map(|name| self.cluster.answer(&format!("{name} {node}"), &request));
            }
        }
        Some(Response::Done)
    }

    /// Changes an image, a container or a sandbox; `None` if the node has no runtime.
    fn change_runtime(&mut self, node: &str, verb: RuntimeVerb, name: String) -> Option<()> {
        let kubelet = self.cluster.node(&process_name(Service::Kubelet, node))?;
        if self.cluster.is_running(kubelet) {
            self.cluster.send_to(kubelet, Msg::Runtime { verb, name });
        } else {
            for process in self.cluster.control(kubelet, verb, &name) {
                let name = self.cluster.name_of(process).to_owned();
                self.kill(&name);
            }
        }
        Some(())
    }

    /// Sends a signal to a service or the first process of a container; `None` if it does not take the signal.
    fn signal_process(&mut self, node: &str, pid: u32, signal: Signal) -> Option<()> {
        let is_target = |process: &NodeId| number(*process) == pid && self.cluster.is_running(*process);
        let component = self.cluster.conditions().map(|(process, _)| process).find(is_target);

        match (signal, component) {
            (Signal::Pause | Signal::Resume, _) => self.pause_by_signal(component?, signal == Signal::Pause),
            (Signal::Terminate, Some(process)) if self.cluster.sim.power(process) == Some(Power::Running) => {
                let name = self.cluster.name_of(process).to_owned();
                self.send_sigterm(&name);
            }
            (Signal::Terminate | Signal::Kill, _) => self.kill_process(node, pid)?,
        }
        Some(())
    }

    /// Ends a service or the first process of a container. Its supervisor starts it again.
    fn kill_process(&mut self, node: &str, pid: u32) -> Option<()> {
        let services = Service::ALL.map(|service| process_name(service, node));
        if let Some(name) = services.iter().find(|name| self.running(name).map(number) == Some(pid)) {
            self.cluster.run_until(self.now());
            self.kill(name);
            return Some(());
        }
        let tasks = self.cluster.answer(&process_name(Service::Kubelet, node), &Request::Cri(Cri::Tasks));
        let Some(Response::Tasks(tasks)) = tasks else { return None };
        let task = tasks.into_iter().find(|task| task.pid == pid)?;
        let verb = if task.is_pause() { RuntimeVerb::StopSandbox } else { RuntimeVerb::StopContainer };
        self.change_runtime(node, verb, task.id)
    }

    /// The processes of a node outside its shell.
    fn processes(&self, node: &str) -> Vec<Process> {
        let mut processes = vec![Process { pid: 1, uid: 0, command_line: "/sbin/init".into() }];
        for (service, line) in [(Service::Containerd, "/usr/bin/containerd"), (Service::Kubelet, KUBELET_LINE)] {
            // The shell lists a process that you have started there.
            let process = self.running(&process_name(service, node)).filter(|process| !self.programs.runs(*process));
            processes.extend(process.map(|process| Process {
                pid: number(process),
                uid: 0,
                command_line: line.into(),
            }));
        }
        let kubelet = process_name(Service::Kubelet, node);
        if let Some(Response::Processes(in_containers)) = self.cluster.answer(&kubelet, &Request::Processes) {
            processes.extend(in_containers);
        }
        processes
    }

    /// The id of a program's process on a node, if it runs there.
    fn pid(&self, program: &str, node: &str) -> Option<u32> {
        let name = match program {
            "etcd" => node.to_owned(),
            "containerd" => process_name(Service::Containerd, node),
            "kubelet" | "kube-proxy" => format!("{program} {node}"),
            _ => self.cluster.setup().nodes.process(program, node),
        };
        self.running(&name).map(number)
    }

    /// The sockets of a node, the listening ones first.
    pub(crate) fn sockets(&self, node: &str) -> Vec<Socket> {
        let nodes = self.cluster.setup().nodes;
        let member = self.cluster.find(node).filter(|_| !nodes.is_plain());
        let here = self.cluster.on_nodes().filter(|member| nodes.name(self.cluster.machine_of(member)) == node);
        let mut sockets: Vec<Socket> =
            here.filter(|member| self.cluster.is_running(member.node)).flat_map(hosted::sockets).collect();
        let mut add = |address: &str, port, program: &str, pid, peer: Option<u16>| {
            let peer = peer.map(|port| (address.to_owned(), port));
            sockets.push(Socket { address: address.to_owned(), port, program: program.to_owned(), pid, peer });
        };
        for program in ["kube-apiserver", "kube-controller-manager", "kube-scheduler"] {
            let process = self.cluster.node(&self.cluster.setup().nodes.process(program, node));
            if let (Some(pid), Some(listener)) =
                (self.pid(program, node), process.and_then(|process| self.cluster.listener(process)))
            {
                listener.ports.iter().for_each(|port| {
                    add(if port.address == "0.0.0.0" { "*" } else { &port.address }, port.number, program, pid, None)
                });
            }
        }
        for (program, places) in PORTS {
            if let Some(pid) = self.pid(program, node) {
                places.iter().for_each(|(address, port)| add(address, *port, program, pid, None));
            }
        }
        let more = self.cluster.answer(&process_name(Service::Kubelet, node), &Request::Sockets);
        if let (Some(pid), Some(Response::Sockets(more))) = (self.pid("kubelet", node), more) {
            more.iter().for_each(|socket| add(&socket.address, socket.port, &socket.program, pid, None));
        }
        // The control plane's connections: watches on etcd, and those of the components to their API server.
        let mut port = 32_768;
        let mut connect = |client: &str, server: &str, address: &str, at: u16| {
            if let (Some(client_pid), Some(server_pid)) = (self.pid(client, node), self.pid(server, node)) {
                port += 2;
                add(address, at, server, server_pid, Some(port));
                add(address, port, client, client_pid, Some(at));
            }
        };
        if let Some(member) = member {
            (0..WATCHES).for_each(|_| connect("kube-apiserver", "etcd", "127.0.0.1", 2_379));
            for program in ["kube-controller-manager", "kube-scheduler", "kubelet", "kube-proxy"] {
                connect(program, "kube-apiserver", &member.host, 6_443);
            }
        }
        sockets
    }
}
