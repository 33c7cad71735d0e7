//! The flags of kube-controller-manager (`cmd/kube-controller-manager/names`).

use certificate::Certificate;
use kube_runtime::Invocation;
use kube_runtime::client::Cache;
use kube_runtime::clock::parse_duration;
use kube_runtime::invocation::NO_CERTIFICATES;
use kube_runtime::kubeconfig::Kubeconfig;
use sim::Micros;
use std::net::Ipv4Addr;
use std::str::FromStr;

/// The names of the controllers in the order of [`super::manager`], with their former names.
const NAMES: [&str; 35] = [
    "serviceaccount-controller",
    "root-ca-certificate-publisher-controller root-ca-cert-publisher",
    "node-ipam-controller nodeipam",
    "node-lifecycle-controller nodelifecycle",
    "node-lifecycle-controller nodelifecycle",
    "taint-eviction-controller",
    "deployment-controller",
    "replicaset-controller",
    "replicationcontroller-controller",
    "job-controller",
    "cronjob-controller",
    "daemonset-controller",
    "statefulset-controller",
    "endpoints-controller endpoint",
    "endpointslice-controller",
    "endpointslice-mirroring-controller endpointslicemirroring",
    "namespace-controller",
    "garbage-collector-controller garbagecollector",
    "pod-garbage-collector-controller podgc",
    "serviceaccount-token-controller",
    "ttl-after-finished-controller",
    "disruption-controller",
    "horizontal-pod-autoscaler-controller horizontalpodautoscaling",
    "resourcequota-controller",
    "token-cleaner-controller tokencleaner",
    "bootstrap-signer-controller bootstrapsigner",
    "certificatesigningrequest-signing-controller csrsigning",
    "persistentvolume-binder-controller",
    "persistentvolumeclaim-protection-controller pvc-protection",
    "persistentvolume-protection-controller pv-protection",
    "ephemeral-volume-controller",
    "clusterrole-aggregation-controller",
    "service-cidr-controller",
    "persistentvolume-attach-detach-controller attachdetach",
    "resourceclaim-controller resource-claim-controller",
];
/// Controllers that `*` does not enable.
const OFF: [&str; 2] = ["token-cleaner-controller", "bootstrap-signer-controller"];
/// Controllers of the real component that do not exist here.
const OTHERS: &str = "persistentvolume-expander csrapproving csrcleaner \
    certificatesigningrequest-approving certificatesigningrequest-cleaner ttl \
    legacy-serviceaccount-token-cleaner validatingadmissionpolicy-status service-lb service route node-route \
    cloud-node-lifecycle volumeattributesclass-protection storageversion-garbage-collector device-taint-eviction \
    selinux-warning storage-version-migrator podcertificaterequest-cleaner \
    kube-apiserver-serving-clustertrustbundle-publisher";

/// The main name of each controller, in the order in which they run.
pub(super) fn controller_names() -> impl Iterator<Item = &'static str> {
    NAMES.iter().filter_map(|names| names.split(' ').next())
}

/// The main name of the controller at a position in that order.
pub(super) fn controller_name(index: usize) -> Option<&'static str> {
    NAMES.get(index)?.split(' ').next()
}

fn is_called(names: &str, word: &str) -> bool {
    names.split(' ').any(|name| name == word || name.strip_suffix("-controller") == Some(word))
}

/// The enabled controllers.
///
/// # Errors
/// A name is unknown.
pub(super) fn controllers(invocation: &Invocation) -> Result<Vec<bool>, String> {
    let flag = invocation.flag("controllers").unwrap_or("*");
    let words = || flag.split(',').map(str::trim).filter(|word| !word.is_empty());
    let is_known = |word: &&str| {
        let name = word.trim_start_matches('-');
        name == "*"
            || NAMES.iter().any(|names| is_called(names, name))
            || OTHERS.split_whitespace().any(|other| name.strip_suffix("-controller").unwrap_or(name) == other)
    };
    let unknown = words().filter(|word| !is_known(word));
    let unknown: Vec<String> =
        unknown.map(|word| format!("{word:?} is not in the list of known controllers")).collect();
    match &unknown[..] {
        [] => {}
        [one] => return Err(one.clone()),
        all => return Err(format!("[{}]", all.join(", "))),
    }
    let is_on = |names: &str| {
        let named = words().find(|word| is_called(names, word.trim_start_matches('-')));
        let own = names.split(' ').next().unwrap_or_default();
        named.map_or_else(|| words().any(|word| word == "*") && !OFF.contains(&own), |word| !word.starts_with('-'))
    };
    Ok(NAMES.iter().map(|names| is_on(names)).collect())
}

