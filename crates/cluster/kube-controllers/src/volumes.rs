//! Binds claims to volumes, and protects both from deletion while they are in use (`pkg/controller/volume`:
//! `persistentvolume`, `pvcprotection`, `pvprotection`).

use crate::controller::{Controller, Enqueued, Plan, View, controller_key};
use crate::pods;
use json::{Value, json};
use kube_api::Object;
use kube_runtime::client::volumes::{
    SELECTED_NODE, capacity, claims, class, ephemeral_claim, fits, is_for, is_free, taken,
};
use kube_runtime::client::{Change, EventSpec, Key, key, kinds, split, units};
use kube_types::Typed;
use sim::Micros;

pub(super) static BINDER: Controller = Controller {
    account: "persistent-volume-binder",
    kind: "PersistentVolumeClaim",
    workers: 1,
    seeds: &[],
    enqueue,
    sync,
};

pub(super) static CLAIM_PROTECTION: Controller = Controller {
    account: "pvc-protection-controller",
    kind: "PersistentVolumeClaim",
    workers: 1,
    seeds: &[],
    enqueue: |view, change, enqueued| protect(view, change, enqueued, true),
    sync: |view, place| unprotect(view, place, true),
};

pub(super) static VOLUME_PROTECTION: Controller = Controller {
    account: "pv-protection-controller",
    kind: "PersistentVolume",
    workers: 1,
    seeds: &[],
    enqueue: |view, change, enqueued| protect(view, change, enqueued, false),
    sync: |view, place| unprotect(view, place, false),
};

/// Creates the claims of generic ephemeral volumes, which their pod owns (`ephemeral`).
pub(super) static EPHEMERAL: Controller = Controller {
    account: "ephemeral-volume-controller",
    kind: "Pod",
    workers: 10,
    seeds: &[],
    enqueue: |view, change, enqueued| {
        let kind = view.client.kind(change.kind);
        let is_ephemeral = |pod: &&Object| pod.as_pod().spec().volumes().iter().any(|one| one.ephemeral().is_set());
        let new = change.new.as_ref().filter(|_| change.old.is_none() && *kind == kinds::PODS);
        enqueued.extend(new.filter(is_ephemeral).map(|pod| (key(pod), Micros::ZERO)));
        // A claim is created again if it is deleted before its pod.
        let deleted = change.old.as_ref().filter(|_| change.new.is_none() && *kind == kinds::CLAIMS);
        let owner = deleted.and_then(|claim| controller_key(claim, "Pod"));
        enqueued.extend(owner.map(|pod| (pod, Micros::ZERO)));
    },
    sync: |view, place| {
        let mut plan = Plan::default();
        let Some(pod) = view.client.cache(&kinds::PODS).by_key(place).filter(|pod| !pod.is_terminating()) else {
            return plan;
        };
        for volume in pod.as_pod().spec().volumes() {
            let Some(name) = ephemeral_claim(pod, volume.json()) else { continue };
            let template = volume.ephemeral().volume_claim_template();
            let mut metadata = template.metadata().json().as_object().cloned().unwrap_or_default();
            if view.client.cache(&kinds::CLAIMS).get(pod.namespace(), &name).is_none() {
                metadata.insert("name", name.into());
                metadata.insert("namespace", pod.namespace().into());
                metadata.insert("ownerReferences", json!([pods::owner(&kinds::PODS, pod)]));
                let claim = json!({ "kind": "PersistentVolumeClaim", "apiVersion": "v1", "metadata": metadata,
                    "spec": template.spec() });
                plan.then(kinds::CLAIMS.create(claim));
            }
        }
        plan
    },
};

const VOICE: &str = "persistentvolume-controller";
const BOUND: &str = "pv.kubernetes.io/bind-completed";
const BY_CONTROLLER: &str = "pv.kubernetes.io/bound-by-controller";
const DEFAULT: &str = "storageclass.kubernetes.io/is-default-class";
const PROVISIONERS: [&str; 2] =
    ["volume.kubernetes.io/storage-provisioner", "volume.beta.kubernetes.io/storage-provisioner"];
