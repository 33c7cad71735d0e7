//! Exchanges the world's credentials in objects for real ones of this run, and back. So the world stays a function of
//! its session, and no key of the run is in it.

use super::identity::Seal;
use super::target::Target;
use crate::credentials::Credentials;
use base64::Engine;
use base64::engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD};
use certificate::Certificate;
use json::Value;
use net::Bytes;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

/// The kinds with credentials. The path of a request decides the kind, because a client can write anything into an object.
#[derive(Clone, Copy)]
pub enum Carrier {
    ConfigMap,
    /// A client that creates a Secret need not have the permission to read one.
    Secret {
        is_new: bool,
    },
    TokenRequest,
    TokenReview,
    SigningRequest,
}

impl Carrier {
    pub fn of(target: &Target, method: &str) -> Option<Self> {
        Some(match target.resource()? {
            ("", "configmaps", "") => Self::ConfigMap,
            ("", "secrets", "") => Self::Secret { is_new: method == "POST" },
            ("", "serviceaccounts", "token") if method == "POST" => Self::TokenRequest,
            ("authentication.k8s.io", "tokenreviews", "") => Self::TokenReview,
            ("certificates.k8s.io", "certificatesigningrequests", _) => Self::SigningRequest,
            _ => return None,
        })
    }
}

pub struct Translator {
    pub seal: Seal,
    credentials: Arc<Credentials>,
    /// The certificate of the world's authority.
    authority: String,
    /// The real certificates, by the UID of their request and the world's certificate.
    issued: Mutex<BTreeMap<(String, String), String>>,
}

impl Translator {
    pub fn new(credentials: Arc<Credentials>) -> Result<Self, String> {
        let authority = kube_api::kubeadm::authority("kubernetes");
        Ok(Self { seal: Seal::new(&credentials.secret()?), credentials, authority, issued: Mutex::default() })
    }

    /// Translates the body of a response, or events of a watch.
    pub fn outward(&self, carrier: Option<Carrier>, body: Bytes) -> Bytes {
        let Some(carrier) = carrier else { return body };
        let authority = |pem: &str| (pem == self.authority).then(|| self.credentials.authority.clone());
        rewrite(body, &|object| {
            let before = object.clone();
            match carrier {
                Carrier::ConfigMap => replace(object, "/data/ca.crt", authority),
                Carrier::Secret { is_new } => {
                    let seal = |token: &str| self.seal.apply(token).filter(|_| !is_new && is_token_of(&before, token));
                    replace(object, "/data/ca.crt", in_base64(authority))
                        | replace(object, "/data/token", in_base64(seal))
                }
                Carrier::TokenRequest => replace(object, "/status/token", |token| self.seal.apply(token)),
                Carrier::TokenReview => false,
                Carrier::SigningRequest => {
                    replace(object, "/status/certificate", in_base64(|pem| self.issue(&before, pem)))
                }
            }
        })
    }

    /// Translates the body of a request.
    pub fn inward(&self, carrier: Option<Carrier>, body: Bytes) -> Bytes {
        let Some(carrier) = carrier else { return body };
        let authority = |pem: &str| (pem == self.credentials.authority).then(|| self.authority.clone());
        let simulated = |pem: &str| Some(self.issued.lock().ok()?.iter().find(|(_, real)| *real == pem)?.0.1.clone());
        rewrite(body, &|object| match carrier {
            Carrier::ConfigMap => replace(object, "/data/ca.crt", authority),
            Carrier::Secret { .. } => {
                let before = object.clone();
                let unseal = |token: &str| self.seal.remove(token).filter(|token| is_token_of(&before, token));
                replace(object, "/data/ca.crt", in_base64(authority))
                    | replace(object, "/data/token", in_base64(unseal))
            }
            Carrier::TokenRequest => false,
            Carrier::TokenReview => replace(object, "/spec/token", |token| self.seal.remove(token)),
            Carrier::SigningRequest => replace(object, "/status/certificate", in_base64(simulated)),
        })
    }

    /// The real certificate for an approved request that the world has signed. It is the same each time.
    fn issue(&self, request: &Value, pem: &str) -> Option<String> {
        request["status"]["conditions"].as_array()?.iter().find(|condition| condition["type"] == "Approved")?;
        let (mut issued, key) =
            (self.issued.lock().ok()?, (request["metadata"]["uid"].as_str()?.to_owned(), pem.to_owned()));
        if !issued.contains_key(&key) && request["spec"]["signerName"].as_str()?.starts_with("kubernetes.io/") {
            let asked = STANDARD.decode(request["spec"]["request"].as_str()?).ok()?;
            issued.insert(key.clone(), self.credentials.issue(&asked, &Certificate::read_short(pem.as_bytes())?)?);
        }
        issued.get(&key).cloned()
    }
}

