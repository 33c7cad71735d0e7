//! What each element of the diagram claims, compared with the cluster.

use crate::drawing::{Drawing, Shape, attribute};
use crate::truth::{Truth, is_active, name};
use chaos::stored::Object;
use picture::routes::{End, Route, Traffic};
use std::collections::BTreeSet;
use std::rc::Rc;

/// The Service with the visitors.
pub const VISITED: &str = "website";

type Verdict = Result<(), String>;

fn ensure(holds: bool, claim: &str, fact: impl std::fmt::Debug) -> Verdict {
    if holds { Ok(()) } else { Err(format!("the diagram says {claim:?}, but the cluster has {fact:?}")) }
}

/// Checks that nothing drawn is false.
pub fn is_true(drawing: &Drawing, truth: &Truth) -> Verdict {
    for shape in drawing.shapes() {
        // A row of something that is also drawn elsewhere has another name.
        let name = shape.name.strip_prefix("record of ").unwrap_or(shape.name);
        let stored = |folder: &str| truth.get(folder, &shape.place());
        let is_row = shape.has_class("record");
        let verdict = match name.split_once(' ') {
            Some(("pod", _)) if is_row => pod_row(&shape, &*stored("pods")?, truth),
            Some(("pod", _)) => pod(&shape, &*stored("pods")?, drawing, truth),
            Some(("node", node_name)) => node(&shape, &*truth.get("minions", node_name)?, truth),
            Some(("service", _)) if is_row => service_row(&shape, &*stored("services/specs")?, truth),
            Some(("service", _)) => service(&shape, &*stored("services/specs")?, truth),
            Some(("Deployment", _)) => deployment(&shape, &*stored("deployments")?, truth),
            Some(("ReplicaSet", _)) => replica_set(&shape, &*stored("replicasets")?, truth),
            Some(("Job", _)) => job(&shape, &*stored("jobs")?),
            Some(("Ingress" | "ingress", _)) => ingress(&shape, &*stored("ingress")?),
            Some(("NetworkPolicy", _)) => stored("networkpolicies").map(drop),
            Some(("ConfigMap", _)) if shape.has_class("is-missing") => {
                ensure(stored("configmaps").is_err(), "missing", "it")
            }
            Some(("ConfigMap", _)) => stored("configmaps").map(drop),
            _ if shape.name.starts_with("kube") => process(&shape, truth),
            _ => Ok(()),
        };
        verdict.map_err(|why| format!("{}: {why}", shape.name))?;
    }

    for element in &drawing.elements {
        if let Some(pod) = attribute(element, "aria-label").strip_prefix("You deleted the pod ") {
            let has_deleted = truth.diary.iter().any(|line| line.starts_with("kubectl delete"));
            ensure(has_deleted && truth.get("pods", &format!("default/{pod}")).is_err(), "you deleted it", pod)?;
        }
    }
    drawing.routes.iter().try_for_each(|route| line(route, drawing, truth))
}

/// Checks that a diagram with enough room omits no pod, no cause and no line.
pub fn is_complete(drawing: &Drawing, truth: &Truth) -> Verdict {
    for pod in truth.all("pods") {
        // One that has an owner but no node is only a mark, which the check of its ReplicaSet counts.
        if pod.text("/spec/nodeName").is_empty() && !pod.list("/metadata/ownerReferences").is_empty() {
            continue;
        }
        let shape = drawing.shape(&format!("pod {}", pod.place())).ok_or(format!("{} is not drawn", name(&pod)))?;
        let needs_cause = !pod.is_terminating() && (shape.has_class("m-failing") || shape.has_class("m-unplaced"));
        ensure(!needs_cause || shape.description().contains("; "), shape.description(), "a cause")?;
    }

    let (mut pods, mut addresses) = (BTreeSet::new(), BTreeSet::new());
    for route in &drawing.routes {
        match &route.end {
            End::Pods(names) => pods.extend(names.iter().cloned()),
            End::DeadAddress(address) => addresses.extend([address.clone()]),
            End::Entrance | End::Other => {}
        }
    }
    let (listed, dead) = truth.destinations(VISITED);
    ensure(pods == listed, &format!("lines to {pods:?}"), ("rules for", listed))?;
    ensure(dead.is_empty() || !dead.is_disjoint(&addresses), "no dead address", ("rules for", dead))
}

