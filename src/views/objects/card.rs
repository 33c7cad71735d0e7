//! Draws a card.

use super::{focus::STOP, lines::CARD};
use crate::base::paint::{Node, el};
use protocol::Subject;
use protocol::objects::{Card, CardRole, Health, METER_SECONDS, Meter, TRAFFIC_RATE, TRAFFIC_RATES, traffic_minutes};

/// The families of kinds: the kinds, the class with their color, and their icon in a square of 16 pixels.
const FAMILIES: [(&str, &str, &str); 12] = [
    ("Service", "c-proxy", "M1.5 8h5M6.5 8l7-5M6.5 8h8M6.5 8l7 5"),
    (
        "Ingress HTTPRoute GRPCRoute Gateway GatewayClass IngressClass",
        "c-apiserver",
        "M8 2h6v12H8M1.5 8H10M7 5l3 3-3 3",
    ),
    (
        "Deployment ReplicaSet ReplicationController StatefulSet DaemonSet",
        "c-scheduler",
        "M2 6h8v8H2zM5.5 6V2.5h8v8H10",
    ),
    ("Job CronJob", "c-scheduler", "M2 8a6 6 0 1 0 12 0A6 6 0 1 0 2 8M8 4.5V8l2.5 2"),
    ("Pod", "c-scheduler", "M8 1.5l5.5 3v7l-5.5 3-5.5-3v-7z"),
    (
        "PersistentVolumeClaim PersistentVolume StorageClass",
        "c-kcm",
        "M3 4c0-3 10-3 10 0v8c0 3-10 3-10 0zM3 4c0 3 10 3 10 0",
    ),
    ("ConfigMap", "c-etcd", "M3 2h10v12H3zM5.5 6h5M5.5 10h5"),
    ("Secret", "c-etcd", "M3 7h10v7H3zM5 7V5a3 3 0 0 1 6 0v2"),
    ("HorizontalPodAutoscaler", "c-runtime", "M2.5 12a6.2 6.2 0 1 1 11 0M8 10l3-4"),
    ("NetworkPolicy PodDisruptionBudget", "c-kubelet", "M8 1.5l5.5 2V8c0 3-2.5 5.5-5.5 6.5C5 13.5 2.5 11 2.5 8V3.5z"),
    (
        "ServiceAccount Role ClusterRole RoleBinding ClusterRoleBinding",
        "c-learner",
        "M5 5a3 3 0 1 0 6 0 3 3 0 1 0-6 0M2.5 14.5c0-5.5 11-5.5 11 0",
    ),
    ("Node", "c-node", "M1.5 3h13v10h-13zM4.5 6l2 2-2 2M8.5 10.5h3"),
];
const OTHER: (&str, &str, &str) = ("", "c-node", "M8 1.5 14.5 8 8 14.5 1.5 8z");

/// The shape of a card.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Look {
    /// A box of its own.
    Box,
    /// The heading of a workload, or the label of a fence.
    Head,
    /// The heading of a group of pods.
    Group,
    /// A pod.
    Row,
}

fn state(health: Health) -> &'static str {
    match health {
        Health::Plain => "is-plain",
        Health::Good => "is-good",
        Health::Busy => "is-busy",
        Health::Bad => "is-bad",
        Health::Idle => "is-idle",
        Health::Missing => "is-missing",
    }
}

pub(super) fn icon(path: &str) -> Node {
    el("svg", "object-icon")
        .with("viewBox", "0 0 16 16")
        .with("aria-hidden", "true")
        .kid(el("path", "").with("d", path))
}

/// A button that shares the view's tab stop.
pub(super) fn stop(class: &str, does: &str) -> Node {
    el("button", &format!("{STOP} {class}")).with("type", "button").with("tabindex", "-1").does(does)
}

