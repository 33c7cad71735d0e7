//! `/metrics`: the server's counters in the Prometheus text format
//! (`staging/src/k8s.io/apiserver/pkg/endpoints/metrics`).

use std::fmt::Write;

use net::HttpResponse;

use crate::server::state::Server;

pub(super) fn answer(server: &Server) -> HttpResponse {
    let mut body = String::new();
    // Writing to a string cannot fail.
    let mut metric = |name: &str, kind: &str, help: &str, mut lines: Vec<String>| {
        lines.sort_unstable();
        let _ = writeln!(body, "# HELP {name} {help}\n# TYPE {name} {kind}");
        for line in lines {
            let _ = writeln!(body, "{name}{line}");
        }
    };
    let requests = server.counts.samples();
    metric("apiserver_request_total", "counter", "Answered requests.", requests.collect());
    let stored = server.resources.iter().filter(|resource| resource.can("watch")).map(|resource| {
        let number = server.cache.range(&format!("{}/", resource.prefix), "").count();
        format!("{{resource=\"{}\"}} {number}", resource.qualified())
    });
    let mut stored: Vec<String> = stored.collect();
    stored.dedup();
    metric("apiserver_storage_objects", "gauge", "Stored objects.", stored);
    let watches = vec![format!("{{component=\"apiserver\",verb=\"WATCH\"}} {}", server.watches())];
    metric("apiserver_longrunning_requests", "gauge", "Requests that stay open.", watches);
    let running = vec![format!("{{request_kind=\"readOnly\"}} {}", server.tasks.len())];
    metric("apiserver_current_inflight_requests", "gauge", "Requests that are not answered yet.", running);
    let build = vec![format!("{{git_version=\"{}\",major=\"1\",platform=\"linux/amd64\"}} 1", server.config.version)];
    metric("kubernetes_build_info", "gauge", "Which release is running: 1 for the one in the labels.", build);
    metric("kubernetes_feature_enabled", "gauge", "Whether a feature gate is on.", server.config.gates.metric());
    metric(
        "process_start_time_seconds",
        "gauge",
        "When the process started.",
        vec![format!(" {}", server.clock.seconds(server.started))],
    );
    HttpResponse::new(200, "text/plain; version=0.0.4; charset=utf-8", body)
}
