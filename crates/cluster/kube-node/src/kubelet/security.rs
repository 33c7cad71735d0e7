//! The user, groups and capabilities of a container's processes (`pkg/securitycontext`, and the defaults of the
//! runtime).

use container_api::User;
use json::Value;
use kube_api::Object;

/// The capabilities, ordered by number (`capabilities(7)`).
const NAMES: &str = "CHOWN DAC_OVERRIDE DAC_READ_SEARCH FOWNER FSETID KILL SETGID SETUID SETPCAP LINUX_IMMUTABLE \
    NET_BIND_SERVICE NET_BROADCAST NET_ADMIN NET_RAW IPC_LOCK IPC_OWNER SYS_MODULE SYS_RAWIO SYS_CHROOT SYS_PTRACE \
    SYS_PACCT SYS_ADMIN SYS_BOOT SYS_NICE SYS_RESOURCE SYS_TIME SYS_TTY_CONFIG MKNOD LEASE AUDIT_WRITE AUDIT_CONTROL \
    SETFCAP MAC_OVERRIDE MAC_ADMIN SYSLOG WAKE_ALARM BLOCK_SUSPEND AUDIT_READ PERFMON BPF CHECKPOINT_RESTORE";
/// The default capabilities in containerd.
const DEFAULT: u64 = 0xa804_25fb;
const ALL: u64 = (1 << 41) - 1;

fn bit(name: &str) -> u64 {
    match name.strip_prefix("CAP_").unwrap_or(name) {
        "ALL" => ALL,
        name => NAMES.split_ascii_whitespace().position(|known| known == name).map_or(0, |number| 1 << number),
    }
}

/// The setting of the container, or else that of its pod.
pub(super) fn setting<'a>(pod: &'a Object, spec: &'a Value, name: &str) -> &'a Value {
    let own = &spec["securityContext"][name];
    if own.is_null() { &pod["spec"]["securityContext"][name] } else { own }
}

/// The user and group that an image specifies. An unknown image is assumed to fit its pod's `runAsNonRoot`.
fn user_of_image(pod: &Object, spec: &Value) -> (u32, u32) {
    let image = container_api::find(spec["image"].text());
    if image.is_unknown() && *setting(pod, spec, "runAsNonRoot") == true { (65_532, 65_532) } else { image.user }
}

/// The identity of a container's processes.
pub(super) fn user(pod: &Object, spec: &Value) -> User {
    let number = |value: &Value| value.as_u64().and_then(|number| u32::try_from(number).ok());
    let context = &pod["spec"]["securityContext"];
    let listed = context["supplementalGroups"].items().iter();
    let own_user = user_of_image(pod, spec);
    let uid = number(setting(pod, spec, "runAsUser"));
    let gid = number(setting(pod, spec, "runAsGroup"));
    let gid = gid.unwrap_or(if uid.is_none() { own_user.1 } else { 0 });
    // containerd sorts the groups (`internal/cri/opts`, `mergeGids`).
    let mut groups: Vec<u32> = listed.chain([&context["fsGroup"]]).filter_map(number).chain([gid]).collect();
    groups.sort_unstable();
    groups.dedup();
    let own = &spec["securityContext"];
    let mut capabilities = if own["privileged"] == true { ALL } else { DEFAULT };
    let bits = |list: &str| {
        let names = own["capabilities"][list].texts();
        names.fold(0, |all, name| all | bit(name))
    };
    capabilities = (capabilities & !bits("drop")) | bits("add");
    User { uid: uid.unwrap_or(own_user.0), gid, groups, capabilities }
}

/// Whether a container runs as another user than its image specifies, with a read-only root file system, or without
/// the capabilities with which root hands over to another user.
pub(super) fn is_confined(pod: &Object, spec: &Value) -> bool {
    let own = user_of_image(pod, spec).0;
    let (user, needed) = (user(pod, spec), bit("CHOWN") | bit("SETGID") | bit("SETUID"));
    user.uid != own
        || own == 0 && user.capabilities & needed != needed
        || spec["securityContext"]["readOnlyRootFilesystem"] == true
}

/// The error for a container that violates `runAsNonRoot` (`pkg/kubelet/kuberuntime/security_context.go`).
pub(super) fn error(pod: &Object, spec: &Value) -> Option<String> {
    if *setting(pod, spec, "runAsNonRoot") != true {
        return None;
    }
    let place =
        format!("(pod: \"{}_{}({})\", container: {})", pod.name(), pod.namespace(), pod.uid(), spec["name"].as_str()?);
    match setting(pod, spec, "runAsUser").as_u64() {
        Some(0) => Some(format!("container's runAsUser breaks non-root policy {place}")),
        Some(_) => None,
        None if user_of_image(pod, spec).0 != 0 => None,
        None => Some(format!("container has runAsNonRoot and image will run as root {place}")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    fn check(pod: Value, container: Value, (uid, gid, groups, capabilities): (u32, u32, &[u32], u64)) {
        let pod: Object = json!({ "spec": { "securityContext": pod } }).into();
        let found = user(&pod, &json!({ "securityContext": container }));
        assert_eq!(found, User { uid, gid, groups: groups.to_vec(), capabilities }, "{container}");
    }

    #[test]
    fn security_context_of_a_container_overrides_that_of_its_pod() {
        check(json!({}), json!({}), (0, 0, &[0], 0xa804_25fb));
        check(json!({ "runAsUser": 7, "fsGroup": 9 }), json!({ "runAsGroup": 8 }), (7, 8, &[8, 9], 0xa804_25fb));
        check(json!({ "runAsUser": 7 }), json!({ "runAsUser": 1 }), (1, 0, &[0], 0xa804_25fb));
    }

    #[test]
    fn capabilities_are_dropped_and_added() {
        let with = |changes: Value| json!({ "capabilities": changes });
        check(json!({}), with(json!({ "drop": ["ALL"], "add": ["NET_ADMIN"] })), (0, 0, &[0], 0x1000));
        check(json!({}), with(json!({ "add": ["NET_ADMIN", "SYS_TIME"] })), (0, 0, &[0], 0xaa04_35fb));
        check(json!({}), json!({ "privileged": true }), (0, 0, &[0], 0x1ff_ffff_ffff));
    }
}
