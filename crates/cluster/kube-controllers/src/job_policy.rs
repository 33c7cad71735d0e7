//! Rules that end a Job before all of its pods have ended: `podFailurePolicy`, `successPolicy` and
//! `backoffLimitPerIndex` (`pkg/controller/job/{pod_failure_policy,success_policy,indexed_job_utils}.go`).

use crate::job::PodsByState;
use crate::pods;
use kube_api::Object;
use kube_types::{
    PodFailurePolicyOnExitCodesRequirement, PodFailurePolicyOnPodConditionsPattern, SuccessPolicyRule, Typed, non_empty,
};
use sorted::{SortedMap, SortedSet};

pub(super) const INDEX: &str = "batch.kubernetes.io/job-completion-index";

/// The reason and message of the conditions with which a Job ends.
pub(super) type FinishReason = (String, String);

pub(super) fn finish_reason(reason: &str, message: &str) -> FinishReason {
    (reason.to_owned(), message.to_owned())
}

/// The reason and message of a condition that is true.
pub(super) fn condition(job: &Object, kind: &str) -> Option<FinishReason> {
    let condition = pods::condition(job, kind).filter(|condition| condition.status() == "True")?;
    Some(finish_reason(condition.reason(), condition.message()))
}

/// The effect of a failed pod on its Job.
#[derive(Debug, PartialEq)]
pub(super) enum FailureAction {
    Count,
    Ignore,
    FailIndex,
    /// Fails the Job with this message.
    FailJob(String),
}

