//! The responses of containerd to tools on its node.

use super::actor::Kubelet;
use super::runtime::{Container, Notice, Sandbox, Signal};
use super::status::{full_name, image_id};
use super::sync::pull_error;
use super::worker::Lifecycle;
use json::Value;
use kube_runtime::Msg;
use kube_runtime::client::Out;
use kube_runtime::host::HostMsg;
use machine_api::node::{self, Cri, Response, RuntimeVerb};
use sim::{Micros, NodeId, Time};

/// The exit code of a process after SIGKILL.
const KILLED: i64 = 137;
/// The size of every image in bytes.
const IMAGE_SIZE: u64 = 62_706_233;
/// The user and the group of the image `pause`.
const PAUSE_USER: u32 = 65_535;

/// The name that pins an image: its repository and its digest.
pub(super) fn digest_name(name: &str) -> String {
    let (name, digest) = name.split_once('@').map_or((name, None), |(name, digest)| (name, Some(digest)));
    let node::Image { repository, id, .. } = image(name);
    format!("{repository}@{}", digest.unwrap_or(&id))
}

pub(super) fn pod(uid: &str, sandbox: &Sandbox) -> node::Pod {
    let (namespace, name) = sandbox.pod.clone();
    node::Pod { namespace, name, uid: uid.to_owned(), sandbox: sandbox.id.clone() }
}

fn image(image: &str) -> node::Image {
    let name = full_name(image);
    let (repository, tag) = name.rsplit_once(':').filter(|(_, tag)| !tag.contains('/')).unwrap_or((&name, "latest"));
    node::Image { repository: repository.to_owned(), tag: tag.to_owned(), id: image_id(image), size: IMAGE_SIZE }
}

impl Kubelet {
    /// Responds to a request that changes nothing.
    pub(super) fn cri(&self, request: &Cri, now: Time) -> Option<Response> {
        Some(match request {
            Cri::Containers => Response::Containers(self.list_containers(now)),
            Cri::Sandboxes => Response::Sandboxes(self.list_sandboxes()),
            Cri::Images => Response::Images(self.runtime.images().map(|name| image(name)).collect()),
            Cri::Log(id) => {
                let found = self.all_containers().find(|(.., one)| !id.is_empty() && one.id.starts_with(id));
                let lines = found.map(|(uid, _, one)| self.log_of(uid, one, now));
                Response::Log(lines.map(|lines| lines.into_iter().map(|(_, line)| line + "\n").collect()))
            }
            Cri::LogFiles => Response::LogFiles(self.log_files(now)),
            Cri::Resolve(name) => {
                Response::Resolve(self.runtime.look_up(name).map_err(|why| pull_error(name, Some(why))))
            }
            Cri::Tasks => Response::Tasks(self.list_tasks(now)),
            Cri::Change(..) | Cri::HasPlugin => return None,
        })
    }

    /// Each container with the uid and the sandbox of its pod.
    fn all_containers(&self) -> impl Iterator<Item = (&str, &Sandbox, &Container)> {
        let sandboxes = self.runtime.sandboxes.iter();
        sandboxes.flat_map(|(uid, sandbox)| sandbox.containers.iter().map(move |one| (uid.as_str(), sandbox, one)))
    }

    fn list_containers(&self, now: Time) -> Vec<node::Container> {
        let container = |(uid, sandbox, one): (&str, &Sandbox, &Container)| node::Container {
            id: one.id.clone(),
            name: one.name.clone(),
            attempt: one.attempt,
            pod: pod(uid, sandbox),
            image: full_name(&one.image),
            image_id: image_id(&one.image),
            started: one.started.0,
            exit: one.exit(now).map(|(at, code)| (at.0, code)),
            remaining_lines: one.printed.remaining_lines(),
        };
        let mut containers: Vec<node::Container> = self.all_containers().map(container).collect();
        containers.sort_by_key(|container| std::cmp::Reverse(container.started));
        containers
    }

    pub(super) fn list_tasks(&self, now: Time) -> Vec<node::Task> {
        let mount = |mount: &container_api::Mount| {
            let source = mount.volume.on_node().map(str::to_owned);
            (mount.path.clone(), source, mount.read_only)
        };
        let task = |(uid, sandbox, one): (&str, &Sandbox, &Container)| {
            let container = self.container_of(uid, &one.id, &Default::default())?;
            let spec = &container.spec;
            Some(node::Task {
                id: one.id.clone(),
                pod: pod(uid, sandbox),
                pid: one.process.map_or_else(|| spec.host_pid(), kube_runtime::process::number),
                args: spec.args.clone(),
                env: spec.env.iter().map(|(name, value)| format!("{name}={value}")).collect(),
                cwd: spec.cwd.clone(),
                hostname: spec.hostname.clone(),
                user: (spec.user.uid, spec.user.gid),
                capabilities: spec.user.capabilities,
                is_read_only: spec.read_only,
                is_on_host_network: spec.on_host_network,
                memory: spec.memory,
                mounts: spec.mounts.iter().map(mount).collect(),
                ports: container.ports.clone(),
                seccomp: self.seccomp_filter(uid, &one.name),
            })
        };
        let running = self.all_containers().filter(|(.., one)| one.is_running(now));
        let ready = self.runtime.sandboxes.iter().filter(|(_, sandbox)| sandbox.is_ready);
        running.filter_map(task).chain(ready.map(|(uid, sandbox)| self.pause_task(uid, sandbox))).collect()
    }