/// The CAs of the controllers.
#[derive(Clone, Debug)]
pub(super) struct Trust {
    /// The certificates that every namespace gets (`--root-ca-file`).
    pub(super) root_ca: String,
    /// The CA that signs approved requests (`--cluster-signing-cert-file`).
    pub(super) signer: Option<Certificate>,
}

impl Trust {
    /// # Errors
    /// A file with a certificate or a key is missing or invalid.
    pub(super) fn new(invocation: &Invocation) -> Result<Self, String> {
        let key = invocation.given("service-account-private-key-file").map(|path| invocation.private_key(path));
        key.transpose().map_err(|why| format!("error reading key for service account token controller: {why}"))?;
        let root_ca = match (invocation.given("root-ca-file"), invocation.given("kubeconfig")) {
            (Some(path), _) => {
                let failed = |why: &str| format!("error parsing root-ca-file at {path}: {why}");
                let pem = invocation.read(path).map_err(|why| failed(&why))?;
                Certificate::read(pem).ok_or_else(|| failed(NO_CERTIFICATES))?;
                String::from_utf8_lossy(pem).into_owned()
            }
            (None, Some(path)) => {
                Kubeconfig::load(invocation, path)?.target.tls.roots.iter().map(|root| root.short().0).collect()
            }
            (None, None) => String::new(),
        };
        let (certificate, key) = ("cluster-signing-cert-file", "cluster-signing-key-file");
        let Some(path) = invocation.given(key).and(invocation.given(certificate)) else {
            return Ok(Self { root_ca, signer: None });
        };
        let step = "failed to start kubernetes.io/kubelet-serving certificate controller: error reading CA cert file";
        let signer = invocation.key_pair(certificate, key).map_err(|why| format!("{step} {path:?}: {why}"))?;
        Ok(Self { root_ca, signer })
    }
}

/// The number of ranges in kubeadm's default, which grows with a large cluster.
const MOST_RANGES: u32 = 1 << 16;

/// The pod address range of the cluster and the size of each node's part (`--cluster-cidr`, `--node-cidr-mask-size`).
#[derive(Clone, Copy, Debug)]
pub(super) struct Ranges {
    first: u32,
    /// The prefix length of the cluster's range.
    whole: u32,
    /// The prefix length of a node's range.
    mask: u32,
    /// The number of ranges; `None` if nodes get none (`--allocate-node-cidrs`).
    pub(super) count: Option<u32>,
}

impl Default for Ranges {
    fn default() -> Self {
        Self { first: u32::from(Ipv4Addr::new(10, 244, 0, 0)), whole: 16, mask: 24, count: Some(MOST_RANGES) }
    }
}

impl Ranges {
    /// # Errors
    /// The cluster has no valid range, or a node's range is larger.
    pub(super) fn new(invocation: &Invocation) -> Result<Self, String> {
        let usual = Self::default();
        if invocation.switch("allocate-node-cidrs") != Some(true) {
            return Ok(Self { count: None, ..usual });
        }
        let range = invocation.flag("cluster-cidr").and_then(|ranges| ranges.split(',').next()).unwrap_or_default();
        let parsed = cidr::parse_v4(range).map(|range| (u32::from(range.addr()), u32::from(range.prefix_len())));
        let (first, whole) = parsed.ok_or_else(|| format!("invalid CIDR[0]: <nil> (invalid CIDR address: {range})"))?;
        let flags = ["node-cidr-mask-size-ipv4", "node-cidr-mask-size"];
        let mask = flags.iter().find_map(|flag| invocation.flag(flag)?.parse().ok()).unwrap_or(usual.mask);
        if mask < whole || mask > 32 {
            return Err("the subnet mask size must be greater than or equal to the cluster CIDR mask size".into());
        }

        let count = if (first, whole) == (usual.first, 16) { MOST_RANGES } else { 1 << (mask - whole).min(16) };
        Ok(Self { first, whole, mask, count: Some(count) })
    }

