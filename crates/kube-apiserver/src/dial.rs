//! Connections to a kubelet behind the firewall of its node.

use machine_api::firewall::Target;
use sim::Micros;

use crate::server::Server;
use kube_api::{Reason, Status};

const KUBELET_PORT: u16 = 10_250;
/// How long the server waits for a connection (`net.Dialer` in `pkg/kubelet/client`).
const PATIENCE: Micros = Micros::secs(30);

impl Server {
    /// What the firewall at an address does with a connection to the kubelet.
    pub(super) fn firewall_at(&self, address: &str) -> Target {
        let firewall = self.config.firewalls.get(address);
        firewall.map_or(Target::Accept, |firewall| firewall.decide(&self.config.address, KUBELET_PORT, false))
    }

    /// The error of a request for the log or a stream of a container, if a firewall drops its connection.
    pub(super) fn dial_timeout(&self, number: u64) -> Option<Status> {
        let request = &self.tasks.get(&number).filter(|_| !self.config.firewalls.is_empty())?.request;
        let is_exec = Self::is_exec(request);
        let pod = self.cache.get(&format!("/registry/pods/{}/{}", request.namespace, request.name));
        let pod = pod.filter(|_| is_exec || Self::is_log(request))?;
        let host = self.address_of(pod.text("/spec/nodeName")).filter(|host| self.firewall_at(host) == Target::Drop)?;
        let why = format!("dial tcp {host}:{KUBELET_PORT}: i/o timeout");
        if is_exec {
            return Some(Status::new(Reason::Unknown, format!("error dialing backend: {why}")));
        }
        let named = request.body.as_ref().map(|options| options.text("/container")).filter(|name| !name.is_empty());
        let container = named.unwrap_or(pod.text("/spec/containers/0/name"));
        let url = format!("https://{host}:{KUBELET_PORT}/containerLogs/{}/{}/{container}", pod.namespace(), pod.name());
        Some(Status::new(Reason::Unknown, format!("Get \"{url}\": {why}")))
    }

    /// Lets such a request wait for its error. Returns whether it is one.
    pub(super) fn dials_in_vain(&mut self, number: u64) -> bool {
        let is_dropped = self.dial_timeout(number).is_some();
        if let Some(task) = self.tasks.get_mut(&number).filter(|_| is_dropped) {
            self.deadlines.remove(&(task.deadline, number));
            task.deadline = self.now + PATIENCE;
            self.deadlines.insert((task.deadline, number));
        }
        is_dropped
    }
}
