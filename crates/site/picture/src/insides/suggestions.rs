//! Commands that make a component act.

use calendar::micros::SECOND;
use page::cluster::Known;
use protocol::decisions::{Component, Decisions, Report};
use protocol::timeline::{DEPLOYMENT, NAMESPACE};
use protocol::{Fault, Nodes, Part, PodState, Power, Program};

/// The label of a button, and its command.
pub type Suggestion = (&'static str, String);

/// A button that pauses the process of an inside and changes the cluster meanwhile, or that resumes the process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Interruption {
    pub label: &'static str,
    pub process: Part,
    pub fault: Fault,
    pub command: Option<String>,
}

const CREATE_WEB: &str = "kubectl create deployment web --image=nginx --replicas=3 -n default";
const EXPOSE_WEB: &str = "kubectl expose deployment web --name=website --port=80 -n default";

/// The label of what the commands create, and the beginning of its name.
const LABEL: &str = "demo=inside";
const PREFIX: &str = "demo-";

const ACCOUNTS: &str = "serviceaccount-controller";
const TOKENS: &str = "serviceaccount-token-controller";

/// What decides which commands make sense in a cluster.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Situation {
    pub has_kubernetes: bool,
    /// Whether the cluster has a task, which the commands would disturb.
    pub is_exercise: bool,
    /// Whether a story may break the cluster: no lab and no note depends on its state.
    pub allows_stories: bool,
    /// Whether the Deployment of the first cluster has pods, and how many of them stay.
    has_web: bool,
    replicas: usize,
    /// Whether earlier commands have left pods.
    has_leftovers: bool,
}

impl Situation {
    /// `is_prepared` says that a lab or a note has set up the cluster, and `is_exercise` that it has a task.
    pub fn new(known: &Known, nodes: Option<Nodes>, is_prepared: bool, is_exercise: bool) -> Self {
        let web = || known.pods.iter().filter(|pod| pod.namespace == NAMESPACE && pod.workload == DEPLOYMENT);
        Self {
            has_kubernetes: nodes.is_some(),
            is_exercise,
            allows_stories: nodes.is_some_and(|nodes| !nodes.is_plain()) && !is_prepared,
            has_web: web().next().is_some(),
            replicas: web().filter(|pod| pod.state != PodState::Terminating).count(),
            has_leftovers: known.pods.iter().any(|pod| pod.name.starts_with(PREFIX)),
        }
    }
}

/// `controller` is the name of the one that you have chosen in the controller manager.
pub fn commands(report: &Report, controller: Option<&str>, situation: Situation) -> Vec<Suggestion> {
    if situation.is_exercise {
        return Vec::new();
    }
    if !situation.has_kubernetes {
        return for_etcd_alone(report);
    }

    let mut commands = match controller {
        Some(name) => for_controller(name, report.now / SECOND, situation),
        None => for_kubernetes(report, situation.has_web),
    };
    // Scaling to the present size would change nothing.
    for suggestion in commands.iter_mut().filter(|(_, line)| *line == scale(situation.replicas as u32)) {
        *suggestion = ("Scale to 3", scale(3));
    }
    // What you try with these two leaves no pods.
    if situation.has_leftovers || matches!(controller, Some(ACCOUNTS | TOKENS)) {
        commands
            .push(("Clean up", format!("kubectl delete rc,jobs,pods,secrets,namespaces -l {LABEL} -A --wait=false")));
    }
    commands
}

/// `None` for a component whose picture would not show what stays undone, and where something depends on the cluster.
pub fn interruption(report: &Report, situation: Situation) -> Option<Interruption> {
    let process = report.process.as_ref().filter(|_| situation.allows_stories && !situation.is_exercise)?;
    let other_size = scale(if situation.replicas == 4 { 3 } else { 4 });
    let command = match &report.decisions {
        Some(Decisions::Controllers(_)) => [scale(7), scale(1), other_size].join("; "),
        Some(Decisions::Proxy(rules)) if rules.ports.iter().any(|port| port.service.name == "website") => other_size,
        _ => return None,
    };

    let (label, fault, command) = match process.power {
        Power::Running if situation.has_web => ("Pause it, and scale", Fault::Pause, Some(command)),
        Power::Paused => ("Resume it", Fault::Resume, None),
        Power::Running | Power::Stopped => return None,
    };
    Some(Interruption { label, process: process.part.clone(), fault, command })
}

