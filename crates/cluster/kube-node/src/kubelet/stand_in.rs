//! Derives the stand-in of a container from its pod: from its place there, its ports, and the annotations.

use super::actor::Kubelet;
use super::environment::PodContext;
use container_api::{STAND_IN, Spec, StandIn, Traits, Wiring};
use json::Value;
use kube_api::Object;
use net::Peer;

/// Whether the container's program may be one that Kubarium does not have.
pub(super) fn may_need(spec: &Value) -> bool {
    container_api::find(spec["image"].text()).has_stand_in()
}

impl Kubelet {
    /// The stand-in of a container.
    pub(super) fn stand_in(&self, context: &PodContext, container: &Value, spec: &Spec) -> StandIn {
        let (pod, mut mistakes, mut traits) = (context.pod, Vec::new(), Traits::default());
        let mut notes = Annotations { pod, container: container["name"].text(), mistakes: &mut mistakes };
        for (name, example) in Traits::NAMES {
            notes.read(name, example, |text| traits.set(name, text, |text| kube_api::quantity::units_of(&text.into())));
        }
        let wiring = self.wiring(pod, container, spec, &Wiring::default());
        let address = |text: &str| Peer::parse(text, "an annotation");
        StandIn {
            image: spec.image.clone(),
            pod: format!("{}/{}", pod.namespace(), pod.name()),
            settings: context.variables(container, std::iter::empty()).into_iter().map(|(name, _)| name).collect(),
            is_task: is_task(pod, container, traits.ports.as_ref().unwrap_or(&wiring.ports)),
            responses: notes
                .read("responses", "/healthz 200 ok", |text| list(text, '\n', response))
                .unwrap_or_default(),
            needs: notes.read("needs", "db:5432,cache:6379", |text| list(text, ',', address)).unwrap_or_default(),
            image_peers: Vec::new(),
            traits,
            wiring,
            mistakes,
        }
    }
}

/// Whether a probe uses a tool that Kubarium lends to stand-ins. It then expects an answer of the real program.
pub(super) fn uses_lent_tool(probe: &Value) -> bool {
    let command = super::host::string_list(&probe["exec"], "command");
    let mut words = command.iter().flat_map(|word| word.split(|c: char| !c.is_ascii_alphanumeric()));
    words.any(|word| container_api::STAND_IN_TOOLS.split(' ').any(|tool| tool == word))
}

/// The annotations of a pod for one of its containers.
struct Annotations<'a> {
    pod: &'a Object,
    container: &'a str,
    mistakes: &'a mut Vec<(String, String)>,
}

impl Annotations<'_> {
    /// The value of `NAME.CONTAINER`. `NAME` alone is for the first container that is no init container.
    fn read<T>(&mut self, name: &str, example: &str, parse: impl FnOnce(&str) -> Option<T>) -> Option<T> {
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

/// Whether a container is expected to end: in a Job, as an init container, or without ports in a pod that can end.
fn is_task(pod: &Object, spec: &Value, ports: &[u16]) -> bool {
    if pod.list("/spec/initContainers").iter().any(|other| other["name"] == spec["name"]) {
        return spec["restartPolicy"] != "Always";
    }
    let is_ephemeral = !pod.list("/spec/containers").iter().any(|other| other["name"] == spec["name"]);
    let is_job = pod.controller().is_some_and(|owner| owner["kind"] == "Job");
    !is_ephemeral && (is_job || ports.is_empty() && matches!(pod.text("/spec/restartPolicy"), "Never" | "OnFailure"))
}
