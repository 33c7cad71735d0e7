//! Container lifecycle hooks: after the start, and before termination (`pkg/kubelet/lifecycle/handlers.go`,
//! `pkg/kubelet/kuberuntime/kuberuntime_container.go`).

use super::actor::Kubelet;
use super::host::Probing;
use super::probes::{Handler, handler};
use super::sync::field_path;
use kube_runtime::client::{EventSpec, Out};
use sim::{Micros, Time};

pub(super) const POST_START: &str = "postStart";
const PRE_STOP: &str = "preStop";

/// The minimum time for a container to end, regardless of its hook (`minimumGracePeriodInSeconds`).
const LEAST: Micros = Micros::secs(2);

/// A container that is stopped once its `preStop` hook has ended.
#[derive(Clone, Debug)]
pub(super) struct PreStop {
    asked: Time,
    grace: Micros,
    /// The deadline of the hook, after which the container is stopped anyway.
    pub(super) until: Time,
}

impl Kubelet {
    /// Stops one or all containers of a pod, each after its hook.
    pub(super) fn stop_containers(&mut self, now: Time, uid: &str, name: Option<&str>, grace: Micros, out: &mut Out) {
        let Some(worker) = self.workers.get(uid).filter(|worker| grace > Micros::ZERO && worker.has_hook(PRE_STOP))
        else {
            if let Some(worker) = self.workers.get_mut(uid) {
                worker.pre_stop.retain(|key, _| name.is_some_and(|name| name != key));
            }
            return self.end_containers(now, uid, name, grace, out);
        };
        let containers = self.runtime.sandbox(uid).map_or(&[][..], |sandbox| &sandbox.containers);
        let running = containers
            .iter()
            .filter(|container| container.is_running(now) && name.is_none_or(|name| name == container.name));
        let running: Vec<String> = running.map(|container| container.name.clone()).collect();
        let known: Vec<String> = worker.pre_stop.keys().cloned().collect();
        for name in running {
            if known.contains(&name) {
                self.shorten_grace_period(now, uid, &name, grace);
            } else if !self.run_pre_stop(now, uid, &name, grace, out) {
                self.end_containers(now, uid, Some(&name), grace, out);
            }
        }
    }

    /// Shortens the remaining time of a container whose hook is running.
    fn shorten_grace_period(&mut self, now: Time, uid: &str, name: &str, grace: Micros) {
        if let Some(hook) = self.workers.get_mut(uid).and_then(|worker| worker.pre_stop.get_mut(name)) {
            (hook.until, hook.grace) = (hook.until.min(now + grace), hook.grace.min(now.since(hook.asked) + grace));
        }
    }

    /// Starts the `preStop` hook of a container; `false` if there is none to run.
    fn run_pre_stop(&mut self, now: Time, uid: &str, name: &str, grace: Micros, out: &mut Out) -> bool {
        let Some(worker) = self.workers.get(uid) else { return false };
        let Some(hook) = worker.container(name).map(|spec| &spec["lifecycle"][PRE_STOP]) else { return false };
        let until = match hook["sleep"]["seconds"].as_u64() {
            Some(seconds) => now + Micros::secs(seconds).min(grace),
            None if self.run_hook(uid, name, PRE_STOP, out) => now + grace,
            None => return false,
        };
        if let Some(worker) = self.workers.get_mut(uid) {
            worker.pre_stop.insert(name.to_owned(), PreStop { asked: now, grace, until });
        }
        true
    }

    /// Runs a hook on the host; `false` if there is none, or if it contacts a server that is not simulated.
    pub(super) fn run_hook(&mut self, uid: &str, name: &str, which: &'static str, out: &mut Out) -> bool {
        let Some(worker) = self.workers.get(uid) else { return false };
        let Some(spec) = worker.container(name) else { return false };
        let (command, port) = match handler(spec, &spec["lifecycle"][which]) {
            Handler::Nothing => return false,
            Handler::Command(command) => (command, None),
            Handler::Port(port, request) => (vec![request], Some(port)),
        };
        let probing = Probing { uid: uid.to_owned(), name: name.to_owned(), which, printed: String::new() };
        self.run_probe(probing, command, port, out)
    }

    /// Handles the end of a hook. Returns whether it was one.
    pub(super) fn hook_ended(
        &mut self,
        now: Time,
        hook: &Probing,
        ending: &Result<i64, String>,
        out: &mut Out,
    ) -> bool {
        if !matches!(hook.which, POST_START | PRE_STOP) {
            return false;
        }
        let (uid, name, has_failed) = (&hook.uid, &hook.name, *ending != Ok(0));
        let Some(worker) = self.workers.get(uid) else { return true };
        let (pod, at) = (worker.pod.clone(), field_path(&worker.pod, name));
        if has_failed {
            let (reason, message) = match hook.which {
                PRE_STOP => ("FailedPreStopHook", "PreStopHook failed"),
                _ => ("FailedPostStartHook", "PostStartHook failed"),
            };
            self.client.record_event(now, EventSpec::warning(&pod, "", reason, message).at(at.clone()), out);
        }
        if hook.which == PRE_STOP {
            self.stop_after_hook(now, uid, name, out);
        } else if has_failed {
            let event = EventSpec::normal(&pod, "", "Killing", "FailedPostStartHook");
            self.client.record_event(now, event.at(at), out);
            let grace = pod.number("/spec/terminationGracePeriodSeconds").unwrap_or(30);
            self.stop_containers(now, uid, Some(name), Micros::secs(grace.max(0).unsigned_abs()), out);
        }
        true
    }

    /// Stops the containers whose hooks have reached their deadline.
    pub(super) fn stop_after_hooks(&mut self, now: Time, out: &mut Out) {
        let mut due = Vec::new();
        for (uid, worker) in &self.workers {
            let over = worker.pre_stop.iter().filter(|(_, hook)| hook.until <= now);
            due.extend(over.map(|(name, _)| (uid.clone(), name.clone())));
        }
        due.into_iter().for_each(|(uid, name)| self.stop_after_hook(now, &uid, &name, out));
    }

    fn stop_after_hook(&mut self, now: Time, uid: &str, name: &str, out: &mut Out) {
        let Some(hook) = self.workers.get_mut(uid).and_then(|worker| worker.pre_stop.remove(name)) else { return };
        let rest = Micros(hook.grace.0.saturating_sub(now.since(hook.asked).0));
        self.end_containers(now, uid, Some(name), rest.max(LEAST), out);
    }
}
