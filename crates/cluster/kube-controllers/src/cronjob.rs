//! Creates Jobs on a schedule (`pkg/controller/cronjob`).

use crate::controller::{Call, Controller, Enqueued, Plan, View, controller_key};
use crate::pods;
use calendar::{Moment, Zone, rfc3339};
use json::{Value, json};
use kube_api::{Object, schedule};
use kube_runtime::client::{Change, EventSpec, key, kinds, split};
use kube_types::{CronJobStatus, Typed};
use sim::Micros;

pub(super) static CONTROLLER: Controller =
    Controller { account: "cronjob-controller", kind: "CronJob", workers: 5, seeds: &[], enqueue, sync };

const VOICE: &str = "cronjob-controller";
/// More missed start times than this cause a warning.
const MANY_MISSED: u64 = 100;

fn enqueue(view: &View, change: &Change, enqueued: &mut Enqueued) {
    let Some(object) = change.object() else { return };
    let kind = view.client.kind(change.kind);
    if *kind == kinds::CRON_JOBS {
        enqueued.push((key(object), Micros::ZERO));
    } else if *kind == kinds::JOBS {
        enqueued.extend(controller_key(object, "CronJob").map(|key| (key, Micros::ZERO)));
    }
}

/// The five fields of a schedule, each with the allowed numbers.
struct Schedule {
    fields: [Vec<i64>; 5],
    /// The time zone.
    zone: Zone,
    /// The seconds between two Jobs of a schedule such as `@every 90m`, which has no fields.
    every: Option<i64>,
    /// Whether both day of month and day of week are restricted. In that case, a match of either is enough.
    either_day: bool,
}

impl Schedule {
    fn parse(text: &str, zone: &str) -> Option<Self> {
        let zone = if zone.is_empty() { Zone::UTC } else { Zone::find(zone)? };
        if let Some(every) = schedule::every(text) {
            return Some(Self { fields: Default::default(), zone, every: Some(every.ok()?), either_day: false });
        }
        let parts = schedule::fields(text).ok()?;
        let mut fields: [Vec<i64>; 5] = Default::default();
        for (index, part) in parts.iter().enumerate() {
            fields[index] = schedule::numbers(part, index).ok()?;
        }
        let is_given = |part: &str| !part.starts_with('*') && !part.starts_with('?');
        Some(Self { either_day: is_given(parts[2]) && is_given(parts[4]), fields, zone, every: None })
    }

    fn allows(&self, seconds: i64) -> bool {
        let now = fields_of(seconds + self.zone.offset(seconds));
        let has = |index: usize| self.fields[index].contains(&now[index]);
        let day = if self.either_day { has(2) || has(4) } else { has(2) && has(4) };
        has(0) && has(1) && has(3) && day
    }

    /// The next match after a time, within the next five years.
    fn next(&self, after: i64) -> Option<i64> {
        if let Some(every) = self.every {
            return Some(after + every);
        }
        // A field such as `,` is valid and never matches.
        if self.fields.iter().any(Vec::is_empty) {
            return None;
        }
        let mut at = (after.div_euclid(60) + 1) * 60;
        let end = after + 5 * 366 * 86_400;
        while at < end {
            if self.allows(at) {
                return Some(at);
            }
            // Skips whole days and hours that do not match.
            let local = at + self.zone.offset(at);
            let is_hour = self.fields[1].contains(&fields_of(local)[1]);
            at += if is_hour { 60 } else { 3_600 - local.rem_euclid(3_600) };
        }
        None
    }
}

/// The fields of a time: minute, hour, day of month, month, day of week.
fn fields_of(seconds: i64) -> [i64; 5] {
    let Moment { month, day, hour, minute, weekday, .. } = Moment::of(seconds);
    [minute, hour, day, month, weekday].map(i64::from)
}

fn is_finished(job: &Object) -> Option<bool> {
    if pods::is(job, "Complete") {
        return Some(true);
    }
    pods::is(job, "Failed").then_some(false)
}

fn sync(view: &mut View, place: &str) -> Plan {
    let mut plan = Plan::default();
    let (namespace, name) = split(place);
    let view = &*view;
    let Some(cron) =
        view.client.cache(&kinds::CRON_JOBS).get(namespace, name).filter(|cron_job| !cron_job.is_terminating())
    else {
        return plan;
    };
    let mut jobs: Vec<&Object> = view.client.cache(&kinds::JOBS).owned_by(cron.uid()).collect();
    jobs.sort_by_key(|job| (job.object_meta().creation_timestamp().to_owned(), job.name().to_owned()));
    let mut status = cron.as_cron_job().status().if_set().map_or_else(|| json!({}), |old| old.json().clone());
    update_active_jobs(cron, &jobs, &mut status, &mut plan);
    clean_up(cron, &jobs, &mut plan);
    let mut creation = None;
    let spec = cron.as_cron_job().spec();
    if spec.suspend() != Some(true) {
        let Some(schedule) = Schedule::parse(spec.schedule(), spec.time_zone().unwrap_or_default()) else {
            let message = format!("unparseable schedule: {:?}", spec.schedule());
            plan.events.push(EventSpec::warning(cron, VOICE, "UnparseableSchedule", message));
            return plan;
        };
        creation = next_job(view, cron, &schedule, &mut status, &mut plan);
    }
    if let Some(call) = creation {
        plan.step(vec![call]);
    }
    if *cron.as_cron_job().status().json() != status {
        plan.then(kinds::CRON_JOBS.update_status(cron.edit(|cron| cron["status"] = status)));
    }
    plan
}

