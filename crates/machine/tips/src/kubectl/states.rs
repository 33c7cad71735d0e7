//! Commands that fail, wait or find nothing because of the state of an object. "Why?" names the cause of a fault, so the
//! sentences here are about states that are none.

use super::{name, namespace, objects, status, takes_pod, target, target_object};
use crate::causes::{topic, topic_of};
use crate::declared::Call;
use crate::finding::{Finding, is_among, only, say};
use json::Value;
use kube_client::facts::{NothingFound, Refusal};

/// The status with which the API server refuses an eviction.
const TOO_MANY_REQUESTS: u64 = 429;

pub fn after_failure(call: &Call<'_>) -> Option<Finding> {
    if status(call).is_some_and(|status| status["reason"] == "Forbidden") {
        return None;
    }
    match call.verb() {
        "logs" | "exec" | "attach" | "port-forward" => without_container(call),
        "rollout" if target_object(call)?["spec"]["paused"] == true && call.may_mention_effect_of("rollout pause") => {
            Some(say!("This Deployment is paused. `kubectl rollout resume` lets it go on.").see("deployments"))
        }
        _ => {
            let awaited = awaited(call)?;
            completed(call, &awaited).or_else(|| awaited.iter().find_map(|object| call.cause(&topic_of(object))))
        }
    }
}

/// For a command that still runs, or did until you interrupted it.
pub fn while_stuck(call: &Call<'_>) -> Option<Finding> {
    let awaited = awaited(call)?;
    completed(call, &awaited).or_else(|| awaited.iter().find_map(|object| call.new_cause(&topic_of(object))))
}

/// For an empty log, or an empty list of pods.
pub fn without_output(call: &Call<'_>) -> Option<Finding> {
    if call.verb() == "logs" && call.is_alone() && call.args.0.len() <= 5 {
        let ("pod" | "pods", pod, _) = target(call)? else { return None };
        let finding = call.new_cause(&topic("Pod", &namespace(call), pod))?;
        return call.search.trial(call.typed())?.job.stdout().is_empty().then_some(finding);
    }

    call.run.fact::<NothingFound>().filter(|_| call.verb() == "get" && !call.flags.changed("field-selector"))?;
    let lists_pods = matches!(call.operands()[..], [kind] if is_among(kind, "po pod pods"));
    if !lists_pods || call.flags.changed("selector") {
        return None;
    }

    let workloads = objects(call, "deployments,statefulsets,daemonsets,jobs")?;
    let is_waiting = |workload: &&Value| {
        let spec = &workload["spec"];
        workload["metadata"]["namespace"] == namespace(call)
            && workload["metadata"]["deletionTimestamp"].is_null()
            && spec["replicas"].as_i64() != Some(0)
            && spec["suspend"] != true
    };
    workloads.iter().filter(is_waiting).find_map(|workload| call.new_cause(&topic_of(workload)))
}

/// The objects that a command waits for.
fn awaited(call: &Call<'_>) -> Option<Vec<Value>> {
    let get = |words: &[&str]| {
        let words = [&["get"], words, &["-o", "json"]].concat();
        let found = call.query(&call.sibling(&words, &["kubeconfig", "context", "namespace", "selector"]))?;
        Some(found["items"].as_array().map_or_else(|| vec![found.clone()], |items| items.to_vec()))
    };
    let operands = call.operands();
    let goal = call.flags.text("for").to_lowercase();

    match call.path[..] {
        _ if operands.is_empty() => None,
        ["wait"] if goal == "delete" || goal.contains("fail") || goal.contains("false") => None,
        ["wait"] | ["rollout", "status"] => get(&operands),
        // Once it is attached, the pod is running.
        ["run"] if call.flags.bool("stdin") || call.flags.bool("attach") => {
            get(&["pod", operands[0]]).filter(|pods| pods.iter().all(|pod| pod["status"]["phase"] == "Pending"))
        }
        // Without a finalizer, a deletion only takes its grace period.
        ["delete"] => {
            let is_held = |object: &Value| {
                !object["metadata"]["deletionTimestamp"].is_null()
                    && object["metadata"]["finalizers"].items().iter().any(|name| name.text().contains('/'))
            };
            Some(get(&operands)?.into_iter().filter(is_held).collect())
        }
        ["drain"] if call.run.fact::<Refusal>()?.0["code"].as_u64() == Some(TOO_MANY_REQUESTS) => {
            let budgets = objects(call, "poddisruptionbudgets")?.into_iter();
            Some(vec![only(budgets.filter(|budget| budget["status"]["disruptionsAllowed"].as_i64() == Some(0)))?])
        }
        _ => None,
    }
}

