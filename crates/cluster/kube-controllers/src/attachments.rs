//! Attaches CSI volumes to the nodes of their pods, and detaches them afterwards
//! (`pkg/controller/volume/attachdetach`). The driver has to confirm each VolumeAttachment.

use crate::controller::{Controller, Enqueued, Plan, View};
use crate::pods;
use json::json;
use kube_api::{Object, Patch};
use kube_runtime::client::volumes::{claims, needs_attachment, unique_name};
use kube_runtime::client::{Change, EventSpec, Key, kinds};
use kube_types::Typed;
use sha2::{Digest, Sha256};
use sim::Micros;

pub(super) static CONTROLLER: Controller =
    Controller { account: VOICE, kind: "PersistentVolume", workers: 1, seeds: &[], enqueue, sync };

const VOICE: &str = "attachdetach-controller";
/// How long it waits for a driver before it reports a failure, in seconds (`csiTimeout`).
const PATIENCE: i64 = 120;

/// The keys are the names of PersistentVolumes.
fn enqueue(view: &View, change: &Change, enqueued: &mut Enqueued) {
    let (kind, Some(object)) = (view.client.kind(change.kind), change.object()) else { return };
    let mut add = |volume: &str| enqueued.push((Key::from(volume), Micros::ZERO));
    if *kind == kinds::ATTACHMENTS {
        add(volume_of(object));
    } else if *kind == kinds::VOLUMES && object.as_persistent_volume().spec().csi().is_set() {
        add(object.name());
    } else if *kind == kinds::PODS && view.client.watches(&kinds::ATTACHMENTS) {
        let known = claims(object).filter_map(|name| view.client.cache(&kinds::CLAIMS).get(object.namespace(), &name));
        known.for_each(|claim| add(claim.as_persistent_volume_claim().spec().volume_name()));
    }
}

fn node_of(pod: &Object) -> &str {
    pod.as_pod().spec().node_name()
}

fn attached_to(attachment: &Object) -> &str {
    attachment.as_volume_attachment().spec().node_name()
}

fn volume_of(attachment: &Object) -> &str {
    attachment.as_volume_attachment().spec().source().persistent_volume_name().unwrap_or_default()
}

fn sync(view: &mut View, name: &str) -> Plan {
    let mut plan = Plan::default();
    let volume = view
        .client
        .cache(&kinds::VOLUMES)
        .get("", name)
        .filter(|volume| volume.as_persistent_volume().spec().csi().is_set());
    let Some(volume) = volume else { return plan };
    let spec = volume.as_persistent_volume().spec();
    let (driver, claim) = (spec.csi().driver(), spec.claim_ref().name());
    let is_needed = needs_attachment(view.client.cache(&kinds::CSI_DRIVERS).get("", driver));
    let uses = |pod: &&Object| {
        is_needed && !pods::is_done(pod) && !node_of(pod).is_empty() && claims(pod).any(|own| own == claim)
    };
    let users = view.client.cache(&kinds::PODS).in_namespace(spec.claim_ref().namespace());
    let users: Vec<&Object> = users.filter(uses).collect();
    let all = view.client.cache(&kinds::ATTACHMENTS).all();
    let attachments: Vec<&Object> = all.filter(|one| volume_of(one) == name).collect();
    for attachment in &attachments {
        let here: Vec<&Object> = users.iter().copied().filter(|pod| node_of(pod) == attached_to(attachment)).collect();
        follow(view, volume, attachment, &here, &mut plan);
    }
    let mut modes = spec.access_modes().iter();
    let is_shared = modes.any(|mode| mode == "ReadWriteMany" || mode == "ReadOnlyMany");
    for pod in users.iter().filter(|pod| !attachments.iter().any(|one| attached_to(one) == node_of(pod))) {
        let Some(holder) = attachments.first().filter(|_| !is_shared) else {
            let node = node_of(pod);
            let digest = Sha256::digest(format!("{}{driver}{node}", spec.csi().volume_handle()));
            // The others follow once this one exists.
            plan.then(kinds::ATTACHMENTS.create(
                json!({ "kind": "VolumeAttachment", "apiVersion": "storage.k8s.io/v1",
                "metadata": { "name": format!("csi-{}", base16ct::lower::encode_string(&digest)) },
                "spec": { "attacher": driver, "nodeName": node, "source": { "persistentVolumeName": name } } }),
            ));
            break;
        };
        let others = users.iter().filter(|other| node_of(other) == attached_to(holder));
        let why = match others.map(|other| other.name()).collect::<Vec<_>>().join(", ") {
            names if names.is_empty() => "exclusively attached to one node and can't be attached to another".into(),
            names => format!("used by pod(s) {names}"),
        };
        let message = format!("Multi-Attach error for volume {name:?} Volume is already {why}");
        plan.events.push(EventSpec::warning(pod, VOICE, "FailedAttachVolume", message));
    }
    plan
}

/// Reports the state of an attachment to its node and to the pods there. Without pods, it is deleted.
fn follow(view: &View, volume: &Object, attachment: &Object, users: &[&Object], plan: &mut Plan) {
    let (name, is_attached) =
        (volume.name(), attachment.as_volume_attachment().status().attached() && !users.is_empty());
    if let Some(node) = view.client.cache(&kinds::NODES).get("", attached_to(attachment)) {
        let (unique, listed) = (unique_name(volume), node.as_node().status().volumes_attached());
        let mut others = listed.filtered(|one| one.name() != unique.as_str());
        if is_attached == (others.len() == listed.len()) {
            others.extend(is_attached.then(|| json!({ "name": unique, "devicePath": "" })));
            let patch = json!({ "status": { "volumesAttached": others } });
            let mut request = kinds::NODES.patch(Patch::Merge, "", node.name(), patch);
            request.subresource = "status".into();
            plan.then(request);
            let message = format!("AttachVolume.Attach succeeded for volume {name:?} ");
            plan.events.extend(
                users
                    .iter()
                    .filter(|_| is_attached)
                    .map(|pod| EventSpec::normal(pod, VOICE, "SuccessfulAttachVolume", &*message)),
            );
        }
    }
    if users.is_empty() && !attachment.is_terminating() {
        plan.then(kinds::ATTACHMENTS.delete(attachment));
    }
    if users.is_empty() || is_attached {
        return;
    }
    let remaining = view.remaining(attachment.object_meta().creation_timestamp(), PATIENCE);
    plan.requeue_after(remaining.unwrap_or(Micros::secs(PATIENCE.unsigned_abs())));
    if remaining.is_none() {
        let csi = volume.as_persistent_volume().spec().csi();
        let (driver, handle) = (csi.driver(), csi.volume_handle());
        let why = format!("timed out waiting for external-attacher of {driver} CSI driver to attach volume {handle}");
        let message = format!("AttachVolume.Attach failed for volume {name:?} : {why}");
        plan.events.extend(users.iter().map(|pod| EventSpec::warning(pod, VOICE, "FailedAttachVolume", &*message)));
    }
}
