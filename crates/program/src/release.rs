//! The version that the emulated tools report.

use std::borrow::Cow;

/// A release of etcd, etcdctl and etcdutl.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Release(Cow<'static, str>);

impl Release {
    /// The default release, which the notes describe.
    pub const DEFAULT: Release = Release(Cow::Borrowed(machine_api::release::ETCD));

    /// The release with this version, such as `3.4.23`.
    pub fn new(version: &str) -> Self {
        Self(Cow::Owned(version.to_owned()))
    }

    /// The full version.
    pub fn version(&self) -> &str {
        &self.0
    }

    /// Whether this is 3.4, which lacks some features and has different messages.
    pub fn is_3_4(&self) -> bool {
        self.minor() == 4
    }

    /// Whether this is 3.6 or newer, which no longer has the features that 3.5 deprecated.
    pub fn is_3_6(&self) -> bool {
        self.minor() >= 6
    }

    /// The minor version: 5 for `3.5.30`.
    pub fn minor(&self) -> u8 {
        self.0.split('.').nth(1).and_then(|minor| minor.parse().ok()).unwrap_or(5)
    }

    /// The API version, which changes with minor releases.
    pub fn api_version(&self) -> &str {
        self.0.rsplit_once('.').map_or(&self.0, |(minor, _)| minor)
    }
}
