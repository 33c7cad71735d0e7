//! Decides what a button breaks in the cluster as it is now, or why it cannot.

use super::Breakage;
use crate::cluster::Known;
use protocol::decisions::Component;
use protocol::timeline::{DEPLOYMENT, Survey, Web, Worker};
use protocol::{Fault, MemberView, Part, PodState, Power, Program};

/// A tag that no registry has.
pub const BAD_IMAGE: &str = "nginx:no-such-tag";

/// What a button is about to do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Plan {
    Delete { pod: String, replicas: u32 },
    Ship { container: String, image: String },
    Unplug { node: String, pods: u32 },
    StopEtcd,
    StopApiServer,
    StopScheduler { pod: String },
    StopControllers { pod: String },
    StopKubelet { node: String },
    StopRuntime { node: String, pod: String },
    PauseProxies { pod: String },
    RemoveDns,
}

impl Plan {
    /// Whether its story runs `kubectl`. The others only press buttons.
    pub(super) fn uses_kubectl(&self) -> bool {
        !matches!(self, Self::Unplug { .. } | Self::StopKubelet { .. })
    }
}

/// A way back.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Repair {
    /// With the argument of `kubectl set image` that restores the image, if that is known.
    RollBack(Option<String>),
    PlugIn(String),
    StartEtcd,
    /// With the button that restarts or resumes these processes.
    Revive(Vec<Part>, Fault),
    /// With the number of replicas.
    ScaleDns(usize),
    /// Lets the DaemonSet of kube-proxy have pods again.
    StartProxies,
}

/// Why a story cannot be told.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Obstacle {
    pub reason: String,
    pub repair: Option<Repair>,
    /// Whether it may go away by itself.
    pub may_pass: bool,
}

impl Obstacle {
    pub fn lasting(reason: impl Into<String>) -> Self {
        Self { reason: reason.into(), repair: None, may_pass: false }
    }

    fn passing(reason: String) -> Self {
        Self { may_pass: true, ..Self::lasting(reason) }
    }

    pub(super) fn with(self, repair: Repair) -> Self {
        Self { repair: Some(repair), ..self }
    }
}

impl Repair {
    /// Whether it has nothing left to do. `false` if these facts cannot show that.
    pub fn is_done(&self, members: &[MemberView], cluster: &Known, survey: Option<&Survey>) -> bool {
        let runs = |part: &Part| {
            members.iter().any(|member| member.part() == *part && member.power == Power::Running)
                || cluster.components.iter().any(|view| view.part == *part && view.power == Power::Running)
        };

        match self {
            Self::PlugIn(node) => !cluster.unpowered.contains(node),
            Self::StartEtcd => members.iter().all(|member| member.power == Power::Running),
            Self::Revive(parts, Fault::Restart | Fault::Resume) => parts.iter().all(runs),
            Self::RollBack(_) => survey.is_some_and(|survey| !has_bad_image(survey)),
            Self::ScaleDns(_) => {
                cluster.pods.iter().any(|pod| pod.workload == "coredns" && pod.state == PodState::Ready)
            }
            _ => false,
        }
    }

    /// The text of its button.
    pub fn label(&self) -> &'static str {
        match self {
            Self::RollBack(_) => "Roll back",
            Self::PlugIn(_) => "Plug it back in",
            Self::StartEtcd => "Start etcd again",
            Self::Revive(_, Fault::Resume) => "Resume it",
            Self::Revive(_, Fault::Reconnect) => "Reconnect it",
            Self::Revive(_, Fault::NormalDisk) => "Repair the disk",
            Self::Revive(parts, _) if parts.len() > 1 => "Start them again",
            Self::Revive(..) | Self::StartProxies => "Start it again",
            Self::ScaleDns(_) => "Start CoreDNS again",
        }
    }
}

pub fn has_bad_image(survey: &Survey) -> bool {
    survey.web.as_ref().is_some_and(|web| web.image == BAD_IMAGE)
}

