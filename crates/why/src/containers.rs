//! The containers of a pod: why one does not start, keeps ending, or is not ready.

use crate::case::{Case, Fault};
use crate::words::{between, clock, count, describe, items, listed, plain, quote, short, text, texts, within};
use crate::{access, logs, requests, routes, storage};
use container_api::Missing;
use json::Value;
use kube_api::Object;

/// For this many seconds after a restart, a container that runs still counts as restarting.
const SETTLING: u64 = 120;

/// A container of a pod.
pub struct Container<'a> {
    pub pod: &'a Object,
    pub name: &'a str,
    pub spec: &'a Value,
    status: &'a Value,
    /// The JSON pointer of its specification in the pod.
    pub pointer: String,
    /// Whether it has to end before the next one starts.
    is_init: bool,
}

impl Container<'_> {
    fn title(&self) -> String {
        format!("the {}container {} of the pod {}", if self.is_init { "init " } else { "" }, self.name, self.pod.name())
    }

    fn blame(&self, case: &mut Case, field: &str) {
        case.blame_pod(self.pod, &format!("{}{field}", self.pointer));
    }
}

/// The containers in the order in which they start.
fn of(pod: &Object) -> Vec<Container<'_>> {
    let mut all = Vec::new();
    for (list, statuses) in [("initContainers", "initContainerStatuses"), ("containers", "containerStatuses")] {
        for (index, spec) in pod.list(&format!("/spec/{list}")).iter().enumerate() {
            let status = pod.list(&format!("/status/{statuses}")).iter().find(|status| status["name"] == spec["name"]);
            all.push(Container {
                pod,
                name: text(spec, "/name"),
                spec,
                status: status.unwrap_or(&Value::Null),
                pointer: format!("/spec/{list}/{index}"),
                is_init: list == "initContainers" && spec["restartPolicy"] != "Always",
            });
        }
    }
    all
}

/// The first fault among the containers of a pod.
pub fn all(case: &mut Case, pod: &Object) -> Fault {
    of(pod).iter().find_map(|container| one(case, container))
}

fn one(case: &mut Case, container: &Container) -> Fault {
    let (pod, status) = (container.pod, container.status);
    let (ended, last) = (&status["state"]["terminated"], &status["lastState"]["terminated"]);
    let is_running = status["state"]["running"].is_object();
    let question = |state: &str| Some(format!("Why {}?", state.replace("POD", &format!("the pod {}", pod.name()))));
    let may_end = container.is_init || pod.text("/spec/restartPolicy") != "Always";
    match text(status, "/state/waiting/reason") {
        _ if ended["exitCode"] == 0 && may_end => None,
        _ if ended.is_object() => {
            end(case, container, ended);
            question(if pod.text("/spec/restartPolicy") == "Never" {
                "has POD failed"
            } else {
                "does POD keep restarting"
            })
        }
        reason if reason == "CrashLoopBackOff" || is_running && case.is_recent(text(last, "/finishedAt"), SETTLING) => {
            end(case, container, last);
            question(if status["restartCount"] == 1 && is_running {
                "did POD restart"
            } else {
                "does POD keep restarting"
            })
        }
        _ if is_running && (container.is_init || status["ready"] != true) => {
            unready(case, container);
            question("is POD not ready")
        }
        _ if is_running => {
            crate::peers::unreachable(case, pod).or_else(|| case.suspect(&mut |case| complains(case, container)))
        }
        reason => {
            match reason {
                "ErrImagePull" | "ImagePullBackOff" | "InvalidImageName" | "ErrImageNeverPull" => {
                    image(case, container)
                }
                "" | "ContainerCreating" | "PodInitializing" => creating(case, pod),
                _ => refused(case, container, reason),
            }
            question("does POD not start")
        }
    }
}

