//! Derives the subject of each step of a note from its commands and buttons.

use protocol::{LabSetup, Nodes, Part, Preparation, Program};

use super::script::{self, Command, file_name};
use super::{CONTAINERS, ETCD, Objects, Spotlight, Target, focus, named, objects};
use crate::block::Block;
use crate::lab::Move;
use crate::step::is_role;

const HOME: &str = "/root";
const STATIC_PODS: &str = "/etc/kubernetes/manifests";
/// The beginnings of the addresses of Services and of pods.
const SERVICE_RANGE: &str = "10.96.";
const POD_RANGE: &str = "10.244.";
/// The client ports of the members `etcd-0`, `etcd-1` and `etcd-2`.
const MEMBER_PORTS: [&str; 3] = ["2379", "22379", "32379"];
/// The programs whose last argument is a file, if it looks like one.
const FILE_TOOLS: [&str; 18] = [
    "cat", "chmod", "cp", "cut", "grep", "head", "jq", "less", "mv", "nano", "rm", "sed", "sort", "tail", "touch",
    "vi", "vim", "yq",
];

/// Gives each step its subject. `page` is that of the note.
pub(crate) fn assign(body: &mut [Block], setup: &LabSetup, page: &Spotlight) {
    let mut reader = Reader::new(setup);
    let mut previous = page.targets.clone();

    for block in body {
        let Block::Step(step) = block else { continue };
        let mut of_draw = |draw| {
            let solution = step.task.drawn(draw).solution;
            let derived: Vec<Target> = solution.iter().flat_map(|action| reader.read(action)).collect();
            let chosen =
                [focus::targets(&step.drawn_words(&step.focus, draw)), derived].into_iter().find(|it| !it.is_empty());

            // A step that only waits or looks again is about the same as the one before it.
            let spotlight = step.framing.highlighting(chosen.unwrap_or_else(|| previous.clone()));
            match step.task.values(draw) {
                Some(values) => spotlight.filled(values),
                None => spotlight,
            }
        };

        let spotlight = of_draw(0);
        step.later_spotlights = (1..step.task.draws.len()).map(of_draw).collect();
        previous = spotlight.targets.clone();
        step.spotlight = spotlight;
    }
}

/// Reads the scripts of a note in order, and remembers what later commands refer to.
struct Reader {
    has_kubernetes: bool,
    directory: String,
    /// The objects in each file that was written, by its name.
    manifests: Vec<(String, Vec<Target>)>,
    /// The etcd servers that were started by hand, by their client ports.
    servers: Vec<(String, Part)>,
    /// The targets of all commands so far.
    known: Vec<Target>,
}

impl Reader {
    fn new(setup: &LabSetup) -> Self {
        let mut reader = Self {
            has_kubernetes: setup.kubernetes.is_some(),
            directory: HOME.to_owned(),
            manifests: Vec::new(),
            servers: Vec::new(),
            known: Vec::new(),
        };
        for step in &setup.steps {
            if let Preparation::Script(script) = step {
                reader.read_script(script);
            }
        }

        // The setup has a shell of its own.
        Self { directory: HOME.to_owned(), ..reader }
    }

    fn read(&mut self, action: &Move) -> Vec<Target> {
        match action {
            Move::Commands(script) => self.read_script(script),
            Move::Press { component, .. } => match named(if is_role(component) { ETCD } else { component }) {
                member @ Part::Member(_) => parts([member, named(ETCD)]),
                part => parts([part]),
            },
        }
    }

    fn read_script(&mut self, script: &str) -> Vec<Target> {
        let mut targets = Vec::new();
        let mut piped = Vec::new();

        for command in script::commands(script) {
            let own = self.read_command(&command, Nodes::FIRST, &piped);
            piped = self.objects_read_by(&command);
            for file in &command.redirections {
                let written = if piped.is_empty() { &own } else { &piped };
                self.manifests.push((file_name(file).to_owned(), written.clone()));
            }

            let files = command.redirections.iter().flat_map(|file| self.of_file(file, Nodes::FIRST));
            let (files, components): (Vec<_>, Vec<_>) = files.partition(|target| matches!(target, Target::File(_)));
            targets.extend(components.into_iter().chain(own).chain(files));
        }

        self.known.extend(targets.iter().cloned());
        targets
    }

