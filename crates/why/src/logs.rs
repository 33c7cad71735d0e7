//! Reads logs from a node's container runtime, as `crictl` does, and finds the line that matters.

use crate::case::Case;
use crate::words::{on_node, within};
use kube_api::Object;
use machine_api::node::{Container, Cri, Request, Response, Service};

/// How far back an error is searched, in lines.
const TAIL: usize = 12;

/// The end of a container's log.
pub struct Log {
    pub lines: Vec<String>,
    /// The command that prints it.
    pub command: String,
}

/// The containers of a node, the newest first.
pub fn containers(case: &Case, node: &str) -> Vec<Container> {
    match case.scene.ask(node, &Request::Cri(Cri::Containers)) {
        Some(Response::Containers(all)) => all,
        _ => Vec::new(),
    }
}

/// The last lines of a container's log that are not empty.
pub fn lines(case: &Case, node: &str, id: &str) -> Vec<String> {
    let Some(Response::Log(Some(log))) = case.scene.ask(node, &Request::Cri(Cri::Log(id.to_owned()))) else {
        return Vec::new();
    };
    let mut lines: Vec<String> =
        log.lines().rev().filter(|line| !line.trim().is_empty()).take(TAIL).map(str::to_owned).collect();
    lines.reverse();
    lines
}

pub fn of_kubelet(case: &Case, node: &str) -> Vec<String> {
    match case.scene.ask(node, &Request::Journal(Service::Kubelet)) {
        Some(Response::Journal(lines)) => lines,
        _ => Vec::new(),
    }
}

/// The log of the latest container with this name in a pod, or of the latest one that has ended.
pub fn of_pod(case: &Case, pod: &Object, name: &str, has_ended: bool) -> Option<Log> {
    let node = pod.text("/spec/nodeName");
    let mut all = containers(case, node);
    all.retain(|container| container.pod.uid == pod.uid() && container.name == name);
    let index = all.iter().position(|container| !has_ended || container.exit.is_some())?;
    let id = &all[index].id;
    let command = if crate::control_plane::has_api(case) && crate::nodes::has_kubelet(case, node) {
        let is_alone = pod.list("/spec/containers").len() + pod.list("/spec/initContainers").len() == 1;
        let container = if is_alone { String::new() } else { format!(" -c {name}") };
        let previous = if index > 0 { " --previous" } else { "" };
        format!("kubectl logs {}{}{container}{previous}", pod.name(), within(pod.namespace()))
    } else {
        on_node(node, &format!("crictl logs {}", id.get(..13).unwrap_or(id)))
    };
    Some(Log { lines: lines(case, node, id), command })
}

/// The level of a line in klog's format, and the line without its header.
fn klog(line: &str) -> Option<(&str, &str)> {
    let has_date = line.get(1..5)?.bytes().all(|byte| byte.is_ascii_digit());
    has_date.then_some((line.get(..1)?, line.split_once("] ")?.1))
}

/// Whether a line reports an error or a warning.
pub fn is_complaint(line: &str) -> bool {
    let has_word =
        || ["error", "fatal", "emerg", "panic", "failed"].iter().any(|word| line.to_lowercase().contains(word));
    klog(line).map_or_else(has_word, |(level, _)| level != "I")
}

/// The last error or warning near the end of a log.
pub fn complaint(lines: &[String]) -> Option<String> {
    let line = lines.iter().rev().take(TAIL).find(|line| is_complaint(line))?;
    Some(klog(line).map_or(line.as_str(), |(_, message)| message).to_owned())
}
