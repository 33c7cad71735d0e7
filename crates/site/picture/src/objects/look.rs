//! The icons, marks and words of objects, for the diagram and for the view of the objects.

use protocol::facts::{Facts, JobFacts, OwnerFacts, ServiceAddress, ServiceFacts};
use protocol::naming::Naming;
use protocol::objects::{Card, CardRole, Health};
use protocol::{CauseKind, PodState, PodView};

/// The families of kinds: the kinds, the class with their color, and their icon in a square of 16 pixels.
const FAMILIES: [(&str, &str, &str); 12] = [
    ("Service", "c-proxy", "M1.5 8h5M6.5 8l7-5M6.5 8h8M6.5 8l7 5"),
    (
        "Ingress HTTPRoute GRPCRoute Gateway GatewayClass IngressClass",
        "c-apiserver",
        "M8 2h6v12H8M1.5 8H10M7 5l3 3-3 3",
    ),
    ("Deployment ReplicaSet ReplicationController StatefulSet DaemonSet", "c-kcm", "M2 6h8v8H2zM5.5 6V2.5h8v8H10"),
    ("Job CronJob", "c-kcm", "M2 8a6 6 0 1 0 12 0A6 6 0 1 0 2 8M8 4.5V8l2.5 2"),
    ("Pod", "c-scheduler", "M8 1.5l5.5 3v7l-5.5 3-5.5-3v-7z"),
    (
        "PersistentVolumeClaim PersistentVolume StorageClass",
        "c-etcd",
        "M3 4c0-3 10-3 10 0v8c0 3-10 3-10 0zM3 4c0 3 10 3 10 0",
    ),
    ("ConfigMap", "c-etcd", "M3 2h10v12H3zM5.5 6h5M5.5 10h5"),
    ("Secret", "c-etcd", "M3 7h10v7H3zM5 7V5a3 3 0 0 1 6 0v2"),
    ("HorizontalPodAutoscaler", "c-runtime", "M2.5 12a6.2 6.2 0 1 1 11 0M8 10l3-4"),
    ("NetworkPolicy PodDisruptionBudget", "c-scheduler", "M8 1.5l5.5 2V8c0 3-2.5 5.5-5.5 6.5C5 13.5 2.5 11 2.5 8V3.5z"),
    (
        "ServiceAccount Role ClusterRole RoleBinding ClusterRoleBinding",
        "c-learner",
        "M5 5a3 3 0 1 0 6 0 3 3 0 1 0-6 0M2.5 14.5c0-5.5 11-5.5 11 0",
    ),
    ("Node", "c-node", "M1.5 3h13v10h-13zM4.5 6l2 2-2 2M8.5 10.5h3"),
];
const OTHER: (&str, &str, &str) = ("", "c-node", "M8 1.5 14.5 8 8 14.5 1.5 8z");

/// How a kind of object looks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Style {
    /// The CSS class of its color.
    pub color: &'static str,
    /// SVG path data in a square of 16 units.
    pub icon: &'static str,
}

impl Style {
    pub fn of(kind: &str) -> Self {
        let found = FAMILIES.into_iter().find(|(kinds, ..)| kinds.split(' ').any(|one| one == kind));
        let (_, color, icon) = found.unwrap_or(OTHER);
        Self { color, icon }
    }
}

/// The state of a pod at a glance. Its shape shows that without color.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Mark {
    Done,
    Ready,
    /// It runs, but gets no traffic.
    Unready,
    Starting,
    /// No node can take it.
    Unplaced,
    Failing,
    Leaving,
    /// It is wanted, but does not exist.
    Missing,
}

impl Mark {
    pub fn of_pod(pod: &PodView) -> Self {
        match pod.state {
            PodState::Starting => Self::Starting,
            PodState::Unschedulable => Self::Unplaced,
            PodState::NotReady => Self::Unready,
            PodState::Ready => Self::Ready,
            PodState::Failing => Self::Failing,
            PodState::Terminating => Self::Leaving,
            // A pod of a Deployment only ends on its way out.
            PodState::Completed if pod.revision > 0 => Self::Leaving,
            PodState::Completed => Self::Done,
        }
    }

    /// The same for the card of a pod, or of several that are folded.
    pub fn of_card(card: &Card, known: &page::cluster::Known) -> Self {
        let pod = known.pod(&card.subject.namespace, &card.subject.name);
        pod.map_or(Self::of_health(card.health), Self::of_pod)
    }

    /// The state of a pod as etcd has it, whatever its node says.
    pub fn of_stored(card: &Card) -> Self {
        let Facts::Pod(pod) = &card.facts else { return Self::of_health(card.health) };
        let is_unready = |kind| matches!(kind, CauseKind::Readiness | CauseKind::NodeLost);
        match card.health {
            Health::Bad if pod.node.is_none() => Self::Unplaced,
            Health::Busy if pod.cause.as_ref().is_some_and(|cause| is_unready(cause.kind)) => Self::Unready,
            Health::Idle if card.lines.first().is_some_and(|status| status == "Completed") => Self::Done,
            health => Self::of_health(health),
        }
    }

    /// For a pod of which only the card is known.
    pub fn of_health(health: Health) -> Self {
        match health {
            Health::Good | Health::Plain => Self::Ready,
            Health::Busy => Self::Starting,
            Health::Bad => Self::Failing,
            Health::Idle => Self::Leaving,
            Health::Missing => Self::Missing,
        }
    }

