//! Validates pods and pod templates (`pkg/apis/core/validation/validation.go`).

use json::{Value, json};

use super::{Faults, containers, fields, resources};
use crate::path::Path;

/// Validates the pod `spec` in `field`.
pub(crate) fn spec(spec: &Value, field: &str, faults: &mut Faults) {
    let place = Path::Field(&Path::Top, field);
    let volumes = volumes(spec, &place, faults);
    let mut known: Vec<&str> = Vec::new();
    if spec["containers"].items().is_empty() {
        faults.required(&format!("{field}.containers"), "");
    }
    let mut used = Vec::new();
    for kind in ["containers", "initContainers"] {
        let all = Path::Field(&place, kind);
        for (at, container) in spec[kind].items().iter().enumerate() {
            let place = Path::Item(&all, at);
            containers::check(spec, container, &place, &volumes, faults);
            named(container, &place, &mut known, faults);
            if kind == "containers" || container["restartPolicy"] == "Always" {
                fields::check("Container/3", container, &place, faults);
                sleeps(spec, container, &place, faults);
                host_ports(container, &place, &mut used, faults);
            } else {
                for name in ["lifecycle", "livenessProbe", "readinessProbe", "startupProbe"] {
                    if !container[name].is_null() {
                        let why = "may not be set for init containers without restartPolicy=Always";
                        faults.forbidden(&format!("{place}.{name}"), why);
                    }
                }
            }
        }
    }
    let all = Path::Field(&place, "ephemeralContainers");
    for (at, container) in spec["ephemeralContainers"].items().iter().enumerate() {
        let place = Path::Item(&all, at);
        let target = container["targetContainerName"].text();
        let has_target = target.is_empty() || known.contains(&target);
        named(container, &place, &mut known, faults);
        if !has_target {
            faults.not_found(&format!("{place}.targetContainerName"), json!(target));
        }
        containers::check(spec, container, &place, &volumes, faults);
        for name in ["ports", "livenessProbe", "readinessProbe", "startupProbe", "lifecycle"] {
            if !container[name].is_null() {
                faults.forbidden(&format!("{place}.{name}"), "cannot be set for an Ephemeral Container");
            }
        }
        if container["resources"].as_object().is_some_and(|resources| !resources.is_empty()) {
            faults.forbidden(&format!("{place}.resources"), "cannot be set for an Ephemeral Container");
        }
    }
    if spec["hostNetwork"] == true {
        for (at, container) in spec["containers"].items().iter().enumerate() {
            for (port_at, port) in container["ports"].items().iter().enumerate() {
                // In a template, the port can be missing. Pods get it by default.
                if !port["hostPort"].is_null() && port["hostPort"] != port["containerPort"] {
                    let field = format!("{field}.containers[{at}].ports[{port_at}].hostPort");
                    let why = "must match `containerPort` when `hostNetwork` is true";
                    faults.invalid(&field, port["hostPort"].clone(), why);
                }
            }
        }
    }
    fields::check("PodSpec", spec, &place, faults);
    if spec["resources"].is_object() {
        resources::pod(spec, field, faults);
    }
    if spec["os"]["name"] == "windows" {
        windows(spec, field, faults);
    }
    let gates = spec["schedulingGates"].items();
    for (at, gate) in gates.iter().enumerate().filter(|(at, gate)| gates[..*at].contains(gate)) {
        faults.duplicate(&format!("{field}.schedulingGates[{at}]"), gate["name"].text().into());
    }
    let constraints = spec["topologySpreadConstraints"].items();
    for (at, one) in constraints.iter().enumerate() {
        let [topology, policy] = ["topologyKey", "whenUnsatisfiable"].map(|key| one[key].text());
        let is_same = |other: &Value| other["topologyKey"] == topology && other["whenUnsatisfiable"] == policy;
        if constraints[at + 1..].iter().any(is_same) {
            let field = format!("{field}.topologySpreadConstraints[{at}].{{topologyKey, whenUnsatisfiable}}");
            faults.duplicate(&field, format!("{{{topology}, {policy}}}").into());
        }
    }
}

/// Validates what a pod needs, but a template does not.
pub(crate) fn images(spec: &Value, faults: &mut Faults) {
    for kind in ["containers", "initContainers"] {
        for (at, image) in spec[kind].items().iter().map(|container| container["image"].text()).enumerate() {
            if image.trim() != image {
                let why = "must not have leading or trailing whitespace";
                faults.invalid(&format!("spec.{kind}[{at}].image"), image.into(), why);
            }
        }
    }
}