    /// The process that holds the namespaces of a sandbox.
    fn pause_task(&self, uid: &str, sandbox: &Sandbox) -> node::Task {
        let pod = pod(uid, sandbox);
        let hostname = match self.workers.get(uid) {
            Some(worker) => self.pod_context(worker, sandbox, &Default::default()).hostname.to_owned(),
            None => pod.name.clone(),
        };

        node::Task {
            id: pod.sandbox_id(),
            pod,
            pid: sandbox.pid,
            args: vec!["/pause".to_owned()],
            env: Vec::new(),
            cwd: String::new(),
            hostname,
            user: (PAUSE_USER, PAUSE_USER),
            capabilities: 0,
            is_read_only: true,
            is_on_host_network: sandbox.ip.is_empty(),
            memory: None,
            mounts: Vec::new(),
            ports: Vec::new(),
            seccomp: None,
        }
    }

    fn list_sandboxes(&self) -> Vec<node::Sandbox> {
        let label = |(key, value): (&json::Key, &Value)| Some((key.to_string(), value.as_str()?.to_owned()));
        let sandbox = |(uid, one): (&String, &Sandbox)| {
            let labels = self.workers.get(uid).and_then(|worker| worker.pod.map("/metadata/labels"));
            let labels = labels.into_iter().flatten().filter_map(label).collect();
            node::Sandbox {
                pod: pod(uid, one),
                created: one.made.0,
                is_ready: one.is_ready,
                ip: one.ip.clone(),
                labels,
            }
        };
        self.runtime.sandboxes.iter().map(sandbox).collect()
    }

    /// The files in `/var/log/pods`.
    pub(super) fn log_files(&self, now: Time) -> Vec<node::LogFile> {
        self.all_containers().map(|(uid, sandbox, one)| self.log_file(&pod(uid, sandbox), one, now)).collect()
    }

    fn log_file(&self, pod: &node::Pod, container: &Container, now: Time) -> node::LogFile {
        // Kubernetes components write to standard error.
        let stream = if container.process.is_some() { "stderr" } else { "stdout" };
        let clock = self.client.clock();
        let line =
            |(at, line): (Time, String)| format!("{}000Z {stream} F {line}\n", clock.micros(at).trim_end_matches('Z'));
        node::LogFile {
            path: pod.log_path(&container.name, container.attempt),
            link: format!("/var/log/containers/{}_{}_{}-{}.log", pod.name, pod.namespace, container.name, container.id),
            content: self.log_of(&pod.uid, container, now).into_iter().map(line).collect(),
        }
    }

    /// Runs a request from a tool without the kubelet's worker, which repairs its pods afterwards.
    pub(super) fn handle_crictl(&mut self, now: Time, verb: RuntimeVerb, name: &str, out: &mut Out) {
        for (process, kill) in self.change_runtime(now, verb, name) {
            self.signal(process, kill, out);
        }
    }

    /// Runs such a request while the kubelet is not running. Returns the messages to the node's host, and the processes
    /// to kill.
    pub(super) fn control_runtime(
        &mut self,
        now: Time,
        verb: RuntimeVerb,
        name: &str,
    ) -> (Vec<(NodeId, Msg)>, Vec<NodeId>) {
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
    fn change_runtime(&mut self, now: Time, verb: RuntimeVerb, name: &str) -> Vec<Signal> {
        match verb {
            RuntimeVerb::PullImage => {
                // Pods contain the short names of Docker's official images.
                let short =
                    name.strip_prefix("docker.io/").map_or(name, |name| name.strip_prefix("library/").unwrap_or(name));
                self.runtime.add_image(short);
            }
            RuntimeVerb::RemoveImage => self.runtime.remove_images(|image| full_name(image) == name),
            RuntimeVerb::StopSandbox | RuntimeVerb::RemoveSandbox => {
                let is_it =
                    |(uid, one): (&String, &Sandbox)| pod(uid, one).sandbox_id().starts_with(name).then(|| uid.clone());
                let Some(uid) = self.runtime.sandboxes.iter().find_map(is_it) else { return Vec::new() };
                let signals = self.kill_containers(now, &uid, None);
                match verb {
                    RuntimeVerb::RemoveSandbox => self.runtime.remove(&uid),
                    _ => self.runtime.stop_sandbox(&uid),
                }
                // The kubelet notices that the sandbox is missing.
                if let Some(worker) = self.workers.get_mut(&uid) {
                    worker.pending |= worker.lifecycle == Lifecycle::Active;
                }
                return signals;
            }
            RuntimeVerb::StopContainer | RuntimeVerb::RemoveContainer => {
                let container = |(uid, sandbox): (&String, &Sandbox)| {
                    let one = sandbox.containers.iter().find(|container| container.id.starts_with(name))?;
                    Some((uid.clone(), one.id.clone(), one.name.clone()))
                };
                let found = self.runtime.sandboxes.iter().find_map(container);
                let Some((uid, id, container)) = found else { return Vec::new() };
                if verb == RuntimeVerb::StopContainer {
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