/// Draws a card. `opened` is the object whose panel is open.
pub(super) fn draw(card: &Card, look: Look, opened: Option<&Subject>) -> Node {
    if let CardRole::Sender(rate) = card.role {
        return sender(card, rate);
    }
    let (kind, name) = (card.subject.kind.as_str(), card.subject.name.as_str());
    let (_, colour, path) =
        FAMILIES.into_iter().find(|(kinds, ..)| kinds.split(' ').any(|one| one == kind)).unwrap_or(OTHER);
    let (colour, caption) = match card.role {
        CardRole::Caller if kind == "Node" => ("c-learner", "Console on"),
        CardRole::Caller => ("c-learner", "Client"),
        CardRole::Fold => (colour, "Selector"),
        _ => (colour, shortened(kind)),
    };
    let shape = match look {
        Look::Box => "object-box",
        Look::Head => "object-head",
        Look::Group => "object-group",
        Look::Row => "object-row",
    };
    // Screen readers get the whole kind and name instead of the short ones.
    let whole = if card.role == CardRole::Fold { card.title.clone() } else { format!("{kind} {name}") };
    let mut kids = vec![el("span", "visually-hidden").text(&format!("{whole},"))];
    let title = el("span", "object-name").text(&card.title);
    match look {
        Look::Row if card.role == CardRole::Fold => kids.push(title.with("aria-hidden", "true")),
        Look::Row => {
            kids.extend([el("span", "object-kind").text(kind), title].map(|part| part.with("aria-hidden", "true")))
        }
        Look::Group => kids.extend([el("span", "object-kind").with("aria-hidden", "true").text(kind), title]),
        Look::Box | Look::Head => kids.extend([
            el("span", "object-kind").with("aria-hidden", "true").kid(icon(path)).kid(el("span", "").text(caption)),
            title.with("aria-hidden", "true"),
        ]),
    }
    let is_cluster_wide = card.role == CardRole::Object && card.subject.namespace.is_empty();
    kids.extend(is_cluster_wide.then(|| el("span", "object-scope").text("cluster-wide")));
    let has_failure = card.meter.as_ref().is_some_and(|meter| !meter.failure.is_empty());
    let more = match look {
        Look::Row if !card.bar.is_empty() => " is-tall is-fold",
        Look::Row if has_failure => " is-tall",
        _ if is_cluster_wide => " is-cluster-wide",
        _ => "",
    };
    let lines = card.lines.iter().map(|line| el("span", "").text(line)).collect();
    kids.push(el("span", "object-facts").kids(lines));
    kids.extend((!card.bar.is_empty()).then(|| bar(card)));
    kids.extend((!card.trouble.is_empty()).then(|| el("span", "object-trouble").text(&card.trouble)));
    kids.extend(card.meter.iter().flat_map(|meter| traffic(card, meter, look)));
    stop(&format!("object-card {shape} {colour} {}{more}", state(card.health)), &format!("card {}", card.id))
        .key(card.id)
        .with(CARD, &card.id.to_string())
        .with("title", &whole)
        .with(
            "aria-expanded",
            if opened == Some(&card.subject) && card.role != CardRole::Fold { "true" } else { "false" },
        )
        .kids(kids)
}

/// The kinds whose names do not fit on a card, as people say them.
fn shortened(kind: &str) -> &str {
    match kind {
        "PersistentVolumeClaim" => "Claim (PVC)",
        "PersistentVolume" => "Volume (PV)",
        "HorizontalPodAutoscaler" => "Autoscaler",
        "PodDisruptionBudget" => "Budget (PDB)",
        "CustomResourceDefinition" => "Definition (CRD)",
        kind => kind,
    }
}