/// Updates the list of active Jobs and the last successful time.
fn update_active_jobs(cron: &Object, jobs: &[&Object], status: &mut Value, plan: &mut Plan) {
    let old = cron.as_cron_job().status().active();
    // Jobs that were created manually from the CronJob do not count.
    let is_foreign = |job: &&&Object| job.annotation("cronjob.kubernetes.io/instantiate") == Some("manual");
    let unfinished = || jobs.iter().filter(|job| is_finished(job).is_none());
    for job in unfinished().filter(is_foreign) {
        let message = format!("Saw a job that the controller did not create or forgot: {}", job.name());
        plan.events.push(EventSpec::warning(cron, VOICE, "UnexpectedJob", message));
    }
    let running: Vec<Value> = unfinished().filter(|job| !is_foreign(job)).map(|job| reference(job)).collect();
    for job in jobs {
        let was_active = old.iter().any(|reference| reference.uid() == job.uid());
        if let (true, Some(good)) = (was_active, is_finished(job)) {
            let condition = if good { "Complete" } else { "Failed" };
            let message = format!("Saw completed job: {}, condition: {condition}", job.name());
            plan.events.push(EventSpec::normal(cron, VOICE, "SawCompletedJob", message));
        }
        let completed = job.as_job().status().completion_time();
        if is_finished(job) == Some(true) && CronJobStatus::of(status).last_successful_time() < completed {
            status["lastSuccessfulTime"] = completed.into();
        }
    }
    match (running.is_empty(), status.as_object_mut()) {
        (true, Some(fields)) => drop(fields.remove("active")),
        _ => status["active"] = running.into(),
    }
}

fn reference(job: &Object) -> Value {
    json!({ "kind": "Job", "namespace": job.namespace(), "name": job.name(), "uid": job.uid(), "apiVersion": "batch/v1",
        "resourceVersion": job.resource_version() })
}

fn clean_up(cron: &Object, jobs: &[&Object], plan: &mut Plan) {
    let spec = cron.as_cron_job().spec();
    let (successful, failed) = (spec.successful_jobs_history_limit(), spec.failed_jobs_history_limit());
    for (good, limit) in [(true, successful.unwrap_or(3)), (false, failed.unwrap_or(1))] {
        let limit = limit.max(0) as usize;
        let done: Vec<&&Object> =
            jobs.iter().filter(|job| is_finished(job) == Some(good) && !job.is_terminating()).collect();
        let excess = done.len().saturating_sub(limit);
        for job in done.into_iter().take(excess) {
            plan.step(vec![delete(cron, job)]);
        }
    }
}

fn delete(cron: &Object, job: &Object) -> Call {
    let mut request = kinds::JOBS.delete(job);
    request.options.deletion.propagation = Some("Background".into());
    Call::new(request).with_events(
        EventSpec::normal(cron, VOICE, "SuccessfulDelete", format!("Deleted job {}", job.name())),
        EventSpec::warning(cron, VOICE, "FailedDelete", "Deleted job: {error}"),
    )
}

