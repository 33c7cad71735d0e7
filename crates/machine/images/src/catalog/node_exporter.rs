//! The exporter of a node's metrics for Prometheus.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::Behaviour;
use crate::server::{Context, Outcome, path, stateless, text};
use net::HttpRequest;

pub(super) const BEHAVIOUR: Behaviour = Behaviour { server: || stateless(answer), ..PLAIN };

const INDEX: &str = "<html><head><title>Node Exporter</title></head><body><h1>Node Exporter</h1>\
    <a href=\"/metrics\">Metrics</a></body></html>\n";

fn answer(context: &Context, request: &HttpRequest) -> Outcome {
    if path(request) != "/metrics" {
        return text(200, INDEX).into();
    }
    let gauge =
        |name: &str, help: &str, value: &str| format!("# HELP {name} {help}\n# TYPE {name} gauge\n{name}{value}\n");
    let boot = context.spec.started / 1_000_000;
    let system = format!("{{machine=\"x86_64\",nodename=\"{}\",sysname=\"Linux\"}} 1", context.spec.node);
    let body = gauge("node_boot_time_seconds", "Node boot time, in unixtime.", &format!(" {boot}"))
        + &gauge("node_memory_MemTotal_bytes", "Memory information field MemTotal_bytes.", " 8.589934592e+09")
        + &gauge("node_uname_info", "Labeled system information as provided by the uname system call.", &system);
    text(200, body).into()
}
