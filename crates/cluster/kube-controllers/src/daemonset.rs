//! Runs one pod on each matching node (`pkg/controller/daemon`).

use crate::controller::{Call, Controller, Enqueued, Plan, View, slow_start};
use crate::deployment::scaled_value;
use crate::{history, pods, replicaset};
use json::{Map, Value, json};
use kube_api::Object;
use kube_runtime::client::{Change, EventSpec, expression, key, kinds, matches, split};
use kube_types::{NodeSelector, NodeSelectorTerm, NodeSpec, Toleration, Typed};
use sim::Micros;
use sorted::SortedMap;

pub(super) static CONTROLLER: Controller =
    Controller { account: "daemon-set-controller", kind: "DaemonSet", workers: 2, seeds: &[], enqueue, sync };

const VOICE: &str = "daemonset-controller";

fn enqueue(view: &View, change: &Change, enqueued: &mut Enqueued) {
    let Some(object) = change.object() else { return };
    let kind = view.client.kind(change.kind);
    if *kind == kinds::DAEMON_SETS {
        enqueued.push((key(object), Micros::ZERO));
    } else if *kind == kinds::PODS {
        replicaset::enqueue_owners(view, change, &kinds::DAEMON_SETS, enqueued);
    } else if *kind == kinds::NODES
        && change.old.as_ref().map(relevant_fields) != change.new.as_ref().map(relevant_fields)
    {
        enqueued.extend(view.client.cache(&kinds::DAEMON_SETS).all().map(|set| (key(set), Micros::ZERO)));
    }
}

/// The fields of a node that affect DaemonSets.
fn relevant_fields(node: &Object) -> (Option<&Map>, NodeSpec<'_>) {
    (node.label_map(), node.as_node().spec())
}

/// The tolerations of the pods, including the default ones (`AddOrUpdateDaemonPodTolerations`).
fn tolerations(set: &Object) -> Vec<Value> {
    let mut all = set.as_daemon_set().spec().template().spec().tolerations().to_vec();
    let mut more = vec![("not-ready", "NoExecute"), ("unreachable", "NoExecute")];
    more.extend(["disk-pressure", "memory-pressure", "pid-pressure", "unschedulable"].map(|name| (name, "NoSchedule")));
    if set.as_daemon_set().spec().template().spec().host_network() {
        more.push(("network-unavailable", "NoSchedule"));
    }
    for (name, effect) in more {
        let key = format!("node.kubernetes.io/{name}");
        if !all.iter().map(Toleration::of).any(|toleration| {
            toleration.key() == key.as_str() && toleration.effect() == effect && toleration.operator() == "Exists"
        }) {
            all.push(json!({ "key": key, "operator": "Exists", "effect": effect }));
        }
    }
    all
}

/// The scheduling constraints of the pods, which are read once for all nodes.
struct SchedulingConstraints<'a> {
    name: &'a str,
    selector: &'a Value,
    /// The required node affinity.
    required: NodeSelector<'a>,
    tolerations: Vec<Value>,
}

impl<'a> SchedulingConstraints<'a> {
    fn by(set: &'a Object) -> Self {
        let spec = set.as_daemon_set().spec().template().spec();
        Self {
            name: spec.node_name(),
            selector: spec.node_selector().json(),
            required: spec.affinity().node_affinity().required_during_scheduling_ignored_during_execution(),
            tolerations: tolerations(set),
        }
    }