/// The command that sets the number of pods of CoreDNS.
pub fn scale_dns(replicas: usize) -> String {
    format!("kubectl scale deployment coredns -n kube-system --replicas={replicas}")
}

/// A program that is stopped or paused on a node with power.
pub fn outage(cluster: &Known) -> Option<Obstacle> {
    let down = || cluster.components.iter().filter(|view| view.power != Power::Running && !cluster.is_off(&view.part));
    let first = down().next()?;
    let alike = down().filter(|view| view.power == first.power && view.part.program() == first.part.program());

    let (state, cure) = match first.power {
        Power::Paused => ("paused", Fault::Resume),
        _ => ("stopped", Fault::Restart),
    };
    let repair = match super::proxies::lacks_pod(cluster, &first.part) {
        true => Repair::StartProxies,
        false => Repair::Revive(alike.map(|view| view.part.clone()).collect(), cure),
    };
    Some(Obstacle::lasting(format!("{} is {state}.", first.part)).with(repair))
}

/// Checks that the control plane works and all machines are on. `has_etcd` says whether all members run.
fn foundation(survey: &Survey, has_etcd: bool) -> Result<(), Obstacle> {
    if !has_etcd {
        return Err(Obstacle::lasting("A member of etcd is stopped.").with(Repair::StartEtcd));
    }
    if let Some(off) = survey.workers.iter().find(|worker| !worker.has_power) {
        return Err(Obstacle::lasting(format!("{} has no power.", off.name)).with(Repair::PlugIn(off.name.clone())));
    }
    survey.missing.map_or(Ok(()), |program| Err(Obstacle::passing(format!("{} is not working.", program.name()))))
}

/// The Deployment, if it and the cluster are in order.
pub fn healthy(survey: &Survey, has_etcd: bool) -> Result<&Web, Obstacle> {
    foundation(survey, has_etcd)?;
    let lasting = |predicate| Obstacle::lasting(format!("The Deployment {DEPLOYMENT} {predicate}."));
    let web = survey.web.as_ref().ok_or_else(|| lasting("does not exist in this cluster"))?;
    match (web.ready.len() as u32, web.replicas) {
        (_, 0) => Err(lasting("is scaled to zero")),
        _ if web.image == BAD_IMAGE => Err(lasting("still has a bad image").with(Repair::RollBack(None))),
        (ready, all) if ready != all => {
            Err(Obstacle::passing(format!("{DEPLOYMENT} has {ready} of {all} pods ready.")))
        }
        _ if !web.is_rolled_out => Err(Obstacle::passing(format!("A rollout of {DEPLOYMENT} has not finished."))),
        _ => Ok(web),
    }
}

pub fn plan(breakage: Breakage, survey: &Survey, has_etcd: bool) -> Result<Plan, Obstacle> {
    let web = healthy(survey, has_etcd);
    match breakage {
        Breakage::Etcd(_) => Err(Obstacle::lasting("This story is for etcd without Kubernetes.")),
        Breakage::Without(Component::Etcd) => foundation(survey, has_etcd).map(|()| Plan::StopEtcd),
        Breakage::Without(Component::Dns) => web.map(|_| Plan::RemoveDns),
        Breakage::Without(Component::Program(program)) => {
            let pod = || web.clone().map(|web| web.ready[0].pod.clone());
            Ok(match program {
                Program::ApiServer => foundation(survey, has_etcd).map(|()| Plan::StopApiServer)?,
                Program::Scheduler => Plan::StopScheduler { pod: pod()? },
                Program::ControllerManager => Plan::StopControllers { pod: pod()? },
                Program::KubeProxy => Plan::PauseProxies { pod: pod()? },
                Program::Kubelet => Plan::StopKubelet { node: busiest(survey, web?)?.0.name.clone() },
                Program::Runtime => {
                    let (worker, pods) = busiest(survey, web?)?;
                    Plan::StopRuntime { node: worker.name.clone(), pod: pods[0].to_owned() }
                }
            })
        }
        Breakage::KillPod => web.map(|web| Plan::Delete { pod: web.ready[0].pod.clone(), replicas: web.replicas }),
        Breakage::BadImage => match web? {
            Web { is_paused: true, .. } => Err(Obstacle::lasting(format!("The rollouts of {DEPLOYMENT} are paused."))),
            web => Ok(Plan::Ship { container: web.container.clone(), image: web.image.clone() }),
        },
        Breakage::PullPlug => unplug(survey, web?),
    }
}

