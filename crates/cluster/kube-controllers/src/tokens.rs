//! Creates the tokens in Secrets for ServiceAccounts, and deletes the Secrets with the account
//! (`pkg/controller/serviceaccount/tokens_controller.go`).

use crate::controller::{Controller, Enqueued, Plan, View};
use base64::Engine;
use base64::engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD};
use json::{Value, json};
use kube_api::Object;
use kube_runtime::client::{Change, key, kinds, split};
use kube_types::Typed;
use sha2::{Digest, Sha256};
use sim::Micros;

pub(super) static CONTROLLER: Controller =
    Controller { account: "", kind: "Secret", workers: 5, seeds: &[], enqueue, sync };

const KIND: &str = "kubernetes.io/service-account-token";
const NAME: &str = "kubernetes.io/service-account.name";
const UID: &str = "kubernetes.io/service-account.uid";

fn enqueue(view: &View, change: &Change, enqueued: &mut Enqueued) {
    let Some(object) = change.object() else { return };
    let kind = view.client.kind(change.kind);
    if *kind == kinds::SECRETS && object.as_secret().r#type() == KIND {
        enqueued.push((key(object), Micros::ZERO));
    } else if *kind == kinds::SERVICE_ACCOUNTS {
        let is_its =
            |secret: &&Object| secret.as_secret().r#type() == KIND && secret.annotation(NAME) == Some(object.name());
        let secrets = view.client.cache(&kinds::SECRETS).in_namespace(object.namespace());
        enqueued.extend(secrets.filter(is_its).map(|secret| (key(secret), Micros::ZERO)));
    }
}

fn sync(view: &mut View, place: &str) -> Plan {
    let mut plan = Plan::default();
    let (namespace, name) = split(place);
    let Some(secret) = view.client.cache(&kinds::SECRETS).get(namespace, name) else { return plan };
    let account =
        view.client.cache(&kinds::SERVICE_ACCOUNTS).get(namespace, secret.annotation(NAME).unwrap_or_default());
    let is_its = |account: &&Object| secret.annotation(UID).is_none_or(|uid| uid.is_empty() || uid == account.uid());
    let Some(account) = account.filter(is_its) else {
        plan.then(kinds::SECRETS.delete(secret));
        return plan;
    };
    let has = |field: &str| secret.as_secret().data().get(field).is_some();
    plan.compared(1, has("token").into());
    if has("token") && has("ca.crt") && has("namespace") && secret.annotation(UID).is_some() {
        return plan;
    }
    let token = token(secret, account);
    let root_ca = view.trust.root_ca.as_str();
    plan.then(kinds::SECRETS.update(secret.edit(|secret| {
        secret["metadata"]["annotations"][UID] = account.uid().into();
        for (field, text) in [("ca.crt", root_ca), ("namespace", namespace), ("token", &token)] {
            if !has(field) {
                secret["data"][field] = STANDARD.encode(text).into();
            }
        }
    })));
    plan
}

/// A legacy token, which names its Secret and does not expire. The API server accepts it as long as the Secret contains
/// it, so its signature only has to identify the token.
fn token(secret: &Object, account: &Object) -> String {
    let claim = |name: &str| format!("kubernetes.io/serviceaccount/{name}");
    let mut payload = json!({ "iss": "kubernetes/serviceaccount" });
    payload[claim("namespace")] = secret.namespace().into();
    payload[claim("secret.name")] = secret.name().into();
    payload[claim("service-account.name")] = account.name().into();
    payload[claim("service-account.uid")] = account.uid().into();
    payload["sub"] = format!("system:serviceaccount:{}:{}", account.namespace(), account.name()).into();
    let part = |value: &Value| URL_SAFE_NO_PAD.encode(value.to_string());
    let signed = format!("{}.{}", part(&json!({ "alg": "RS256", "kid": "kubarium" })), part(&payload));
    let block = |number: u8| Sha256::new().chain_update([number]).chain_update(&signed).finalize();
    let signature: Vec<u8> = (0..8).flat_map(block).collect();
    format!("{signed}.{}", URL_SAFE_NO_PAD.encode(signature))
}
