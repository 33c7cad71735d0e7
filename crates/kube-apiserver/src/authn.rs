//! Authentication (`pkg/kubeapiserver/authenticator`): a client certificate, a bearer token, or an anonymous request.

use std::sync::Arc;

use net::HttpRequest;

use crate::server::Server;
use crate::tokens;
use kube_api::{Reason, Status, User};

/// The header with the client certificate, which replaces the TLS handshake.
const CERTIFICATE: &str = "x-client-certificate";

impl Server {
    /// Authenticates an HTTP request. Returns the user, and the id of the credential.
    pub(super) fn authenticate(&self, request: &HttpRequest) -> Result<(Arc<User>, String), Status> {
        // A client certificate takes precedence over a token.
        let certificate = request.header(CERTIFICATE).filter(|_| self.certificate_error(request).is_none());
        if let Some(bearer) = request.header("authorization").filter(|_| certificate.is_none()) {
            let token = bearer.strip_prefix("Bearer ").unwrap_or_default().trim();
            let unauthorized = || Status::new(Reason::Unauthorized, "Unauthorized");
            if let Some((_, user)) = self.config.tokens.iter().find(|(known, _)| known == token) {
                return Ok((self.impersonated(request, user.clone())?, String::new()));
            }
            let now = self.clock.seconds(self.now);
            let (user, id) = tokens::user(&self.cache, token, tokens::ISSUER, now).ok_or_else(unauthorized)?;
            return Ok((self.impersonated(request, user)?, id));
        }
        // A request with invalid credentials is not anonymous.
        let is_open =
            self.config.anonymous && self.config.serving.is_open(request) && request.header(CERTIFICATE).is_none();
        let user = match certificate {
            Some(subject) => of_certificate(subject),
            None if !is_open => return Err(Status::new(Reason::Unauthorized, "Unauthorized")),
            None => User::new("system:anonymous", vec!["system:unauthenticated".into()]),
        };
        Ok((self.impersonated(request, user)?, String::new()))
    }

    /// Why the client's certificate does not count, if it has one.
    pub(super) fn certificate_error<'a>(&self, request: &'a HttpRequest) -> Option<&'a str> {
        let (_, issuer) = request.header(CERTIFICATE)?.rsplit_once(",issuer=")?;
        match issuer.split_once(",invalid=") {
            Some((_, why)) => Some(why),
            None => (!self.config.serving.trusts(issuer)).then_some("x509: certificate signed by unknown authority"),
        }
    }

    /// Impersonation, as in `kubectl --as`, if the user is allowed to
    /// (`staging/src/k8s.io/apiserver/pkg/endpoints/filters/impersonation.go`).
    fn impersonated(&self, request: &HttpRequest, user: User) -> Result<Arc<User>, Status> {
        let Some(name) = request.header("impersonate-user") else { return Ok(user.into()) };
        let (kind, short) = match name.strip_prefix("system:serviceaccount:") {
            Some(account) => ("serviceaccounts", account.split(':').nth(1).unwrap_or_default()),
            None => ("users", name),
        };
        let named = |(header, value): &(String, String)| {
            header.eq_ignore_ascii_case("impersonate-group").then(|| value.clone())
        };
        let mut groups: Vec<String> = request.headers.iter().filter_map(named).collect();
        for (kind, name) in [(kind, short)].into_iter().chain(groups.iter().map(|group| ("groups", group.as_str()))) {
            if !self.may_impersonate(&user, kind, name) {
                let message = format!(
                    "{kind} {name:?} is forbidden: User {:?} cannot impersonate resource {kind:?} in API group \"\" at the cluster scope",
                    user.name
                );
                return Err(Status::of(Reason::Forbidden, kind, name, message));
            }
        }
        if groups.is_empty()
            && let Some((namespace, _)) =
                name.strip_prefix("system:serviceaccount:").and_then(|rest| rest.split_once(':'))
        {
            groups = vec!["system:serviceaccounts".into(), format!("system:serviceaccounts:{namespace}")];
        }
        groups.push("system:authenticated".into());
        let uid = request.header("impersonate-uid").unwrap_or_default().to_owned();
        let extra = |(header, value): &(String, String)| {
            Some((header.to_lowercase().strip_prefix("impersonate-extra-")?.to_owned(), value.clone()))
        };
        let extra = request.headers.iter().filter_map(extra).collect();
        Ok(User { uid, extra, impersonator: Some(Box::new(user)), ..User::new(name, groups) }.into())
    }
}

/// Reads the file of `--token-auth-file`: token, name, uid, and quoted groups
/// (`staging/src/k8s.io/apiserver/pkg/authentication/token/tokenfile`).
///
/// # Errors
/// If a line has too few columns, in the words of the real server.
pub(super) fn tokens_of_file(path: &str, text: &str) -> Result<Vec<(String, User)>, String> {
    let mut all = Vec::new();
    for line in text.lines().filter(|line| !line.trim().is_empty() && !line.starts_with('#')) {
        let (plain, quoted) = line.split_once('"').unwrap_or((line, ""));
        let mut columns: Vec<&str> = plain.trim_end_matches(',').split(',').map(str::trim).collect();
        if !quoted.is_empty() {
            columns.push(quoted.split('"').next().unwrap_or_default());
        }
        if columns.len() < 3 {
            let why = format!("must have at least 3 columns (token, user name, user uid), found {}", columns.len());
            return Err(format!("token file '{path}' {why}"));
        }
        let groups = columns.get(3).map_or("", |groups| groups).split(',').map(str::trim);
        let groups = groups.filter(|group| !group.is_empty()).chain(["system:authenticated"]).map(str::to_owned);
        all.push((
            columns[0].to_owned(),
            User { uid: columns[2].to_owned(), ..User::new(columns[1], groups.collect()) },
        ));
    }
    Ok(all)
}

/// `CN=jane,O=dev,O=ops,issuer=kubernetes`
fn of_certificate(subject: &str) -> User {
    let mut user = User::default();
    for part in subject.split(',') {
        match part.trim().split_once('=') {
            Some(("CN", name)) => user.name = name.to_owned(),
            Some(("O", group)) => user.groups.push(group.to_owned()),
            _ => {}
        }
    }
    user.groups.push("system:authenticated".into());
    user
}
