//! The flags of an etcd member that runs in a static pod, or that a lab has prepared.

use etcd::server::Config;
use kube_runtime::clock::parse_duration;

/// The defaults of the flags in [`set_flag`] that matter after a member's first start.
pub(crate) const DEFAULTS: [(&str, &str); 9] = [
    ("corrupt-check-time", "0s"),
    ("initial-corrupt-check", "false"),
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
    match flag.trim_start_matches("experimental-") {
        "corrupt-check-time" => config.corrupt_check_time = parse_duration(value).map_or(0, |interval| interval.0),
        "initial-corrupt-check" => config.initial_corrupt_check = value != "false",
        "feature-gates" => {
            config.initial_corrupt_check |= value.split(',').any(|gate| gate == "InitialCorruptCheck=true")
        }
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