/// The interval for claims without a matching volume (`--pvclaimbinder-sync-period`).
const PERIOD: Micros = Micros::secs(15);

/// Volumes have the key `/NAME`, which no claim has.
fn enqueue(view: &View, change: &Change, enqueued: &mut Enqueued) {
    let Some(object) = change.object() else { return };
    let kind = view.client.kind(change.kind);
    if *kind == kinds::CLAIMS {
        enqueued.push((key(object), Micros::ZERO));
        let volumes = view.client.cache(&kinds::VOLUMES).all().filter(|volume| is_for(volume, object));
        let left = volumes.filter(|volume| change.new.is_none() || is_bound_elsewhere(object, volume));
        enqueued.extend(left.map(|volume| (Key::from(format!("/{}", volume.name())), Micros::ZERO)));
    } else if *kind == kinds::VOLUMES {
        enqueued.push((Key::from(format!("/{}", object.name())), Micros::ZERO));
        let waiting = view.client.cache(&kinds::CLAIMS).all().filter(|claim| {
            match claim.as_persistent_volume_claim().spec().volume_name() {
                "" => true,
                name => name == object.name() && (change.new.is_none() || !is_taken_by(object, claim)),
            }
        });
        enqueued.extend(waiting.map(|claim| (key(claim), Micros::ZERO)));
    }
}

fn sync(view: &mut View, place: &str) -> Plan {
    match place.strip_prefix('/') {
        Some(name) => sync_volume(view, name),
        None => sync_claim(view, place),
    }
}

/// Whether a volume is bound to a claim, and not only reserved for its name.
fn is_taken_by(volume: &Object, claim: &Object) -> bool {
    volume.as_persistent_volume().spec().claim_ref().uid() == claim.uid()
}

fn is_bound_elsewhere(claim: &Object, volume: &Object) -> bool {
    !["", volume.name()].contains(&claim.as_persistent_volume_claim().spec().volume_name())
}

/// The size that a claim requests, in bytes.
fn requested(claim: &Object) -> i64 {
    claim.as_persistent_volume_claim().spec().resources().requests().get("storage").map_or(0, units)
}

