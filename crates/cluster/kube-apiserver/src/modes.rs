//! The flag `--authorization-mode`.

/// The enabled authorizers (`--authorization-mode`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Modes {
    /// All requests are allowed (`AlwaysAllow`).
    pub(super) all: bool,
    pub(super) node: bool,
    pub(super) rbac: bool,
    /// `AlwaysDeny`, which only adds its reason.
    pub(super) denies: bool,
}

impl Default for Modes {
    fn default() -> Self {
        Self { all: false, node: true, rbac: true, denies: false }
    }
}

impl Modes {
    /// Reads the flag. The default is `AlwaysAllow`.
    ///
    /// # Errors
    /// The mode is unknown, in the words of the real API server.
    pub(super) fn read(flag: Option<&str>) -> Result<Self, String> {
        let flag = flag.unwrap_or("AlwaysAllow");
        let mut modes = Self { all: false, node: false, rbac: false, denies: false };
        for mode in flag.split(',') {
            match mode {
                "AlwaysAllow" => modes.all = true,
                "Node" => modes.node = true,
                "RBAC" => modes.rbac = true,
                "AlwaysDeny" => modes.denies = true,
                "ABAC" => return Err("authorization-mode ABAC's authorization policy file not passed".into()),
                "Webhook" => return Err("authorization-mode Webhook's authorization config file not passed".into()),
                _ => return Err(format!("authorization-mode {mode:?} is not a valid mode")),
            }
        }
        Ok(modes)
    }
}
