//! Decides what a button breaks in the cluster as it is now, or why it cannot.

use crate::base::layout::Breakage;
use protocol::timeline::{DEPLOYMENT, Survey, Web};

/// A tag that no registry has.
pub const BAD_IMAGE: &str = "nginx:no-such-tag";

/// What a button is about to do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Plan {
    Delete { pod: String, replicas: u32 },
    Ship { container: String, image: String },
    Unplug { node: String, pods: u32 },
    StopEtcd,
}

/// A way back.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Repair {
    /// With the argument of `kubectl set image` that restores the image, if that is known.
    RollBack(Option<String>),
    PlugIn(String),
    StartEtcd,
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

    fn with(self, repair: Repair) -> Self {
        Self { repair: Some(repair), ..self }
    }
}

impl Repair {
    /// The text of its button.
    pub fn label(&self) -> &'static str {
        match self {
            Self::RollBack(_) => "Roll back",
            Self::PlugIn(_) => "Plug it back in",
            Self::StartEtcd => "Start etcd again",
        }
    }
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
        Breakage::StopEtcd => foundation(survey, has_etcd).map(|()| Plan::StopEtcd),
        Breakage::KillPod => web.map(|web| Plan::Delete { pod: web.ready[0].pod.clone(), replicas: web.replicas }),
        Breakage::BadImage => match web? {
            Web { is_paused: true, .. } => Err(Obstacle::lasting(format!("The rollouts of {DEPLOYMENT} are paused."))),
            web => Ok(Plan::Ship { container: web.container.clone(), image: web.image.clone() }),
        },
        Breakage::PullPlug => unplug(survey, web?),
    }
}

/// Chooses the worker with the most pods of the Deployment, among those on which nothing would be lost for good.
fn unplug(survey: &Survey, web: &Web) -> Result<Plan, Obstacle> {
    let pods = |node: &String| web.ready.iter().filter(|pod| pod.node.as_ref() == Some(node)).count() as u32;
    let hosts = survey.workers.iter().rev().filter(|worker| worker.is_ready && pods(&worker.name) > 0);
    let Some(worker) = hosts.max_by_key(|worker| (worker.lone_pod.is_none(), pods(&worker.name))) else {
        return Err(Obstacle::lasting(format!("No pod of {DEPLOYMENT} runs on a worker.")));
    };
    match &worker.lone_pod {
        Some(pod) => Err(Obstacle::lasting(format!(
            "Your pod {pod} on {} would be lost: no controller replaces it.",
            worker.name
        ))),
        None => Ok(Plan::Unplug { node: worker.name.clone(), pods: pods(&worker.name) }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocol::timeline::{Placement, Worker};

    fn survey() -> Survey {
        let ready = ["a", "b", "b"].map(|node| Placement { pod: "web-1".into(), node: Some(node.into()) }).into();
        let (container, image) = ("nginx".into(), "nginx".into());
        let web = Web { replicas: 3, is_paused: false, is_rolled_out: true, container, image, ready };
        let workers =
            ["a", "b"].map(|name| Worker { name: name.into(), has_power: true, is_ready: true, lone_pod: None });
        Survey { web: Some(web), missing: None, workers: workers.into() }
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
    fn only_etcd_can_be_stopped_without_the_deployment() {
        let survey = Survey { web: None, ..survey() };
        assert_eq!(plan(Breakage::StopEtcd, &survey, true), Ok(Plan::StopEtcd));
        assert!(plan(Breakage::KillPod, &survey, true).is_err());
    }
}
