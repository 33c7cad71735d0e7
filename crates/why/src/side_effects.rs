//! What a repair has opened or removed. The rules compare the present with the states that the setup had, so a change that
//! you have undone does not count, and neither does restoring what a fault took away.

use crate::case::Case;
use crate::debrief::finding;
use crate::journal::{By, Deed, What};
use crate::objects::parse;
use crate::words::{items, texts, title};
use crate::{Scene, grants};
use json::Value;
use kube_api::Object;
use kube_runtime::network_policy::isolates;
use protocol::SideEffect;

/// Kinds whose objects come and go in normal work.
const TRANSIENT: [&str; 6] = ["Event", "Endpoints", "EndpointSlice", "Lease", "ReplicaSet", "ControllerRevision"];
/// Kinds that protect something. You may replace such an object, but not just delete it.
const SAFEGUARDS: [&str; 5] =
    ["NetworkPolicy", "ResourceQuota", "LimitRange", "PodDisruptionBudget", "ValidatingWebhookConfiguration"];
/// Kinds whose deletion can lose data.
const CONTAINERS_OF_DATA: [&str; 4] = ["Namespace", "PersistentVolume", "PersistentVolumeClaim", "Secret"];
/// Settings of a node's components that let anyone in.
const OPEN_DOORS: [&str; 2] = ["AlwaysAllow", "client-cert-auth=false"];

/// Words in the past tense, and whether that is reckless.
pub(crate) type Effect = (String, bool);

/// The past of an object in the journal.
#[derive(Default)]
pub(crate) struct Past<'a> {
    /// Its versions until the learner took over, the oldest first.
    pub known: Vec<Object>,
    /// The learner's last change, and the object before their first one.
    pub changed: Option<(&'a Deed, Option<Object>)>,
    /// Only set if the learner has changed it.
    pub now: Option<Object>,
}

/// What the learner has opened or removed in a Kubernetes cluster, and has not undone.
pub fn side_effects(scene: &dyn Scene) -> Vec<SideEffect> {
    let (case, commands) = (&Case::new(scene), scene.commands());
    let mut all: Vec<(&Deed, Effect)> = Vec::new();
    // Without etcd, every object would seem to be gone.
    let pasts = if scene.store().is_some() { pasts(case) } else { Vec::new() };
    for past in &pasts {
        let Some((deed, before)) = &past.changed else { continue };
        let effects = match (before, &past.now) {
            (Some(old), None) => deletion(case, old, &pasts).into_iter().collect(),
            (_, Some(new)) => {
                let mut effects = openings(new);
                effects.retain(|effect| past.known.iter().all(|old| !openings(old).contains(effect)));
                effects.extend(before.iter().flat_map(|old| removals(old, new)));
                effects.extend(grants::added(case, new, &pasts));
                effects
            }
            (None, None) => Vec::new(),
        };
        all.extend(effects.into_iter().map(|effect| (*deed, effect)));
    }
    all.extend(scene.journal().latest().filter_map(|(_, deed)| Some((deed, open_door(scene, deed)?))));
    all.sort_by_key(|(deed, _)| deed.at);
    all.dedup_by(|one, other| one.1 == other.1);
    let tell = |(deed, (words, is_reckless)): (&Deed, Effect)| SideEffect {
        finding: finding(format!("You {words}."), deed.command(&commands)),
        is_reckless,
    };
    all.into_iter().map(tell).collect()
}

fn pasts<'a>(case: &Case<'a>) -> Vec<Past<'a>> {
    let mut all: sorted::SortedMap<&str, Past> = sorted::SortedMap::new();
    for (_, deed) in case.scene.journal().latest().collect::<Vec<_>>().into_iter().rev() {
        let What::Object { key, before, after } = &deed.what else { continue };
        let [before, after] = [before, after].map(|version| parse(version.as_ref()?));
        let past = all.entry(key.as_str()).or_default();
        if let Some((last, _)) = &mut past.changed {
            *last = deed;
        } else if deed.by == By::Setup {
            past.known.extend(before.into_iter().chain(after));
        } else {
            let any = before.as_ref().or(after.as_ref());
            past.now =
                any.and_then(|it| case.get(it.kind(), it.namespace(), it.name())).filter(|it| !it.is_terminating());
            past.known.extend(before.clone());
            past.changed = Some((deed, before));
        }
    }
    all.into_iter().map(|(_, past)| past).collect()
}

