//! Admission of pods: service account, priority and tolerations (`plugin/pkg/admission/serviceaccount`, `priority`,
//! `defaulttolerationseconds`).

use std::sync::LazyLock;

use json::{Value, json};

use super::forbidden;
use crate::context::Context;
use crate::meta;
use kube_api::{Object, Status};

const MOUNT: &str = "/var/run/secrets/kubernetes.io/serviceaccount";
const MIRROR: &str = "kubernetes.io/config.mirror";

/// The content of the volume with the token. All pods share it in memory.
static PROJECTION: LazyLock<Value> = LazyLock::new(|| {
    let token = json!({ "serviceAccountToken": { "expirationSeconds": 3607, "path": "token" } });
    let authority =
        json!({ "configMap": { "name": "kube-root-ca.crt", "items": [{ "key": "ca.crt", "path": "ca.crt" }] } });
    let field = json!({ "apiVersion": "v1", "fieldPath": "metadata.namespace" });
    let namespace = json!({ "downwardAPI": { "items": [{ "path": "namespace", "fieldRef": field }] } });
    json!({ "sources": [token, authority, namespace], "defaultMode": 420 })
});

/// The default tolerations, which all pods share, too.
static TOLERATIONS: LazyLock<[Value; 2]> = LazyLock::new(|| {
    ["node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"]
        .map(|key| json!({ "key": key, "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 300 }))
});

fn name(pod: &Value) -> String {
    pod["metadata"]["name"].text().to_owned()
}

/// Sets the pod's service account and mounts its token.
pub(super) fn set_service_account(context: &mut Context, pod: &mut Value) -> Result<(), Status> {
    if pod["metadata"]["annotations"].get(MIRROR).is_some() {
        return Ok(());
    }
    let namespace = pod["metadata"]["namespace"].text().to_owned();
    let text = |field: &str| pod["spec"][field].text().to_owned();
    let requested = [text("serviceAccountName"), text("serviceAccount")].into_iter().find(|name| !name.is_empty());
    let account = requested.unwrap_or_else(|| "default".into());
    let found = context.cache.get(&format!("/registry/serviceaccounts/{namespace}/{account}")).cloned();
    let Some(found) = found else {
        let why =
            format!("error looking up service account {namespace}/{account}: serviceaccount {account:?} not found");
        return Err(forbidden("pods", &name(pod), &why));
    };
    pod["spec"]["serviceAccountName"] = account.as_str().into();
    pod["spec"]["serviceAccount"] = account.as_str().into();
    if pod["spec"]["imagePullSecrets"].is_null() && !found.list("/imagePullSecrets").is_empty() {
        pod["spec"]["imagePullSecrets"] = found["imagePullSecrets"].clone();
    }
    let wants = pod["spec"]["automountServiceAccountToken"].as_bool();
    if wants.or_else(|| found["automountServiceAccountToken"].as_bool()) != Some(false) {
        mount_token(context, pod);
    }
    Ok(())
}

fn mount_token(context: &mut Context, pod: &mut Value) {
    let prefix = "kube-api-access-";
    let mut volumes = pod["spec"]["volumes"].as_array().cloned().unwrap_or_default();
    let known = volumes.iter().filter_map(|volume| volume["name"].as_str()).find(|name| name.starts_with(prefix));
    let volume = known.map(str::to_owned);
    let volume_name = volume.clone().unwrap_or_else(|| format!("{prefix}{}", meta::suffix(context.random)));
    let mut used = false;
    for list in ["initContainers", "containers"] {
        for container in pod["spec"][list].as_array_mut().into_iter().flatten() {
            let mut mounts = container["volumeMounts"].as_array().cloned().unwrap_or_default();
            if mounts.iter().any(|mount| mount["mountPath"] == MOUNT) {
                continue;
            }
            used = true;
            mounts.push(json!({ "name": volume_name, "readOnly": true, "mountPath": MOUNT }));
            container["volumeMounts"] = mounts.into();
        }
        if pod["spec"][list].is_null()
            && let Some(spec) = pod["spec"].as_object_mut()
        {
            spec.remove(list);
        }
    }
    if used && volume.is_none() {
        volumes.push(json!({ "name": volume_name, "projected": *PROJECTION }));
        pod["spec"]["volumes"] = volumes.into();
    }
}

/// Sets the priority from the pod's PriorityClass.
pub(super) fn set_priority(context: &Context, pod: &mut Value) -> Result<(), Status> {
    let class_name = pod["spec"]["priorityClassName"].text().to_owned();
    let class = |name: &str| context.cache.get(&format!("/registry/priorityclasses/{name}"));
    let found: Option<Object> = if class_name.is_empty() {
        let all = context.cache.range("/registry/priorityclasses/", "");
        all.map(|(_, class)| class).find(|class| class.flag("/globalDefault")).cloned()
    } else {
        let missing = || forbidden("pods", &name(pod), &format!("no PriorityClass with name {class_name} was found"));
        Some(class(&class_name).cloned().ok_or_else(missing)?)
    };
    if let Some(found) = &found {
        pod["spec"]["priorityClassName"] = found.name().into();
    }
    let value = found.as_ref().and_then(|class| class.number("/value")).unwrap_or(0);
    let policy = found.as_ref().map_or("", |class| class.text("/preemptionPolicy"));
    let policy = if policy.is_empty() { "PreemptLowerPriority" } else { policy };
    let fields = [
        ("priority", "the integer value of priority", value.into()),
        ("preemptionPolicy", "the string value of PreemptionPolicy", Value::from(policy)),
    ];
    for (field, what, computed) in fields {
        let given = &pod["spec"][field];
        if !given.is_null() && *given != computed {
            let [given, computed] = [given, &computed].map(|value| value.to_string().replace('"', ""));
            let why = format!(
                "{what} ({given}) must not be provided in pod spec; priority admission controller computed {computed} \
                 from the given PriorityClass name"
            );
            return Err(forbidden("pods", &name(pod), &why));
        }
        pod["spec"][field] = computed;
    }
    Ok(())
}

/// An update that does not contain the priority keeps it.
pub(super) fn keep_priority(old: &Object, pod: &mut Value) {
    for field in ["priority", "preemptionPolicy"] {
        if pod["spec"][field].is_null() && !old["spec"][field].is_null() {
            pod["spec"][field] = old["spec"][field].clone();
        }
    }
}

/// Lets a pod tolerate a node that is not ready or unreachable for the server's default times, unless it has its own.
pub(super) fn add_default_tolerations(config: &crate::Config, pod: &mut Value) {
    let given = pod["spec"]["tolerations"].items();
    let is_missing = |default: &Value| {
        !given.iter().any(|toleration| {
            let effect = &toleration["effect"];
            let any_key = toleration["key"].text().is_empty();
            (any_key || toleration["key"] == default["key"])
                && (effect.is_null() || effect == "" || effect == "NoExecute")
        })
    };
    let mut all = given.to_vec();
    for (default, seconds) in TOLERATIONS.iter().zip([config.not_ready_seconds, config.unreachable_seconds]) {
        if is_missing(default) {
            let mut toleration = default.clone();
            // A write would end the sharing.
            if toleration["tolerationSeconds"] != seconds {
                toleration["tolerationSeconds"] = seconds.into();
            }
            all.push(toleration);
        }
    }
    pod["spec"]["tolerations"] = all.into();
}
