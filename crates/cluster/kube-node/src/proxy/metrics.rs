//! The metrics of kube-proxy that follow from its rules (`pkg/proxy/metrics`).

use kube_runtime::netfilter::Ruleset;
use net::{HttpRequest, HttpResponse};

pub(crate) const PORT: u16 = 10_249;
const RULES: &str = "kubeproxy_sync_proxy_rules_iptables_total";

/// Whether a request asks for the metrics of kube-proxy.
pub fn asks_for_metrics(request: &HttpRequest) -> bool {
    let port = || request.header("host")?.rsplit(':').next()?.parse().ok();
    request.target.split('?').next() == Some("/metrics") && port() == Some(PORT)
}

pub(crate) fn response(rules: &Ruleset) -> HttpResponse {
    let mut text = format!("# HELP {RULES} The number of iptables rules that kube-proxy owns.\n# TYPE {RULES} gauge\n");
    for (name, table) in [("filter", &rules.filter), ("nat", &rules.nat)] {
        text += &format!("{RULES}{{ip_family=\"IPv4\",table=\"{name}\"}} {}\n", table.count());
    }
    HttpResponse::new(200, "text/plain; version=0.0.4; charset=utf-8", &text)
}