/// The Job that is due; otherwise, when to check again.
fn next_job(view: &View, cron: &Object, schedule: &Schedule, status: &mut Value, plan: &mut Plan) -> Option<Call> {
    let now = view.clock().seconds(view.now);
    let last = cron.as_cron_job().status().last_schedule_time().and_then(rfc3339::parse);
    let mut since = last.or_else(|| rfc3339::parse(cron.object_meta().creation_timestamp()))?;
    let spec = cron.as_cron_job().spec();
    if let Some(limit) = spec.starting_deadline_seconds() {
        since = since.max(now - limit);
    }
    // If several start times were missed, only the last one is made up for.
    let Some(mut time) = schedule.next(since) else {
        // The schedule never matches, for example on 31 February.
        let why = "time difference between two schedules is less than 1 second";
        let message = format!("invalid schedule: {} : {why}", spec.schedule());
        plan.events.push(EventSpec::warning(cron, VOICE, "InvalidSchedule", message));
        return None;
    };
    let mut missed = 1;
    while time <= now
        && let Some(next) = schedule.next(time).filter(|next| *next <= now)
    {
        (time, missed) = (next, missed + 1);
    }
    if missed > MANY_MISSED {
        let message = "too many missed start times. Set or decrease .spec.startingDeadlineSeconds or check clock skew";
        plan.events.push(EventSpec::warning(cron, VOICE, "TooManyMissedTimes", message));
    }
    if time > now {
        let wait = (time - now) as u64 * 1_000_000 - view.now.0 % 1_000_000;
        plan.requeue_after(Micros(wait));
        return None;
    }
    if let Some(next) = schedule.next(time) {
        plan.requeue_after(Micros((next - now).max(1) as u64 * 1_000_000 - view.now.0 % 1_000_000));
    }
    let active = CronJobStatus::of(status).active();
    match spec.concurrency_policy() {
        "Forbid" if !active.is_empty() => {
            let message = "Not starting job because prior execution is running and concurrency policy is Forbid";
            plan.events.push(EventSpec::normal(cron, VOICE, "JobAlreadyActive", message));
            return None;
        }
        "Replace" => {
            for reference in active {
                let name = reference.name();
                if let Some(job) = view.client.cache(&kinds::JOBS).get(cron.namespace(), name) {
                    plan.step(vec![delete(cron, job)]);
                }
            }
            if let Some(fields) = status.as_object_mut() {
                fields.remove("active");
            }
        }
        _ => {}
    }
    status["lastScheduleTime"] = rfc3339::seconds(time).into();
    Some(create(cron, time))
}

fn create(cron: &Object, time: i64) -> Call {
    let template = cron.as_cron_job().spec().job_template();
    let name = format!("{}-{}", cron.name(), time / 60);
    let mut metadata = json!({ "name": name, "namespace": cron.namespace() });
    if let Some(labels) = template.metadata().labels().as_map() {
        metadata["labels"] = json!(labels);
    }
    metadata["annotations"] = json!(template.metadata().annotations());
    metadata["annotations"]["batch.kubernetes.io/cronjob-scheduled-timestamp"] = rfc3339::seconds(time).into();
    metadata["ownerReferences"] = json!([pods::owner(&kinds::CRON_JOBS, cron)]);
    let job = json!({ "kind": "Job", "apiVersion": "batch/v1", "metadata": metadata, "spec": template.spec() });
    let mut call = Call::new(kinds::JOBS.create(job)).with_events(
        EventSpec::normal(cron, VOICE, "SuccessfulCreate", format!("Created job {name}")),
        EventSpec::warning(cron, VOICE, "FailedCreate", "Error creating job: {error}"),
    );
    call.ignores = |status| status.reason == kube_api::Reason::AlreadyExists;
    call
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(schedule: &str, after: &str, expected: &str) {
        check_in("", schedule, after, expected);
    }

    fn check_in(zone: &str, schedule: &str, after: &str, expected: &str) {
        let schedule = Schedule::parse(schedule, zone).expect("a schedule");
        let next = schedule.next(rfc3339::parse(after).expect("a time")).map(rfc3339::seconds);
        assert_eq!(next.as_deref(), Some(expected));
    }

    #[test]
    fn next_run_of_a_cron_job_follows_its_schedule_and_time_zone() {
        check("* * * * *", "2026-01-01T00:00:05Z", "2026-01-01T00:01:00Z");
        check("*/15 * * * *", "2026-01-01T00:15:00Z", "2026-01-01T00:30:00Z");
        check("0 3 * * *", "2026-01-01T03:00:00Z", "2026-01-02T03:00:00Z");
        check("30 4 1,15 * 5", "2026-01-01T05:00:00Z", "2026-01-02T04:30:00Z");
        check("0 0 29 feb *", "2026-01-01T00:00:00Z", "2028-02-29T00:00:00Z");
        check("@every 1h30m", "2026-01-01T00:00:05Z", "2026-01-01T01:30:05Z");
        check("@every 1.5h", "2026-01-01T00:00:05Z", "2026-01-01T01:30:05Z");
        check("@every 500ms", "2026-01-01T00:00:05Z", "2026-01-01T00:00:06Z");
        check("1,,2/4294967296 * * * *", "2026-01-01T00:01:00Z", "2026-01-01T00:02:00Z");
        check("@weekly", "2026-01-01T00:00:00Z", "2026-01-04T00:00:00Z");
        check("0 9 * * mon-fri", "2026-01-02T09:00:00Z", "2026-01-05T09:00:00Z");
        check_in("Europe/Berlin", "30 9 * * *", "2026-03-28T09:00:00Z", "2026-03-29T07:30:00Z");
        check_in("Asia/Kolkata", "0 0 * * *", "2026-01-01T00:00:00Z", "2026-01-01T18:30:00Z");
    }

    #[test]
    fn invalid_cron_schedules_are_rejected() {
        for text in
            ["", "* * * *", "61 * * * *", "* * * * monday", "*/0 * * * *", "5-1 * * * *", "@every x", "@every 9999999h"]
        {
            assert!(Schedule::parse(text, "").is_none(), "{text}");
        }
    }
}
