//! The stories about pods and nodes. A caption waits for the mark that proves it, and takes its names, numbers and times from there.

use super::director::{Director, Halt, end_of_command, first_moment_after};
use super::outages::ensure;
use super::plan::{BAD_IMAGE, Plan, Repair};
use super::{Conclusion, Effect, Theater};
use crate::words::{count, quoted};
use calendar::micros::SECOND;
use protocol::timeline::{
    DEPLOYMENT, Event, NAMESPACE, PodChange, Pods, SERVICE, SKIP_LIMIT, Timeline, TimelineRequest,
};
use protocol::{Fault, Part, PodState, PodView, Program, Subject};
use std::sync::Arc;

/// How long a story waits for something that usually takes seconds.
pub(super) const SOON: u64 = 90 * SECOND;

/// A change of the Deployment's pods that a story waits for.
pub(super) struct Awaited<'a> {
    test: fn(&PodChange) -> bool,
    /// What follows "Waiting for".
    words: &'a str,
    /// What the story says if it does not come.
    missing: &'a str,
}

pub(super) const CREATED: Awaited<'_> =
    Awaited { test: |change| *change == PodChange::Created, words: "a new pod", missing: "No new pod was created." };
pub(super) const READY: Awaited<'_> = Awaited {
    test: |change| *change == PodChange::Ready,
    words: "a replacement to become ready",
    missing: "No replacement has become ready.",
};

pub(super) fn subject(kind: &str, name: &str) -> Subject {
    Subject { kind: kind.into(), namespace: NAMESPACE.into(), name: name.into() }
}

/// `50 seconds`, `5 minutes`.
fn span(micros: u64) -> String {
    match (micros / SECOND) as u32 {
        seconds @ ..120 => count(seconds, "second"),
        seconds => count((seconds + 30) / 60, "minute"),
    }
}

/// The application's Deployment, which stands for its ReplicaSets and pods, too.
pub(super) fn deployment() -> Part {
    Part::of(&subject("Deployment", DEPLOYMENT))
}

/// The ReplicaSet of a pod of that Deployment.
pub(super) fn replica_set(pod: &str) -> Part {
    Part::of(&subject("ReplicaSet", pod.rsplit_once('-').map_or(pod, |(owner, _)| owner)))
}

/// The Service to which the visitors go, and what serves them.
pub(super) fn website() -> Vec<Part> {
    vec![Part::service(NAMESPACE, SERVICE), deployment()]
}

impl<T: Theater> Director<T> {
    /// Tells a story.
    pub(super) async fn tell(&self, plan: Plan) -> Result<Conclusion, Halt> {
        match plan {
            Plan::Delete { pod, replicas } => self.delete(&pod, replicas).await,
            Plan::Ship { container, image } => self.ship(&container, &image).await,
            Plan::Unplug { node, pods } => self.unplug(&node, pods).await,
            Plan::StopEtcd => self.without_etcd().await,
            Plan::StopApiServer => self.without_api_server().await,
            Plan::StopScheduler { pod } => self.without_scheduler(&pod).await,
            Plan::StopControllers { pod } => self.without_controllers(&pod).await,
            Plan::StopKubelet { node } => self.without_kubelet(&node).await,
            Plan::StopRuntime { node, pod } => self.without_runtime(&node, &pod).await,
            Plan::PauseProxies { pod } => self.without_proxies(&pod).await,
            Plan::RemoveDns => self.without_dns().await,
        }
    }

