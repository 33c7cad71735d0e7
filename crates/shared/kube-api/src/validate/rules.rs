//! Rules about several fields of an object, which `fields.txt` names after `@`.

use json::{Value, json};

use super::{Faults, containers, flows, internal, names, networking, pods, resources, storage};
use crate::path::Path;

/// Checks a rule for the object at `place`.
pub(super) fn check(rule: &str, object: &Value, place: &Path, faults: &mut Faults) {
    match rule {
        "claim" => storage::claim(object, place, faults),
        "csi" => storage::driver_name(object, place, faults),
        "devices" => devices(object, place, faults),
        "dns" if object["dnsPolicy"] == "None" && object["dnsConfig"].is_null() => {
            faults.required(&format!("{place}.dnsConfig"), "must provide `dnsConfig` when `dnsPolicy` is None");
        }
        "dns" if object["dnsPolicy"] == "None" && object["dnsConfig"]["nameservers"].items().is_empty() => {
            let why = "must provide at least one DNS nameserver when `dnsPolicy` is None";
            faults.required(&format!("{place}.dnsConfig.nameservers"), why);
        }
        "driver" => storage::driver(object, place, faults),
        "fields" => node_fields(object, place, faults),
        "flow" => flows::rules(object, place, faults),
        "hints" => ["forZones", "forNodes"].into_iter().for_each(|name| unique(object, (name, "name"), place, faults)),
        "method" => flows::method(object, place, faults),
        "namespaces" => {
            for name in object["namespaces"].texts() {
                faults.name(&format!("{place}.namespace"), name, names::label_1123);
            }
        }
        "overhead" => resources::container(&json!({ "limits": object["podFixed"] }), &place.to_string(), faults),
        "projections" => storage::projections(object, place, faults),
        "requests" => unique(object, ("requests", "name"), place, faults),
        "restarts" => containers::restart_rules(object, place, faults),
        "scheduling" => scheduling(object, place, faults),
        "scope" => networking::class_scope(object, place, faults),
        "source" if object["resourceClaimName"].is_null() == object["resourceClaimTemplateName"].is_null() => {
            let why = match object["resourceClaimName"] {
                Value::Null => "must specify one of: `resourceClaimName`, `resourceClaimTemplateName`",
                _ => "at most one of `resourceClaimName` or `resourceClaimTemplateName` may be specified",
            };
            faults.invalid(&place.to_string(), internal::shown("PodResourceClaim", object), why);
        }
        "topologies" => storage::topologies(object, faults),
        "domains" => domains(object, place, faults),
        "env" => variable(object, place, faults),
        "escalation" => escalation(object, place, faults),
        "file" => file(object, &place.outer().outer(), faults),
        "from" => {
            let (one, other) = (object["configMapRef"].is_object(), object["secretRef"].is_object());
            let why = match (one, other) {
                (false, false) => "must specify one of: `configMapRef` or `secretRef`",
                (true, true) => "may not have more than one field specified at a time",
                _ => return,
            };
            faults.invalid(&place.outer().to_string(), json!(""), why);
        }
        "group" => {
            let version = object["apiVersion"].text();
            if version.matches('/').count() > 1 {
                let why = format!("unexpected GroupVersion string: {version}");
                return faults.invalid(&format!("{place}.apiVersion"), version.into(), &why);
            }
            let has_group = version.find('/').is_some_and(|at| at > 0) || object["kind"] == "ReplicationController";
            // The object of a metric can be in the core group (`AllowEmptyAPIGroup`).
            if !has_group && !place.to_string().ends_with("describedObject") {
                let why = "apiVersion must specify API group";
                faults.invalid(&format!("{place}.apiVersion"), json!(object["apiVersion"].text()), why);
            }
        }
        "hard" => resources::quota(&object["spec"], faults),
        "limits" => resources::limits(&object["spec"], faults),
        "metric" => metric(object, place, faults),
        "mount" => containers::read_only(object, place, faults),
        "ports" => pods::ports(object, place, faults),
        "probe" => {
            let is_readiness = matches!(place, Path::Field(_, "readinessProbe"));
            let (times, grace) = (&object["successThreshold"], &object["terminationGracePeriodSeconds"]);
            if !is_readiness && times.as_i64().is_some_and(|times| times != 1) {
                faults.invalid(&format!("{place}.successThreshold"), times.clone(), "must be 1");
            }
            if is_readiness && !grace.is_null() {
                let field = format!("{place}.terminationGracePeriodSeconds");
                faults.invalid(&field, grace.clone(), "must not be set for readinessProbes");
            }
        }
        "profile" => profile(object, place, faults),
        "requirement" => requirement(object, place, faults),
        "resources" => resources::container(&object["resources"], &format!("{place}.resources"), faults),
        "share" if object["shareProcessNamespace"] == true && object["hostPID"] == true => {
            let field = format!("{place}.securityContext.shareProcessNamespace");
            faults.invalid(&field, json!(true), "ShareProcessNamespace and HostPID cannot both be enabled");
        }
        "subpath" if !object["subPath"].text().is_empty() && !object["subPathExpr"].text().is_empty() => {
            let why = "subPathExpr and subPath are mutually exclusive";
            let field = format!("{place}.subPathExpr");
            faults.invalid(&field, object["subPathExpr"].clone(), why);
        }
        "parameters" => super::admission::parameters(object, place, faults),
        "request" if object["exactly"].is_null() && object["firstAvailable"].items().is_empty() => {
            faults.required(&place.to_string(), "exactly one of `exactly` or `firstAvailable` is required");
        }
        "rule" => super::admission::rule(object, place, faults),
        "subset" => networking::subset(object, place, faults),
        "sysctls" => sysctls(object, place, faults),
        "target" => target(object, place, faults),
        "toleration" => toleration(object, place, faults),
        "volume" => storage::volume(object, place, faults),
        _ => {}
    }
}

