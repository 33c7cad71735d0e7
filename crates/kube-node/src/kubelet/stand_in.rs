//! Derives the stand-in of a container from its pod: from its place there, its ports, and the annotations.

use container_api::{STAND_IN, StandIn};
use json::Value;
use kube_api::Object;

const SECOND: u64 = 1_000_000;

/// Whether the container's program may be one that Kubarium does not have.
pub(super) fn may_need(spec: &Value) -> bool {
    container_api::find(spec["image"].as_str().unwrap_or_default()).has_stand_in()
}

/// The stand-in of a container.
pub(super) fn of(pod: &Object, spec: &Value) -> StandIn {
    let mut mistakes = Vec::new();
    let mut notes = Annotations { pod, container: spec["name"].as_str().unwrap_or_default(), mistakes: &mut mistakes };
    let seconds = |text: &str| text.parse::<u32>().ok().map(|seconds| u64::from(seconds) * SECOND);
    let ports = notes.read("ports", "8080,9090", |text| list(text, ',', |port| port.parse().ok()));
    let ports = ports.unwrap_or_else(|| ports_of(spec));
    let code = notes.read("exit-code", "1", |text| text.parse::<u8>().ok().map(i32::from));
    let runs = notes.read("run-seconds", "30", seconds);
    let ends = code.is_some() || runs.is_some() || is_task(pod, spec, &ports);
    let bytes = |text: &str| u64::try_from(kube_api::quantity::units_of(&text.into())).ok().filter(|bytes| *bytes > 0);
    StandIn {
        startup: notes.read("startup-seconds", "30", seconds).unwrap_or(0),
        memory: notes.read("memory", "200Mi", bytes).unwrap_or(0),
        end: ends.then(|| (runs.unwrap_or(SECOND), code.unwrap_or(0))),
        responses: notes.read("responses", "/healthz 200 ok", |text| list(text, '\n', response)).unwrap_or_default(),
        needs: notes.read("needs", "db:5432,cache:6379", |text| list(text, ',', address)).unwrap_or_default(),
        ports,
        mistakes,
    }
}

/// The annotations of a pod for one of its containers.
struct Annotations<'a> {
    pod: &'a Object,
    container: &'a str,
    mistakes: &'a mut Vec<(String, String)>,
}

impl Annotations<'_> {
    /// The value of `NAME.CONTAINER`. `NAME` alone is for the first container that is no init container.
    fn read<T>(&mut self, name: &str, example: &str, parse: impl Fn(&str) -> Option<T>) -> Option<T> {
        let is_first = self.pod.text("/spec/containers/0/name") == self.container;
        let keys =
            [Some(format!("{STAND_IN}{name}.{}", self.container)), is_first.then(|| format!("{STAND_IN}{name}"))];
        let (key, text) =
            keys.into_iter().flatten().find_map(|key| self.pod.annotation(&key).map(|text| (key, text)))?;
        let value = parse(text.trim());
        if value.is_none() {
            self.mistakes.push((key, example.to_owned()));
        }
        value
    }
}

fn list<T>(text: &str, separator: char, parse: impl Fn(&str) -> Option<T>) -> Option<Vec<T>> {
    text.split(separator).map(str::trim).filter(|item| !item.is_empty()).map(parse).collect()
}

/// Parses `PATH STATUS BODY`.
fn response(line: &str) -> Option<(String, u16, String)> {
    let mut parts = line.splitn(3, ' ');
    let path = parts.next().filter(|path| path.starts_with('/'))?;
    let status = parts.next()?.parse().ok().filter(|status| (200..600).contains(status))?;
    Some((path.to_owned(), status, parts.next().unwrap_or_default().to_owned()))
}

fn address(text: &str) -> Option<(String, u16)> {
    let (host, port) = text.rsplit_once(':')?;
    Some((host.to_owned(), port.parse().ok()?))
}

/// The ports that a container declares. If there are none, its probes declare them.
fn ports_of(spec: &Value) -> Vec<u16> {
    let declared = super::host::declared_ports(spec);
    if !declared.is_empty() {
        return declared;
    }
    let mut probed: Vec<u16> = super::probes::PROBES
        .iter()
        .filter_map(|which| {
            let grpc = || u16::try_from(spec[*which]["grpc"]["port"].as_u64()?).ok();
            super::probes::port(spec, &spec[*which]).or_else(grpc)
        })
        .collect();
    probed.dedup();
    probed
}

/// Whether a container is expected to end: in a Job, as an init container, or without ports in a pod that can end.
fn is_task(pod: &Object, spec: &Value, ports: &[u16]) -> bool {
    if pod.list("/spec/initContainers").iter().any(|other| other["name"] == spec["name"]) {
        return spec["restartPolicy"] != "Always";
    }
    let is_ephemeral = !pod.list("/spec/containers").iter().any(|other| other["name"] == spec["name"]);
    let is_job = pod.controller().is_some_and(|owner| owner["kind"] == "Job");
    !is_ephemeral && (is_job || ports.is_empty() && matches!(pod.text("/spec/restartPolicy"), "Never" | "OnFailure"))
}