/// Applies the Job's `podFailurePolicy` to a failed pod. The first matching rule wins.
pub(super) fn apply_failure_policy(job: &Object, pod: &Object) -> FailureAction {
    for (at, rule) in job.as_job().spec().pod_failure_policy().rules().iter().enumerate() {
        let name = format!("pod {}/{}", pod.namespace(), pod.name());
        let why = if rule.on_exit_codes().is_set() {
            matching_exit_code(pod, rule.on_exit_codes())
                .map(|(container, code)| format!("Container {container} for {name} failed with exit code {code}"))
        } else {
            let wanted = rule.on_pod_conditions();
            let has = |pattern: &PodFailurePolicyOnPodConditionsPattern| {
                let status = non_empty(pattern.status()).unwrap_or("True");
                pods::condition(pod, pattern.r#type()).is_some_and(|is| is.status() == status)
            };
            let found = wanted.iter().find(has).map(|pattern| pattern.r#type());
            found.map(|kind| format!("Pod {}/{} has condition {kind}", pod.namespace(), pod.name()))
        };
        let Some(why) = why else { continue };
        return match rule.action() {
            "Ignore" => FailureAction::Ignore,
            "FailIndex" => FailureAction::FailIndex,
            "FailJob" => FailureAction::FailJob(format!("{why} matching FailJob rule at index {at}")),
            _ => FailureAction::Count,
        };
    }
    FailureAction::Count
}

/// The first container whose exit code matches the rule.
fn matching_exit_code<'a>(pod: &'a Object, rule: PodFailurePolicyOnExitCodesRequirement) -> Option<(&'a str, i64)> {
    let ended = pods::container_statuses(pod).map(|status| (status.name(), status.state().terminated().exit_code()));
    let values = rule.values();
    let mut ended = ended.filter(|(name, code)| *code != 0 && rule.container_name().is_none_or(|one| one == *name));
    ended.find(|(_, code)| values.iter().any(|value| value == *code) == (rule.operator() == "In"))
}

/// The index of a pod in an indexed Job.
pub(super) fn index(pod: &Object) -> Option<i64> {
    pod.annotation(INDEX)?.parse().ok()
}

/// The state of the indexes in an indexed Job.
#[derive(Default)]
pub(super) struct Indexes {
    pub(super) done: SortedSet<i64>,
    /// Failed indexes; empty without `backoffLimitPerIndex`.
    pub(super) failed: SortedSet<i64>,
    /// The number of failed pods of each index.
    pub(super) failures: SortedMap<i64, i64>,
}

impl Indexes {
    pub(super) fn of(job: &Object, pods_by_state: &PodsByState) -> Self {
        let mut found = Self::default();
        if job.as_job().spec().completion_mode() != Some("Indexed") {
            return found;
        }
        found.done.extend(numbers(job.as_job().status().completed_indexes()));
        found.done.extend(pods_by_state.succeeded.iter().filter_map(|pod| index(pod)));
        let Some(limit) = job.as_job().spec().backoff_limit_per_index() else { return found };
        found.failed.extend(job.as_job().status().failed_indexes().into_iter().flat_map(numbers));
        for pod in &pods_by_state.failed {
            let Some(index) = index(pod).filter(|index| !found.done.contains(index)) else { continue };
            let failures = found.failures.entry(index).or_default();
            *failures += 1;
            if *failures > limit || apply_failure_policy(job, pod) == FailureAction::FailIndex {
                found.failed.insert(index);
            }
        }
        found
    }

    /// The reason why failed indexes end the Job, if they do.
    pub(super) fn failure(&self, job: &Object) -> Option<FinishReason> {
        let failed = self.failed.len() as i64;
        if job.as_job().spec().max_failed_indexes().is_some_and(|most| failed > most) {
            let message = "Job has exceeded the specified maximal number of failed indexes";
            return Some(finish_reason("MaxFailedIndexesExceeded", message));
        }
        let all = failed + self.done.len() as i64 >= job.as_job().spec().completions().unwrap_or(0);
        (failed > 0 && all).then(|| finish_reason("FailedIndexes", "Job has failed indexes"))
    }
}

/// The reason why the Job has succeeded by its `successPolicy`, if it has.
pub(super) fn success(job: &Object, indexes: &Indexes) -> Option<FinishReason> {
    let fits = |rule: SuccessPolicyRule| {
        let named = rule.succeeded_indexes().map(numbers);
        let done = match &named {
            Some(named) => named.iter().filter(|index| indexes.done.contains(index)).count(),
            None => indexes.done.len(),
        };
        let wanted = rule.succeeded_count().or(named.map(|named| named.len() as i64));
        wanted.is_some_and(|wanted| done as i64 >= wanted)
    };
    let at = job.as_job().spec().success_policy().rules().iter().position(fits)?;
    Some(("SuccessPolicy".to_owned(), format!("Matched rules at index {at}")))
}

/// Parses numbers such as `0-2,5`.
fn numbers(text: &str) -> Vec<i64> {
    let range = |part: &str| {
        let (from, to) = part.split_once('-').unwrap_or((part, part));
        let (from, to) = (from.parse::<i64>().ok()?, to.parse::<i64>().ok()?);
        // No Job has more indexes than this.
        Some(from..=to.min(from.saturating_add(100_000)))
    };
    text.split(',').filter_map(range).flatten().collect()
}

/// Formats numbers as `0-2,5`. Two adjacent numbers do not form a range.
pub(super) fn ranges(numbers: &SortedSet<i64>) -> String {
    let mut parts: Vec<(i64, i64)> = Vec::new();
    for number in numbers {
        match parts.last_mut() {
            Some((_, to)) if *to + 1 == *number => *to = *number,
            _ => parts.push((*number, *number)),
        }
    }
    let part = |(from, to): &(i64, i64)| match to - from {
        0 => from.to_string(),
        1 => format!("{from},{to}"),
        _ => format!("{from}-{to}"),
    };
    parts.iter().map(part).collect::<Vec<_>>().join(",")
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    #[test]
    fn completed_indexes_are_written_as_ranges() {
        assert_eq!(ranges(&[0, 1, 2, 5, 7, 8].into()), "0-2,5,7,8");
        assert_eq!(numbers("0-2,5,7-8"), [0, 1, 2, 5, 7, 8]);
        assert!(numbers("").is_empty());
    }

    #[test]
    fn first_matching_rule_of_a_pod_failure_policy_applies() {
        let job: Object = json!({ "spec": { "podFailurePolicy": { "rules": [
            { "action": "Ignore", "onPodConditions": [{ "type": "DisruptionTarget" }] },
            { "action": "FailJob", "onExitCodes": { "containerName": "c", "operator": "In", "values": [42] } },
            { "action": "FailIndex", "onExitCodes": { "operator": "NotIn", "values": [1] } },
        ] } } })
        .into();
        let pod = |code: i64, condition: &str| -> Object {
            json!({ "metadata": { "name": "p", "namespace": "dev" }, "status": {
                "conditions": [{ "type": condition, "status": "True" }],
                "containerStatuses": [{ "name": "c", "state": { "terminated": { "exitCode": code } } }] } })
            .into()
        };
        let message = "Container c for pod dev/p failed with exit code 42 matching FailJob rule at index 1";
        assert_eq!(apply_failure_policy(&job, &pod(42, "Ready")), FailureAction::FailJob(message.into()));
        assert_eq!(apply_failure_policy(&job, &pod(42, "DisruptionTarget")), FailureAction::Ignore);
        assert_eq!(apply_failure_policy(&job, &pod(3, "Ready")), FailureAction::FailIndex);
        assert_eq!(apply_failure_policy(&job, &pod(1, "Ready")), FailureAction::Count);
    }
}