/// Checks the access modes of a volume or claim.
pub(super) fn access_modes(modes: &Value, field: &str, faults: &mut Faults) {
    let known = ["ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce", "ReadWriteOncePod"];
    let modes = modes.items();
    modes.iter().for_each(|mode| faults.one_of(field, mode, &known));
    let is_other = |mode: &Value| known[..3].iter().any(|other| mode == *other);
    if modes.iter().any(is_other) && modes.iter().any(|mode| mode == "ReadWriteOncePod") {
        faults.forbidden(field, "may not use ReadWriteOncePod with other access modes");
    }
}

/// Whether a quantity is greater than zero.
pub(super) fn is_positive(amount: &Value) -> bool {
    crate::quantity::milli_of(amount) > 0
}

/// Checks that a field has another value in each item of a list.
pub(crate) fn unique(object: &Value, (name, key): (&str, &str), place: &Path, faults: &mut Faults) {
    let mut is_repeated = super::repeats();
    for (at, item) in object[name].items().iter().enumerate().filter(|(_, item)| is_repeated(&item[key])) {
        faults.duplicate(&format!("{}[{at}].{key}", Path::Field(place, name)), item[key].text().into());
    }
}

/// How many devices a claim requests (`validateDeviceAllocationMode`).
fn devices(request: &Value, place: &Path, faults: &mut Faults) {
    let (field, count) = (format!("{place}.count"), request["count"].as_i64().unwrap_or(0));
    match request["allocationMode"].text() {
        "All" if count != 0 => {
            faults.invalid(&field, count.into(), "must not be specified when allocationMode is 'All'")
        }
        "ExactCount" if count <= 0 => faults.invalid(&field, count.into(), "must be greater than zero"),
        "All" | "ExactCount" => {}
        other => faults.unsupported(&format!("{place}.allocationMode"), other.into(), &["All", "ExactCount"]),
    }
}

/// The tolerations of a RuntimeClass, whose path upstream names twice.
fn scheduling(scheduling: &Value, place: &Path, faults: &mut Faults) {
    let all = Path::Field(place, "tolerations");
    let mut is_repeated = super::repeats();
    for (at, one) in scheduling["tolerations"].items().iter().enumerate() {
        super::fields::check("Toleration", one, &Path::Item(&Path::Field(&all, "tolerations"), at), faults);
        if is_repeated(&internal::shown("Toleration", &super::without(one, &["tolerationSeconds"]))) {
            faults.duplicate(&format!("{all}[{at}]"), internal::shown("Toleration", one));
        }
    }
}

/// A node can only be selected by one field, its name (`ValidateNodeFieldSelectorRequirement`).
fn node_fields(term: &Value, place: &Path, faults: &mut Faults) {
    for (at, one) in term["matchFields"].items().iter().enumerate() {
        let field = |name: &str| format!("{place}.matchFields[{at}].{name}");
        match one["operator"].text() {
            "In" | "NotIn" if one["values"].items().len() != 1 => {
                let why = "must be only one value when `operator` is 'In' or 'NotIn' for node field selector";
                faults.required(&field("values"), why);
            }
            "In" | "NotIn" => {}
            other => faults.invalid(&field("operator"), other.into(), "not a valid selector operator"),
        }
        if one["key"] != "metadata.name" {
            faults.invalid(&field("key"), one["key"].text().into(), "not a valid field selector key");
        }
    }
}

