//! The resources that cannot be watched, because one of their values cannot be read
//! (`staging/src/k8s.io/apiserver/pkg/storage/cacher`). The real server has a cache for each resource. It retries the
//! unreadable event for a while, even if the key is repaired, and then starts over with a list.

use sim::{Micros, Time};

use crate::codec::Owner;

/// The kinds that the server's admission plugins, authorizers and controllers watch through shared informers.
const INFORMED: &str = "CSIDriver ClusterRole ClusterRoleBinding EndpointSlice FlowSchema IPAddress IngressClass \
    LimitRange MutatingWebhookConfiguration Namespace Node PersistentVolume PersistentVolumeClaim Pod PriorityClass \
    PriorityLevelConfiguration ResourceQuota ResourceSlice Role RoleBinding RuntimeClass Secret Service ServiceAccount \
    ServiceCIDR StorageClass ValidatingAdmissionPolicy ValidatingAdmissionPolicyBinding ValidatingWebhookConfiguration \
    VolumeAttachment";

/// How long the event is retried (`MaxInternalErrorRetryDuration`).
pub(super) const STALL: Micros = Micros::secs(30);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Outage {
    /// Watches stay open, but get nothing after this revision.
    Stalled { revision: i64, until: Time },
    /// The list fails, so watches are refused.
    Down,
    /// The same, ever since the server has started.
    NeverListed,
}

/// The outages, each with the key prefix of its resource.
#[derive(Clone, Debug, Default)]
pub(super) struct Outages(pub(super) Vec<(String, Outage)>);

impl Outages {
    /// The outage that affects a key, or the prefix of a watch.
    pub(super) fn at(&self, key: &str) -> Option<Outage> {
        self.0.iter().find(|(prefix, _)| key.starts_with(prefix)).map(|(_, outage)| *outage)
    }

    /// When the next stall ends.
    pub(super) fn next_list(&self) -> Option<Time> {
        let ends = self.0.iter().filter_map(|(_, outage)| match outage {
            Outage::Stalled { until, .. } => Some(*until),
            Outage::Down | Outage::NeverListed => None,
        });
        ends.min()
    }

    /// Why the readiness check `informer-sync` fails.
    pub(super) fn informer_failure(&self) -> Option<String> {
        let mut waiting = Vec::new();
        for (prefix, outage) in &self.0 {
            if *outage == Outage::NeverListed
                && let Some(Owner::BuiltIn(resource)) = Owner::of(prefix)
                && INFORMED.split(' ').any(|kind| kind == resource.kind)
            {
                waiting.push(format!("*{}.{}", resource.version, resource.kind));
            }
        }
        (!waiting.is_empty()).then(|| format!("{} informers not started yet: [{}]", waiting.len(), waiting.join(" ")))
    }
}