fn line(route: &Route, drawing: &Drawing, truth: &Truth) -> Verdict {
    if route.traffic == Traffic::Blocked {
        ensure(!truth.all("networkpolicies").is_empty(), "a policy blocks it", "no policy")?;
    }

    match &route.end {
        End::Pods(names) => names.iter().try_for_each(|pod_name| {
            let namespace = truth.wired.namespace;
            let (listed, _) = truth.destinations_in(namespace, truth.wired.name);
            ensure(listed.contains(pod_name), &format!("a line to {pod_name}"), ("rules for", listed))?;

            let node = truth.get("pods", &format!("{namespace}/{pod_name}"))?.text("/spec/nodeName").to_owned();
            let is_off = truth.unpowered == Some(&node);
            ensure(!is_off || route.traffic != Traffic::Answered, &format!("{pod_name} answers"), "no power")?;

            // Pods that share a tile also share the line to it.
            let own_tile =
                drawing.shape(&format!("pod {namespace}/{pod_name}")).filter(|shape| shape.has_class("tile"));
            let target = own_tile.or_else(|| drawing.shape(&format!("node {node}")));
            let arrives = target.zip(route.way.last()).is_some_and(|(shape, end)| shape.touches(*end));
            ensure(arrives, &format!("a line along {:?}", route.way), (pod_name, "elsewhere"))
        }),
        End::DeadAddress(address) => {
            let is_dead = truth.all("services/specs").iter().any(|it| truth.destinations(name(it)).1.contains(address));
            ensure(is_dead, &format!("{address} is dead"), "a pod there, or no such rules")
        }
        End::Entrance | End::Other => Ok(()),
    }
}

fn process(shape: &Shape, truth: &Truth) -> Verdict {
    let is_paused = truth.paused.iter().any(|process| process == shape.name);
    let is_off = truth.unpowered.is_some_and(|node| shape.name.ends_with(node));

    ensure(shape.has_class("is-paused") == is_paused, shape.description(), ("paused", is_paused))?;
    // A node without power has one sign of trouble, and its components are only outlines.
    let looks_off = shape.has_class("absent") && !shape.description().starts_with("running");
    ensure(looks_off == is_off, shape.description(), ("no power", is_off))
}

fn node(shape: &Shape, node: &Object, truth: &Truth) -> Verdict {
    let words = shape.description();
    let facts = [
        ("no power", truth.unpowered == Some(name(node))),
        ("NotReady", node.condition("Ready") != "True"),
        ("SchedulingDisabled", node.value["spec"]["unschedulable"] == true),
    ];
    facts.into_iter().try_for_each(|fact| ensure(words.contains(fact.0) == fact.1, words, fact))
}

/// The mark that a pod with one container deserves.
fn mark(pod: &Object, truth: &Truth) -> &'static str {
    let state = pod.value.at("/status/containerStatuses/0/state");
    let is_unschedulable = pod.list("/status/conditions").iter().any(|it| it["reason"] == "Unschedulable");
    let has_power = truth.unpowered != Some(pod.text("/spec/nodeName"));
    let will_restart = pod.text("/spec/restartPolicy") == "Always" && !pod.is_over();

    match (state["terminated"]["exitCode"].as_i64(), state["waiting"]["reason"].text()) {
        _ if pod.is_terminating() && !pod.is_over() => "m-leaving",
        (Some(0), _) if !will_restart => "m-done",
        (Some(_), _) => "m-failing",
        _ if is_unschedulable => "m-unplaced",
        _ if state["running"].is_object() && pod.condition("Ready") == "True" && has_power => "m-ready",
        _ if state["running"].is_object() => "m-unready",
        (None, "" | "ContainerCreating") => "m-starting",
        (None, _) => "m-failing",
    }
}

