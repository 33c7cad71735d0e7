//! The releases of Kubernetes and etcd, as sessions and content name them. A test of `world` compares them with those
//! that the simulation runs.

use serde::{Deserialize, Serialize};
use std::str::FromStr;

/// The minor release of Kubernetes in a new cluster.
pub const KUBERNETES_MINOR: &str = "1.36";
/// Its full version, without the `v`.
pub const KUBERNETES_VERSION: &str = "1.36.2";
/// The minor release to which you can upgrade that cluster.
pub const KUBERNETES_NEXT: &str = "1.37";
/// The full version of [`EtcdRelease::CURRENT`].
pub const ETCD_VERSION: &str = "3.6.11";

/// A minor release of etcd that a world can begin with. It is stored, so add variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum EtcdRelease {
    V3_3,
    V3_4,
    V3_5,
    V3_6,
    V3_7,
}

impl EtcdRelease {
    /// All releases, oldest first.
    pub const ALL: [Self; 5] = [Self::V3_3, Self::V3_4, Self::V3_5, Self::V3_6, Self::V3_7];
    /// The release that kubeadm of [`KUBERNETES_MINOR`] installs, and that the site teaches.
    pub const CURRENT: Self = Self::V3_6;
    /// The release of a world without kubeadm that names none. Stored sessions and scripts depend on it.
    pub const UNNAMED: Self = Self::V3_5;

    /// Its number, such as `3.6`.
    pub fn name(self) -> &'static str {
        match self {
            Self::V3_3 => "3.3",
            Self::V3_4 => "3.4",
            Self::V3_5 => "3.5",
            Self::V3_6 => "3.6",
            Self::V3_7 => "3.7",
        }
    }

    /// Reads the release that someone asks for. For `is_fixed`, see [`crate::Setup::has_fixed_etcd`].
    ///
    /// # Errors
    /// There is no such release, or that world cannot begin with it.
    pub fn requested(name: &str, is_fixed: bool) -> Result<Self, String> {
        let release = name.parse()?;
        if is_fixed && release != Self::CURRENT {
            return Err(format!("a world with nodes has the etcd of its kubeadm, {}", Self::CURRENT.name()));
        }
        Ok(release)
    }
}

impl FromStr for EtcdRelease {
    type Err = String;

    /// Reads a [name](Self::name), or `current`.
    fn from_str(name: &str) -> Result<Self, String> {
        if name == "current" {
            return Ok(Self::CURRENT);
        }

        let found = Self::ALL.into_iter().find(|release| release.name() == name);
        found.ok_or_else(|| {
            let [oldest, .., newest] = Self::ALL;
            format!("choose a release of etcd from {} to {}, or current, not {name}", oldest.name(), newest.name())
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_request_gets_its_release_or_a_reason() {
        assert_eq!(EtcdRelease::requested("3.3", false), Ok(EtcdRelease::V3_3));
        assert_eq!(EtcdRelease::requested("current", true), Ok(EtcdRelease::CURRENT));
        assert!(EtcdRelease::requested("3.3", true).unwrap_err().contains("the etcd of its kubeadm"));

        for name in ["", "3", "3.2", "3.6.11", "v3.6"] {
            assert!(EtcdRelease::requested(name, false).unwrap_err().contains("from 3.3 to 3.7"), "{name}");
        }
    }
}
