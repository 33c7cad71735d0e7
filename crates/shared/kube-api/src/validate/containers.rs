//! Validates a container against the rest of its pod (`pkg/apis/core/validation`, `validateContainerCommon`).

use json::{Value, json};

use super::{Faults, fields, repeats};
use crate::path::Path;

/// Validates a container of the pod `spec`, which has these valid volumes.
pub(super) fn check(spec: &Value, container: &Value, place: &Path, volumes: &[&str], faults: &mut Faults) {
    fields::check("Container", container, place, faults);
    mounts(container, place, volumes, faults);
    devices(spec, container, place, volumes, faults);
    fields::check("Container/2", container, place, faults);
    resize_policy(spec, container, place, faults);
    env_files(spec, container, place, faults);
    for (at, claim) in container["resources"]["claims"].items().iter().enumerate() {
        if spec["resourceClaims"].items().iter().all(|known| known["name"] != claim["name"]) {
            faults.not_found(&format!("{place}.resources.claims[{at}]"), claim["name"].text().into());
        }
    }
    if container["securityContext"]["procMount"] == "Unmasked" && spec["hostUsers"] != false {
        let why = "`hostUsers` must be false to use `Unmasked`";
        faults.invalid(&format!("{place}.securityContext.procMount"), "Unmasked".into(), why);
    }
}

/// Checks that the files with variables are in an `emptyDir` of the pod (`validateFileKeyRefVolumes`).
fn env_files(spec: &Value, container: &Value, place: &Path, faults: &mut Faults) {
    for (at, variable) in container["env"].items().iter().enumerate() {
        let Some(name) = variable["valueFrom"]["fileKeyRef"]["volumeName"].as_str() else { continue };
        let field = format!("{place}.env[{at}].valueFrom.fileKeyRef.volumeName");
        match spec["volumes"].items().iter().find(|volume| volume["name"] == name) {
            None => faults.not_found(&field, name.into()),
            Some(volume) if volume["emptyDir"].is_null() => {
                faults.invalid(&field, name.into(), "referenced volume must be of type emptyDir")
            }
            Some(_) => {}
        }
    }
}

fn mounts(container: &Value, place: &Path, volumes: &[&str], faults: &mut Faults) {
    let (mounts, devices) = (container["volumeMounts"].items(), container["volumeDevices"].items());
    let all = Path::Field(place, "volumeMounts");
    for (at, mount) in mounts.iter().enumerate() {
        let place = Path::Item(&all, at);
        let name = volume_name(mount, &place, volumes, faults);
        let path = mount["mountPath"].text();
        if path.is_empty() {
            faults.required(&format!("{place}.mountPath"), "");
        }
        if mounts[..at].iter().any(|other| other["mountPath"].text() == path) {
            faults.invalid(&format!("{place}.mountPath"), json!(path), "must be unique");
        }
        if devices.iter().any(|device| device["name"] == name) {
            faults.invalid(&format!("{place}.name"), json!(name), "must not already exist in volumeDevices");
        }
        if devices.iter().any(|device| device["devicePath"] == path) {
            let why = "must not already exist as a path in volumeDevices";
            faults.invalid(&format!("{place}.mountPath"), json!(path), why);
        }
        fields::check("VolumeMount", mount, &place, faults);
        if mount["mountPropagation"] == "Bidirectional" && container["securityContext"]["privileged"] != true {
            let why = "Bidirectional mount propagation is available only to privileged containers";
            faults.forbidden(&format!("{all}.mountPropagation"), why);
        }
    }
}

fn devices(spec: &Value, container: &Value, place: &Path, volumes: &[&str], faults: &mut Faults) {
    let mounts = container["volumeMounts"].items();
    let all = Path::Field(place, "volumeDevices");
    for (at, device) in container["volumeDevices"].items().iter().enumerate() {
        let place = Path::Item(&all, at);
        let (name, path) = (volume_name(device, &place, volumes, faults), device["devicePath"].text());
        let volume = spec["volumes"].items().iter().find(|volume| volume["name"] == name);
        if volume.is_some_and(|volume| volume["persistentVolumeClaim"].is_null() && volume["ephemeral"].is_null()) {
            let why = "can only use volume source type of PersistentVolumeClaim or Ephemeral for block mode";
            faults.invalid(&format!("{place}.name"), json!(name), why);
        }
        if path.is_empty() {
            faults.required(&format!("{place}.devicePath"), "");
        }
        if mounts.iter().any(|mount| mount["name"] == name) {
            faults.invalid(&format!("{place}.name"), json!(name), "must not already exist in volumeMounts");
        }
        if mounts.iter().any(|mount| mount["mountPath"] == path) {
            let why = "must not already exist as a path in volumeMounts";
            faults.invalid(&format!("{place}.devicePath"), json!(path), why);
        }
    }
}

/// Checks that the pod has the volume that is mounted, and returns its name.
fn volume_name<'a>(mount: &'a Value, place: &Path, volumes: &[&str], faults: &mut Faults) -> &'a str {
    let name = mount["name"].text();
    if name.is_empty() {
        faults.required(&format!("{place}.name"), "");
    }
    if !volumes.contains(&name) {
        faults.not_found(&format!("{place}.name"), json!(name));
    }
    name
}

/// Whether the mounts below a mount are read-only, too.
pub(super) fn read_only(mount: &Value, place: &Path, faults: &mut Faults) {
    let Some(mode) = mount["recursiveReadOnly"].as_str().filter(|mode| *mode != "Disabled") else { return };
    let field = format!("{}.recursiveReadOnly", place.outer());
    if !matches!(mode, "Enabled" | "IfPossible") {
        return faults.unsupported(&field, mode.into(), &["Disabled", "Enabled", "IfPossible"]);
    }
    if mount["readOnly"] != true {
        faults.forbidden(&field, "may only be specified when readOnly is true");
    }
    if mount["mountPropagation"].as_str().is_some_and(|mode| mode != "None") {
        faults.forbidden(&field, "may only be specified when mountPropagation is None or not specified");
    }
}

/// Rules for restarts are exceptions to the container's own policy.
pub(super) fn restart_rules(container: &Value, place: &Path, faults: &mut Faults) {
    if !container["restartPolicyRules"].items().is_empty() && container["restartPolicy"].is_null() {
        let why = "must specify restartPolicy when restart rules are used";
        faults.required(&format!("{place}.restartPolicy"), why);
    }
}

fn resize_policy(spec: &Value, container: &Value, place: &Path, faults: &mut Faults) {
    let mut is_repeated = repeats();
    for (at, policy) in container["resizePolicy"].items().iter().enumerate() {
        let field = format!("{place}.resizePolicy");
        if is_repeated(&policy["resourceName"]) {
            faults.duplicate(&format!("{field}[{at}]"), policy["resourceName"].text().into());
        }
        for (name, known) in
            [("resourceName", ["cpu", "memory"]), ("restartPolicy", ["NotRequired", "RestartContainer"])]
        {
            match policy[name].text() {
                "" => faults.required(&field, ""),
                _ => faults.one_of(&field, &policy[name], &known),
            }
        }
        if spec["restartPolicy"] == "Never" && policy["restartPolicy"] != "NotRequired" {
            let why = "must be 'NotRequired' when `restartPolicy` is 'Never'";
            faults.invalid(&field, policy["restartPolicy"].text().into(), why);
        }
    }
}
