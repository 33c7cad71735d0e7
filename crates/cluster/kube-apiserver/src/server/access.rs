//! Says what the server would do with the requests of an identity, for the drawing of who may do what.

use crate::authz::{self, Attributes};
use crate::server::state::Server;
use crate::tokens::account_user;
use kube_api::User;
use kube_runtime::decisions::AccessInquiry;
use net::HttpRequest;
use protocol::Subject;
use protocol::mechanisms::{Access, Credential, Permission};

impl Server {
    pub(crate) fn access(&self, inquiry: &AccessInquiry) -> Option<Access> {
        if let Some(identity) = inquiry.identity {
            return Some(self.access_of(&user_of(identity), identity.clone(), inquiry));
        }

        let (request, earlier) = self.request_log.guest.as_deref()?;
        let current = self.authenticate(request).ok().map(|(user, _)| user);
        let user = current.as_deref().or(earlier.as_deref());
        let credential = self.credential(request, user);

        let known = user.map(|user| self.access_of(user, identity_of(user), inquiry));
        if current.is_some() {
            return Some(Access { credential, ..known? });
        }
        let (identity, groups, bindings) = known.map(|it| (it.identity, it.groups, it.bindings)).unwrap_or_default();
        let verdicts = inquiry.requests.iter().map(|request| (request.clone(), false)).collect();
        Some(Access { credential, is_authenticated: false, identity, groups, bindings, verdicts })
    }

    fn access_of(&self, user: &User, identity: Subject, inquiry: &AccessInquiry) -> Access {
        let home = if identity.namespace.is_empty() { "default" } else { &identity.namespace };
        let requests: Vec<_> = inquiry.requests.iter().map(|it| (it, self.attributes_of(user, it, home))).collect();
        let is_allowed = |attributes| authz::decide(&self.cache, attributes).is_ok();
        let is_automatic = |group: &str| group == "system:authenticated" || group.starts_with("system:serviceaccounts");

        Access {
            credential: None,
            is_authenticated: true,
            groups: user.groups.iter().filter(|group| !is_automatic(group)).cloned().collect(),
            bindings: authz::describe_bindings(&self.cache, user, &requests, inquiry.bindings),
            verdicts: requests.iter().map(|(it, attributes)| ((*it).clone(), is_allowed(attributes))).collect(),
            identity: Some(identity),
        }
    }

    fn attributes_of<'a>(&'a self, user: &'a User, request: &'a Permission, home: &'a str) -> Attributes<'a> {
        let (name, subresource) = request.resource.split_once('/').unwrap_or((&request.resource, ""));
        let known = kube_api::find(&self.resources, name);
        let (group, resource) = known.map_or(("", name), |known| (&*known.group, &*known.plural));
        let is_namespaced = known.is_none_or(|known| known.is_namespaced());
        let namespace = if is_namespaced { request.namespace.as_deref().unwrap_or(home) } else { "" };

        Attributes { user, verb: &request.verb, group, resource, subresource, namespace, name: "", path: "" }
    }

    fn credential(&self, request: &HttpRequest, user: Option<&User>) -> Option<Credential> {
        if user.is_some_and(|user| user.impersonator.is_some()) {
            return None;
        }
        if let Some((subject, _)) = request.header("x-client-certificate").and_then(|it| it.rsplit_once(",issuer=")) {
            return Some(Credential::Certificate(subject.to_owned()));
        }

        request.header("authorization")?;
        Some(user.and_then(|user| self.bound_token(user)).unwrap_or(Credential::Token))
    }

    fn bound_token(&self, user: &User) -> Option<Credential> {
        let extra = |field: &str| user.extra.iter().find(|(key, _)| key.ends_with(field)).map(|(_, value)| value);
        let (pod, uid) = (extra("/pod-name")?, extra("/pod-uid")?);
        let stored = self.cache.get(&format!("/registry/pods/{}/{pod}", identity_of(user).namespace));

        Some(Credential::BoundToken { pod: pod.clone(), exists: stored.is_some_and(|stored| stored.uid() == uid) })
    }
}

fn user_of(Subject { kind, namespace, name }: &Subject) -> User {
    let everyone = "system:authenticated".to_owned();
    match kind.as_str() {
        "ServiceAccount" => account_user(namespace, name),
        "Group" => User::new("", vec![name.clone(), everyone]),
        _ => User::new(name.as_str(), vec![everyone]),
    }
}

fn identity_of(user: &User) -> Subject {
    match user.name.strip_prefix("system:serviceaccount:").and_then(|rest| rest.split_once(':')) {
        Some((namespace, name)) => {
            Subject { kind: "ServiceAccount".into(), namespace: namespace.into(), name: name.into() }
        }
        None => Subject { kind: "User".into(), namespace: String::new(), name: user.name.clone() },
    }
}
