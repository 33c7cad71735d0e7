//! Programs that send a sequence of requests to the API server, and end.
//!
//! `kubeadm init` is one once the control plane responds: it uploads its configuration, marks the control plane node,
//! and installs CoreDNS and kube-proxy (`cmd/kubeadm/app/cmd/phases/init`). In a cluster that already runs a workload
//! at the start, `kubectl create deployment` has created it.

use super::bootstrap;
use json::{Value, json};
use kube_api::kubeadm::{OBJECTS, administrators, backdate, kubelet_client};
use kube_api::{Patch, Reason, Request, User};
use kube_runtime::Clock;
use kube_runtime::client::{Client, Kind, Notification, Settings, kinds};
use kube_runtime::{Daemon, Summary};
use kube_runtime::{Msg, Note};
use protocol::{Nodes, Revision};
use sim::{Actor, Input, Micros, NodeId, Out, Time};
use std::collections::VecDeque;
use std::sync::Arc;

/// The delay before a rejected request is repeated.
const RETRY: Micros = Micros::millis(500);

/// The process: it ends after the last request, and never starts again.
#[derive(Clone, Debug)]
pub(super) struct Phases {
    client: Client,
    /// The remaining requests, in order.
    steps: VecDeque<Request>,
    /// The call in progress.
    open: Option<u64>,
    retry_at: Option<Time>,
    done: bool,
}

impl Phases {
    /// `kubeadm init` for a cluster with these nodes. `server` is the API server of the first one.
    pub fn of_kubeadm(server: NodeId, epoch: u64, nodes: Nodes, has_addons: bool, revision: Revision) -> Self {
        let mut phases = Self::new(server, epoch, nodes, "kubeadm", steps(nodes, has_addons, revision));
        phases.client.act_as(User::new("kubernetes-super-admin", vec!["system:masters".into()]));
        phases
    }

    /// `kubectl create deployment web --image=nginx --replicas=3`, and if `is_exposed`, a Service for it. The Service is not
    /// called `web`, so that `kubectl expose deployment web` still works.
    pub fn of_workload(server: NodeId, epoch: u64, nodes: Nodes, is_exposed: bool) -> Self {
        let labels = json!({ "app": "web" });
        let deployment = json!({
            "apiVersion": "apps/v1",
            "kind": "Deployment",
            "metadata": { "labels": labels, "name": "web", "namespace": "default" },
            "spec": {
                "replicas": 3,
                "selector": { "matchLabels": labels },
                "template": {
                    "metadata": { "labels": labels },
                    "spec": { "containers": [{ "image": "nginx", "name": "nginx" }] },
                },
            },
        });
        let service = json!({
            "apiVersion": "v1",
            "kind": "Service",
            "metadata": { "labels": labels, "name": "website", "namespace": "default" },
            "spec": { "ports": [{ "port": 80, "protocol": "TCP", "targetPort": 80 }], "selector": labels },
        });
        let mut steps = VecDeque::from([kinds::DEPLOYMENTS.create(deployment)]);
        steps.extend(is_exposed.then(|| kinds::SERVICES.create(service)));
        Self::new(server, epoch, nodes, "kubectl-create", steps)
    }

    fn new(server: NodeId, epoch: u64, nodes: Nodes, agent: &'static str, steps: VecDeque<Request>) -> Self {
        let user = User::new("kubernetes-admin", vec!["kubeadm:cluster-admins".into()]);
        let client = Client::new(Settings {
            server,
            address: kube_runtime::addresses::API_SERVER_ADDRESS.into(),
            user: Arc::new(user),
            agent: agent.into(),
            host: nodes.name(0).into(),
            clock: Clock { epoch },
            rate: None,
        });
        Self { client, steps, open: None, retry_at: None, done: false }
    }

    fn send_next(&mut self, now: Time, out: &mut Out<Msg, Note>) {
        match self.steps.front() {
            Some(step) => self.open = Some(self.client.call(now, step.clone(), out)),
            None => {
                self.done = true;
                out.exit(0);
            }
        }
    }
}

impl Actor for Phases {
    type Msg = Msg;
    type Note = Note;