    async fn delete(&self, pod: &str, replicas: u32) -> Result<Conclusion, Halt> {
        let pods = || self.theater.kubernetes().pods;
        let old_pods = pods();
        let new_pod = || {
            let is_new = |pod: &Arc<PodView>| !old_pods.iter().any(|old| old.part() == pod.part());
            pods().into_iter().find(|pod| pod.namespace == NAMESPACE && pod.workload == DEPLOYMENT && is_new(pod))
        };

        // The first three steps take a few milliseconds. A command that waits would keep the terminal busy meanwhile.
        self.finish(TimelineRequest::Hold).await?;
        let began = self.kubectl(&format!("delete pod {pod} --wait=false")).await?;
        self.began.set(began);
        self.crawl(&|| self.theater.with_report(|report| end_of_command(report, began).is_some())).await?;
        self.ensure_no_failure(began)?;
        let text = format!("kubectl asks the API server to remove {pod}.");
        self.say_paused(Part::Learner, "You delete a pod", text, Part::pod(NAMESPACE, pod)).await?;

        if !self.crawl(&|| new_pod().is_some()).await? {
            self.hurry((SOON, SECOND), &|_| new_pod().is_some()).await?;
        }
        ensure(new_pod().is_some(), "No new pod was created.")?;
        let text = format!(
            "The ReplicaSet asks for {}, so its controller has created another one. Now it counts {replicas} again.",
            count(replicas, "pod")
        );
        self.say_paused(Program::ControllerManager.all(), "A controller notices", text, replica_set(pod)).await?;

        let bound_pod = || new_pod().filter(|pod| !pod.node.is_empty());
        self.crawl(&|| bound_pod().is_some()).await?;
        if let Some(bound) = bound_pod() {
            let text =
                format!("The new pod had no node. The scheduler picks {}, and writes that into the pod.", bound.node);
            self.say_paused(Program::Scheduler.all(), "The scheduler picks a node", text, bound.part()).await?;
        }

        self.theater.carry_out(Effect::Play);
        let (at, new) = self.pods(began, SOON, &CREATED).await?;
        self.replacement(at).await?;
        Ok(Conclusion {
            subject: subject("Pod", &new.first.pod),
            actor: Some(Program::ControllerManager.all()),
            decided_at: Some(at),
        })
    }

    /// Ends the story if the command that has started at a time has failed, as it does in a shell on a worker.
    fn ensure_no_failure(&self, started: u64) -> Result<(), Halt> {
        let end = self.theater.with_report(|report| end_of_command(report, started));
        ensure(end.is_none_or(|(code, _)| code == 0), "The command in the console has failed.")
    }

    /// Tells what a part has just asked of the API server in a paused world, and waits until you have read it.
    async fn say_paused(&self, actor: Part, title: &str, text: String, object: Part) -> Result<(), Halt> {
        // A command of yours may have let the world run on.
        let at = self.now().min(first_moment_after(self.began.get()));

        self.next_moment.set(Some(at));
        self.say_by(actor, at, title, text, vec![object, Program::ApiServer.all()]);
        self.read().await
    }

