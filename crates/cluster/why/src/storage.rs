//! PersistentVolumeClaims that are not bound, and the volumes that almost fit.

use crate::case::{Case, Visit};
use crate::fields::{SPEC, field};
use crate::processes::CONTROLLER_MANAGER;
use crate::verdict::{Fault, State};
use crate::{control_plane, others};
use json::Value;
use kube_api::{Object, quantity};
use kube_runtime::client::volumes::{capacity, claims, class, fits, is_free};
use kube_types::{StorageClass, Typed};

/// About a claim, unless it says otherwise.
pub enum Cause {
    Bound,
    Lost,
    Smaller {
        has: Value,
        wanted: Value,
    },
    /// The CSI driver of its volume, if that has one.
    NoResizer(Option<String>),
    Unused,
    Unbound,
    AwaitsProvisioner(String),
    SilentProvisioner,
    NoVolume,
    Misfit {
        volume: Object,
        differences: Vec<Difference>,
    },
    NoClass,
    UnknownClass,
    NoProvisioner,
    // About a volume.
    Fits {
        waits_for_pod: bool,
    },
    Unavailable,
    Reserved,
    Released,
    // About a pod.
    NoClaim(String),
}

/// In what a volume differs from a claim's demands.
pub enum Difference {
    Class,
    Capacity { offered: Value, wanted: Value },
    AccessModes(Vec<String>),
    Other,
}

/// Explains the first fault among the claims of a pod. Returns whether there is one.
pub fn claims_of(case: &mut Case, pod: &Object) -> bool {
    let namespace = pod.namespace();
    claims(pod).any(|name| match case.get("PersistentVolumeClaim", namespace, &name) {
        Some(found) => case.suspect(&mut |case| claim(case, &found)).is_some(),
        None => {
            case.about(pod, Cause::NoClaim(name.clone()));
            if !case.blame_deletion("PersistentVolumeClaim", namespace, &name) {
                case.blame_pod(pod, field!(Pod.spec.volumes));
            }
            true
        }
    })
}

pub fn claim(case: &mut Case, claim: &Object) -> Fault {
    let (view, storage_class) = (claim.as_persistent_volume_claim(), case.get("StorageClass", "", class(claim)));
    let storage_class = storage_class.as_ref().map(|class| class.as_storage_class());
    let is_used = || case.list("Pod", claim.namespace()).iter().any(|pod| claims(pod).any(|name| name == claim.name()));
    match view.status().phase() {
        "Bound" => {
            case.about(claim, Cause::Bound);
            return None;
        }
        "Lost" => {
            case.about(claim, Cause::Lost);
            case.blame_deletion("PersistentVolume", "", view.spec().volume_name());
        }
        _ if storage_class.is_some_and(waits_for_pod) && !is_used() => {
            case.about(claim, Cause::Unused);
            return None;
        }
        _ if !case.enter(Visit::of(claim)) => return None,
        _ => unbound(case, claim, storage_class),
    }
    State::Unbound.of(claim)
}

/// A bound claim that asks for more than it has. Its pods work nevertheless.
pub fn growth(case: &mut Case, claim: &Object) -> Fault {
    let view = claim.as_persistent_volume_claim();
    let (has, wanted) = (view.status().capacity().get("storage")?, view.spec().resources().requests().get("storage")?);
    if view.status().phase() != "Bound" || quantity::units_of(has) >= quantity::units_of(wanted) {
        return None;
    }

    let volume = case.get("PersistentVolume", "", view.spec().volume_name())?;
    case.about(claim, Cause::Smaller { has: has.clone(), wanted: wanted.clone() });
    case.about(claim, Cause::NoResizer(volume["spec"]["csi"]["driver"].as_str().map(str::to_owned)));
    case.blame(claim, field!(PersistentVolumeClaim.spec.resources));
    State::NotGrowing.of(claim)
}

fn waits_for_pod(class: StorageClass) -> bool {
    class.volume_binding_mode() == Some("WaitForFirstConsumer")
}

fn phase(volume: &Object) -> &str {
    volume.as_persistent_volume().status().phase()
}

fn unbound(case: &mut Case, claim: &Object, storage_class: Option<StorageClass>) {
    case.about(claim, Cause::Unbound);
    if case.suspect(&mut |case| control_plane::leader(case, CONTROLLER_MANAGER)).is_some() {
        return;
    }
    let wanted = claim.as_persistent_volume_claim().spec().volume_name();
    let volumes = case.select("PersistentVolume", "", &|it| phase(it) != "Bound" && ["", it.name()].contains(&wanted));
    let nearest = volumes.iter().min_by_key(|volume| (differences(claim, volume).len(), !is_free(volume)));
    let provisioner = storage_class.map(StorageClass::provisioner).filter(|it| *it != "kubernetes.io/no-provisioner");
    match (nearest, provisioner) {
        (Some(volume), _) if fits(claim, volume) && is_free(volume) => {
            return case.about(volume, Cause::Fits { waits_for_pod: storage_class.is_some_and(waits_for_pod) });
        }
        (Some(volume), _) if fits(claim, volume) => {
            case.about(volume, Cause::Unavailable);
            return reserved(case, volume);
        }
        (_, Some(provisioner)) => {
            case.about(claim, Cause::AwaitsProvisioner(provisioner.into()));
            if !others::last_warning(case, claim) {
                case.about(claim, Cause::SilentProvisioner);
            }
            return;
        }
        (Some(volume), None) => {
            case.about(claim, Cause::Misfit { volume: volume.clone(), differences: differences(claim, volume) })
        }
        (None, None) => case.about(claim, Cause::NoVolume),
    }
    let cause = match storage_class {
        _ if class(claim).is_empty() => Cause::NoClass,
        None => Cause::UnknownClass,
        Some(_) => Cause::NoProvisioner,
    };
    case.about(claim, cause);
    case.blame_since(claim, SPEC, &|_| true);
}

fn differences(claim: &Object, volume: &Object) -> Vec<Difference> {
    let (demand, offer) = (claim.as_persistent_volume_claim().spec(), volume.as_persistent_volume().spec());
    let mut all = Vec::new();
    if class(claim) != class(volume) {
        all.push(Difference::Class);
    }
    if let Some((offered, wanted)) = offer.capacity().get("storage").zip(demand.resources().requests().get("storage"))
        && capacity(volume) < quantity::units_of(wanted)
    {
        all.push(Difference::Capacity { offered: offered.clone(), wanted: wanted.clone() });
    }
    let lacking = demand.access_modes().iter().filter(|mode| !offer.access_modes().contains(mode));
    let lacking: Vec<String> = lacking.map(str::to_owned).collect();
    if !lacking.is_empty() {
        all.push(Difference::AccessModes(lacking));
    }
    if all.is_empty() && !fits(claim, volume) {
        all.push(Difference::Other);
    }
    all
}

/// Explains the claim for which a volume is reserved.
fn reserved(case: &mut Case, volume: &Object) {
    if phase(volume) == "Available" {
        case.about(volume, Cause::Reserved);
        return case.blame(volume, field!(PersistentVolume.spec.claim_ref));
    }
    let claim = volume.as_persistent_volume().spec().claim_ref();
    case.about(volume, Cause::Released);
    case.blame_deletion("PersistentVolumeClaim", claim.namespace(), claim.name());
}

pub fn volume(case: &mut Case, volume: &Object) -> Fault {
    if !matches!(phase(volume), "Released" | "Failed") {
        return None;
    }
    reserved(case, volume);
    State::Unusable.of(volume)
}