fn domains(constraint: &Value, place: &Path, faults: &mut Faults) {
    let (field, least) = (format!("{place}.minDomains"), &constraint["minDomains"]);
    if least.as_i64().is_some_and(|least| least < 1) {
        faults.invalid(&field, least.clone(), "must be greater than zero");
    }
    let policy = constraint["whenUnsatisfiable"].text();
    if !least.is_null() && policy != "DoNotSchedule" {
        let why = format!("can only use minDomains if whenUnsatisfiable=DoNotSchedule, not {policy}");
        faults.invalid(&field, least.clone(), &why);
    }
}

/// The fields of a pod that a variable can have, and those that a file can have.
const FOR_VARIABLES: [&str; 9] = [
    "metadata.name",
    "metadata.namespace",
    "metadata.uid",
    "spec.nodeName",
    "spec.serviceAccountName",
    "status.hostIP",
    "status.hostIPs",
    "status.podIP",
    "status.podIPs",
];
const FOR_FILES: [&str; 5] =
    ["metadata.annotations", "metadata.labels", "metadata.name", "metadata.namespace", "metadata.uid"];

/// Checks a reference to a field of the pod (`validateObjectFieldSelector`).
fn field_path(reference: &Value, field: &str, allowed: &[&str], faults: &mut Faults) {
    let (path, field) = (reference["fieldPath"].text(), format!("{field}.fieldPath"));
    let has_key =
        path.ends_with("']") && ["metadata.annotations['", "metadata.labels['"].iter().any(|of| path.starts_with(of));
    let others = ["spec.restartPolicy", "spec.schedulerName", "status.phase"];
    let is_known = || [&FOR_VARIABLES[..], &FOR_FILES, &others].iter().any(|all| all.contains(&path));
    if path.is_empty() {
        faults.required(&field, "");
    } else if let Some(version) = reference["apiVersion"].as_str().filter(|version| *version != "v1") {
        faults.invalid(&field, json!(path), &format!("error converting fieldPath: unsupported pod version: {version}"));
    } else if !has_key && !is_known() {
        let why = format!("error converting fieldPath: field label not supported: {path}");
        faults.invalid(&field, json!(path), &why);
    } else if !has_key && !allowed.contains(&path) {
        faults.unsupported(&field, json!(path), allowed);
    }
}

/// Checks a reference to a resource of a container (`validateContainerResourceFieldSelector`).
fn resource_path(reference: &Value, field: &str, faults: &mut Faults) {
    let (path, field) = (reference["resource"].text(), format!("{field}.resource"));
    let known = [
        "limits.cpu",
        "limits.ephemeral-storage",
        "limits.memory",
        "requests.cpu",
        "requests.ephemeral-storage",
        "requests.memory",
    ];
    if path.is_empty() {
        faults.required(&field, "");
    } else if !known.contains(&path) && !path.contains(".hugepages-") {
        faults.unsupported(&field, json!(path), &known);
    }
}

/// The source of an environment variable's value (`validateEnvVarValueFrom`).
fn variable(variable: &Value, place: &Path, faults: &mut Faults) {
    let (from, field) = (&variable["valueFrom"], format!("{place}.valueFrom"));
    if !from.is_object() {
        return;
    }
    if from["fieldRef"].is_object() {
        field_path(&from["fieldRef"], &format!("{field}.fieldRef"), &FOR_VARIABLES, faults);
    }
    if from["resourceFieldRef"].is_object() {
        resource_path(&from["resourceFieldRef"], &format!("{field}.resourceFieldRef"), faults);
    }
    let sources = from.as_object().map_or(0, |from| from.values().filter(|source| source.is_object()).count());
    let why = match sources {
        0 => "must specify one of: `fieldRef`, `resourceFieldRef`, `configMapKeyRef`, `secretKeyRef` or `fileKeyRef`",
        _ if !variable["value"].text().is_empty() => "may not be specified when `value` is not empty",
        1 => return,
        _ => "may not have more than one field specified at a time",
    };
    faults.invalid(&field, json!(""), why);
}