    async fn ship(&self, container: &str, image: &str) -> Result<Conclusion, Halt> {
        self.set_repair(Some(Repair::RollBack(Some(format!("{container}={}", quoted(image))))));
        let pods = || self.theater.kubernetes().pods;
        let old_pods = pods();
        let has_new_pod = || {
            let is_new = |pod: &Arc<PodView>| !old_pods.iter().any(|old| old.part() == pod.part());
            pods().iter().any(|pod| pod.namespace == NAMESPACE && pod.workload == DEPLOYMENT && is_new(pod))
        };

        // The first two steps take a few milliseconds.
        self.finish(TimelineRequest::Hold).await?;
        let began = self.kubectl(&format!("set image deployment/{DEPLOYMENT} {container}={BAD_IMAGE}")).await?;
        self.began.set(began);
        self.crawl(&|| self.theater.with_report(|report| end_of_command(report, began).is_some())).await?;
        self.ensure_no_failure(began)?;
        let text = format!("There is no {BAD_IMAGE}, but the API server does not check that.");
        self.say_paused(Part::Learner, "You ship a bad image", text, deployment()).await?;

        let manager = Program::ControllerManager.all();
        // A rollout that removes old pods first has no moment with a single change.
        let has_lost_pod = || {
            let stays =
                |old: &PodView| pods().iter().any(|it| it.part() == old.part() && it.state != PodState::Terminating);
            old_pods.iter().any(|old| old.workload == DEPLOYMENT && old.state != PodState::Terminating && !stays(old))
        };
        let is_told = self.crawl(&|| has_new_pod() || has_lost_pod()).await? && !has_lost_pod();
        if is_told {
            let text = "The Deployment gets a second ReplicaSet, which creates a pod with the new image.".to_owned();
            self.say_paused(manager.clone(), "A rollout begins", text, deployment()).await?;
        }

        self.theater.carry_out(Effect::Play);
        let created = Awaited { missing: "No rollout has begun.", ..CREATED };
        let (at, mut new) = self.pods(began, SOON, &created).await?;
        if !is_told {
            if new.count > 1 {
                // A ReplicaSet creates its pods in batches, and the last one may still be on its way.
                self.skip(SECOND).await?;
                new = self.pods(began, SOON, &created).await?.1;
            }
            let text = format!("The Deployment tries the new image on {}.", count(new.count, "new pod"));
            self.say_by(manager, at, "A rollout begins", text, vec![deployment(), Program::ApiServer.all()]);
        }

        let failed = Awaited {
            test: |change| matches!(change, PodChange::Failing(_) | PodChange::Unschedulable),
            words: "a node to try the new image",
            missing: "The new pods have not failed.",
        };
        let (at, new) = self.pods(at, SOON, &failed).await?;
        self.say_stuck(at, &new, "");

        self.watch().await?;
        let web = self.survey().await?.web.filter(|web| web.image == BAD_IMAGE);
        let web = web.ok_or_else(|| Halt::Strayed(format!("{DEPLOYMENT} no longer has the bad image.")))?;
        let (title, text) = match web.ready.len() as u32 {
            0 => ("No pod is left to serve", "This Deployment's strategy removes the old pods first.".to_owned()),
            old => {
                let is_unreachable = self.endpoints().is_empty() || matches!(self.tally(), (0, 1..));
                let title =
                    if is_unreachable { "The old version keeps running" } else { "The old version keeps serving" };
                (title, format!("The rollout waits, and keeps {}.", count(old, "old pod")))
            }
        };
        self.say(self.now(), title, text + &self.requests(), website());
        let actor = new.first.node.map_or(Program::Scheduler.all(), |node| Program::Kubelet.on(&node));
        Ok(Conclusion { subject: subject("Deployment", DEPLOYMENT), actor: Some(actor), decided_at: None })
    }

    async fn unplug(&self, node: &str, pods: u32) -> Result<Conclusion, Halt> {
        let part = vec![Part::Node(node.into())];
        self.set_repair(Some(Repair::PlugIn(node.into())));
        let began = self.press(&part, Fault::Stop).await?;
        self.began.set(began);
        let text = format!("All its pods stop, including {pods} of {DEPLOYMENT}, and Kubernetes does not know yet.");
        self.say(began, format!("{node} loses power"), text, [part.clone(), website()].concat());

        let lost_at = self.not_ready(node).await?;
        let text = "Its kubelet has been silent for too long, so its pods get no more requests.";
        let manager = Program::ControllerManager.all();
        self.say_by(manager.clone(), lost_at, format!("{node} is NotReady"), text, [part.clone(), website()].concat());

        self.watch().await?;
        let evicted = Awaited {
            test: |change| *change == PodChange::Evicted,
            words: &format!("Kubernetes to give up on {node}"),
            missing: &format!("The pods on {node} have not been evicted."),
        };
        let (at, _) = self.pods(lost_at, SKIP_LIMIT, &evicted).await?;
        let text = format!("Kubernetes gave the node {} to come back. Now it gives up.", span(at - lost_at));
        // A second later, their replacements are already running.
        self.next_moment.set(Some(at));
        self.say_by(manager, at, "Its pods are evicted", text, [part, vec![deployment()]].concat());

        self.replacement(at).await?;
        Ok(Conclusion {
            subject: subject("Node", node),
            actor: Some(Program::ControllerManager.all()),
            decided_at: Some(at),
        })
    }

