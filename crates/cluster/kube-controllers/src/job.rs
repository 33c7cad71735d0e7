//! Runs pods until enough of them have succeeded (`pkg/controller/job`).

use crate::controller::{Call, Controller, Enqueued, Plan, View, controller_key, slow_start};
use crate::job_policy::{self, FailureAction, FinishReason, INDEX, Indexes, finish_reason};
use crate::{pods, replicaset};
use calendar::rfc3339;
use json::{Value, json};
use kube_api::{Object, Patch};
use kube_runtime::client::{Change, EventSpec, Key, key, kinds, split};
use kube_types::{EnvVar, JobCondition, JobStatus, OwnerReference, Typed};
use sim::Micros;
use sorted::SortedSet;

pub(super) static CONTROLLER: Controller =
    Controller { account: "job-controller", kind: "Job", workers: 5, seeds: &[], enqueue, sync };

const VOICE: &str = "job-controller";
pub(super) const FINALIZER: &str = "batch.kubernetes.io/job-tracking";
const FAILURES: &str = "batch.kubernetes.io/job-index-failure-count";
/// Changes of pods are handled in batches.
const BATCH: Micros = Micros::secs(1);
/// The delay after the first failure, in seconds. It doubles with each further one, up to the maximum.
const PAUSE: i64 = 10;
const LONGEST: i64 = 600;

fn enqueue(view: &View, change: &Change, enqueued: &mut Enqueued) {
    let Some(object) = change.object() else { return };
    let kind = view.client.kind(change.kind);
    if *kind == kinds::JOBS {
        let changed = |old: &Object| {
            let (old, new) = (old.as_job(), object.as_job());
            old.spec() != new.spec()
                || old.metadata().deletion_timestamp() != new.metadata().deletion_timestamp()
                || old.status() != new.status()
        };
        if change.old.as_ref().is_none_or(changed) {
            enqueued.push((key(object), Micros::ZERO));
        }
        if change.new.is_none() {
            let pods = view.client.cache(&kinds::PODS).owned_by(object.uid());
            enqueued.extend(pods.map(|pod| (orphan(pod), Micros::ZERO)));
        }
    } else if *kind == kinds::PODS {
        let place = controller_key(object, "Job");
        let before = change.old.as_ref().and_then(|old| controller_key(old, "Job"));
        let jobs = view.client.cache(&kinds::JOBS);
        let is_left = before.as_ref().is_some_and(|key| jobs.by_key(key).is_none_or(Object::is_terminating));
        // Nobody else removes the finalizer, so a pod without a Job could not be deleted.
        let is_orphan = (place.is_some() || object.is_terminating() || is_left) && job_of(view, object).is_none();
        if is_orphan && is_tracked(object) {
            enqueued.push((orphan(object), Micros::ZERO));
        }
        // A pod that has lost its Job can be adopted again.
        enqueued.extend(place.or(before).map(|place| (place, BATCH)));
    }
}

/// The key for a pod whose Job was deleted. No Job has this key.
fn orphan(pod: &Object) -> Key {
    format!("|{}", key(pod)).into()
}

/// The Job that controls a pod, if it still exists.
fn job_of<'a>(view: &'a View, pod: &Object) -> Option<&'a Object> {
    let job = view.client.cache(&kinds::JOBS).by_key(&controller_key(pod, "Job")?)?;
    (OwnerReference::of(pod.controller()?).uid() == job.uid()).then_some(job)
}

fn has_condition(job: &Object, kind: &str) -> bool {
    pods::is(job, kind)
}

fn is_finished(job: &Object) -> bool {
    has_condition(job, "Complete") || has_condition(job, "Failed")
}

/// The pods of a Job by state.
pub(super) struct PodsByState<'a> {
    active: Vec<&'a Object>,
    pub(super) succeeded: Vec<&'a Object>,
    pub(super) failed: Vec<&'a Object>,
    terminating: usize,
}

fn is_tracked(pod: &Object) -> bool {
    pod.object_meta().finalizers().contains(FINALIZER)
}

