//! Which clusters suit a page.

use super::NoteCluster;
use crate::route::{INCIDENT, Route};
use crate::session::{EMPTY, TOUR};
use crate::store::{heads::Slot, kinds::exams::Series};
use protocol::{EtcdRelease, Nodes, Session, Setup};

/// The cluster that a page is about.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Need {
    /// Whichever is open: the page shows none, or nothing else.
    Any,
    /// Its text decides, and has not arrived yet.
    Undecided,
    /// Any that belongs to no exercise.
    Own,
    /// One without nodes, in which `etcdctl` is the tool.
    Etcd,
    Kubernetes,
    /// Like [`Self::Kubernetes`], but a new one is empty.
    Playground,
    /// One that has begun with the Deployment `web`.
    Website,
    /// One like [`Self::Website`] with the alias `etcdctl`. It only takes over that of another page while it is intact.
    Architecture,
    HighlyAvailable,
    /// One like this world, for a note that names another release of etcd than the current one, or none.
    OtherEtcd(Setup, Option<EtcdRelease>),
    /// That of a note with steps.
    Note(NoteCluster),
    /// That of the lab or incident with this name.
    Exercise(String),
    /// That of any task of the mock exam, or of a track's trial.
    Task(Series),
}

impl Need {
    /// One for each slot whose cluster several pages share.
    pub(super) const OF_OWN_CLUSTERS: [Self; 4] = [Self::Etcd, Self::Kubernetes, Self::Website, Self::HighlyAvailable];

    pub(super) fn of_route(route: &Route) -> Self {
        match route {
            Route::Front | Route::Tour => Self::Website,
            Route::Etcd => Self::Etcd,
            Route::Playground => Self::Playground,
            Route::YourNotes => Self::Kubernetes,
            Route::Note(_) | Route::Design => Self::Undecided,
            Route::Lab(name) => Self::Exercise(name.clone()),
            Route::Exam => Self::Task(Series::MockExams),
            Route::Trial(track) => Self::Task(Series::Trial(track.clone())),
            _ => Self::Any,
        }
    }

    /// The need of a note whose commands are written for this world.
    pub fn of_setup(setup: Setup) -> Self {
        match setup.nodes() {
            None => Self::Etcd,
            Some(nodes) if nodes.is_highly_available() => Self::HighlyAvailable,
            Some(_) => Self::Kubernetes,
        }
    }

    pub(super) fn is_met_by(&self, session: &Session) -> bool {
        let nodes = session.setup.nodes();
        match (self, &session.lab) {
            (Self::Any, _) => true,
            (Self::Note(note), _) => note.owns(session),
            (Self::Exercise(name), Some(lab)) => lab.name == *name,
            (Self::Task(series), Some(lab)) => Series::of_session(&lab.name).as_ref() == Some(series),
            (Self::Exercise(_) | Self::Task(_), None) | (_, Some(_)) => false,
            (Self::Undecided | Self::Own, None) => true,
            (Self::Etcd, None) => nodes.is_none(),
            (Self::OtherEtcd(setup, release), None) => {
                session.etcd_release() == *release && Self::of_setup(*setup).is_met_by(session)
            }
            // On bare nodes, the learner sets Kubernetes up.
            (Self::Kubernetes | Self::Playground, None) => nodes.is_some_and(|nodes| !nodes.is_plain()),
            (Self::HighlyAvailable, None) => nodes.is_some_and(Nodes::is_highly_available),
            // Earlier releases began without the Service.
            (Self::Website, None) => matches!(session.setup, Setup::Serving(_) | Setup::AtWork(Nodes::FEW)),
            (Self::Architecture, None) => session.setup == TOUR && session.has_alias_etcdctl(),
        }
    }

    /// Where the cluster is remembered that such pages return to.
    pub(super) fn slot(&self) -> Option<Slot> {
        match self {
            Self::Any | Self::Undecided | Self::Own | Self::Note(_) => None,
            Self::Etcd => Some(Slot::Etcd),
            Self::OtherEtcd(setup, _) => Self::of_setup(*setup).slot(),
            Self::Kubernetes | Self::Playground => Some(Slot::Kubernetes),
            Self::Website => Some(Slot::Website),
            Self::Architecture => Some(Slot::Architecture),
            Self::HighlyAvailable => Some(Slot::HighlyAvailable),
            Self::Exercise(name) => Some(slot_of_exercise(name)),
            Self::Task(series) => Some(slot_of_series(series)),
        }
    }

    /// The release of etcd in a cluster that such a page starts.
    pub(super) fn etcd_release(&self) -> Option<EtcdRelease> {
        if let Self::OtherEtcd(_, release) = self { *release } else { Some(EtcdRelease::CURRENT) }
    }

    /// The world that such a page starts by itself.
    pub(super) fn setup(&self) -> Option<Setup> {
        match self {
            Self::Etcd => Some(Setup::default()),
            Self::OtherEtcd(setup, _) => Some(*setup),
            Self::Kubernetes | Self::Website | Self::Architecture => Some(TOUR),
            Self::Playground => Some(EMPTY),
            Self::HighlyAvailable => Some(Setup::AtWork(Nodes::HIGHLY_AVAILABLE)),
            Self::Any | Self::Undecided | Self::Own | Self::Note(_) | Self::Exercise(_) | Self::Task(_) => None,
        }
    }
}

fn slot_of_series(series: &Series) -> Slot {
    if series.is_trial() { Slot::TrialTask } else { Slot::ExamTask }
}

pub(super) fn slot_of_exercise(name: &str) -> Slot {
    if let Some(series) = Series::of_session(name) {
        slot_of_series(&series)
    } else if name.starts_with(INCIDENT) {
        Slot::Incident
    } else {
        Slot::Lab
    }
}
