//! Requests that the API server fails because of what is in etcd: a value that is no object, or nothing at all.

use crate::case::Case;
use crate::journal::What;
use crate::processes::API_SERVER;
use crate::verdict::{Fault, Verdict};
use crate::{control_plane, restores};
use machine_api::tips::{Refusal, TypedLine};

/// How a value begins that the API server has encrypted.
const ENCRYPTED: &[u8] = b"k8s:enc:";

/// The key of a value that is no object.
pub struct Undecodable {
    pub key: String,
    pub etcdctl: crate::etcdctl::Etcdctl,
}

/// The file of an encryption configuration that cannot read plain values.
pub struct NoIdentity {
    pub node: String,
    pub path: String,
}

/// Whether only the API server's keys can tell what a value holds.
pub fn is_encrypted(value: &[u8]) -> bool {
    value.starts_with(ENCRYPTED)
}

/// Explains that the API server cannot decode the value of a key, if that is so.
pub fn undecodable(case: &mut Case, key: &str) -> Fault {
    case.value(key).filter(|value| !is_encrypted(value) && kube_apiserver::is_undecodable(key, value))?;

    case.add(Undecodable { key: key.into(), etcdctl: control_plane::etcdctl(case) });
    case.blame_key(key.as_bytes());
    Some(Verdict::Undecodable(key.into()))
}

/// The latest such value that a command has written, among the resources whose prefix passes a test.
pub fn damage(case: &mut Case, matters: &dyn Fn(&str) -> bool) -> Fault {
    case.scene.journal().latest().find_map(|(_, deed)| {
        let What::Object { key, after: Some(_), .. } = &deed.what else { return None };
        // Only a write to etcd itself gets past the API server.
        case.change_of_key(key.as_bytes())?;

        let is_read =
            case.resources().iter().any(|it| key.starts_with(&format!("{}/", it.prefix)) && matters(&it.prefix));
        if is_read { undecodable(case, key) } else { None }
    })
}

/// Explains that the API server only reads encrypted values, while one with these prefixes is plain, if that is so.
fn lacks_identity(case: &mut Case, prefixes: &[String]) -> Fault {
    let mut stored = prefixes.iter().flat_map(|prefix| case.stored(&format!("{prefix}/")));
    let key = stored.find(|kv| !is_encrypted(&kv.value))?.key.to_lossy();
    let (node, path) = control_plane::hosts(case).into_iter().find_map(|node| {
        let settings = control_plane::settings(case, API_SERVER, &node);
        let path = control_plane::flag_value(&settings, "--encryption-provider-config")?.to_owned();
        let configuration = yaml::documents(&String::from_utf8_lossy(&case.scene.file(&node, &path)?)).ok()?;

        let mut providers = configuration.first()?["resources"].items().iter().flat_map(|it| it["providers"].items());
        providers.all(|provider| provider.get("identity").is_none()).then_some((node, path))
    })?;

    case.add(NoIdentity { node: node.clone(), path: path.clone() });
    case.blame_files(&node, &|changed| changed == path || changed == control_plane::manifest(API_SERVER));
    Some(Verdict::Undecodable(key))
}

/// Explains why the API server has refused a line, if the cause is in etcd.
pub fn refusal(case: &mut Case, line: &TypedLine) -> Fault {
    let failed = case.scene.last_failure().filter(|failed| failed.line.id == line.id)?;

    match failed.refusal? {
        Refusal::Api { code: 403, message } if message.contains("User \"kubernetes-admin\" cannot") => {
            restores::wrong_data(case, &case.scene.restore_chains())
        }
        Refusal::Api { code: 500, message } => {
            let words = failed.words.iter().flat_map(|word| word.split([',', '/']));
            let named: Vec<String> = words.filter_map(|word| Some(case.resource(word)?.prefix.clone())).collect();
            let unreadable = message.contains("no matching prefix").then(|| lacks_identity(case, &named)).flatten();
            unreadable.or_else(|| damage(case, &|prefix| named.iter().any(|it| it == prefix)))
        }
        _ => None,
    }
}