fn pod(shape: &Shape, pod: &Object, drawing: &Drawing, truth: &Truth) -> Verdict {
    let (words, expected) = (shape.description(), mark(pod, truth));
    // A pod that has ended while it was being deleted is about to go.
    let may_leave = pod.is_terminating() && shape.has_class("m-leaving");
    ensure(shape.has_class(expected) || may_leave, words, expected)?;

    for node in drawing.shapes().filter(|node| node.name.starts_with("node ")) {
        let is_own = node.name == format!("node {}", pod.text("/spec/nodeName"));
        let is_placed = !pod.text("/spec/nodeName").is_empty();
        ensure(!is_placed || node.touches(shape.center()) == is_own, node.name, pod.text("/spec/nodeName"))?;
    }

    let mut sentences = words.split("; ");
    let status = sentences.next().unwrap_or_default();
    let restarts = pod.number("/status/containerStatuses/0/restartCount");
    ensure(restarts == 0 || status.contains(&format!("restarts: {restarts}")), status, restarts)?;
    sentences
        .try_for_each(|sentence| ensure(holds_for_pod(sentence, pod, truth), sentence, pod.value["status"].to_string()))
}

/// A sentence that is not listed here counts as false, so that a new one gets a check.
fn holds_for_pod(sentence: &str, pod: &Object, truth: &Truth) -> bool {
    let container = pod.value.at("/status/containerStatuses/0");
    let last_end = container["state"].get("terminated").unwrap_or(&container["lastState"]["terminated"]);
    let after = |start: &str| sentence.strip_prefix(start);

    if let Some(code) = after("exits with code ").or(after("restarted: exit code ")) {
        return last_end["exitCode"].as_i64() == code.parse().ok() && !truth.has_event(pod, "failed liveness probe");
    }
    if let Some(amount) = after("no node has ").or(after("no suitable node has ")) {
        return amount == format!("{} CPUs free", pod.text("/spec/containers/0/resources/requests/cpu"));
    }
    if let Some(policy) = after("policy ") {
        let selected =
            |policy: &Object| policy.text("/spec/podSelector/matchLabels/app") == pod.text("/metadata/labels/app");
        return truth.get("networkpolicies", &format!("default/{policy}")).is_ok_and(|policy| selected(&policy));
    }

    let is_unplaced = pod.text("/spec/nodeName").is_empty();
    match sentence {
        "liveness probe fails" | "restarted: liveness probe failed" => truth.has_event(pod, "failed liveness probe"),
        "its node rebooted" | "restarted: node rebooted" => {
            last_end["reason"] == "Unknown" && last_end["exitCode"] == 255
        }
        "readiness probe fails" => container["ready"] == false && truth.has_event(pod, "Readiness probe failed"),
        "readiness probe has not passed yet" => container["ready"] == false,
        "image not found" => pod.text("/spec/containers/0/image").ends_with("no-such-tag"),
        "the ConfigMap settings is missing" => truth.get("configmaps", "default/settings").is_err(),
        "no scheduler has looked at it yet" => is_unplaced && pod.condition("PodScheduled").is_empty(),
        "the nodes are cordoned or tainted" | "it tolerates no node's taints" => is_unplaced,
        "no kubelet has reported on it yet" => container.is_null(),
        "its node is not ready" => pod.condition("Ready") == "False" && container["ready"] == true,
        "no answer" => truth.unpowered == Some(pod.text("/spec/nodeName")),
        "you deleted it" => pod.is_terminating(),
        "still in the rules" => truth.destinations(VISITED).0.contains(name(pod)),
        "not in the rules" => !truth.destinations(VISITED).0.contains(name(pod)),
        _ => sentence.split(" · ").all(|part| match part.split_once('=') {
            Some((label, value)) => pod.value["metadata"]["labels"][label] == value,
            None => part == pod.text("/status/podIP"),
        }),
    }
}

/// The number that follows some words.
fn number_after(text: &str, words: &str) -> Option<usize> {
    text.split_once(words)?.1.split(|letter: char| !letter.is_ascii_digit()).next()?.parse().ok()
}

