//! "What happens without it?" for each component. Each claim is checked in the cluster before it is made.

use super::director::{Director, Halt};
use super::plan::{Obstacle, Repair, scale_dns};
use super::stories::{CREATED, READY, SOON, deployment, replica_set, subject, website};
use super::{Conclusion, Theater};
use crate::words::count;
use calendar::micros::SECOND;
use protocol::timeline::{DEPLOYMENT, Event, NAMESPACE, SERVICE};
use protocol::{Fault, Part, PodState, Program, Subject};

/// How long a story watches the visitors, and how long it waits to show that something does not happen.
const SAMPLING_TIME: u64 = 10 * SECOND;
const WAITING_TIME: u64 = 40 * SECOND;
/// The replicas of CoreDNS in a cluster of kubeadm.
pub(crate) const DNS_REPLICAS: usize = 2;

/// Ends the story with `otherwise` unless the cluster supports its next claim.
pub(super) fn ensure(holds: bool, otherwise: &str) -> Result<(), Halt> {
    if holds { Ok(()) } else { Err(Halt::Strayed(otherwise.into())) }
}

fn name_server() -> Part {
    Part::Other("coredns".into())
}

fn conclusion(subject: Subject, actor: Part) -> Conclusion {
    Conclusion { subject, actor: Some(actor), decided_at: None }
}

impl<T: Theater> Director<T> {
    pub(super) async fn without_etcd(&self) -> Result<Conclusion, Halt> {
        let members = self.members();
        self.set_repair(Some(Repair::StartEtcd));
        self.began.set(self.press(&members, Fault::Stop).await?);

        let title = match members.len() {
            1 => "You stop etcd".into(),
            all => format!("You stop all {all} etcd members"),
        };
        self.say(self.began.get(), title, "It stores every object of the cluster. What works without it?", members);
        self.without_api("The API server has nowhere to read from or write to.", "etcd").await
    }

    pub(super) async fn without_api_server(&self) -> Result<Conclusion, Halt> {
        let job = "The components only hear of changes through it. What works without it?";
        self.take_down(Program::ApiServer.all(), "You stop the API server", job).await?;
        self.without_api("etcd still has every object, but kubectl cannot get to them.", "the API server").await
    }

    /// Tells of a cluster whose API does not answer, because `missing` is down.
    async fn without_api(&self, reason: &str, missing: &str) -> Result<Conclusion, Halt> {
        self.read().await?;
        let asked = self.kubectl("get pods --request-timeout=2s").await?;
        ensure(!self.succeeds(asked).await?, "kubectl still gets an answer.")?;
        let about = [vec![Program::ApiServer.all()], self.members()].concat();
        self.say_by(Part::Learner, self.now(), "kubectl gets no answer", reason, about);

        let exits = |event: &Event| match event {
            Event::Process { process, runs: false } if process.program() == Some(Program::ControllerManager) => {
                Some(process.clone())
            }
            _ => None,
        };
        if let Some((at, process)) = self.next("the controllers to notice", self.began.get(), SOON, &exits).await? {
            let text = "The controller manager cannot renew its claim to lead, so it restarts and waits. \
                Nobody would replace a lost pod.";
            self.say(at, "The controllers give up", text, vec![process, Program::ApiServer.all()]);
            self.read().await?;
        }

        self.say_still_running(&format!("Running containers do not need {missing}."));
        Ok(conclusion(Subject::default(), Program::ApiServer.all()))
    }

    pub(super) async fn without_scheduler(&self, pod: &str) -> Result<Conclusion, Halt> {
        self.take_down(
            Program::Scheduler.all(),
            "You stop the scheduler",
            "It picks a node for each new pod. What works without it?",
        )
        .await?;

        let deleted_at = self.delete_pod(pod).await?;
        let (at, new) = self.pods(deleted_at, SOON, &CREATED).await?;
        let text = "The controller manager creates a new one as usual. That needs no scheduler.";
        self.say_by(Program::ControllerManager.all(), at, "You delete a pod", text, vec![replica_set(pod)]);

        self.pass(WAITING_TIME).await?;
        let name = &new.first.pod;
        let is_unbound = self.theater.kubernetes().pod(NAMESPACE, name).is_some_and(|pod| pod.node.is_empty());
        ensure(is_unbound, "The new pod no longer waits for a node.")?;
        let text = format!("It has no node, so no kubelet starts it.{}", self.requests());
        self.say(
            self.now(),
            "The new pod stays Pending",
            text,
            vec![Part::pod(NAMESPACE, name), Program::Scheduler.all()],
        );
        Ok(conclusion(subject("Pod", name), Program::Scheduler.all()))
    }

