//! The notes that teach the causes.

use crate::processes::Role;
use crate::verdict::Verdict;
use protocol::Program;

macro_rules! notes {
    ($($name:ident = $slug:literal,)+) => {
        $(pub const $name: &str = $slug;)+

        /// The slugs of all notes that an answer can name.
        pub const NOTES: &[&str] = &[$($name),+];
    };
}

notes! {
    API_SERVER = "kube-apiserver",
    AUTOSCALING = "autoscaling",
    BACKUP = "backup-and-restore",
    CERTIFICATES = "certificates",
    CONTAINERS = "containers",
    CONTROLLER_MANAGER = "kube-controller-manager",
    DEBUGGING = "debugging-a-pod",
    DEPLOYMENTS = "deployments",
    DNS = "cluster-dns",
    ETCD_AUTHENTICATION = "etcd-authentication",
    ETCD_MAINTENANCE = "etcd-maintenance",
    GATEWAYS = "gateway-api",
    HIGH_AVAILABILITY = "high-availability",
    IMAGES = "images",
    JOBS = "jobs",
    KUBELET = "kubelet",
    KUBE_PROXY = "kube-proxy",
    LEASES = "leases-and-locks",
    LIMITS = "requests-and-limits",
    NAMESPACES = "namespaces",
    NODE_NOT_READY = "node-not-ready",
    NO_API = "api-server-does-not-answer",
    PLACING = "placing-pods",
    PODS = "pods",
    POD_DOES_NOT_START = "pod-does-not-start",
    POD_NETWORK = "pod-network",
    POD_SECURITY = "pod-security",
    PROBES = "probes",
    QUORUM = "quorum-and-raft",
    REPLACE_A_MEMBER = "replace-a-member",
    REGISTRY = "what-kubernetes-keeps",
    REPLICA_SETS = "replica-sets",
    RESTORE = "restore-a-control-plane",
    ROLES = "roles-and-rights",
    RUNTIME = "container-runtime",
    SCHEDULER = "kube-scheduler",
    SERVICES = "services",
    SERVICE_DOES_NOT_ANSWER = "service-does-not-answer",
    SETS = "stateful-and-daemon-sets",
    SETTINGS = "settings-and-secrets",
    SIMULATION = "what-is-simulated",
    STORAGE = "storage",
    TRANSACTIONS = "transactions",
    WAYS_IN = "ways-in",
}

/// The note about a component that does not work.
pub fn of_role(role: Role) -> &'static str {
    match role {
        Role::Program(Program::ApiServer) => NO_API,
        Role::Program(Program::ControllerManager) => CONTROLLER_MANAGER,
        Role::Program(Program::Scheduler) => SCHEDULER,
        Role::Program(Program::KubeProxy) => KUBE_PROXY,
        Role::Program(Program::Runtime) => RUNTIME,
        Role::Program(_) | Role::Machine => NODE_NOT_READY,
        Role::Etcd => QUORUM,
        Role::Balancer => HIGH_AVAILABILITY,
    }
}

/// The note for a chain whose causes name none.
pub fn of_verdict(verdict: &Verdict) -> Option<&'static str> {
    match verdict {
        Verdict::NoWrites | Verdict::Degraded | Verdict::DataDiffers => Some(QUORUM),
        Verdict::RestoreUnused | Verdict::RestoreUnread | Verdict::ClusterEmpty => Some(BACKUP),
        Verdict::EtcdEnded | Verdict::PeersRefused | Verdict::SeparateClusters | Verdict::AdvertisesLoopback => {
            Some(REPLACE_A_MEMBER)
        }
        _ => None,
    }
}
