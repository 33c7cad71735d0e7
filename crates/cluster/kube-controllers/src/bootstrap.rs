//! Deletes expired bootstrap tokens, and signs the ConfigMap `cluster-info` with each of the others, so that nodes with
//! a token can trust the cluster (`pkg/controller/bootstrap`).

use crate::controller::{Controller, Plan, View};
use base64::Engine;
use base64::engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD};
use kube_api::Object;
use kube_runtime::client::{key, kinds, split};
use kube_types::{Typed, non_empty};
use sha2::{Digest, Sha256};
use sim::Micros;

pub(super) static CLEANER: Controller = Controller {
    account: "token-cleaner",
    kind: "Secret",
    workers: 1,
    seeds: &[],
    enqueue: |view, change, enqueued| {
        let is_secret = *view.client.kind(change.kind) == kinds::SECRETS;
        let token = change.new.as_ref().filter(|secret| is_secret && is_token(secret));
        enqueued.extend(token.map(|secret| (key(secret), Micros::ZERO)));
    },
    sync: clean,
};

pub(super) static SIGNER: Controller = Controller {
    account: "bootstrap-signer",
    kind: "ConfigMap",
    workers: 1,
    seeds: &[],
    enqueue: |view, change, enqueued| {
        let kind = view.client.kind(change.kind);
        let is_info = |object: &Object| object.namespace() == "kube-public" && object.name() == "cluster-info";
        let Some(object) = change.object() else { return };
        let concerns = *kind == kinds::SECRETS && is_token(object) || *kind == kinds::CONFIG_MAPS && is_info(object);
        if concerns {
            enqueued.push(("kube-public/cluster-info".into(), Micros::ZERO));
        }
    },
    sync: sign_all,
};

const SIGNATURE: &str = "jws-kubeconfig-";
/// The block size of SHA-256 in bytes.
const BLOCK: usize = 64;

fn is_token(secret: &Object) -> bool {
    secret.namespace() == "kube-system" && secret.as_secret().r#type() == "bootstrap.kubernetes.io/token"
}

fn text(secret: &Object, field: &str) -> String {
    let encoded = secret.as_secret().data().get(field).unwrap_or_default();
    String::from_utf8(STANDARD.decode(encoded).unwrap_or_default()).unwrap_or_default()
}

/// The remaining lifetime of a token: `Some(None)` if it does not expire, `None` if it has expired.
fn remaining_lifetime(view: &View, secret: &Object) -> Option<Option<Micros>> {
    match text(secret, "expiration").as_str() {
        "" => Some(None),
        stamp => view.remaining(stamp, 0).map(Some),
    }
}

fn clean(view: &mut View, place: &str) -> Plan {
    let mut plan = Plan::default();
    let (namespace, name) = split(place);
    let Some(secret) = view.client.cache(&kinds::SECRETS).get(namespace, name).filter(|secret| is_token(secret)) else {
        return plan;
    };
    match remaining_lifetime(view, secret) {
        None => plan.then(kinds::SECRETS.delete(secret)),
        Some(Some(wait)) => plan.requeue_after(wait),
        Some(None) => {}
    }
    plan
}

fn sign_all(view: &mut View, place: &str) -> Plan {
    let mut plan = Plan::default();
    let (namespace, name) = split(place);
    let Some(info) = view.client.cache(&kinds::CONFIG_MAPS).get(namespace, name) else { return plan };
    let Some(content) = info.as_config_map().data().get("kubeconfig").and_then(non_empty) else { return plan };
    let tokens = view.client.cache(&kinds::SECRETS).in_namespace("kube-system").filter(|secret| is_token(secret));
    let signs = |secret: &&Object| {
        text(secret, "usage-bootstrap-signing") == "true" && remaining_lifetime(view, secret).is_some()
    };
    let wanted: Vec<(String, String)> = tokens
        .filter(signs)
        .map(|secret| {
            let (id, key) = (text(secret, "token-id"), text(secret, "token-secret"));
            (format!("{SIGNATURE}{id}"), sign(content, &id, &key))
        })
        .collect();
    let signed = info.edit(|info| {
        if let Some(data) = info["data"].as_object_mut() {
            data.retain(|field, _| !field.starts_with(SIGNATURE));
            data.extend(wanted.into_iter().map(|(field, signature)| (field, signature.into())));
        }
    });
    if signed.as_config_map().data() != info.as_config_map().data() {
        plan.then(kinds::CONFIG_MAPS.update(signed));
    }
    plan
}

/// A detached JSON web signature with HMAC-SHA256 (`k8s.io/cluster-bootstrap/token/jws`).
fn sign(content: &str, id: &str, secret: &str) -> String {
    let header = URL_SAFE_NO_PAD.encode(format!("{{\"alg\":\"HS256\",\"kid\":\"{id}\"}}"));
    let signed = format!("{header}.{}", URL_SAFE_NO_PAD.encode(content));
    let padded = |with: u8| {
        let mut block = [with; BLOCK];
        block.iter_mut().zip(secret.bytes()).for_each(|(byte, key)| *byte ^= key);
        block
    };
    let inner = Sha256::new().chain_update(padded(0x36)).chain_update(&signed).finalize();
    let code = Sha256::new().chain_update(padded(0x5c)).chain_update(inner).finalize();
    format!("{header}..{}", URL_SAFE_NO_PAD.encode(code))
}
