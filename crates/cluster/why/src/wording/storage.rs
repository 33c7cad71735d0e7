//! Claims and volumes.

use super::notes;
use super::show;
use super::words::{describe, get, listed, plain, title, within, yaml};
use crate::case::{Link, Purpose};
use crate::objects::subject;
use crate::storage::{Cause, Difference};
use kube_api::Object;
use kube_runtime::client::volumes::class;
use kube_types::Typed;
use protocol::{Step, Subject};

const CLASSES: &str = "kubectl get storageclasses";
const VOLUMES: &str = "kubectl get pv";

impl Link for (Object, Cause) {
    fn place(&self) -> Option<Subject> {
        Some(subject(&self.0))
    }

    fn purpose(&self) -> Purpose {
        match self.1 {
            Cause::Bound | Cause::Lost | Cause::Unused | Cause::Unbound | Cause::NoClaim(_) => Purpose::Fact,
            Cause::Smaller { .. } => Purpose::Fact,
            Cause::Fits { waits_for_pod: false } => Purpose::Unhindered,
            _ => Purpose::Detail,
        }
    }

    fn note(&self) -> Option<&'static str> {
        Some(notes::STORAGE)
    }

    fn step(&self) -> Step {
        let (object, cause) = self;
        let (it, name, class, details) = (title(object), object.name(), class(object), describe(object));
        let bound = object.as_persistent_volume_claim().spec().volume_name();
        match cause {
            Cause::Bound => show(format!("{it} is bound to the volume {bound}."), get(object)),
            Cause::Smaller { has, wanted } => {
                show(format!("{it} asks for {}, but still has {}.", plain(wanted), plain(has)), details)
            }
            Cause::NoResizer(None) => show(
                "Nothing can resize its volume: that takes a CSI driver with a resizer, and this volume has no driver. \
                 allowVolumeExpansion only lets you ask.",
                format!("kubectl describe pv {bound}"),
            ),
            Cause::NoResizer(Some(driver)) => show(
                format!("It waits for a resizer of the CSI driver {driver}, and none has expanded the volume."),
                format!("kubectl describe pv {bound}"),
            ),
            Cause::Lost => show(format!("{it} has lost its volume {bound}."), details),
            Cause::Unused => show(format!("{it} is pending until a pod uses it, as its StorageClass says."), details),
            Cause::Unbound => show(format!("{it} is not bound to a volume."), details),
            Cause::AwaitsProvisioner(name) => show(
                format!("Its StorageClass leaves the volume to the provisioner {name}, which has not created one."),
                CLASSES,
            ),
            Cause::SilentProvisioner => show(
                "No provisioner has reported on the claim. Check that one with this name runs.",
                "kubectl get pods -A",
            ),
            Cause::NoVolume => show("No PersistentVolume is available for it.", VOLUMES),
            Cause::Misfit { volume, differences } => {
                let all: Vec<String> = differences.iter().map(|one| difference(one, object, volume)).collect();
                show(format!("The volume {} does not fit: {}.", volume.name(), all.join("; ")), VOLUMES)
            }
            Cause::NoClass => show(
                "The claim names no StorageClass and has got no default one, so nothing creates a volume.",
                CLASSES,
            ),
            Cause::UnknownClass => {
                show(format!("There is no StorageClass {class}, so nothing creates a volume."), CLASSES)
            }
            Cause::NoProvisioner => {
                show(format!("The StorageClass {class} has no provisioner, so nothing creates a volume."), CLASSES)
            }
            Cause::Fits { waits_for_pod: true } => show(
                format!("The volume {name} fits, and is bound once the pod can run on a node that has it."),
                details,
            ),
            Cause::Fits { waits_for_pod: false } => {
                show("A volume fits, but the controller has not bound it to the claim yet.", details)
            }
            Cause::Unavailable => show(format!("The volume {name} would fit, but it is not available."), VOLUMES),
            Cause::Reserved => {
                let claim = object.as_persistent_volume().spec().claim_ref();
                show(format!("Its claimRef reserves it for the claim {}/{}.", claim.namespace(), claim.name()), details)
            }
            Cause::Released => {
                let volume = object.as_persistent_volume();
                let text = format!(
                    "{it} is {}: its claimRef still has the uid of a deleted claim {}. \
                     With the reclaim policy {}, it stays so until you remove the claimRef.",
                    volume.status().phase(),
                    volume.spec().claim_ref().name(),
                    volume.spec().persistent_volume_reclaim_policy()
                );
                show(text, yaml(object))
            }
            Cause::NoClaim(claim) => show(
                format!("The pod needs the PersistentVolumeClaim {claim}, which does not exist."),
                format!("kubectl get pvc{}", within(object.namespace())),
            ),
        }
    }
}

fn difference(difference: &Difference, claim: &Object, volume: &Object) -> String {
    let named = |object| if class(object).is_empty() { "none" } else { class(object) };
    match difference {
        Difference::Class => format!("its class is {}, and the claim asks for {}", named(volume), named(claim)),
        Difference::Capacity { offered, wanted } => {
            format!("it has {}, and the claim asks for {}", plain(offered), plain(wanted))
        }
        Difference::AccessModes(modes) => format!("it lacks the access mode {}", listed(modes)),
        Difference::Other => "its volumeMode or its labels are not what the claim asks for".into(),
    }
}