fn group_pods<'a>(view: &'a View, job: &'a Object) -> PodsByState<'a> {
    let mut pods_by_state =
        PodsByState { active: Vec::new(), succeeded: Vec::new(), failed: Vec::new(), terminating: 0 };
    for pod in view.client.cache(&kinds::PODS).owned_by(job.uid()) {
        match pod.as_pod().status().phase() {
            "Succeeded" => pods_by_state.succeeded.push(pod),
            "Failed" => pods_by_state.failed.push(pod),
            // A pod that is deleted before it has ended counts as failed once it is gone.
            _ if pod.is_terminating() => pods_by_state.terminating += 1,
            _ => pods_by_state.active.push(pod),
        }
    }
    pods_by_state
}

/// The UIDs of the succeeded and of the failed pods that the totals do not include yet.
fn uncounted(job: &Object) -> (SortedSet<&str>, SortedSet<&str>) {
    let pods = job.as_job().status().uncounted_terminated_pods();
    (pods.succeeded().iter().collect(), pods.failed().iter().collect())
}

fn sync(view: &mut View, place: &str) -> Plan {
    let mut plan = Plan::default();
    let (namespace, name) = split(place);
    let view = &*view;
    if let Some(place) = place.strip_prefix('|') {
        // A pod whose Job was deleted does not have to be counted.
        let pod = view.client.cache(&kinds::PODS).by_key(place);
        let left = pod.filter(|pod| is_tracked(pod) && job_of(view, pod).is_none());
        plan.step(left.map(remove_finalizer).into_iter().collect());
        return plan;
    }
    let Some(job) = view.client.cache(&kinds::JOBS).get(namespace, name) else { return plan };
    let spec = job.as_job().spec();
    // Another controller, such as that of Kueue, is responsible.
    if !matches!(spec.managed_by(), None | Some("" | "kubernetes.io/job-controller")) {
        return plan;
    }
    if !is_finished(job) {
        replicaset::claim_pods(view, &kinds::JOBS, job, &mut plan);
    }
    if !plan.steps.is_empty() {
        return plan;
    }
    let mut pods_by_state = group_pods(view, job);
    if is_finished(job) || job.is_terminating() {
        // The pods of a deleted Job do not have to be counted. They can outlive it.
        let is_left = |pod: &&Object| is_tracked(pod) && (job.is_terminating() || pods::is_done(pod));
        let left = view.client.cache(&kinds::PODS).owned_by(job.uid()).filter(is_left);
        plan.step(left.map(remove_finalizer).collect());
        return plan;
    }
    let is_ignored = |pod: &&Object| job_policy::apply_failure_policy(job, pod) == FailureAction::Ignore;
    let ignored: Vec<&Object> = pods_by_state.failed.extract_if(.., |pod| is_ignored(&*pod)).collect();
    plan.step(ignored.into_iter().filter(|pod| is_tracked(pod)).map(remove_finalizer).collect());
    let indexes = Indexes::of(job, &pods_by_state);
    let known = uncounted(job);
    let fresh = |pods: &[&Object], known: &SortedSet<&str>| {
        let is_fresh = |pod: &&&Object| is_tracked(pod) && !known.contains(pod.uid());
        pods.iter().filter(is_fresh).map(|pod| pod.uid().to_owned()).collect::<Vec<_>>()
    };
    let (new_good, new_bad) = (fresh(&pods_by_state.succeeded, &known.0), fresh(&pods_by_state.failed, &known.1));
    let succeeded = job.as_job().status().succeeded() + (known.0.len() + new_good.len()) as i64;
    let failed = job.as_job().status().failed() + (known.1.len() + new_bad.len()) as i64;
    let reached = match spec.completions() {
        Some(completions) => succeeded >= completions,
        None => succeeded > 0 && pods_by_state.active.is_empty(),
    };
    let reached = || reached.then(|| finish_reason("CompletionsReached", "Reached expected number of succeeded pods"));
    let success = job_policy::condition(job, "SuccessCriteriaMet").or_else(|| job_policy::success(job, &indexes));
    let failure = if success.is_some() { None } else { failure(view, job, &pods_by_state, failed, &indexes) };
    let success = if failure.is_some() { None } else { success.or_else(reached) };
    let is_finished_now = failure.is_some() || success.is_some() || spec.suspend() == Some(true);
    let active = if is_finished_now {
        // Pods count as failed if their Job fails, but not if it has succeeded or is suspended.
        if failure.is_none() {
            plan.step(
                pods_by_state.active.iter().filter(|pod| is_tracked(pod)).map(|pod| remove_finalizer(pod)).collect(),
            );
        }
        plan.step(pods_by_state.active.iter().map(|pod| delete(job, pod)).collect());
        0
    } else {
        let mut calls = Vec::new();
        let active = manage_pods(view, job, &pods_by_state, &indexes, (succeeded, failed), &mut calls, &mut plan);
        slow_start(&mut plan, calls);
        active
    };
    if let Some(limit) = spec.active_deadline_seconds() {
        let started = job.as_job().status().start_time().map_or_else(|| view.stamp(), str::to_owned);
        if let Some(remaining) = view.remaining(&started, limit) {
            plan.requeue_after(remaining);
        }
    }
    let inputs = StatusInputs { active, pods_by_state: &pods_by_state, indexes, new_good, new_bad, success, failure };
    update_status(view, job, inputs, &mut plan);
    plan
}

