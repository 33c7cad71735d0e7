//! What the panel says of a part in the cluster of a scene, at the moment that the picture shows.

use crate::objects::look;
use crate::panel::{commands::place, summary};
use page::cluster::Known;
use page::scene::Stage;
use page::words::count;
use protocol::objects::{CardRole, Space};
use protocol::{Fault, NodeState, Part, Power, Subject};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Status {
    /// Stands beside the title.
    pub state: String,
    /// Empty if the scene knows no more than its picture shows.
    pub now: String,
    /// The command that tells the rest.
    pub command: Option<String>,
    /// What you can do to it.
    pub fault: Option<Fault>,
}

impl Status {
    pub fn of(stage: &Stage, side: usize, part: &Part) -> Self {
        let present = &stage.runs[side];
        let earlier = stage.past_of(present).map(|at| present.as_of(at));
        let cluster = &earlier.as_ref().unwrap_or(present).cluster;

        let member = present.cluster.members.iter().find(|member| member.part() == *part);
        let fault = member.filter(|_| super::is_hands_on(&stage.scene)).map(|member| match member.power {
            Power::Stopped => Fault::Restart,
            Power::Running | Power::Paused => Fault::Kill,
        });
        let now = summary::role(part, &cluster.members).or_else(|| of_object(part, &cluster.known)).unwrap_or_default();
        Self { state: summary::state(part, cluster), now, command: part.subject().map(describe), fault }
    }
}

fn describe(Subject { kind, namespace, name }: Subject) -> String {
    format!("kubectl describe {} {name}{}", kind.to_lowercase(), place(&namespace))
}

fn of_object(part: &Part, known: &Known) -> Option<String> {
    match part {
        Part::Pod { namespace, name } => {
            let Some(pod) = known.pod(namespace, name) else { return Some("This pod does not exist now.".into()) };
            let (ready, all) = (pod.ready.0, count(pod.ready.1.into(), "container"));
            let restarts =
                if pod.restarts > 0 { format!(", after {}", count(pod.restarts, "restart")) } else { String::new() };
            let cause = pod.cause.as_ref().map(|cause| format!(": {}", cause.words)).unwrap_or_default();
            Some(format!("It has {ready} of {all} ready{restarts}{cause}."))
        }
        Part::Service { .. } => {
            let service = known.services.iter().find(|service| service.part() == *part)?;
            Some(format!("It has {} for {}.", count(service.pods.len() as u32, "ready endpoint"), service.ports))
        }
        Part::Node(name) => {
            let node = known.nodes.iter().find(|node| node.name == *name)?;
            let state = if node.state == NodeState::Ready { "ready" } else { "not ready" };
            let cordon = if node.is_cordoned { " It is cordoned, so it gets no new ones." } else { "" };
            let pods = count(known.pods.iter().filter(|pod| pod.node == *name).count() as u32, "pod");
            Some(format!("It is {state}, and has {pods}, including those of the system.{cordon}"))
        }
        Part::Object(subject) => {
            let objects = known.objects.open()?;
            let mut cards = objects.spaces.iter().flat_map(Space::cards);
            let card = cards.find(|card| card.role == CardRole::Object && card.subject == **subject)?;
            Some(look::facts(card).join(" · "))
        }
        _ => None,
    }
}
