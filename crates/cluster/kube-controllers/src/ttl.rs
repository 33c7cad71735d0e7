//! Deletes finished Jobs after their time to live (`pkg/controller/ttlafterfinished`).

use crate::controller::{Controller, Plan, View};
use crate::pods;
use kube_runtime::client::{key, kinds, split};
use kube_types::Typed;
use sim::Micros;

pub(super) static CONTROLLER: Controller = Controller {
    account: "ttl-after-finished-controller",
    kind: "Job",
    workers: 5,
    seeds: &[],
    enqueue: |view, change, enqueued| {
        let is_job = *view.client.kind(change.kind) == kinds::JOBS;
        let asks = |job: &&kube_api::Object| is_job && job.as_job().spec().ttl_seconds_after_finished().is_some();
        enqueued.extend(change.new.as_ref().filter(asks).map(|job| (key(job), Micros::ZERO)));
    },
    sync,
};

fn sync(view: &mut View, place: &str) -> Plan {
    let mut plan = Plan::default();
    let (namespace, name) = split(place);
    let Some(job) = view.client.cache(&kinds::JOBS).get(namespace, name).filter(|job| !job.is_terminating()) else {
        return plan;
    };
    let done = ["Complete", "Failed"]
        .iter()
        .find_map(|kind| pods::condition(job, kind).filter(|condition| condition.status() == "True"));
    let (Some(done), Some(seconds)) = (done, job.as_job().spec().ttl_seconds_after_finished()) else { return plan };
    match view.remaining(done.last_transition_time(), seconds) {
        Some(wait) => plan.requeue_after(wait),
        None => {
            let mut request = kinds::JOBS.delete(job);
            request.options.deletion.propagation = Some("Foreground".into());
            plan.then(request);
        }
    }
    plan
}
