//! The rules for upgrades (`cmd/kubeadm/app/phases/upgrade/policy.go`, `compute.go`).

use program::installed::newest;

/// The numbers of a version such as `v1.36.2`.
pub(crate) fn numbers(version: &str) -> (u32, u32, u32) {
    let mut parts = version.trim_start_matches('v').split('.').map(|part| part.parse().unwrap_or(0));
    let mut next = || parts.next().unwrap_or(0);
    (next(), next(), next())
}

/// The newest patch release for the minor release of a version.
pub(super) fn latest(version: &str) -> String {
    let (major, minor, patch) = numbers(version);
    format!("v{major}.{minor}.{}", newest(minor).unwrap_or(patch).max(patch))
}

/// A possible target version, and its label in `plan`.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Target {
    pub(super) what: String,
    pub(super) version: String,
}

/// The versions to which a cluster can be upgraded with this kubeadm or a newer patch release of it.
pub(super) fn targets(cluster: &str, kubeadm: &str) -> Vec<Target> {
    let (_, minor, _) = numbers(cluster);
    let own = Target { what: format!("version in the v1.{minor} series"), version: latest(cluster) };
    let next = Target { what: "stable version".to_owned(), version: latest(kubeadm) };
    let is_newer = numbers(kubeadm).1 > minor;
    let all = [Some(own), is_newer.then_some(next)];
    all.into_iter().flatten().filter(|target| numbers(&target.version) > numbers(cluster)).collect()
}

/// The reasons why a cluster cannot be upgraded to a version.
#[derive(Default)]
pub(super) struct Faults {
    pub(super) fatal: Vec<String>,
    /// Those that `--force` overrides.
    pub(super) skippable: Vec<String>,
}

/// Checks the versions (`EnforceVersionPolicies`).
pub(super) fn faults(cluster: &str, kubeadm: &str, wanted: &str, kubelets: &[String]) -> Faults {
    let ((_, from, _), (major, own, _), (_, to, _)) = (numbers(cluster), numbers(kubeadm), numbers(wanted));
    let mut faults = Faults::default();

    // `MinimumControlPlaneVersion` is the minor release before kubeadm's, but the message names that of the cluster.
    if to < own.saturating_sub(1) {
        faults.fatal.push(format!(
            "Specified version to upgrade to {wanted:?} is equal to or lower than the minimum supported version {cluster:?}. Please specify a higher version to upgrade to"
        ));
    }
    if to > from + 1 {
        faults.fatal.push(format!(
            "Specified version to upgrade to {wanted:?} is too high; kubeadm can upgrade only 1 minor version at a time"
        ));
    } else if to < from.saturating_sub(1) {
        faults.fatal.push(format!(
            "Specified version to downgrade to {wanted:?} is too low; kubeadm can downgrade only 1 minor version at a time"
        ));
    }

    if to > own {
        faults.fatal.push(format!(
            "Specified version to upgrade to {wanted:?} is at least one minor release higher than the kubeadm minor release ({to} > {own}). Such an upgrade is not supported"
        ));
    } else if numbers(wanted) > numbers(kubeadm) {
        faults.skippable.push(format!(
            "Specified version to upgrade to {wanted:?} is higher than the kubeadm version {kubeadm:?}. Upgrade kubeadm first using the tool you used to install kubeadm"
        ));
    } else if to < own {
        faults
            .skippable
            .push(format!("Kubeadm version {kubeadm} can only be used to upgrade to Kubernetes version {major}.{own}"));
    }

    // A kubelet can be up to three minor releases older than its API server.
    let old: Vec<&str> = kubelets.iter().filter(|version| numbers(version).1 + 3 < to).map(String::as_str).collect();
    if !old.is_empty() {
        faults.skippable.push(format!(
            "There are kubelets in this cluster that are too old that have these versions [{}]",
            old.join(" ")
        ));
    }
    faults
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(cluster: &str, kubeadm: &str, expected: &[&str]) {
        let found: Vec<String> = targets(cluster, kubeadm).into_iter().map(|target| target.version).collect();
        assert_eq!(found, expected, "{cluster} with {kubeadm}");
    }

    #[test]
    fn upgrade_plan_contains_the_latest_patch_and_the_next_minor_release() {
        let (last, next) = (latest("v1.36.0"), latest("v1.37.0"));
        check("v1.36.2", "v1.36.2", &[&last]);
        check("v1.36.2", "v1.37.0", &[&last, &next]);
        check(&next, &next, &[]);
    }

    #[test]
    fn upgrade_requires_the_matching_kubeadm_and_cannot_skip_a_minor_release() {
        let faults = |cluster, kubeadm, wanted| {
            let found = faults(cluster, kubeadm, wanted, &["v1.36.2".into()]);
            (found.fatal.len(), found.skippable.len())
        };
        assert_eq!(faults("v1.36.2", "v1.36.4", "v1.36.4"), (0, 0));
        assert_eq!(faults("v1.36.2", "v1.37.1", "v1.37.1"), (0, 0));
        assert_eq!(faults("v1.36.2", "v1.36.2", "v1.36.4"), (0, 1), "kubeadm is older");
        assert_eq!(faults("v1.36.2", "v1.37.1", "v1.36.4"), (0, 1), "kubeadm is newer");
        assert_eq!(faults("v1.36.2", "v1.38.0", "v1.38.0"), (1, 0), "two releases at once");
    }
}
