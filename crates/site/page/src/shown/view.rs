//! The tabs of the cluster's pane.

use lesson::spotlight::View;

/// A view of the cluster.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ClusterView {
    #[default]
    Diagram,
    Objects,
    /// The view of etcd, from its top.
    Raft,
    Files,
    /// The view of etcd, at its keys.
    Keys,
}

impl ClusterView {
    /// The view whose tab shows this one.
    pub fn tab(self) -> Self {
        if self == Self::Keys { Self::Raft } else { self }
    }

    /// The text that [`Self::named`] reads.
    pub fn name(self) -> &'static str {
        match self {
            Self::Diagram => "diagram",
            Self::Objects => "objects",
            Self::Raft => "etcd",
            Self::Keys => "keys",
            Self::Files => "files",
        }
    }

    /// The view with this name in an address.
    pub fn named(name: &str) -> Option<Self> {
        Some(match name {
            "diagram" => Self::Diagram,
            "objects" => Self::Objects,
            "etcd" | "raft" => Self::Raft,
            "keys" => Self::Keys,
            "files" => Self::Files,
            _ => return None,
        })
    }
}

/// The tab that has a view.
pub(super) fn tab_of(view: &View) -> ClusterView {
    match view {
        View::Diagram | View::Mechanism(_) | View::Inside(_) | View::None => ClusterView::Diagram,
        View::Objects => ClusterView::Objects,
        View::Raft => ClusterView::Raft,
        View::Keys => ClusterView::Keys,
        View::Files => ClusterView::Files,
    }
}
