//! Serves the logs of containers (`pkg/kubelet/kubelet_pods.go`, `GetKubeletContainerLogs`;
//! `pkg/kubelet/kuberuntime/logs`). The API server forwards the client's request, whose body is a `PodLogOptions`.

use super::actor::Kubelet;
use super::host::string_list;
use super::runtime::Container;
use container_api::Command;
use json::Value;
use kube_api::{EventKind, Object, Reason, Request, Status, Verb};
use kube_runtime::Clock;
use kube_runtime::Msg;
use kube_runtime::client::{Out, kinds};
use sim::{Micros, NodeId, Time};

/// A client that follows a log.
#[derive(Clone, Debug)]
pub(super) struct Follower {
    client: NodeId,
    id: u64,
    uid: String,
    /// The id of the container. After a restart, it is a different one.
    container: String,
    timestamps: bool,
    told_until: Time,
}

impl Kubelet {
    /// Responds to a request for a log, or starts a stream.
    pub(super) fn start_log(&mut self, now: Time, client: NodeId, id: u64, request: &Request, out: &mut Out) {
        let options = request.body.clone().unwrap_or_else(|| Value::Null.into());
        if self.has_no_certificate() {
            let (namespace, pod, container) = (&request.namespace, &request.name, options.text("/container"));
            let url = format!("https://{}:10250/containerLogs/{namespace}/{pod}/{container}", self.config.ip);
            let why = format!("Get \"{url}\": remote error: tls: internal error");
            return out.send(client, Msg::Answer { id, result: Err(Status::new(Reason::Unknown, why)) });
        }
        match self.find_container(now, request, &options) {
            Err(message) => {
                let result = Err(Status::new(Reason::BadRequest, message));
                out.send(client, Msg::Answer { id, result });
            }
            Ok((uid, container)) => {
                let lines = selected(&self.log_of(&uid, &container, now), &options, self.client.clock(), now);
                let text = written(&lines, &options, self.client.clock());
                if !options.flag("/follow") {
                    out.send(client, Msg::Answer { id, result: Ok(Value::from(text).into()) });
                    return;
                }
                if !text.is_empty() {
                    send_lines(client, id, text, out);
                }
                self.followers.push(Follower {
                    client,
                    id,
                    uid,
                    container: container.id,
                    timestamps: options.flag("/timestamps"),
                    told_until: now,
                });
            }
        }
    }

    /// The whole log of a container as text, or the error if there is none.
    pub(super) fn log_text(&self, now: Time, namespace: &str, pod: &str, container: &str) -> Result<String, String> {
        let options: Object = json::json!({ "container": container }).into();
        let request = kinds::PODS.request(Verb::Get, namespace, pod);
        let (uid, container) = self.find_container(now, &request, &options)?;
        Ok(written(&self.log_of(&uid, &container, now), &options, self.client.clock()))
    }

    /// The log of a container. If a server's process does not have to run, the log begins with the usual messages of
    /// such a server.
    pub(super) fn log_of(&self, uid: &str, container: &Container, now: Time) -> Vec<(Time, String)> {
        let spec = self.workers.get(uid).and_then(|worker| Some((worker, worker.container(&container.name)?)));
        let mut log = container.printed.lines(|at| at <= now);
        if let Some((worker, spec)) = spec {
            let (command, args) = (string_list(spec, "command"), string_list(spec, "args"));
            let words = Command { image: &container.image, command: &command, args: &args, env: &[] }.words();
            // An etcd member does not know the kubelet that started it.
            let is_etcd = words.first().is_some_and(|program| program == "etcd");
            if !is_etcd && (!container.is_idle() || container.process.is_some()) {
                return log;
            }
            let date = self.client.clock().stamp(container.started);
            let lines = container_api::first_lines(&container.image, &words, worker.pod.name(), &date);
            log.splice(0..0, lines.into_iter().map(|line| (container.started, line)));
        }
        log
    }

