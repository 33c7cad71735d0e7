//! `--runtime-config`: which groups, versions and resources the server offers over HTTP
//! (`staging/src/k8s.io/apiserver/pkg/server/resourceconfig`).

use crate::gates::parse_bool;
use kube_api::{Resource, built_in};
use kube_runtime::Invocation;

/// The groups that only have alpha or beta versions, which are not simulated.
const OTHERS: [&str; 2] = ["internal.apiserver.k8s.io", "storagemigration.k8s.io"];

/// The keys of the flag with their values: `api/all`, `apps/v1`, `apps/v1/daemonsets`. The core group has an empty name.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Offered(Vec<(String, bool)>);

impl Offered {
    /// # Errors
    /// A key or a value is invalid, in the words of the real server.
    pub(super) fn read(invocation: &Invocation) -> Result<Self, String> {
        let entry = |pair: &str| {
            let (key, value) = pair.split_once('=').unwrap_or((pair, "true"));
            let is_on = parse_bool(value).map_err(|why| format!("invalid value of {key}: {value}, {why}"))?;
            let key = if matches!(key, "v1" | "api/v1" | "api/legacy") { "/v1" } else { key };
            let (group, _) = key.split_once('/').ok_or_else(|| format!("runtime-config invalid key {key}"))?;
            let is_known = group == "api" || OTHERS.contains(&group) || built_in().iter().any(|one| one.group == group);
            if is_known { Ok((key.to_owned(), is_on)) } else { Err(format!("unknown api groups {group}")) }
        };
        let pairs = invocation.flag("runtime-config").unwrap_or_default().split(',').map(str::trim);
        let all: Vec<(String, bool)> = pairs.filter(|pair| !pair.is_empty()).map(entry).collect::<Result<_, _>>()?;
        match &all[..] {
            [(key, false)] if key == "api/all" => Err("invalid key with only api/all=false".into()),
            _ => Ok(Self(all)),
        }
    }

    /// Whether a resource is enabled. The most specific key decides.
    pub(super) fn has(&self, resource: &Resource) -> bool {
        if self.0.is_empty() || resource.custom || resource.group == crate::aggregation::METRICS {
            return true;
        }
        let version = format!("{}/{}", resource.group, resource.version);
        let keys = [&format!("{version}/{}", resource.plural), &version, "api/ga", "api/all"];
        keys.iter().find_map(|key| self.0.iter().rfind(|(known, _)| known == key)).is_none_or(|(_, is_on)| *is_on)
    }
}
