//! The releases of programs that other programs name.

/// The release of `kubectl`, which is also the newest one on the web.
pub const KUBECTL: &str = "v1.36.4";
/// The release of Helm.
pub const HELM: &str = "v3.19.4";