    /// Whether a node should run a pod, and whether an existing pod can stay there.
    fn node_should_run_pod(&self, node: &Object) -> (bool, bool) {
        let term_fits = |term: NodeSelectorTerm| {
            let own_name: Map = [("metadata.name".to_owned(), node.name().into())].into_iter().collect();
            let (labels, fields) = (term.match_expressions(), term.match_fields());
            !(labels.is_empty() && fields.is_empty())
                && labels.iter().all(|label| expression(label.json(), node.label_map()))
                && fields.iter().all(|field| expression(field.json(), Some(&own_name)))
        };
        let mut terms = self.required.node_selector_terms().iter();
        let is_wanted = (self.name.is_empty() || self.name == node.name())
            && matches(self.selector, node.label_map())
            && (!self.required.is_set() || terms.any(term_fits));
        if !is_wanted {
            return (false, false);
        }
        let taints = node.as_node().spec().taints();
        let tolerates = |taint| self.tolerations.iter().any(|one| pods::tolerates(Toleration::of(one), taint));
        let repels = |effect: &str| taints.iter().any(|taint| taint.effect() == effect && !tolerates(taint));
        (!repels("NoSchedule") && !repels("NoExecute"), !repels("NoExecute"))
    }
}

/// The node on which a pod runs or will run.
fn node_of(pod: &Object) -> &str {
    let bound = pod.as_pod().spec().node_name();
    if !bound.is_empty() {
        return bound;
    }
    let required = pod.as_pod().spec().affinity().node_affinity().required_during_scheduling_ignored_during_execution();
    let term = required.node_selector_terms().first();
    term.and_then(|term| term.match_fields().first()?.values().first()).unwrap_or_default()
}

fn sync(view: &mut View, place: &str) -> Plan {
    let mut plan = Plan::default();
    let (namespace, name) = split(place);
    let view = &*view;
    let Some(set) = view.client.cache(&kinds::DAEMON_SETS).get(namespace, name) else { return plan };
    if set.is_terminating() {
        return plan;
    }
    let history = history::sync(view, &kinds::DAEMON_SETS, set, &mut plan);
    let claimed = replicaset::claim_pods(view, &kinds::DAEMON_SETS, set, &mut plan);
    let mut by_node: SortedMap<&str, Vec<&Object>> = SortedMap::new();
    for pod in &claimed {
        by_node.entry(node_of(pod)).or_default().push(pod);
    }
    let (mut creates, mut deletes) = (Vec::new(), Vec::new());
    let wanted = SchedulingConstraints::by(set);
    let nodes = view.client.cache(&kinds::NODES).all();
    let nodes: Vec<(&Object, (bool, bool))> = nodes.map(|node| (node, wanted.node_should_run_pod(node))).collect();
    plan.scanned(nodes.len());
    for (node, (should, may)) in nodes.iter().copied() {
        let node_pods = by_node.get(node.name()).map_or(&[][..], Vec::as_slice);
        if should && node_pods.is_empty() {
            creates.push(create(set, node, &history.hash));
        }
        if !may {
            deletes.extend(node_pods.iter().filter(|pod| !pod.is_terminating()).map(|pod| delete(set, pod)));
        } else {
            // Failed pods are replaced. Of several pods on a node, all but the oldest are deleted.
            let failed = |pod: &&&Object| pod.as_pod().status().phase() == "Failed" && !pod.is_terminating();
            for pod in node_pods.iter().filter(failed) {
                let message = format!(
                    "Found failed daemon pod {}/{} on node {}, will try to kill it",
                    namespace,
                    pod.name(),
                    node.name()
                );
                plan.events.push(EventSpec::warning(set, VOICE, "FailedDaemonPod", message));
                deletes.push(delete(set, pod));
            }
            let mut running: Vec<&Object> = node_pods.iter().copied().filter(|pod| pods::is_active(pod)).collect();
            running.sort_by_key(|&pod| (pod.object_meta().creation_timestamp(), pod.name()));
            let extra = if surge(set, 1) > 0 {
                surplus(view, set, &running, &history.hash)
            } else {
                running.into_iter().skip(1).collect()
            };
            deletes.extend(extra.into_iter().map(|pod| delete(set, pod)));
        }
    }
    if creates.is_empty() && deletes.is_empty() && set.as_daemon_set().spec().update_strategy().r#type() != "OnDelete" {
        let wanted = nodes.iter().filter(|(_, (should, _))| *should).map(|(node, _)| *node).collect::<Vec<_>>();
        match surge(set, wanted.len()) {
            0 => deletes.extend(pods_to_replace(view, set, &wanted, &by_node, &history.hash)),
            most => creates.extend(pods_to_add(view, set, &wanted, &by_node, &history.hash, most)),
        }
    }
    slow_start(&mut plan, creates);
    plan.step(deletes);
    update_status(view, set, &nodes, &by_node, &history.hash, &mut plan);
    plan
}

