//! Everything that the diagram knows about a moment.

use crate::press::Fold;
use lesson::spotlight::{Cast, Spotlight};
use page::cluster::Scene;
use protocol::naming::Naming;
use protocol::objects::{Card, CardRole, LinkState, ObjectsView, Space, Workload};
use protocol::{Flow, Part, Power, Program, ServiceView};

/// A moment of the cluster, and what the reader wants to see of it.
pub struct Sight<'a> {
    pub scene: &'a Scene,
    pub objects: &'a ObjectsView,
    /// The traffic whose ways are drawn.
    pub flow: Option<&'a Flow>,
    pub spotlight: &'a Spotlight,
    pub unfolded: &'a [Fold],
    /// Whether pods say why they fail. In an exercise, finding that out is the task.
    pub tells_causes: bool,
    /// Whether the pods in the spotlight show their address and their label, and a Service with endpoints its selector.
    pub tells_labels: bool,
    /// Whether to draw the way of `etcdctl` in Kubernetes.
    pub calls_etcd: bool,
    /// Whether this is a step of a story, whose caption tells the causes.
    pub is_step: bool,
    /// Whether to leave out what a first look does not need: the addresses of Services.
    pub is_brief: bool,
    /// The part whose panel is open.
    pub selected: Option<&'a Part>,
    /// The number between − and +; `None` for a picture without them.
    pub replicas: Option<u32>,
    /// Whether the name of an object in `default` has its namespace too.
    pub naming: Naming,
    cards: Vec<&'a Card>,
    troubled: Vec<&'a Card>,
}

fn namespaces_with_workloads<'a>(scene: &'a Scene, objects: &'a ObjectsView) -> impl Iterator<Item = &'a str> {
    let spaces = objects.spaces.iter().filter(|space| space.apps.iter().any(|app| !app.workloads.is_empty()));
    scene.known.pods.iter().map(|pod| pod.namespace.as_str()).chain(spaces.map(|space| space.name.as_str()))
}

impl<'a> Sight<'a> {
    pub fn new(
        scene: &'a Scene,
        objects: &'a ObjectsView,
        flow: Option<&'a Flow>,
        spotlight: &'a Spotlight,
        unfolded: &'a [Fold],
    ) -> Self {
        let cards: Vec<&Card> =
            objects.spaces.iter().flat_map(Space::cards).filter(|card| card.role == CardRole::Object).collect();
        Self {
            scene,
            objects,
            flow,
            spotlight,
            unfolded,
            tells_causes: true,
            tells_labels: true,
            calls_etcd: false,
            is_step: false,
            is_brief: false,
            selected: None,
            replicas: None,
            naming: Naming::among(namespaces_with_workloads(scene, objects)),
            troubled: cards.iter().copied().filter(|card| !card.trouble.is_empty()).collect(),
            cards,
        }
    }

    /// What a lesson has chosen to draw; `None` for the whole cluster.
    pub fn cast(&self) -> Option<&'a Cast> {
        self.spotlight.cast.as_ref().filter(|cast| !cast.targets.is_empty())
    }

    /// Whether a lesson draws a part. Elsewhere: whether it is in the spotlight, or at an end of a story's leg.
    pub fn names(&self, part: &Part) -> bool {
        if let Some(cast) = self.cast() {
            return cast.contains(part);
        }

        let is_end = |leg: &protocol::Leg| leg.from == *part || leg.to.as_ref() == Some(part);
        self.spotlight.contains(part) || self.scene.known.leg.as_ref().is_some_and(is_end)
    }

    pub fn is_visited(&self, service: &ServiceView) -> bool {
        self.flow.is_some_and(|flow| flow.service == service.name && flow.namespace == service.namespace)
    }

    /// Whether a scheduler works.
    pub fn has_scheduler(&self) -> bool {
        let mut schedulers =
            self.scene.known.components.iter().filter(|it| it.part.program() == Some(Program::Scheduler));
        schedulers.any(|scheduler| scheduler.power == Power::Running && !scheduler.cut_off)
    }

    /// The cards that stand for objects.
    pub fn cards(&self) -> impl Iterator<Item = &'a Card> {
        self.cards.iter().copied()
    }

    pub fn card(&self, part: &Part) -> Option<&'a Card> {
        let subject = part.subject()?;
        self.cards().find(|card| card.subject == subject)
    }

    /// What "Why?" has found on a pod or a node. In a story or a lesson, the text tells that.
    pub fn cause(&self, part: &Part) -> Option<&'a str> {
        if !self.tells_causes || self.is_step || self.cast().is_some() || self.troubled.is_empty() {
            return None;
        }
        let subject = part.subject()?;
        self.troubled.iter().find(|card| card.subject == subject).map(|card| card.trouble.as_str())
    }

    fn card_with(&self, id: u64) -> Option<&'a Card> {
        self.cards().find(|card| card.id == id)
    }

    /// Whom a pod without an owner has just called, and how that went.
    pub fn call_of(&self, pod: &Card) -> Option<(&'a Card, LinkState)> {
        let mut links = self.objects.links.iter().filter(|link| link.from == pod.id && link.state != LinkState::Refers);
        links.find_map(|link| {
            let callee = self.card_with(link.to).filter(|card| matches!(&*card.subject.kind, "Service" | "Pod"))?;
            Some((callee, link.state))
        })
    }

    /// The pods to which a Service's latest request did not get through, by name.
    pub fn failing_ends(&self, service: &ServiceView) -> Vec<(&'a str, LinkState)> {
        let id = self.card(&service.part()).map(|card| card.id);
        let failed =
            self.objects.links.iter().filter(|link| matches!(link.state, LinkState::Broken | LinkState::Blocked));
        let ends = failed.filter(|link| Some(link.from) == id);
        ends.filter_map(|link| Some((self.card_with(link.to)?.subject.name.as_str(), link.state))).collect()
    }

    /// Whether a NetworkPolicy has just dropped a request to or from a workload.
    pub fn is_blocked(&self, workload: &Workload) -> bool {
        let is_own =
            |id: u64| id == workload.id || workload.groups.iter().flat_map(|group| &group.pods).any(|pod| pod.id == id);
        self.objects.links.iter().any(|link| link.state == LinkState::Blocked && (is_own(link.from) || is_own(link.to)))
    }
}
