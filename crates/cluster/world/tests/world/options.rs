//! Every tool rejects or reports an option that it does not know. The tools come from the registries.

use crate::budget::{cluster, install_all_tools, run};
use world::World;

/// The tools that need not name an unknown option, and why.
const EXEMPT: [(&str, &str); 5] = [
    ("[ echo expr false let test true /usr/bin/printf", "the real one takes any word as an operand"),
    ("break continue exit kill logout return shift", "the real one takes the word for a number or a signal"),
    ("redis-server valkey-server", "the real one takes the word for a setting or a file, and fails for that"),
    ("service", "the real one only prints its usage"),
    (
        "containerd containerd-shim-runc-v2 cri-dockerd node postgres python python3 runc",
        "one notice says that it ignores all arguments, or does not run",
    ),
];

/// The tools whose real options end at the first operand.
const OPTIONS_FIRST: &str = "ash awk basename bash chroot env gawk mawk nice nohup nsenter printenv scp seq sh sudo timeout tr \
    watch xargs";

/// Valid words for the tools that do not take a file as their first operand.
const OPERANDS: [(&str, &str); 19] = [
    ("apt apt-get", "update, install jq"),
    ("cfssl kind minikube", "version"),
    ("crictl", "ps, version"),
    ("ctr", "images ls, version"),
    ("docker podman", "ps, version, tag a b, logout, image ls"),
    ("etcd", "gateway start, grpc-proxy start"),
    ("etcdctl", "get a, member list"),
    ("etcdutl", "snapshot status file"),
    ("getent", "passwd root"),
    ("helm", "list, repo list"),
    ("ip", "address, link set lo up, route show, netns list"),
    ("kube-apiserver kube-controller-manager kube-proxy kube-scheduler kubelet", "-v 2"),
    ("kubeadm", "version, token list"),
    ("kubectl", "get pods, config view"),
    ("kustomize", "build, version, edit set namespace a"),
    ("openssl", "version, rand -hex 2"),
    ("sleep", "0"),
    ("systemctl", "status kubelet"),
    ("tar", "tf file"),
];

fn is_in(list: &str, tool: &str) -> bool {
    list.split(' ').any(|known| known == tool || known == container_api::base_name(tool))
}

/// Tries unknown options, and collects the answers that do not name them.
struct Survey {
    world: World,
    tried: u32,
    silent: Vec<String>,
}

impl Survey {
    fn new() -> Self {
        Self { world: cluster(), tried: 0, silent: Vec::new() }
    }

    /// Runs a script with a long and with a short option in place of `OPTION`.
    fn ask(&mut self, tool: &str, script: &str) {
        if EXEMPT.iter().any(|(tools, _)| is_in(tools, tool)) {
            return;
        }
        for start in ["--bogus", "-"] {
            // No tool has a Chinese letter. Each attempt needs its own, because a notice is given only once.
            let letter = char::from_u32(0x4e00 + self.tried).expect("a letter");
            self.tried += 1;
            let script = script.replace("OPTION", &format!("{start}{letter}"));
            let outcome = run(&mut self.world, &script);
            // A parser without long options complains about the second dash.
            let names_it = |line: &str| {
                line.contains(letter) || ["--: ", "option --", "\"-\""].iter().any(|dash| line.contains(dash))
            };
            let complains = |line: &str| ["option", "flag", "invalid number"].iter().any(|word| line.contains(word));
            let is_rejected = outcome.text.lines().any(|line| names_it(line) && complains(line));
            if !is_rejected && !outcome.notices.contains(letter) {
                self.silent.push(format!("{script}: {:.200} {}", outcome.text, outcome.notices));
            }
        }
    }

