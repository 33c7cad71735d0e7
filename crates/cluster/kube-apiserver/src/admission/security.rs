//! Pod Security Admission: checks pods against the level in their namespace's labels
//! (`staging/src/k8s.io/pod-security-admission`). Every version of the Pod Security Standards is treated as the latest.

use json::Value;

use super::forbidden;
use crate::context::Context;
use kube_api::kinds::POD_SECURITY_LABELS as LABELS;
use kube_api::pods::SYSCTLS;
use kube_api::{Object, Resource, Status};

/// Checks pods and workloads that create pods.
pub(super) fn check(
    context: &mut Context,
    user: &str,
    resource: &Resource,
    old: Option<&Object>,
    value: &Value,
) -> Result<(), Status> {
    let spec = match (resource.group.as_ref(), resource.plural.as_ref()) {
        ("", "namespaces") => return old.map_or(Ok(()), |old| warn_about_existing_pods(context, old, value)),
        ("", "pods") => "/spec",
        ("", "podtemplates") => "/template/spec",
        ("", "replicationcontrollers") | ("apps", _) | ("batch", "jobs") => "/spec/template/spec",
        ("batch", "cronjobs") => "/spec/jobTemplate/spec/template/spec",
        _ => return Ok(()),
    };
    let Some(spec) = value.pointer(spec) else { return Ok(()) };
    let namespace = value["metadata"]["namespace"].text();
    let Some(labels) = context
        .cache
        .get(&format!("/registry/namespaces/{namespace}"))
        .map(|namespace| &namespace["metadata"]["labels"])
    else {
        return Ok(());
    };
    let settings = &context.config.plugins.security;
    let has_labels = labels.as_object().is_some_and(|labels| labels.keys().any(|label| label.starts_with(LABELS)));
    let is_exempt = settings.namespaces.iter().any(|name| name == namespace)
        || settings.users.iter().any(|name| name == user)
        || settings.runtime_classes.iter().any(|name| spec["runtimeClassName"] == name.as_str());
    if is_exempt || !has_labels && settings.defaults.is_empty() {
        return Ok(());
    }
    if resource.plural == "pods" {
        let images = |spec: &Value| containers(spec).map(|container| container["image"].clone()).collect::<Vec<_>>();
        if old.is_some_and(|old| images(&old["spec"]) == images(spec)) {
            return Ok(());
        }
        let policy = settings.policy(labels, "enforce");
        let found = violations(spec, policy.level);
        if !found.is_empty() {
            let name = value["metadata"]["name"].text();
            return Err(forbidden(
                "pods",
                name,
                &format!("violates PodSecurity {:?}: {}", policy.name(), describe_violations(&found)),
            ));
        }
    }
    let policy = settings.warnings(labels);
    let found = violations(spec, policy.level);
    if !found.is_empty() {
        context.warnings.push(format!(
            "would violate PodSecurity {:?}: {}",
            policy.name(),
            describe_violations(&found)
        ));
    }
    Ok(())
}

/// Warns about existing pods that violate a stricter level.
fn warn_about_existing_pods(context: &mut Context, old: &Object, value: &Value) -> Result<(), Status> {
    let settings = &context.config.plugins.security;
    let before = settings.policy(&old["metadata"]["labels"], "enforce");
    let now = settings.policy(&value["metadata"]["labels"], "enforce");
    if now == before || now.level == 0 || (now.version == before.version && now.level < before.level) {
        return Ok(());
    }
    if settings.namespaces.iter().any(|name| name == old.name()) {
        let (name, policy) = (old.name(), now.name());
        let ignored = format!("the policy (enforce={policy}) will be ignored");
        context.warnings.push(format!("namespace {name:?} is exempt from Pod Security, and {ignored}"));
        return Ok(());
    }
    // The violations, the first pod with them, and the number of these pods.
    let mut found: Vec<(String, &str, usize)> = Vec::new();
    for (_, pod) in context.cache.range(&format!("/registry/pods/{}/", old.name()), "") {
        let reasons: Vec<&str> = violations(&pod["spec"], now.level).into_iter().map(|(reason, _)| reason).collect();
        let reasons = reasons.join(", ");
        match found.iter_mut().find(|(known, ..)| *known == reasons) {
            Some((.., count)) => *count += 1,
            None if reasons.is_empty() => {}
            None => found.push((reasons, pod.name(), 1)),
        }
    }
    if found.is_empty() {
        return Ok(());
    }
    let mut lines: Vec<String> = found
        .into_iter()
        .map(|(reasons, pod, count)| match count {
            1 => format!("{pod}: {reasons}"),
            2 => format!("{pod} (and 1 other pod): {reasons}"),
            _ => format!("{pod} (and {} other pods): {reasons}", count - 1),
        })
        .collect();
    lines.sort();
    let head = format!(
        "existing pods in namespace {:?} violate the new PodSecurity enforce level {:?}",
        old.name(),
        now.name()
    );
    context.warnings.push(head);
    context.warnings.extend(lines);
    Ok(())
}