fn image(case: &mut Case, container: &Container) {
    let image = text(container.spec, "/image");
    // Only the node knows what the descriptions of images say.
    let found = match text(container.status, "/state/waiting/message") {
        message if message.ends_with(": not found") => Err(Missing::Tag),
        message if message.contains("pull access denied") => Err(Missing::Repository),
        _ => container_api::look_up(image),
    };
    let cause = match (text(container.status, "/state/waiting/reason"), found) {
        ("InvalidImageName", _) => "this is not a valid name".to_owned(),
        ("ErrImageNeverPull", _) => "the node does not have it, and imagePullPolicy is Never".to_owned(),
        (_, Err(Missing::Registry(host))) => format!("the registry {host} cannot be reached"),
        (_, Err(Missing::Repository)) => "the registry has no such repository, or does not let you read it".to_owned(),
        (_, Err(Missing::Tag)) => "the repository has no such tag".to_owned(),
        (_, Ok(())) => quote(text(container.status, "/state/waiting/message")),
    };
    let sentence = format!("The kubelet cannot get the image {image} for the pod {}: {cause}.", container.pod.name());
    case.show(&sentence, &describe(container.pod));
    container.blame(case, "/image");
}

/// A pod whose sandbox or volumes are not ready.
fn creating(case: &mut Case, pod: &Object) {
    let Some(event) = case.warning(pod, &|event| event.text("/reason") != "FailedScheduling") else {
        let sentence = format!("the kubelet is still starting the pod {}, and has reported no error.", pod.name());
        return case.show(&sentence, &describe(pod));
    };
    let message = event.text("/message");
    case.show(&format!("the kubelet cannot prepare the pod {}: {}", pod.name(), quote(message)), &describe(pod));
    let is_of_node = |path: &str| {
        if message.contains("network for sandbox") {
            path.contains("/cni/")
        } else {
            message.contains("sandbox: open") && path.contains("kubelet")
        }
    };
    if !case.blame_files(pod.text("/spec/nodeName"), &is_of_node)
        && !missing(case, pod, message)
        && storage::claims_of(case, pod).is_none()
    {
        let is_mount = event.text("/reason").contains("Mount") || event.text("/reason").contains("Volume");
        case.blame_pod(pod, if is_mount { "/spec/volumes" } else { "/spec" });
    }
}

/// A container that the kubelet or the runtime does not create.
fn refused(case: &mut Case, container: &Container, reason: &str) {
    let message = text(container.status, "/state/waiting/message");
    let sentence = format!("{} does not start ({reason}): {}", container.title(), quote(message));
    case.show(&sentence, &describe(container.pod));
    if !missing(case, container.pod, message) {
        container.blame(case, "");
    }
}

/// Follows a message about a ConfigMap or a Secret that does not exist or lacks a key. Returns whether it is one.
fn missing(case: &mut Case, pod: &Object, message: &str) -> bool {
    let namespace = pod.namespace();
    for kind in ["ConfigMap", "Secret"] {
        let word = kind.to_lowercase();
        if let Some(name) = between(message, &format!("{word} \""), "\" not found") {
            let shown = format!("kubectl get {word}s{}", within(namespace));
            if case.exists(kind, namespace, name) {
                case.show(&format!("the {kind} {name} exists by now, and the kubelet tries again soon."), &shown);
                return true;
            }
            case.show(&format!("the namespace {namespace} has no {kind} {name}."), &shown);
            if !case.blame_deletion(kind, namespace, name) {
                case.blame_pod(pod, "/spec");
            }
            return true;
        }
        if let Some(source) =
            between(message, &format!("in {kind} {namespace}/"), " ").and_then(|name| case.get(kind, namespace, name))
        {
            let keys: Vec<&str> =
                source.map("/data").into_iter().flat_map(|data| data.keys()).map(|key| &**key).collect();
            let keys = if keys.is_empty() { "no keys".to_owned() } else { format!("only {}", listed(&keys)) };
            case.show(&format!("the {kind} {} has {keys}.", source.name()), &describe(&source));
            let key = between(message, "find key ", " ").unwrap_or_default();
            // The description of an edit would show the values of a Secret.
            if kind == "Secret" || !case.blame_edit(&source, "/data", &|version| version["data"][key].is_null()) {
                case.blame_pod(pod, "/spec");
            }
            return true;
        }
    }
    false
}