/// The source of a file's content in a `downwardAPI` volume (`validateDownwardAPIVolumeFile`).
fn file(file: &Value, place: &Path, faults: &mut Faults) {
    let (field, resource) = (&file["fieldRef"], &file["resourceFieldRef"]);
    if field.is_object() {
        field_path(field, &format!("{place}.fieldRef"), &FOR_FILES, faults);
    }
    match (field.is_object(), resource.is_object()) {
        (true, true) => {
            let why = "fieldRef and resourceFieldRef can not be specified simultaneously";
            faults.invalid(&place.to_string(), json!("resource"), why);
        }
        (_, true) => resource_path(resource, &format!("{place}.resourceFieldRef"), faults),
        (false, false) => faults.required(&place.to_string(), "one of fieldRef and resourceFieldRef is required"),
        _ => {}
    }
}

fn escalation(context: &Value, place: &Path, faults: &mut Faults) {
    if context["allowPrivilegeEscalation"] != false {
        return;
    }
    let adds_all = context["capabilities"]["add"].items().iter().any(|name| name == "CAP_SYS_ADMIN");
    let what = match (context["privileged"] == true, adds_all) {
        (true, _) => "`privileged` to true",
        (_, true) => "`capabilities.Add` CAP_SYS_ADMIN",
        _ => return,
    };
    let why = format!("cannot set `allowPrivilegeEscalation` to false and {what}");
    faults.invalid(&place.to_string(), internal::shown("SecurityContext", context), &why);
}

/// A seccomp or AppArmor profile.
fn profile(profile: &Value, place: &Path, faults: &mut Faults) {
    let is_seccomp = matches!(place, Path::Field(_, "seccompProfile"));
    let (what, name) = if is_seccomp { ("seccomp", "seccompProfile") } else { ("AppArmor", "appArmorProfile") };
    let (kind, local) = (profile["type"].text(), &profile["localhostProfile"]);
    if kind.is_empty() {
        faults.required(&format!("{place}.type"), &format!("type is required when {name} is set"));
    } else {
        faults.one_of(&format!("{place}.type"), &profile["type"], &["Localhost", "RuntimeDefault", "Unconfined"]);
    }
    let at = Path::Field(place, "localhostProfile");
    match (kind, local) {
        ("Localhost", Value::Null) => {
            faults.required(&at.to_string(), &format!("must be set when {what} type is Localhost"));
        }
        ("Localhost", _) if is_seccomp => {
            ["relative", "below"].into_iter().for_each(|check| super::fields::value_at(check, local, &at, faults));
        }
        ("Localhost", _) | (_, Value::Null) => {}
        _ => {
            let shown = if is_seccomp { internal::shown("SeccompProfile", profile) } else { local.clone() };
            faults.invalid(&at.to_string(), shown, &format!("can only be set when {what} type is Localhost"));
        }
    }
}

/// The source of a metric for autoscaling (`validateMetricSpec`).
fn metric(metric: &Value, place: &Path, faults: &mut Faults) {
    let kind = metric["type"].text();
    if kind.is_empty() {
        faults.required(&format!("{place}.type"), "must specify a metric source type");
    }
    let known = ["ContainerResource", "External", "Object", "Pods", "Resource"];
    faults.one_of(&format!("{place}.type"), &kind.into(), &known);
    let sources = known.map(|source| (source, source[..1].to_lowercase() + &source[1..]));
    let present = || sources.iter().filter(|(_, name)| !metric[name].is_null());
    if let Some((source, name)) = present().next() {
        super::fields::check(&format!("{source}MetricSource"), &metric[name], &Path::Field(place, name), faults);
    }
    for (source, name) in &sources {
        let field = format!("{place}.{name}");
        match (*source == kind, metric[name].is_null()) {
            (true, true) => faults.required(&field, "must populate information for the given metric source"),
            (false, false) if present().count() > 1 => {
                faults.forbidden(&field, "must populate the given metric source only");
            }
            _ => {}
        }
    }
}

