//! The server as a client of etcd and of kubelets (`storage/storagebackend/factory/etcd3.go`, `pkg/kubelet/client`).

use crate::ApiServer;
use crate::authz::{self, Attributes};
use crate::server::{Out, Server};
use certificate::Certificate;
use certificate::tls::{ClientTls, key_pair};
use kube_api::{Reason, Request, Status, User};
use kube_runtime::addresses::NOBODY;
use kube_runtime::connection::{Access, ConnectError, Service, Target, anonymous};
use kube_runtime::{Invocation, etcd_ports};
use net::Url;
use sim::Time;

/// The default of `--kubelet-preferred-address-types`.
const ADDRESS_TYPES: [&str; 5] = ["Hostname", "InternalDNS", "InternalIP", "ExternalDNS", "ExternalIP"];

/// How the server connects to kubelets.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KubeletClient {
    tls: ClientTls,
    address_types: Vec<String>,
}

impl KubeletClient {
    pub(super) fn read(invocation: &Invocation) -> Result<Self, String> {
        let read = |flag: &str| {
            let file = invocation.given(flag).map(|path| invocation.read(path)).transpose();
            file.map_err(|why| format!("problem initializing API group \"\": {why}"))
        };
        let files = read("kubelet-client-certificate")?.zip(read("kubelet-client-key")?);
        let identity = files.map(|(certificate, key)| key_pair(certificate, key));
        let given = invocation.list("kubelet-preferred-address-types");
        let types = if given.is_empty() { &ADDRESS_TYPES[..] } else { &given };
        let address_types = types.iter().map(|name| (*name).to_owned()).collect();
        Ok(Self { tls: ClientTls { identity, skip_verify: true, ..ClientTls::default() }, address_types })
    }

    /// Who the server is for a kubelet; `None` if the kubelet does not accept it.
    fn user(&self, access: &Access, now: i64) -> Option<User> {
        match self.tls.identity.iter().flatten().next().filter(|_| !access.authorities.is_empty()) {
            Some(own) => {
                own.check_client(&access.authorities, now).ok().map(|()| User::new(&own.subject, own.groups.clone()))
            }
            None => access.allows_anonymous.then(anonymous),
        }
    }
}

/// The members in `--etcd-servers`.
pub(super) fn etcd_servers(invocation: &Invocation) -> Result<Vec<Target>, String> {
    let identity = etcd_ports::key_pair(invocation, "etcd-certfile", "etcd-keyfile")?.map(Ok);
    let authority = invocation.given("etcd-cafile").map(|path| invocation.read(path)).transpose()?;
    let scheme = if identity.is_some() || authority.is_some() { "https" } else { "http" };
    let tls =
        ClientTls { roots: Certificate::read_all(authority.unwrap_or_default()), identity, ..ClientTls::default() };
    let target = |text: &str| {
        let url = Url::parse(text, scheme).ok_or_else(|| format!("parse {text:?}: invalid port after host"))?;
        Ok(Target { url, tls: tls.clone() })
    };
    invocation.list("etcd-servers").into_iter().map(target).collect()
}

impl ApiServer {
    /// Logs that there is no connection to etcd, in the words of gRPC.
    pub(super) fn log_etcd_error(&mut self, now: Time) {
        let Some(Target { url, .. }) = self.config.etcd_servers.first() else { return };
        let why = match self.etcd_error.clone().unwrap_or_else(|| ConnectError::refused(&url.address(), url.port)) {
            ConnectError::Dial(why) => format!("transport: Error while dialing: {why}"),
            // In TLS 1.3, a client learns after its handshake that the server has refused it.
            ConnectError::Handshake(why) if why.starts_with("remote") => format!("error reading server preface: {why}"),
            ConnectError::Handshake(why) if url.scheme == "http" => why,
            ConnectError::Handshake(why) => format!("transport: authentication handshake failed: {why}"),
        };
        let address = url.authority();
        let text = format!(
            "[core] grpc: addrConn.createTransport failed to connect to {{Addr: {address:?}, ServerName: {address:?}}}. \
             Err: connection error: desc = {why:?}"
        );
        self.log.warn(now, "logging.go:55", &text);
    }
}

impl Server {
    /// Finds the members to which it can connect. Returns the error for the first URL, if there is one.
    pub(super) fn dial_etcd(&mut self, now: Time) -> Option<ConnectError> {
        let now = self.clock.seconds(now);
        let connect = |target| match self.network.connect(now, &self.config.machine, target)? {
            (member, Service::Etcd) => Ok(member),
            _ => Err(ConnectError::Handshake("EOF".into())),
        };
        let results: Vec<_> = self.config.etcd_servers.iter().map(connect).collect();
        let error = results.first()?.clone().err();
        let members: Vec<_> = results.into_iter().flatten().collect();
        self.backend.members = if members.is_empty() { vec![NOBODY] } else { members };
        error
    }

    /// Ends a request for a kubelet that the server cannot find, or that refuses it. Returns whether it is one.
    pub(super) fn is_turned_away(&mut self, number: u64, request: &Request, out: &mut Out) -> bool {
        let node = match (&*request.resource, &*request.subresource) {
            ("nodes", "proxy") => request.name.split(':').find(|part| !part.starts_with("http")),
            _ if Self::is_log(request) || Self::is_exec(request) => {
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
            let text = |one: &json::Value, field: &str| one[field].as_str().unwrap_or_default().to_owned();
            let known: Vec<_> =
                addresses.iter().map(|one| format!("{{{} {}}}", text(one, "type"), text(one, "address"))).collect();
            return Some(Status::new(
                Reason::Unknown,
                format!("no preferred addresses found; known addresses: [{}]", known.join(" ")),
            ));
        };
        let (is_log, is_exec) = (Self::is_log(request), Self::is_exec(request));
        let target = Target { url: Url::parse(&format!("{host}:10250"), "https")?, tls: client.tls.clone() };
        let now = self.clock.seconds(self.now);
        let access = match self.network.connect(now, &self.config.machine, &target) {
            Ok((_, Service::Kubelet(access))) => access,
            Ok(_) => return None,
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