fn scale(replicas: u32) -> String {
    crate::panel::actions::scale(&crate::scaler::subject(), replicas)
}

fn deploy_website() -> Suggestion {
    ("Deploy a website", format!("{CREATE_WEB}; {EXPOSE_WEB}"))
}

fn run_job(second: u64) -> Suggestion {
    let name = format!("{PREFIX}{second}");
    ("Run a Job", format!("kubectl create job {name} --image=busybox -- sleep 5; kubectl label job {name} {LABEL}"))
}

fn for_controller(controller: &str, second: u64, situation: Situation) -> Vec<Suggestion> {
    let name = format!("{PREFIX}{second}");
    let create = |kind: &str, metadata: &str, fields: &str| {
        let manifest =
            format!(r#"{{"apiVersion":"v1","kind":"{kind}","metadata":{{"name":"{name}"{metadata}}},{fields}}}"#);
        format!("echo '{manifest}' | kubectl create -f -; kubectl label {} {name} {LABEL}", kind.to_lowercase())
    };

    match controller {
        "deployment-controller" | "replicaset-controller" | "endpointslice-controller" | "endpoints-controller"
            if !situation.has_web =>
        {
            vec![deploy_website()]
        }
        "deployment-controller" => {
            vec![("Start a rollout", "kubectl rollout restart deployment web -n default".into())]
        }
        "replicaset-controller" => vec![
            (
                "Delete a pod",
                "kubectl delete $(kubectl get pods -l app=web -n default -o name | head -n 1) -n default".into(),
            ),
            ("Scale to 5", scale(5)),
        ],
        "endpointslice-controller" => {
            vec![("Scale to 4", scale(4)), ("List the endpoints", "kubectl get endpointslices -n default".into())]
        }
        "endpoints-controller" => {
            vec![("Scale to 4", scale(4)), ("List the endpoints", "kubectl get endpoints -n default".into())]
        }
        "job-controller" => vec![run_job(second)],
        "node-lifecycle-controller" if situation.allows_stories => vec![
            ("Stop a kubelet", "ssh worker1 systemctl stop kubelet".into()),
            ("Start it again", "ssh worker1 systemctl start kubelet".into()),
        ],
        "node-lifecycle-controller" => {
            vec![("Show the heartbeats", "kubectl describe leases -n kube-node-lease".into())]
        }
        ACCOUNTS => {
            vec![(
                "Create a namespace",
                format!("kubectl create namespace {name}; kubectl label namespace {name} {LABEL}"),
            )]
        }
        TOKENS => {
            let account = r#","annotations":{"kubernetes.io/service-account.name":"default"}"#;
            vec![("Ask for a token", create("Secret", account, r#""type":"kubernetes.io/service-account-token""#))]
        }
        "replicationcontroller-controller" => {
            let pod = r#""spec":{"containers":[{"name":"app","image":"nginx"}]}"#;
            let spec =
                format!(r#""spec":{{"replicas":2,"template":{{"metadata":{{"labels":{{"app":"{name}"}}}},{pod}}}}}"#);
            vec![("Ask for two pods", create("ReplicationController", "", &spec))]
        }
        _ => vec![("List its objects", format!("kubectl get {}", objects_of(controller)))],
    }
}

/// What a controller looks after, as arguments of `kubectl get`.
fn objects_of(controller: &str) -> &'static str {
    match controller.trim_end_matches("-controller") {
        "statefulset" => "statefulsets -A",
        "daemonset" => "daemonsets -A",
        "horizontal-pod-autoscaler" => "hpa -A",
        "cronjob" | "ttl-after-finished" => "cronjobs,jobs -A",
        "endpointslice-mirroring" => "endpoints,endpointslices -A",
        "service-cidr" => "servicecidrs",
        "node-ipam" => "nodes -o custom-columns=NAME:.metadata.name,RANGE:.spec.podCIDR",
        "taint-eviction" | "pod-garbage-collector" => "pods -A -o wide",
        "disruption" => "pdb -A",
        "namespace" => "namespaces",
        "resourcequota" => "resourcequotas -A",
        "root-ca-certificate-publisher" | "bootstrap-signer" => "configmaps -A",
        "clusterrole-aggregation" => "clusterroles admin edit view",
        "certificatesigningrequest-signing" => "csr",
        "token-cleaner" => "secrets -n kube-system",
        "resourceclaim" => "resourceclaims -A",
        name if name.contains("volume") => "pv,pvc -A",
        _ => "all",
    }
}

fn for_etcd_alone(report: &Report) -> Vec<Suggestion> {
    let Some(Decisions::Etcd(store)) = &report.decisions else { return Vec::new() };
    let flags = super::etcd::connection_flags(store);

    vec![
        ("Put a key", format!("etcdctl put demo/color red{flags}")),
        ("Change it", format!("etcdctl put demo/color blue{flags}")),
        ("Delete it", format!("etcdctl del demo/color{flags}")),
    ]
}

fn for_kubernetes(report: &Report, has_web: bool) -> Vec<Suggestion> {
    // The time makes names unique, so that you can press a button again.
    let second = report.now / SECOND;
    let run = |name: &str, image: &str| format!("kubectl run {PREFIX}{name}-{second} --image={image} -l {LABEL}");
    let spec = |fields: &str| format!(r#" --overrides='{{"spec":{{{fields}}}}}'"#);
    let container =
        |name: &str, fields: &str| format!(r#""containers":[{{"name":"{name}","image":"nginx",{fields}}}]"#);
    let here = format!(r#""nodeName":"{}""#, report.process.as_ref().map_or("", |process| &process.instance));
    let crash = || ("Crash a pod", run("crash", "busybox") + &spec(&here) + " -- sh -c 'sleep 2; exit 1'");
    let look_up = |name: &str| format!("kubectl exec deploy/web -n default -- getent hosts {name}");

    match report.target.component {
        Component::Program(Program::ApiServer) => vec![
            ("Create a pod", run("pod", "nginx")),
            ("Ask as a stranger", "kubectl get secrets --as=stranger".into()),
            ("Send a bad name", "kubectl run Bad_Name --image=nginx".into()),
        ],
        Component::Etcd => vec![
            if has_web { ("Scale to 4", scale(4)) } else { deploy_website() },
            ("Create a pod", run("pod", "nginx")),
            ("Change a label", format!("kubectl label namespace default demo={second} --overwrite")),
        ],
        Component::Program(Program::Scheduler) => {
            let cpu =
                |amount: &str| spec(&container("app", &format!(r#""resources":{{"requests":{{"cpu":"{amount}"}}}}"#)));
            vec![
                ("Add a pod", run("pod", "nginx") + &cpu("500m")),
                ("Ask for 64 CPUs", run("big", "nginx") + &cpu("64")),
                ("Ask for an SSD", run("picky", "nginx") + &spec(r#""nodeSelector":{"disk":"ssd"}"#)),
            ]
        }
        Component::Program(Program::Kubelet) => {
            let probed =
                container("app", r#""readinessProbe":{"httpGet":{"path":"/missing","port":80},"periodSeconds":2}"#);
            vec![
                ("Use a bad image", run("typo", "nginx:no-such-tag") + &spec(&here)),
                crash(),
                ("Fail a probe", run("unready", "nginx") + &spec(&format!("{here},{probed}"))),
            ]
        }
        Component::Program(Program::Runtime) => {
            let pair = r#""containers":[{"name":"app","image":"nginx"},{"name":"cache","image":"redis"}]"#;
            vec![("Run two containers", run("pair", "nginx") + &spec(&format!("{here},{pair}"))), crash()]
        }
        _ if !has_web => vec![deploy_website()],
        Component::Program(Program::ControllerManager) => {
            vec![("Scale to 5", scale(5)), ("Scale to 2", scale(2)), run_job(second)]
        }
        Component::Program(Program::KubeProxy) => {
            connect(report).into_iter().chain([("Scale to 4", scale(4)), ("Scale to 1", scale(1))]).collect()
        }
        Component::Dns => vec![
            ("Look up a Service", look_up("kubernetes")),
            ("In another namespace", look_up("kube-dns.kube-system")),
            ("With a typo", look_up("websiet")),
        ],
    }
}

/// A request to the website from the node whose rules are shown, or the Service that it needs first.
fn connect(report: &Report) -> Option<Suggestion> {
    let Some(Decisions::Proxy(rules)) = &report.decisions else { return None };
    let Some(port) = rules.ports.iter().find(|port| port.service.name == "website") else {
        return Some(("Create a Service", EXPOSE_WEB.into()));
    };
    let curl = format!("curl -sSI -m 3 {}:{}", port.address, port.port);

    let node = &report.process.as_ref()?.instance;
    Some(("Send a request", if node == Nodes::FIRST { curl } else { format!("ssh {node} {curl}") }))
}