fn remove_finalizer(pod: &Object) -> Call {
    let others = pod.object_meta().finalizers().iter().filter(|finalizer| *finalizer != FINALIZER);
    let patch = json!({ "metadata": { "finalizers": others.collect::<Vec<_>>(), "uid": pod.uid() } });
    Call::new(kinds::PODS.patch(Patch::Merge, pod.namespace(), pod.name(), patch))
}

fn delete(job: &Object, pod: &Object) -> Call {
    Call::new(kinds::PODS.delete(pod)).with_events(
        EventSpec::normal(job, VOICE, "SuccessfulDelete", format!("Deleted pod: {}", pod.name())),
        EventSpec::warning(job, VOICE, "FailedDelete", "Error deleting: {error}"),
    )
}

/// Why the Job has failed, if it has.
fn failure(
    view: &View,
    job: &Object,
    pods_by_state: &PodsByState,
    failed: i64,
    indexes: &Indexes,
) -> Option<FinishReason> {
    if let Some(known) = job_policy::condition(job, "FailureTarget") {
        return Some(known);
    }
    let fails_job = |pod: &&Object| match job_policy::apply_failure_policy(job, pod) {
        FailureAction::FailJob(message) => Some(("PodFailurePolicy".to_owned(), message)),
        _ => None,
    };
    if let Some(found) = pods_by_state.failed.iter().find_map(fails_job) {
        return Some(found);
    }
    let spec = job.as_job().spec();
    let limit = spec.backoff_limit().unwrap_or(6);
    let restarts = |pod: &&Object| -> i64 { pods::container_statuses(pod).map(|status| status.restart_count()).sum() };
    let is_restarted = spec.template().spec().restart_policy() == "OnFailure";
    let total: i64 = pods_by_state.active.iter().map(restarts).sum();
    if failed > limit || (is_restarted && total > 0 && total >= limit.max(1)) {
        return Some(finish_reason("BackoffLimitExceeded", "Job has reached the specified backoff limit"));
    }
    if let Some(found) = indexes.failure(job) {
        return Some(found);
    }
    let started = job.as_job().status().start_time()?;
    let limit = spec.active_deadline_seconds().filter(|_| spec.suspend() != Some(true))?;
    let is_late = view.remaining(started, limit).is_none();
    is_late.then(|| finish_reason("DeadlineExceeded", "Job was active longer than specified deadline"))
}