/// Explains the latest end of a container.
fn end(case: &mut Case, container: &Container, end: &Value) {
    let (pod, code) = (container.pod, end["exitCode"].as_i64().unwrap_or(0));
    let restarts = match container.status["restartCount"].as_i64() {
        None | Some(0) => String::new(),
        Some(restarts) => format!(" It has been restarted {}.", count(restarts, "time")),
    };
    let tell =
        |case: &mut Case, what: &str| case.show(&format!("{} {what}.{restarts}", container.title()), &describe(pod));
    let is_killed = matches!(code, 0 | 137 | 143);
    let probed = ["Liveness", "Startup"].into_iter().find_map(|kind| {
        let event = failed_probe(case, container, kind)?;
        (is_killed || event.text("/lastTimestamp") >= text(end, "/startedAt")).then_some((kind, event))
    });
    if end["reason"] == "OOMKilled" {
        tell(case, "was killed by the kernel, because it ran out of memory (OOMKilled)");
        let limit = text(container.spec, "/resources/limits/memory");
        if !limit.is_empty() {
            case.show(&format!("Its program needs more than its memory limit of {limit}."), &describe(pod));
        }
        container.blame(case, "/resources");
        blame_program(case, container);
    } else if end["reason"] == "StartError" {
        tell(case, "cannot start its program");
        case.show(&format!("The runtime says: {}", quote(text(end, "/message"))), &describe(pod));
        container.blame(case, "");
    } else if let Some((kind, event)) = probed {
        tell(case, &format!("does not crash: the kubelet ends it, because its {} probe fails", kind.to_lowercase()));
        probe(case, container, kind, &event);
    } else if code == 0 {
        tell(case, "ends without an error, but the restartPolicy Always starts it again");
        case.say("A container only runs as long as its first process, so that process has to keep running.");
        container.blame(case, "");
    } else {
        tell(case, &format!("exits with code {code}"));
        let mut line = String::new();
        if let Some(log) = logs::of_pod(case, pod, container.name, true) {
            line = logs::complaint(&log.lines).or_else(|| log.lines.last().cloned()).unwrap_or_default();
            let sentence = format!("Before that, it logs: {}", quote(&line));
            case.show(
                if line.is_empty() { "It logs nothing, so Kubarium does not know why." } else { &sentence },
                &log.command,
            );
        }
        if follow(case, container, &line).is_none() && !blame_settings(case, container, &line) {
            container.blame(case, "");
        }
    }
}

/// Names the edits that may have changed what the program of a container does.
fn blame_program(case: &mut Case, container: &Container) {
    for field in ["/args", "/env"] {
        case.blame_template(container.pod, &format!("{}{field}", container.pointer));
    }
}

/// Names such edits for the containers that mount a volume.
pub fn blame_writers(case: &mut Case, pod: &Object, volume: &str) {
    let mounts = |container: &&Container| items(container.spec, "/volumeMounts").iter().any(|it| it["name"] == volume);
    of(pod).iter().filter(mounts).for_each(|container| blame_program(case, container));
}

/// Names the edit of a ConfigMap whose file is in a line of a container's log. Returns whether there is one.
fn blame_settings(case: &mut Case, container: &Container, line: &str) -> bool {
    let pod = container.pod;
    let mounts = container.spec["volumeMounts"].as_array().into_iter().flatten();
    mounts.filter(|mount| line.contains(text(mount, "/mountPath"))).any(|mount| {
        let volume = pod.list("/spec/volumes").iter().find(|volume| volume["name"] == mount["name"]);
        let map =
            volume.and_then(|volume| case.get("ConfigMap", pod.namespace(), volume["configMap"]["name"].as_str()?));
        map.is_some_and(|map| case.blame_since(&map, "/data", &|version| version["data"] == map["data"]))
    })
}

/// The latest event about a failed probe of a kind such as `Liveness`.
fn failed_probe(case: &Case, container: &Container, kind: &str) -> Option<Object> {
    let is_it = |event: &Object| {
        event.text("/message").starts_with(&format!("{kind} probe"))
            && event.text("/involvedObject/fieldPath").ends_with(&format!("{{{}}}", container.name))
    };
    case.warning(container.pod, &is_it)
}

