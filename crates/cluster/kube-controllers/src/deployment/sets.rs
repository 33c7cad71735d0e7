//! The ReplicaSets of a Deployment: the one with the current template, the older ones, and their revisions
//! (`pkg/controller/deployment/util/deployment_util.go`).

use super::VOICE;
use crate::controller::{Call, Plan, View};
use crate::pods;
use json::{Value, json};
use kube_api::{Object, Patch};
use kube_runtime::client::{EventSpec, kinds, selects};
use kube_types::{PodTemplateSpec, ReplicaSetStatus, Typed};

pub(super) const REVISION: &str = "deployment.kubernetes.io/revision";
const HISTORY: &str = "deployment.kubernetes.io/revision-history";
const DESIRED: &str = "deployment.kubernetes.io/desired-replicas";
const MAXIMUM: &str = "deployment.kubernetes.io/max-replicas";
const HASH: &str = "pod-template-hash";

/// A ReplicaSet with its planned changes.
#[derive(Clone, Debug)]
pub(super) struct Set {
    pub(super) object: Object,
    /// The desired number of replicas.
    pub(super) replicas: i64,
    annotations: Vec<(&'static str, String)>,
    /// The annotations to copy from the Deployment.
    copied: Vec<(String, Value)>,
    /// The Deployment's `minReadySeconds`, if the ReplicaSet has another value.
    min_ready: Option<i64>,
}

impl Set {
    fn new(object: &Object) -> Self {
        let replicas = object.as_replica_set().spec().replicas().unwrap_or(0);
        Self { object: object.clone(), replicas, annotations: Vec::new(), copied: Vec::new(), min_ready: None }
    }

    pub(super) fn status(&self) -> ReplicaSetStatus<'_> {
        self.object.as_replica_set().status()
    }

    pub(super) fn available(&self) -> i64 {
        self.status().available_replicas()
    }

    pub(super) fn revision(&self) -> i64 {
        number(&self.object, REVISION)
    }

    /// The Deployment's number of replicas when this ReplicaSet was last scaled.
    pub(super) fn desired(&self) -> Option<i64> {
        self.object.annotation(DESIRED)?.parse().ok()
    }

    /// The Deployment's maximum number of pods at that time.
    pub(super) fn maximum(&self) -> Option<i64> {
        self.object.annotation(MAXIMUM)?.parse().ok()
    }

    fn created(&self) -> (String, String) {
        (self.object.object_meta().creation_timestamp().to_owned(), self.object.name().to_owned())
    }
}

fn number(object: &Object, annotation: &str) -> i64 {
    object.annotation(annotation).and_then(|text| text.parse().ok()).unwrap_or(0)
}

/// The ReplicaSets of a Deployment. The old ones are sorted by creation time.
pub(super) struct Sets {
    pub(super) old: Vec<Set>,
    pub(super) new: Option<Set>,
}

impl Sets {
    /// The Deployment's ReplicaSets. Matching ones without a controller are adopted.
    pub(super) fn of(view: &View, deployment: &Object, plan: &mut Plan) -> Self {
        let cache = view.client.cache(&kinds::REPLICA_SETS);
        let selector = deployment.as_deployment().spec().selector().json();
        let fits = |set: &&Object| selects(selector, set.label_map());
        let owned = cache.owned_by(deployment.uid());
        let mut sets: Vec<Set> = owned.filter(fits).map(Set::new).collect();
        if !deployment.is_terminating() {
            let free = |set: &&Object| set.controller().is_none() && !set.is_terminating() && fits(set);
            let mut calls = Vec::new();
            for set in cache.free_in(deployment.namespace()).filter(free) {
                let owners: Vec<Value> = [pods::owner(&kinds::DEPLOYMENTS, deployment)].into();
                let patch = json!({ "metadata": { "ownerReferences": owners, "uid": set.uid() } });
                let request = kinds::REPLICA_SETS.patch(Patch::Merge, set.namespace(), set.name(), patch);
                calls.push(Call::new(request));
            }
            plan.step(calls);
        }
        sets.sort_by_cached_key(Set::created);
        let template = template(deployment.as_deployment().spec().template());
        let of_now =
            sets.iter().position(|set| self::template(set.object.as_replica_set().spec().template()) == template);
        let new = of_now.map(|index| sets.remove(index));
        Self { old: sets, new }
    }

    pub(super) fn all(&self) -> impl Iterator<Item = &Set> {
        self.old.iter().chain(&self.new)
    }

    pub(super) fn all_mut(&mut self) -> impl Iterator<Item = &mut Set> {
        self.old.iter_mut().chain(&mut self.new)
    }