/// Creates or deletes pods. Returns the resulting number of active ones.
fn manage_pods(
    view: &View,
    job: &Object,
    pods_by_state: &PodsByState,
    indexes: &Indexes,
    (succeeded, failed): (i64, i64),
    calls: &mut Vec<Call>,
    plan: &mut Plan,
) -> i64 {
    let active = pods_by_state.active.len() as i64;
    let spec = job.as_job().spec();
    let parallelism = spec.parallelism().unwrap_or(1);
    let wanted = match spec.completions() {
        Some(completions) => parallelism.min((completions - succeeded - indexes.failed.len() as i64).max(0)),
        None if succeeded > 0 => active,
        None => parallelism,
    };
    plan.compared(wanted.max(0) as usize, pods_by_state.active.len());
    if active > wanted {
        let mut extra = pods_by_state.active.clone();
        extra.sort_by_key(|pod| (pods::is_ready(pod), pod.object_meta().creation_timestamp().to_owned()));
        extra.truncate((active - wanted) as usize);
        plan.step(extra.iter().filter(|pod| is_tracked(pod)).map(|pod| remove_finalizer(pod)).collect());
        calls.extend(extra.into_iter().map(|pod| delete(job, pod)));
        return wanted;
    }
    if active == wanted {
        return active;
    }
    let by_index = spec.backoff_limit_per_index().is_some();
    if !by_index && let Some(wait) = backoff_remaining(view, pods_by_state, |_| true, failed) {
        plan.requeue_after(wait);
        return active;
    }
    let missing =
        (wanted - active - pods_by_state.terminating as i64 * i64::from(is_replacing_late(job))).max(0) as usize;
    if spec.completion_mode() != Some("Indexed") {
        calls.extend((0..missing).map(|_| create(job, None, None)));
        return active + calls.len() as i64;
    }
    let running: SortedSet<i64> = pods_by_state.active.iter().filter_map(|pod| job_policy::index(pod)).collect();
    for index in 0..spec.completions().unwrap_or(0) {
        if calls.len() == missing {
            break;
        }
        if [&running, &indexes.done, &indexes.failed].iter().any(|taken| taken.contains(&index)) {
            continue;
        }
        let failures = by_index.then(|| indexes.failures.get(&index).copied().unwrap_or(0));
        if let Some(failures) = failures.filter(|failures| *failures > 0)
            && let Some(wait) =
                backoff_remaining(view, pods_by_state, |pod| job_policy::index(pod) == Some(index), failures)
        {
            plan.requeue_after(wait);
            continue;
        }
        calls.push(create(job, Some(index), failures));
    }
    active + calls.len() as i64
}

fn is_replacing_late(job: &Object) -> bool {
    job.as_job().spec().pod_replacement_policy() == Some("Failed")
}

/// The remaining time until a failed pod can be replaced.
fn backoff_remaining(
    view: &View,
    pods_by_state: &PodsByState,
    counts: impl Fn(&Object) -> bool,
    failed: i64,
) -> Option<Micros> {
    let finished = |pod: &&Object| -> Option<i64> {
        let ends = pod.as_pod().status().container_statuses().iter();
        ends.filter_map(|end| rfc3339::parse(end.state().terminated().finished_at())).max()
    };
    let ends = |pods: &[&Object]| pods.iter().filter(|pod| counts(pod)).filter_map(finished).collect::<Vec<_>>();
    let (bad, good) = (ends(&pods_by_state.failed), ends(&pods_by_state.succeeded));
    let last = bad.iter().copied().max()?;
    let good = good.into_iter().max().unwrap_or(0);
    if good >= last {
        return None;
    }
    let in_a_row = bad.into_iter().filter(|at| *at > good).count().max(failed.min(1) as usize);
    let pause = PAUSE.saturating_mul(1 << in_a_row.saturating_sub(1).min(10)).min(LONGEST);
    let until = rfc3339::seconds(last + pause);
    view.remaining(&until, 0)
}

