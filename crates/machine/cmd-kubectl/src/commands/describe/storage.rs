//! PersistentVolumes, their claims and classes, and CSINodes.

use json::Value;

use super::volume::{Owner, source};
use super::writer::{Writer, bracketed, formatted, joined, keys, plain, string, time};
use super::{Context, head, listed, marks};
use crate::age;
use crate::failure::Failure;
use crate::generate::known;

/// `RWO,ROX`
fn access_modes(modes: &Value) -> String {
    let all =
        [("ReadWriteOnce", "RWO"), ("ReadOnlyMany", "ROX"), ("ReadWriteMany", "RWX"), ("ReadWriteOncePod", "RWOP")];
    let given = all.into_iter().filter(|(mode, _)| modes.texts().any(|known| known == *mode));
    given.map(|(_, short)| short).collect::<Vec<_>>().join(",")
}

/// The class of a volume or claim. The old annotation takes precedence.
pub fn class_name(object: &Value) -> &str {
    let annotation = object["metadata"]["annotations"]["volume.beta.kubernetes.io/storage-class"].as_str();
    annotation.unwrap_or(object["spec"]["storageClassName"].text())
}

/// The terms of a node affinity or of allowed topologies, whose requirements are in `field`.
fn terms(w: &mut Writer, level: usize, terms: &[Value], field: &str) {
    for (i, term) in terms.iter().enumerate() {
        let requirement = |one: &Value| {
            let text = format!("{} {}", one["key"].text(), one["operator"].as_str().unwrap_or("in").to_lowercase());
            if one["values"].items().is_empty() { text } else { format!("{text} [{}]", joined(&one["values"], ", ")) }
        };
        let lines: Vec<String> = term[field].items().iter().map(requirement).collect();
        let text =
            if lines.is_empty() { "<none>".to_owned() } else { lines.join(&format!("\n{}\t", "  ".repeat(level))) };
        w.line(level, format_args!("Term {i}:\t{text}"));
    }
}

fn status(w: &mut Writer, object: &Value, now: i64) {
    match object["metadata"]["deletionTimestamp"].as_str() {
        Some(time) => w.field(0, "Status", format_args!("Terminating (lasts {})", age::since(Some(time), now))),
        None => w.field(0, "Status", string(&object["status"]["phase"])),
    }
}

pub fn volume(w: &mut Writer, object: &Value, now: i64) {
    let spec = &object["spec"];
    w.field(0, "Name", string(&object["metadata"]["name"]));
    marks(w, object);
    w.field(0, "Finalizers", bracketed(&object["metadata"]["finalizers"]));
    w.field(0, "StorageClass", class_name(object));
    status(w, object, now);
    let claim = &spec["claimRef"];
    match claim.is_object() {
        true => w.field(0, "Claim", format_args!("{}/{}", string(&claim["namespace"]), string(&claim["name"]))),
        false => w.field(0, "Claim", ""),
    }
    w.field(0, "Reclaim Policy", string(&spec["persistentVolumeReclaimPolicy"]));
    w.field(0, "Access Modes", access_modes(&spec["accessModes"]));
    w.some(0, "VolumeMode", &string(&spec["volumeMode"]));
    w.field(0, "Capacity", plain(&spec["capacity"]["storage"]));
    match spec["nodeAffinity"]["required"]["nodeSelectorTerms"].items() {
        [] => w.field(0, "Node Affinity", "<none>"),
        required => {
            w.line(0, "Node Affinity:\t\n  Required Terms:\t");
            terms(w, 2, required, "matchExpressions");
        }
    }
    w.field(0, "Message", string(&object["status"]["message"]));
    w.line(0, "Source:");
    source(w, spec, Owner::PersistentVolume);
}

pub async fn claim(context: &Context<'_>, w: &mut Writer, object: &Value) -> Result<(), Failure> {
    let spec = &object["spec"];
    head(w, object);
    w.field(0, "StorageClass", class_name(object));
    status(w, object, context.now);
    let volume = string(&spec["volumeName"]);
    w.field(0, "Volume", &volume);
    marks(w, object);
    w.field(0, "Finalizers", bracketed(&object["metadata"]["finalizers"]));
    let bound = !volume.is_empty();
    w.field(0, "Capacity", if bound { plain(&object["status"]["capacity"]["storage"]) } else { String::new() });
    w.field(0, "Access Modes", if bound { access_modes(&object["status"]["accessModes"]) } else { String::new() });
    mode_and_source(w, 0, spec);
    let (namespace, name) = (string(&object["metadata"]["namespace"]), string(&object["metadata"]["name"]));
    let pods = listed(context, known("", "v1", "pods", "Pod", true), &namespace, "", "").await?;
    let uses = |pod: &&Value| {
        let volumes = pod["spec"]["volumes"].items();
        let is_owner = |owner: &Value| owner["kind"] == "Pod" && owner["uid"] == pod["metadata"]["uid"];
        volumes.iter().any(|volume| volume["persistentVolumeClaim"]["claimName"] == name.as_str())
            || object["metadata"]["ownerReferences"].items().iter().any(is_owner)
    };
    let mut users: Vec<String> = pods.iter().filter(uses).map(|pod| string(&pod["metadata"]["name"])).collect();
    users.sort_unstable();
    w.list("Used By", &users);
    let columns = ["type", "status", "lastProbeTime", "lastTransitionTime", "reason", "message"];
    w.conditions(&object["status"]["conditions"], &columns, " ");
    Ok(())
}

