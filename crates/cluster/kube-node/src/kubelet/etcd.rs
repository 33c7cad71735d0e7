//! The start of etcd in the static pod of a control plane. The other components check their flags themselves.

use super::actor::Kubelet;
use etcd_api::flags::{Refusal, SHADOWED};
use etcd_api::log::{Fields, log_line};
use kube_runtime::{Invocation, etcd_ports};
use sim::{NodeId, Time};

impl Kubelet {
    /// Records the ports of etcd for its probes, or ends its container with the reason. Returns whether etcd starts.
    pub(super) fn open_etcd(&mut self, now: Time, process: NodeId, invocation: &Invocation) -> bool {
        let at = (self.config.epoch * 1_000_000 + now.as_micros()).cast_signed();

        let (code, line) = match etcd_ports::settings(invocation).map(|read| etcd_ports::open(invocation, &read)) {
            Ok(Ok(ports)) => {
                if let Some(container) = self.runtime.last_with_process(process) {
                    container.sockets = crate::listeners::etcd_sockets(ports);
                }
                return true;
            }
            Ok(Err(error)) => (1, error_line(at, "fatal", "etcdmain/etcd.go:183", "discovery failed", &error)),
            Err(refusal) => (refusal.code(), refusal_line(at, refusal, &invocation.release)),
        };

        self.runtime.printed(now, process, &[line]);
        self.process_ended(now, process, Some(code));
        false
    }
}

/// The deciding line of what etcd prints. `at` is in microseconds since 1970.
#[inline(never)] // It stays out of the first download.
fn refusal_line(at: i64, refusal: Refusal, tag: &str) -> String {
    match refusal {
        Refusal::Help => "Usage: etcd [flags]".to_owned(),
        Refusal::Version => format!("etcd Version: {}", etcd_api::Release::new(tag).version()),
        Refusal::Usage(message) | Refusal::Urls(message) => message,
        Refusal::Invalid(error) => error_line(at, "warn", "etcdmain/etcd.go:66", "failed to verify flags", &error),
        Refusal::Shadowed(name) => {
            let fields = Fields::default().text("environment-variable", &name).finish();
            log_line(at, "fatal", "flags/flag.go:85", SHADOWED, &fields)
        }
    }
}

fn error_line(at: i64, level: &str, caller: &str, message: &str, error: &str) -> String {
    log_line(at, level, caller, message, &Fields::default().text("error", error).finish())
}