    /// The requested container, or the error if there is none.
    fn find_container(&self, now: Time, request: &Request, options: &Object) -> Result<(String, Container), String> {
        let name = options.text("/container");
        let (pod, namespace) = (request.name.as_ref(), request.namespace.as_ref());
        let is_it = |worker: &super::worker::PodWorker| worker.pod.name() == pod && worker.pod.namespace() == namespace;
        let found = self.workers.iter().filter(|(_, worker)| is_it(worker));
        let Some((uid, worker)) = found.max_by_key(|(_, worker)| worker.started) else {
            return Err(format!("pod \"{pod}\" not found"));
        };
        let sandbox = self.runtime.sandbox(uid);
        let last = sandbox.and_then(|sandbox| sandbox.last(name));
        let reason = worker.reasons.get(name).map(|(reason, _)| reason.as_str());
        if options.flag("/previous") {
            // While the last container waits for its restart, it counts as the previous one.
            let waits = last.is_some_and(|last| !last.is_running(now)) && reason.is_some();
            let previous = if waits { last } else { sandbox.and_then(|sandbox| sandbox.previous(name)) };
            let missing = || format!("previous terminated container \"{name}\" in pod \"{pod}\" not found");
            return previous.cloned().map(|previous| (uid.clone(), previous)).ok_or_else(missing);
        }
        if let Some(last) = last {
            return Ok((uid.clone(), last.clone()));
        }
        let has_init = !worker.pod.list("/spec/initContainers").is_empty();
        let why = match reason {
            Some("ErrImagePull") => "image can't be pulled",
            Some("ImagePullBackOff") => "trying and failing to pull image",
            Some(reason) => reason,
            None if has_init => "PodInitializing",
            None => "ContainerCreating",
        };
        Err(format!("container \"{name}\" in pod \"{pod}\" is waiting to start: {why}"))
    }

    /// Sends new lines to followers, and ends their streams when the container has ended.
    pub(super) fn follow(&mut self, now: Time, out: &mut Out) {
        let clock = self.client.clock();
        let runtime = &self.runtime;
        self.followers.retain_mut(|follower| {
            let sandbox = runtime.sandbox(&follower.uid);
            let container =
                sandbox.and_then(|one| one.containers.iter().find(|container| container.id == follower.container));
            let Some(container) = container else {
                out.send(follower.client, Msg::End { id: follower.id });
                return false;
            };
            let lines = container.printed.lines(|at| at > follower.told_until && at <= now);
            follower.told_until = now;
            if !lines.is_empty() {
                let text = lines.iter().map(|(at, line)| line_of(*at, line, follower.timestamps, clock)).collect();
                send_lines(follower.client, follower.id, text, out);
            }
            let goes_on = container.is_running(now);
            if !goes_on {
                out.send(follower.client, Msg::End { id: follower.id });
            }
            goes_on
        });
    }

    /// The next time at which a follower has to be updated.
    pub(super) fn follow_wakeup(&self) -> Option<Time> {
        let next = |follower: &Follower| {
            let sandbox = self.runtime.sandbox(&follower.uid)?;
            let container = sandbox.containers.iter().find(|container| container.id == follower.container)?;
            container.end()
        };
        self.followers.iter().filter_map(next).min()
    }

    /// Removes a follower.
    pub(super) fn stop_log(&mut self, client: NodeId, id: u64) {
        self.followers.retain(|follower| (follower.client, follower.id) != (client, id));
    }
}

fn send_lines(client: NodeId, id: u64, text: String, out: &mut Out) {
    out.send(client, Msg::Event { id, kind: EventKind::Added, object: Value::from(text).into() });
}

fn line_of(at: Time, line: &str, timestamps: bool, clock: Clock) -> String {
    match timestamps {
        // Nanoseconds; the last three digits are always 0.
        true => format!("{}000Z {line}\n", clock.micros(at).trim_end_matches('Z')),
        false => format!("{line}\n"),
    }
}

/// The lines that match the options.
fn selected(log: &[(Time, String)], options: &Object, clock: Clock, now: Time) -> Vec<(Time, String)> {
    let seconds =
        options.number("/sinceSeconds").map(|seconds| now.before(Micros::secs(seconds.max(0).unsigned_abs())));
    let since = seconds.or_else(|| clock.time_of(options.text("/sinceTime"))).unwrap_or(Time::ZERO);
    let mut lines: Vec<_> = log.iter().filter(|(at, _)| *at >= since).cloned().collect();
    if let Some(count) = options.number("/tailLines").and_then(|count| usize::try_from(count).ok()) {
        lines.drain(..lines.len().saturating_sub(count));
    }
    lines
}

fn written(lines: &[(Time, String)], options: &Object, clock: Clock) -> String {
    let stamps = options.flag("/timestamps");
    let mut text: String = lines.iter().map(|(at, line)| line_of(*at, line, stamps, clock)).collect();
    if let Some(limit) = options.number("/limitBytes").and_then(|limit| usize::try_from(limit).ok())
        && limit < text.len()
    {
        let end = (0..=limit).rev().find(|end| text.is_char_boundary(*end)).unwrap_or(0);
        text.truncate(end);
    }
    text
}
