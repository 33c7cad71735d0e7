//! Which clusters suit a page.

use super::NoteCluster;
use crate::route::{INCIDENT, Route};
use crate::session::{EMPTY, TOUR};
use crate::store::{heads::Slot, kinds::exams::Series};
use protocol::{EtcdRelease, Session, Setup};

/// The cluster that a page is about.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Need {
    /// Whichever is open: the page shows none, or nothing else.
    Any,
    /// Its text decides, and has not arrived yet.
    Undecided,
    /// Its text names no world: your Kubernetes, or in a frame the cluster that is open.
    Own,
    /// Your etcd.
    Etcd,
    /// Your Kubernetes.
    Kubernetes,
    /// The same for an overview, whose cluster has the alias `etcdctl` even in a frame.
    Architecture,
    /// The Kubernetes beside your own notes.
    OwnNotes,
    /// One that only this page has, with this world and release of etcd.
    Dedicated(Setup, Option<EtcdRelease>),
    /// That of a note with steps.
    Note(NoteCluster),
    /// That of the lab or incident with this name.
    Exercise(String),
    /// That of any task of the mock exam, or of a track's trial.
    Task(Series),
}

impl Need {
    pub(super) fn of_route(route: &Route) -> Self {
        match route {
            Route::Front | Route::Tour | Route::Playground => Self::Kubernetes,
            Route::YourNotes | Route::HostedNote(_) => Self::OwnNotes,
            Route::Etcd => Self::Etcd,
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
            Some(nodes) if nodes.is_highly_available() => Self::Dedicated(setup, Some(EtcdRelease::CURRENT)),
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
            (Self::Kubernetes | Self::Architecture, None) => nodes.is_some(),
            (Self::OwnNotes, None) => session.has_add_ons(),
            (Self::Dedicated(setup, release), None) => session.setup == *setup && session.etcd_release() == *release,
        }
    }

    /// Where the cluster is remembered that such pages return to.
    pub(super) fn slot(&self) -> Option<Slot> {
        match self {
            Self::Any | Self::Undecided | Self::Dedicated(..) | Self::Note(_) => None,
            Self::Etcd => Some(Slot::Etcd),
            Self::Own | Self::Kubernetes | Self::Architecture => Some(Slot::Kubernetes),
            Self::OwnNotes => Some(Slot::OwnNotes),
            Self::Exercise(name) => Some(slot_of_exercise(name)),
            Self::Task(series) => Some(slot_of_series(series)),
        }
    }

    /// The release of etcd in a cluster that such a page starts.
    pub(super) fn etcd_release(&self) -> Option<EtcdRelease> {
        if let Self::Dedicated(_, release) = self { *release } else { Some(EtcdRelease::CURRENT) }
    }

    /// The world that such a page starts by itself.
    pub(super) fn setup(&self) -> Option<Setup> {
        match self {
            Self::Etcd => Some(Setup::default()),
            Self::OwnNotes => Some(EMPTY),
            Self::Dedicated(setup, _) => Some(*setup),
            Self::Own | Self::Kubernetes | Self::Architecture => Some(TOUR),
            Self::Any | Self::Undecided | Self::Note(_) | Self::Exercise(_) | Self::Task(_) => None,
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
