//! Servers that usually only wait, but have to run as a process because of their pod.

use super::actor::Kubelet;
use super::environment::TOO_LONG;
use super::host::{Tokens, string_list};
use container_api::Command;
use json::Value;
use kube_api::Object;

impl Kubelet {
    /// Makes the server of a new container run if its start can fail or has effects: it has settings in a volume,
    /// a volume hides it, another container of the pod has its port, or a variable has grown too long.
    pub(super) fn wake_server(&mut self, uid: &str, name: &str, spec: &Value) {
        let made = self.runtime.sandbox(uid).and_then(|sandbox| sandbox.last(name));
        let (Some(worker), Some(made)) = (self.workers.get(uid), made) else { return };
        if !made.is_idle() || made.process.is_some() || self.config.host.is_none() {
            return;
        }
        let mut paths = spec["volumeMounts"].items().iter().map(|mount| &mount["mountPath"]);
        let is_hidden =
            paths.clone().filter_map(Value::as_str).any(|path| container_api::hides_server(&made.image, path));
        let has_settings = paths.any(|path| container_api::is_settings(&made.image, path.text()));
        let is_unusual = || {
            let container = self.container_of(uid, &made.id, &Tokens::default());
            container.is_some_and(|container| container_api::nginx::ports(&container.spec).is_none())
        };
        let shares_port = || worker.pod.list("/spec/containers").len() > 1 && shares_port(&worker.pod, spec);
        let must_run = (has_settings && is_unusual() || shares_port()) && !ports(spec).is_empty();
        let refers = |variable: &Value| variable["value"].as_str().is_some_and(|text| text.contains("$("));
        let is_too_long = spec["env"].items().iter().any(refers) && {
            let container = self.container_of(uid, &made.id, &Tokens::default());
            container.is_some_and(|one| one.spec.env.iter().any(|(_, value)| value.len() >= TOO_LONG))
        };
        let id = made.id.clone();
        if must_run && container_api::find(&made.image).binds() || is_too_long || is_hidden {
            self.runtime.by_id(&id).into_iter().for_each(|made| made.rest = None);
        }
    }
}

/// The ports of a container's server, judging by its command line.
pub(super) fn ports(spec: &Value) -> Vec<u16> {
    let (command, args) = (string_list(spec, "command"), string_list(spec, "args"));
    Command { image: spec["image"].text(), command: &command, args: &args, env: &[] }.ports()
}

/// Whether a container that starts earlier usually listens on one of this container's ports.
fn shares_port(pod: &Object, spec: &Value) -> bool {
    let own = ports(spec);
    let earlier = pod.list("/spec/containers").iter().take_while(|other| other["name"] != spec["name"]);
    earlier.flat_map(ports).any(|port| own.contains(&port))
}
