//! The secure port of a control plane component (`k8s.io/apiserver/pkg/server/options`). The controller manager and the
//! scheduler ask the API server who may read more there than their health.

use crate::addresses::NOBODY;
use crate::client::{Client, Notification, Out, Settings, kinds};
use crate::connection::{Port, anonymous, certified};
use crate::kubeconfig::Kubeconfig;
use crate::{Clock, Invocation, Msg, health};
use certificate::{Certificate, ServerTls};
use json::{Value, json};
use kube_api::{Object, User};
use net::{HttpRequest, HttpResponse};
use sim::{Input, NodeId, Time};
use sorted::SortedMap;

/// The ids of reviews begin here, so that they differ from those of the component's own client.
const FIRST_ID: u64 = 1 << 60;

/// Opens the port. Without a certificate, the program signs one itself.
pub(crate) fn open(invocation: &Invocation, default: u16) -> Result<Port, String> {
    let own = || Certificate {
        subject: "localhost".into(),
        issuer: "localhost-ca".into(),
        hosts: vec!["localhost".into(), "127.0.0.1".into()],
        ..Certificate::default()
    };
    let certificate = invocation.key_pair("tls-cert-file", "tls-private-key-file")?.unwrap_or_else(own);
    let address = invocation.given("bind-address").unwrap_or("0.0.0.0");
    let number = invocation.flag("secure-port").and_then(|port| port.parse().ok()).unwrap_or(default);
    let port = invocation.machine.listen(address, number, Some(ServerTls { certificate, client_authority: None }));
    port.map_err(|why| format!("failed to create listener: failed to listen on {address}:{number}: {why}"))
}

/// A request for `/metrics`: its sender and id, and the user once that is known.
type Visit = ((NodeId, u64), Value);

/// Delegated authentication and authorization.
#[derive(Clone, Debug)]
pub(crate) struct Guard {
    pub(crate) client: Client,
    /// The kubeconfigs for TokenReviews and for SubjectAccessReviews.
    reviewers: [Option<Kubeconfig>; 2],
    authorities: Vec<Certificate>,
    release: String,
    reviews: SortedMap<u64, Visit>,
}

impl Guard {
    pub(crate) fn new(agent: &'static str) -> Self {
        let (address, user, host) = Default::default();
        let settings = Settings {
            server: NOBODY,
            address,
            user,
            agent: agent.into(),
            host,
            clock: Clock { epoch: 0 },
            rate: None,
        };
        let (reviewers, authorities, release, reviews) = Default::default();
        Self { client: Client::new(settings).numbered_from(FIRST_ID), reviewers, authorities, release, reviews }
    }

    /// Reads the flags for a start.
    pub(crate) fn configure(&mut self, invocation: &Invocation) -> Result<(), String> {
        (self.client, self.reviews) = (self.client.restarted(), SortedMap::new());
        for (reviewer, what) in self.reviewers.iter_mut().zip(["authentication", "authorization"]) {
            let loaded = invocation.given(&format!("{what}-kubeconfig")).map(|path| Kubeconfig::load(invocation, path));
            *reviewer =
                loaded.transpose().map_err(|why| format!("failed to get delegated {what} kubeconfig: {why}"))?;
        }
        let own = invocation.authorities("client-ca-file", "client-ca-bundle");
        self.authorities = own.map_err(|why| format!("unable to load client CA provider: {why}"))?;
        if let (true, Some(kubeconfig)) = (self.authorities.is_empty(), &self.reviewers[0]) {
            // The real program reads the cluster's CAs from the ConfigMap extension-apiserver-authentication.
            self.authorities.clone_from(&kubeconfig.target.tls.roots);
        }
        let proxies = invocation.authorities("requestheader-client-ca-file", "request-header");
        proxies.map_err(|why| format!("unable to create request header authentication config: {why}"))?;
        self.release = invocation.release_or(kube_api::RELEASE);
        Ok(())
    }

    /// Handles an input. Returns whether it was a request to the port.
    pub(crate) fn handle(&mut self, now: Time, input: &Input<Msg>, out: &mut Out) -> bool {
        if !self.reviews.is_empty() {
            for notification in self.client.handle(now, input, out) {
                if let Notification::Answer { id, result } = notification
                    && let Some(visit) = self.reviews.remove(&id)
                {
                    self.reviewed(now, visit, result.ok(), out);
                }
            }
        }
        match health::request(input).filter(|(_, request)| request.target.split('?').next() == Some("/metrics")) {
            Some((caller, request)) => self.authenticate(now, caller, request, out),
            None => return health::answer(input, "", out),
        }
        true
    }

    fn authenticate(&mut self, now: Time, caller: (NodeId, u64), request: &HttpRequest, out: &mut Out) {
        let token = request.header("authorization").and_then(|header| header.strip_prefix("Bearer "));
        let info = |user: User| json!({ "username": user.name, "groups": user.groups });
        let user = match (certified(request, &self.authorities), token.zip(self.reviewers[0].clone())) {
            (Some(Ok(user)), _) => info(user),
            (_, Some((token, reviewer))) => {
                self.client.connect(reviewer);
                let id = self.client.call(now, kinds::TOKEN_REVIEWS.create(json!({ "spec": { "token": token } })), out);
                self.reviews.insert(id, (caller, Value::Null));
                return;
            }
            (Some(Err(_)), None) => Value::Null,
            (None, None) => info(anonymous()),
        };
        self.authorize(now, (caller, user), out);
    }

    fn authorize(&mut self, now: Time, (caller, user): Visit, out: &mut Out) {
        let is_master = user["groups"].as_array().is_some_and(|all| all.iter().any(|group| group == "system:masters"));
        let Some(reviewer) = self.reviewers[1].clone().filter(|_| user["username"].is_string() && !is_master) else {
            return self.reply((caller, user), is_master, out);
        };
        let spec = json!({ "user": user["username"], "groups": user["groups"],
            "nonResourceAttributes": { "verb": "get", "path": "/metrics" } });
        self.client.connect(reviewer);
        let id = self.client.call(now, kinds::ACCESS_REVIEWS.create(json!({ "spec": spec })), out);
        self.reviews.insert(id, (caller, user));
    }

    fn reviewed(&mut self, now: Time, visit: Visit, review: Option<Object>, out: &mut Out) {
        let status = review.map_or(Value::Null, |review| review["status"].clone());
        match visit {
            (caller, Value::Null) => self.authorize(now, (caller, status["user"].clone()), out),
            visit => self.reply(visit, status["allowed"] == true, out),
        }
    }

    fn reply(&self, (caller, user): Visit, is_allowed: bool, out: &mut Out) {
        let refusal = |code: u16, reason: &str, message: &str| {
            let status = json!({ "kind": "Status", "apiVersion": "v1", "metadata": {}, "status": "Failure",
                "message": message, "reason": reason, "code": code });
            HttpResponse::json(code, format!("{status}\n"))
        };
        let response = match user["username"].as_str() {
            None => refusal(401, "Unauthorized", "Unauthorized"),
            Some(name) if !is_allowed => {
                refusal(403, "Forbidden", &format!("forbidden: User {name:?} cannot get path \"/metrics\""))
            }
            Some(_) => {
                let help =
                    "# HELP kubernetes_build_info The release of this program. Kubarium has no other metric of it.";
                let metric = format!("kubernetes_build_info{{git_version={:?}}} 1", self.release);
                HttpResponse::new(
                    200,
                    "text/plain; version=0.0.4; charset=utf-8",
                    format!("{help}\n# TYPE kubernetes_build_info gauge\n{metric}\n"),
                )
            }
        };
        health::reply(caller, response, out);
    }
}
