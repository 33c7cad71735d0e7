//! What a click on the poster says, before there is a cluster to ask.

use crate::component::{Family, content_ids};
use crate::explanation::{self, Explanation};
use crate::press::{Arrow, Control, Fold};

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Introduction {
    /// A section of `content/components.md`.
    Section {
        id: String,
        family: Family,
    },
    Arrow(Explanation),
}

impl Introduction {
    /// `None` for a button that already works on the poster.
    pub fn of(control: &Control) -> Option<Self> {
        let section = |id: &str, family| Self::Section { id: id.to_owned(), family };

        Some(match control {
            Control::Scale(_) => return None,
            Control::Part(part) => section(content_ids(part, true)[0], Family::of(part)),
            Control::Key(_) => section(lesson::spotlight::ETCD, Family::Etcd),
            Control::Power(_) => section("power-switch", Family::Node),
            Control::Fold(Fold::SystemPods(_)) => section("system-pods", Family::Node),
            Control::Fold(Fold::Objects) => section("object", Family::Node),
            Control::Arrow(Arrow::Call { from, to }) => Self::Arrow(explanation::of_call(from, to, &[], 0)),
            Control::Arrow(Arrow::Visitors) => Self::Arrow(explanation::of_visitors(None)),
        })
    }

    /// The value of `data-intro`, by which `js/files/poster.js` finds the text for a shape.
    pub fn id(&self) -> &str {
        match self {
            Self::Section { id, .. } => id,
            Self::Arrow(arrow) => &arrow.title,
        }
    }
}