fn sync_claim(view: &mut View, place: &str) -> Plan {
    let mut plan = Plan::default();
    let (namespace, name) = split(place);
    let Some(claim) = view.client.cache(&kinds::CLAIMS).get(namespace, name) else { return plan };
    let bound = claim.as_persistent_volume_claim().spec().volume_name();
    if !bound.is_empty() && claim.annotation(BOUND).is_some() {
        let phase = claim.as_persistent_volume_claim().status().phase();
        match view.client.cache(&kinds::VOLUMES).get("", bound) {
            None if phase == "Bound" => {
                let message = "Bound claim has lost its PersistentVolume. Data on the volume is lost!";
                plan.events.push(EventSpec::warning(claim, VOICE, "ClaimLost", message));
                plan.then(kinds::CLAIMS.update_status(claim.edit(|claim| claim["status"]["phase"] = "Lost".into())));
            }
            Some(volume) if !is_taken_by(volume, claim) && (is_free(volume) || is_for(volume, claim)) => {
                bind(claim, volume, &view.stamp(), &mut plan)
            }
            Some(volume) if phase == "Bound" && !is_for(volume, claim) => {
                let message = "Two claims are bound to the same volume, this one is bound incorrectly";
                plan.events.push(EventSpec::warning(claim, VOICE, "ClaimMisbound", message));
                plan.then(kinds::CLAIMS.update_status(claim.edit(|claim| claim["status"]["phase"] = "Lost".into())));
            }
            Some(volume) if phase != "Bound" && is_for(volume, claim) => {
                plan.then(kinds::CLAIMS.update_status(with_binding(claim, volume)));
            }
            Some(volume) if requested(claim) > capacity(volume) => {
                let message = "waiting for an external controller to expand this PVC";
                plan.events.push(EventSpec::normal(claim, "volume_expand", "ExternalExpanding", message));
            }
            _ => {}
        }
        return plan;
    }
    if claim.is_terminating() {
        return plan;
    }
    let volumes: Vec<&Object> = view.client.cache(&kinds::VOLUMES).all().collect();
    let reserved =
        volumes.iter().find(|volume| if bound.is_empty() { is_for(volume, claim) } else { volume.name() == bound });
    if let Some(event) = reserved.and_then(|volume| mismatch(claim, volume)) {
        plan.events.push(event);
        plan.requeue_after(PERIOD);
        return plan;
    }
    let smallest =
        || volumes.iter().filter(|volume| is_free(volume) && fits(claim, volume)).min_by_key(|volume| capacity(volume));
    let classes = view.client.cache(&kinds::STORAGE_CLASSES);
    let known = classes.get("", class(claim));
    // The first pod that uses the claim determines the node.
    let waits_for_consumer =
        known.is_some_and(|known| known.as_storage_class().volume_binding_mode() == Some("WaitForFirstConsumer"));
    let Some(volume) = reserved.or_else(|| if bound.is_empty() && !waits_for_consumer { smallest() } else { None })
    else {
        plan.events.push(unbound_event(claim, known, waits_for_consumer));
        // A default class that is created later also applies to claims without a class (`assignDefaultStorageClass`).
        let default = classes.all().find(|class| class.annotation(DEFAULT) == Some("true"));
        if let Some(default) =
            default.filter(|_| claim.as_persistent_volume_claim().spec().storage_class_name().is_none())
        {
            plan.then(
                kinds::CLAIMS.update(claim.edit(|claim| claim["spec"]["storageClassName"] = default.name().into())),
            );
        }
        // Assigns the claim to its provisioner (`setClaimProvisioner`).
        let provisioner = known.map_or("", |known| known.as_storage_class().provisioner());
        let has_node = !waits_for_consumer || claim.annotation(SELECTED_NODE).is_some();
        if has_node && !provisioner.is_empty() && claim.annotation(PROVISIONERS[0]) != Some(provisioner) {
            plan.then(kinds::CLAIMS.update(claim.edit(|claim| {
                for name in PROVISIONERS {
                    claim["metadata"]["annotations"][name] = provisioner.into();
                }
            })));
        }
        plan.requeue_after(PERIOD);
        return plan;
    };
    bind(claim, volume, &view.stamp(), &mut plan);
    plan
}

/// The reason why a claim cannot use the volume that it names (`checkVolumeSatisfyClaim`).
fn mismatch(claim: &Object, volume: &Object) -> Option<EventSpec> {
    if is_for(volume, claim) {
        return None;
    }
    let name = volume.name();
    if !is_free(volume) {
        let message = format!("volume {name:?} already bound to a different claim.");
        return Some(EventSpec::warning(claim, VOICE, "FailedBinding", message));
    }
    let why = match () {
        () if fits(claim, volume) => return None,
        () if requested(claim) > capacity(volume) => "requested PV is too small",
        () if class(claim) != class(volume) => "storageClassName does not match",
        () => "incompatible accessMode",
    };
    Some(EventSpec::warning(claim, VOICE, "VolumeMismatch", format!("Cannot bind to requested volume {name:?}: {why}")))
}

/// The CSI driver that has replaced a built-in provisioner, or else the provisioner itself (`csi-translation-lib/plugins`).
fn csi_driver(provisioner: &str) -> &str {
    match provisioner {
        "kubernetes.io/aws-ebs" => "ebs.csi.aws.com",
        "kubernetes.io/azure-disk" => "disk.csi.azure.com",
        "kubernetes.io/azure-file" => "file.csi.azure.com",
        "kubernetes.io/cinder" => "cinder.csi.openstack.org",
        "kubernetes.io/gce-pd" => "pd.csi.storage.gke.io",
        "kubernetes.io/portworx-volume" => "pxd.portworx.com",
        "kubernetes.io/vsphere-volume" => "csi.vsphere.vmware.com",
        other => other,
    }
}

