//! Connections through `kubectl port-forward`. They go from the kubelet straight into the pod, so no node records them.

use crate::case::Case;
use crate::fields::{node_of, pod_ip};
use crate::routes;
use crate::verdict::{Fault, Verdict};
use machine_api::tips::TypedLine;

/// A forwarded connection.
#[derive(Clone, Debug)]
pub struct Forward {
    /// The world time in microseconds.
    pub at: u64,
    /// The key of the pod, and the port there.
    pub pod: String,
    pub port: u16,
}

/// Explains that a line has connected to a forward which leads to a closed port, if it has.
pub fn closed(case: &mut Case, line: &TypedLine) -> Fault {
    let Forward { at, pod, port } = case.scene.journal().forward.clone()?;
    let next = case.scene.lines_after(line.id).first().map_or(u64::MAX, |next| next.started_at);
    let pod = case.at_key(&pod).filter(|_| (line.started_at..=next).contains(&at))?;

    // A forward also reaches a program that only listens on the loopback address.
    let address = pod_ip(&pod);
    if routes::route(case, node_of(&pod), address, (address, port), false).local_ports.contains(&port) {
        return None;
    }

    case.add(routes::Cause::Forwarded { pod: pod.clone(), port });
    routes::closed(case, &pod, port, false).then(|| Verdict::CommandFailed(line.text.clone()))
}