    /// Checks the ranges that nodes already have (`pkg/controller/nodeipam/ipam`, `NewCIDRRangeAllocator`).
    ///
    /// # Errors
    /// One is outside the cluster's range.
    pub(super) fn check_nodes(self, nodes: &Cache) -> Result<(), String> {
        let Some(count) = self.count else { return Ok(()) };
        let Ok(cluster) = cidr::Ipv4Net::new(self.first.into(), self.whole as u8) else { return Ok(()) };
        let has_grown = count == MOST_RANGES && nodes.all().count() as u64 > 1 << (self.mask - self.whole);
        if has_grown {
            return Ok(());
        }

        for node in nodes.all() {
            let Some(range) = cidr::parse_v4(node.text("/spec/podCIDR")) else { continue };
            if !cluster.contains(&range) && !range.contains(&cluster) {
                let step = format!("failed to mark cidr[{range}] at idx [0] as occupied for node: {}", node.name());
                return Err(format!("{step}: cidr {range} is out the range of cluster cidr {}", cluster.trunc()));
            }
        }
        Ok(())
    }

    /// The range with this number. In large clusters, the numbers can exceed the cluster's range; the addresses then
    /// keep their first byte.
    pub(super) fn nth(self, number: u32) -> String {
        let beyond = number.wrapping_shl(32 - self.mask.clamp(1, 32));
        let address = self.first & 0xff00_0000 | self.first.wrapping_add(beyond) & 0x00ff_ffff;
        format!("{}/{}", Ipv4Addr::from(address), self.mask)
    }
}

/// How nodes and the load of workloads are monitored, and how quickly failed nodes lose their pods.
#[derive(Clone, Copy, Debug)]
pub(super) struct Monitoring {
    /// The interval between checks of all nodes (`--node-monitor-period`).
    pub(super) period: Micros,
    /// The time without a heartbeat after which a node's state is unknown (`--node-monitor-grace-period`).
    pub(super) grace: Micros,
    /// How many nodes of a zone lose their pods in a second (`--node-eviction-rate`).
    rate: f32,
    /// The same in a large zone of which a great part has failed (`--secondary-node-eviction-rate`).
    secondary_rate: f32,
    /// How great that part is (`--unhealthy-zone-threshold`).
    threshold: f32,
    /// A zone with more nodes is large (`--large-cluster-size-threshold`).
    large: usize,
    /// The interval between two decisions of an autoscaler (`--horizontal-pod-autoscaler-sync-period`).
    pub(super) autoscaler_period: Micros,
    /// How long the load must allow fewer pods before an autoscaler scales down
    /// (`--horizontal-pod-autoscaler-downscale-stabilization`).
    pub(super) downscale_window: Micros,
}

impl Default for Monitoring {
    fn default() -> Self {
        Self::new(&Invocation::default())
    }
}

impl Monitoring {
    pub(super) fn new(invocation: &Invocation) -> Self {
        fn number<T: FromStr>(invocation: &Invocation, name: &str, usual: T) -> T {
            invocation.flag(name).and_then(|value| value.parse().ok()).unwrap_or(usual)
        }
        let duration = |name, usual| {
            let given = invocation.flag(name).and_then(parse_duration);
            given.filter(|span| *span > Micros::ZERO).unwrap_or(Micros::secs(usual))
        };
        Self {
            period: duration("node-monitor-period", 5),
            grace: duration("node-monitor-grace-period", 50),
            rate: number(invocation, "node-eviction-rate", 0.1),
            secondary_rate: number(invocation, "secondary-node-eviction-rate", 0.01),
            threshold: number(invocation, "unhealthy-zone-threshold", 0.55),
            large: number(invocation, "large-cluster-size-threshold", 50),
            autoscaler_period: duration("horizontal-pod-autoscaler-sync-period", 15).max(Micros::secs(1)),
            downscale_window: invocation
                .flag("horizontal-pod-autoscaler-downscale-stabilization")
                .and_then(parse_duration)
                .unwrap_or(Micros::secs(300)),
        }
    }