/// The event that explains why a claim has no volume.
fn unbound_event(claim: &Object, known: Option<&Object>, waits_for_consumer: bool) -> EventSpec {
    let name = class(claim);
    let Some(known) = known else {
        return match name {
            "" => {
                let message = "no persistent volumes available for this claim and no storage class is set";
                EventSpec::normal(claim, VOICE, "FailedBinding", message)
            }
            _ => {
                let message = format!("storageclass.storage.k8s.io {name:?} not found");
                EventSpec::warning(claim, VOICE, "ProvisioningFailed", message)
            }
        };
    };
    let provisioner = csi_driver(known.as_storage_class().provisioner());
    if waits_for_consumer && claim.annotation(SELECTED_NODE).is_none() {
        let message = "waiting for first consumer to be created before binding";
        EventSpec::normal(claim, VOICE, "WaitForFirstConsumer", message)
    } else if provisioner.starts_with("kubernetes.io/") {
        let message = format!("no volume plugin matched name: {provisioner}");
        EventSpec::warning(claim, VOICE, "ProvisioningFailed", message)
    } else {
        let message = format!(
            "Waiting for a volume to be created either by the external provisioner '{provisioner}' or manually by the \
             system administrator. If volume creation is delayed, please verify that the provisioner is running and \
             correctly registered."
        );
        EventSpec::normal(claim, VOICE, "ExternalProvisioning", message)
    }
}

/// Binds the volume, then the claim, and updates the status of each.
fn bind(claim: &Object, volume: &Object, now: &str, plan: &mut Plan) {
    let taken = taken(volume, claim);
    plan.then(kinds::VOLUMES.update(taken.clone()));
    // The status update follows another write, so it cannot contain a resource version.
    let unversioned = |object: Object| {
        object.edit(|object| {
            if let Some(metadata) = object["metadata"].as_object_mut() {
                metadata.remove("resourceVersion");
            }
        })
    };
    plan.then(kinds::VOLUMES.update_status(unversioned(with_phase(&taken, "Bound", now))));
    let bound = claim.edit(|claim| {
        claim["spec"]["volumeName"] = volume.name().into();
        claim["metadata"]["annotations"][BOUND] = "yes".into();
        claim["metadata"]["annotations"][BY_CONTROLLER] = "yes".into();
    });
    plan.then(kinds::CLAIMS.update(bound.clone()));
    plan.then(kinds::CLAIMS.update_status(unversioned(with_binding(&bound, volume))));
}

fn with_binding(claim: &Object, volume: &Object) -> Object {
    let spec = volume.as_persistent_volume().spec();
    claim.with("status", json!({ "phase": "Bound", "accessModes": spec.access_modes(), "capacity": spec.capacity() }))
}

/// Sets the phase of a volume by its claim.
fn sync_volume(view: &mut View, name: &str) -> Plan {
    let mut plan = Plan::default();
    let Some(volume) = view.client.cache(&kinds::VOLUMES).get("", name) else { return plan };
    plan.about(&kinds::VOLUMES, volume);
    let claimed = volume.as_persistent_volume().spec().claim_ref().if_set();
    let phase = match claimed {
        None => "Available",
        Some(reference) => {
            let claim = view.client.cache(&kinds::CLAIMS).get(reference.namespace(), reference.name());
            match claim {
                _ if reference.uid().is_empty() => "Available",
                Some(claim) if claim.uid() == reference.uid() && !is_bound_elsewhere(claim, volume) => "Bound",
                Some(claim) if claim.uid() == reference.uid() && !is_disposable(volume) => {
                    plan.then(kinds::VOLUMES.update(unbound(volume)));
                    return plan;
                }
                _ => "Released",
            }
        }
    };
    // A volume that is still marked as bound is protected from deletion, so it is released first.
    if volume.as_persistent_volume().status().phase() != phase {
        plan.then(kinds::VOLUMES.update_status(with_phase(volume, phase, &view.stamp())));
    } else if phase == "Released"
        && volume.as_persistent_volume().spec().persistent_volume_reclaim_policy() == "Delete"
        && !volume.is_terminating()
    {
        plan.then(kinds::VOLUMES.delete(volume));
    }
    plan
}