fn create(job: &Object, index: Option<i64>, failures: Option<i64>) -> Call {
    let mut template = job.as_job().spec().template().json().clone();
    if let Some(index) = index {
        template["metadata"]["annotations"][INDEX] = index.to_string().into();
        if let Some(failures) = failures {
            template["metadata"]["annotations"][FAILURES] = failures.to_string().into();
        }
        template["metadata"]["labels"][INDEX] = index.to_string().into();
        template["spec"]["hostname"] = format!("{}-{index}", job.name()).into();
        for list in ["initContainers", "containers"] {
            for container in template["spec"].get_mut(list).and_then(Value::as_array_mut).into_iter().flatten() {
                add_index(container);
            }
        }
    }
    let mut pod = pods::from_template(&template, &kinds::JOBS, job);
    pod["metadata"]["finalizers"] = json!([FINALIZER]);
    if let Some(index) = index {
        pod["metadata"]["generateName"] = format!("{}-{index}-", job.name()).into();
    }
    Call::new(kinds::PODS.create(pod)).with_events(
        EventSpec::normal(job, VOICE, "SuccessfulCreate", "Created pod: {name}"),
        EventSpec::warning(job, VOICE, "FailedCreate", "Error creating: {error}"),
    )
}

/// Adds the completion index to a container's environment, unless the template defines it
/// (`addCompletionIndexEnvVariable`).
fn add_index(container: &mut Value) {
    const NAME: &str = "JOB_COMPLETION_INDEX";
    let path = format!("metadata.labels['{INDEX}']");
    let variable = json!({ "name": NAME, "valueFrom": { "fieldRef": { "apiVersion": "v1", "fieldPath": path } } });
    match container["env"].as_array_mut() {
        Some(env) if env.iter().any(|known| EnvVar::of(known).name() == NAME) => {}
        Some(env) => env.push(variable),
        None => container["env"] = json!([variable]),
    }
}

struct StatusInputs<'a> {
    active: i64,
    pods_by_state: &'a PodsByState<'a>,
    indexes: Indexes,
    new_good: Vec<String>,
    new_bad: Vec<String>,
    /// The reason for the end: success or failure.
    success: Option<FinishReason>,
    failure: Option<FinishReason>,
}

