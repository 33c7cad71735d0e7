//! What the name of a copy says about it, as in "Pods (earlier attempt)".

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Remark {
    /// Another tab or an import had other inputs.
    Copy,
    EarlierAttempt,
    BeforeGoingBack,
    BeforeRecovery,
    BeforeUpdate,
    BeforeBoot,
    BeforeStory,
}

impl Remark {
    const ALL: [Self; 7] = [
        Self::Copy,
        Self::EarlierAttempt,
        Self::BeforeGoingBack,
        Self::BeforeRecovery,
        Self::BeforeUpdate,
        Self::BeforeBoot,
        Self::BeforeStory,
    ];

    /// Stored, as a part of names.
    fn suffix(self) -> &'static str {
        match self {
            Self::Copy => " (copy)",
            Self::EarlierAttempt => " (earlier attempt)",
            Self::BeforeGoingBack => " (before you went back)",
            Self::BeforeRecovery => " (as it failed)",
            Self::BeforeUpdate => " (before the update)",
            Self::BeforeBoot => " (before the restart)",
            Self::BeforeStory => " (before the story)",
        }
    }

    /// The one with which a name ends.
    pub fn of(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|remark| name.ends_with(remark.suffix()))
    }

    /// A name without any. Earlier releases have added one after the other.
    pub fn strip(mut name: &str) -> &str {
        while let Some(remark) = Self::of(name) {
            name = &name[..name.len() - remark.suffix().len()];
        }
        name
    }

    /// The name of such a copy.
    pub fn add_to(self, name: &str) -> String {
        [Self::strip(name), self.suffix()].concat()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_has_one_remark_and_keeps_its_own_parentheses() {
        let name = "Pods (mine) (earlier attempt) (copy)";
        assert_eq!(Remark::BeforeGoingBack.add_to(name), "Pods (mine) (before you went back)");
    }
}