/// The worker with the most pods of the Deployment, and those pods. It prefers one on which nothing would be lost for good.
fn busiest<'a>(survey: &'a Survey, web: &'a Web) -> Result<(&'a Worker, Vec<&'a str>), Obstacle> {
    let hosts = survey.workers.iter().rev().filter(|worker| worker.is_ready).map(|worker| {
        let pods = web.ready.iter().filter(|pod| pod.node.as_ref() == Some(&worker.name));
        (worker, pods.map(|pod| pod.pod.as_str()).collect::<Vec<_>>())
    });

    let chosen =
        hosts.filter(|(_, pods)| !pods.is_empty()).max_by_key(|(worker, pods)| (worker.lone_pod.is_none(), pods.len()));
    chosen.ok_or_else(|| Obstacle::lasting(format!("No pod of {DEPLOYMENT} runs on a worker.")))
}

fn unplug(survey: &Survey, web: &Web) -> Result<Plan, Obstacle> {
    let (worker, pods) = busiest(survey, web)?;
    match &worker.lone_pod {
        Some(pod) => Err(Obstacle::lasting(format!(
            "Your pod {pod} on {} would be lost: no controller replaces it.",
            worker.name
        ))),
        None => Ok(Plan::Unplug { node: worker.name.clone(), pods: pods.len() as u32 }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocol::timeline::Placement;

    fn survey() -> Survey {
        let ready = ["a", "b", "b"].map(|node| Placement { pod: "web-1".into(), node: Some(node.into()) }).into();
        let (container, image) = ("nginx".into(), "nginx".into());
        let web = Web { replicas: 3, is_paused: false, is_rolled_out: true, container, image, ready };
        let workers =
            ["a", "b"].map(|name| Worker { name: name.into(), has_power: true, is_ready: true, lone_pod: None });
        Survey { web: Some(web), missing: None, workers: workers.into() }
    }

    #[test]
    fn a_node_that_has_power_again_needs_no_repair() {
        let repair = Repair::PlugIn("a".into());
        assert!(repair.is_done(&[], &Known::default(), None));
        assert!(!repair.is_done(&[], &Known { unpowered: ["a".to_owned()].into(), ..Known::default() }, None));
    }

    #[test]
    fn an_image_that_you_have_replaced_needs_no_rollback() {
        let is_done = |survey: Option<&Survey>| Repair::RollBack(None).is_done(&[], &Known::default(), survey);
        let mut survey = survey();
        assert!(is_done(Some(&survey)) && !is_done(None));

        survey.web.as_mut().unwrap().image = BAD_IMAGE.into();
        assert!(!is_done(Some(&survey)));
    }

    #[test]
    fn a_node_with_a_pod_of_your_own_keeps_its_power() {
        let mut survey = survey();
        assert_eq!(plan(Breakage::PullPlug, &survey, true), Ok(Plan::Unplug { node: "b".into(), pods: 2 }));
        survey.workers[1].lone_pod = Some("mine".into());
        assert_eq!(plan(Breakage::PullPlug, &survey, true), Ok(Plan::Unplug { node: "a".into(), pods: 1 }));
        survey.workers[0].lone_pod = Some("mine-too".into());
        assert!(plan(Breakage::PullPlug, &survey, true).is_err());
    }

    #[test]
    fn etcd_can_be_stopped_without_the_deployment() {
        let survey = Survey { web: None, ..survey() };
        assert_eq!(plan(Breakage::Without(Component::Etcd), &survey, true), Ok(Plan::StopEtcd));
        assert!(plan(Breakage::KillPod, &survey, true).is_err());
    }
}