    /// The total number of desired replicas.
    pub(super) fn replicas(&self) -> i64 {
        self.all().map(|set| set.replicas).sum()
    }

    /// The total of a field in their statuses.
    pub(super) fn sum<'a>(&'a self, field: fn(ReplicaSetStatus<'a>) -> i64) -> i64 {
        self.all().map(|set| field(set.status())).sum()
    }

    /// Sets the revision of the new ReplicaSet and copies the Deployment's annotations and `minReadySeconds`
    /// (`getNewReplicaSet`).
    pub(super) fn number(&mut self, deployment: &Object) {
        let next = self.old.iter().map(Set::revision).max().unwrap_or(0) + 1;
        let Some(new) = &mut self.new else { return };
        if new.revision() < next {
            let before = new.object.annotation(REVISION).unwrap_or_default();
            let history = new.object.annotation(HISTORY).unwrap_or_default();
            if !before.is_empty() {
                let history = if history.is_empty() { before.to_owned() } else { format!("{history},{before}") };
                new.annotations.push((HISTORY, history));
            }
            new.annotations.push((REVISION, next.to_string()));
        }
        new.copied = copied(deployment)
            .filter(|(key, value)| new.object.annotation(key) != value.as_str())
            .map(|(key, value)| (key.to_string(), value.clone()))
            .collect();
        let min_ready = |object: &Object| pods::workload_spec(object).min_ready_seconds();
        new.min_ready = Some(min_ready(deployment)).filter(|seconds| *seconds != min_ready(&new.object));
    }

    /// Plans the updates of changed ReplicaSets, one after the other.
    pub(super) fn write(&self, deployment: &Object, plan: &mut Plan) {
        let (wanted, surge) = (replicas(deployment), max_surge(deployment));
        for set in self.all() {
            let before = set.object.as_replica_set().spec().replicas().unwrap_or(0);
            let mut annotations = set.annotations.clone();
            let is_scaled = before != set.replicas;
            let is_stale = set.desired() != Some(wanted) || set.maximum() != Some(wanted + surge);
            if is_scaled || (set.replicas > 0 && is_stale) {
                annotations.extend([(DESIRED, wanted.to_string()), (MAXIMUM, (wanted + surge).to_string())]);
            }
            if annotations.is_empty() && set.copied.is_empty() && set.min_ready.is_none() {
                continue;
            }
            let changed = set.object.edit(|object| {
                object["spec"]["replicas"] = set.replicas.into();
                if let Some(seconds) = set.min_ready {
                    object["spec"]["minReadySeconds"] = if seconds > 0 { seconds.into() } else { Value::Null };
                }
                for (key, value) in &annotations {
                    object["metadata"]["annotations"][*key] = value.as_str().into();
                }
                for (key, value) in &set.copied {
                    object["metadata"]["annotations"][key] = value.clone();
                }
            });
            let mut call = Call::new(kinds::REPLICA_SETS.update(changed));
            if is_scaled {
                call.done = Some(scaled(deployment, set.object.name(), before, set.replicas));
            }
            plan.step(vec![call]);
        }
    }
}

fn scaled(deployment: &Object, name: &str, before: i64, now: i64) -> EventSpec {
    let direction = if now > before { "up" } else { "down" };
    let message = format!("Scaled {direction} replica set {name} from {before} to {now}");
    EventSpec::normal(deployment, VOICE, "ScalingReplicaSet", message)
}

/// The annotations of the Deployment that its ReplicaSets get.
fn copied(deployment: &Object) -> impl Iterator<Item = (&json::Key, &Value)> {
    let own = [REVISION, HISTORY, DESIRED, MAXIMUM, "deprecated.deployment.rollback.to"];
    let skipped = move |key: &str| key == "kubectl.kubernetes.io/last-applied-configuration" || own.contains(&key);
    deployment.object_meta().annotations().as_map().into_iter().flatten().filter(move |(key, _)| !skipped(key))
}

/// A template without the hash label.
fn template(template: PodTemplateSpec) -> Value {
    let mut template = template.json().clone();
    if let Some(labels) = template.pointer_mut("/metadata/labels").and_then(Value::as_object_mut) {
        labels.remove(HASH);
    }
    template
}