/// A violation: the reason, and the pod or containers that cause it.
type Violation = (&'static str, String);

fn describe_violations(found: &[Violation]) -> String {
    found.iter().map(|(reason, detail)| format!("{reason} ({detail})")).collect::<Vec<_>>().join(", ")
}

fn containers(spec: &Value) -> impl Iterator<Item = &Value> {
    ["initContainers", "containers", "ephemeralContainers"].into_iter().flat_map(|list| spec[list].as_array()).flatten()
}

/// Quotes words and joins them with commas, without duplicates: `"a", "b"`.
fn quoted(words: impl IntoIterator<Item = String>) -> String {
    let mut all: Vec<String> = Vec::new();
    for word in words.into_iter().map(|word| format!("{word:?}")) {
        if !all.contains(&word) {
            all.push(word);
        }
    }
    all.join(", ")
}

/// The matching containers: `containers "a", "b"`. Returns `None` if there are none.
fn name_containers(spec: &Value, fits: impl Fn(&Value) -> bool) -> Option<(String, bool)> {
    let names: Vec<String> = containers(spec)
        .filter(|container| fits(container))
        .map(|container| container["name"].text().to_owned())
        .collect();
    let many = names.len() > 1;
    (!names.is_empty()).then(|| (format!("container{} {}", if many { "s" } else { "" }, quoted(names)), many))
}

/// The pod or containers that set a field of their security context to a matching value.
fn setters(spec: &Value, field: &str, fits: impl Fn(&Value) -> bool) -> Option<String> {
    let pointer = format!("/securityContext/{field}");
    let sets = |container: &Value| container.pointer(&pointer).is_some_and(&fits);
    match (sets(spec), name_containers(spec, sets)) {
        (true, Some((names, _))) => Some(format!("pod and {names}")),
        (true, None) => Some("pod".into()),
        (false, names) => names.map(|(names, _)| names),
    }
}

/// The containers for which neither the pod nor the container sets a field that the restricted level requires.
fn unset(spec: &Value, field: &str) -> Option<String> {
    let pointer = format!("/securityContext/{field}");
    let lacks = |container: &Value| container.pointer(&pointer).is_none_or(Value::is_null);
    lacks(spec).then(|| name_containers(spec, lacks)).flatten().map(|(names, _)| format!("pod or {names}"))
}

const CAPABILITIES: [&str; 13] = [
    "AUDIT_WRITE",
    "CHOWN",
    "DAC_OVERRIDE",
    "FOWNER",
    "FSETID",
    "KILL",
    "MKNOD",
    "NET_BIND_SERVICE",
    "SETFCAP",
    "SETGID",
    "SETPCAP",
    "SETUID",
    "SYS_CHROOT",
];
const VOLUMES: [&str; 8] =
    ["configMap", "csi", "downwardAPI", "emptyDir", "ephemeral", "persistentVolumeClaim", "projected", "secret"];

/// Capabilities that containers add although they are not in `allowed`.
fn added(spec: &Value, allowed: &[&str]) -> Option<String> {
    let more = |container: &Value| -> Vec<String> {
        let added = container["securityContext"]["capabilities"]["add"].texts();
        added.filter(|added| !allowed.contains(added)).map(str::to_owned).collect()
    };
    let (names, _) = name_containers(spec, |container| !more(container).is_empty())?;
    let added = quoted(containers(spec).flat_map(more));
    Some(format!("{names} must not include {added} in securityContext.capabilities.add"))
}

/// The violations of a level, in the order of the upstream checks.
fn violations(spec: &Value, level: usize) -> Vec<Violation> {
    let mut found: Vec<Violation> = Vec::new();
    if level == 0 {
        return found;
    }
    let mut add = |reason: &'static str, detail: Option<String>| found.extend(detail.map(|detail| (reason, detail)));
    let in_user_namespace = spec["hostUsers"] == false;
    let text = |value: &Value| value.text().to_owned();

    let profile = setters(spec, "appArmorProfile/type", |kind| kind == "Unconfined");
    add(
        "forbidden AppArmor profile",
        profile.map(|subject| format!("{subject} must not set AppArmor profile type to \"Unconfined\"")),
    );
    if level == 1 {
        add("non-default capabilities", added(spec, &CAPABILITIES));
    }
    let shared = ["hostNetwork", "hostPID", "hostIPC"].into_iter().filter(|field| spec[*field] == true);
    let shared: Vec<String> = shared.map(|field| format!("{field}=true")).collect();
    add("host namespaces", (!shared.is_empty()).then(|| shared.join(", ")));
    let volumes = spec["volumes"].items();
    let plural = |count: usize| if count == 1 { "" } else { "s" };
    if level == 1 {
        let paths: Vec<String> = volumes
            .iter()
            .filter(|volume| volume["hostPath"].is_object())
            .map(|volume| text(&volume["name"]))
            .collect();
        let count = paths.len();
        add("hostPath volumes", (count > 0).then(|| format!("volume{} {}", plural(count), quoted(paths))));
    }
    let host_ports = |container: &Value| -> Vec<i64> {
        let ports = container["ports"].items().iter();
        ports.filter_map(|port| port["hostPort"].as_i64()).filter(|port| *port != 0).collect()
    };
    let mut ports: Vec<String> = containers(spec).flat_map(host_ports).map(|port| port.to_string()).collect();
    ports.sort();
    ports.dedup();
    add(
        "hostPort",
        name_containers(spec, |container| !host_ports(container).is_empty()).map(|(names, many)| {
            let (uses, plural) = (if many { "use" } else { "uses" }, if ports.len() > 1 { "s" } else { "" });
            format!("{names} {uses} hostPort{plural} {}", ports.join(", "))
        }),
    );
    let privileged = name_containers(spec, |container| container["securityContext"]["privileged"] == true);
    add("privileged", privileged.map(|(names, _)| format!("{names} must not set securityContext.privileged=true")));
    let mounts = name_containers(spec, |container| {
        container["securityContext"]["procMount"] == "Unmasked" && !in_user_namespace
    });
    add(
        "procMount",
        mounts.map(|(names, _)| format!("{names} must not set securityContext.procMount to \"Unmasked\"")),
    );
    let types = ["", "container_t", "container_init_t", "container_kvm_t", "container_engine_t"];
    let is_foreign = |options: &Value| {
        !types.contains(&options["type"].text())
            || ["user", "role"].iter().any(|field| !text(&options[*field]).is_empty())
    };
    let options = setters(spec, "seLinuxOptions", is_foreign);
    add("seLinuxOptions", options.map(|subject| format!("{subject} set forbidden securityContext.seLinuxOptions")));
    let is_unsafe = |kind: &Value| !matches!(kind.as_str(), Some("RuntimeDefault" | "Localhost"));
    let profiles = setters(spec, "seccompProfile/type", is_unsafe).map(|subject| {
        let of = |container: &Value| {
            container.pointer("/securityContext/seccompProfile/type").filter(|kind| is_unsafe(kind)).map(text)
        };
        let kinds = quoted([spec].into_iter().chain(containers(spec)).filter_map(of));
        format!("{subject} must not set securityContext.seccompProfile.type to {kinds}")
    });
    if level == 1 {
        add("seccompProfile", profiles.clone());
    }
    let sysctls = spec["securityContext"]["sysctls"].items().iter().map(|sysctl| text(&sysctl["name"]));
    let sysctls: Vec<String> = sysctls.filter(|name| !SYSCTLS.contains(&name.as_str())).collect();
    add("forbidden sysctls", (!sysctls.is_empty()).then(|| sysctls.join(", ")));
    if level == 1 {
        return found;
    }

    let may_gain = name_containers(spec, |container| container["securityContext"]["allowPrivilegeEscalation"] != false);
    let must = "must set securityContext.allowPrivilegeEscalation=false";
    add("allowPrivilegeEscalation != false", may_gain.map(|(names, _)| format!("{names} {must}")));
    let keeps = |container: &Value| {
        !container["securityContext"]["capabilities"]["drop"].texts().any(|dropped| dropped == "ALL")
    };
    let keeps = name_containers(spec, keeps)
        .map(|(names, _)| format!("{names} must set securityContext.capabilities.drop=[\"ALL\"]"));
    let capabilities: Vec<String> = keeps.into_iter().chain(added(spec, &["NET_BIND_SERVICE"])).collect();
    add("unrestricted capabilities", (!capabilities.is_empty()).then(|| capabilities.join("; ")));
    let kind = |volume: &Value| {
        let fields = volume.as_object().into_iter().flatten();
        fields.map(|(field, _)| field.to_string()).find(|field| field != "name").unwrap_or_default()
    };
    let restricted: Vec<&Value> = volumes.iter().filter(|volume| !VOLUMES.contains(&kind(volume).as_str())).collect();
    add(
        "restricted volume types",
        (!restricted.is_empty()).then(|| {
            let names = quoted(restricted.iter().map(|volume| text(&volume["name"])));
            let kinds = quoted(restricted.iter().map(|volume| kind(volume)));
            let (many, uses) = (plural(restricted.len()), if restricted.len() == 1 { "uses" } else { "use" });
            format!("volume{many} {names} {uses} restricted volume type{} {kinds}", plural(kinds.split(", ").count()))
        }),
    );
    if !in_user_namespace {
        let may_be_root = setters(spec, "runAsNonRoot", |value| value == false)
            .map(|subject| format!("{subject} must not set securityContext.runAsNonRoot=false"))
            .or_else(|| {
                unset(spec, "runAsNonRoot")
                    .map(|subject| format!("{subject} must set securityContext.runAsNonRoot=true"))
            });
        add("runAsNonRoot != true", may_be_root);
        let is_root = setters(spec, "runAsUser", |user| user == 0);
        add("runAsUser=0", is_root.map(|subject| format!("{subject} must not set runAsUser=0")));
    }
    let must = "must set securityContext.seccompProfile.type to \"RuntimeDefault\" or \"Localhost\"";
    add(
        "seccompProfile",
        profiles.or_else(|| unset(spec, "seccompProfile").map(|subject| format!("{subject} {must}"))),
    );
    found
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    #[track_caller]
    fn check(level: usize, spec: Value, expected: &str) {
        assert_eq!(describe_violations(&violations(&spec, level)), expected);
    }

    #[test]
    fn pod_security_levels_report_every_violation() {
        let plain = json!({ "containers": [{ "name": "nginx" }] });
        check(1, plain.clone(), "");
        check(
            2,
            plain,
            "allowPrivilegeEscalation != false (container \"nginx\" must set securityContext.allowPrivilegeEscalation=false), \
             unrestricted capabilities (container \"nginx\" must set securityContext.capabilities.drop=[\"ALL\"]), \
             runAsNonRoot != true (pod or container \"nginx\" must set securityContext.runAsNonRoot=true), \
             seccompProfile (pod or container \"nginx\" must set securityContext.seccompProfile.type to \"RuntimeDefault\" \
             or \"Localhost\")",
        );
        let tight = json!({ "allowPrivilegeEscalation": false, "capabilities": { "drop": ["ALL"] } });
        let pod = json!({ "runAsNonRoot": true, "seccompProfile": { "type": "RuntimeDefault" } });
        check(2, json!({ "securityContext": pod, "containers": [{ "name": "c", "securityContext": tight }] }), "");
        let host = json!({ "hostNetwork": true, "hostPID": true, "volumes": [{ "name": "v", "hostPath": { "path": "/" } }],
            "containers": [
                { "name": "a", "ports": [{ "hostPort": 80 }], "securityContext": { "privileged": true } },
                { "name": "b", "securityContext": { "capabilities": { "add": ["NET_ADMIN", "KILL"] } } },
            ] });
        check(0, host.clone(), "");
        check(
            1,
            host,
            "non-default capabilities (container \"b\" must not include \"NET_ADMIN\" in \
             securityContext.capabilities.add), host namespaces (hostNetwork=true, hostPID=true), \
             hostPath volumes (volume \"v\"), hostPort (container \"a\" uses hostPort 80), \
             privileged (container \"a\" must not set securityContext.privileged=true)",
        );
    }
}