    /// The objects in a command's here-document, and in the files that it names.
    fn objects_read_by(&self, command: &Command) -> Vec<Target> {
        let in_files = command.words.iter().flat_map(|word| self.objects_in(word));
        objects::of_manifest(&command.document).into_iter().chain(in_files).collect()
    }

    fn objects_in(&self, path: &str) -> Vec<Target> {
        let written = self.manifests.iter().rfind(|(name, _)| name == file_name(path));
        let targets = written.into_iter().flat_map(|(_, targets)| targets);
        targets.filter(|target| matches!(target, Target::Objects(_))).cloned().collect()
    }

    /// `piped` are the objects that the command before it has read.
    fn read_command(&mut self, command: &Command, node: &str, piped: &[Target]) -> Vec<Target> {
        let operands = command.operands(&[]);
        let last = operands.last().copied().unwrap_or_default();

        match command.program() {
            "kubectl" | "k" | "why" => self.of_kubectl(command, piped),
            "etcdctl" => self.of_etcd_client(command.option(&["--endpoints"]).unwrap_or_default()),
            "etcd" => self.start_etcd(command),
            "ssh" => self.of_ssh(command),
            "curl" | "wget" | "ping" => self.of_request(command),
            "nslookup" | "dig" => parts([named("coredns")]),
            "docker" | "podman" => parts([named(CONTAINERS)]),
            "crictl" => parts([Program::Runtime.on(node)]),
            "iptables" | "iptables-save" | "nft" => {
                parts([Program::KubeProxy.on(node)]).into_iter().chain(self.latest("Service", None)).collect()
            }
            "systemctl" | "journalctl" => parts(operands.iter().filter_map(|unit| component(unit, node))),
            "cd" => {
                self.directory = self.absolute(if last.is_empty() { "~" } else { last });
                self.of_file(".", node)
            }
            "ls" | "mkdir" | "pwd" => self.of_file(if last.is_empty() { "." } else { last }, node),
            "cp" | "mv" if operands.len() == 2 && self.absolute(last) == STATIC_PODS => {
                self.of_static_pod(operands[0], node)
            }
            "cp" | "mv" => operands.iter().take(1).flat_map(|file| self.of_file(file, node)).collect(),
            tool if FILE_TOOLS.contains(&tool) && is_file(last) => self.of_file(last, node),
            _ => Vec::new(),
        }
    }

    fn of_kubectl(&self, command: &Command, piped: &[Target]) -> Vec<Target> {
        let mut targets = objects::of_kubectl(command, &self.known);
        if let Some(file) = command.option(&["-f", "--filename"]) {
            targets.extend(self.objects_read_by(command));
            targets.extend(piped.iter().filter(|_| file == "-").cloned());
        }

        // Events are about what has just happened.
        if targets.is_empty() && !command.words.iter().any(|word| word == "events") {
            return parts([Program::ApiServer.all(), Part::Learner]);
        }
        targets
    }

    fn of_ssh(&mut self, command: &Command) -> Vec<Target> {
        let mut words = command.words.iter().skip(1).skip_while(|word| word.starts_with('-'));
        let Some(node) = words.next().filter(|host| Nodes::is_name(host)) else { return Vec::new() };
        let script = words.map(String::as_str).collect::<Vec<_>>().join(" ");

        let remote = script::commands(&script).into_iter().flat_map(|command| self.read_command(&command, node, &[]));
        remote.chain(parts([Part::Node(node.clone())])).collect()
    }

    fn of_etcd_client(&self, endpoint: &str) -> Vec<Target> {
        let port = port_of(endpoint).unwrap_or(MEMBER_PORTS[0]);
        if let Some((_, server)) = self.servers.iter().rfind(|(own_port, _)| own_port == port) {
            return parts([server.clone(), Part::Learner]);
        }

        let index = MEMBER_PORTS.iter().position(|known| *known == port).filter(|_| !self.has_kubernetes);
        let member = index.map(|index| Part::Member(format!("{ETCD}-{index}")));
        parts(member.into_iter().chain([named(ETCD), Part::Learner]))
    }

