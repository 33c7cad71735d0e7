//! Memory limits in which not even the container runtime's own first process can start, such as `128m`.

use json::Value;
use kube_api::Object;
use kube_api::quantity::units_of;

/// In bytes. The first process of runc needs a few times as much, depending on its version.
const MEMORY_MIN: i64 = 1 << 20;

const KILLED: &str = "failed to create containerd task: failed to create shim task: OCI runtime create failed: runc \
                      create failed: unable to start container process: container init was OOM-killed (memory limit \
                      too low?)";

/// In bytes; 0 without a limit.
fn limit(spec: &Value) -> i64 {
    units_of(&spec["resources"]["limits"]["memory"])
}

/// Why a pod's sandbox cannot start. The pod as a whole has a limit if it sets one, or if each container does.
pub(super) fn sandbox_error(pod: &Object) -> Option<String> {
    let containers = pod.list("/spec/containers").iter().chain(pod.list("/spec/initContainers"));
    let sum = containers.map(limit).try_fold(0_i64, |sum, limit| (limit > 0).then(|| sum.saturating_add(limit)));
    let whole = Some(limit(&pod["spec"])).filter(|limit| *limit > 0).or(sum)?;

    (1..MEMORY_MIN).contains(&whole).then(|| format!("rpc error: code = Unknown desc = {KILLED}"))
}

/// Why a container cannot start in a sandbox that runs.
pub(super) fn start_error(container: &Value) -> Option<String> {
    (1..MEMORY_MIN).contains(&limit(container)).then(|| KILLED.to_owned())
}
