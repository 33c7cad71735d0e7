//! One tree of commands can describe several versions of a program.

/// The major and minor version of a program.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Version(pub u8, pub u8);

impl Version {
    /// Later than every other version.
    pub const LATEST: Self = Self(u8::MAX, u8::MAX);
}

/// The first and the last version that have a command or flag.
#[derive(Clone, Copy, Debug)]
pub struct Versions {
    pub(crate) first: Version,
    pub(crate) last: Version,
}

impl Versions {
    pub(crate) const ALL: Self = Self { first: Version(0, 0), last: Version::LATEST };

    /// The versions from `first` to `last`, including both.
    pub const fn new(first: Version, last: Version) -> Self {
        Self { first, last }
    }

    /// Whether `version` is in the range.
    pub fn contain(self, version: Version) -> bool {
        (self.first..=self.last).contains(&version)
    }
}