    /// Hurries to the time at which a node becomes NotReady.
    pub(super) async fn not_ready(&self, node: &str) -> Result<u64, Halt> {
        self.watch().await?;
        let lost = Event::Node { name: node.into(), is_ready: false };
        let awaited = format!("Kubernetes to find {node} NotReady");
        let found = self.next(&awaited, self.began.get(), 3 * SOON, &|event| (*event == lost).then_some(())).await?;
        found.map(|(at, ())| at).ok_or_else(|| Halt::Strayed(format!("{node} still counts as ready.")))
    }

    /// The next such change of the Deployment's pods.
    pub(super) async fn pods(&self, since: u64, limit: u64, awaited: &Awaited<'_>) -> Result<(u64, Pods), Halt> {
        let Awaited { test, words, missing } = *awaited;
        let pick = |event: &Event| match event {
            Event::Pods(pods) if pods.namespace == NAMESPACE && pods.workload == DEPLOYMENT && test(&pods.change) => {
                Some(pods.clone())
            }
            _ => None,
        };
        self.next(words, since, limit, &pick).await?.ok_or_else(|| Halt::Strayed(missing.into()))
    }

    /// Tells what becomes of the pods that are created at a time.
    async fn replacement(&self, since: u64) -> Result<(), Halt> {
        let decided = Awaited {
            test: |change| matches!(change, PodChange::Ready | PodChange::Unschedulable | PodChange::Failing(_)),
            ..READY
        };
        let outcome = || self.pods(since, SOON, &decided);
        if outcome().await?.1.change == PodChange::Ready {
            // The picture of the last caption runs on, and would soon have more new pods than the caption.
            let is_complete = |report: &Timeline| {
                let web = report.survey.as_ref().and_then(|survey| survey.web.as_ref());
                web.is_none_or(|web| web.ready.len() >= web.replicas as usize)
            };
            self.hurry((3 * SECOND, SECOND / 5), &is_complete).await?;
            // The mark counts them at the next sample.
            self.hurry((SECOND / 3, SECOND / 5), &|_| false).await?;
        }
        let (at, new) = outcome().await?;
        self.next_moment.set(None);

        match (&new.change, &new.first.node, new.count) {
            (PodChange::Ready, Some(node), 1) => {
                let text = format!("The kubelet on {node} has started it, and reports it as ready.{}", self.requests());
                let about = [vec![Part::pod(NAMESPACE, &new.first.pod)], website()].concat();
                self.say_by(Program::Kubelet.on(node), at, "A new pod is ready", text, about);
            }
            (PodChange::Ready, _, many) => {
                let text =
                    format!("The ReplicaSet of {DEPLOYMENT} replaced its lost pods by itself.{}", self.requests());
                self.say(at, format!("{many} new pods are ready"), text, website());
            }
            _ => self.say_stuck(at, &new, &self.requests()),
        }
        Ok(())
    }

    fn say_stuck(&self, at: u64, new: &Pods, more: &str) {
        let (actor, title, text) = match (&new.change, &new.first.node) {
            (PodChange::Failing(status), Some(node)) => (
                Program::Kubelet.on(node),
                "A new pod cannot start",
                format!("The kubelet on {node} reports {status}, and keeps trying."),
            ),
            _ => (
                Program::Scheduler.all(),
                "A new pod has nowhere to go",
                "The scheduler finds no node for it, so it stays Pending.".into(),
            ),
        };
        self.say_by(actor, at, title, text + more, vec![Part::pod(NAMESPACE, &new.first.pod)]);
    }

    pub(super) fn tally(&self) -> (u32, u32) {
        self.theater.with_report(|report| report.visits_between(self.began.get(), report.now))
    }

    /// A further sentence on the requests since the story has begun; empty if there were none.
    pub(super) fn requests(&self) -> String {
        match self.tally() {
            (0, 0) => String::new(),
            (..10, 0) => " No request failed.".into(),
            (answered, 0) => format!(" All {answered} requests were answered."),
            (answered, failed) => format!(" {failed} of {} failed.", count(answered + failed, "request")),
        }
    }
}