/// The number of nodes that can run an old and a new pod during an update (`maxSurge`).
fn surge(set: &Object, nodes: usize) -> usize {
    let value = set.as_daemon_set().spec().update_strategy().rolling_update().max_surge();
    usize::try_from(scaled_value(value, nodes as i64, true).unwrap_or(0)).unwrap_or(0)
}

/// Whether a pod has been ready for long enough.
fn is_available(view: &View, set: &Object, pod: &Object) -> bool {
    pods::availability(view, pod, set.as_daemon_set().spec().min_ready_seconds()).is_ok()
}

/// The running pods of a node that have to go if updates can surge: an old pod stays while it is ready and the new one is
/// not available.
fn surplus<'a>(view: &View, set: &Object, running: &[&'a Object], hash: &str) -> Vec<&'a Object> {
    let (new, old): (Vec<&Object>, Vec<&Object>) =
        running.iter().partition(|pod| pod.label(history::HASH) == Some(hash));
    let mut gone: Vec<&Object> = new.iter().skip(1).chain(old.iter().skip(1)).copied().collect();
    if let (Some(new), Some(old)) = (new.first(), old.first())
        && (!pods::is_ready(old) || is_available(view, set, new))
    {
        gone.push(old);
    }
    gone
}

/// New pods beside old ones, on at most `most` nodes at a time. Old pods that are not available do not count.
fn pods_to_add(
    view: &View,
    set: &Object,
    nodes: &[&Object],
    by_node: &SortedMap<&str, Vec<&Object>>,
    hash: &str,
    most: usize,
) -> Vec<Call> {
    let (mut surging, mut broken, mut others) = (0, Vec::new(), Vec::new());
    for node in nodes {
        let running = by_node.get(node.name()).into_iter().flatten().filter(|pod| pods::is_active(pod));
        let (new, old): (Vec<&Object>, Vec<&Object>) = running.partition(|pod| pod.label(history::HASH) == Some(hash));
        match (new.first(), old.first()) {
            (Some(new), Some(_)) => surging += usize::from(!is_available(view, set, new)),
            (None, Some(old)) if is_available(view, set, old) => others.push(*node),
            (None, Some(_)) => broken.push(*node),
            (_, None) => {}
        }
    }
    others.truncate(most.saturating_sub(surging));
    broken.into_iter().chain(others).map(|node| create(set, node, hash)).collect()
}

/// Pods with an older template that can be replaced now.
fn pods_to_replace(
    view: &View,
    set: &Object,
    wanted: &[&Object],
    by_node: &SortedMap<&str, Vec<&Object>>,
    hash: &str,
) -> Vec<Call> {
    let value = set.as_daemon_set().spec().update_strategy().rolling_update().max_unavailable();
    let allowed = scaled_value(value, wanted.len() as i64, true).unwrap_or(1).max(1) as usize;
    let (mut missing, mut candidates) = (0, Vec::new());
    for node in wanted {
        let node_pods = by_node.get(node.name()).map_or(&[][..], Vec::as_slice);
        let alive = node_pods.iter().find(|pod| pods::is_active(pod));
        let is_available = alive.is_some_and(|pod| is_available(view, set, pod));
        if !is_available {
            missing += 1;
        }
        if let Some(pod) = alive.filter(|pod| pod.label(history::HASH) != Some(hash)) {
            candidates.push((is_available, *pod));
        }
    }
    // Unavailable pods are replaced first and do not count towards the limit.
    let (available, others): (Vec<_>, Vec<_>) = candidates.into_iter().partition(|(is_available, _)| *is_available);
    let room = allowed.saturating_sub(missing);
    let gone = others.into_iter().chain(available.into_iter().take(room));
    gone.map(|(_, pod)| delete(set, pod)).collect()
}