/// A pod for Windows has no settings of Linux (`validateWindows`).
fn windows(spec: &Value, field: &str, faults: &mut Faults) {
    const LINUX: &str = "appArmorProfile seLinuxOptions seccompProfile fsGroup fsGroupChangePolicy sysctls capabilities \
                         readOnlyRootFilesystem privileged allowPrivilegeEscalation procMount runAsUser runAsGroup \
                         supplementalGroups supplementalGroupsPolicy seLinuxChangePolicy";
    let mut forbid = |object: &Value, names: &str, field: String| {
        for name in names.split(' ').filter(|name| !object[*name].is_null()) {
            faults.forbidden(&format!("{field}.{name}"), "cannot be set for a windows pod");
        }
    };
    forbid(spec, "hostUsers hostPID hostIPC shareProcessNamespace", field.to_owned());
    forbid(&spec["securityContext"], LINUX, format!("{field}.securityContext"));
    for kind in ["initContainers", "containers"] {
        for (at, container) in spec[kind].items().iter().enumerate() {
            forbid(&container["securityContext"], LINUX, format!("{field}.{kind}[{at}].securityContext"));
        }
    }
}

/// Checks that no other container has the name.
fn named<'a>(container: &'a Value, place: &Path, known: &mut Vec<&'a str>, faults: &mut Faults) {
    let name = container["name"].text();
    if known.contains(&name) {
        faults.duplicate(&format!("{place}.name"), json!(name));
    }
    known.push(name);
}

/// Validates the volumes, and returns the names of the valid ones.
fn volumes<'a>(spec: &'a Value, place: &Path, faults: &mut Faults) -> Vec<&'a str> {
    let mut known: Vec<&str> = Vec::new();
    let all = Path::Field(place, "volumes");
    for (at, volume) in spec["volumes"].items().iter().enumerate() {
        let (place, name) = (Path::Item(&all, at), volume["name"].text());
        let before = faults.count();
        fields::check("Volume", volume, &place, faults);
        if known.contains(&name) {
            faults.duplicate(&format!("{place}.name"), json!(name));
        }
        if faults.count() == before {
            known.push(name);
        }
    }
    known
}

/// Checks that a hook does not sleep longer than the pod may take to end.
fn sleeps(spec: &Value, container: &Value, place: &Path, faults: &mut Faults) {
    let most = spec["terminationGracePeriodSeconds"].as_i64().unwrap_or(30);
    for hook in ["postStart", "preStop"] {
        let seconds = &container["lifecycle"][hook]["sleep"]["seconds"];
        if seconds.as_i64().is_some_and(|seconds| !(0..=most).contains(&seconds)) {
            let why = format!("must be non-negative and less than terminationGracePeriodSeconds ({most})");
            faults.invalid(&format!("{place}.lifecycle.{hook}.sleep"), seconds.clone(), &why);
        }
    }
}

/// Checks that no other container uses a port of the node.
fn host_ports(container: &Value, place: &Path, used: &mut Vec<String>, faults: &mut Faults) {
    for (at, port) in container["ports"].items().iter().enumerate() {
        let Some(number) = port["hostPort"].as_i64().filter(|number| *number != 0) else { continue };
        let text = format!("{}/{}/{number}", port["protocol"].text(), port["hostIP"].text());
        if used.contains(&text) {
            faults.duplicate(&format!("{place}.ports[{at}].hostPort"), json!(text));
        }
        used.push(text);
    }
}

/// Validates the ports of a container.
pub(super) fn ports(container: &Value, place: &Path, faults: &mut Faults) {
    let ports = container["ports"].items();
    for (at, port) in ports.iter().enumerate() {
        let (place, name) = (format!("{place}.ports[{at}]"), port["name"].text());
        let before = faults.count();
        port_name(name, &format!("{place}.name"), faults);
        if faults.count() == before && !name.is_empty() && ports[..at].iter().any(|other| other["name"] == name) {
            faults.duplicate(&format!("{place}.name"), json!(name));
        }
        match port["containerPort"].as_i64() {
            None | Some(0) => faults.required(&format!("{place}.containerPort"), ""),
            Some(number) => port_number(number, &format!("{place}.containerPort"), faults),
        }
        if let Some(number) = port["hostPort"].as_i64().filter(|number| *number != 0) {
            port_number(number, &format!("{place}.hostPort"), faults);
        }
        faults.one_of(&format!("{place}.protocol"), &port["protocol"], &["SCTP", "TCP", "UDP"]);
    }
}

/// Validates a port number.
pub(crate) fn port_number(number: i64, field: &str, faults: &mut Faults) {
    if !(1..=65_535).contains(&number) {
        faults.invalid(field, number.into(), "must be between 1 and 65535, inclusive");
    }
}

/// Validates the name of a port, if it has one.
pub(crate) fn port_name(name: &str, field: &str, faults: &mut Faults) {
    if name.is_empty() {
        return;
    }
    let mut wrong = |why: &str| faults.invalid(field, json!(name), why);
    if name.len() > 15 {
        wrong("must be no more than 15 characters");
    }
    if !name.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-') {
        wrong("must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)");
    }
    if !name.chars().any(|c| c.is_ascii_lowercase()) {
        wrong("must contain at least one letter (a-z)");
    }
    if name.contains("--") {
        wrong("must not contain consecutive hyphens");
    }
    if name.starts_with('-') || name.ends_with('-') {
        wrong("must not begin or end with a hyphen");
    }
}
