//! What the dialog "New cluster" offers, and which cluster its fields describe.

use protocol::{Nodes, Setup, WORKERS_MAX};

/// The names that the field for plain machines suggests.
const SUGGESTED_MACHINES: &str = "jumpbox, server, node-0, node-1";

/// A kind of cluster on offer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Choice {
    AtWork,
    Kubernetes,
    HighlyAvailable,
    ThreeMembers,
    OneMember,
    FiveMembers,
    BareMachine,
    ControlPlane,
    BareNodes,
    BareHighlyAvailable,
    PlainMachines,
}

impl Choice {
    const ALL: [Self; 11] = [
        Self::AtWork,
        Self::Kubernetes,
        Self::HighlyAvailable,
        Self::ThreeMembers,
        Self::OneMember,
        Self::FiveMembers,
        Self::BareMachine,
        Self::ControlPlane,
        Self::BareNodes,
        Self::BareHighlyAvailable,
        Self::PlainMachines,
    ];
}

/// The fields of the dialog.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Form {
    pub choice: Choice,
    pub workers: u16,
    /// The names for [`Choice::PlainMachines`], with commas or spaces between them.
    pub machines: String,
}

impl Form {
    /// The fields that describe a cluster. If it is not on offer, the first choice is selected.
    pub fn of(current: Setup) -> Self {
        let plain = current.nodes().filter(|nodes| nodes.is_plain());
        let workers = current.nodes().filter(|_| plain.is_none()).unwrap_or_default().workers;
        let machines = plain.as_ref().map_or(SUGGESTED_MACHINES, |nodes| nodes.names.list());

        let with = |choice| Self { choice, workers, machines: machines.to_owned() };
        let same = Choice::ALL.into_iter().map(with).find(|form| form.setup() == Ok(current));
        same.unwrap_or_else(|| with(if plain.is_some() { Choice::PlainMachines } else { Choice::AtWork }))
    }

    /// Whether the number of workers matters.
    pub fn has_workers(&self) -> bool {
        !self.has_machines() && self.setup().is_ok_and(|setup| setup.nodes().is_some())
    }

    /// Whether the names of the machines matter.
    pub fn has_machines(&self) -> bool {
        self.choice == Choice::PlainMachines
    }

    /// The cluster to start.
    ///
    /// # Errors
    /// Why the names of the machines are invalid.
    pub fn setup(&self) -> Result<Setup, &'static str> {
        let workers = self.workers.clamp(1, WORKERS_MAX);
        let few = Nodes { workers, ..Nodes::FEW };
        let highly_available = Nodes { workers, ..Nodes::HIGHLY_AVAILABLE };

        Ok(match self.choice {
            Choice::AtWork => Setup::Serving(few),
            Choice::Kubernetes => Setup::Kubernetes(few),
            Choice::HighlyAvailable => Setup::Kubernetes(highly_available),
            Choice::ThreeMembers => Setup::Etcd { members: 3 },
            Choice::OneMember => Setup::Etcd { members: 1 },
            Choice::FiveMembers => Setup::Etcd { members: 5 },
            Choice::BareMachine => Setup::Bare,
            Choice::ControlPlane => Setup::ControlPlane,
            Choice::BareNodes => Setup::BareNodes(few),
            Choice::BareHighlyAvailable => Setup::BareNodes(highly_available),
            Choice::PlainMachines => Setup::BareNodes(Nodes::plain(&self.machines)?),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_form_begins_with_the_current_cluster() {
        let large = Setup::Kubernetes(Nodes { workers: 7, ..Nodes::HIGHLY_AVAILABLE });
        let plain = Setup::BareNodes(Nodes::plain("a, b, c").unwrap());
        for (setup, choice, has_workers) in [
            (large, Choice::HighlyAvailable, true),
            (Setup::Etcd { members: 5 }, Choice::FiveMembers, false),
            (plain, Choice::PlainMachines, false),
        ] {
            let form = Form::of(setup);
            assert_eq!((form.choice, form.has_workers(), form.setup()), (choice, has_workers, Ok(setup)));
        }
        assert_eq!(Form::of(Setup::Etcd { members: 7 }).choice, Choice::AtWork);
    }

    #[test]
    fn invalid_names_only_matter_for_plain_machines() {
        let form = Form { choice: Choice::Kubernetes, workers: 0, machines: "A".into() };
        assert_eq!(form.setup(), Ok(Setup::Kubernetes(Nodes { workers: 1, ..Nodes::FEW })));
        assert!(Form { choice: Choice::PlainMachines, ..form }.setup().is_err());
    }
}