/// The claim of an ephemeral volume.
pub fn claim_template(w: &mut Writer, template: &Value) {
    w.field(2, "StorageClass", class_name(template));
    w.field(2, "Volume", template["spec"]["volumeName"].text());

    // Upstream also indents the values.
    for (title, field, separator) in [("Labels", "labels", "="), ("Annotations", "annotations", ": ")] {
        let map = &template["metadata"][field];
        let lines: Vec<String> = keys(map).iter().map(|key| format!("{key}{separator}{}", map[key].text())).collect();
        let text = if lines.is_empty() { "<none>".to_owned() } else { lines.join("\n    \t    ") };
        w.field(2, title, format_args!("    {text}"));
    }

    w.field(2, "Capacity", "");
    w.field(2, "Access Modes", "");
    mode_and_source(w, 2, &template["spec"]);
}

fn mode_and_source(w: &mut Writer, level: usize, claim: &Value) {
    w.some(level, "VolumeMode", claim["volumeMode"].text());

    let source = &claim["dataSource"];
    if source.is_object() {
        w.line(level, "DataSource:");
        w.some(level + 1, "APIGroup", source["apiGroup"].text());
        w.field(level + 1, "Kind", source["kind"].text());
        w.field(level + 1, "Name", source["name"].text());
    }
}

pub fn csi_node(w: &mut Writer, object: &Value) {
    head(w, object);
    marks(w, object);
    w.field(0, "CreationTimestamp", time(&object["metadata"]["creationTimestamp"]));
    w.line(0, "Spec:");

    let drivers = object["spec"]["drivers"].items();
    if !drivers.is_empty() {
        w.line(1, "Drivers:");
    }
    for driver in drivers {
        w.line(2, format_args!("{}:", driver["name"].text()));
        w.field(3, "Node ID", driver["nodeID"].text());
        if let Some(count) = driver["allocatable"]["count"].as_i64() {
            w.line(3, "Allocatables:");
            w.field(4, "Count", count);
        }
        if !driver["topologyKeys"].items().is_empty() {
            w.field(3, "Topology Keys", bracketed(&driver["topologyKeys"]));
        }
    }
}

pub fn attributes_class(w: &mut Writer, object: &Value) {
    head(w, object);
    w.field(0, "Annotations", formatted(&object["metadata"]["annotations"]));
    w.field(0, "DriverName", object["driverName"].text());
    w.field(0, "Parameters", formatted(&object["parameters"]));
}

pub fn class(w: &mut Writer, object: &Value) {
    let annotations = &object["metadata"]["annotations"];
    let marks = ["storageclass.kubernetes.io/is-default-class", "storageclass.beta.kubernetes.io/is-default-class"];
    let default = marks.iter().any(|mark| annotations[*mark] == "true");
    w.field(0, "Name", string(&object["metadata"]["name"]));
    w.field(0, "IsDefaultClass", if default { "Yes" } else { "No" });
    w.field(0, "Annotations", formatted(annotations));
    w.field(0, "Provisioner", string(&object["provisioner"]));
    w.field(0, "Parameters", formatted(&object["parameters"]));
    let or_unset = |value: &Value| if value.is_null() { "<unset>".to_owned() } else { plain(value) };
    match object["allowVolumeExpansion"].as_bool() {
        Some(true) => w.field(0, "AllowVolumeExpansion", "True"),
        Some(false) => w.field(0, "AllowVolumeExpansion", "False"),
        None => w.field(0, "AllowVolumeExpansion", "<unset>"),
    }
    match object["mountOptions"].items() {
        [] => w.field(0, "MountOptions", "<none>"),
        options => {
            w.line(0, "MountOptions:");
            options.iter().for_each(|option| w.line(1, plain(option)));
        }
    }
    w.some(0, "ReclaimPolicy", &string(&object["reclaimPolicy"]));
    w.field(0, "VolumeBindingMode", or_unset(&object["volumeBindingMode"]));
    if let topologies @ [_, ..] = object["allowedTopologies"].items() {
        w.field(0, "AllowedTopologies", "");
        terms(w, 1, topologies, "matchLabelExpressions");
    }
}