fn probe(case: &mut Case, container: &Container, kind: &str, event: &Object) {
    let (pod, field) = (container.pod, format!("/{}Probe", kind.to_lowercase()));
    let probe = container.spec.pointer(&field).unwrap_or(&Value::Null);
    let port = ["httpGet", "tcpSocket", "grpc"].iter().map(|way| &probe[*way]["port"]).find(|port| !port.is_null());
    let action = match port.map(plain) {
        Some(port) if probe["httpGet"].is_object() => {
            format!("requests {} on port {port}", text(probe, "/httpGet/path"))
        }
        Some(port) => format!("connects to port {port}"),
        None => format!("runs `{}`", short(&texts(probe, "/exec/command").join(" "), 80)),
    };
    let message = event.text("/message");
    let result = message.split_once(": ").map_or("", |(_, result)| result).trim();
    let result = if result.is_empty() { ".".to_owned() } else { format!(": {}", quote(result)) };
    let (times, since) = (event.number("/count").unwrap_or(1), case.time(event.text("/firstTimestamp")).unwrap_or(0));
    let sentence =
        format!("The probe {action}, and has failed {} since {}{result}", count(times, "time"), clock(since));
    case.show(&sentence, &describe(pod));
    let number =
        port.and_then(|port| routes::number(pod, port)).filter(|_| container.status["state"]["running"].is_object());
    if !number.is_some_and(|port| routes::closed(case, pod, port, false)) {
        let log = logs::of_pod(case, pod, container.name, kind != "Readiness");
        let line = log.as_ref().and_then(|log| log.lines.last().cloned()).unwrap_or_default();
        if let Some(log) =
            log.filter(|_| !line.is_empty() && !line.contains("kube-probe") && !line.contains("[notice]"))
        {
            case.show(&format!("The last line in its log is: {}", quote(&line)), &log.command);
        }
        if follow(case, container, &line).is_some() {
            return;
        }
    }
    container.blame(case, &field);
}

/// A container that runs, but is not ready.
fn unready(case: &mut Case, container: &Container) {
    let (pod, title) = (container.pod, container.title());
    let kind = if container.status["started"] == false { "Startup" } else { "Readiness" };
    if container.is_init {
        case.show(&format!("{title} is still running, and the other containers wait for its end."), &describe(pod));
        let log = logs::of_pod(case, pod, container.name, false);
        let line = log.as_ref().and_then(|log| log.lines.last().cloned()).unwrap_or_default();
        if let Some(log) = log.filter(|_| !line.is_empty()) {
            case.show(&format!("The last line in its log is: {}", quote(&line)), &log.command);
        }
        if follow(case, container, &line).is_none() {
            container.blame(case, "");
        }
    } else if let Some(event) = failed_probe(case, container, kind) {
        case.show(
            &format!("{title} runs, but is not ready, because its {} probe fails.", kind.to_lowercase()),
            &describe(pod),
        );
        probe(case, container, kind, &event);
    } else {
        case.show(
            &format!("{title} has started, and waits for the first success of its {} probe.", kind.to_lowercase()),
            &describe(pod),
        );
    }
}

/// A container that is ready, and whose log shows that a request of its program fails.
fn complains(case: &mut Case, container: &Container) -> Fault {
    let log = logs::of_pod(case, container.pod, container.name, false)?;
    let line = log.lines.iter().rev().take(3).find(|line| access::is_denial(line) || requests::is_failure(line))?;
    case.show(&format!("{} is ready, but logs: {}", container.title(), quote(line)), &log.command);
    follow(case, container, line)?;
    Some(format!("Why do requests of the pod {} fail?", container.pod.name()))
}

/// Looks for the cause of a program's error outside of its pod: a missing permission, or a Service that it cannot reach.
fn follow(case: &mut Case, container: &Container, line: &str) -> Fault {
    case.suspect(&mut |case| access::denial(case, container.pod, line)).or_else(|| {
        let spec = container.spec;
        let mut words =
            [texts(spec, "/command"), texts(spec, "/args"), texts(spec, "/readinessProbe/exec/command")].concat();
        words.extend(items(spec, "/env").iter().map(|variable| text(variable, "/value")));
        requests::dependency(case, container.pod, line, &words)
            .or_else(|| crate::peers::unreachable(case, container.pod))
    })
}

/// Notes the containers that have logged nothing, if their command redirects its output.
pub fn silent(case: &mut Case, pod: &Object) {
    for container in of(pod) {
        let command = [texts(container.spec, "/command"), texts(container.spec, "/args")].concat().join(" ");
        let file = command.split('>').skip(1).filter_map(|rest| rest.split_whitespace().next());
        let file = file
            .map(|file| file.trim_end_matches(';'))
            .find(|file| file.starts_with('/') && !file.starts_with("/dev/"));
        if let Some(file) = file
            && let Some(log) = logs::of_pod(case, pod, container.name, false).filter(|log| log.lines.is_empty())
        {
            let name = container.name;
            let sentence = format!(
                "The log of the container {name} is empty: its command writes to {file}, and a log only has standard output and error."
            );
            case.show(&sentence, &log.command);
        }
    }
}