    fn handle(&mut self, now: Time, input: Input<Msg>, out: &mut Out<Msg, Note>) {
        if self.done {
            return;
        }
        for notification in self.client.handle(now, &input, out) {
            let Notification::Answer { id, result } = notification else { continue };
            if self.open != Some(id) {
                continue;
            }
            self.open = None;
            match result {
                // Existing objects were installed before.
                Err(status) if status.reason != Reason::AlreadyExists => self.retry_at = Some(now + RETRY),
                _ => {
                    self.steps.pop_front();
                    self.send_next(now, out);
                }
            }
        }
        let retries = self.retry_at.is_some_and(|at| at <= now);
        if matches!(input, Input::Start) || retries {
            self.retry_at = None;
            self.send_next(now, out);
        }
    }

    fn next_wakeup(&self) -> Option<Time> {
        [self.client.next_wakeup(), self.retry_at].into_iter().flatten().min().filter(|_| !self.done)
    }

    fn crash(&mut self, _lose_unsynced: bool) {}

    fn wipe(&mut self) {}
}

impl Daemon for Phases {
    fn summary(&self) -> Summary {
        let left = if self.done { "nothing".to_owned() } else { format!("{} steps", self.steps.len()) };
        Summary::default().with("Left to do", left)
    }
}

fn steps(nodes: Nodes, has_addons: bool, revision: Revision) -> VecDeque<Request> {
    let marked = json!({ "metadata": { "labels": {
        "node-role.kubernetes.io/control-plane": "",
        "node.kubernetes.io/exclude-from-external-load-balancers": "",
    } } });
    let mark = |node: u32| kinds::NODES.patch(Patch::Merge, "", &nodes.name(node), marked.clone());
    // Joining nodes are marked after the first one has installed everything.
    let others = (1..u32::from(nodes.control_planes)).map(mark);
    let mut objects = objects();
    objects.retain(|object| has_addons || !is_addon(object));
    objects.iter_mut().for_each(|object| backdate(object, revision));
    if nodes.is_highly_available() {
        objects.iter_mut().for_each(|object| name_endpoint(object, &nodes.endpoint()));
    }
    objects.extend(bootstrap::objects(nodes));
    objects.extend(kubelet_client(revision));
    let create = |object: Value| Some(kind(object["kind"].as_str()?)?.create(object));
    [kinds::CLUSTER_ROLE_BINDINGS.create(administrators()), mark(0)]
        .into_iter()
        .chain(objects.into_iter().filter_map(create))
        .chain(others)
        .collect()
}

/// Sets the address of the load balancer in the configurations of the cluster and of kube-proxy.
fn name_endpoint(object: &mut Value, endpoint: &str) {
    if let Some(Value::String(text)) = object.pointer_mut("/data/ClusterConfiguration") {
        *text = text
            .replacen(
                "clusterName: kubernetes\n",
                &format!("clusterName: kubernetes\ncontrolPlaneEndpoint: {endpoint}:6443\n"),
                1,
            )
            .into();
    }
    if let Some(Value::String(text)) = object.pointer_mut("/data/kubeconfig.conf") {
        *text = text.replacen("172.18.0.10", endpoint, 1).into();
    }
}

/// The objects to install, in order.
pub(crate) fn objects() -> Vec<Value> {
    json::from_str(&OBJECTS.replace("RELEASE", kube_api::RELEASE)).unwrap_or_default().into_items()
}

/// The workloads among these objects: CoreDNS and kube-proxy.
pub fn addons(revision: Revision) -> Vec<Value> {
    let mut addons: Vec<Value> = objects().into_iter().filter(is_addon).collect();
    addons.iter_mut().for_each(|addon| backdate(addon, revision));
    addons
}

fn is_addon(object: &Value) -> bool {
    matches!(object["kind"].text(), "Deployment" | "DaemonSet")
}

/// The kinds of these objects.
fn kind(name: &str) -> Option<Kind> {
    let known = [
        kinds::CONFIG_MAPS,
        kinds::SERVICE_ACCOUNTS,
        kinds::SERVICES,
        kinds::DEPLOYMENTS,
        kinds::DAEMON_SETS,
        kinds::CLUSTER_ROLES,
        kinds::CLUSTER_ROLE_BINDINGS,
        kinds::ROLES,
        kinds::ROLE_BINDINGS,
    ];
    known.into_iter().find(|kind| kind.kind == name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn kubeadm_creates_every_object_of_the_list() {
        let objects = json::from_str(OBJECTS).expect("the list is JSON").into_items();
        let count = objects.len() + bootstrap::objects(Nodes::FEW).len();
        assert_eq!(steps(Nodes::FEW, true, Revision::CURRENT).len(), count + 3);
        assert_eq!(steps(Nodes::HIGHLY_AVAILABLE, true, Revision::CURRENT).len(), count + 5);
    }
}
