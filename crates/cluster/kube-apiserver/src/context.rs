//! What admission and the computation of a change can use.

use json::Value;
use sim::Time;

use crate::cache::Cache;
use crate::config::Config;
use crate::conversion::Conversions;
use crate::progress::Progress;
use kube_api::validate::Faults;
use kube_api::{Resource, Status};
use kube_runtime::Clock;
use protocol::decisions::ApiStage;

/// The input for computing a change.
pub(super) struct Context<'a> {
    pub(super) cache: &'a Cache,
    pub(super) conversions: &'a Conversions,
    pub(super) config: &'a Config,
    pub(super) clock: Clock,
    pub(super) now: Time,
    pub(super) random: &'a mut dyn FnMut() -> u64,
    /// The generated part of a name, if it is given instead of random.
    pub(super) name: Option<String>,
    /// Warnings for the client.
    pub(super) warnings: Vec<String>,
    /// Whether a webhook has changed the requested object.
    pub(super) is_changed: bool,
    pub(super) progress: Progress,
    /// Whether to record what admission changes, which takes a copy of the object.
    pub(super) records_mutations: bool,
}

impl Context<'_> {
    /// Runs mutating admission, and records its effect.
    pub(super) fn mutate(
        &mut self,
        object: &mut Value,
        admit: impl FnOnce(&mut Self, &mut Value) -> Result<(), Status>,
    ) -> Result<(), Status> {
        let before = self.records_mutations.then(|| object.clone());
        self.progress.stage = ApiStage::Mutation;
        admit(self, object)?;

        if let Some(before) = before {
            self.progress.record_mutation(&before, object);
        }
        self.progress.stage = ApiStage::Validation;
        Ok(())
    }

    /// Refuses privileged containers without `--allow-privileged` (`ValidateSecurityContext`).
    pub(super) fn check_privileged(&self, resource: &Resource, object: &Value, faults: &mut Faults) {
        if self.config.allows_privileged || resource.custom {
            return;
        }
        for path in ["spec", "template.spec", "spec.template.spec", "spec.jobTemplate.spec.template.spec"] {
            let spec = path.split('.').fold(object, |parent, name| &parent[name]);
            for list in ["containers", "initContainers", "ephemeralContainers"] {
                let all = spec[list].items().iter().enumerate();
                for (at, _) in all.filter(|(_, container)| container["securityContext"]["privileged"] == true) {
                    faults.forbidden(
                        &format!("{path}.{list}[{at}].securityContext.privileged"),
                        "disallowed by cluster policy",
                    );
                }
            }
        }
    }
}
