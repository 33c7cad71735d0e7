//! Decides which sections to skip. No answer of a real server has a part in that.

use std::sync::LazyLock;

use regex_lite::Regex;
use world::World;

use super::target::Target;
use super::{console, mask};
use crate::simulated;
use crate::transcript::{Action, Etcd, Kind, Section};

/// Why a section does not count.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Skip {
    Node,
    Machine,
    Program,
    Server,
    Operation,
    Release,
    Invasive,
    Silent,
}

impl Skip {
    /// Continues "N sections" and "N answers".
    pub fn reason(self) -> &'static str {
        match self {
            Self::Node => "need a node, an add-on, the simulated clock or a skipped section",
            Self::Machine => "need the system files of a machine",
            Self::Program => "need another program",
            Self::Server => "need another server",
            Self::Operation => "need the simulation's controls",
            Self::Release => "need another release of etcd, or one without history",
            Self::Invasive => "only run with --throwaway",
            Self::Silent => "expect no output",
        }
    }
}

/// Patterns for command lines. The protection of the host does not depend on them.
const RULES: [(Skip, &str); 6] = [
    (Skip::Machine, r"/etc/kubernetes|/var/lib/|/var/log/|/usr/local/bin|\.etcd\b"),
    // The real clients would start these, and the sandbox has no shell.
    (Skip::Program, r"EDITOR=|EXTERNAL_DIFF=|#!/|etcdctl .*(lock|watch) .* -- "),
    (Skip::Server, r"(curl [^|;]*|(-f|-k|-s|--server|--endpoints|kustomize)[ =]\S?)https?://\w"),
    (Skip::Node, r"\b(worker\d|controlplane)\b|\bps -|\bdate [^|;]*-d \d{4}-"),
    // These make a server connect to other addresses, or give a pod access to its node.
    (Skip::Invasive, r"clientConfig|APIService|/proxy\b|host(Path|PID|IPC|Network)|privileged|debug no|\bmembers?\b"),
    // The scripts could not undo these.
    (
        Skip::Invasive,
        r"auth.enable|/v2/|ETCDCTL_API=2|alarm|downgrade|kube-system|delete [^|;]*(-A|--all-namespaces)|(delete|label|annotate|patch) (no|nodes?|(ns|namespace)[ /]default)\b|kubectl (drain|cordon|taint)",
    ),
];

/// The reason to skip a section that its lines show.
pub fn by_text(section: &Section, target: &Target) -> Option<Skip> {
    static COMPILED: LazyLock<[(Skip, Regex); RULES.len()]> =
        LazyLock::new(|| RULES.map(|(skip, pattern)| (skip, Regex::new(pattern).expect("a valid pattern"))));
    section.steps().into_iter().find_map(|(action, _)| {
        let Action::Command(line) = action else { return Some(Skip::Operation) };
        // These addresses are in the sandbox.
        let line = line.replace("://127.0.0.1", "").replace("://localhost", "");
        let mut found = COMPILED.iter().filter(|(_, pattern)| pattern.is_match(&line)).map(|(skip, _)| *skip);
        found.find(|skip| *skip != Skip::Invasive || *target != Target::Throwaway)
    })
}

/// A simulated cluster that lacks what the sandbox lacks. A section that fails in it cannot be expected to pass there.
pub struct Rehearsal {
    world: World,
    pub kind: Kind,
}

impl Rehearsal {
    /// A control plane without nodes and add-ons.
    pub fn without_nodes() -> Self {
        Self::new(simulated::control_plane(), Kind::Kubernetes, "")
    }

    /// An etcd cluster, which can have another release than the section asks for.
    pub fn of_etcd(etcd: Etcd, target: &Target) -> Self {
        // The revision of a given etcd cannot be reset.
        let history = "etcdctl put a 1; etcdctl del a; etcdctl compact 3";
        Self::new(simulated::etcd(etcd), Kind::Etcd, if *target == Target::Throwaway { "" } else { history })
    }

    fn new(mut world: World, kind: Kind, script: &str) -> Self {
        world.stop_hashing();
        let (session, programs) = (world.log_in(), console::programs().join(" "));
        simulated::run(&mut world, session, &format!("mkdir /shared; cp $(which {programs}) /shared; {script}"));
        Self { world, kind }
    }

    /// Runs a section. If its output differs, undoes it and returns the reason to skip it.
    pub fn play(&mut self, section: &Section) -> Option<Skip> {
        let mut world = self.world.fork();
        let session = world.log_in();
        simulated::run(&mut world, session, "PATH=/shared");
        for (line, expected) in section.commands() {
            let actual = simulated::run(&mut world, session, line);
            if !mask::is_same(&expected, &actual) {
                return Some(match self.kind {
                    _ if actual.contains("command not found") => Skip::Program,
                    Kind::Etcd => Skip::Release,
                    _ => Skip::Node,
                });
            }
        }
        self.world = world;
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_show_what_a_section_needs() {
        let given = Target::Endpoint(String::new());
        for (text, target, expected) in [
            ("$ curl -s http://127.0.0.1:2379/health\n", &given, None),
            ("$ kubectl apply -f https://a.test/b\n", &given, Some(Skip::Server)),
            ("$ true\n! stop etcd-1\n", &given, Some(Skip::Operation)),
            ("$ etcdctl auth enable\n", &given, Some(Skip::Invasive)),
            ("$ etcdctl auth enable\n", &Target::Throwaway, None),
        ] {
            assert_eq!(by_text(&Section { title: "", text }, target), expected, "{text}");
        }
    }

    #[test]
    fn a_rehearsal_finds_what_is_missing_and_undoes_the_section() {
        let mut rehearsal = Rehearsal::without_nodes();
        for (text, expected) in [
            ("$ kubectl create cm a\nconfigmap/a created\n", None),
            ("$ kubectl delete cm a > /dev/null; kubectl get nodes -o name | wc -l\n3\n", Some(Skip::Node)),
            ("$ kubectl create ns b > /dev/null; sleep 1; kubectl -n b get sa -o name\nserviceaccount/default\n", None),
            ("$ systemctl stop kubelet\n", Some(Skip::Program)),
            ("$ kubectl get cm a -o name\nconfigmap/a\n", None),
        ] {
            assert_eq!(rehearsal.play(&Section { title: "", text }), expected, "{text}");
        }
    }
}
