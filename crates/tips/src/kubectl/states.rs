//! Commands that fail because a pod does not run. In an exercise, finding out why is up to you.

use super::{name, namespace, objects, target_object};
use crate::declared::Call;
use crate::finding::{Finding, is_among, say};
use json::Value;

pub fn explain(call: &Call<'_>) -> Option<Finding> {
    let needs_pod = is_among(call.verb(), "logs exec attach port-forward wait rollout");
    if !needs_pod || !call.search.is_open() || super::status(call).is_some_and(|status| status["reason"] == "Forbidden")
    {
        return None;
    }

    let object = target_object(call)?;
    if object["kind"] == "Pod" {
        return pod(call, &object);
    }
    if call.verb() == "rollout" && object["spec"]["paused"] == true {
        return Some(say!("This Deployment is paused. `kubectl rollout resume` lets it go on."));
    }
    if call.verb() == "rollout" && call.path != ["rollout", "status"] {
        return None;
    }
    if object["spec"]["replicas"].as_i64() == Some(0) {
        return Some(say!("`{}` is scaled to 0 replicas, so it has no pods.", name(&object)));
    }

    let labels = object["spec"]["selector"]["matchLabels"].as_object()?;
    let is_own = |pod: &&Value| {
        pod["metadata"]["namespace"] == namespace(call)
            && labels.iter().all(|(key, value)| pod["metadata"]["labels"][key.as_str()] == *value)
    };
    let pods = objects(call, "pods")?;
    // `exec` and `logs` choose a pod that runs, if there is one.
    let has_worked = super::takes_pod(call) && pods.iter().filter(is_own).any(|own| pod(call, own).is_none());
    pods.iter().filter(is_own).find_map(|own| pod(call, own)).filter(|_| !has_worked)
}

fn pod(call: &Call<'_>, pod: &Value) -> Option<Finding> {
    let title = name(pod);
    if let Some(condition) =
        pod["status"]["conditions"].items().iter().find(|condition| condition["reason"] == "Unschedulable")
    {
        return Some(say!(
            "`{title}` is Pending, because no node fits it: {}.",
            condition["message"].text().split(". ").next()?.trim_end_matches('.')
        ));
    }

    let statuses = pod["status"]["containerStatuses"].items();
    let status = statuses.first().filter(|_| statuses.iter().all(|status| status["state"]["running"].is_null()));
    let Some(status) = status else {
        return statuses.is_empty().then(|| say!("`{title}` has not started yet. Wait until it is Running."));
    };
    let waiting = &status["state"]["waiting"];
    let ended =
        [&status["state"]["terminated"], &status["lastState"]["terminated"]].into_iter().find(|state| !state.is_null());

    Some(match (waiting["reason"].text(), ended) {
        ("ErrImagePull" | "ImagePullBackOff" | "InvalidImageName", _) => {
            say!(
                "`{title}` has not started, because its image `{}` cannot be pulled. Check the spelling of the name \
                 and the tag.",
                status["image"].text()
            )
        }
        ("CreateContainerConfigError", _) => say!("`{title}` cannot start: {}.", waiting["message"].text()),
        (_, None) => say!(
            "The container of `{title}` has not started yet. `kubectl describe pod {title}` shows what it waits for."
        ),
        _ if call.verb() == "logs" => return None,
        (_, Some(ended)) if ended["reason"] == "OOMKilled" => {
            say!("The container of `{title}` was killed, because it needs more memory than its limit.")
        }
        (_, Some(ended)) if ended["reason"] == "StartError" => say!(
            "The command of `{title}` cannot start. Its first word has to be a program in the image, and each \
             argument a separate item."
        ),
        (_, Some(ended)) if ended["exitCode"].as_i64() == Some(0) => say!(
            "The container of `{title}` has exited, because its command has completed. To keep it running, give it \
             one that lasts, such as `sleep 3600`."
        ),
        (_, Some(ended)) => say!(
            "The container of `{title}` has crashed with the exit code {}. `kubectl logs {title}` shows why.",
            ended["exitCode"]
        ),
    })
}
