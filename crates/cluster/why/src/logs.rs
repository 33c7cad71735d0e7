//! Reads logs from a node's container runtime, as `crictl` does, and finds the line that matters.

use crate::case::Case;
use crate::fields::node_of;
use kube_api::Object;
use kube_types::Typed;
use machine_api::node::{Container, Cri, Request, Response, Service};

/// How far back an error is searched, in lines.
const TAIL: usize = 12;

/// How many lines before its end a program names the reason, at most.
const LAST_WORDS: usize = 4;
/// The system's words for a port that another socket has, in lowercase.
const PORT_TAKEN: &str = "address already in use";
/// Errors of system calls, in lowercase.
const SYSTEM_ERRORS: [&str; 8] = [
    PORT_TAKEN,
    "cannot assign requested address",
    "connection refused",
    "no space left on device",
    "no such file or directory",
    "operation not permitted",
    "permission denied",
    "read-only file system",
];

/// The end of a container's log.
pub struct Log {
    pub lines: Vec<String>,
    pub source: Source,
}

/// Where you can read a log.
#[derive(Clone)]
pub enum Source {
    /// The terminal in which you started the program.
    Terminal,
    Unit {
        node: String,
        name: String,
    },
    Runtime {
        node: String,
        id: String,
    },
    /// The API. The only container of a pod needs no name.
    Pod {
        pod: Object,
        container: Option<String>,
        is_previous: bool,
    },
}

impl Source {
    pub fn unit(node: &str, name: &str) -> Self {
        Self::Unit { node: node.into(), name: name.into() }
    }
}

/// A line from a [`Source`].
pub enum Cause {
    Error(String),
    KubeletError(String),
    LastLine(String),
    BeforeExit(String),
    Empty,
}

/// The containers of a node, the newest first.
pub fn containers(case: &Case, node: &str) -> Vec<Container> {
    match case.ask(node, &Request::Cri(Cri::Containers)) {
        Some(Response::Containers(all)) => all,
        _ => Vec::new(),
    }
}

/// The last lines of a container's log that are not empty.
pub fn lines(case: &Case, node: &str, id: &str) -> Vec<String> {
    let Some(Response::Log(Some(log))) = case.ask(node, &Request::Cri(Cri::Log(id.to_owned()))) else {
        return Vec::new();
    };
    let mut lines: Vec<String> =
        log.lines().rev().filter(|line| !line.trim().is_empty()).take(TAIL).map(str::to_owned).collect();
    lines.reverse();
    lines
}

pub fn of_service(case: &Case, node: &str, service: Service) -> Vec<String> {
    match case.ask(node, &Request::Journal(service)) {
        Some(Response::Journal(lines)) => lines,
        _ => Vec::new(),
    }
}

/// The log of the latest container with this name in a pod, or of the latest one that has ended.
pub fn of_pod(case: &Case, pod: &Object, name: &str, has_ended: bool) -> Option<Log> {
    let node = node_of(pod);
    let mut all = containers(case, node);
    all.retain(|container| container.pod.uid == pod.uid() && container.name == name);
    let index = all.iter().position(|container| !has_ended || container.exit.is_some())?;
    let id = &all[index].id;
    let source = if crate::control_plane::has_api(case) && crate::nodes::has_kubelet(case, node) {
        let spec = pod.as_pod().spec();
        let is_alone = spec.containers().len() + spec.init_containers().len() == 1;
        Source::Pod { pod: pod.clone(), container: (!is_alone).then(|| name.into()), is_previous: index > 0 }
    } else {
        Source::Runtime { node: node.into(), id: id.clone() }
    };
    Some(Log { lines: lines(case, node, id), source })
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

/// The line that best explains why a program has ended. The last complaint often only says that it gives up, so the
/// error of a system call just before it comes first.
pub fn reason_for_exit(lines: &[String]) -> Option<String> {
    // GNU's tools and BusyBox follow their reason with a pointer to the help.
    let is_help = |line: &String| line.starts_with("Try '") || line.ends_with("multi-call binary.");
    let lines =
        &lines[..lines.iter().rposition(is_help).filter(|at| *at > 0 && at + 2 >= lines.len()).unwrap_or(lines.len())];

    let has_system_error = |line: &&String| SYSTEM_ERRORS.iter().any(|error| line.to_lowercase().contains(error));
    let is_information = |line: &&String| klog(line).is_some_and(|(level, _)| level == "I");
    let specific = lines.iter().rev().take(LAST_WORDS).filter(|line| !is_information(line)).find(has_system_error);

    let specific = specific.map(|line| klog(line).map_or(line.as_str(), |(_, message)| message).to_owned());
    specific.or_else(|| complaint(lines)).or_else(|| lines.last().cloned())
}

/// Whether a line says that another program listens on a port.
pub fn reports_taken_port(line: &str) -> bool {
    line.to_lowercase().contains(PORT_TAKEN)
}

/// The part of a program's message between two texts, or else up to the end.
pub fn between<'a>(text: &'a str, before: &str, after: &str) -> Option<&'a str> {
    text.split_once(before)?.1.split(after).next()
}