    pub(super) async fn without_controllers(&self, pod: &str) -> Result<Conclusion, Halt> {
        let manager = Program::ControllerManager.all();
        self.take_down(
            manager.clone(),
            "You stop the controller manager",
            "It creates what is missing, such as pods. What works without it?",
        )
        .await?;

        let node = self.theater.kubernetes().pod(NAMESPACE, pod).map(|pod| pod.node.clone());
        let at = self.delete_pod(pod).await?;
        let kubelet = Part::Process(Program::Kubelet, node);
        let text = "Its kubelet stops it as usual. That needs no controller.";
        self.say_by(kubelet, at, "You delete a pod", text, vec![replica_set(pod)]);

        self.pass(WAITING_TIME).await?;
        let web = self.survey().await?.web.filter(|web| web.ready.len() < web.replicas as usize);
        let web = web.ok_or_else(|| Halt::Strayed("No pod is missing.".into()))?;
        let text = format!(
            "{DEPLOYMENT} should have {} and has {}, but nothing compares the two.",
            count(web.replicas, "pod"),
            web.ready.len()
        );
        self.say(self.now(), "Nobody replaces it", text, vec![deployment(), manager.clone()]);

        if self.endpoints().iter().any(|endpoint| endpoint == pod) {
            self.read().await?;
            let text = format!("Updating its endpoints is a controller's job, too.{}", self.requests());
            self.say(self.now(), "The Service still lists the old pod", text, website());
        }
        Ok(conclusion(subject("Deployment", DEPLOYMENT), manager))
    }

    pub(super) async fn without_kubelet(&self, node: &str) -> Result<Conclusion, Halt> {
        let title = format!("You stop the kubelet on {node}");
        self.take_down(
            Program::Kubelet.on(node),
            &title,
            "It starts the node's pods, and reports on them. What works without it?",
        )
        .await?;

        self.pass(SAMPLING_TIME).await?;
        self.say_still_running("The containers belong to the runtime, not to the kubelet.");

        let lost_at = self.not_ready(node).await?;
        let text = "Without the kubelet's heartbeats, it looks like a dead machine.";
        let about = vec![Part::Node(node.into()), Program::Kubelet.on(node)];
        self.say_by(Program::ControllerManager.all(), lost_at, format!("{node} is NotReady"), text, about);

        self.pass(SAMPLING_TIME).await?;
        let cluster = self.theater.kubernetes();
        let stranded: Vec<_> = cluster
            .pods
            .iter()
            .filter(|pod| pod.node == node && pod.namespace == NAMESPACE && pod.workload == DEPLOYMENT)
            .collect();
        ensure(
            !stranded.is_empty() && stranded.iter().all(|pod| pod.state == PodState::NotReady),
            "Its pods have not become unready.",
        )?;
        let text = "They still run, but no longer count as ready. By default, they are evicted after 5 minutes.";
        let about = stranded.iter().map(|pod| pod.part()).chain(website()).collect();
        self.say(self.now(), "Its pods get no more requests", text, about);
        Ok(conclusion(subject("Node", node), Program::Runtime.on(node)))
    }

    pub(super) async fn without_runtime(&self, node: &str, pod: &str) -> Result<Conclusion, Halt> {
        let title = format!("You stop containerd on {node}");
        self.take_down(Program::Runtime.on(node), &title, "It starts and stops containers. What works without it?")
            .await?;

        self.pass(SAMPLING_TIME).await?;
        self.say_still_running("Containers are processes of their own, and outlive containerd.");

        let lost_at = self.not_ready(node).await?;
        let text = "The kubelet reports that its runtime is down, so new pods go elsewhere.";
        let about = vec![Part::Node(node.into()), Program::Runtime.on(node)];
        self.say_by(Program::Kubelet.on(node), lost_at, format!("{node} is NotReady"), text, about);

        self.delete_pod(pod).await?;
        self.pass(WAITING_TIME).await?;
        let is_stuck =
            self.theater.kubernetes().pod(NAMESPACE, pod).is_some_and(|pod| pod.state == PodState::Terminating);
        ensure(is_stuck, "The deleted pod is gone.")?;
        let text = "You delete a pod there, but the kubelet has no way to stop its container.";
        self.say(
            self.now(),
            "A deleted pod stays Terminating",
            text,
            vec![Part::pod(NAMESPACE, pod), Program::Runtime.on(node)],
        );
        Ok(conclusion(subject("Node", node), Program::Kubelet.on(node)))
    }

    pub(super) async fn without_proxies(&self, pod: &str) -> Result<Conclusion, Halt> {
        if self.endpoints().is_empty() {
            let reason = format!("This story needs a Service {SERVICE} that leads to the pods of {DEPLOYMENT}.");
            return Err(Halt::Refused(Obstacle::lasting(reason)));
        }

        let proxies = Program::KubeProxy.all();
        self.take_down(
            proxies.clone(),
            "You pause every kube-proxy",
            "It writes the rules that lead from a Service to its pods. What works without it?",
        )
        .await?;

        self.pass(SAMPLING_TIME).await?;
        self.say_still_running("The kernel forwards the requests, and it keeps its rules.");

        let deleted_at = self.delete_pod(pod).await?;
        let (at, new) = self.pods(deleted_at, SOON, &READY).await?;
        let text = "Its replacement has another address, which nobody writes into the rules.";
        self.say(
            at,
            "You delete a pod",
            text,
            [vec![Part::pod(NAMESPACE, &new.first.pod), proxies.clone()], website()].concat(),
        );

        self.pass(2 * SAMPLING_TIME).await?;
        ensure(self.tally().1 > 0, "No request has failed.")?;
        self.say(
            self.now(),
            "Requests go to a pod that is gone",
            format!("The rules still have its address.{}", self.requests()),
            website(),
        );
        Ok(conclusion(subject("Service", SERVICE), proxies))
    }