/// Whether a volume was provisioned for its claim, and is deleted if the claim does not need it.
fn is_disposable(volume: &Object) -> bool {
    volume.annotation("pv.kubernetes.io/provisioned-by").is_some()
        && volume.as_persistent_volume().spec().persistent_volume_reclaim_policy() == "Delete"
}

/// A volume whose claim has got another one. A reservation that a user has made stays (`unbindVolume`).
fn unbound(volume: &Object) -> Object {
    let is_chosen = volume.annotation(BY_CONTROLLER).is_some();
    volume.edit(|volume| {
        if is_chosen {
            volume["metadata"]["annotations"].make_object().remove(BY_CONTROLLER);
            volume["spec"].make_object().remove("claimRef");
        } else {
            volume["spec"]["claimRef"].make_object().remove("uid");
        }
    })
}

fn with_phase(volume: &Object, phase: &str, now: &str) -> Object {
    volume.edit(|volume| {
        volume["status"]["phase"] = phase.into();
        volume["status"]["lastPhaseTransitionTime"] = now.into();
    })
}

fn finalizer(is_claim: bool) -> &'static str {
    if is_claim { "kubernetes.io/pvc-protection" } else { "kubernetes.io/pv-protection" }
}

fn protect(view: &View, change: &Change, enqueued: &mut Enqueued, is_claim: bool) {
    let Some(object) = change.object() else { return };
    let kind = view.client.kind(change.kind);
    let own = if is_claim { kinds::CLAIMS } else { kinds::VOLUMES };
    if *kind == own {
        enqueued.push((key(object), Micros::ZERO));
    } else if is_claim && *kind == kinds::PODS && change.new.is_none() {
        enqueued.extend(claims(object).map(|name| (format!("{}/{name}", object.namespace()).into(), Micros::ZERO)));
    }
}

/// Adds the finalizer to new objects, and removes it from terminating ones that are no longer in use.
fn unprotect(view: &mut View, place: &str, is_claim: bool) -> Plan {
    let mut plan = Plan::default();
    let kind = if is_claim { kinds::CLAIMS } else { kinds::VOLUMES };
    let Some(object) = view.client.cache(&kind).by_key(place) else { return plan };
    let finalizer = finalizer(is_claim);
    let has = object.object_meta().finalizers().contains(finalizer);
    if !object.is_terminating() {
        if !has {
            plan.then(kind.update(object.edit(|object| match object["metadata"]["finalizers"].as_array_mut() {
                Some(finalizers) => finalizers.push(finalizer.into()),
                None => object["metadata"]["finalizers"] = json!([finalizer]),
            })));
        }
        return plan;
    }
    // A pod without a node does not count, because it cannot be scheduled while the claim is being deleted. One that has
    // ended does (`podUsesPVC`).
    let uses =
        |pod: &Object| !pod.as_pod().spec().node_name().is_empty() && claims(pod).any(|claim| claim == object.name());
    let is_used = match is_claim {
        true => view.client.cache(&kinds::PODS).in_namespace(object.namespace()).any(uses),
        false => object.as_persistent_volume().status().phase() == "Bound",
    };
    if has && !is_used {
        plan.then(kind.update(object.edit(|object| {
            if let Some(finalizers) = object.pointer_mut("/metadata/finalizers").and_then(Value::as_array_mut) {
                finalizers.retain(|one| one != finalizer);
            }
        })));
    }
    plan
}
