//! `/metrics`: the server's counters in the Prometheus text format
//! (`staging/src/k8s.io/apiserver/pkg/endpoints/metrics`).

use std::fmt::Write;

use net::HttpResponse;

use crate::server::Server;
use kube_api::{Object, Patch, Request, Status, Verb, Words};

/// The number of finished requests by resource, verb and status code.
#[derive(Clone, Debug, Default)]
pub(crate) struct Counts(Vec<Count>);

#[derive(Clone, Debug)]
struct Count {
    code: u16,
    verb: &'static str,
    /// The group, version, resource and subresource.
    resource: [Words; 4],
    scope: &'static str,
    number: u64,
}

impl Counts {
    pub(crate) fn add(&mut self, request: &Request, result: &Result<Object, Status>) {
        let code = match result {
            Ok(_) if request.verb == Verb::Create => 201,
            Ok(_) => 200,
            Err(status) => status.reason.code(),
        };
        let (verb, scope) = (method(&request.verb), scope(request));
        let resource = [&request.group, &request.version, &request.resource, &request.subresource];
        let same = |count: &&mut Count| {
            // Lengths differ for most counts, and are quicker to compare than texts.
            count.code == code
                && count.resource.iter().zip(resource).all(|(known, part)| known.len() == part.len())
                && (count.verb, count.scope) == (verb, scope)
                && count.resource.iter().eq(resource.iter().copied())
        };
        match self.0.iter_mut().find(same) {
            Some(count) => count.number += 1,
            None => self.0.push(Count { code, verb, resource: resource.map(Clone::clone), scope, number: 1 }),
        }
    }
}

fn method(verb: &Verb) -> &'static str {
    match verb {
        Verb::Get => "GET",
        Verb::List => "LIST",
        Verb::Watch => "WATCH",
        Verb::Create => "POST",
        Verb::Update => "PUT",
        Verb::Patch(Patch::Apply { .. }) => "APPLY",
        Verb::Patch(_) => "PATCH",
        Verb::Delete => "DELETE",
        Verb::DeleteCollection => "DELETECOLLECTION",
    }
}

fn scope(request: &Request) -> &'static str {
    match (request.name.is_empty(), request.namespace.is_empty()) {
        (false, _) => "resource",
        (true, false) => "namespace",
        (true, true) => "cluster",
    }
}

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
    let requests = server.counts.0.iter().map(|count| {
        let Count { code, verb, resource: [group, version, resource, subresource], scope, number } = count;
        format!(
            "{{code=\"{code}\",component=\"apiserver\",dry_run=\"\",group=\"{group}\",resource=\"{resource}\",scope=\"{scope}\",subresource=\"{subresource}\",verb=\"{verb}\",version=\"{version}\"}} {number}"
        )
    });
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
