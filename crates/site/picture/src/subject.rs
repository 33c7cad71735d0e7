//! Which of the things in a picture are its subject, which fade, and what to call the subject.

use crate::component::{is_meant, title};
use crate::layout::Rect;
use lesson::spotlight::{CONTAINERS, ETCD, Objects, Spotlight, Target};
use page::cluster::Known;
use protocol::{Part, Program};

/// The most targets that a description names.
const NAMED_MAX: usize = 4;

/// How much something in a picture stands out.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Emphasis {
    Faded,
    /// It is around the subject or inside it, or the picture has no subject.
    Plain,
    Subject,
}

impl Emphasis {
    /// The value of `data-emphasis` in `style/pointing.css`.
    pub fn name(self) -> Option<&'static str> {
        match self {
            Self::Faded => Some("faded"),
            Self::Plain => None,
            Self::Subject => Some("subject"),
        }
    }
}

/// A spotlight, applied to what a picture has drawn.
#[derive(Clone, Debug, PartialEq)]
pub struct Lighting {
    /// For each thing that is drawn, in the same order.
    pub parts: Vec<(Part, Emphasis)>,
    /// The boxes of the subject, the most important first. Empty if none of it is drawn.
    pub boxes: Vec<Rect>,
    /// The targets that are drawn.
    pub found: Vec<Target>,
}

impl Lighting {
    /// `drawn` are the parts of the picture, each with its box.
    pub fn new(spotlight: &Spotlight, drawn: &[(Part, Rect)], known: &Known) -> Self {
        let acting = spotlight.acting.iter().cloned().map(Target::Part);
        let mut found: Vec<Target> = acting.chain(spotlight.targets.iter().cloned()).collect();
        found.retain(|target| drawn.iter().any(|(part, area)| area.w > 0.0 && target.contains(part)));

        let rank = |part: &Part| found.iter().position(|target| target.contains(part) || serves(part, target, known));
        let mut ranked: Vec<_> = drawn.iter().filter(|(_, area)| area.w > 0.0).collect();
        ranked.retain(|(part, _)| rank(part).is_some());
        // An owner or a Service says more than one of its pods, and a worker's kubelet more than that of the control plane.
        let is_minor = |part: &Part| match part {
            Part::Process(_, Some(node)) => protocol::Nodes::is_control_plane(node),
            _ => matches!(part, Part::Pod { .. }),
        };
        // The records are far from the Service, and a low pane may not have room for both.
        let is_later = |part: &Part| !spotlight.is_acting(part) && !matches!(part, Part::Object(_));
        ranked.sort_by_key(|(part, _)| (is_later(part), rank(part), is_minor(part)));
        let boxes: Vec<Rect> = ranked.iter().map(|(_, area)| *area).collect();

        let is_near = |area: Rect| boxes.iter().any(|lit| lit.inset(-1.0).contains(area) || area.contains(*lit));
        let emphasis = |part: &Part, area: Rect| match rank(part) {
            Some(_) => Emphasis::Subject,
            None if boxes.is_empty() || is_near(area) => Emphasis::Plain,
            None => Emphasis::Faded,
        };
        let parts = drawn.iter().map(|(part, area)| (part.clone(), emphasis(part, *area))).collect();
        Self { parts, boxes, found }
    }

    /// An arrow stays if the subject is its caller, or if neither of its ends fades.
    pub fn of_arrow(&self, from: &Part, to: &Part) -> Emphasis {
        let of_end = |end: &Part| {
            let is_end = |part: &Part| match end {
                Part::Pods(Some(node)) => *part == Part::Node(node.clone()),
                _ => is_meant(end, part),
            };
            let ends = self.parts.iter().filter(|(part, _)| is_end(part));
            ends.map(|(_, emphasis)| *emphasis).max().unwrap_or(Emphasis::Plain)
        };

        match of_end(from) {
            Emphasis::Subject => Emphasis::Plain,
            caller => caller.min(of_end(to)),
        }
    }
}

/// Whether a part is a pod behind a Service among a target's objects.
fn serves(part: &Part, target: &Target, known: &Known) -> bool {
    let Part::Pod { namespace, name } = part else { return false };
    let mut services = known.services.iter().filter(|it| it.namespace == *namespace && target.contains(&it.part()));
    services.any(|service| service.pods.contains(name) || service.receivers().iter().any(|pod| pod.name == *name))
}

