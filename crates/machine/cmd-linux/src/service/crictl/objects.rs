//! How `crictl` selects and shows containers, sandboxes and images.

use calendar::rfc3339;
use json::{Value, json};
use machine_api::node::{Container, Image, Pod, Sandbox, Task};
use program::Services;
use shell::Process;
use shell::options::Options;

use super::refused;

/// The number of digits of an id in tables.
const SHORT: usize = 13;

/// A kind of object in the runtime.
pub(super) trait Object: Sized {
    /// The headings of its table.
    const HEAD: &[&str];
    /// The field that holds a list of them in JSON.
    const LIST: &str;
    /// The runtime's words if there is no such object.
    const MISSING: &str = "an error occurred when try to find container";

    /// All objects of this kind, or the tool's message if the runtime does not respond.
    async fn all(node: &Services) -> Result<Vec<Self>, String>;

    fn id(&self) -> String;

    /// Whether an operand refers to it.
    fn is_named(&self, operand: &str) -> bool {
        self.id().starts_with(operand)
    }

    /// Whether it passes the filters of a command line, except for `--label`.
    fn matches(&self, line: &Options) -> bool;

    /// Its row in the table. `now` is the machine's time in microseconds.
    fn cells(&self, now: u64) -> Vec<String>;

    fn json(&self, process: &Process) -> Value;

    /// What `inspect` shows besides the status. `tasks` are the first processes of the running containers.
    fn info(&self, _tasks: &[Task]) -> Value {
        json!({})
    }
}

impl Object for Container {
    const HEAD: &[&str] = &["CONTAINER", "IMAGE", "CREATED", "STATE", "NAME", "ATTEMPT", "POD ID", "POD", "NAMESPACE"];
    const LIST: &str = "containers";

    async fn all(node: &Services) -> Result<Vec<Self>, String> {
        node.containers().await.ok_or_else(refused)
    }

    fn id(&self) -> String {
        self.id.clone()
    }

    fn matches(&self, line: &Options) -> bool {
        (self.exit.is_none() || line.has("-a --all -s --state"))
            && passes(line, container_state(self), &self.name, &self.pod)
            && line.value("-p --pod").is_none_or(|id| self.pod.sandbox_id().starts_with(id))
    }

    fn cells(&self, now: u64) -> Vec<String> {
        vec![
            short(&self.id),
            short(&self.image_id),
            ago(now.saturating_sub(self.started)),
            container_state(self).into(),
            self.name.clone(),
            self.attempt.to_string(),
            short(&self.pod.sandbox_id()),
            self.pod.name.clone(),
            self.pod.namespace.clone(),
        ]
    }

    fn json(&self, process: &Process) -> Value {
        let Self { id, name, attempt, pod, image, image_id, started, exit, .. } = self;
        let (state, finished, code, reason) = match *exit {
            None => ("CONTAINER_RUNNING", "0001-01-01T00:00:00Z".to_owned(), 0, ""),
            Some((at, code)) => {
                ("CONTAINER_EXITED", date(process, at), code, if code == 0 { "Completed" } else { "Error" })
            }
        };
        let mut labels = labels(pod);
        labels["io.kubernetes.container.name"] = name.as_str().into();
        json!({
            "id": id, "podSandboxId": pod.sandbox_id(), "metadata": { "name": name, "attempt": *attempt },
            "state": state, "createdAt": date(process, *started), "startedAt": date(process, *started),
            "finishedAt": finished, "exitCode": code, "reason": reason,
            "image": { "image": image }, "imageRef": image_id, "logPath": pod.log_path(name, *attempt),
            "labels": labels,
        })
    }

    fn info(&self, tasks: &[Task]) -> Value {
        super::inspect::of_container(self, tasks.iter().find(|task| task.id == self.id))
    }
}

impl Object for Sandbox {
    const HEAD: &[&str] = &["POD ID", "CREATED", "STATE", "NAME", "NAMESPACE", "ATTEMPT", "RUNTIME"];
    const LIST: &str = "items";

    async fn all(node: &Services) -> Result<Vec<Self>, String> {
        node.sandboxes().await.ok_or_else(refused)
    }

    fn id(&self) -> String {
        self.pod.sandbox_id()
    }

