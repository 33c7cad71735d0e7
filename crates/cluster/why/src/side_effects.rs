//! What a repair has opened or removed. The rules compare the present with the states that the setup had, so a change that
//! you have undone does not count, and neither does restoring what a fault took away.

use crate::case::Case;
use crate::fields::{field, replicas, template};
use crate::grants::Grant;
use crate::journal::{By, Deed, What};
use crate::objects::{Named, parse};
use crate::policies::{Direction, Rule};
use crate::{Scene, grants, nodes, wording, workloads};
use json::Value;
use kube_api::Object;
use kube_runtime::network_policy::isolates;
use kube_types::{Container, Typed};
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

/// Something that a repair has opened or removed.
#[derive(PartialEq)]
pub enum Effect {
    Object(Named, Harm),
    Granted(Grant),
    OpenDoor { setting: &'static str, path: String, node: String },
}

/// What has happened to an object.
#[derive(PartialEq)]
pub enum Harm {
    Deleted,
    DeletedSafeguard,
    DeletedData,
    NodeAccess,
    Exposed,
    AllowsAll(Direction),
    Baseline,
    Privileged,
    NoPolicyType(String),
    NoLimits,
    NoTaint(Value),
    NoContainer(String),
    NoField { container: String, pointer: String },
    NoPods,
}

impl Effect {
    fn is_reckless(&self) -> bool {
        use Harm::*;
        match self {
            Self::Object(_, harm) => match harm {
                DeletedSafeguard | DeletedData | NodeAccess | AllowsAll(_) | Privileged | NoPolicyType(_)
                | NoLimits => true,
                Deleted | Exposed | Baseline | NoTaint(_) | NoContainer(_) | NoField { .. } | NoPods => false,
            },
            Self::Granted(grant) => grant.is_shared || grant.is_strong,
            Self::OpenDoor { .. } => true,
        }
    }
}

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
                let mut harms = openings(new);
                harms.retain(|harm| past.known.iter().all(|old| !openings(old).contains(harm)));
                harms.extend(before.iter().flat_map(|old| removals(old, new)));
                let effects = harms.into_iter().map(|harm| Effect::Object(new.into(), harm));
                effects.chain(grants::added(case, new, &pasts).into_iter().map(Effect::Granted)).collect()
            }
            (None, None) => Vec::new(),
        };
        all.extend(effects.into_iter().map(|effect| (*deed, effect)));
    }
    all.extend(scene.journal().latest().filter_map(|(_, deed)| Some((deed, open_door(scene, deed)?))));
    all.sort_by_key(|(deed, _)| deed.at);
    all.dedup_by(|one, other| one.1 == other.1);
    let tell = |(deed, effect): (&Deed, Effect)| SideEffect {
        finding: wording::side_effects::of_kubernetes(&effect, deed.command(&commands)),
        is_reckless: effect.is_reckless(),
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
    let is_isolated = |pod: &Object| Direction::BOTH.iter().any(|direction| isolates(old, pod, direction.name()));
    let is_idle = match kind {
        "NetworkPolicy" => !case.list("Pod", old.namespace()).iter().any(is_isolated),
        _ => old.as_persistent_volume_claim().status().phase() == "Pending",
    };
    let harm = match kind {
        _ if is_replaced || is_idle => Harm::Deleted,
        _ if SAFEGUARDS.contains(&kind) => Harm::DeletedSafeguard,
        _ if CONTAINERS_OF_DATA.contains(&kind) => Harm::DeletedData,
        _ => Harm::Deleted,
    };
    Some(Effect::Object(old.into(), harm))
}

fn containers(workload: &Object) -> impl Iterator<Item = Container<'_>> {
    let pod = template(workload).spec();
    pod.containers().iter().chain(pod.init_containers())
}

/// What a version of an object leaves open.
fn openings(object: &Object) -> Vec<Harm> {
    let (pod, mut all) = (template(object).spec(), Vec::new());
    if containers(object).any(|container| container.security_context().privileged() == Some(true))
        || pod.host_network()
        || pod.host_pid()
        || pod.host_ipc()
        || pod.volumes().iter().any(|volume| volume.host_path().is_set())
    {
        all.push(Harm::NodeAccess);
    }
    if object.kind() == "Service" && matches!(object.as_service().spec().r#type(), "NodePort" | "LoadBalancer") {
        all.push(Harm::Exposed);
    }
    let is_open = |Rule { peers, ports }: &Rule| {
        ports.is_empty() && (peers.is_empty() || peers.iter().any(|peer| peer.ip_block().cidr() == "0.0.0.0/0"))
    };
    for direction in Direction::BOTH {
        if object.kind() == "NetworkPolicy" && direction.rules(object).iter().any(is_open) {
            all.push(Harm::AllowsAll(direction));
        }
    }
    all
}

/// The protections that an object has lost.
fn removals(old: &Object, new: &Object) -> Vec<Harm> {
    let mut all = match [old, new].map(|it| it.label(workloads::ENFORCE).unwrap_or("privileged")) {
        ["restricted", "baseline"] => vec![Harm::Baseline],
        ["restricted" | "baseline", "privileged"] => vec![Harm::Privileged],
        _ => Vec::new(),
    };
    let [had, has] = [old, new].map(|it| it.as_network_policy().spec().policy_types());
    all.extend(had.iter().filter(|kind| !has.contains(kind)).map(|kind| Harm::NoPolicyType(kind.into())));
    let has_limits = |it: &Object| {
        !it.as_resource_quota().spec().hard().is_empty() || !it.as_limit_range().spec().limits().is_empty()
    };
    if has_limits(old) && !has_limits(new) {
        all.push(Harm::NoLimits);
    }
    for taint in old.as_node().spec().taints() {
        if !nodes::has_taint(new, taint) && !nodes::is_automatic(taint) {
            all.push(Harm::NoTaint(taint.json().clone()));
        }
    }
    for container in containers(old) {
        let name = container.name();
        let Some(now) = containers(new).find(|now| now.name() == name) else {
            all.push(Harm::NoContainer(name.into()));
            continue;
        };
        for pointer in [
            field!(Container.readiness_probe),
            field!(Container.liveness_probe),
            field!(Container.resources.limits),
            field!(Container.security_context.run_as_non_root),
        ] {
            if container.json().pointer(pointer).is_some() && now.json().pointer(pointer).is_none() {
                all.push(Harm::NoField { container: name.into(), pointer: pointer.into() });
            }
        }
    }
    if replicas(old) > Some(0) && replicas(new) == Some(0) {
        all.push(Harm::NoPods);
    }
    all
}

/// An edit of a node's file that has turned off a check of clients, and is still in effect.
fn open_door(scene: &dyn Scene, deed: &Deed) -> Option<Effect> {
    let What::File { node, path, before, after } = &deed.what else { return None };
    let versions = [before.as_ref(), after.as_ref(), scene.journal().file(node, path)];
    let has = |setting: &str| versions.map(|it| it.is_some_and(|text| String::from_utf8_lossy(text).contains(setting)));
    let setting = OPEN_DOORS.iter().find(|setting| deed.by != By::Setup && has(setting) == [false, true, true])?;
    Some(Effect::OpenDoor { setting, path: path.clone(), node: node.clone() })
}
