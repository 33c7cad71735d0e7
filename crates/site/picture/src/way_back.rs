//! The name of the button that leaves a closeup.

use crate::insides::profile::profile;
use page::shown::{Closeup, ClusterView, Event, Shown};

/// The name of what you see once the visible closeup has closed.
pub fn destination(shown: &Shown) -> &'static str {
    let mut closed = shown.clone();
    closed.handle(Event::CloseupClosed);

    match closed.closeup() {
        Some(Closeup::Inside(target)) => profile(target.component).name,
        Some(Closeup::Drawing(_, mechanism)) => page::mechanism::label(mechanism),
        Some(Closeup::Details) => "Details",
        Some(Closeup::Log) => "Log",
        Some(Closeup::Yaml | Closeup::Decoded(_)) => "YAML",
        Some(Closeup::Keys) => "All keys",
        Some(Closeup::Raft) => "Members and Raft",
        None if closed.has_excerpt() && closed.subject().cast.is_some() => "Picture",
        None => match closed.view() {
            ClusterView::Diagram => "Diagram",
            ClusterView::Objects => "Objects",
            ClusterView::Raft | ClusterView::Keys => "etcd",
            ClusterView::Files => "Files",
        },
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocol::Program;
    use protocol::decisions::{Component, Target};

    #[test]
    fn the_way_back_is_named_after_the_view_or_the_previous_inside() {
        let mut shown = Shown::default();
        shown.handle(Event::CloseupOpened(Closeup::Inside(Target::new(Component::Program(Program::Scheduler)))));
        assert_eq!(destination(&shown), "Diagram");

        shown.handle(Event::InsideEntered(Target::new(Component::Etcd)));
        assert_eq!(destination(&shown), "kube-scheduler");
    }
}
