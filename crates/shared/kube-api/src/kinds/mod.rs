//! The kinds of the API. Each file contains what the OpenAPI document does not describe about a kind.
//!
//! Fields, verbs and subresources are in `facts.txt`. Kinds without a file here have no further rules.

use std::fmt;

use json::{Value, json};

use crate::Object;
use crate::table::{Column, PLAIN as PLAIN_COLUMNS};
use crate::validate::{Faults, names};

mod apiservices;
mod certificatesigningrequests;
mod clustertrustbundles;
mod componentstatuses;
mod configmaps;
mod controllerrevisions;
mod cronjobs;
mod csidrivers;
mod csinodes;
mod customresourcedefinitions;
mod daemonsets;
mod deployments;
mod endpoints;
mod endpointslices;
mod events;
mod flowschemas;
mod horizontalpodautoscalers;
mod ingressclasses;
mod ingresses;
mod ipaddresses;
mod jobs;
mod leases;
mod limitranges;
mod mutatingadmissionpolicies;
mod mutatingadmissionpolicybindings;
mod mutatingwebhookconfigurations;
mod namespaces;
mod networkpolicies;
mod nodes;
mod persistentvolumeclaims;
mod persistentvolumes;
mod poddisruptionbudgets;
mod pods;
mod podtemplates;
mod prelude;
mod priorityclasses;
mod prioritylevelconfigurations;
mod replicasets;
mod replicationcontrollers;
mod resourceclaims;
mod resourcequotas;
mod rolebindings;
mod roles;
mod runtimeclasses;
mod secrets;
mod serviceaccounts;
mod servicecidrs;
mod services;
mod statefulsets;
mod storageclasses;
mod validatingadmissionpolicies;
mod validatingadmissionpolicybindings;
mod validatingwebhookconfigurations;
mod volumeattachments;
mod volumeattributesclasses;

pub use certificatesigningrequests::signing_status;
pub use events::NOTE_LIMIT;
pub use namespaces::{POD_SECURITY_LABELS, POD_SECURITY_LEVELS};

/// The behavior of a kind beyond its schema. Upstream: the strategies in `pkg/registry`, `defaults.go` and
/// `validation.go` in `pkg/apis`, and `pkg/printers`.
pub struct Strategy {
    pub short_names: &'static [&'static str],
    /// `all`, for kinds that `kubectl get all` shows.
    pub categories: &'static [&'static str],
    /// The directory of its objects in etcd below `/registry/`; empty if it has the resource's name.
    pub directory: &'static str,
    /// Whether `metadata.generation` counts the changes of the desired state.
    pub has_generation: bool,
    /// Returns the problems with a name.
    pub(crate) name: fn(&str) -> Vec<String>,
    /// Sets default values.
    pub(crate) defaults: fn(&mut Value),
    /// The fields that are written as `null` when they have no value: those without `omitempty` in Go.
    pub(crate) nulls: &'static [&'static str],
    /// Returns the initial status of an object from the one that the client sent.
    pub(crate) first_status: fn(&Value) -> Value,
    /// Prepares an object for its creation.
    pub(crate) prepare_create: fn(&mut Value),
    /// Prepares an update through this subresource. The last argument is the old object.
    pub(crate) prepare_update: fn(&str, &mut Value, &Value),
    /// Validates the content.
    pub(crate) check: fn(&Value, &mut Faults),
    /// Validates what only has to hold on creation.
    pub(crate) check_new: fn(&Value, &mut Faults),
    /// Validates a change through this subresource against the old object.
    pub(crate) check_change: fn(&str, &Value, &Object, &mut Faults),
    /// Validates the status in an update through that subresource.
    pub(crate) check_status: fn(&Value, &mut Faults),
    /// The columns of `kubectl get`.
    pub(crate) columns: &'static [Column],
    /// How its objects are converted, if they are stored as those of another group.
    pub conversion: Option<Conversion>,
}

/// Converts objects between the form that clients use and the stored one, to which columns and selectors refer.
#[derive(Clone, Copy, Debug)]
pub struct Conversion {
    pub to_stored: fn(&Value) -> Value,
    pub from_stored: fn(&Value) -> Value,
}

/// A kind without special behavior.
pub const PLAIN: Strategy = Strategy {
    short_names: &[],
    categories: &[],
    directory: "",
    has_generation: false,
    name: names::subdomain_1123,
    defaults: |_| {},
    nulls: &[],
    first_status: |_| json!({}),
    prepare_create: |_| {},
    prepare_update: |_, _, _| {},
    check: |_, _| {},
    check_new: |_, _| {},
    check_change: |_, _, _, _| {},
    check_status: |_, _| {},
    columns: PLAIN_COLUMNS,
    conversion: None,
};

/// The strategy of custom resources and of kinds without a file.
pub static CUSTOM: Strategy = PLAIN;

impl fmt::Debug for Strategy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Strategy").field("short_names", &self.short_names).finish_non_exhaustive()
    }
}

/// Strategies are equal if they are the same static.
impl PartialEq for Strategy {
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self, other)
    }
}

impl Eq for Strategy {}

