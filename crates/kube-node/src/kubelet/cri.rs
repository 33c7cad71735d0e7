//! The responses of containerd to tools on its node. `crictl` and `ctr` send the name of a request and an id.

use super::actor::Kubelet;
use super::runtime::{Container, Notice, Sandbox, Signal};
use super::status::{image_id, normalized};
use super::sync::pull_error;
use super::worker::Lifecycle;
use json::Value;
use kube_runtime::Msg;
use kube_runtime::client::Out;
use kube_runtime::host::HostMsg;
use sim::{Micros, NodeId, Time};

/// The exit code of a process after SIGKILL.
const KILLED: i64 = 137;

/// The full name of an image, with registry, folder and tag (`distribution/reference`, `ParseNormalizedNamed`).
fn full_name(image: &str) -> String {
    let image = normalized(image);
    match image.split_once('/') {
        None => format!("docker.io/library/{image}"),
        Some((registry, _)) if registry.contains(['.', ':']) || registry == "localhost" => image,
        Some(_) => format!("docker.io/{image}"),
    }
}

fn line(cells: &[&str]) -> String {
    format!("{}\n", cells.join("\t"))
}

impl Kubelet {
    /// Responds with one line per row, and tabs between the cells.
    pub(super) fn cri(&self, question: &str, id: &str, now: Time) -> Option<String> {
        let all = || self.runtime.sandboxes.iter();
        Some(match question {
            "containers" => {
                let each = |(uid, sandbox): (&String, &Sandbox)| {
                    let row = |container: &Container| {
                        let state = if container.is_running(now) { "Running" } else { "Exited" };
                        let (started, attempt) = (container.started.0.to_string(), container.attempt.to_string());
                        let (namespace, pod) = &sandbox.pod;
                        let (sandbox, image) = (uid.replace('-', ""), image_id(&container.image));
                        let exit = container.exit(now).map_or(String::new(), |(at, code)| format!("{} {code}", at.0));
                        let cells = [
                            &container.id,
                            &image,
                            &started,
                            state,
                            &container.name,
                            &attempt,
                            &sandbox,
                            pod,
                            namespace,
                        ];
                        (container.started, line(&[&cells[..], &[&full_name(&container.image), uid, &exit]].concat()))
                    };
                    sandbox.containers.iter().map(row).collect::<Vec<_>>()
                };
                let mut rows: Vec<(Time, String)> = all().flat_map(each).collect();
                rows.sort_by_key(|(started, _)| std::cmp::Reverse(*started));
                rows.into_iter().map(|(_, line)| line).collect()
            }
            "sandboxes" => {
                let row = |(uid, sandbox): (&String, &Sandbox)| {
                    let state = if sandbox.is_ready { "Ready" } else { "NotReady" };
                    let (namespace, pod) = &sandbox.pod;
                    let (id, made) = (uid.replace('-', ""), sandbox.made.0.to_string());
                    let labels = self.workers.get(uid).and_then(|worker| worker.pod.map("/metadata/labels"));
                    let label =
                        |(key, value): (&json::Key, &Value)| format!("{key}={}", value.as_str().unwrap_or_default());
                    let labels = labels.into_iter().flatten().map(label).collect::<Vec<_>>().join(",");
                    line(&[&id, &made, state, pod, namespace, "0", uid, &sandbox.ip, &labels])
                };
                all().map(row).collect()
            }
            // The path, the symbolic link to it, and the content, each terminated by a zero byte.
            "logfiles" => {
                let file = |(uid, sandbox): (&String, &Sandbox), one: &Container| {
                    let (namespace, pod) = &sandbox.pod;
                    let path = format!("/var/log/pods/{namespace}_{pod}_{uid}/{}/{}.log", one.name, one.attempt);
                    let link = format!("/var/log/containers/{pod}_{namespace}_{}-{}.log", one.name, one.id);
                    // Kubernetes components write to standard error.
                    let stream = if one.process.is_some() { "stderr" } else { "stdout" };
                    let clock = self.client.clock();
                    let line = |(at, line): (Time, String)| {
                        format!("{}000Z {stream} F {line}\n", clock.micros(at).trim_end_matches('Z'))
                    };
                    let text: String = self.log_of(uid, one, now).into_iter().map(line).collect();
                    format!("{path}\0{link}\0{text}\0")
                };
                all().flat_map(|(uid, one)| one.containers.iter().map(move |of| file((uid, one), of))).collect()
            }
            // Why a registry does not have an image; empty if it does.
            "resolve" => container_api::look_up(id).err().map_or(String::new(), |_| pull_error(id)),
            "images" => {
                let row = |image: &String| {
                    let name = full_name(image);
                    let (name, tag) =
                        name.rsplit_once(':').filter(|(_, tag)| !tag.contains('/')).unwrap_or((&name, "latest"));
                    line(&[name, tag, image_id(image).trim_start_matches("sha256:"), "62706233"])
                };
                self.runtime.images().map(row).collect()
            }
            _ => {
                let mut found =
                    all().flat_map(|(uid, sandbox)| sandbox.containers.iter().map(move |container| (uid, container)));
                match found.find(|(_, one)| !id.is_empty() && one.id.starts_with(id)) {
                    Some((uid, one)) => {
                        self.log_of(uid, one, now).into_iter().map(|(_, line)| format!("{line}\n")).collect()
                    }
                    None => {
                        let why = format!("an error occurred when try to find container {id:?}: not found");
                        format!("!FATA[0000] rpc error: code = NotFound desc = {why}")
                    }
                }
            }
        })
    }

