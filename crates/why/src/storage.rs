//! PersistentVolumeClaims that are not bound, and the volumes that almost fit.

use crate::case::{Case, Fault};
use crate::control_plane;
use crate::words::{describe, kubectl, listed, quote, texts, title, within};
use kube_api::Object;
use kube_runtime::client::volumes::{capacity, claims, class, fits, is_free};

/// The first fault among the claims of a pod.
pub fn claims_of(case: &mut Case, pod: &Object) -> Fault {
    let namespace = pod.namespace();
    claims(pod).find_map(|name| match case.get("PersistentVolumeClaim", namespace, &name) {
        Some(found) => case.suspect(&mut |case| claim(case, &found)),
        None => {
            let shown = format!("kubectl get pvc{}", within(namespace));
            case.show(&format!("The pod needs the PersistentVolumeClaim {name}, which does not exist."), &shown);
            if !case.blame_deletion("PersistentVolumeClaim", namespace, &name) {
                case.blame_pod(pod, "/spec/volumes");
            }
            Some(String::new())
        }
    })
}

pub fn claim(case: &mut Case, claim: &Object) -> Fault {
    let (title, bound) = (title(claim), claim.text("/spec/volumeName"));
    let question = Some(format!("Why is {title} not bound?"));
    let storage_class = case.get("StorageClass", "", class(claim));
    let waits = storage_class.as_ref().is_some_and(|class| class.text("/volumeBindingMode") == "WaitForFirstConsumer");
    let is_used = || case.list("Pod", claim.namespace()).iter().any(|pod| claims(pod).any(|name| name == claim.name()));
    match claim.text("/status/phase") {
        "Bound" => {
            case.show(
                &format!("Kubarium finds no fault: {title} is bound to the volume {bound}."),
                &kubectl("get", claim),
            );
            return None;
        }
        "Lost" => {
            case.show(&format!("{title} has lost its volume {bound}."), &describe(claim));
            case.blame_deletion("PersistentVolume", "", bound);
            return question;
        }
        _ if waits && !is_used() => {
            let sentence =
                format!("Kubarium finds no fault: {title} is pending until a pod uses it, as its StorageClass says.");
            case.show(&sentence, &describe(claim));
            return None;
        }
        _ if !case.enter(format!("claim {}", claim.uid())) => return None,
        _ => case.show(&format!("{title} is not bound to a volume."), &describe(claim)),
    }
    if case.suspect(&mut |case| control_plane::leader(case, control_plane::CONTROLLER_MANAGER)).is_some() {
        return question;
    }
    let volumes = case.select("PersistentVolume", "", &|volume| {
        volume.text("/status/phase") != "Bound" && (bound.is_empty() || volume.name() == bound)
    });
    let nearest = volumes.iter().min_by_key(|volume| (differences(claim, volume).len(), !is_free(volume)));
    let provisioner = storage_class.as_ref().map_or("", |class| class.text("/provisioner"));
    match nearest {
        Some(found) if fits(claim, found) && is_free(found) => {
            let sentence =
                format!("the volume {} fits, and is bound once the pod can run on a node that has it.", found.name());
            case.show(
                if waits { &sentence } else { "A volume fits, so the claim should be bound in a moment." },
                &describe(found),
            );
            return question;
        }
        Some(found) if fits(claim, found) => {
            case.show(&format!("the volume {} would fit, but it is not available.", found.name()), "kubectl get pv");
            reserved(case, found);
            return question;
        }
        _ if !matches!(provisioner, "" | "kubernetes.io/no-provisioner") => {
            let sentence = format!(
                "Its StorageClass leaves the volume to the provisioner {provisioner}, which has not created one."
            );
            case.show(&sentence, "kubectl get storageclasses");
            match case.warning(claim, &|_| true) {
                Some(event) => {
                    case.show(&format!("Its last warning is: {}", quote(event.text("/message"))), &describe(claim))
                }
                None => case.show(
                    "No provisioner has reported on the claim. Check that one with this name runs.",
                    "kubectl get pods -A",
                ),
            }
            return question;
        }
        Some(found) => {
            let sentence =
                format!("the volume {} does not fit: {}.", found.name(), differences(claim, found).join("; "));
            case.show(&sentence, "kubectl get pv");
        }
        None => case.show("No PersistentVolume is available for it.", "kubectl get pv"),
    }
    let sentence = match (class(claim), storage_class) {
        ("", _) => {
            "The claim names no StorageClass and has got no default one, so nothing creates a volume.".to_owned()
        }
        (name, None) => format!("There is no StorageClass {name}, so nothing creates a volume."),
        (name, Some(_)) => format!("the StorageClass {name} has no provisioner, so nothing creates a volume."),
    };
    case.show(&sentence, "kubectl get storageclasses");
    case.blame_since(claim, "/spec", &|_| true);
    question
}

/// In what a volume differs from a claim's demands.
fn differences(claim: &Object, volume: &Object) -> Vec<String> {
    let mut all = Vec::new();
    let named = |object| if class(object).is_empty() { "none" } else { class(object) };
    if class(claim) != class(volume) {
        all.push(format!("its class is {}, and the claim asks for {}", named(volume), named(claim)));
    }
    let wanted = &claim["spec"]["resources"]["requests"]["storage"];
    if capacity(volume) < kube_api::quantity::units_of(wanted) {
        all.push(format!(
            "it has {}, and the claim asks for {}",
            volume.text("/spec/capacity/storage"),
            crate::words::plain(wanted)
        ));
    }
    let (offered, mut modes) = (texts(volume, "/spec/accessModes"), texts(claim, "/spec/accessModes"));
    modes.retain(|mode| !offered.contains(mode));
    if !modes.is_empty() {
        all.push(format!("it lacks the access mode {}", listed(&modes)));
    }
    if all.is_empty() && !fits(claim, volume) {
        all.push("its volumeMode or its labels are not what the claim asks for".to_owned());
    }
    all
}

/// Explains the claim for which a volume is reserved.
fn reserved(case: &mut Case, volume: &Object) {
    let (namespace, name) = (volume.text("/spec/claimRef/namespace"), volume.text("/spec/claimRef/name"));
    if volume.text("/status/phase") == "Available" {
        case.show(&format!("Its claimRef reserves it for the claim {namespace}/{name}."), &describe(volume));
        return case.blame(volume, "/spec/claimRef");
    }
    let (phase, policy) = (volume.text("/status/phase"), volume.text("/spec/persistentVolumeReclaimPolicy"));
    let sentence = format!(
        "{} is {phase}: its claimRef still has the uid of a deleted claim {name}. With the reclaim policy {policy}, it stays so until you remove the claimRef.",
        title(volume)
    );
    case.show(&sentence, &crate::words::yaml(volume));
    case.blame_deletion("PersistentVolumeClaim", namespace, name);
}

pub fn volume(case: &mut Case, volume: &Object) -> Fault {
    matches!(volume.text("/status/phase"), "Released" | "Failed").then(|| {
        reserved(case, volume);
        format!("Why can no claim use {}?", title(volume))
    })
}