/// Whether a token is the legacy token of this very Secret. Otherwise, a client could have any token sealed that it has
/// computed from the seed, by storing it and reading it back.
fn is_token_of(secret: &Value, token: &str) -> bool {
    let payload = token.split('.').nth(1).and_then(|payload| URL_SAFE_NO_PAD.decode(payload).ok());
    let claims = payload.and_then(|payload| json::from_slice(&payload).ok()).unwrap_or_default();
    secret["type"] == "kubernetes.io/service-account-token"
        && claims["kubernetes.io"].is_null()
        && claims["kubernetes.io/serviceaccount/namespace"] == secret["metadata"]["namespace"]
        && claims["kubernetes.io/serviceaccount/secret.name"] == secret["metadata"]["name"]
}

fn in_base64(change: impl Fn(&str) -> Option<String>) -> impl Fn(&str) -> Option<String> {
    move |encoded| Some(STANDARD.encode(change(str::from_utf8(&STANDARD.decode(encoded).ok()?).ok()?)?))
}

/// Returns whether the text at the pointer has changed.
fn replace(object: &mut Value, pointer: &str, change: impl Fn(&str) -> Option<String>) -> bool {
    let Some(new) = object.pointer(pointer).and_then(Value::as_str).and_then(change) else { return false };
    object.pointer_mut(pointer).map(|field| *field = new.into()).is_some()
}

type Format = fn(&Value) -> String;

/// Changes the objects in a body of JSON or YAML. Without a change, it keeps its bytes.
fn rewrite(body: Bytes, change: &dyn Fn(&mut Value) -> bool) -> Bytes {
    let (values, write): (Option<Vec<Value>>, Format) = match body.trim_ascii_start() {
        [b'{', b'\n', ..] => (json::from_slice(&body).ok().map(|one| vec![one]), Value::to_pretty_text),
        [b'{', ..] => (json::sequence(&body).map(Result::ok).collect(), |value| format!("{value}\n")),
        _ => (yaml::documents(&body.to_lossy()).ok().filter(|all| all.len() == 1), |value| yaml::write(value)),
    };
    let mut values = values.unwrap_or_default();
    if visit(&mut values, change) { values.iter().map(write).collect::<String>().into() } else { body }
}

/// Finds the objects in lists, tables and events.
fn visit(values: &mut [Value], change: &dyn Fn(&mut Value) -> bool) -> bool {
    let mut has_changed = false;
    for value in values {
        let list = if value["kind"] == "Table" { "rows" } else { "items" };
        has_changed |= if value["metadata"]["name"].is_string() {
            change(value)
        } else if let Some(all) = value.get_mut(list).and_then(Value::as_array_mut) {
            visit(all, change)
        } else if let Some(object) = value.get_mut("object") {
            visit(std::slice::from_mut(object), change)
        } else {
            change(value)
        };
    }
    has_changed
}

#[test]
fn only_the_own_token_of_a_secret_is_sealed() {
    use json::json;
    let translator = Translator::new(Credentials::new().unwrap().into()).unwrap();
    let is_sealed = |namespace: &str, bound: Value, is_new| {
        let claims = json!({
            "kubernetes.io/serviceaccount/namespace": namespace, "kubernetes.io/serviceaccount/secret.name": "s",
            "kubernetes.io": bound,
        });
        let token = STANDARD.encode(format!("head.{}.signature", URL_SAFE_NO_PAD.encode(claims.to_text())));
        let metadata = json!({ "name": "s", "namespace": "own" });
        let secret =
            json!({ "metadata": metadata, "type": "kubernetes.io/service-account-token", "data": { "token": token } });
        let event: Bytes = format!("{}\n", json!({ "type": "ADDED", "object": secret })).into();
        let carrier = Some(Carrier::Secret { is_new });
        let outside = translator.outward(carrier, event.clone());
        assert_eq!(translator.inward(carrier, outside.clone()), event);
        outside != event
    };
    assert!(is_sealed("own", Value::Null, false));
    assert!(!is_sealed("own", Value::Null, true));
    assert!(!is_sealed("kube-system", Value::Null, false));
    assert!(!is_sealed("own", json!({ "namespace": "kube-system" }), false));
}