    fn matches(&self, line: &Options) -> bool {
        passes(line, sandbox_state(self), &self.pod.name, &self.pod)
    }

    fn cells(&self, now: u64) -> Vec<String> {
        let Pod { namespace, name, .. } = self.pod.clone();
        let age = ago(now.saturating_sub(self.created));
        vec![short(&self.id()), age, sandbox_state(self).into(), name, namespace, "0".into(), "(default)".into()]
    }

    fn json(&self, process: &Process) -> Value {
        let Pod { namespace, name, uid, .. } = &self.pod;
        let state = if self.is_ready { "SANDBOX_READY" } else { "SANDBOX_NOTREADY" };
        let mut labels = labels(&self.pod);
        for (key, value) in &self.labels {
            labels[key.as_str()] = value.as_str().into();
        }
        json!({
            "id": self.id(), "metadata": { "name": name, "namespace": namespace, "uid": uid, "attempt": 0 },
            "state": state, "createdAt": date(process, self.created), "network": { "ip": self.ip.as_str() },
            "labels": labels,
        })
    }

    fn info(&self, tasks: &[Task]) -> Value {
        super::inspect::of_sandbox(tasks.iter().find(|task| task.id == self.id()))
    }
}

impl Object for Image {
    const HEAD: &[&str] = &["IMAGE", "TAG", "IMAGE ID", "SIZE"];
    const LIST: &str = "images";
    const MISSING: &str = "no such image";

    async fn all(node: &Services) -> Result<Vec<Self>, String> {
        node.images().await.ok_or_else(refused)
    }

    fn id(&self) -> String {
        self.id.clone()
    }

    fn is_named(&self, operand: &str) -> bool {
        let name = self.name();
        digits(&self.id).starts_with(digits(operand)) || name == operand || name == container_api::reference(operand)
    }

    fn matches(&self, line: &Options) -> bool {
        line.operands
            .get(1)
            .is_none_or(|part| self.repository.contains(part) || self.name() == container_api::reference(part))
    }

    fn cells(&self, _now: u64) -> Vec<String> {
        vec![self.repository.clone(), self.tag.clone(), short(&self.id), format!("{:.1}MB", self.size as f64 / 1e6)]
    }

    fn json(&self, _process: &Process) -> Value {
        let Self { repository, id, size, .. } = self;
        json!({
            "id": id, "repoTags": [self.name()], "repoDigests": [format!("{repository}@{id}")],
            "size": size.to_string(), "pinned": false,
        })
    }
}

fn container_state(container: &Container) -> &'static str {
    if container.exit.is_none() { "Running" } else { "Exited" }
}

fn sandbox_state(sandbox: &Sandbox) -> &'static str {
    if sandbox.is_ready { "Ready" } else { "NotReady" }
}

/// Applies the filters that containers and sandboxes have in common.
fn passes(line: &Options, state: &str, name: &str, pod: &Pod) -> bool {
    line.value("-s --state").is_none_or(|wanted| state.eq_ignore_ascii_case(wanted))
        && line.value("--name").is_none_or(|pattern| is_match(pattern, name))
        && line.value("--namespace").is_none_or(|pattern| is_match(pattern, &pod.namespace))
}

fn is_match(pattern: &str, text: &str) -> bool {
    shell::Regex::extended(pattern, false).is_ok_and(|regex| regex.is_match(text))
}

/// The labels with which the kubelet marks the objects of a pod.
fn labels(Pod { namespace, name, uid, .. }: &Pod) -> Value {
    json!({ "io.kubernetes.pod.name": name, "io.kubernetes.pod.namespace": namespace, "io.kubernetes.pod.uid": uid })
}

fn digits(id: &str) -> &str {
    id.trim_start_matches("sha256:")
}

/// An id as tables show it.
pub(super) fn short(id: &str) -> String {
    digits(id).chars().take(SHORT).collect()
}

/// Formats a time of the machine, in microseconds, as a date.
fn date(process: &Process, micros: u64) -> String {
    let began = process.wall_clock().saturating_sub_unsigned(process.now());
    rfc3339::shortest(began.saturating_add_unsigned(micros))
}

/// Formats an age in words.
fn ago(micros: u64) -> String {
    format!("{} ago", go_compat::humanize_duration((micros / 1_000_000).cast_signed()))
}