/// All kinds with a file, by group and plural.
static STRATEGIES: &[(&str, &str, &Strategy)] = &[
    ("", "componentstatuses", &componentstatuses::STRATEGY),
    ("", "configmaps", &configmaps::STRATEGY),
    ("", "endpoints", &endpoints::STRATEGY),
    ("", "events", &events::STRATEGY),
    ("", "limitranges", &limitranges::STRATEGY),
    ("", "namespaces", &namespaces::STRATEGY),
    ("", "nodes", &nodes::STRATEGY),
    ("", "persistentvolumeclaims", &persistentvolumeclaims::STRATEGY),
    ("", "persistentvolumes", &persistentvolumes::STRATEGY),
    ("", "pods", &pods::STRATEGY),
    ("", "podtemplates", &podtemplates::STRATEGY),
    ("", "replicationcontrollers", &replicationcontrollers::STRATEGY),
    ("", "resourcequotas", &resourcequotas::STRATEGY),
    ("", "secrets", &secrets::STRATEGY),
    ("", "serviceaccounts", &serviceaccounts::STRATEGY),
    ("", "services", &services::STRATEGY),
    ("admissionregistration.k8s.io", "mutatingadmissionpolicies", &mutatingadmissionpolicies::STRATEGY),
    ("admissionregistration.k8s.io", "mutatingadmissionpolicybindings", &mutatingadmissionpolicybindings::STRATEGY),
    ("admissionregistration.k8s.io", "mutatingwebhookconfigurations", &mutatingwebhookconfigurations::STRATEGY),
    ("admissionregistration.k8s.io", "validatingadmissionpolicies", &validatingadmissionpolicies::STRATEGY),
    ("admissionregistration.k8s.io", "validatingadmissionpolicybindings", &validatingadmissionpolicybindings::STRATEGY),
    ("admissionregistration.k8s.io", "validatingwebhookconfigurations", &validatingwebhookconfigurations::STRATEGY),
    ("apiextensions.k8s.io", "customresourcedefinitions", &customresourcedefinitions::STRATEGY),
    ("apiregistration.k8s.io", "apiservices", &apiservices::STRATEGY),
    ("apps", "controllerrevisions", &controllerrevisions::STRATEGY),
    ("apps", "daemonsets", &daemonsets::STRATEGY),
    ("apps", "deployments", &deployments::STRATEGY),
    ("apps", "replicasets", &replicasets::STRATEGY),
    ("apps", "statefulsets", &statefulsets::STRATEGY),
    ("autoscaling", "horizontalpodautoscalers", &horizontalpodautoscalers::STRATEGY),
    ("batch", "cronjobs", &cronjobs::STRATEGY),
    ("batch", "jobs", &jobs::STRATEGY),
    ("certificates.k8s.io", "certificatesigningrequests", &certificatesigningrequests::STRATEGY),
    ("certificates.k8s.io", "clustertrustbundles", &clustertrustbundles::STRATEGY),
    ("coordination.k8s.io", "leases", &leases::STRATEGY),
    ("discovery.k8s.io", "endpointslices", &endpointslices::STRATEGY),
    ("events.k8s.io", "events", &events::NEWER),
    ("flowcontrol.apiserver.k8s.io", "flowschemas", &flowschemas::STRATEGY),
    ("flowcontrol.apiserver.k8s.io", "prioritylevelconfigurations", &prioritylevelconfigurations::STRATEGY),
    ("networking.k8s.io", "ingressclasses", &ingressclasses::STRATEGY),
    ("networking.k8s.io", "ingresses", &ingresses::STRATEGY),
    ("networking.k8s.io", "ipaddresses", &ipaddresses::STRATEGY),
    ("networking.k8s.io", "networkpolicies", &networkpolicies::STRATEGY),
    ("networking.k8s.io", "servicecidrs", &servicecidrs::STRATEGY),
    ("node.k8s.io", "runtimeclasses", &runtimeclasses::STRATEGY),
    ("policy", "poddisruptionbudgets", &poddisruptionbudgets::STRATEGY),
    ("rbac.authorization.k8s.io", "clusterrolebindings", &rolebindings::STRATEGY),
    ("rbac.authorization.k8s.io", "clusterroles", &roles::STRATEGY),
    ("rbac.authorization.k8s.io", "rolebindings", &rolebindings::STRATEGY),
    ("rbac.authorization.k8s.io", "roles", &roles::STRATEGY),
    ("resource.k8s.io", "resourceclaims", &resourceclaims::STRATEGY),
    ("resource.k8s.io", "resourceclaimtemplates", &resourceclaims::TEMPLATE),
    ("scheduling.k8s.io", "priorityclasses", &priorityclasses::STRATEGY),
    ("storage.k8s.io", "csidrivers", &csidrivers::STRATEGY),
    ("storage.k8s.io", "csinodes", &csinodes::STRATEGY),
    ("storage.k8s.io", "storageclasses", &storageclasses::STRATEGY),
    ("storage.k8s.io", "volumeattachments", &volumeattachments::STRATEGY),
    ("storage.k8s.io", "volumeattributesclasses", &volumeattributesclasses::STRATEGY),
];

/// The strategy of a built-in resource.
pub(crate) fn of(group: &str, plural: &str) -> &'static Strategy {
    let found = STRATEGIES.iter().find(|(of_group, of_plural, _)| *of_group == group && *of_plural == plural);
    found.map_or(&CUSTOM, |(_, _, strategy)| strategy)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::served;

    #[test]
    fn every_strategy_is_of_a_resource_that_exists() {
        let known = served("v1.999");
        for (group, plural, _) in STRATEGIES {
            assert!(known.iter().any(|one| one.is(group, plural)), "{plural}.{group}");
        }
    }
}