    /// Runs a request from a tool without the kubelet's worker, which repairs its pods afterwards.
    pub(super) fn handle_crictl(&mut self, now: Time, verb: &str, name: &str, out: &mut Out) {
        for (process, kill) in self.change_runtime(now, verb, name) {
            self.signal(process, kill, out);
        }
    }

    /// Runs such a request while the kubelet is not running. Returns the messages to the node's host, and the processes
    /// to kill.
    pub(super) fn control_runtime(&mut self, now: Time, verb: &str, name: &str) -> (Vec<(NodeId, Msg)>, Vec<NodeId>) {
        let killed: Vec<NodeId> =
            self.change_runtime(now, verb, name).into_iter().map(|(process, _)| process).collect();
        killed.iter().for_each(|process| self.runtime.ended(now, *process, KILLED));
        let news = std::mem::take(&mut self.runtime.news);
        let mut messages = Vec::new();
        for notice in news {
            let msg = match notice {
                Notice::Stop { id, grace } => {
                    self.runtime.container_exited(&id, now, KILLED, "", None);
                    HostMsg::Stop { id, grace }
                }
                Notice::Ends { id, at } => HostMsg::Ends { id, at },
                Notice::Down { uid } => HostMsg::Down { uid },
                // Only a kubelet starts containers.
                Notice::Started { .. } => continue,
            };
            messages.extend(self.config.host.map(|host| (host, Msg::from(msg))));
        }
        (messages, killed)
    }

    /// Changes the runtime's images, containers or sandboxes. Returns the processes to stop.
    fn change_runtime(&mut self, now: Time, verb: &str, name: &str) -> Vec<Signal> {
        match verb {
            "pull" => {
                // Pods contain the short names of Docker's official images.
                let short =
                    name.strip_prefix("docker.io/").map_or(name, |name| name.strip_prefix("library/").unwrap_or(name));
                self.runtime.add_image(short);
            }
            "rmi" => self.runtime.remove_images(|image| full_name(image) == name),
            "stopp" | "rmp" => {
                let is_it = |(uid, _): (&String, &Sandbox)| uid.replace('-', "").starts_with(name).then(|| uid.clone());
                let Some(uid) = self.runtime.sandboxes.iter().find_map(is_it) else { return Vec::new() };
                let signals = self.kill_containers(now, &uid, None);
                match verb {
                    "rmp" => self.runtime.remove(&uid),
                    _ => self.runtime.stop_sandbox(&uid),
                }
                // The kubelet notices that the sandbox is missing.
                if let Some(worker) = self.workers.get_mut(&uid) {
                    worker.pending |= worker.lifecycle == Lifecycle::Active;
                }
                return signals;
            }
            _ => {
                let container = |(uid, sandbox): (&String, &Sandbox)| {
                    let one = sandbox.containers.iter().find(|container| container.id.starts_with(name))?;
                    Some((uid.clone(), one.id.clone(), one.name.clone()))
                };
                let found = self.runtime.sandboxes.iter().find_map(container);
                let Some((uid, id, container)) = found else { return Vec::new() };
                if verb == "stop" {
                    return self.kill_containers(now, &uid, Some(&container));
                }
                if let Some(sandbox) = self.runtime.sandboxes.get_mut(&uid) {
                    sandbox.containers.retain(|container| container.id != id || container.is_running(now));
                }
            }
        }
        Vec::new()
    }

    /// Kills one or all containers of a pod, without their `preStop` hooks.
    fn kill_containers(&mut self, now: Time, uid: &str, name: Option<&str>) -> Vec<Signal> {
        if let Some(worker) = self.workers.get_mut(uid) {
            worker.pre_stop.retain(|key, _| name.is_some_and(|name| name != key));
        }
        self.runtime.stop(now, uid, name, Micros::ZERO)
    }
}