fn pod_row(shape: &Shape, pod: &Object, truth: &Truth) -> Verdict {
    let (words, node) = (shape.description(), pod.text("/spec/nodeName"));
    let place = if node.is_empty() { "no node yet".to_owned() } else { format!("on {node}") };
    ensure(words.contains(&place), words, place)?;

    let mut causes = words.split("; ").skip(1).filter(|cause| *cause != "no node yet");
    causes.try_for_each(|cause| ensure(holds_for_pod(cause, pod, truth), cause, pod.value["status"].to_string()))
}

fn service_row(shape: &Shape, service: &Object, truth: &Truth) -> Verdict {
    let words = shape.description();
    let (ready, all) = truth.endpoints(service);
    let plural = if all == 1 { "" } else { "s" };
    let endpoints = if ready < all {
        format!("{ready} of {all} endpoint{plural} ready")
    } else {
        format!("{all} endpoint{plural}")
    };

    let address = format!("{}:{}", service.text("/spec/clusterIP"), service.number("/spec/ports/0/port"));
    let selection = format!("selects app={}: {endpoints}", service.text("/spec/selector/app"));
    [address, selection].iter().try_for_each(|fact| ensure(words.contains(fact), words, fact))
}

fn service(shape: &Shape, service: &Object, truth: &Truth) -> Verdict {
    let words = shape.description();
    let (pods, dead) = truth.destinations_in(service.text("/metadata/namespace"), name(service));
    ensure(number_after(words, "leads to ").is_none_or(|count| count == pods.len()), words, ("rules for", &pods))?;
    ensure(words.contains("out of date") != dead.is_empty(), words, ("rules for", dead))?;
    let says_nothing_arrives = ["no rule on", "no pod is ready", "no running pod"].iter().any(|it| words.contains(it));
    ensure(!says_nothing_arrives || pods.is_empty(), words, ("rules for", pods))
}

fn deployment(shape: &Shape, deployment: &Object, truth: &Truth) -> Verdict {
    let wanted = deployment.number("/spec/replicas") as usize;
    ensure(number_after(shape.description(), "wants ") == Some(wanted), shape.description(), wanted)?;

    let sets = truth.owned("replicasets", deployment);
    marks(shape, sets.iter().flat_map(|set| truth.owned("pods", set)).collect())
}

/// A row that has marks has one for each stored pod that counts, and a filled one for each that is stored as ready.
fn marks(shape: &Shape, mut pods: Vec<Rc<Object>>) -> Verdict {
    let mut drawn = shape.marks();
    if drawn.is_empty() {
        return Ok(());
    }
    drawn.retain(|mark| *mark != "m-missing");
    pods.retain(|pod| is_active(pod));

    let filled = drawn.iter().filter(|mark| **mark == "m-ready").count();
    let stored = (pods.len(), pods.iter().filter(|pod| pod.condition("Ready") == "True").count());
    ensure((drawn.len(), filled) == stored, &drawn.join(" "), ("pods, and ready ones", stored))
}

fn replica_set(shape: &Shape, set: &Object, truth: &Truth) -> Verdict {
    let mut pods = truth.owned("pods", set);
    pods.retain(|pod| is_active(pod));
    let ready = pods.iter().filter(|pod| pod.condition("Ready") == "True").count();

    let unready = if ready < pods.len() { format!(", {ready} ready") } else { String::new() };
    let expected = format!("wants {}, counts {}{unready}", set.number("/spec/replicas"), pods.len());
    ensure(shape.description() == expected, shape.description(), expected)?;
    marks(shape, pods)
}

fn job(shape: &Shape, job: &Object) -> Verdict {
    let expected = format!("{} of {} completed", job.number("/status/succeeded"), job.number("/spec/completions"));
    ensure(shape.description().contains(&expected), shape.description(), expected)
}

fn ingress(shape: &Shape, ingress: &Object) -> Verdict {
    let (host, path) = (ingress.text("/spec/rules/0/host"), ingress.value.at("/spec/rules/0/http/paths/0"));
    let service = &path["backend"]["service"];

    let expected = format!("{host}{} → {}:{}", path["path"].text(), service["name"].text(), service["port"]["number"]);
    ensure(shape.description().contains(&expected), shape.description(), expected)
}
