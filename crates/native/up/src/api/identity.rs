//! Decides who may talk to the world. All its keys follow from the seed, so a client first has to prove something that
//! only this run can have given it. The world then authenticates and authorizes the request as any other.

use crate::cluster::Cluster;
use crate::credentials::Shown;
use crate::http::listed;
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use certificate::Certificate;
use hyper::Request;
use hyper::body::Incoming;
use kube_api::{Reason, Status};
use ring::hmac;

/// Browsers cannot set the headers of a WebSocket, so its token can be a subprotocol with this beginning.
pub const BEARER_PROTOCOL: &str = "base64url.bearer.authorization.k8s.io.";
/// The characters of a code in base64. They are whole groups, so the signature after them remains valid base64.
const CODE: usize = 64;
const UNSEALED: &str = "A token was refused. Without the administrator's certificate, only this run's tokens from \
    `kubectl create token` and from Secrets of ServiceAccounts work, not those in files of the simulated cluster.";

type Header = (String, String);

/// Marks tokens as those of this run, with a message authentication code at the beginning of their signature.
pub struct Seal(hmac::Key);

impl Seal {
    pub fn new(secret: &str) -> Self {
        Self(hmac::Key::new(hmac::HMAC_SHA384, secret.as_bytes()))
    }

    /// The token for a real client; `None` unless it is a JSON web token.
    pub fn apply(&self, token: &str) -> Option<String> {
        let (signed, signature) = token.rsplit_once('.')?;
        Some(format!("{signed}.{}{signature}", URL_SAFE_NO_PAD.encode(hmac::sign(&self.0, token.as_bytes()))))
    }

    /// The world's token; `None` unless this run has sealed it.
    pub fn remove(&self, sealed: &str) -> Option<String> {
        let (signed, rest) = sealed.rsplit_once('.')?;
        let (code, signature) = rest.split_at_checked(CODE)?;
        let token = format!("{signed}.{signature}");
        hmac::verify(&self.0, token.as_bytes(), &URL_SAFE_NO_PAD.decode(code).ok()?).ok().map(|()| token)
    }
}

pub fn unauthorized() -> Status {
    Status::new(Reason::Unauthorized, "Unauthorized")
}

/// The header that names the client in the world; `None` if it has no credentials.
pub async fn authenticate(
    seal: &Seal,
    cluster: &Cluster,
    request: &Request<Incoming>,
) -> Result<Option<Header>, Status> {
    let with_token = |token: String| Ok(Some(("authorization".into(), format!("Bearer {token}"))));
    match (request.extensions().get::<Shown>(), bearer(request)) {
        (Some(Shown::Issued(certificate)), _) => {
            let now = cluster.ask(|simulation| simulation.unix_time()).await.map_err(|_| unauthorized())?;
            certificate.check_expiry(&[], now).map_err(|_| unauthorized())?;
            of_certificate(certificate).map(Some)
        }
        // So `kubectl --token` works with the run's kubeconfig.
        (Some(Shown::Administrator), Some(token)) => with_token(seal.remove(&token).unwrap_or(token)),
        (Some(Shown::Administrator), None) => Ok(Some(certified("CN=kubernetes-admin,O=kubeadm:cluster-admins"))),
        (None, Some(token)) => with_token(seal.remove(&token).ok_or_else(|| {
            cluster.tell(|simulation| simulation.notice(UNSEALED));
            unauthorized()
        })?),
        (None, None) => Ok(None),
    }
}

/// The header for the public paths, which answer whatever RBAC says.
pub fn of_health_check() -> Header {
    certified("CN=kubarium:health-check,O=system:masters")
}

fn certified(subject: &str) -> Header {
    ("x-client-certificate".into(), format!("{subject},issuer=kubernetes"))
}

fn of_certificate(Certificate { subject, groups, .. }: &Certificate) -> Result<Header, Status> {
    // The world would read such a name as other names.
    if groups.iter().chain([subject]).any(|name| name.contains(',') || name.trim() != name) {
        let why = "Kubarium accepts no certificate whose user or group has a comma, or a space at its end";
        return Err(Status::new(Reason::Unauthorized, why));
    }
    Ok(certified(&groups.iter().fold(format!("CN={subject}"), |all, group| format!("{all},O={group}"))))
}

/// `k8s.io/apiserver/pkg/authentication/request/bearertoken` and `…/websocket`
fn bearer(request: &Request<Incoming>) -> Option<String> {
    let header = request.headers().get("authorization").map(|value| String::from_utf8_lossy(value.as_bytes()));
    match header.as_deref().and_then(|header| header.trim().split_once(' ')) {
        Some((scheme, token)) if scheme.eq_ignore_ascii_case("bearer") => Some(token.trim().to_owned()),
        _ => {
            let offers = listed(request, "sec-websocket-protocol");
            let encoded = offers.iter().find_map(|offer| offer.strip_prefix(BEARER_PROTOCOL))?;
            String::from_utf8(URL_SAFE_NO_PAD.decode(encoded).ok()?).ok()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_seal_holds_for_one_token_in_one_run() {
        let (seal, token) = (Seal::new("this run"), format!("head.reader.{}", "s".repeat(342)));
        let sealed = seal.apply(&token).unwrap();
        assert_eq!(seal.remove(&sealed), Some(token.clone()));
        for other in [Seal::new("another").apply(&token).unwrap(), sealed.replace("reader", "admin"), token, ".".into()]
        {
            assert_eq!(seal.remove(&other), None, "{other}");
        }
    }

    #[test]
    fn a_name_cannot_add_a_group() {
        let of = |subject: &str, group: &str| {
            of_certificate(&Certificate {
                subject: subject.into(),
                groups: vec![group.into()],
                ..Certificate::default()
            })
        };
        assert_eq!(of("ann", "dev"), Ok(certified("CN=ann,O=dev")));
        assert!(of("ann,O=system:masters", "dev").is_err() && of("ann", "system:masters ").is_err());
    }
}
