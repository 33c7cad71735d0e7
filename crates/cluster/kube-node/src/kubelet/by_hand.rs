//! A kubelet that you start from a shell or a unit of your own, on a machine where you have installed the runtime.

use super::actor::Kubelet;
use kube_runtime::client::Out;
use machine_api::by_hand::{RUNTIME_HELPERS, places};
use sim::Time;

/// The socket of containerd. It is among the files of such a kubelet if containerd runs.
pub const RUNTIME_SOCKET: &str = "/run/containerd/containerd.sock";

impl Kubelet {
    /// Starts with your command line if it has one, and otherwise with that of the package's unit.
    pub(super) fn start_process(&mut self, now: Time, out: &mut Out) {
        self.clear_run_folder(out);
        let Some(own) = self.setup.by_hand.take() else { return self.come_up(now, out) };
        let usual = self.setup.disk.clone();
        let disk = &mut self.setup.disk;
        (disk.obstacle, disk.lacks_runtime) = (None, !own.files.contains_key(RUNTIME_SOCKET));
        disk.process.arguments = own.arguments;
        disk.process.files.extend(own.files);
        self.come_up(now, out);
        self.setup.disk = usual;
    }

    /// Why containerd cannot run a sandbox, if one of its programs is missing (`core/runtime/v2`).
    pub(super) fn missing_helper(&self) -> Option<String> {
        let is_missing = |name| self.config.is_plain && !places(name).any(|path| self.setup.disk.has(&path));
        let [shim, runc] = RUNTIME_HELPERS;
        let why = if is_missing(shim) {
            format!(
                "failed to start shim: failed to resolve runtime path: runtime \"io.containerd.runc.v2\" binary not installed {shim:?}: file does not exist"
            )
        } else if is_missing(runc) {
            format!(
                "failed to create shim task: OCI runtime create failed: exec: {runc:?}: executable file not found in $PATH"
            )
        } else {
            return None;
        };
        Some(format!("rpc error: code = Unknown desc = failed to create containerd task: {why}"))
    }
}