    /// The time between the evictions of two nodes in a zone with so many nodes that are ready and that are not. `None`
    /// if there are no evictions.
    pub(super) fn pause(&self, ready: usize, failed: usize) -> Option<Micros> {
        let is_disrupted = ready > 0 && failed > 2 && failed as f32 / (ready + failed) as f32 >= self.threshold;
        let rate = match is_disrupted {
            true if ready + failed > self.large => self.secondary_rate,
            true => 0.0,
            false => self.rate,
        };
        (rate > 0.0).then(|| Micros((1e6 / rate) as u64))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn eviction_rate_is_reduced_when_most_nodes_of_a_zone_have_failed() {
        let pause = |flags: &str, ready, failed| {
            let arguments = flags.split(' ').map(str::to_owned).collect();
            let monitoring = Monitoring::new(&Invocation { arguments, ..Invocation::default() });
            monitoring.pause(ready, failed).map(Micros::as_secs)
        };
        let usual = [(4, 1), (1, 2), (2, 3), (9, 11), (10, 10), (20, 31), (0, 3)]
            .map(|(ready, failed)| pause("", ready, failed));
        assert_eq!(usual, [Some(10), Some(10), None, None, Some(10), Some(100), Some(10)]);
        let flags = "--node-eviction-rate=0.5 --unhealthy-zone-threshold=0.8 --large-cluster-size-threshold=4";
        assert_eq!([(2, 3), (1, 4)].map(|(ready, failed)| pause(flags, ready, failed)), [Some(2), Some(100)]);
    }

    fn check(flag: &str, expected: Result<&str, &str>) {
        let arguments = vec!["kube-controller-manager".to_owned(), format!("--controllers={flag}")];
        let found = controllers(&Invocation { arguments, ..Invocation::default() });
        // The controllers that kubeadm enables but this flag does not.
        let off = found.map(|on| {
            let off = NAMES.iter().zip(on).filter(|(_, is_on)| !is_on);
            off.map(|(names, _)| names.split(' ').next().unwrap_or_default()).collect::<Vec<_>>().join(" ")
        });
        assert_eq!(off.as_deref().map_err(String::as_str), expected, "{flag}");
    }

    #[test]
    fn pod_cidr_of_a_node_is_a_subnet_of_the_cluster_cidr() {
        let part = |flags: &str, number| {
            let flags = format!("--allocate-node-cidrs --cluster-cidr=10.244.0.0/16 {flags}");
            let arguments = flags.split(' ').map(str::to_owned).collect();
            Ranges::new(&Invocation { arguments, ..Invocation::default() }).map(|ranges| ranges.nth(number))
        };
        assert_eq!(part("", 3).as_deref(), Ok("10.244.3.0/24"));
        assert_eq!(part("", 12 * 256).as_deref(), Ok("10.0.0.0/24"));
        assert_eq!(part("--cluster-cidr=10.9.0.0/16 --node-cidr-mask-size=25", 3).as_deref(), Ok("10.9.1.128/25"));
        assert!(part("--cluster-cidr=10.9.0.0/16 --node-cidr-mask-size=12", 0).is_err());
    }

    #[test]
    fn controllers_flag_enables_and_disables_controllers() {
        check("*,bootstrapsigner,tokencleaner", Ok(""));
        check("*", Ok("token-cleaner-controller bootstrap-signer-controller"));
        check(
            "*,bootstrapsigner,tokencleaner,-cronjob-controller,-podgc",
            Ok("cronjob-controller pod-garbage-collector-controller"),
        );
        check("*,-ttl,nope", Err("\"nope\" is not in the list of known controllers"));
    }
}
