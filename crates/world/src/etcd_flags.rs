//! The flags of the etcd members that a lab or a kubelet starts.

use etcd::server::Config;

/// The defaults of the flags in [`set_flag`] that matter after a member's first start.
pub(crate) const DEFAULTS: [(&str, &str); 7] = [
    ("force-new-cluster", "false"),
    ("max-request-bytes", "1572864"),
    ("max-txn-ops", "128"),
    ("pre-vote", "true"),
    ("quota-backend-bytes", "0"),
    ("snapshot-count", "10000"),
    ("strict-reconfig-check", "true"),
];

/// Applies a flag of `etcd` to a configuration. Flags that are irrelevant to the simulation are ignored.
pub(crate) fn set_flag(config: &mut Config, flag: &str, value: &str) {
    match flag {
        "quota-backend-bytes" => config.quota_backend_bytes = value.parse().unwrap_or(0),
        "enable-v2" => config.enable_v2 = value != "false",
        "snapshot-count" => config.snapshot_count = value.parse().unwrap_or(config.snapshot_count),
        "max-request-bytes" => config.max_request_bytes = value.parse().unwrap_or(config.max_request_bytes),
        "max-txn-ops" => config.max_txn_ops = value.parse().unwrap_or(config.max_txn_ops),
        "pre-vote" => config.pre_vote = value != "false",
        "strict-reconfig-check" => config.strict_reconfig_check = value != "false",
        "force-new-cluster" => config.force_new_cluster = value != "false",
        "initial-cluster" => {
            let members = value.split(',').filter_map(|member| member.split_once('='));
            config.initial_cluster = members.map(|(name, url)| (name.to_owned(), url.to_owned())).collect();
        }
        "initial-cluster-state" => config.join_existing = value == "existing",
        "advertise-client-urls" => config.advertise_client_urls = value.split(',').map(str::to_owned).collect(),
        _ => {}
    }
}
