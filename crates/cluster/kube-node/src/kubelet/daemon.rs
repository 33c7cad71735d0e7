//! The panels of a kubelet and of its node's container runtime, and their responses to tools on the node.

use super::actor::Kubelet;
use super::startup::Disk;
use super::{BOOT_ID, INSTALLED_FILES};
use certificate::{Certificate, ServerTls};
use kube_runtime::Log;
use kube_runtime::Msg;
use kube_runtime::connection::{self, Access, Listener, Port};
use kube_runtime::decisions::Inquiry;
use kube_runtime::{Daemon, Summary};
use machine_api::node::{Process, Request, Response, RuntimeVerb, Service, Socket, Task};
use protocol::Program;
use protocol::decisions::{Component, Decisions};
use sim::{NodeId, Time};
use std::sync::Arc;

impl Daemon for Kubelet {
    fn listed_at(&self) -> Option<Time> {
        self.client.listed_at()
    }

    fn summary(&self) -> Summary {
        let command_line = self.setup.by_hand.iter().flat_map(|invocation| invocation.arguments.clone()).collect();
        Summary { command_line, ..Summary::of(&self.log) }.with_watches(&self.client)
    }

    fn decisions(&self, inquiry: &Inquiry) -> Option<Decisions> {
        Some(match inquiry.component {
            Component::Program(Program::Runtime) => Decisions::Runtime(self.report_runtime(inquiry.now)),
            _ => Decisions::Kubelet(self.report_workers(inquiry.now)),
        })
    }

    fn log(&mut self) -> Option<&mut Log> {
        Some(&mut self.log)
    }

    fn on_disk(&mut self, folder: &str, files: &[(String, Vec<u8>)]) {
        if folder == BOOT_ID {
            self.config.boots += 1;
            self.setup.has_rebooted = true;
            self.runtime.reboot();
        } else if folder == INSTALLED_FILES {
            files.iter().for_each(|(path, content)| self.setup.disk.replace(path, Some(content)));
        } else if folder != "/" {
            self.config.manifests.insert(folder.to_owned(), files.iter().cloned().collect());
        } else if files.is_empty() {
            // A node without its files has to be set up again.
            (self.config.is_set_up, self.setup.certificate) = (false, None);
        } else {
            self.setup.has_whole_disk = true;
            let files = files.iter().map(|(path, content)| (path.clone(), content.as_slice().into()));
            let before = std::mem::replace(&mut self.setup.disk, Disk::new(files.collect(), &self.config.ip));
            // The runtime reloads the network configuration whenever the directory changes (`go-cni`,
            // `pkg/cri/server/cni_conf_syncer.go`). A node that was reset gets its network back when it joins again.
            let is_gone = before.network.is_some() && self.setup.disk.network.is_none();
            self.config.has_network &= !(is_gone && (self.config.is_set_up || self.node.node().is_some()));
        }
    }

    fn configure(&mut self, invocation: &kube_runtime::Invocation) -> Result<(), String> {
        self.setup.by_hand = Some(Box::new(invocation.clone()));
        Ok(())
    }

    fn listener(&self) -> Option<Listener> {
        let certificate = Certificate { subject: self.config.name.clone(), ..Certificate::default() };
        let port = Port {
            address: "0.0.0.0".into(),
            number: super::visitors::SECURE_PORT,
            tls: Some(ServerTls { certificate, client_authority: None }),
        };
        let shown = self.serving_certificate().map(Box::new);
        let service = connection::Service::Kubelet(Access { certificate: shown, ..self.setup.settings.access.clone() });
        Some(Listener { machine: self.config.ip.clone(), service, ports: vec![port] })
    }

    fn on_listener(&mut self, process: NodeId, listener: &Arc<Listener>) {
        self.client.on_listener(process, listener);
    }

    fn restart_plan(&self, process: NodeId, now: Time) -> Option<String> {
        self.restart_time(process, now)
    }

    fn answer(&self, request: &Request, now: Time) -> Option<Response> {
        match request {
            Request::Journal(Service::Kubelet) => Some(Response::Journal(self.log.lines().cloned().collect())),
            Request::AwaitsCertificate => self.has_no_certificate().then_some(Response::Done),
            Request::ManifestFolder => self.setup.settings.manifest_folder.clone().map(Response::Folder),
            Request::Cri(request) => self.cri(request, now),
            Request::Processes => Some(Response::Processes(self.processes(now))),
            Request::Sockets => {
                let socket = |port| Socket { address: "*".into(), port, program: "kubelet".into(), pid: 0, peer: None };
                Some(Response::Sockets(self.setup.settings.read_only_port.map(socket).into_iter().collect()))
            }
            _ => None,
        }
    }

    fn control(&mut self, verb: RuntimeVerb, name: &str, now: Time) -> (Vec<(NodeId, Msg)>, Vec<NodeId>) {
        self.control_runtime(now, verb, name)
    }
}

impl Kubelet {
    /// The first processes of the running containers.
    fn processes(&self, now: Time) -> Vec<Process> {
        let process = |task: Task| Process { pid: task.pid, uid: task.user.0, command_line: task.args.join(" ") };
        self.list_tasks(now).into_iter().map(process).collect()
    }
}
