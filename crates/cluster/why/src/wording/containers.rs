//! Containers.

use super::logs::logged;
use super::notes;
use super::words::{clock, count, describe, on_node, plain, quote, short, title};
use super::{say, show};
use crate::case::{Link, Purpose};
use crate::containers::{Cause, Container, End, Probe, Pull};
use crate::fields::node_of;
use crate::objects::subject;
use container_api::Missing;
use protocol::{Step, Subject};
use std::fmt;

impl Link for (Container, Cause) {
    fn place(&self) -> Option<Subject> {
        Some(subject(&self.0.pod))
    }

    fn purpose(&self) -> Purpose {
        match self.1 {
            // A program usually needs a moment before it passes.
            Cause::ProbeFails { probe: Probe::Readiness | Probe::Startup, times: ..3, .. } => Purpose::Waiting,
            Cause::MemoryLimit(_) | Cause::RuntimeError(_) | Cause::NeedsProcess | Cause::ProbeFails { .. } => {
                Purpose::Detail
            }
            Cause::SharesPortsInPod | Cause::SharesPortsWithNode => Purpose::Detail,
            Cause::AwaitsProbe(_) | Cause::InitRunning => Purpose::Waiting,
            Cause::ImageOfCtr => Purpose::Detail,
            Cause::LogsToFile { .. } | Cause::ProbeHasPassed(_) | Cause::HasRun { .. } => Purpose::Aside,
            _ => Purpose::Fact,
        }
    }

    fn note(&self) -> Option<&'static str> {
        match self.1 {
            Cause::NoImage(_) | Cause::ImageOfCtr => Some(notes::IMAGES),
            Cause::MemoryLimit(_) => Some(notes::LIMITS),
            Cause::InitRunning | Cause::Unready(_) | Cause::AwaitsProbe(_) | Cause::ProbeFails { .. } => {
                Some(notes::PROBES)
            }
            Cause::NeedsProcess => Some(notes::CONTAINERS),
            Cause::ProbeHasPassed(_) | Cause::HasRun { .. } => None,
            Cause::Complains { .. } | Cause::LogsToFile { .. } => Some(notes::DEBUGGING),
            _ => Some(notes::POD_DOES_NOT_START),
        }
    }

    fn step(&self) -> Step {
        let (container, cause) = self;
        let (name, pod, waiting) =
            (container.spec().name(), title(&container.pod), container.status().state().waiting());
        let it = format!("The {}container {name} of {pod}", if container.is_init { "init " } else { "" });
        let text = match cause {
            Cause::NoImage(pull) => {
                let (image, reason) = (container.spec().image(), not_pulled(pull, waiting.message()));
                format!("The kubelet cannot get the image {image} for {pod}: {reason}.")
            }
            Cause::Refused => format!("{it} does not start ({}): {}", waiting.reason(), quote(waiting.message())),
            Cause::Ended(end) => match container.status().restart_count() {
                0 => format!("{it} {}.", ended(end)),
                restarts => format!("{it} {}. It has been restarted {}.", ended(end), count(restarts, "time")),
            },
            Cause::MemoryLimit(limit) if limit.text().ends_with('m') => {
                format!(
                    "Its memory limit is {}, and `m` means thousandths of a byte. Mebibytes are `Mi`.",
                    plain(limit)
                )
            }
            Cause::MemoryLimit(limit) => format!("Its program needs more than its memory limit of {}.", plain(limit)),
            Cause::RuntimeError(message) => format!("The runtime says: {}", quote(message)),
            Cause::NeedsProcess => {
                return say("A container only runs as long as its first process, so that process has to keep running.");
            }
            Cause::SharesPortsInPod => {
                return say("The containers of a pod share one address, so only one of them can listen on each port.");
            }
            Cause::SharesPortsWithNode => {
                return say(
                    "With hostNetwork, a pod shares the ports of its node, and only one program can listen on each.",
                );
            }
            Cause::InitRunning => format!("{it} is still running, and the other containers wait for its end."),
            Cause::Unready(probe) => format!("{it} runs, but is not ready, because its {probe} fails."),
            Cause::AwaitsProbe(probe) => format!("{it} has started, and waits for the first success of its {probe}."),
            Cause::ProbeFails { probe, times, since, result } => {
                let (action, times) = (action(container, *probe), count(times, "time"));
                let result = if result.is_empty() { ".".to_owned() } else { format!(": {}", quote(result)) };
                format!("The probe {action}, and has failed {times} since {}{result}", clock(*since))
            }
            Cause::ProbeHasPassed(probe) => {
                return say(format!(
                    "The same {probe} has succeeded in this pod before, so something has changed since."
                ));
            }
            Cause::HasRun { seconds } => format!("Before that, it had run for {}.", count(seconds, "second")),
            Cause::ImageOfCtr => {
                return show(
                    "The image is in containerd's namespace default, but the kubelet only sees the namespace k8s.io. \
                     To put it there, give ctr the flag -n k8s.io.",
                    on_node(node_of(&container.pod), "ctr images list -q"),
                );
            }
            Cause::Complains { line, source } => {
                return logged(format!("{it} is ready, but logs: {}", quote(line)), source);
            }
            Cause::LogsToFile { file, source } => {
                let text = format!(
                    "The log of the container {name} is empty: its command writes to {file}, \
                     and a log only has standard output and error."
                );
                return logged(text, source);
            }
        };
        show(text, describe(&container.pod))
    }
}

impl fmt::Display for Probe {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        write!(out, "{} probe", self.name().to_lowercase())
    }
}

fn not_pulled(pull: &Pull, message: &str) -> String {
    match pull {
        Pull::InvalidName => "this is not a valid name".into(),
        Pull::Never => "the node does not have it, and imagePullPolicy is Never".into(),
        Pull::Missing(Missing::Registry(host)) => format!("the registry {host} cannot be reached"),
        Pull::Missing(Missing::Repository) => "the registry has no such repository, or does not let you read it".into(),
        Pull::Missing(Missing::Tag) => "the repository has no such tag".into(),
        Pull::Other => quote(message),
    }
}

fn ended(end: &End) -> String {
    match end {
        End::OutOfMemory => "was killed by the kernel, because it ran out of memory (OOMKilled)".into(),
        End::Reboot => "ended when its node rebooted or lost power".into(),
        End::StartError => "cannot start its program".into(),
        End::Probe(probe) => format!("does not crash: the kubelet ends it, because its {probe} fails"),
        End::Success => "ends without an error, but the restartPolicy Always starts it again".into(),
        End::Code(code) => format!("exits with code {code}"),
    }
}

fn action(container: &Container, probe: Probe) -> String {
    let (probe, port) = container.probe(probe);
    match port.as_ref().map(plain) {
        Some(port) if probe.http_get().is_set() => format!("requests {} on port {port}", probe.http_get().path()),
        Some(port) => format!("connects to port {port}"),
        None => format!("runs `{}`", short(&probe.exec().command().iter().collect::<Vec<_>>().join(" "), 80)),
    }
}