    /// Tries a tool with the option alone, or after its operands. `place` is the command that runs it.
    fn tool(&mut self, place: &str, tool: &str, after_operands: bool) {
        let operands = OPERANDS.iter().find(|(tools, _)| is_in(tools, tool)).map_or("file", |(_, operands)| operands);
        for operands in if after_operands { operands } else { "" }.split(", ") {
            let words =
                if is_in(OPTIONS_FIRST, tool) { format!("OPTION {operands}") } else { format!("{operands} OPTION") };
            self.ask(tool, &format!("{place} timeout 1 {tool} {words} < /dev/null"));
        }
    }

    #[track_caller]
    fn conclude(self, least: u32) {
        assert!(self.silent.is_empty(), "{} of {}:\n{}", self.silent.len(), self.tried, self.silent.join("\n"));
        assert!(self.tried >= least, "only {} attempts", self.tried);
    }
}

#[test]
fn tools_of_a_node() {
    for after_operands in [false, true] {
        let mut survey = Survey::new();
        for tool in install_all_tools(&mut survey.world) {
            survey.tool("echo 1 > file;", &tool, after_operands);
        }
        survey.conclude(300);
    }
}

#[test]
fn builtins() {
    let mut survey = Survey::new();
    for builtin in run(&mut survey.world, "compgen -b").text.lines() {
        survey.ask(builtin, &format!("({builtin} OPTION word)"));
    }
    survey.conclude(80);
}

#[test]
fn tools_of_containers() {
    for image in ["alpine", "busybox:1.28", "debian", "nicolaka/netshoot"] {
        let mut survey = Survey::new();
        let start = format!("kubectl run box --image={image} -- sleep 1d; kubectl wait --for=condition=Ready pod/box");
        run(&mut survey.world, &start);
        let tools = run(&mut survey.world, "kubectl exec box -- find /usr/bin -type f").text;
        // BusyBox's `yes` prints any word.
        for tool in tools.lines().filter(|tool| image == "debian" || !is_in("yes", tool)) {
            survey.tool("kubectl exec box --", tool, true);
        }
        survey.conclude(100);
    }
}

#[test]
fn programs_of_images() {
    let (mut survey, mut seen) = (Survey::new(), Vec::new());
    for image in container_api::images() {
        for program in image.programs() {
            let key = (program, image.base);
            if !seen.contains(&key) {
                seen.push(key);
                // Most components rest whatever their flags are, so these are started a second time.
                let is_component =
                    is_in("etcd kube-apiserver kube-controller-manager kube-proxy kube-scheduler", program);
                let read = if is_component {
                    format!("kubectl logs $pod; timeout 1 kubectl exec $pod -- {program} OPTION")
                } else {
                    "kubectl logs $pod".to_owned()
                };
                let start = format!("kubectl run $pod --image=example.org/{} --restart=Never --command", image.name);
                let script = format!(
                    "pod=p$RANDOM; {start} -- {program} OPTION; sleep 8; {read}; kubectl delete pod $pod --now"
                );
                survey.ask(program, &script);
            }
        }
    }
    survey.conclude(150);
}

#[test]
fn an_option_of_the_real_tool_works_and_gives_a_notice_only_if_it_is_ignored() {
    let mut world = cluster();
    for (script, ignored) in [
        ("kubectl get pods --profile=cpu", Some("--profile")),
        ("kubectl config view --merge=false", Some("--merge")),
        ("kubectl config view --merge --profile=none", None),
        ("dd if=/dev/null conv=ucase", Some("conv=ucase")),
        ("type -a ls", Some("type -a")),
        ("lsblk -f", Some("-f")),
        ("ssh -v worker1 true", Some("-v")),
        ("ssh -o StrictHostKeyChecking=no worker1 -t -- bash --norc -euo pipefail -c true", None),
        ("kubectl run a --image=hashicorp/http-echo -- -text=a -listen :80", None),
    ] {
        let outcome = run(&mut world, &format!("{script} &> /dev/null; echo $?"));
        assert_eq!(outcome.text, "0\n", "{script}");
        let notices = outcome.notices;
        assert!(ignored.map_or(notices.is_empty(), |option| notices.contains(option)), "{script}: {notices}");
    }
}