/// Names targets for a reader: `Service web, kube-proxy and the pods`.
pub fn describe(targets: &[Target]) -> String {
    let mut names: Vec<String> = Vec::new();
    // "kubelet on worker1" already names its node, and "etcd" each member.
    let is_said = |target: &&Target| {
        targets.iter().any(|other| match (*target, other) {
            (Target::Part(Part::Node(node)), Target::Part(Part::Process(_, Some(own)))) => own == node,
            (Target::Part(Part::Member(name)), Target::Part(Part::Member(all))) => all == ETCD && name != ETCD,
            _ => false,
        })
    };
    for name in targets.iter().filter(|target| !is_said(target)).map(name_of) {
        if !names.contains(&name) {
            names.push(name);
        }
    }
    if names.len() > NAMED_MAX {
        let rest = names.split_off(NAMED_MAX - 1);
        names.push(format!("{} more", rest.len()));
    }

    match names.split_last() {
        Some((last, [])) => last.clone(),
        Some((last, others)) => format!("{} and {last}", others.join(", ")),
        None => "the whole cluster".to_owned(),
    }
}

fn name_of(target: &Target) -> String {
    match target {
        Target::Keys(prefix) => format!("the keys that begin with {prefix}"),
        Target::File(path) => path.replacen("/root", "~", 1),
        Target::Objects(Objects { kind, name, .. }) => {
            let kind = if matches!(kind.as_str(), "Pod" | "Node") { kind.to_lowercase() } else { kind.clone() };
            match (name.as_deref().filter(|name| *name != "*"), kind.strip_suffix('y')) {
                (Some(name), _) => format!("{kind} {name}"),
                (None, Some(stem)) if stem.ends_with('c') => format!("the {stem}ies"),
                (None, _) if kind.ends_with('s') => format!("the {kind}es"),
                (None, _) => format!("the {kind}s"),
            }
        }
        // The shell may run on a node that is named beside it.
        Target::Part(Part::Learner) => "your shell".to_owned(),
        Target::Part(Part::Pods(None)) => "the pods".to_owned(),
        Target::Part(Part::Process(Program::Kubelet, None)) => "the kubelets".to_owned(),
        Target::Part(Part::Process(program, Some(node))) => format!("{} on {node}", program.name()),
        Target::Part(Part::Member(node)) if protocol::Nodes::is_name(node) => format!("{ETCD} on {node}"),
        Target::Part(Part::Member(name)) if !name.starts_with(ETCD) => format!("the {ETCD} member {name}"),
        Target::Part(Part::Other(id)) if id == CONTAINERS => "your containers".to_owned(),
        Target::Part(Part::Other(id)) if id == "coredns" => "CoreDNS".to_owned(),
        Target::Part(part) => title(part),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::poster::first_scene;
    use Emphasis::{Faded, Plain, Subject};

    fn row(index: u8) -> Rect {
        Rect::new(10.0, f32::from(index) * 50.0, 100.0, 40.0)
    }

    fn emphases(lighting: &Lighting) -> Vec<Emphasis> {
        lighting.parts.iter().map(|(_, emphasis)| *emphasis).collect()
    }

    #[test]
    fn a_service_brings_its_pods_and_their_node_does_not_fade() {
        let known = first_scene().0.known;
        let service = &known.services[0];
        let drawn = [
            (Program::Scheduler.all(), row(0)),
            (Part::Node("worker1".into()), row(1).inset(-4.0)),
            (Part::pod(&service.namespace, &service.pods[0]), row(1)),
            (service.part(), row(2)),
        ];
        let lighting = Lighting::new(&Spotlight::on([Part::pod("default", "gone"), service.part()]), &drawn, &known);

        assert_eq!(emphases(&lighting), [Faded, Plain, Subject, Subject]);
        assert_eq!(lighting.boxes, [row(2), row(1)]);
        assert_eq!(describe(&lighting.found), format!("Service {}", service.name));
    }

    #[test]
    fn nothing_fades_for_a_subject_that_is_not_drawn() {
        let drawn = [(Program::Scheduler.all(), row(0))];
        let lighting = Lighting::new(&Spotlight::on([Part::pod("default", "web")]), &drawn, &Known::default());

        assert_eq!((emphases(&lighting), lighting.boxes.len()), (vec![Plain], 0));
    }

    #[test]
    fn only_the_arrows_of_the_subject_stay() {
        let [server, scheduler, controllers] = Program::CONTROL_PLANE.map(Program::all);
        let drawn = [(server.clone(), row(0)), (scheduler.clone(), row(1)), (controllers.clone(), row(2))];
        let lighting = Lighting::new(&Spotlight::on([scheduler.clone()]), &drawn, &Known::default());

        assert_eq!([scheduler, controllers].map(|caller| lighting.of_arrow(&caller, &server)), [Plain, Faded]);
    }

    #[test]
    fn a_description_names_the_first_targets() {
        let ids = ["kubelet worker1", "node worker1", "pods", "coredns", "learner", "etcd"];
        let targets = ids.map(|id| Target::Part(id.into()));

        assert_eq!(describe(&targets[..3]), "kubelet on worker1 and the pods");
        assert_eq!(describe(&targets), "kubelet on worker1, the pods, CoreDNS and 2 more");
        assert_eq!(describe(&[Target::Part(Part::Learner)]), "your shell");
    }
}