/// The target of a metric.
fn target(source: &Value, place: &Path, faults: &mut Faults) {
    let (target, field) = (&source["target"], format!("{place}.target"));
    let kind = target["type"].text();
    if kind.is_empty() {
        faults.required(&format!("{field}.type"), "must specify a metric target type");
    }
    if !matches!(kind, "Utilization" | "Value" | "AverageValue") {
        let why = "must be either Utilization, Value, or AverageValue";
        faults.invalid(&format!("{field}.type"), json!(kind), why);
    }
    for name in ["value", "averageValue"] {
        if !target[name].is_null() && !is_positive(&target[name]) {
            faults.invalid(&format!("{field}.{name}"), target[name].clone(), "must be positive");
        }
    }
    let (percent, average) = (&target["averageUtilization"], &target["averageValue"]);
    if percent.as_i64().is_some_and(|percent| percent < 1) {
        faults.invalid(&format!("{field}.averageUtilization"), percent.clone(), "must be greater than 0");
    }
    let average_field = format!("{field}.averageValue");
    match place {
        Path::Field(_, "resource" | "containerResource") => match (percent.is_null(), average.is_null()) {
            (true, true) => {
                let why = "must set either a target raw value or a target utilization";
                faults.required(&format!("{field}.averageUtilization"), why);
            }
            (false, false) => {
                faults.forbidden(&average_field, "may not set both a target raw value and a target utilization");
            }
            _ => {}
        },
        Path::Field(_, "pods") if average.is_null() => {
            faults.required(&average_field, "must specify a positive target averageValue");
        }
        Path::Field(_, "object") if average.is_null() && target["value"].is_null() => {
            faults.required(&average_field, "must set either a target value or averageValue");
        }
        Path::Field(_, "external") if average.is_null() && target["value"].is_null() => {
            let why = "must set either a target value for metric or a per-pod target";
            faults.required(&average_field, why);
        }
        _ => {}
    }
}

fn requirement(expression: &Value, place: &Path, faults: &mut Faults) {
    let (field, values) = (format!("{place}.values"), expression["values"].items().len());
    match expression["operator"].text() {
        "In" | "NotIn" if values == 0 => {
            faults.required(&field, "must be specified when `operator` is 'In' or 'NotIn'");
        }
        "Exists" | "DoesNotExist" if values > 0 => {
            faults.forbidden(&field, "may not be specified when `operator` is 'Exists' or 'DoesNotExist'");
        }
        "Gt" | "Lt" if values != 1 => {
            faults.required(&field, "must be specified single value when `operator` is 'Lt' or 'Gt'");
        }
        "In" | "NotIn" | "Exists" | "DoesNotExist" | "Gt" | "Lt" => {}
        other => faults.invalid(&format!("{place}.operator"), json!(other), "not a valid selector operator"),
    }
    // The values of a preference are not checked, because it cannot keep a pod from being scheduled.
    let is_preference = matches!(place.outer().outer(), Path::Field(_, "preference"));
    let checked = if is_preference { &super::without(expression, &["values"]) } else { expression };
    names::requirement(checked, &place.to_string(), faults);
}

fn sysctls(context: &Value, place: &Path, faults: &mut Faults) {
    let sysctls = context["sysctls"].items();
    for (at, sysctl) in sysctls.iter().enumerate() {
        let name = sysctl["name"].text();
        let is_word = |part: &str| {
            let ends = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit();
            part.starts_with(ends) && part.ends_with(ends) && part.chars().all(|c| ends(c) || matches!(c, '-' | '_'))
        };
        let field = format!("{place}.sysctls[{at}].name");
        if name.is_empty() {
            faults.required(&field, "");
        } else if name.len() > 253 || !name.split(['.', '/']).all(is_word) {
            let why = "must have at most 253 characters and match regex \
                       ^([a-z0-9]([-_a-z0-9]*[a-z0-9])?[\\./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?$";
            faults.invalid(&field, json!(name), why);
        } else if sysctls[..at].iter().any(|other| other["name"] == name) {
            faults.duplicate(&field, json!(name));
        }
    }
}

fn toleration(toleration: &Value, place: &Path, faults: &mut Faults) {
    let (operator, value) = (toleration["operator"].text(), toleration["value"].text());
    let field = format!("{place}.operator");
    if toleration["key"].text().is_empty() && operator != "Exists" {
        let why = "operator must be Exists when `key` is empty, which means \"match all values and all keys\"";
        faults.invalid(&field, json!(operator), why);
    }
    if !toleration["tolerationSeconds"].is_null() && toleration["effect"] != "NoExecute" {
        let why = "effect must be 'NoExecute' when `tolerationSeconds` is set";
        faults.invalid(&format!("{place}.effect"), json!(toleration["effect"].text()), why);
    }
    match operator {
        "" | "Equal" => names::label_value(value).iter().for_each(|why| faults.invalid(&field, json!(value), why)),
        "Exists" if !value.is_empty() => {
            faults.invalid(&field, json!(value), "value must be empty when `operator` is 'Exists'");
        }
        "Exists" | "Gt" | "Lt" => {}
        other => faults.unsupported(&field, json!(other), &["Equal", "Exists"]),
    }
}