fn create(set: &Object, node: &Object, hash: &str) -> Call {
    let mut template = set.as_daemon_set().spec().template().json().clone();
    template["metadata"]["labels"][history::HASH] = hash.into();
    let generation = set.annotation("deprecated.daemonset.template.generation").unwrap_or("1");
    template["metadata"]["labels"]["pod-template-generation"] = generation.into();
    let field = json!({ "key": "metadata.name", "operator": "In", "values": [node.name()] });
    let affinity = &mut template["spec"]["affinity"]["nodeAffinity"];
    let required = &mut affinity["requiredDuringSchedulingIgnoredDuringExecution"];
    match required["nodeSelectorTerms"].as_array_mut() {
        Some(terms) => terms.iter_mut().for_each(|term| term["matchFields"] = json!([field])),
        None => *required = json!({ "nodeSelectorTerms": [{ "matchFields": [field] }] }),
    }
    template["spec"]["tolerations"] = tolerations(set).into();
    let pod = pods::from_template(&template, &kinds::DAEMON_SETS, set);
    Call::new(kinds::PODS.create(pod)).with_events(
        EventSpec::normal(set, VOICE, "SuccessfulCreate", "Created pod: {name}"),
        EventSpec::warning(set, VOICE, "FailedCreate", "Error creating: {error}"),
    )
}

fn delete(set: &Object, pod: &Object) -> Call {
    Call::new(kinds::PODS.delete(pod)).with_events(
        EventSpec::normal(set, VOICE, "SuccessfulDelete", format!("Deleted pod: {}", pod.name())),
        EventSpec::warning(set, VOICE, "FailedDelete", "Error deleting: {error}"),
    )
}

fn update_status(
    view: &View,
    set: &Object,
    nodes: &[(&Object, (bool, bool))],
    by_node: &SortedMap<&str, Vec<&Object>>,
    hash: &str,
    plan: &mut Plan,
) {
    let min_ready = set.as_daemon_set().spec().min_ready_seconds();
    let (mut wanted, mut current, mut misplaced, mut ready, mut available, mut updated) = (0, 0, 0, 0, 0, 0);
    for (node, (should, _)) in nodes {
        let node_pods = by_node.get(node.name()).map_or(&[][..], Vec::as_slice);
        if !*should {
            misplaced += i64::from(!node_pods.is_empty());
            continue;
        }
        wanted += 1;
        let Some(pod) = node_pods.iter().min_by_key(|pod| pod.object_meta().creation_timestamp().to_owned()) else {
            continue;
        };
        current += 1;
        ready += i64::from(pods::is_ready(pod));
        match pods::availability(view, pod, min_ready) {
            Ok(()) => available += 1,
            Err(Some(wait)) => plan.requeue_after(wait),
            Err(None) => {}
        }
        updated += i64::from(pod.label(history::HASH) == Some(hash));
    }
    plan.compared(wanted as usize, current as usize);
    let mut status = json!({ "currentNumberScheduled": current, "numberMisscheduled": misplaced,
        "desiredNumberScheduled": wanted, "numberReady": ready,
        "observedGeneration": set.object_meta().generation() });
    for (field, count) in
        [("updatedNumberScheduled", updated), ("numberAvailable", available), ("numberUnavailable", wanted - available)]
    {
        if count > 0 {
            status[field] = count.into();
        }
    }
    if *set.as_daemon_set().status().json() != status {
        plan.then_always(kinds::DAEMON_SETS.update_status(set.with("status", status)));
    }
}