/// The button that sends traffic to a Service, and the choice of a rate while it does.
fn sender(card: &Card, rate: Option<u64>) -> Node {
    let name = &card.subject.name;
    let about = |rate: u64| {
        let minutes = traffic_minutes(rate);
        format!(
            "Sends {rate} HTTP requests a second from the console's node to the Service, for up to {minutes} minutes"
        )
    };
    let (verb, path, class) = match rate {
        Some(_) => ("Stop traffic", "M4 4h8v8H4z", "object-sender is-on"),
        None => ("Send traffic", "M4.5 3v10L13 8z", "object-sender"),
    };
    let switch = stop(class, &format!("send {}", card.id))
        .with("title", &about(rate.unwrap_or(TRAFFIC_RATE)))
        .with("aria-label", &format!("{verb} to {name}"))
        .kid(icon(path))
        .kid(el("span", "").text(verb));
    let choice = |one: u64| {
        stop("object-rate", &format!("rate {} {one}", card.id))
            .with("title", &about(one))
            .with("aria-pressed", if rate == Some(one) { "true" } else { "false" })
            .text(&format!("{one}/s"))
    };
    let rates = rate.map(|_| {
        let group = el("div", "object-rates").with("role", "group");
        group.with("aria-label", &format!("Requests a second to {name}")).kids(TRAFFIC_RATES.map(choice).into())
    });
    el("div", "object-traffic").key(card.id).with(CARD, &card.id.to_string()).kid(switch).kids_after(rates)
}

/// A drawing that is stretched to its box.
pub(super) fn stretched(class: &str, width: u64, top: i64, height: u64) -> Node {
    let area = format!("0 {top} {width} {height}");
    el("svg", class).with("viewBox", &area).with("preserveAspectRatio", "none").with("aria-hidden", "true")
}

fn bar(card: &Card) -> Node {
    let (mut parts, mut x) = (Vec::new(), 0);
    for (health, size) in &card.bar {
        parts.push(el("path", state(*health)).with("d", &format!("M{x} 1h{size}v3H{x}z")));
        x += u64::from(*size);
    }
    parts.extend(card.mark.map(|mark| el("path", "object-mark").with("d", &format!("M{mark} 0v5"))));
    stretched("object-bar", x.max(1), 0, 5).kids(parts)
}

/// What a card shows of its requests.
fn traffic(card: &Card, meter: &Meter, look: Look) -> Vec<Node> {
    let is_policy = card.subject.kind == "NetworkPolicy";
    let count = |class: &str, number: u32, sign: &str, word: &str| {
        let node = el("span", class);
        (number > 0).then(|| match look {
            Look::Row => {
                node.kid(el("span", "").text(&format!("{sign}{number}"))).kid(el("span", "visually-hidden").text(word))
            }
            _ => node.text(&format!("{number} {word}")),
        })
    };
    let failed = count("object-failed", meter.failed, "✕", if is_policy { "blocked" } else { "failed" });
    let mut counts: Vec<Node> =
        count("object-answered", meter.answered, "✓", "answered").into_iter().chain(failed).collect();
    let span = if meter.span == METER_SECONDS {
        "in the last minute".to_owned()
    } else {
        format!("in the last {} s", meter.span)
    };
    if look != Look::Row && !counts.is_empty() {
        counts.push(el("span", "object-span").text(&span));
    }
    let mut all: Vec<Node> = (!meter.seconds.is_empty()).then(|| chart(&meter.seconds)).into_iter().collect();
    all.push(el("span", "object-counts").with("title", &format!("Requests {span}")).kids(counts));
    all.extend((!meter.failure.is_empty()).then(|| el("span", "object-trouble object-failed").text(&meter.failure)));
    all
}

/// A bar for each second: answered requests rise from the axis, and failed ones hang below it.
fn chart(seconds: &[(u16, u16)]) -> Node {
    let most = seconds.iter().map(|(answered, failed)| u64::from(*answered.max(failed))).fold(TRAFFIC_RATE, u64::max);
    let bars = |class: &str, height: fn(&(u16, u16)) -> i32| {
        let drawn = seconds.iter().map(height).enumerate().filter(|(_, height)| *height != 0);
        el("path", class).with("d", &drawn.map(|(x, height)| format!("M{x} 0h1v{height}h-1z")).collect::<String>())
    };
    stretched("object-chart", seconds.len() as u64, -most.cast_signed(), 2 * most)
        .kid(bars("is-good", |(answered, _)| -i32::from(*answered)))
        .kid(bars("is-bad", |(_, failed)| i32::from(*failed)))
        .kid(el("path", "object-axis").with("d", &format!("M0 0H{}", seconds.len())))
}