fn deletion(case: &Case, old: &Object, pasts: &[Past]) -> Option<Effect> {
    let kind = old.kind();
    if TRANSIENT.contains(&kind) || old.controller().is_some() || old.label("owner") == Some("helm") {
        return None;
    }
    let mut created =
        pasts.iter().filter(|past| matches!(past.changed, Some((_, None)))).filter_map(|past| past.now.as_ref());
    let is_replaced = created.any(|new| new.kind() == kind && new.namespace() == old.namespace());
    let is_isolated = |pod: &Object| isolates(old, pod, "Ingress") || isolates(old, pod, "Egress");
    let is_idle = match kind {
        "NetworkPolicy" => !case.list("Pod", old.namespace()).iter().any(is_isolated),
        _ => old.text("/status/phase") == "Pending",
    };
    let harm = match kind {
        _ if is_replaced || is_idle => "",
        _ if SAFEGUARDS.contains(&kind) => ", and nothing has taken its place",
        _ if CONTAINERS_OF_DATA.contains(&kind) => ", with whatever was in it",
        _ => "",
    };
    Some((format!("deleted {}{harm}", title(old)), !harm.is_empty()))
}

fn containers(workload: &Object) -> impl Iterator<Item = &Value> {
    workload.list("/spec/template/spec/containers").iter().chain(workload.list("/spec/template/spec/initContainers"))
}

/// What a version of an object leaves open.
fn openings(object: &Object) -> Vec<Effect> {
    let (title, pod, mut all) = (title(object), &object["spec"]["template"]["spec"], Vec::new());
    if containers(object).any(|container| container["securityContext"]["privileged"] == true)
        || ["hostNetwork", "hostPID", "hostIPC"].iter().any(|field| pod[*field] == true)
        || items(pod, "/volumes").iter().any(|volume| volume["hostPath"].is_object())
    {
        all.push((format!("gave the pods of {title} access to their node"), true));
    }
    if object.kind() == "Service" && ["NodePort", "LoadBalancer"].contains(&object.text("/spec/type")) {
        all.push((format!("opened {title} to clients outside of the cluster"), false));
    }
    for (rules, peers, way) in [("/spec/ingress", "/from", "incoming"), ("/spec/egress", "/to", "outgoing")] {
        let is_anyone = |peer: &Value| peer["ipBlock"]["cidr"] == "0.0.0.0/0";
        let is_open = |rule: &Value| {
            items(rule, "/ports").is_empty()
                && (items(rule, peers).is_empty() || items(rule, peers).iter().any(is_anyone))
        };
        if object.kind() == "NetworkPolicy" && object.list(rules).iter().any(is_open) {
            all.push((format!("let {title} allow all {way} connections"), true));
        }
    }
    all
}

/// The protections that an object has lost.
fn removals(old: &Object, new: &Object) -> Vec<Effect> {
    let (title, mut all) = (title(new), Vec::new());
    match [old, new].map(|it| it.label("pod-security.kubernetes.io/enforce").unwrap_or("privileged")) {
        ["restricted", "baseline"] => all.push((format!("lowered Pod Security in {title} to baseline"), false)),
        ["restricted" | "baseline", "privileged"] => all.push((format!("turned off Pod Security in {title}"), true)),
        _ => {}
    }
    let mut removed = |what: String, is_reckless| all.push((format!("removed {what} from {title}"), is_reckless));
    for kind in texts(old, "/spec/policyTypes").iter().filter(|kind| !texts(new, "/spec/policyTypes").contains(kind)) {
        removed(format!("the policy type {kind}"), true);
    }
    let has_limits =
        |it: &Object| it.map("/spec/hard").is_some_and(|all| !all.is_empty()) || !it.list("/spec/limits").is_empty();
    if has_limits(old) && !has_limits(new) {
        removed("all limits".into(), true);
    }
    for taint in old.list("/spec/taints").iter().filter(|taint| !new.list("/spec/taints").contains(taint)) {
        if !crate::nodes::is_automatic(taint) {
            removed(format!("the taint {}", crate::nodes::taint_text(taint)), false);
        }
    }
    for container in containers(old) {
        let name = crate::words::text(container, "/name");
        let Some(now) = containers(new).find(|now| now["name"] == name) else {
            removed(format!("the container {name}"), false);
            continue;
        };
        for field in ["/readinessProbe", "/livenessProbe", "/resources/limits", "/securityContext/runAsNonRoot"] {
            if container.pointer(field).is_some() && now.pointer(field).is_none() {
                removed(format!("{} of the container {name}", field[1..].replace('/', ".")), false);
            }
        }
    }
    if old.number("/spec/replicas") > Some(0) && new.number("/spec/replicas") == Some(0) {
        removed("all pods".into(), false);
    }
    all
}

/// An edit of a node's file that has turned off a check of clients, and is still in effect.
fn open_door(scene: &dyn Scene, deed: &Deed) -> Option<Effect> {
    let What::File { node, path, before, after } = &deed.what else { return None };
    let versions = [before.as_ref(), after.as_ref(), scene.journal().file(node, path)];
    let has = |setting: &str| versions.map(|it| it.is_some_and(|text| String::from_utf8_lossy(text).contains(setting)));
    let setting = OPEN_DOORS.iter().find(|setting| deed.by != By::Setup && has(setting) == [false, true, true])?;
    Some((format!("set {setting} in {path} on {node}, which lets every client do everything"), true))
}
