//! The server as a client of etcd and of kubelets (`storage/storagebackend/factory/etcd3.go`, `pkg/kubelet/client`).

use net::Url;
use sim::{NodeId, Time};

use crate::authz::{self, Attributes};
use crate::server::state::{Out, Server};
use crate::task;
use kube_api::{Reason, Request, Status};
use kube_runtime::addresses::NOBODY;
use kube_runtime::connection::{ConnectError, Service, Target};

impl Server {
    /// Finds the members to which it can connect. Returns the error for the first URL, if there is one.
    pub(crate) fn dial_etcd(&mut self, now: Time) -> Option<ConnectError> {
        let now = self.clock.seconds(now);
        let connect = |target| match self.network.connect(now, &self.config.machine, target)? {
            (member, Service::Etcd) => Ok(member),
            _ => Err(ConnectError::Handshake("EOF".into())),
        };
        let results: Vec<_> = self.config.etcd_servers.iter().map(connect).collect();
        let error = results.first()?.clone().err();

        // With authentication, the common name is the user (etcd: server/auth/store.go, `AuthInfoFromTLS`).
        let token = |(target, result): (&Target, &Result<NodeId, ConnectError>)| {
            let member =
                *result.as_ref().ok().filter(|member| self.network.checks_clients(**member, target.url.port))?;
            let certificate = target.tls.identity.as_ref()?.as_ref().ok()?;
            Some((member, etcd::rpc::token_of_certificate(&certificate.subject)))
        };
        self.backend.tokens = self.config.etcd_servers.iter().zip(&results).filter_map(token).collect();

        let members: Vec<_> = results.into_iter().flatten().collect();
        self.backend.members = if members.is_empty() { vec![NOBODY] } else { members };
        error
    }

    /// Ends a request for a kubelet that the server cannot find, or that refuses it. Returns whether it is one.
    pub(super) fn is_turned_away(&mut self, number: u64, request: &Request, out: &mut Out) -> bool {
        let node = match (&*request.resource, &*request.subresource) {
            ("nodes", "proxy") => request.name.split(':').find(|part| !part.starts_with("http")),
            _ if task::is_log(request) || task::is_exec(request) => {
                let pod = self.cache.get(&format!("/registry/pods/{}/{}", request.namespace, request.name));
                pod.map(|pod| pod.text("/spec/nodeName"))
            }
            _ => return false,
        };
        let refusal = node.map(str::to_owned).and_then(|node| self.kubelet_refusal(&node, request));
        refusal.map(|status| self.finish(number, Err(status), out)).is_some()
    }

    fn kubelet_refusal(&mut self, node: &str, request: &Request) -> Option<Status> {
        let client = self.config.kubelet_client.as_ref()?;
        let addresses = self.cache.get(&format!("/registry/minions/{node}"))?.list("/status/addresses");
        let of_type = |name: &String| addresses.iter().find(|one| one["type"] == name.as_str())?["address"].as_str();
        let Some(host) = client.address_types.iter().find_map(of_type) else {
            let text = |one: &json::Value, field: &str| one[field].text().to_owned();
            let known: Vec<_> =
                addresses.iter().map(|one| format!("{{{} {}}}", text(one, "type"), text(one, "address"))).collect();
            return Some(Status::new(
                Reason::Unknown,
                format!("no preferred addresses found; known addresses: [{}]", known.join(" ")),
            ));
        };
        let (is_log, is_exec) = (task::is_log(request), task::is_exec(request));
        let target = Target { url: Url::parse(&format!("{host}:10250"), "https")?, tls: client.tls.clone() };
        let now = self.clock.seconds(self.now);
        let connected = match self.network.connect(now, &self.config.machine, &target) {
            Ok((_, Service::Kubelet(access))) => client.verify(access, host, now).map(|()| access),
            Ok(_) => return None,
            Err(why) => Err(why),
        };
        let access = match connected {
            Ok(access) => access,
            Err(why) => {
                let step = match (is_log, is_exec) {
                    (true, _) => {
                        format!("Get \"https://{host}:10250/containerLogs/{}/{}\"", request.namespace, request.name)
                    }
                    (_, true) => "error dialing backend".to_owned(),
                    _ => "error trying to reach service".to_owned(),
                };
                return Some(Status::new(Reason::Unknown, format!("{step}: {why}")));
            }
        };
        let (reason, why) = match client.user(access, now) {
            None if is_log => {
                (Reason::Unauthorized, "the server has asked for the client to provide credentials".into())
            }
            None => (Reason::Unauthorized, "Unauthorized".into()),
            Some(_) if access.allows_everything => return None,
            // The kubelet would ask this server with a SubjectAccessReview.
            Some(user) => {
                let verb = if is_exec { "create" } else { "get" };
                authz::cache_grants(&mut self.cache, &user, "");
                let asked = Attributes {
                    resource: "nodes",
                    subresource: "proxy",
                    name: node,
                    ..Attributes::of_path(&user, verb, "")
                };
                authz::decide(&self.cache, &asked).err()?;
                (
                    Reason::Forbidden,
                    format!("Forbidden (user={}, verb={verb}, resource=nodes, subresource(s)=[proxy])", user.name),
                )
            }
        };
        Some(match (is_log, is_exec) {
            (true, _) => Status::new(reason, format!("{why} ( pods/log {})", request.name)),
            (_, true) => Status::new(
                Reason::InternalError,
                format!("Internal error occurred: unable to upgrade connection: {why}"),
            ),
            _ => Status::new(reason, why),
        })
    }
}
