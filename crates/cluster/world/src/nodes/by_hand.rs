//! Components that you start from a shell or a unit of your own. As with `etcd` ([`crate::processes::hosted`]), the
//! program on the machine owns a process of the simulation, which is the same one that a kubelet or the
//! package's unit would start.

use crate::World;
use crate::processes::hosted::Link;
use kube_runtime::connection::Machine;
use kube_runtime::{Invocation, flags};
use machine_api::Event;
use machine_api::by_hand::Start;
use protocol::{Fault, Nodes, Part, Program};
use sim::NodeId;

impl World {
    /// Starts a component on a node for the program with this number.
    pub(crate) fn start_by_hand(&mut self, owner: u64, node: &str, start: Start) {
        self.give_notices(ledger::of_start(&start));
        if let Err(why) = self.try_start(owner, node, start) {
            self.machine.notify(owner, Event::Printed(vec![format!("Error: {why}")]));
            self.machine.notify(owner, Event::Ended { code: 1 });
        }
    }

    fn try_start(&mut self, owner: u64, node: &str, start: Start) -> Result<(), String> {
        let (nodes, program) = (self.cluster.setup().nodes, start.program);
        let index = nodes.index(node).filter(|_| self.cluster.has_power(node)).ok_or("the machine has no power")?;
        let name = self.process_of(program, node);
        if self.cluster.node(&name).is_none() {
            self.cluster.place(kube_cluster::control_plane_on(index, self.cluster.epoch(), nodes));
            // The new processes have missed the ports that are open.
            let running = self
                .cluster
                .conditions()
                .map(|(process, _)| process)
                .filter(|process| self.cluster.is_running(*process));
            running.collect::<Vec<_>>().into_iter().for_each(|process| self.publish_ports(process));
        }
        let missing = || format!("{node} cannot run {}", program.command());
        let (process, invocation) =
            (self.cluster.node(&name).ok_or_else(missing)?, self.invocation(index, node, start));
        if self.cluster.is_running(process) {
            flags::check(program.command(), &invocation.arguments)?;
            return Err(self.conflict(program, process, &invocation));
        }
        let component = self.cluster.component_mut(process).ok_or_else(missing)?;
        component.configure(&invocation)?;
        let cursor = component.log().map_or(0, |log| log.count());
        self.programs.link(owner, process, cursor);
        self.cluster.by_hand.insert(process);
        self.start(&name);
        if self.cluster.is_running(process) {
            self.publish_ports(process);
            self.machine.notify(owner, Event::Ready);
        }
        Ok(())
    }

    /// The name of a program's process on a node.
    pub(crate) fn process_of(&self, program: Program, node: &str) -> String {
        match Program::CONTROL_PLANE.contains(&program) {
            true => self.cluster.setup().nodes.process(program.name(), node),
            false => program.on(node).to_string(),
        }
    }

    fn invocation(&self, index: u32, node: &str, Start { arguments, release, files, .. }: Start) -> Invocation {
        let mut invocation = Invocation { arguments, release, ..Invocation::default() };
        for file in files {
            // Like a volume, this lets the process see later changes.
            invocation.mounts.push((file.name.clone(), file.path));
            invocation.files.insert(file.name, file.content.into());
        }
        let socket = kube_node::kubelet::RUNTIME_SOCKET;
        match self.running(&self.process_of(Program::Runtime, node)) {
            Some(_) => invocation.files.insert(socket.into(), Default::default()),
            None => invocation.files.remove(socket),
        };
        let hosts = invocation.files.get("/etc/hosts").cloned().unwrap_or_default();
        Invocation { machine: Machine { address: Nodes::address(index), hosts }, ..invocation }
    }

    /// The error of a program whose process already runs on its machine.
    fn conflict(&mut self, program: Program, running: NodeId, invocation: &Invocation) -> String {
        let name = program.command();
        let port = invocation.flag("secure-port").map_or(flags::secure_port(name), |port| port.parse().ok());
        let taken = self.cluster.listener(running).and_then(|listener| Some(listener.ports.first()?.number));
        if let Some(port) = port.filter(|_| port == taken) {
            let at = format!("{}:{port}", invocation.given("bind-address").unwrap_or("0.0.0.0"));
            return format!(
                "failed to create listener: failed to listen on {at}: listen tcp {at}: bind: address already in use"
            );
        }
        self.machine.notice(format!("Kubarium runs one {name} on each machine, so a second one ends at once; stop the first, or use another machine."));
        format!("{name} is already running")
    }

    /// Sends the new lines of a component and its end to the program that owns it. Returns whether it still runs.
    pub(crate) fn forward_output(&mut self, owner: u64, link: &mut Link) -> bool {
        let log = self.cluster.component_mut(link.node).and_then(|component| component.log());
        if let Some(log) = log.filter(|log| log.count() > link.cursor) {
            self.machine.notify(owner, Event::Printed(log.since(link.cursor)));
            link.cursor = log.count();
        }
        let runs = self.cluster.is_running(link.node);
        if !runs {
            self.machine.notify(owner, self.cluster.exit_event(link.node));
        }
        runs
    }

    /// Lets the buttons Stop and Restart act on the unit of a process on a plain machine. Returns whether that is all
    /// that a button does.
    pub(crate) fn press_by_hand(&mut self, component: &str, fault: Fault) -> bool {
        let nodes = self.cluster.setup().nodes;
        let (node, program) = match (self.cluster.find(component), Part::from(component)) {
            _ if !nodes.is_plain() || !matches!(fault, Fault::Stop | Fault::Restart) => return false,
            (Some(member), _) => (nodes.name(self.cluster.machine_of(member)), "etcd"),
            (None, Part::Process(program, Some(node))) => (node, program.command()),
            _ => return false,
        };
        let mut units = self.programs.units().iter().filter(|(of, unit)| *of == node && unit.program == program);
        let is_word = |name: &&String| name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.@".contains(&byte));
        // Which of several units has started a process is not known.
        let Some(unit) = units.next().filter(|_| units.next().is_none()).map(|(_, unit)| &unit.name).filter(is_word)
        else {
            if fault == Fault::Restart {
                self.machine.notice(format!("Kubarium's button Restart needs a single unit for {program} on {node}; start the program in the console."));
            }
            return fault == Fault::Restart;
        };
        let verb = if fault == Fault::Stop { "stop" } else { "start" };
        self.begin(&format!("ssh {node} systemctl {verb} {unit}"));
        true
    }
}