/// A pod that has done its work is never ready again.
fn completed(call: &Call<'_>, awaited: &[Value]) -> Option<Finding> {
    let waits_for_ready = call.flags.text("for").eq_ignore_ascii_case("condition=Ready");
    let pod = awaited.iter().find(|pod| waits_for_ready && pod["status"]["phase"] == "Succeeded")?;
    let owner = &pod["metadata"]["ownerReferences"][0];
    let fact = format!("The pod `{}` has completed, so it never becomes ready.", name(pod));

    if owner["kind"] != "Job" {
        let finding = say!("{fact} Wait for its phase `Succeeded` instead.").see("pods");
        return call.offer(finding, call.with_flag("for", "jsonpath={.status.phase}=Succeeded"));
    }
    let job = format!("job/{}", owner["name"].text());
    call.offer(
        say!("{fact} Wait for the condition `Complete` of its Job instead.").see("jobs"),
        call.sibling(&["wait", "--for=condition=Complete", &job], &["namespace", "timeout"]),
    )
}

/// For a command that needs a container which runs.
fn without_container(call: &Call<'_>) -> Option<Finding> {
    let object = target_object(call).filter(|_| takes_pod(call))?;
    if object["kind"] == "Pod" {
        return stopped_pod(call, &object, call.may_mention(&object));
    }
    if object["spec"]["replicas"].as_i64() == Some(0) {
        let finding = say!("`{}` is scaled to 0 replicas, so it has no pods.", name(&object));
        return call.may_mention(&object).then(|| finding.see("deployments"));
    }

    let labels = object["spec"]["selector"]["matchLabels"].as_object()?;
    let is_own = |pod: &Value| {
        pod["metadata"]["namespace"] == namespace(call)
            && labels.iter().all(|(key, value)| pod["metadata"]["labels"][key.as_str()] == *value)
    };
    let pods: Vec<Value> = objects(call, "pods")?.into_iter().filter(is_own).collect();
    match pods.first() {
        // `exec` and `logs` choose a pod that runs, if there is one.
        _ if pods.iter().any(|pod| is_running(call, pod)) => None,
        Some(pod) => stopped_pod(call, pod, call.may_mention(&object)),
        None => call.cause(&topic_of(&object)),
    }
}

/// Whether the container that the command means is running.
fn is_running(call: &Call<'_>, pod: &Value) -> bool {
    let chosen = call.flags.text("container");
    let statuses = ["containerStatuses", "initContainerStatuses", "ephemeralContainerStatuses"];
    let lists = if chosen.is_empty() { &statuses[..1] } else { &statuses[..] };

    let mut statuses = lists.iter().flat_map(|list| pod["status"][*list].items());
    statuses.any(|status| (chosen.is_empty() || status["name"] == chosen) && !status["state"]["running"].is_null())
}

/// `may_mention` is false if the pod's state may be a part of an exercise.
fn stopped_pod(call: &Call<'_>, pod: &Value, may_mention: bool) -> Option<Finding> {
    if is_running(call, pod) {
        // The way to the container can fail as well. Then no program has run.
        let has_run = status(call).is_none_or(|status| status["code"].as_u64() < Some(500));
        return (!has_run).then(|| call.cause(&topic("Node", "", pod["spec"]["nodeName"].text())))?;
    }
    if let Some(finding) = call.cause(&topic_of(pod)) {
        return Some(finding);
    }

    let title = name(pod);
    let finding = match pod["status"]["phase"].text() {
        _ if !may_mention => return None,
        "Pending" => say!("`{title}` has not started yet. Wait until it is Running."),
        "Succeeded" if call.verb() != "logs" => say!(
            "The container of `{title}` has exited, because its command has completed. To keep it running, give it \
             one that lasts, such as `sleep 3600`."
        ),
        _ => return None,
    };
    Some(finding.see("pods"))
}