    pub(super) async fn without_dns(&self) -> Result<Conclusion, Halt> {
        let servers = self.dns_pods();
        if servers.is_empty() {
            return Err(Halt::Refused(Obstacle::lasting("CoreDNS has no pods.").with(Repair::ScaleDns(DNS_REPLICAS))));
        }

        let web = self.survey().await?.web.and_then(|web| web.ready.into_iter().next());
        let client = web.ok_or_else(|| Halt::Strayed(format!("{DEPLOYMENT} has no ready pod.")))?.pod;
        let call = format!("exec {client} -- curl -sSI -m 3 {SERVICE}");
        let about_client = vec![Part::pod(NAMESPACE, &client), name_server(), Part::service(NAMESPACE, SERVICE)];
        self.began.set(self.kubectl(&call).await?);
        ensure(self.succeeds(self.began.get()).await?, "The pod cannot call the Service by name, even with CoreDNS.")?;
        let text = format!("CoreDNS turns the name {SERVICE} into the address of the Service.");
        self.say_by(name_server(), self.began.get(), "A pod calls a Service by name", text, about_client.clone());

        self.read().await?;
        self.set_repair(Some(Repair::ScaleDns(servers.len())));
        let at = self.enter(scale_dns(0)).await?;
        let text = format!(
            "It is an ordinary Deployment, with {}. What works without it?",
            count(servers.len() as u32, "pod")
        );
        self.say(at, "You scale CoreDNS to zero", text, vec![name_server()]);

        self.pass(WAITING_TIME).await?;
        ensure(self.dns_pods().is_empty(), "CoreDNS still has pods.")?;
        ensure(!self.succeeds(self.kubectl(&call).await?).await?, "The name still works.")?;
        self.say(
            self.now(),
            "The same call fails",
            format!("Nobody tells the pod which address {SERVICE} has."),
            about_client,
        );

        self.read().await?;
        self.say_still_running("The visitors use its address, so they need no lookup.");
        Ok(conclusion(Subject::default(), name_server()))
    }

    /// Begins a story by taking down a process, or all processes of a program.
    async fn take_down(&self, target: Part, title: &str, text: &str) -> Result<(), Halt> {
        let cluster = self.theater.kubernetes();
        let is_target = |part: &Part| *part == target || part.program().is_some_and(|program| program.all() == target);
        let processes: Vec<Part> = cluster.components.iter().map(|view| view.part.clone()).filter(is_target).collect();
        if processes.is_empty() {
            return Err(Halt::Refused(Obstacle::lasting(format!("{target} is not running."))));
        }

        // kube-proxy has neither a unit nor a manifest to disable, so its kubelet would start it again.
        let (fault, cure) = match target.program() {
            Some(Program::KubeProxy) => (Fault::Pause, Fault::Resume),
            _ => (Fault::Stop, Fault::Restart),
        };
        self.set_repair(Some(Repair::Revive(processes.clone(), cure)));
        self.began.set(self.press(&processes, fault).await?);
        self.say(self.began.get(), title, text, processes);
        Ok(())
    }

    /// Deletes a pod once the last caption is read, and returns the time of that.
    async fn delete_pod(&self, pod: &str) -> Result<u64, Halt> {
        self.read().await?;
        let at = self.kubectl(&format!("delete pod {pod} --wait=false")).await?;
        ensure(self.succeeds(at).await?, "kubectl could not delete the pod.")?;
        Ok(at)
    }

    fn say_still_running(&self, reason: &str) {
        let is_up = matches!(self.tally(), (1.., 0));
        let title = if is_up { "The website is still up" } else { "The containers keep running" };
        self.say(self.now(), title, format!("{reason}{}", self.requests()), website());
    }

    /// The pods that the visitors' Service lists.
    pub(super) fn endpoints(&self) -> Vec<String> {
        let cluster = self.theater.kubernetes();
        let service =
            cluster.services.iter().filter(|service| service.namespace == NAMESPACE && service.name == SERVICE);
        service.flat_map(|service| service.pods.clone()).collect()
    }

    fn dns_pods(&self) -> Vec<Part> {
        let cluster = self.theater.kubernetes();
        let pods = cluster.pods.iter().filter(|pod| pod.namespace == "kube-system" && pod.workload == "coredns");
        pods.map(|pod| pod.part()).collect()
    }
}