    fn start_etcd(&mut self, command: &Command) -> Vec<Target> {
        let Some(port) = command.option(&["--listen-client-urls"]).and_then(port_of) else {
            return self.of_etcd_client("");
        };

        let server = Part::Member(command.option(&["--name"]).unwrap_or("default").to_owned());
        self.servers.push((port.to_owned(), server.clone()));
        parts([server, Part::Learner])
    }

    fn of_request(&self, command: &Command) -> Vec<Target> {
        let operands = command.operands(&["-c", "-d", "-H", "-m", "-o", "-O", "-T", "-X"]);
        let url = operands.first().copied().unwrap_or_default();
        let address = url.rsplit("://").next().and_then(|rest| rest.split('/').next()).unwrap_or_default();
        let host = address.split(':').next().unwrap_or_default();

        match port_of(address) {
            Some("6443") => parts([Program::ApiServer.all(), Part::Learner]),
            Some(port) if port.ends_with(MEMBER_PORTS[0]) => self.of_etcd_client(address),
            _ if host.starts_with(SERVICE_RANGE) => Vec::from_iter(self.latest("Service", None)),
            _ if host.starts_with(POD_RANGE) => parts([Part::Pods(None)]),
            _ if matches!(host, "localhost" | "127.0.0.1" | Nodes::FIRST) => parts([named(CONTAINERS)]),
            _ => Vec::from_iter(self.latest("Service", host.split('.').next())),
        }
    }

    /// The object of a kind that a command has named last, or the one with this name.
    fn latest(&self, kind: &str, name: Option<&str>) -> Option<Target> {
        let fits = |it: &Objects| it.kind == kind && it.name.as_deref().is_some_and(|own| name.unwrap_or(own) == own);
        self.known.iter().rfind(|target| matches!(target, Target::Objects(objects) if fits(objects))).cloned()
    }

    /// A file of your own, or the component that a file of the system configures.
    fn of_file(&self, path: &str, node: &str) -> Vec<Target> {
        let path = self.absolute(path);
        let is_own = node == Nodes::FIRST && path.starts_with(HOME) && !path.contains(['$', '*']);

        if path.starts_with(STATIC_PODS) {
            self.of_static_pod(&path, node)
        } else if is_own {
            vec![Target::File(path)]
        } else {
            parts(path.split('/').filter_map(|name| component(name, node)))
        }
    }

    /// The component or the pod that a manifest in the kubelet's folder starts.
    fn of_static_pod(&self, path: &str, node: &str) -> Vec<Target> {
        let name = file_name(path).split('.').next().unwrap_or_default();
        if let Some(part) = component(name, node) {
            return parts([part]);
        }

        let pod = Objects { kind: "Pod".to_owned(), namespace: None, name: Some(format!("{name}-{node}")) };
        vec![Target::Objects(pod), Target::Part(Program::Kubelet.on(node))]
    }

    fn absolute(&self, path: &str) -> String {
        let whole = match path.strip_prefix('~') {
            Some(rest) => format!("{HOME}{rest}"),
            None if path.starts_with('/') => path.to_owned(),
            None => format!("{}/{path}", self.directory),
        };
        whole.trim_end_matches("/.").trim_end_matches('/').to_owned()
    }
}

fn parts(parts: impl IntoIterator<Item = Part>) -> Vec<Target> {
    parts.into_iter().map(Target::Part).collect()
}

/// The component on a node whose executable has this name.
fn component(name: &str, node: &str) -> Option<Part> {
    if name == ETCD {
        return Some(Part::Member(node.to_owned()));
    }

    let mut programs = Program::CONTROL_PLANE.into_iter().chain(Program::ON_EVERY_NODE);
    let program = programs.find(|program| program.command() == name)?;
    // The processes of a single control plane have no node in their names.
    Some(if program.all().node() == Some(node) { program.all() } else { program.on(node) })
}

fn port_of(address: &str) -> Option<&str> {
    address.rsplit_once(':').map(|(_, port)| port).filter(|port| port.parse::<u16>().is_ok())
}

/// Whether the last argument of a tool is a path, and not a pattern for what a pipe brings.
fn is_file(word: &str) -> bool {
    let is_plain = word.chars().all(|letter| letter.is_ascii_alphanumeric() || "~/._-".contains(letter));
    let has_extension = word.rsplit_once('.').is_some_and(|(_, end)| end.starts_with(char::is_lowercase));
    is_plain && (word.starts_with(['/', '~']) || has_extension)
}