/// Updates the status: first with the pods to count, then, after their finalizers were removed, with the new totals.
fn update_status(view: &View, job: &Object, inputs: StatusInputs, plan: &mut Plan) {
    let StatusInputs { active, pods_by_state, indexes, new_good, new_bad, success, failure } = inputs;
    let now = view.stamp();
    let ready = pods_by_state.active.iter().filter(|pod| pods::is_ready(pod)).count().min(active.max(0) as usize);
    let mut status = job.as_job().status().if_set().map_or_else(|| json!({}), |old| old.json().clone());
    let spec = job.as_job().spec();
    let is_suspended = spec.suspend() == Some(true);
    if job.as_job().status().start_time().is_none() && !is_suspended {
        status["startTime"] = now.as_str().into();
    }
    let set = |status: &mut Value, field: &str, count: i64| match (count, status.as_object_mut()) {
        (0, Some(fields)) => drop(fields.remove(field)),
        _ => status[field] = count.into(),
    };
    set(&mut status, "active", active);
    status["terminating"] = pods_by_state.terminating.into();
    status["ready"] = ready.into();
    let condition = |kind: &str, reason: &str, message: &str| {
        json!({ "type": kind, "status": "True", "lastProbeTime": now, "lastTransitionTime": now, "reason": reason,
            "message": message })
    };
    suspend(job, &mut status, &now, is_suspended, plan);
    let interim = failure.as_ref().map(|end| ("FailureTarget", end));
    let interim = interim.or_else(|| success.as_ref().map(|end| ("SuccessCriteriaMet", end)));
    if let Some((kind, (reason, message))) = interim.filter(|(kind, _)| !has_condition(job, kind)) {
        set_condition(&mut status, condition(kind, reason, message));
    }
    let mut waiting = uncounted(job);
    waiting.0.extend(new_good.iter().map(String::as_str));
    waiting.1.extend(new_bad.iter().map(String::as_str));
    let mut lists = json!({});
    for (field, uids) in [("succeeded", &waiting.0), ("failed", &waiting.1)] {
        if !uids.is_empty() {
            lists[field] = uids.iter().copied().collect::<Vec<_>>().into();
        }
    }
    status["uncountedTerminatedPods"] = lists;
    if *job.as_job().status().json() != status {
        plan.then_always(kinds::JOBS.update_status(job.edit(|job| job["status"] = status.clone())));
    }
    let is_counted = |pod: &&&Object| waiting.0.contains(pod.uid()) || waiting.1.contains(pod.uid());
    let counted: Vec<Call> = pods_by_state
        .succeeded
        .iter()
        .chain(&pods_by_state.failed)
        .filter(is_counted)
        .filter(|pod| is_tracked(pod))
        .map(|pod| remove_finalizer(pod))
        .collect();
    let is_finished_now =
        interim.is_some() && active == 0 && pods_by_state.terminating == 0 && pods_by_state.active.is_empty();
    if waiting.0.is_empty() && waiting.1.is_empty() && !is_finished_now {
        return;
    }
    plan.step(counted);
    set(&mut status, "succeeded", job.as_job().status().succeeded() + waiting.0.len() as i64);
    set(&mut status, "failed", job.as_job().status().failed() + waiting.1.len() as i64);
    status["uncountedTerminatedPods"] = json!({});
    if spec.completion_mode() == Some("Indexed") {
        status["completedIndexes"] = job_policy::ranges(&indexes.done).into();
        if spec.backoff_limit_per_index().is_some() {
            status["failedIndexes"] = job_policy::ranges(&indexes.failed).into();
        }
    }
    let mut event = None;
    if is_finished_now {
        if let Some((reason, message)) = failure {
            set_condition(&mut status, condition("Failed", &reason, &message));
            event = Some(EventSpec { reason: reason.into(), ..EventSpec::warning(job, VOICE, "", message) });
        } else if let Some((reason, message)) = success {
            set_condition(&mut status, condition("Complete", &reason, &message));
            status["completionTime"] = now.as_str().into();
            event = Some(EventSpec::normal(job, VOICE, "Completed", "Job completed"));
        }
    }
    // This update follows the previous one, so it has no resource version.
    let updated = job.edit(|job| {
        job["status"] = status;
        if let Some(metadata) = job["metadata"].as_object_mut() {
            metadata.remove("resourceVersion");
        }
    });
    let mut call = Call::new(kinds::JOBS.update_status(updated));
    call.done = event;
    plan.step(vec![call]);
}

/// Appends a condition, and removes an older one of its type.
fn set_condition(status: &mut Value, condition: Value) {
    let kind = JobCondition::of(&condition).r#type();
    let mut conditions = JobStatus::of(status).conditions().filtered(|other| other.r#type() != kind);
    conditions.push(condition);
    status["conditions"] = conditions.into();
}

fn suspend(job: &Object, status: &mut Value, now: &str, is_suspended: bool, plan: &mut Plan) {
    let was = pods::condition(job, "Suspended");
    let (is_true, reason, message) = match (is_suspended, was.map(|was| was.status() == "True")) {
        (true, None | Some(false)) => ("True", "JobSuspended", "Job suspended"),
        (false, Some(true)) => ("False", "JobResumed", "Job resumed"),
        _ => return,
    };
    set_condition(
        status,
        json!({ "type": "Suspended", "status": is_true, "lastProbeTime": now, "lastTransitionTime": now,
        "reason": reason, "message": message }),
    );
    if is_suspended {
        if let Some(fields) = status.as_object_mut() {
            fields.remove("startTime");
        }
    } else {
        status["startTime"] = now.into();
    }
    let reason = if is_suspended { "Suspended" } else { "Resumed" };
    plan.events.push(EventSpec::normal(job, VOICE, reason, message));
}