/// The request that creates the ReplicaSet for the current template, with its name.
pub(super) fn create(deployment: &Object, sets: &Sets) -> (Call, String, i64) {
    let mut template = deployment.as_deployment().spec().template().json().clone();
    let collisions = deployment.as_deployment().status().collision_count().unwrap_or(0);
    let hash = encoded_hash(&format!("{}{collisions}", sorted(&template)));
    let name = format!("{}-{hash}", deployment.name());
    template["metadata"]["labels"][HASH] = hash.as_str().into();
    let mut selector = deployment.as_deployment().spec().selector().json().clone();
    selector["matchLabels"][HASH] = hash.as_str().into();
    let (wanted, surge) = (replicas(deployment), max_surge(deployment));
    let count = match is_rolling(deployment) {
        true => (wanted + surge - sets.replicas()).clamp(0, wanted),
        false => wanted,
    };
    let revision = sets.old.iter().map(Set::revision).max().unwrap_or(0) + 1;
    let mut annotations = json::Map::new();
    annotations.extend(copied(deployment).map(|(key, value)| (key.clone(), value.clone())));
    for (key, value) in [(DESIRED, wanted), (MAXIMUM, wanted + surge), (REVISION, revision)] {
        annotations.insert(key, value.to_string().into());
    }
    let mut set = json!({
        "kind": "ReplicaSet", "apiVersion": "apps/v1",
        "metadata": { "name": name, "namespace": deployment.namespace(), "labels": template.object_meta().labels(),
            "annotations": annotations, "ownerReferences": [pods::owner(&kinds::DEPLOYMENTS, deployment)] },
        "spec": { "replicas": count, "selector": selector, "template": template },
    });
    if let seconds @ 1.. = deployment.as_deployment().spec().min_ready_seconds() {
        set["spec"]["minReadySeconds"] = seconds.into();
    }
    let mut call = Call::new(kinds::REPLICA_SETS.create(set));
    if count > 0 {
        call.done = Some(scaled(deployment, &name, 0, count));
    }
    (call, name, revision)
}

/// The value as text, independent of the order of its fields.
fn sorted(value: &Value) -> String {
    match value {
        Value::Object(fields) => {
            let mut fields: Vec<String> =
                fields.iter().map(|(key, value)| format!("{key:?}:{}", sorted(value))).collect();
            fields.sort();
            format!("{{{}}}", fields.join(","))
        }
        Value::Array(list) => format!("[{}]", list.iter().map(sorted).collect::<Vec<_>>().join(",")),
        plain => plain.to_string(),
    }
}

/// A hash of a text in characters that form no words (FNV-1a, `rand.SafeEncodeString`).
pub(in super::super) fn encoded_hash(text: &str) -> String {
    const ALPHABET: &[u8] = b"bcdfghjklmnpqrstvwxz2456789";
    let hash = fnv1a::Fnv32::of(text.as_bytes());
    hash.to_string().bytes().map(|digit| char::from(ALPHABET[usize::from(digit) % ALPHABET.len()])).collect()
}

pub(super) fn replicas(deployment: &Object) -> i64 {
    deployment.as_deployment().spec().replicas().unwrap_or(1)
}

pub(super) fn is_rolling(deployment: &Object) -> bool {
    deployment.as_deployment().spec().strategy().r#type() != "Recreate"
}

/// The number of pods that can exist above the desired number.
pub(super) fn max_surge(deployment: &Object) -> i64 {
    if is_rolling(deployment) { resolve_fenceposts(deployment).0 } else { 0 }
}

/// The number of desired pods that can be unavailable.
pub(super) fn max_unavailable(deployment: &Object) -> i64 {
    if !is_rolling(deployment) || replicas(deployment) == 0 {
        return 0;
    }
    resolve_fenceposts(deployment).1.min(replicas(deployment))
}

/// Both limits as numbers. The surge is rounded up, the other one down, and they cannot both be zero
/// (`ResolveFenceposts`).
fn resolve_fenceposts(deployment: &Object) -> (i64, i64) {
    let limits = deployment.as_deployment().spec().strategy().rolling_update();
    let wanted = replicas(deployment);
    let surge = scaled_value(limits.max_surge(), wanted, true).unwrap_or(0);
    let unavailable = scaled_value(limits.max_unavailable(), wanted, false).unwrap_or(0);
    if surge == 0 && unavailable == 0 { (0, 1) } else { (surge, unavailable) }
}

/// A number, or a percentage of `of` (`intstr.GetScaledValueFromIntOrPercent`).
pub(in super::super) fn scaled_value(value: &Value, of: i64, round_up: bool) -> Option<i64> {
    match value {
        Value::Number(number) => number.as_i64(),
        Value::String(text) => {
            let percent: i64 = text.strip_suffix('%')?.parse().ok()?;
            Some((of * percent + if round_up { 99 } else { 0 }) / 100)
        }
        _ => None,
    }
}