    pub fn class(self) -> &'static str {
        match self {
            Self::Done => "m-done",
            Self::Ready => "m-ready",
            Self::Unready => "m-unready",
            Self::Starting => "m-starting",
            Self::Unplaced => "m-unplaced",
            Self::Failing => "m-failing",
            Self::Leaving => "m-leaving",
            Self::Missing => "m-missing",
        }
    }

    /// SVG path data around the origin, within 6 units.
    pub fn shape(self) -> &'static str {
        match self {
            Self::Ready | Self::Starting | Self::Missing => "M-4.5 0a4.5 4.5 0 1 0 9 0a4.5 4.5 0 1 0-9 0z",
            Self::Unready => "M-4.5 0a4.5 4.5 0 1 0 9 0a4.5 4.5 0 1 0-9 0zM-3 3 3-3",
            Self::Unplaced => "M0-5 5 0 0 5-5 0z",
            Self::Failing => "M-4-4 4 4M4-4-4 4",
            Self::Leaving => "M-4.5 0h9",
            Self::Done => "M-4.5 0-1 3.5 4.5-3.5",
        }
    }
}

/// The CSS class for the state of an object, or of a statement about it.
pub fn health_class(health: Health) -> &'static str {
    match health {
        Health::Plain => "is-plain",
        Health::Good => "is-good",
        Health::Busy => "is-busy",
        Health::Bad => "is-bad",
        Health::Idle => "is-idle",
        Health::Missing => "is-missing",
    }
}

/// A kind as people say it, if its name does not fit on a card.
pub fn short_kind(kind: &str) -> &str {
    match kind {
        "PersistentVolumeClaim" => "Claim (PVC)",
        "PersistentVolume" => "Volume (PV)",
        "HorizontalPodAutoscaler" => "Autoscaler",
        "PodDisruptionBudget" => "Budget (PDB)",
        "CustomResourceDefinition" => "Definition (CRD)",
        kind => kind,
    }
}

/// `1 pod`, `2 pods`
pub fn count(number: usize, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}

/// A name with its namespace. While only one namespace is yours, it leaves out the usual one, and any that leaves no room
/// for the name.
pub fn qualified(namespace: &str, name: &str, naming: Naming) -> String {
    if naming == Naming::WithNamespace {
        naming.name(&crate::labels::cut(namespace, 20_usize.saturating_sub(name.len()).max(8)), name)
    } else if matches!(namespace, "" | "default") || namespace.len() + name.len() > 20 {
        name.to_owned()
    } else {
        format!("{namespace}/{name}")
    }
}

/// `10.96.0.12:80`
pub fn address(facts: &ServiceFacts) -> String {
    match (&facts.address, &facts.ports[..]) {
        (ServiceAddress::ClusterIp(address), [only]) => format!("{address}:{}", only.port),
        (ServiceAddress::ClusterIp(address), _) => address.clone(),
        (ServiceAddress::Headless, _) => "headless".into(),
        (ServiceAddress::Alias(name), _) => format!("alias of {name}"),
    }
}

/// `wants 3, counts 2`
pub fn tally(OwnerFacts { wanted, counted, ready, .. }: &OwnerFacts) -> String {
    let ready = if ready < counted { format!(", {ready} ready") } else { String::new() };
    format!("wants {wanted}, counts {counted}{ready}")
}

/// `2 of 5 completed, 1 running`
pub fn progress(JobFacts { completions, succeeded, active, failed }: &JobFacts) -> String {
    let others = [(active, "active"), (failed, "failed")].into_iter().filter(|(number, _)| **number > 0);
    others.fold(format!("{succeeded} of {completions} completed"), |all, (number, word)| {
        format!("{all}, {number} {word}")
    })
}

/// `selects app=web`; `None` for an empty selector.
pub fn selection(selector: &[String]) -> Option<String> {
    (!selector.is_empty()).then(|| format!("selects {}", selector.join(",")))
}

/// The short facts on a card, the most important first.
pub fn facts(card: &Card) -> Vec<String> {
    let mut lines = card.lines.clone();
    // The world's first line has the numbers of the status, or says that the object is being deleted.
    match (&card.facts, lines.first_mut().filter(|_| card.health != Health::Idle)) {
        (Facts::Owner(owner), Some(first)) if card.role == CardRole::Object => *first = tally(owner),
        (Facts::Job(job), Some(first)) => *first = progress(job),
        (Facts::Service(service), _) => lines.extend(selection(&service.selector)),
        (Facts::Routes(rules), _) if !rules.is_empty() => {
            lines = rules.iter().take(RULES_MAX).map(rule).collect();
            lines.extend((rules.len() > RULES_MAX).then(|| format!("and {} more", rules.len() - RULES_MAX)));
        }
        _ => {}
    }
    lines
}

/// The most rules of an Ingress or a route on its card.
const RULES_MAX: usize = 3;

fn rule(rule: &protocol::facts::RouteRule) -> String {
    let share = rule.share.map_or_else(String::new, |share| format!(" ({share}%)"));
    format!("{} → {}:{}{share}", rule.pattern(), rule.service, rule.port)
}

/// What is wrong with an object, or why a pod does not work; empty if all is well.
pub fn trouble(card: &Card) -> &str {
    match &card.facts {
        Facts::Pod(pod) if card.trouble.is_empty() && card.health == Health::Bad => {
            pod.cause.as_ref().map_or("", |cause| &cause.words)
        }
        _ => &card.trouble,
    }
}
